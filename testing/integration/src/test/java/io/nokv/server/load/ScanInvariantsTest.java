package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.TreeImport;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scan deletes only its own entries, never waits for a grant, and destroys no custom attribute, as the commands and SQL show it. */
@Tag(Tier.SYSTEM)
class ScanInvariantsTest {
    private static final String FILES = "SELECT path FROM files WHERE type = 'FILE' ORDER BY path";

    @TempDir
    private Path directory;
    private LocalServer server;
    private Namespace namespace;
    private CompletableFuture<CapturedRun> follower;

    @BeforeEach
    void start() {
        server = LocalServer.start(directory.resolve("data"));
        namespace = server.database().namespace();
    }

    @AfterEach
    void stop() {
        try {
            if (follower != null) {
                namespace.sources().change("default", namespace.sources().list("default", 0).getFirst().directory(),
                        new SourceChange.Drop());
                follower.orTimeout(1, TimeUnit.MINUTES).join();
            }
        } finally {
            server.close();
        }
    }

    private void shell(String script) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder("bash", "-ec", script).directory(directory.toFile()));
    }

    private CapturedRun nokv(String command, String file, String... options) {
        return CapturedRun.of(
                Stream.concat(Stream.of(command, directory.resolve(file).toString(), "--addr", server.grpcAddress()),
                        Stream.of(options)).toArray(String[]::new));
    }

    private String importTree(String tree, String... options) {
        return nokv("import", tree, LoadTarget.atRoot(options)).expect(0).out();
    }

    /** Imports without a login, which the command would need once the database has users. */
    private ImportReport importDeleting(String tree) {
        return new TreeImport(namespace,
                ImportOptions.of(directory.resolve(tree).toString().getBytes(UTF_8), "default").withDelete(true)).run();
    }

    private void follow(String tree) throws SQLException {
        follower = CompletableFuture.supplyAsync(() -> nokv("import", tree, "--path", "/", "--follow", "--delete"),
                work -> Thread.ofPlatform().daemon().start(work));
        Await.until("the follower", () -> follower.isDone() || !sql("SELECT 1 FROM nokv.sources").isEmpty());
        sql("SELECT wait_for_source('/')");
    }

    private void push(String path) {
        namespace.transact(List.of(
                Change.create("default", EntryPath.of(path + "/train.csv"), NewInode.file(0644))
                        .creatingParents(NewInode.directory(0755)),
                new Mutation.WriteContent("default", Mutation.resultOf(0),
                        new ContentChange.Replace(Content.inline(new byte[]{'1'})), null),
                Change.create("default", EntryPath.of(path + "/_SUCCESS"), NewInode.file(0644))), null);
    }

    private String sql(String query) throws SQLException {
        return sql("root", query);
    }

    /** Returns the rows of a statement, separated by spaces. */
    private String sql(String user, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager
                .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default", user, "password");
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(120);
            for (ResultSet result = statement.execute(query) ? statement.getResultSet() : null; result != null
                    && result.next();) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    values.add(result.getString(i));
                }
                rows.add(String.join("|", values));
            }
        }
        return String.join(" ", rows);
    }

    private void createUsers() throws SQLException {
        sql("CREATE USER root SUPERUSER PASSWORD 'password'");
        sql("CREATE USER ada PASSWORD 'password'");
        sql("CREATE USER bob PASSWORD 'password'");
    }

    @Test
    void anImportKeepsPushedFilesAndNestedSourcesUnlessItMirrors() throws Exception {
        shell("mkdir -p a/d c; touch a/a1 a/a2 a/d/a c/c");
        importTree("a");
        push("/datasets/numbers");
        importTree("c", "--path", "/nested/c", "--delete");
        sql("INSERT INTO files (path) VALUES ('/by-hand')");
        shell("rm -r a/a1 a/d");
        String summary = importTree("a", "--delete");
        assertEquals("/a2 /datasets/numbers/_SUCCESS /datasets/numbers/train.csv /nested/c/c", sql(FILES));
        assertTrue(summary.contains("kept 2 entries") && summary.contains("--mirror"), summary);
        assertEquals("/|IMPORT|1 /nested/c|IMPORT|1",
                sql("SELECT path, kind, entries FROM nokv.imports ORDER BY address"));
        assertEquals("", sql("SELECT * FROM nokv.sources"));

        importTree("a", "--mirror");
        assertEquals("/a2", sql(FILES));
        assertEquals("file://" + directory.resolve("a") + "/", sql("SELECT address FROM nokv.imports"));
    }

    @Test
    void aGrantedDirectoryThatTheSourceLacksIsNotListedAsImported() throws Exception {
        shell("mkdir -p a/team");
        importTree("a");
        push("/numbers");
        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/team' TO ada");
        sql("GRANT SELECT ON DIRECTORY '/numbers' TO ada");
        assertEquals("/team", sql("ada", "SELECT path FROM nokv.imports"));
    }

    @Test
    void datedPathsLoadsAndSubtreesGoOnMirroringOneTarget() throws Exception {
        shell("mkdir -p monday/sub tuesday/sub; touch monday/{m,sub/m} tuesday/{t,sub/t,sub/u}; printf 'path\\nl1\\n' > 1.csv; printf 'path\\nl2\\n' > 2.csv");
        nokv("load", "1.csv").expect(0);
        nokv("load", "2.csv", "--sync", "--delete", "--format", "csv").expect(0);
        assertEquals("/l2", sql(FILES));
        assertEquals("LOAD|f", sql("SELECT kind, maintains_atime FROM nokv.imports"));
        importTree("monday");
        importTree("monday", "--delete");
        assertEquals("/m /sub/m", sql(FILES));
        importTree("tuesday", "--replace");
        assertEquals("/sub/t /sub/u /t", sql(FILES));

        shell("mv tuesday moved; touch moved/sub/new; printf 'path,label\\nt,x\\n' > labels.csv");
        importTree("moved");
        importTree("moved/sub", "--path", "/sub");
        nokv("load", "labels.csv", "--sync").expect(0);
        shell("rm moved/t moved/sub/{new,t}");
        importTree("moved", "--delete");
        assertEquals("/sub/u", sql(FILES));
        assertEquals("/", sql("SELECT path FROM nokv.imports"));
    }

    @Test
    void aFollowerKeepsAPushIntoItsDirectory() throws Exception {
        shell("mkdir -p a/d; touch a/d/f");
        follow("a");
        push("/d/numbers");
        sql("SELECT wait_for_source('/')");
        assertEquals("/d/f /d/numbers/_SUCCESS /d/numbers/train.csv", sql(FILES));
        sql("UPDATE files SET xattrs = '{\"user.label\": \"x\"}' WHERE path = '/d/f'");
        shell("rm -r a/d");
        sql("SELECT wait_for_source('/')");
        assertEquals("/d/numbers/_SUCCESS /d/numbers/train.csv", sql(FILES));
        assertEquals("FOLLOWER|t", sql("SELECT kind, scanned_at IS NOT NULL FROM nokv.imports"));

        shell("mkdir -p a/d/numbers; echo other > a/d/numbers/train.csv");
        sql("SELECT wait_for_source('/')");
        assertEquals("1|t", sql(
                "SELECT size, (SELECT problem LIKE '%--mirror%' FROM nokv.sources) FROM files WHERE name = 'train.csv'"));
    }

    @Test
    void theRecordShowsWhetherAnImportHasDeleted() throws Exception {
        shell("mkdir -p a/old");
        importTree("a", "--no-delete");
        assertEquals("null", sql("SELECT stale_entries FROM nokv.imports"));
        importTree("a");
        assertEquals("0|t", sql("SELECT stale_entries, capacity_bytes >= free_bytes FROM nokv.imports"));
    }

    @Test
    void aGrantOnAReplacedDirectoryIsSuspendedOrFollowsItsPath() throws Exception {
        shell("mkdir -p a/out; touch a/out/old");
        importTree("a");
        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/out' TO ada");
        shell("mv a/out first; mkdir a/out; touch a/out/new");
        ImportReport report = importDeleting("a");
        assertEquals("/out/new", sql(FILES));
        assertTrue(report.complete() && report.warnings().toString().contains("resume_grants('/out')"),
                report::toString);
        String grants = "SELECT grantee, name, suspended, follows_path FROM GRANTS() ORDER BY 1";
        assertEquals("ada|/out|t|f", sql(grants));
        assertThrows(SQLException.class, () -> sql("ada", FILES));
        assertThrows(SQLException.class, () -> sql("ada", "SELECT resume_grants('/out')"));
        assertEquals("1", sql("SELECT resume_grants('/')"));
        assertEquals("/out/new", sql("ada", FILES));

        sql("GRANT SELECT ON PATH '/out' TO bob");
        shell("mv a/out second; mkdir a/out; touch a/out/third");
        importDeleting("a");
        assertEquals("ada|/out|t|f bob|/out|f|t", sql(grants));
        assertEquals("/out/third", sql("bob", FILES));
        shell("mv a/out a/archive");
        importDeleting("a");
        assertEquals("ada|/out|t|f bob|/out|t|t", sql(grants));
        shell("mkdir a/out; touch a/out/fourth");
        importDeleting("a");
        assertEquals("/out/fourth", sql("bob", FILES));

        // A revoked grant does not return with its directory.
        sql("REVOKE ALL ON DIRECTORY '/out' FROM ada");
        shell("mv second a/back");
        importDeleting("a");
        assertEquals("bob|/out|f|t", sql(grants));
    }

    @Test
    void theGrantOfADirectoryThatIsCreatedAgainAfterAPauseIsShown() throws Exception {
        shell("mkdir -p a/out; touch a/out/old");
        importTree("a");
        sql("CREATE USER root SUPERUSER PASSWORD 'password'");
        sql("CREATE USER ada PASSWORD 'password'");
        sql("GRANT SELECT ON DIRECTORY '/out' TO ada");
        for (String script : List.of("rm -r a/out", "mkdir a/out; touch a/out/new")) {
            shell(script);
            importDeleting("a");
        }
        assertEquals("/out|t", sql("SELECT name, suspended FROM GRANTS()"));
        sql("GRANT SELECT ON DIRECTORY '/out' TO ada");
        assertEquals("/out/new", sql("ada", FILES));
        assertEquals("", sql("SELECT name FROM GRANTS() WHERE suspended"));
    }

    @Test
    void anUnreadableDirectoryStopsOnlyItsOwnDeletions() throws Exception {
        assumeTrue(new ProcessBuilder("setpriv", "--bounding-set", "-dac_override,-dac_read_search", "true").start()
                .waitFor() == 0, "needs root");
        shell("mkdir -p a/{lost+found,team/private}; touch a/{lost+found/x,team/private/y,team/f,z}; chown 4711 a/{lost+found,team/private}; chmod 700 a/{lost+found,team/private}");
        importTree("a");
        shell("rm a/z a/team/f a/lost+found/x");
        // Without these capabilities, root is subject to the modes of other users' directories.
        ProcessBuilder unprivileged = ClassArchive.nokv().command("import", directory.resolve("a").toString(),
                "--delete",
                "--addr", server.grpcAddress());
        unprivileged.command(Stream.concat(Stream.of("setpriv", "--bounding-set", "-dac_override,-dac_read_search"),
                unprivileged.command().stream()).toList());
        try (ChildProcess scanner = new ChildProcess(unprivileged, directory.resolve("scanner.log"))) {
            assertEquals(1, scanner.await());
        }
        assertEquals("/lost+found/x /team/private/y", sql(FILES));
        assertEquals("2", sql("SELECT unread_directories FROM nokv.imports"));
        assertEquals("/lost+found /team/private", sql("SELECT path FROM nokv.unread_directories"));

        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/team' TO ada");
        assertEquals("/team|(hidden)|null|1|null",
                sql("ada", "SELECT path, address, entries, unread_directories, capacity_bytes FROM nokv.imports"));
        assertEquals("/team/private", sql("ada", "SELECT path FROM nokv.unread_directories"));
    }

    @Test
    void aRotationOfHardLinkedBackupsWritesFewJournalRows() throws Exception {
        shell("mkdir -p a/b1; touch a/b1/f; for i in {2..30}; do cp -al a/b1 a/b$i; done");
        follow("a");
        sql("INSERT INTO nokv.journals (mount) VALUES ('default')");
        String rows = "SELECT count(*) FROM nokv.changes WHERE type = 'FILE'";
        rotate(1);
        int first = Integer.parseInt(sql(rows));
        assertTrue(first <= 6, first + " rows");
        sql("UPDATE nokv.journals SET omits_link_changes = true");
        sql("UPDATE nokv.journals SET max_bytes = 100000000");
        rotate(2);
        assertEquals(first + 2, Integer.parseInt(sql(rows)));
        shell("echo x >> a/b3/f");
        sql("SELECT wait_for_source('/', false)");
        assertEquals("30",
                sql("SELECT count(*) FROM nokv.changes WHERE 'size' = ANY (changed_fields) AND type = 'FILE'"));
    }

    private void rotate(int oldest) throws Exception {
        for (String script : List.of("mv a/b" + oldest + " old; rm -r old",
                "cp -al a/b30 new; mv new a/b" + (30 + oldest))) {
            shell(script);
            sql("SELECT wait_for_source('/')");
        }
    }

    @Test
    void aSlowRemovalLosesNoCustomAttribute() throws Exception {
        shell("mkdir -p a/{team,other}; touch a/team/f{1..200} a/other/secret");
        follow("a");
        sql("UPDATE files SET xattrs = jsonb_build_object('user.label', name) WHERE type = 'FILE'");
        for (String script : List.of("mv a/team/f1 away; rm a/team/f1?? a/other/secret", "rm -r a/team")) {
            shell(script);
            sql("SELECT wait_for_source('/', false)");
        }
        assertEquals("/other", sql("SELECT path FROM files ORDER BY 1"));
        assertEquals("200",
                sql("SELECT count(*) FROM nokv.kept_attributes WHERE path = '/team/' || text AND name = 'user.label'"));
        shell("mv away a/back");
        sql("SELECT wait_for_source('/', false)");
        assertEquals("f1", sql("SELECT xattrs ->> 'user.label' FROM files WHERE path = '/back'"));
        assertEquals("200", sql("SELECT count(*) FROM nokv.kept_attributes"));

        stopFollower();
        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/other' TO ada");
        assertEquals("/other/secret", sql("ada", "SELECT path FROM nokv.kept_attributes"));
    }

    @Test
    void aRestoredBackupHasTheFacts() throws Exception {
        shell("mkdir -p a/out b; touch a/f b/g");
        importTree("a");
        importTree("b", "--path", "/b");
        sql("UPDATE files SET xattrs = jsonb_build_object('user.label', 'kept') WHERE name = 'f'");
        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/out' TO ada");
        shell("mv a/f a/out .; mkdir a/out");
        importDeleting("a");
        server.close();
        String backups = directory.resolve("backups").toString();
        CapturedRun.of("backup", backups, "--data", directory.resolve("data").toString()).expect(0);
        CapturedRun.of("restore", backups, "--data", directory.resolve("restored").toString()).expect(0);
        server = LocalServer.start(directory.resolve("restored"));
        namespace = server.database().namespace();

        assertEquals("ada", sql("SELECT grantee FROM GRANTS() WHERE suspended"));
        shell("rmdir a/out; mv f out a");
        importDeleting("a");
        assertEquals("/b/g /f", sql(FILES));
        assertEquals("/out|f", sql("SELECT name, suspended FROM GRANTS() WHERE kind = 'DIRECTORY'"));
        assertEquals("kept", sql("SELECT xattrs ->> 'user.label' FROM files WHERE name = 'f'"));
    }

    private void stopFollower() throws SQLException {
        sql("SELECT drop_source('/')");
        follower.orTimeout(1, TimeUnit.MINUTES).join();
        follower = null;
    }
}
