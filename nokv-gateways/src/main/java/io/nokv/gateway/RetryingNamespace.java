package io.nokv.gateway;

import io.nokv.base.retry.Backoff;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A wrapper that repeats calls while the database is unavailable. The client itself retries only lost connections, whereas a node without a leader rejects
 * calls. A change keeps its request id, so it takes effect once. Thread-safe.
 */
public final class RetryingNamespace {
    private static final Backoff BACKOFF = Backoff.withFullJitter(50_000_000L, 1_000_000_000L);
    private static final Set<Reason> TEMPORARY = Set.of(Reason.OVERLOADED, Reason.TIMEOUT, Reason.UNKNOWN_OUTCOME,
            Reason.CONFLICT, Reason.IO_ERROR, Reason.CLOSED);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Namespace namespace;
    private final long timeoutNanos;
    private final LongSupplier clockNanos;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param timeout the time after which a call is not repeated any more */
    public RetryingNamespace(Namespace target, Duration timeout) {
        this(target, timeout, System::nanoTime);
    }

    RetryingNamespace(Namespace target, Duration timeout, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.timeoutNanos = timeout.toNanos();
        this.namespace = wrap(Namespace.class, target);
    }

    /** Returns the namespace whose calls are repeated. */
    public Namespace namespace() {
        return namespace;
    }

    /** Ends the retries. Later calls are sent once. */
    public void stopRetrying() {
        stopped.countDown();
    }

    /** Returns whether a failure means that the database is unavailable, and not that it has rejected the request. */
    public static boolean isTemporary(NamespaceException failure) {
        return TEMPORARY.contains(failure.reason());
    }

    public static RequestId newRequestId() {
        return new RequestId(RANDOM.nextLong(), RANDOM.nextLong());
    }

    @SuppressWarnings("ReferenceEquality") // Implements equals.
    private <T> T wrap(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "contents" -> wrap(Contents.class, ((Namespace) target).contents());
                    default -> call(target, method, arguments);
                }));
    }

    private Object call(Object target, Method method, Object[] arguments) {
        int last = method.getParameterCount() - 1;
        boolean hasId = last >= 0 && method.getParameterTypes()[last] == RequestId.class;
        if (hasId && arguments[last] == null) {
            arguments[last] = newRequestId();
        }
        long start = clockNanos.getAsLong();
        NamespaceException unknown = null;
        long windowStart = start;
        for (int failures = 1;; failures++) {
            if (unknown == null) {
                windowStart = clockNanos.getAsLong();
            } else if (clockNanos.getAsLong() - windowStart >= RequestId.RETRY_WINDOW.toNanos()) {
                // Once the server has deleted the response, it would apply the change again.
                throw unknown;
            }
            try {
                return NamespaceCall.call(target, method, arguments);
            } catch (NamespaceException e) {
                if (!isTemporary(e) || clockNanos.getAsLong() - start >= timeoutNanos || !pause(failures)) {
                    throw e;
                }
                if (hasId && e.reason() == Reason.UNKNOWN_OUTCOME) {
                    unknown = e;
                }
            }
        }
    }

    /** Waits before a retry. Returns false if there must be none. */
    private boolean pause(int failures) {
        try {
            return !stopped.await(BACKOFF.delayNanos(failures, ThreadLocalRandom.current().nextDouble()),
                    TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
