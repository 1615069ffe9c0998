package io.nokv.server.console;

import io.nokv.sql.api.Topology;
import java.util.List;

/**
 * The nodes and regions of a cluster.
 *
 * @param self the node that tells
 * @param summary a sentence on what may fail
 * @param regions null while no node leads, and for a user who is no administrator: they have the names of all mounts
 */
public record NodesPage(long self, boolean serves, String summary, List<Node> nodes, List<Topology.Region> regions) {
    public NodesPage(long self, boolean serves, String summary, List<Node> nodes) {
        this(self, serves, summary, nodes, null);
    }

    NodesPage withRegions(List<Topology.Region> all) {
        return new NodesPage(self, serves, summary, nodes, all);
    }

    /**
     * @param address where the other nodes reach it
     * @param http where its console is; null when it does not answer, as for all numbers of its own
     * @param role leader, follower, learner, ...
     * @param state as {@code nokv cluster status} says it
     * @param behind committed entries of the log that it has yet to apply
     * @param silentMillis since when the leader has not heard from it
     * @param note what is wrong with it or becomes of it; mostly empty
     */
    public record Node(long id, String address, String http, String role, String state, Long term, Long applied,
            Long behind, Long silentMillis, boolean drained, Long diskFree, Long diskSize, String version,
            String note, Store store) {}

    /**
     * The replicas of a node.
     *
     * @param zone empty if it has none
     * @param incoming replicas that are being copied to it
     */
    public record Store(String zone, int regions, int leaders, long bytes, int incoming) {}
}
