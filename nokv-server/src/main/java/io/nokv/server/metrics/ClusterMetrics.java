package io.nokv.server.metrics;

import io.nokv.base.port.AdmissionQueue;
import io.nokv.raft.region.Peer;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sql.api.Topology.Node;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The nodes, regions and operators of a cluster, as one node sees them. */
public final class ClusterMetrics {
    private ClusterMetrics() {}

    public static String nodes(List<Node> nodes) {
        Exposition out = new Exposition().metric(Metric.CLUSTER_LEADER);
        nodes.forEach(node -> out.sample(node.role().equals("LEADER") ? 1 : 0, "node", id(node)));
        out.metric(Metric.CLUSTER_BEHIND_ENTRIES);
        nodes.stream().filter(node -> node.entriesBehind() != null)
                .forEach(node -> out.sample(node.entriesBehind(), "node", id(node)));
        out.metric(Metric.CLUSTER_SILENT_SECONDS);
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
        each(out, all, Metric.REGION_HAS_LEADER,
                region -> hasLeader.test(region) ? 1 : 0);
        each(out, all, Metric.REGION_SERVING,
                region -> serves.test(region.regionId()) ? 1 : 0);
        each(out, all, Metric.REGION_TERM,
                RegionStatus::term);
        each(out, all, Metric.REGION_VOTERS,
                region -> region.region().peers().stream().filter(peer -> peer.role() != Peer.Role.LEARNER).count());
        each(out, all, Metric.REGION_APPLIED_ENTRIES_TOTAL,
                RegionStatus::applied);
        each(out, all, Metric.REGION_UNAPPLIED_ENTRIES,
                region -> Math.max(0, region.committed() - region.applied()));
        return out.toString();
    }

    private static void each(Exposition out, List<RegionStatus> regions, Metric metric,
            ToDoubleFunction<RegionStatus> value) {
        out.metric(metric);
        regions.forEach(region -> out.sample(value.applyAsDouble(region), "region", Long.toString(region.regionId())));
    }

    /** Returns the metrics of bulk work. */
    public static String admission(AdmissionQueue queue, long rollbacks) {
        Exposition out = new Exposition().value(Metric.ADMISSION_LIMIT_BYTES, queue.limitBytes());
        List<AdmissionQueue.Stats> stats = queue.stats();
        eachPriority(out, stats, Metric.ADMISSION_RUNNING_BYTES, AdmissionQueue.Stats::runningBytes);
        eachPriority(out, stats, Metric.ADMISSION_QUEUED_BYTES, AdmissionQueue.Stats::queuedBytes);
        eachPriority(out, stats, Metric.ADMISSION_REJECTED_TOTAL, AdmissionQueue.Stats::rejectedTotal);
        return out.value(Metric.CLUSTER_COMMIT_ROLLBACKS_TOTAL, rollbacks).toString();
    }

    private static void eachPriority(Exposition out, List<AdmissionQueue.Stats> stats, Metric metric,
            ToDoubleFunction<AdmissionQueue.Stats> value) {
        out.metric(metric);
        stats.forEach(one -> out.sample(value.applyAsDouble(one), "priority",
                one.priority().name().toLowerCase(Locale.ROOT)));
    }

    /** @param pending operators by kind, as {@code completed} */
    public static String control(long rootRevision, Map<String, Long> pending, Map<String, Long> completed) {
        Exposition out = new Exposition().value(Metric.ROOT_EVENTS_TOTAL, rootRevision);
        out.metric(Metric.CLUSTER_OPERATORS_PENDING);
        pending.forEach((kind, count) -> out.sample(count, "kind", kind));
        out.metric(Metric.CLUSTER_OPERATORS_TOTAL);
        completed.forEach((kind, count) -> out.sample(count, "kind", kind));
        return out.toString();
    }
}
