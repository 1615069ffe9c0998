package io.nokv.server.console;

import static io.nokv.server.console.ActionsBrowserTest.NAME;
import static io.nokv.server.console.ActionsBrowserTest.TEXT;
import static io.nokv.server.console.ActionsBrowserTest.literal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The views of the Space page and their SQL in Chromium, for a superuser and for ada, who may read only /team. */
@Tag(Tier.SYSTEM)
class SpaceBrowserTest {
    /** A carriage return would not survive the SQL editor, and a percent sign is a wildcard of LIKE. */
    private static final String TOP = "/team/%\r" + NAME;
    private static final String PAGE = "space?path=" + URLEncoder.encode(TOP, UTF_8);

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static ConsoleRequests root;
    private static Browser browser;

    @BeforeAll
    static void start() {
        browser = BROWSER.get();
        server = LocalServer.start(directory);
        new ConsoleRequests(server.httpAddress(), null).write("CREATE USER root SUPERUSER PASSWORD 'p'");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        create("/hidden/x.secret", 1 << 20, 1 << 20, "mallory", 0);
        create("/team/other/y.txt", 64, 64, "other", 0);
        snapshot("auto-2026-05-31-0000");
        create(TOP + "/disks/sparse.img", 1024, 4, TEXT, 400);
        create(TOP + "/gone/old.log", 16, 16, "bob", 0);
        snapshot("auto-2026-06-01-0000");
        root.write("DELETE FROM files WHERE path = " + literal(TOP + "/gone/old.log")
                + "; DELETE FROM files WHERE path = " + literal(TOP + "/gone"));
        create(TOP + "/logs/new.log", 100, 104, "bob", 0);
        create(TOP + "/README", 1, 8, "bob", 40);
        root.write("INSERT INTO dentries (parent, name, inode) VALUES (INODE_OF(" + literal(TOP + "/logs")
                + "), 'link.log', INODE_OF(" + literal(TOP + "/logs/new.log") + "))");
        snapshot("auto-2026-06-02-0000");
        root.write("CREATE USER ada PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/team' TO ada");
    }

    private static void snapshot(String label) {
        root.write("SELECT * FROM SNAPSHOT_SUBTREE('/team', label => '" + label + "')");
    }

    private static void create(String path, long kibibytes, long allocatedKibibytes, String owner, int ageDays) {
        root.write("INSERT INTO files (path, size, mtime) VALUES (" + literal(path) + ", " + kibibytes * 1024
                + ", localtimestamp - " + ageDays + " * INTERVAL '1' DAY)");
        LocalNamespace namespace = server.database().namespace();
        namespace.apply(Mutation.SetAttr.refresh("default",
                namespace.lookupPath("default", NameEscapes.unescape(path), false, 0).inode(), null,
                new SourceFacts(allocatedKibibytes * 1024, owner, "", 0, 0)), null);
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
        browser.show("http://" + server.httpAddress() + "/console/", page);
    }

    /** Waits for each row, because the page adds the names of files after the totals, and then compares the whole table. */
    private static void assertTable(String... rows) throws Exception {
        browser.await("main:not([aria-busy]) .parts tbody tr:last-child", rows[rows.length - 1].replace("|", ""));
        for (int i = 0; i < rows.length; i++) {
            browser.await(".parts tbody tr:nth-child(" + (i + 1) + ")", rows[i].replace("|", ""));
        }
        assertEquals(String.join("\n", rows), browser.value("[...document.querySelectorAll('.parts tbody tr')]"
                + ".map((row) => [...row.querySelectorAll('th, td:not(.share)')].map((cell) => cell.textContent).join('|'))"
                + ".join('\\n').replaceAll('\\u00a0', ' ')").asText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "ada"})
    void groupsComparesAndOffersItsSql(String user) throws Exception {
        open(user, PAGE);
        assertTable("disks|1 MiB|1|1", "logs|100 KiB|1|1", "README|1 KiB|1|0");
        browser.click(".choice label", "Allocated");
        assertTable("logs|104 KiB|1|1", "README|8 KiB|1|0", "disks|4 KiB|1|1");
        assertEquals("118784",
                root.write(browser.texts(".usage .offer pre").getFirst()).at("/results/0/rows/0/2").asText());
        browser.await(".growth .legend", "116 KiB");
        assertEquals(List.of("+96\u00a0KiB", ""), browser.texts(".growth td:last-child"));
        browser.click(".choice label", "Owner");
        assertTable("bob|112 KiB|97%|2", TEXT + "|4 KiB|3%|1");
        browser.click(".choice label", "Extension");
        assertTable(".log|104 KiB|90%|1", "No extension|8 KiB|7%|1", ".img|4 KiB|3%|1");
        browser.click(".choice label", "Age");
        assertTable("Under 7 days|104 KiB|90%|1", "30 to 90 days|8 KiB|7%|1", "1 to 3 years|4 KiB|3%|1");
        browser.choose("#time", "accessed");
        assertTable("Under 7 days|116 KiB|100%|3");

        browser.choose("#since", "auto-2026-06-01");
        assertTable("Under 7 days|20 KiB|116 KiB|+96 KiB");
        // The directory did not exist in the oldest snapshot.
        assertEquals(3, browser.texts("#since option").size());
        browser.click(".choice label", "Directory");
        assertTable("logs|0 B|104 KiB|+104 KiB", "gone|16 KiB|0 B|−16 KiB", "Files in this directory|0 B|8 KiB|+8 KiB",
                "disks|4 KiB|4 KiB|no change");
        browser.assertFitsAPhone();
        browser.click(".choice label", "Owner");
        assertTable("bob|16 KiB|112 KiB|+96 KiB", TEXT + "|4 KiB|4 KiB|no change");
        browser.click(".usage .offer summary", "SQL");
        browser.click(".usage .offer a", "SQL page");
        browser.click("#run", "Run");
        browser.await(".result tr", "bob1146881638498304");
    }

    @Test
    void theTopOfAMountHasOnlyWhatTheUserSees() throws Exception {
        open("ada", "space?by=owner&measure=files");
        assertTable("bob|2|50%", TEXT + "|1|25%", "other|1|25%");
        open("root", "space?by=owner");
        browser.await(".parts", "mallory");
        assertEquals(404, new ConsoleRequests(server.httpAddress(), "ada:p").get("snapshots?path=/hidden").status());
        assertEquals(400, root.get("space?bytes=nonsense").status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "ada"})
    void theSqlPageListsUsersTablesAndCountsHiddenColumns(String user) throws Exception {
        root.write("CREATE VIEW " + user + "_view AS SELECT 1 AS n; GRANT SELECT ON " + user + "_view TO ada");
        root.write("CREATE TABLE \"<b>" + user
                + "\" (id BIGINT PRIMARY KEY, \"<i>\" TEXT, \"user\" TEXT); INSERT INTO \"<b>" + user
                + "\" VALUES (1, 'stored'); GRANT SELECT ON \"<b>" + user + "\" TO ada");
        root.write("CREATE TABLE IF NOT EXISTS ungranted (id BIGINT)");
        browser.look(1000, 700, "light");
        open(user, "sql");
        browser.await("[aria-label='Users’ views'] summary", user + "_view");
        browser.await("[aria-label='Built-in'] summary", "files");
        assertEquals(user.equals("root"), browser.texts(".tables summary").contains("ungranted"));
        browser.click("[aria-label='Users’ tables'] summary", "<b>" + user);
        browser.await(".tables details[open] button", "<i>");
        browser.await(".tables details[open] button", "\"user\"");
        browser.value("document.getElementById('editor').select()");
        browser.click(".tables details[open] button", "Insert a query");
        browser.press("Control+Enter");
        browser.await(".result td", "stored");
        browser.fill("#editor", "SELECT * FROM files");
        browser.press("Control+Enter");
        browser.await(".more-columns:not([hidden])", "more to the right");
        browser.click(".more-columns button", "→");
        browser.await(".more-columns", "more to the left");
        browser.fill("#editor", "SELECT 42 AS narrow");
        browser.press("Control+Enter");
        browser.await(".result:has(.more-columns[hidden])", "narrow");
    }

    @Test
    void theRowOfAnOwnerOrAGroupOpens() throws Exception {
        open("ada", PAGE + "&by=group&measure=files");
        assertTable("gid 0|3|100%");
        browser.click(".parts a", "gid 0");
        browser.await(".only", "gid 0");
        browser.click(".choice label", "Owner");
        browser.click(".parts a", "bob");
        assertTable("Files in this directory|1|50%", "logs|1|50%");
        browser.click(".parts a", "logs");
        assertTable("Files in this directory|1|100%");
    }

    @Test
    void sharedHardLinksCountOnceAndAnUnreadDirectoryIsNotEmpty() throws Exception {
        create("/days/1/f", 8, 8, "bob", 0);
        root.write("INSERT INTO files (path, type) VALUES ('/days/2', 'DIRECTORY'), ('/days/3', 'DIRECTORY');"
                + "INSERT INTO dentries (parent, name, inode) VALUES (INODE_OF('/days/2'), 'f', INODE_OF('/days/1/f'))");
        LocalNamespace namespace = server.database().namespace();
        namespace.apply(Mutation.SetAttr.refresh("default",
                namespace.lookupPath("default", "/days/3".getBytes(UTF_8), false, 0).inode(), null,
                SourceFacts.NONE.withScanState(SourceFacts.ScanState.UNREAD)), null);
        open("root", "space?path=/days");
        browser.await(".usage .big", "8 KiB in 1 file");
        for (String page : List.of("space", "files")) {
            open("root", page + "?path=/days/3");
            browser.await(".notice", "/days/3 could not be read");
            browser.await("main", page.equals("space") ? "No sizes are known" : "No entries are known");
        }
        open("root", "versions?path=/team");
        // The buttons move when the sizes of the snapshots arrive, so a click by position could miss.
        browser.await("button[aria-label^=Restore]", "");
        browser.value("document.querySelector('button[aria-label^=Restore]').click()");
        browser.await("dialog", "no file comes back");
    }
}
