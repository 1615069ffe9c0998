package io.nokv.server.cluster.admin;

import io.nokv.base.error.RegionUnavailable;
import io.nokv.cluster.health.NodeHealth;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.Membership;
import io.nokv.control.node.MajorityClock;
import io.nokv.control.schedule.RegionView;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.proto.cluster.v1.RegionOrBuilder;
import io.nokv.proto.cluster.v1.StoreUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the answers of the nodes mean for those who depend on the cluster. Its text is a sentence.
 *
 * @param serves whether a node serves clients
 * @param answering of those that vote; while the cluster serves those that take part, for the others help nobody when one fails
 * @param needed for a majority
 * @param isMigrating whether a node waits for the migration of the stopped cluster
 * @param unavailable the number of regions without a leader that can commit
 */
public record ClusterSummary(boolean serves, long answering, long needed, boolean isMigrating, long unavailable) {

    private static final String FOREIGN = "belongs to another cluster: ";
    private static final int MAX_NAMED = 3;

    /**
     * @param nodes by id; null for one that does not answer
     * @param voters those of which a majority must run
     */
    public static <I> ClusterSummary of(Map<I, Node> nodes, Set<I> voters) {
        boolean serves = nodes.values().stream().anyMatch(node -> node != null && node.getServes());
        return new ClusterSummary(serves, voters.stream().map(nodes::get)
                .filter(node -> node != null && (serves ? takesPart(node) : mayVote(node))).count(),
                voters.size() / 2 + 1, nodes.values().stream().anyMatch(node -> node != null && node.hasMigration()),
                0);
    }

    /** As {@link #of(Map, Set)}. With a replication factor, the region with the fewest answering voters decides, or the root while none serves. */
    public static <I extends Number> ClusterSummary of(Map<I, Node> nodes, Set<I> voters, ListRegionsResponse regions) {
        ClusterSummary weakest = weakest(nodes, voters, regions);
        return new ClusterSummary(weakest.serves, weakest.answering, weakest.needed, weakest.isMigrating,
                regions.getRegionsList().stream().filter(isUnavailable(nodes)).count());
    }

    private static Predicate<Region> isUnavailable(Map<?, Node> nodes) {
        Set<Long> stalled = nodes.values().stream()
                .filter(node -> node != null && node.getProblem().startsWith(NodeHealth.CANNOT_COMMIT)).map(Node::getId)
                .collect(Collectors.toSet());
        boolean serves = nodes.values().stream().anyMatch(node -> node != null && node.getServes());
        return region -> region.getHealth() == RegionHealth.REGION_HEALTH_UNAVAILABLE
                || (serves && region.getLeaderId() == 0) || stalled.contains(region.getLeaderId());
    }

    /** Returns whether the cluster serves all regions. */
    public boolean isAvailable() {
        return serves && answering >= needed && unavailable == 0;
    }

    private static <I extends Number> ClusterSummary weakest(Map<I, Node> nodes, Set<I> voters,
            ListRegionsResponse regions) {
        ClusterSummary all = of(nodes, voters);
        if (regions.getReplicas() == 0) {
            return all;
        }
        Map<Long, Node> byId = new HashMap<>();
        nodes.forEach((id, node) -> byId.put(id.longValue(), node));
        return regions.getRegionsList().stream().limit(all.serves ? Long.MAX_VALUE : 1)
                .map(region -> region.getMembersList().stream().filter(id -> !region.getLearnersList().contains(id))
                        .collect(Collectors.toSet()))
                .distinct().map(ofRegion -> of(byId, ofRegion))
                .min(Comparator.comparingLong(summary -> summary.answering - summary.needed)).orElse(all);
    }

    /** Returns the replicas of a node; zeros if {@code regions} does not list it. */
    public static StoreUsage storeOf(ListRegionsResponse regions, long node) {
        return regions.getStoresList().stream().filter(store -> store.getId() == node).findFirst()
                .orElse(StoreUsage.getDefaultInstance());
    }

    /**
     * Returns sentences about the regions, and about nodes that take part and still need attention.
     *
     * @param members shows how long the nodes that do not answer have been silent; empty if that is unknown
     */
    public static <I> List<String> findings(Map<I, Node> nodes, ListRegionsResponse regions, List<Member> members) {
        List<String> lines = new ArrayList<>();
        list(regions, isUnavailable(nodes), _ -> "")
                .ifPresent(list -> lines.add("Unavailable regions: " + list + "."));
        adviceOnLostMajority(nodes, regions, members).ifPresent(lines::add);
        list(regions, region -> region.getHealth() == RegionHealth.REGION_HEALTH_UNDER_REPLICATED, _ -> "")
                .ifPresent(list -> lines.add("Under-replicated regions: " + list + "."));
        list(regions, region -> regions.getRegionsCount() > 1 && load(region) > 0, ClusterSummary::describeLoad)
                .ifPresent(list -> lines.add("Busiest regions: " + list + "."));
        list(regions, region -> region.getIncomingCount() > 0, region -> " to node "
                + region.getIncomingList().stream().map(String::valueOf).collect(Collectors.joining(" and ")))
                .ifPresent(list -> lines.add("Regions being copied: " + list + ". See nokv cluster operators."));

        nodes.forEach((id, node) -> {
            if (node != null && takesPart(node) && !node.getNotReady().isEmpty()) {
                lines.add("Node " + id + " is not ready: " + node.getNotReady() + ".");
            }
            if (node != null && node.getClockErrorMillis() != 0) {
                lines.add("The clock of node " + id + " is "
                        + MajorityClock.describe(node.getClockErrorMillis() * 1_000_000L) + ".");
            }
        });
        mixedReleases(nodes).ifPresent(lines::add);
        return lines;
    }

    /** Names the nodes of each release, if the nodes that answer do not all run the same one. */
    private static <I> Optional<String> mixedReleases(Map<I, Node> nodes) {
        // The length comes first, so that 0.9.0 precedes 0.10.0.
        Map<String, List<I>> byRelease = new TreeMap<>(
                Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        nodes.forEach((id, node) -> {
            if (node != null && !node.getVersion().isEmpty()) {
                byRelease.computeIfAbsent(node.getVersion(), _ -> new ArrayList<>()).add(id);
            }
        });
        return byRelease.size() < 2
                ? Optional.empty()
                : Optional
                        .of(byRelease.entrySet().stream().map(release -> release.getKey() + " on " + release.getValue())
                                .collect(Collectors.joining(", ", "The nodes run different releases: ", ".")));
    }

    /** Returns the next step if a majority of some region's voters does not answer. */
    private static Optional<String> adviceOnLostMajority(Map<?, Node> nodes, ListRegionsResponse regions,
            List<Member> members) {
        Set<Long> answering = nodes.values().stream().filter(node -> node != null && mayVote(node)).map(Node::getId)
                .collect(Collectors.toSet());
        Set<Long> missing = new TreeSet<>();
        long lost = 0;
        for (Region region : regions.getRegionsList()) {
            List<Long> voters = region.getMembersList().stream().filter(id -> !region.getLearnersList().contains(id))
                    .toList();
            List<Long> silent = voters.stream().filter(id -> !answering.contains(id)).toList();
            if (!silent.isEmpty() && 2 * silent.size() >= voters.size()) {
                missing.addAll(silent);
                lost++;
            }
        }
        boolean mayBePaused = members.stream().anyMatch(member -> missing.contains(member.getId())
                && member.hasSilentMillis()
                && member.getSilentMillis() < RegionUnavailable.RECOVERY_ADVICE_NANOS / 1_000_000L);
        return lost == 0
                ? Optional.empty()
                : Optional.of((lost == 1 ? "1 region has lost its" : lost + " regions have lost their")
                        + " majority. Start the nodes " + missing
                        + (mayBePaused
                                ? " if they are down. "
                                : ", or run nokv cluster recover if their data is lost. ")
                        + "Removing them does not help.");
    }

    static long load(RegionOrBuilder region) {
        return RegionView.load(region.getCommitsPerSecond(), region.getReadsPerSecond());
    }

    private static String describeLoad(Region region) {
        return " with " + region.getCommitsPerSecond() + " commits/s and " + region.getReadsPerSecond() + " reads/s"
                + (region.getHotDirectory().isEmpty() ? "" : ", busiest directory " + region.getHotDirectory());
    }

    /** Names the busiest few of the matching regions. */
    private static Optional<String> list(ListRegionsResponse regions, Predicate<Region> matches,
            Function<Region, String> detail) {
        List<Region> found = regions.getRegionsList().stream().filter(matches)
                .sorted(Comparator.comparingLong((Region region) -> load(region)).reversed()).toList();
        String named = found.stream().limit(MAX_NAMED).map(region -> region.getId() + " ("
                + (region.getStart().isEmpty() ? "root" : "from " + region.getStart()) + ")" + detail.apply(region))
                .collect(Collectors.joining(", "));
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(named + (found.size() > MAX_NAMED ? " and " + (found.size() - MAX_NAMED) + " more" : ""));
    }

    /** Returns {@code nodes} with each node of another cluster than {@code clusterId} marked, so that it counts as neither leader nor voter. */
    public static <I> Map<I, Node> markForeign(Map<I, Node> nodes, String clusterId) {
        Map<I, Node> marked = new LinkedHashMap<>(nodes);
        marked.replaceAll((_, node) -> node == null || !ClusterIds.differ(clusterId, node.getClusterId())
                ? node
                : node.toBuilder().setServes(false).setLeaderId(0).setProblem(FOREIGN + node.getClusterId()).build());
        return marked;
    }

    /** One that starts, or has no space, answers and confirms nothing. */
    private static boolean takesPart(Node node) {
        return node.getProblem().isEmpty() && node.getLeaderId() != 0;
    }

    /** A node without data cannot elect a leader, and neither can one of another cluster. */
    private static boolean mayVote(Node node) {
        return !node.getProblem().startsWith(FOREIGN) && !node.getProblem().startsWith(Membership.NO_DATA);
    }

    /** Whether the member counts for majorities. */
    public static boolean votes(Member member) {
        return switch (member.getRole()) {
            case MEMBER_ROLE_LEARNER, MEMBER_ROLE_SPARE, MEMBER_ROLE_GATEWAY -> false;
            default -> true;
        };
    }

    /** @param node null for one that does not answer */
    public static String stateOf(Node node) {
        if (node == null) {
            return "does not answer";
        }
        return !node.getProblem().isEmpty()
                ? node.getProblem()
                : node.getServes() ? "leads" : node.getLeaderId() == 0 ? "sees no leader" : "follows";
    }

    @Override
    public String toString() {
        if (serves && answering < needed) {
            return "The cluster is partly available: a region needs " + needed + " of its nodes, and " + answering
                    + " answer.";
        }
        if (serves && unavailable > 0) {
            return "The cluster is partly available: " + unavailable
                    + (unavailable == 1 ? " region has" : " regions have") + " no leader that can commit.";
        }
        if (serves) {
            return "The cluster serves. " + (answering > needed
                    ? answering - needed + " more of its nodes may fail."
                    : "No further node may fail.");
        }
        if (isMigrating) {
            return "The cluster does not serve yet: its nodes wait for all members in order to migrate it.";
        }
        return "The cluster does not serve" + (answering < needed
                ? ": " + needed + " of its nodes must run, and " + answering + " answer."
                : " yet: its nodes are choosing a leader.");
    }
}
