package io.nokv.cluster.region;

import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.RegionMap;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The replicas of one node at one revision of its store. Periodic checks use it, so that they cost nothing per region. Immutable.
 *
 * @param all the descriptors in key order
 * @param ranges their keys, joined
 * @param isWhole whether they cover every key
 * @param allServe whether no replica is waiting, frozen or stopped
 * @param byLeader one replica for each node that leads some of them, and under 0 one without a known leader
 * @param led how many of them this node leads
 * @param problem why the replicas do not count towards a majority; empty if they do
 */
public record ReplicaLayout(long revision, List<RegionDescriptor> all, List<KeyRange> ranges, boolean isWhole,
        boolean allServe,
        Map<Long, RegionStatus> byLeader, int led, String problem) {
    static final ReplicaLayout NONE = new ReplicaLayout(-1, List.of(), List.of(), false, true, Map.of(), 0, "");

    static ReplicaLayout of(RaftStore store) {
        long revision = store.revision();
        List<RegionStatus> replicas = store.regions();
        List<RegionStatus> described = replicas.stream().filter(status -> status.region() != null)
                .sorted(Comparator.comparing(status -> Boundary.startOf(status.region()))).toList();
        List<RegionDescriptor> all = described.stream().map(RegionStatus::region).toList();
        Map<Long, RegionStatus> byLeader = new LinkedHashMap<>();
        described.forEach(
                status -> byLeader.putIfAbsent(status.isLeader() ? store.storeId() : status.leaderStoreId(), status));
        return new ReplicaLayout(revision, all,
                CompleteVersion.join(all.stream().map(RegionDescriptor::range).toList()), RegionMap.isWhole(all),
                replicas.stream().allMatch(status -> status.state() == RegionStatus.State.SERVING), byLeader,
                (int) described.stream().filter(RegionStatus::isLeader).count(), problemOf(replicas));
    }

    private static String problemOf(List<RegionStatus> replicas) {
        for (RegionStatus region : replicas) {
            if (region.lacksEntries()) {
                return "is catching up after losing acknowledged log entries";
            }
            if (region.state() == RegionStatus.State.STOPPED) {
                return "its replica of region " + region.regionId() + " has stopped";
            }
        }
        return "";
    }
}
