package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.Samples.MOUNT;
import static io.nokv.fsmeta.grpc.Samples.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.proto.fsmeta.v1.GetMountRequest;
import io.nokv.proto.fsmeta.v1.GetReadVersionRequest;
import io.nokv.proto.fsmeta.v1.PipelineRequest;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every limit of requests at one less, at it, and at one more. Limits of pages and batches are in PagesTest. */
@Tag(Tier.SYSTEM)
class LimitsTest {
    private static final Mount ANSWER = new Mount("m", ROOT, 1, Mount.State.ACTIVE, 1, 0);

    private final RecordingNamespace namespace = new RecordingNamespace();

    /** A request of exactly so many bytes. */
    private static GetMountRequest sized(int bytes) {
        for (int length = bytes - 8; length < bytes; length++) {
            GetMountRequest request = GetMountRequest.newBuilder().setName("x".repeat(length)).build();
            if (request.getSerializedSize() == bytes) {
                return request;
            }
        }
        throw new AssertionError("no request has " + bytes + " bytes");
    }

    private static Reason reason(StatusRuntimeException e) {
        NamespaceException said = WireErrors.exception(e.getStatus(), e.getTrailers());
        return said == null ? WireErrors.nearest(e.getStatus()) : said.reason();
    }

    @Test
    void aRequestMessage() {
        namespace.answer(_ -> ANSWER);
        for (int limit : new int[]{64 << 10, 4 << 20}) {
            try (Served served = new Served(namespace, o -> o.maxRequestBytes(limit))) {
                served.unary(Rpc.GET_MOUNT, sized(limit - 1));
                served.unary(Rpc.GET_MOUNT, sized(limit));
                int before = namespace.calls.size();
                StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class,
                        () -> served.unary(Rpc.GET_MOUNT, sized(limit + 1)));
                assertEquals(Reason.TOO_LARGE, reason(refusal), refusal::toString);
                assertEquals(before, namespace.calls.size());
                served.unary(Rpc.GET_MOUNT, sized(100));
            }
        }
    }

    @Test
    void theClientRefusesWhatTheServerWouldBeforeSendingIt() {
        namespace.answer(_ -> ANSWER);
        int limit = 10_000;
        try (Served served = new Served(namespace)) {
            for (boolean pipelined : new boolean[]{true, false}) {
                NamespaceClient client = served.client(served.options(pipelined).withMaxRequestBytes(limit));
                client.mount(sized(limit - 1).getName());
                client.mount(sized(limit).getName());
                int before = namespace.calls.size();
                NamespaceException refusal = assertThrows(NamespaceException.class,
                        () -> client.mount(sized(limit + 1).getName()));
                assertEquals(Reason.TOO_LARGE, refusal.reason());
                assertEquals(before, namespace.calls.size());
            }
        }
    }

    /** A server may take less than its clients know. */
    @Test
    void aChangeAboveTheServersLimitIsTooLargeAndNotUnknown() {
        namespace.answer(_ -> ANSWER);
        List<Operation> steps = java.util.Collections.nCopies(2_000,
                new Mutation.Unlink("m", 1, FileName.of("x".repeat(50))));
        try (Served served = new Served(namespace, o -> o.maxRequestBytes(64 << 10))) {
            for (boolean pipelined : new boolean[]{true, false}) {
                NamespaceClient client = served.client(pipelined);
                NamespaceException refusal = assertThrows(NamespaceException.class, () -> client.transact(steps, null));
                assertEquals(Reason.TOO_LARGE, refusal.reason(), refusal::getMessage);
                assertTrue(refusal.getMessage().contains("exceeds the limit of 65536"), refusal::getMessage);
                client.mount("m");
            }
            assertEquals(2, namespace.calls.size());
        }
    }

    @Test
    void theClientsDefaultLimitIsWithinTheServersEvenThroughAPipeline() {
        namespace.answer(_ -> ANSWER);
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(true);
            client.mount(sized(served.options(true).maxRequestBytes()).getName());
            assertEquals(1, namespace.calls.size());
        }
    }

    @Test
    void theHeadersOfACall() {
        namespace.answer(_ -> ANSWER);
        int limit = 16 << 10;
        try (Served served = new Served(namespace, o -> o.maxMetadataBytes(limit))) {
            int accepted = 0;
            int refused = 2 * limit;
            while (refused - accepted > 1) {
                int middle = (accepted + refused) / 2;
                if (headerArrives(served, middle)) {
                    accepted = middle;
                } else {
                    refused = middle;
                }
            }
            // HTTP/2 counts name, value and 32 bytes for each field; gRPC's own fields are a few hundred bytes.
            int edge = accepted;
            assertTrue(edge <= limit && edge > limit - 1_000, () -> "a header of " + edge + " bytes was accepted");
            assertTrue(headerArrives(served, edge - 1));
            assertTrue(headerArrives(served, edge));
            assertFalse(headerArrives(served, edge + 1));
        }
    }

    private static boolean headerArrives(Served served, int bytes) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x", Metadata.ASCII_STRING_MARSHALLER), "v".repeat(bytes));
        ManagedChannel channel = served.channel();
        try {
            ClientCalls.blockingUnaryCall(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    Rpc.GET_MOUNT.method(),
                    CallOptions.DEFAULT.withDeadlineAfter(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS), sized(20));
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void theRequestsOfAllConnectionsAtATime() throws Exception {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return 5L;
        });
        int limit = 3;
        try (Served served = new Served(namespace, o -> o.maxRequestsInFlight(limit))) {
            CountDownLatch answered = new CountDownLatch(limit);
            for (int i = 0; i < limit; i++) {
                NamespaceClient client = served.client(i % 2 == 0);
                Thread.ofVirtual().start(() -> {
                    client.readVersion();
                    answered.countDown();
                });
            }
            gate.awaitEntered(limit);
            for (boolean pipelined : new boolean[]{true, false}) {
                NamespaceException refusal = assertThrows(NamespaceException.class,
                        () -> served.client(pipelined).readVersion());
                assertEquals(Reason.OVERLOADED, refusal.reason());
            }
            assertEquals(2, served.server.metrics().refusedByAdmission());
            assertEquals(limit, served.server.metrics().requestsInFlight());
            gate.open(100);
            answered.await();
            assertEquals(5L, served.client(false).readVersion());
        }
        assertEquals(limit, gate.mostInside());
    }

    @Test
    void theBytesOfLargeRequests() throws InterruptedException {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return List.of();
        });
        List<Operation> steps = Collections.nCopies(100,
                new Mutation.Unlink(MOUNT, ROOT, FileName.of("x".repeat(200))));
        try (Served served = new Served(namespace, o -> o.maxLargeRequestsBytes(60_000))) {
            List<Thread> admitted = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                admitted.add(Thread.ofVirtual().start(() -> served.client(false).transact(steps, null)));
                gate.awaitEntered(i + 1);
            }
            for (boolean pipelined : new boolean[]{true, false}) {
                assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class,
                        () -> served.client(served.options(pipelined).withMaxAttempts(1)).transact(steps, null))
                        .reason());
            }
            gate.open(100);
            for (Thread one : admitted) {
                one.join();
            }
            served.client(true).transact(steps, null);
        }
    }

    /** Of all connections: a message gets no more than is left, so small ones come through. */
    @Test
    void theMessagesThatHaveArrivedInPart() throws Exception {
        namespace.answer(_ -> ANSWER);
        int size = 1 << 20;
        int part = 60_000;
        try (Served served = new Served(namespace, o -> o.maxLargeRequestsBytes(10 * part))) {
            NamespaceClient client = served.client(true);
            for (Rpc<?, ?> rpc : List.of(Rpc.GET_MOUNT, Rpc.TRANSACT, Rpc.PIPELINE)) {
                List<HalfSentCalls> connections = new ArrayList<>();
                BlockingQueue<String> refusals = new LinkedBlockingQueue<>();
                for (int i = 0; i < 10; i++) {
                    HalfSentCalls connection = new HalfSentCalls(served.server.port(), refusals);
                    connections.add(connection);
                    connection.begin(rpc, size, part);
                }
                String refusal = refusals.poll(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
                assertTrue(refusal.startsWith("grpc-status 14 the server is processing too many large requests"),
                        refusal);
                client.mount("m");
                assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class, () -> served
                        .client(served.options(false).withMaxAttempts(1)).mount("x".repeat(2 * part))).reason());
                connections.forEach(HalfSentCalls::close);
                client.mount("x".repeat(2 * part));
            }
        }
    }

    @Test
    void theStepsOfATransaction() {
        MutationResult result = Samples.created("f", ROOT + 1);
        namespace.answer(call -> Collections.nCopies(((List<?>) call.arguments().getFirst()).size(), result));
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(true);
            for (int count : new int[]{0, 1, 9_999, 10_000}) {
                assertEquals(count, client.transact(steps(count), null).size());
            }
            int before = namespace.calls.size();
            assertEquals(Reason.TOO_LARGE,
                    assertThrows(NamespaceException.class, () -> client.transact(steps(10_001), null)).reason());
            assertEquals(before, namespace.calls.size());
        }
    }

    private static List<Operation> steps(int count) {
        return Collections.nCopies(count, new Query.GetAttr(MOUNT, ROOT));
    }

    @Test
    void aHalfClosedPipelineReportsRejectedCalls() throws Exception {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return 5L;
        });
        try (Served served = new Served(namespace)) {
            RawPipeline pipeline = served.pipeline();
            pipeline.send(message(1));
            gate.awaitEntered(1);
            pipeline.send(message(1_025));
            pipeline.halfClose();
            // This stream shares the connection, so the server has seen the half-close when it ends.
            assertTrue(served.pipeline().finish().status().isOk());
            gate.open(1);
            assertEquals(5, pipeline.reply().getReadVersion().getVersion());
            assertEquals(Reason.TOO_LARGE, pipeline.end().reason().reason());
        }
    }

    @Test
    void theCallsOfOneMessageOfAPipeline() throws Exception {
        namespace.answer(_ -> 5L);
        try (Served served = new Served(namespace)) {
            for (int count : new int[]{1_023, 1_024}) {
                RawPipeline pipeline = served.pipeline();
                pipeline.send(message(count));
                for (int i = 0; i < count; i++) {
                    assertEquals(5, pipeline.reply().getReadVersion().getVersion());
                }
                assertTrue(pipeline.finish().status().isOk());
            }
            int before = namespace.calls.size();
            RawPipeline pipeline = served.pipeline();
            pipeline.send(message(1_025));
            assertEquals(Reason.TOO_LARGE, pipeline.end().reason().reason());
            assertFalse(pipeline.hasReply());
            assertEquals(before, namespace.calls.size());
        }
    }

    private static PipelineRequest message(int calls) {
        PipelineRequest.Builder out = PipelineRequest.newBuilder();
        for (int i = 0; i < calls; i++) {
            out.addCalls(Rpc.GET_READ_VERSION.call(i, GetReadVersionRequest.getDefaultInstance()));
        }
        return out.build();
    }

    @Test
    void theUnansweredCallsOfAPipeline() throws Exception {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return 5L;
        });
        int limit = 4;
        try (Served served = new Served(namespace, o -> o.maxPipelineCallsInFlight(limit))) {
            RawPipeline pipeline = served.pipeline();
            for (int i = 0; i < limit - 1; i++) {
                pipeline.send(message(1));
            }
            gate.awaitEntered(limit - 1);
            assertEquals(0, served.server.metrics().pipelinePauses());
            for (int i = 0; i < 20; i++) {
                pipeline.send(message(1));
            }
            gate.awaitEntered(limit);
            Gate.await("the pause", () -> served.server.metrics().pipelinePauses() == 1);
            gate.open(1_000);
            for (int i = 0; i < limit - 1 + 20; i++) {
                pipeline.reply();
            }
            assertTrue(pipeline.finish().status().isOk());
        }
        assertEquals(limit, gate.mostInside());
    }

    @Test
    void aClientThatSendsWithoutReadingIsNotReadAnyFurther() throws Exception {
        String label = "x".repeat(100_000);
        namespace.answer(_ -> new Mount(label, ROOT, 1, Mount.State.ACTIVE, 1, 0));
        int calls = 200;
        try (Served served = new Served(namespace, o -> o.maxPipelineCallsInFlight(8))) {
            RawPipeline pipeline = new RawPipeline(served.channel(), false);
            for (int i = 0; i < calls; i++) {
                pipeline.send(PipelineRequest.newBuilder().addCalls(Rpc.GET_MOUNT.call(i, sized(20))).build());
            }
            Await.settled("a pause with nothing to do", Duration.ofMillis(50), namespace.calls::size,
                    started -> served.server.metrics().pipelinePauses() > 0
                            && served.server.metrics().requestsInFlight() == 0
                            && allSucceeded(served, "GetMount", started));
            assertTrue(namespace.calls.size() < calls / 2, () -> namespace.calls.size() + " answers were made");
            pipeline.read(calls);
            for (int i = 0; i < calls; i++) {
                pipeline.reply();
            }
            assertTrue(pipeline.finish().status().isOk());
            assertEquals(calls, namespace.calls.size());
        }
    }

    @Test
    void theConnectionsThatAreLeftUnread() throws Exception {
        int calls = 8;
        try (Served served = new Served(namespace, o -> o.maxPipelineCallsInFlight(calls)
                .maxLargeRequestsBytes(2 * RequestMemory.WINDOW_BYTES))) {
            Gate gate = new Gate();
            namespace.answer(_ -> {
                gate.pass();
                return 5L;
            });
            RawPipeline unread = served.pipeline();
            unread.send(message(calls));
            Gate.await("the pause", () -> served.server.metrics().pipelinePauses() == 1);
            RawPipeline readOn = served.pipeline();
            for (int i = 0; i < 3; i++) {
                readOn.send(message(calls));
            }
            gate.awaitEntered(4); // the reads of a message follow one another
            RawPipeline cut = served.pipeline();
            for (int i = 0; i < 4; i++) {
                cut.send(message(calls));
            }
            assertEquals(Reason.OVERLOADED, cut.end().reason().reason());
            assertEquals(1, served.server.metrics().pipelinePauses());
            gate.open(1_000);
            for (int i = 0; i < 3 * calls; i++) {
                readOn.reply();
            }
            assertTrue(readOn.finish().status().isOk());
            assertTrue(unread.finish().status().isOk());
            served.pipeline().send(message(calls));
        }
    }

    /** A client that does not read its large answers gets no further ones worked on; others do. */
    @Test
    void theMemoryOfLargeAnswers() throws Exception {
        int entries = 1_000;
        namespace.answer(_ -> new DirPage(Collections.nCopies(entries, Samples.entry(ROOT, "x".repeat(250), ROOT + 1)),
                null, 1));
        int calls = 100;
        ReadDirRequest request = ReadDirRequest.newBuilder().setMount(MOUNT).setDirectory(ROOT).setLimit(entries)
                .build();
        try (Served served = new Served(namespace, o -> o.maxAnswersBytes(8 << 20))) {
            RawPipeline pipeline = new RawPipeline(served.channel(), false);
            for (int i = 0; i < calls; i++) {
                pipeline.send(PipelineRequest.newBuilder().addCalls(Rpc.READ_DIR_PLUS.call(i, request)).build());
            }
            Await.settled("calls that wait", Duration.ofMillis(50), namespace.calls::size,
                    started -> served.server.metrics().requestsInFlight() > 0
                            && allSucceeded(served, "ReadDirPlus", started));
            assertTrue(namespace.calls.size() < calls / 2, () -> namespace.calls.size() + " answers were made");
            for (int i = 0; i < 10; i++) {
                assertEquals(entries, served.unary(Rpc.READ_DIR_PLUS, request).getEntriesCount());
            }
            pipeline.read(calls);
            for (int i = 0; i < calls; i++) {
                assertEquals(entries, pipeline.reply().getReadDirPlus().getEntriesCount());
            }
            assertTrue(pipeline.finish().status().isOk());
            assertEquals(calls + 10, namespace.calls.size());
        }
    }

    private static boolean allSucceeded(Served served, String rpc, int started) {
        return served.server.metrics().rpcs().stream().filter(s -> s.rpc().equals(rpc))
                .allMatch(s -> s.succeeded() == started);
    }

    @Test
    void theWindowOfAWatch() {
        namespace.answer(_ -> new Quiet());
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(true);
            for (int window : new int[]{1, 2, 65_535, 65_536}) {
                client.watch(MOUNT, ROOT, 0, window).close();
                assertEquals(window, last().arguments().get(3));
            }
            for (int window : new int[]{0, -1, 65_537}) {
                assertEquals(Reason.INVALID_ARGUMENT,
                        assertThrows(NamespaceException.class, () -> client.watch(MOUNT, ROOT, 0, window)).reason());
            }
            served.stub().watchSubtree(WatchSubtreeRequest.newBuilder().setMount(MOUNT).setDirectory(ROOT).build())
                    .next();
            assertEquals(4_096, last().arguments().get(3));
        }
    }

    private RecordingNamespace.Call last() {
        return new ArrayList<>(namespace.calls).getLast();
    }

    @Test
    void theWatchesAtATime() {
        namespace.answer(_ -> new Quiet());
        int limit = 2;
        try (Served served = new Served(namespace, o -> o.maxWatches(limit))) {
            NamespaceClient client = served.client(served.options(true).withMaxAttempts(2));
            List<Watch> open = new ArrayList<>();
            for (int i = 0; i < limit; i++) {
                open.add(client.watch(MOUNT, ROOT, 0, 10));
            }
            assertEquals(limit, served.server.metrics().watches());
            assertEquals(Reason.OVERLOADED,
                    assertThrows(NamespaceException.class, () -> client.watch(MOUNT, ROOT, 0, 10)).reason());
            open.removeFirst().close();
            Gate.await("the closed watch to be gone", () -> served.server.metrics().watches() == limit - 1);
            client.watch(MOUNT, ROOT, 0, 10).close();
        }
    }

    @Test
    void optionsThatCannotBeAreRefusedByName() {
        GrpcServerOptions.Builder options = GrpcServerOptions.defaults().toBuilder();
        NokvException refusal = assertThrows(NokvException.class, () -> options.port(65_536).build());
        assertTrue(refusal.getMessage().startsWith("port "), refusal::getMessage);
        assertEquals(65_535, options.port(65_535).build().port());
        assertThrows(NokvException.class, () -> options.port(-1).build());
        assertThrows(NokvException.class, () -> options.port(0).maxRequestsInFlight(0).build());
    }

    /** Has no events. */
    private static final class Quiet implements Watch {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public long cursor() {
            return 1;
        }

        @Override
        public WatchEvent next(long timeoutMillis) {
            try {
                closed.await(timeoutMillis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return null;
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }
}
