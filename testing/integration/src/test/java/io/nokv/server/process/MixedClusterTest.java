package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.releases.Release;
import io.nokv.server.releases.ReleasedDefinitions;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters with nodes of the previous release. While such a node or gateway runs, the cluster stores nothing that it would misread. */
@Tag(Tier.CLUSTER)
class MixedClusterTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final List<String> REPORT_DATA = List.of(
            "INSERT INTO files (path, size) SELECT '/reports/' || n % 4 || '/deep/' || n, n FROM generate_series(1, 2000) g(n)",
            "CREATE TABLE report_rows (n bigint PRIMARY KEY)",
            "INSERT INTO report_rows SELECT n FROM generate_series(1, 2000) g(n)",
            "CREATE VIEW report_view AS SELECT size FROM entries WHERE size > 1800");

    @TempDir
    private Path directory;

    private static void create(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null);
    }

    /** Resumes a watch at a cursor of the previous release, and requires the files of the first {@code nodes} upgrades. */
    private static void assertWatched(Namespace namespace, long cursor, int nodes) {
        assertEquals(IntStream.range(1, nodes).mapToObj(node -> "after node " + node).toList(),
                watched(namespace, ROOT, cursor, nodes - 1));
    }

    /** The split records of this release, and the commits that it logs in the root, reach leaders of the earlier one. */
    @Test
    void thePreviousReleaseLeadsRegionsThatThisOneHasSplit() throws Exception {
        OtherVersion old = OtherVersion.in(Release.previous().tree().toString());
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
                ReleasedDefinitions.run(url(cluster, 0), REPORT_DATA);
                try (HeldPorts ports = new HeldPorts(1); ServerProcess gateway = startGateway(cluster, null, ports)) {
                    assertReports(gateway);
                }
                List<String> moved = List.of("before", "upgraded", "earlier");
                assertEquals(moved, watched(upgraded, to, cursor, moved.size()));
                assertEquals(moved, watched(earlier, to, cursor, moved.size()));
                CapturedRun.of("fsck", "--addr", earlierAddress).expect(0);
                String backup = directory.resolve("backup").toString();
                String warnings = CapturedRun.of("backup", backup, "--addr", earlierAddress).expect(0).err();
                assertFalse(warnings.contains("this backup holds no blobs"), warnings);
                CapturedRun.of("backup", backup, "--verify").expect(0);
                assertTheNewFormatWaitsForTheLastNode(cluster, upgraded, to);
                finalizeAfterAnEarlierGateway(cluster, old, upgraded);
                assertEquals(StorageFormat.NEWEST, upgraded.storageFormat().active());
            }
        }
    }

    /** A gateway of the previous release can still join the upgraded nodes. It prevents the finalization until its lease ends. */
    private void finalizeAfterAnEarlierGateway(StormCluster cluster, OtherVersion old, Namespace upgraded)
            throws Exception {
        try (HeldPorts ports = new HeldPorts(1);
                ServerProcess gateway = startGateway(cluster, old, ports);
                NamespaceClient throughGateway = gateway.connectWithFewRetries()) {
            create(throughGateway, "through the gateway");
            assertReports(gateway);
            String message = assertThrows(NamespaceException.class, upgraded::finalizeUpgrade).getMessage();
            assertTrue(message.startsWith("cannot finalize the upgrade: gateway"), message);
            gateway.signal("STOP");
            Await.until("the finalization", () -> CapturedRun
                    .of("upgrade", "--addr", "127.0.0.1:" + cluster.grpcPorts().getFirst()).code() == 0);
            gateway.signal("CONT");
            assertThrows(NamespaceException.class, () -> create(throughGateway, "too late"));
        }
    }

    /** @param release null for this one */
    private ServerProcess startGateway(StormCluster cluster, @Nullable OtherVersion release, HeldPorts ports)
            throws Exception {
        Path log = directory.resolve("gateway.log");
        String[] arguments = {"server", "--gateway", "--join", String.join(",", cluster.nodeAddresses()),
                "--cluster-address", "127.0.0.1:" + ports.get(0), "--data",
                directory.resolve(release == null ? "new gateway" : "gateway").toString(), "--jdbc-port", "0",
                "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0"};
        return ServerProcess.ready(
                release == null
                        ? ServerProcess.command(log, arguments)
                        : ServerProcess.commandOf(release, log, arguments));
    }

    /** A gateway has no replicas, so it sends fragments to leaders of the other release, or fetches their rows. */
    private static void assertReports(ServerProcess gateway) throws Exception {
        String files = " FROM files WHERE path LIKE '/reports/%'";
        assertEquals(List.of("2000", "/reports/0/deep/2000", "/reports/1/deep/1777", "2000", "2001000", "200", "14"),
                ReleasedDefinitions.run("jdbc:nokv://" + gateway.address("jdbc") + "/" + MOUNT, List.of(
                        "SELECT max(size)" + files, "SELECT path" + files + " ORDER BY size DESC LIMIT 1",
                        "SELECT path" + files + " AND name LIKE '1777%'",
                        "SELECT max(size) FROM entries WHERE size > 5",
                        "SELECT sum(n) FROM report_rows", "SELECT count(*) FROM report_view",
                        "SELECT sum(f.size) FROM report_rows r JOIN files f"
                                + " ON f.path = '/reports/' || r.n % 4 || '/deep/' || r.n WHERE r.n BETWEEN 2 AND 5")));
    }

    /** Starts with only node 0 upgraded. The cluster keeps the features of its release's format meanwhile. */
    private static void assertTheNewFormatWaitsForTheLastNode(StormCluster cluster, Namespace upgraded, long directory)
            throws Exception {
        for (int node = 0; node < StormCluster.NODES; node++) {
            cluster.drain(node, false);
        }
        assertTrue(upgraded.createFixedSnapshot(MOUNT, directory, "v1", "", "", true).isFixed());
        DraftInfo draft = upgraded.drafts().create(MOUNT, directory, 0, ROOT, FileName.of("draft"), _ -> {});
        ReleasedDefinitions definitions = new ReleasedDefinitions(StorageFormat.OLDEST);
        ReleasedDefinitions.run(url(cluster, 1),
                Stream.concat(Stream.of("SET nokv.dialect = nokv"), definitions.statements().stream()).toList());
        long cursor = upgraded.readVersion();
        for (int node = 1; node < StormCluster.NODES; node++) {
            definitions.alter(url(cluster, 0), node);
            definitions.verify(url(cluster, 0));
            definitions.verify(url(cluster, node));
            ReleasedDefinitions.run(url(cluster, 0),
                    List.of("CREATE OR REPLACE VIEW of_upgraded AS SELECT " + node + " AS n"));
            assertEquals(List.of(Integer.toString(node)),
                    ReleasedDefinitions.run(url(cluster, node), List.of("SELECT n FROM of_upgraded")));
            assertThrows(NamespaceException.class, upgraded::finalizeUpgrade);
            assertEquals(StorageFormat.OLDEST, upgraded.storageFormat().active());
            // A node of the previous release would report a row of a later format.
            CapturedRun.of("fsck", "--addr", "127.0.0.1:" + cluster.grpcPorts().get(node)).expect(0);
            cluster.upgrade(node);
            create(upgraded, "after node " + node);
            assertWatched(upgraded, cursor, node + 1);
        }
        assertTrue(upgraded.drafts()
                .merge(MOUNT, draft.inode(), MergeOptions.DEFAULT.withLabel(new CommitLabel("v2", "", "")), _ -> {})
                .merged());
        definitions.alter(url(cluster, 0), StormCluster.NODES);
        definitions.verify(url(cluster, 0));
    }

    private static String url(StormCluster cluster, int node) {
        return "jdbc:nokv://127.0.0.1:" + cluster.jdbcPorts().get(node) + "/" + MOUNT;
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
