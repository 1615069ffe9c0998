package io.nokv.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.SystemClock;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.trees.PartialRestore;
import io.nokv.server.trees.RestoreTarget;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores, exports and purges of a mount that owns objects of many kinds. All tests share one server, and one backup of its mount {@code ml}. */
@Tag(Tier.SYSTEM)
final class PartialRestoreTest {
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final String PASSWORD = "correct horse";
    private static final String INODES = "SELECT path || ' ' || inode FROM files ORDER BY path";
    private static final String BOXES = "SELECT f.path || ' ' || b.class FROM boxes b JOIN files f ON f.inode = b.image ORDER BY 1";

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static LocalNamespace namespace;
    private static long v1;
    private static BlobId blob;

    @BeforeAll
    static void backUpAfterTheRetention() throws IOException {
        Files.writeString(directory.resolve("password"), PASSWORD);
        start();
        namespace.registerMount("ml");
        sqlAs("", "ml", "CREATE USER root SUPERUSER PASSWORD '" + PASSWORD + "'");
        createFirstVersion();
        createObjects();
        server.close();
        DatabaseOptions defaults = DatabaseOptions.defaults();
        try (Database database = Database.open(directory.resolve("data"), new DatabaseOptions(defaults.engine(),
                defaults.transactions().withRetentionMillis(200).withSafePointIntervalMillis(100),
                defaults.trashMillis(), "default"));
                BackupDirectory backups = BackupDirectory.openOrCreate(directory.resolve("backups"),
                        new SystemClock())) {
            long last = database.namespace().readVersion();
            Await.until("the end of the retention", () -> {
                database.collectBlobs();
                return database.namespace().safePoint() > last;
            });
            Backup backup = BackupJob.run(database.namespace(), backups,
                    new BackupJob.Options(path("backups"), 0, BackupJob.DEFAULT_HOLD_MILLIS), new SystemClock(),
                    _ -> {}).added().backup();
            assertTrue(backups.origin(backup).fromVersion() > v1);
        }
        start();
    }

    private static void start() {
        server = LocalServer.start(directory.resolve("data"), LocalServer.configWithoutBlobStores());
        namespace = server.database().namespace();
    }

    private static void createFirstVersion() {
        sql("ml", "CREATE USER ada PASSWORD '" + PASSWORD + "'", "CREATE USER bob PASSWORD '" + PASSWORD + "'",
                "INSERT INTO files (path) VALUES ('/photos/z'), ('/photos/a'), ('/photos/deleted'), ('/inbox/m'), ('/ds/old'), ('/home/ada/notes/n')",
                "UPDATE files SET mode = 448, uid = 1001 WHERE path = '/home/ada'",
                "CREATE TABLE boxes (id serial PRIMARY KEY, image bigint, class text UNIQUE)",
                "INSERT INTO boxes (image, class) SELECT inode, name FROM files WHERE name IN ('z', 'a', 'm', 'deleted')",
                "CREATE TABLE runs (k int PRIMARY KEY)", "INSERT INTO runs VALUES (1)", "GRANT SELECT ON runs TO bob");
        blob = write("/ds/old");
        write("/photos/a");
        namespace.setQuota("ml", inode("ml", "/ds"), 5_000, 0);
        v1 = namespace.createFixedSnapshot("ml", inode("ml", "/ds"), "v1", "", "", false).readVersion();
        namespace.createFixedSnapshot("ml", ROOT, "whole", "", "", false);
        sql("ml", "REVOKE SELECT ON runs FROM bob", "DROP TABLE runs",
                "UPDATE files SET path = '/photos/m' WHERE name = 'm'",
                "DELETE FROM files WHERE name IN ('old', 'deleted')",
                "DELETE FROM files WHERE path IN ('/ds', '/inbox')");
        namespace.apply(new Mutation.Link("ml", inode("ml", "/photos/z"), ROOT, FileName.of("link")), null);
    }

    private static void createObjects() {
        long photos = inode("ml", "/photos");
        sql("ml", "GRANT ALL ON DIRECTORY '/photos' TO ada", "GRANT SELECT ON boxes TO ada",
                "CREATE INDEX by_size ON files (size)");
        sqlAs("ada", "ml", "CREATE VIEW split AS SELECT path FROM files WHERE name = 'a'",
                "GRANT SELECT ON split TO bob");
        namespace.createIndex("ml", "by_label", XattrName.of("user.label"));
        namespace.setQuota("ml", QuotaScope.ofUser(1001), 9_000, 0);
        namespace.scheduleSnapshots("ml", photos, 0, 0, 2);
        namespace.drafts().create("ml", photos, 0, ROOT, FileName.of("wip"), _ -> {});
        namespace.journals().set("ml", 0, 0);
        namespace.journals().createConsumer("ml", "detector", photos, 0, false);
    }

    private static BlobId write(String path) {
        BlobId written = namespace.contents().beginUploads("ml", 0, 1, 0).blobs().getFirst();
        namespace.apply(new Mutation.WriteContent("ml", inode("ml", path),
                new ContentChange.Replace(Content.ofExtents(5, List.of(new Extent(0, 5, written, 0))))), null);
        return written;
    }

    @AfterEach
    void theDatabaseIsConsistent() {
        List<String> findings = new ArrayList<>();
        server.database().check(finding -> findings.add(finding.toString()));
        assertEquals(List.of(), findings);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String path(String name) {
        return directory.resolve(name).toString();
    }

    private static Attributes stat(String mount, String path) {
        return namespace.lookupPath(mount, path.getBytes(UTF_8), false, 0).attributes();
    }

    private static long inode(String mount, String path) {
        return stat(mount, path).inode();
    }

    private static List<String> sql(String mount, String... statements) {
        return sqlAs("root", mount, statements);
    }

    private static List<String> sqlAs(String user, String mount, String... statements) {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/" + mount,
                user, user.isEmpty() ? "" : PASSWORD); Statement statement = connection.createStatement()) {
            for (String text : statements) {
                for (ResultSet result = statement.execute(text) ? statement.getResultSet() : null; result != null
                        && result.next();) {
                    rows.add(result.getString(1));
                }
            }
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
        return rows;
    }

    private static CapturedRun nokv(String user, String arguments) {
        return CapturedRun.of((arguments + " --addr " + server.grpcAddress() + " --user " + user + " --password-file "
                + path("password")).split(" ", -1));
    }

    private static CapturedRun restore(String arguments) {
        return nokv("root", "restore " + path("backups") + " --allow-omitted-objects --mount ml " + arguments);
    }

    private static void assertMentions(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), () -> "no \"" + part + "\" in " + text));
    }

    private static void assertNoMount(String name) {
        assertTrue(namespace.mounts().stream().noneMatch(mount -> mount.name().equals(name)));
    }

    @Test
    void aNewMountKeepsTheInodeNumbersAndSkipsAhead() {
        restore("--to-mount numbers").expect(0);
        assertEquals(sql("ml", INODES), sql("numbers", INODES));
        sql("numbers", "INSERT INTO files (path) VALUES ('/photos/new'), ('/top'), ('/more/new')");
        assertEquals(List.of("/link z", "/photos/a a", "/photos/m m", "/photos/z z"), sql("numbers", BOXES));
        assertTrue(inode("numbers", "/photos/new") > inode("ml", "/photos/a") + (1 << 20));
        assertTrue(inode("numbers", "/top") > ROOT + (1 << 20));
        assertTrue(inode("numbers", "/more") > inode("ml", "/wip") + (1L << 44));
    }

    @Test
    void eachKindIsCopiedOrNamed() {
        assertMentions(restore("--to-mount kinds").expect(0).err(), "v1 of /ds on ", "whole on /", "1 draft (/wip)",
                "1 consumer (detector on /photos)", "1 journal", "1 grant (ALL for ada on /photos)");
        assertEquals(namespace.storedViews().list("ml"), namespace.storedViews().list("kinds"));
        assertEquals(List.of("by_label", "by_size"),
                sql("kinds", "SELECT name FROM indexes WHERE name LIKE 'by%' ORDER BY 1"));
        assertEquals(9_000, namespace.quota("kinds", QuotaScope.ofUser(1001)).limitBytes());
        assertEquals(2, namespace.snapshotSchedules("kinds").getFirst().weekly());
        assertEquals(Set.of(), namespace.users().find("ada").directories("kinds", Privilege.READ));
    }

    @Test
    void grantsAreCopiedOnRequest() {
        restore("--to-mount granted --with-grants").expect(0);
        assertEquals(List.of("/photos/a"), sqlAs("ada", "granted", "SELECT * FROM split"));
        String warnings = restore("--path /photos --to-mount granted --to /again --with-grants").expect(0).err();
        assertEquals(Set.of(inode("granted", "/photos"), inode("granted", "/again")),
                namespace.users().find("ada").directories("granted", Privilege.WRITE));
        assertMentions(warnings, "1 snapshot schedule (/photos)", "1 consumer", "new inode numbers");
        assertFalse(warnings.contains("draft"), warnings);
    }

    @Test
    void aMountThatOnceHadATableIsFilled() {
        namespace.registerMount("used");
        sql("used", "CREATE TABLE gone (k int)", "DROP TABLE gone", "CREATE TABLE own AS SELECT 7 AS k",
                "CREATE VIEW split AS SELECT 8 AS k");
        assertMentions(restore("--to-mount used").expect(0).err(), "view split");
        assertEquals(sql("ml", BOXES), sql("used", BOXES));
        assertEquals(List.of("7", "8"), sql("used", "SELECT k FROM own", "SELECT k FROM split"));
    }

    @Test
    void aMountThatOnceHadFilesDoesNotIssueTheirNumbersAgain() {
        namespace.registerMount("emptied");
        sql("emptied", "INSERT INTO files (path) VALUES ('/f')", "DELETE FROM files");
        assertMentions(restore("--to-mount emptied").expect(0).err(), "new inode numbers");
    }

    @ParameterizedTest
    @CsvSource({"view, CREATE VIEW boxes AS SELECT 1 AS k, \"boxes\"",
            "index, CREATE VIEW boxes_pkey AS SELECT 1 AS k, boxes_pkey",
            "file, INSERT INTO files (path) VALUES ('/f'), not empty", "limit, SELECT 1, limit of 10 bytes"})
    void aConflictIsFoundBeforeAnyWrite(String name, String statement, String error) {
        String mount = "has_" + name;
        namespace.registerMount(mount);
        sql(mount, statement);
        if (name.equals("limit")) {
            try (NamespaceTxn txn = namespace.begin()) {
                txn.tables(mount).setLimit(10);
                txn.commit();
            }
        }
        List<Object> before = List.of(sql(mount, INODES), namespace.contents().ownership(mount));
        assertMentions(restore("--to-mount " + mount).expect(1).err(), error);
        assertEquals(before, List.of(sql(mount, INODES), namespace.contents().ownership(mount)));
    }

    @Test
    void aRestoreThatExceededAQuotaCanBeRepeated() {
        namespace.registerMount("small");
        namespace.setQuota("small", ROOT, 0, 7);
        assertMentions(restore("--to-mount small").expect(1).err(), "QUOTA_EXCEEDED");
        namespace.setQuota("small", ROOT, 0, 100);
        restore("--to-mount small").expect(0);
        assertEquals(100, namespace.quota("small", ROOT).limitInodes());
        assertEquals(sql("ml", INODES), sql("small", INODES));
    }

    /** Ends a restore after each type of step, as a lost connection would, and then repeats it. */
    @Test
    void anInterruptedRestoreIsResumed() throws IOException {
        try (BackupDirectory backups = BackupDirectory.openOrCreate(directory.resolve("backups"), new SystemClock());
                Database old = Restore.look(backups, RestorePoint.of(backups, null), DatabaseOptions.defaults());
                MountContents contents = MountContents.open(old.namespace(), "ml", ContentOptions.DEFAULT)) {
            BackupMount source = new BackupMount(old, "ml", 0);
            byte[] root = {'/'};
            for (Class<?> last : List.of(MountRestore.Begin.class, MountRestore.ReserveTableIds.class,
                    TableRestore.Entries.class,
                    TableRestore.Publish.class, TableRestore.Finish.class, MountRestore.AddView.class,
                    MountRestore.AddIndex.class)) {
                String mount = "after" + last.getSimpleName();
                Consumer<Namespace> run = to -> new PartialRestore(source, new RestoreTarget(to, mount, _ -> {}),
                        "input", null, () -> {}).tree(contents, root, root, false);
                assertThrows(NamespaceException.class, () -> run.accept(disconnectedAfter(last)));
                run.accept(namespace);
                assertEquals(sql("ml", INODES, BOXES, "SELECT * FROM split"),
                        sql(mount, INODES, BOXES, "SELECT * FROM split"));
                assertEquals(List.of(), namespace.listXattrs(mount, ROOT, 0));
            }
        }
    }

    private static Namespace disconnectedAfter(Class<?> step) {
        AtomicBoolean isLost = new AtomicBoolean();
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    if (isLost.get()) {
                        throw new NamespaceException(Reason.CANCELLED, "the connection is lost");
                    }
                    isLost.compareAndSet(false, arguments != null && Stream.of(arguments).anyMatch(step::isInstance));
                    try {
                        return method.invoke(namespace, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    @Test
    void missingParentsGetTheirProtectionBack() {
        restore("--path /home/ada/notes --to-mount parents").expect(0);
        assertEquals(List.of(0700, 1001),
                List.of(stat("parents", "/home/ada").mode(), stat("parents", "/home/ada").uid()));
    }

    @Test
    void aUserRestoresIntoTheirOwnDirectory() {
        namespace.registerMount("own");
        sql("own", "INSERT INTO files (path) VALUES ('/home/f')", "GRANT ALL ON DIRECTORY '/home' TO bob");
        String command = "restore " + path("backups") + " --allow-omitted-objects --mount ml --to-mount own ";
        nokv("bob", command + "--path /home/ada/notes").expect(0);
        assertMentions(nokv("bob", command + "--table boxes").expect(1).err(), "NOT_PERMITTED");
    }

    @Test
    void aRestoredPrivateDirectoryStaysPrivate() {
        namespace.registerMount("secrets");
        namespace.contents().setOption("secrets", MountOption.PRIVATE_FILES, true);
        sql("secrets", "GRANT ALL ON MOUNT secrets TO ada", "GRANT ALL ON MOUNT secrets TO bob");
        sqlAs("ada", "secrets", "INSERT INTO files (path) VALUES ('/keys/sub/k')",
                "UPDATE files SET mode = 448 WHERE path = '/keys'");
        nokv("root", "backup " + path("with-secrets")).expect(0);
        String command = "restore " + path("with-secrets")
                + " --allow-omitted-objects --mount secrets --path /keys --to ";
        nokv("root", command + "/restored").expect(0);
        nokv("bob", command + "/own").expect(0);
        String query = "SELECT path || ' ' || creator FROM files WHERE name = 'k'";
        assertEquals(List.of("/own/sub/k bob"), sqlAs("bob", "secrets", query));
        assertEquals(List.of("/keys/sub/k ada", "/restored/sub/k ada"), sqlAs("ada", "secrets", query + " ORDER BY 1"));
    }

    @Test
    void aSnapshotFromBeforeTheRetentionIsRestoredByVersionOrLabel() {
        for (String name : List.of(Long.toString(v1), "v1")) {
            restore("--path /ds --to-mount old --to /" + name + " --as-of " + name).expect(0);
            assertEquals(blob, namespace.contents().read("old", inode("old", "/" + name + "/old"), 0, 0, 1, 0).content()
                    .extents().getFirst().blob());
            assertEquals(5_000, namespace.quota("old", inode("old", "/" + name)).limitBytes());
        }
        restore("--path /ds --to /again --as-of v1").expect(0);
        assertEquals(5, stat("ml", "/again/old").size());
        namespace.apply(new Mutation.RemoveSubtree("ml", ROOT, FileName.of("again")), null);
        restore("--to-mount then --as-of whole").expect(0);
        assertEquals(List.of("/inbox/m m", "/photos/a a", "/photos/deleted deleted", "/photos/z z"),
                sql("then", BOXES));

        assertMentions(restore("--path /photos --to-mount none --as-of v1").expect(1).err(), "v1", "/photos");
        assertMentions(restore("--path /ds --to-mount none --as-of v2").err(), "v2");
        assertNoMount("none");
    }

    @Test
    void oneTableIsRestoredWithoutFiles() {
        List<String> boxes = sql("ml", BOXES);
        assertMentions(restore("--table boxes").expect(1).err(), "\"boxes\"", "--to-mount");
        sql("ml", "DROP TABLE boxes");
        assertMentions(restore("--table boxes").expect(0).err(), "former grants for ada");
        assertEquals(boxes, sql("ml", BOXES));
        assertEquals(List.of("5"), sqlAs("ada", "ml", "SELECT count(*) + 1 FROM boxes"));
        sql("ml", "INSERT INTO boxes (class) VALUES ('new')");

        assertMentions(restore("--table runs --to-mount tables").expect(1).err(), "runs", "boxes");
        assertNoMount("tables");
        assertMentions(restore("--table RUNS --to-mount tables --as-of v1").expect(0).err(),
                "the grants of table runs");
        restore("--table runs --to-mount shared --as-of v1 --with-grants").expect(0);
        try (NamespaceView view = namespace.view(0)) {
            assertEquals(List.of(0, 1), Stream.of("tables", "shared")
                    .map(mount -> view.tables(mount).list().getFirst().grants().size()).toList());
        }
        assertEquals(List.of("1", "0"), sql("tables", "SELECT k FROM runs", "SELECT count(*) FROM files"));
        restore("--table runs --path /ds").expect(2);
    }

    @Test
    void aSnapshotDoesNotRestoreARevokedGrantOnAView() {
        namespace.registerMount("views");
        sql("views", "CREATE VIEW v AS SELECT 1 AS k", "GRANT SELECT ON v TO ada", "GRANT SELECT ON v TO bob");
        namespace.createFixedSnapshot("views", ROOT, "shared", "", "", false);
        sql("views", "REVOKE SELECT ON v FROM bob");
        nokv("root", "backup " + path("with-views")).expect(0);
        String command = "restore " + path("with-views")
                + " --allow-omitted-objects --mount views --as-of shared --to-mount ";
        nokv("root", command + "views1").expect(0);
        nokv("root", command + "views2 --with-grants").expect(0);
        for (String mount : List.of("views1", "views2")) {
            assertEquals(List.of(namespace.users().find("ada").id()),
                    List.copyOf(namespace.storedViews().find(mount, "v").readers()));
        }
    }

    @Test
    void aSnapshotDoesNotGiveAViewBackToItsFormerOwner() {
        namespace.registerMount("owned");
        sql("owned", "CREATE VIEW moved AS SELECT 1 AS k", "CREATE VIEW dropped AS SELECT 2 AS k",
                "ALTER VIEW moved OWNER TO bob", "ALTER VIEW dropped OWNER TO bob");
        namespace.createFixedSnapshot("owned", ROOT, "early", "", "", false);
        sql("owned", "ALTER VIEW moved OWNER TO ada", "DROP VIEW dropped");
        nokv("root", "backup " + path("with-owners")).expect(0);
        String command = "restore " + path("with-owners")
                + " --allow-omitted-objects --mount owned --as-of early --to-mount ";
        String warnings = nokv("root", command + "owned1").expect(0).err();
        assertTrue(warnings.contains("the owner and the grants of view dropped"), warnings);
        nokv("root", command + "owned2 --with-grants").expect(0);
        for (String mount : List.of("owned1", "owned2")) {
            assertEquals(namespace.users().find("ada").id(), namespace.storedViews().find(mount, "moved").owner());
        }
        assertEquals(Principals.NO_ID, namespace.storedViews().find("owned1", "dropped").owner());
        assertEquals(namespace.users().find("bob").id(), namespace.storedViews().find("owned2", "dropped").owner());
    }

    @Test
    void oneTableBringsTheTypesThatTheTargetLacks() {
        namespace.registerMount("enums");
        sql("enums", "CREATE TYPE state AS ENUM ('new', 'done')", "CREATE TYPE size AS ENUM ('s', 'l')",
                "CREATE TYPE unused AS ENUM ()", "CREATE TABLE jobs (s state, z text CHECK (z::size < 'l'))",
                "CREATE TABLE old (s state)", "INSERT INTO jobs VALUES ('done', 's'), ('new', 's')");
        nokv("root", "backup " + path("with-enums")).expect(0);
        String command = "restore " + path("with-enums")
                + " --allow-omitted-objects --mount enums --to-mount enums1 --table ";
        nokv("root", command + "jobs").expect(0);
        assertMentions(nokv("root", command + "old").expect(0).err(), "type state is not restored");
        assertEquals(List.of("size", "state", "new", "running", "done"),
                sql("enums1", "SELECT typname FROM pg_type WHERE typtype = 'e' ORDER BY 1",
                        "ALTER TYPE state ADD VALUE 'running' BEFORE 'done'", "INSERT INTO old VALUES ('running')",
                        "INSERT INTO jobs SELECT s, 's' FROM old", "SELECT s FROM jobs ORDER BY s"));
    }

    @Test
    void aTableTakesTheLabelsThatItsTypeHasGainedOrIsNotRestored() {
        namespace.registerMount("labels");
        sql("labels", "CREATE TYPE st AS ENUM ('new', 'done')", "CREATE TABLE jobs (s st UNIQUE)",
                "INSERT INTO jobs VALUES ('done')");
        nokv("root", "backup " + path("with-labels")).expect(0);
        String command = "restore " + path("with-labels") + " --allow-omitted-objects --mount labels --table jobs";
        sql("labels", "ALTER TYPE st ADD VALUE 'x' BEFORE 'done'", "DROP TABLE jobs");
        nokv("root", command).expect(0);
        assertEquals(List.of("done", "over"), sql("labels", "SELECT s FROM jobs WHERE s = 'done'::st",
                "ALTER TYPE st RENAME VALUE 'done' TO 'over'", "SELECT s FROM jobs WHERE s > 'x'", "DROP TABLE jobs"));
        assertMentions(nokv("root", command).expect(1).err(), "nothing was restored");
        assertEquals(List.of(), sql("labels", "SELECT tablename FROM pg_tables WHERE tablename = 'jobs'"));
    }

    @Test
    void aMountKeepsItsForeignKeysAndOneTableOnlyThoseToItself() {
        namespace.registerMount("keys");
        sql("keys",
                "CREATE TABLE kinds (id int PRIMARY KEY, name text UNIQUE, up text REFERENCES kinds (name) ON DELETE CASCADE)",
                "CREATE TABLE items (kind int REFERENCES kinds ON DELETE CASCADE)",
                "INSERT INTO kinds VALUES (1, 'a', NULL), (2, NULL, 'a'), (3, 'c', NULL)",
                "INSERT INTO items VALUES (2)");
        nokv("root", "backup " + path("with-keys")).expect(0);
        String command = "restore " + path("with-keys") + " --allow-omitted-objects --mount keys --to-mount ";
        nokv("root", command + "keys1").expect(0);
        assertEquals(List.of("3"),
                sql("keys1", "INSERT INTO items VALUES (3)", "DELETE FROM kinds WHERE id = 1", "TABLE items"));

        String strict = command.replace(" --allow-omitted-objects", "");
        nokv("root", strict + "keys3").expect(0);
        assertMentions(nokv("root", strict + "keys4 --table items").expect(1).err(),
                "not restored: the foreign key items_kind_fkey", "nothing was restored", "--allow-omitted-objects");

        assertMentions(nokv("root", command + "keys2 --table kinds").expect(0).err(),
                "not restored: a foreign key from table items");
        assertMentions(nokv("root", command + "keys2 --table items").expect(0).err(),
                "not restored: the foreign key items_kind_fkey");
        assertEquals(List.of("3", "2"),
                sql("keys2", "DELETE FROM kinds WHERE id = 1", "SELECT id FROM kinds", "TABLE items"));
    }

    @Test
    void anExportOfAHiddenRootSuggestsAPath() {
        assertMentions(nokv("ada", "export - --mount ml").expect(1).err(), "NOT_FOUND", "--path");
    }

    @Test
    void anExportNamesWhatItOmits() {
        assertMentions(nokv("root", "export - --mount ml").expect(0).err(), "1 table (boxes)", "1 view (split)",
                "1 draft");
        assertEquals("", nokv("root", "export - --mount ml --path /home").expect(0).err());
        String limited = nokv("ada", "export - --mount ml --path /photos").expect(0).err();
        assertMentions(limited, "snapshots");
        assertFalse(limited.contains("detector"), limited);
    }

    @Test
    void purgesNameWhatTheyDeleteAndKeep() {
        namespace.registerMount("purged");
        sql("purged", "INSERT INTO files (path) VALUES ('/d/f')", "CREATE TABLE results (k int)");
        namespace.setQuota("purged", inode("purged", "/d"), 100, 0);
        namespace.createFixedSnapshot("purged", inode("purged", "/d"), "kept", "", "", false);
        namespace.apply(new Mutation.RemoveSubtree("purged", ROOT, FileName.of("d")), null);
        assertMentions(nokv("root", "trash empty --mount purged").expect(0).err(), "deletes 1 directory quota",
                "keeps 1 snapshot (kept of /d on ");
        namespace.retireMount("purged");
        assertMentions(nokv("root", "mount purge purged").expect(0).err(), "deletes 1 table (results)",
                "keeps 1 snapshot");
    }

    @Test
    void aTreeInTheTrashIsRestoredWithItsAttributes() {
        namespace.registerMount("bin");
        sql("bin", "INSERT INTO files (path, xattrs) VALUES ('/d/f', '{\"user.label\": \"cat\"}')");
        namespace.apply(new Mutation.RemoveSubtree("bin", ROOT, FileName.of("d")), null);
        String entry = namespace.ownedObjects("bin", ROOT, 0).stream().filter(owned -> owned.kind() == OwnedKind.TRASH)
                .findFirst().orElseThrow().names().getFirst();
        nokv("root", "backup " + path("with-trash")).expect(0);
        nokv("root", "restore " + path("with-trash") + " --allow-omitted-objects --mount bin --path /.trash/" + entry
                + "/d --to /d").expect(0);
        assertEquals(List.of("cat"), sql("bin", "SELECT xattrs ->> 'user.label' FROM files WHERE path = '/d/f'"));
    }
}
