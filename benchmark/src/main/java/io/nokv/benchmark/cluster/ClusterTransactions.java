package io.nokv.benchmark.cluster;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Transactions over two regions beside those over one, in turn. */
@Command(name = "transactions", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "One client makes a file in each of two mounts, in one transaction over JDBC. The mounts are in one region of a cluster of three nodes, then in two that different nodes lead, in turn.",
        "Prints how long the transactions took, and their commits alone."})
final class ClusterTransactions implements Callable<Integer> {
    private static final long CALL_MILLIS = 10_000;

    @Option(names = "--warm-up", defaultValue = "10", description = "Seconds before (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--seconds", defaultValue = "10", description = "Measured seconds (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--dir", defaultValue = "benchmark/target/cluster-transactions", description = "Where the nodes live; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory;

    /** Transactions on two mounts. */
    private static final class Pair implements AutoCloseable {
        private final String name;
        private final Connection connection;
        private final PreparedStatement[] inserts = new PreparedStatement[2];
        private Histogram whole = new Histogram(3);
        private Histogram commits = new Histogram(3);
        private int files;

        Pair(String name, String url, String first, String second) throws SQLException {
            this.name = name;
            this.connection = DriverManager.getConnection(url);
            connection.setAutoCommit(false);
            List<String> mounts = List.of(first, second);
            for (int i = 0; i < 2; i++) {
                String root = "'" + mounts.get(i) + ":/'";
                inserts[i] = connection.prepareStatement("INSERT INTO entries (mount, parent, name) VALUES ('"
                        + mounts.get(i) + "', INODE_OF(" + root + "), ?)");
            }
        }

        void run() throws SQLException {
            files++;
            long begun = System.nanoTime();
            for (PreparedStatement insert : inserts) {
                insert.setString(1, name + files);
                insert.executeUpdate();
            }
            long changed = System.nanoTime();
            connection.commit();
            long end = System.nanoTime();
            whole.recordValue((end - begun) / 1_000);
            commits.recordValue((end - changed) / 1_000);
        }

        void forget() {
            whole = new Histogram(3);
            commits = new Histogram(3);
        }

        double median() {
            return whole.getValueAtPercentile(50) / 1e3;
        }

        void print() {
            System.out.printf(Locale.ROOT, "%-12s %,8d %8.2f %8.2f %10.2f %10.2f%n", name, whole.getTotalCount(),
                    median(), whole.getValueAtPercentile(99) / 1e3, commits.getValueAtPercentile(50) / 1e3,
                    commits.getValueAtPercentile(99) / 1e3);
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        Path place = directory.toAbsolutePath();
        try (Scratch _ = new Scratch(place)) {
            ClusterFailOver.nokv("cluster", "up", "--dir", place.toString());
            try {
                measure(ConfigFile.find(place.resolve("node-1/nokv.json"), place));
                return 0;
            } finally {
                ClusterFailOver.nokv("cluster", "down", "--dir", place.toString());
            }
        }
    }

    private void measure(NokvConfig config) throws IOException, InterruptedException, SQLException {
        String url = "jdbc:nokv://127.0.0.1:" + config.jdbc().port() + "/near";
        try (Connection c = DriverManager.getConnection(url.replace("/near", "/default"));
                Statement s = c.createStatement()) {
            s.execute("INSERT INTO mounts (mount) VALUES ('near'), ('beside'), ('far')");
        }
        String address = config.cluster().members().get(1);
        ClusterFailOver.nokv("cluster", "split", "far", "--addr", address);
        try (Nodes nodes = Nodes.of(config, config.cluster().hosts())) {
            while (leader(nodes, address, "near") == leader(nodes, address, "far")) {
                Pause.millis(100);
            }
        }
        try (Pair one = new Pair("one region", url, "near", "beside");
                Pair two = new Pair("two regions", url, "near", "far")) {
            run(warmUp, one, two);
            one.forget();
            two.forget();
            run(seconds, one, two);
            System.out.printf(Locale.ROOT, "%-12s %8s %8s %8s %10s %10s%n", "milliseconds", "count", "p50", "p99",
                    "commit p50", "commit p99");
            one.print();
            two.print();
            System.out.printf(Locale.ROOT, "p50 over two regions: %.2f times that over one%n",
                    two.median() / one.median());
        }
    }

    /** The node that leads the region of a mount; waits while the node at {@code address} knows none. */
    static long leader(Nodes nodes, String address, String mount) {
        while (true) {
            long leader = nodes.at(address, CALL_MILLIS).listRegions(ListRegionsRequest.getDefaultInstance())
                    .getRegionsList().stream().filter(region -> region.getMountsList().contains(mount))
                    .map(Region::getLeaderId).findFirst().orElse(0L);
            if (leader != 0) {
                return leader;
            }
            Pause.millis(100);
        }
    }

    private static void run(int seconds, Pair one, Pair two) throws SQLException {
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        while (System.nanoTime() - end < 0) {
            one.run();
            two.run();
        }
    }
}
