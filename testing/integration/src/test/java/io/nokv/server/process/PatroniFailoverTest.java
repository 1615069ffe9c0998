package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three active servers on a PostgreSQL cluster that Patroni fails over, while clients create and rename files. The primary first loses its replicas
 * and then crashes, so it takes commits with it; none of them may have been acknowledged. A planned switchover follows.
 */
@Tag(Tier.CLUSTER)
class PatroniFailoverTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final int SERVERS = 3;
    private static final int CLIENTS = 6;
    private static final Set<Reason> TEMPORARY = Set.of(Reason.OVERLOADED, Reason.UNKNOWN_OUTCOME, Reason.TIMEOUT,
            Reason.IO_ERROR, Reason.CLOSED, Reason.CANCELLED);

    @TempDir
    private Path directory;
    private final Closer opened = new Closer();
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<Namespace> clients = new ArrayList<>();
    /** The inode of each name whose creation and rename were acknowledged. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLongArray changesByServer = new AtomicLongArray(SERVERS);
    private final List<Future<?>> writers = new ArrayList<>();
    private volatile boolean stop;

    @AfterEach
    void close() {
        stop = true;
        opened.close();
    }

    private void startServer(int number, String store) throws IOException {
        // The ports are fixed, because a server that rejoins opens them again.
        ServerProcess server = ServerProcess.command(directory.resolve("server" + number + ".log"), "server", "--data",
                directory.resolve("data" + number).toString(), "--store", store, "--store-active", "--jdbc-port",
                Integer.toString(HeldPorts.reserve()), "--grpc-port", Integer.toString(HeldPorts.reserve()),
                "--http-port", Integer.toString(HeldPorts.reserve()), "--postgres-port",
                Integer.toString(HeldPorts.reserve()));
        opened.register(server);
        servers.add(server);
        NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(server.address("grpc"), 1)
                .withMaxAttempts(1).withDeadline(Duration.ofSeconds(3)));
        opened.register(client);
        clients.add(client);
    }

    /** Runs a call at one server after the other, from {@code first} on, until one gives a result. */
    private <T> T anywhere(int first, IntFunction<T> call) {
        AtomicInteger next = new AtomicInteger(first);
        return Await.value("a server to respond", () -> {
            try {
                return call.apply(next.getAndIncrement() % SERVERS);
            } catch (NamespaceException e) {
                assertTrue(TEMPORARY.contains(e.reason()), e::toString);
                return null;
            }
        }, result -> result != null);
    }

    private MutationResult apply(int client, int sequence, Mutation mutation) {
        return anywhere(client, server -> {
            MutationResult result = clients.get(server).apply(mutation, new RequestId(client + 1, sequence));
            changesByServer.incrementAndGet(server);
            return result;
        });
    }

    /** A lost creation would fail the rename, and a repeated one would leave its temporary name. */
    private void write(int client) {
        for (int i = 0; !stop; i++) {
            String name = client + "-" + i;
            FileName temporary = FileName.of(name + ".tmp");
            long inode = apply(client, 2 * i, new Mutation.Create(MOUNT, ROOT, temporary, NewInode.file(0644))).entry()
                    .inode();
            apply(client, 2 * i + 1,
                    new Mutation.Rename(MOUNT, ROOT, temporary, MOUNT, ROOT, FileName.of(name), RenameMode.REPLACE));
            acknowledged.put(name, inode);
        }
    }

    private void awaitChangesAtEveryServer(String phase) throws Exception {
        long begun = System.nanoTime();
        for (int i = 0; i < SERVERS; i++) {
            int server = i;
            long wanted = changesByServer.get(server) + 20;
            Await.until("changes at server " + server, () -> {
                for (Future<?> writer : writers) {
                    if (writer.isDone()) {
                        writer.get();
                    }
                }
                assertTrue(servers.get(server).isAlive(), () -> servers.get(server).errors());
                return changesByServer.get(server) >= wanted;
            });
        }
        System.out.println(Instant.now() + ": all servers had changes " + (System.nanoTime() - begun) / 1_000_000
                + " ms after " + phase);
    }

    private void crashPrimary(PatroniCluster patroni) throws Exception {
        PatroniCluster.Node primary = patroni.awaitPrimary();
        PatroniCluster.cutReplication(primary);
        // A commit whose wait is cancelled or terminated becomes visible on the primary, although no replica has it.
        for (String signal : List.of("pg_cancel_backend", "pg_terminate_backend")) {
            Await.until("a commit to wait for the replica", () -> !primary
                    .query("SELECT " + signal + "(pid)::int FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                    .isEmpty());
        }
        // Longer than the clients' deadline, so that they repeat their calls at other servers.
        Delays.hold(Duration.ofSeconds(Tier.size(4, 15)));
        patroni.crash(primary);
        assertNotEquals(primary, patroni.awaitPrimary());
    }

    @Test
    @Tag(Tier.SLOW)
    void noAcknowledgedChangeIsLost() throws Exception {
        PatroniCluster patroni = new PatroniCluster(directory);
        opened.register(patroni);
        patroni.start();
        for (int i = 0; i < SERVERS; i++) {
            startServer(i, patroni.url());
        }
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, CLIENTS).forEach(client -> writers.add(pool.submit(() -> write(client))));
            try {
                awaitChangesAtEveryServer("the start");
                crashPrimary(patroni);
                awaitChangesAtEveryServer("the failover");
                patroni.switchOver();
                awaitChangesAtEveryServer("the switchover");
            } catch (Exception | AssertionError e) {
                pool.shutdownNow();
                throw e;
            } finally {
                stop = true;
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
        System.out.println(acknowledged.size() + " files; changes by server: " + changesByServer);
        for (ServerProcess server : servers) {
            assertEquals(new TreeMap<>(acknowledged), entries(server));
        }
        servers.forEach(ServerProcess::terminate);
        Path config = Files.writeString(directory.resolve("nokv.json"),
                "{\"data\": \"" + directory.resolve("data0") + "\", \"store\": {\"url\": \"" + patroni.url() + "\"}}");
        CapturedRun.of("fsck", "--config", config.toString()).expect(0);
    }

    private static Map<String, Long> entries(ServerProcess server) throws SQLException {
        Map<String, Long> entries = new TreeMap<>();
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.address("jdbc"));
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT name, inode FROM entries")) {
            while (rows.next()) {
                entries.put(rows.getString(1), rows.getLong(2));
            }
        }
        return entries;
    }
}
