package io.nokv.cluster.recovery;

import io.nokv.base.error.NokvException;
import io.nokv.cluster.member.ClusterIds;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The input from which every survivor derives the same new cluster, by {@link RecoveryLayout}. It is stored as JSON.
 *
 * @param cluster the id of the new cluster
 * @param keepLaterCommits whether the survivors keep everything, even if that leaves transactions incomplete
 * @param survivors by node id
 */
public record RecoveryPlan(String cluster, boolean keepLaterCommits, List<NodeReport> survivors) {
    /**
     * Creates the plan for the nodes of {@code reports}; all other members count as lost.
     *
     * @throws NokvException INVALID_ARGUMENT if the reports are not of different nodes of one cluster
     */
    public static RecoveryPlan of(List<NodeReport> reports, boolean keepLaterCommits, long random) {
        List<String> clusters = reports.stream().map(NodeReport::cluster).distinct().toList();
        if (clusters.size() != 1) {
            throw NokvException.invalid("cannot create a recovery plan: "
                    + "the reports come from different clusters: " + clusters
                    + "; pass only the reports of one cluster, but note that a node without a report counts as lost. "
                    + "If a survivor has applied a plan, apply the same plan to the others instead");
        }
        if (reports.stream().map(NodeReport::node).distinct().count() < reports.size()) {
            throw NokvException.invalid("cannot create a recovery plan: "
                    + "two reports come from the same node; pass one report for each survivor");
        }
        return new RecoveryPlan(ClusterIds.recoveredFrom(clusters.getFirst(), random), keepLaterCommits,
                reports.stream().sorted(Comparator.comparingLong(NodeReport::node)).toList());
    }

    /** Returns the addresses of the survivors by id. */
    public Map<Long, String> addresses() {
        Map<Long, String> addresses = new TreeMap<>();
        survivors.forEach(report -> addresses.put(report.node(), report.members().get(report.node())));
        return addresses;
    }

    /** Returns the addresses of the members that have no report, by id. */
    public Map<Long, String> lostNodes() {
        Map<Long, String> lost = new TreeMap<>();
        survivors.forEach(report -> lost.putAll(report.members()));
        lost.keySet().removeAll(addresses().keySet());
        return lost;
    }
}
