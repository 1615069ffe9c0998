package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.base.error.Closer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three server processes on one PostgreSQL database, with clients that repeat a failed create at the next server. The leader is frozen until the
 * others have evicted it, and the next leader is killed. {@code -Dnokv.rounds=N} sets how often.
 */
@Tag(Tier.SYSTEM)
class ActiveServersKillTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final int SERVERS = 3;
    private static final int CLIENTS = 9;

    @TempDir
    private Path directory;
    private final InstalledPostgres postgres = InstalledPostgres.shared();
    private final PostgresAddress database = postgres.database();
    private final AtomicReferenceArray<ServerProcess> servers = new AtomicReferenceArray<>(SERVERS);
    private final AtomicReferenceArray<Namespace> clients = new AtomicReferenceArray<>(SERVERS);
    private final AtomicLongArray created = new AtomicLongArray(SERVERS);
    private final AtomicLong requests = new AtomicLong();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Closer opened = new Closer();
    private volatile boolean stop;

    @AfterEach
    void close() {
        stop = true;
        opened.close();
    }

    private void start(int number) throws IOException {
        ServerProcess server = ServerProcess.ready(ServerProcess.command(directory.resolve("log" + number), "server",
                "--data", directory.resolve("data" + number).toString(), "--store", database.toString(),
                "--store-active", "--jdbc-port", "0", "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0"));
        opened.register(server);
        servers.set(number, server);
        String[] address = server.address("grpc").split(":", 2);
        clients.set(number, NamespaceClient.connect(NamespaceClientOptions.of(address[0], Integer.parseInt(address[1]))
                .withMaxAttempts(1).withDeadline(Duration.ofSeconds(12))));
        opened.register(clients.get(number));
    }

    /** Runs {@code call} at the first server, from {@code first} on, that gives a result. */
    private <T> T anywhere(int first, BiFunction<Integer, Namespace, T> call) {
        AtomicInteger next = new AtomicInteger(first);
        return Await.value("a server to respond", () -> {
            int server = next.getAndIncrement() % SERVERS;
            try {
                return call.apply(server, clients.get(server));
            } catch (NamespaceException e) {
                assertTrue(Set.of(Reason.OVERLOADED, Reason.UNKNOWN_OUTCOME, Reason.TIMEOUT, Reason.IO_ERROR,
                        Reason.CLOSED, Reason.CANCELLED).contains(e.reason()), e::toString);
                return null;
            }
        }, result -> result != null);
    }

    private long create(int first, String name, NewInode inode) {
        RequestId id = new RequestId(0, requests.incrementAndGet());
        return anywhere(first,
                (_, namespace) -> namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), inode), id))
                .entry().inode();
    }

    private void write(int client, long parent) {
        for (int i = 0; !stop; i++) {
            String name = client + "-" + i;
            Mutation create = new Mutation.Create(MOUNT, client % 2 == 0 ? ROOT : parent, FileName.of(name),
                    i % 5 == 0 ? NewInode.directory(0755) : NewInode.file(0644));
            RequestId id = new RequestId(client + 1, i);
            anywhere(client, (server, namespace) -> {
                namespace.apply(create, id);
                return created.incrementAndGet(server);
            });
            acknowledged.add(name);
        }
    }

    private void awaitCreates(int... numbers) {
        for (int number : numbers) {
            long wanted = created.get(number) + 20;
            Await.until("creates at server " + number, () -> created.get(number) >= wanted);
        }
    }

    /** Renews a session at the surviving servers, and prints how long they took to commit and to have a leader. */
    private void awaitService(String fault, int victim, FileLock lock) {
        long begun = System.nanoTime();
        int survivor = (victim + 1) % SERVERS;
        String name = "after-" + begun;
        create(survivor, name, NewInode.file(0644));
        acknowledged.add(name);
        long commits = System.nanoTime() - begun;
        anywhere(survivor, (_, namespace) -> namespace.renewSession(MOUNT, lock.session()));
        System.out.println(fault + ": a create after " + commits / 1_000_000 + " ms, a renewal after "
                + (System.nanoTime() - begun) / 1_000_000 + " ms");
        FileLock other = FileLock.flock(lock.inode(), lock.session(), 2, FileLock.Type.WRITE);
        assertEquals(LockResult.Outcome.HELD,
                anywhere(survivor, (_, namespace) -> namespace.setLock(MOUNT, other, 0)).outcome());
    }

    @Test
    void nothingIsLostOrRepeatedWhileServersAreKilledAndFrozen() throws Exception {
        for (int i = 0; i < SERVERS; i++) {
            start(i);
        }
        anywhere(0, (_, namespace) -> namespace.setQuota(MOUNT, ROOT, 0, 10_000_000));
        long parent = create(0, "d", NewInode.directory(0755));
        long file = create(1, "f", NewInode.file(0644));
        long session = anywhere(2, (_, namespace) -> namespace.createSession(MOUNT, "a test", Session.MAX_TTL_MILLIS))
                .id();
        anywhere(0, (_, namespace) -> namespace.apply(new Mutation.Open(MOUNT, file, session), null));
        FileLock lock = FileLock.flock(file, session, 1, FileLock.Type.WRITE);
        anywhere(1, (_, namespace) -> namespace.setLock(MOUNT, lock, 0));
        long begun = anywhere(2, (_, namespace) -> namespace.readVersion());

        int rounds = Integer.getInteger("nokv.rounds", 1);
        List<String> watched = new ArrayList<>();
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = IntStream.range(0, CLIENTS)
                    .<Future<?>>mapToObj(client -> pool.submit(() -> write(client, parent))).toList();
            Future<?> watcher = pool.submit(() -> watch(begun, watched));
            try {
                for (int round = 0; round < rounds; round++) {
                    if (round > 0) {
                        start((2 * round - 1) % SERVERS);
                    }
                    freezeAndKill(2 * round % SERVERS, (2 * round + 1) % SERVERS, lock);
                }
            } finally {
                stop = true;
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
            create(0, "end", NewInode.file(0644));
            watcher.get();
        }
        System.out.println(acknowledged.size() + " creates; by server: " + created);
        assertEquals(acknowledged.stream().sorted().toList(), watched.stream().sorted().toList());
        assertEquals(acknowledged.size() + 3, anywhere(0, (_, namespace) -> namespace.quota(MOUNT, ROOT)).usedInodes());
        int survivor = 2 * rounds % SERVERS;
        try (Connection connection = DriverManager
                .getConnection("jdbc:nokv://" + servers.get(survivor).address("jdbc"));
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("SELECT count(*) FROM entries")) {
            assertTrue(count.next());
            assertEquals(acknowledged.size() + 3, count.getLong(1));
        }
        for (int i = 0; i < SERVERS; i++) {
            servers.get(i).terminate();
        }
        Path config = Files.writeString(directory.resolve("nokv.json"), "{\"data\": \"" + directory.resolve("data0")
                + "\", \"store\": {\"url\": \"" + database + "\"}}");
        CapturedRun.of("fsck", "--config", config.toString()).expect(0);
    }

    private void freezeAndKill(int frozen, int killed, FileLock lock) throws Exception {
        awaitCreates(0, 1, 2);
        servers.get(frozen).signal("STOP");
        awaitService("freeze", frozen, lock);
        Await.until("the eviction",
                () -> postgres.count(database.database(), "SELECT count(*) FROM nokv.servers") == SERVERS - 1);
        servers.get(frozen).signal("CONT");
        awaitCreates(0, 1, 2);
        servers.get(killed).kill();
        awaitService("kill", killed, lock);
        awaitCreates(frozen, (killed + 1) % SERVERS);
    }

    /** Collects the created names up to "end". After a failure it resumes at another server. */
    private void watch(long begun, List<String> names) {
        AtomicLong cursor = new AtomicLong(begun);
        AtomicBoolean ended = new AtomicBoolean();
        for (int turn = 0; !ended.get(); turn++) {
            anywhere(turn, (_, namespace) -> {
                try (Namespace.Watch watch = namespace.watchSubtree(MOUNT, ROOT, cursor.get())) {
                    for (WatchEvent event = watch.next(1_000); event != null; event = watch.next(1_000)) {
                        cursor.set(event.cursor());
                        if (event.kind() == WatchEvent.Kind.CREATED && event.name().toString().equals("end")) {
                            ended.set(true);
                        } else if (event.kind() == WatchEvent.Kind.CREATED) {
                            names.add(event.name().toString());
                        }
                    }
                }
                return true;
            });
        }
    }
}
