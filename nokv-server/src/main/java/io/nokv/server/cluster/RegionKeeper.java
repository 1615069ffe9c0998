package io.nokv.server.cluster;

import io.grpc.StatusRuntimeException;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.members.Member;
import io.nokv.kv.members.MemberList;
import io.nokv.kv.members.Scheduling;
import io.nokv.lsm.Engine;
import io.nokv.proto.cluster.v1.ListOperatorsResponse;
import io.nokv.proto.cluster.v1.OperatorStatus;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.TopologyOutcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Carries out the {@linkplain ClusterView#operators operators} of the regions that this node leads, and remembers the last ones. Members and
 * leadership of the first region are left to {@link io.nokv.kv.members.MemberKeeper}. Thread-safe.
 */
final class RegionKeeper implements AutoCloseable {
    private static final long LOOK_NANOS = 500_000_000L;
    /** Who is silent for so long is not given a leadership. */
    static final long SILENT_NANOS = 2_000_000_000L;
    /** A leadership is not moved before it has lasted for so many looks. */
    private static final int SETTLED = 6;
    /** A node that was silent gets no leadership for balance for so many looks: it is catching up, and may fail again. */
    private static final int RECOVERED = 20;
    private static final int MOST_DONE = 20;
    private static final String PENDING = "pending";
    private static final System.Logger LOG = System.getLogger(RegionKeeper.class.getName());

    private final NodeRegions regions;
    private final RaftStore store;
    private final Engine engine;
    private final Ports ports;
    private final LongPredicate hasSpace;
    private final RangeChanges ranges;
    /** For how many looks this node has led a region. */
    private final Map<Long, Integer> led = new HashMap<>();
    /** By node: for how many more looks it counts as recovering. */
    private final Map<Long, Integer> recovering = new HashMap<>();
    private final Map<Long, RegionLoad> loads = new HashMap<>();
    /** Guarded by this, as the next two. */
    private final Map<Operator, OperatorStatus> due = new LinkedHashMap<>();
    private final Deque<OperatorStatus> done = new ArrayDeque<>();
    private final Map<String, Long> completed = new TreeMap<>();
    private volatile boolean closed;

    private RegionKeeper(NodeRegions regions, RaftStore store, Engine engine, Ports ports, LongPredicate hasSpace,
            RangeChanges ranges) {
        this.regions = regions;
        this.store = store;
        this.engine = engine;
        this.ports = ports;
        this.hasSpace = hasSpace;
        this.ranges = ranges;
    }

    /**
     * @param engine of the node, which has the rows of members
     * @param hasSpace asks another node
     */
    static RegionKeeper start(NodeRegions regions, RaftStore store, Engine engine, Ports ports, LongPredicate hasSpace,
            RangeChanges ranges) {
        RegionKeeper keeper = new RegionKeeper(regions, store, engine, ports, hasSpace, ranges);
        ports.scheduler().execute("region-keeper", keeper::run);
        return keeper;
    }

    private void run() {
        while (!closed) {
            try {
                regions.look();
                look();
            } catch (NokvException | StatusRuntimeException e) {
                // The engine closes, or this node leads no more: the next leader goes on.
                LOG.log(System.Logger.Level.DEBUG, "regions are not looked after now", e);
            }
            ports.scheduler().pause(LOOK_NANOS);
        }
    }

    private void look() {
        Scheduling scheduling = Scheduling.read(engine);
        SortedMap<Long, ClusterView.RegionView> seen = regions(scheduling);
        if (!seen.containsKey(NodeRegions.FIRST)) {
            return;
        }
        MemberList members = MemberList.read(engine);
        Set<Long> eligible = members.byId().values().stream().filter(member -> member.state() == Member.State.ACTIVE)
                .map(Member::id).filter(this::isAlive).collect(Collectors.toSet());
        List<Operator> operators = new ClusterView(store.storeId(), seen, members, eligible, scheduling).operators();
        if (operators.stream().anyMatch(Operator.TransferLeader.class::isInstance)) {
            // A node without space would hand the leadership back at once.
            eligible = eligible.stream().filter(hasSpace::test).collect(Collectors.toSet());
            operators = new ClusterView(store.storeId(), seen, members, eligible, scheduling).operators();
        }
        noteSilences(members);
        show(operators, scheduling);
        for (Operator operator : operators) {
            if (state(operator, scheduling).equals(PENDING) && !awaitsRecovery(operator)
                    && carryOut(operator, seen.get(operator.region()).descriptor().header())) {
                LOG.log(System.Logger.Level.INFO, "operator {0} is done: {1}", operator.id(), operator.what());
                finished(operator);
                // It takes a moment until all nodes see that.
                led.clear();
                loads.remove(operator.region());
            }
        }
    }

    private void noteSilences(MemberList members) {
        recovering.replaceAll((_, looks) -> looks - 1);
        recovering.values().removeIf(looks -> looks == 0);
        members.byId().keySet().stream()
                .filter(id -> id != store.storeId() && store.silentNanos(id) >= SILENT_NANOS)
                .forEach(id -> recovering.put(id, RECOVERED));
    }

    private boolean awaitsRecovery(Operator operator) {
        return operator instanceof Operator.TransferLeader move && Operator.isOptional(move.kind())
                && recovering.containsKey(move.to());
    }

    private SortedMap<Long, ClusterView.RegionView> regions(Scheduling scheduling) {
        List<RegionStatus> all = store.regions().stream().filter(region -> region.region() != null).toList();
        List<Long> mine = all.stream().filter(RegionStatus::isLeader).map(RegionStatus::regionId).toList();
        led.keySet().retainAll(mine);
        loads.keySet().retainAll(mine);
        SortedMap<Long, ClusterView.RegionView> seen = new TreeMap<>();
        for (RegionStatus region : all) {
            long id = region.regionId();
            seen.put(id, region.isLeader()
                    ? new ClusterView.RegionView(region.region(), store.storeId(),
                            led.merge(id, 1, Integer::sum) >= SETTLED, load(id, scheduling))
                    : new ClusterView.RegionView(region.region(), region.leaderStoreId(), false, Map.of()));
        }
        return seen;
    }

    private Map<String, Long> load(long region, Scheduling scheduling) {
        LedRegion kv = scheduling.splitAbove() == 0 ? null : regions.ledStore(region);
        if (kv != null) {
            try {
                RegionLoad load = loads.computeIfAbsent(region, _ -> new RegionLoad());
                load.sample(kv);
                return load.commitsPerSecond();
            } catch (NokvException e) {
                LOG.log(System.Logger.Level.DEBUG, "the load of a region is counted anew", e);
            }
        }
        loads.remove(region);
        return Map.of();
    }

    private boolean isAlive(long id) {
        long silent = store.silentNanos(id);
        return silent >= 0 && silent < SILENT_NANOS;
    }

    private boolean carryOut(Operator operator, RegionHeader region) {
        boolean isFirst = operator.region() == NodeRegions.FIRST;
        return switch (operator) {
            case Operator.ChangePeers change ->
                !isFirst && store.changePeers(region, change.changes()).await() instanceof TopologyOutcome.Done;
            case Operator.TransferLeader move ->
                !isFirst && store.transferLeader(region, move.to()).await() instanceof TopologyOutcome.Done;
            case Operator.Split split -> {
                ranges.split(split.mount(), true);
                yield true;
            }
        };
    }

    private static String state(Operator operator, Scheduling scheduling) {
        if (!Operator.isOptional(operator.kind())) {
            return PENDING;
        }
        return scheduling.cancelled().contains(operator.id()) ? "cancelled" : scheduling.paused() ? "paused" : PENDING;
    }

    private synchronized void show(List<Operator> operators, Scheduling scheduling) {
        due.keySet().retainAll(operators);
        for (Operator operator : operators) {
            due.merge(operator, status(operator, state(operator, scheduling)),
                    (before, now) -> before.getState().equals(now.getState()) ? before : now);
        }
    }

    private synchronized void finished(Operator operator) {
        due.remove(operator);
        completed.merge(operator.kind(), 1L, Long::sum);
        done.addLast(status(operator, "done"));
        if (done.size() > MOST_DONE) {
            done.removeFirst();
        }
    }

    private OperatorStatus status(Operator operator, String state) {
        return OperatorStatus.newBuilder().setId(operator.id()).setWhat(operator.what()).setState(state)
                .setSinceMillis(ports.clock().wallMillis()).build();
    }

    /** Those of this node. */
    synchronized ListOperatorsResponse operators() {
        Scheduling scheduling = Scheduling.read(engine);
        return ListOperatorsResponse.newBuilder().addAllOperators(done).addAllOperators(due.values())
                .setPaused(scheduling.paused()).setSplitAbove(scheduling.splitAbove()).build();
    }

    /** How many operators this node is to carry out, by kind. */
    synchronized Map<String, Long> pending() {
        Map<String, Long> pending = zeroes();
        due.forEach((operator, status) -> pending.merge(operator.kind(), status.getState().equals(PENDING) ? 1L : 0,
                Long::sum));
        return pending;
    }

    /** How many it has carried out since its start, by kind. */
    synchronized Map<String, Long> completed() {
        Map<String, Long> all = zeroes();
        all.putAll(completed);
        return all;
    }

    private static Map<String, Long> zeroes() {
        return Operator.KINDS.stream().collect(Collectors.toMap(kind -> kind, _ -> 0L, Long::sum, TreeMap::new));
    }

    @Override
    public void close() {
        closed = true;
    }
}
