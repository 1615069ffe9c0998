package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.Replicas;
import io.nokv.control.root.RootRows;
import io.nokv.control.schedule.Operator.Kind;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.PeerChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Computes the operators that are due. The result depends only on the view and on the operators in flight. */
public final class RegionScheduler {
    /** Raft's limit for one split. */
    private static final int MAX_SPLIT_KEYS = 63;

    private final ClusterView view;
    /** The regions that have a leader and no joint membership. */
    private final List<RegionView> schedulable;
    private final List<Operator> operators = new ArrayList<>();
    /** The regions that have an operator which will run. */
    private final Set<Long> busy = new HashSet<>();
    private final Map<Long, RegionView> mergeTargets = new HashMap<>();
    /** Both regions of each planned merge. */
    private final Set<Long> merging = new HashSet<>();
    private final StoreUsage usage;
    private final LeaderBalance leaders;
    private final Placement placement;

    private RegionScheduler(ClusterView view) {
        this.view = view;
        this.schedulable = view.regions().stream()
                .filter(region -> region.leader() != 0 && !Replicas.isJoint(region.descriptor())).toList();
        this.usage = new StoreUsage(view);
        this.leaders = new LeaderBalance(view, usage);
        this.placement = view.scheduling().replicas() == Scheduling.EVERY_NODE
                ? new EveryNodePlacement(view, usage, leaders)
                : new FactorPlacement(view, usage, leaders, mergeTargets);
    }

    /**
     * Returns the operators in order of priority. Each region has at most one that the settings allow to run.
     *
     * @param inFlight by region id, the operators that leaders may be running although the view does not show it yet
     */
    public static List<Operator> schedule(ClusterView view, Map<Long, Operator> inFlight) {
        return new RegionScheduler(view).run(inFlight);
    }

    private List<Operator> run(Map<Long, Operator> inFlight) {
        planMerges(true);
        planMerges(false);
        pass(region -> view.store(region.leader()).state() == Member.State.ACTIVE ? null : leaders.evict(region));
        pass(this::requestedSplit);
        pass(placement::continueChange);
        pass(placement::restore);
        pass(placement::followMembers);
        pass(this::merge);
        optionalPass(region -> keep(region, inFlight.get(region.id())));
        optionalPass(region -> split(region, Kind.SPLIT_LARGE_REGION, region.sizeSplit()));
        optionalPass(region -> usage.isWorthSplitting(region)
                ? split(region, Kind.SPLIT_HOT_REGION, region.loadSplit())
                : null);
        optionalPass(placement::separateZones);
        levelReplicas(true);
        optionalPass(region -> usage.isHot(region) ? leaders.balanceLoad(region) : null);
        levelReplicas(false);
        optionalPass(region -> usage.isHot(region) ? null : leaders.balanceNumber(region, true));
        // Other transfers would be undone or repeated once the replicas have moved.
        if (!usage.hasMoves() && !leaders.hasTransfers()) {
            optionalPass(region -> usage.isHot(region) ? null : leaders.balanceNumber(region, false));
        }
        return operators;
    }

    /**
     * Moves followers first, which needs no change of leader. It starts with the regions of the stores that lead the most, so that the new replicas
     * can then take over their leaderships directly.
     */
    private void levelReplicas(boolean hot) {
        List<RegionView> regions = schedulable.stream()
                .filter(region -> usage.isHot(region) == hot && !merging.contains(region.id()))
                .sorted(Comparator.comparingDouble(region -> -leaders.weight(region.leader()))).toList();
        pass(regions, region -> placement.level(region, false));
        pass(regions, region -> placement.level(region, true));
    }

    private void pass(Function<RegionView, @Nullable Operator> rule) {
        pass(schedulable, rule);
    }

    private void pass(List<RegionView> regions, Function<RegionView, @Nullable Operator> rule) {
        for (RegionView region : regions) {
            if (!busy.contains(region.id())) {
                Operator operator = rule.apply(region);
                if (operator != null) {
                    operators.add(operator);
                    if (!view.scheduling().holdsBack(operator)) {
                        busy.add(region.id());
                    }
                }
            }
        }
    }

    /** Returns a balancing operator of an earlier round if it is still possible. Another choice would run in addition to it, and overshoot. */
    private @Nullable Operator keep(RegionView region, @Nullable Operator earlier) {
        if (earlier == null || !earlier.region().equals(region.descriptor().header())) {
            return null;
        }
        return switch (earlier.step()) {
            case Operator.TransferLeader(long to) when earlier.kind() == Kind.BALANCE_LEADER ->
                leaders.keep(region, to);
            case Operator.ChangePeers(List<PeerChange> changes) when earlier.kind() == Kind.BALANCE_REPLICA
                    || earlier.kind() == Kind.BALANCE_LOAD ->
                placement.keep(region, earlier.kind(), changes.getFirst().storeId());
            default -> null;
        };
    }

    private void optionalPass(Function<RegionView, @Nullable Operator> rule) {
        pass(region -> merging.contains(region.id()) ? null : rule.apply(region));
    }

    private @Nullable Operator requestedSplit(RegionView region) {
        Boundary start = Boundary.startOf(region.descriptor());
        List<Boundary> keys = view.ranges().splits().tailSet(start).stream().dropWhile(start::equals)
                .takeWhile(key -> key.isInside(region.descriptor()))
                .limit(MAX_SPLIT_KEYS).toList();
        return keys.isEmpty() ? null : region.operator(Kind.SPLIT_REGION, new Operator.Split(keys));
    }

    /** An automatic split of the root also separates the root from the data. */
    private @Nullable Operator split(RegionView region, Kind kind, @Nullable Boundary key) {
        if (key == null || !key.isInside(region.descriptor()) || key.compareTo(view.ranges().dataStart()) < 0) {
            return null;
        }
        SortedSet<Boundary> keys = new TreeSet<>(Set.of(key));
        if (view.ranges().dataStart().isInside(region.descriptor())) {
            keys.add(view.ranges().dataStart());
        }
        return region.operator(kind, new Operator.Split(List.copyOf(keys)));
    }

    /** Pairs regions with the one before them. The choice ignores the source's replicas, so it stays the same while they are moved. */
    private void planMerges(boolean requested) {
        for (int i = 1; i < view.regions().size(); i++) {
            RegionView target = view.regions().get(i - 1);
            RegionView source = view.regions().get(i);
            boolean isDue = requested ? view.ranges().merges().contains(source.id()) : areSmall(source, target);
            if (isDue && !merging.contains(source.id()) && !merging.contains(target.id())
                    && Arrays.equals(target.descriptor().range().to(), source.descriptor().range().from())) {
                mergeTargets.put(source.id(), target);
                merging.addAll(List.of(source.id(), target.id()));
            }
        }
    }

    private boolean areSmall(RegionView source, RegionView target) {
        Scheduling scheduling = view.scheduling();
        return source.quiet() && target.quiet() && scheduling.mergeBytes() > 0
                && source.bytes() + target.bytes() <= scheduling.mergeBytes() && target.id() != RootRows.REGION
                && mergeTargets.size() < scheduling.maxMoves()
                && !view.ranges().fixed().contains(Boundary.startOf(source.descriptor())) && isIntact(source)
                && isIntact(target) && !scheduling.holdsBack(mergeOperator(source, target, Kind.MERGE_SMALL_REGION));
    }

    private @Nullable Operator merge(RegionView source) {
        RegionView target = mergeTargets.get(source.id());
        if (target == null || busy.contains(target.id()) || !isIntact(target)) {
            return null;
        }
        Kind kind = view.ranges().merges().contains(source.id()) ? Kind.MERGE_REGION : Kind.MERGE_SMALL_REGION;
        if (!haveSameReplicas(source.descriptor(), target.descriptor())) {
            return placement.colocate(source, target, kind);
        }
        return isIntact(source) ? mergeOperator(source, target, kind) : null;
    }

    private static Operator mergeOperator(RegionView source, RegionView target, Kind kind) {
        return source.operator(kind, new Operator.Merge(target.id()));
    }

    /** A merge blocks the source until every replica has acknowledged it. */
    private boolean isIntact(RegionView region) {
        List<Long> stores = Replicas.stores(region.descriptor());
        return region.leader() != 0 && view.serving(region, stores) == stores.size();
    }

    private static boolean haveSameReplicas(RegionDescriptor one, RegionDescriptor other) {
        return !Replicas.isJoint(other) && Replicas.voters(one).equals(Replicas.voters(other))
                && Replicas.learners(one).equals(Replicas.learners(other));
    }
}
