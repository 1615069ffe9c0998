package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.testing.Tier;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class HealthReporterTest {
    @Test
    void checkAndWatchFollowReadiness() {
        AtomicBoolean ready = new AtomicBoolean();
        RecordingNamespace namespace = new RecordingNamespace();
        FsmetaGrpcServer server = FsmetaGrpcServer.start(_ -> namespace, _ -> Admission.ALL, Authenticator.NONE,
                GrpcServerOptions.defaults().toBuilder().port(0).build(), InsecureServerCredentials.create(),
                SlowCalls.NONE, ready::get, ServerMemory.unlimited(), null, _ -> {}, _ -> null);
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
