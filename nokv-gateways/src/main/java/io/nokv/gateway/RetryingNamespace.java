package io.nokv.gateway;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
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

    /** @param target a {@link NamespaceClient}; any other namespace is used unchanged */
    public RetryingNamespace(Namespace target, Duration timeout) {
        policy = RetryPolicy.persistent(timeout);
        namespace = target instanceof NamespaceClient client ? client.withRetries(policy) : target;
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
