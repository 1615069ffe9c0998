package io.nokv.server.cluster.admin;

import io.nokv.server.metrics.Metric;
import io.nokv.control.node.ControlNode;
import io.nokv.control.schedule.Operator;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.proto.cluster.v1.StoreUsage;
import io.nokv.server.metrics.ClusterMetrics;
import io.nokv.server.metrics.Exposition;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** The metrics of the whole cluster, which only the coordinator's node exports. */
public final class CoordinatorMetrics {
    private static final int MAX_HOT_REGIONS = 10;

    private CoordinatorMetrics() {}

    public static String of(ListRegionsResponse cluster) {
        Exposition out = new Exposition().metric(Metric.CLUSTER_REGIONS);
        for (RegionHealth health : List.of(RegionHealth.REGION_HEALTH_HEALTHY,
                RegionHealth.REGION_HEALTH_UNDER_REPLICATED, RegionHealth.REGION_HEALTH_UNAVAILABLE)) {
            out.sample(
                    (double) cluster.getRegionsList().stream().filter(region -> region.getHealth() == health).count(),
                    "health", health.name().substring("REGION_HEALTH_".length()).toLowerCase(Locale.ROOT));
        }
        out.metric(Metric.CLUSTER_HOTTEST_REGION_COMMITS);
        out.sample((double) cluster.getRegionsList().stream().mapToLong(Region::getCommitsPerSecond).max().orElse(0));
        List<Region> hot = cluster.getRegionsList().stream().filter(region -> ClusterSummary.load(region) > 0)
                .sorted(Comparator.comparingLong(region -> -ClusterSummary.load(region))).limit(MAX_HOT_REGIONS)
                .toList();
        eachRegion(out, hot, Metric.CLUSTER_HOT_REGION_COMMITS,
                Region::getCommitsPerSecond);
        eachRegion(out, hot, Metric.CLUSTER_HOT_REGION_READS,
                Region::getReadsPerSecond);
        eachStore(out, cluster, Metric.CLUSTER_STORE_REGIONS,
                StoreUsage::getRegions);
        eachStore(out, cluster, Metric.CLUSTER_STORE_LEADERS,
                StoreUsage::getLeaders);
        eachStore(out, cluster, Metric.CLUSTER_STORE_USED_BYTES,
                StoreUsage::getBytes);
        eachStore(out, cluster, Metric.CLUSTER_STORE_CAPACITY_BYTES,
                StoreUsage::getDiskSizeBytes);
        eachStore(out, cluster, Metric.CLUSTER_STORE_INCOMING_REPLICAS,
                StoreUsage::getIncoming);
        return out.toString();
    }

    /** Directories are named by inode number, because the metrics need no login. */
    private static void eachRegion(Exposition out, List<Region> regions, Metric metric,
            ToDoubleFunction<Region> value) {
        out.metric(metric);
        regions.forEach(region -> out.sample(value.applyAsDouble(region), "region", Long.toString(region.getId()),
                "directory", region.getHotDirectory()));
    }

    private static void eachStore(Exposition out, ListRegionsResponse cluster, Metric metric,
            ToDoubleFunction<StoreUsage> value) {
        out.metric(metric);
        cluster.getStoresList()
                .forEach(store -> out.sample(value.applyAsDouble(store), "node", Long.toString(store.getId())));
    }

    /** Returns the metrics of a node's control plane. Only the coordinator's include the regions and stores. */
    public static String ofNode(ControlNode control, long rootRevision, ClusterService service) {
        Map<String, Long> pending = new TreeMap<>();
        Map<String, Long> completed = new TreeMap<>();
        for (Operator.Kind kind : Operator.Kind.values()) {
            pending.put(kind.label(), control.pendingOperators(kind));
            completed.put(kind.label(), control.completedOperators(kind));
        }
        return ClusterMetrics.control(rootRevision, pending, completed)
                + (control.coordinator() == null ? "" : of(service.regionsWithoutNames()));
    }
}
