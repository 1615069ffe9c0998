package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The pages Files, SQL, Trash and Sessions in Chromium. */
@Tag(Tier.SYSTEM)
class DataPagesBrowserTest {
    private static final String MARKUP = "<img src=x onerror=document.title=1>";
    /** The smallest positive integer that JavaScript rounds. */
    private static final long LARGE = (1L << 53) + 1;

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static LocalNamespace namespace;
    private static ConsoleRequests requests;
    private static Browser browser;

    @BeforeAll
    static void start() {
        browser = BROWSER.get();
        server = LocalServer.start(directory.resolve("data"));
        namespace = server.database().namespace();
        namespace.registerMount("other");
        requests = new ConsoleRequests(server.httpAddress(), null);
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

    private static void open(String page) throws Exception {
        browser.open("http://" + server.httpAddress() + "/console/#" + page);
    }

    private static long inode(String path) {
        return namespace.lookupPath("default", path.getBytes(UTF_8), false, 0).inode();
    }

    private static void run(String sql) throws Exception {
        browser.await("#run[aria-disabled=false]", "Run");
        browser.fill("#editor", sql);
        browser.press("Control+Enter");
    }

    @Test
    void sqlShowsExactValuesAndDownloadsThemWithoutFormulas(@TempDir Path downloads) throws Exception {
        open("sql");
        run("SELECT " + LARGE + " AS n, -1 AS negative, '" + MARKUP
                + "' AS \"@markup\", '=1+\"1\"' AS formula, 'é;-2' AS inside, '' AS empty, CAST(NULL AS TEXT) AS nothing");
        browser.await("td.number", Long.toString(LARGE));
        browser.await("td", MARKUP);
        browser.await("td.null", "NULL");
        browser.saveDownloadsIn(downloads);
        browser.click("button", "Download CSV");
        Path file = downloads.resolve("result.csv");
        Await.until("the download", () -> Files.exists(file) && Files.size(file) > 0);
        assertEquals("\ufeff\"n\",\"negative\",\"'@markup\",\"formula\",\"inside\",\"empty\",\"nothing\"\r\n" + LARGE
                + ",-1,\"" + MARKUP + "\",\"'=1+\"\"1\"\"\",\"é;'-2\",\"\",\r\n", Files.readString(file));
        browser.assertFitsAPhone();
    }

    @Test
    void sqlShowsPlansAndErrorsAndCancels() throws Exception {
        open("sql");
        run("SELECT 1;\nSELECT name,\n\tnope FROM entries");
        browser.await(".notice", "Line 3, column 2");
        browser.await(".notice mark", "nope");
        assertEquals(24, browser.value("document.activeElement.selectionStart").asInt());
        run(DataPagesTest.ENDLESS);
        browser.press("Escape");
        browser.await(".notice", "SQLSTATE 57014");
        browser.fill("#editor", "SELECT count(*) FROM entries a, entries b WHERE a.size = b.size");
        browser.click("button", "Explain");
        browser.await(".plan", "Join");
        browser.value("[...document.getElementById('example').options].slice(1).map((option) => option.value)")
                .forEach(example -> assertEquals(1, requests.write(example.asText()).get("results").size()));
    }

    @Test
    void sqlWritesOnlyAfterTheSwitchAndALinkRunsNothing() throws Exception {
        open("sql?mount=other&mode=write&q=INSERT INTO files (path) VALUES ('/written')");
        browser.await("#mount :checked", "other");
        assertEquals("", browser.value("document.querySelector('.output').textContent").asText());
        browser.click("button", "Run");
        browser.await(".notice", "Allow writes");
        assertEquals(404, requests.get("entry?mount=other&path=/written").status());
        browser.click("label", "Allow writes");
        browser.click("button", "Run");
        browser.await(".result", "INSERT: 1 row");
        browser.click("nav a", "Files");
        // The SQL page has a #mount too, and stays visible until the listing arrives.
        browser.await(".listing", "set");
        browser.choose("#mount", "other");
        browser.await(".listing", "written");
        assertEquals("mount", browser.value("document.activeElement.id").asText());
        browser.click("nav a", "SQL");
        browser.await("#run", "Run");
        assertFalse(browser.value("document.getElementById('writes').checked").asBoolean());
    }

    @Test
    void filesArePagedAndEveryNameLeadsToItsAttributes() throws Exception {
        String odd = "/odd \\xff%#?&";
        requests.write("INSERT INTO files (path, size, xattrs) VALUES ('" + odd + "/" + MARKUP + "', " + LARGE
                + ", '{\"user.note\": \"<b>up\u202e\"}'); UPDATE entries SET mtime_ns = 1700000000123456789 WHERE name = '"
                + MARKUP + "'; INSERT INTO entries (parent, name) SELECT INODE_OF('" + odd
                + "'), 'f' || n FROM generate_series(100, 199) n");
        open("files");
        browser.click(".listing a", "odd \\xff%#?&");
        browser.await(".listing tr:last-child", "f198");
        browser.value("document.querySelectorAll('.listing a')[1].focus()");
        browser.press("ArrowUp");
        browser.press("Enter");
        browser.await(".details", "9,007,199,254,740,993 bytes");
        String link = browser.value("location.hash.slice(1)").asText();
        browser.click(".pager a", "Next page");
        browser.await(".listing tr:first-child:last-child", "f199");
        browser.fill("#jump", "f15");
        browser.press("Enter");
        browser.await(".listing tr:first-child", "f150");
        open(link);
        browser.await(".details h2", MARKUP);
        browser.await(".details", "2023-11-14 22:13:20.123456789 UTC");
        browser.await(".xattrs", "<b>up\\u202e");
        browser.assertFitsAPhone();
    }

    @Test
    void aDirectoryIsShownAtASnapshotAndComparedWithAnother() throws Exception {
        requests.write("""
                INSERT INTO files (path) VALUES ('/set/in/removed'), ('/set/in/grown'), ('/set/in/old name');
                SELECT * FROM SNAPSHOT_SUBTREE('/set', label => 'first');
                DELETE FROM files WHERE path = '/set/in/removed';
                UPDATE files SET size = 2048 WHERE path = '/set/in/grown';
                UPDATE files SET path = '/set/in/new name' WHERE path = '/set/in/old name';
                SELECT * FROM SNAPSHOT_SUBTREE('/set', label => 'second');
                INSERT INTO files (path) VALUES ('/set/in/newest')""");
        open("files?path=/set/in");
        browser.await(".listing", "newest");
        browser.choose("#since", "first");
        browser.await(".differences h2", "4 differences");
        browser.choose("#version", "second");
        browser.await(".differences h2", "3 differences");
        browser.await(".differences tr:has(.renamed)", "/set/in/old name → /set/in/new name");
        browser.await(".differences tr:has(.changed)", "2 KiB");
        browser.assertFitsAPhone();
        browser.click(".differences tr:has(.removed) a", "/set/in/removed");
        browser.await(".details h2", "removed");
        browser.click(".crumbs a", "in");
        browser.await(".listing", "old name");
        browser.await("#version :checked", "first");
    }

    @Test
    void aFileShowsWhereItsBytesAre() throws Exception {
        requests.write("INSERT INTO files (path) VALUES ('/bytes/blocks'), ('/bytes/object'), ('/bytes/small')");
        BlobId blob = namespace.contents().beginUploads("default", 0, 1, 0).blobs().getFirst();
        Map.of("blocks", Content.ofExtents(LARGE + 1, List.of(new Extent(LARGE, 1, blob, 7))), "object",
                Content.ofLocation(1, "javascript:alert(1)").withChecksum(MARKUP), "small",
                Content.inline(new byte[]{'a', (byte) 0xff}))
                .forEach((name, content) -> namespace.apply(
                        new Mutation.WriteContent("default", inode("/bytes/" + name),
                                new ContentChange.Replace(content)),
                        null));
        open("files?path=/bytes&select=blocks");
        browser.await(".content tr", "9,007,199,254,740,9931" + blob + "7");
        browser.assertFitsAPhone();
        browser.click(".listing a", "object");
        browser.await(".content", "javascript:alert(1)Checksum" + MARKUP);
        assertFalse(browser.value("document.querySelector('.content a') !== null").asBoolean());
        browser.click(".listing a", "small");
        browser.await(".content", "a\\xff");
    }

    @Test
    void theTrashLeadsIntoARemovedTree() throws Exception {
        requests.write(
                "INSERT INTO files (path, size) VALUES ('/" + MARKUP + "/a', 1024), ('/" + MARKUP + "/b', 2048)");
        namespace.apply(new Mutation.RemoveSubtree("default", Namespace.ROOT_INODE, FileName.of(MARKUP)), null);
        open("trash");
        browser.await(".trash tr", "3 KiB");
        browser.await(".trash code", namespace.readDir("default", Namespace.TRASH_INODE, null, 1, 0).items().getFirst()
                .name().escaped());
        browser.assertFitsAPhone();
        browser.click(".trash a", "/" + MARKUP);
        browser.await(".listing tr", "2 KiB");
        browser.click("th button", "Size");
        browser.await(".listing tr:first-child", "2 KiB");
        browser.fill("#search", "a*");
        browser.press("Enter");
        browser.await(".complete .total", "1 KiB in 1 file");
    }

    @Test
    void aSessionShowsItsLocksAndOpenFiles() throws Exception {
        requests.write("INSERT INTO files (path) VALUES ('/held/locked'), ('/held/unlinked')");
        long session = namespace.createSession("default", MARKUP, 3_600_000).id();
        long unlinked = inode("/held/unlinked");
        for (long file : List.of(inode("/held/locked"), unlinked)) {
            namespace.apply(new Mutation.Open("default", file, session), null);
        }
        namespace.setLock("default",
                FileLock.posix(inode("/held/locked"), session, Long.MAX_VALUE, FileLock.Type.WRITE, 1, LARGE), 0);
        namespace.apply(new Mutation.Unlink("default", inode("/held"), FileName.of("unlinked")), null);
        open("sessions");
        browser.await(".session h2", MARKUP);
        browser.await(".session .facts", "Session " + session);
        browser.await(".session tr", "1 to 9,007,199,254,740,993" + Long.MAX_VALUE);
        browser.click("summary", "2 open files");
        browser.await(".session details", "inode " + unlinked + " (unlinked)");
        browser.assertFitsAPhone();
        browser.click(".session a", "/held/locked");
        browser.await(".details h2", "locked");
    }
}
