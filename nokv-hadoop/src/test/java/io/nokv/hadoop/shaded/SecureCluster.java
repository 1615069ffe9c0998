package io.nokv.hadoop.shaded;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.tls.ClientTls;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Node processes with TLS and the superuser {@code admin}. Every user has the same password. */
final class SecureCluster implements AutoCloseable {
    static final String PASSWORD = "correct-horse";

    private final Path directory;
    private final int nodes;
    private NodeProcesses cluster;
    private int leader;

    SecureCluster(Path directory, int nodes) {
        this.nodes = nodes;
        this.directory = directory;
    }

    /** @param settings further members of each node's configuration, in JSON */
    void start(String... settings) throws IOException, InterruptedException {
        String newKey = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2";
        runProgram(newKey + " -subj /CN=authority -keyout ca.key -out ca.crt");
        runProgram(newKey + " -CA ca.crt -CAkey ca.key -subj /CN=node -addext basicConstraints=critical,CA:FALSE"
                + " -addext subjectAltName=IP:127.0.0.1 -keyout node.key -out node.crt");
        Files.writeString(file("password"), PASSWORD);
        cluster = NodeProcesses.start(directory, nodes,
                Stream.concat(Stream.of(settings), Stream.of("\"adminPasswordFile\": \"" + file("password") + "\"",
                        "\"tls\": {\"certificate\": \"%s\", \"key\": \"%s\", \"authority\": \"%s\"}"
                                .formatted(file("node.crt"), file("node.key"), file("ca.crt"))))
                        .toList(),
                ClassArchive.nokv()::command);
        leader = findLeader();
    }

    private void runProgram(String line) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder(line.split(" ", -1)).directory(directory.toFile()));
    }

    private int findLeader() {
        NokvConfig config = ConfigFile.find(cluster.config(0), directory);
        try (Nodes peers = Nodes.of(config, config.cluster().hosts())) {
            return Await.value("a leader", () -> IntStream.range(0, nodes).filter(index -> {
                Node node = peers.ask(cluster.addresses().get(index));
                return node != null && node.getServes();
            }).findFirst(), OptionalInt::isPresent).orElseThrow();
        }
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Returns the addresses of a protocol, starting with the first leader, so that every client connects to that node. */
    String addresses(String protocol) {
        return IntStream.range(0, nodes).mapToObj(i -> cluster.nodes().get((leader + i) % nodes).address(protocol))
                .collect(Collectors.joining(","));
    }

    String adminUrl() {
        return "jdbc:nokv://" + addresses("jdbc") + "/default?user=admin&sslrootcert=" + file("ca.crt")
                + "&passwordFile=" + file("password");
    }

    NamespaceClient connectAdmin() {
        return NamespaceClient.connect(NamespaceClientOptions.of(addresses("grpc"), 1).withLogin("admin", PASSWORD)
                .withCredentials(ClientTls.of(null, file("ca.crt"), new TlsSection(null, null, null, null)).grpc()));
    }

    /** Creates users with all privileges on the mount {@code default}. */
    void createUsers(String... users) throws SQLException {
        try (Connection connection = DriverManager.getConnection(adminUrl());
                Statement statement = connection.createStatement()) {
            for (String user : users) {
                statement.execute("CREATE USER " + user + " PASSWORD '" + PASSWORD + "'");
                statement.execute("GRANT ALL ON MOUNT \"default\" TO " + user);
            }
        }
    }

    private List<String> connected(String servers, String user, String... arguments) {
        return Stream.concat(Stream.of(arguments), Stream.of("--addr", servers, "--user", user, "--password-file",
                file("password").toString(), "--sslrootcert", file("ca.crt").toString())).toList();
    }

    /** Starts a gateway that connects to all nodes as a user. Its log is named after its command. */
    ChildProcess startGateway(String user, Map<String, String> environment, String... arguments) throws IOException {
        ProcessBuilder command = ClassArchive.nokv().command(connected(addresses("grpc"), user, arguments))
                .directory(directory.toFile());
        command.environment().putAll(environment);
        return new ChildProcess(command, file(arguments[0] + ".log"));
    }

    /** Runs a command as {@code admin} on a node that is never killed, and returns its output. */
    String run(String... arguments) {
        String survivor = cluster.nodes().get((leader + 1) % nodes).address("grpc");
        return CapturedRun.of(connected(survivor, "admin", arguments).toArray(String[]::new)).expect(0).out();
    }

    /** Splits a region. The command takes its TLS files from {@code nokv.json}. */
    void split(String place) throws IOException, InterruptedException {
        Path own = Files.createDirectories(file("operator"));
        Files.copy(cluster.config(leader), own.resolve("nokv.json"));
        ChildProcess
                .run(ClassArchive.nokv()
                        .command(List.of("cluster", "split", place, "--addr", cluster.addresses().get(leader)))
                        .directory(own.toFile()));
    }

    void killFirstLeader() {
        cluster.nodes().get(leader).kill();
    }

    /** Kills the current leader, and starts it again. */
    void restartLeader() throws IOException {
        cluster.nodes().get(findLeader()).restart();
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
