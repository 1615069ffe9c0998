package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.port.AdmissionQueue;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large transactions pass through gRPC and a forwarding node to a leader that has no room for them. */
@Tag(Tier.SYSTEM)
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterAdmissionTest {

    private static final String MOUNT = "default";
    private static final int STEPS = 40;
    /** More than a server has threads for long calls. */
    private static final int TRANSACTIONS = 4 * Runtime.getRuntime().availableProcessors() + 1;

    private static List<Mutation> creates(int transaction) {
        return IntStream.range(0, STEPS).<Mutation>mapToObj(i -> new Mutation.Create(MOUNT, Namespace.ROOT_INODE,
                FileName.of(transaction + "-" + i), NewInode.file(0644))).toList();
    }

    private static String metrics(ClusterNode node) throws IOException {
        try (InputStream in = URI.create("http://" + node.httpAddress() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aClientRepeatsRejectedTransactionsWhileOtherCallsPass(@TempDir Path directory) throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor();
                NamespaceClient client = NamespaceClient
                        .connect(NamespaceClientOptions.of(cluster.follower().grpcAddress(), 1)
                                .withLeaderRouting(false).withDeadline(Duration.ofMinutes(2)))) {
            cluster.awaitReady();
            client.apply(creates(-1).getFirst(), null);
            List<AdmissionQueue> queues = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> (AdmissionQueue) cluster.node(node).database().ports().admission()).toList();
            List<Future<Integer>> results;
            try {
                // Any node may lead by the time that the transactions arrive.
                queues.forEach(queue -> tasks.execute(() -> queue.run(Priority.CALL, 64 << 20, null, released::join)));
                Await.until("the nodes to be busy",
                        () -> queues.stream().allMatch(queue -> calls(queue).runningBytes() > 0));
                results = IntStream.range(0, TRANSACTIONS)
                        .mapToObj(i -> tasks.submit(() -> client.transact(creates(i), null).size())).toList();
                Await.until("all transactions to wait", () -> queues.stream()
                        .mapToLong(queue -> calls(queue).queuedBytes()).sum() == 1_024L * STEPS * TRANSACTIONS);

                client.apply(creates(-2).getFirst(), null);
                assertEquals(2, client.du(MOUNT, Namespace.ROOT_INODE, 0).files());
                Await.until("a rejection", () -> queues.stream().anyMatch(queue -> calls(queue).rejectedTotal() > 0));
            } finally {
                released.complete(true);
            }
            for (Future<Integer> result : results) {
                assertEquals(STEPS, result.get());
            }
            assertEquals(2 + STEPS * TRANSACTIONS, client.du(MOUNT, Namespace.ROOT_INODE, 0).files());
            assertTrue(metrics(cluster.node(1)).contains("nokv_admission_rejected_total{priority=\"call\"}"));
        }
    }

    private static AdmissionQueue.Stats calls(AdmissionQueue queue) {
        return queue.stats().stream().filter(each -> each.priority() == Priority.CALL).findFirst().orElseThrow();
    }
}
