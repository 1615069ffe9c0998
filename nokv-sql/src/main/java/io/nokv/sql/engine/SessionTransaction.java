package io.nokv.sql.engine;

import io.nokv.base.error.Invariant;
import io.nokv.base.port.Ports;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.foreignkey.PendingChecks;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The uncommitted work of one session: its temporary tables, and the transaction of the namespace, which begins when it is first needed. */
final class SessionTransaction {
    final TableReads reads = new TableReads();
    final PendingChecks pendingChecks = new PendingChecks();
    private final LocalNamespace namespace;
    private final TempTables temporary;
    private final ActiveStatements active;
    private final SnapshotPin pin;
    private final Supplier<SessionState> state;
    private boolean block;
    private @Nullable NamespaceTxn txn;
    private boolean dirty;
    private boolean hasRunStatement;
    /** The number of rows that plain changes have locked exclusively. */
    private int lockedForWrite;

    SessionTransaction(LocalNamespace namespace, TempTables temporary, ActiveStatements active, SnapshotPin pin,
            Supplier<SessionState> state) {
        this.namespace = namespace;
        this.temporary = temporary;
        this.active = active;
        this.pin = pin;
        this.state = state;
    }

    /** Returns whether the transaction outlasts the statement. */
    boolean inBlock() {
        return block;
    }

    /** Returns the transaction of the namespace if it has begun. */
    @Nullable
    NamespaceTxn ifBegun() {
        return txn;
    }

    /** Returns the transaction of the namespace, and begins it if necessary. */
    NamespaceTxn begin() {
        if (txn == null) {
            txn = namespace.begin(StatementScope.claimVersion());
            dirty = false;
            lockedForWrite = 0;
            reads.clear();
        }
        return txn;
    }

    /** Moves the transaction to the latest version, if it has begun. Fails with a conflict if that version conflicts with its changes. */
    void advance() {
        if (txn == null) {
            return;
        }
        active.detachResults();
        moveToLatest(txn);
    }

    /** Works like {@link #advance} at the end of a statement. Its result is complete, and the earlier ones are detached. */
    void advanceAfterStatement() {
        moveToLatest(begin());
    }

    private static void moveToLatest(NamespaceTxn txn) {
        int mark = txn.mark();
        try {
            txn.restartAt(mark);
        } finally {
            txn.release(mark);
        }
    }

    /** Returns how many more rows the plain changes of a READ COMMITTED transaction lock exclusively. */
    int exclusiveLocksLeft() {
        return RowLockRequest.MAX_WRITE_LOCKS - lockedForWrite;
    }

    void lockedExclusively(int rows) {
        lockedForWrite += rows;
    }

    boolean holdsRowLocks() {
        return txn != null && txn.holdsRowLocks();
    }

    /** Returns whether a statement has changed the namespace. */
    boolean isDirty() {
        return dirty;
    }

    /** Records the update count of a statement. */
    void changed(long count) {
        dirty |= count != 0;
    }

    void beginStatement() {
        reads.beginStatement();
        hasRunStatement = block;
    }

    /** Returns whether the client may have seen the transaction's version. LOCK TABLE and SET CONSTRAINTS do not reveal it. */
    boolean hasRunStatement() {
        return hasRunStatement;
    }

    void beginBlock() {
        block = true;
    }

    void commit(long statementId, Ports ports) {
        end(ending -> active.commit(statementId, ports, ending));
    }

    void rollback() {
        end(null);
    }

    /** @param commit commits the changes of the namespace; null to roll back */
    private void end(@Nullable Consumer<NamespaceTxn> commit) {
        NamespaceTxn ending = txn;
        try {
            if (ending != null) {
                active.detachResults();
                txn = null;
                if (commit != null && dirty) {
                    Invariant.check(pendingChecks.isEmpty(), "deferred constraints are checked before the commit");
                    commit.accept(ending);
                }
            }
            if (commit != null) {
                temporary.commit();
            }
        } finally {
            temporary.rollback();
            pendingChecks.clear();
            hasRunStatement = false;
            block = false;
            dirty = false;
            txn = null;
            if (ending != null) {
                ending.close();
            }
        }
    }

    int savepoint() {
        int mark = begin().mark();
        temporary.savepoint(mark);
        pendingChecks.savepoint(mark);
        return mark;
    }

    void rollbackTo(int savepoint) {
        active.detachResults();
        begin().rollbackTo(savepoint);
        temporary.rollbackTo(savepoint);
        pendingChecks.rollbackTo(savepoint);
    }

    /** Forgets a savepoint that the session's client does not know. */
    void release(int savepoint) {
        begin().release(savepoint);
        temporary.release(savepoint);
        pendingChecks.release(savepoint);
    }

    /** Returns false for a pinned session, and on a read-only port. */
    boolean readsLatest() {
        return !pin.isSet() && !namespace.isReadOnly();
    }

    /** Returns whether changes are rejected, for any reason. */
    boolean isReadOnly() {
        return state.get().readOnly() || pin.isSet() || namespace.isReadOnly();
    }

    /** Fails with 25006 if the session is read-only. The action completes "cannot". */
    void requireWritable(String action) {
        if (isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot " + action
                    + (pin.isSet() ? " in a session that is pinned to a snapshot" : " in a read-only transaction"));
        }
    }

    /** Checks that a change which is not part of transactions is possible now. */
    void requireImmediate(String what) {
        requireWritable("change " + what);
        if (inBlock()) {
            throw SqlState.ACTIVE_TRANSACTION
                    .failure("changes to " + what
                            + " take effect immediately and cannot be part of a transaction; "
                            + "run the statement outside a transaction");
        }
    }

    void close() {
        pendingChecks.clear();
        if (txn != null) {
            txn.close();
            txn = null;
        }
    }
}
