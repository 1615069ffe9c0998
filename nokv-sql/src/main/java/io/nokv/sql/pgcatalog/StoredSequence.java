package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.Sequence;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SequenceLocks;
import io.nokv.sql.temp.TempSequence;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A permanent sequence in one execution. Its values follow from a stored counter. */
final class StoredSequence implements Sequence {
    private final Execution execution;
    private final StoredTable table;
    private final long counter;
    private final SequenceDefinition definition;
    /** The sequence in its latest definition, which is locked. Null until the first value is drawn. */
    private @Nullable StoredSequence latest;

    private StoredSequence(Execution execution, TableDefinition holder, int column) {
        this.execution = execution;
        this.table = Objects.requireNonNull(holder.stored()).table();
        this.counter = holder.counterOf(column);
        this.definition = Objects.requireNonNull(holder.fields().get(column).sequence());
    }

    /** Returns the sequence with a lower-case name, or null. */
    static @Nullable StoredSequence find(Execution execution, String name) {
        return in(execution, StoredTables.ofSequence(execution.views().current(), execution.mount(), name), name);
    }

    private static @Nullable StoredSequence in(Execution execution, @Nullable TableDefinition holder, String name) {
        int column = holder == null ? -1 : holder.columnOfSequence(name);
        return holder == null || column < 0 ? null : new StoredSequence(execution, holder, column);
    }

    /** Returns the state of the sequence, for which the user needs the privilege SELECT. */
    SequenceDefinition.Position position() {
        TableReader reader = execution.views().current().tables(execution.mount());
        reader.require(table, StoredTable.SELECT);
        return definition.positionAfter(reader.latestReservedValues(table, counter));
    }

    @Override
    public long next() {
        TempSequence assigned = AssignedSequences.of(execution).map(all -> all.byName().get(definition.name()))
                .orElse(null);
        long value = assigned != null ? assigned.next() : draw();
        execution.terms().workspace().lastValues().put(counter, value);
        return value;
    }

    /** An earlier definition would repeat the values of its successor, so the statement's version does not apply here. */
    private long draw() {
        if (execution.terms().session().readOnly() || execution.namespace().isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot execute nextval() in a read-only transaction");
        }
        SequenceLocks locks = SequenceLocks.of(execution);
        latest = latest == null ? locked(locks) : latest;
        long value = latest.definition.valueAfter(locks.tables().nextValues(latest.table, latest.counter, 1)[0]);
        if (latest.counter != counter) {
            execution.terms().workspace().lastValues().put(latest.counter, value);
        }
        return value;
    }

    private StoredSequence locked(SequenceLocks locks) {
        StoredTable holder = locks.lock(table);
        if (holder != null && holder.version() == table.version()) {
            return this;
        }
        String name = definition.name();
        StoredSequence changed = holder == null
                ? null
                : in(execution, DefinitionCodec.decode(execution.mount(), holder), name);
        if (changed != null) {
            return changed;
        }
        // OWNED BY moves a sequence into the definition of a table.
        try (NamespaceView now = execution.namespace().view(0)) {
            changed = in(execution, StoredTables.ofSequence(now, execution.mount(), name), name);
        }
        if (changed == null || changed.table.id() == table.id()) {
            throw SqlState.UNDEFINED_TABLE
                    .failure("sequence \"" + name + "\" was dropped or renamed by a concurrent transaction");
        }
        return changed.locked(locks);
    }

    @Override
    public long current() {
        Long value = execution.terms().workspace().lastValues().get(counter);
        if (value == null) {
            throw SqlState.WRONG_OBJECT_STATE.failure("currval of sequence \"" + definition.name()
                    + "\" is not yet defined in this session; call nextval first");
        }
        return value;
    }

    /** Nodes reserve values in blocks, and only a new definition makes all of them discard theirs. */
    @Override
    public void set(long value, boolean isCalled) {
        execution.views().current().tables(execution.mount()).require(table, StoredTable.OWN);
        AssignedSequences.of(execution)
                .orElseThrow(() -> SqlState.NOT_SUPPORTED
                        .failure("setval cannot change the permanent sequence \"" + definition.name()
                                + "\" in a statement that changes or locks rows")
                        .withHint("call it in a SELECT of its own"))
                .byName().computeIfAbsent(definition.name(), _ -> new TempSequence(definition)).set(value, isCalled);
        if (isCalled) {
            execution.terms().workspace().lastValues().put(counter, value);
        }
    }
}
