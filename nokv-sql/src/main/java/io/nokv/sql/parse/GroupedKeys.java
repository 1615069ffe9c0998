package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TempTable;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorTable;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/** The columns that may be used without being grouped, because GROUP BY has the primary key of their table. Object mappers rely on this. */
final class GroupedKeys {
    private GroupedKeys() {}

    /** Adds such columns to a plain GROUP BY. Requires that FROM is validated. */
    static void addDependents(SqlSelect select, SqlValidatorImpl validator) {
        SqlNodeList group = select.getGroup();
        if (group == null || !(validator.getWhereScope(select) instanceof SelectScope scope)
                || group.stream().anyMatch(key -> key
                        .isA(Set.of(SqlKind.ROLLUP, SqlKind.CUBE, SqlKind.GROUPING_SETS, SqlKind.GROUP_BY_DISTINCT)))) {
            return;
        }
        for (SqlValidatorNamespace child : scope.getChildren()) {
            String alias = SqlValidatorUtil.alias(Objects.requireNonNull(child.getEnclosingNode()), 0);
            Set<String> grouped = new HashSet<>();
            group.stream().map(key -> key instanceof SqlNumericLiteral position ? item(select, position) : key)
                    .filter(SqlIdentifier.class::isInstance).forEach(key -> addColumns(key, alias, child, grouped));
            List<String> key = primaryKey(child.getTable());
            if (!key.isEmpty() && grouped.containsAll(key)) {
                Set<String> used = new LinkedHashSet<>();
                Stream.of(select.getSelectList(), select.getHaving(), select.getOrderList())
                        .forEach(clause -> addColumns(clause, alias, child, used));
                used.removeAll(grouped);
                used.forEach(column -> group.add(new SqlIdentifier(List.of(alias, column), group.getParserPosition())));
            }
        }
    }

    private static SqlNode item(SqlSelect select, SqlNumericLiteral position) {
        int index = position.getValueAs(BigDecimal.class).intValue() - 1;
        return index >= 0 && index < select.getSelectList().size()
                ? SqlUtil.stripAs(select.getSelectList().get(index))
                : position;
    }

    /** The key of a table in the session's mount does not need the mount. */
    private static List<String> primaryKey(@Nullable SqlValidatorTable table) {
        TempTable.Relation temporary = table == null ? null : table.unwrap(TempTable.Relation.class);
        if (temporary != null) {
            return temporary.table().shown().primaryKey();
        }
        Catalog.CatalogTable builtIn = table == null ? null : table.unwrap(Catalog.CatalogTable.class);
        return builtIn == null
                ? List.of()
                : ChangeTarget.names(
                        builtIn.table().columns().subList(builtIn.isOfSession() ? 1 : 0, builtIn.table().keyColumns()));
    }

    /** Adds the columns of a table that an expression uses outside aggregates. */
    private static void addColumns(@Nullable SqlNode node, String alias, SqlValidatorNamespace table,
            Set<String> into) {
        switch (node) {
            case SqlIdentifier name when name.names.size() == 1
                    || name.names.get(name.names.size() - 2).equalsIgnoreCase(alias) ->
                table.getRowType().getFieldNames().stream()
                        .filter(column -> name.isStar() || column.equalsIgnoreCase(name.names.getLast()))
                        .forEach(into::add);
            case SqlNodeList list -> list.forEach(item -> addColumns(item, alias, table, into));
            case SqlCall call when !OperatorTable.isAggregate(call.getOperator()) ->
                call.getOperandList().forEach(operand -> addColumns(operand, alias, table, into));
            case null, default -> {
                // It uses no column of the table.
            }
        }
    }
}
