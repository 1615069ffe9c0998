package io.nokv.cluster;

import io.nokv.cluster.member.Peers;
import io.nokv.control.rpc.NodeCalls;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;

/** The port of a {@link NodeRuntime} to the transports between nodes. Thread-safe. */
public interface NodeNetwork {
    /** Returns the calls with which nodes find and check each other. */
    Peers peers();

    /** Returns the transport of the store's and the control plane's calls. */
    NodeCalls calls();

    /** Starts to accept calls as the node {@code id}. It is called again, before {@link #startRaft}, if the cluster assigns another id. */
    void listen(long id);

    /** Recovers the node's replicas and takes part in their Raft groups. Called at most once. */
    RaftStore startRaft(ApplyObserver observer);

    /** Drops the Raft connections to a node, so that the next message opens new ones. */
    void reconnectRaft(long id);

    /** Stops the replicas. It is also called after {@link #startRaft} has failed. */
    void stopRaft();
}
