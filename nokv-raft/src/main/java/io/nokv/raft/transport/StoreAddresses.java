package io.nokv.raft.transport;

/**
 * Where the stores of the cluster are. Asked anew for every attempt to connect, so a store that moved is found at the next
 * one. Thread-safe; never waits.
 */
@FunctionalInterface
public interface StoreAddresses {
    /** {@code host:port} (an IPv6 address in brackets), or null when nobody knows. */
    String addressOf(long store);

    /**
     * The id of the cluster where it is only learned while the store runs; empty as long as it is not known, and then every caller is accepted. Null:
     * what {@link GrpcNetOptions} say.
     */
    default String clusterId() {
        return null;
    }

    /** Returns the version of the protocol that the layers above Raft speak. Stores exchange it in their handshake. */
    default int nodeProtocol() {
        return 0;
    }

    /** Returns the lowest {@link #nodeProtocol} of a store with which this one opens or accepts a connection. */
    default int requiredNodeProtocol() {
        return 0;
    }
}
