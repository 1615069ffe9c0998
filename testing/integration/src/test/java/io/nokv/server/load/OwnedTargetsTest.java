package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Sources;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source owns one directory, which equals the source after each import, as the commands and SQL show it. */
@Tag(Tier.SYSTEM)
class OwnedTargetsTest {
    @TempDir
    private Path directory;
    private LocalServer server;

    @BeforeEach
    void start() throws IOException {
        directory = directory.toRealPath();
        server = LocalServer.start(directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void shell(String script) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder("bash", "-ec", script).directory(directory.toFile()));
    }

    private CapturedRun nokv(String command, String file, String... options) {
        return CapturedRun.of(Stream.concat(Stream.of(command, directory.resolve(file).toString(), "--addr",
                server.grpcAddress()), Stream.of(options)).toArray(String[]::new));
    }

    private void importTree(String tree, String... options) {
        assertEquals("", nokv("import", tree, options).expect(0).err().replaceAll("importing: .*\n", ""));
    }

    private void assertRejected(String cause, String tree, String... options) throws SQLException {
        String everything = "SELECT path, version FROM files ORDER BY path";
        String before = sql(everything);
        String error = nokv("import", tree, options).expect(1).err();
        assertTrue(error.matches("(?s).*" + cause + ".*"), error);
        assertEquals(before, sql(everything));
    }

    /** Returns the rows of a statement, separated by spaces, and without the path of the test's directory. */
    private String sql(String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Statement statement = connection.createStatement()) {
            for (ResultSet result = statement.execute(query) ? statement.getResultSet() : null; result != null
                    && result.next();) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    values.add(result.getString(i));
                }
                rows.add(String.join("|", values));
            }
        }
        return String.join(" ", rows).replace(directory + "/", "");
    }

    private String files() throws SQLException {
        return sql("SELECT path FROM files WHERE type = 'FILE' ORDER BY path");
    }

    /** Records the source of a target as that of another machine. */
    private void moveToOtherHost(String tree, String target) {
        Namespace namespace = server.database().namespace();
        long top = namespace.lookupPath("default", target.getBytes(UTF_8), true, 0).inode();
        namespace.sources().scan("default", top,
                new ScanStep.Begin("file://other.example" + directory.resolve(tree) + "/",
                        Import.Kind.IMPORT, new Sources.Identity(2, 1), true, true, false));
    }

    @Test
    void twoHostsWithOnePathDoNotEraseEachOther() throws Exception {
        shell("mkdir -p home/ada; touch home/ada/of-a");
        importTree("home", "--same-path");
        moveToOtherHost("home", directory + "/home");
        shell("rm -r home; mkdir -p home/ada; touch home/ada/of-b");
        assertRejected("on other.example; .*--path.*--replace", "home", "--same-path", "--delete");
        assertRejected("on other.example", "home");
        assertRejected("on other.example", "home", "--follow", "--delete");
        assertRejected("a different source", "home/ada", "--delete");
        importTree("home", "--host", "other.example");
        assertEquals("home/ada/of-b", files());
    }

    @Test
    void aSecondSourceGetsItsOwnTargetOrReplacesTheFirstOnRequest() throws Exception {
        shell("mkdir -p a/x b/x; echo a > a/x/f; echo bb > b/x/f; touch a/only");
        importTree("a");
        importTree("b");
        assertEquals("a/only a/x/f b/x/f", files());
        importTree("a", "--path", "/x");
        assertRejected("belongs to the source file://.*/a/", "b", "--path", "/x", "--delete");
        assertRejected("belongs to the source", "b", "--path", "/x", "--no-delete");
        importTree("b", "--path", "/x", "--replace");
        assertEquals("/x/x/f|3", sql("SELECT path, size FROM files WHERE path LIKE '/x/%' AND type = 'FILE'"));
    }

    @Test
    void theRecordedTargetIsTheDefaultAlsoForASubdirectoryAndASymlink() throws Exception {
        shell("mkdir -p a/team; touch a/old a/team/old; ln -s a alias");
        importTree("a", "--path", "/index");
        shell("mv a/old a/new; mv a/team/old a/team/new");
        importTree("a/team");
        assertEquals("/index/old /index/team/new", files());
        importTree("alias");
        assertEquals("/index/new /index/team/new", files());
        assertEquals("/index", sql("SELECT path FROM nokv.imports"));
        importTree("a", "--path", "/copy");
        assertTrue(nokv("import", "a").err().contains("indexed in /copy and in /index; choose one with --path"));
    }

    @Test
    void anImportConvergesAndKeepsWhatUsersHaveCreated() throws Exception {
        shell("mkdir -p a/old a/.snapshot/daily; truncate -s 1000 a/old/f a/.snapshot/daily/f");
        importTree("a", "--path", "/a");
        sql("INSERT INTO files (path) VALUES ('/a/notes/by-hand')");
        shell("mv a/old a/new");
        importTree("a", "--path", "/a");
        assertEquals("/a/.snapshot/daily/f /a/new/f /a/notes/by-hand", files());
        importTree("a", "--path", "/a", "--exclude-pattern", ".snapshot");
        assertEquals("/a/new/f /a/notes/by-hand", files());
        shell("mv a/new a/newer");
        importTree("a", "--no-delete", "--exclude-pattern", ".snapshot");
        assertEquals("/a/new/f /a/newer/f /a/notes/by-hand", files());
        importTree("a", "--delete", "--exclude-pattern", ".snapshot");
        assertEquals("/a/newer/f", files());
    }

    @Test
    void aSurprisingDeletionNeedsTheOption() throws Exception {
        shell("mkdir -p a/cache/sub a/limited; touch a/cache/sub/f a/gone");
        importTree("a", "--path", "/a");
        sql("UPDATE files SET xattrs = '{\"user.label\": \"x\"}' WHERE name IN ('f', 'gone')");
        Namespace namespace = server.database().namespace();
        namespace.setQuota("default", namespace.lookupPath("default", "/a/limited".getBytes(UTF_8), true, 0).inode(), 0,
                9);
        assertRejected("cache is excluded.*custom attributes", "a", "--exclude", "cache");
        assertRejected("cache is excluded.*custom attributes", "a", "--exclude", "cache", "--follow");
        assertRejected("limited is excluded.*a quota", "a", "--exclude", "limited");
        shell("rm a/gone");
        importTree("a", "--no-delete");
        assertRejected("gone is no longer in the source", "a");
        importTree("a", "--delete", "--exclude", "cache");
        assertEquals("/a/cache/sub/f /a/gone", sql("SELECT path FROM nokv.kept_attributes ORDER BY path"));
        importTree("a");
        assertEquals("/a/cache/sub/f", sql("SELECT path FROM files WHERE xattrs ->> 'user.label' = 'x'"));
        shell("rm -r a/*");
        assertRejected("is empty, but its index is not", "a");
    }

    @Test
    void anExcludedDirectoryCanBeIndexedSeparately() throws Exception {
        shell("mkdir -p a/big; touch a/f a/big/g");
        importTree("a", "--exclude", "big");
        importTree("a/big");
        importTree("a", "--exclude", "big", "--delete");
        assertEquals("a/big/g a/f", files());
    }

    @Test
    void aNestedSourceKeepsItsDirectory() throws Exception {
        shell("mkdir -p a/inner b; touch a/f b/g");
        importTree("a", "--path", "/a");
        importTree("b", "--path", "/a/inner");
        importTree("a", "--delete");
        shell("touch a/inner/h");
        assertTrue(nokv("import", "a").expect(1).err().contains("the target of another source"));
        assertEquals("/a/f /a/inner/g", files());
    }

    @Test
    void aDatedCopyUpdatesTheTargetOfItsOriginal() throws Exception {
        shell("mkdir monday; echo 1 > monday/kept; echo 2 > monday/gone; cp -a monday tuesday; rm tuesday/gone");
        importTree("monday", "--path", "/x");
        importTree("tuesday", "--path", "/x", "--delete");
        assertEquals("/x/kept|tuesday/kept", sql("SELECT path, source_path FROM files WHERE type = 'FILE'"));
    }

    @Test
    void aFileWithLinksInTwoSourcesCountsOnce() throws Exception {
        shell("mkdir cache env; truncate -s 1G cache/lib; touch cache/stays env/stays");
        importTree("cache", "--path", "/conda/cache");
        shell("ln cache/lib env/lib");
        importTree("env", "--path", "/conda/env");
        String gigabytes = "SELECT bytes / 1000000000 FROM DU('/conda', 0)";
        String names = "SELECT source_path, link_count FROM files WHERE name = 'lib' ORDER BY path";
        assertEquals("1", sql(gigabytes));
        assertEquals("cache/lib|2 env/lib|2", sql(names));
        shell("rm cache/lib");
        importTree("cache");
        importTree("env");
        assertEquals("1", sql(gigabytes));
        assertEquals("env/lib|1", sql(names));
        shell("ln env/lib cache/lib");
        importTree("cache");
        sql("SELECT drop_source('/conda/cache', true)");
        assertEquals("/conda/env/lib /conda/env/stays", files());
    }

    @Test
    void theParentsOfATargetFollowTheirDirectories() throws Exception {
        shell("mkdir -p -m 755 ada ada/project; touch ada/project/f");
        String mode = "SELECT mode FROM files WHERE name = 'ada'";
        for (String octal : List.of("755", "700", "750")) {
            shell("chmod " + octal + " ada");
            importTree("ada/project", "--same-path");
            assertEquals(Integer.parseInt(octal, 8), Integer.parseInt(sql(mode)));
        }
    }

    @Test
    void theFileSystemsOfTheKernelAreSkipped() throws Exception {
        importTree("/", "--path", "/", "--exclude-pattern", "/[!p]*", "--exclude-pattern", "/p[!r]*",
                "--exclude-pattern", "/proc/*/*");
        assertEquals("", sql("SELECT path FROM files WHERE path LIKE '/proc%' LIMIT 3"));
    }

    @Test
    void anExcludedNameMatchesAtEveryDepth() throws Exception {
        shell("mkdir -p a/x/.git a/y/build a/build; touch a/x/.git/HEAD a/x/f a/y/build/g a/build/h");
        importTree("a", "--path", "/a", "--exclude", ".git", "--exclude", "./build");
        assertEquals("/a/x/f /a/y/build/g", files());
    }

    @Test
    void severalSourcesAreImportedInOneCommand() throws Exception {
        shell("mkdir a b; touch a/f b/g");
        importTree("a", directory.resolve("b").toString());
        assertEquals("a/f b/g", files());
        nokv("import", "a", directory.resolve("b").toString(), "--path", "/x").expect(2);
    }

    @Test
    void aLoadEndsWithItsBytes() throws Exception {
        shell("printf 'path,size\\na,1000\\nb,24\\n' > list.csv");
        assertTrue(nokv("load", "list.csv").expect(0).out().contains("1,024 bytes"));
    }

    @Test
    void aListOfLabelsBringsNothingThatAnImportWouldDelete() throws Exception {
        shell("mkdir a; touch a/f; printf 'path,label\\nf,x\\nplanned,y\\n' > labels.csv");
        importTree("a", "--path", "/");
        nokv("load", "labels.csv", "--sync").expect(0);
        importTree("a");
        assertEquals("/f /planned", files());
        assertTrue(nokv("load", "labels.csv", "--sync", "--delete").expect(1).err().contains("--replace"));
    }

    @Test
    void aLinkIsDeletedAfterTheOtherSourceHasSeenItGo() throws Exception {
        shell("mkdir -p cache env/x; touch cache/stays env/stays; echo 1 > cache/f; ln cache/f env/x/f");
        importTree("cache", directory.resolve("env").toString());
        shell("rm -r env/x");
        importTree("cache");
        shell("rm cache/f");
        importTree("cache", directory.resolve("env").toString());
        assertEquals("cache/stays env/stays", files());
    }

    @Test
    void theImportOfATreeTakesOverAnEarlierImportOfItsSubdirectory() throws Exception {
        shell("mkdir -p d/a/.snapshot; touch d/a/{f,g,h,.snapshot/f}");
        importTree("d/a");
        importTree("d", "--exclude", ".snapshot");
        assertEquals("d/a/f d/a/g d/a/h", files());
        assertEquals("d", sql("SELECT path FROM nokv.imports"));
        shell("rm d/a/f");
        importTree("d/a");
        importTree("d", "--exclude-pattern", "{.snapshot,g}*");
        assertEquals("d/a/h", files());
    }

    @Test
    void theParentsThatARefreshHasCreatedAreDeleted() throws Exception {
        shell("mkdir d; touch d/stays");
        importTree("d", "--path", "/");
        shell("mkdir -p d/p/q; touch d/p/q/f");
        importTree("d/p/q");
        shell("rm -r d/p");
        importTree("d");
        assertEquals("/stays", sql("SELECT path FROM files"));
    }

    @Test
    void aSymlinkInsideASourceStandsForItsDirectory() throws Exception {
        shell("mkdir -p d/run{1,2} o; touch d/run1/f o/h; ln -s run1 d/c; ln -s $PWD/o d/out");
        importTree("d");
        shell("ln -sfn run2 d/c; touch d/run2/g");
        importTree("d/c");
        importTree("d/out");
        assertEquals("d/run1/f d/run2/g o/h", files());
    }

    @Test
    void theGuardsCoverTheImportsOfSubdirectories() throws Exception {
        shell("mkdir -p d/a; touch d/a/{f,g,h}");
        importTree("d/a", "--no-delete");
        sql("UPDATE files SET xattrs = '{\"user.label\": \"x\"}' WHERE name IN ('f', 'g')");
        shell("mv d/a away");
        assertRejected("is empty, but its index is not", "d");
        shell("mv away d/a; rm d/a/f");
        assertRejected("f is no longer in the source", "d");
        importTree("d", "--delete");
        shell("rm d/a/g");
        importTree("d/a", "--no-delete");
        assertRejected("g is no longer in the source", "d");
    }

    @Test
    void aNewFileSystemCountsAsEmpty() throws Exception {
        shell("mkdir -p d/{lost+found,.snapshot}");
        for (String script : List.of("true", "true", "touch d/f")) {
            shell(script);
            importTree("d", "--exclude", ".snapshot");
        }
        shell("rm d/f");
        assertRejected("is empty, but its index is not", "d", "--exclude", ".snapshot");
    }
}
