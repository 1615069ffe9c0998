package io.nokv.cluster.member;

import io.nokv.base.port.Scheduler;
import io.nokv.control.rpc.Parallel;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The port to the other nodes of a cluster, by their addresses. Thread-safe. */
public interface Peers extends AutoCloseable {
    /** The usual timeout of {@link #status}. */
    long STATUS_MILLIS = 3_000;

    /** Returns the status of the node at {@code address}, whatever its cluster is, or null if it does not respond in time. */
    @Nullable
    NodeStatus status(String address, long timeoutMillis);

    /**
     * Requests the admission of a node. The node at {@code address} forwards the request to its coordinator.
     *
     * @param wantedId the id that the node has or is configured with; 0 for any
     * @param isSpare whether a new member only votes once it replaces a lost one
     */
    JoinResult join(String address, NodeIdentity node, long wantedId, boolean isSpare);

    /** Fails all calls in flight to {@code address}. The next call opens a new connection. Does not wait. */
    void disconnect(String address);

    /** Does the same for forwarded namespace calls only. */
    void disconnectForwarded(String address);

    @Override
    void close();

    /** Requests the status of several nodes concurrently. The result omits those that do not respond. */
    default <K extends Comparable<K>> SortedMap<K, NodeStatus> statusOfAll(Map<K, String> addresses,
            long timeoutMillis, Scheduler scheduler) {
        SortedMap<K, String> sorted = new TreeMap<>(addresses);
        Iterator<Optional<NodeStatus>> responses = Parallel.map(scheduler, List.copyOf(sorted.values()),
                address -> Optional.ofNullable(status(address, timeoutMillis))).iterator();
        SortedMap<K, NodeStatus> all = new TreeMap<>();
        sorted.keySet().forEach(key -> responses.next().ifPresent(status -> all.put(key, status)));
        return all;
    }
}
