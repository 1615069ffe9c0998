package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nokv.base.release.ProductRelease;
import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesRequest;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesResponse;
import io.nokv.proto.fsmeta.v1.ListMountsRequest;
import io.nokv.proto.fsmeta.v1.ListMountsResponse;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's check of the server's release, against a server that announces the capabilities of a chosen release. */
@Tag(Tier.SYSTEM)
final class ReleaseCheckTest {
    private static final Set<Capability> OF_0_8_0 = EnumSet.range(Capability.PATH_CALLS, Capability.RECORDED_SCANS);
    private static final Set<Capability> OF_0_9_0 = EnumSet.range(Capability.PATH_CALLS, Capability.LABEL_EVENTS);

    /** The method and the stated release of each call. */
    private final List<String> calls = new CopyOnWriteArrayList<>();
    /** The errors of the next checks. */
    private final Queue<Status> failures = new ArrayDeque<>();
    private volatile Set<Capability> announced = OF_0_9_0;
    private Server server;

    private final class Service extends FSMetadataGrpc.FSMetadataImplBase implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
                ServerCallHandler<Q, R> next) {
            calls.add(call.getMethodDescriptor().getBareMethodName() + " "
                    + headers.get(Metadata.Key.of(ProductRelease.HEADER, Metadata.ASCII_STRING_MARSHALLER)));
            return next.startCall(call, headers);
        }

        @Override
        public void getCapabilities(GetCapabilitiesRequest request, StreamObserver<GetCapabilitiesResponse> out) {
            if (!failures.isEmpty()) {
                out.onError(failures.remove().asException());
                return;
            }
            out.onNext(GetCapabilitiesResponse.newBuilder()
                    .addAllNames(announced.stream().map(Capability::name).toList()).build());
            out.onCompleted();
        }

        @Override
        public void listMounts(ListMountsRequest request, StreamObserver<ListMountsResponse> out) {
            out.onNext(ListMountsResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    @BeforeEach
    void start() throws IOException {
        Service service = new Service();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service).intercept(service).build().start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.shutdownNow().awaitTermination();
    }

    private NamespaceClient connect(boolean pipelined) {
        return NamespaceClient.connect(Served.options(server.getPort(), pipelined));
    }

    private void assertCalls(String... methods) {
        assertEquals(List.of(methods).stream().map(method -> method + " " + ProductRelease.CURRENT).toList(), calls);
    }

    private static void assertTooOld(NamespaceClient client) {
        NamespaceException e = assertThrows(NamespaceException.class, () -> client.registerMount("m"));
        assertEquals(Reason.UNSUPPORTED, e.reason());
        assertTrue(e.getMessage().contains("needs NoKV 0.9.0 or later"), e.getMessage());
    }

    @Test
    void aClientChecksOnce() {
        try (NamespaceClient client = connect(false)) {
            client.mounts();
            client.mounts();
        }
        assertCalls("GetCapabilities", "ListMounts", "ListMounts");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noChangeReachesAnOlderServer(boolean pipelined) {
        announced = OF_0_8_0;
        failures.add(Status.UNIMPLEMENTED);
        try (NamespaceClient client = connect(pipelined)) {
            assertTooOld(client);
            assertTooOld(client);
        }
        assertCalls("GetCapabilities", "GetCapabilities");
    }

    @Test
    void aLostCheckIsRetriedAndAnUpgradedServerIsAccepted() {
        announced = OF_0_8_0;
        try (NamespaceClient client = connect(false)) {
            assertTooOld(client);
            announced = OF_0_9_0;
            failures.add(Status.UNAVAILABLE);
            assertEquals(List.of(), client.mounts());
        }
        assertCalls("GetCapabilities", "GetCapabilities", "GetCapabilities", "ListMounts");
    }

    @Test
    void theServerAnnouncesTheNamesThatThePreviousReleaseReads() {
        try (Served served = new Served(new RecordingNamespace())) {
            assertTrue(served.client(true).capabilities().containsAll(OF_0_9_0));
            assertEquals(34, OF_0_9_0.size());
        }
    }
}
