package io.nokv.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cluster.TestCluster;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The pages in a browser that clicks. */
@Tag(Tier.SYSTEM)
class ConsoleBrowserTest {
    private static final String MARKUP = "<img src=x onerror=document.title=1>";

    @TempDir
    private Path directory;

    private LocalServer server;
    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();
    private final Browser browser = BROWSER.get();

    @BeforeEach
    void start() throws Exception {
        server = LocalServer.start(directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private void sql(String login, String... statements) throws SQLException {
        try (Connection connection = DriverManager
                .getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?" + login);
                Statement statement = connection.createStatement()) {
            for (String one : statements) {
                statement.execute(one);
            }
        }
    }

    private void makeDirectory(String parent, String name, int size) throws SQLException {
        sql("", "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('" + parent + "'), '" + name
                + "', 'DIRECTORY')",
                "INSERT INTO entries (parent, name, size) VALUES (INODE_OF('" + (parent.equals("/") ? "" : parent) + "/"
                        + name
                        + "'), 'file', " + size + ")");
    }

    @Test
    void aClickGoesDownAndTheWayGoesUp() throws Exception {
        makeDirectory("/", "large", 5 << 20);
        makeDirectory("/large", "inner", 1 << 20);
        makeDirectory("/large/inner", "last", 1 << 20);
        makeDirectory("/", MARKUP, 3 << 20);
        makeDirectory("/", "up\u202egpj", 2 << 20);
        browser.open("http://" + server.httpAddress());
        browser.await(".health", "Ready");
        browser.click("nav a", "Space");
        browser.await(".big", "12 MiB in 5 files");
        browser.await(".tile", MARKUP);
        browser.await(".tile", "up\\u202egpj");
        browser.click(".complete a.tile", "large");
        browser.await(".crumbs [aria-current]", "large");
        browser.await(".tile.file", "5 MiB");
        browser.click(".complete a.tile", "inner");
        browser.await(".parts", "last");
        browser.click(".crumbs a", "large");
        browser.await(".big", "7 MiB in 3 files");
        browser.click(".crumbs a", "default");
        browser.await(".big", "12 MiB in 5 files");
        browser.click(".choice label", "Files");
        browser.await(".tile", "3 files");
        browser.click(".parts a", "up");
        browser.await(".crumbs [aria-current]", "up\\u202egpj");
        assertEquals("Space – NoKV", browser.value("document.title").asText());
        assertEquals(List.of(), browser.complaints());
    }

    @Test
    void aClickSurvivesARedrawOfTheTreemap() throws Exception {
        makeDirectory("/", "only", 1 << 20);
        browser.open("http://" + server.httpAddress() + "/console/#space?top=1");
        var point = browser.holdMouse(".complete a.cell", "file");
        browser.value("document.querySelector('.treemap').style.width = '90%'");
        browser.awaitRedraw();
        browser.releaseMouse(point);
        browser.await(".crumbs [aria-current]", "file");
    }

    @Test
    void theKeyboardIsEnough() throws Exception {
        makeDirectory("/", "only", 1 << 20);
        browser.open("http://" + server.httpAddress() + "/console/#space?top=1");
        browser.await(".complete .tile", "only");
        browser.value("document.querySelector('.skip').focus()");
        browser.press("Enter");
        browser.await("main:focus", "");
        for (int i = 0; !browser.value("document.activeElement.matches('a.tile')").asBoolean(); i++) {
            assertTrue(i < 20, "no key leads to the treemap");
            browser.press("Tab");
        }
        browser.press("Enter");
        browser.await(".crumbs [aria-current]", "only");
        assertEquals(List.of(), browser.complaints());
    }

    @Test
    void usersSeeTheirPartOnAPhone() throws Exception {
        makeDirectory("/", "hidden", 1);
        makeDirectory("/", "granted", 100);
        makeDirectory("/granted", "child", 100);
        sql("", "CREATE USER root SUPERUSER PASSWORD 'p'");
        sql("user=root&password=p", "CREATE USER ada PASSWORD 'p'", "GRANT SELECT ON DIRECTORY '/granted' TO ada");
        browser.look(360, 740, "dark");
        browser.open("http://ada:p@" + server.httpAddress() + "/console/#space");
        browser.await(".crumbs [aria-current]", "granted");
        browser.await(".tile", "child");
        for (String page : List.of("Overview", "Space", "Statements", "Hot directories", "History", "Nodes")) {
            browser.value("location.hash = '" + page.split(" ", -1)[0].toLowerCase(Locale.ROOT) + "'");
            browser.await("h1", page);
            assertEquals(360, browser.value("Math.max(document.documentElement.scrollWidth, ...[...document"
                    + ".querySelectorAll('main *')].map((e) => e.getBoundingClientRect().right))").asInt(), page);
        }
        assertEquals(List.of(), browser.complaints());
    }

    @Test
    void aButtonEndsAStatement() throws Exception {
        makeDirectory("/", "a", 1);
        makeDirectory("/", "b", 1);
        CompletableFuture<String> state = CompletableFuture.supplyAsync(() -> {
            try {
                sql("", ConsoleTest.ENDLESS);
                return "ended";
            } catch (SQLException e) {
                return e.getSQLState();
            }
        }, work -> Thread.ofPlatform().daemon().start(work));
        browser.open("http://" + server.httpAddress() + "/console/#statements");
        browser.click(".statement summary", "Plan");
        browser.await(".statement details pre", "Join");
        browser.click(".statement button", "Cancel");
        assertEquals("57014", state.join());
        browser.await("main", "No statement is running.");
        assertEquals(List.of(), browser.complaints());
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aClusterShowsItsNodesAndRegionsOnAPhone() throws Exception {
        try (TestCluster cluster = new TestCluster(directory.resolve("cluster"))) {
            int leader = cluster.leader();
            browser.look(360, 740, "light");
            browser.open("http://" + cluster.node(leader).httpAddress() + "/console/#nodes");
            browser.await(".node", "Node 3");
            browser.await(".regions td", "default");
            browser.await(".regions td", "1, 2, 3");
            assertEquals(360, browser.value("document.documentElement.scrollWidth").asInt());
            assertEquals(List.of(), browser.complaints());
        }
    }
}
