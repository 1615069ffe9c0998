package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorImpl;

/** The expansion of a CUBE or ROLLUP that names a column twice. Calcite drops the duplicate groups of those, but keeps those of GROUPING SETS. */
final class GroupingSets {
    /** PostgreSQL's limit. */
    private static final int MAX_CUBE_ELEMENTS = 12;

    private GroupingSets() {}

    /** Replaces such elements in GROUP BY. Requires that FROM is validated. */
    static void expandDuplicates(SqlSelect select, SqlValidatorImpl validator) {
        if (select.getGroup() != null) {
            select.getGroup().replaceAll(element -> expanded(element, select, validator));
        }
    }

    private static SqlNode expanded(SqlNode element, SqlSelect select, SqlValidatorImpl validator) {
        if (!(element instanceof SqlCall call)) {
            return element;
        }
        if (call.getKind() == SqlKind.GROUPING_SETS) {
            for (int i = 0; i < call.operandCount(); i++) {
                call.setOperand(i, expanded(call.operand(i), select, validator));
            }
        }
        if (call.getKind() != SqlKind.CUBE && call.getKind() != SqlKind.ROLLUP) {
            return call;
        }
        SqlCall resolved = (SqlCall) validator.extendedExpandGroupBy(call, validator.getGroupScope(select), select);
        List<SqlNode> columns = resolved.getOperandList().stream().flatMap(GroupingSets::columns)
                .map(column -> validator.expand(column, validator.getWhereScope(select))).toList();
        if (columns.stream().map(SqlNode::toString).distinct().count() == columns.size()) {
            return call;
        }
        List<SqlNode> elements = call.getOperandList();
        if (elements.stream().flatMap(GroupingSets::columns).anyMatch(column -> isOutputColumn(column, select))) {
            // PostgreSQL takes two output columns with one expression as different keys.
            throw SqlState.NOT_SUPPORTED.failure(
                    call.getKind() + " cannot contain a duplicate column when it refers to the select list by"
                            + " position or alias; remove the duplicate, or replace select-list positions and"
                            + " aliases with their expressions",
                    call);
        }
        boolean cube = call.getKind() == SqlKind.CUBE;
        if (cube && elements.size() > MAX_CUBE_ELEMENTS) {
            throw SqlState.STATEMENT_TOO_COMPLEX
                    .failure("CUBE is limited to " + MAX_CUBE_ELEMENTS + " elements", call);
        }
        SqlParserPos position = call.getParserPosition();
        List<SqlNode> sets = IntStream.range(0, cube ? 1 << elements.size() : elements.size() + 1).mapToObj(set -> {
            List<SqlNode> keys = IntStream.range(0, elements.size()).filter(i -> cube ? (set >> i & 1) != 0 : i < set)
                    .mapToObj(elements::get).flatMap(GroupingSets::columns).toList();
            return keys.isEmpty() ? new SqlNodeList(position) : SqlStdOperatorTable.ROW.createCall(position, keys);
        }).toList();
        return SqlStdOperatorTable.GROUPING_SETS.createCall(position, sets);
    }

    private static boolean isOutputColumn(SqlNode key, SqlSelect select) {
        return key instanceof SqlLiteral || select.getSelectList().stream().anyMatch(item -> item instanceof SqlCall as
                && as.getKind() == SqlKind.AS && as.operand(1).toString().equalsIgnoreCase(key.toString()));
    }

    private static Stream<SqlNode> columns(SqlNode element) {
        return element instanceof SqlCall row && row.getKind() == SqlKind.ROW
                ? row.getOperandList().stream()
                : Stream.of(element);
    }
}
