package io.nokv.fsmeta.client;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * One request and what becomes of it, over as many attempts as it takes. Completed once; attempts follow one another, so
 * what they write is seen by the next.
 */
final class Exchange<Q, R> {
    private static final VarHandle OUTCOME;

    static {
        try {
            OUTCOME = MethodHandles.lookup().findVarHandle(Exchange.class, "outcome", Object.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private record FailedStep(Refusal refusal, int step) {}

    private final Rpc<Q, R> rpc;
    private final Q request;
    private final CallContext context = CallContext.current();
    private final RetryScheduler retries;
    private final RetryState state;

    /** Null unless the server is a cluster, and the call has a destination. */
    private volatile RoutedCall routed;
    private int moves;
    /** The server's last error that was retried; null if there was none. */
    private Refusal lastRejection;
    /** Whether the server's last error says that the call needs a region without a majority. */
    private boolean isRegionUnavailable;

    /** Null until done; then the response, a {@link Refusal} or a {@link FailedStep}. */
    private volatile Object outcome;
    private volatile Thread waiter;
    private volatile Runnable listener;

    /** @param timeoutNanos the time for all attempts together */
    Exchange(Rpc<Q, R> rpc, Q request, RetryPolicy policy, long timeoutNanos, RetryScheduler retries) {
        this.rpc = rpc;
        this.request = request;
        this.retries = retries;
        boolean isRetryOfCaller = rpc.kind() == Rpc.Kind.CHANGE
                && (context.isRetry() || retries.unresolved().contains(request));
        this.state = new RetryState(policy, rpc.kind(), isRetryOfCaller, timeoutNanos, retries::nanos);
    }

    Rpc<Q, R> rpc() {
        return rpc;
    }

    Q request() {
        return request;
    }

    /** Returns the caller's context, marked as a retry if an earlier attempt may still be running. */
    CallContext context() {
        return state.isRetry() ? context.asRetry() : context;
    }

    int requestBytes() {
        return ((MessageLite) request).getSerializedSize();
    }

    boolean changes() {
        return state.changes();
    }

    long remainingNanos() {
        return state.remainingNanos();
    }

    boolean isDone() {
        return outcome != null;
    }

    /** Sets the routing before the first attempt. */
    void routeBy(RoutedCall call) {
        routed = call;
    }

    /**
     * Repeats at the configured servers an attempt that has failed at a hinted leader. That does not count as an attempt, so a hint causes no failure.
     *
     * @return false if the attempt did not follow a hint, or no time is left
     */
    private boolean leaveLeader(boolean mayHaveRun) {
        RoutedCall call = routed;
        if (call == null || !call.leaveLeader() || retries.isClosed() || !state.admit(0, mayHaveRun)) {
            return false;
        }
        retries.send(this);
        return true;
    }

    /** Returns whether another node could respond differently. */
    private boolean dependsOnNode(Refusal refusal) {
        return switch (refusal.reason()) {
            case OVERLOADED -> !isRegionUnavailable;
            case UNKNOWN_OUTCOME, CLOSED, CANCELLED, IO_ERROR, NOT_AUTHENTICATED, TOO_LARGE -> true;
            default -> false;
        };
    }

    // ---- what a transport reports -----------------------------------------------------------------------------

    void answered(R response) {
        complete(response);
    }

    /** The service itself said no. */
    void refused(Refusal refusal) {
        refused(refusal, -1, false);
    }

    /** @param step the index of the failed step of a transaction, or -1 */
    void refused(Refusal refusal, int step, boolean regionUnavailable) {
        isRegionUnavailable = regionUnavailable;
        if (dependsOnNode(refusal) && leaveLeader(refusal.reason() == Reason.UNKNOWN_OUTCOME)) {
            return;
        }
        if (routed != null && refusal.reason() == Reason.OVERLOADED) {
            routed.distrustPath();
        }
        boolean isRetried = state.retriesRejection(refusal, regionUnavailable);
        // An isolated node reports an unknown outcome for each change that it has forwarded.
        boolean mayBeIsolated = refusal.reason() == Reason.OVERLOADED
                || (refusal.reason() == Reason.UNKNOWN_OUTCOME && isRetried);
        if (!mayBeIsolated || regionUnavailable) {
            retryOrSettle(isRetried, refusal, step);
            return;
        }
        // A call that waits for the end of an outage may return to a server that it has left.
        retries.failOver(isRetried ? 0 : moves++, moved -> retryOrSettle(isRetried || moved, refusal, step));
    }

    private void retryOrSettle(boolean isRetried, Refusal refusal, int step) {
        boolean unsure = state.mayHaveHappened();
        boolean isUnknown = refusal.reason() == Reason.UNKNOWN_OUTCOME;
        if (isUnknown) {
            state.outcomeUnknown();
        }
        if (isRetried) {
            lastRejection = refusal;
            if (retries.again(this, state, isUnknown ? 0 : state.reserveNanos())) {
                return;
            }
        }
        if (unsure && !refusal.reason().isConclusive()) {
            unknown("an earlier attempt may have taken effect; the last attempt failed with " + refusal.reason() + ": "
                    + refusal.message());
        } else if (step >= 0 && refusal.reason() != Reason.UNKNOWN_OUTCOME) {
            complete(new FailedStep(refusal, step));
        } else {
            complete(refusal);
        }
    }

    /**
     * No answer will come.
     *
     * @param arrived whether the request may have reached the service
     */
    void lost(Status why, boolean arrived) {
        if (isDone() || leaveLeader(arrived)) {
            return;
        }
        if (why.getCode() == Status.Code.UNIMPLEMENTED) {
            refused(new Refusal(Reason.UNSUPPORTED,
                    "the server does not implement " + rpc.name() + "; check its address and its release"));
            return;
        }
        long limit = WireErrors.sizeLimit(why);
        if (limit >= 0 && requestBytes() > limit) {
            tooLarge(limit);
            return;
        }
        if (arrived) {
            state.outcomeUnknown();
        }
        if (state.retriesLoss(isConnectionLoss(why), reason(why)) && retries.again(this, state, 0)) {
            return;
        }
        if (state.mayHaveHappened()) {
            unknown(text(why)
                    + (lastRejection == null ? "" : "; an earlier attempt failed: " + lastRejection.message()));
        } else if (lastRejection != null && why.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            complete(lastRejection);
        } else {
            complete(new Refusal(reason(why), text(why)));
        }
    }

    /** The server read nothing but the size of the request, and takes no more than {@code limit} bytes. */
    void tooLarge(long limit) {
        refused(new Refusal(Reason.TOO_LARGE, rpc.name() + ": request of " + requestBytes()
                + " bytes exceeds the limit of " + limit + " bytes of server " + retries.target()));
    }

    /** A server that is cut off in the middle of a call resets it, which shows as CANCELLED though nobody here cancelled. */
    private boolean isConnectionLoss(Status why) {
        return switch (why.getCode()) {
            case UNAVAILABLE -> true;
            case CANCELLED -> !retries.isClosed();
            case OK, UNKNOWN, INVALID_ARGUMENT, DEADLINE_EXCEEDED, NOT_FOUND, ALREADY_EXISTS, PERMISSION_DENIED,
                    RESOURCE_EXHAUSTED, FAILED_PRECONDITION, ABORTED, OUT_OF_RANGE, UNIMPLEMENTED, INTERNAL, DATA_LOSS,
                    UNAUTHENTICATED ->
                false;
        };
    }

    private Reason reason(Status why) {
        if (retries.isClosed()) {
            return Reason.CANCELLED;
        }
        return isConnectionLoss(why) ? Reason.IO_ERROR : WireErrors.nearest(why);
    }

    /** The client was closed or its thread interrupted. */
    void abandon(Reason reason, String message) {
        complete(changes() ? new Refusal(Reason.UNKNOWN_OUTCOME, message) : new Refusal(reason, message));
    }

    /** Refused on this side: nothing was sent. */
    void refusedHere(Reason reason, String message) {
        complete(new Refusal(reason, message));
    }

    private void unknown(String why) {
        complete(new Refusal(Reason.UNKNOWN_OUTCOME, rpc.name() + " may or may not have taken effect: " + why));
    }

    private String text(Status why) {
        String what = why.getDescription() == null
                ? why.getCode().toString()
                : why.getCode() + ": " + why.getDescription();
        Throwable cause = why.getCause();
        return rpc.name() + " at " + retries.target() + " failed, attempt " + state.attempts() + ": " + what
                + (cause == null || cause.getMessage() == null ? "" : " (" + cause.getMessage() + ")");
    }

    private void complete(Object value) {
        if (value instanceof Refusal refusal && refusal.reason() == Reason.UNKNOWN_OUTCOME
                && rpc.kind() == Rpc.Kind.CHANGE) {
            retries.unresolved().add(request);
        }
        if (OUTCOME.compareAndSet(this, null, value)) {
            try {
                if (routed != null) {
                    routed.ended(value);
                }
            } finally {
                // The caller parks without a timeout, because that costs a virtual thread a timer for each call.
                LockSupport.unpark(waiter);
            }
            Runnable told = listener;
            if (told != null) {
                told.run();
            }
        }
    }

    // ---- what the caller does ---------------------------------------------------------------------------------

    /** Waits for the end. An interrupt ends the wait with CANCELLED, of a change with UNKNOWN_OUTCOME, and stays set. */
    R await() {
        waiter = Thread.currentThread();
        while (outcome == null) {
            LockSupport.park(this);
            if (outcome == null && Thread.currentThread().isInterrupted()) {
                abandon(Reason.CANCELLED, "interrupted while waiting for " + rpc.name());
            }
        }
        return value();
    }

    /**
     * The same as a future, completed on {@code executor}. Call it before sending.
     *
     * @param translate makes the value out of the response
     */
    <T> CompletableFuture<T> future(Function<R, T> translate, Executor executor) {
        CompletableFuture<T> future = new CompletableFuture<>();
        listener = () -> executor.execute(() -> {
            try {
                future.complete(translate.apply(value()));
            } catch (Throwable t) {
                future.completeExceptionally(t);
            }
        });
        return future;
    }

    @SuppressWarnings("unchecked")
    private R value() {
        if (outcome instanceof Refusal refusal) {
            throw refusal.reason() == Reason.NOT_FOUND && !changes()
                    ? NamespaceException.notFound(refusal.message())
                    : NamespaceException.reported(refusal.reason(), refusal.message(), -1, isRegionUnavailable);
        }
        if (outcome instanceof FailedStep failed) {
            throw NamespaceException.reported(failed.refusal.reason(), failed.refusal.message(), failed.step,
                    isRegionUnavailable);
        }
        return (R) outcome;
    }
}
