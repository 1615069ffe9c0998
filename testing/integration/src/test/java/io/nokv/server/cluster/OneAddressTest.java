package io.nokv.server.cluster;

import static io.nokv.server.cli.UserShell.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.ServerFile;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The three jobs work without an address or a data option: in a project with and without its server, and on a cluster through {@code NOKV_URL}. */
@Tag(Tier.SYSTEM)
class OneAddressTest {
    private static final String PASSWORD = "p&ss word+%\"\\'; -x";

    private final UserShell home;

    OneAddressTest(@TempDir Path directory) {
        home = UserShell.at(directory).with("PYTHONPATH", SourceTree.resolve("clients/python/src").toString())
                .with("NOKV_GRPC_PORT", "0")
                .with("NOKV_JDBC_PORT", "0").with("NOKV_POSTGRES_PORT", "0").with("NOKV_HTTP_PORT", "0");
    }

    private ChildProcess start(UserShell shell, String line) throws IOException {
        return new ChildProcess(shell.prepare(ClassArchive.nokv().command(line.split(" ", -1))),
                Files.createTempFile(home.directory(), "log", ""));
    }

    /** Indexes a folder, publishes it as {@code label}, and reads that version back through a pull and through S3. */
    private void doThreeJobs(UserShell shell, String label) throws Exception {
        String text = label.repeat(3_000);
        Files.writeString(shell.cd("folder").file("f"), text);
        shell.ok("import ./folder --path /index" + (label.equals("copied") ? " --replace" : ""));
        assertEquals(text.length() + "", shell.sql("SELECT size FROM files WHERE path = '/index/f'"));
        shell.ok("push ./folder /data --label " + label);
        shell.ok("pull /data@" + label + " ./" + label);
        assertEquals(text, Files.readString(shell.file(label + "/f")));
        try (ChildProcess gateway = start(shell, "s3 --anonymous --port 0")) {
            String address = gateway.awaitLine("serving mount").replaceFirst(".* ", "");
            try (InputStream in = URI.create(address + "/data/f").toURL().openStream()) {
                assertEquals(text, new String(in.readAllBytes(), UTF_8));
            }
            assertContains("running at", shell.status("server"));
            assertEquals(text.length() + "",
                    python(shell, "print(len(NokvFileSystem().cat('nokv:///default/data/f')))"));
            // Hugging Face's datasets builds URLs in this way, and merges their slashes.
            assertEquals(text.length() + " " + text.length(), python(shell, "fs = NokvFileSystem();"
                    + " name, = fs.glob('nokv:///default@" + label + "/data/*', detail=True);"
                    + " urls = [url.replace('///', '//') for url in ('nokv://' + name, fs.unstrip_protocol(name))];"
                    + " print(*(len(NokvFileSystem(**fs._get_kwargs_from_urls(url)).cat(url)) for url in urls))"));
            assertEquals(143, gateway.terminate());
        }
    }

    /** Returns the output of a Python statement, or its error. */
    private static String python(UserShell shell, String statement) throws IOException, InterruptedException {
        return ChildProcess
                .run(shell.prepare(new ProcessBuilder(Programs.python("grpc, google.protobuf, fsspec"), "-B", "-c",
                        "import nokv\nfrom nokv.filesystem import NokvFileSystem\ntry: " + statement
                                + "\nexcept (OSError, ValueError) as error: print(error)")))
                .strip();
    }

    private static String labels(UserShell shell) {
        return shell.sql("SELECT string_agg(label, ' ' ORDER BY read_version) FROM nokv.snapshots WHERE label <> ''");
    }

    @Test
    void aProjectWorksAloneWithItsServerMovedAndCopied() throws Exception {
        home.ok("init p");
        UserShell below = home.cd("p/a/b");
        doThreeJobs(below, "alone");
        try (ChildProcess server = start(below, "server")) {
            server.readyLine();
            doThreeJobs(below, "served");
            List.of("snapshot list", "backup ./backup", "user list", "stats", "fsck", "init ../..").forEach(below::ok);
            below.fails(3, "needs a stopped database", "mark-restored");
            server.kill();
        }
        assertContains("no server is running for the project", python(below, "nokv.Client()"));
        Files.writeString(home.cd("clone").file("nokv.project"), "");
        Files.writeString(home.file("clone/nokv.json"), "{\"data\": \"" + home.file("p/nokv-data") + "\"}");
        assertContains("belongs to the project in", python(home.cd("clone"), "nokv.Client()"));
        Files.move(home.file("p"), home.file("moved"));
        doThreeJobs(home.cd("moved/a/b"), "moved");
        home.copy("moved", "copy");
        doThreeJobs(home.cd("copy/a/b"), "copied");
        assertEquals("alone served moved", labels(home.cd("moved")));
        assertEquals("alone served moved copied", labels(home.cd("copy")));
        home.cd("moved").ok("blobs check");
    }

    private NokvConfig secured(NokvConfig config) {
        return config.withTls(Certificates.withAuthority("server", false))
                .withAdminPasswordFile(home.file("password").toString());
    }

    private UserShell admin() throws IOException {
        Files.writeString(home.file("password"), PASSWORD);
        return home.with("NOKV_USER", "admin").with("NOKV_PASSWORD", PASSWORD);
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aUrlAndCredentialsReachAClusterWithTls() throws Exception {
        UserShell admin = admin();
        try (TestCluster cluster = new TestCluster(home.cd("cluster").directory(), this::secured)) {
            String url = cluster.running().stream().map(ClusterNode::grpcAddress)
                    .collect(Collectors.joining(",", "nokv://", "/default?sslrootcert=" + Certificates.file("ca.crt")));
            Await.until("all nodes to be ready",
                    () -> cluster.running().stream().allMatch(node -> node.namespace().executor().ifOpen() != null));
            UserShell shell = admin.cd("work").with("NOKV_URL", url);
            shell.ok("mount set-storage default --blob-store " + home.cd("blobs").directory());
            doThreeJobs(shell, "v1");
            shell.ok("stats");
            shell.fails(2, "only the certificate of a node", "cluster nodes");
            Files.writeString(shell.file("nokv.json"),
                    "{\"tls\": {\"certificate\": \"%s\", \"key\": \"%s\", \"authority\": \"%s\"}}"
                            .formatted(Certificates.file("server.crt"), Certificates.file("server.key"),
                                    Certificates.file("ca.crt")));
            shell.ok("cluster nodes");

            UserShell project = admin.cd("project");
            project.ok("init --url " + url);
            assertEquals("directory", python(project, "print(nokv.Client().stat('/data').type)"));
            assertContains("you have not accepted",
                    python(project.with("XDG_CONFIG_HOME", home.file("colleague").toString()), "nokv.Client()"));
            cluster.stop(1);
            assertContains("admin",
                    Await.value("a fail-over", () -> project.run("user", "list"), run -> run.code() == 0).out());
        }
    }

    @Test
    void theServerOfADirectoryKeepsItsTlsAndRequiresALogin() throws IOException {
        UserShell admin = admin();
        try (LocalServer _ = LocalServer.start(home.file("nokv-data"), secured(LocalServer.config()))) {
            assertEquals("admin", admin.sql("SELECT current_user"));
            home.fails(1, "NOT_AUTHENTICATED", "mount list");
            CapturedRun connections = admin.run("sql", "-e", "!list", "-e", "!dbinfo", "-e", "!metadata getURL", "-e",
                    "!reconnect", "-e", "!close");
            assertFalse((connections.out() + connections.err()).contains("ss%20word"), connections.toString());
        }
    }

    @Test
    void anotherServerOnTheAnnouncedPortIsNotUsed() throws Exception {
        home.ok("init");
        try (LocalServer other = LocalServer.start(home.file("other"));
                ServerFile _ = ServerFile.publish(home.file("nokv-data"), "127.0.0.1",
                        HostPort.parse(other.grpcAddress()).port(), LocalServer.config().tls())) {
            home.fails(3, "has another database", "mount register m");
            home.fails(3, "has another database", "sql -e VALUES(1)");
            assertContains("has another database", python(home, "nokv.Client()"));
        }
    }

    @Test
    void aProxyNeedsThePortsAndAnUnreachableServerLeadsNowhereElse() throws IOException {
        try (LocalServer server = LocalServer.start(home.file("data"));
                TestLink proxy = new TestLink(HostPort.parse(server.grpcAddress()).port())) {
            String url = "nokv://" + proxy.address() + "/ml";
            home.ok("mount register ml --url " + url);
            home.fails(2, "jdbcPort=PORT", "sql -e VALUES(1) " + url);
            assertEquals("ml", home.with("NOKV_URL", url + "?jdbcPort=" + HostPort.parse(server.jdbcAddress()).port())
                    .sql("SELECT current_database()"));
        }
        try (HeldPorts unused = new HeldPorts(1)) {
            for (String command : List.of("mount register m", "sql -e VALUES(1)", "user list", "status")) {
                home.with("NOKV_URL", "nokv://127.0.0.1:" + unused.get(0)).fails(3, "cannot be reached", command);
            }
        }
        assertFalse(Files.exists(home.file("nokv-data")));
    }

    @Test
    void theDoctorWarnsOfBackupsThatOutliveTheirHolds() {
        assertContains("lose their blobs after 2 h, although they are kept for 1 d",
                home.with("NOKV_BACKUP_DESTINATION", home.file("b").toString()).with("NOKV_BACKUP_HOLD_MILLIS", "2h")
                        .run("doctor", "--data", "./data").out());
    }
}
