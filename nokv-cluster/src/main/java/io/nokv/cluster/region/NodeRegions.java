package io.nokv.cluster.region;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Clock;
import io.nokv.control.node.ControlNode;
import io.nokv.control.node.GatewayLeases;
import io.nokv.control.node.RootFollower;
import io.nokv.control.regions.RegionMap;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import io.nokv.control.schedule.Scheduling;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.leader.Leaderships;
import io.nokv.kv.leader.LedRegion;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** The regions as one node knows them: from its own replicas, and from the root's events. Thread-safe; no method waits. */
public final class NodeRegions implements ApplyObserver {
    /** The root: the region that a cluster begins with. */
    public static final long FIRST = RootRows.REGION;
    private static final long STALE_NANOS_PER_REPLICA = 200_000;

    private final KvNode kv;
    private final ControlNode control;
    private final RootFollower follower;
    private final Clock clock;
    private final LongFunction<String> addressOf;
    private final GatewayLeases gateways;
    private volatile RaftStore store;
    private volatile ReplicaLayout layout = ReplicaLayout.NONE;
    private volatile long layoutNanos;

    /** @param addressOf where the other nodes are, by id */
    public NodeRegions(KvNode kv, ControlNode control, RootFollower follower, LongFunction<String> addressOf,
            GatewayLeases gateways, Clock clock) {
        this.gateways = gateways;
        this.kv = kv;
        this.control = control;
        this.follower = follower;
        this.clock = clock;
        this.addressOf = addressOf;
    }

    /** Begins to work: {@code opened} is open, and has had this for its observer. */
    public void start(RaftStore opened) {
        store = opened;
        kv.start(opened);
    }

    @Override
    public void changed(RegionDescriptor region) {
        kv.changed(region);
        control.regionsChanged();
    }

    @Override
    public void replaced(RegionDescriptor region, long index) {
        changed(region);
    }

    @Override
    public void leads(RegionDescriptor region, long term, boolean now) {
        changed(region);
        kv.leads(region, term, now);
    }

    @Override
    public void gone(RegionDescriptor region) {
        kv.gone(region);
    }

    public GatewayLeases gateways() {
        return gateways;
    }

    public KvNode kv() {
        return kv;
    }

    public Leaderships leaderships() {
        return kv.leaderships();
    }

    public ControlNode control() {
        return control;
    }

    private List<RegionStatus> replicas() {
        return store == null ? List.of() : store.regions();
    }

    /** Returns the regions of which this node has a replica, in key order. */
    public List<RegionDescriptor> all() {
        return layout().all();
    }

    public ReplicaLayout layout() {
        RaftStore hosted = store;
        ReplicaLayout cached = layout;
        if (hosted != null && cached.revision() != hosted.revision()) {
            cached = ReplicaLayout.of(hosted);
            layout = cached;
            layoutNanos = clock.monotonicNanos();
        }
        return cached;
    }

    /** Like {@link #layout}, for frequent checks. The result may be outdated by one second per 5,000 replicas, which bounds the cost of rebuilding it. */
    public ReplicaLayout recentLayout() {
        ReplicaLayout cached = layout;
        return clock.monotonicNanos() - layoutNanos < cached.all().size() * STALE_NANOS_PER_REPLICA ? cached : layout();
    }

    /** Returns one region for each node that leads some, by the root's events; none before the first heartbeat is answered. */
    public Map<Long, Long> regionByLeader() {
        return follower.regionByLeader();
    }

    /** Returns all regions in key order. A replica on this node has the last word on the leader. */
    public List<Route> routes() {
        RegionMap map = new RegionMap();
        for (Route route : follower.routes()) {
            map.put(route.region(), _ -> {});
            map.setLeader(route.region().id(), route.leader(), route.term());
        }
        for (RegionStatus status : replicas()) {
            if (status.region() != null && map.put(status.region(), _ -> {})) {
                map.setLeader(status.regionId(), LeaderWatch.leaderOf(store, status), status.term());
            }
        }
        return map.all();
    }

    /** Null when this node does not lead it. */
    public LedRegion ledStore(long id) {
        return kv.led(id);
    }

    /** Returns the replication factor as of the last heartbeat; 0 if every node holds every region, or the factor is not known yet. */
    public int replicationFactor() {
        Scheduling scheduling = control.scheduling();
        return scheduling == null ? Scheduling.EVERY_NODE : scheduling.replicas();
    }

    /** Returns this node's replica of the root, or null if it has none with data. */
    public RegionStatus rootReplica() {
        RegionStatus status = store == null ? null : store.status(FIRST);
        return status == null || status.region() == null ? null : status;
    }

    /** Returns the cached route of the root, or null. */
    public Route rootRoute() {
        return kv.router().routes().get(Bytes.EMPTY);
    }

    /** Returns the leader of the root, or 0 if it is unknown or silent. */
    public long rootLeader() {
        RegionStatus replica = rootReplica();
        long leader = replica == null ? 0 : LeaderWatch.leaderOf(store, replica);
        return leader != 0 || (replica != null && replicationFactor() == Scheduling.EVERY_NODE)
                ? leader
                : control.coordinatorNode();
    }

    /** Returns where the root's leader is reached; null if that is this node, or unknown. */
    public String rootLeaderAddress() {
        long leader = rootLeader();
        return leader == 0 || leader == store.storeId() ? null : addressOf.apply(leader);
    }

    public boolean isCutOffFromRoot() {
        return !kv.leadsRoot() && rootLeaderAddress() == null;
    }

    /** As {@link RaftStore#silentNanos}. */
    public long silentNanos(long node) {
        return store == null ? -1 : store.silentNanos(node);
    }
}
