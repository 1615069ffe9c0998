package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.temp.TempRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The execution of statements that define temporary tables, sequences and views. Each returns the schema after it, and modifies nothing. */
final class TempCommands {
    private final TempTables tables;
    private final SessionPlans plans;

    TempCommands(TempTables tables, SessionPlans plans) {
        this.tables = tables;
        this.plans = plans;
    }

    /** Executes a statement about temporary relations, other than CREATE TABLE AS and ALTER TABLE. */
    TempSchema apply(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.CreateTable table -> create(table);
            case RelationStatement.CreateIndex index -> create(index);
            case RelationStatement.CreateView view -> create(view);
            case RelationStatement.RenameView rename -> rename(rename);
            case RelationStatement.DropTables drop -> drop(drop);
            case RelationStatement.DropViews drop -> drop(drop);
            case RelationStatement.Truncate truncate -> truncate(truncate);
            case RelationStatement.CreateSequence sequence -> isNew(sequence.name(), sequence.ifNotExists())
                    ? tables.current()
                            .with(new TempSequence(sequence.options().create(sequence.name(), Column.Type.BIGINT)))
                    : tables.current();
            case RelationStatement.DropSequences drop -> drop(drop);
            case RelationStatement.Analyze analyze -> {
                analyze.queries().forEach(query -> plans.prepare(query, List.of()));
                yield tables.current();
            }
            default ->
                throw new AssertionError(statement);
        };
    }

    /** Returns whether a new relation is to be created. Fails with 42P07 if the name is taken and that is an error. */
    boolean isNew(String name, boolean ifNotExists) {
        boolean taken = isTaken(name);
        if (taken && !ifNotExists) {
            throw ConstraintsDraft.taken(name);
        }
        return !taken;
    }

    private boolean isTaken(String name) {
        TempDefinitions existing = tables.current().definitions();
        return existing.has(name) || existing.tableOfIndex(name).isPresent()
                || tables.current().sequences().containsKey(name);
    }

    private TempSchema create(RelationStatement.CreateTable statement) {
        if (!isNew(statement.table().name(), statement.table().ifNotExists())) {
            return tables.current();
        }
        TableDraft draft = new TableDraft(statement.table(), statement.onCommit(), plans, this::isTaken);
        draft.add(statement);
        TableDefinition table = draft.table();
        TempSchema schema = tables.current().with(tables.create(table));
        for (SequenceDefinition sequence : table.sequences()) {
            schema = schema.with(new TempSequence(sequence));
        }
        return schema;
    }

    /**
     * The result of ALTER TABLE, which always copies the rows.
     *
     * @param query computes the rows from the old table
     * @param checks those that the rows may violate
     * @param newSequences those that are added or restarted, and must be installed before the query runs
     */
    record Altered(String oldName, TableDefinition table, String query, List<TableDefinition.Check> checks,
            List<TempSequence> newSequences) {}

    /** Returns null if the table does not exist and that is no error. */
    @Nullable
    Altered alter(RelationStatement.AlterTable statement) {
        if (statement.ifExists() && !exists(statement.name())) {
            return null;
        }
        TableDefinition old = table(tables.current(), statement.name()).table();
        TableDraft draft = TableDraft.of(old, plans, this::isTaken);
        statement.alterations().forEach(draft::apply);
        TableDefinition table = draft.table();
        String query = draft.rowsOf(old);
        if (!plans.prepare(query, List.of()).parameters().isEmpty()) {
            throw SqlState.UNDEFINED_PARAMETER.failure("ALTER TABLE cannot have parameters");
        }
        return new Altered(old.name(), table, query, draft.unverifiedChecks(table), table.fields().stream()
                .filter(field -> field.id() >= old.nextId() || draft.restarted().contains(field.id()))
                .map(TableDefinition.Field::sequence).filter(Objects::nonNull).map(TempSequence::new).toList());
    }

    /** Returns the schema in which an altered table without rows has replaced the old one. */
    TempSchema withEmptyTable(Altered altered) {
        TempSchema schema = tables.current().without(altered.oldName).with(tables.create(altered.table));
        for (SequenceDefinition sequence : altered.table.sequences()) {
            schema = schema
                    .with(Objects.requireNonNull(tables.current().sequences().get(sequence.name())).as(sequence));
        }
        return schema;
    }

    /** Returns the empty table for CREATE TABLE AS. */
    TempRows create(RelationStatement.CreateTableAs statement, Prepared query, Object[] parameters) {
        TableDraft draft = new TableDraft(statement.table(), statement.onCommit(), plans, this::isTaken);
        draft.addResult(query, parameters, statement.columns());
        return tables.create(draft.table());
    }

    private TempSchema create(RelationStatement.CreateIndex statement) {
        if (!isTemporary(statement.table())
                && plans.searchPath().hidesTable(statement.table().schema(), statement.table().name())) {
            throw IndexStatement.unsupported();
        }
        TempRows rows = table(tables.current(), statement.table());
        String name = statement.index().name();
        if (name != null && !isNew(TableDraft.lower(name), statement.ifNotExists())) {
            return tables.current();
        }
        TableDraft draft = TableDraft.of(rows.table(), plans, this::isTaken);
        draft.apply(new Alteration.AddConstraint(statement.index()));
        return tables.current().with(redefined(rows, draft.table()));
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
            TableDraft draft = TableDraft.of(table, plans, this::isTaken);
            draft.dropIndex(name, false);
            schema = schema.with(redefined(schema.rows(table.name()), draft.table()));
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
            if (!statement.ifExists() || exists(name)) {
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
                    schema = schema
                            .with(new TempSequence(sequence.definition().restartedAt(sequence.definition().start())));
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

    private boolean exists(RelationStatement.Name name) {
        return isTemporary(name) || isBuiltIn(name) || isStoredView(name);
    }

    private boolean isStoredView(RelationStatement.Name name) {
        return name.mayBeStored() && plans.hasStoredView(name.name());
    }

    private boolean isBuiltIn(RelationStatement.Name name) {
        return plans.searchPath().hidesView(name.schema(), name.name());
    }

    private TempRows table(TempSchema schema, RelationStatement.Name name) {
        TempRows rows = schema.tables().get(name.name());
        if (name.mayBeTemporary() && rows != null) {
            return rows;
        }
        if (isTemporary(name) || isStoredView(name)) {
            throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + name.name() + "\" is not a table");
        }
        throw isBuiltIn(name)
                ? SqlState.NOT_SUPPORTED
                        .failure(name.name()
                                + " is built in; only your own tables can be altered, dropped or truncated")
                : SqlState.UNDEFINED_TABLE.failure("table \"" + name.name() + "\" does not exist");
    }

    private TempSchema create(RelationStatement.CreateView statement) {
        ViewDefinition old = tables.current().definitions().views().get(statement.name());
        if (old == null || !statement.orReplace()) {
            isNew(statement.name(), false);
        }
        return tables.current().with(plans.viewDefiner().define(statement, old));
    }

    private TempSchema rename(RelationStatement.RenameView statement) {
        ViewDefinition old = tables.current().definitions().views().get(statement.name().name());
        if (old == null) {
            throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + statement.name().name() + "\" is not a view");
        }
        ViewDefinition renamed = plans.viewDefiner().rename(old, statement.label(), true,
                tables.current().definitions().views()::get);
        if (!renamed.name().equals(old.name())) {
            isNew(renamed.name(), false);
        }
        return tables.current().without(old.name()).with(renamed);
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
