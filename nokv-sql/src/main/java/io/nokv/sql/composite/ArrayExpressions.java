package io.nokv.sql.composite;

import io.nokv.sql.row.Trees;
import io.nokv.sql.typing.TypedCall;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlQuantifyOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** Rewrites the special syntax of arrays to calls of functions, before validation. */
public final class ArrayExpressions {
    /** The calls with which the parser marks the array of a pattern match. */
    private static final Map<String, String> PATTERN_MARKS = Map.of("nokv_like", "LIKE", "nokv_not_like", "NOT LIKE",
            "nokv_ilike", "ILIKE", "nokv_not_ilike", "NOT ILIKE", "nokv_regex", "~", "nokv_not_regex", "!~",
            "nokv_iregex", "~*", "nokv_not_iregex", "!~*");
    /** Calcite simplifies a long NOT IN slowly, and it gives no key. */
    private static final int MAX_EXCLUDED = 50;

    private ArrayExpressions() {}

    /** Returns the replacement of a call, or null if it has no array syntax. */
    public static @Nullable SqlNode rewrite(SqlCall call) {
        SqlParserPos position = call.getParserPosition();
        return switch (call.getKind()) {
            case ARRAY_VALUE_CONSTRUCTOR -> Trees.call(ArrayFunctions.CONSTRUCTOR, position, call.getOperandList());
            case ARRAY_QUERY_CONSTRUCTOR -> collected(call.operand(0), position);

            case CAST -> isConstructor(call.operand(0)) && call.operand(1) instanceof SqlDataTypeSpec type
                    && type.getTypeNameSpec() instanceof SqlCollectionTypeNameSpec
                            ? SqlStdOperatorTable.CAST.createCall(position, typed(call.operand(0), type), type)
                            : null;
            case SOME, ALL -> call.getOperator() instanceof SqlQuantifyOperator operator
                    && call.operand(1) instanceof SqlNodeList list && list.size() == 1
                            ? quantified(call, operator, list.get(0))
                            : null;
            default -> null;
        };
    }

    private static boolean isConstructor(SqlNode node) {
        return node.getKind() == SqlKind.ARRAY_VALUE_CONSTRUCTOR;
    }

    /** Converts each element to the type of the cast, so that the elements need no common type of their own. */
    private static SqlNode typed(SqlNode node, SqlDataTypeSpec type) {
        if (!isConstructor(node)) {
            return node;
        }
        SqlParserPos position = node.getParserPosition();
        SqlNode witness = SqlStdOperatorTable.CAST.createCall(position, SqlLiteral.createNull(position), type);
        return Trees.call(ArrayFunctions.TYPED_CONSTRUCTOR, position,
                Stream.concat(Stream.of(witness),
                        ((SqlCall) node).getOperandList().stream().map(each -> typed(each, type)))
                        .toList());
    }

    /** Returns {@code (SELECT aggregate(value) FROM (query) rows (value))}. */
    private static SqlNode collected(SqlNode query, SqlParserPos written) {
        SqlParserPos position = written.withQuoting(false);
        SqlNode from = SqlStdOperatorTable.AS.createCall(position, query, new SqlIdentifier("nokv_rows", position),
                new SqlIdentifier("nokv_value", position));
        SqlNode array = SqlStdOperatorTable.AS.createCall(position,
                Trees.call(CollectingAggregate.Form.NOKV_ARRAY.name(),
                        position, List.of(new SqlIdentifier("nokv_value", position))),
                new SqlIdentifier("array", position));
        return new SqlSelect(position, null, new SqlNodeList(List.of(array), position), from, null, null, null, null,
                null, null, null, null, null);
    }

    private static SqlNode quantified(SqlCall call, SqlQuantifyOperator operator, SqlNode operand) {
        SqlParserPos position = call.getParserPosition();
        SqlNode value = call.operand(0);
        boolean all = operator.getKind() == SqlKind.ALL;
        String pattern = PATTERN_MARKS.get(Trees.name(operand));
        if (pattern != null) {
            return quantifier(pattern, all, position, value, ((SqlCall) operand).operand(0));
        }
        if (operand.getKind() == SqlKind.ARRAY_QUERY_CONSTRUCTOR) {
            return operator.createCall(position, value, ((SqlCall) operand).operand(0));
        }
        // A list gives the planner the number of keys, and gives each path in it the mount of the row.
        if (isConstructor(operand) && operator.comparisonKind == (all ? SqlKind.NOT_EQUALS : SqlKind.EQUALS)) {
            List<SqlNode> elements = ((SqlCall) operand).getOperandList();
            if (!elements.isEmpty() && elements.stream().allMatch(ArrayExpressions::isScalar)
                    && !(all && elements.size() > MAX_EXCLUDED)) {
                return (all ? SqlStdOperatorTable.NOT_IN : SqlStdOperatorTable.IN).createCall(position, value,
                        new SqlNodeList(elements, position));
            }
        }
        return quantifier(operator.comparisonKind.sql, all, position, value, operand);
    }

    private static boolean isScalar(SqlNode element) {
        return element instanceof SqlLiteral || element instanceof SqlDynamicParam
                || Trees.name(element).equals("inode_of");
    }

    private static SqlNode quantifier(String comparison, boolean all, SqlParserPos position, SqlNode value,
            SqlNode array) {
        return new TypedCall(ArrayQuantifier.name(comparison, all), ArrayQuantifier.rule(comparison, all))
                .createCall(position, value, array);
    }
}
