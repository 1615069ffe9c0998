package io.nokv.server.standalone;

import static io.nokv.server.supervisor.Servers.databaseOf;
import static io.nokv.server.supervisor.Servers.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.nokv.base.error.Closer;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.PostgresRelay;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Whole servers on a PostgreSQL database that fails over, disappears or rejects commits. */
@Tag(Tier.SYSTEM)
class StoreServerTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;

    private final Closer opened = new Closer();
    private final HttpClient http = closeLater(HttpClient.newHttpClient());

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        opened.close();
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.register(resource);
        return resource;
    }

    private ServerSupervisor start(String url, int httpPort) throws IOException {
        Path data = Files.createTempDirectory(directory, "server");
        Path file = Files.writeString(directory.resolve("nokv.json"), "{\"store\": {\"url\": \"" + url + "\"}}");
        NokvConfig config = ConfigFile.find(file, directory).withPorts(null, 0, 0, httpPort).withPostgresPort(0);
        return closeLater(PostgresDeployment.start(data, config));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private Namespace connect(ServerSupervisor server) {
        return closeLater(NamespaceClient.connect("127.0.0.1", port(serving(server).addresses().grpc())));
    }

    private static Connection connectSql(ServerSupervisor server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + serving(server).addresses().postgres() + "/" + MOUNT, "user", null);
    }

    private HttpResponse<String> get(ServerSupervisor server, String path) {
        try {
            return http.send(HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitHttpProbes(ServerSupervisor server, boolean isReady) {
        Await.until("the HTTP probes to report " + isReady, () -> {
            assertEquals(200, get(server, "/healthz").statusCode());
            return get(server, "/readyz").statusCode() == (isReady ? 200 : 503)
                    && get(server, "/metrics").body().contains("\nnokv_ready " + (isReady ? 1 : 0));
        });
    }

    private static ServingStatus grpcHealth(ServerSupervisor server) {
        ManagedChannel channel = Grpc
                .newChannelBuilder(serving(server).addresses().grpc(), InsecureChannelCredentials.create()).build();
        try {
            return HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()).getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    private static long create(Namespace namespace, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), inode), null).entry().inode();
    }

    private static Reason failure(Executable call) {
        return assertThrows(NamespaceException.class, call).reason();
    }

    /** Waits until the server has taken the lease {@code times} times in all, and serves. */
    private void awaitOpening(ServerSupervisor server, InstalledPostgres postgres, String database, int times) {
        Await.until("the namespace to be reopened",
                () -> postgres.count(database, "SELECT count(*) FROM takes") >= times);
        awaitHttpProbes(server, true);
    }

    private static void countLeaseTakes(InstalledPostgres postgres, String database) throws SQLException {
        postgres.execute(database, """
                CREATE TABLE takes ();
                CREATE FUNCTION count_take() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                INSERT INTO takes DEFAULT VALUES; RETURN NEW; END $$;
                CREATE TRIGGER takes AFTER UPDATE OF place ON nokv.store FOR EACH ROW EXECUTE FUNCTION count_take()""");
    }

    @Test
    void afterALaggingReplicaIsPromotedNothingIsBuiltOnTheLostCommits() throws Exception {
        InstalledPostgres primary = closeLater(InstalledPostgres.own());
        InstalledPostgres replica = closeLater(primary.replica());
        String url = "postgresql://postgres@127.0.0.1:" + primary.port() + ",127.0.0.1:" + replica.port() + "/postgres";
        ServerSupervisor server = start(url, 0);
        countLeaseTakes(primary, "postgres");
        Namespace before = connect(server);
        create(before, "old", NewInode.file(0644));
        String batch = "SELECT batch FROM nokv.store";
        Await.until("the schema to be replicated",
                () -> replica.count("postgres", "SELECT count(to_regclass('takes'))") == 1);
        Await.until("the replica to catch up",
                () -> replica.count("postgres", batch) == primary.count("postgres", batch));
        replica.execute("postgres", "ALTER SYSTEM SET primary_conninfo = ''");
        replica.execute("postgres", "SELECT pg_reload_conf()");
        Await.until("the replica to disconnect",
                () -> primary.count("postgres", "SELECT count(*) FROM pg_stat_replication") == 0);

        long lost = create(before, "new", NewInode.directory(0755));
        long lostFile = create(before, "lost", NewInode.file(0644));
        long cursor = before.readVersion();
        Mutation move = new Mutation.Rename(MOUNT, ROOT, FileName.of("old"), MOUNT, lost, FileName.of("old"),
                Mutation.RenameMode.REPLACE);
        primary.kill();
        replica.execute("postgres", "SELECT pg_promote()");
        failure(() -> before.apply(move, null));

        awaitOpening(server, replica, "postgres", 1);
        Namespace after = connect(server);
        assertEquals(Reason.NOT_FOUND, failure(() -> after.apply(move, null)));
        assertNotNull(after.lookup(MOUNT, ROOT, FileName.of("old"), 0));
        assertEquals(Reason.WATCH_EXPIRED, failure(() -> after.watchSubtree(MOUNT, ROOT, cursor).next(60_000)));
        assertTrue(create(after, "new", NewInode.directory(0755)) > lost);
        assertTrue(create(after, "other", NewInode.file(0644)) > lostFile);
        assertEquals(3, after.readDirPlus(MOUNT, ROOT, null, 10, 0).entries().size());
        assertFalse(server.ended().isDone());
        server.close();
        try (Database database = PostgresDatabases.open(new PostgresStore(PostgresAddress.parse(url), null),
                directory.resolve("fsck"), DatabaseOptions.defaults(), _ -> {})) {
            List<Object> findings = new ArrayList<>();
            database.check(findings::add);
            assertEquals(List.of(), findings);
        }
    }

    @Test
    void probesReportAnOutageAndACommitOfUnknownOutcomeReachesTheCaches() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresRelay relay = closeLater(new PostgresRelay(postgres.port()));
        PostgresAddress address = relay.address(postgres.database());
        ServerSupervisor server = start(address + "?sslmode=disable", 0);
        countLeaseTakes(postgres, address.database());
        ServerSupervisor standby = start(address + "?sslmode=disable", 0);
        awaitHttpProbes(server, true);
        assertEquals(ServingStatus.SERVING, grpcHealth(server));

        AtomicBoolean away = new AtomicBoolean();
        try (Connection connection = connectSql(server); Statement statement = connection.createStatement()) {
            relay.inject(request -> {
                if (request.point() == Point.COMMIT && away.compareAndSet(false, true)) {
                    return Fault.cut(Timing.AFTER);
                }
                return away.get() ? Fault.cut(Timing.BEFORE) : null;
            });
            assertEquals("08007", assertThrows(SQLException.class,
                    () -> statement.execute("CREATE USER root SUPERUSER PASSWORD 'a long secret'")).getSQLState());
        }
        awaitHttpProbes(server, false);
        assertEquals(ServingStatus.NOT_SERVING, grpcHealth(server));
        String message = assertThrows(SQLException.class, () -> connectSql(server)).getMessage();
        assertTrue(message.contains("does not answer"), message);
        Await.until("the standby to notice", () -> get(standby, "/readyz").body().contains("unavailable"));
        assertFalse(standby.ended().isDone());
        standby.close();

        relay.heal();
        awaitOpening(server, postgres, address.database(), 1);
        assertEquals(ServingStatus.SERVING, grpcHealth(server));
        assertEquals(Reason.NOT_AUTHENTICATED, failure(connect(server)::mounts));
    }

    @Test
    void aStandbyIsAliveButNotReadyAndTakesOverOnTheSameHttpPort() throws Exception {
        String url = InstalledPostgres.shared().database().toString();
        ServerSupervisor active = start(url, 0);
        ServerSupervisor standby = start(url, 0);
        String standbyAddress = standby.httpAddress();
        awaitHttpProbes(standby, false);
        assertEquals("standby: another server holds the lease\n", get(standby, "/readyz").body());
        assertTrue(get(standby, "/metrics").body().contains("\nnokv_standby 1\n"));
        // The active server's port is in use, which must not stop a standby on the same machine.
        start(url, port(active.httpAddress())).close();
        active.close();
        awaitHttpProbes(standby, true);
        assertEquals(standbyAddress, serving(standby).httpAddress());
    }

    @Test
    void aTransactionAboveTheDatabasesMessageLimitIsTooLargeAndLeavesNothing() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresRelay relay = closeLater(new PostgresRelay(postgres.port()));
        ServerSupervisor server = start(relay.address(postgres.database()) + "?sslmode=disable", 0);
        relay.inject(request -> request.bytes() > 16 << 20 ? Fault.fatal(Timing.BEFORE, "08P01") : null);
        Namespace namespace = databaseOf(server).namespace();
        List<Mutation> steps = new ArrayList<>();
        long file = 0;
        for (int i = 0; i < 280; i++) {
            file = i % 10 == 0 ? create(namespace, "file" + i, NewInode.file(0644)) : file;
            steps.add(new Mutation.SetXattr(MOUNT, file, XattrName.of("user.a" + i), new byte[64 << 10],
                    Mutation.XattrMode.CREATE));
        }
        assertEquals(Reason.TOO_LARGE, failure(() -> namespace.transact(steps, null)));
        assertEquals(List.of(), namespace.listXattrs(MOUNT, file, 0));
        namespace.transact(steps.subList(270, 280), null);
        assertEquals(10, namespace.listXattrs(MOUNT, file, 0).size());
    }
}
