package io.nokv.sql.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.calcite.runtime.CalciteContextException;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.util.Litmus;
import org.jspecify.annotations.Nullable;

/**
 * The resolution of names inside the expressions of ORDER BY and HAVING. PostgreSQL takes them as input columns, while Calcite prefers an
 * alias of the select list. This class qualifies the names that are both. A name stays an alias where PostgreSQL would reject the input
 * column because it is not grouped.
 */
final class InputColumns {

    private final SqlValidatorScope input;
    private final Set<String> aliases;
    /** The expressions that are defined after grouping or DISTINCT, with qualified names. Null if all input columns are. */
    private final @Nullable List<SqlNode> keys;

    private InputColumns(SqlSelect select, SqlValidatorImpl validator, Set<String> aliases) {

        this.input = validator.getWhereScope(select);
        this.aliases = aliases;
        if (validator.isAggregate(select)) {
            keys = new ArrayList<>();
            addGroupKeys(select.getGroup(), keys);
        } else if (select.isDistinct()) {
            keys = select.getSelectList().stream().map(SqlUtil::stripAs).toList();
        } else {
            keys = null;
        }
    }

    /** Requires that the select list and GROUP BY are validated. */
    static void qualifyInOrderBy(SqlSelect select, SqlValidatorImpl validator) {
        if (select.getOrderList() != null) {
            qualify(select, validator, select.getOrderList().stream().map(SqlUtil::stripOrderModifiers)
                    .filter(key -> key instanceof SqlCall).toList());
        }
    }

    /** Requires that the select list and GROUP BY are validated. */
    static void qualifyInHaving(SqlSelect select, SqlValidatorImpl validator) {
        if (select.getHaving() != null) {
            qualify(select, validator, List.of(select.getHaving()));
        }
    }

    private static void qualify(SqlSelect select, SqlValidatorImpl validator, List<SqlNode> expressions) {
        if (expressions.isEmpty()) {
            return;
        }
        Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (SqlNode item : select.getSelectList()) {
            if (item instanceof SqlCall as && as.getKind() == SqlKind.AS) {
                aliases.add(as.operand(1).toString());
            } else if (item instanceof SqlIdentifier column) {
                aliases.add(column.names.getLast());
            }
        }
        InputColumns columns = new InputColumns(select, validator, aliases);
        expressions.forEach(expression -> columns.qualify(expression, columns.keys == null));
    }

    private static void addGroupKeys(@Nullable SqlNode key, List<SqlNode> keys) {
        if (key instanceof SqlNodeList list) {
            list.forEach(element -> addGroupKeys(element, keys));
        } else if (key instanceof SqlCall call && call.isA(
                Set.of(SqlKind.GROUPING_SETS, SqlKind.ROLLUP, SqlKind.CUBE, SqlKind.ROW, SqlKind.GROUP_BY_DISTINCT))) {
            call.getOperandList().forEach(element -> addGroupKeys(element, keys));
        } else if (key != null) {
            keys.add(key);
        }
    }

    /** @param defined whether input columns are defined at this node */
    private void qualify(@Nullable SqlNode node, boolean defined) {
        switch (node) {
            case SqlIdentifier name when name.isSimple() && aliases.contains(name.getSimple()) -> {
                SqlIdentifier column = inputColumn(name);
                if (column != null && (defined || isKey(name))) {
                    name.setNames(column.names, null);
                }
            }
            case SqlNodeList list -> list.forEach(element -> qualify(element, defined));
            case SqlWindow window -> {
                qualify(window.getPartitionList(), defined);
                qualify(window.getOrderList(), defined);
            }
            case SqlCall over when over.getKind() == SqlKind.OVER -> {
                // A window function's arguments are evaluated after grouping.
                SqlCall function = over.operand(0);
                function.getOperandList().forEach(operand -> qualify(operand, defined));
                qualify(over.operand(1) instanceof SqlWindow window ? window : null, defined);
            }
            case SqlCall dot when dot.getKind() == SqlKind.DOT -> qualify(dot.operand(0), defined);
            case SqlCall call when !call.isA(SqlKind.QUERY) -> {
                boolean inside = defined || OperatorTable.isAggregate(call.getOperator())
                        || call.getOperator().isAggregator() || call.getKind() == SqlKind.FILTER
                        || call.getKind() == SqlKind.WITHIN_GROUP || isKey(call);
                call.getOperandList().forEach(operand -> qualify(operand, inside));
            }
            case null, default -> {
            }
        }
    }

    private @Nullable SqlIdentifier inputColumn(SqlIdentifier name) {
        try {
            return input.fullyQualify(name).identifier;
        } catch (CalciteContextException _) {
            // No table has the column, or several have it.
            return null;
        }
    }

    private boolean isKey(SqlNode expression) {
        if (keys == null || keys.stream().noneMatch(key -> key.getKind() == expression.getKind())) {
            return false;
        }
        SqlNode qualified = expression.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlIdentifier name) {
                return Objects.requireNonNullElse(name.isStar() ? null : inputColumn(name), name);
            }

            @Override
            public @Nullable SqlNode visit(SqlCall call) {
                return call.isA(SqlKind.QUERY) ? call : super.visit(call);
            }
        });
        return keys.stream().anyMatch(key -> key.equalsDeep(qualified, Litmus.IGNORE));
    }
}
