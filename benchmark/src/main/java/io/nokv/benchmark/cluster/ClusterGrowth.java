package io.nokv.benchmark.cluster;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.group.Ports;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.server.cluster.ClusterConversion;
import io.nokv.server.cluster.transport.Nodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** One server becomes three nodes, then five, then three others, while clients write. */
@Command(name = "growth", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "A server with the database that you name becomes a cluster of three nodes, then of five; then the node that leads and another one are removed. All the time clients make files.",
        "Prints how long each step took and how long clients waited, and whether anything is missing or damaged in the end."})
final class ClusterGrowth implements Callable<Integer> {
    private static final int MOST = 5;
    private static final long PATIENCE_NANOS = 3_600_000_000_000L;
    private static final long CALL_MILLIS = 60_000;
    private static final Set<MemberRole> VOTERS = Set.of(MemberRole.MEMBER_ROLE_LEADER,
            MemberRole.MEMBER_ROLE_FOLLOWER);

    /** What a step does, and waits for. */
    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    @Option(names = "--data", paramLabel = "DIR", required = true, description = "The data directory of a single server that does not run. It is copied and stays as it is.")
    private Path data;

    @Option(names = "--clients", defaultValue = "8", description = "Clients that make files all the time, over gRPC (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(names = "--seconds", defaultValue = "20", description = "Measured seconds between the steps (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--memory", defaultValue = "3", description = "GiB for each node (default: ${DEFAULT-VALUE}).")
    private int memoryGib;

    @Option(names = "--dir", defaultValue = "benchmark/target/cluster-growth", description = "Where the nodes live; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory;

    private final List<ServerNode> nodes = new ArrayList<>();
    private final List<FileMaker> makers = new ArrayList<>();
    /** Where clients find nodes that run. */
    private final List<String> known = new CopyOnWriteArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path place = directory.toAbsolutePath();
        try (Scratch _ = new Scratch(place); Nodes asked = new Nodes(InsecureChannelCredentials.create())) {
            copy(data, place.resolve("node-1"));
            int[] ports = Ports.free(2 * MOST);
            for (int i = 0; i < MOST; i++) {
                nodes.add(new ServerNode(place.resolve("node-" + (i + 1)), ports[2 * i], ports[2 * i + 1],
                        (long) memoryGib << 30));
            }
            try {
                return grow(asked);
            } finally {
                nodes.forEach(ServerNode::close);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private int grow(Nodes asked) throws IOException, InterruptedException {
        long began = System.nanoTime();
        start(0);
        System.out.printf(Locale.ROOT, "the server is ready after %.1f s%n%n", (System.nanoTime() - began) / 1e9);
        for (int i = 0; i < clients; i++) {
            makers.add(new GrpcFileMaker("default", "growth-" + i, known, i));
        }
        makers.forEach(FileMaker::start);
        rest();
        makers.forEach(FileMaker::takeWaits);
        System.out.printf(Locale.ROOT, "%-38s %8s %9s %8s %8s %10s%n", "", "s", "creates/s", "p50 ms", "p99 ms",
                "longest ms");
        measure("one server", this::rest);
        measure("it becomes the first node", () -> begin(asked));
        measure("two nodes join, until three vote", () -> {
            start(1, "--join", address(0));
            start(2, "--join", address(0));
            awaitVoters(asked, 3);
        });
        measure("three nodes", this::rest);
        measure("two nodes join, until five vote", () -> {
            start(3, "--join", address(0));
            start(4, "--join", address(0));
            awaitVoters(asked, 5);
        });
        measure("five nodes", this::rest);
        measure("the leader and another one are removed", () -> {
            long leader = leader(asked);
            remove(asked, leader);
            remove(asked, leader == 2 ? 3 : 2);
            awaitVoters(asked, 3);
        });
        measure("three nodes", this::rest);
        return check() ? 0 : 1;
    }

    private void measure(String what, Step step) throws IOException, InterruptedException {
        long from = System.nanoTime();
        step.run();
        long end = System.nanoTime();
        double took = (end - from) / 1e9;
        Histogram waits = new Histogram(3);
        for (FileMaker maker : makers) {
            // Whoever waits at the end has waited because of this step.
            maker.awaitAnswerAfter(end, PATIENCE_NANOS);
            waits.add(maker.takeWaits());
        }
        System.out.printf(Locale.ROOT, "%-38s %8.1f %,9.0f %8.1f %8.1f %,10.0f%n", what, took,
                waits.getTotalCount() / took, waits.getValueAtPercentile(50) / 1e3,
                waits.getValueAtPercentile(99) / 1e3, waits.getMaxValue() / 1e3);
    }

    private void rest() {
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        while (System.nanoTime() - end < 0) {
            Pause.millis(20);
        }
    }

    private void start(int node, String... more) throws IOException {
        nodes.get(node).start(more);
        known.add(nodes.get(node).grpcAddress());
    }

    private String address(int node) {
        return nodes.get(node).nodeAddress();
    }

    private void begin(Nodes asked) throws IOException {
        ClusterConversion.request(nodes.getFirst().directory(), address(0));
        await("the server takes no others in", () -> {
            Node node = asked.ask(address(0));
            return node != null && node.getServes();
        });
    }

    private interface Condition {
        boolean holds();
    }

    private static void await(String otherwise, Condition condition) throws IOException {
        long from = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - from > PATIENCE_NANOS) {
                throw new IOException(otherwise);
            }
            Pause.millis(50);
        }
    }

    private void awaitVoters(Nodes asked, int count) throws IOException {
        await("there are not " + count + " nodes that vote", () -> {
            List<Member> members = members(asked);
            return members.size() == count && members.stream().allMatch(member -> VOTERS.contains(member.getRole()));
        });
    }

    /** As the leader sees them; empty while nobody answers. */
    private List<Member> members(Nodes asked) {
        for (ServerNode node : nodes) {
            try {
                if (node.isAlive()) {
                    return asked.at(node.nodeAddress(), CALL_MILLIS)
                            .listMembers(ListMembersRequest.getDefaultInstance()).getMembersList();
                }
            } catch (StatusRuntimeException e) {
                // It is starting, or on its way out: the next one knows as much.
                continue;
            }
        }
        return List.of();
    }

    private long leader(Nodes asked) throws IOException {
        long[] id = {0};
        await("no node leads", () -> {
            members(asked).stream().filter(member -> member.getRole() == MemberRole.MEMBER_ROLE_LEADER)
                    .forEach(member -> id[0] = member.getId());
            return id[0] != 0;
        });
        return id[0];
    }

    private void remove(Nodes asked, long id) throws IOException {
        boolean[] isRepeated = {false};
        await("node " + id + " cannot be removed", () -> {
            try {
                asked.at(otherThan(id, asked), CALL_MILLIS)
                        .removeMember(RemoveMemberRequest.newBuilder().setId(id).setAgain(isRepeated[0]).build());
                return true;
            } catch (StatusRuntimeException e) {
                isRepeated[0] = true;
                return false;
            }
        });
    }

    /** Where another node is reached. It may be on its way out, and then the next attempt finds one that stays. */
    private String otherThan(long id, Nodes asked) {
        return nodes.reversed().stream().filter(ServerNode::isAlive).map(ServerNode::nodeAddress)
                .filter(address -> asked.ask(address) instanceof Node node && node.getId() != id).findFirst()
                .orElseThrow();
    }

    private boolean check() throws IOException, InterruptedException {
        long acknowledged = 0;
        long lost = 0;
        for (FileMaker maker : makers) {
            acknowledged += maker.stop();
            lost += maker.lost();
        }
        System.out.printf(Locale.ROOT, "%n%,d acknowledged changes, %d of them missing%n", acknowledged, lost);
        List<ServerNode> left = nodes.stream().filter(ServerNode::isAlive).toList();
        left.forEach(ServerNode::close);
        boolean isClean = true;
        for (ServerNode node : left) {
            isClean &= node.check();
        }
        return lost == 0 && isClean;
    }
}
