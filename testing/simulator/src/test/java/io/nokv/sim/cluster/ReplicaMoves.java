package io.nokv.sim.cluster;

import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.control.regions.Replicas;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks each change of a region's members: it must not reduce the number of voters that have received the region's rows. */
final class ReplicaMoves {
    /** The newest descriptor of each region outside a joint membership. */
    private final Map<Long, RegionDescriptor> settled = new TreeMap<>();
    /** The peers that were added to an existing region and have not installed a snapshot yet. */
    private final Set<Long> empty = new TreeSet<>();
    private final Set<Long> installed = new TreeSet<>();
    /** Every run of each store, including those that have crashed. */
    private final Map<Long, List<RaftStore>> runs = new TreeMap<>();
    private boolean enforced;
    private int moves;

    /** Starts the check. It holds only while no member is removed from a cluster that has no other store for its replicas. */
    void enforce() {
        enforced = true;
    }

    /** Returns how often a voter was replaced by another. */
    int moves() {
        return moves;
    }

    void started(long storeId, RaftStore store) {
        runs.computeIfAbsent(storeId, _ -> new ArrayList<>()).add(store);
    }

    ApplyObserver watch(long store, ApplyObserver next) {
        return Proxies.of(ApplyObserver.class, (_, method, arguments) -> {
            if (method.getName().equals("changed")) {
                changed((RegionDescriptor) arguments[0]);
            } else if (method.getName().equals("replaced")) {
                installed.add(((RegionDescriptor) arguments[0]).peerOn(store).id());
            }
            return method.invoke(next, arguments);
        });
    }

    private void changed(RegionDescriptor region) {
        RegionDescriptor before = settled.get(region.id());
        if (Replicas.isJoint(region)
                || (before != null && region.epoch().confVersion() <= before.epoch().confVersion())) {
            return;
        }
        settled.put(region.id(), region);
        if (before != null) {
            region.peers().stream().filter(peer -> before.peer(peer.id()) == null)
                    .forEach(peer -> empty.add(peer.id()));
            rule(!enforced || completeVoters(region) >= completeVoters(before), "the completeness of voters",
                    before + " becomes " + region);
            moves += Replicas.voters(region).containsAll(Replicas.voters(before)) ? 0 : 1;
        }
    }

    private long completeVoters(RegionDescriptor region) {
        return region.peers().stream().filter(peer -> peer.role() == Peer.Role.VOTER)
                .filter(peer -> !empty.contains(peer.id()) || installed.contains(peer.id())
                        || wasRecovered(region.id(), peer))
                .count();
    }

    /** A store can crash after it has durably installed a snapshot, but before it notifies the observer. It then recovers the replica from disk. */
    private boolean wasRecovered(long regionId, Peer peer) {
        return runs.getOrDefault(peer.storeId(), List.of()).stream().skip(1).map(store -> store.status(regionId))
                .anyMatch(status -> status != null && status.state() == RegionStatus.State.SERVING
                        && status.region() != null && status.region().peer(peer.id()) != null);
    }
}
