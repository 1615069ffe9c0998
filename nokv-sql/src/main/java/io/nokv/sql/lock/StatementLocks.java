package io.nokv.sql.lock;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SelectedPaths;
import java.util.HashMap;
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
        /** SKIP LOCKED has skipped changed rows, and found too few others. */
        RELEASING_LOCKS
    }

    /** A lock on the inode of a row. */
    record InodeLock(String mount, long inode, Mode mode) {}

    private static final Set<Reason> LOCK_DENIED = Set.of(Reason.PERMISSION_DENIED, Reason.NOT_PERMITTED,
            Reason.NOT_FOUND);

    private final NamespaceTxn txn;
    private final Clock clock;
    private final long timeoutMillis;
    private final boolean rereadsSkipped;
    /** Whether each inode was locked or skipped. A subquery that is evaluated again thus returns the same rows. */
    private final Map<InodeLock, Boolean> decided = new HashMap<>();
    private final int maxExclusive;
    private int lockedExclusively;
    private boolean skippedChanged;
    private Restart restart = Restart.NONE;

    /**
     * @param timeoutMillis the limit for the wait for one lock; 0 for none
     * @param rereadsSkipped whether {@link Restart#RELEASING_LOCKS} is possible
     * @param maxExclusive the number of rows that a plain change locks exclusively, so that it waits for other plain changes instead of conflicting
     */
    public StatementLocks(NamespaceTxn txn, Clock clock, long timeoutMillis, boolean rereadsSkipped, int maxExclusive) {
        this.txn = txn;
        this.clock = clock;
        this.timeoutMillis = timeoutMillis;
        this.rereadsSkipped = rereadsSkipped;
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

    /** Returns true if the statement has locked the inode, false if it has skipped it, and otherwise null. */
    @Nullable
    Boolean decision(InodeLock key) {
        return decided.get(key);
    }

    /**
     * Locks or skips the first of some undecided inodes. All have the same mount and mode.
     *
     * @param wanted with {@link Policy#SKIP}, the number of locks after which it stops
     */
    void decide(Execution execution, List<InodeLock> keys, Policy policy, int wanted) {
        String mount = keys.getFirst().mount;
        Mode mode = keys.getFirst().mode;
        List<Long> inodes = keys.stream().map(InodeLock::inode).toList();
        if (policy != Policy.SKIP) {
            lockAll(execution, mount, inodes, mode, policy);
            keys.forEach(key -> decided.put(key, true));
            dependOnPaths(execution, mount, inodes);
            return;
        }
        List<Outcome> outcomes = txn.lockRows(new RowLockRequest(mount, inodes, mode, policy, wanted));
        for (int i = 0; i < outcomes.size(); i++) {
            decided.put(keys.get(i), outcomes.get(i) == Outcome.LOCKED);
            skippedChanged |= outcomes.get(i) == Outcome.CHANGED;
        }
        dependOnPaths(execution, mount, IntStream.range(0, outcomes.size())
                .filter(i -> outcomes.get(i) == Outcome.LOCKED).mapToObj(inodes::get).toList());
    }

    /** Records the paths of locked inodes. Ends the attempt if a directory has moved, because the rows may no longer match. */
    private void dependOnPaths(Execution execution, String mount, List<Long> locked) {
        SelectedPaths.of(execution).add(mount, locked);
        requireUnchangedPaths();
    }

    private void requireUnchangedPaths() {
        if (txn.hasChangedPath()) {
            throw concurrentUpdate(Restart.KEEPING_LOCKS);
        }
    }

    /** Ends the attempt if a row that was skipped for having changed may belong to the result. */
    void inputExhausted() {
        if (skippedChanged && rereadsSkipped) {
            throw concurrentUpdate(Restart.RELEASING_LOCKS);
        }
    }

    /**
     * Locks inodes for a plain change. Only a change that has to wait needs to know whether its rows are current.
     *
     * @param places the inodes whose paths may have selected the rows
     */
    void lockForWrite(Execution execution, String mount, List<Long> inodes, List<Long> places) {
        SelectedPaths.of(execution).add(mount, places);
        if (!inodes.isEmpty() && lockedExclusively + inodes.size() <= maxExclusive
                && tryLockExclusively(execution, mount, inodes)) {
            return;
        }
        for (int done = 0; done < inodes.size();) {
            List<Outcome> outcomes = txn.lockRows(
                    new RowLockRequest(mount, inodes.subList(done, inodes.size()), Mode.WRITE, Policy.NOWAIT, 0));
            done += outcomes.size();
            if (outcomes.getLast() == Outcome.BUSY) {
                lockAll(execution, mount, inodes.subList(done - 1, inodes.size()), Mode.WRITE, Policy.WAIT);
                requireUnchangedPaths();
                return;
            }
        }
    }

    /** Returns false if the user may not lock one of the inodes. The change itself may still be permitted, and checks its own rights. */
    private boolean tryLockExclusively(Execution execution, String mount, List<Long> inodes) {
        try {
            lockAll(execution, mount, inodes, Mode.EXCLUSIVE, Policy.WAIT);
        } catch (NamespaceException e) {
            if (!LOCK_DENIED.contains(e.reason())) {
                throw e;
            }
            return false;
        }
        lockedExclusively += inodes.size();
        requireUnchangedPaths();
        return true;
    }

    private void lockAll(Execution execution, String mount, List<Long> inodes, Mode mode, Policy policy) {
        boolean changed = false;
        long since = clock.monotonicNanos();
        for (int done = 0; done < inodes.size();) {
            List<Outcome> outcomes = txn
                    .lockRows(new RowLockRequest(mount, inodes.subList(done, inodes.size()), mode, policy, 0));
            changed |= outcomes.contains(Outcome.CHANGED);
            Outcome last = outcomes.getLast();
            int locked = outcomes.size() - (last == Outcome.BUSY || last == Outcome.DEADLOCK ? 1 : 0);
            done += locked;
            since = locked > 0 ? clock.monotonicNanos() : since;
            if (locked < outcomes.size()) {
                requireWaiting("inode " + inodes.get(done) + " of mount " + mount, last, policy, since);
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
