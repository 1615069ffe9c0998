package io.nokv.server.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.cluster.health.NodeHealth;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Whoever stops one node after the other goes by this. */
class ClusterSummaryTest {
    private static final Node LEADS = Node.newBuilder().setServes(true).setLeaderId(1).build();
    private static final Node FOLLOWS = Node.newBuilder().setLeaderId(1).build();

    private static String summary(Node first, Node second, Node third) {
        Map<Integer, Node> nodes = new HashMap<>();
        nodes.put(1, first);
        nodes.put(2, second);
        nodes.put(3, third);
        return ClusterSummary.of(nodes, Set.of(1, 2, 3)).toString();
    }

    @Test
    void onlyNodesThatTakePartMakeOthersDispensable() {
        String last = "The cluster serves. No further node may fail.";
        assertEquals("The cluster serves. 1 more of its nodes may fail.", summary(LEADS, FOLLOWS, FOLLOWS));
        assertEquals(last, summary(LEADS, FOLLOWS, null));
        assertEquals(last, summary(LEADS, FOLLOWS, Node.newBuilder().setProblem("starting").build()));
        assertEquals(last, summary(LEADS, FOLLOWS, FOLLOWS.toBuilder().setProblem("its disk is full").build()));
        assertEquals(last, summary(LEADS, FOLLOWS, Node.getDefaultInstance()));
    }

    private static ClusterSummary withRegion(Node leader, RegionHealth health) {
        return ClusterSummary.of(Map.of(1, LEADS, 2, leader, 3, FOLLOWS), Set.of(1, 2, 3), ListRegionsResponse
                .newBuilder().addRegions(Region.newBuilder().setId(7).setLeaderId(2).setHealth(health)).build());
    }

    @Test
    void aRegionNeedsALeaderThatCanCommit() {
        Node second = FOLLOWS.toBuilder().setId(2).build();
        Node stalled = second.toBuilder().setProblem(NodeHealth.CANNOT_COMMIT + "its disk hangs").build();
        assertTrue(withRegion(second, RegionHealth.REGION_HEALTH_UNDER_REPLICATED).isAvailable());
        for (ClusterSummary summary : List.of(withRegion(second, RegionHealth.REGION_HEALTH_UNAVAILABLE),
                withRegion(stalled, RegionHealth.REGION_HEALTH_HEALTHY))) {
            assertFalse(summary.isAvailable());
            assertEquals("The cluster is partly available: 1 region has no leader that can commit.",
                    summary.toString());
        }
    }

    @Test
    void aLostMajorityIsReportedWithItsPathAndTheNextStep() {
        Map<Integer, Node> nodes = new HashMap<>();
        nodes.put(1, LEADS.toBuilder().setId(1).build());
        nodes.put(2, null);
        nodes.put(3, FOLLOWS.toBuilder().setId(3).build());
        nodes.put(4, null);
        ListRegionsResponse regions = ListRegionsResponse.newBuilder().setReplicas(3)
                .addRegions(Region.newBuilder().setId(1).setLeaderId(1).addAllMembers(List.of(1L, 2L, 3L)))
                .addRegions(
                        Region.newBuilder().setId(7).setStart("training:/images").addAllMembers(List.of(2L, 3L, 4L)))
                .build();
        assertFalse(ClusterSummary.of(nodes, nodes.keySet(), regions).isAvailable());
        assertEquals(List.of("Unavailable regions: 7 (from training:/images).",
                "1 region has lost its majority. Start the nodes [2, 4], or run nokv cluster recover if their data is lost. "
                        + "Removing them does not help."),
                ClusterSummary.findings(nodes, regions, List.of(silent(2, 3_600), silent(4, 300))));
        assertEquals(
                "1 region has lost its majority. Start the nodes [2, 4] if they are down. Removing them does not help.",
                ClusterSummary.findings(nodes, regions, List.of(silent(2, 3_600), silent(4, 3))).getLast());
    }

    @Test
    void theNodesOfEachReleaseAreNamedDuringAnUpgrade() {
        Node old = FOLLOWS.toBuilder().setVersion("0.9.0").build();
        Node upgraded = FOLLOWS.toBuilder().setVersion("0.10.0").build();
        ListRegionsResponse regions = ListRegionsResponse.getDefaultInstance();
        Map<Integer, Node> nodes = new TreeMap<>(Map.of(1, upgraded, 2, old, 3, old));
        nodes.put(4, null);
        assertEquals(List.of("The nodes run different releases: 0.9.0 on [2, 3], 0.10.0 on [1]."),
                ClusterSummary.findings(nodes, regions, List.of()));
        nodes.putAll(Map.of(2, upgraded, 3, upgraded));
        assertEquals(List.of(), ClusterSummary.findings(nodes, regions, List.of()));
    }

    private static Member silent(long id, long seconds) {
        return Member.newBuilder().setId(id).setSilentMillis(seconds * 1_000).build();
    }

    @Test
    void nodesThatStartAreThere() {
        Node starts = Node.newBuilder().setProblem("starting").build();
        assertEquals("The cluster does not serve yet: its nodes are choosing a leader.", summary(starts, starts, null));
        assertEquals("The cluster does not serve: 2 of its nodes must run, and 1 answer.", summary(null, starts, null));
    }
}
