package io.nokv.control.regions;

import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import java.util.List;

/** Queries about the replicas of a region. Stores are returned in ascending order. */
public final class Replicas {
    private Replicas() {}

    /** Returns the stores that vote, in either half of a joint membership. */
    public static List<Long> voters(RegionDescriptor region) {
        return region.peers().stream().filter(peer -> peer.role() != Peer.Role.LEARNER).map(Peer::storeId).sorted()
                .toList();
    }

    public static List<Long> learners(RegionDescriptor region) {
        return region.peers().stream().filter(peer -> peer.role() == Peer.Role.LEARNER).map(Peer::storeId).sorted()
                .toList();
    }

    public static List<Long> stores(RegionDescriptor region) {
        return region.peers().stream().map(Peer::storeId).sorted().toList();
    }

    /** Returns whether a joint membership change is in progress. */
    public static boolean isJoint(RegionDescriptor region) {
        return region.peers().stream()
                .anyMatch(peer -> peer.role() != Peer.Role.VOTER && peer.role() != Peer.Role.LEARNER);
    }
}
