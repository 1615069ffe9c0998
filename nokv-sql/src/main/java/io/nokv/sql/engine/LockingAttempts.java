package io.nokv.sql.engine;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.lock.LockEscalation;
import io.nokv.sql.lock.StatementLocks;
import io.nokv.sql.lock.TableWaits;
import io.nokv.sql.lock.WriteLocks;
import io.nokv.sql.parse.Change;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a statement that locks rows. It reads the latest version, and starts again at a later one if a row has changed before it was
 * locked. This gives the results of PostgreSQL's READ COMMITTED level. Each restart follows another transaction's commit.
 */
final class LockingAttempts {
    /** A statement starts again without its locks at most this many times. After that, SKIP LOCKED skips changed rows, and an upsert keeps its keys. */
    private static final int MAX_REREADS = 3;
    /** The beginnings of the SQLSTATEs for which claimed changes are not at fault: conflicts, deadlocks, lock timeouts and outages of the server. */
    private static final List<String> TRANSIENT_STATES = List.of("40", "55P03", "08", "53000", "53100", "57P", "58");
    /** The beginnings of the SQLSTATEs that end a statement whatever its locks are: cancellations and outages. */
    private static final List<String> INTERRUPTIONS = List.of("57", "08", "53000", "58");

    /** When the first attempt acquires its locks in a cluster. The later ones acquire each lock at once, and wait for it. */
    enum Timing {
        AT_ONCE, AT_END,
        /** The caller commits next, and runs the statement again after 40001. */
        WITH_COMMIT
    }

    private final SessionContext context;
    private final Clock clock;

    LockingAttempts(SessionContext context) {
        this.context = context;
        this.clock = context.engine.ports().clock();
    }

    /** Returns the transaction of the block for a statement. */
    NamespaceTxn join() {
        NamespaceTxn txn = context.transaction.begin();
        context.active.detachResults();
        return txn;
    }

    /**
     * Runs {@code attempt} until it succeeds or fails for good. After a failure the caller rolls back to the mark.
     *
     * @param mark the start of the statement in the transaction
     */
    SqlResult run(Run run, NamespaceTxn txn, int mark, LockEscalation escalation, Timing timing,
            Function<Run, SqlResult> attempt) {
        try {
            return runUntilSettled(run, txn, mark, escalation, timing, attempt);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            SqlFailure failure = SqlErrors.of(e);
            txn.noteFailure(failure.sqlState() + ": " + failure.getMessage(),
                    TRANSIENT_STATES.stream().anyMatch(failure.sqlState()::startsWith));
            throw e;
        }
    }

    /** Every writer of a permanent table locks the table. */
    private static boolean takesLocks(ChangePart part) {
        Change change = part.change();
        return change != null && (change.table() == null ? !change.isTemporary() : WriteLocks.areNeeded(change));
    }

    private SqlResult runUntilSettled(Run run, NamespaceTxn txn, int mark, LockEscalation escalation,
            Timing timing, Function<Run, SqlResult> attempt) {
        context.advisoryLocks.restartStatement();
        if (!run.plan().locks()
                && !run.plan().hasPart(LockingAttempts::takesLocks)) {
            return attempt.apply(run);
        }
        txn.lockAs(context.lockId);
        SessionTransaction transaction = context.transaction;
        boolean advances = !context.keepsSnapshot();
        long start = clock.monotonicNanos();
        int rereads = 0;
        // A repetition would count as a failed attempt of the claimed changes.
        boolean mayDefer = timing != Timing.AT_ONCE && !run.plan().claims();
        TableWaits waits = new TableWaits(advances);
        if (!escalation.isFirstTransaction() && !run.plan().claims()) {
            waits.rejected();
        }
        for (long spentMillis = 0;; spentMillis = (clock.monotonicNanos() - start) / 1_000_000L) {
            if (run.timeoutMillis() > 0 && spentMillis >= run.timeoutMillis()) {
                throw SqlState.CANCELLED
                        .failure("the statement took longer than its limit of " + run.timeoutMillis() + " ms");
            }
            StatementLocks locks = new StatementLocks(txn, clock, context.lockTimeoutMillis(), waits,
                    rereads < MAX_REREADS, maxExclusiveLocks(escalation), escalation, run.waitsForRows());
            Run current = run.with(locks, spentMillis);
            boolean defers = mayDefer && txn.deferLocks();
            mayDefer = false;
            try {
                SqlResult result = defers ? deferring(current, txn, timing, attempt) : attempt.apply(current);
                if (result == null) {
                    waits.rejected();
                    txn.rollbackTo(mark);
                    restart(txn, mark, advances);
                    continue;
                }
                transaction.lockedExclusively(locks.lockedExclusively());
                return result;
            } catch (SqlFailure e) {
                if (locks.restart() == StatementLocks.Restart.NONE || !advances) {
                    throw e;
                }
            }
            // A writer that waits for one of these rows would keep the statement from getting the table's lock.
            if (escalation.escalate() || locks.restart() == StatementLocks.Restart.RELEASING_LOCKS) {
                rereads++;
                txn.noteFailure("the statement starts again", true);
                txn.rollbackTo(mark);
            }
            restart(txn, mark, true);
        }
    }

    /** Prepares for the next attempt. If it {@code advances}, it sees the commits of the holders of the locks that the last one needed. */
    private void restart(NamespaceTxn txn, int mark, boolean advances) {
        if (advances) {
            txn.restartAt(mark);
        }
        context.advisoryLocks.restartStatement();
    }

    /** Returns the number of rows that a plain change locks exclusively. */
    private int maxExclusiveLocks(LockEscalation escalation) {
        if (context.isReadCommitted()) {
            return context.transaction.exclusiveLocksLeft();
        }
        return escalation.excludesWriters() && !context.keepsSnapshot()
                ? RowLockRequest.MAX_WRITE_LOCKS
                : 0;
    }

    /** Runs an attempt whose locks are deferred. Returns null if it must be repeated, because it would have waited or met a changed row. */
    private static @Nullable SqlResult deferring(Run run, NamespaceTxn txn, Timing timing,
            Function<Run, SqlResult> attempt) {
        SqlResult result;
        try {
            result = attempt.apply(run);
        } catch (RuntimeException e) {
            // An error such as a duplicate key counts only if no holder of a lock is about to remove its cause.
            if (INTERRUPTIONS.stream().anyMatch(SqlErrors.of(e).sqlState()::startsWith) || txn.acquireDeferredLocks()) {
                throw e;
            }
            if (timing == Timing.WITH_COMMIT) {
                throw SqlState.CONFLICT
                        .failure("could not serialize access due to concurrent update; run the statement again");
            }
            return null;
        }
        boolean isValid = false;
        try {
            isValid = timing == Timing.WITH_COMMIT || txn.acquireDeferredLocks();
            return isValid ? result : null;
        } finally {
            if (!isValid) {
                result.close();
            }
        }
    }
}
