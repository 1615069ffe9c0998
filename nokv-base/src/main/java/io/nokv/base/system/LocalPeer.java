package io.nokv.base.system;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The uid of the account at the other end of one TCP connection. It asks the kernel when the uid is first needed. Thread-safe. */
public final class LocalPeer implements LongSupplier {
    /** The uid of a peer that is not on loopback, has closed its socket, or cannot be identified on this system. */
    public static final long UNKNOWN = -1;

    private final @Nullable SocketAddress local;
    private final @Nullable SocketAddress remote;
    private volatile long uid = UNKNOWN;

    public LocalPeer(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        this.local = local;
        this.remote = remote;
    }

    @Override
    public long getAsLong() {
        if (uid == UNKNOWN && local instanceof InetSocketAddress server && remote instanceof InetSocketAddress client
                && client.getAddress().isLoopbackAddress()) {
            long found = SocketOwners.find(client, server);
            if (found != UNKNOWN) {
                uid = found;
            }
        }
        return uid;
    }
}
