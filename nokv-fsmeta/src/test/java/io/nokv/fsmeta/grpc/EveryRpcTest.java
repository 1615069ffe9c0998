package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.RpcScenarios.SCENARIOS;
import static io.nokv.fsmeta.grpc.Samples.MOUNT;
import static io.nokv.fsmeta.grpc.Samples.ROOT;
import static io.nokv.fsmeta.grpc.Samples.directory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.MethodDescriptor;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.grpc.RpcScenarios.Answers;
import io.nokv.fsmeta.grpc.RpcScenarios.Scenario;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Each RPC reaches the namespace with its arguments and brings back its answer, and its refusal, both ways of calling. */
@Tag(Tier.SYSTEM)
class EveryRpcTest {
    @Test
    void everyMethodOfTheServiceHasAScenarioAndAnEntryInTheTable() {
        Set<String> methods = FSMetadataGrpc.getServiceDescriptor().getMethods().stream()
                .map(MethodDescriptor::getBareMethodName).collect(Collectors.toCollection(TreeSet::new));
        Set<String> tested = SCENARIOS.stream().map(Scenario::rpc).collect(Collectors.toCollection(TreeSet::new));
        tested.addAll(List.of("Pipeline", "Watch")); // which carry the others, too
        tested.add("GetCapabilities"); // It does not reach the namespace; see ReleaseCheckTest.
        assertEquals(methods, tested);
        assertEquals(methods, Rpc.ALL.stream().map(Rpc::name).collect(Collectors.toCollection(TreeSet::new)));
        assertEquals(methods.size(), Rpc.ALL.size());
        for (Rpc<?, ?> rpc : Rpc.ALL) {
            assertTrue(rpc.maxItems() >= 1, () -> rpc + " has no limit");
            assertEquals(rpc.kind() == Rpc.Kind.STREAM, rpc.callCase() == null, rpc::name);
        }
        assertTrue(methods.size() >= 29, () -> "the promise is wider than " + methods);
    }

    @TestFactory
    List<DynamicTest> answers() {
        return each((scenario, pipelined) -> {
            RecordingNamespace namespace = new RecordingNamespace();
            namespace.answer(_ -> scenario.answer() instanceof WatchEvent event
                    ? new OneEvent(event)
                    : Set.of("SnapshotDiff", "DiffTrees").contains(scenario.rpc())
                            ? new Listed((List<?>) scenario.answer())
                            : scenario.answer());
            if (scenario.answer() instanceof Answers answers) {
                namespace.answer(answers);
            }
            try (Served served = new Served(namespace)) {
                Object got = scenario.question().ask(served.client(pipelined), served, pipelined);
                assertEquals(scenario.value(), got);
            }
            List<RecordingNamespace.Call> asked = List.copyOf(namespace.calls);
            assertEquals(scenario.answer() instanceof Answers ? 2 : 1, asked.size(), asked::toString);
            assertEquals(withoutArrays(scenario.expected().toString()), withoutArrays(asked.getLast().toString()));
        });
    }

    @TestFactory
    List<DynamicTest> refusals() {
        return each((scenario, pipelined) -> {
            RecordingNamespace namespace = new RecordingNamespace();
            namespace.answer(_ -> {
                throw new NamespaceException(Reason.MOUNT_NOT_FOUND, "no mount \"m\" \u20ac");
            });
            try (Served served = new Served(namespace)) {
                NamespaceClient client = served.client(pipelined);
                RuntimeException refusal = assertThrows(RuntimeException.class,
                        () -> scenario.question().ask(client, served, pipelined));
                NamespaceException reason = refusal instanceof NamespaceException known
                        ? known
                        : io.nokv.fsmeta.grpc.wire.WireErrors.exception(io.grpc.Status.fromThrowable(refusal),
                                io.grpc.Status.trailersFromThrowable(refusal));
                assertEquals(Reason.MOUNT_NOT_FOUND, reason.reason());
                assertEquals("no mount \"m\" \u20ac", reason.getMessage());
                RpcStats stats = served.server.metrics().rpcs().stream().filter(s -> s.rpc().equals(scenario.rpc()))
                        .findFirst().orElseThrow();
                assertEquals(1L, stats.failures().get(Reason.MOUNT_NOT_FOUND));
                assertEquals(1L, stats.latency().count());
            }
        });
    }

    @Test
    void aSymlinksTargetAndOddTypesSurvive() {
        RecordingNamespace namespace = new RecordingNamespace();
        byte[] target = {'a', 0, (byte) 0xfe};
        namespace.answer(_ -> new io.nokv.fsmeta.api.Attributes(5, FileType.SYMLINK, 0777, -1, -1, 1, 3, -9, -1, -2, -3,
                -4, -5, target));
        try (Served served = new Served(namespace)) {
            var got = served.client(true).getAttr(MOUNT, 5, 0);
            assertEquals(FileType.SYMLINK, got.type());
            assertEquals(-1, got.uid());
            assertEquals(-9, got.rdev());
            assertEquals(-5, got.version());
            assertTrue(Arrays.equals(target, got.target()));
            namespace.answer(_ -> new Entry(ROOT, null, directory(ROOT)));
            assertNull(served.client(true).lookupPath(MOUNT, new byte[]{'/'}, false, 0).name());
        }
    }

    private interface Check {
        void run(Scenario scenario, boolean pipelined) throws Exception;
    }

    private static List<DynamicTest> each(Check check) {
        List<DynamicTest> tests = new ArrayList<>();
        for (Scenario scenario : SCENARIOS) {
            for (boolean pipelined : new boolean[]{false, true}) {
                tests.add(DynamicTest.dynamicTest(scenario.rpc() + (pipelined ? " pipelined" : " unary"),
                        () -> check.run(scenario, pipelined)));
            }
        }
        return tests;
    }

    /** An array prints its identity. */
    private static String withoutArrays(String call) {
        return call.replaceAll("=\\[B@[0-9a-f]+", "=null");
    }
}
