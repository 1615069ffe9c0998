package io.nokv.cluster.recovery;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.cluster.region.BoundaryNames;
import io.nokv.control.regions.Boundary;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.replica.NewRegions;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The regions of a recovered cluster: a pure function of the plan. Replicas of different ages may overlap, so it chooses one for each range between two
 * boundaries of any of them.
 *
 * @param regions in key order, each with one voter
 * @param cut later commits are rolled back on all nodes; {@link Timestamp#MAX} if none are
 * @param timestamps the new root issues timestamps above it
 * @param damaged the regions that have lost their majority, as last known
 */
public record RecoveryLayout(List<RegionDescriptor> regions, Timestamp cut, Timestamp timestamps,
        List<RegionDescriptor> damaged) {
    private record Candidate(NodeReport node, NodeReport.Replica replica, RegionDescriptor region) {
        long completeVersion() {
            return replica.isComplete() ? node.completeVersion() : 0;
        }

        boolean isReadableAt(long version) {
            return version <= completeVersion() && replica.safePoint() <= version;
        }
    }

    /** A range with the replicas that contain it. */
    private record Interval(KeyRange range, List<Candidate> candidates) {}

    private static final Comparator<Candidate> BY_AGE = Comparator
            .comparingLong((Candidate one) -> one.region.epoch().version())
            .thenComparingLong(one -> one.replica.term()).thenComparingLong(one -> one.replica.index());

    /**
     * Derives the layout.
     *
     * @throws NokvException INVALID_ARGUMENT if a range has no replica, no majority is lost, or no consistent version is known
     */
    public static RecoveryLayout of(RecoveryPlan plan) {
        List<Interval> intervals = intervals(plan);
        intervals.stream().filter(interval -> interval.candidates.isEmpty()).findFirst().ifPresent(gap -> {
            throw NokvException.invalid("cannot recover the cluster: "
                    + "no report contains a replica of the key range " + describe(gap.range)
                    + "; add the reports of all surviving nodes, or restore a backup");
        });
        Set<Long> survivors = plan.addresses().keySet();
        List<RegionDescriptor> damaged = intervals.stream()
                .map(interval -> Collections.max(interval.candidates,
                        Comparator.comparingLong((Candidate one) -> one.region.epoch().version())
                                .thenComparingLong(one -> one.region.epoch().confVersion())).region)
                .distinct().filter(region -> !hasMajority(region, survivors)).toList();
        if (damaged.isEmpty()) {
            throw NokvException.invalid("no recovery is needed: every region has a majority on the nodes " + survivors
                    + "; start them, and remove the lost nodes with nokv cluster remove");
        }
        // The commits of a single region are in one log, of which every prefix is consistent.
        Timestamp cut = plan.keepLaterCommits() || intervals.size() == 1 ? Timestamp.MAX : consistentVersion(intervals);
        return new RecoveryLayout(assign(intervals, cut), cut,
                new Timestamp(plan.survivors().stream().mapToLong(NodeReport::timestamps).max().orElse(0)), damaged);
    }

    private static List<Interval> intervals(RecoveryPlan plan) {
        List<Candidate> all = plan.survivors().stream()
                .flatMap(
                        node -> node.replicas().stream().map(replica -> new Candidate(node, replica, replica.region())))
                .toList();
        NavigableMap<byte[], List<Candidate>> byStart = new TreeMap<>(Bytes.ORDER);
        byStart.put(Bytes.EMPTY, new ArrayList<>());
        for (Candidate one : all) {
            byStart.putIfAbsent(one.region.range().from(), new ArrayList<>());
            if (one.region.range().to() != null) {
                byStart.putIfAbsent(one.region.range().to(), new ArrayList<>());
            }
        }
        for (Candidate one : all) {
            byStart.tailMap(one.region.range().from(), true).entrySet().stream()
                    .takeWhile(start -> one.region.range().contains(start.getKey()))
                    .forEach(start -> start.getValue().add(one));
        }
        return byStart.entrySet().stream().map(
                start -> new Interval(new KeyRange(start.getKey(), byStart.higherKey(start.getKey())),
                        start.getValue()))
                .toList();
    }

    /** During a joint change, both the old and the new voters need a majority. */
    private static boolean hasMajority(RegionDescriptor region, Set<Long> survivors) {
        return hasMajority(region, Set.of(Peer.Role.VOTER, Peer.Role.INCOMING_VOTER), survivors) && hasMajority(region,
                Set.of(Peer.Role.VOTER, Peer.Role.OUTGOING_VOTER, Peer.Role.DEMOTING_VOTER), survivors);
    }

    private static boolean hasMajority(RegionDescriptor region, Set<Peer.Role> roles, Set<Long> survivors) {
        List<Long> voters = region.peers().stream().filter(peer -> roles.contains(peer.role())).map(Peer::storeId)
                .toList();
        return 2 * voters.stream().filter(survivors::contains).count() > voters.size();
    }

    /** Returns the highest version that some replica of every range has completely. */
    private static Timestamp consistentVersion(List<Interval> intervals) {
        long version = intervals.stream()
                .mapToLong(
                        interval -> interval.candidates.stream().mapToLong(Candidate::completeVersion).max().orElse(0))
                .min().orElse(0);
        for (Interval interval : intervals) {
            if (interval.candidates.stream().noneMatch(one -> one.completeVersion() > 0 && one.isReadableAt(version))) {
                throw NokvException.invalid(
                        "cannot recover the cluster consistently: no surviving replica of the key range "
                                + describe(interval.range)
                                + " has complete data at the version to which all regions must be rolled back; restore a "
                                + "backup, or pass --keep-later-commits, which may leave some transactions partially "
                                + "applied");
            }
        }
        return new Timestamp(version);
    }

    private static List<RegionDescriptor> assign(List<Interval> intervals, Timestamp cut) {
        List<RegionDescriptor> regions = new ArrayList<>();
        Map<Long, Integer> assigned = new HashMap<>();
        @Nullable
        Candidate previous = null;
        for (Interval interval : intervals) {
            List<Candidate> fit = fit(interval.candidates, cut);
            boolean continues = previous != null && fit.contains(previous);
            Candidate chosen = previous != null && continues
                    ? previous
                    : Collections.min(fit, Comparator.comparing(one -> assigned.getOrDefault(one.node.node(), 0)));
            byte[] from = continues ? regions.removeLast().range().from() : interval.range.from();
            regions.add(NewRegions.describe(regions.size(), new KeyRange(from, interval.range.to()),
                    List.of(chosen.node.node())));
            assigned.merge(chosen.node.node(), 1, Integer::sum);
            previous = chosen;
        }
        return regions;
    }

    /** Returns the replicas that have the most: all that are complete at a cut, or else those with the newest log. */
    private static List<Candidate> fit(List<Candidate> candidates, Timestamp cut) {
        Candidate newest = Collections.max(candidates, BY_AGE);
        return candidates.stream().filter(
                one -> cut.equals(Timestamp.MAX) ? BY_AGE.compare(one, newest) == 0 : one.isReadableAt(cut.value()))
                .toList();
    }

    /** Names a range as {@code nokv cluster regions} does, but with the numbers of mounts and directories. */
    public static String describe(KeyRange range) {
        BoundaryNames names = BoundaryNames.numbered();
        return "from " + (range.from().length == 0 ? "the root" : names.of(new Boundary(range.from()))) + " to "
                + (range.to() == null ? "the end" : names.of(new Boundary(range.to())));
    }
}
