package io.nokv.server.cluster.admin;

import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.StoreUsage;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.console.NodesPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Puts what the leader says of the nodes, and what they say of themselves, on the console's page. */
public final class MembersPage {
    private MembersPage() {}

    public static NodesPage of(long self, ListMembersResponse members, ListRegionsResponse regions, Nodes connections) {
        Map<Long, String> addresses = new TreeMap<>();
        Set<Long> voters = new TreeSet<>();
        for (Member member : members.getMembersList()) {
            addresses.put(member.getId(), member.getAddress());
            if (ClusterSummary.votes(member)) {
                voters.add(member.getId());
            }
        }
        Map<Long, Node> answers = ClusterSummary.markForeign(connections.askAll(addresses), members.getClusterId());
        List<NodesPage.Node> nodes = new ArrayList<>();
        for (Member member : members.getMembersList()) {
            nodes.add(node(member, answers.get(member.getId()), ClusterSummary.storeOf(regions, member.getId())));
        }
        ClusterSummary summary = ClusterSummary.of(answers, voters, regions);
        return new NodesPage(self, summary.serves(), summary.toString(), nodes);
    }

    /** @param self null when it does not answer */
    private static NodesPage.Node node(Member member, Node self, StoreUsage usage) {
        NodesPage.Store store = new NodesPage.Store(usage.getZone(), usage.getRegions(), usage.getLeaders(),
                usage.getBytes(), usage.getIncoming());
        String role = member.getRole().name().substring("MEMBER_ROLE_".length()).toLowerCase(Locale.ROOT);
        Long behind = member.hasEntriesBehind() ? member.getEntriesBehind() : null;
        Long silent = member.hasSilentMillis() && member.getRole() != MemberRole.MEMBER_ROLE_LEADER
                ? member.getSilentMillis()
                : null;
        return self == null
                ? new NodesPage.Node(member.getId(), member.getAddress(), null, role, ClusterSummary.stateOf(null),
                        null,
                        null, behind, silent, member.getDrained(), null, null, null, member.getNote(), store)
                : new NodesPage.Node(member.getId(), member.getAddress(), self.getHttpAddress(), role,
                        ClusterSummary.stateOf(self), self.getTerm(), self.getAppliedIndex(), behind, silent,
                        member.getDrained(), self.getDiskSizeBytes() == 0 ? null : self.getDiskFreeBytes(),
                        self.getDiskSizeBytes() == 0 ? null : self.getDiskSizeBytes(), self.getVersion(),
                        member.getNote(), store);
    }
}
