package io.nokv.sql.engine;

import static io.nokv.sql.engine.TableDraft.lower;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.IndexPredicates;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.ExpressionText;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.pgcatalog.PredicateText;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The indexes and constraints of a {@link TableDraft}. They refer to columns by lower-case name. */
final class ConstraintsDraft {
    /** A generated name has at most this many characters before its suffix, so that it fits into a stored name. */
    private static final int MAX_STEM = 60;

    /** @param predicate the text of the condition of a partial index. It is converted for the final types of the columns */
    private record Key(int id, String name, List<String> columns, List<String> descending, boolean unique,
            boolean primary, boolean constraint, @Nullable String predicate) {
        Key with(String newName, UnaryOperator<String> rename) {
            return new Key(id, newName, columns.stream().map(rename).toList(), descending.stream().map(rename).toList(),
                    unique, primary, constraint,
                    predicate == null
                            ? null
                            : ExpressionText.withColumns(predicate, each -> rename.apply(lower(each))));
        }

        boolean uses(String column) {
            return columns.contains(column)
                    || (predicate != null && ExpressionText.columns(predicate).contains(column));
        }
    }

    private record Condition(String name, String expression, List<String> columns, boolean isNew,
            @Nullable Dialect dialect) {}

    /** A foreign key. Its name and columns replace those of {@code key}. */
    private record Reference(String name, List<String> columns, ForeignKey key) {}

    private final Predicate<String> isFree;
    private final List<Key> keys = new ArrayList<>();
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Reference> references = new ArrayList<>();
    private List<References.Incoming> incoming = List.of();
    /** The IDs of the indexes that were dropped with CASCADE. */
    private final Set<Integer> cascaded = new HashSet<>();

    /** @param isFree tests whether no relation has a name */
    ConstraintsDraft(Predicate<String> isFree) {
        this.isFree = isFree;
    }

    void addAll(TableDefinition table) {
        table.references().outgoing()
                .forEach(key -> references.add(new Reference(key.name(), names(table, key.columns()), key)));
        incoming = table.references().incoming();
        table.indexes().forEach(index -> keys.add(new Key(index.id(), index.name(), names(table, index.columns()),
                names(table, index.descending()), index.unique(), index.primary(), index.constraint(),
                PredicateText.of(table, index))));
        table.checks().forEach(check -> conditions
                .add(new Condition(check.name(), check.expression(), names(table, check.columns()), false,
                        check.dialect())));
    }

    private static List<String> names(TableDefinition table, List<Integer> positions) {
        return positions.stream().map(position -> table.columns().get(position).name()).toList();
    }

    /** Returns the constraints and indexes that LIKE copies from a table. */
    static List<RelationStatement.Constraint> copies(TableDefinition table, RelationStatement.Like like) {
        List<RelationStatement.Constraint> copies = new ArrayList<>();
        if (like.withIndexes()) {
            table.indexes().forEach(index -> copies.add(new RelationStatement.IndexSpec(null,
                    names(table, index.columns()), names(table, index.descending()), index.unique(), index.primary(),
                    index.constraint(), PredicateText.of(table, index))));
        }
        if (like.withChecks()) {
            table.checks()
                    .forEach(check -> copies
                            .add(new RelationStatement.CheckSpec(check.name(), check.expression(),
                                    Objects.requireNonNullElse(check.dialect(), Dialect.POSTGRESQL))));
        }
        return copies;
    }

    /**
     * Adds a constraint or an index.
     *
     * @param columns those of the table
     * @param id the ID for an index or a foreign key
     * @param spelling converts a name to its stored form
     */
    void add(RelationStatement.Constraint constraint, String table, List<String> columns, int id,
            UnaryOperator<String> spelling) {
        switch (constraint) {
            case RelationStatement.IndexSpec index -> {
                List<String> key = index.columns().stream().map(TableDraft::lower).distinct().toList();
                requireColumns(key, columns, table);
                keys.add(new Key(id, spelling.apply(nameOf(index, table)), key, index.descending(), index.unique(),
                        index.primary(), index.constraint(), index.predicate()));
            }
            case RelationStatement.ForeignKeySpec spec -> {
                List<String> key = spec.columns().stream().map(TableDraft::lower).toList();
                requireColumns(key, columns, table);
                String name = spec.name() != null
                        ? requireNewConstraint(spec.name(), table)
                        : generatedName(table + "_" + String.join("_", spec.columns()), "_fkey",
                                each -> !hasConstraint(each));
                references.add(new Reference(name, key, new ForeignKey(id, name, List.of(), spec.parent().name(),
                        spec.parentColumns(), 0, spec.rules())));
            }
            case RelationStatement.CheckSpec check -> {
                StatementRelations.requireSelfContained(check.expression(), "a CHECK constraint", _ -> false);
                List<String> used = ExpressionText.columns(check.expression()).stream().filter(columns::contains)
                        .toList();
                String name = check.name() != null
                        ? requireNewConstraint(check.name(), table)
                        : generatedName(table + (used.size() == 1 ? "_" + used.getFirst() : ""), "_check",
                                each -> !hasConstraint(each));
                conditions.add(new Condition(spelling.apply(name),
                        ExpressionText.withColumns(check.expression(), column -> column), used, true, check.dialect()));
            }
        }
    }

    private static void requireColumns(List<String> key, List<String> columns, String table) {
        for (String column : key) {
            if (!columns.contains(column)) {
                throw SqlState.UNDEFINED_COLUMN.failure("column \"" + column + "\" does not exist in table " + table);
            }
        }
    }

    private String nameOf(RelationStatement.IndexSpec index, String table) {
        if (index.primary() && !primaryKey().isEmpty()) {
            throw SqlState.INVALID_TABLE_DEFINITION
                    .failure("multiple primary keys for table \"" + table + "\" are not allowed");
        }
        if (index.name() == null) {
            return generatedName(index.primary() ? table : table + "_" + String.join("_", index.columns()),
                    index.primary() ? "_pkey" : index.constraint() ? "_key" : "_idx",
                    name -> isFree.test(name) && !hasConstraint(name));
        }
        if (!isFree.test(index.name())) {
            throw taken(index.name());
        }
        return index.constraint() ? requireNewConstraint(index.name(), table) : index.name();
    }

    /** Returns the first name that is available: the stem with the suffix, and then with a number. */
    static String generatedName(String stem, String suffix, Predicate<String> isAvailable) {
        String base = stem.substring(0, stem.offsetByCodePoints(0,
                Math.min(MAX_STEM, stem.codePointCount(0, stem.length())))) + suffix;
        String name = base;
        for (int i = 1; !isAvailable.test(name); i++) {
            name = base + i;
        }
        return name;
    }

    static SqlFailure taken(String name) {
        return SqlState.DUPLICATE_TABLE.failure("relation \"" + name + "\" already exists");
    }

    private String requireNewConstraint(String name, String table) {
        if (hasConstraint(name)) {
            throw SqlState.DUPLICATE_OBJECT
                    .failure("constraint \"" + name + "\" for relation \"" + table + "\" already exists");
        }
        return name;
    }

    boolean hasIndex(String name) {
        return keys.stream().anyMatch(key -> key.name.equalsIgnoreCase(name));
    }

    private boolean hasConstraint(String name) {
        return keys.stream().anyMatch(key -> key.constraint && key.name.equalsIgnoreCase(name))
                || conditions.stream().anyMatch(condition -> condition.name.equalsIgnoreCase(name))
                || references.stream().anyMatch(reference -> reference.name.equalsIgnoreCase(name));
    }

    /** Returns whether the draft has added this CHECK constraint. */
    boolean isNew(String check) {
        return conditions.stream().anyMatch(condition -> condition.isNew && condition.name.equals(check));
    }

    /** Passes the name and the expression of each CHECK constraint that uses a column to an action. */
    void forEachCheck(String column, BiConsumer<String, String> action) {
        conditions.stream().filter(each -> each.columns.contains(column))
                .forEach(each -> action.accept(each.name, each.expression));
    }

    /** Returns the columns of the primary key, or none. */
    List<String> primaryKey() {
        return keys.stream().filter(Key::primary).flatMap(key -> key.columns.stream()).toList();
    }

    private void dropKeys(Predicate<Key> which, boolean cascades) {
        if (cascades) {
            keys.stream().filter(which).forEach(key -> cascaded.add(key.id));
        }
        keys.removeIf(which);
    }

    Set<Integer> cascaded() {
        return cascaded;
    }

    void drop(String name, boolean ifExists, boolean cascades, String table) {
        if (!ifExists) {
            requireConstraint(name, table);
        }
        dropKeys(key -> key.constraint && key.name.equalsIgnoreCase(name), cascades);
        references.removeIf(reference -> reference.name.equalsIgnoreCase(name));
        conditions.removeIf(condition -> condition.name.equalsIgnoreCase(name));
    }

    private void requireConstraint(String name, String table) {
        if (!hasConstraint(name)) {
            throw SqlState.UNDEFINED_OBJECT
                    .failure("constraint \"" + name + "\" of relation \"" + table + "\" does not exist");
        }
    }

    /** @param alsoUnique whether the index of a UNIQUE constraint may be dropped, which temporary tables allow */
    void dropIndex(String name, boolean alsoUnique, boolean cascades) {
        for (Key key : keys) {
            if (key.name.equalsIgnoreCase(name) && (key.primary || (key.constraint && !alsoUnique))) {
                throw SqlState.DEPENDENT_OBJECTS
                        .failure("cannot drop index " + name + ", which is a "
                                + (key.primary ? "primary key" : "unique constraint"))
                        .withHint("use ALTER TABLE ... DROP CONSTRAINT");
            }
        }
        dropKeys(key -> key.name.equalsIgnoreCase(name), cascades);
    }

    void rename(String name, String renamed, String table) {
        requireConstraint(name, table);
        requireNewConstraint(renamed, table);
        if (hasIndex(name) && !isFree.test(renamed)) {
            throw taken(renamed);
        }
        keys.replaceAll(
                key -> key.constraint && key.name.equalsIgnoreCase(name) ? key.with(renamed, each -> each) : key);
        references.replaceAll(
                each -> each.name.equalsIgnoreCase(name) ? new Reference(renamed, each.columns, each.key) : each);
        conditions.replaceAll(each -> each.name.equalsIgnoreCase(name)
                ? new Condition(renamed, each.expression, each.columns, each.isNew, each.dialect)
                : each);
    }

    void renameIndex(String name, String renamed, String table) {
        if (!isFree.test(renamed)) {
            throw taken(renamed);
        }
        keys.replaceAll(key -> key.name.equalsIgnoreCase(name)
                ? key.with(key.constraint ? requireNewConstraint(renamed, table) : renamed, each -> each)
                : key);
    }

    /** Drops the indexes and constraints that use a column. */
    void dropColumn(String column, boolean cascades) {
        dropKeys(key -> key.uses(column), cascades);
        references.removeIf(reference -> reference.columns.contains(column));
        conditions.removeIf(condition -> condition.columns.contains(column));
    }

    void renameColumn(String column, String label) {
        UnaryOperator<String> rename = each -> each.equals(column) ? lower(label) : each;
        keys.replaceAll(key -> key.with(key.name, rename));
        references.replaceAll(each -> new Reference(each.name, each.columns.stream().map(rename).toList(), each.key));
        conditions.replaceAll(each -> new Condition(each.name,
                ExpressionText.withColumns(each.expression, name -> lower(name).equals(column) ? label : name),
                each.columns.stream().map(rename).toList(), each.isNew, each.dialect));
    }

    /** Fails if the condition of a partial index compares a column with a constant. */
    void requireNotCompared(int column, String table, List<TableColumn> columns) {
        for (Key key : keys) {
            if (key.predicate != null
                    && predicate(key.name, key.predicate, table, columns).compares(each -> each == column)) {
                throw SqlState.UNDEFINED_FUNCTION
                        .failure("the condition of index \"" + key.name + "\" compares column \""
                                + columns.get(column).name() + "\" with a constant of its present type")
                        .withHint("drop the index, and create it again after the change");
            }
        }
    }

    List<TableDefinition.Index> indexes(String table, List<TableColumn> columns) {
        List<String> names = columns.stream().map(TableColumn::name).toList();
        for (Key key : keys) {
            for (int position : positions(key.columns, names)) {
                if (Set.of(Column.Type.JSON, Column.Type.JSON_ARRAY).contains(columns.get(position).id())) {
                    throw SqlState.UNDEFINED_OBJECT.failure("column \"" + names.get(position)
                            + "\" of type json cannot be a primary or unique key; use jsonb");
                }
            }
        }
        return keys.stream().map(key -> new TableDefinition.Index(key.id, key.name, positions(key.columns, names),
                positions(key.descending, names), key.unique, key.primary, key.constraint,
                key.predicate == null ? null : predicate(key.name, key.predicate, table, columns))).toList();
    }

    private static IndexPredicate predicate(String index, String text, String table, List<TableColumn> columns) {
        try {
            return IndexPredicates.of(StatementParser.expression(text), table, columns);
        } catch (SqlFailure e) {
            throw new SqlFailure(e.sqlState(), e.reason(), "in index \"" + index + "\": " + e.getMessage(), e);
        }
    }

    List<TableDefinition.Check> checks(List<String> columns) {
        return conditions.stream()
                .map(each -> new TableDefinition.Check(each.name,
                        ExpressionText.withConstants(each.expression, each.columns), positions(each.columns, columns),
                        each.dialect))
                .toList();
    }

    /** Returns the foreign keys before {@link ForeignKeyChanges} has resolved the new ones. */
    References references(List<String> columns) {
        return new References(references.stream()
                .map(each -> each.key.withChild(each.name, positions(each.columns, columns))).toList(), incoming);
    }

    private static List<Integer> positions(List<String> some, List<String> columns) {
        return some.stream().map(columns::indexOf).toList();
    }
}
