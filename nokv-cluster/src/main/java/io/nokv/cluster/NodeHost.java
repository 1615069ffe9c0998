package io.nokv.cluster;

import io.nokv.control.node.ControlNode;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The port of a {@link NodeRuntime} to its process and to the namespace above it. Thread-safe. */
public interface NodeHost {
    /** Describes the machine for the coordinator. Does not wait. */
    ControlNode.Machine machine(boolean isWritable);

    /**
     * Starts to open the namespace in the background, and returns the action that closes it. Called once, when the node takes part.
     *
     * @param catchUp waits until the node's replicas have every acknowledged commit, and returns a version up to which they have
     */
    AutoCloseable openNamespace(LongSupplier catchUp);

    /** Does not wait. */
    boolean isNamespaceOpen();

    /** Notifies the host that this node leads the root region, for as long as {@code leads} returns true. Must not wait. */
    void leadsRoot(BooleanSupplier leads);

    /** Notifies the host that the node has become isolated, so that it can disconnect its clients. */
    void isolated();

    /** Notifies the host, at most once, that the node can no longer take part. The host must then close it. Must not wait. */
    void ended(String reason);
}
