package io.nokv.server.peer;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.nokv.base.system.LocalPeer;
import io.nokv.server.access.LocalAccounts;
import io.nokv.server.config.NokvConfig;
import java.util.function.Consumer;

/** The check of {@link LocalAccounts} on a port for other servers. Without TLS, such a port has no logins, and gives access to all data. */
public final class NodePortGuard extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<String> REJECTION = Attributes.Key.create("nokv-rejected-account");

    private final LocalAccounts accounts;

    private NodePortGuard(LocalAccounts accounts) {
        this.accounts = accounts;
    }

    /** Returns the step that guards a port. It does nothing with TLS or {@code insecure}; without both, all servers are on loopback. */
    public static Consumer<ServerBuilder<?>> of(NokvConfig config) {
        if (config.insecure() || config.tls().isOn()) {
            return _ -> {};
        }
        NodePortGuard guard = new NodePortGuard(new LocalAccounts(config));
        return builder -> builder.addTransportFilter(guard).intercept(guard);
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        long uid = new LocalPeer(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)).getAsLong();
        return accounts.admits(uid)
                ? connection
                : connection.toBuilder().set(REJECTION, "without TLS, the port for nodes " + accounts.describe(uid)
                        + "; use the server's account, or set \"users.localGroup\" in nokv.json").build();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        String rejection = call.getAttributes().get(REJECTION);
        if (rejection == null) {
            return next.startCall(call, headers);
        }
        call.close(Status.PERMISSION_DENIED.withDescription(rejection), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
