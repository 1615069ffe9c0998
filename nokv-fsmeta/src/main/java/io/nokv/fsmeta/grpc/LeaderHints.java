package io.nokv.fsmeta.grpc;

import io.nokv.proto.fsmeta.v1.GetRoutesResponse;
import io.nokv.proto.fsmeta.v1.LeaderHint;
import org.jspecify.annotations.Nullable;

/** The source of the hints with which clients of a cluster send their calls to the leaders of regions. Thread-safe. */
public interface LeaderHints {
    /** Returns the service name and the proof that hints have for this node, or null until it has joined a cluster. Does not wait. */
    @Nullable
    LeaderHint self();

    /**
     * Returns the routes of a mount that the caller has just looked up. May wait.
     *
     * @throws io.nokv.fsmeta.api.NamespaceException UNSUPPORTED while some nodes run an earlier release
     */
    GetRoutesResponse routes(String mount, long inode);

    /** Returns whether a SQL session on a mount would be faster on another store, because that store leads the mount's tables. May wait. */
    default boolean hasRemoteTables(String mount) {
        return false;
    }
}
