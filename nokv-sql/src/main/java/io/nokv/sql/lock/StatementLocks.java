package io.nokv.sql.lock;

import java.util.function.Function;
import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SelectedPaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The row locks of one attempt to run a statement. If a row that the statement needs has changed after its version, the attempt fails with 40001,
 * and {@link #restart} tells the session how to run it again. Used by one thread.
 */
public final class StatementLocks {
    /** The action that an attempt needs after it has failed. */
    public enum Restart {
        NONE,
        /** A locked row has changed. The statement keeps its locks, so the row cannot change again. */
        KEEPING_LOCKS,
        /** SKIP LOCKED has skipped changed rows, and found too few others, or an upsert has locked a key before its row. */
        RELEASING_LOCKS
    }

    record Request(RowLock row, Mode mode) {}

    private static final Set<Reason> LOCK_DENIED = Set.of(Reason.PERMISSION_DENIED, Reason.NOT_PERMITTED,
            Reason.NOT_FOUND);

    private static final int FEW_KEYS = 64;

    private final NamespaceTxn txn;
    private final Clock clock;
    private final long timeoutMillis;
    private final TableWaits waits;
    private final boolean mayRelease;
    private final boolean waitsForRows;
    /** Whether each row was locked or skipped. A subquery that is evaluated again thus returns the same rows. */
    private final Map<Request, Boolean> decided = new HashMap<>();
    private final int maxExclusive;
    private final Set<Long> writtenTables = new HashSet<>();
    private final LockEscalation escalation;
    private long writeRequests;
    private int lockedExclusively;
    private boolean skippedChanged;
    private Restart restart = Restart.NONE;

    /** Creates the locks of a statement that changes no single rows. */
    public StatementLocks(NamespaceTxn txn, Clock clock, long timeoutMillis, TableWaits waits) {
        this(txn, clock, timeoutMillis, waits, false, 0, new LockEscalation(), true);
    }

    /**
     * @param timeoutMillis the limit for the wait for one lock; 0 for none
     * @param mayRelease whether {@link Restart#RELEASING_LOCKS} is possible
     * @param maxExclusive the number of rows that a plain change locks exclusively, so that it waits for other plain changes instead of conflicting
     * @param waitsForRows false if a row that another transaction has locked ends the statement with 40001
     */
    public StatementLocks(NamespaceTxn txn, Clock clock, long timeoutMillis, TableWaits waits,
            boolean mayRelease, int maxExclusive, LockEscalation escalation, boolean waitsForRows) {
        this.waitsForRows = waitsForRows;
        this.waits = waits;
        this.escalation = escalation;
        this.txn = txn;
        this.clock = clock;
        this.timeoutMillis = timeoutMillis;
        this.mayRelease = mayRelease;
        this.maxExclusive = maxExclusive;
    }

    /** Makes these the locks of an execution. */
    public void attachTo(Execution execution) {
        execution.memos().stateOf(StatementLocks.class, () -> this);
    }

    static StatementLocks of(Execution execution) {
        return execution.memos().stateOf(StatementLocks.class, () -> {
            throw new IllegalStateException("internal error: the statement tried to lock rows outside a transaction");
        });
    }

    /** Claims changes of a consumer of the session's mount, in the transaction of an execution. */
    public static List<JournalEntry> claimChanges(Execution execution, String consumer, int limit) {
        return of(execution).txn.claimChanges(execution.mount(), consumer, limit);
    }

    public Restart restart() {
        return restart;
    }

    /** Returns the number of rows that a plain change has locked exclusively. */
    public int lockedExclusively() {
        return lockedExclusively;
    }

    /** Returns true if the statement has locked the row, false if it has skipped it, and otherwise null. */
    @Nullable
    Boolean decision(Request key) {
        return decided.get(key);
    }

    /**
     * Locks or skips the first of some undecided rows. All have the same table, mount and mode.
     *
     * @param wanted with {@link Policy#SKIP}, the number of locks after which it stops
     */
    void decide(Execution execution, List<Request> keys, Policy policy, int wanted) {
        String mount = keys.getFirst().row.mount();
        Mode mode = keys.getFirst().mode;
        List<RowLock> rows = keys.stream().map(Request::row).toList();
        if (policy != Policy.SKIP) {
            lockAll(execution, rows, mode, policy);
            keys.forEach(key -> decided.put(key, true));
            dependOnPaths(execution, mount, rows);
            return;
        }
        List<Outcome> outcomes = rows.getFirst().request(txn, rows, mode, policy, wanted);
        for (int i = 0; i < outcomes.size(); i++) {
            decided.put(keys.get(i), outcomes.get(i) == Outcome.LOCKED);
            skippedChanged |= outcomes.get(i) == Outcome.CHANGED;
        }
        dependOnPaths(execution, mount, IntStream.range(0, outcomes.size())
                .filter(i -> outcomes.get(i) == Outcome.LOCKED).mapToObj(rows::get).toList());
    }

    /** Records the paths of locked inodes. Ends the attempt if a directory has moved, because the rows may no longer match. */
    private void dependOnPaths(Execution execution, String mount, List<RowLock> locked) {
        SelectedPaths.of(execution).add(mount, RowLock.inodes(locked));
        requireUnchangedPaths();
    }

    private void requireUnchangedPaths() {
        if (txn.hasChangedPath()) {
            throw concurrentUpdate(Restart.KEEPING_LOCKS);
        }
    }

    /** Ends the attempt if a row that was skipped for having changed may belong to the result. */
    void inputExhausted() {
        if (skippedChanged && mayRelease) {
            throw concurrentUpdate(Restart.RELEASING_LOCKS);
        }
    }

    /**
     * Locks rows of one table and mount for a plain change. Only a change that has to wait needs to know whether its rows are current.
     *
     * @param places the inodes whose paths may have selected the rows
     */
    void lockForWrite(Execution execution, String mount, List<RowLock> rows, List<Long> places) {
        SelectedPaths.of(execution).add(mount, places);
        writeRequests += rows.size();
        if (!rows.isEmpty() && lockedExclusively + rows.size() <= maxExclusive && tryLockExclusively(execution, rows)) {
            return;
        }
        for (int done = 0; done < rows.size();) {
            List<Outcome> outcomes = rows.getFirst().request(txn, rows.subList(done, rows.size()), Mode.WRITE,
                    Policy.NOWAIT, 0);
            done += outcomes.size();
            if (outcomes.getLast() == Outcome.BUSY) {
                lockAll(execution, rows.subList(done - 1, rows.size()), Mode.WRITE, Policy.WAIT);
                requireUnchangedPaths();
                return;
            }
        }
    }

    /** Works like {@link #lockForWrite} for the existing rows of a permanent table, and records if they exceed the limit on locks. */
    void lockTableRows(Execution execution, TableDefinition.Stored table, List<RowLock> rows) {
        if (!rows.isEmpty() && writeRequests + rows.size() >= RowLockRequest.MAX_WRITE_LOCKS) {
            escalation.overflow(table.table());
            if (maxExclusive > 0
                    && txn.tables(table.mount()).forConstraints().hasChangedSince(table.table(), txn.version())) {
                // At READ COMMITTED the statement can still start again, whereas a conflict at the commit would fail the transaction.
                lockAll(execution, rows, Mode.WRITE, Policy.WAIT);
            }
        }
        lockForWrite(execution, table.mount(), rows, List.of());
    }

    /** Returns false if the user may not lock one of the rows. The change itself may still be permitted, and checks its own rights. */
    private boolean tryLockExclusively(Execution execution, List<RowLock> rows) {
        try {
            lockAll(execution, rows, Mode.EXCLUSIVE, Policy.WAIT);
        } catch (NamespaceException e) {
            if (!LOCK_DENIED.contains(e.reason())) {
                throw e;
            }
            return false;
        }
        lockedExclusively += rows.size();
        requireUnchangedPaths();
        return true;
    }

    /** Waits for a concurrent change of a table's definition, and holds off further ones. A statement without locks has locked the table itself. */
    public static void lockForWriting(Execution execution, TableWriter storage, StoredTable table) {
        if (execution.memos().stateIfPresent(StatementLocks.class) instanceof StatementLocks locks) {
            if (locks.escalation.covers(table)) {
                locks.lockTable(execution, storage.forConstraints(), table, Mode.EXCLUSIVE, Policy.WAIT);
            }
            locks.lockTable(execution, storage, table, Mode.WRITE, Policy.WAIT);
            locks.writtenTables.add(table.id());
        }
    }

    /** Works like {@link #lockTable} for {@link TableWriter#lockDefinition}. The caller checks the privileges. */
    public void lockDefinition(Execution execution, String mount, StoredTable table, Mode mode, Policy policy) {
        TableWriter storage = txn.tables(mount).forConstraints();
        if (await(execution, table, true, policy,
                each -> storage.lockDefinition(table, mode, each)) == Outcome.CHANGED) {
            throw concurrentUpdate(Restart.KEEPING_LOCKS);
        }
    }

    /** Returns whether {@link #lockForWriting} has locked a table for an execution. */
    static boolean writes(Execution execution, StoredTable table) {
        return execution.memos().stateIfPresent(StatementLocks.class) instanceof StatementLocks locks
                && locks.writtenTables.contains(table.id());
    }

    /**
     * Locks unique keys that a statement adds or removes. At READ COMMITTED a second writer of a key then waits, instead of failing at its commit. A
     * bulk load locks no keys beyond the limit on exclusive locks.
     */
    public static void lockUniqueKeys(Execution execution, TableDefinition.Stored table, long space,
            List<byte[]> keys) {
        if (execution.memos().stateIfPresent(StatementLocks.class) instanceof StatementLocks locks
                && (keys.size() <= FEW_KEYS || locks.lockedExclusively + keys.size() <= locks.maxExclusive)) {
            locks.lockForWrite(execution, table.mount(),
                    constraintKeys(table, space, keys), List.of());
        }
    }

    /**
     * Works like {@link #lockUniqueKeys} for ON CONFLICT DO UPDATE. A changed key can have a new row, which the next attempt locks. That attempt starts
     * without the keys, because every other change locks a row before its keys, and the reverse order would deadlock.
     */
    public static void lockUpsertKeys(Execution execution, TableDefinition.Stored table, long space,
            List<byte[]> keys) {
        try {
            lockUniqueKeys(execution, table, space, keys);
        } catch (SqlFailure e) {
            StatementLocks locks = of(execution);
            // A primary key has the same lock as its row.
            if (locks.restart == Restart.KEEPING_LOCKS && locks.mayRelease && space != table.storage()) {
                locks.restart = Restart.RELEASING_LOCKS;
            }
            throw e;
        }
    }

    /** Waits for the transactions that remove referenced keys, and holds off further ones. Ends the attempt if one of the keys is gone. */
    public static void lockGuards(Execution execution, TableDefinition.Stored table, long space, List<byte[]> keys) {
        of(execution).lockAll(execution, constraintKeys(table, space, keys), Mode.SHARE, Policy.WAIT);
    }

    /** Locks the rows that the action of a foreign key changes. */
    public static void lockChildren(Execution execution, TableDefinition.Stored table, List<byte[]> keys) {
        of(execution).lockTableRows(execution, table, constraintKeys(table, table.storage(), keys));
    }

    private static List<RowLock> constraintKeys(TableDefinition.Stored table, long space, List<byte[]> keys) {
        List<RowLock> locks = new ArrayList<>(keys.size());
        keys.forEach(key -> locks.add(new RowLock.ConstraintKey(new RowLock.Key(table, space, key))));
        return locks;
    }

    /** Locks a key that no row of a table can have. It excludes only the other callers of this method. */
    public void lockUnusedKey(Execution execution, TableDefinition.Stored table, Policy policy) {
        lockAll(execution, constraintKeys(table, table.storage(), List.of(new byte[]{(byte) 0xFF})), Mode.EXCLUSIVE,
                policy);
    }

    /** Locks a permanent table. Ends the attempt if the table has changed after the statement's version. */
    public void lockTable(Execution execution, TableWriter storage, StoredTable table, Mode mode, Policy policy) {
        if (awaitTable(execution, storage, table, mode, policy) == Outcome.CHANGED) {
            throw concurrentUpdate(Restart.KEEPING_LOCKS);
        }
    }

    /** Locks a permanent table, and returns LOCKED or CHANGED. */
    Outcome awaitTable(Execution execution, TableWriter storage, StoredTable table, Mode mode, Policy policy) {
        return await(execution, table, false, policy, each -> storage.lockTable(table, mode, each));
    }

    /** Returns LOCKED or CHANGED. A wait counts as a change if the statement may advance, because it must see all that the holder has committed. */
    private Outcome await(Execution execution, StoredTable table, boolean isOfDefinition, Policy policy,
            Function<Policy, Outcome> request) {
        long since = clock.monotonicNanos();
        // A request with WAIT does not report a short wait.
        Outcome outcome = request.apply(waits.mayAdvance() ? Policy.NOWAIT : policy);
        boolean wasBusy = outcome == Outcome.BUSY;
        while (outcome == Outcome.BUSY || outcome == Outcome.DEADLOCK) {
            requireWaiting("relation \"" + table.name() + "\"", outcome, policy, since);
            execution.cancellation().tickOfWait();
            outcome = request.apply(policy);
        }
        return waits.obtain(new TableWaits.Lock(table.id(), table.name(), isOfDefinition), wasBusy)
                ? Outcome.CHANGED
                : outcome;
    }

    private void lockAll(Execution execution, List<RowLock> rows, Mode mode, Policy policy) {
        boolean changed = false;
        long since = clock.monotonicNanos();
        for (int done = 0; done < rows.size();) {
            List<Outcome> outcomes = rows.getFirst().request(txn, rows.subList(done, rows.size()), mode,
                    waitsForRows ? policy : Policy.NOWAIT, 0);
            changed |= outcomes.contains(Outcome.CHANGED);
            Outcome last = outcomes.getLast();
            int locked = outcomes.size() - (last == Outcome.BUSY || last == Outcome.DEADLOCK ? 1 : 0);
            done += locked;
            since = locked > 0 ? clock.monotonicNanos() : since;
            if (locked < outcomes.size()) {
                if (!waitsForRows) {
                    throw concurrentUpdate(Restart.NONE);
                }
                requireWaiting(rows.get(done).shown(), last, policy, since);
            }
            execution.cancellation().tickOfWait();
        }
        if (changed) {
            throw concurrentUpdate(Restart.KEEPING_LOCKS);
        }
    }

    private void requireWaiting(String row, Outcome outcome, Policy policy, long sinceNanos) {
        if (outcome == Outcome.DEADLOCK) {
            throw SqlState.DEADLOCK.failure(
                    "deadlock detected: the holder of the lock on " + row + " waits for this transaction;"
                            + " roll back and retry the transaction");
        }
        if (policy == Policy.NOWAIT) {
            throw SqlState.LOCK_NOT_AVAILABLE
                    .failure("could not obtain lock on " + row + ": another transaction holds it");
        }
        if (timeoutMillis > 0 && clock.monotonicNanos() - sinceNanos >= timeoutMillis * 1_000_000L) {
            throw SqlState.LOCK_NOT_AVAILABLE.failure(
                    "canceling statement due to lock timeout: " + row + " was locked for " + timeoutMillis + " ms");
        }
    }

    private SqlFailure concurrentUpdate(Restart how) {
        restart = how;
        return SqlState.CONFLICT.failure("could not serialize access due to concurrent update; run the transaction"
                + " again, or read the row with FOR UPDATE in a transaction that does not explicitly request"
                + " REPEATABLE READ");
    }
}
