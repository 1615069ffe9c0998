package io.nokv.sql.lock;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SequenceLocks;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SequenceLocks} as table locks of the statement's transaction. A query that has none holds them until it ends. Used by one thread.
 */
public final class SequenceTableLocks implements SequenceLocks {
    private final Execution execution;
    private final Clock clock;
    private final long session;
    private @Nullable NamespaceTxn own;

    private SequenceTableLocks(Execution execution, Clock clock, long session) {
        this.execution = execution;
        this.clock = clock;
        this.session = session;
    }

    /** Gives an execution its locks. {@code session} is the identity of the session in the lock table. */
    public static void attachTo(Execution execution, Clock clock, long session) {
        execution.memos().stateOf(SequenceLocks.class, () -> new SequenceTableLocks(execution, clock, session));
    }

    @Override
    public TableWriter tables() {
        return transaction().tables(execution.mount());
    }

    private NamespaceTxn transaction() {
        NamespaceTxn txn = execution.views().transaction();
        if (txn == null && own == null) {
            own = execution.namespace().begin();
            execution.memos().onClose(own::close);
        }
        txn = txn != null ? txn : Objects.requireNonNull(own);
        txn.lockAs(session);
        return txn;
    }

    @Override
    public @Nullable StoredTable lock(StoredTable holder) {
        if (StatementLocks.writes(execution, holder)) {
            // The statement has the lock, and its commit checks the definition.
            return holder;
        }
        // No commit validates what is read below, so the lock must be held first.
        execution.acquireDeferredLocks();
        TableWriter storage = tables().forConstraints();
        new StatementLocks(transaction(), clock, execution.terms().session().lockTimeoutMillis(),
                new TableWaits(false))
                .awaitTable(execution, storage, holder, Mode.WRITE, Policy.WAIT);
        return storage.latest(holder);
    }
}
