package io.nokv.sql.row;

import static org.apache.calcite.sql.fun.SqlStdOperatorTable.AND;
import static org.apache.calcite.sql.fun.SqlStdOperatorTable.EQUALS;
import static org.apache.calcite.sql.fun.SqlStdOperatorTable.NOT;
import static org.apache.calcite.sql.fun.SqlStdOperatorTable.OR;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlBetweenOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** Rewrites predicates over row constructors to predicates over their fields, before validation. */
public final class RowPredicates {
    private RowPredicates() {}

    /** Returns the replacement of a call, or null if it is not a predicate over row constructors. */
    public static @Nullable SqlNode rewrite(SqlCall call) {
        if (call.operandCount() == 0 || !(call.getOperandList().getFirst() instanceof SqlCall left)
                || left.getKind() != SqlKind.ROW) {
            return null;
        }
        SqlParserPos position = call.getParserPosition();
        SqlOperator operator = call.getOperator();
        if (call.isA(SqlKind.BINARY_COMPARISON) && call.operandCount() == 2 && call.operand(1).isA(SqlKind.QUERY)
                && left.getOperandList().stream().allMatch(RowPredicates::isPlain)) {
            return withSubquery(operator, left, call.operand(1));
        }
        return switch (call.getKind()) {
            case IS_NULL, IS_NOT_NULL -> Trees.join(AND, position,
                    left.getOperandList().stream().map(field -> operator.createCall(position, field)).toList());
            case EQUALS, IS_NOT_DISTINCT_FROM -> pairwise(AND, operator, left, call.operand(1));
            case NOT_EQUALS, IS_DISTINCT_FROM -> pairwise(OR, operator, left, call.operand(1));
            case LESS_THAN, LESS_THAN_OR_EQUAL, GREATER_THAN, GREATER_THAN_OR_EQUAL ->
                ordered(call.getKind(), left, call.operand(1));
            case BETWEEN -> between((SqlBetweenOperator) operator, left, call.operand(1), call.operand(2));
            case IN, NOT_IN -> call.operand(1) instanceof SqlNodeList rows ? in(call, left, rows) : null;
            default -> null;
        };
    }

    /** Returns whether a field means the same inside a subquery, which an aggregate or a window function does not. */
    private static boolean isPlain(SqlNode field) {
        return !(field instanceof SqlCall call) || (call.getKind() == SqlKind.CAST && isPlain(call.operand(0)));
    }

    /** Moves the comparison into a scalar subquery, which is NULL for no row and fails for several. */
    private static SqlNode withSubquery(SqlOperator comparison, SqlCall row, SqlNode query) {
        SqlParserPos position = row.getParserPosition();
        List<SqlNode> alias = new ArrayList<>(List.of(query, new SqlIdentifier("nokv_compared", position)));
        List<SqlNode> columns = new ArrayList<>();
        for (int i = 0; i < row.operandCount(); i++) {
            alias.add(new SqlIdentifier("nokv_field_" + i, position));
            columns.add(new SqlIdentifier("nokv_field_" + i, position));
        }
        return new SqlSelect(position, null,
                SqlNodeList.of(
                        comparison.createCall(position, row, SqlStdOperatorTable.ROW.createCall(position, columns))),
                SqlStdOperatorTable.AS.createCall(position, alias), null, null, null, null, null, null, null, null,
                null);
    }

    private static List<SqlNode> fields(SqlNode row, SqlCall other) {
        if (row.isA(SqlKind.QUERY)) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "a row with computed fields cannot be compared with a subquery").withHint(
                            "use IN, as in (a, b) IN"
                                    + " (SELECT ...)");
        }
        if (!(row instanceof SqlCall call) || call.getKind() != SqlKind.ROW) {
            throw SqlState.DATATYPE_MISMATCH.failure("a row value such as (a, b) can be compared only with"
                    + " another row value");
        }
        if (call.operandCount() != other.operandCount()) {
            throw SqlState.SYNTAX_ERROR.failure("unequal number of entries in row expressions");
        }
        return call.getOperandList();
    }

    private static SqlNode pairwise(SqlOperator connective, SqlOperator comparison, SqlCall left, SqlNode right) {
        List<SqlNode> others = fields(right, left);
        return Trees.join(connective, right.getParserPosition(), IntStream.range(0, others.size())
                .mapToObj(i -> comparison.createCall(others.get(i).getParserPosition(), left.operand(i), others.get(i)))
                .toList());
    }

    private static SqlNode ordered(SqlKind comparison, SqlCall left, SqlNode right) {
        List<SqlNode> operands = new ArrayList<>();
        for (SqlNode other : fields(right, left)) {
            operands.add(left.operand(operands.size() / 2));
            operands.add(other);
        }
        return RowComparison.of(comparison).createCall(left.getParserPosition(), operands);
    }

    private static SqlNode between(SqlBetweenOperator operator, SqlCall row, SqlNode low, SqlNode high) {
        SqlNode within = within(row, low, high);
        if (operator.flag == SqlBetweenOperator.Flag.SYMMETRIC) {
            within = OR.createCall(row.getParserPosition(), within, Trees.copy(within(row, high, low)));
        }
        return operator.isNegated() ? NOT.createCall(row.getParserPosition(), within) : within;
    }

    private static SqlNode within(SqlCall row, SqlNode low, SqlNode high) {
        return AND.createCall(row.getParserPosition(), ordered(SqlKind.GREATER_THAN_OR_EQUAL, row, low),
                ordered(SqlKind.LESS_THAN_OR_EQUAL, (SqlCall) Trees.copy(row), high));
    }

    private static SqlNode in(SqlCall call, SqlCall left, SqlNodeList rows) {
        SqlNode any = Trees.join(OR, call.getParserPosition(),
                rows.stream().map(row -> pairwise(AND, EQUALS, (SqlCall) Trees.copy(left), row)).toList());
        return call.getKind() == SqlKind.IN ? any : NOT.createCall(call.getParserPosition(), any);
    }
}
