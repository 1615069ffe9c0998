package io.nokv.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Sources;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console of a storage administrator and her colleagues. A tree is imported into /nfs, and ada and uma, who has a uid, may read /nfs/team. */
@Tag(Tier.SYSTEM)
class ColleagueBrowserTest {
    /** The sentences with which pages say that they have nothing. */
    private static final String EMPTY = "(?s).*(\\bNo (source|snapshot|consumer|quota|statement|session|director)|is empty|[Nn]othing).*";

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static Path tree;
    private static LocalServer server;
    private static ConsoleRequests root;
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        browser = BROWSER.get();
        server = LocalServer.start(directory.resolve("data"));
        new ConsoleRequests(server.httpAddress(), null).write("CREATE USER root SUPERUSER PASSWORD 'p'");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        tree = directory.toRealPath().resolve("tree");
        write("team/runs/new/model.ckpt", 900, 0);
        write("team/runs/2019/large.tar", 600, 2000);
        write("team/runs/2019/logs/out.log", 100, 1500);
        write("team/notes/old.txt", 200, 400);
        write("other/secret/cold.bin", 2000, 3000);
        write("other/out/a", 1, 0);
        importTree();
        root.write("""
                CREATE USER ada PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/nfs/team' TO ada;
                CREATE USER uma PASSWORD 'p' UID 1000 GID 1000; GRANT SELECT ON DIRECTORY '/nfs/team' TO uma;
                SELECT * FROM SNAPSHOT_SUBTREE('/nfs/other', label => 'hidden')""");
    }

    private static void write(String path, int kibibytes, int ageDays) throws IOException {
        Path file = tree.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "x".repeat(kibibytes << 10));
        FileTime time = FileTime.from(Instant.now().minus(Duration.ofDays(ageDays)));
        Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(time, time, null);
    }

    private static void importTree() throws IOException {
        CapturedRun.of("import", tree.toString(), "--path", "/nfs", "--delete", "--addr", server.grpcAddress(),
                "--user", "root",
                "--password-file", Files.writeString(directory.resolve("password"), "p").toString()).expect(0);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void noScriptFailed() {
        assertEquals(List.of(), browser.complaints());
    }

    private static void open(String user, String page) throws Exception {
        browser.logIn(user + ":p");
        browser.look(1280, 800, "light");
        browser.load("http://" + server.httpAddress() + "/console/#" + page);
        browser.await("main > .complete", "");
    }

    private static Stream<String> addresses(String menu) throws Exception {
        return browser.value("[...document.querySelectorAll('" + menu + " li a')].map((a) => a.hash.slice(1))")
                .valueStream().map(link -> link.asText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "uma"})
    void aColleagueMeetsNoEmptyPage(String user) throws Exception {
        open(user, "");
        List<String> pages = addresses("#pages").toList();
        assertEquals(List.of("sources", "files", "space", "sql", "users"), pages);
        for (String page : pages) {
            open(user, page);
            assertEquals(List.of(), addresses("#tabs").toList(), page);
            assertEquals(List.of(), browser.texts("main .problem, main .empty"), page);
            String text = browser.value("document.querySelector('main').innerText").asText();
            assertFalse(text.matches(EMPTY) || text.contains("secret"), text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "uma"})
    void oneClickLeadsToHerLargestColdDirectory(String user) throws Exception {
        open(user, "");
        assertEquals(List.of("runs", "notes"), browser.texts(".largest a"));
        assertEquals(List.of("runs/2019", "notes"), browser.texts(".coldest a"));
        assertEquals(List.of("runs"), browser.texts(".growing a"));
        browser.click(".coldest a", "");
        browser.await(".crumbs [aria-current]", "2019");
        browser.await(".complete .tile", "large.tar");
    }

    @Test
    void noTreeWithAHardLinkToAUsedFileIsCold() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        namespace.registerMount("links");
        try {
            root.write(
                    """
                            INSERT INTO files (mount, path, type) VALUES ('links', '/a', 'DIRECTORY'), ('links', '/b', 'DIRECTORY'),
                                ('links', '/c', 'DIRECTORY');
                            INSERT INTO files (mount, path, size) VALUES ('links', '/a/used', 1);
                            INSERT INTO files (mount, path, size, mtime_ns) VALUES ('links', '/a/old', 1, 1), ('links', '/b/old', 1, 1),
                                ('links', '/c/old', 1, 1);
                            INSERT INTO dentries (mount, parent, name, inode)
                                VALUES ('links', INODE_OF('links:/b'), 'used', INODE_OF('links:/a/used'))""");
            assertEquals(List.of("/c"), root.get("trees?mount=links").json().get("coldest").findValuesAsText("path"));
        } finally {
            namespace.retireMount("links");
        }
    }

    @Test
    void anAdministratorHasAtMostEightPages() throws Exception {
        open("root", "");
        assertEquals(List.of("Storage", "Files", "Space", "Versions", "SQL", "Users", "Operation"),
                browser.texts("#pages li"));
        assertEquals("other/secret", browser.texts(".coldest a").getFirst());
        browser.assertFitsAPhone();
    }

    @Test
    void theTreemapNestsAndColoursItsTiles() throws Exception {
        open("root", "space?path=/nfs/team");
        browser.await(".cell.age-5", "large.tar");
        browser.await(".cell.age-0", "model.ckpt");
        browser.click(".choice label", "Type");
        browser.await(".complete .cell.kind-4", "model.ckpt");
        browser.await(".legend", "Archives 600 KiB");
        browser.click(".complete .cell", "large.tar");
        browser.await(".details", "Real path" + tree + "/team/runs/2019/large.tar");
    }

    @Test
    void spaceStartsBelowAChainOfSingleDirectories() throws Exception {
        open("root", "space");
        browser.await(".crumbs [aria-current]", "nfs");
        browser.click(".crumbs a", "default");
        browser.await(".complete .tile", "nfs");
    }

    @Test
    void aSearchIsSavedWithRealPaths(@TempDir Path downloads) throws Exception {
        open("root", "files?path=/nfs/team&older=365&sort=size&order=desc");
        browser.saveDownloadsIn(downloads);
        browser.click("button", "Download CSV");
        Path file = downloads.resolve("search.csv");
        Await.until("the download", () -> Files.exists(file) && Files.size(file) > 0);
        List<String> paths = new ArrayList<>();
        Files.readAllLines(file).stream().skip(1)
                .forEach(
                        line -> paths.add(line.replace(tree.toString(), "").replace("\"", "").replaceFirst(",.*", "")));
        assertEquals(List.of("/team/runs/2019/large.tar", "/team/notes/old.txt", "/team/runs/2019/logs/out.log"),
                paths);
    }

    @Test
    void rejectedKeysAndNoncurrentVersionsMarkATotal() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        namespace.registerMount("bucket");
        try {
            root.write("INSERT INTO files (mount, path, size) VALUES ('bucket', '/a', 1)");
            long number = namespace.sources().scan("bucket", LocalNamespace.ROOT_INODE,
                    new ScanStep.Begin("s3://b/", Import.Kind.IMPORT, new Sources.Identity(0, 0), false, false, false))
                    .owners().own();
            namespace.sources().scan("bucket", LocalNamespace.ROOT_INODE,
                    new ScanStep.Finish(number, new Import.Coverage(0, 1, 0, 0, List.of(),
                            Import.Coverage.UNKNOWN, Import.Coverage.UNKNOWN, SourceHealth.AccessTimes.NOT_MAINTAINED,
                            2, 5 << 20)));
            open("root", "sources");
            browser.await(".source:has(.incomplete)",
                    "It rejected 2 keys, which no total counts.The bucket also stores 5 MiB of noncurrent versions.");
            open("root", "space?mount=bucket");
            browser.await(".complete:has(.big .incomplete) .warning", "noncurrent");
            browser.await(".warning", "2 keys");
        } finally {
            namespace.retireMount("bucket");
        }
    }

    @Test
    void aSuspendedGrantIsShownAndResumed() throws Exception {
        root.write("CREATE USER oli PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/nfs/other/out' TO oli");
        Files.move(tree.resolve("other/out"), directory.resolve("moved-away"));
        write("other/out/b", 1, 0);
        importTree();
        open("root", "users");
        browser.await(".user li", "suspendeddefault:/nfs/other/out");
        browser.click("main button", "Resume");
        browser.click("dialog button", "Resume");
        browser.await("main > .complete:not(:has(.removed))", "/nfs/other/out");
        assertTrue(new ConsoleRequests(server.httpAddress(), "oli:p").write("SELECT path FROM files").toString()
                .contains("out/b"));
    }

    private static void grantRead(String user, String path) throws Exception {
        open("root", "users");
        browser.click("[data-user=" + user + "] button", "Grant");
        browser.await("dialog[open]", "");
        browser.fill("dialog [name=path]", path);
        browser.click("dialog [type=submit]", "");
    }

    @Test
    void grantingReadToAWriterLeavesOnlyReadOrFails() throws Exception {
        root.write("""
                CREATE USER wes; CREATE ROLE writers; GRANT ALL ON MOUNT "default" TO wes;
                GRANT ALL ON DIRECTORY '/nfs/team' TO wes; GRANT ALL ON DIRECTORY '/nfs/other/secret' TO writers;
                GRANT writers TO wes""");
        String own = "SELECT string_agg(coalesce(PATH_OF(mount, directory), '/') || ' ' || privilege, ', '"
                + " ORDER BY directory NULLS FIRST) FROM USERS() WHERE user_name = 'wes' AND role IS NULL";
        try {
            grantRead("wes", "/nfs/team");
            browser.await("dialog .problem", "wes would still write there, through the grant on default.");
            assertEquals("/ ALL, /nfs/team ALL", root.write(own).at("/results/0/rows/0/0").asText());
            grantRead("wes", "");
            browser.await("#done", "wes can still write in default:/nfs/other/secret, default:/nfs/team.");
            assertEquals("/ SELECT, /nfs/team ALL", root.write(own).at("/results/0/rows/0/0").asText());
            grantRead("wes", "/nfs/team/");
            browser.await("#done", "Granted wes read access to default:/nfs/team.");
            assertEquals("/ SELECT, /nfs/team SELECT", root.write(own).at("/results/0/rows/0/0").asText());
            grantRead("wes", "/nfs/other/secret");
            browser.await("dialog .problem", "of the role writers");
        } finally {
            root.write("DROP USER wes; DROP ROLE writers");
        }
    }

    @Test
    void aUserWithoutGrantsSetsAPassword() throws Exception {
        root.write("CREATE USER nia PASSWORD 'p'");
        open("nia", "users");
        browser.click("[data-user=nia] button", "Set password");
        browser.await("dialog[open]", "");
        browser.fill("dialog [name=password]", "né w");
        browser.fill("dialog [name=repeated]", "né w");
        browser.click("dialog [type=submit]", "");
        Await.until("the new password",
                () -> new ConsoleRequests(server.httpAddress(), "nia:né w").get("space").status() == 200);
        assertEquals(401, new ConsoleRequests(server.httpAddress(), "nia:p").get("space").status());
        browser.await(".sign-in", "");
        assertEquals(List.of(), browser.scriptFailures());
        browser.openTab();
    }

    @Test
    void theApparentSizeOfADirectoryItselfHasNoSubdirectory() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        namespace.registerMount("sizes");
        try {
            Path top = Files.createDirectories(directory.resolve("sizes/top"));
            for (int i = 0; i < 5; i++) {
                Files.createDirectory(top.resolve("d" + i));
            }
            CapturedRun.of("import", top.getParent().toString(), "--path", "/", "--mount", "sizes", "--addr",
                    server.grpcAddress(),
                    "--user", "root", "--password-file", directory.resolve("password").toString()).expect(0);
            assumeTrue(Files.size(top) == 4096, "the file system gives directories another size");
            open("root", "space?mount=sizes&path=/top&measure=apparent");
            assertEquals("4 KiB", browser.texts("tr.own td").getFirst().replaceAll("\\h", " "));
        } finally {
            namespace.retireMount("sizes");
        }
    }

    @Test
    void storageNamesOneMeasureForATotalAndItsTrees() throws Exception {
        open("root", "sources");
        String allocated = root.write("SELECT allocated_bytes FROM DU('/nfs')").at("/results/0/rows/0/0").asText();
        browser.await(".source .big", " on disk in ");
        browser.await(".source .largest", "By space on disk");
        assertEquals(allocated,
                browser.value("document.querySelector('.source .big data').value").asText());
    }

    @Test
    void aSearchFindsDirectoriesInAnyOrder() throws Exception {
        open("root", "files?path=/nfs/team&search=2019&sort=size&order=desc");
        browser.await("main td, main th", "runs/2019");
    }

    @Test
    void theTrashSaysThatItHasOnlyIndexEntries() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        namespace.registerMount("removed");
        try {
            CapturedRun.of("import", tree.toString(), "--path", "/", "--mount", "removed", "--addr",
                    server.grpcAddress(), "--user",
                    "root", "--password-file",
                    directory.resolve("password").toString()).expect(0);
            namespace.apply(new Mutation.RemoveSubtree("removed", LocalNamespace.ROOT_INODE, FileName.of("team")),
                    null);
            open("root", "trash?mount=removed");
            browser.await("td", "index only");
            browser.click("main button", "Restore");
            browser.await("dialog", "no file comes back in the source");
        } finally {
            namespace.retireMount("removed");
        }
    }
}
