package io.nokv.fsmeta.client;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves a client with several servers away from one that accepts connections and cannot serve, such as a node that is cut off from its cluster.
 * Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the callbacks or for a socket to close.
final class ServerFailover {
    private static final long CHECK_MILLIS = 1_000;

    private final int servers;
    private final Set<NioSocketChannel> sockets = ConcurrentHashMap.newKeySet();
    private volatile @Nullable SocketAddress abandoned;
    /** The health check in flight. Guarded by this. */
    private @Nullable CompletableFuture<Boolean> check;

    /** @param servers the number of servers that the client knows */
    ServerFailover(int servers) {
        this.servers = servers;
    }

    int servers() {
        return servers;
    }

    /** Returns the address that the client left last, or null. It tries the servers after that one first. */
    @Nullable
    SocketAddress abandoned() {
        return abandoned;
    }

    /** Creates a socket for the client's channel. */
    NioSocketChannel newSocket() {
        NioSocketChannel socket = new NioSocketChannel();
        sockets.add(socket);
        socket.closeFuture().addListener(closed -> sockets.remove(socket));
        return socket;
    }

    /** Checks the health of the connected server, and leaves it if it does not serve. {@code then} receives whether the client has left. */
    void leaveIfNotServing(ManagedChannel channel, Consumer<Boolean> then) {
        CompletableFuture<Boolean> shared;
        boolean isNew;
        synchronized (this) {
            CompletableFuture<Boolean> last = check;
            if (last == null || last.isDone()) {
                shared = new CompletableFuture<>();
                check = shared;
                isNew = true;
            } else {
                shared = last;
                isNew = false;
            }
        }
        shared.thenAccept(then);
        if (!isNew) {
            return;
        }
        HealthGrpc.newStub(channel).withDeadlineAfter(CHECK_MILLIS, TimeUnit.MILLISECONDS).check(
                HealthCheckRequest.newBuilder().setService(FSMetadataGrpc.SERVICE_NAME).build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(HealthCheckResponse response) {
                        if (response.getStatus() == HealthCheckResponse.ServingStatus.NOT_SERVING) {
                            leave(channel);
                            shared.complete(true);
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {
                        shared.complete(false);
                    }

                    @Override
                    public void onCompleted() {
                        shared.complete(false);
                    }
                });
    }

    /** Closes the socket, so that calls and watches in flight continue as they do after the loss of a server. */
    private void leave(ManagedChannel channel) {
        List<NioSocketChannel> connected = sockets.stream().filter(NioSocketChannel::isActive).toList();
        connected.forEach(socket -> abandoned = socket.remoteAddress());
        channel.enterIdle();
        for (NioSocketChannel socket : connected) {
            // From the head of the pipeline: HTTP/2 would wait for open streams.
            socket.pipeline().firstContext().close();
        }
    }
}
