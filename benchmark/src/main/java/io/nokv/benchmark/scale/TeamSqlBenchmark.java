package io.nokv.benchmark.scale;

import static io.nokv.benchmark.scale.ScaleCluster.MOUNT;

import io.nokv.base.error.Closer;
import io.nokv.benchmark.process.DelayedNetwork;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares clusters with synchronously replicated PostgreSQL, for one client of a user who has only grants. */
@Command(name = "sql", mixinStandardHelpOptions = true, sortOptions = false, description = "Statements, claims and reports of an ordinary user at each of three nodes, and queries while one server grows to five stores, beside PostgreSQL with two standbys, at round trips of 0 and 1 ms.")
final class TeamSqlBenchmark implements Callable<Integer> {
    private static final int NODES = 3;
    private static final String USER = "ada";
    private static final int ROUNDS = 5;
    private static final int CALLS = 100;
    private static final String FILES = "INSERT INTO files (path, size, uid) SELECT '/data/d' || n %% %d || '/f' || n, n, n %% %d FROM generate_series(0, %d) n"
            .formatted(TeamWork.DIRECTORIES, TeamWork.OWNER_COUNT, TeamWork.FILES - 1);
    /** The results refer to the jobs with negative ids. */
    private static final String TABLES = """
            CREATE TABLE samples (id bigint PRIMARY KEY, batch bigint, inode bigint, score bigint)
            INSERT INTO samples SELECT size, size / 100, inode, 0 FROM files WHERE type = 'FILE'
            CREATE INDEX ON samples (batch)
            CREATE TABLE jobs (id bigint PRIMARY KEY, state text)
            INSERT INTO jobs SELECT n, CASE WHEN n < 0 THEN 'done' ELSE 'ready' END FROM generate_series(-20, %d) n
            CREATE INDEX ON jobs (state, id)
            CREATE TABLE results (id bigint PRIMARY KEY, job bigint REFERENCES jobs)
            GRANT SELECT, INSERT, UPDATE ON samples, jobs, results TO ada
            """.formatted(TeamWork.JOBS);

    /** The independent parts of the benchmark. */
    enum Part {
        /** Short statements and small reports at each of three nodes. */
        STATEMENTS,
        /** Queries over a large, deep tree on one server, three stores, five stores and a gateway node. */
        SHARDS
    }

    @Option(names = "--parts", split = ",", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    private List<Part> parts = List.of(Part.values());
    @Option(names = "--files", description = "The files, and the rows of the table, in the part SHARDS (default: ${DEFAULT-VALUE}).")
    private int files = 400_000;
    @Option(names = "--warm-up", description = "Seconds before the first measurement; a quarter as many follow the splits. In SHARDS, each query warms up for a sixtieth as long on each deployment (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds = 240;

    @Option(names = "--millis", description = "The duration of each measurement, which is divided among five rounds; SHARDS takes four times as long (default: ${DEFAULT-VALUE}).")
    private int millis = 250;

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/cluster-sql");

    private final String password = UUID.randomUUID().toString();
    private final DelayedNetwork network = new DelayedNetwork();

    @Override
    public Integer call() throws IOException, SQLException {
        if (parts.contains(Part.STATEMENTS)) {
            compareStatements();
        }
        if (parts.contains(Part.SHARDS)) {
            new ShardedQueries(files, directory, Duration.ofSeconds(warmUpSeconds).dividedBy(60),
                    Duration.ofMillis(4L * millis)).run();
        }
        return 0;
    }

    private void compareStatements() throws IOException, SQLException {
        List<String> javaOptions = new ArrayList<>(network.javaOptions());
        javaOptions.add("-Xmx2g");
        try (network;
                ScaleCluster cluster = new ScaleCluster(directory, NokvProgram.server(javaOptions), 0,
                        "--project-defaults");
                Closer opened = new Closer()) {
            cluster.add(NODES);
            cluster.awaitBalance();
            load(cluster.stores().getFirst());
            PostgresServer primary = ReplicatedPostgres.start(directory.resolve("postgresql"), network, opened);
            load(primary);
            try (Connection peer = DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + network.proxy(primary.port()) + "/postgres", USER, password)) {
                compare(cluster, peer, warmUpSeconds);
                cluster.split("out");
                IntStream.range(0, TeamWork.DIRECTORIES).forEach(number -> cluster.split("data/d" + number));
                cluster.awaitBalance();
                compare(cluster, peer, warmUpSeconds / 4);
            }
        }
    }

    static void execute(Connection connection, String lines) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : lines.lines().toList()) {
                statement.execute(sql);
            }
        }
    }

    private void load(StoreProcess node) throws SQLException {
        try (Connection first = node.connect()) {
            execute(first, FILES + "\nINSERT INTO files (path, type) VALUES ('/out', 'DIRECTORY')\n"
                    + "CREATE USER admin SUPERUSER PASSWORD '" + password + "'");
        }
        try (Connection admin = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + node.postgresPort() + "/" + MOUNT, "admin", password)) {
            execute(admin, "CREATE USER ada PASSWORD '" + password + "'\n" + TABLES
                    + "GRANT ALL ON DIRECTORY '/data' TO ada\nGRANT ALL ON DIRECTORY '/out' TO ada");
        }
    }

    private static void load(PostgresServer primary) throws SQLException {
        try (Connection admin = primary.connect(Map.of())) {
            execute(admin,
                    """
                            CREATE USER ada
                            CREATE TABLE files (inode bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, path text COLLATE "C" UNIQUE, type text DEFAULT 'FILE', size bigint, uid bigint)
                            ALTER TABLE files ENABLE ROW LEVEL SECURITY
                            CREATE POLICY granted ON files TO ada USING (path LIKE '/data/%' OR path LIKE '/out/%')
                            GRANT SELECT, INSERT ON files TO ada
                            """
                            + FILES + "\n" + TABLES + "VACUUM ANALYZE");
        }
    }

    private void compare(ScaleCluster cluster, Connection peer, int seconds) throws IOException, SQLException {
        cluster.pauseScheduling(true);
        List<StoreProcess> nodes = new ArrayList<>(cluster.storesById());
        StoreProcess root = cluster.store(ScaleCluster.leader(cluster.regions(), ScaleCluster.ROOT_REGION));
        nodes.remove(root);
        nodes.addFirst(root);
        List<Connection> clients = new ArrayList<>();
        try (NamespaceClient writer = connect(nodes.get(1)); NamespaceClient watcher = connect(nodes.get(2))) {
            for (boolean isOwn : List.of(false, true)) {
                for (StoreProcess node : nodes) {
                    clients.add(DriverManager.getConnection(isOwn
                            ? "jdbc:nokv://127.0.0.1:" + network.proxy(node.jdbcPort()) + "/" + MOUNT
                            : "jdbc:postgresql://127.0.0.1:" + network.proxy(node.postgresPort()) + "/" + MOUNT, USER,
                            password));
                }
            }
            warmUp(peer, clients, seconds);
            TeamCalls.measure(writer, watcher, CALLS);
            for (int delayMillis : List.of(0, 1)) {
                network.setRoundTrip(Duration.ofMillis(delayMillis));
                System.out.println("\nA round trip of " + delayMillis + " ms; " + cluster.layout() + "\n");
                print(peer, clients);
                System.out.println("\n| Call over gRPC | Median, ms |\n|---|---|");
                TeamCalls.measure(writer, watcher, CALLS)
                        .forEach((name, time) -> System.out.printf(Locale.ROOT, "| %s | %.1f |%n", name, time));
            }
        } finally {
            network.setRoundTrip(Duration.ZERO);
            for (Connection client : clients) {
                client.close();
            }
        }
        cluster.pauseScheduling(false);
    }

    private NamespaceClient connect(StoreProcess node) throws IOException {
        return NamespaceClient.connect(
                NamespaceClientOptions.of("127.0.0.1", network.proxy(node.grpcPort())).withLogin(USER, password));
    }

    private static void warmUp(Connection peer, List<Connection> clients, int seconds) throws SQLException {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        for (int round = 0; System.nanoTime() - end < 0; round++) {
            for (TeamWork work : TeamWork.values()) {
                if (!work.isReport() || round % 10 == 0) {
                    work.run(peer);
                    for (Connection client : clients) {
                        work.run(client);
                    }
                }
            }
        }
    }

    /** Prints PostgreSQL's median time, and that time divided by the median of each client of NoKV. */
    private void print(Connection peer, List<Connection> clients) throws SQLException {
        System.out.println(
                "| Work | PostgreSQL, ms | pgJDBC: the root's leader; the other nodes | NoKV's driver |\n|---|---|---|---|");
        List<double[]> statements = new ArrayList<>();
        for (TeamWork work : TeamWork.values()) {
            double[] medians = medianMillis(work, Stream.concat(Stream.of(peer), clients.stream()).toList());
            double theirs = medians[0];
            double[] ratios = new double[clients.size()];
            for (int i = 0; i < ratios.length; i++) {
                ratios[i] = theirs / medians[i + 1];
            }
            System.out.printf(Locale.ROOT, "| %s | %.2f | %s |%n", work.label, theirs, cells(ratios));
            if (!work.isReport()) {
                statements.add(ratios);
            }
        }
        System.out.println(
                "| The median, without the reports | | " + cells(IntStream.range(0, clients.size()).mapToDouble(i -> {
                    double[] sorted = statements.stream().mapToDouble(ratios -> ratios[i]).sorted().toArray();
                    return (sorted[sorted.length / 2] + sorted[(sorted.length - 1) / 2]) / 2;
                }).toArray()) + " |");
    }

    private static String cells(double[] ratios) {
        return IntStream.of(0, NODES).mapToObj(first -> IntStream.range(first, first + NODES)
                .mapToObj(i -> String.format(Locale.ROOT, "%.2f", ratios[i])).collect(Collectors.joining("; ")))
                .collect(Collectors.joining(" | "));
    }

    /** Returns the median time of each connection. They take turns, so that background work disturbs them equally. */
    private double[] medianMillis(TeamWork work, List<Connection> connections) throws SQLException {
        List<Histogram> nanos = connections.stream().map(_ -> new Histogram(2)).toList();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < connections.size(); i++) {
                long end = System.nanoTime() + Duration.ofMillis(millis).toNanos() / ROUNDS;
                do {
                    long start = System.nanoTime();
                    work.run(connections.get(i));
                    nanos.get(i).recordValue(System.nanoTime() - start);
                } while (System.nanoTime() - end < 0);
            }
        }
        return nanos.stream().mapToDouble(each -> each.getValueAtPercentile(50) / 1e6).toArray();
    }
}
