package io.nokv.benchmark.cluster;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills the node that serves, over and over, and measures how long clients get no answer. */
@Command(name = "failover", mixinStandardHelpOptions = true, sortOptions = false, description = "How long changes stop, over gRPC and over JDBC, when the node that serves is killed with kill -9 under load, and whether one is lost.")
final class ClusterFailOver implements Callable<Integer> {
    private static final String LAUNCHER = System.getProperty("nokv.launcher");
    private static final int NODES = 3;
    private static final long QUIET_NANOS = 50_000_000L;
    private static final long PATIENCE_NANOS = 60_000_000_000L;

    @Option(names = "--rounds", defaultValue = "20", description = "Nodes to kill (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--clients", defaultValue = "4", description = "Clients that make files all the time, so many over gRPC and as many over JDBC (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(names = "--settle", defaultValue = "1500", description = "Milliseconds between the moment when all nodes take part again and the next kill (default: ${DEFAULT-VALUE}).")
    private int settleMillis;

    @Option(names = "--own-region", description = "The clients' mount has a region of its own, whose leader is killed; else that of the first and only region is.")
    private boolean ownRegion;

    @Option(names = "--dir", defaultValue = "benchmark/target/cluster-failover", description = "Where the nodes live; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path place = directory.toAbsolutePath();
        try (Scratch _ = new Scratch(place)) {
            nokv("cluster", "up", "--dir", place.toString());
            try {
                return measure(place);
            } finally {
                nokv("cluster", "down", "--dir", place.toString());
            }
        }
    }

    /** Runs the command; fails when it does. */
    static void nokv(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(LAUNCHER));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("NOKV_JAVA_OPTS", "-Xmx1g");
        if (builder.start().waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed");
        }
    }

    private int measure(Path place) throws IOException, InterruptedException {
        List<String> grpc = new ArrayList<>();
        List<String> jdbc = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            NokvConfig own = ConfigFile.find(place.resolve("node-" + node + "/nokv.json"), place);
            grpc.add("127.0.0.1:" + own.grpc().port());
            jdbc.add("127.0.0.1:" + own.jdbc().port());
        }
        List<FileMaker> makers = new ArrayList<>();
        List<Double> gaps = new ArrayList<>();
        List<Double> grpcGaps = new ArrayList<>();
        List<Double> jdbcGaps = new ArrayList<>();
        long acknowledged = 0;
        long lost = 0;
        NokvConfig config = ConfigFile.find(place.resolve("node-1/nokv.json"), place);
        Map<Integer, String> members = config.cluster().members();
        try (Nodes nodes = Nodes.of(config, config.cluster().hosts())) {
            String mount = ownRegion ? splitOff(grpc.getFirst(), members.get(1)) : "default";
            for (int i = 0; i < clients; i++) {
                makers.add(new GrpcFileMaker(mount, "grpc" + i, grpc, i));
                makers.add(new JdbcFileMaker(mount, "jdbc" + i, jdbc));
            }
            makers.forEach(FileMaker::start);
            for (int round = 1; round <= rounds; round++) {
                Pause.millis(settleMillis);
                long leader = ownRegion
                        ? ClusterTransactions.leader(nodes, members.get(1), mount)
                        : leader(nodes, members);
                makers.forEach(FileMaker::takeWaits);
                ProcessHandle process = ProcessHandle
                        .of(Long.parseLong(Files.readString(place.resolve("node-" + leader + "/pid")).strip()))
                        .orElseThrow();
                long killed = System.nanoTime();
                process.destroyForcibly();
                // What the dead node acknowledged has come in then. Its end may be told much later, by whoever is its parent.
                long quiet = killed + QUIET_NANOS;
                long first = Long.MAX_VALUE;
                for (FileMaker maker : makers) {
                    first = Math.min(first, maker.awaitAnswerAfter(quiet, PATIENCE_NANOS));
                }
                gaps.add((first - killed) / 1e6);
                List<Double> byGrpc = longest(makers, GrpcFileMaker.class);
                List<Double> byJdbc = longest(makers, JdbcFileMaker.class);
                grpcGaps.addAll(byGrpc);
                jdbcGaps.addAll(byJdbc);
                System.err.printf(Locale.ROOT,
                        "round %d: node %d killed, next change after %.0f ms, slowest client: gRPC %.0f ms, JDBC %.0f ms%n",
                        round, leader, gaps.getLast(), Collections.max(byGrpc), Collections.max(byJdbc));
                nokv("cluster", "up", "--dir", place.toString());
            }
            for (FileMaker maker : makers) {
                acknowledged += maker.stop();
                lost += maker.lost();
            }
        }
        System.out.printf(Locale.ROOT, "%d kills of the node that serves, %d clients%n", rounds, makers.size());
        print("from the kill to the next acknowledged change", gaps);
        print("longest wait of a client over gRPC", grpcGaps);
        print("longest wait of a client over JDBC", jdbcGaps);
        System.out.printf(Locale.ROOT, "%,d acknowledged changes, %d of them missing%n", acknowledged, lost);
        return lost == 0 ? 0 : 1;
    }

    /** Makes a mount with a region of its own, and returns its name. */
    private static String splitOff(String grpcAddress, String nodeAddress) throws IOException, InterruptedException {
        nokv("mount", "register", "apart", "--addr", grpcAddress);
        nokv("cluster", "split", "apart", "--addr", nodeAddress);
        return "apart";
    }

    private static int leader(Nodes nodes, Map<Integer, String> members) {
        while (true) {
            for (Map.Entry<Integer, Node> node : nodes.askAll(members).entrySet()) {
                if (node.getValue() != null && node.getValue().getServes()) {
                    return node.getKey();
                }
            }
        }
    }

    private static List<Double> longest(List<FileMaker> makers, Class<? extends FileMaker> kind) {
        Stream<FileMaker> some = makers.stream().filter(kind::isInstance);
        return some.map(maker -> maker.takeWaits().getMaxValue() / 1e3).toList();
    }

    private static void print(String what, List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        System.out.printf(Locale.ROOT, "%s: median %.0f ms, worst %.0f ms%n", what, sorted.get(sorted.size() / 2),
                sorted.getLast());
    }
}
