package io.nokv.sql.unnest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the alias of a function with one column to that column: in {@code FROM jsonb_array_elements(x) e}, both {@code e}
 * and {@code value} denote the element. A column with the name of the alias takes precedence.
 */
public final class ScalarAliases extends SqlBasicVisitor<@Nullable Void> {
    /** The column of each alias. */
    private final Map<String, String> columns = new HashMap<>();

    private final BiPredicate<SqlIdentifier, String> hasColumn;

    private ScalarAliases(BiPredicate<SqlIdentifier, String> hasColumn) {
        this.hasColumn = hasColumn;
    }

    /**
     * Changes the identifiers of a query in place.
     *
     * @param isTableColumn tests whether any built-in table has a column
     * @param hasColumn tests whether a user's table has a column
     */
    public static void resolve(SqlCall query, Predicate<String> isTableColumn,
            BiPredicate<SqlIdentifier, String> hasColumn) {
        SqlNode body = query instanceof SqlOrderBy ordered ? ordered.query : query;
        if (!(body instanceof SqlSelect select) || select.getFrom() == null) {
            return;
        }
        ScalarAliases aliases = new ScalarAliases(hasColumn);
        aliases.collect(select.getFrom());
        aliases.columns.keySet()
                .removeIf(alias -> isTableColumn.test(alias) || definesColumn(select.getFrom(), alias, true)
                        || aliases.readsColumn(select.getFrom(), alias));
        if (aliases.columns.isEmpty()) {
            return;
        }
        SqlNodeList items = select.getSelectList();
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i) instanceof SqlIdentifier name && name.isSimple()
                    && aliases.columns.containsKey(name.getSimple())) {
                items.set(i, SqlStdOperatorTable.AS.createCall(name.getParserPosition(), name, SqlNode.clone(name)));
            }
        }
        SqlNodeList order = query instanceof SqlOrderBy ordered ? ordered.orderList : SqlNodeList.EMPTY;
        for (SqlNode key : order) {
            SqlNode sorted = key;
            while (sorted.isA(Set.of(SqlKind.DESCENDING, SqlKind.NULLS_FIRST, SqlKind.NULLS_LAST))) {
                sorted = ((SqlCall) sorted).operand(0);
            }
            // A name by itself denotes a result column first.
            if (!(sorted instanceof SqlIdentifier name && definesColumn(items, name.toString(), false))) {
                key.accept(aliases);
            }
        }
        select.accept(aliases);
    }

    private void collect(SqlNode from) {
        if (from instanceof SqlJoin join) {
            collect(join.getLeft());
            collect(join.getRight());
        } else if (from instanceof SqlCall as && as.getKind() == SqlKind.AS && as.operandCount() <= 3) {
            SqlCall function = SetFunctions.functionOf(as.operand(0), List.of());
            List<String> own = function == null ? List.of() : SetFunctions.columnsOf(function);
            String alias = as.<SqlIdentifier>operand(1).getSimple();
            if (own.size() == 1) {
                columns.put(alias, as.operandCount() == 3 ? as.<SqlIdentifier>operand(2).getSimple() : own.getFirst());
            }
        }
    }

    /** Returns whether a user's table in a FROM clause has a column. */
    private boolean readsColumn(@Nullable SqlNode from, String name) {
        return switch (from) {
            case SqlIdentifier table -> hasColumn.test(table, name);
            case SqlJoin join -> readsColumn(join.getLeft(), name) || readsColumn(join.getRight(), name);
            case SqlCall call when call.isA(Set.of(SqlKind.AS, SqlKind.SNAPSHOT)) && call.operandCount() == 2 ->
                readsColumn(call.operand(0), name);
            case null, default -> false;
        };
    }

    /** Returns whether an AS in the tree gives this name to a column. */
    private static boolean definesColumn(@Nullable SqlNode node, String name, boolean isTable) {
        if (node instanceof SqlJoin join) {
            return definesColumn(join.getLeft(), name, true) || definesColumn(join.getRight(), name, true);
        }
        List<SqlNode> children = node instanceof SqlNodeList list
                ? list
                : node instanceof SqlCall call ? call.getOperandList() : List.of();
        return (node != null && node.getKind() == SqlKind.AS
                && children.stream().skip(isTable ? 2 : 1).anyMatch(alias -> alias.toString().equals(name)))
                || children.stream().anyMatch(child -> definesColumn(child, name, false));
    }

    @Override
    public @Nullable Void visit(SqlCall call) {
        if (call.getKind() == SqlKind.AS || call.getKind() == SqlKind.DOT) {
            return call.operand(0).accept(this);
        }
        if (!(call instanceof SqlSelect select)) {
            return super.visit(call);
        }
        // The columns of a subquery's tables hide the aliases.
        Map<String, String> outer = Map.copyOf(columns);
        columns.keySet().removeIf(alias -> readsColumn(select.getFrom(), alias));
        super.visit(call);
        columns.putAll(outer);
        return null;
    }

    @Override
    public @Nullable Void visit(SqlIdentifier name) {
        String column = name.isSimple() ? columns.get(name.getSimple()) : null;
        if (column != null) {
            name.setNames(List.of(name.getSimple(), column), null);
        }
        return null;
    }
}
