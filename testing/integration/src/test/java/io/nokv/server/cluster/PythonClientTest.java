package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.proto.fsmeta.v1.FsmetaProto;
import io.nokv.server.Programs;
import io.nokv.server.releases.Release;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Minio;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Python package in {@code clients/python}: installed outside the source tree, it passes its tests against a cluster with users and TLS. */
@Tag(Tier.CLUSTER)
class PythonClientTest {
    /** Debian installs its packages for this interpreter. */
    private static final String PYTHON = System.getProperty("nokv.python", "/usr/bin/python3");
    private static final Path PACKAGE = SourceTree.resolve("clients/python");
    private static final String COMMAND = "CONTROL ";

    @TempDir
    private Path directory;
    private Map<String, String> environment = Map.of();

    private static void requireModules(String modules) throws InterruptedException {
        Programs.require("Python with " + modules, PYTHON, "-c", "import importlib.util, sys; sys.exit(not all("
                + "importlib.util.find_spec(name) for name in sys.argv[1].split()))", modules);
    }

    private static void run(String... command) throws InterruptedException {
        Programs.Ended ended = Programs.run(Map.of(), command);
        assertEquals(0, ended.code(), ended.out());
    }

    /** Installs a copy, because a build writes into its sources. */
    private Path install(Path project) throws InterruptedException {
        Path sources = directory.resolve("sources");
        Path installed = directory.resolve("installed");
        run("cp", "-R", project.toString(), sources.toString());
        run(PYTHON, "-m", "pip", "install", "--quiet", "--isolated", "--no-index", "--no-deps", "--no-build-isolation",
                "--no-cache-dir", "--no-compile", "--disable-pip-version-check", "--target", installed.toString(),
                sources.toString());
        return installed;
    }

    @Test
    @Tag(Tier.SLOW)
    void theInstalledPackagePassesItsTests() throws Exception {
        requireModules("grpc google.protobuf fsspec pandas pip setuptools wheel");
        runTests(PYTHON, PACKAGE, schema());
    }

    /** Debian has the oldest supported fsspec, and no s3fs. */
    @Test
    void theTestsPassWithARecentFsspecAndS3fs() throws Exception {
        requireModules("pip setuptools wheel");
        try (Minio minio = Minio.start(directory)) {
            environment = new HashMap<>(minio.environment());
            environment.put("NOKV_S3_ENDPOINT", minio.endpoint().toString());
            runTests(condaPython("fsspec"), PACKAGE, schema());
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void fsspecsOwnSuitePassesWhole() throws Exception {
        requireModules("pip setuptools wheel");
        String output = runPython(condaPython("fsspec"), PACKAGE, schema(), 3, "-m", "pytest", "--quiet", "--tb=short",
                "-p",
                "no:cacheprovider", PACKAGE.resolve("tests/fsspec_suite.py").toString());
        assertTrue(output.matches("(?s).*\\n\\d{3} passed(, \\d+ warnings?)? in [^\\n]*\\n"), output);
    }

    @Test
    @Tag(Tier.SLOW)
    void zarrXarrayDatasetsAndPyTorchUseTheUrls() throws Exception {
        requireModules("pip setuptools wheel");
        runPython(condaPython("training"), PACKAGE, schema(), 3, "-m", "unittest", "discover", "--verbose",
                "--start-directory",
                PACKAGE.resolve("tests").toString(), "--pattern", "libraries.py");
    }

    private static String condaPython(String name) {
        Path python = Programs.installed(name + "/bin/python");
        Tools.require("the conda-forge environment " + name, Files.isExecutable(python));
        return python.toString();
    }

    @Test
    void aReleasedPackagePassesItsOwnTests() throws Exception {
        requireModules("grpc google.protobuf fsspec pandas pip setuptools wheel");
        Path project = Release.previous().pythonProject(directory.resolve("release"));
        // Its stubs are compared with the schema of its own release.
        Path descriptor = directory.resolve("released-descriptor");
        run(PYTHON, "-B", "-c", "import sys; sys.path.insert(0, sys.argv[1]); from nokv.fsmeta.v1 import fsmeta_pb2;"
                + " open(sys.argv[2], 'wb').write(fsmeta_pb2.DESCRIPTOR.serialized_pb)",
                project.resolve("src").toString(), descriptor.toString());
        runTests(PYTHON, project, Files.readAllBytes(descriptor));
    }

    /** The tests of a release stand for the programs that its users wrote. */
    @Test
    void theCurrentPackagePassesTheTestsOfARelease() throws Exception {
        requireModules("grpc google.protobuf fsspec pandas pip setuptools wheel");
        runTests(PYTHON, PACKAGE, schema(), Release.previous().pythonTests(directory.resolve("release")));
    }

    private static byte[] schema() {
        return FsmetaProto.getDescriptor().toProto().toByteArray();
    }

    private void runTests(String python, Path project, byte[] schema) throws Exception {
        runTests(python, project, schema, project.resolve("tests"));
    }

    /**
     * Runs all test modules of a directory. One of them stops a node, so the tests of storage come first: if no running node has a blob store, the
     * client waits for the stopped one until its timeout.
     */
    private void runTests(String python, Path project, byte[] schema, Path tests) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-c",
                "import sys, unittest; sys.path.insert(0, sys.argv.pop(1)); unittest.main(None, verbosity=2)",
                tests.toString()));
        try (Stream<Path> files = Files.list(tests)) {
            files.map(file -> file.getFileName().toString()).filter(name -> name.matches("test.*\\.py"))
                    .map(name -> name.replaceFirst("\\.py$", ""))
                    .sorted(Comparator.comparing((String name) -> !name.equals("test_storage"))
                            .thenComparing(Comparator.naturalOrder()))
                    .forEach(arguments::add);
        }
        runPython(python, project, schema, 2, arguments.toArray(String[]::new));
    }

    /** Runs Python with these options against a new cluster, and returns its output. */
    private String runPython(String python, Path project, byte[] schema, int nodesLeft, String... options)
            throws Exception {
        List<String> arguments = new ArrayList<>(List.of(python, "-B"));
        arguments.addAll(List.of(options));
        Path password = Files.writeString(directory.resolve("password"), "secret");
        Path descriptor = Files.write(directory.resolve("descriptor"), schema);
        FutureTask<Path> installation = new FutureTask<>(() -> install(project));
        Thread.ofVirtual().start(installation);
        try (TestCluster cluster = new TestCluster(directory,
                config -> config.withTls(Certificates.withAuthority("server", false))
                        .withAdminPasswordFile(password.toString()));
                NamespaceUnderTest open = NamespaceUnderTest.open(TestStore.KV::open);
                Served served = new Served(open.namespace());
                LocalServer leasing = LocalServer
                        .start(Files.createTempDirectory(directory, "single").resolve("data"))) {
            open.namespace().registerMount("default");
            ProcessBuilder tests = new ProcessBuilder(arguments).directory(directory.toFile())
                    .redirectErrorStream(true);
            tests.environment().putAll(environment);
            tests.environment().putAll(Map.of("PYTHONPATH", installation.get().toString(), "NOKV_SERVERS",
                    cluster.grpcAddresses(), "NOKV_CA_FILE", Certificates.file("ca.crt").toString(), "NOKV_OPEN_SERVER",
                    "127.0.0.1:" + served.server.port(), "NOKV_DESCRIPTOR", descriptor.toString()));
            tests.environment().put("NOKV_SINGLE_SERVER", leasing.grpcAddress());
            tests.environment().put("PYTHONFAULTHANDLER", "1");
            Process process = tests.start();
            // JUnit's timeout cannot interrupt a read from a pipe.
            var _ = process.onExit().orTimeout(Tier.size(10, 60), TimeUnit.MINUTES).exceptionally(_ -> abort(process));
            try {
                String output = converse(process, command -> control(command, cluster, open));
                assertEquals(0, process.waitFor(), output);
                assertEquals(nodesLeft, cluster.running().size(), output);
                return output;
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    /** Ends the tests and their children with a signal on which Python prints the stacks of its threads. */
    private static Process abort(Process process) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -ABRT \"$@\"", "sh", "" + process.pid()));
        process.descendants().forEach(child -> command.add("" + child.pid()));
        try {
            return new ProcessBuilder(command).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replies to the commands of the tests, and returns the rest of their output. */
    private static String converse(Process process, UnaryOperator<String> control) throws IOException {
        StringBuilder output = new StringBuilder();
        try (BufferedReader lines = process.inputReader(); Writer replies = process.outputWriter()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int at = line.indexOf(COMMAND);
                if (at < 0) {
                    output.append(line).append('\n');
                } else {
                    replies.append(control.apply(line.substring(at + COMMAND.length()))).append('\n').flush();
                }
            }
        }
        return output.toString();
    }

    /** Runs the command {@code invite MOUNT}. It creates a user with the mount's name, and grants the directory {@code /team} to that user. */
    private static String invite(String command, TestCluster cluster) {
        if (!command.startsWith("invite ")) {
            throw new IllegalArgumentException("unknown command " + command);
        }
        String mount = command.substring("invite ".length());
        try (Connection admin = DriverManager
                .getConnection("jdbc:nokv://" + cluster.node(cluster.leader()).jdbcAddress() + "/" + mount
                        + "?sslrootcert=" + Certificates.file("ca.crt"), "admin", "secret");
                Statement statement = admin.createStatement()) {
            statement.execute("CREATE USER " + mount + " PASSWORD 'a colleague'");
            statement.execute("GRANT ALL ON DIRECTORY '/team' TO " + mount);
            return "done";
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String control(String command, TestCluster cluster, NamespaceUnderTest open) {
        return switch (command) {
            case "servers" -> {
                String leader = "127.0.0.1:" + cluster.config(cluster.leader()).grpc().port();
                yield Stream.concat(Stream.of(leader), Pattern.compile(",").splitAsStream(cluster.grpcAddresses()))
                        .distinct().collect(Collectors.joining(","));
            }
            case "stop the leader" -> cluster.stop(cluster.leader());
            case "collect" -> {
                TestStore.KV.collect(open);
                open.namespace().collectBlobs();
                yield "done";
            }
            default -> invite(command, cluster);
        };
    }

    @Test
    @Tag(Tier.SLOW)
    void thePackagePassesAStrictTypeCheck() throws Exception {
        requireModules("mypy");
        run(PYTHON, "-m", "mypy", "--config-file", PACKAGE.resolve("pyproject.toml").toString(), "--cache-dir",
                "/dev/null", PACKAGE.resolve("src").toString());
    }
}
