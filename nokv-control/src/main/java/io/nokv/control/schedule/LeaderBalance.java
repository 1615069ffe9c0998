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
    private final Map<Long, Double> weights = new HashMap<>();
    /** The load on each store, counting only hot regions and the root. */
    private final Map<Long, Double> loads = new HashMap<>();
    private final Map<Long, Integer> transfers = new HashMap<>();

    LeaderBalance(ClusterView view, StoreUsage usage) {
        this.view = view;
        this.usage = usage;
        this.rootWeight = view.stores().values().stream().filter(LeaderBalance::canLead)
                .count() > MAX_STORES_SHARING_ROOT ? DEDICATED_ROOT_WEIGHT : ROOT_WEIGHT;
        view.regions().forEach(region -> add(region, region.leader(), 1));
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

    /** Returns the operator that levels the leaders' weights, or null. The root's leader is never moved for balance. */
    @Nullable
    Operator balance(RegionView region) {
        long from = region.leader();
        if (region.id() == RootRows.REGION || !region.settled()
                || transfers.getOrDefault(from, 0) >= view.scheduling().maxMoves()) {
            return null;
        }
        return idlest(region, store -> canLead(store) && store.liveness() == StoreView.Liveness.UP)
                .filter(to -> usage.isHot(region)
                        ? load(from) - load(to) > (double) region.load() * (1 + TOLERANCE)
                        : weight(from) - weight(to) > weight(region) + 0.01)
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

    private double weight(long store) {
        return weights.getOrDefault(store, 0.0);
    }

    private double weight(RegionView region) {
        return region.id() == RootRows.REGION ? rootWeight : 1;
    }
}
