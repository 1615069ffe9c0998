package io.nokv.server.cluster;

import io.nokv.base.error.NodeIsolated;
import io.nokv.base.port.Scheduler;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import io.nokv.server.standalone.ClientServers;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node can serve clients. It is <i>ready</i> while it can reach the leader of every region. It is <i>isolated</i> once it has been
 * cut off from the cluster for longer than an election takes; requests then fail at once, so that clients move to another node. Thread-safe.
 */
final class NodeHealth implements AutoCloseable {
    static final String ISOLATED = NodeIsolated.MESSAGE;

    private static final System.Logger LOG = System.getLogger(NodeHealth.class.getName());
    private static final long CHECK_NANOS = 100_000_000L;

    /** Isolation starts after this long without a leader and without a majority. */
    private static final long MINORITY_NANOS = 2_000_000_000L;
    /** The same when only the leader is out of reach. Other members report a dead leader until their election timeout. */
    private static final long LEADER_LINK_NANOS = 4_000_000_000L;
    /** The same for a node that has just started and whose peers respond. */
    private static final long START_NANOS = 10_000_000_000L;

    private record Joined(RaftStore store, PeerMonitor peers) {}

    private final Membership membership;
    private final NodeRegions regions;
    private final Scheduler scheduler;
    private final List<ClientServers> guarded = new CopyOnWriteArrayList<>();
    /** Null until the node takes part in Raft. */
    private volatile @Nullable Joined joined;
    private volatile boolean isolated;
    private volatile boolean closed;
    /** These three belong to the checking task. It counts checks, so a pause of this process isolates nothing. */
    private long cutOffNanos;
    private long lastLimitNanos;
    private boolean hadLeader;

    NodeHealth(Membership membership, NodeRegions regions, Scheduler scheduler) {
        this.membership = membership;
        this.regions = regions;
        this.scheduler = scheduler;
    }

    /** Returns the error that SQL clients get from an isolated node. Drivers respond to its SQLSTATE by trying their next host. */
    static SqlFailure isolatedFailure() {
        return SqlState.CANNOT_CONNECT_NOW.failure(ISOLATED + "; connect to another node");
    }

    /** Makes {@code servers} disconnect and reject PostgreSQL clients while this node is isolated, and returns it. */
    ClientServers guard(ClientServers servers) {
        servers.rejectPostgresLogins(() -> isIsolated() ? isolatedFailure() : null);
        guarded.add(servers);
        return servers;
    }

    /** Starts the periodic check. */
    void start() {
        scheduler.execute("node-health", () -> {
            while (!closed) {
                check();
                scheduler.pause(CHECK_NANOS);
            }
        });
    }

    /** Notifies this that the node takes part in Raft from now on. */
    void joined(RaftStore store, PeerMonitor peers) {
        joined = new Joined(store, peers);
    }

    /** Returns whether requests are to fail at once instead of waiting for a leader. Does not block. */
    boolean isIsolated() {
        Joined now = joined;
        return isolated && (now == null || !reachesLeader(now, NodeRegions.FIRST));
    }

    /** Returns why the node cannot serve clients, or null if it can. Does not block. */
    @Nullable
    String reasonNotReady() {
        Joined now = joined;
        if (now == null || !isServed(now, NodeRegions.FIRST)) {
            return "no node leads";
        }
        if (regions.namespace().executor().ifOpen() == null) {
            return "the namespace is not open yet";
        }
        List<RegionDescriptor> all = regions.all();
        for (RegionDescriptor region : all) {
            if (!isServed(now, region.id())) {
                return "no node that this one can reach leads region " + region.id();
            }
        }
        return RegionMap.isWhole(all) ? null : "this node has no replica of some mounts yet";
    }

    /** Returns why the replicas of this node do not count towards a majority, or an empty string if they do. */
    static String replicaProblem(RaftStore store) {
        for (RegionStatus region : store.regions()) {
            if (region.lacksEntries()) {
                return "catches up after losing acknowledged entries";
            }
            if (region.state() == RegionStatus.State.STOPPED) {
                return "its replica of region " + region.regionId() + " has stopped";
            }
        }
        return "";
    }

    private boolean isServed(Joined now, long region) {
        RegionStatus status = now.store.status(region);
        return status != null && reachesLeader(now, region) && (!status.isLeader() || regions.ledStore(region) != null);
    }

    private boolean reachesLeader(Joined now, long region) {
        long leader = LeaderWatch.leaderOf(now.store, now.store.status(region));
        return leader == now.store.storeId()
                ? isMajority(now, now.peers::responds)
                : leader != 0 && now.peers.responds(leader);
    }

    /** Returns whether this node and the voters that are {@code reachable} form a majority. */
    private boolean isMajority(Joined now, LongPredicate reachable) {
        RegionStatus first = now.store.status(NodeRegions.FIRST);
        Collection<Long> voters = first == null || first.region() == null
                ? membership.addresses().keySet()
                : first.region().peers().stream().filter(peer -> peer.role() != Peer.Role.LEARNER).map(Peer::storeId)
                        .toList();
        return voters.stream().filter(id -> id == now.store.storeId() || reachable.test(id)).count() > voters.size()
                / 2;
    }

    private void check() {
        Joined now = joined;
        long limitNanos = membership.foundersRespond() ? START_NANOS : MINORITY_NANOS;
        if (now != null) {
            now.peers.pollNewMembers();
            limitNanos = limitNanos(now);
        }
        // A majority that has just become reachable gets its full time to elect a leader.
        cutOffNanos = limitNanos == Long.MAX_VALUE || limitNanos > lastLimitNanos ? 0 : cutOffNanos + CHECK_NANOS;
        lastLimitNanos = limitNanos;
        boolean before = isolated;
        isolated = cutOffNanos >= limitNanos;
        if (isolated && !before && !closed) {
            LOG.log(System.Logger.Level.WARNING, ISOLATED + "; it rejects requests until it can");
            guarded.forEach(servers -> servers.disconnectPostgresClients(isolatedFailure()));
        } else if (before && !isolated) {
            LOG.log(System.Logger.Level.INFO, "this node reaches its cluster again");
        }
    }

    /** Returns how long the present state may last before the node is isolated; {@link Long#MAX_VALUE} if there is no limit. */
    private long limitNanos(Joined now) {
        if (reachesLeader(now, NodeRegions.FIRST)) {
            hadLeader = true;
            return Long.MAX_VALUE;
        }
        if (!hadLeader) {
            return isMajority(now, now.peers::responds) ? START_NANOS : MINORITY_NANOS;
        }
        if (!isMajority(now, id -> now.peers.responds(id) && now.peers.isHeard(id))) {
            return MINORITY_NANOS;
        }
        return now.peers.anyKnowsLeader() ? LEADER_LINK_NANOS : Long.MAX_VALUE;
    }

    @Override
    public void close() {
        closed = true;
        Joined now = joined;
        if (now != null) {
            now.peers.close();
        }
    }
}
