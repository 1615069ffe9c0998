package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.pgcatalog.SequenceFunctions;
import io.nokv.sql.temp.TempRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The execution of statements that define temporary tables, sequences and views. Each returns the schema after it, and modifies nothing. */
final class TempCommands {
    private final TempTables tables;
    private final SessionPlans plans;

    TempCommands(TempTables tables, SessionPlans plans) {
        this.tables = tables;
        this.plans = plans;
    }

    /** Returns false for a statement about stored views. */
    boolean handles(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.CreateView view -> view.temporary();
            case RelationStatement.DropViews drop -> drop.names().stream().anyMatch(this::isTemporary);
            case RelationStatement.GrantViews _ -> false;
            default -> true;
        };
    }

    /** Executes a statement that {@link #handles} accepts, other than CREATE TABLE AS and ALTER TABLE. */
    TempSchema apply(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.CreateTable table -> create(table);
            case RelationStatement.CreateIndex index -> create(index);
            case RelationStatement.CreateView view -> create(view);
            case RelationStatement.DropTables drop -> drop(drop);
            case RelationStatement.DropViews drop -> drop(drop);
            case RelationStatement.Truncate truncate -> truncate(truncate);
            case RelationStatement.CreateSequence sequence ->
                isNew(sequence.definition().name(), sequence.ifNotExists())
                        ? tables.current().with(new TempSequence(sequence.definition()))
                        : tables.current();
            case RelationStatement.DropSequences drop -> drop(drop);
            case RelationStatement.Analyze analyze -> {
                analyze.queries().forEach(query -> plans.prepare(query, List.of()));
                yield tables.current();
            }
            case RelationStatement.CreateTableAs _,RelationStatement.AlterTable _,RelationStatement.GrantViews _ ->
                throw new AssertionError(statement);
        };
    }

    /** Returns whether a new relation is to be created. Fails with 42P07 if the name is taken and that is an error. */
    boolean isNew(String name, boolean ifNotExists) {
        TempDefinitions existing = tables.current().definitions();
        boolean taken = existing.has(name) || existing.tableOfIndex(name).isPresent()
                || tables.current().sequences().containsKey(name);
        if (taken && !ifNotExists) {
            throw SqlState.DUPLICATE_TABLE.failure("relation \"" + name + "\" already exists");
        }
        return !taken;
    }

    private TempSchema create(RelationStatement.CreateTable statement) {
        if (!isNew(statement.name(), statement.ifNotExists())) {
            return tables.current();
        }
        TableDraft draft = new TableDraft(statement.name(), plans);
        RelationStatement.Like like = statement.like();
        if (like != null) {
            draft.addLike(like,
                    like.table().mayBeTemporary()
                            ? tables.current().definitions().tables().get(like.table().name())
                            : null);
        }
        List<TempSequence> sequences = new ArrayList<>();
        draft.addColumns(statement.columns(), spec -> {
            String stem = statement.name() + "_" + spec.name() + "_seq";
            String name = stem;
            for (int i = 1; !isNew(name, true); i++) {
                name = stem + i;
            }
            sequences.add(new TempSequence(Objects.requireNonNull(spec.sequence()).ownedBy(statement.name(), name)));
            return SequenceFunctions.nextValueOf(name);
        });
        draft.keys().addAll(statement.keys());
        TempSchema schema = tables.current().with(tables.create(withIndexes(draft, statement.onCommit(), List.of())));
        for (TempSequence sequence : sequences) {
            schema = schema.with(sequence);
        }
        return schema;
    }

    /** @param own the indexes whose names the table has already */
    private TableDefinition withIndexes(TableDraft draft, TableDefinition.OnCommit onCommit, List<TableDefinition.Index> own) {
        TableDefinition table = draft.table(onCommit);
        Set<String> reusable = own.stream().map(TableDefinition.Index::name).collect(Collectors.toCollection(HashSet::new));
        for (RelationStatement.IndexSpec key : draft.keys()) {
            table = withIndex(table, key, reusable.remove(key.name()));
        }
        return table;
    }

    /**
     * A table after ALTER TABLE.
     *
     * @param schema has the table without rows
     * @param query computes its rows from the old table
     */
    record Altered(TempSchema schema, TableDefinition table, String query) {}

    /** Returns null if the table does not exist and that is no error. */
    @Nullable
    Altered alter(RelationStatement.AlterTable statement) {
        TempSchema schema = tables.current();
        if (statement.ifExists() && !isTemporary(statement.name()) && !isBuiltIn(statement.name())) {
            return null;
        }
        TableDefinition old = table(schema, statement.name()).table();
        TableDraft draft = TableDraft.of(old, plans);
        statement.alterations().forEach(draft::apply);
        TableDefinition table = withIndexes(draft, old.onCommit(), old.indexes());
        if (!table.name().equals(old.name())) {
            isNew(table.name(), false);
            List<TempSequence> sequences = schema.sequencesOf(old.name());
            schema = schema.without(old.name());
            for (TempSequence sequence : sequences) {
                schema = schema.with(sequence.ownedBy(table.name()));
            }
        }
        String query = "SELECT " + draft.sources() + " FROM " + TableDefinition.TEMP_SCHEMA + "."
                + CopyStatement.quoted(old.name());
        if (!plans.prepare(query, List.of()).parameters().isEmpty()) {
            throw SqlState.UNDEFINED_PARAMETER.failure("ALTER TABLE cannot have parameters");
        }
        return new Altered(schema.with(tables.create(table)), table, query);
    }

    /** Returns the empty table for CREATE TABLE AS. Its columns have no lengths or constraints. */
    TempRows create(RelationStatement.CreateTableAs statement, List<Column> result) {
        return tables.create(TableDefinition.plain(statement.name(),
                renamed(result, statement.columns()).stream()
                        .map(column -> TableColumn.of(column.label(), storable(column), 0, 0, true)).toList(),
                statement.onCommit()));
    }

    static Column.Type storable(Column column) {
        if (column.type().isObjectName() || column.type().hasObjectNames()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("a table cannot have a column of type " + column.type() + "; cast the column"
                            + " to text or oid");
        }
        return column.type() == Column.Type.NULL ? Column.Type.TEXT : column.type();
    }

    /** Gives the first columns of a query new names, and checks that all names differ. */
    static List<Column> renamed(List<Column> columns, List<String> names) {
        if (names.size() > columns.size()) {
            throw SqlState.SYNTAX_ERROR
                    .failure(names.size() + " column names are specified, but the query returns fewer columns");
        }
        List<Column> renamed = IntStream.range(0, columns.size()).mapToObj(i -> columns.get(i)
                .withLabel(i < names.size() ? names.get(i) : columns.get(i).label().toLowerCase(Locale.ROOT))).toList();
        requireDistinct(renamed.stream().map(Column::label).toList());
        return renamed;
    }

    static void requireDistinct(List<String> names) {
        Set<String> seen = new HashSet<>(Set.of(TableDefinition.ROW_NUMBER));
        for (String name : names) {
            if (!seen.add(name)) {
                throw SqlState.DUPLICATE_COLUMN.failure("column \"" + name + "\" specified more than once");
            }
        }
    }

    private TableDefinition withIndex(TableDefinition table, RelationStatement.IndexSpec spec, boolean keepsName) {
        List<Integer> columns = new ArrayList<>();
        for (String name : spec.columns()) {
            int column = table.columnNames().indexOf(name);
            if (column < 0) {
                throw SqlState.UNDEFINED_COLUMN
                        .failure("column \"" + name + "\" does not exist in table " + table.name());
            }
            if (Set.of(Column.Type.JSON, Column.Type.JSON_ARRAY).contains(table.columns().get(column).id())) {
                throw SqlState.UNDEFINED_OBJECT
                        .failure(
                                "column \"" + name + "\" of type json cannot be a primary or unique key;"
                                        + " use jsonb");
            }
            if (!columns.contains(column)) {
                columns.add(column);
            }
        }
        String stem = table.name()
                + (spec.primary()
                        ? "_pkey"
                        : "_" + String.join("_", spec.columns()) + (spec.unique() ? "_key" : "_idx"));
        String name = spec.name() == null ? stem : spec.name();
        for (int i = 1; !keepsName && (!isNew(name, spec.name() == null) || hasIndex(table, name)); i++) {
            name = stem + i;
        }
        List<TableDefinition.Index> indexes = new ArrayList<>(table.indexes());
        indexes.add(new TableDefinition.Index(table.nextId(), name, List.copyOf(columns), List.of(), spec.unique(), spec.primary(),
                spec.primary()));
        return table.withIndexes(indexes);
    }

    private static boolean hasIndex(TableDefinition table, String name) {
        return table.indexes().stream().anyMatch(index -> index.name().equals(name));
    }

    private TempSchema create(RelationStatement.CreateIndex statement) {
        if (!isTemporary(statement.table()) && Catalog.has(Catalog.SCHEMA, statement.table().name())) {
            throw IndexStatement.unsupported();
        }
        TempRows rows = table(tables.current(), statement.table());
        String name = statement.index().name();
        return name != null && !isNew(name, statement.ifNotExists())
                ? tables.current()
                : tables.current().with(redefined(rows, withIndex(rows.table(), statement.index(), false)));
    }

    /** Returns whether DROP INDEX names an index of a temporary table. */
    boolean isTemporary(IndexStatement.Drop drop) {
        return drop.names().stream().anyMatch(name -> tables.current().definitions().tableOfIndex(name).isPresent());
    }

    TempSchema drop(IndexStatement.Drop drop) {
        TempSchema schema = tables.current();
        for (String name : drop.names()) {
            TableDefinition table = schema.definitions().tableOfIndex(name).orElseThrow(() -> SqlState.UNDEFINED_OBJECT
                    .failure("DROP INDEX cannot mix temporary and other indexes: index \"" + name
                            + "\" is not an index of a temporary table; drop it in a separate statement"));
            if (table.indexes().stream().anyMatch(index -> index.primary() && index.name().equals(name))) {
                throw SqlState.DEPENDENT_OBJECTS.failure("cannot drop index " + name + ", which is a primary key");
            }
            schema = schema.with(redefined(schema.rows(table.name()),
                    table.withIndexes(table.indexes().stream().filter(index -> !index.name().equals(name)).toList())));
        }
        return schema;
    }

    private TempRows redefined(TempRows rows, TableDefinition table) {
        return table.uniqueIndexes().equals(rows.table().uniqueIndexes())
                ? new TempRows(table, rows.storage(), rows.end(), rows.deleted(), rows.size())
                : tables.rewrite(rows, table);
    }

    private TempSchema drop(RelationStatement.DropTables statement) {
        TempSchema schema = tables.current();
        for (RelationStatement.Name name : new LinkedHashSet<>(statement.names())) {
            if (!statement.ifExists() || isTemporary(name) || isBuiltIn(name)) {
                schema = schema.without(table(schema, name).table().name());
            }
        }
        return schema;
    }

    private TempSchema truncate(RelationStatement.Truncate statement) {
        TempSchema schema = tables.current();
        for (RelationStatement.Name name : statement.names()) {
            schema = schema.with(tables.create(table(schema, name).table()));
            if (statement.restartsIdentity()) {
                for (TempSequence sequence : schema.sequencesOf(name.name())) {
                    schema = schema.with(new TempSequence(sequence.definition()));
                }
            }
        }
        return schema;
    }

    private TempSchema drop(RelationStatement.DropSequences statement) {
        TempSchema schema = tables.current();
        for (RelationStatement.Name name : statement.names()) {
            TempSequence sequence = name.mayBeTemporary() ? tables.current().sequences().get(name.name()) : null;
            if (sequence != null && sequence.definition().owner() != null) {
                throw SqlState.DEPENDENT_OBJECTS.failure("cannot drop sequence " + name.name()
                        + ", because a column of table " + sequence.definition().owner() + " depends on it");
            }
            if (sequence != null) {
                schema = schema.without(name.name());
            } else if (isTemporary(name)) {
                throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + name.name() + "\" is not a sequence");
            } else if (!statement.ifExists()) {
                throw SqlState.UNDEFINED_TABLE.failure("sequence \"" + name.name() + "\" does not exist");
            }
        }
        return schema;
    }

    boolean isTemporary(RelationStatement.Name name) {
        return name.mayBeTemporary() && tables.current().definitions().has(name.name());
    }

    private static boolean isBuiltIn(RelationStatement.Name name) {
        return Catalog.isReserved(Objects.requireNonNullElse(name.schema(), Catalog.SCHEMA), name.name());
    }

    private TempRows table(TempSchema schema, RelationStatement.Name name) {
        TempRows rows = schema.tables().get(name.name());
        if (name.mayBeTemporary() && rows != null) {
            return rows;
        }
        if (isTemporary(name)) {
            throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + name.name() + "\" is not a table");
        }
        throw isBuiltIn(name)
                ? SqlState.NOT_SUPPORTED
                        .failure(name.name()
                                + " is built in; only temporary tables can be altered, dropped or truncated")
                : SqlState.UNDEFINED_TABLE.failure("table \"" + name.name() + "\" does not exist");
    }

    private TempSchema create(RelationStatement.CreateView statement) {
        ViewDefinition old = tables.current().definitions().views().get(statement.name());
        if (old == null || !statement.orReplace()) {
            isNew(statement.name(), false);
        }
        return tables.current().with(plans.defineView(statement, old));
    }

    private TempSchema drop(RelationStatement.DropViews statement) {
        TempSchema schema = tables.current();
        for (RelationStatement.Name name : statement.names()) {
            if (!isTemporary(name) && name.mayBeStored() && plans.hasStoredView(name.name())) {
                throw SqlState.NOT_SUPPORTED.failure("cannot drop the stored view \"" + name.name()
                        + "\" together with a temporary view").withHint("use two DROP VIEW statements");
            }
            if (!isTemporary(name) && !statement.ifExists()) {
                throw SqlState.UNDEFINED_TABLE.failure("temporary view \"" + name.name() + "\" does not exist");
            }
            if (isTemporary(name) && schema.tables().containsKey(name.name())) {
                throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + name.name() + "\" is not a view");
            }
            schema = isTemporary(name) ? schema.without(name.name()) : schema;
        }
        return schema;
    }
}
