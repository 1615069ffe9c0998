package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.parse.ColumnName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * The analysis of which columns of which relations a query uses. It needs no plan, so it also works for a view that is invalid or belongs to another user.
 *
 * <p>
 * Invariant: hiding all other columns does not change the query's meaning. A name is therefore searched from the innermost query outwards, marks each column
 * that it could mean, and stops only at one that is certainly in scope. In {@code SELECT a FROM t WHERE b IN (SELECT c FROM u)}, {@code c} marks {@code u.c}
 * if that exists, and otherwise {@code t.c}.
 */
final class ColumnUses {
    /**
     * An item of FROM.
     *
     * @param columns the lower-case names that it is known to have
     * @param isComplete whether it has no other columns
     * @param used receives the names in use
     */
    private record Item(String alias, List<String> columns, boolean isComplete, Consumer<String> used) {
        void useAll() {
            columns.forEach(used);
        }
    }

    /** @param isCertain false where a name may be unable to see some of the items, as in ON */
    private record Scope(List<Item> items, boolean isCertain, @Nullable Scope outer) {}

    private final IdentityHashMap<SqlNode, ViewSource.Reference> references = new IdentityHashMap<>();
    private final Map<ViewSource.Reference, List<String>> offered;
    private final Map<ViewSource.Reference, Set<String>> used = new HashMap<>();
    /** The WITH queries that are in scope, by their lower-case names. */
    private Map<String, Item> common = Map.of();

    /** @param offered the columns of the users' relations */
    ColumnUses(StoredText query, Map<ViewSource.Reference, List<String>> offered) {
        this.offered = offered;
        query.tables().forEach(span -> references.put(span.name(), span.reference()));
        visit(query.tree(), null);
    }

    /** Returns those of the offered columns that the query uses, in their order. */
    List<String> of(ViewSource.Reference relation) {
        return offered.getOrDefault(relation, List.of()).stream()
                .filter(column -> used.getOrDefault(relation, Set.of()).contains(lower(column))).toList();
    }

    private void visit(@Nullable SqlNode node, @Nullable Scope scope) {
        switch (node) {
            case SqlIdentifier name -> use(name, scope);
            case SqlNodeList list -> list.forEach(each -> visit(each, scope));
            case SqlWith with -> query(with, List.of(), scope);
            case SqlCall exists when exists.getKind() == SqlKind.EXISTS && exists.operand(0) instanceof SqlSelect select
                    && onlyPassesColumns(select) ->
                clauses(select, scope);
            case SqlCall query when query instanceof SqlSelect || query instanceof SqlOrderBy ->
                query(query, List.of(), scope);
            case SqlCall call when call.isA(Set.of(SqlKind.AS, SqlKind.DOT, SqlKind.ARGUMENT_ASSIGNMENT)) ->
                visit(call.operand(0), scope);
            case SqlCall call -> call.getOperandList().forEach(each -> visit(each, scope));
            case null, default -> {
                // A literal or a type uses no column.
            }
        }
    }

    /** @param keys those of the ORDER BY around the query */
    private void query(SqlNode query, List<SqlNode> keys, @Nullable Scope outer) {
        switch (query) {
            case SqlOrderBy sorted -> {
                query(sorted.query, Stream.concat(keys.stream(), sorted.orderList.stream()).toList(), outer);
                visit(sorted.offset, outer);
                visit(sorted.fetch, outer);
            }
            case SqlWith with -> {
                Map<String, Item> enclosing = common;
                common = new HashMap<>(enclosing);
                with.withList.forEach(each -> declare((SqlWithItem) each, outer));
                query(with.body, keys, outer);
                common = enclosing;
            }
            case SqlSelect select -> select(select, keys, outer);
            default -> {
                visit(query, outer);
                keys.forEach(key -> visit(key, outer));
            }
        }
    }

    private void declare(SqlWithItem with, @Nullable Scope outer) {
        String name = lower(with.name.getSimple());
        if (with.recursive.booleanValue()) {
            common.remove(name);
        }
        Item rows = item(with.query, new Scope(List.of(), false, outer));
        if (with.columnList != null) {
            rows.useAll();
        }
        common.put(name,
                with.columnList != null
                        ? derived(name, List.of())
                        : new Item(name, rows.columns, rows.isComplete, rows.used));
    }

    /** Returns whether a query is a plain {@code SELECT *}, whose rows do not depend on the columns that its reader ignores. */
    private static boolean onlyPassesColumns(SqlSelect select) {
        return select.getSelectList().size() == 1 && select.getSelectList().get(0) instanceof SqlIdentifier star
                && star.isStar() && !select.isDistinct() && select.getGroup() == null && select.getFrom() != null;
    }

    /** Visits the clauses of a query except for an unqualified star, and returns their scope. */
    private Scope clauses(SqlSelect select, @Nullable Scope outer) {
        List<Item> items = new ArrayList<>();
        SqlNode from = select.getFrom();
        if (from != null) {
            add(from, new Scope(items, false, outer));
        }
        Scope scope = new Scope(items, true, outer);
        select.getOperandList().stream().filter(clause -> !Objects.equals(clause, from))
                .forEach(clause -> visit(clause, scope));
        return scope;
    }

    private void select(SqlSelect select, List<SqlNode> keys, @Nullable Scope outer) {
        Scope scope = clauses(select, outer);
        if (select.getSelectList().stream().anyMatch(
                item -> ColumnName.expands(item) && !(item instanceof SqlIdentifier star && star.names.size() > 1))) {
            scope.items.forEach(Item::useAll);
        }
        List<String> outputs = outputs(select);
        keys.stream()
                .filter(key -> !(SqlUtil.stripOrderModifiers(key) instanceof SqlIdentifier name && name.isSimple()
                        && outputs.contains(lower(name.getSimple()))))
                .forEach(key -> visit(key, scope));
    }

    /** Adds the items of a part of FROM to a scope. */
    private void add(SqlNode from, Scope scope) {
        if (!(from instanceof SqlJoin join)) {
            scope.items.add(item(from, scope));
            return;
        }
        add(join.getLeft(), scope);
        List<Item> left = List.copyOf(scope.items);
        add(join.getRight(), scope);
        if (join.isNatural()) {
            List<Item> right = scope.items.subList(left.size(), scope.items.size());
            useCommon(left, right);
            useCommon(right, left);
        }
        visit(join.getCondition(), scope);
    }

    private static void useCommon(List<Item> side, List<Item> others) {
        for (Item item : side) {
            others.forEach(other -> (other.isComplete ? other.columns : item.columns).forEach(item.used));
        }
    }

    private Item item(SqlNode from, Scope scope) {
        if (!(from instanceof SqlCall call)) {
            return table((SqlIdentifier) from);
        }
        if (call.getKind() == SqlKind.AS) {
            Item inner = item(call.operand(0), scope);
            List<String> names = call.getOperandList().stream().skip(1)
                    .map(name -> lower(((SqlIdentifier) name).getSimple())).toList();
            if (names.size() == 1) {
                return new Item(names.getFirst(), inner.columns, inner.isComplete, inner.used);
            }
            // The aliases name the columns by their positions.
            inner.useAll();
            return derived(names.getFirst(), names.subList(1, names.size()));
        }
        if (call instanceof SqlSnapshot || call.getOperator().getName().equals(DatasetFunctions.SAMPLED)) {
            call.getOperandList().stream().skip(1).forEach(argument -> visit(argument, scope));
            return item(call.operand(0), scope);
        }
        if (call.isA(Set.of(SqlKind.PIVOT, SqlKind.UNPIVOT))) {
            Scope input = new Scope(new ArrayList<>(), false, scope);
            add(call.operand(0), input);
            input.items.forEach(Item::useAll);
            call.getOperandList().stream().skip(1).forEach(clause -> visit(clause, input));
            return derived("", List.of());
        }
        if (call instanceof SqlSelect select && onlyPassesColumns(select) && (!(select.getFrom() instanceof SqlJoin)
                || ((SqlIdentifier) select.getSelectList().get(0)).names.size() == 1)) {
            return joined(clauses(select, scope).items);
        }
        if (call instanceof SqlSelect select && select.getFrom() != null && select.getSelectList().size() == 1
                && select.getSelectList().get(0) instanceof SqlIdentifier star && star.isStar()
                && star.names.size() == 1) {
            Item all = joined(clauses(select, scope).items);
            all.useAll();
            return all;
        }
        visit(call, scope);
        return call instanceof SqlSelect select
                ? new Item("", outputs(select), namesAllOutputs(select), _ -> {})
                : derived("", List.of());
    }

    /** Returns whether the text of a query gives each of its columns a distinct name. */
    private static boolean namesAllOutputs(SqlSelect select) {
        return select.getSelectList().stream()
                .allMatch(item -> !ColumnName.expands(SqlUtil.stripAs(item))
                        && (item instanceof SqlIdentifier || item.getKind() == SqlKind.AS))
                && Set.copyOf(outputs(select)).size() == select.getSelectList().size();
    }

    /** Returns the item that passes on the columns of others. A repeated name gets a number, so each column that can affect that number is in use. */
    private static Item joined(List<Item> items) {
        List<String> columns = items.stream().flatMap(item -> item.columns.stream()).toList();
        Item all = new Item("", columns, items.size() == 1 && items.getFirst().isComplete,
                column -> items.forEach(item -> item.used.accept(column)));
        if (items.size() > 1 && !items.stream().allMatch(Item::isComplete)) {
            all.useAll();
        }
        columns.stream().filter(name -> columns.indexOf(name) != columns.lastIndexOf(name))
                .flatMap(repeated -> columns.stream().filter(name -> name.startsWith(repeated))).forEach(all.used);
        return all;
    }

    private Item table(SqlIdentifier name) {
        String alias = lower(name.names.getLast());
        ViewSource.Reference reference = references.get(name);
        if (reference == null) {
            return common.getOrDefault(alias, derived(alias, List.of()));
        }
        List<String> columns = offered.get(reference);
        if (columns != null) {
            return new Item(alias, columns.stream().map(ColumnUses::lower).toList(), !columns.isEmpty(),
                    used.computeIfAbsent(reference, _ -> new HashSet<>())::add);
        }
        return Stream.of(NamespaceTable.values()).filter(table -> table.tableName().equals(alias))
                .findFirst()
                .map(table -> new Item(alias,
                        TableColumn.ordinary(table.columns()).stream().map(TableColumn::name).toList(), true, _ -> {}))
                .orElseGet(() -> derived(alias, List.of()));
    }

    private static Item derived(String alias, List<String> columns) {
        return new Item(alias, columns, false, _ -> {});
    }

    private static List<String> outputs(SqlSelect select) {
        return select.getSelectList().stream().map(item -> lower(Objects.toString(SqlValidatorUtil.alias(item), "")))
                .toList();
    }

    private static void use(SqlIdentifier name, @Nullable Scope innermost) {
        String column = lower(name.names.getLast());
        String table = name.names.size() == 1 ? null : lower(name.names.get(name.names.size() - 2));
        for (Scope scope = innermost; scope != null && !name.isStar(); scope = scope.outer) {
            List<Item> owners = scope.items.stream()
                    .filter(item -> (table == null || table.equals(item.alias)) && item.columns.contains(column))
                    .toList();
            owners.forEach(item -> item.used.accept(column));
            if (!owners.isEmpty() && scope.isCertain) {
                return;
            }
        }
        String wholeRow = name.isStar() ? table : table == null ? column : null;
        for (Scope scope = innermost; scope != null; scope = scope.outer) {
            scope.items.stream().filter(item -> item.alias.equals(wholeRow)).forEach(Item::useAll);
        }
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
