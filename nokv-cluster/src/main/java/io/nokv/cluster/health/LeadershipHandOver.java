package io.nokv.cluster.health;

import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Peers;
import io.nokv.control.regions.Replicas;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Hands the leaderships of a node to its peers when it stops or its disk fails, so that they need no election. */
public final class LeadershipHandOver {
    private final RaftStore store;
    private final Membership membership;
    private final Peers peers;

    public LeadershipHandOver(RaftStore store, Membership membership, Peers peers) {
        this.store = store;
        this.membership = membership;
        this.peers = peers;
    }

    private boolean canLead(@Nullable NodeStatus node) {
        return node != null && !ClusterIds.differ(node.clusterId(), membership.clusterId())
                && node.problem().isEmpty();
    }

    /** Transfers every leadership to another voter. Waits. */
    public void handOver() {
        Map<Long, Boolean> canLead = new HashMap<>();
        Map<Long, Integer> given = new HashMap<>();
        for (RegionStatus status : store.regions()) {
            if (status.isLeader() && status.region() != null) {
                Replicas.voters(status.region()).stream().filter(id -> id != membership.id())
                        .sorted(Comparator.comparing(id -> given.getOrDefault(id, 0)))
                        .filter(id -> canLead.computeIfAbsent(id,
                                _ -> canLead(peers.status(membership.addressOf(id), Peers.STATUS_MILLIS))))
                        .findFirst().ifPresent(id -> {
                            given.merge(id, 1, Integer::sum);
                            store.transferLeader(status.region().header(), id).await();
                        });
            }
        }
    }
}
