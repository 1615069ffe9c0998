package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.typing.Effect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDelete;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlInsert;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlUpdate;
import org.jspecify.annotations.Nullable;

/**
 * The proof that the rows of a batch can run as one statement: each reads and changes at most the row of its own key, so rows with different keys do
 * not depend on each other.
 *
 * @param parameters the parameters that have the key; empty if the statement reads no row
 */
public record BatchKey(List<Integer> parameters) {
    /** The types whose values are equal in SQL exactly if their objects are. */
    private static final Set<Column.Type> EXACT_TYPES = Set.of(Column.Type.SMALLINT, Column.Type.INTEGER,
            Column.Type.BIGINT, Column.Type.VARCHAR, Column.Type.TEXT, Column.Type.UUID, Column.Type.DATE,
            Column.Type.BOOLEAN);
    private static final List<String> PATH = List.of("path");
    /** The columns of {@code files} by which a change concerns other entries than its own. */
    private static final Set<String> PLACES = Set.of("mount", "path", "name", "inode");

    /** Returns whether equal keys have equal values with these types of the statement's parameters. */
    public boolean isExact(List<Column.Type> types) {
        return parameters.stream().map(types::get).allMatch(EXACT_TYPES::contains);
    }

    /** Returns the key among the bound parameters of a row. */
    public List<@Nullable Object> valueOf(Object[] bound) {
        return Arrays.asList(parameters.stream().map(index -> bound[index]).toArray());
    }

    /** Returns null if the rows must run one by one. Call it before {@link ChangeRewriter#rewrite}. */
    public static @Nullable BatchKey of(ParsedStatement.Planned parsed, RelationResolver relations) {
        SqlNode tree = parsed.tree();
        if (parsed.parameters().isEmpty() || parsed.returning() != null || parsed.clauses().from() != null
                || !(tree instanceof SqlInsert || tree instanceof SqlUpdate || tree instanceof SqlDelete)) {
            return null;
        }
        ChangeTarget target = new ChangeTarget(tree, relations);
        if (target.isOfAllMounts() || isSelfReferencing(target.definition())) {
            return null;
        }
        return switch (tree) {
            case SqlInsert insert -> ofInsert(insert, parsed.clauses().onConflict(), target);
            case SqlUpdate update -> readsOnlyItsRow(update.getSourceExpressionList())
                    ? ofCondition(update.getCondition(), names(update.getTargetColumnList()), target)
                    : null;
            default -> isReferenced(target) ? null : ofCondition(((SqlDelete) tree).getCondition(), List.of(), target);
        };
    }

    /** Returns whether a row of a table can refer to another one. A statement checks that only at its end. */
    public static boolean isSelfReferencing(@Nullable TableDefinition table) {
        return table != null
                && table.references().incoming().stream().anyMatch(key -> key.child().equals(table.name()));
    }

    private static boolean isReferenced(ChangeTarget target) {
        TableDefinition table = target.definition();
        return table != null && !table.references().incoming().isEmpty();
    }

    private static @Nullable BatchKey ofInsert(SqlInsert insert, ChangeClauses.@Nullable OnConflict conflict,
            ChangeTarget target) {
        if (!(insert.getSource() instanceof SqlCall source) || source.getKind() != SqlKind.VALUES
                || source.operandCount() != 1) {
            return null;
        }
        SqlNode row = source.operand(0);
        List<SqlNode> values = row.getKind() == SqlKind.ROW ? ((SqlCall) row).getOperandList() : List.of(row);
        SqlNodeList listed = insert.getTargetColumnList();
        List<String> columns = listed == null ? ChangeTarget.names(target.columns()) : names(listed);
        boolean isOfEntries = target.table() == NamespaceTable.FILES || target.table() == NamespaceTable.ENTRIES;
        if ((target.table() != null && (!isOfEntries || columns.contains("mount")))
                || !values.stream().allMatch(value -> value.getKind() == SqlKind.DEFAULT || readsOnlyItsRow(value))) {
            return null;
        }
        if (conflict == null || conflict.columns().isEmpty()) {
            return new BatchKey(List.of());
        }
        if (conflict.predicate() != null || !readsOnlyItsRow(conflict.values()) || !readsOnlyItsRow(conflict.where())
                || (isOfEntries && columns.contains("inode"))) {
            return null;
        }
        Map<String, Integer> given = new HashMap<>();
        for (int i = 0; i < Math.min(columns.size(), values.size()); i++) {
            if (values.get(i) instanceof SqlDynamicParam parameter) {
                given.put(columns.get(i), parameter.getIndex());
            }
        }
        List<String> key = conflict.constraint() == null ? conflict.key() : target.keys().get(conflict.constraint());
        return key == null ? null : ofKey(key, given, names(conflict.columns()), target);
    }

    /** Another name of a file can change its attributes, so a condition on {@code files} must consist of the path alone. */
    private static @Nullable BatchKey ofCondition(@Nullable SqlNode condition, List<String> assigned,
            ChangeTarget target) {
        if (condition == null || !readsOnlyItsRow(condition)) {
            return null;
        }
        Map<String, Integer> equal = new HashMap<>();
        addEqualities(condition, equal);
        if (target.table() != null) {
            return condition.getKind() == SqlKind.EQUALS ? ofKey(PATH, equal, assigned, target) : null;
        }
        return target.keys().values().stream().filter(equal.keySet()::containsAll).findFirst()
                .map(key -> ofKey(key, equal, assigned, target)).orElse(null);
    }

    private static void addEqualities(SqlNode condition, Map<String, Integer> equal) {
        if (condition instanceof SqlCall call && call.getKind() == SqlKind.AND) {
            call.getOperandList().forEach(term -> addEqualities(term, equal));
        } else if (condition instanceof SqlCall call && call.getKind() == SqlKind.EQUALS) {
            for (int side = 0; side < 2; side++) {
                if (call.operand(side) instanceof SqlIdentifier column
                        && call.operand(1 - side) instanceof SqlDynamicParam parameter) {
                    equal.put(name(column), parameter.getIndex());
                }
            }
        }
    }

    private static @Nullable BatchKey ofKey(List<String> key, Map<String, Integer> parameters, List<String> assigned,
            ChangeTarget target) {
        TableDefinition table = target.definition();
        boolean isStable = table != null
                ? Collections.disjoint(assigned, isReferenced(target) ? uniqueColumns(table) : key)
                        && table.columns().stream().filter(column -> key.contains(column.name()))
                                .allMatch(BatchKey::hasExactValues)
                : target.table() == NamespaceTable.FILES && key.equals(PATH) && Collections.disjoint(assigned, PLACES);
        return isStable && parameters.keySet().containsAll(key)
                ? new BatchKey(key.stream().map(parameters::get).toList())
                : null;
    }

    private static boolean hasExactValues(TableColumn column) {
        return EXACT_TYPES.contains(column.id()) && !column.isChar() && column.enumType() == null;
    }

    private static List<String> uniqueColumns(TableDefinition table) {
        List<String> columns = new ArrayList<>();
        table.uniqueIndexes().forEach(index -> index.columns().forEach(at -> columns.add(table.columnNames().get(at))));
        return columns;
    }

    /** Returns whether an expression has no subquery, no default and no function with an effect. */
    private static boolean readsOnlyItsRow(@Nullable SqlNode expression) {
        return switch (expression) {
            case SqlNodeList list -> list.stream().allMatch(BatchKey::readsOnlyItsRow);
            case SqlCall call -> !call.isA(SqlKind.QUERY) && call.getKind() != SqlKind.DEFAULT
                    && Arrays.stream(Effect.values())
                            .noneMatch(effect -> FunctionEffects.has(call.getOperator().getName(), effect))
                    && call.getOperandList().stream().allMatch(BatchKey::readsOnlyItsRow);
            case null, default -> true;
        };
    }

    private static List<String> names(SqlNodeList columns) {
        return columns.stream().map(column -> name((SqlIdentifier) column)).toList();
    }

    private static String name(SqlIdentifier column) {
        return column.names.getLast().toLowerCase(Locale.ROOT);
    }
}
