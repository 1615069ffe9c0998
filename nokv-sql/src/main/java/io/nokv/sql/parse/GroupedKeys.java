package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorTable;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.apache.calcite.util.Litmus;
import org.jspecify.annotations.Nullable;

/**
 * The columns that may be used without being grouped, because GROUP BY has the primary key of their table. Object mappers rely on this. It adds only
 * columns whose use would otherwise be an error.
 */
public final class GroupedKeys {
    private static final Set<SqlKind> GROUPING_SETS = Set.of(SqlKind.ROLLUP, SqlKind.CUBE, SqlKind.GROUPING_SETS,
            SqlKind.GROUP_BY_DISTINCT, SqlKind.ROW);

    private final SqlValidatorNamespace table;
    private final String alias;
    private final List<SqlNode> keys;

    private GroupedKeys(SqlValidatorNamespace table, List<SqlNode> keys) {
        this.table = table;
        this.alias = SqlValidatorUtil.alias(Objects.requireNonNull(table.getEnclosingNode()), 0);
        this.keys = keys;
    }

    /** Adds such columns to a plain GROUP BY, and reports the {@link SqlGrammar#impliedKeys}. Requires that FROM is validated. */
    static void addDependents(SqlSelect select, SqlValidatorImpl validator, Consumer<SqlIdentifier> implied) {
        SqlNodeList group = select.getGroup();
        if (group == null || !(validator.getWhereScope(select) instanceof SelectScope scope)
                || group.stream().anyMatch(key -> key.isA(GROUPING_SETS))) {
            return;
        }
        List<SqlNode> keys = group.stream().map(key -> resolved(key, select)).toList();
        for (SqlValidatorNamespace child : scope.getChildren()) {
            GroupedKeys table = new GroupedKeys(child, keys);
            for (String column : table.dependents(select)) {
                group.add(new SqlIdentifier(List.of(table.alias, column), group.getParserPosition()));
                if (Dialect.ofView() == null && !table.isBuiltIn()) {
                    implied.accept(new SqlIdentifier(List.of(table.alias, column), group.get(0).getParserPosition()));
                }
            }
        }
        // The last keys can become the first aggregate calls without moving any field.
        List<SqlNode> carried = group.stream().filter(key -> isCarried(key, select, validator)).toList();
        if (!carried.isEmpty()) {
            group.removeAll(carried);
            group.addAll(carried);
        }
    }

    /**
     * Returns whether a key of a plain GROUP BY is a column that depends on a grouped primary key, and whose type has no
     * equality. Each group takes its value from one row. Other dependent columns remain keys, so that conditions on them
     * can reach an index.
     */
    public static boolean isCarried(SqlNode key, SqlSelect select, SqlValidator validator) {
        SqlNodeList group = select.getGroup();
        if (group == null || !(validator.getWhereScope(select) instanceof SelectScope scope)
                || !(key instanceof SqlIdentifier column) || column.names.size() < 2) {
            return false;
        }
        for (SqlValidatorNamespace child : scope.getChildren()) {
            if (lacksEquality(child.getRowType().getField(column.names.getLast(), false, false))) {
                GroupedKeys table = new GroupedKeys(child, group.stream().map(each -> resolved(each, select)).toList());
                if (table.alias.equalsIgnoreCase(column.names.get(column.names.size() - 2)) && !table.isBuiltIn()) {
                    return group.stream().noneMatch(each -> each.isA(GROUPING_SETS))
                            && table.hasPrimaryKey(table.groupedColumns());
                }
            }
        }
        return false;
    }

    private static boolean lacksEquality(@Nullable RelDataTypeField column) {
        Column.Type type = column == null ? null : NamedType.idOf(column.getType());
        return type == Column.Type.JSON || type == Column.Type.JSON_ARRAY;
    }

    /** Returns the expression of the select list that a position or an output name stands for, or else the key itself. */
    private static SqlNode resolved(SqlNode key, SqlSelect select) {
        SqlNodeList items = select.getSelectList();
        for (int i = 0; i < items.size(); i++) {
            if (key instanceof SqlNumericLiteral position
                    ? position.getValueAs(BigDecimal.class).intValue() == i + 1
                    : key instanceof SqlIdentifier name && name.isSimple() && isNamed(items.get(i), name)) {
                return SqlUtil.stripAs(items.get(i));
            }
        }
        return key;
    }

    private static boolean isNamed(SqlNode item, SqlIdentifier name) {
        return item instanceof SqlCall as && as.getKind() == SqlKind.AS
                && as.operand(1).toString().equalsIgnoreCase(name.getSimple());
    }

    private Set<String> groupedColumns() {
        Set<String> grouped = new HashSet<>();
        keys.stream().filter(SqlIdentifier.class::isInstance).forEach(key -> addColumns(key, null, grouped));
        return grouped;
    }

    private boolean hasPrimaryKey(Set<String> columns) {
        List<String> key = table.getNode() instanceof SqlSelect projection
                ? projectedKey(projection)
                : primaryKey(table.getTable());
        return !key.isEmpty() && key.stream().allMatch(column -> columns.stream().anyMatch(column::equalsIgnoreCase));
    }

    private Set<String> dependents(SqlSelect select) {
        Set<String> grouped = groupedColumns();
        Set<String> used = new LinkedHashSet<>();
        if (!hasPrimaryKey(grouped)) {
            return used;
        }
        addColumns(select.getSelectList(), null, used);
        addColumns(select.getHaving(), select, used);
        addColumns(select.getOrderList(), select, used);
        used.removeAll(grouped);
        // Without the mount, a key is unique only if the statement reads one mount.
        Set<String> all = new HashSet<>(used);
        addColumns(select.getWhere(), null, all);
        addColumns(select.getFrom(), null, all);
        return isBuiltIn() && all.contains("mount") && !grouped.contains("mount") ? Set.of() : used;
    }

    private boolean isBuiltIn() {
        return table.getTable() != null && table.getTable().unwrap(Catalog.CatalogTable.class) != null;
    }

    /** Returns the key of a subquery that only selects and renames the columns of a user's table. A view reads an altered table that way. */
    private List<String> projectedKey(SqlSelect projection) {
        SqlValidatorNamespace input = projection.getFrom() == null || projection.getGroup() != null
                ? null
                : table.getValidator().getNamespace(projection.getFrom());
        SqlValidatorTable stored = input == null ? null : input.getTable();
        if (stored == null || stored.unwrap(TableDefinition.Relation.class) == null) {
            return List.of();
        }
        Map<String, String> labels = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (SqlNode item : projection.getSelectList()) {
            if (!(SqlUtil.stripAs(item) instanceof SqlIdentifier column)) {
                return List.of();
            }
            labels.put(column.names.getLast(), SqlValidatorUtil.alias(item, 0));
        }
        return primaryKey(stored).stream().map(column -> labels.getOrDefault(column, "")).toList();
    }

    /** The key of a table in the session's mount does not need the mount. */
    private static List<String> primaryKey(@Nullable SqlValidatorTable table) {
        TableDefinition.Relation temporary = table == null ? null : table.unwrap(TableDefinition.Relation.class);
        if (temporary != null) {
            TableDefinition.Index key = temporary.table().primaryKey();
            return key == null ? List.of() : key.columns().stream().map(temporary.table().columnNames()::get).toList();
        }
        Catalog.CatalogTable builtIn = table == null ? null : table.unwrap(Catalog.CatalogTable.class);
        return builtIn == null
                ? List.of()
                : ChangeTarget.names(
                        builtIn.table().columns().subList(builtIn.isOfSession() ? 1 : 0, builtIn.table().keyColumns()));
    }

    /**
     * Adds the table's columns that an expression uses outside aggregates, subqueries and grouped expressions.
     *
     * @param outputs the query whose output names hide columns; null for none
     */
    private void addColumns(@Nullable SqlNode node, @Nullable SqlSelect outputs, Set<String> into) {
        switch (node) {
            case SqlIdentifier name when name.names.size() == 1
                    ? outputs == null || name.isStar()
                            || outputs.getSelectList().stream().noneMatch(item -> isNamed(item, name))
                    : name.names.get(name.names.size() - 2).equalsIgnoreCase(alias) ->
                table.getRowType().getFieldNames().stream()
                        .filter(column -> name.isStar() || column.equalsIgnoreCase(name.names.getLast()))
                        .forEach(into::add);
            case SqlNodeList list -> list.forEach(item -> addColumns(item, outputs, into));
            case SqlCall as when as.getKind() == SqlKind.AS -> addColumns(as.operand(0), outputs, into);
            case SqlCall call when !isGrouped(call) ->
                call.getOperandList().forEach(operand -> addColumns(operand, outputs, into));
            case null, default -> {
                // It uses no column of the table.
            }
        }
    }

    private boolean isGrouped(SqlCall call) {
        return OperatorTable.isAggregate(call.getOperator()) || call.getOperator().isAggregator()
                || call.isA(SqlKind.QUERY) || call.isA(Set.of(SqlKind.FILTER, SqlKind.WITHIN_GROUP))
                || keys.stream().anyMatch(key -> key.equalsDeep(call, Litmus.IGNORE));
    }
}
