package io.nokv.server.cluster;

import io.nokv.server.queue.QueueWorkers;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work queues on a single server and in a cluster. A node dies by losing its links, so that it cannot release anything. */
@Tag(Tier.SYSTEM)
final class WorkQueueTest {
    @TempDir
    private Path directory;

    private static List<String> urls(ClusterNode node) {
        return QueueWorkers.urls(node.jdbcAddress(), node.postgresAddress());
    }

    private static void isolate(TestCluster cluster, int node) {
        IntStream.rangeClosed(1, 3).filter(other -> other != node).forEach(other -> cluster.cut(node, other, true));
    }

    private void emptyQueues(TestCluster cluster, int dying, int workers, int items) throws Exception {
        List<String> all = new ArrayList<>();
        IntStream.range(0, 3).forEach(i -> all.addAll(urls(cluster.node((dying - 1 + i) % 3 + 1))));
        new QueueWorkers(all, items).run(workers, urls(cluster.node(dying)), () -> isolate(cluster, dying));
    }

    @Test
    void eachItemIsClaimedOnceWhileWorkersDie() throws Exception {
        try (LocalServer server = LocalServer.start(directory)) {
            new QueueWorkers(QueueWorkers.urls(server.jdbcAddress(), server.postgresAddress()), Tier.size(600, 30_000))
                    .run(Tier.size(16, 64), List.of(), () -> {});
        }
    }

    @Test
    @Tag(Tier.SLOW)
    @Tag(Tier.CLUSTER)
    void eachItemIsClaimedOnceWhileWorkersAndTheKeeperOfTheLocksDie() throws Exception {
        try (TestCluster cluster = TestCluster.withLinks(directory)) {
            emptyQueues(cluster, cluster.leader(), 64, Integer.getInteger("nokv.items", Tier.soak(20_000, 100_000)));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    @Tag(Tier.CLUSTER)
    void theLocksOfADeadNodeExpire() throws Exception {
        try (TestCluster cluster = TestCluster.withLinks(directory)) {
            emptyQueues(cluster, cluster.leader() % 3 + 1, 24, 900);
        }
    }

    @Test
    @Tag(Tier.SLOW)
    @Tag(Tier.CLUSTER)
    void aGatewayKeepsItsLocksAcrossAFailOver() throws Exception {
        try (TestCluster cluster = TestCluster.withGateway(directory, 3)) {
            int leader = cluster.leader();
            QueueWorkers.requireSharedLocks(urls(cluster.gateway()).getFirst(), urls(cluster.follower()).getLast(),
                    () -> cluster.stop(leader));
        }
    }
}
