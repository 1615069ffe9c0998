package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.Sequence;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sequence of a permanent table's serial or identity column, in one execution. Its values follow from a stored counter. */
record StoredSequence(Execution execution, StoredTable table, long counter, SequenceDefinition definition)
        implements
            Sequence {
    /** Returns the sequence with a lower-case name, or null. */
    static @Nullable StoredSequence find(Execution execution, String name) {
        TableDefinition table = StoredTables.findByOtherName(execution.views().current(), execution.mount(), name);
        for (int i = 0; table != null && i < table.fields().size(); i++) {
            SequenceDefinition sequence = table.fields().get(i).sequence();
            if (sequence != null && sequence.name().equals(name)) {
                return new StoredSequence(execution, Objects.requireNonNull(table.stored()).table(), table.counterOf(i),
                        sequence);
            }
        }
        return null;
    }

    @Override
    public long next() {
        long value = definition.valueAfter(count());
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
        throw SqlState.NOT_SUPPORTED
                .failure("setval cannot change sequence \"" + definition.name() + "\" of a permanent table")
                .withHint("use ALTER TABLE ... ALTER COLUMN ... RESTART WITH n");
    }
}
