package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.Samples.MOUNT;
import static io.nokv.fsmeta.grpc.Samples.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.GetReadVersionRequest;
import io.nokv.proto.fsmeta.v1.PipelineRequest;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a server ends, and the services beside its own. */
@Tag(Tier.SYSTEM)
class ShutdownTest {
    private final RecordingNamespace namespace = new RecordingNamespace();

    @Test
    void callsInFlightFinishNewOnesAreTurnedAway() throws Exception {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return 5L;
        });
        try (Served served = new Served(namespace)) {
            NamespaceClient unary = served.client(served.options(false).withMaxAttempts(1));
            NamespaceClient pipelined = served.client(served.options(true).withMaxAttempts(1));
            CompletableFuture<Long> one = CompletableFuture.supplyAsync(unary::readVersion,
                    t -> Thread.ofVirtual().start(t));
            CompletableFuture<Long> other = CompletableFuture.supplyAsync(pipelined::readVersion,
                    t -> Thread.ofVirtual().start(t));
            gate.awaitEntered(2);
            Thread closer = Thread.ofVirtual()
                    .start(() -> served.server.close(Duration.ofMillis(Gate.PATIENCE_MILLIS)));
            Gate.await("the port to be closed", () -> refuses(served));
            NamespaceClient late = served.client(served.options(false).withMaxAttempts(1));
            assertEquals(Reason.IO_ERROR, assertThrows(NamespaceException.class, late::readVersion).reason());
            assertFalse(one.isDone());
            assertFalse(other.isDone());
            gate.open(100);
            assertEquals(5L, one.get(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
            assertEquals(5L, other.get(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
            closer.join();
            assertEquals(2, gate.entered());
            assertEquals(0, served.server.metrics().connections());
            assertEquals(0, served.server.metrics().requestsInFlight());
        }
    }

    /** A call instead of a connection would be taken if the server has not begun to close. */
    private static boolean refuses(Served served) {
        try (Socket late = new Socket(InetAddress.getLoopbackAddress(), served.server.port())) {
            return !late.isConnected();
        } catch (IOException e) {
            return true;
        }
    }

    @Test
    void aPipelineEndsWithAllItsAnswersAndSaysThatTheRestWasNotStarted() throws Exception {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return 5L;
        });
        try (Served served = new Served(namespace)) {
            RawPipeline pipeline = served.pipeline();
            pipeline.send(PipelineRequest.newBuilder()
                    .addCalls(Rpc.GET_READ_VERSION.call(1, GetReadVersionRequest.getDefaultInstance())).build());
            gate.awaitEntered(1);
            Thread closer = Thread.ofVirtual()
                    .start(() -> served.server.close(Duration.ofMillis(Gate.PATIENCE_MILLIS)));
            Gate.await("the port to be closed", () -> refuses(served));
            pipeline.send(PipelineRequest.newBuilder()
                    .addCalls(Rpc.GET_READ_VERSION.call(2, GetReadVersionRequest.getDefaultInstance())).build());
            gate.open(100);
            assertEquals(1, pipeline.reply().getId());
            assertEquals(Reason.CLOSED, pipeline.end().reason().reason());
            assertFalse(pipeline.hasReply());
            closer.join();
            assertEquals(1, namespace.calls.size());
        }
    }

    @Test
    void whatDoesNotEndInTimeIsCut() {
        Gate gate = new Gate();
        namespace.answer(_ -> {
            gate.pass();
            return 5L;
        });
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(served.options(true).withMaxAttempts(1));
            CompletableFuture<Reason> outcome = CompletableFuture.supplyAsync(
                    () -> assertThrows(NamespaceException.class, client::readVersion).reason(),
                    t -> Thread.ofVirtual().start(t));
            gate.awaitEntered(1);
            served.server.close(Duration.ofMillis(10));
            assertEquals(Reason.IO_ERROR, outcome.orTimeout(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS).join());
            gate.open(100);
            int port = served.server.port();
            served.server.close(); // again: nothing happens
            assertEquals(port, served.server.port());
            assertTrue(port > 0);
        }
    }

    /** However long calls may take. */
    @Test
    void clientsThatAskNothingAreCutOff() {
        namespace.answer(_ -> 5L);
        try (Served served = new Served(namespace)) {
            NamespaceClient client = served.client(served.options(false).withMaxAttempts(1));
            assertEquals(5L, client.readVersion());
            served.server.close(Duration.ofDays(1));
            assertEquals(0, served.server.metrics().connections());
            assertEquals(Reason.IO_ERROR, assertThrows(NamespaceException.class, client::readVersion).reason());
        }
    }

    @Test
    void aPortInUseIsNamed() {
        try (Served served = new Served(namespace)) {
            NokvException refusal = assertThrows(NokvException.class, () -> FsmetaGrpcServer.start(namespace,
                    GrpcServerOptions.defaults().toBuilder().port(served.server.port()).build()));
            assertTrue(refusal.getMessage().contains("127.0.0.1:" + served.server.port()), refusal::getMessage);
        }
    }

    @Test
    void theServerTellsItsHealth() {
        try (Served served = new Served(namespace)) {
            ManagedChannel channel = served.channel();
            for (String service : List.of("", FSMetadataGrpc.SERVICE_NAME)) {
                assertEquals(HealthCheckResponse.ServingStatus.SERVING, HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.newBuilder().setService(service).build()).getStatus());
            }
        }
    }

    @Test
    void theServerDescribesItself() throws Exception {
        try (Served served = new Served(namespace)) {
            CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
            StreamObserver<ServerReflectionRequest> ask = ServerReflectionGrpc.newStub(served.channel())
                    .serverReflectionInfo(new StreamObserver<>() {
                        @Override
                        public void onNext(ServerReflectionResponse value) {
                            answer.complete(value);
                        }

                        @Override
                        public void onError(Throwable t) {
                            answer.completeExceptionally(t);
                        }

                        @Override
                        public void onCompleted() {}
                    });
            ask.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
            assertTrue(answer.get(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getListServicesResponse()
                    .getServiceList().stream()
                    .anyMatch(s -> s.getName().equals("nokv.fsmeta.v1.FSMetadata")));
            ask.onCompleted();
        }
    }

    /** Many tools know this version of the reflection only. */
    @Test
    void theServerDescribesItselfToEarlierTools() throws Exception {
        try (Served served = new Served(namespace)) {
            CompletableFuture<io.grpc.reflection.v1alpha.ServerReflectionResponse> answer = new CompletableFuture<>();
            var ask = io.grpc.reflection.v1alpha.ServerReflectionGrpc.newStub(served.channel())
                    .serverReflectionInfo(new StreamObserver<>() {
                        @Override
                        public void onNext(io.grpc.reflection.v1alpha.ServerReflectionResponse value) {
                            answer.complete(value);
                        }

                        @Override
                        public void onError(Throwable t) {
                            answer.completeExceptionally(t);
                        }

                        @Override
                        public void onCompleted() {}
                    });
            ask.onNext(io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
                    .setFileContainingSymbol("nokv.fsmeta.v1.FSMetadata").build());
            assertTrue(answer.get(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getFileDescriptorResponse()
                    .getFileDescriptorProtoCount() > 0);
            ask.onCompleted();
        }
    }

    @Test
    void everyCallIsCountedOnceUnderItsName() {
        namespace.answer(call -> {
            if ((Long) call.arguments().get(1) == 2) {
                throw new NamespaceException(Reason.NOT_FOUND, "no inode 2");
            }
            return Samples.file((Long) call.arguments().get(1));
        });
        try (Served served = new Served(namespace)) {
            for (boolean pipelined : new boolean[]{true, false}) {
                NamespaceClient client = served.client(pipelined);
                client.getAttr(MOUNT, ROOT, 0);
                client.getAttr(MOUNT, ROOT, 0);
                assertThrows(NamespaceException.class, () -> client.getAttr(MOUNT, 2, 0));
            }
            Gate.await("the counters", () -> stats(served).succeeded() == 4);
            RpcStats stats = stats(served);
            assertEquals(0, stats.inFlight());
            assertEquals(2L, stats.failures().get(Reason.NOT_FOUND));
            assertEquals(1, stats.failures().size());
            assertEquals(6, stats.latency().count());
            assertTrue(stats.latency().quantileNanos(0.5) > 0);
            assertEquals(2, served.server.metrics().connections());
            assertEquals(Rpc.ALL.size(), served.server.metrics().rpcs().size());
        }
    }

    private static RpcStats stats(Served served) {
        return served.server.metrics().rpcs().stream().filter(s -> s.rpc().equals("GetAttr")).findFirst()
                .orElseThrow();
    }
}
