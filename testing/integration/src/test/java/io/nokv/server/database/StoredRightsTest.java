package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.TestCluster;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.peer.PeerOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After an upgrade, each stored fixture grants the rights that {@link StoredRights} recorded from the release. */
@Tag(Tier.INTEGRATION)
class StoredRightsTest {
    private static final String MOUNT = "default";
    private static final DatabaseOptions OPTIONS = DatabaseOptions.defaults().withTrashMillis(1L << 50);

    @TempDir
    private Path directory;

    private Path unpack(String fixture) throws IOException {
        Path target = Files.createDirectory(directory.resolve(fixture));
        DataDirectoryRecipe.unpack(fixture, target);
        return target;
    }

    private static List<String> rights(Database database, String... users) {
        AccessControl access = new AccessControl(database.namespace(), true);
        List<String> rights = StoredRights.of(database.namespace(),
                List.of(users).stream().collect(Collectors.toMap(user -> user, access::as)));
        assertTrue(database.check(finding -> fail(finding.toString())).clean());
        return rights;
    }

    private static void assertRights(List<String> expected, List<String> actual) {
        assertEquals(expected.stream().filter(line -> !actual.contains(line)).toList(),
                actual.stream().filter(line -> !expected.contains(line)).toList());
    }

    @ParameterizedTest
    @CsvSource({"acl-2,", "nokv-1,", "nokv-2,", "nokv-3,", "nokv-2-users, ada bob"})
    void aDataDirectory(String fixture, String users) throws IOException {
        Path data = unpack(fixture);
        for (int start = 0; start < 2; start++) {
            try (Database database = Database.open(data, OPTIONS)) {
                assertRights(StoredRights.recorded(fixture),
                        rights(database, users == null ? new String[0] : users.split(" ", -1)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"acl-2-backup", "backup-1", "backup-2-cluster"})
    void aBackup(String fixture) throws IOException {
        Path data = directory.resolve("data");
        CapturedRun.of("restore", unpack(fixture).toString(), "--data", data.toString()).expect(0);
        try (Database database = Database.open(data, OPTIONS)) {
            assertRights(StoredRights.recorded(fixture), rights(database));
        }
    }

    @ParameterizedTest
    @CsvSource({"acl-2-node, acl-2", "nokv-2-node, nokv-2-node"})
    @Tag(Tier.CLUSTER)
    void aNode(String fixture, String recorded) throws IOException {
        try (HeldPorts ports = new HeldPorts(1);
                ClusterNode node = ClusterNode.start(unpack(fixture), LocalServer.config()
                        .withCluster(new ClusterSection(1, Map.of(1, "127.0.0.1:" + ports.get(0)))));
                NamespaceClient client = NamespaceClient.connect(node.grpcAddress(), 8090)) {
            assertRights(StoredRights.recorded(recorded), StoredRights.of(client, Map.of()));
            assertTrue(doctor("--http", node.httpAddress()).contains("every access ACL agrees"));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    @Tag(Tier.CLUSTER)
    void aCluster() throws IOException {
        try (TestCluster cluster = new TestCluster(unpack("nokv-2-cluster"));
                NamespaceClient client = NamespaceClient.connect(cluster.follower().grpcAddress(), 8090)) {
            assertRights(StoredRights.recorded("nokv-2-cluster"), StoredRights.of(client, Map.of()));
        }
    }

    @ParameterizedTest
    @CsvSource({"acl-2-postgres, false,", "acl-2-postgres, true,", "postgres-1, false, ada"})
    @Tag(Tier.SYSTEM)
    void aPostgresStore(String fixture, boolean active, String user) throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = postgres.database();
        try (ZipInputStream in = new ZipInputStream(getClass().getResourceAsStream("/formats/" + fixture + ".zip"))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.getName().equals("stopped.sql")) {
                    postgres.execute(address.database(), new String(in.readAllBytes(), UTF_8));
                }
            }
        }
        postgres.execute(address.database(), "UPDATE nokv.store SET until = now()");
        PostgresStore store = new PostgresStore(address, null);
        PeerOptions peers = new PeerOptions(InetSocketAddress.createUnresolved("127.0.0.1", 0),
                InsecureServerCredentials.create(), InsecureChannelCredentials.create(), true, _ -> {});
        try (Database database = active
                ? PostgresDatabases.join(store, directory, OPTIONS, peers, _ -> {})
                : PostgresDatabases.open(store, directory, OPTIONS, _ -> {})) {
            assertRights(StoredRights.recorded(fixture), user == null ? rights(database) : rights(database, user));
        }
    }

    private static List<String> below(String prefix, List<String> rights) {
        return rights.stream().filter(line -> line.startsWith(prefix)).map(line -> line.substring(prefix.length()))
                .toList();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void clonesRestoresAndSqlUseTheRightsOfAnOldSnapshot() throws Exception {
        List<String> expected = below("default:/t/", StoredRights.recorded("acl-2"));
        try (LocalServer server = LocalServer.start(unpack("acl-2"))) {
            Namespace namespace = server.database().namespace();
            SnapshotInfo old = namespace.snapshots(MOUNT).getFirst();
            namespace.cloneSubtree(MOUNT, old.rootInode(), old.readVersion(), Namespace.ROOT_INODE, FileName.of("copy"),
                    _ -> {});
            namespace.readDirPlus(MOUNT, old.rootInode(), null, 100, 0).entries().forEach(entry -> namespace
                    .apply(new Mutation.SetAttr(MOUNT, entry.inode(), 0777, null, null, null, null, null, null), null));
            namespace.restoreSubtree(MOUNT, old.rootInode(), old.readVersion(), RestoreResult.Missing.REFUSE, _ -> {});
            List<String> rights = rights(server.database());
            assertRights(expected, below("default:/copy/", rights));
            assertRights(expected, below("default:/t/", rights));

            String url = "jdbc:nokv://" + server.jdbcAddress() + "/default";
            try (Connection first = DriverManager.getConnection(url)) {
                first.createStatement().execute("CREATE USER root SUPERUSER PASSWORD 'p'");
            }
            try (Connection root = DriverManager.getConnection(url, "root", "p");
                    Statement statement = root.createStatement()) {
                statement.execute("CREATE USER other PASSWORD 'p' UID 2000 GID 2000");
                statement.execute("GRANT SELECT ON MOUNT \"default\" TO other");
            }
            assertTrue(doctor("--http", server.httpAddress()).contains("not checked"), "the list needs a superuser");
            try (Connection other = DriverManager.getConnection(url, "other", "p");
                    ResultSet rows = other.createStatement().executeQuery("SELECT count(*), count(*) FILTER (WHERE path"
                            + " LIKE '%secret') FROM TABLE(SUBTREE('/t', snapshot => " + old.readVersion() + "))")) {
                assertTrue(rows.next());
                assertEquals(List.of(31, 0), List.of(rows.getInt(1), rows.getInt(2)));
            }
        }
    }

    /** Returns the line with only the rights that both lines have. */
    private static String both(String line, String other) {
        int flags = line.indexOf(' ');
        int otherFlags = other.indexOf(' ');
        StringBuilder both = new StringBuilder(line);
        for (int i = 0; flags + i < line.length(); i++) {
            if (other.charAt(otherFlags + i) == '-') {
                both.setCharAt(flags + i, '-');
            }
        }
        return both.toString();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void dataInFormat3GrantsOnlyWhatBothAllowAndTheDoctorListsIt() throws IOException {
        Map<String, String> before = StoredRights.recorded("acl-2").stream()
                .collect(Collectors.toMap(line -> line.substring(0, line.indexOf(' ')), line -> line));
        List<String> expected = new ArrayList<>();
        for (String line : StoredRights.recorded("acl-3")) {
            String path = line.substring(0, line.indexOf(' '));
            // Both releases ignored an ACL if the mode had no group permissions. These two ACLs close the directory to others.
            String limit = path.matches(".*/705-(closed|named)/")
                    ? before.get(path.replace("705", "700").replace("@new", "@old"))
                    : before.get(path.replace("@new", "@old"));
            expected.add(both(line, limit));
        }
        Path data = unpack("acl-3");
        String stopped = doctor("--data", data.toString());
        assertEquals("nokv 3\n", Files.readString(data.resolve("nokv.format")));
        try (LocalServer server = LocalServer.start(data)) {
            assertRights(expected, rights(server.database()));
            assertEquals(stopped, doctor("--http", server.httpAddress()));
            assertEquals(25, stopped.lines().count(), stopped);
            assertTrue(stopped.contains("(/t/775-closed) has mode 0775 and an ACL that disagrees with it, in the latest"
                    + " version, snapshot "), stopped);

            Namespace namespace = server.database().namespace();
            long closed = namespace.lookupPath(MOUNT, "/t/775-closed".getBytes(UTF_8), false, 0).inode();
            namespace.apply(new Mutation.SetAttr(MOUNT, closed, 0750, null, null, null, null, null, null), null);
            assertTrue(doctor("--http", server.httpAddress())
                    .contains("(/t/775-closed) has mode 0775 and an ACL that disagrees with it, in snapshot "));
        }
    }

    /** Returns the findings about ACLs. The others depend on the machine. */
    private String doctor(String option, String value) {
        List<String> arguments = new ArrayList<>(List.of("doctor", option, value));
        if (!option.equals("--data")) {
            arguments.addAll(List.of("--data", directory.resolve("none").toString()));
        }
        return CapturedRun.of(arguments.toArray(String[]::new)).out().lines().filter(line -> line.contains(" acl: "))
                .collect(Collectors.joining("\n"));
    }
}
