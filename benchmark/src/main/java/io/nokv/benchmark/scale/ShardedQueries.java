package io.nokv.benchmark.scale;

import io.nokv.base.error.Closer;
import io.nokv.benchmark.process.DelayedNetwork;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.server.config.MemoryPlan;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Times the same queries of a user with one directory grant while a single server grows to three stores, and then to five stores and a gateway node.
 * Every result is compared with that of replicated PostgreSQL.
 */
final class ShardedQueries {
    private static final String USER = "ada";
    private static final List<Integer> ROUND_TRIP_MILLIS = List.of(0, 1);
    private static final int MIN_RUNS = 5;
    private static final long MEMORY_BYTES = 3L << 30;

    private final ShardedData data;
    private final Path directory;
    private final Duration warmUp;
    private final Duration measurement;
    private final String password = UUID.randomUUID().toString();
    private final DelayedNetwork network = new DelayedNetwork();
    private final Map<ShardedQuery, List<List<String>>> expected = new EnumMap<>(ShardedQuery.class);
    private final List<String> columns = new ArrayList<>();
    /** The median milliseconds by round trip and query, with one value for each column. */
    private final Map<Integer, Map<ShardedQuery, List<Double>>> times = new TreeMap<>();

    /**
     * @param warmUp the time for which each query runs on each deployment before it is measured
     * @param measurement the time for which it is then measured at each round trip
     */
    ShardedQueries(int files, Path directory, Duration warmUp, Duration measurement) {
        this.data = new ShardedData(files);
        this.directory = directory;
        this.warmUp = warmUp;
        this.measurement = measurement;
    }

    void run() throws IOException, SQLException {
        List<String> javaOptions = new ArrayList<>(network.javaOptions());
        javaOptions.addAll(MemoryPlan.of(MEMORY_BYTES).jvmOptions());
        try (network;
                ScaleCluster cluster = new ScaleCluster(directory, NokvProgram.server(javaOptions), 0,
                        "--project-defaults", "--memory", Long.toString(MEMORY_BYTES))) {
            measurePostgres();
            cluster.addSingleServer(Files.createDirectories(directory.resolve("empty")));
            load(cluster.stores().getFirst());
            measure("One server", cluster.stores().getFirst());

            cluster.convertSingleServer();
            IntStream.range(0, ShardedData.PROJECTS).forEach(project -> cluster.split("data/p" + project));
            grow(cluster, "Three stores");
            grow(cluster, "Five stores");
            measure("A gateway node", cluster.addGateway());
        }
        print();
    }

    private void measurePostgres() throws IOException, SQLException {
        try (Closer opened = new Closer()) {
            PostgresServer primary = ReplicatedPostgres.start(directory.resolve("postgresql"), network, opened);
            try (Connection admin = primary.connect(Map.of())) {
                data.loadPostgres(admin);
            }
            try (Connection peer = connect(primary.port(), "postgres")) {
                for (ShardedQuery query : ShardedQuery.values()) {
                    List<List<String>> results = new ArrayList<>();
                    for (int variant = 0; variant < (query.hasParameters() ? ShardedQuery.VARIANTS : 1); variant++) {
                        results.add(query.run(peer, data, variant));
                    }
                    expected.put(query, results);
                }
                measure("PostgreSQL", peer);
            }
        }
    }

    private Connection connect(int port, String database) throws IOException, SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + network.proxy(port) + "/" + database, USER,
                password);
    }

    private void load(StoreProcess server) throws SQLException {
        try (Connection first = server.connect()) {
            TeamSqlBenchmark.execute(first, "CREATE USER admin SUPERUSER PASSWORD '" + password + "'");
        }
        try (Connection admin = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + server.postgresPort() + "/" + ScaleCluster.MOUNT, "admin", password)) {
            TeamSqlBenchmark.execute(admin, "CREATE USER ada PASSWORD '" + password + "'");
            data.loadNokv(admin);
        }
    }

    /** Adds two stores, and measures at one that does not lead the root. */
    private void grow(ScaleCluster cluster, String column) throws IOException, SQLException {
        cluster.add(2);
        cluster.pauseScheduling(false);
        System.out.println(column + ": " + cluster.awaitBalance());
        cluster.pauseScheduling(true);
        List<StoreProcess> others = new ArrayList<>(cluster.stores());
        others.remove(cluster.store(ScaleCluster.leader(cluster.regions(), ScaleCluster.ROOT_REGION)));
        measure(column, others.getLast());
    }

    private void measure(String column, StoreProcess node) throws IOException, SQLException {
        try (Connection client = connect(node.postgresPort(), ScaleCluster.MOUNT)) {
            measure(column, client);
        }
    }

    private void measure(String column, Connection client) throws SQLException {
        columns.add(column);
        for (ShardedQuery query : ShardedQuery.values()) {
            medianMillis(query, client, warmUp);
        }
        for (int millis : ROUND_TRIP_MILLIS) {
            network.setRoundTrip(Duration.ofMillis(millis));
            for (ShardedQuery query : ShardedQuery.values()) {
                times.computeIfAbsent(millis, _ -> new EnumMap<>(ShardedQuery.class))
                        .computeIfAbsent(query, _ -> new ArrayList<>()).add(medianMillis(query, client, measurement));
            }
        }
        network.setRoundTrip(Duration.ZERO);
    }

    private double medianMillis(ShardedQuery query, Connection client, Duration duration) throws SQLException {
        List<List<String>> results = Objects.requireNonNull(expected.get(query));
        Histogram nanos = new Histogram(3);
        long end = System.nanoTime() + duration.toNanos();
        for (int run = 0; run < Math.max(MIN_RUNS, results.size()) || System.nanoTime() - end < 0; run++) {
            int variant = run % results.size();
            long start = System.nanoTime();
            List<String> found = query.run(client, data, variant);
            nanos.recordValue(System.nanoTime() - start);
            if (found.isEmpty() || !found.equals(results.get(variant))) {
                throw new IllegalStateException(columns.getLast() + " returns " + found + " for \"" + query.label
                        + "\", but PostgreSQL returns " + results.get(variant));
            }
        }
        return nanos.getValueAtPercentile(50) / 1e6;
    }

    private void print() {
        times.forEach((millis, rows) -> {
            System.out.printf(Locale.ROOT,
                    "%n%,d files and rows, at a round trip of %d ms%n%n| Median, ms | %s |%n|---|%s%n",
                    data.files(), millis, String.join(" | ", columns), "---|".repeat(columns.size()));
            rows.forEach((query, medians) -> System.out.println("| " + query.label + " | " + medians.stream()
                    .map(median -> String.format(Locale.ROOT, median < 10 ? "%.2f" : "%.0f", median))
                    .collect(Collectors.joining(" | ")) + " |"));
        });
    }
}
