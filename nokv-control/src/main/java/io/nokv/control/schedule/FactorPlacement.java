package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Replicas;
import io.nokv.control.root.RootRows;
import io.nokv.control.schedule.Operator.Kind;
import io.nokv.control.schedule.StoreView.Liveness;
import io.nokv.raft.store.PeerChange;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Places a fixed number of voters per region. A move adds a learner; once that has caught up, one joint change promotes it and removes the worst
 * voter. So a move never reduces the number of complete voters.
 */
final class FactorPlacement implements Placement {
    /** A move for balance must leave the target this far below the source's present score. */
    private static final double TOLERANCE = 0.02;
    /** The same for load, which fluctuates more. */
    private static final double LOAD_TOLERANCE = 0.1;
    /** Sizes are estimates that differ between replicas, so a move must still pay off if the region is this much larger. */
    private static final double SIZE_MARGIN = 1.5;

    /** How urgently a voter should be replaced, in ascending order. */
    private enum Urgency {
        NONE, OUT, APART_FROM_MERGE_TARGET, EVACUATED, DEPARTS, LOST
    }

    private final ClusterView view;
    private final StoreUsage usage;
    private final LeaderBalance leaders;
    private final Map<Long, RegionView> mergeTargets;
    private final int factor;

    /** @param mergeTargets by the id of the region that is to be merged */
    FactorPlacement(ClusterView view, StoreUsage usage, LeaderBalance leaders, Map<Long, RegionView> mergeTargets) {
        this.view = view;
        this.usage = usage;
        this.leaders = leaders;
        this.mergeTargets = mergeTargets;
        this.factor = view.scheduling().replicas();
    }

    @Override
    public @Nullable Operator continueChange(RegionView region) {
        List<Long> voters = Replicas.voters(region.descriptor());
        List<Long> learners = Replicas.learners(region.descriptor());
        for (long learner : learners) {
            if (!canVoteSoon(view.store(learner), region)) {
                usage.remove(region, learner);
                return change(Kind.CHANGE_PEERS, region, new PeerChange.Remove(learner));
            }
        }
        if (!learners.isEmpty()) {
            return promote(region, voters, learners.getFirst());
        }
        if (voters.size() > factor) {
            long worst = worst(region, voters, voters);
            boolean keepsWorkingVoters = !view.store(worst).serves(region.id())
                    || view.serving(region, voters) > factor;
            return keepsWorkingVoters ? drop(region, worst) : null;
        }
        for (long voter : voters) {
            Member.State state = view.store(voter).state();
            if (state.departs() && state != Member.State.LOST && !view.hasCandidate(region)) {
                // The operator shrinks the cluster below the replication factor.
                return drop(region, voter);
            }
        }
        return null;
    }

    private static boolean canVoteSoon(StoreView store, RegionView region) {
        return (store.state() == Member.State.ACTIVE || store.state() == Member.State.DRAINED)
                && store.liveness() != Liveness.OUT && store.liveness() != Liveness.DOWN
                && !store.damaged().contains(region.id());
    }

    private @Nullable Operator promote(RegionView region, List<Long> voters, long learner) {
        if (voters.size() < factor) {
            return view.store(learner).isUp()
                    ? change(Kind.CHANGE_PEERS, region, new PeerChange.Promote(learner))
                    : null;
        }
        long worst = toReplace(region, Replicas.stores(region.descriptor()), learner);
        usage.remove(region, worst);
        if (!view.store(learner).isUp()) {
            return null;
        }
        return worst == region.leader()
                ? leaders.evictToAnyVoter(region)
                : change(Kind.FINISH_MOVE, region, new PeerChange.Promote(learner), new PeerChange.Remove(worst));
    }

    /**
     * Returns the voter that a new replica replaces. That is the leader only if no follower will do, because a change of leader interrupts the
     * region's writes and restarts the snapshot.
     *
     * @param replicas includes the new replica
     */
    private long toReplace(RegionView region, List<Long> replicas, long learner) {
        List<Long> voters = Replicas.voters(region.descriptor());
        long worst = worst(region, voters, replicas);
        if (worst != region.leader()) {
            return worst;
        }
        long follower = worst(region, without(voters, worst), replicas);
        if (urgency(region, follower) != urgency(region, worst)
                || crowding(follower, replicas) != crowding(worst, replicas)) {
            return worst;
        }
        // A store at or below this score would later need another replica in return.
        double surplus = Math.max(usage.score(learner, region), usage.meanScore(region));
        return usage.score(worst, region) > surplus && usage.score(follower, region) <= surplus ? worst : follower;
    }

    private @Nullable Operator drop(RegionView region, long voter) {
        if (!view.keepsMajority(region, voter)) {
            return null;
        }
        usage.remove(region, voter);
        return voter == region.leader()
                ? leaders.evictToAnyVoter(region)
                : change(Kind.CHANGE_PEERS, region, new PeerChange.Remove(voter));
    }

    @Override
    public @Nullable Operator restore(RegionView region) {
        if (!canStart(region)) {
            return null;
        }
        List<Long> voters = Replicas.voters(region.descriptor());
        if (voters.size() < factor) {
            return bestTarget(region, voters, _ -> true).map(to -> start(Kind.CHANGE_PEERS, region, 0, to))
                    .orElse(null);
        }
        return replaceWorst(region, Urgency.LOST, Kind.RESTORE_REPLICA);
    }

    @Override
    public @Nullable Operator followMembers(RegionView region) {
        return canStart(region) ? replaceWorst(region, Urgency.EVACUATED, Kind.CHANGE_PEERS) : null;
    }

    private @Nullable Operator replaceWorst(RegionView region, Urgency least, Kind kind) {
        List<Long> voters = Replicas.voters(region.descriptor());
        if (voters.stream().allMatch(voter -> urgency(region, voter).compareTo(least) < 0)) {
            return null;
        }
        long worst = worst(region, voters, voters);
        return bestTarget(region, without(voters, worst), _ -> true).map(to -> start(kind, region, worst, to))
                .orElse(null);
    }

    @Override
    public @Nullable Operator colocate(RegionView region, RegionView target, Kind kind) {
        if (!canStart(region)) {
            return null;
        }
        List<Long> voters = Replicas.voters(region.descriptor());
        return Replicas.voters(target.descriptor()).stream().filter(id -> !voters.contains(id)).map(view::store)
                .filter(store -> canVoteSoon(store, region) && usage.canReceive(store, region)).findFirst()
                .map(store -> start(kind, region, worst(region, voters, voters), store.id())).orElse(null);
    }

    @Override
    public @Nullable Operator separateZones(RegionView region) {
        List<Long> voters = Replicas.voters(region.descriptor());
        if (voters.stream().allMatch(voter -> crowding(voter, voters) == 0) || !isSteady(region, voters)) {
            return null;
        }
        long worst = worst(region, voters, voters);
        List<Long> others = without(voters, worst);
        return bestTarget(region, others,
                store -> store.liveness() == Liveness.UP && crowding(store.id(), others) < crowding(worst, others))
                .map(to -> start(Kind.SEPARATE_ZONES, region, worst, to)).orElse(null);
    }

    @Override
    public @Nullable Operator level(RegionView region, boolean fromLeader) {
        if (region.id() == RootRows.REGION || !region.settled()) {
            return null;
        }
        boolean byLoad = usage.isPlacedByLoad(region);
        List<Long> voters = Replicas.voters(region.descriptor());
        for (long from : voters.stream().sorted(usage.byScore(region).reversed()).toList()) {
            double limit = usage.score(from, region) * (1 - (byLoad ? LOAD_TOLERANCE : TOLERANCE));
            if (limit <= usage.lowestScore(region) || !isSteady(region, voters)) {
                return null;
            }
            if ((from == region.leader()) != fromLeader || (fromLeader
                    && (usage.isLosingReplicas(from) || usage.score(from, region) <= usage.meanScore(region)))) {
                continue;
            }
            List<Long> others = without(voters, from);
            Optional<Long> to = bestTarget(region, others,
                    store -> usage.scoreWith(store.id(), region, SIZE_MARGIN) < limit && store.liveness() == Liveness.UP
                            && usage.accepts(store, region) && crowding(store.id(), others) <= crowding(from, others));
            // The move ends by removing the worst voter, so it starts only if that is the intended source.
            if (to.isPresent() && worst(region, voters, with(voters, to.get())) == from) {
                return start(byLoad ? Kind.BALANCE_LOAD : Kind.BALANCE_REPLICA, region, from, to.get());
            }
        }
        return null;
    }

    @Override
    public @Nullable Operator keep(RegionView region, Kind kind, long to) {
        List<Long> voters = Replicas.voters(region.descriptor());
        StoreView target = view.store(to);
        return isSteady(region, voters) && target.state() == Member.State.ACTIVE && usage.canReceive(target, region)
                ? start(kind, region, toReplace(region, with(voters, to), to), to)
                : null;
    }

    private boolean canStart(RegionView region) {
        return usage.canSend(region) && Replicas.learners(region.descriptor()).isEmpty()
                && region.descriptor().peers().size() <= factor;
    }

    private boolean isSteady(RegionView region, List<Long> voters) {
        return canStart(region) && voters.size() == factor && view.serving(region, voters) == factor
                && voters.stream().allMatch(voter -> urgency(region, voter) == Urgency.NONE);
    }

    /** Returns the voter to replace: by urgency, then by the number of {@code replicas} in its zone, then by score. */
    private long worst(RegionView region, List<Long> voters, List<Long> replicas) {
        return Collections.max(voters,
                Comparator.comparing((Long voter) -> urgency(region, voter))
                        .thenComparingInt(voter -> crowding(voter, replicas)).thenComparing(usage.byScore(region)));
    }

    private Urgency urgency(RegionView region, long voter) {
        StoreView store = view.store(voter);
        // A drained store is under maintenance and keeps its replicas.
        boolean isDrained = store.state() == Member.State.DRAINED;
        if (store.damaged().contains(region.id()) || store.state() == Member.State.LOST
                || (store.liveness() == Liveness.DOWN && !isDrained)) {
            return Urgency.LOST;
        }
        if (!store.state().votes()) {
            return Urgency.DEPARTS;
        }
        if (store.state() == Member.State.EVACUATED) {
            return Urgency.EVACUATED;
        }
        RegionView target = mergeTargets.get(region.id());
        if (target != null && target.descriptor().peerOn(voter) == null) {
            return Urgency.APART_FROM_MERGE_TARGET;
        }
        return store.liveness() == Liveness.OUT && !isDrained ? Urgency.OUT : Urgency.NONE;
    }

    /** Returns the store with the fewest of {@code others} in its zone, and then with the lowest score. */
    private Optional<Long> bestTarget(RegionView region, List<Long> others, Predicate<StoreView> eligible) {
        List<Long> candidates = usage.active().stream()
                .filter(store -> region.descriptor().peerOn(store.id()) == null && store.hasSpace()
                        && eligible.test(store))
                .map(StoreView::id).toList();
        // A busy store in the right zone is worth waiting for.
        int leastCrowding = candidates.stream().mapToInt(id -> crowding(id, others)).min().orElse(0);
        return candidates.stream()
                .filter(id -> crowding(id, others) == leastCrowding && usage.canReceive(view.store(id), region))
                .min(usage.byScore(region));
    }

    /** Returns how many other stores among {@code replicas} share the zone of {@code store}. */
    private int crowding(long store, List<Long> replicas) {
        String zone = view.store(store).zone();
        return zone.isEmpty()
                ? 0
                : (int) replicas.stream().filter(id -> id != store && view.store(id).zone().equals(zone)).count();
    }

    /** @param from the voter that the new replica is to replace; 0 for none */
    private Operator start(Kind kind, RegionView region, long from, long to) {
        Operator operator = change(kind, region, new PeerChange.AddLearner(to));
        if (!view.scheduling().cancelled().contains(operator.id())) {
            usage.add(region, to);
            usage.remove(region, from);
        }
        return operator;
    }

    private static List<Long> without(List<Long> stores, long store) {
        return stores.stream().filter(id -> id != store).toList();
    }

    private static List<Long> with(List<Long> stores, long store) {
        return Stream.concat(stores.stream(), Stream.of(store)).toList();
    }

    private static Operator change(Kind kind, RegionView region, PeerChange... changes) {
        return region.operator(kind, new Operator.ChangePeers(List.of(changes)));
    }
}
