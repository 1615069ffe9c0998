package io.nokv.server.cluster;

import static io.nokv.server.cluster.ClusterChecks.copy;
import static io.nokv.server.cluster.ClusterChecks.execute;
import static io.nokv.server.cluster.ClusterChecks.insert;
import static io.nokv.server.cluster.ClusterChecks.isReady;
import static io.nokv.server.cluster.ClusterChecks.openAccounts;
import static io.nokv.server.cluster.ClusterChecks.query;
import static io.nokv.server.cluster.ClusterChecks.status;
import static io.nokv.server.cluster.ClusterChecks.transfer;
import static io.nokv.server.cluster.ClusterChecks.transfers;
import static io.nokv.server.cluster.ClusterChecks.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.recovery.ClusterRecovery;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ReadOnlyDatabases;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that has lost a majority of its disks keeps its last copy, and can be recovered from it. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class LostDisksTest {
    private static final Set<String> DURABLE_STEPS = Set.of("rename", "syncDir", "delete");

    @TempDir
    private Path directory;

    private static CapturedRun recover(Path data, String... options) {
        return CapturedRun
                .of(Stream.concat(Stream.of("cluster", "recover", "--data", data.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void awaitProblem(ClusterNode node, String text) {
        Await.until("the problem", () -> node.describe().getProblem().contains(text));
        assertFalse(isReady(node));
    }

    @Test
    @Tag(Tier.SLOW)
    void emptyNodesWaitUntilTheSurvivorIsRecoveredAndThenJoinIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            openAccounts(cluster);
            for (int i = 0; i < 3; i++) {
                transfer(cluster.node(1));
            }
            String lost = cluster.node(1).describe().getClusterId();
            Await.until("readiness", () -> isReady(cluster.node(1)));
            assertTrue(recover(cluster.data(1), "--yes").expect(ExitCode.UNAVAILABLE).err().contains("LOCKED"));
            CapturedRun.of("backup", directory.resolve("backups").toString(), "--addr", cluster.node(1).grpcAddress())
                    .expect(ExitCode.OK);
            cluster.stop(1);
            cluster.stop(2);
            cluster.stop(3);
            Path unmounted2 = Files.move(cluster.data(2), directory.resolve("unmounted2"));
            Path unmounted3 = Files.move(cluster.data(3), directory.resolve("unmounted3"));

            cluster.start(2);
            cluster.start(3);
            awaitProblem(cluster.node(2), "is waiting for nodes [1]");
            cluster.start(1);
            awaitProblem(cluster.node(2), "has no data");
            awaitProblem(cluster.node(3), "has no data");
            assertTrue(status(cluster, 1).contains("2 of its nodes must run, and 1 answer"), status(cluster, 1));
            assertTrue(recover(copy(unmounted2, directory.resolve("second")), "--yes").expect(ExitCode.FAILED).err()
                    .contains("node 1 of the cluster is still running"));
            cluster.stop(1);

            assertTrue(recover(cluster.data(1)).expect(ExitCode.FAILED).out().contains("regions: 2"));
            assertEquals(lost, NodeIdentity.read(new RealVfs(cluster.data(1))).cluster());
            recover(cluster.data(1), "--yes").expect(ExitCode.OK);
            CapturedRun.of("fsck", "--data", cluster.data(1).toString()).expect(ExitCode.OK);
            cluster.start(1);
            assertTrue(ClusterIds.replaces(cluster.node(1).describe().getClusterId(), lost));
            Await.until("a full majority", () -> status(cluster, 1).contains("1 more of its nodes may fail"));
            assertEquals(3, transfers(url(cluster.node(1))));
            cluster.awaitRole(2, MemberRole.MEMBER_ROLE_FOLLOWER);
            cluster.awaitRole(3, MemberRole.MEMBER_ROLE_FOLLOWER);

            cluster.stop(3);
            assertTrue(cluster.startRefused(3, unmounted3).contains("was replaced by the recovered cluster"));
            assertThrows(NokvException.class, () -> cluster.start(3, unmounted3));
            cluster.start(3);
            cluster.stop(1);
            transfer(cluster.node(2));
            assertEquals(4, transfers(url(cluster.node(3))));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void aNodeKeepsItsDataAmongNodesOfAnotherCluster() throws Exception {
        Path old = directory.resolve("old");
        try (TestCluster cluster = new TestCluster(old)) {
            execute(cluster.node(1), insert("default", "old"));
            assertEquals(List.of("old"), query(url(cluster.node(1)), "SELECT name FROM entries"));
        }
        String own = NodeIdentity.read(new RealVfs(old.resolve("n1"))).cluster();
        try (TestCluster cluster = new TestCluster(directory.resolve("new"))) {
            cluster.stop(1);
            ClusterNode stranger = cluster.start(1, old.resolve("n1"));
            execute(cluster.node(2), insert("default", "new"));
            String state = assertThrows(SQLException.class, () -> query(url(stranger), "SELECT name FROM entries"))
                    .getSQLState();
            assertTrue(Set.of("53000", "57P03").contains(state), state);
            assertFalse(isReady(stranger));
            assertEquals(own, stranger.describe().getClusterId());
            String status = status(cluster, 2);
            assertTrue(status.contains("belongs to another cluster: " + own)
                    && status.contains("No further node may fail"), status);
            try (Nodes calls = new Nodes(InsecureChannelCredentials.create())) {
                calls.belongTo(() -> own, () -> false, () -> 3);
                assertTrue(assertThrows(StatusRuntimeException.class, () -> calls.at(cluster.address(2), 60_000)
                        .listRegions(ListRegionsRequest.getDefaultInstance())).getMessage().contains("not to " + own));
            }
        }
        assertEquals(own, NodeIdentity.read(new RealVfs(old.resolve("n1"))).cluster());
        assertEquals(List.of("old"), names(old.resolve("n1")));

        List<Path> crashes = recoverWithCrashImages(old.resolve("n1"));
        assertTrue(crashes.stream().anyMatch(image -> Files.exists(image.resolve(NodeFiles.RECOVERING))));
        for (Path image : crashes) {
            if (Files.exists(image.resolve(NodeFiles.RECOVERING))) {
                assertTrue(assertThrows(NokvException.class, () -> ClusterNode.start(image, NokvConfig.defaults()))
                        .getMessage().contains("recovery of this node is incomplete"));
            }
            recover(image, "--yes").expect(ExitCode.OK);
            assertTrue(ClusterIds.replaces(NodeIdentity.read(new RealVfs(image)).cluster(), own));
            assertTrue(Files.isDirectory(image.resolve(ClusterRecovery.SAVED + 1)));
            assertEquals(List.of("old"), names(image));
        }
    }

    /** A survivor's timestamp fence is ahead of its last change, and the lost nodes may have committed in between. */
    @Test
    void theRecoveryOfOneRegionExpiresTheWatchCursors() {
        try (TestCluster cluster = TestCluster.stopped(directory, 1)) {
            cluster.start(1);
            cluster.awaitReady();
            Namespace before = cluster.node(1).database().namespace();
            createFile(before, "kept");
            before.createSession("default", "a commit without a change", 0);
            long cursor = before.readVersion();
            cluster.stop(1);

            assertTrue(recover(cluster.data(1), "--yes").expect(ExitCode.OK).out().contains("regions: 1"));
            cluster.start(1);
            cluster.awaitReady();
            Namespace after = cluster.node(1).database().namespace();
            long first = createFile(after, "first");
            createFile(after, "second");
            assertEquals(Reason.WATCH_EXPIRED,
                    assertThrows(NamespaceException.class, () -> nextName(after, cursor)).reason());
            assertEquals(FileName.of("second"), nextName(after, first));
        }
    }

    private static long createFile(Namespace namespace, String name) {
        return namespace.apply(
                new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)), null)
                .version();
    }

    private static FileName nextName(Namespace namespace, long cursor) {
        try (Namespace.Watch watch = namespace.watchSubtree("default", Namespace.ROOT_INODE, cursor)) {
            return watch.next(60_000).name();
        }
    }

    private static List<String> names(Path node) {
        try (Database database = ReadOnlyDatabases.open(node, DatabaseOptions.defaults());
                NamespaceView view = database.namespace().view(0);
                var rows = view.walk("default", Namespace.ROOT_INODE, 1)) {
            List<String> names = new ArrayList<>();
            for (var row = rows.next(); row != null; row = rows.next()) {
                names.add(row.entry().name().toString());
            }
            return names;
        }
    }

    /** Recovers a node, and returns copies of its directory as a crash before each durable step would leave it. */
    private List<Path> recoverWithCrashImages(Path node) {
        List<Path> images = new CopyOnWriteArrayList<>();
        Vfs real = new RealVfs(node);
        Thread recovering = Thread.currentThread();
        Vfs copying = (Vfs) Proxy.newProxyInstance(Vfs.class.getClassLoader(), new Class<?>[]{Vfs.class},
                (_, method, arguments) -> {
                    if (DURABLE_STEPS.contains(method.getName()) && Thread.currentThread().equals(recovering)) {
                        images.add(copy(node, directory.resolve("crash" + images.size())));
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            assertNotNull(new ClusterRecovery(NokvConfig.defaults().cluster().settings("127.0.0.1"),
                    DatabaseOptions.defaults().engine(), _ -> new Nodes(InsecureChannelCredentials.create()),
                    new Ports(new SystemClock(), new SystemEntropy(), scheduler, copying)).run(_ -> true));
        }
        return images;
    }
}
