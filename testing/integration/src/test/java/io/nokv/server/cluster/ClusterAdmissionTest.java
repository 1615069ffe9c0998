package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large transactions and statements pass through a forwarding node to a leader that has no room for them. */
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
            List<AdmissionQueue> queues = queuesOf(cluster);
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

    /** The statements wait together, because each notices its signal only when the queue rejects it. */
    @Test
    void aSignalEndsAStatementWhoseCommitIsQueued(@TempDir Path directory) throws Exception {
        String insert = "INSERT INTO t SELECT g FROM generate_series(%d, %d) AS s(g)";
        record Case(String protocol, String sql, String signal) {}
        List<Case> cases = List.of(new Case("nokv", insert.formatted(1, 2_000), "cancel"),
                new Case("postgresql", insert.formatted(2_001, 4_000), "terminate"),
                new Case("postgresql", "BEGIN; " + insert.formatted(4_001, 6_000) + "; COMMIT", "cancel"),
                new Case("nokv", insert.formatted(100_000, 160_000), "cancel"),
                new Case("postgresql", insert.formatted(200_000, 260_000), "cancel"));
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.awaitReady();
            List<AdmissionQueue> queues = queuesOf(cluster);
            try (Connection operator = connect("nokv", cluster.node(1))) {
                text(operator, "CREATE TABLE t (id int PRIMARY KEY)");
                for (Priority priority : List.of(Priority.COMMIT, Priority.STAGING)) {
                    queues.forEach(queue -> tasks.execute(() -> queue.run(priority, 64 << 20, null, released::join)));
                }
                Await.until("the nodes to be busy",
                        () -> sum(queues, AdmissionQueue.Stats::runningBytes) == 6L * (64 << 20));
                List<Future<String>> states = new ArrayList<>();
                List<String> signals = new ArrayList<>();
                for (Case each : cases) {
                    Connection connection = connect(each.protocol, cluster.follower());
                    signals.add("SELECT pg_" + each.signal + "_backend("
                            + text(connection, "SELECT session_id FROM pg_stat_sessions WHERE is_current") + ")");
                    long before = sum(queues, AdmissionQueue.Stats::queuedBytes);
                    states.add(tasks.submit(() -> {
                        try (connection) {
                            return assertThrows(SQLException.class, () -> text(connection, each.sql)).getSQLState();
                        }
                    }));
                    Await.until(each + " to wait", () -> sum(queues, AdmissionQueue.Stats::queuedBytes) > before);
                }

                for (String signal : signals) {
                    assertEquals("true", text(operator, signal));
                }
                text(operator, "SET statement_timeout = '2s'");
                assertEquals("57014", assertThrows(SQLException.class,
                        () -> text(operator, insert.formatted(6_001, 8_000))).getSQLState());
                text(operator, "RESET statement_timeout");

                Await.until("the statements to end", () -> states.stream().allMatch(Future::isDone)
                        && text(operator, "SELECT count(*) FROM pg_stat_sessions").equals("1")
                        && sum(queues, AdmissionQueue.Stats::queuedBytes) == 0);
                assertEquals(List.of("57014", "57014", "57014", "57014", "57014"),
                        states.stream().map(Future::resultNow).toList());
                released.complete(true);
                assertEquals("0", text(operator, "SELECT count(*) FROM t"));
            } finally {
                released.complete(true);
            }
        }
    }

    private static Connection connect(String protocol, ClusterNode node) throws SQLException {
        String address = protocol.equals("nokv") ? node.jdbcAddress() : node.postgresAddress();
        return DriverManager.getConnection("jdbc:" + protocol + "://" + address + "/" + MOUNT, "ada", "");
    }

    /** Runs a statement, and returns its first value, or an empty string if it has no result. */
    private static String text(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            try (ResultSet rows = statement.getResultSet()) {
                assertTrue(rows.next());
                return String.valueOf(rows.getObject(1));
            }
        }
    }

    private static List<AdmissionQueue> queuesOf(TestCluster cluster) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> (AdmissionQueue) cluster.node(node).database().ports().admission()).toList();
    }

    private static long sum(List<AdmissionQueue> queues, ToLongFunction<AdmissionQueue.Stats> figure) {
        return queues.stream().flatMap(queue -> queue.stats().stream()).mapToLong(figure).sum();
    }

    private static AdmissionQueue.Stats calls(AdmissionQueue queue) {
        return queue.stats().stream().filter(each -> each.priority() == Priority.CALL).findFirst().orElseThrow();
    }
}
