package io.nokv.server.supervisor;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nokv.proto.fsmeta.v1.DiscoveryGrpc;
import io.nokv.proto.fsmeta.v1.Fingerprint;
import io.nokv.proto.fsmeta.v1.GetFingerprintRequest;
import io.nokv.proto.fsmeta.v1.GetPortsRequest;
import io.nokv.proto.fsmeta.v1.ServerPorts;
import io.nokv.server.database.ServerFile;
import java.util.function.Supplier;

/** The service {@code Discovery}, and the check that a call for the server of a certain data directory has reached that server. Thread-safe. */
final class DiscoveryService extends DiscoveryGrpc.DiscoveryImplBase implements ServerInterceptor {
    private static final Metadata.Key<String> DIRECTORY = Metadata.Key.of(ServerFile.HEADER,
            Metadata.ASCII_STRING_MARSHALLER);

    private final String directoryId;
    private final Supplier<String> httpAddress;
    private final Supplier<String> clusterAddress;
    private final DatabaseFingerprint fingerprint;
    private volatile ClientAddresses clients = ClientAddresses.NONE;

    DiscoveryService(String directoryId, Supplier<String> httpAddress, Supplier<String> clusterAddress,
            DatabaseFingerprint fingerprint) {
        this.fingerprint = fingerprint;
        this.directoryId = directoryId;
        this.httpAddress = httpAddress;
        this.clusterAddress = clusterAddress;
    }

    void announce(ClientAddresses addresses) {
        clients = addresses;
    }

    @Override
    public void getPorts(GetPortsRequest request, StreamObserver<ServerPorts> response) {
        ClientAddresses open = clients;
        if (open.equals(ClientAddresses.NONE)) {
            response.onError(Status.UNAVAILABLE.withDescription("the server is starting").asException());
            return;
        }
        response.onNext(ServerPorts.newBuilder().setGrpc(ClientAddresses.port(open.grpc()))
                .setJdbc(ClientAddresses.port(open.jdbc()))
                .setPostgres(ClientAddresses.port(open.postgres())).setHttp(ClientAddresses.port(httpAddress.get()))
                .setCluster(ClientAddresses.port(clusterAddress.get())).build());
        response.onCompleted();
    }

    @Override
    public void getFingerprint(GetFingerprintRequest request, StreamObserver<Fingerprint> response) {
        var _ = fingerprint.get().whenComplete((found, failure) -> {
            if (failure == null) {
                response.onNext(found);
                response.onCompleted();
            } else {
                response.onError(Status.ABORTED.withDescription("cannot read the database").asException());
            }
        });
    }

    /** Rejects a call as unavailable, so that a long-running client waits for its own server to return to the port. */
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        String expected = headers.get(DIRECTORY);
        if (expected == null || expected.equals(directoryId)) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAVAILABLE.withDescription("the server on this port has another database"), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
