package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorUtil;

/**
 * Columns that a join has in common, by USING or NATURAL, may be named without a table. Calcite's validator knows that in the
 * select list only, and there it makes of them what no condition on a key can look through; here they get the table that
 * always has them.
 */
final class CommonColumns extends SqlShuttle {
    private final SqlValidatorImpl validator;
    private final SqlJoin join;
    private boolean inCondition;

    private CommonColumns(SqlValidatorImpl validator, SqlJoin join) {
        this.validator = validator;
        this.join = join;
    }

    /** @param select whose FROM is validated and nothing else */
    static void qualify(SqlSelect select, SqlValidatorImpl validator) {
        if (!(select.getFrom() instanceof SqlJoin join) || !hasCommon(join, validator)) {
            return;
        }
        CommonColumns columns = new CommonColumns(validator, join);
        columns.requireOnesOnTheLeft(join);
        List<String> shown = select.getSelectList().stream().map(CommonColumns::label).toList();
        select.getSelectList().accept(columns);
        if (select.getWhere() != null) {
            columns.inCondition = true;
            select.setWhere(select.getWhere().accept(columns));
            columns.inCondition = false;
        }
        for (SqlNode other : new SqlNode[]{select.getGroup(), select.getHaving(), select.getQualify()}) {
            if (other != null) {
                other.accept(columns);
            }
        }
        if (select.getOrderList() != null && !shown.contains("*")) {
            for (SqlNode key : select.getOrderList()) {
                // A bare name means a column of the result first.
                if (!(SqlUtil.stripOrderModifiers(key) instanceof SqlIdentifier id)
                        || shown.stream().noneMatch(id.toString()::equalsIgnoreCase)) {
                    key.accept(columns);
                }
            }
        }
    }

    private static String label(SqlNode item) {
        return switch (item) {
            case SqlIdentifier id when id.isStar() -> "*";
            case SqlIdentifier id -> id.names.getLast();
            case SqlCall call when call.getKind() == SqlKind.AS -> call.operand(1).toString();
            default -> "";
        };
    }

    private static boolean hasCommon(SqlNode from, SqlValidatorImpl validator) {
        return from instanceof SqlJoin join && (validator.usingNames(join) != null
                || hasCommon(join.getLeft(), validator) || hasCommon(join.getRight(), validator));
    }

    /** Conversion compares the first table on the left that has the column, which a RIGHT or FULL JOIN may have left NULL. */
    private void requireOnesOnTheLeft(SqlNode from) {
        if (!(from instanceof SqlJoin joined)) {
            return;
        }
        requireOnesOnTheLeft(joined.getLeft());
        requireOnesOnTheLeft(joined.getRight());
        List<String> names = validator.usingNames(joined);
        for (String name : names == null ? List.<String>of() : names) {
            Owner owner = owner(joined.getLeft(), name);
            if (owner != null && (owner.other != null || !owner.table.equals(first(joined.getLeft(), name)))) {
                throw SqlState.NOT_SUPPORTED.failure("column " + name + " of a RIGHT or FULL JOIN cannot be joined by"
                        + " USING or NATURAL again; say with ON which table's is meant" + TreeRewriter.at(joined));
            }
        }
    }

    private String first(SqlNode from, String column) {
        if (!(from instanceof SqlJoin joined)) {
            Owner owner = owner(from, column);
            return owner == null ? null : owner.table;
        }
        String left = first(joined.getLeft(), column);
        return left == null ? first(joined.getRight(), column) : left;
    }

    @Override
    public SqlNode visit(SqlIdentifier id) {
        if (id.isSimple() && !id.isStar()) {
            Owner owner = owner(join, id.getSimple());
            if (owner != null && owner.other != null && inCondition) {
                return SqlStdOperatorTable.COALESCE.createCall(id.getParserPosition(), qualified(owner.table, id),
                        qualified(owner.other, id));
            } else if (owner != null && owner.common && owner.other == null) {
                id.setNames(List.of(owner.table, id.getSimple()), null);
            }
        }
        return id;
    }

    private static SqlIdentifier qualified(String table, SqlIdentifier column) {
        return new SqlIdentifier(List.of(table, column.getSimple()), column.getParserPosition());
    }

    /** Names that are no columns stay: aliases, windows, what a subquery names. */
    @Override
    public SqlNode visit(SqlCall call) {
        if (call.isA(SqlKind.QUERY)) {
            return call;
        }
        if (call instanceof SqlWindow window) {
            window.getPartitionList().accept(this);
            window.getOrderList().accept(this);
            return window;
        }
        boolean first = call.getKind() == SqlKind.AS
                || call.getKind() == SqlKind.OVER && call.operand(1) instanceof SqlIdentifier;
        if (first) {
            call.operand(0).accept(this);
            return call;
        }
        return super.visit(call);
    }

    /**
     * Where a column is from.
     *
     * @param common whether several tables have it and a join says that they are one
     * @param other null, or the other side of a FULL JOIN, where the first has none
     */
    private record Owner(String table, boolean common, String other) {}

    /** Null when it is of no table, or of several. */
    private Owner owner(SqlNode from, String column) {
        if (!(from instanceof SqlJoin joined)) {
            SqlValidatorNamespace table = validator.getNamespace(from);
            String alias = SqlValidatorUtil.alias(from);
            return table != null && alias != null
                    && table.getRowType().getField(column, false, false) != null ? new Owner(alias, false, null) : null;
        }
        Owner left = owner(joined.getLeft(), column);
        Owner right = owner(joined.getRight(), column);
        List<String> names = validator.usingNames(joined);
        if (names == null || names.stream().noneMatch(column::equalsIgnoreCase)) {
            return left == null ? right : right == null ? left : null;
        }
        if (left == null || right == null) {
            return null;
        }
        if (joined.getJoinType().generatesNullsOnLeft()) {
            return joined.getJoinType().generatesNullsOnRight()
                    ? new Owner(left.table, true, right.table)
                    : new Owner(right.table, true, right.other);
        }
        return new Owner(left.table, true, left.other);
    }
}
