package io.nokv.server.load;

import static io.nokv.server.cli.UserShell.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.record.ImportRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Indexed entries have the paths that their sources have shown, and no others. Sources can be refreshed in parts, and dropped. */
@Tag(Tier.SYSTEM)
class RealPathsTest {
    private static final String FILES = "SELECT path FROM files WHERE type = 'FILE' ORDER BY path";
    private static final String UNKNOWN = "SELECT path FROM files WHERE source_path IS NULL ORDER BY path";

    @TempDir
    private Path directory;
    private LocalServer server;
    private Namespace namespace;

    @BeforeEach
    void start() {
        server = LocalServer.start(directory.resolve("data"));
        namespace = server.database().namespace();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void shell(String script) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder("bash", "-ec", script).directory(directory.toFile()));
    }

    private CapturedRun nokv(String... words) {
        return CapturedRun.of(Stream.concat(Stream.of(words).map(word -> word.replaceFirst("^\\./", directory + "/")),
                Stream.of("--addr", server.grpcAddress())).toArray(String[]::new));
    }

    private CapturedRun ok(String line) {
        return nokv(line.split(" ", -1)).expect(0);
    }

    private String[] login(String user, String... words) throws IOException {
        return Stream.concat(Stream.of(words), Stream.of("--user", user, "--password-file",
                Files.writeString(directory.resolve("password"), "password").toString())).toArray(String[]::new);
    }

    private String sql(String query) throws SQLException {
        return sql("root", query);
    }

    /** Returns the rows of a statement, separated by spaces. A tilde stands for the test's directory. */
    private String sql(String user, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager
                .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default", user, "password");
                Statement statement = connection.createStatement()) {
            boolean hasRows = statement.execute(query.replace("~", directory.toString()));
            for (ResultSet result = statement.getResultSet(); hasRows && result.next();) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    values.add(result.getString(i));
                }
                rows.add(String.join("|", values));
            }
        }
        return String.join(" ", rows).replace(directory.toString(), "~");
    }

    private void assertFails(String message, String user, String query) {
        assertContains(message, assertThrows(SQLException.class, () -> sql(user, query)).getMessage());
    }

    private void createUsers() throws SQLException {
        sql("CREATE USER root SUPERUSER PASSWORD 'password'");
        sql("CREATE USER ada PASSWORD 'password'");
    }

    /** Records a second source of the root, as release 0.9.0 did. */
    private void merge(String tree) {
        long mount = 1;
        long number = 2;
        try (Txn txn = server.database().store().begin()) {
            txn.put(ImportRecord.lastNumberKey(mount), NumberRecord.encode(RowKind.SOURCE, number));
            txn.put(ImportRecord.key(mount, number), new ImportRecord(
                    new Import(number, Namespace.ROOT_INODE, "file://" + directory.resolve(tree) + "/",
                            Import.Kind.IMPORT, 1, Import.Coverage.NONE),
                    ScanOrigin.hostName(), ScanOrigin.NO_TOP, false, ScanExclusions.NONE, "", "", false).encode());
            assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
        }
    }

    private void storeBytes(String path) {
        namespace.transact(List.of(new Mutation.WriteContent("default",
                namespace.lookupPath("default", path.getBytes(UTF_8), false, 0).inode(),
                new ContentChange.Replace(Content.inline(new byte[]{'1'})), null)), null);
    }

    @Test
    void eachNameHasItsRealPathAndHost() throws Exception {
        shell("mkdir -p a/d b; touch a/d/f 'a/x y' b/g; ln a/d/f a/link; printf 'path\\nlisted\\n' > list.csv");
        ok("import ./a --path /");
        ok("import ./b --path /nested/b");
        ok("load ./list.csv --path /list");
        assertEquals("/d|~/a/d /d/f|~/a/d/f /link|~/a/link /list|null /list/listed|null /nested|null /nested/b|~/b"
                + " /nested/b/g|~/b/g /x y|~/a/x y", sql("SELECT path, source_path FROM files ORDER BY path"));
        assertEquals(ScanOrigin.hostName(),
                sql("SELECT DISTINCT source_host FROM files WHERE source_path IS NOT NULL"));
        assertEquals(ScanOrigin.hostName(), sql("SELECT host FROM nokv.imports WHERE path = '/'"));
        assertEquals("~/b/g", sql("SELECT t.source_path FROM (SELECT * FROM files WHERE name = 'g') t"));
        assertEquals("own", sql("SELECT source_path FROM files, (VALUES ('own')) v (source_path) WHERE name = 'g'"));
        sql("DELETE FROM files WHERE source_path = '~/b/g'");
        assertEquals("", sql("SELECT path FROM files WHERE name = 'g'"));
    }

    @Test
    void theNewParentsOfATargetShowNoMoreThanTheRealDirectories() throws Exception {
        shell("mkdir -p home/{ada,bob}/project w; touch home/{ada,bob}/project/f; chmod 755 .; chmod 700 home/ada; ln -s home link");
        ok("import ./link/ada/project --same-path");
        ok("import ./link/bob/project --same-path");
        ok("import ./w --path /index");
        shell("mkdir -p w/secret/{a/b,c}; touch w/secret/a/b/g; chmod 700 w/secret");
        ok("import ./w/secret/a/b --path /index/secret/a/b");
        ok("import ./w/secret/c --path /elsewhere/secret/c");
        assertEquals("~/link/ada /index/secret",
                sql("SELECT path FROM files WHERE mode = 448 AND type = 'DIRECTORY' ORDER BY name"));
        createUsers();
        sql("ALTER USER ada UID 4242 GID 4242");
        sql("GRANT SELECT ON MOUNT \"default\" TO ada");
        assertEquals("~/link/bob/project/f", sql("ada", FILES));
    }

    @Test
    void aWholeScanReturnsTheAttributesOfAFileThatHasLeftARefreshedDirectory() throws Exception {
        shell("mkdir -p n/{a,b,c}; touch n/a/stays; echo 1 > n/a/f; echo 22 > n/a/g");
        ok("import ./n --path /");
        sql("UPDATE files SET xattrs = '{\"user.keep\": \"x\"}' WHERE name IN ('f', 'g')");
        shell("mv n/a/f n/b/f; mv n/a/g n/c/g");
        ok("import ./n/a --path /a --delete");
        ok("import ./n/c --path /c --delete");
        ok("import ./n --delete");
        assertEquals("/b/f /c/g",
                sql("SELECT path FROM files WHERE CAST(xattrs AS text) LIKE '%user.keep%' ORDER BY path"));
        assertEquals("0", sql("SELECT count(*) FROM nokv.kept_attributes"));
    }

    @Test
    void theUnreadEntriesOfAFormerAddressHaveNoRealPath() throws Exception {
        shell("mkdir -p mon/skipped tue/skipped; touch mon/skipped/old tue/skipped/new {mon,tue}/f");
        ok("import ./mon --path /t");
        // The excluded directory stays for a file whose bytes NoKV stores.
        storeBytes("/t/skipped/old");
        for (int scan = 0; scan < 2; scan++) {
            ok("import ./tue --path /t --replace --exclude skipped");
            assertEquals("/t/skipped /t/skipped/old", sql(UNKNOWN));
        }
        ok("import ./tue --path /t --mirror");
        assertEquals("~/tue/f ~/tue/skipped/new",
                sql("SELECT source_path FROM files WHERE type = 'FILE' ORDER BY path"));
    }

    @Test
    void anEntryThatWasMovedCopiedOrRestoredHasNoRealPathUntilAScanFindsIt() throws Exception {
        shell("mkdir -p a/{d/e,t,c}; touch a/{f,h,d/e/g,t/u,c/v}");
        ok("import ./a --path /");
        String before = sql("SELECT read_version FROM SNAPSHOT_SUBTREE('/')");
        sql("UPDATE files SET xattrs = '{\"user.label\": \"x\"}' WHERE path = '/c/v'");
        sql("UPDATE files SET path = '/f2' WHERE path = '/f'");
        sql("UPDATE files SET path = '/d2' WHERE path = '/d'");
        sql("INSERT INTO dentries (parent, name, inode) VALUES (INODE_OF('/'), 'h2', INODE_OF('/h'))");
        ok("snapshot clone /c " + before + " /copy");
        ok("rm -r /t");
        assertContains("no file comes back",
                ok("trash restore " + ok("trash list").out().lines().toList().get(1).split(" ", -1)[0]).err());
        assertEquals("/copy /copy/v /d2 /d2/e /d2/e/g /f2 /h /h2 /t /t/u", sql(UNKNOWN));
        assertEquals("~/a/d/e/g",
                sql("SELECT source_path FROM files FOR VERSION AS OF " + before + " WHERE name = 'g'"));

        shell("printf 'path,label\\nf2,x\\n' > labels.csv");
        ok("load ./labels.csv --sync");
        assertEquals("null", sql("SELECT source_path FROM files WHERE path = '/f2'"));
        shell("mv a/d a/d2");
        ok("import ./a --delete");
        assertEquals("", sql(UNKNOWN));
        assertEquals("/c/v /d2/e/g /f /h /t/u", sql(FILES));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RESTORE_SUBTREE", "ROLLBACK_PATH"})
    void restoredEntriesOfAnIndexAreNotMissingAndKeepTheirRealPaths(String function) throws Exception {
        shell("mkdir -p a/{d,t}; touch a/d/{1..250} a/t/u a/f; ln a/f a/link");
        ok("import ./a --path /a");
        String all = "SELECT path, source_path FROM files ORDER BY path";
        String before = sql(all);
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/a', label => 'v1')");
        sql("DELETE FROM files WHERE path LIKE '/a/d/%' OR path = '/a/link'");
        sql("UPDATE files SET path = '/a/g' WHERE path = '/a/f'");
        ok("rm -r /a/t");
        assertEquals("0", sql("SELECT " + (function.equals("RESTORE_SUBTREE") ? "missing" : "0") + " FROM " + function
                + "('/a', 'v1')"));
        assertEquals(before, sql(all));
    }

    @Test
    void theRenamesOfAFollowerKeepRealPathsAndNoLoadDeletesItsTree() throws Exception {
        shell("mkdir -p a/d; touch a/d/f; printf 'path\\nlisted\\n' > list.csv");
        CompletableFuture<CapturedRun> follower = CompletableFuture.supplyAsync(
                () -> nokv("import", "./a", "--path", "/", "--follow"),
                work -> Thread.ofPlatform().daemon().start(work));
        Await.until("the follower", () -> follower.isDone() || !sql("SELECT 1 FROM nokv.sources").isEmpty());
        sql("SELECT wait_for_source('/')");
        shell("mv a/d a/e; ln a/e/f a/link");
        sql("SELECT wait_for_source('/', false)");
        assertEquals("~/a/e ~/a/e/f ~/a/link", sql("SELECT source_path FROM files ORDER BY 1"));
        String[] load = {"load", "./list.csv", "--sync", "--delete", "--format", "csv"};
        assertContains("a running follower keeps another source", nokv(load).expect(1).err());

        assertEquals("file://~/a/", sql("SELECT drop_source('/')"));
        follower.join();
        assertEquals("IMPORT", sql("SELECT kind FROM nokv.imports"));
        assertContains("belongs to the source file://" + directory + "/a/", nokv(load).expect(1).err());
        ok("load ./list.csv --sync --replace --format csv");
        assertEquals("/listed", sql(FILES));
    }

    @Test
    void aHiddenAddressGivesNoRealPath() throws Exception {
        shell("mkdir -p a/team b; touch a/team/f b/g");
        ok("import ./a --path /a");
        ok("import ./b --path /b");
        createUsers();
        sql("GRANT ALL ON DIRECTORY '/a/team' TO ada");
        sql("GRANT SELECT ON DIRECTORY '/b' TO ada");
        assertEquals("/a/team/f|null|f /b/g|~/b/g|t", sql("ada",
                "SELECT path, source_path, source_host IS NOT NULL FROM files WHERE type = 'FILE' ORDER BY 1"));
        assertEquals("null", sql("ada", "SELECT host FROM nokv.imports WHERE path = '/a/team'"));
        assertFails("has no source", "ada", "SELECT drop_source('/a/team', true)");
        assertThrows(SQLException.class, () -> sql("ada", "SELECT drop_source('/b', true)"));
        assertEquals("/a/team/f /b/g", sql(FILES));
        assertContains("pass --path", nokv(login("ada", "import", "./b", "--path", "/")).expect(1).err());
        nokv(login("root", "import", "./a", "--same-path")).expect(0);
        sql("GRANT ALL ON DIRECTORY '~/a/team' TO ada");
        nokv(login("ada", "import", "./a/team", "--same-path")).expect(0);
    }

    @Test
    void aGrantBelowTheTargetGivesTheRealPathsThatEqualThePaths() throws Exception {
        shell("mkdir -p a/{team/d,old/deep,secret} b; touch a/{team/{d/f,g},old/deep/h,secret/s} b/merged");
        ok("import ./a --same-path");
        ok("import ./b --path " + directory + "/a/team/inner");
        createUsers();
        sql("GRANT ALL ON DIRECTORY '~/a/team' TO ada");
        sql("GRANT SELECT ON DIRECTORY '~/a/old/deep' TO ada");
        sql("UPDATE files SET path = '~/a/new' WHERE path = '~/a/old'");
        sql("UPDATE files SET path = '~/a/team/g2' WHERE path = '~/a/team/g'");
        assertEquals("~/a/new/deep/h|null|f ~/a/team/d/f|~/a/team/d/f|f ~/a/team/g2|null|f"
                + " ~/a/team/inner/merged|~/b/merged|t",
                sql("ada",
                        "SELECT path, source_path, source_host IS NOT NULL FROM files WHERE type = 'FILE' ORDER BY 1"));
        assertEquals("~/a/team/d ~/a/team/d/f",
                sql("ada", "SELECT path FROM files WHERE source_path LIKE '~/a/%/d%' ORDER BY 1"));
        assertEquals("", sql("ada", "SELECT path FROM files WHERE source_path = '~/a/secret/s'"));
        assertEquals("(hidden)", sql("ada", "SELECT address FROM nokv.imports WHERE path = '~/a/team'"));
        assertFails("has no source", "ada", "SELECT drop_source('~/a/team', true)");
    }

    @Test
    void aScanOfASubdirectoryUpdatesItsEnclosingSource() throws Exception {
        shell("mkdir -p a/{sub,other} b; touch a/{sub/old,other/gone} b/g");
        ok("import ./a --same-path");
        String source = "SELECT path, address, scanned_at FROM nokv.imports";
        String before = sql(source);
        shell("rm a/sub/old a/other/gone; touch a/sub/new a/other/unseen");
        ok("import ./a/sub/../sub --same-path --delete");
        assertEquals(before, sql(source));
        assertEquals("~/a/other/gone ~/a/sub/new",
                sql("SELECT path FROM files WHERE type = 'FILE' AND path = source_path ORDER BY 1"));

        ok("import ./b --replace --path " + directory + "/a/other");
        assertEquals("~/a ~/a/other", sql("SELECT path FROM nokv.imports ORDER BY 1"));
        assertContains("cannot be combined", nokv("import", "./a", "--same-path", "--path", "/x").expect(2).err());
    }

    @Test
    void aScanOfASubdirectoryGivesNoGrantToAnotherDirectory() throws Exception {
        shell("mkdir -p a/{team,free,copy}; touch a/{team,copy}/f; touch -d 2020-01-01 a/team a/copy");
        ok("import ./a --path /a");
        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/a/team' TO ada");
        sql("GRANT SELECT ON DIRECTORY '/a/copy' TO ada");
        shell("mv a/team a/old; mv a/free a/copy .; mkdir a/team a/free; cp -a copy a; touch a/team/secret");
        for (String name : List.of("free", "copy")) {
            nokv(login("root", "import", "./a/" + name, "--path", "/a/" + name, "--delete")).expect(0);
        }
        String[] refresh = login("root", "import", "./a/team", "--path", "/a/team", "--delete");
        assertContains("the grants on /a/team are suspended", nokv(refresh).expect(0).err());
        assertEquals("/a/copy/f", sql("ada", FILES));

        nokv(login("root", "import", "./a", "--path", "/a", "--delete")).expect(0);
        nokv(refresh).expect(0);
        assertEquals("/a/copy/f /a/old/f", sql("ada", FILES));
    }

    @Test
    void anIndexedSymlinkNeverRedirectsAnImportAtItsOwnPath() throws Exception {
        shell("mkdir -p a/{v1,v2}/sub; touch a/v1/sub/one a/v2/sub/two; ln -s v1 a/current");
        ok("import ./a --same-path");
        shell("ln -sfn v2 a/current");
        for (String source : List.of("./a/current", "./a/current/sub")) {
            assertContains("/a/current is a symlink in the index",
                    nokv("import", source, "--same-path", "--delete").expect(1).err());
        }
        assertEquals("~/a/v1/sub/one ~/a/v2/sub/two", sql(FILES));
        assertEquals("~/a", sql("SELECT path FROM nokv.imports"));
    }

    @Test
    void aScanOfASubdirectoryReplacesOnlyItsUnreadDirectories() throws Exception {
        shell("mkdir -p a/{sub,subway}");
        ok("import ./a --path /");
        namespace.sources().scan("default", Namespace.ROOT_INODE,
                new ScanStep.Finish(1, Import.Coverage.NONE.withUnread(3, List.of("sub/x", "subway/y"))));
        ok("import ./a/sub --path /sub");
        assertEquals("/subway/y", sql("SELECT path FROM nokv.unread_directories"));
        assertEquals("2", sql("SELECT unread_directories FROM nokv.imports"));
    }

    @Test
    void droppingASourceSparesStoredBytesAndOtherSources() throws Exception {
        shell("mkdir -p a/{both,deep/er,mixed} b/both c; touch a/{both/a,deep/er/f,mixed/{stored,plain}} b/both/b c/c; ln a/both/a a/link");
        ok("import ./a --path /");
        merge("b");
        ok("import ./b --path /");
        ok("import ./c --path /c");
        storeBytes("/mixed/stored");
        sql("INSERT INTO files (path) VALUES ('/by-hand')");
        sql("UPDATE files SET xattrs = '{\"user.label\": \"x\"}' WHERE path = '/deep/er/f'");
        assertFails("has 2 sources; name one", "root", "SELECT drop_source('/')");
        assertFails("has no source", "root", "SELECT drop_source('/both')");

        assertEquals("file://~/c/", sql("SELECT drop_source('/c')"));
        assertEquals("file://~/a/", sql("SELECT drop_source('/', true, 'file://~/a/')"));
        assertEquals("/both /both/b /by-hand /c /c/c /mixed /mixed/stored", sql("SELECT path FROM files ORDER BY 1"));
        assertEquals("/deep/er/f|x", sql("SELECT path, text FROM nokv.kept_attributes"));
        assertEquals("file://~/b/", sql("SELECT address FROM nokv.imports"));
        assertEquals("~/b/both ~/b/both/b",
                sql("SELECT source_path FROM files WHERE source_path IS NOT NULL ORDER BY 1"));
    }

    @Test
    void anInterruptedImportCanBeDroppedOverGrpc() throws Exception {
        try (NamespaceClient client = NamespaceClient.connect("127.0.0.1",
                Integer.parseInt(server.grpcAddress().replaceAll(".*:", "")))) {
            long number = client.sources().scan("default", Namespace.ROOT_INODE,
                    new ScanStep.Begin("file://far/home/", Import.Kind.IMPORT, ScanOrigin.NO_TOP, false, false, false))
                    .owners().own();
            assertEquals("far", client.sources().imports("default", 0).getFirst().host());
            client.sources().scan("default", Namespace.ROOT_INODE, new ScanStep.Drop(number));
        }
        assertEquals("", sql("SELECT address FROM nokv.imports"));
    }

    @Test
    void aPurgeListHasRealPaths() throws Exception {
        shell("mkdir -p a/no-such-top; touch -d 2001-01-01 a/no-such-top/f");
        ok("import ./a --path /");
        for (String column : List.of("source_path", "path")) {
            Path list = Files.writeString(directory.resolve("purge.tsv"),
                    column + "\tsource_inode\tsize\tmtime_ns\tsource_ctime_ns\n"
                            + sql("SELECT " + column
                                    + ", source_inode, size, mtime_ns, source_ctime_ns FROM files WHERE name = 'f'")
                                    .replace("|", "\t").replace("~", directory.toString())
                            + "\n");
            CapturedRun run = CapturedRun.of("recheck", list.toString(), "--cutoff", "2002-01-01T00:00Z",
                    "--allow-noatime");
            if (column.equals("path")) {
                assertContains("select source_path instead of path", run.expect(1).err());
            } else {
                assertEquals(directory + "/a/no-such-top/f\0", run.expect(0).out());
            }
        }
    }

    @Test
    void aPlainRecursiveListingIsLoaded() throws Exception {
        shell("mkdir -p a/{d/e,empty}; touch a/{f,'d/x y',d/e/g,'colon:'}; (cd a; ls -aR) > dot.txt; ls -R a > named.txt");
        String tree = "/colon:|FILE /d|DIRECTORY /d/e|DIRECTORY /d/e/g|FILE /d/x y|FILE /empty|DIRECTORY /f|FILE";
        ok("load ./dot.txt --path /dot");
        ok("load ./named.txt --path /named");
        for (String top : List.of("/dot", "/named/a")) {
            assertEquals(tree, sql("SELECT path, type FROM files WHERE starts_with(path, '" + top + "/') ORDER BY 1")
                    .replace(top, ""));
        }
    }

    @Test
    void aSuspendedGrantIsListedAndExplained() throws Exception {
        shell("mkdir -p a/out; touch a/out/old");
        ok("import ./a --path /");
        createUsers();
        sql("GRANT SELECT ON DIRECTORY '/out' TO ada");
        shell("mv a/out gone; mkdir a/out");
        nokv(login("root", "import", "./a", "--delete")).expect(0);
        String list = CapturedRun.of(login("root", "user", "list", "--url", "nokv://" + server.grpcAddress())).expect(0)
                .out();
        assertTrue(list.matches("(?s).*\nada +NO +default +/out +SELECT \\(suspended\\).*"), list);
        assertFails("your grant is suspended: the source has removed or replaced the directory /out", "ada", FILES);
    }
}
