package io.nokv.sql.relation;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import io.nokv.sql.table.RowKeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The expansion of a {@link RowKeyRange} in WHERE into a subquery that can name the keys of the rows. */
final class KeyRangeConditions {
    private static final Pattern HEX = Pattern.compile("(?:\\p{XDigit}{2})*+");

    private KeyRangeConditions() {}

    static boolean isRange(@Nullable SqlNode node) {
        return node instanceof SqlCall call && call.getOperator().getName().equalsIgnoreCase(RowKeyRange.CONDITION);
    }

    static SqlFailure misplaced() {
        return SqlState.NOT_SUPPORTED
                .failure("IN_KEY_RANGE must be a condition from TABLE_RANGES, in the WHERE clause of a"
                        + " query of one permanent table; combine it with other conditions only by AND");
    }

    /** Removes the ranges from the conjunction in WHERE, and returns them. */
    static List<SqlCall> take(SqlSelect select) {
        List<SqlCall> ranges = new ArrayList<>();
        if (select.getWhere() != null) {
            select.setWhere(without(select.getWhere(), ranges));
        }
        return ranges;
    }

    private static SqlNode without(SqlNode condition, List<SqlCall> ranges) {
        if (isRange(condition)) {
            ranges.add((SqlCall) condition);
            return SqlLiteral.createBoolean(true, condition.getParserPosition());
        }
        if (condition instanceof SqlCall and && and.getKind() == SqlKind.AND) {
            for (int i = 0; i < and.operandCount(); i++) {
                and.setOperand(i, without(and.operand(i), ranges));
            }
        }
        return condition;
    }

    /** Returns a resolved FROM clause with only the rows in all of the ranges. */
    static @Nullable SqlNode restrict(@Nullable SqlNode from, List<SqlCall> ranges, List<TableDefinition> defined) {
        if (ranges.isEmpty()) {
            return from;
        }
        SqlCall alias = from instanceof SqlCall call && call.getKind() == SqlKind.AS ? call : null;
        SqlNode source = alias == null ? from : alias.operand(0);
        SqlNode named = source instanceof SqlSnapshot snapshot ? snapshot.getTableRef() : source;
        TableDefinition table = defined.stream()
                .filter(each -> !each.isTemporary() && named instanceof SqlIdentifier name
                        && name.names.equals(List.of(TableDefinition.Form.ROWS.schema(each), each.name())))
                .findFirst()
                .orElseThrow(KeyRangeConditions::misplaced);
        SqlParserPos at = ranges.getFirst().getParserPosition();
        SqlNode numbered = new SqlIdentifier(List.of(TableDefinition.Form.NUMBERED.schema(table), table.name()), at);
        SqlNode rows = TableSamples.select(
                table.fields().stream().<SqlNode>map(field -> new SqlIdentifier(field.label(), at.withQuoting(true)))
                        .toList(),
                source instanceof SqlSnapshot snapshot ? new SqlSnapshot(at, numbered, snapshot.getPeriod()) : numbered,
                Trees.join(SqlStdOperatorTable.AND, at, ranges.stream().map(KeyRangeConditions::test).toList()));
        if (alias == null) {
            return SqlStdOperatorTable.AS.createCall(at, rows, new SqlIdentifier(table.name(), at));
        }
        alias.setOperand(0, rows);
        return alias;
    }

    private static SqlNode test(SqlCall range) {
        SqlParserPos at = range.getParserPosition();
        if (range.operandCount() != 2) {
            throw misplaced();
        }
        List<SqlNode> arguments = new ArrayList<>(List.of(new SqlIdentifier(TableDefinition.ROW_NUMBER, at)));
        for (SqlNode bound : range.getOperandList()) {
            String digits = bound instanceof SqlCharStringLiteral text ? text.getValueAs(String.class) : null;
            if (digits == null || !HEX.matcher(digits).matches()) {
                throw misplaced();
            }
            arguments.add(SqlLiteral.createBinaryString(digits, at));
        }
        return Trees.call(RowKeyRange.TEST, at, arguments);
    }
}
