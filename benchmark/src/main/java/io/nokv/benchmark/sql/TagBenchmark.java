package io.nokv.benchmark.sql;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Tags many files in one statement, in NoKV and in PostgreSQL, and measures what other clients notice. Both get the same SQL from the same driver. */
@Command(name = "tag", mixinStandardHelpOptions = true, sortOptions = false, description = "One statement that tags every file, beside PostgreSQL, with the latency of other clients before and during it.")
public final class TagBenchmark implements Callable<Integer> {
    private static final int FILES_PER_DIRECTORY = 1_000;
    private static final int QUIET_SECONDS = 2;
    private static final int MAX_QUIET_PERIODS = 30;
    /** Supports the three lookups that NoKV has: by path, by number and by directory. */
    private static final String SCHEMA = """
            CREATE TABLE files (path text COLLATE "C" PRIMARY KEY, inode bigint GENERATED ALWAYS AS IDENTITY UNIQUE,
                type text NOT NULL DEFAULT 'FILE', size bigint, ctime timestamptz DEFAULT now(), xattrs jsonb NOT NULL DEFAULT '{}');
            CREATE INDEX ON files (left(path, -strpos(reverse(path), '/')));
            CREATE TABLE xattrs (inode bigint REFERENCES files (inode) ON DELETE CASCADE, name text COLLATE "C", text text,
                PRIMARY KEY (inode, name))""";
    /** The embedded server's launcher would turn syncing off. */
    private static final Map<String, String> SETTINGS = Stream
            .of(PostgresFiles.SETTINGS, Map.of("fsync", "on", "synchronous_commit", "on"))
            .flatMap(settings -> settings.entrySet().stream())
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    private static final String DATA = "/data";
    /** Enough for a transaction that spills and stages its writes, as the measured one does. */
    private static final int WARM_UP_FILES = 100_000;

    private record Tagging(String name, String sql) {
        String below(String directory) {
            return sql + " WHERE path LIKE '" + directory + "/%' AND type = 'FILE'";
        }
    }

    private static final List<Tagging> TAGGINGS = List.of(
            new Tagging("INSERT INTO xattrs",
                    "INSERT INTO xattrs (inode, name, text) SELECT inode, 'user.split', 'train' FROM files"),
            new Tagging("UPDATE files", "UPDATE files SET xattrs = xattrs || '{\"user.label\": \"cat\"}'"));

    @Option(names = "--files", defaultValue = "1000000", description = "In directories of 1,000 files (default: ${DEFAULT-VALUE}).")
    private int files;

    @Option(names = "--heap", description = "The heap limit of the NoKV server (default: ${DEFAULT-VALUE}).")
    private String heap = "512m";

    @Option(names = "--systems", split = ",", description = "Of nokv and postgresql (default: both).")
    private List<String> systems = List.of("nokv", "postgresql");

    @Option(names = "--seconds", defaultValue = "10", description = "How long other clients are measured before each statement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--warm-up", defaultValue = "6", description = "How often each system first runs the statements on other files, up to 100,000 each time. With 0, NoKV's time includes its JIT compiler (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--rate", defaultValue = "50", description = "Lookups per second, and as many creates (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/tag");

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        System.out.println(
                "| system | statement | seconds | CPU seconds | lookup p99 before, during, after (ms) | create p99 before, during, after (ms) |");
        System.out.println("|---|---|---|---|---|---|");
        try (Scratch _ = new Scratch(directory)) {
            if (systems.contains("nokv")) {
                measureNokv();
            }
            if (systems.contains("postgresql")) {
                measurePostgres();
            }
        }
        return 0;
    }

    private void measureNokv() throws IOException, SQLException, InterruptedException {
        try (ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx" + heap, "-XX:NewRatio=4")),
                directory.resolve("nokv"));
                Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            load(statement);
            measure("NoKV", "jdbc:postgresql://" + server.addresses().get("postgres") + "/default?user=benchmark",
                    statement, server.handle());
        }
    }

    private void measurePostgres() throws SQLException {
        try (PostgresServer server = PostgresServer.start(directory.resolve("postgresql"), SETTINGS);
                Connection connection = server.connect(Map.of());
                Statement statement = connection.createStatement()) {
            statement.execute(SCHEMA);
            load(statement);
            statement.execute("VACUUM (FREEZE, ANALYZE)");
            statement.execute("CHECKPOINT");
            measure("PostgreSQL", "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=postgres", statement,
                    ProcessHandle.of(connection.unwrap(PGConnection.class).getBackendPID()).orElseThrow());
        }
    }

    private void load(Statement statement) throws SQLException {
        create(statement, DATA, files);
        for (int round = 0; round < warmUp; round++) {
            create(statement, "/warm-up-" + round, Math.min(files, WARM_UP_FILES));
            for (Tagging tagging : TAGGINGS) {
                statement.execute(tagging.below("/warm-up-" + round));
            }
        }
    }

    private static void create(Statement statement, String directory, int count) throws SQLException {
        statement.execute(
                "INSERT INTO files (path, size) SELECT '" + directory + "/shard-' || i / " + FILES_PER_DIRECTORY
                        + " || '/image-' || i || '.jpg', i FROM generate_series(0, " + (count - 1) + ") g(i)");
    }

    /** @param process does the statement's work: NoKV's whole server, or PostgreSQL's backend without its background processes */
    private void measure(String system, String url, Statement statement, ProcessHandle process) throws SQLException {
        try (PacedClient lookups = new PacedClient(url, rate, "SELECT size FROM files WHERE path = ?", number -> {
            int file = (int) (number * 7_919L % files);
            return "/data/shard-" + file / FILES_PER_DIRECTORY + "/image-" + file + ".jpg";
        });
                PacedClient creates = new PacedClient(url, rate, "INSERT INTO files (path) VALUES (?)",
                        number -> "/other/file-" + number)) {
            List<PacedClient> clients = List.of(lookups, creates);
            for (Tagging tagging : TAGGINGS) {
                List<List<Double>> p99 = new ArrayList<>();
                // The first periods warm up, and let the background work of the previous statement end.
                awaitQuiet(clients, process);
                p99.add(period(clients));
                Duration cpu = cpuTime(process);
                long start = System.nanoTime();
                long count = statement.executeLargeUpdate(tagging.below(DATA));
                double elapsed = (System.nanoTime() - start) / 1e9;
                p99.add(clients.stream().map(PacedClient::takeP99Millis).toList());
                p99.add(awaitQuiet(clients, process));
                if (count != files) {
                    throw new IllegalStateException(system + " tagged " + count + " files");
                }
                System.out.printf(Locale.ROOT, "| %s | %s | %.1f | %.1f | %s | %s |%n", system, tagging.name, elapsed,
                        cpuTime(process).minus(cpu).toMillis() / 1e3, column(p99, 0), column(p99, 1));
            }
        }
    }

    /** Waits until the process uses less than a third of a core, and returns the clients' latencies until then. */
    private static List<Double> awaitQuiet(List<PacedClient> clients, ProcessHandle process) {
        boolean busy = true;
        for (int left = MAX_QUIET_PERIODS; busy && left > 0; left--) {
            Duration before = cpuTime(process);
            clients.getFirst().awaitSeconds(QUIET_SECONDS);
            busy = cpuTime(process).minus(before).multipliedBy(3).toSeconds() >= QUIET_SECONDS;
        }
        return clients.stream().map(PacedClient::takeP99Millis).toList();
    }

    private List<Double> period(List<PacedClient> clients) {
        clients.getFirst().awaitSeconds(seconds);
        return clients.stream().map(PacedClient::takeP99Millis).toList();
    }

    private static Duration cpuTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    private static String column(List<List<Double>> periods, int client) {
        return periods.stream().map(period -> String.format(Locale.ROOT, "%.1f", period.get(client)))
                .collect(Collectors.joining(", "));
    }
}
