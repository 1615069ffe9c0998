package io.nokv.server.cluster;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.kv.members.MemberList;
import io.nokv.proto.cluster.v1.Node;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Nodes are upgraded one by one: what an older version cannot read is written only when there is none left. */
final class OlderNodes {
    private OlderNodes() {}

    /**
     * @param members where they are, by id
     * @param isNewer whether a node can read it
     * @param older what an older version is like, as in "knows one region only"
     * @return what to do first, for people; null when every node can read it
     */
    static String problem(Nodes nodes, Map<Long, String> members, Predicate<Node> isNewer, String older) {
        for (Map.Entry<Long, Node> node : nodes.askAll(members).entrySet()) {
            if (node.getValue() == null) {
                return "node " + node.getKey() + " does not answer; start it, or take it out of the cluster first";
            }
            if (!isNewer.test(node.getValue())) {
                return "node " + node.getKey() + " is of a version that " + older + "; upgrade it first";
            }
        }
        return null;
    }

    /** Refuses with UNSUPPORTED while a member could not read the newer rows of mounts and users. */
    static void requireNewFormats(Nodes nodes, MemberList members, LongFunction<String> addressOf) {
        Map<Long, String> addresses = new TreeMap<>();
        members.present().forEach(member -> addresses.put(member.id(), addressOf.apply(member.id())));
        String problem = problem(nodes, addresses, Node::getKnowsIndexes,
                "cannot read indexes, quotas of owners, subtree authorities, purged mounts or users with a uid");
        if (problem != null) {
            throw new NamespaceException(Reason.UNSUPPORTED, problem);
        }
    }
}
