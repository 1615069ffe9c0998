package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The node that leads stands still for some seconds, or a minute with {@code --all}, in which another one leads, and goes on as if nothing had happened: with calls that had arrived
 * before, and with clients that never left. What it answers is right, or a refusal.
 */
@Tag(Tier.CLUSTER)
@Timeout(600)
class StoppedLeaderTest {
    private static final long STOPPED_SECONDS = Long.getLong("nokv.stopped.seconds", Tier.size(3, 60));
    private static final String MOUNT = "default";
    private static final int CLIENTS = 8;
    private static final int ANSWERS = Tier.size(20, 100);

    @TempDir
    private Path directory;

    private final AtomicLong acknowledged = new AtomicLong();
    /** The size that a file was last given, as far as whoever gave it was told. */
    private final AtomicLong newest = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private volatile boolean done;

    @Test
    void servesNothingStaleWhenItWakes() throws Exception {
        try (StormCluster cluster = new StormCluster(directory, null);
                ClusterClient elsewhere = new ClusterClient(cluster.grpcPorts(), MOUNT, "elsewhere", acknowledged, 1);
                ClusterClient maker = new ClusterClient(cluster.grpcPorts(), MOUNT, "maker", acknowledged, 2);
                ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            long file = elsewhere.createFile(MOUNT, "number");
            Future<?> writer = threads.submit(() -> {
                while (!done) {
                    elsewhere.setSize(MOUNT, file, newest.get() + 1);
                    newest.incrementAndGet();
                }
            });
            int leader = cluster.leader();
            int grpc = cluster.grpcPorts().get(leader);
            String url = "jdbc:nokv://127.0.0.1:" + cluster.jdbcPorts().get(leader) + "/" + MOUNT;
            try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of("127.0.0.1", grpc)
                    .withMaxAttempts(1).withDeadline(Duration.ofSeconds(60 + STOPPED_SECONDS)));
                    Connection connection = DriverManager.getConnection(url);
                    Statement select = connection.createStatement()) {
                assertNotNull(sizeOverGrpc(client, file));
                assertNotNull(sizeOverJdbc(select));

                cluster.stand(leader, true);
                long taken = maker.createFile(MOUNT, "taken");
                // In the order of their ends: the first failure ends the test, and with it the other clients.
                CompletionService<Void> clients = new ExecutorCompletionService<>(threads);
                Map<Long, String> made = new ConcurrentHashMap<>();
                for (int i = 0; i < CLIENTS; i++) {
                    String name = "woken-" + i + "-";
                    clients.submit(() -> read(() -> sizeOverGrpc(client, file)));
                    clients.submit(() -> create(client, name, made), null);
                }
                clients.submit(() -> read(() -> sizeOverJdbc(select)));
                long before = newest.get();
                Delays.hold(Duration.ofSeconds(STOPPED_SECONDS));
                Await.until("the other nodes to commit meanwhile", () -> newest.get() > before);
                cluster.stand(leader, false);
                long woken = System.nanoTime();
                for (int left = 2 * CLIENTS + 1; left > 0; left--) {
                    clients.take().get();
                }
                System.out.printf("%d changes elsewhere; after %d refusals all clients had their answers %d ms after"
                        + " the node woke%n", newest.get() - before, refusals.get(),
                        (System.nanoTime() - woken) / 1_000_000);
                done = true;
                writer.get();
                assertEquals(taken, client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("taken"), 0).inode());
                made.forEach((inode, name) -> assertEquals(inode,
                        client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of(name), 0).inode()));
                assertEquals(CLIENTS * ANSWERS, made.size(), "no number was given twice");
            } finally {
                done = true;
            }
        }
    }

    /** Null when the node refuses. */
    private Long sizeOverGrpc(NamespaceClient client, long file) {
        try {
            return client.getAttr(MOUNT, file, 0).size();
        } catch (NamespaceException e) {
            requirePassing(e);
            return null;
        }
    }

    /** Null when the node refuses. */
    private static Long sizeOverJdbc(Statement select) throws SQLException {
        try (ResultSet rows = select
                .executeQuery("SELECT size FROM entries WHERE parent = INODE_OF('/') AND name = 'number'")) {
            assertTrue(rows.next());
            return rows.getLong(1);
        } catch (SQLException e) {
            assertTrue(List.of("40001", "53000").contains(e.getSQLState()), e::toString);
            return null;
        }
    }

    private void requirePassing(NamespaceException e) {
        refusals.incrementAndGet();
        // A client that hears nothing for a while gives its connection up.
        assertTrue(List
                .of(Reason.OVERLOADED, Reason.UNKNOWN_OUTCOME, Reason.TIMEOUT, Reason.CONFLICT, Reason.IO_ERROR)
                .contains(e.reason()), e::toString);
    }

    private Void read(Callable<Long> size) throws Exception {
        for (int answers = 0; answers < ANSWERS && !done;) {
            long least = newest.get();
            Long found = size.call();
            if (found != null) {
                assertTrue(found >= least, () -> "stale: " + found + " after " + least);
                answers++;
            }
        }
        return null;
    }

    /** Makes files, and each time tries one whose name was given away while the node stood still. */
    private void create(NamespaceClient client, String prefix, Map<Long, String> made) {
        for (int answers = 0; answers < ANSWERS && !done;) {
            assertEquals(Reason.ALREADY_EXISTS, refusal(client));
            String name = prefix + answers;
            // Of a call without an answer the next one tells what became of it.
            RequestId id = new RequestId(prefix.hashCode(), answers);
            try {
                made.put(client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name),
                        NewInode.file(0644)), id).entry().inode(), name);
                answers++;
            } catch (NamespaceException e) {
                requirePassing(e);
            }
        }
    }

    private Reason refusal(NamespaceClient client) {
        while (!done) {
            try {
                client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("taken"),
                        NewInode.file(0644)), null);
                return null;
            } catch (NamespaceException e) {
                if (e.reason() == Reason.ALREADY_EXISTS) {
                    return e.reason();
                }
                requirePassing(e);
            }
        }
        return null;
    }
}
