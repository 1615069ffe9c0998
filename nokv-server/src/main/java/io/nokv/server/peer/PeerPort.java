package io.nokv.server.peer;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.ServerMemory;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.grpc.PassedCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The port at which an active server takes the calls of the others. It listens before the server joins, so that its address is known. Thread-safe. */
final class PeerPort implements AutoCloseable {
    private record Served(String id, NamespaceExecutor executor, AccessControl access) {}

    private final PeerOptions options;
    private final PassedCalls calls;
    private final Server server;
    private volatile @Nullable Served served;

    /** @throws NokvException IO_ERROR if the address cannot be used */
    PeerPort(PeerOptions options, ServerMemory memory) {
        this.options = options;
        this.calls = PassedCalls.of(ForwardedOperations.served(() -> served().executor, () -> served().access),
                this::reloadUsers, GrpcServerOptions.defaults(), memory);
        InetSocketAddress address = options.address();
        try {
            NettyServerBuilder builder = NettyServerBuilder
                    .forAddress(new InetSocketAddress(address.getHostString(), address.getPort()), options.accepting())
                    .directExecutor()
                    .permitKeepAliveTime(GrpcServerOptions.defaults().minKeepAliveMillis(), TimeUnit.MILLISECONDS)
                    .permitKeepAliveWithoutCalls(true)
                    .addService(ServerInterceptors.intercept(calls.service(),
                            ServerIdHeader.require(this::id)))
                    .addService(ServerInterceptors.intercept(
                            RowLockCalls.service(() -> served().executor.rowLocks()),
                            ServerIdHeader.require(this::id)));
            options.guard().accept(builder);
            this.server = builder.build().start();
        } catch (IOException e) {
            calls.close();
            throw new NokvException(FailureCode.IO_ERROR, "cannot listen for the other active servers on "
                    + address.getHostString() + ":" + address.getPort() + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage() + "; check \"store.peerAddress\"", e);
        }
    }

    private @Nullable String id() {
        Served now = served;
        return now == null ? null : now.id;
    }

    /** Returns HOST:PORT. */
    String address() {
        return options.address().getHostString() + ":" + server.getPort();
    }

    /** Starts to take the calls that name {@code id}. */
    void serve(String id, NamespaceExecutor executor) {
        served = new Served(id, executor, new AccessControl(executor, options.isOpen()));
    }

    /** Returns what is served. No call passes the check of the server's id before {@link #serve}. */
    private Served served() {
        return Objects.requireNonNull(served);
    }

    /** Reads the users again. The caller has changed one, and waits until this server uses the change. */
    private long reloadUsers() {
        NamespaceExecutor executor = served().executor;
        executor.users().look();
        return executor.readVersion();
    }

    @Override
    public void close() {
        server.shutdown();
        calls.close();
        try {
            server.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            server.shutdownNow();
        }
    }
}
