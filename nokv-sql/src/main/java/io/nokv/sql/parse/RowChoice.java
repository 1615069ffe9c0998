package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.util.Litmus;

/**
 * DISTINCT ON and WITH TIES, which choose among the sorted rows. The parser leaves marks; here they become a part
 * of FETCH, {@link #OF_SORTED}, that the planner gives to the sort.
 */
public final class RowChoice {
    public static final String DISTINCT_ON = "NOKV_DISTINCT_ON";
    public static final String WITH_TIES = "NOKV_WITH_TIES";

    /** (how many leading keys of the order are distinct, whether ties of the last row follow, how many rows or NULL, whether the query has an ORDER BY) */
    public static final SqlFunction OF_SORTED = new SqlFunction("NOKV_OF_SORTED", SqlKind.OTHER_FUNCTION,
            ReturnTypes.BIGINT, null, OperandTypes.VARIADIC, SqlFunctionCategory.SYSTEM);

    private RowChoice() {}

    /** The call itself when it has no marks. */
    static SqlCall marked(SqlCall call) {
        return switch (call) {
            case SqlOrderBy ordered when ordered.query instanceof SqlWith with && isDistinctOn(with.body) -> {
                SqlNode body = new SqlOrderBy(ordered.getParserPosition(), with.body, ordered.orderList, ordered.offset,
                        ordered.fetch);
                yield new SqlWith(with.getParserPosition(), with.withList, body);
            }
            case SqlOrderBy ordered -> chosen(ordered);
            case SqlSelect select when isDistinctOn(select) -> chosen(new SqlOrderBy(select.getParserPosition(), select,
                    SqlNodeList.EMPTY, null, null));
            default -> call;
        };
    }

    private static boolean isDistinctOn(SqlNode query) {
        return query instanceof SqlSelect select && !select.getSelectList().isEmpty()
                && isMark(select.getSelectList().get(0), DISTINCT_ON);
    }

    private static boolean isMark(SqlNode node, String name) {
        return node instanceof SqlCall call && call.getOperator().getName().equalsIgnoreCase(name);
    }

    private static SqlCall chosen(SqlOrderBy ordered) {
        List<SqlNode> order = new ArrayList<>(ordered.orderList);
        boolean ties = !order.isEmpty() && isMark(order.getLast(), WITH_TIES);
        if (ties) {
            order.removeLast();
        }
        boolean distinct = isDistinctOn(ordered.query);
        if (!ties && !distinct) {
            return ordered;
        }
        if (!LockingClauses.of(ordered.fetch).isEmpty()) {
            throw SqlState.NOT_SUPPORTED.failure(LockingClauses.of(ordered.fetch).getFirst().words()
                    + " is not allowed with " + (distinct ? "DISTINCT clause" : "WITH TIES"), ordered);
        }
        int keys = 0;
        if (distinct) {
            SqlSelect select = (SqlSelect) ordered.query;
            SqlCall mark = (SqlCall) select.getSelectList().get(0);
            select.setSelectList(new SqlNodeList(
                    select.getSelectList().subList(1, select.getSelectList().size()),
                    select.getSelectList().getParserPosition()));
            keys = match(mark, order, select.getSelectList());
        }
        SqlParserPos pos = ordered.getParserPosition();
        SqlNode rows = ordered.fetch == null ? SqlLiteral.createNull(pos) : ordered.fetch;
        SqlNode fetch = OF_SORTED.createCall(pos, SqlLiteral.createExactNumeric(Integer.toString(keys), pos),
                SqlLiteral.createBoolean(ties, pos), rows, SqlLiteral.createBoolean(!ordered.orderList.isEmpty(), pos));
        return new SqlOrderBy(pos, ordered.query, new SqlNodeList(order, ordered.orderList.getParserPosition()),
                ordered.offset, fetch);
    }

    /** How many keys of the order are those of DISTINCT ON, which must come first; adds those that are missing at its end. */
    private static int match(SqlCall distinctOn, List<SqlNode> order, SqlNodeList columns) {
        List<SqlNode> wanted = new ArrayList<>();
        for (SqlNode key : distinctOn.getOperandList()) {
            if (wanted.stream().noneMatch(known -> same(known, key, columns))) {
                wanted.add(key);
            }
        }
        List<SqlNode> missing = new ArrayList<>(wanted);
        int keys = 0;
        while (keys < order.size() && !missing.isEmpty()) {
            SqlNode key = order.get(keys);
            if (wanted.stream().noneMatch(known -> same(known, key, columns))) {
                throw SqlState.INVALID_COLUMN_REFERENCE.failure(
                        "SELECT DISTINCT ON expressions must match initial ORDER BY expressions", distinctOn);
            }
            missing.removeIf(known -> same(known, key, columns));
            keys++;
        }
        order.addAll(missing);
        return keys + missing.size();
    }

    private static boolean same(SqlNode a, SqlNode b, SqlNodeList columns) {
        return meant(a, columns).equalsDeep(meant(b, columns), Litmus.IGNORE);
    }

    /** Without the direction; the column of the result that a number or a name means. */
    private static SqlNode meant(SqlNode key, SqlNodeList columns) {
        SqlNode plain = key;
        while (plain.getKind() == SqlKind.DESCENDING || plain.getKind() == SqlKind.NULLS_FIRST
                || plain.getKind() == SqlKind.NULLS_LAST) {
            plain = ((SqlCall) plain).operand(0);
        }
        if (plain instanceof SqlNumericLiteral number && number.isInteger()) {
            int ordinal = number.intValue(false);
            boolean known = ordinal >= 1 && ordinal <= columns.size()
                    && columns.subList(0, ordinal).stream().noneMatch(ColumnName::isStar);
            plain = known ? columns.get(ordinal - 1) : plain;
        }
        if (plain instanceof SqlIdentifier name && name.isSimple()) {
            for (SqlNode column : columns) {
                SqlNode label = column.getKind() == SqlKind.AS ? ((SqlCall) column).operand(1) : column;
                if (label instanceof SqlIdentifier last && last.names.getLast().equalsIgnoreCase(name.getSimple())) {
                    plain = column;
                }
            }
        }
        return plain.getKind() == SqlKind.AS ? ((SqlCall) plain).operand(0) : plain;
    }
}
