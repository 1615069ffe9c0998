package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.catalog.Sequence;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.temp.TempSequence;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A permanent sequence in one execution. Its values follow from a stored counter. */
record StoredSequence(Execution execution, StoredTable table, long counter,
        SequenceDefinition definition) implements Sequence {
    /** Returns the sequence with a lower-case name, or null. */
    static @Nullable StoredSequence find(Execution execution, String name) {
        TableDefinition table = StoredTables.ofSequence(execution.views().current(), execution.mount(), name);
        if (table == null) {
            return null;
        }
        int column = table.columnOfSequence(name);
        return new StoredSequence(execution, Objects.requireNonNull(table.stored()).table(), table.counterOf(column),
                Objects.requireNonNull(table.fields().get(column).sequence()));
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
        long value = assigned != null ? assigned.next() : definition.valueAfter(count());
        execution.terms().workspace().lastValues().put(counter, value);
        return value;
    }

    private long count() {
        if (execution.terms().session().readOnly() || execution.namespace().isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot execute nextval() in a read-only transaction");
        }
        NamespaceTxn txn = execution.views().transaction();
        if (txn != null) {
            return txn.tables(execution.mount()).nextValues(table, counter, 1)[0];
        }
        try (NamespaceTxn own = execution.namespace().begin()) {
            return own.tables(execution.mount()).nextValues(table, counter, 1)[0];
        }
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
