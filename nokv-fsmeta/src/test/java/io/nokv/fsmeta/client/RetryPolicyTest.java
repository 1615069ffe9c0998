package io.nokv.fsmeta.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NodeIsolated;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.RecordingNamespace;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.testing.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the retry policies against a server that rejects the first attempts of a call. */
@Tag(Tier.SYSTEM)
class RetryPolicyTest {
    private static final List<Mutation> STEPS = List
            .of(new Mutation.Unlink("default", Namespace.ROOT_INODE, FileName.of("f")));

    private final RetryPolicy persistent = RetryPolicy.persistent(Duration.ofMinutes(2));
    private final RecordingNamespace namespace = new RecordingNamespace();
    /** Whether each attempt was marked as a retry. */
    private final List<Boolean> marks = new CopyOnWriteArrayList<>();

    /** Fails the next attempts with {@code errors}, and lets later transactions succeed. */
    private void failWith(NamespaceException... errors) {
        Queue<NamespaceException> next = new ConcurrentLinkedQueue<>(List.of(errors));
        namespace.calls.clear();
        marks.clear();
        namespace.answer(_ -> {
            marks.add(CallContext.current().isRetry());
            NamespaceException error = next.poll();
            if (error != null) {
                throw error;
            }
            return List.of();
        });
    }

    private static NamespaceException error(Reason reason) {
        return new NamespaceException(reason, "not now");
    }

    private static Reason reasonOf(Executable call) {
        return assertThrows(NamespaceException.class, call).reason();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPersistentClientRepeatsAChangeUnderOneRequestId(boolean pipelined) {
        try (Served served = new Served(namespace)) {
            NamespaceClient plain = served.client(pipelined);
            failWith(error(Reason.OVERLOADED), error(Reason.CONFLICT), error(Reason.UNKNOWN_OUTCOME),
                    error(Reason.TIMEOUT));
            assertEquals(List.of(), plain.withRetries(persistent).transact(STEPS, null));
            assertEquals(List.of(false, false, false, true, true), marks);
            assertEquals(1, namespace.calls.stream().distinct().count());

            failWith(error(Reason.OVERLOADED), error(Reason.CONFLICT));
            assertEquals(Reason.OVERLOADED, reasonOf(() -> plain.transact(STEPS, null)));
            assertEquals(Reason.CONFLICT, reasonOf(() -> plain.transact(STEPS, null)));
        }
    }

    @Test
    void aPersistentClientDoesNotTakeASnapshotTwice() {
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(true).withRetries(persistent);
            failWith(error(Reason.OVERLOADED), error(Reason.UNKNOWN_OUTCOME));
            assertEquals(Reason.UNKNOWN_OUTCOME,
                    reasonOf(() -> client.snapshotSubtree("default", Namespace.ROOT_INODE, "")));
            assertEquals(2, namespace.calls.size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPlainClientOutlastsAPauseOfAMajority(boolean pipelined) {
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(pipelined);
            for (NamespaceException outage : List.of(NamespaceException.of(new RegionUnavailable("any text")),
                    NamespaceException.of(new NodeIsolated()))) {
                failWith(outage, outage, error(Reason.OVERLOADED));
                assertEquals(List.of(), client.transact(STEPS, null));
                assertEquals(4, namespace.calls.size());
            }
        }
    }

    @Test
    void theLastAttemptReportsTheLostRegion() {
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(served.options(true).withMaxAttempts(2));
            NamespaceException lost = NamespaceException.of(new RegionUnavailable("any text"));
            failWith(lost, lost);
            assertTrue(assertThrows(NamespaceException.class, () -> client.transact(STEPS, null))
                    .isRegionUnavailable());
        }
    }

    @Test
    void anEmbeddedCallIsRepeatedOnlyIfItHadNoEffect() {
        failWith(error(Reason.CONFLICT), error(Reason.OVERLOADED));
        assertEquals(List.of(), persistent.call(namespace, target -> target.transact(STEPS, null)));
        failWith(error(Reason.UNKNOWN_OUTCOME));
        assertEquals(Reason.UNKNOWN_OUTCOME,
                reasonOf(() -> persistent.call(namespace, target -> target.transact(STEPS, null))));
        persistent.stop();
        failWith(error(Reason.CONFLICT));
        assertEquals(Reason.CONFLICT,
                reasonOf(() -> persistent.call(namespace, target -> target.transact(STEPS, null))));
    }

    @Test
    void closingAPersistentClientClosesItsConnection() {
        try (Served served = new Served(namespace)) {
            NamespaceClient plain = served.client(true);
            plain.withRetries(persistent).close();
            assertEquals(Reason.CLOSED, reasonOf(plain::readVersion));
            assertEquals(Reason.CLOSED, reasonOf(plain.withRetries(persistent)::readVersion));
        }
    }
}
