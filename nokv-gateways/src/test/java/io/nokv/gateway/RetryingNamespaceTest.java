package io.nokv.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class RetryingNamespaceTest {
    @Test
    void aProgramsOwnNamespaceIsRetriedUntilTheRetriesStop() {
        Queue<Reason> failures = new ArrayDeque<>(List.of(Reason.OVERLOADED, Reason.CONFLICT));
        Namespace own = (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, _, _) -> {
                    if (!failures.isEmpty()) {
                        throw new NamespaceException(failures.remove(), "busy");
                    }
                    return List.of();
                });
        RetryingNamespace retrying = new RetryingNamespace(own, Duration.ofHours(1));
        assertEquals(List.of(), retrying.namespace().mounts());
        retrying.stopRetrying();
        failures.add(Reason.OVERLOADED);
        assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class, retrying.namespace()::mounts).reason());
    }
}
