package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.releases.Release;
import io.nokv.server.releases.ReleasedDefinitions;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clusters with nodes of an earlier release. While such a node or gateway runs, the cluster stores nothing that it would misread. */
@Tag(Tier.CLUSTER)
class MixedClusterTest {
    /** Each writes a kind of row that format 5 has added. */
    private static final List<String> TABLE_STATEMENTS = List.of("CREATE TABLE t AS SELECT 1 AS n",
            "SELECT * FROM SET_TABLE_LIMIT('default', 1000)", "GRANT CREATE ON MOUNT \"default\" TO PUBLIC");
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final SourceChange CLAIM = new SourceChange.Claim("s3://b/", "none", "f", 3_000);

    @TempDir
    private Path directory;

    private static void create(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null);
    }

    /** Resumes a watch at a cursor of the earlier release, and requires the files of the first {@code nodes} upgrades. */
    private static void assertWatched(Namespace namespace, long cursor, int nodes) {
        try (Namespace.Watch watch = namespace.watch(MOUNT, ROOT, cursor, 100)) {
            for (int node = 0; node < nodes; node++) {
                assertEquals("after node " + node, watch.next(60_000).name().toString());
            }
        }
    }

    private static void assertPending(StormCluster cluster, Namespace namespace, String who) throws SQLException {
        String message = assertThrows(NamespaceException.class, () -> namespace.sources().change(MOUNT, ROOT, CLAIM))
                .getMessage();
        assertTrue(message.matches(".*requires release 0.4.0 or later on every node, but " + who + " \\d+ .*"),
                message);
        message = assertThrows(SQLException.class,
                () -> execute(cluster, "INSERT INTO journals (mount) VALUES ('default')")).getMessage();
        assertTrue(message.contains("requires release 0.4.0"), message);
    }

    @Test
    @Tag(Tier.SLOW)
    void theNewFormatWaitsForTheLastNodeAndGateway() throws Exception {
        OtherVersion old = OtherVersion.in(Release.of("0.3.0").tree().toString());
        try (HeldPorts ports = new HeldPorts(1);
                StormCluster cluster = new StormCluster(directory, old);
                NamespaceClient first = NamespaceClient.connect("127.0.0.1", cluster.grpcPorts().getFirst());
                ServerProcess gateway = startGateway(cluster, old, ports)) {
            long cursor = first.readVersion();
            for (int node = 0; node < StormCluster.NODES; node++) {
                cluster.upgrade(node);
                create(first, "after node " + node);
                assertWatched(first, cursor, node + 1);
                assertPending(cluster, first, node < StormCluster.NODES - 1 ? "(node|gateway)" : "gateway");
            }
            try (NamespaceClient throughGateway = gateway.connectWithFewRetries()) {
                create(throughGateway, "through the gateway");
                gateway.signal("STOP");
                Await.until("the format is active", () -> {
                    try {
                        return first.sources().change(MOUNT, ROOT, CLAIM).lease().token() != 0;
                    } catch (NamespaceException e) {
                        assertTrue(e.getMessage().contains("requires release 0.4.0"), e.getMessage());
                        return false;
                    }
                });
                gateway.signal("CONT");
                assertThrows(NamespaceException.class, () -> create(throughGateway, "too late"));
            }
            assertEquals(List.of("after node 0", "after node 1", "after node 2", "through the gateway"),
                    first.readDir(MOUNT, ROOT, null, 10, 0).items().stream().map(item -> item.name().toString())
                            .toList());
            assertWatched(first, cursor, StormCluster.NODES);
            CapturedRun.of("fsck", "--addr", "127.0.0.1:" + cluster.grpcPorts().getFirst()).expect(0);
        }
    }

    /** Nodes before 0.3.0 cannot run beside later ones. CI runs the last two releases, because only the older one lacks format 7. */
    static List<Release> releases() {
        List<Release> all = Release.all();
        return all.subList(all.indexOf(Release.of(Release.built().size() == 1 ? "0.6.0" : "0.3.0")), all.size());
    }

    /** The split records of this release, and the commits that it logs in the root, reach leaders of the earlier one. */
    @ParameterizedTest
    @MethodSource("releases")
    void theEarlierReleaseLeadsRegionsThatThisOneHasSplit(Release release) throws Exception {
        OtherVersion old = OtherVersion.in(release.tree().toString());
        try (StormCluster cluster = new StormCluster(directory, old)) {
            cluster.upgrade(0);
            cluster.leadAllFrom(0);
            String upgradedAddress = cluster.nodeAddresses().get(0);
            String earlierAddress = "127.0.0.1:" + cluster.grpcPorts().get(1);
            try (NamespaceClient upgraded = NamespaceClient.connect("127.0.0.1", cluster.grpcPorts().get(0));
                    NamespaceClient earlier = NamespaceClient.connect("127.0.0.1", cluster.grpcPorts().get(1))) {
                long from = mkdir(upgraded, "from");
                long to = mkdir(upgraded, "to");
                long cursor = upgraded.readVersion();
                createAndMove(upgraded, from, to, "before");
                for (String path : List.of("/from", "/to")) {
                    CapturedRun.of("cluster", "split", MOUNT + ":" + path, "--addr", upgradedAddress).expect(0);
                }
                cluster.leadAllFrom(1);
                createAndMove(upgraded, from, to, "upgraded");
                createAndMove(earlier, from, to, "earlier");
                List<String> moved = List.of("before", "upgraded", "earlier");
                assertEquals(moved, watched(upgraded, to, cursor, moved.size()));
                assertEquals(moved, watched(earlier, to, cursor, moved.size()));
                CapturedRun.of("fsck", "--addr", earlierAddress).expect(0);
                String backup = directory.resolve("backup").toString();
                String warnings = CapturedRun.of("backup", backup, "--addr", earlierAddress).expect(0).err();
                assertEquals(release.version().equals("0.3.0"), warnings.contains("this backup holds no blobs"),
                        warnings);
                CapturedRun.of("backup", backup, "--verify").expect(0);
                assertNewFormatsWaitForTheLastNode(cluster, release, upgraded, to);
                Await.until("format 7 to be active", () -> upgraded.storageFormat().active() == 7);
                if (release.version().equals("0.7.0")) {
                    finalizeAfterAnEarlierGateway(cluster, old, upgraded);
                }
                assertEquals(8, upgraded.finalizeUpgrade().active());
            }
        }
    }

    /** A gateway of 0.7.0 can still join the upgraded nodes. It prevents the finalization until its lease ends. */
    private void finalizeAfterAnEarlierGateway(StormCluster cluster, OtherVersion old, Namespace upgraded)
            throws Exception {
        try (HeldPorts ports = new HeldPorts(1);
                ServerProcess gateway = startGateway(cluster, old, ports);
                NamespaceClient throughGateway = gateway.connectWithFewRetries()) {
            create(throughGateway, "through the gateway");
            String message = assertThrows(NamespaceException.class, upgraded::finalizeUpgrade).getMessage();
            assertTrue(message.startsWith("cannot finalize the upgrade: gateway"), message);
            gateway.signal("STOP");
            Await.until("the finalization", () -> CapturedRun
                    .of("upgrade", "--addr", "127.0.0.1:" + cluster.grpcPorts().getFirst()).code() == 0);
            gateway.signal("CONT");
            assertThrows(NamespaceException.class, () -> create(throughGateway, "too late"));
        }
    }

    private ServerProcess startGateway(StormCluster cluster, OtherVersion release, HeldPorts ports) throws Exception {
        return ServerProcess.ready(ServerProcess.commandOf(release, directory.resolve("gateway.log"), "server",
                "--gateway", "--join", String.join(",", cluster.nodeAddresses()), "--cluster-address",
                "127.0.0.1:" + ports.get(0), "--data", directory.resolve("gateway").toString(), "--jdbc-port", "0",
                "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0"));
    }

    /** Starts with only node 0 upgraded. The cluster keeps the features of its release's format meanwhile. */
    private static void assertNewFormatsWaitForTheLastNode(StormCluster cluster, Release release, Namespace upgraded,
            long directory) throws Exception {
        for (int node = 0; node < StormCluster.NODES; node++) {
            cluster.drain(node, false);
        }
        boolean hasFormat5 = !List.of("0.3.0", "0.4.0").contains(release.version());
        if (hasFormat5) {
            useFormat5(cluster, upgraded, directory);
        }
        ReleasedDefinitions definitions = new ReleasedDefinitions(release);
        ReleasedDefinitions.run(url(cluster, 1), definitions.statements());
        for (int node = 1; node < StormCluster.NODES; node++) {
            definitions.alter(url(cluster, 0), node);
            definitions.verify(url(cluster, 0));
            definitions.verify(url(cluster, node));
            execute(cluster, "CREATE OR REPLACE VIEW of_upgraded AS SELECT " + node + " AS n");
            assertEquals(List.of(Integer.toString(node)),
                    ReleasedDefinitions.run(url(cluster, node), List.of("SELECT n FROM of_upgraded")));
            assertThrows(NamespaceException.class, upgraded::finalizeUpgrade);
            assertEquals(release.version(), StorageFormat.releaseOf(upgraded.storageFormat().active()));
            if (release.version().equals("0.7.0")) {
                assertTrue(upgraded.drafts().hasHistory(MOUNT, upgraded.drafts().markHistory(MOUNT)));
            } else {
                assertRequires("0.7.0", NamespaceException.class, () -> upgraded.drafts().markHistory(MOUNT));
                assertRequires("0.7.0", NamespaceException.class, () -> upgraded.drafts().stagePatch(MOUNT,
                        new Patch(directory, 1, 1, 1, new CommitLabel("pushed", "", "")), 0, List.of()));
            }
            if (release.version().equals("0.5.0")) {
                assertRequires("0.6.0", NamespaceException.class, () -> mergeWithLabel(upgraded));
                assertRequires("0.6.0", SQLException.class,
                        () -> execute(cluster, "CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree)"));
                assertRequires("0.6.0", SQLException.class, () -> execute(cluster, "GRANT REFERENCES ON t TO PUBLIC"));
                execute(cluster, "GRANT ALL ON t TO PUBLIC");
            } else if (hasFormat5) {
                execute(cluster,
                        "CREATE TABLE tree" + node + " (id int PRIMARY KEY, up int REFERENCES tree" + node + ")");
            } else {
                assertRequires("0.5.0", NamespaceException.class, () -> fix(upgraded, directory));
                assertRequires("0.5.0", NamespaceException.class, () -> draft(upgraded, directory));
                TABLE_STATEMENTS
                        .forEach(text -> assertRequires("0.5.0", SQLException.class, () -> execute(cluster, text)));
            }
            if (!release.version().equals("0.3.0")) {
                assertNotEquals(0,
                        upgraded.sources().change(MOUNT, mkdir(upgraded, "followed" + node), CLAIM).lease().token());
            }
            // A node of the earlier release would report a row of a later format.
            CapturedRun.of("fsck", "--addr", "127.0.0.1:" + cluster.grpcPorts().get(node)).expect(0);
            cluster.upgrade(node);
        }
        if (!hasFormat5) {
            useFormat5(cluster, upgraded, directory);
        }
        awaitActivation("0.6.0", () -> mergeWithLabel(upgraded).merged());
        definitions.alter(url(cluster, 0), StormCluster.NODES);
        definitions.verify(url(cluster, 0));
    }

    private static String url(StormCluster cluster, int node) {
        return "jdbc:nokv://127.0.0.1:" + cluster.jdbcPorts().get(node) + "/" + MOUNT;
    }

    private static void assertRequires(String release, Class<? extends Exception> type, Executable call) {
        String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains("requires release " + release + " or later on every node"), message);
    }

    private static void awaitActivation(String release, BooleanSupplier call) {
        Await.until("the format of " + release + " to be active", () -> {
            try {
                return call.getAsBoolean();
            } catch (NamespaceException e) {
                assertTrue(e.getMessage().contains("requires release " + release), e.getMessage());
                return false;
            }
        });
    }

    private static void useFormat5(StormCluster cluster, Namespace namespace, long directory) throws SQLException {
        awaitActivation("0.5.0", () -> fix(namespace, directory).isFixed());
        assertEquals(List.of(draft(namespace, directory)), namespace.drafts().list(MOUNT));
        for (String text : TABLE_STATEMENTS) {
            execute(cluster, text);
        }
    }

    private static MergeResult mergeWithLabel(Namespace namespace) {
        return namespace.drafts().merge(MOUNT, namespace.drafts().list(MOUNT).getFirst().inode(),
                MergeOptions.DEFAULT.withLabel(new CommitLabel("v2", "", "")), _ -> {});
    }

    private static void execute(StormCluster cluster, String text) throws SQLException {
        try (Connection connection = DriverManager
                .getConnection("jdbc:nokv://127.0.0.1:" + cluster.jdbcPorts().getFirst() + "/" + MOUNT);
                Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }

    private static DraftInfo draft(Namespace namespace, long origin) {
        return namespace.drafts().create(MOUNT, origin, 0, ROOT, FileName.of("draft"), _ -> {});
    }

    private static SnapshotInfo fix(Namespace namespace, long directory) {
        return namespace.createFixedSnapshot(MOUNT, directory, "v1", "", "", true);
    }

    private static long mkdir(Namespace namespace, String name) {
        return namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.directory(0755)), null)
                .entry().inode();
    }

    private static void createAndMove(Namespace namespace, long from, long to, String name) {
        FileName file = FileName.of(name);
        namespace.apply(new Mutation.Create(MOUNT, from, file, NewInode.file(0644)), null);
        namespace.apply(new Mutation.Rename(MOUNT, from, file, MOUNT, to, file, Mutation.RenameMode.NO_REPLACE), null);
    }

    /** Returns the names in the first events of a directory after {@code cursor}. */
    private static List<String> watched(Namespace namespace, long inode, long cursor, int events) {
        List<String> names = new ArrayList<>();
        try (Namespace.Watch watch = namespace.watch(MOUNT, inode, cursor, 100)) {
            while (names.size() < events) {
                names.add(watch.next(60_000).name().toString());
            }
        }
        return names;
    }
}
