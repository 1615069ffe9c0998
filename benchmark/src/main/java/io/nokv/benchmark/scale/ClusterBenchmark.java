package io.nokv.benchmark.scale;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.server.config.MemoryPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ./nokv benchmark cluster}. Unlike those of {@link ScaleBenchmark}, its nodes have the launcher's JVM options. */
@Command(name = "cluster", mixinStandardHelpOptions = true, subcommands = {ClusterBenchmark.FailoverCommand.class,
        ClusterBenchmark.GrowthCommand.class, SizeBenchmark.class, TeamSqlBenchmark.class,
        ClusterBenchmark.TransactionsCommand.class}, synopsisSubcommandLabel = "(failover | growth | size | sql | transactions)", description = "Several processes that hold one database.")
public final class ClusterBenchmark {
    private static final int NODES = 3;
    private static final String DIRECTORY = "Directory of the nodes; emptied first and removed at the end (default: ${DEFAULT-VALUE}).";

    private static ScaleCluster newCluster(Path directory) throws IOException {
        return new ScaleCluster(directory, NokvProgram.server(List.of("-Xmx1g")), 0);
    }

    @Command(name = "failover", mixinStandardHelpOptions = true, sortOptions = false, description = "How long changes stop, over gRPC and over JDBC, when a leader is killed with kill -9 under load, and whether one is lost.")
    static final class FailoverCommand implements Callable<Integer> {
        @Option(names = "--rounds", description = "Nodes to kill (default: ${DEFAULT-VALUE}).")
        private int rounds = 20;

        @Option(names = "--clients", description = "Clients that create files over gRPC; as many use JDBC (default: ${DEFAULT-VALUE}).")
        private int clients = 4;

        @Option(names = "--settle", description = "Milliseconds of load before each round is measured (default: ${DEFAULT-VALUE}).")
        private int settleMillis = 1_500;

        @Option(names = "--own-region", description = "Gives each client a region of its own, and kills the leader of one. By default, the cluster has only one region.")
        private boolean ownRegion;

        @Option(names = "--dir", description = DIRECTORY)
        private Path directory = Path.of("benchmark/target/cluster-failover");

        @Override
        public Integer call() throws IOException {
            try (ScaleCluster cluster = newCluster(directory)) {
                cluster.add(NODES);
                KillPauses.Victim victim = ownRegion ? KillPauses.Victim.DATA_LEADER : KillPauses.Victim.ROOT_LEADER;
                return new KillPauses(cluster, cluster.createDirectories(2 * clients, ownRegion),
                        KillPauses.Clients.OF_ALL_NODES).run(rounds, settleMillis / 1e3, List.of(victim)) == 0 ? 0 : 1;
            }
        }
    }

    @Command(name = "growth", mixinStandardHelpOptions = true, sortOptions = false, description = {
            "A single server with your database grows to five nodes, loses one for a while, and shrinks to three, while clients create files.",
            "Prints how long each phase took and how long clients waited, and whether anything is missing or damaged in the end."})
    static final class GrowthCommand implements Callable<Integer> {
        private static final int MAX_NODES = 5;

        @Option(names = "--data", paramLabel = "DIR", required = true, description = "The data directory of a single server that does not run. It is copied and stays as it is.")
        private Path data = Path.of("");

        @Option(names = "--clients", description = "Clients that create files over gRPC (default: ${DEFAULT-VALUE}).")
        private int clients = 8;

        @Option(names = "--seconds", description = "Seconds of warm-up, and measured seconds before the first change (default: ${DEFAULT-VALUE}).")
        private int seconds = 20;

        @Option(names = "--memory", description = "GiB for each node (default: ${DEFAULT-VALUE}).")
        private int memoryGib = 3;

        @Option(names = "--dir", description = DIRECTORY)
        private Path directory = Path.of("benchmark/target/cluster-growth");

        @Override
        public Integer call() throws IOException {
            long memoryBytes = (long) memoryGib << 30;
            try (ScaleCluster cluster = new ScaleCluster(directory,
                    NokvProgram.server(MemoryPlan.of(memoryBytes).jvmOptions()), 0, "--memory",
                    Long.toString(memoryBytes))) {
                cluster.addSingleServer(data);
                return new Growth(cluster, cluster.createDirectories("growth-", clients, false), 0)
                        .run(MAX_NODES, seconds, seconds) ? 0 : 1;
            }
        }
    }

    @Command(name = "transactions", mixinStandardHelpOptions = true, sortOptions = false, description = "The latency of a transaction that creates two files in one region, and in two regions with different leaders.")
    static final class TransactionsCommand implements Callable<Integer> {
        @Option(names = "--warm-up", description = "Seconds before the measurement (default: ${DEFAULT-VALUE}).")
        private int warmUp = 10;

        @Option(names = "--seconds", description = "Measured seconds (default: ${DEFAULT-VALUE}).")
        private int seconds = 10;

        @Option(names = "--dir", description = DIRECTORY)
        private Path directory = Path.of("benchmark/target/cluster-transactions");

        @Override
        public Integer call() throws IOException {
            try (ScaleCluster cluster = newCluster(directory)) {
                cluster.add(NODES);
                List<Directory> directories = cluster.createDirectories(2 * NODES, true);
                cluster.awaitBalance();
                new TransactionLatency(cluster, directories).run(warmUp, seconds);
                return 0;
            }
        }
    }
}
