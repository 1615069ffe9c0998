package io.nokv.fsmeta.client;

import io.nokv.base.error.AdmissionRejected;
import io.nokv.base.retry.Backoff;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The policy that decides which failures of a call are retried, and for how long. Thread-safe.
 *
 * <p>Every client retries lost connections, unknown outcomes and a cluster without a leader, until its deadline. A {@linkplain #persistent persistent}
 * policy also retries the other {@linkplain #isTemporary temporary} errors, for programs whose own users treat any error as final. Under either policy, a
 * change that may have taken effect is sent again only if it has a request id, and only while the server keeps its response.
 */
public final class RetryPolicy {
    /** The policy of a new client. */
    static final RetryPolicy DEFAULT = new RetryPolicy(0, false);
    private static final Backoff BACKOFF = Backoff.withFullJitter(20_000_000L, 1_000_000_000L);

    private final long timeoutNanos;
    private final boolean outlastsOverload;
    private volatile boolean isStopped;

    private RetryPolicy(long timeoutNanos, boolean outlastsOverload) {
        this.outlastsOverload = outlastsOverload;
        this.timeoutNanos = timeoutNanos;
    }

    /** Creates a policy that retries all temporary errors of a call for {@code timeout}. Pass it to {@link NamespaceClient#withRetries}. */
    public static RetryPolicy persistent(Duration timeout) {
        if (timeout.isNegative()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the timeout of a retry policy must not be negative, but is " + timeout);
        }
        return new RetryPolicy(timeout.toNanos(), false);
    }

    /** Creates a {@linkplain #persistent persistent} policy whose timeout starts again whenever a busy cluster has had no room for the call. */
    public static RetryPolicy forLoads(Duration timeout) {
        return new RetryPolicy(persistent(timeout).timeoutNanos, true);
    }

    /** Returns whether the timeout starts again after an error with this message. */
    boolean restartsAfter(@Nullable String message) {
        return outlastsOverload && AdmissionRejected.matches(message);
    }

    /** Returns whether a failure means that the database is unavailable or busy, and not that the request is invalid. */
    public static boolean isTemporary(Reason reason) {
        return reason.isTemporary();
    }

    /** Returns whether a failure is temporary, and any call can be sent again after it. */
    static boolean hadNoEffect(Reason reason) {
        return reason == Reason.OVERLOADED || reason == Reason.CONFLICT;
    }

    /** Returns a random pause after {@code failures} consecutive failures, at least 1. */
    static long pauseNanos(int failures) {
        return 1 + BACKOFF.delayNanos(failures, ThreadLocalRandom.current().nextDouble());
    }

    /** Ends all retries under this policy, so that a program can shut down during an outage. Later calls are sent once. */
    public void stop() {
        isStopped = true;
    }

    /**
     * Makes one call under this policy, on a client or on an embedded namespace. An embedded namespace has no connection to lose, so its call is repeated
     * only after an error that had no effect.
     */
    public <T> T call(Namespace namespace, Function<Namespace, T> call) {
        if (namespace instanceof NamespaceClient client) {
            return call.apply(client.withRetries(this));
        }
        long startNanos = System.nanoTime();
        for (int failures = 1;; failures++) {
            try {
                return call.apply(namespace);
            } catch (NamespaceException e) {
                startNanos = restartsAfter(e.getMessage()) ? System.nanoTime() : startNanos;
                long pauseNanos = pauseNanos(failures);
                if (!hadNoEffect(e.reason()) || !persistsAfter(System.nanoTime() + pauseNanos - startNanos)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(pauseNanos);
            }
        }
    }

    /** Returns whether all temporary errors are still retried when a call has taken {@code elapsedNanos}. */
    boolean persistsAfter(long elapsedNanos) {
        return !isStopped && elapsedNanos < timeoutNanos;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Returns the time for all attempts of a call. */
    long deadlineNanos(NamespaceClientOptions options) {
        return Math.max(timeoutNanos, options.deadline().toNanos());
    }
}
