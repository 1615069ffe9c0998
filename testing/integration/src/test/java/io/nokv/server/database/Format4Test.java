package io.nokv.server.database;

import static io.nokv.server.database.Format4Recipe.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of store that release 0.4.0 wrote with {@link Format4Recipe} opens with the same rows and rights. The servers were killed. */
@Tag(Tier.SYSTEM)
class Format4Test {
    private static final List<String> CHANGES = List.of("CREATE /pub", "CREATE /hidden", "CREATE /hidden/draft",
            "CREATE /hidden/secret", "UPDATE /hidden/draft", "UPDATE /hidden/draft", "RENAME /pub/final");

    @TempDir
    private Path directory;

    private Path unpack(String fixture) throws IOException {
        Path target = Files.createDirectory(directory.resolve(fixture));
        DataDirectoryRecipe.unpack(fixture, target);
        return target;
    }

    @Test
    void aDataDirectory() throws IOException {
        checkServer(unpack("features-4"), NokvConfig.defaults());
    }

    @Test
    void aBackup() throws IOException {
        Path data = directory.resolve("data");
        CapturedRun.of("restore", unpack("features-4-backup").toString(), "--data", data.toString()).expect(0);
        checkServer(data, NokvConfig.defaults());
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aNode() throws IOException {
        try (HeldPorts ports = new HeldPorts(1);
                ClusterNode node = ClusterNode.start(unpack("features-4-node"),
                        NokvConfig.defaults().withPorts(null, 0, 0, 0)
                                .withCluster(new ClusterSection(1, Map.of(1, "127.0.0.1:" + ports.get(0)))))) {
            check(node.grpcAddress());
        }
    }

    @Test
    void aPostgresStore() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = postgres.database();
        try (ZipInputStream in = new ZipInputStream(
                getClass().getResourceAsStream("/formats/features-4-postgres.zip"))) {
            assertEquals("killed.sql", in.getNextEntry().getName());
            postgres.execute(address.database(), new String(in.readAllBytes(), UTF_8));
        }
        // The lease of the killed server has expired, whatever the date is.
        postgres.execute(address.database(), "UPDATE nokv.store SET until = now()");
        Path config = Files.writeString(directory.resolve("nokv.json"), "{\"store\": {\"url\": \"" + address + "\"}}");
        checkServer(directory.resolve("data"), ConfigFile.find(config, directory));
    }

    private static void checkServer(Path data, NokvConfig config) throws IOException {
        try (StandaloneServer server = StandaloneServer.start(data, config.withPorts(null, 0, 0, 0))) {
            check(server.grpcAddress());
        }
    }

    private static NamespaceClient connect(String address, String user) {
        return NamespaceClient.connect(NamespaceClientOptions.of(address, 1).withLogin(user, Format4Recipe.PASSWORD));
    }

    private static void check(String address) throws IOException {
        try (NamespaceClient root = connect(address, "root"); NamespaceClient ada = connect(address, "ada")) {
            assertSettings(root);
            assertJournal(root, ada);
            // The schedule adds snapshots, whose labels depend on the date.
            assertEquals(StoredRights.recorded("features-4"), StoredRights.of(root, Map.of("ada", ada)).stream()
                    .filter(line -> !line.contains("@auto-")).toList());
            assertEquals(0, root.checkDatabase(_ -> {}, _ -> {}).findings());
        }
    }

    private static long inode(Namespace namespace, String path) {
        return namespace.lookupPath(MOUNT, path.getBytes(UTF_8), false, 0).inode();
    }

    private static void assertSettings(Namespace root) {
        long pub = inode(root, "/pub");
        assertEquals(new MountStorage("s3://bucket/blobs", List.of("s3://bucket/pub/"), "", "us-east-1"),
                root.mount(MOUNT).storage());
        assertEquals(List.of(pub + " 0 0 52"), root.snapshotSchedules(MOUNT).stream()
                .map(each -> each.rootInode() + " " + each.hourly() + " " + each.daily() + " " + each.weekly())
                .toList());
        assertEquals(List.of(pub + " s3://bucket/pub/"), root.sources().list(MOUNT, 0).stream()
                .map(each -> each.directory() + " " + each.address()).toList());
        assertEquals("memo", root.sources()
                .change(MOUNT, pub, new SourceChange.Claim("s3://bucket/pub/", "none", "next", 60_000)).lease().memo());
        assertTrue(root.contents().holds().stream()
                .anyMatch(hold -> hold.destination().equals("/backups") && hold.backup().equals("first")));
        assertEquals(1, root.contents().read(MOUNT, inode(root, "/pub/final"), 0, 9, 10, 0).content().extents().size());
    }

    private static List<String> describe(List<JournalEntry> changes) {
        return changes.stream().filter(change -> change.kind().isOfFiles())
                .map(change -> change.kind() + " " + new String(change.path(), UTF_8)).toList();
    }

    private static void assertJournal(Namespace root, Namespace ada) {
        assertEquals(CHANGES, describe(root.journals().read(MOUNT, JournalQuery.ALL, 100)));
        assertEquals(CHANGES.subList(2, CHANGES.size()),
                describe(root.journals().claim(MOUNT, "indexer", ChangeClaim.of(100)).changes()));
        List<String> visible = describe(ada.journals().read(MOUNT, JournalQuery.ALL, 100));
        assertTrue(visible.contains("CREATE /pub"), visible::toString);
        assertFalse(visible.toString().contains("/hidden"), visible::toString);

        root.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("new"), NewInode.file(0644)), null);
        Await.until("the journal to continue",
                () -> describe(root.journals().read(MOUNT, JournalQuery.ALL, 100)).contains("CREATE /new"));
        root.apply(new Mutation.Unlink(MOUNT, Namespace.ROOT_INODE, FileName.of("new")), null);
    }
}
