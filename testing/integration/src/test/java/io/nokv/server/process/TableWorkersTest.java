package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sixteen workers claim changes, and insert rows and set a label for each, while servers are killed and regions split inside the tables. Every change
 * has its rows exactly once, also in a snapshot and in a backup that were taken meanwhile.
 */
@Tag(Tier.CLUSTER)
class TableWorkersTest {
    private static final int WORKERS = 16;
    private static final int ROUNDS = Integer.getInteger("nokv.rounds", Tier.size(2, 8));
    private static final int FILES_PER_ROUND = 25;
    private static final int CONTESTED_NAMES = Tier.size(4, 20);
    private static final Duration DEADLINE = Duration.ofMinutes(3);
    /** About 500 bytes that do not compress, so that few rows fill a region. */
    private static final String PADDING = IntStream.range(0, 16).mapToObj(_ -> "md5(CAST(random() AS text))")
            .collect(Collectors.joining(" || "));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private final Closer opened = new Closer();
    private String grpc;
    /** Each has all servers, and starts with another one. */
    private List<String> urls;

    private interface Fault {
        void inject(int round) throws Exception;
    }

    private interface Scenario {
        void run(Random random) throws Exception;
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private void check(Scenario scenario) {
        TestSeed.check(TableWorkersTest.class, random -> {
            try {
                scenario.run(random);
            } catch (Exception e) {
                throw new AssertionError("the logs are in " + directory, e);
            }
        });
    }

    @Test
    @Tag(Tier.SLOW)
    void inACluster() {
        check(random -> {
            StormCluster cluster = new StormCluster(directory, null);
            opened.register(cluster);
            listenAt(cluster.grpcPorts(), cluster.jdbcPorts());
            cluster.split("default");
            CapturedRun.of("cluster", "operators", "--region-size", "64K", "--addr",
                    String.join(",", cluster.nodeAddresses())).expect(0);
            createNames();
            Await.until("regions to split inside the table and its index", DEADLINE, () -> regionsInTables() >= 3);
            raceForNames();
            long before = regionsInTables();
            annotate(random, round -> {
                int node = round % 2 == 0 ? cluster.leader() : random.nextInt(StormCluster.NODES);
                cluster.kill(node);
                cluster.start(node);
            });
            Await.until("regions to split under the workers", DEADLINE, () -> regionsInTables() > before);
        });
    }

    @Test
    void onASingleServer() {
        check(random -> onOneServer(random));
    }

    @Test
    @Tag(Tier.SLOW)
    void inAPostgresStore() {
        String store = InstalledPostgres.shared().database().toString();
        check(random -> onOneServer(random, "--store", store));
    }

    private void onOneServer(Random random, String... options) throws Exception {
        HeldPorts ports = new HeldPorts(2);
        opened.register(ports);
        listenAt(List.of(ports.get(0)), List.of(ports.get(1)));
        String[] command = Stream.concat(Stream.of("server", "--data",
                directory.resolve("data").toString(),
                "--grpc-port", String.valueOf(ports.get(0)), "--jdbc-port", String.valueOf(ports.get(1)), "--http-port",
                "0", "--postgres-port", "0"), Stream.of(options)).toArray(String[]::new);
        ServerProcess[] server = {ServerProcess.ready(ServerProcess.command(directory.resolve("server.log"), command))};
        opened.register(() -> server[0].close());
        createNames();
        raceForNames();
        annotate(random, _ -> {
            server[0].kill();
            server[0] = ServerProcess.command(directory.resolve("server.log"), command);
        });
    }

    private void listenAt(List<Integer> grpcPorts, List<Integer> jdbcPorts) {
        grpc = addresses(grpcPorts, 0);
        urls = IntStream.range(0, jdbcPorts.size())
                .mapToObj(first -> "jdbc:nokv://" + addresses(jdbcPorts, first) + "/default").toList();
    }

    private static String addresses(List<Integer> ports, int first) {
        return IntStream.range(first, first + ports.size()).mapToObj(i -> "127.0.0.1:" + ports.get(i % ports.size()))
                .collect(Collectors.joining(","));
    }

    private long regionsInTables() throws SQLException {
        return Long.parseLong(sql("SELECT count(*) FROM regions WHERE starts_at = 'default (continued)'").getFirst());
    }

    private void createNames() throws SQLException {
        sql("CREATE TABLE IF NOT EXISTS names (id bigint PRIMARY KEY, name text NOT NULL UNIQUE)");
        sql("INSERT INTO names SELECT 1000 * n, " + PADDING + " FROM generate_series(1, 1200) AS g(n)"
                + " WHERE NOT EXISTS (SELECT 1 FROM names)");
    }

    /** All clients insert each name at once, under primary keys that are spread over the table. Exactly one succeeds. */
    private void raceForNames() throws Exception {
        CyclicBarrier start = new CyclicBarrier(WORKERS);
        List<String> won = new ArrayList<>();
        try (ExecutorService clients = Executors.newFixedThreadPool(WORKERS)) {
            List<Future<List<String>>> results = IntStream.range(0, WORKERS)
                    .mapToObj(client -> clients.submit(() -> race(client, start))).toList();
            for (Future<List<String>> result : results) {
                won.addAll(result.get());
            }
        }
        assertEquals(CONTESTED_NAMES, won.size(), won::toString);
        assertEquals(won.stream().sorted().toList(),
                sql("SELECT name || ' ' || id FROM names WHERE id % 1000 <> 0 ORDER BY name"));
    }

    private List<String> race(int client, CyclicBarrier start) throws Exception {
        List<String> won = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(urls.get(client % urls.size()));
                PreparedStatement insert = connection.prepareStatement("INSERT INTO names VALUES (?, ?)")) {
            insert.setQueryTimeout(60);
            for (int name = 0; name < CONTESTED_NAMES; name++) {
                long id = 75_000L * client + 1 + name;
                insert.setLong(1, id);
                insert.setString(2, name + "-contested");
                start.await(DEADLINE.toSeconds(), TimeUnit.SECONDS);
                String state = Await.value("an insert to be decided", () -> stateOf(insert),
                        found -> !found.matches("40001|53..."));
                if (state.isEmpty()) {
                    won.add(name + "-contested " + id);
                } else {
                    assertEquals("23505", state);
                }
            }
        }
        return won;
    }

    private static String stateOf(PreparedStatement insert) {
        try {
            insert.execute();
            return "";
        } catch (SQLException e) {
            return String.valueOf(e.getSQLState());
        }
    }

    private void annotate(Random random, Fault fault) throws Exception {
        // No constraint covers the change, so that a repeated one would show.
        sql("CREATE TABLE IF NOT EXISTS boxes (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, change bigint NOT NULL,"
                + " n integer NOT NULL, padding text DEFAULT " + PADDING + " || " + PADDING + ")");
        sql("CREATE INDEX IF NOT EXISTS boxes_change ON boxes (change)");
        sql("INSERT INTO nokv.journals (mount) VALUES ('default') ON CONFLICT DO NOTHING");
        sql("INSERT INTO files (path, type) VALUES ('/in', 'DIRECTORY') ON CONFLICT DO NOTHING");
        String start = sql("SELECT max(version) FROM changes").getFirst();
        sql("INSERT INTO nokv.consumers (name, directory, after_version) VALUES ('annotating', INODE_OF('/in'), "
                + start
                + ") ON CONFLICT DO NOTHING");
        String backups = directory.resolve("backups").toString();
        String snapshot = null;
        try (AnnotatingWorkers workers = new AnnotatingWorkers(urls, WORKERS, random)) {
            for (int round = 0; round < ROUNDS; round++) {
                addFiles(workers, "a" + round);
                fault.inject(round);
                if (round == 0) {
                    addFiles(workers, "before-the-snapshot");
                    snapshot = sql("SELECT read_version FROM SNAPSHOT_SUBTREE('/in', label => 'midway')").getFirst();
                    addFiles(workers, "before-the-backup");
                    Await.value("a backup", () -> CapturedRun.of("backup", backups, "--addr", grpc),
                            run -> run.code() == 0);
                }
            }
            assertEachChangeOnce(workers, start, (ROUNDS + 2) * FILES_PER_ROUND);
        }
        assertRowsMatchLabels(" FOR VERSION AS OF " + snapshot, start);
        assertTrue(CapturedRun.of("fsck", "--addr", grpc).expect(0).out().contains("clean"));

        List<String> original = urls;
        Path restored = directory.resolve("restored");
        CapturedRun.of("restore", backups, "--data", restored.toString()).expect(0);
        urls = List.of("jdbc:nokv:file:" + restored);
        try (Connection _ = DriverManager.getConnection(urls.getFirst())) {
            assertRowsMatchLabels("", start);
            assertRowsMatchLabels(" FOR VERSION AS OF " + snapshot, start);
            try (AnnotatingWorkers workers = new AnnotatingWorkers(urls, 2, random)) {
                assertEachChangeOnce(workers, start, 3 * FILES_PER_ROUND);
            }
        }
        assertTrue(CapturedRun.of("fsck", "--data", restored.toString()).expect(0).out().contains("clean"));
        urls = original;
    }

    /** Returns once the workers are busy with the new files, so that the next step meets open transactions. */
    private void addFiles(AnnotatingWorkers workers, String prefix) throws SQLException {
        String count = "SELECT count(*) FROM boxes";
        List<String> before = sql(count);
        sql("INSERT INTO files (path) SELECT '/in/" + prefix + "-' || n FROM generate_series(1, " + FILES_PER_ROUND
                + ") AS g(n) ON CONFLICT DO NOTHING");
        Await.until("the workers to commit", DEADLINE, () -> {
            workers.requireNoFailure();
            return !sql(count).equals(before);
        });
    }

    private static String changes(String start) {
        return " FROM CHANGES_AFTER(" + start + ") WHERE path LIKE '/in/%'";
    }

    /** Each file has two changes: its creation, and its label. */
    private void assertEachChangeOnce(AnnotatingWorkers workers, String start, int files) throws SQLException {
        Await.until("the workers to finish", DEADLINE, () -> {
            workers.requireNoFailure();
            return Long.parseLong(sql("SELECT count(DISTINCT change) FROM boxes").getFirst()) >= 2L * files
                    && !sql("SELECT name FROM consumers WHERE \"position\" IS NULL AND state <> 'EXPIRED'").isEmpty();
        });
        List<String> ids = sql("SELECT id" + changes(start) + " ORDER BY id");
        assertEquals(2 * files, ids.size());
        assertEquals(ids, sql("SELECT DISTINCT change FROM boxes ORDER BY change"));
        assertEquals(files, assertRowsMatchLabels("", start));
    }

    /** Checks that no change has partial or repeated rows, and that exactly the files with rows have a label. Returns their number. */
    private int assertRowsMatchLabels(String asOf, String start) throws SQLException {
        assertEquals(List.of(), sql("SELECT change FROM boxes" + asOf + " GROUP BY change HAVING count(*) <> "
                + AnnotatingWorkers.BOXES + " OR count(DISTINCT n) <> count(*)"));
        List<String> annotated = sql("SELECT inode || ' ' || id" + changes(start) + " AND operation = 'CREATE'"
                + " AND id IN (SELECT change FROM boxes" + asOf + ") ORDER BY inode");
        assertFalse(annotated.isEmpty());
        assertEquals(annotated,
                sql("SELECT inode || ' ' || text FROM xattrs" + asOf + " WHERE name = 'user.label' ORDER BY inode"));
        return annotated.size();
    }

    /** Returns the first column of a statement's result. It repeats the statement while the servers recover, so that must be harmless. */
    private List<String> sql(String text) throws SQLException {
        List<String> rows = new ArrayList<>();
        Await.until(text, DEADLINE, () -> {
            rows.clear();
            try (Connection connection = DriverManager.getConnection(urls.getFirst());
                    Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(120);
                for (ResultSet result = statement.execute(text) ? statement.getResultSet() : null; result != null
                        && result.next();) {
                    rows.add(result.getString(1));
                }
                return true;
            } catch (SQLException e) {
                if (!String.valueOf(e.getSQLState()).matches(AnnotatingWorkers.TRANSIENT)) {
                    throw e;
                }
                return false;
            }
        });
        return rows;
    }
}
