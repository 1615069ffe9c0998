package io.nokv.sql.engine;

import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Clock;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.sql.api.SessionLocks;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The advisory locks of one session. It counts the acquisitions, and holds each lock once in the database's lock table. */
final class HeldAdvisoryLocks implements SessionLocks, AutoCloseable {
    private static final int MAX_LOCKS = 10_000;
    /** A lock has entries here, in its owner and in the lock table. */
    private static final int LOCK_BYTES = 400;
    private static final long ALLOWANCE_BYTES = 4L << 10;

    private final SessionContext context;
    private final Clock clock;
    private final Reservation memory;
    /** The number of acquisitions at session level. */
    private final Map<AdvisoryLocks.Lock, Long> counts = new HashMap<>();
    /** The part of {@link #counts} that the running attempt of a statement has added. */
    private final Map<AdvisoryLocks.Lock, Long> ofAttempt = new HashMap<>();
    /** The acquisitions of earlier statements that the running statement has released. */
    private final Map<AdvisoryLocks.Lock, Long> released = new HashMap<>();
    /** The part of {@link #released} that the running attempt has not repeated. A release cannot be undone, so its repetition has no effect. */
    private final Map<AdvisoryLocks.Lock, Long> toRepeat = new HashMap<>();
    /** The locks of the transaction, in the order of their first acquisition. */
    private final LinkedHashSet<AdvisoryLocks.Lock> ofTransaction = new LinkedHashSet<>();
    private volatile int transactionCount;
    /** Null before the first request. */
    private @Nullable AdvisoryLocks table;
    private boolean acquired;

    HeldAdvisoryLocks(SessionContext context) {
        this.context = context;
        this.clock = context.engine.ports().clock();
        this.memory = new Reservation(context.engine.serverMemory().sessions(), ALLOWANCE_BYTES);
    }

    void beginStatement() {
        released.clear();
        toRepeat.clear();
        ofAttempt.clear();
    }

    /** Returns whether a lock has been acquired since the previous call. */
    boolean takeAcquired() {
        boolean any = acquired;
        acquired = false;
        return any;
    }

    /** Undoes the acquisitions at session level of a statement that is about to run again, so that they are counted once. */
    void restartStatement() {
        toRepeat.putAll(released);
        if (!ofAttempt.isEmpty()) {
            ofAttempt.forEach(this::subtract);
            ofAttempt.clear();
        }
    }

    @Override
    public boolean acquire(AdvisoryLocks.Lock lock, boolean untilCommit, @Nullable Runnable whileWaiting) {
        WaitFree.refuse();
        if (!isHeld(lock) && !obtain(lock, whileWaiting)) {
            return false;
        }
        if (untilCommit) {
            ofTransaction.add(lock);
            transactionCount = ofTransaction.size();
        } else {
            counts.merge(lock, 1L, Long::sum);
            ofAttempt.merge(lock, 1L, Long::sum);
        }
        return true;
    }

    private boolean isHeld(AdvisoryLocks.Lock lock) {
        return counts.containsKey(lock) || ofTransaction.contains(lock);
    }

    private boolean obtain(AdvisoryLocks.Lock lock, @Nullable Runnable whileWaiting) {
        if (counts.size() + ofTransaction.size() >= MAX_LOCKS) {
            throw SqlState.LIMIT_EXCEEDED
                    .failure("a session can hold at most " + MAX_LOCKS + " advisory locks; release some of them");
        }
        if (table == null) {
            if (context.namespace.isReadOnly()) {
                throw SqlState.READ_ONLY_TRANSACTION
                        .failure("cannot take an advisory lock on a read-only port; connect to the regular SQL port");
            }
            table = context.namespace.rowLocks().advisoryLocks(context.options().mount(), context.lockId);
        }
        resize(1);
        long start = clock.monotonicNanos();
        long limitMillis = context.lockTimeoutMillis();
        while (true) {
            RowLockRequest.Outcome outcome = table.acquire(lock, whileWaiting != null);
            if (outcome == RowLockRequest.Outcome.LOCKED) {
                acquired = true;
                return true;
            }
            if (whileWaiting == null) {
                return false;
            }
            if (outcome == RowLockRequest.Outcome.DEADLOCK) {
                throw SqlState.DEADLOCK.failure("deadlock detected: the holder of " + describe(lock)
                        + " waits for this session; release the session's locks and try again");
            }
            if (limitMillis > 0 && clock.monotonicNanos() - start >= limitMillis * 1_000_000L) {
                throw SqlState.LOCK_NOT_AVAILABLE.failure("canceling statement due to lock timeout: " + describe(lock)
                        + " was held by another session for " + limitMillis + " ms");
            }
            whileWaiting.run();
        }
    }

    private void resize(int moreLocks) {
        memory.resize((long) LOCK_BYTES * (counts.size() + ofTransaction.size() + moreLocks));
    }

    private static String describe(AdvisoryLocks.Lock lock) {
        return "advisory lock " + (lock.pair() ? "(" + (lock.key() >> 32) + ", " + (int) lock.key() + ")" : lock.key());
    }

    @Override
    public boolean release(AdvisoryLocks.Lock lock) {
        WaitFree.refuse();
        if (!ofAttempt.containsKey(lock) && toRepeat.containsKey(lock)) {
            toRepeat.computeIfPresent(lock, (_, count) -> count == 1 ? null : count - 1);
            return true;
        }
        if (!counts.containsKey(lock)) {
            return false;
        }
        if (!ofAttempt.containsKey(lock)) {
            released.merge(lock, 1L, Long::sum);
        }
        ofAttempt.computeIfPresent(lock, (_, count) -> count == 1 ? null : count - 1);
        subtract(lock, 1);
        return true;
    }

    private void subtract(AdvisoryLocks.Lock lock, long acquisitions) {
        counts.computeIfPresent(lock, (_, count) -> count <= acquisitions ? null : count - acquisitions);
        releaseIfUnused(lock);
    }

    private void releaseIfUnused(AdvisoryLocks.Lock lock) {
        if (!isHeld(lock)) {
            Objects.requireNonNull(table).release(lock);
            memory.resize(Math.max(0, memory.bytes() - LOCK_BYTES));
        }
    }

    @Override
    public void releaseAll() {
        WaitFree.refuse();
        ofAttempt.clear();
        Map.copyOf(counts).forEach(this::subtract);
    }

    @Override
    public int mark() {
        return transactionCount;
    }

    @Override
    public void releaseSince(int mark) {
        while (transactionCount > mark) {
            AdvisoryLocks.Lock last = ofTransaction.removeLast();
            transactionCount = ofTransaction.size();
            releaseIfUnused(last);
        }
    }

    @Override
    public boolean holdsAny() {
        return transactionCount > 0 || !counts.isEmpty();
    }

    @Override
    public void requireNotLost() {
        if (table == null || !table.isLost()) {
            return;
        }
        String cause = " lost its advisory locks, because this server could not reach the server that manages them; ";
        throw counts.isEmpty()
                ? SqlState.CONFLICT.failure("the transaction" + cause + "roll back and retry the transaction")
                : new SqlFailure("08006", "LOCKS_LOST", "the session" + cause + "reconnect, and take them again", null);
    }

    @Override
    public void close() {
        if (table != null) {
            table.close();
        }
        memory.close();
    }
}
