package io.nokv.cluster.health;

import io.nokv.base.port.Ports;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Peers;
import io.nokv.raft.store.RaftStore;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls every other member, and drops the connections to one that has stopped responding. Calls in flight then fail instead of waiting for TCP, and
 * the next call resolves the member's name again. Thread-safe.
 */
public final class PeerMonitor implements AutoCloseable {
    private static final long TIMEOUT_MILLIS = 1_000;
    private static final long HEARD_NANOS = 900_000_000L;
    /** A member that has been silent this long has missed a heartbeat. */
    private static final long LATE_NANOS = 300_000_000L;
    private static final long POLL_NANOS = 500_000_000L;
    /** The shortest interval for a member whose heartbeats arrive. */
    private static final long HEARD_POLL_NANOS = 3_000_000_000L;
    /** In a cluster with up to this many other members, one without heartbeats is polled every {@link #POLL_NANOS}. */
    private static final int FEW_MEMBERS = 4;
    private static final long MAX_POLL_NANOS = 10_000_000_000L;
    private static final long RETRY_NANOS = 200_000_000L;
    /** Each failed poll counts for at most its timeout, so that a pause of this process disconnects nobody. */
    private static final long DISCONNECT_NANOS = 2_000_000_000L;
    /** The time doubles up to this limit for a member that is alive. A node that is short of CPU would otherwise abandon every handshake. */
    private static final long MAX_DISCONNECT_NANOS = 8 * DISCONNECT_NANOS;

    private final Membership membership;
    private final Peers peers;
    private final RaftStore store;
    private final LongConsumer reconnectRaft;
    private final Ports ports;
    private final LongSupplier rootLeader;
    private final BooleanSupplier reachesCoordinator;
    private final Set<Long> polled = ConcurrentHashMap.newKeySet();
    private final Set<Long> failing = ConcurrentHashMap.newKeySet();
    private final Map<Long, NodeStatus> responses = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public PeerMonitor(Membership membership, Peers peers, RaftStore store, LongConsumer reconnectRaft, Ports ports,
            LongSupplier rootLeader, BooleanSupplier reachesCoordinator) {
        this.reachesCoordinator = reachesCoordinator;
        this.rootLeader = rootLeader;
        this.store = store;
        this.membership = membership;
        this.peers = peers;
        this.reconnectRaft = reconnectRaft;
        this.ports = ports;
    }

    /** Starts to poll the members that are not polled yet. */
    void pollNewMembers() {
        for (long id : membership.addresses().keySet()) {
            if (id != membership.id() && polled.add(id)) {
                ports.scheduler().execute("peer-monitor", () -> poll(id));
            }
        }
    }

    /** Returns false if the last poll of a member failed or reached another cluster. */
    boolean responds(long id) {
        return !failing.contains(id);
    }

    /** Returns whether the heartbeats of a member arrive. */
    boolean isHeard(long id) {
        long silentNanos = store.silentNanos(id);
        return silentNanos >= 0 && silentNanos < HEARD_NANOS;
    }

    private boolean wasHeardSince(long id, long nanos) {
        long silentNanos = store.silentNanos(id);
        return silentNanos >= 0 && silentNanos < ports.clock().monotonicNanos() - nanos;
    }

    /** Returns whether a member that responds knows a leader. */
    boolean anyKnowsLeader() {
        return responses.values().stream().anyMatch(node -> node.leaderId() != 0);
    }

    private void poll(long id) {
        long silentNanos = 0;
        boolean disconnected = false;
        long disconnectNanos = DISCONNECT_NANOS;
        long disconnectedAt = 0;
        try {
            for (String address = addressOf(id); address != null; address = addressOf(id)) {
                long begun = ports.clock().monotonicNanos();
                NodeStatus node = peers.status(address, TIMEOUT_MILLIS);
                if (node == null && isHeard(id)) {
                    // Its heartbeats arrive, so it is more likely overloaded than cut off.
                    node = peers.status(address, 2 * TIMEOUT_MILLIS);
                }
                if (node != null && membership.fence().accepts(address, node) && node.id() == id) {
                    if (disconnected) {
                        // A connection that was opened during the outage may still be backing off.
                        peers.disconnectForwarded(address);
                        disconnected = false;
                    }
                    responses.put(id, node);
                    failing.remove(id);
                    silentNanos = 0;
                    disconnectNanos = DISCONNECT_NANOS;
                    awaitNextPoll(id);
                    continue;
                }
                responses.remove(id);
                failing.add(id);
                long tookNanos = ports.clock().monotonicNanos() - begun;
                if (tookNanos < RETRY_NANOS) {
                    ports.scheduler().pause(RETRY_NANOS);
                }
                silentNanos += Math.clamp(tookNanos, RETRY_NANOS, TIMEOUT_MILLIS * 1_000_000L);
                if (silentNanos >= disconnectNanos && !closed) {
                    boolean isSlow = disconnected && node == null && wasHeardSince(id, disconnectedAt);
                    silentNanos = 0;
                    disconnected = true;
                    disconnectedAt = ports.clock().monotonicNanos();
                    disconnectNanos = isSlow ? Math.min(2 * disconnectNanos, MAX_DISCONNECT_NANOS) : DISCONNECT_NANOS;
                    peers.disconnect(address);
                    if (!isSlow) {
                        reconnectRaft.accept(id);
                    }
                }
            }
        } finally {
            responses.remove(id);
            failing.remove(id);
            polled.remove(id);
        }
    }

    /**
     * Waits after a successful poll. The interval is longer while heartbeats show that the member is alive. In a larger cluster, it grows with the number
     * of members, so that the cost of polling does not. It stays short while the coordinator does not respond, and once a member's heartbeats stop.
     */
    private void awaitNextPoll(long id) {
        boolean wasHeard = isHeard(id);
        long intervalNanos = Math.max(wasHeard ? HEARD_POLL_NANOS : POLL_NANOS,
                polled.size() <= FEW_MEMBERS ? 0 : Math.min(MAX_POLL_NANOS, POLL_NANOS * polled.size()));
        long waitedNanos = 0;
        do {
            ports.scheduler().pause(POLL_NANOS);
            waitedNanos += POLL_NANOS;
        } while (waitedNanos < intervalNanos && !closed && !isUrgent(id)
                && (!wasHeard || store.silentNanos(id) < LATE_NANOS));
    }

    private boolean isUrgent(long id) {
        long leader = rootLeader.getAsLong();
        return leader == 0 || failing.contains(leader)
                || (leader == id && !(isHeard(id) && reachesCoordinator.getAsBoolean()));
    }

    /** Returns null when the member is no longer to be polled. */
    private @Nullable String addressOf(long id) {
        return !closed && membership.addresses().containsKey(id) ? membership.addressOf(id) : null;
    }

    @Override
    public void close() {
        closed = true;
    }
}
