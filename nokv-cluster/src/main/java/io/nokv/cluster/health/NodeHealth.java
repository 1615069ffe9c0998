package io.nokv.cluster.health;

import io.nokv.base.error.NodeIsolated;
import io.nokv.base.port.Scheduler;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.region.LeaderWatch;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.cluster.region.ReplicaLayout;
import io.nokv.control.regions.Replicas;
import io.nokv.control.route.Route;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node can serve clients. It is <i>ready</i> while it can commit and reach the leader of every region; with a replication factor, regions that no node can use do not count. It is <i>isolated</i> once it has been
 * cut off from the cluster for longer than an election takes; requests then fail at once, so that clients move to another node. Thread-safe.
 */
public final class NodeHealth implements AutoCloseable {
    public static final String ISOLATED = NodeIsolated.MESSAGE;

    /** Starts the problem of a node that cannot commit. */
    public static final String CANNOT_COMMIT = "cannot commit: ";

    private static final System.Logger LOG = System.getLogger(NodeHealth.class.getName());
    private static final long CHECK_NANOS = 100_000_000L;
    private static final int CHECKS_PER_READINESS = 5;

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
    private final BooleanSupplier isNamespaceOpen;
    private final Runnable onIsolated;
    /** Null until the node takes part in Raft. */
    private volatile @Nullable Joined joined;
    private volatile boolean isolated;
    private volatile String lastReasonNotReady = "";
    private volatile boolean closed;
    /** These four belong to the checking task. It counts checks, so a pause of this process isolates nothing. */
    private long cutOffNanos;
    private long lastLimitNanos;
    private boolean hadLeader;
    private long timestampResponses;

    /** @param onIsolated runs each time that the node becomes isolated */
    public NodeHealth(Membership membership, NodeRegions regions, BooleanSupplier isNamespaceOpen, Runnable onIsolated,
            Scheduler scheduler) {
        this.membership = membership;
        this.regions = regions;
        this.isNamespaceOpen = isNamespaceOpen;
        this.onIsolated = onIsolated;
        this.scheduler = scheduler;
    }

    /** Starts the periodic check. */
    public void start() {
        scheduler.execute("node-health", () -> {
            for (long round = 0; !closed; round++) {
                check();
                if (round % CHECKS_PER_READINESS == 0) {
                    lastReasonNotReady = Objects.requireNonNullElse(reasonNotReady(), "");
                }
                scheduler.pause(CHECK_NANOS);
            }
        });
    }

    /** Notifies this that the node takes part in Raft from now on. */
    public void joined(RaftStore store, PeerMonitor peers) {
        joined = new Joined(store, peers);
    }

    /** Returns whether requests are to fail at once instead of waiting for a leader. Does not block. */
    public boolean isIsolated() {
        Joined now = joined;
        return isolated && (now == null || !reaches(now, regions.rootLeader()));
    }

    /** Returns the coordinator if only the link to a node is broken, and otherwise that node. Does not block. */
    public long nextHop(long node) {
        Joined now = joined;
        if (now == null || now.peers.responds(node) || now.peers.isHeard(node)) {
            return node;
        }
        long coordinator = regions.rootLeader();
        return coordinator == 0 || coordinator == now.store.storeId() || !now.peers.responds(coordinator)
                || regions.control().isUnreachable(node) ? node : coordinator;
    }

    /** Returns why the node cannot serve clients, or null if it can. Does not block. */
    public @Nullable String reasonNotReady() {
        Joined now = joined;
        String problem = commitProblem();
        if (problem != null) {
            return problem;
        }
        long coordinator = now == null ? 0 : regions.rootLeader();
        if (now == null || coordinator == 0) {
            return "this node knows no leader";
        }
        if (!isServed(now, NodeRegions.FIRST, coordinator)) {
            return "the leader, node " + coordinator + ", does not serve this node";
        }
        if (!isNamespaceOpen.getAsBoolean()) {
            return "the namespace is not open yet";
        }
        ReplicaLayout own = regions.recentLayout();
        int factor = regions.replicationFactor();
        if (own.isWhole() && (factor == Scheduling.EVERY_NODE || membership.members().present().stream()
                .filter(member -> member.state().votes()).count() <= factor)) {
            return firstUnserved(now, own);
        }
        if (factor == Scheduling.EVERY_NODE && !membership.isGateway()) {
            return "this node has no replica of some mounts yet";
        }
        for (Map.Entry<Long, Long> led : regions.regionByLeader().entrySet()) {
            long leader = led.getKey();
            if (leader != now.store.storeId() && !now.peers.responds(leader) && !regions.control().isSilent(leader)) {
                return unreachable(led.getValue());
            }
        }
        return null;
    }

    /** Returns the problem of a node that cannot commit, or null. Does not block. */
    private @Nullable String commitProblem() {
        String why = regions.kv().commitProblem();
        return why == null ? null : CANNOT_COMMIT + why;
    }

    /** Returns why the replicas of this node do not count towards a majority; empty if they do. Does not block. */
    public String replicaProblem() {
        return Objects.requireNonNullElse(commitProblem(), regions.recentLayout().problem());
    }

    private @Nullable String firstUnserved(Joined now, ReplicaLayout own) {
        // One region stands for all of its leader, unless this node has yet to open some of its own.
        Stream<RegionStatus> checked = regions.kv().activity().size() == own.led()
                ? own.byLeader().values().stream()
                : now.store.regions().stream().filter(status -> status.region() != null);
        return checked.filter(status -> !isServed(now, status.regionId(), LeaderWatch.leaderOf(now.store, status)))
                .findFirst().map(status -> unreachable(status.regionId())).orElse(null);
    }

    private static String unreachable(long region) {
        return "this node cannot reach a leader of region " + region;
    }

    /** Returns the result of {@link #reasonNotReady} from less than a second ago; empty if the node was ready. */
    public String lastReasonNotReady() {
        return lastReasonNotReady;
    }

    private boolean isServed(Joined now, long region, long leader) {
        return reaches(now, leader) && (leader != now.store.storeId() || regions.ledStore(region) != null);
    }

    private boolean reaches(Joined now, long leader) {
        return leader == now.store.storeId()
                ? isMajority(now, now.peers::responds)
                : leader != 0 && now.peers.responds(leader);
    }

    /** Returns whether this node and the voters that are {@code reachable} form a majority. */
    private boolean isMajority(Joined now, LongPredicate reachable) {
        Route root = regions.rootRoute();
        Collection<Long> voters = root == null ? membership.addresses().keySet() : Replicas.voters(root.region());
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
        cutOffNanos = hasNewTimestamps() || limitNanos == Long.MAX_VALUE || limitNanos > lastLimitNanos
                ? 0
                : cutOffNanos + CHECK_NANOS;
        lastLimitNanos = limitNanos;
        boolean before = isolated;
        isolated = cutOffNanos >= limitNanos;
        if (isolated && !before && !closed) {
            LOG.log(System.Logger.Level.WARNING,
                    ISOLATED + "; it rejects requests until it can reach the cluster again");
            onIsolated.run();
        } else if (before && !isolated) {
            LOG.log(System.Logger.Level.INFO, "this node can reach its cluster again");
        }
    }

    /** Returns whether the root's leader has served this node since the last check. Its cluster is then only slow, whatever polls have timed out. */
    private boolean hasNewTimestamps() {
        long before = timestampResponses;
        timestampResponses = regions.kv().stats().timestampRequestsTotal();
        return timestampResponses != before;
    }

    /** Returns how long the present state may last before the node is isolated; {@link Long#MAX_VALUE} if there is no limit. */
    private long limitNanos(Joined now) {
        if (reaches(now, regions.rootLeader())) {
            hadLeader = true;
            return Long.MAX_VALUE;
        }
        if (!hadLeader) {
            return isMajority(now, now.peers::responds) ? START_NANOS : MINORITY_NANOS;
        }
        if (!isMajority(now,
                id -> now.peers.responds(id) && (regions.rootReplica() == null || now.peers.isHeard(id)))) {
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
