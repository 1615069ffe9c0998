package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.nokv.base.memory.ServerMemory;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class HealthReporterTest {
    private static FsmetaGrpcServer start(RecordingNamespace namespace, AtomicBoolean ready) {
        return FsmetaGrpcServer.start(_ -> namespace, _ -> Admission.ALL, Authenticator.NONE,
                GrpcServerOptions.defaults().toBuilder().port(0).build(), InsecureServerCredentials.create(),
                SlowCalls.NONE, ready::get, ServerMemory.unlimited(), null, _ -> {}, _ -> null);
    }

    /** A node that is cut off cannot tell whether its leader has received a forwarded change. */
    @Test
    void aChangeWithAnUnknownOutcomeLeavesAServerThatIsNotReady() {
        AtomicBoolean hasFailed = new AtomicBoolean();
        List<FsmetaGrpcServer> servers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            AtomicBoolean ready = new AtomicBoolean(true);
            RecordingNamespace namespace = new RecordingNamespace();
            namespace.answer(_ -> {
                if (!hasFailed.getAndSet(true) || !ready.get()) {
                    ready.set(false);
                    throw new NamespaceException(Reason.UNKNOWN_OUTCOME, "the leader did not respond");
                }
                assertTrue(CallContext.current().isRetry());
                return List.of();
            });
            servers.add(start(namespace, ready));
        }
        try (NamespaceClient client = NamespaceClient.connect(
                "127.0.0.1:" + servers.getFirst().port() + ",127.0.0.1:" + servers.getLast().port(), 1)) {
            assertEquals(List.of(), client
                    .transact(List.of(new Mutation.Unlink("default", Namespace.ROOT_INODE, FileName.of("f"))), null));
        } finally {
            servers.forEach(server -> server.close(Duration.ZERO));
        }
    }

    @Test
    void checkAndWatchFollowReadiness() {
        AtomicBoolean ready = new AtomicBoolean();
        RecordingNamespace namespace = new RecordingNamespace();
        FsmetaGrpcServer server = start(namespace, ready);
        ManagedChannel channel = Grpc
                .newChannelBuilderForAddress("127.0.0.1", server.port(), InsecureChannelCredentials.create()).build();
        try {
            HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            for (boolean value : List.of(false, true, false)) {
                ready.set(value);
                for (String service : List.of("", FSMetadataGrpc.SERVICE_NAME)) {
                    assertEquals(value ? ServingStatus.SERVING : ServingStatus.NOT_SERVING,
                            health.check(HealthCheckRequest.newBuilder().setService(service).build()).getStatus());
                }
            }
            Iterator<HealthCheckResponse> changes = health.watch(HealthCheckRequest.getDefaultInstance());
            assertEquals(ServingStatus.NOT_SERVING, changes.next().getStatus());
            ready.set(true);
            assertEquals(ServingStatus.SERVING, changes.next().getStatus());
            ready.set(false);
            assertEquals(ServingStatus.NOT_SERVING, changes.next().getStatus());
        } finally {
            channel.shutdownNow();
            server.close(Duration.ZERO);
        }
    }
}
