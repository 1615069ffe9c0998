package io.nokv.server.cli;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.StandaloneServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A run that does a bit of everything in a temporary directory, so that the launcher's ahead-of-time cache holds the
 * classes that commands use.
 */
public final class TrainingRun {
    private static final int NODES = 3;
    private static final int MAX_CLUSTER_ATTEMPTS = 5;
    private static final String REPORT = "SELECT uid, sum(size) FROM entries WHERE type = 'FILE' GROUP BY uid";

    private TrainingRun() {}

    /**
     * Fails with an exception when it cannot do its work; the launcher then goes on without a cache.
     *
     * @param arguments none, or the command of a JVM that runs the {@link ClientTrainingRun}
     */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createTempDirectory("nokv-training");
        try {
            Main.prepareProcess();
            Path source = Files.createDirectories(directory.resolve("source"));
            Files.createDirectories(source.resolve("doc/a"));
            Files.writeString(source.resolve("doc/a/file"), "x");
            Path data = directory.resolve("data");
            run("--help");
            run("version");
            run("import", source.toString(), "--path", "/", "--data", data.toString());
            run("quickstart", source.toString(), "--data", data.toString());
            run("import", source.toString(), "--data", data.toString());
            run("fsck", "--data", data.toString());
            run("mount", "list", "--data", data.toString());
            run("stats", "--data", data.toString());
            run("sql", "--data", data.toString(), "-e",
                    "SELECT name, size FROM entries WHERE parent = INODE_OF('/doc') "
                            + "AND name LIKE 'a%' ORDER BY name; SELECT count(*) FROM inodes; SELECT 1",
                    "-e", "!tables");
            // Enough entries for a file of the column cache, which the server then reads.
            run("sql", "--data", data.toString(), "-e",
                    "INSERT INTO files (path, size) SELECT '/many/' || i, i FROM generate_series(1, 1100) g(i); "
                            + REPORT);
            pushAndPull(source, directory.resolve("project"));
            serve(data, List.of(arguments), directory.resolve("project").resolve(ConfigFile.DEFAULT_NAME));
            leadOnFreePorts(directory);
        } finally {
            delete(directory);
        }
    }

    /** Pushes two versions of a file that needs a blob, and pulls the second one. */
    private static void pushAndPull(Path folder, Path project) throws IOException {
        String config = project.resolve(ConfigFile.DEFAULT_NAME).toString();
        run("init", project.toString());
        for (String label : List.of("v1", "v2")) {
            Files.writeString(folder.resolve("large"), label.repeat(Content.MAX_INLINE_BYTES));
            run("push", folder.toString(), "/dataset", "--label", label, "--config", config);
        }
        run("pull", "/dataset", project.resolve("copy").toString(), "--config", config);
    }

    private static void serve(Path data, List<String> clientJvm, Path config) throws IOException {
        try (StandaloneServer server = StandaloneServer.start(data, NokvConfig.defaults().withPorts(null, 0, 0, 0))) {
            HostPort grpc = HostPort.parse(server.grpcAddress());
            try (NamespaceClient client = NamespaceClient.connect(grpc.host(), grpc.port())) {
                client.readDirPlus("default", Namespace.ROOT_INODE, null, 10, 0);
                serveS3(client);
                MountTraining.run(client);
            }
            run("sql", "jdbc:nokv://" + server.jdbcAddress() + "/default", "-e",
                    "SELECT count(*) FROM entries; " + REPORT);
            // Fails on the missing mount point, after it has linked the C library.
            run("fuse", data.resolve("missing").toString(), "--addr", server.grpcAddress());
            run("stats", "--http", server.httpAddress());
            if (!clientJvm.isEmpty()) {
                ProcessBuilder training = new ProcessBuilder(new ArrayList<>(clientJvm)).inheritIO();
                training.command()
                        .addAll(List.of(ClientTrainingRun.class.getName(), data.toString(), config.toString()));
                training.start().onExit().join();
            }
        }
    }

    private static void serveS3(NamespaceClient client) throws IOException {
        try (MountContents contents = MountContents.open(client, "default", ContentOptions.DEFAULT);
                S3Server gateway = S3Server.start(client, "default", contents, S3ServerOptions.onLoopback(0, null))) {
            send(gateway, "PUT", "", "");
            send(gateway, "PUT", "/a/key", "bytes");
            send(gateway, "GET", "/a/key", "");
            send(gateway, "GET", "?list-type=2", "");
            send(gateway, "POST", "?delete", "<Delete><Object><Key>a/key</Key></Object></Delete>");
        }
    }

    private static void send(S3Server gateway, String method, String target, String body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            socket.getOutputStream().write(
                    (method + " /bucket" + target + " HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!response.startsWith("HTTP/1.1 200")) {
                throw new IOException("the S3 request " + method + " " + target + " failed: " + response);
            }
        }
    }

    /** Repeats the start if another socket has taken a node's port meanwhile. After a failed run, the launcher would never create the cache. */
    private static void leadOnFreePorts(Path directory) throws IOException {
        for (int attempt = 1;; attempt++) {
            try {
                lead(Files.createDirectory(directory.resolve("cluster" + attempt)));
                return;
            } catch (RuntimeException e) {
                if (attempt == MAX_CLUSTER_ATTEMPTS
                        || Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                                .noneMatch(BindException.class::isInstance)) {
                    throw e;
                }
            }
        }
    }

    /** Nodes of a cluster start on machines that are busy with the others. */
    private static void lead(Path directory) throws IOException {
        Map<Integer, String> members = new TreeMap<>();
        for (int node = 1; node <= NODES; node++) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                members.put(node, "127.0.0.1:" + free.getLocalPort());
            }
        }
        List<ClusterNode> nodes = new ArrayList<>();
        try {
            for (int node = 1; node <= NODES; node++) {
                nodes.add(ClusterNode.start(directory.resolve("node" + node), NokvConfig.defaults()
                        .withPorts(null, 0, 0, 0).withCluster(new ClusterSection(node, members))));
            }
            run("sql", "jdbc:nokv://" + nodes.getLast().jdbcAddress() + "/default", "-e", "SELECT 1");
        } finally {
            nodes.forEach(ClusterNode::close);
        }
    }

    static void run(String... arguments) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Terminal terminal = new Terminal(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, false, false);
        CommandLineRun.run(terminal, arguments);
    }

    private static void delete(Path directory) throws IOException {
        List<Path> all;
        try (var files = Files.walk(directory)) {
            all = files.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            Files.deleteIfExists(path);
        }
    }
}
