package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.raft.store.RaftStore;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reports of the probes and of {@code nokv cluster status} about a region that cannot commit. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class StalledLeaderTest {
    @TempDir
    private Path directory;

    private static int readyz(ClusterNode node) {
        try {
            HttpURLConnection http = (HttpURLConnection) URI.create("http://" + node.httpAddress() + "/readyz").toURL()
                    .openConnection();
            try {
                return http.getResponseCode();
            } finally {
                http.disconnect();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Blocks the apply thread of the root's leader, in the listener of a batch that it ignores because of its fencing token. */
    private static void stall(ClusterNode leader, CompletableFuture<Void> released)
            throws ReflectiveOperationException {
        Field field = NodeRegions.class.getDeclaredField("store");
        field.setAccessible(true);
        RaftStore store = (RaftStore) field.get(leader.regions());
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        Thread caller = Thread.currentThread();
        Await.until("the apply thread to block", () -> {
            store.propose(store.status(NodeRegions.FIRST).region().header(),
                    new ByteWriter().u8(2).u64(0).varint(1).toBytes()).whenDone((_, _) -> {
                        if (!Thread.currentThread().equals(caller) && blocked.complete(null)) {
                            released.join();
                        }
                    });
            return blocked.isDone();
        });
    }

    private static CapturedRun status(TestCluster cluster, int node) {
        return CapturedRun.of("cluster", "status", "--addr", cluster.address(node));
    }

    private static void create(ClusterNode node, String name) {
        try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(node.grpcAddress(), 1))) {
            client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                    null);
            assertEquals(FileName.of(name),
                    client.lookup("default", Namespace.ROOT_INODE, FileName.of(name), 0).name());
        }
    }

    /** Returns two nodes that have replicas of one region and none of the root; none if there are no such nodes. */
    private static List<Long> majorityApartFromRoot(List<Region> regions) {
        return regions.stream()
                .map(region -> region.getMembersList().stream()
                        .filter(id -> !regions.getFirst().getMembersList().contains(id)).toList())
                .filter(ids -> ids.size() == 2).findFirst().orElse(List.of());
    }

    @Test
    @Tag(Tier.SLOW)
    void theStatusFailsWhileOneRegionIsUnavailable() {
        try (TestCluster cluster = new TestCluster(directory)) {
            int leader = cluster.leader();
            CapturedRun.of("cluster", "split", "default", "--addr", cluster.address(leader)).expect(0);
            cluster.join();
            cluster.join();
            List<Region> regions = Await.value("a region with two replicas on nodes without the root",
                    () -> cluster.ask(node -> node.listRegions(ListRegionsRequest.getDefaultInstance()))
                            .getRegionsList(),
                    all -> all.stream().allMatch(region -> region.getMembersCount() == 3)
                            && !majorityApartFromRoot(all).isEmpty());
            status(cluster, cluster.leader()).expect(0);

            majorityApartFromRoot(regions).forEach(id -> cluster.stop(id.intValue()));
            CapturedRun run = Await.value("the status to name the region", () -> status(cluster, cluster.leader()),
                    status -> status.out().contains("Unavailable regions: "));
            assertTrue(run.expect(3).out().contains("The cluster is partly available"), run::out);
        }
    }

    @Test
    void aStalledLeaderIsNotReadyAndHandsOver() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory)) {
            int stalled = cluster.leader();
            ClusterNode node = cluster.node(stalled);
            Await.until("the leader to be ready", () -> readyz(node) == 200);
            try {
                stall(node, released);
                Await.until("the leader to notice", () -> node.describe().getProblem().startsWith("cannot commit: "));
                assertEquals(503, readyz(node));
                Await.until("another leader", () -> cluster.leader() != stalled);
                create(cluster.node(cluster.leader()), "during");
                assertTrue(status(cluster, cluster.leader()).expect(0).out().contains("cannot commit: "));
            } finally {
                released.complete(null);
            }
            Await.until("the node to be ready again", () -> readyz(node) == 200);
            create(node, "after");
        }
    }
}
