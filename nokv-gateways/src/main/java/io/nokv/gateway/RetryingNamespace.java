package io.nokv.gateway;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import java.lang.reflect.Proxy;
import java.time.Duration;

/**
 * The signatures with which release 0.4.0 gave a client a persistent {@link RetryPolicy}. Thread-safe.
 *
 * @deprecated use {@link NamespaceClient#withRetries}
 */
@Deprecated
public final class RetryingNamespace {
    private final RetryPolicy policy;
    private final Namespace namespace;

    /** @param timeout the time after which a call is not repeated any more */
    public RetryingNamespace(Namespace target, Duration timeout) {
        policy = RetryPolicy.persistent(timeout);
        namespace = target instanceof NamespaceClient client ? client.withRetries(policy) : retrying(target, policy);
    }

    @SuppressWarnings("ReferenceEquality") // Implements equals.
    private static Namespace retrying(Namespace target, RetryPolicy policy) {
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (proxy, method, arguments) -> method.getName().equals("equals")
                        ? proxy == arguments[0]
                        : policy.call(target, namespace -> NamespaceCall.call(namespace, method, arguments)));
    }

    public Namespace namespace() {
        return namespace;
    }

    public void stopRetrying() {
        policy.stop();
    }

    public static boolean isTemporary(NamespaceException failure) {
        return RetryPolicy.isTemporary(failure.reason());
    }

    public static RequestId newRequestId() {
        return NamespaceClient.newRequestId();
    }
}
