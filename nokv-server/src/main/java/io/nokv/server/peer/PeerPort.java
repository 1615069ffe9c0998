package io.nokv.server.peer;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.ServerMemory;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.grpc.PassedCalls;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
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
        Namespace namespace = (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, method, arguments) -> serve(method, arguments));
        this.calls = PassedCalls.of(namespace, GrpcServerOptions.defaults(), memory);
        InetSocketAddress address = options.address();
        try {
            this.server = NettyServerBuilder
                    .forAddress(new InetSocketAddress(address.getHostString(), address.getPort()), options.accepting())
                    .directExecutor()
                    .addService(ServerInterceptors.intercept(calls.service(),
                            ServerIdHeader.require(this::id)))
                    .addService(ServerInterceptors.intercept(
                            RowLockCalls.service(() -> Objects.requireNonNull(served).executor.rowLocks()),
                            ServerIdHeader.require(this::id)))
                    .build().start();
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

    private Object serve(Method method, Object[] arguments) {
        Served now = Objects.requireNonNull(served);
        try {
            return switch (method.getName()) {
                case "renewSession", "setLock" ->
                    now.access.onBehalf(() -> NamespaceCall.call(now.executor, method, arguments));
                // The caller has changed a user, and waits until this server has read that.
                case "readVersion" -> {
                    now.executor.users().look();
                    yield now.executor.readVersion();
                }
                default -> throw new NamespaceException(Reason.UNSUPPORTED,
                        "the call " + method.getName()
                                + " is not served on this port, which active servers use to reach each other;"
                                + " connect to the port grpc.port of any server");
            };
        } catch (NamespaceException e) {
            // The caller repeats the call at the next leader.
            throw e.reason() == Reason.CLOSED ? new NamespaceException(Reason.OVERLOADED, "the server is stopping") : e;
        }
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
