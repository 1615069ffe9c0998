package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Replicas;
import io.nokv.control.root.RootRows;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Chooses leaders during one scheduling round. The leaders of hot regions are levelled by load, and all others by number. */
final class LeaderBalance {

    /** Makes the root's leader the last store to get another data region. */
    private static final double ROOT_WEIGHT = 1.5;
    /** With more stores than this, the root's leader leads no data region that another store can lead. */
    private static final int MAX_STORES_SHARING_ROOT = 5;
    private static final double DEDICATED_ROOT_WEIGHT = 1e9;
    /** Commit rates fluctuate, so a move must pay off with a load that is this much higher. */
    private static final double TOLERANCE = 0.2;

    private final ClusterView view;
    private final StoreUsage usage;
    private final double rootWeight;
    /** The mean weight of the stores that lead data regions. */
    private final double meanWeight;
    private final Map<Long, Double> weights = new HashMap<>();
    /** The load on each store, counting only hot regions and the root. */
    private final Map<Long, Double> loads = new HashMap<>();
    private final Map<Long, Integer> transfers = new HashMap<>();
    /** For each store, the regions without a reported leader that it may be about to lead, as during a transfer. */
    private final Map<Long, Integer> electing = new HashMap<>();

    LeaderBalance(ClusterView view, StoreUsage usage) {
        this.view = view;
        this.usage = usage;
        long stores = view.stores().values().stream().filter(LeaderBalance::canLead).count();
        double dataRegions = view.regions().size() - 1.0;
        boolean sharesRoot = stores <= MAX_STORES_SHARING_ROOT;
        this.rootWeight = sharesRoot ? ROOT_WEIGHT : DEDICATED_ROOT_WEIGHT;
        this.meanWeight = sharesRoot
                ? (dataRegions + ROOT_WEIGHT) / (double) Math.max(1, stores)
                : dataRegions / (double) (stores - 1);
        for (RegionView region : view.regions()) {
            add(region, region.leader(), 1);
            if (region.leader() == 0 && view.keepsMajority(region, 0)) {
                Replicas.voters(region.descriptor()).forEach(voter -> electing.merge(voter, 1, Integer::sum));
            }
        }
    }

    /** Returns the operator that moves the leadership to an active store, or null if there is none. */
    @Nullable
    Operator evict(RegionView region) {
        return idlest(region, LeaderBalance::canLead).map(to -> transfer(Operator.Kind.EVICT_LEADER, region, to))
                .orElse(null);
    }

    /** Like {@link #evict}, for a leader that must give up its replica: a drained store leads if no other can. */
    @Nullable
    Operator evictToAnyVoter(RegionView region) {
        return idlest(region, LeaderBalance::canLead).or(() -> idlest(region, store -> store.state().votes()))
                .map(to -> transfer(Operator.Kind.EVICT_LEADER, region, to)).orElse(null);
    }

    /** Returns the operator that levels the load of the leaders by moving that of a hot region, or null. */
    @Nullable
    Operator balanceLoad(RegionView region) {
        return balance(region, to -> load(region.leader()) - load(to) > (double) region.load() * (1 + TOLERANCE));
    }

    /**
     * Returns the operator that levels the numbers of leaders, or null.
     *
     * @param acrossMean whether both stores must get closer to the mean. Such a transfer never makes another one necessary
     */
    @Nullable
    Operator balanceNumber(RegionView region, boolean acrossMean) {
        double source = weight(region.leader());
        return balance(region, to -> {
            double target = weight(to) + electing.getOrDefault(to, 0);
            return source - target > weight(region) + 0.01
                    && (!acrossMean || (source > meanWeight + 0.5 && target < meanWeight - 0.5));
        });
    }

    /** Returns a balancing transfer again, unless it is done or its target can no longer lead. */
    @Nullable
    Operator keep(RegionView region, long to) {
        return to != region.leader() && canLead(view.store(to))
                ? transfer(Operator.Kind.BALANCE_LEADER, region, to)
                : null;
    }

    /** Returns whether this round has planned a transfer. */
    boolean hasTransfers() {
        return !transfers.isEmpty();
    }

    /** The root's leader is never moved for balance. */
    private @Nullable Operator balance(RegionView region, Predicate<Long> paysOff) {
        if (region.id() == RootRows.REGION || !region.settled()
                || transfers.getOrDefault(region.leader(), 0) >= view.scheduling().maxMoves()) {
            return null;
        }
        return idlest(region, store -> canLead(store) && store.liveness() == StoreView.Liveness.UP).filter(paysOff)
                .map(to -> transfer(Operator.Kind.BALANCE_LEADER, region, to)).orElse(null);
    }

    private Operator transfer(Operator.Kind kind, RegionView region, long to) {
        Operator operator = region.operator(kind, new Operator.TransferLeader(to));
        if (!view.scheduling().cancelled().contains(operator.id())) {
            add(region, region.leader(), -1);
            add(region, to, 1);
            transfers.merge(region.leader(), 1, Integer::sum);
        }
        return operator;
    }

    private Optional<Long> idlest(RegionView region, Predicate<StoreView> eligible) {
        return Replicas.voters(region.descriptor()).stream().filter(id -> id != region.leader())
                .filter(id -> view.store(id).serves(region.id()) && eligible.test(view.store(id)))
                .min(Comparator.comparingDouble((Long id) -> usage.isHot(region) ? load(id) : 0)
                        .thenComparingDouble(id -> weight(id)));
    }

    private static boolean canLead(StoreView store) {
        return store.state() == Member.State.ACTIVE && store.isUp() && store.hasSpace();
    }

    private void add(RegionView region, long store, int sign) {
        weights.merge(store, sign * weight(region), Double::sum);
        double load = usage.isHot(region) ? (double) region.load() : 0;
        loads.merge(store, sign * (region.id() == RootRows.REGION ? load + rootWeight : load), Double::sum);
    }

    private double load(long store) {
        return loads.getOrDefault(store, 0.0);
    }

    /** Returns the number of regions that a store leads, in which the root counts more. */
    double weight(long store) {
        return weights.getOrDefault(store, 0.0);
    }

    private double weight(RegionView region) {
        return region.id() == RootRows.REGION ? rootWeight : 1;
    }
}
