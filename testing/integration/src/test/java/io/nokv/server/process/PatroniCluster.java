package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.server.Programs;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Delays;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Three PostgreSQL servers that Patroni replicates in its strict synchronous mode, and the etcd that it needs. All listen only on loopback. */
final class PatroniCluster implements AutoCloseable {
    private static final Path PATRONI = Path.of("/usr/bin/patroni");
    private static final int NODES = 3;

    /** A machine with Patroni and its PostgreSQL server. */
    record Node(String name, int apiPort, int port, Path directory, ChildProcess patroni) {
        /** Returns the first column of a query's rows. */
        List<Long> query(String sql) throws SQLException {
            List<Long> values = new ArrayList<>();
            try (Connection connection = DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + port + "/postgres?socketTimeout=120", "postgres", null);
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(sql)) {
                while (rows.next()) {
                    values.add(rows.getLong(1));
                }
            }
            return values;
        }

        /** Kills all its processes. Patroni detaches the server, so they are found by their working directory. Idempotent. */
        void crash() {
            List<ProcessHandle> helpers = ProcessHandle.of(patroni.pid()).filter(_ -> patroni.isAlive()).stream()
                    .flatMap(ProcessHandle::descendants).toList();
            patroni.kill();
            helpers.forEach(ProcessHandle::destroyForcibly);
            Await.until("the end of PostgreSQL on " + name, () -> {
                List<ProcessHandle> left = ProcessHandle.allProcesses().filter(this::owns).toList();
                left.forEach(ProcessHandle::destroyForcibly);
                return left.isEmpty();
            });
        }

        private boolean owns(ProcessHandle process) {
            try {
                return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).startsWith(directory);
            } catch (IOException _) {
                return false;
            }
        }
    }

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Node> nodes = new ArrayList<>();
    private final Set<Node> crashed = new HashSet<>();
    private final Thread atExit = new Thread(() -> nodes.forEach(Node::crash));
    private final Path directory;
    private final int etcdPort = HeldPorts.reserve();
    private final ChildProcess etcd;

    /** Starts etcd. Call {@link #start} next. */
    PatroniCluster(Path directory) throws IOException {
        Path program = Programs.installed("kubernetes/bin/etcd");
        Tools.require("Patroni, etcd and the PostgreSQL server",
                Files.isExecutable(PATRONI) && Files.isExecutable(program) && InstalledPostgres.binaries() != null);
        this.directory = directory.toRealPath();
        String clients = "http://127.0.0.1:" + etcdPort;
        String peers = "http://127.0.0.1:" + HeldPorts.reserve();
        etcd = new ChildProcess(new ProcessBuilder(program.toString(), "--data-dir", directory + "/etcd",
                "--listen-client-urls", clients, "--advertise-client-urls", clients, "--listen-peer-urls", peers,
                "--initial-advertise-peer-urls", peers, "--initial-cluster", "default=" + peers),
                directory.resolve("etcd.log"));
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Starts the nodes, and waits until one is the primary and the others replicate it. */
    void start() throws Exception {
        etcd.awaitLogged("ready to serve client requests");
        for (int i = 0; i < NODES; i++) {
            nodes.add(launch("node" + i));
        }
        Await.until("both replicas to stream", () -> awaitPrimary()
                .query("SELECT pid FROM pg_stat_replication WHERE state = 'streaming'").size() == NODES - 1);
    }

    /** A ttl of 20 seconds is the shortest that Patroni supports. */
    private String configuration(String name, int apiPort, int port, Path home) {
        return """
                scope: nokv
                name: %1$s
                restapi: {listen: "127.0.0.1:%2$d", connect_address: "127.0.0.1:%2$d"}
                etcd3: {host: "127.0.0.1:%3$d"}
                watchdog: {mode: "off"}
                bootstrap:
                  initdb: [no-sync, no-locale, {encoding: UTF8}, {auth: trust}]
                  dcs:
                    ttl: 20
                    loop_wait: 1
                    retry_timeout: 9
                    synchronous_mode: true
                    synchronous_mode_strict: true
                    postgresql:
                      use_pg_rewind: true
                      parameters: {fsync: "off", shared_buffers: 16MB, unix_socket_directories: ""}
                postgresql:
                  listen: "127.0.0.1:%4$d"
                  connect_address: "127.0.0.1:%4$d"
                  data_dir: "%5$s/data"
                  pgpass: "%5$s/pgpass"
                  bin_dir: "%6$s"
                  basebackup: [no-sync, {checkpoint: fast}]
                  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
                """.formatted(name, apiPort, etcdPort, port, home, InstalledPostgres.binaries());
    }

    private Node launch(String name) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        int apiPort = HeldPorts.reserve();
        int port = HeldPorts.reserve();
        Path file = Files.writeString(home.resolve("patroni.yml"),
                configuration(name, apiPort, port, home));
        ProcessBuilder command = new ProcessBuilder(InstalledPostgres.unprivileged(PATRONI.toString(), file.toString()))
                .directory(home.toFile());
        command.environment().clear();
        command.environment().putAll(Map.of("PATH", "/usr/bin:/bin", "HOME", home.toString()));
        return new Node(name, apiPort, port, home, new ChildProcess(command, directory.resolve(name + ".log")));
    }

    /** Returns the URL of the store, which lists all nodes. */
    String url() {
        return "postgresql://postgres@"
                + nodes.stream().map(node -> "127.0.0.1:" + node.port).collect(Collectors.joining(",")) + "/postgres";
    }

    private HttpResponse<String> send(Node node, String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return http.send(request.uri(URI.create("http://127.0.0.1:" + node.apiPort + path))
                .timeout(Duration.ofMinutes(2)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Waits until a running node passes a health check of Patroni, and returns it. */
    private Node awaitNode(String check) throws InterruptedException {
        return Await.value("a node that passes " + check, () -> {
            for (Node node : nodes) {
                if (crashed.contains(node)) {
                    continue;
                } else if (!node.patroni.isAlive()) {
                    throw new AssertionError("Patroni has ended: " + node.patroni.errors());
                }
                try {
                    if (send(node, check, HttpRequest.newBuilder()).statusCode() == 200) {
                        return node;
                    }
                } catch (IOException _) {
                    // It does not listen yet.
                }
            }
            Delays.hold(Duration.ofMillis(200)); // Each check costs Patroni a query.
            return null;
        }, node -> node != null);
    }

    /** Waits until there is a primary and a synchronous replica that may replace it, and returns the primary. */
    Node awaitPrimary() throws InterruptedException {
        awaitNode("/sync");
        return awaitNode("/primary");
    }

    /** Stops the processes that send the primary's WAL, so that later commits exist only on the primary. The synchronous replica is the last, so the other rarely needs a rewind. */
    static void cutReplication(Node primary) throws Exception {
        for (long sender : primary.query("SELECT pid FROM pg_stat_replication ORDER BY sync_state = 'sync'")) {
            ChildProcess.run(new ProcessBuilder("kill", "-STOP", Long.toString(sender)));
        }
    }

    void crash(Node node) {
        crashed.add(node);
        node.crash();
    }

    /** Makes the synchronous replica the primary, as {@code patronictl switchover} does. */
    void switchOver() throws Exception {
        Node primary = awaitPrimary();
        Node replica = awaitNode("/sync");
        HttpResponse<String> response = send(primary, "/switchover",
                HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers
                        .ofString("{\"leader\": \"" + primary.name + "\", \"candidate\": \"" + replica.name + "\"}")));
        // 503 means that the switchover has begun, but has not ended within Patroni's own time limit.
        assertTrue(response.statusCode() == 200 || response.statusCode() == 503, response.body());
        Await.until("the switchover", () -> awaitNode("/primary").equals(replica));
    }

    @Override
    public void close() {
        nodes.forEach(Node::crash);
        etcd.close();
        http.shutdownNow();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
