package io.nokv.raft.transport;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerBuilder;
import io.grpc.ServerCredentials;
import java.util.function.Consumer;

/**
 * How the stores of a cluster know each other.
 *
 * @param accepting of connections that others begin
 * @param connecting to others
 * @param guard adds further checks of callers to the server
 */
public record StoreCredentials(ServerCredentials accepting, ChannelCredentials connecting,
        Consumer<ServerBuilder<?>> guard) {
    /** Creates credentials without further checks. */
    public StoreCredentials(ServerCredentials accepting, ChannelCredentials connecting) {
        this(accepting, connecting, _ -> {});
    }

    public StoreCredentials guardedBy(Consumer<ServerBuilder<?>> checks) {
        return new StoreCredentials(accepting, connecting, checks);
    }

    /** Plain text; whoever reaches the port is taken for a store. */
    public static StoreCredentials none() {
        return new StoreCredentials(InsecureServerCredentials.create(), InsecureChannelCredentials.create());
    }
}
