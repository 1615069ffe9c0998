package io.nokv.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests how long a gateway repeats a call during an outage. */
class RetryingNamespaceTest {
    private long minutes;

    /**
     * Runs a call whose attempts each fail after five minutes, and returns its error and its duration in minutes.
     *
     * @param unknownAt the start of the only attempt with an unknown outcome
     */
    private String outcome(long unknownAt, Consumer<Namespace> call) {
        minutes = 0;
        Namespace unavailable = (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, _, _) -> {
                    Reason reason = minutes == unknownAt ? Reason.UNKNOWN_OUTCOME : Reason.IO_ERROR;
                    minutes += 5;
                    throw new NamespaceException(reason, "the server is unreachable");
                });
        Namespace retrying = new RetryingNamespace(unavailable, Duration.ofMinutes(20),
                () -> TimeUnit.MINUTES.toNanos(minutes)).namespace();
        return assertThrows(NamespaceException.class, () -> call.accept(retrying)).reason() + " " + minutes;
    }

    @Test
    void aChangeIsRepeatedOnlyWhileTheServerKeepsItsResponse() {
        Consumer<Namespace> change = namespace -> namespace.transact(List.of(), null);
        assertEquals("UNKNOWN_OUTCOME 10", outcome(0, change));
        assertEquals("UNKNOWN_OUTCOME 15", outcome(5, change));
        assertEquals("IO_ERROR 20", outcome(-1, change));
        assertEquals("IO_ERROR 20", outcome(0, Namespace::readVersion));
    }
}
