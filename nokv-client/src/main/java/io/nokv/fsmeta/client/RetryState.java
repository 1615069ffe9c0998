package io.nokv.fsmeta.client;

import io.nokv.base.error.AdmissionRejected;
import io.nokv.base.error.NodeIsolated;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.grpc.wire.Rpc;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The attempts of one call under a {@link RetryPolicy}. It decides whether another one may begin. Not thread-safe, because attempts do not overlap. */
final class RetryState {
    /** The caller's own retry can begin at the end of {@link RequestId#RETRY_WINDOW}, and must end before the server deletes the response. */
    private static final long CALLER_RETRY_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(4);
    /** A server sheds load at once. If OVERLOADED takes this long, the server has waited for a leader. */
    private static final long LEADER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MIN_RESERVE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_RESERVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RetryPolicy policy;
    private final Rpc.Kind kind;
    private final boolean isRetryOfCaller;
    private final LongSupplier clockNanos;
    private final long timeoutNanos;
    private volatile long startNanos;

    private int attempts = 1;
    private long attemptStartNanos;
    /** No attempt that may have taken effect began before this time. */
    private long windowStartNanos;
    private boolean mayHaveHappened;
    /** Whether an attempt has found the cluster without a leader. Any later OVERLOADED then counts as part of its recovery. */
    private boolean isInOutage;
    /** Whether the last rejection came from the admission control of a cluster. */
    private boolean wasQueued;

    /**
     * @param isRetryOfCaller whether the caller has sent the change before, with an unknown outcome
     * @param timeoutNanos the time for all attempts together
     */
    RetryState(RetryPolicy policy, Rpc.Kind kind, boolean isRetryOfCaller, long timeoutNanos, LongSupplier clockNanos) {
        this.policy = policy;
        this.kind = kind;
        this.isRetryOfCaller = isRetryOfCaller;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        this.timeoutNanos = timeoutNanos;
        this.attemptStartNanos = startNanos;
        this.windowStartNanos = startNanos;
    }

    int attempts() {
        return attempts;
    }

    long remainingNanos() {
        return startNanos + timeoutNanos - clockNanos.getAsLong();
    }

    boolean changes() {
        return kind == Rpc.Kind.CHANGE || kind == Rpc.Kind.ADMIN;
    }

    /** Returns whether an attempt of this call may have taken effect. */
    boolean mayHaveHappened() {
        return mayHaveHappened;
    }

    /** Returns whether an attempt of this call, or of the caller's earlier one, may still be running. */
    boolean isRetry() {
        return mayHaveHappened || isRetryOfCaller;
    }

    /** Records that the last attempt may have reached the service, and that its outcome is unknown. */
    void outcomeUnknown() {
        mayHaveHappened |= changes();
    }

    /** Returns whether the server's error is retried. */
    boolean retriesRejection(Refusal error, boolean isRegionUnavailable) {
        Reason reason = error.reason();
        wasQueued = AdmissionRejected.matches(error.message());
        if (policy.restartsAfter(error.message())) {
            startNanos = clockNanos.getAsLong();
        }
        if (reason == Reason.OVERLOADED) {
            isInOutage |= isRegionUnavailable || error.message().endsWith(NodeIsolated.MESSAGE)
                    || clockNanos.getAsLong() - attemptStartNanos >= LEADER_WAIT_NANOS;
            return isInOutage || wasQueued || persists();
        }
        if (reason == Reason.UNKNOWN_OUTCOME) {
            return isRepeatable();
        }
        return persists() && (isRepeatable() ? RetryPolicy.isTemporary(reason) : RetryPolicy.hadNoEffect(reason));
    }

    /** Returns whether an attempt without a response is retried. */
    boolean retriesLoss(boolean isConnectionLoss, Reason reason) {
        return (isConnectionLoss || (persists() && RetryPolicy.isTemporary(reason)))
                && (isRepeatable() || !mayHaveHappened);
    }

    /** Returns whether the call can be sent again after it may have arrived. The client gives every change a request id. */
    private boolean isRepeatable() {
        return kind != Rpc.Kind.ADMIN && kind != Rpc.Kind.STREAM;
    }

    private boolean persists() {
        return policy.persistsAfter(clockNanos.getAsLong() - startNanos);
    }

    /**
     * Returns the time that an attempt after a rejection should have. If the deadline cut it short, a change that is known to have failed would end with
     * UNKNOWN_OUTCOME.
     */
    long reserveNanos() {
        long tookNanos = clockNanos.getAsLong() - attemptStartNanos;
        // The next attempt may wait as long for its admission, and then still has to run.
        return (wasQueued ? tookNanos : 0) + Math.min(MAX_RESERVE_NANOS, MIN_RESERVE_NANOS + 2 * tookNanos);
    }

    /**
     * Counts another attempt, if one may begin.
     *
     * @param reserveNanos the time that must remain for it
     * @return the pause before it, or -1 if the call must end
     */
    long next(long reserveNanos) {
        long pauseNanos = RetryPolicy.pauseNanos(attempts);
        if (policy.isStopped() || remainingNanos() - pauseNanos <= reserveNanos || !admit(pauseNanos, false)) {
            return -1;
        }
        attempts++;
        return pauseNanos;
    }

    /**
     * Returns whether the request may be sent again after a pause. A change that may have taken effect is sent only while the server keeps its response;
     * afterwards it would be applied again.
     *
     * @param mayHaveRun whether the outcome of the last attempt is unknown. That is recorded only if the result is true
     */
    boolean admit(long pauseNanos, boolean mayHaveRun) {
        long start = clockNanos.getAsLong() + pauseNanos;
        boolean isUnknown = mayHaveHappened || (mayHaveRun && changes());
        if (!isUnknown && !isRetryOfCaller) {
            windowStartNanos = start;
        }
        long windowNanos = isRetryOfCaller ? CALLER_RETRY_WINDOW_NANOS : RequestId.RETRY_WINDOW.toNanos();
        if (start - startNanos >= timeoutNanos
                || (kind == Rpc.Kind.CHANGE && start - windowStartNanos >= windowNanos)) {
            return false;
        }
        mayHaveHappened = isUnknown;
        attemptStartNanos = start;
        return true;
    }
}
