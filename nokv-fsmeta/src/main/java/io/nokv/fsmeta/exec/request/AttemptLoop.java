package io.nokv.fsmeta.exec.request;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.StaleVersionException;
import io.nokv.base.port.CallBatch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Attempts.Done;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The attempts of a transaction: at most one speculative attempt, and then ordinary ones until one commits. Thread-safe. */
record AttemptLoop(TxnRunner runner, ReadViews reads, ExecutorCounters counters, Attempts attempts,
        AsynchronousChanges asynchronous, ChangeSets changeSets) {
    /** The part of a client's call that a transaction is. A whole call may share the work of a {@link CallBatch}, and a short one may speculate. */
    enum Scope {
        PART, CALL, SHORT_CALL,
        /** An asynchronous call that only opens and closes files. It starts no sync. */
        HANDLES
    }

    /**
     * The steps of each attempt.
     *
     * @param needsNoCommit tests whether a result of the body ends the call without a commit
     * @param early receives the result and its version before the commit is durable, if possible
     */
    record Work<T>(Function<ChangeSet, T> body, Predicate<T> needsNoCommit, @Nullable ObjLongConsumer<T> early,
            Scope scope, Function<ChangeSet, CommitOutcome> commit) {}

    private sealed interface Outcome<T> {
        record Finished<T>(Done<T> done) implements Outcome<T> {}

        record NotCommitted<T>(CommitOutcome cause) implements Outcome<T> {}

        /** A speculative attempt whose result or failure may be stale. Only the commit of a write validates its reads. */
        record Unvalidated<T>() implements Outcome<T> {}
    }

    <T> Done<T> run(Work<T> work) {
        Txn speculative = work.scope == Scope.SHORT_CALL ? runner.beginSpeculative() : null;
        if (speculative != null && attempt(work, speculative, true) instanceof Outcome.Finished<T> finished) {
            return finished.done;
        }
        for (int number = 1;; number++) {
            switch (attempt(work, begin(work.scope != Scope.PART && number == 1), false)) {
                case Outcome.Finished<T> finished -> {
                    return finished.done;
                }
                case Outcome.NotCommitted<T> failed -> attempts.next(number, failed.cause);
                case Outcome.Unvalidated<T> _ ->
                    throw new IllegalStateException("an ordinary attempt is always validated");
            }
        }
    }

    private Txn begin(boolean isFirstOfCall) {
        return reads.isAsynchronousCall() ? runner.beginOrdered() : isFirstOfCall ? reads.beginCall() : runner.begin();
    }

    /** Runs the body and the commit once, and closes {@code txn}. */
    private <T> Outcome<T> attempt(Work<T> work, Txn txn, boolean isSpeculative) {
        ChangeSet changes = changeSets.begin(txn);
        if (work.scope == Scope.HANDLES || (work.scope != Scope.PART && CallBatch.isActive())) {
            changes.deferDurability();
        }
        changes.retriedOnConflict();
        if (work.early != null || work.scope == Scope.HANDLES) {
            changes.mayBeToldEarly();
        }
        boolean outcomeUnknown = false;
        try {
            T value = work.body.apply(changes);
            boolean needsNoCommit = work.needsNoCommit.test(value);
            if (isSpeculative && (needsNoCommit || txn.isReadOnly())) {
                return new Outcome.Unvalidated<>();
            }
            return needsNoCommit ? new Outcome.Finished<>(new Done<>(value, 0)) : commit(work, changes, value);
        } catch (StaleVersionException e) {
            Invariant.check(isSpeculative, "only a speculative transaction reads at a stale version", e);
            return new Outcome.Unvalidated<>();
        } catch (NamespaceException e) {
            if (isSpeculative && dependsOnVersion(e.reason())) {
                return new Outcome.Unvalidated<>();
            }
            outcomeUnknown = e.reason() == Reason.UNKNOWN_OUTCOME;
            counters.refusals.increment();
            throw e;
        } catch (NokvException e) {
            if (isSpeculative && dependsOnVersion(Reason.of(e.code()))) {
                return new Outcome.Unvalidated<>();
            }
            outcomeUnknown = e.code() == FailureCode.UNKNOWN_OUTCOME;
            // Callers that work in batches split them after this reason.
            throw e.code() == FailureCode.TOO_LARGE ? NamespaceException.of(e) : e;
        } finally {
            txn.close();
            if (!outcomeUnknown && work.scope == Scope.HANDLES) {
                changes.ended(wait -> asynchronous.postpone(wait, changes.releasesResources()));
            } else if (!outcomeUnknown) {
                changes.ended();
            }
        }
    }

    private static <T> Outcome<T> commit(Work<T> work, ChangeSet changes, T value) {
        ObjLongConsumer<T> early = work.early;
        if (early != null) {
            changes.txn.whenOrdered(version -> {
                if (changes.canBeToldEarly()) {
                    early.accept(value, version);
                }
            });
        }
        CommitOutcome outcome = work.commit.apply(changes);
        return outcome instanceof CommitOutcome.Committed committed
                ? new Outcome.Finished<>(new Done<>(value, committed.version()))
                : new Outcome.NotCommitted<>(outcome);
    }

    /** Returns whether a failure has changed nothing, and may be absent at a newer version. */
    private static boolean dependsOnVersion(Reason reason) {
        return reason.isConclusive() || switch (reason) {
            case CONFLICT, NOT_PERMITTED, NOT_AUTHENTICATED, MOUNT_NOT_FOUND, UNSUPPORTED, LOCKED -> true;
            default -> false;
        };
    }
}
