package io.nokv.server.standalone;

import static io.nokv.server.supervisor.Servers.databaseOf;
import static io.nokv.server.supervisor.Servers.serving;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.queue.QueueWorkers;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole servers that serve one PostgreSQL database at the same time. */
@Tag(Tier.INTEGRATION)
class ActiveServersTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;

    private final Closer opened = new Closer();
    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        opened.close();
    }

    private NokvConfig config(String json) throws IOException {
        return ConfigFile.find(Files.writeString(directory.resolve("nokv.json"), json), directory)
                .withPorts(null, 0, 0, 0).withPostgresPort(0);
    }

    private NokvConfig config(PostgresAddress database, boolean active) throws IOException {
        return config("{\"store\": {\"url\": \"" + database + "\", \"active\": " + active + "}}");
    }

    private ServerSupervisor start(NokvConfig config) throws IOException {
        ServerSupervisor server = PostgresDeployment.start(Files.createTempDirectory(directory, "server"), config);
        opened.register(server);
        return server;
    }

    private static LocalNamespace namespace(ServerSupervisor server) {
        return databaseOf(server).namespace();
    }

    private static long create(Namespace namespace, String name) {
        return namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null).entry()
                .inode();
    }

    private static FileLock openForLock(Namespace namespace, long file) {
        long session = namespace.createSession(MOUNT, "a test", Session.MAX_TTL_MILLIS).id();
        namespace.apply(new Mutation.Open(MOUNT, file, session), null);
        return FileLock.flock(file, session, 1, FileLock.Type.WRITE);
    }

    private static List<String> urls(ServerSupervisor server) {
        return QueueWorkers.urls(serving(server).addresses().jdbc(), serving(server).addresses().postgres());
    }

    private static String metrics(ServerSupervisor server) throws IOException {
        try (InputStream in = URI.create("http://" + server.httpAddress() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void threeServersShareOneMountAndAStandbyTakesOverAfterTheLast() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress database = postgres.database();
        List<ServerSupervisor> servers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            servers.add(start(config(database, true)));
        }
        ServerSupervisor standby = start(config(database, false));
        List<LocalNamespace> namespaces = servers.stream().map(ActiveServersTest::namespace).toList();

        namespaces.get(1).setQuota(MOUNT, ROOT, 0, 3);
        try (Namespace.Watch watch = namespaces.get(2).watch(MOUNT, ROOT, 0, 100)) {
            for (int i = 0; i < 3; i++) {
                assertEquals(create(namespaces.get(i), "file" + i), watch.next(60_000).inode());
            }
        }
        assertEquals(Reason.QUOTA_EXCEEDED,
                assertThrows(NamespaceException.class, () -> create(namespaces.getFirst(), "fourth")).reason());
        assertEquals(3, postgres.count(database.database(), "SELECT count(*) FROM nokv.writers WHERE logged > 0"));
        Await.until("the leader to count the others", () -> metrics(servers.getFirst())
                .matches("(?s).*\nnokv_active_servers 3\n.*\nnokv_active_leader 1\n.*"));

        long file = namespaces.get(2).lookup(MOUNT, ROOT, FileName.of("file0"), 0).inode();
        FileLock held = openForLock(namespaces.get(1), file);
        FileLock wanted = openForLock(namespaces.get(2), file);
        assertEquals(LockResult.Outcome.GRANTED, namespaces.get(1).setLock(MOUNT, held, 0).outcome());
        namespaces.get(1).setQuota(MOUNT, ROOT, 0, 4);
        QueueWorkers.requireSharedLocks(urls(servers.get(1)).getFirst(), urls(servers.get(2)).getLast(),
                servers.getFirst()::close);
        namespaces.get(1).setQuota(MOUNT, ROOT, 0, 3);
        assertEquals(LockResult.Outcome.HELD, namespaces.get(2).setLock(MOUNT, wanted, 0).outcome());
        assertEquals(wanted.session(), namespaces.get(2).renewSession(MOUNT, wanted.session()).id());
        namespaces.get(2).destroySession(MOUNT, held.session());
        Await.until("the lock to be granted",
                () -> namespaces.get(2).setLock(MOUNT, wanted, 5_000).outcome() == LockResult.Outcome.GRANTED);

        assertFalse(standby.serving().isDone());
        servers.forEach(ServerSupervisor::close);
        LocalNamespace alone = namespace(standby);
        assertEquals(Reason.QUOTA_EXCEEDED,
                assertThrows(NamespaceException.class, () -> create(alone, "fourth")).reason());
        alone.setQuota(MOUNT, ROOT, 0, 4);
        create(alone, "fourth");
        assertEquals(0, databaseOf(standby).check(_ -> {}).findings());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void overTlsAChangeOfUsersCountsEverywhereAtOnceAndAnEvictedServerJoinsAgain() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress database = postgres.database();
        NokvConfig config = config(database, true).withTls(Certificates.withAuthority("server", false));
        LocalNamespace leader = namespace(start(config));
        ServerSupervisor follower = start(config);
        leader.users().create("root", ScramVerifier.ofNoPassword(), true);
        leader.users().create("ada", ScramVerifier.ofNoPassword(), false);
        leader.users().grant("ada", MOUNT, ROOT, Privilege.WRITE);
        Namespace ada = new AccessControl(namespace(follower), true).as("ada");
        FileLock lock = openForLock(ada, create(ada, "file"));
        assertEquals(LockResult.Outcome.GRANTED, ada.setLock(MOUNT, lock, 0).outcome());
        leader.users().grant("ada", MOUNT, ROOT, Privilege.READ);
        assertEquals(Reason.NOT_PERMITTED, assertThrows(NamespaceException.class, () -> create(ada, "other")).reason());

        postgres.execute(database.database(), "UPDATE nokv.writers SET owner = '' WHERE slot = 1;"
                + " DELETE FROM nokv.servers WHERE joined = 1");
        Await.until("the server to join again",
                () -> postgres.count(database.database(), "SELECT count(*) FROM nokv.servers") == 2);
        assertFalse(follower.ended().isDone());
    }

    @Test
    @Tag(Tier.SLOW)
    void workersOnAllServersClaimEachItemOnceWhileTheLeaderStops() throws Exception {
        PostgresAddress database = InstalledPostgres.shared().database();
        List<ServerSupervisor> servers = new ArrayList<>();
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            servers.add(start(config(database, true)));
            urls.addAll(urls(servers.get(i)));
        }
        new QueueWorkers(urls, Integer.getInteger("nokv.items", 3_000)).run(24, urls.subList(0, 2),
                servers.getFirst()::close);
    }

    @Test
    void usersAreNotCreatedInALocalDirectoryBesideTheStore() throws IOException {
        Path data = directory.resolve("unused");
        Path file = Files.writeString(directory.resolve("nokv.json"),
                "{\"data\": \"" + data + "\", \"store\": {\"url\": \"postgresql://nokv@127.0.0.1:1/names\"}}");
        CapturedRun.of("user", "list", "--config", file.toString()).expect(2);
        assertFalse(Files.exists(data));
    }

    @Test
    void aConfigurationThatPeersCannotUseIsRejected() throws IOException {
        String store = "\"store\": {\"url\": \"postgresql://nokv@127.0.0.1:1/names\", ";
        Map.of("{\"store\": {\"active\": true}}", "needs \"store.url\"",
                "{" + store + "\"peerAddress\": \"127.0.0.1:7300\"}}", "needs \"store.active\"",
                "{" + store + "\"active\": true, \"peerAddress\": \"7300\"}}", "must be HOST:PORT",
                "{" + store + "\"active\": true}, \"listen\": \"0.0.0.0\"}", "they cannot connect to 0.0.0.0")
                .forEach((json, expected) -> {
                    String message = assertThrows(ConfigException.class, () -> config(json)).getMessage();
                    assertTrue(message.contains(expected), message);
                });
        NokvConfig active = config("{" + store + "\"active\": true}}");
        assertTrue(assertThrows(ConfigException.class, () -> active.withTls(Certificates.of("server"))).getMessage()
                .contains("tls.authority"));
    }
}
