package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Replicas;
import io.nokv.raft.store.PeerChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Places a replica of every region on every member. Those of spare nodes and gateways are learners. */
final class EveryNodePlacement implements Placement {
    private final ClusterView view;
    private final StoreUsage usage;
    private final LeaderBalance leaders;

    EveryNodePlacement(ClusterView view, StoreUsage usage, LeaderBalance leaders) {
        this.view = view;
        this.usage = usage;
        this.leaders = leaders;
    }

    @Override
    public @Nullable Operator continueChange(RegionView region) {
        List<Long> learners = Replicas.learners(region.descriptor());
        for (long learner : learners) {
            if (view.store(learner).state().departs()) {
                return change(region, List.of(new PeerChange.Remove(learner)));
            }
        }
        List<Long> ready = learners.stream()
                .filter(id -> view.store(id).state().votes() && view.store(id).serves(region.id())).toList();
        for (long voter : Replicas.voters(region.descriptor())) {
            Member.State state = view.store(voter).state();
            if (!state.departs() || (state == Member.State.LOST && ready.isEmpty())) {
                continue;
            }
            if (voter == region.leader()) {
                Operator eviction = leaders.evictToAnyVoter(region);
                if (eviction != null) {
                    return eviction;
                }
            } else if (state == Member.State.LOST) {
                return change(region, List.of(new PeerChange.Promote(ready.getFirst()), new PeerChange.Remove(voter)));
            } else if (view.keepsMajority(region, voter)) {
                return change(region, List.of(new PeerChange.Remove(voter)));
            }
        }
        // Learners are promoted together, which avoids an even number of voters in between.
        return ready.isEmpty()
                ? null
                : change(region, ready.stream().<PeerChange>map(PeerChange.Promote::new).toList());
    }

    @Override
    public @Nullable Operator restore(RegionView region) {
        return null;
    }

    @Override
    public @Nullable Operator followMembers(RegionView region) {
        if (!usage.canSend(region)) {
            return null;
        }
        for (StoreView store : view.stores().values()) {
            if (!store.state().departs() && region.descriptor().peerOn(store.id()) == null
                    && usage.canStartMove(store, region)) {
                usage.add(region, store.id());
                return change(region, List.of(new PeerChange.AddLearner(store.id())));
            }
        }
        return null;
    }

    private static Operator change(RegionView region, List<PeerChange> changes) {
        return region.operator(Operator.Kind.CHANGE_PEERS, new Operator.ChangePeers(changes));
    }
}
