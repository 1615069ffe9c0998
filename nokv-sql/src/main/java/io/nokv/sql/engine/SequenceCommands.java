package io.nokv.sql.engine;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.temp.TempSequence;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The statements that define or set permanent sequences. Each method runs inside {@link DefinitionRun#atomically}. */
record SequenceCommands(SessionContext context, SessionPlans plans, DefinitionRun run, TableCommands tables) {
    /** Returns the definition that holds a sequence, or fails with 42P01. */
    static TableDefinition holder(NamespaceView view, String mount, RelationStatement.Name name) {
        TableDefinition holder = name.mayBeStored() ? StoredTables.ofSequence(view, mount, name.name()) : null;
        if (holder == null) {
            throw SqlState.UNDEFINED_TABLE.failure("sequence \"" + name.name() + "\" does not exist");
        }
        return holder;
    }

    private String mount() {
        return context.options().mount();
    }

    private TableDefinition locked(RelationStatement.Name name) {
        return tables.locked(TableCommands.storage(holder(run.txn(), mount(), name)), StoredTable.OWN);
    }

    private static SequenceDefinition sequence(TableDefinition holder, int column) {
        return Objects.requireNonNull(holder.fields().get(column).sequence());
    }

    void create(RelationStatement.CreateSequence statement) {
        if (!tables.isNew(statement.name(), statement.ifNotExists())) {
            return;
        }
        SequenceOptions options = statement.options();
        Column.Type type = Objects.requireNonNullElse(options.type(), Column.Type.BIGINT);
        TableDefinition holder = tables
                .create(TableDefinition.ofSequence(options.create(statement.name(), type), type));
        if (options.ownedBy() != null) {
            move(holder, 0, options.ownedBy());
        }
    }

    void alter(RelationStatement.AlterSequence statement) {
        if (statement.ifExists() && !plans.hasStoredSequence(statement.name())) {
            return;
        }
        TableDefinition holder = locked(statement.name());
        int column = holder.columnOfSequence(statement.name().name());
        SequenceOptions options = statement.options();
        if (options.name() != null) {
            tables.isNew(options.name(), false);
        }
        holder = store(holder, column, SequenceChange.of(sequence(holder, column), holder.columns().get(column).id(),
                options, plans.position(holder, column)),
                Objects.requireNonNullElse(options.type(), holder.columns().get(column).id()));
        if (options.ownedBy() != null) {
            move(holder, column, options.ownedBy());
        }
    }

    /** Stores the state that setval has given to a sequence. */
    void set(String name, TempSequence assigned) {
        TableDefinition holder = locked(new RelationStatement.Name(null, name));
        int column = holder.columnOfSequence(name);
        store(holder, column, new SequenceChange(sequence(holder, column).restartedAt(assigned.state().value()), true,
                assigned.state().isCalled()));
    }

    private TableDefinition store(TableDefinition holder, int column, SequenceChange change) {
        return store(holder, column, change, holder.columns().get(column).id());
    }

    /** @param type the declared type, which is stored only for a sequence that no column owns */
    private TableDefinition store(TableDefinition holder, int column, SequenceChange change, Column.Type type) {
        TableDefinition stored;
        if (holder.kind() == TableDefinition.Kind.TABLE) {
            stored = tables.alter(holder, draft -> draft.setSequence(holder.fields().get(column).label(), change));
        } else {
            Set<Integer> ids = Set.of(holder.fields().getFirst().id());
            stored = tables.replace(holder,
                    TableDefinition.ofSequence(change.definition(), change.definition().type(type)),
                    change.restarts() ? ids : Set.of());
            tables.skipFirstValues(stored, change.isCalled() ? ids : Set.of());
        }
        Map<Long, Long> lastValues = context.temporary.workspace().lastValues();
        Long current = holder.fields().get(column).sequence() == null
                ? null
                : lastValues.remove(holder.counterOf(column));
        if (current != null) {
            lastValues.put(stored.counterOf(column), current);
        }
        return stored;
    }

    /** Executes OWNED BY, which makes a sequence part of a table's definition, or with no target a table of its own. */
    private void move(TableDefinition holder, int column, List<String> target) {
        if (target.isEmpty()) {
            if (holder.kind() == TableDefinition.Kind.TABLE) {
                SequenceChange change = detach(holder, column);
                Column.Type type = change.definition().type(holder.columns().get(column).id());
                TableDefinition free = tables.create(TableDefinition.ofSequence(change.definition().unowned(), type));
                tables.skipFirstValues(free, change.isCalled() ? Set.of(free.fields().getFirst().id()) : Set.of());
            }
            return;
        }
        if (target.size() < 2 || target.size() > 3) {
            throw SqlState.SYNTAX_ERROR.failure("OWNED BY needs table.column or NONE");
        }
        RelationStatement.Name name = RelationStatement.Name
                .of(new SqlIdentifier(target, SqlParserPos.ZERO).skipLast(1));
        TableDefinition table = plans.table(name);
        if (table == null || table.isTemporary()) {
            throw SqlState.UNDEFINED_TABLE.failure("permanent table \"" + name.name() + "\" does not exist");
        }
        int position = table.columnNames().indexOf(TableDraft.lower(target.getLast()));
        if (position < 0) {
            throw SqlState.UNDEFINED_COLUMN.failure(
                    "column \"" + target.getLast() + "\" of relation \"" + table.label() + "\" does not exist");
        }
        if (table.name().equals(holder.name()) && position == column) {
            return;
        }
        if (table.fields().get(position).sequence() != null) {
            throw SqlState.NOT_SUPPORTED.failure("a column can own only one sequence");
        }
        tables.locked(TableCommands.storage(table), StoredTable.OWN);
        SequenceChange change = detach(holder, column);
        store(Objects.requireNonNull(plans.table(name)), position, change);
    }

    /** Removes a sequence from its holder, and returns the change with which it continues in another one. */
    private SequenceChange detach(TableDefinition holder, int column) {
        SequenceDefinition.Position state = plans.position(holder, column);
        TableDefinition.Field field = holder.fields().get(column);
        if (holder.kind() == TableDefinition.Kind.SEQUENCE) {
            run.writer(mount()).drop(TableCommands.storage(holder));
        } else if (field.identity() != TableDefinition.Identity.NONE) {
            throw SqlState.NOT_SUPPORTED.failure("cannot change the ownership of an identity sequence");
        } else {
            run.writer(mount()).require(FormatFeature.SHARED_SEQUENCES);
            tables.alter(holder, draft -> draft.detachSequence(field.label()));
        }
        return new SequenceChange(sequence(holder, column).restartedAt(state.value()), true, state.isCalled());
    }

    /** Drops a sequence. {@link SharedSequences} then handles the defaults that call it. */
    void drop(RelationStatement.Name name) {
        TableDefinition holder = locked(name);
        if (holder.kind() == TableDefinition.Kind.SEQUENCE) {
            run.writer(mount()).drop(TableCommands.storage(holder));
            return;
        }
        TableDefinition.Field field = holder.fields().get(holder.columnOfSequence(name.name()));
        if (field.identity() != TableDefinition.Identity.NONE) {
            throw SqlState.DEPENDENT_OBJECTS
                    .failure("cannot drop sequence " + name.name() + ", because column " + field.label() + " of table "
                            + holder.label() + " depends on it")
                    .withHint("drop the identity of the column first");
        }
        tables.alter(holder, draft -> draft.detachSequence(field.label()));
    }
}
