package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.peer.PeerOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A PostgreSQL store of release 0.2.0 opens whole. The fixtures are the output of {@code pg_dump --schema=nokv --inserts}, after that release was
 * stopped and after it was killed. The expected values are those that it reported. The fixture {@code active} is the stopped store after an active
 * server of release 0.3.0 had converted it and was killed.
 */
@Tag(Tier.SYSTEM)
class PostgresUpgradeTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final String COLUMNS = "SELECT count(*) FROM information_schema.columns WHERE table_schema = 'nokv'";
    /** The trash must not expire, however old the fixtures are. */
    private static final long TRASH_MILLIS = 1L << 50;

    @TempDir
    private Path directory;

    private static int format(String dump) {
        return dump.equals("active") ? 3 : 1;
    }

    private static PostgresAddress restore(String dump) throws IOException, SQLException {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = postgres.database();
        try (ZipInputStream in = new ZipInputStream(
                PostgresUpgradeTest.class.getResourceAsStream("/formats/postgres-" + format(dump) + ".zip"))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.getName().equals(dump + ".sql")) {
                    postgres.execute(address.database(), new String(in.readAllBytes(), UTF_8));
                }
            }
        }
        // The lease of the killed server has expired, whatever the date is.
        postgres.execute(address.database(), "UPDATE nokv.store SET until = now()");
        return address;
    }

    private static DatabaseOptions options() {
        DatabaseOptions defaults = DatabaseOptions.defaults();
        return new DatabaseOptions(defaults.engine(), defaults.transactions(), TRASH_MILLIS, MOUNT);
    }

    private Database open(PostgresAddress address) {
        return PostgresDatabases.open(new PostgresStore(address, null), directory, options(), _ -> {});
    }

    private Database open(PostgresAddress address, boolean active) {
        PeerOptions peers = new PeerOptions(InetSocketAddress.createUnresolved("127.0.0.1", 0),
                InsecureServerCredentials.create(), InsecureChannelCredentials.create(), true, _ -> {});
        return active
                ? PostgresDatabases.join(new PostgresStore(address, null), directory, options(), peers, _ -> {})
                : open(address);
    }

    @Test
    void aNewStoreHasTheNewestFormat() {
        try (Database database = open(InstalledPostgres.shared().database(), true)) {
            assertEquals(StorageFormat.NEWEST, database.namespace().storageFormat().active());
        }
    }

    @Test
    void aMigrationGivesWayToADumpAndThenRejectsEarlierServers() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = restore("active");
        try (Connection dump = postgres.connect(address.database()); Statement statement = dump.createStatement()) {
            statement.execute("BEGIN; LOCK nokv.past IN ACCESS SHARE MODE");
            NokvException failure = assertThrows(NokvException.class, () -> open(address));
            assertEquals(FailureCode.LOCKED, failure.code());
            assertTrue(failure.getMessage().contains("pg_dump"), failure::getMessage);
            assertEquals(3, postgres.count(address.database(), "SELECT format FROM nokv.store"));
        }
        open(address).close();
        // Release 0.3.0 joins with this statement, possibly after it has checked the format.
        assertEquals("23502", assertThrows(SQLException.class, () -> postgres.execute(address.database(),
                "INSERT INTO nokv.servers VALUES ('old', 9, '', '', now(), 0, 0, 0)")).getSQLState());
        // Release 0.4.0 does so with this one.
        assertEquals("23514", assertThrows(SQLException.class, () -> postgres.execute(address.database(),
                "INSERT INTO nokv.servers VALUES ('old', 9, '', '', now(), 0, 0, 0, 4)")).getSQLState());
    }

    @ParameterizedTest
    @CsvSource({"killed", "active"})
    void aRunningServerOfTheLastReleaseKeepsItsFormat(String dump) throws Exception {
        PostgresAddress address = restore(dump);
        InstalledPostgres.shared().execute(address.database(), "UPDATE nokv.store SET until = 'infinity'");
        long columns = InstalledPostgres.shared().count(address.database(), COLUMNS);
        for (boolean active : List.of(false, true)) {
            assertEquals(FailureCode.LOCKED, assertThrows(NokvException.class, () -> open(address, active)).code());
        }
        assertEquals(format(dump),
                InstalledPostgres.shared().count(address.database(), "SELECT format FROM nokv.store"));
        assertEquals(columns, InstalledPostgres.shared().count(address.database(), COLUMNS));
    }

    /** The store is converted by one kind of server, and then changed by the other. */
    @ParameterizedTest
    @CsvSource({"stopped, false", "killed, true", "stopped, true", "killed, false", "active, true", "active, false"})
    void aStoreOfTheLastReleaseOpensWhole(String dump, boolean active) throws Exception {
        if (dump.equals("stopped") == active) {
            Tier.requireAll();
        }
        PostgresAddress address = restore(dump);
        try (KilledMigration _ = new KilledMigration(address, StorageFormat.OLDEST);
                Database database = open(address, active)) {
            assertWhole(database);
            assertRecentHistory(database.namespace());
        }
        // Release 0.2.0 accepts only format 1, so it cannot misread the converted rows.
        assertEquals(StorageFormat.OLDEST,
                InstalledPostgres.shared().count(address.database(), "SELECT format FROM nokv.store"));
        try (Database database = open(address, !active)) {
            assertEquals(StorageFormat.NEWEST, database.namespace().finalizeUpgrade().active());
            assertWhole(database);
            assertChangeable(database);
        }
    }

    private static long inode(Namespace namespace, String path) {
        return namespace.lookupPath(MOUNT, path.getBytes(UTF_8), true, 0).inode();
    }

    private static Mutation file(long parent, String name, int uid, long size) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(FileType.FILE, 0644, uid, 0, size, 0, null, null));
    }

    private static Reason failure(Executable call) {
        return assertThrows(NamespaceException.class, call).reason();
    }

    private static void assertConsistent(Database database) {
        List<Object> findings = new ArrayList<>();
        database.check(findings::add);
        assertEquals(List.of(), findings);
        assertEquals(List.of(), database.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
    }

    private static void assertWhole(Database database) {
        LocalNamespace namespace = database.namespace();
        long data = inode(namespace, "/data");
        long file = inode(namespace, "/latest");
        assertEquals(List.of("default ACTIVE", "retired RETIRED", "second ACTIVE"),
                namespace.mounts().stream().map(mount -> mount.name() + " " + mount.state()).toList());
        assertEquals(List.of(new Quota(MOUNT, QuotaScope.ofUser(1000), 0, 3, 4_000, 2),
                new Quota(MOUNT, ROOT, 1_000_000, 1_000, 4_626, 11), new Quota(MOUNT, data, 10_000, 100, 4_500, 4)),
                namespace.quotas(MOUNT));
        assertEquals(900, namespace.quota("second", ROOT).usedBytes());
        assertEquals(new DiskUsage(4, 4, 4_506), namespace.du(MOUNT, ROOT, 0));
        assertEquals(new DiskUsage(1, 3, 50), namespace.du(MOUNT, Namespace.TRASH_INODE, 0));
        assertEquals(file, inode(namespace, "/data/sub/a-link"));
        assertEquals(file, namespace.findByXattr(MOUNT, XattrName.of("user.tag"), XattrValues.ALL, null, 10, 0)
                .found().getFirst().inode());
        assertEquals("scheduler", namespace.authorities(MOUNT).getFirst().owner());

        SnapshotInfo snapshot = namespace.snapshots(MOUNT).getFirst();
        assertEquals("before", snapshot.label());
        assertEquals(new DiskUsage(2, 2, 3_000), namespace.du(MOUNT, data, snapshot.readVersion()));

        long session = namespace.sessions(MOUNT).getFirst().id();
        try (NamespaceView view = namespace.view(0)) {
            assertEquals(List.of(70L, 1_000L), view.openFiles(MOUNT).stream()
                    .map(open -> namespace.getAttr(MOUNT, open.inode(), 0).size()).sorted().toList());
        }
        FileLock held = namespace.getLock(MOUNT, FileLock.posix(file, session, 8, FileLock.Type.READ, 0, 1));
        assertEquals(List.of(session, 7L, 100L), List.of(held.session(), held.owner(), held.end()));

        assertUsers(namespace, data);
        assertConsistent(database);
    }

    /** Request ids and the change log outlast the time without a server. They expire at the next start, so this holds only at the first. */
    private static void assertRecentHistory(Namespace namespace) {
        long data = inode(namespace, "/data");
        assertEquals(inode(namespace, "/data/last"),
                namespace.apply(file(data, "last", 0, 500), new RequestId(1, 2)).entry().inode());
        try (Namespace.Watch watch = namespace.watchSubtree(MOUNT, data,
                namespace.snapshots(MOUNT).getFirst().readVersion())) {
            assertEquals(inode(namespace, "/data/sub/b"), watch.next(60_000).inode());
        }
    }

    private static void assertUsers(LocalNamespace namespace, long data) {
        AccessControl access = new AccessControl(namespace, true);
        assertTrue(access.isAdministrator("root"));
        assertTrue(namespace.users().find("ada").verifier().matches("battery staple"));
        Namespace ada = access.as("ada");
        assertEquals(900, ada.lookup("second", ROOT, FileName.of("small"), 0).attributes().size());
        assertEquals(3, ada.readDir(MOUNT, data, null, 10, 0).items().size());
        assertEquals(Reason.NOT_PERMITTED, failure(() -> ada
                .apply(new Mutation.Create("second", ROOT, FileName.of("new"), NewInode.file(0644)), null)));
    }

    private static void assertChangeable(Database database) {
        LocalNamespace namespace = database.namespace();
        long data = inode(namespace, "/data");
        long file = inode(namespace, "/data/a");
        assertEquals(Reason.QUOTA_EXCEEDED, failure(() -> namespace.apply(file(data, "large", 0, 5_501), null)));
        namespace.apply(file(data, "fits", 1000, 5_500), null);
        assertEquals(Reason.QUOTA_EXCEEDED, failure(() -> namespace.apply(file(ROOT, "fourth", 1000, 0), null)));
        assertEquals(Reason.FENCED,
                failure(() -> namespace.apply(file(inode(namespace, "/owned"), "new", 0, 0), null)));
        namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("new"), NewInode.directory(0755)), null);

        // The end of the session releases its lock, and deletes the file that only it kept.
        long next = namespace.createSession(MOUNT, "next", Session.MAX_TTL_MILLIS).id();
        namespace.sessions(MOUNT).stream().filter(session -> session.id() != next)
                .forEach(session -> namespace.destroySession(MOUNT, session.id()));
        namespace.apply(new Mutation.Open(MOUNT, file, next), null);
        assertEquals(LockResult.Outcome.GRANTED,
                namespace.setLock(MOUNT, FileLock.posix(file, next, 1, FileLock.Type.WRITE, 0, 1), 0).outcome());
        Await.until("the unlinked file to be deleted",
                () -> namespace.quota(MOUNT, ROOT).usedBytes() == 4_626 + 5_500 - 70);

        SnapshotInfo snapshot = namespace.snapshots(MOUNT).getFirst();
        namespace.restoreSubtree(MOUNT, data, snapshot.readVersion(), RestoreResult.Missing.REFUSE, _ -> {});
        assertEquals(2_000, namespace.getAttr(MOUNT, inode(namespace, "/data/sub/b"), 0).size());
        namespace.retireSnapshot(MOUNT, data, snapshot.readVersion());
        assertEquals(List.of(), namespace.snapshots(MOUNT));
        assertConsistent(database);
    }
}
