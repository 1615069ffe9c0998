package io.nokv.server.console;

import static io.nokv.server.console.ActionsBrowserTest.NAME;
import static io.nokv.server.console.ActionsBrowserTest.TEXT;
import static io.nokv.server.console.ActionsBrowserTest.literal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Sorting, searching and a file's history, and the table list, completion and history of the SQL page, in Chromium. */
@Tag(Tier.SYSTEM)
class FindingBrowserTest {
    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static ConsoleRequests requests;
    private static Browser browser;

    @BeforeAll
    static void start() {
        browser = BROWSER.get();
        server = LocalServer.start(directory);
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
        browser.show("http://" + server.httpAddress() + "/console/", page);
    }

    /** Follows the links to the next page, and compares the names on each page. */
    private static void assertPages(List<String> expected) throws Exception {
        for (int from = 0; from < expected.size(); from += 100) {
            if (from > 0) {
                browser.click("#next", "");
            }
            browser.await("main:not([aria-busy]) .listing tbody tr:first-child", expected.get(from));
            assertEquals(expected.subList(from, Math.min(from + 100, expected.size())), browser.texts(".listing a"));
        }
        assertEquals(List.of(), browser.texts("#next"));
    }

    @Test
    @Tag(Tier.SLOW)
    void sortsAndSearchesAcrossPages() throws Exception {
        // The first byte of the second group sorts after z, but its escape sorts before z.
        List<String> names = IntStream.range(100, 350).mapToObj(n -> (n < 230 ? "z':" : "\\xff':") + n).toList();
        String path = "/" + NAME;
        requests.write("INSERT INTO files (path, size) SELECT " + literal(path + "/")
                + " || CASE WHEN n < 230 THEN 'z'':' ELSE '\\xff'':' END || n, n % 3 FROM generate_series(100, 349) n");
        String version = requests.write("SELECT read_version FROM SNAPSHOT_SUBTREE(" + literal(path) + ")")
                .at("/results/0/rows/0/0").asText();
        List<String> bySize = new ArrayList<>(names);
        bySize.sort(Comparator.comparingInt(name -> Integer.parseInt(name.substring(name.length() - 3)) % 3));
        String page = "files?path=" + URLEncoder.encode(path, UTF_8);
        open(page);
        browser.click("th button", "Name");
        assertPages(names.reversed());
        browser.click("th button", "Size");
        assertPages(bySize.reversed());
        browser.click("[aria-sort=descending] button", "Size");
        assertPages(bySize);
        open(page + "&search=*':*&sort=size&order=desc");
        assertPages(bySize.reversed());
        browser.await(".total", "250 B in 250 files");
        open(page + "&search=':");
        assertPages(names);

        requests.write("INSERT INTO files (path, mtime) VALUES (" + literal(path + "/sub/A%" + TEXT)
                + ", TIMESTAMP '2001-01-01 00:00:00'), (" + literal(path + "/sub/a%" + TEXT + "2")
                + ", TIMESTAMP '2002-01-01 00:00:00'), (" + literal(path + "/sub/ab" + TEXT) + ", DEFAULT)");
        browser.fill("#search", "a%" + TEXT);
        browser.press("Enter");
        assertPages(List.of("sub/A%" + TEXT, "sub/a%" + TEXT + "2"));
        browser.click("th button", "Modified");
        assertPages(List.of("sub/a%" + TEXT + "2", "sub/A%" + TEXT));
        browser.click(".listing a", "sub/A%");
        browser.await(".details", "2001-01-01");
        browser.assertFitsAPhone();
        open(page + "&search=img&at=" + version);
        browser.await("main", "Nothing was found");
        open(page + "&sort=size&after=0 OR true:x");
        browser.await(".problem", "is not an integer");
    }

    @Test
    void aHistoryFollowsTheFileThroughRenames() throws Exception {
        requests.write("""
                INSERT INTO nokv.journals (retention_ms) VALUES (86400000);
                INSERT INTO files (path, size) VALUES ('/h/a', 1), ('/other/b', 7);
                UPDATE files SET size = 2048, mode = 384 WHERE path = '/h/a';
                UPDATE files SET path = '/h/b' WHERE path = '/h/a';
                INSERT INTO files (path) VALUES ('/h/a');
                UPDATE files SET path = @ WHERE path = '/h'""".replace("@", literal("/h" + NAME)));
        server.database().namespace().apply(new Mutation.Rename("default", Namespace.ROOT_INODE,
                FileName.ofEscaped("h" + NAME), "default", Namespace.ROOT_INODE, FileName.of("other"),
                Mutation.RenameMode.EXCHANGE), null);
        requests.write("UPDATE files SET size = size + 1 WHERE path = '/other/b';".repeat(22));
        open("files?path=/other&select=b");
        browser.await(".details h2", "b");
        browser.click(".changes summary", "History");
        browser.click(".changes button", "older");
        browser.await(".changes li", "Created");
        List<String> changes = browser.texts(".changes li p:first-child");
        String shown = "/h" + NAME.replace("\n", "\\u000a");
        assertEquals(List.of("Changed: size 2,048 → 2,049 bytes",
                "Its directory was moved from " + shown + " to /other", "Its directory was moved from /h to " + shown,
                "Moved from /h/a to /h/b", "Changed: size 1 B → 2 KiB, mode", "Created"),
                changes.subList(21, changes.size()).stream()
                        .map(text -> text.replace('\u00a0', ' ').replace(", modification time", "")).toList());
    }

    private static String editor() throws Exception {
        return browser.value("document.getElementById('editor').value").asText();
    }

    private static void run(String sql, String result) throws Exception {
        browser.fill("#editor", sql);
        browser.press("Control+Enter");
        browser.await("main:has(#run[aria-disabled=false]) .output", result);
    }

    @Test
    @Tag(Tier.SLOW)
    void theSqlPageListsTablesAndCompletes() throws Exception {
        requests.write("CREATE VIEW \"<b>'v\" AS SELECT 41 + 1 AS \"<i>\"");
        open("sql");
        browser.click(".tables summary", "<b>'v");
        browser.await(".tables details[open] button", "<i>");
        browser.value("document.getElementById('editor').select()");
        browser.click(".tables details[open] button", "Insert a query");
        browser.press("Control+Enter");
        browser.await(".result td", "42");

        browser.fill("#editor", "s");
        browser.type("el");
        browser.press("Tab");
        browser.type(" * FROM owne");
        browser.await("#completions:not([hidden])", "owner_quotas");
        browser.press("Tab");
        browser.type(" WHERE used");
        assertEquals(List.of("used_bytes", "used_inodes"), browser.texts("#completions .name"));
        browser.press("ArrowUp");
        browser.press("Tab");
        assertEquals("SELECT * FROM owner_quotas WHERE used_inodes", editor());
        browser.type(" = 'us");
        browser.await("#completions[hidden]", "");
        browser.type("' OR us");
        browser.press("Escape");
        browser.press("Tab");
        assertEquals("run", browser.value("document.activeElement.id").asText());
        browser.fill("#editor", "SELECT * FROM readd");
        browser.press("Control+ ");
        browser.click("#completions li", "readdirplus");
        assertEquals("SELECT * FROM readdirplus", editor());
    }

    @Test
    void theSqlHistoryKeepsNoPasswords() throws Exception {
        open("sql");
        String kept = "SELECT 'user.label', " + literal(TEXT);
        run(kept, "1 row");
        run("CREATE USER ada SUPERUSER PASSWORD 'hunter2'", "25006");
        run("SELECT 1; ALTER USER ada PASWORD 'hunter2'", "42601");
        run("SELECT 1 -- alter role ada pasword 'hunter2'", "1 row");
        run("hunter2", "42601");
        run("SELECT 's3://key:hunter2@bucket'", "1 row");
        browser.load("http://" + server.httpAddress() + "/console/#sql");
        browser.await(".tables summary", "files");
        browser.click(".recent button.word", literal(TEXT));
        assertEquals(kept, editor());
        assertEquals(1, browser.texts(".recent li").size());
        assertFalse(browser.value("JSON.stringify([sessionStorage, localStorage])").asText().contains("hunter2"));
        browser.click(".recent button", "Clear");
        assertFalse(browser.value("JSON.stringify(sessionStorage)").asText().contains("SELECT"));
    }
}
