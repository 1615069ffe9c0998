package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.load.follow.TreeChurn;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.follow.Bucket;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Minio;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A source changes while followers, workers and servers are killed. In the end the index equals a fresh import, the journal replays to the index, and
 * 16 workers have counted each change exactly once.
 */
@Tag(Tier.CLUSTER)
class FollowStormTest {
    private static final int ROUNDS = Integer.getInteger("nokv.rounds", Tier.soak(4, 8));
    private static final String SECRET = "the-token-of-the-webhook";
    /** What the journal and the index must agree on. The journal omits the times of directories. */
    private static final String STATE = "type, mode, size, CASE WHEN type <> 'DIRECTORY' THEN mtime_ns END, target,"
            + " location, version_id";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private final Closer opened = new Closer();
    private final ServerProcess[] followers = new ServerProcess[2];
    private final ServerProcess[] workers = new ServerProcess[2];
    private String grpc;
    private String jdbc;
    private Action serverKill;

    private interface Action {
        void run() throws Exception;
    }

    /**
     * A source under test.
     *
     * @param arguments those of {@code nokv import}
     * @param events the further arguments of each follower
     */
    private record Changing(List<String> arguments, List<List<String>> events, Action change, Action loseEvents) {}

    @AfterEach
    void close() {
        Stream.of(followers, workers).flatMap(Arrays::stream).filter(process -> process != null)
                .forEach(ServerProcess::close);
        opened.close();
    }

    private void check(boolean isCluster, Scenario scenario) {
        TestSeed.check(FollowStormTest.class, random -> {
            try {
                startServers(isCluster, random);
                scenario.run(random);
            } catch (Exception e) {
                throw new AssertionError("the logs are in " + directory, e);
            }
        });
    }

    private interface Scenario {
        void run(Random random) throws Exception;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SLOW)
    void aVersionedBucketWithUnreliableEvents(boolean isCluster) {
        check(isCluster, random -> {
            HeldPorts held = new HeldPorts(2);
            opened.register(held);
            List<Integer> ports = List.of(held.get(0), held.get(1));
            String secret = Files.writeString(directory.resolve("secret"), SECRET).toString();
            try (UnreliableEvents proxy = new UnreliableEvents(ports, new Random(random.nextLong()));
                    Minio minio = Minio.start(directory,
                            Map.of("MINIO_NOTIFY_WEBHOOK_ENABLE_NOKV", "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_NOKV",
                                    proxy.url(), "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_NOKV", SECRET));
                    Bucket bucket = new Bucket(minio.endpoint(), directory, true)) {
                bucket.notify("arn:minio:sqs::NOKV:webhook");
                storm(new Changing(Stream.concat(Stream.of("s3://source"), bucket.arguments().stream()).toList(),
                        ports.stream().map(port -> List.of("--events", "webhook://127.0.0.1:" + port,
                                "--webhook-secret-file", secret)).toList(),
                        () -> {
                            String key = "d" + random.nextInt(4) + "/e " + random.nextInt(4) + "/f+"
                                    + random.nextInt(4);
                            if (random.nextInt(5) < 2) {
                                bucket.delete(key);
                            } else {
                                bucket.put(key, "x".repeat(random.nextInt(3)));
                            }
                        }, () -> {}), random);
                assertTrue(proxy.accepted.get() > 0, "no event has reached a follower");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SLOW)
    void aLocalTreeWithRenamesAndAQueueOverflow(boolean isCluster) {
        if (isCluster) {
            Tier.requireAll();
        }
        check(isCluster, random -> {
            Path tree = Files.createDirectory(directory.resolve("tree"));
            TreeChurn churn = new TreeChurn(tree, Files.createDirectory(directory.resolve("outside")), random);
            storm(new Changing(List.of(tree.toString(), "--locations"), List.of(List.of(), List.of()), churn::step,
                    () -> {
                        int queue = Integer.parseInt(
                                Files.readAllLines(Path.of("/proc/sys/fs/inotify/max_queued_events")).getFirst());
                        for (ServerProcess follower : followers) {
                            follower.signal("STOP");
                        }
                        for (int i = 0; i < queue; i += 2) {
                            Files.delete(Files.createFile(tree.resolve("filler")));
                        }
                        for (int i = 0; i < 100; i++) {
                            churn.step();
                        }
                        for (ServerProcess follower : followers) {
                            follower.signal("CONT");
                        }
                    }), random);
        });
    }

    private void startServers(boolean isCluster, Random random) throws IOException {
        if (isCluster) {
            StormCluster cluster = new StormCluster(directory, null);
            opened.register(cluster);
            grpc = addresses(cluster.grpcPorts());
            jdbc = "jdbc:nokv://" + addresses(cluster.jdbcPorts()) + "/default";
            cluster.split("default");
            serverKill = () -> {
                int node = random.nextBoolean() ? cluster.leader() : random.nextInt(StormCluster.NODES);
                cluster.kill(node);
                cluster.start(node);
            };
            return;
        }
        HeldPorts ports = new HeldPorts(2);
        opened.register(ports);
        grpc = addresses(List.of(ports.get(0)));
        jdbc = "jdbc:nokv://" + addresses(List.of(ports.get(1))) + "/default";
        ServerProcess[] server = new ServerProcess[1];
        serverKill = () -> {
            if (server[0] != null) {
                server[0].kill();
            }
            server[0] = ServerProcess.ready(ServerProcess.command(directory.resolve("server.log"), "server", "--data",
                    directory.resolve("data").toString(), "--grpc-port", String.valueOf(ports.get(0)), "--jdbc-port",
                    String.valueOf(ports.get(1)), "--http-port", "0", "--postgres-port", "0"));
        };
        opened.register(() -> server[0].close());
        try {
            serverKill.run();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private String[] importInto(String path, Changing source, List<String> more) {
        return Stream.of(List.of("import"), source.arguments, List.of("--path", path, "--addr", grpc), more)
                .flatMap(List::stream).toArray(String[]::new);
    }

    private void restartFollower(int index, Changing source) throws Exception {
        if (followers[index] != null) {
            assertTrue(followers[index].isAlive(), followers[index]::errors);
            followers[index].kill();
        }
        ServerProcess follower = ServerProcess.command(Files.createTempFile(directory, "follower", ".log"),
                importInto("/live", source,
                        Stream.concat(Stream.of("--follow"), source.events.get(index).stream()).toList()));
        followers[index] = follower;
        Await.until("the follower has started", () -> {
            assertTrue(follower.isAlive(), follower::errors);
            return follower.errors().matches("(?s).*(following|standing by).*");
        });
    }

    private void restartWorkers(int index) throws Exception {
        if (workers[index] != null) {
            workers[index].kill();
        }
        workers[index] = ServerProcess.client(CountingWorkers.class, directory.resolve("workers.log"), jdbc);
    }

    private void storm(Changing source, Random random) throws Exception {
        sql("INSERT INTO nokv.journals (mount) VALUES ('default')");
        sql("INSERT INTO files (path, type) VALUES ('/live', 'DIRECTORY'), ('/each', 'DIRECTORY')");
        sql("INSERT INTO files (path) VALUES " + IntStream.range(0, CountingWorkers.SUMS)
                .mapToObj(sum -> "('/sums/" + sum + "')").collect(Collectors.joining(", ")));
        String start = sql("SELECT max(version) FROM changes").getFirst().getFirst();
        sql("INSERT INTO nokv.consumers (name, directory, after_version) VALUES ('counting', INODE_OF('/live'), "
                + start
                + ")");
        for (int i = 0; i < 2; i++) {
            restartFollower(i, source);
            restartWorkers(i);
        }
        for (int round = 0; round < ROUNDS; round++) {
            // The first changes reach the follower, so that the fault meets the work on the later ones.
            for (int burst = 0; burst < 3; burst++) {
                if (burst > 0) {
                    sql("SELECT wait_for_source('/live', false)");
                }
                for (int i = 0; i < 60; i++) {
                    source.change.run();
                }
            }
            switch (round % 4) {
                case 0 -> restartFollower(activeFollower(), source);
                case 1 -> restartWorkers(random.nextInt(2));
                case 2 -> serverKill.run();
                default -> source.loseEvents.run();
            }
        }
        sql("SELECT wait_for_source('/live')");
        CapturedRun.of(importInto("/fresh", source, List.of())).expect(0);
        NavigableMap<String, List<String>> index = tree("/live");
        assertTrue(index.size() > 5, index::toString);
        assertEquals(tree("/fresh"), index);

        String below = " FROM CHANGES_AFTER(" + start + ") WHERE path = '/live' OR path LIKE '/live/%' ORDER BY id";
        assertEquals(index, replay(sql("SELECT operation, path, old_path, " + STATE + below)));

        Await.until("the workers have finished",
                () -> sql("SELECT name FROM consumers WHERE \"position\" IS NULL AND state <> 'EXPIRED'").size() == 1);
        List<String> ids = sql("SELECT id" + below).stream().map(row -> row.getFirst() + " 1").sorted().toList();
        assertEquals(ids, sql("SELECT name, size FROM files WHERE path LIKE '/each/%'").stream()
                .map(row -> String.join(" ", row)).sorted().toList());
        assertEquals(List.of(List.of(String.valueOf(ids.size()))),
                sql("SELECT sum(size) FROM files WHERE path LIKE '/sums/%'"));
        System.out.println(ids.size() + " changes, " + index.size() + " entries");
    }

    private int activeFollower() throws SQLException {
        return String.valueOf(sql("SELECT follower FROM sources")).contains(":" + followers[0].pid() + ":") ? 0 : 1;
    }

    private NavigableMap<String, List<String>> tree(String top) throws SQLException {
        NavigableMap<String, List<String>> tree = new TreeMap<>();
        sql("SELECT path, " + STATE + " FROM files WHERE path LIKE '" + top + "/%'")
                .forEach(row -> tree.put(row.getFirst().substring(top.length()), row.subList(1, row.size())));
        return tree;
    }

    private static NavigableMap<String, List<String>> replay(List<List<String>> changes) {
        NavigableMap<String, List<String>> tree = new TreeMap<>();
        for (List<String> change : changes) {
            String path = change.get(1).substring("/live".length());
            if (change.getFirst().equals("RENAME")) {
                String from = change.get(2).substring("/live".length());
                assertTrue(tree.remove(from) != null, change::toString);
                Map<String, List<String>> moved = new TreeMap<>(tree.subMap(from + "/", from + "0"));
                tree.keySet().removeAll(moved.keySet());
                moved.forEach((old, state) -> tree.put(path + old.substring(from.length()), state));
            }
            if (change.getFirst().equals("DELETE")) {
                assertTrue(tree.remove(path) != null, change::toString);
                tree.subMap(path + "/", path + "0").clear();
            } else if (!path.isEmpty()) {
                assertEquals(change.getFirst().equals("UPDATE"),
                        tree.put(path, change.subList(3, change.size())) != null,
                        change::toString);
            }
        }
        return tree;
    }

    /** Runs a statement, and repeats a query while the servers recover. */
    private List<List<String>> sql(String text) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        Await.until(text, () -> {
            rows.clear();
            try (Connection connection = DriverManager.getConnection(jdbc);
                    Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(120);
                for (ResultSet result = statement.execute(text) ? statement.getResultSet() : null; result != null
                        && result.next();) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(result.getString(i));
                    }
                    rows.add(row);
                }
                return true;
            } catch (SQLException e) {
                if (!text.startsWith("SELECT") || !String.valueOf(e.getSQLState()).matches("08...|57P0.|40...|53...")) {
                    throw e;
                }
                return false;
            }
        });
        return rows;
    }
}
