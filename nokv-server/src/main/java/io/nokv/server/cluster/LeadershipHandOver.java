package io.nokv.server.cluster;

import io.nokv.control.regions.Replicas;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Hands the leaderships of a node to its peers when it stops or its disk fails, so that they need no election. */
final class LeadershipHandOver {
    private final RaftStore store;
    private final Membership membership;
    private final Nodes nodes;

    LeadershipHandOver(RaftStore store, Membership membership, Nodes nodes) {
        this.store = store;
        this.membership = membership;
        this.nodes = nodes;
    }

    private boolean canLead(@Nullable Node node) {
        return node != null && !ClusterIds.differ(node.getClusterId(), membership.clusterId())
                && node.getProblem().isEmpty();
    }

    /** Transfers every leadership to another voter. Waits. */
    void handOver() {
        Map<Long, Boolean> canLead = new HashMap<>();
        Map<Long, Integer> given = new HashMap<>();
        for (RegionStatus status : store.regions()) {
            if (status.isLeader() && status.region() != null) {
                Replicas.voters(status.region()).stream().filter(id -> id != membership.id())
                        .sorted(Comparator.comparing(id -> given.getOrDefault(id, 0)))
                        .filter(id -> canLead.computeIfAbsent(id, _ -> canLead(nodes.ask(membership.addressOf(id)))))
                        .findFirst().ifPresent(id -> {
                            given.merge(id, 1, Integer::sum);
                            store.transferLeader(status.region().header(), id).await();
                        });
            }
        }
    }
}
