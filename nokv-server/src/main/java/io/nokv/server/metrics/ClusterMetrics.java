package io.nokv.server.metrics;

import io.nokv.raft.region.Peer;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sql.api.Topology.Node;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The nodes, regions and operators of a cluster, as one node sees them. */
public final class ClusterMetrics {
    private ClusterMetrics() {}

    public static String nodes(List<Node> nodes) {
        Exposition out = new Exposition().metric("nokv_cluster_leader", "gauge",
                "1 for the leader of the root region, as seen by this node.");
        nodes.forEach(node -> out.sample(node.role().equals("LEADER") ? 1 : 0, "node", id(node)));
        out.metric("nokv_cluster_behind_entries", "gauge",
                "Committed log entries that a node has not applied yet. Absent for unreachable nodes.");
        nodes.stream().filter(node -> node.entriesBehind() != null)
                .forEach(node -> out.sample(node.entriesBehind(), "node", id(node)));
        out.metric("nokv_cluster_silent_seconds", "gauge", "Time since a node's last heartbeat.");
        nodes.stream().filter(node -> node.silentMillis() != null)
                .forEach(node -> out.sample(node.silentMillis() / 1e3, "node", id(node)));
        return out.toString();
    }

    private static String id(Node node) {
        return Long.toString(node.id());
    }

    /** @param serves whether this node has taken up the leader's duties in a region */
    public static String regions(List<RegionStatus> replicas, Predicate<RegionStatus> hasLeader, LongPredicate serves) {
        Exposition out = new Exposition();
        List<RegionStatus> all = replicas.stream().filter(replica -> replica.region() != null).toList();
        each(out, all, "nokv_region_has_leader", "gauge", "1 if this node knows the region's leader.",
                region -> hasLeader.test(region) ? 1 : 0);
        each(out, all, "nokv_region_serving", "gauge",
                "1 while this node leads the region and accepts its commits.",
                region -> serves.test(region.regionId()) ? 1 : 0);
        each(out, all, "nokv_region_term", "gauge", "Raft term of the region. It increases with each election.",
                RegionStatus::term);
        each(out, all, "nokv_region_voters", "gauge", "Number of voting replicas of the region.",
                region -> region.region().peers().stream().filter(peer -> peer.role() != Peer.Role.LEARNER).count());
        each(out, all, "nokv_region_applied_entries_total", "counter",
                "Index of the last log entry that this replica has applied.",
                RegionStatus::applied);
        each(out, all, "nokv_region_unapplied_entries", "gauge",
                "Committed log entries that this replica has not applied yet.",
                region -> Math.max(0, region.committed() - region.applied()));
        return out.toString();
    }

    private static void each(Exposition out, List<RegionStatus> regions, String name, String type, String help,
            ToDoubleFunction<RegionStatus> value) {
        out.metric(name, type, help);
        regions.forEach(region -> out.sample(value.applyAsDouble(region), "region", Long.toString(region.regionId())));
    }

    /** @param pending operators by kind, as {@code completed} */
    public static String control(long rootRevision, Map<String, Long> pending, Map<String, Long> completed) {
        Exposition out = new Exposition().counter("nokv_root_events_total",
                "Revision of the last cluster event that this node has received.", rootRevision);
        out.metric("nokv_cluster_operators_pending", "gauge", "Operators pending on this node.");
        pending.forEach((kind, count) -> out.sample(count, "kind", kind));
        out.metric("nokv_cluster_operators_total", "counter", "Operators completed by this node.");
        completed.forEach((kind, count) -> out.sample(count, "kind", kind));
        return out.toString();
    }
}
