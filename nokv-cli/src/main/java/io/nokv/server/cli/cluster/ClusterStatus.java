package io.nokv.server.cli.cluster;

import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.StoreUsage;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.admin.BlobPlacement;
import io.nokv.server.cluster.admin.ClusterSummary;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.sqlline.ControlCharacters;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nokv cluster status}: what the nodes say of themselves, and what follows for those who depend on the cluster. */
@Command(name = "status", description = {
        "Shows the state of each node, and the regions that need attention.",
        "Exits with 3 while any region is unavailable."}, footer = {
                "", "Example: nokv cluster status"})
final class ClusterStatus extends MemberCommands.OnMembers {
    /** A region is briefly without a leader after each split or election, so the command waits this long before it reports one. */
    private static final long SETTLE_NANOS = 3_000_000_000L;
    private static final long POLL_NANOS = 200_000_000L;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    ClusterStatus(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        return withNodes((config, nodes) -> {
            Map<Long, String> addresses = new TreeMap<>();
            Set<Long> voters = new TreeSet<>();
            ListMembersResponse members = ListMembersResponse.getDefaultInstance();
            try {
                members = ask(known(config), nodes,
                        node -> node.listMembers(ListMembersRequest.getDefaultInstance()));
                for (Member member : members.getMembersList()) {
                    addresses.put(member.getId(), member.getAddress());
                    if (ClusterSummary.votes(member)) {
                        voters.add(member.getId());
                    }
                }
            } catch (CommandFailure e) {
                // None of them answers, which is worth showing where it is known who they are.
                config.cluster().members().forEach((id, address) -> addresses.put(id.longValue(), address));
                voters.addAll(addresses.keySet());
                if (addresses.isEmpty()) {
                    throw e;
                }
            }
            Map<Long, Node> all;
            ListRegionsResponse regions;
            ClusterSummary summary;
            long deadline = System.nanoTime() + SETTLE_NANOS;
            while (true) {
                all = ClusterSummary.markForeign(nodes.askAll(addresses), members.getClusterId());
                regions = members.getMembersCount() == 0
                        ? ListRegionsResponse.getDefaultInstance()
                        : regions(known(config), nodes);
                summary = ClusterSummary.of(all, voters, regions);
                if (!summary.serves() || (summary.isAvailable() && regions.getRegionsCount() > 0)
                        || System.nanoTime() - deadline > 0) {
                    break;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            print(terminal.out(), all, addresses, voters, regions, members.getMembersList(), json);
            if (summary.isAvailable()) {
                Map<Long, Node> answers = all;
                addresses.keySet().removeIf(id -> answers.get(id) == null || !answers.get(id).getProblem().isEmpty());
                BlobPlacement.findings(nodes, addresses).forEach((json ? terminal.err() : terminal.out())::println);
            }
            if (!json) {
                MemberCommands.printNotes(members, terminal);
            }
            if (summary.isAvailable() && regions.getRegionsCount() == 0) {
                terminal.err().println("cannot check the regions: no node has listed them; try again");
                return ExitCode.UNAVAILABLE;
            }
            if (json && !summary.isAvailable()) {
                terminal.err().println(summary);
            }
            return summary.isAvailable() ? ExitCode.OK : ExitCode.UNAVAILABLE;
        });
    }

    /** Returns the regions and stores; none if no node answers. */
    static ListRegionsResponse regions(List<String> addresses, Nodes nodes) {
        try {
            return ask(addresses, nodes, node -> node.listRegions(ListRegionsRequest.getDefaultInstance()));
        } catch (CommandFailure e) {
            return ListRegionsResponse.getDefaultInstance();
        }
    }

    /**
     * Prints a row for each node; returns whether one serves.
     *
     * @param nodes by id; null for one that does not answer
     * @param addresses those of the ports for other nodes, by id
     * @param voters those of which a majority must run
     */
    static <I extends Number> boolean print(PrintStream out, Map<I, Node> nodes, Map<I, String> addresses,
            Set<I> voters,
            ListRegionsResponse regions, List<Member> members, boolean json) {
        Table table = new Table("node", "state", "term", "applied", "jdbc", "grpc", "http", "reads", "zone", "regions",
                "leaders", "used_bytes", "free_bytes", "address");
        nodes.forEach((id, node) -> {
            String state = ClusterSummary.stateOf(node);
            StoreUsage store = ClusterSummary.storeOf(regions, id.longValue());
            String zone = store.getZone().isEmpty() ? null : store.getZone();
            String address = addresses.get(id);
            UnaryOperator<String> reachable = port -> ClusterSection.advertised(address, port);
            if (node == null) {
                table.row(id, state, null, null, null, null, null, null, zone, store.getRegions(), store.getLeaders(),
                        store.getBytes(), null, address);
            } else {
                table.row(id, state, node.getTerm(), node.getAppliedIndex(), reachable.apply(node.getJdbcAddress()),
                        reachable.apply(node.getGrpcAddress()), reachable.apply(node.getHttpAddress()),
                        reachable.apply(node.getReplicaJdbcAddress()), zone,
                        store.getRegions(), store.getLeaders(), store.getBytes(), node.getDiskFreeBytes(), address);
            }
        });
        table.print(out, json);
        ClusterSummary summary = ClusterSummary.of(nodes, voters, regions);
        if (!json) {
            out.println(summary);
            ClusterSummary.findings(nodes, regions, members)
                    .forEach(line -> out.println(ControlCharacters.escape(line)));
        }
        return summary.serves();
    }
}
