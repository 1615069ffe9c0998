package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.server.config.BackupSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.net.URLEncoder;
import java.nio.file.Files;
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

/** The console's actions in Chromium. The user eve, who may only read, is offered none, and the server rejects her attempt with a superuser's dialog. */
@Tag(Tier.SYSTEM)
class ActionsBrowserTest {
    /** A text with markup, both kinds of quotes, and the end of a SQL statement. */
    static final String TEXT = "<img src=x onerror=alert(1)>'\"); --";
    /** A file name that also has a line break, a backslash and invalid UTF-8, in the escaped form. */
    static final String NAME = TEXT + "\n\\x5c\\xff";

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static LocalNamespace namespace;
    private static ConsoleRequests root;
    private static Browser browser;

    /** The steps that fill in a dialog. */
    private interface Input {
        void enter() throws Exception;
    }

    @BeforeAll
    static void start() {
        browser = BROWSER.get();
        server = LocalServer.start(directory.resolve("data"), config(null, null));
        namespace = server.database().namespace();
        new ConsoleRequests(server.httpAddress(), null).write("CREATE USER root SUPERUSER PASSWORD 'p'");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        root.write("CREATE USER eve PASSWORD 'p'; GRANT SELECT ON MOUNT \"default\" TO eve");
    }

    private static NokvConfig config(String dataPages, Path backups) {
        return new NokvConfig(null, null, null, null, null, null, null, null, null, null, null,
                new NokvConfig.HttpSection(0, null, dataPages), null, null, null, null, null, null,
                backups == null
                        ? null
                        : new BackupSection(backups.toString(), 1_000L, 2, null, null, null, null, null, null),
                null, null).withPorts(null, 0, 0, 0).withPostgresPort(0);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void noScriptFailed() {
        assertEquals(List.of(), browser.scriptFailures());
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private static long inode(String path) {
        return namespace.lookupPath("default", NameEscapes.unescape(path), false, 0).inode();
    }

    private static String rows(String query) {
        return root.write(query).at("/results/0/rows").toString();
    }

    private static void open(String user, String page) throws Exception {
        browser.logIn(user + ":p");
        browser.show("http://" + server.httpAddress() + "/console/", page);
    }

    private static void submit(String selector, String button, Input input) throws Exception {
        browser.click(selector + " button", button);
        browser.await("dialog[open]:only-of-type", "");
        input.enter();
        browser.click("dialog [type=submit]", "");
    }

    private static void fill(String field, String text) throws Exception {
        browser.fill("dialog [name=" + field + "]", text);
    }

    private static void choose(String field, String part) throws Exception {
        browser.choose("dialog [name=" + field + "]", part);
    }

    private static void nothing() {}

    /** Checks that eve has no button, that her attempt fails and leaves the result of {@code query} as it is, and that root's attempt changes it to {@code expected}. */
    private static void perform(String page, String selector, String button, Input input, String query,
            String expected) throws Exception {
        String before = rows(query);
        assertNotEquals(expected, before);
        open("eve", page);
        browser.await("main .card", "");
        assertEquals(List.of(),
                browser.texts(selector + " button").stream().filter(text -> text.contains(button)).toList());
        open("root", page);
        submit(selector, button, () -> {
            input.enter();
            browser.logIn("eve:p");
        });
        browser.await("dialog .problem", page.startsWith("trash") ? "eve" : "42501");
        assertEquals(before, rows(query));
        browser.logIn("root:p");
        browser.click("dialog [type=submit]", "");
        browser.await("#done", ".");
        assertEquals(expected, rows(query));
    }

    @Test
    void restoresFromTheTrash() throws Exception {
        String path = "/bin/" + NAME;
        root.write("INSERT INTO files (path) VALUES (" + literal(path + "/kept") + ")");
        String query = "SELECT count(*) FROM files WHERE path = " + literal(path + "/kept");
        Mutation remove = new Mutation.RemoveSubtree("default", inode("/bin"), FileName.ofEscaped(NAME));
        namespace.apply(remove, null);
        perform("trash", ".trash tr:has([href*=img])", "Restore", ActionsBrowserTest::nothing, query,
                "[[\"1\"]]");
        browser.await("#done", TEXT + "\\u000a\\x5c\\xff");

        namespace.apply(remove, null);
        root.write("INSERT INTO files (path) VALUES (" + literal(path) + ")");
        open("root", "trash");
        submit(".trash tr:has([href*=img])", "Restore", ActionsBrowserTest::nothing);
        browser.await("dialog .problem", "already has");
        browser.value("document.querySelector('dialog [name=path]').value += '2'");
        browser.click("dialog [type=submit]", "");
        browser.await("#done", "Restored");
        assertEquals("[[\"1\"]]", rows("SELECT count(*) FROM files WHERE path = " + literal(path + "2/kept")));
    }

    @Test
    void takesRestoresAndRetiresASnapshot() throws Exception {
        String path = "/snap/" + NAME;
        root.write("INSERT INTO files (path, size) VALUES (" + literal(path + "/a") + ", 1)");
        String page = "files?path=" + URLEncoder.encode(path, UTF_8);
        String snapshots = "SELECT label = " + literal(TEXT)
                + ", SNAPSHOT_EXPIRY(mount, root_inode, read_version) IS NULL FROM snapshots WHERE root_inode = "
                + inode(path);
        perform(page, "main", "Take snapshot", () -> {
            fill("label", TEXT);
            choose("ttl", "7 days");
        }, snapshots, "[[\"t\",\"f\"]]");
        browser.await("#version option", TEXT);

        String size = "SELECT size FROM files WHERE path = " + literal(path + "/a");
        root.write("UPDATE files SET size = 2 WHERE path = " + literal(path + "/a"));
        perform("history", "main", "Restore", ActionsBrowserTest::nothing, size, "[[\"1\"]]");
        root.write("DELETE FROM files WHERE path = " + literal(path + "/a"));
        perform(page + "&at=" + namespace.snapshots("default").getFirst().readVersion(), "main", "Restore this version",
                () -> choose("missing", "Recreate"), size, "[[\"1\"]]");

        // The keyboard opens the dialog, and neither a second Enter nor Escape confirms it.
        open("root", "history");
        browser.await("td button", "Retire");
        browser.value("document.querySelector('[aria-label^=Retire]').focus()");
        for (String key : List.of("Enter", "Escape")) {
            browser.press("Enter");
            browser.await("dialog[open]", TEXT);
            browser.press(key);
            browser.await("body:not(:has(dialog)) button:focus", "Retire");
        }
        perform("history", "main", "Retire", ActionsBrowserTest::nothing, snapshots, "[]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replaced", "renamed", "trashed", "deleted"})
    void restoresThePathThatThePageNames(String event) throws Exception {
        String top = "/" + event;
        root.write("INSERT INTO files (path) VALUES ('" + top + "/run/config')");
        namespace.apply(new Mutation.WriteContent("default", inode(top + "/run/config"),
                new ContentChange.Replace(Content.inline(new byte[]{1}))), null);
        long parent = inode(top);
        long version = namespace.snapshotSubtree("default", parent, "").readVersion();
        root.write("INSERT INTO files (path) VALUES ('" + top + "/run/results.csv')");
        String rename = "UPDATE files SET path = '" + top + "/run-final' WHERE path = '" + top + "/run'";
        switch (event) {
            case "replaced" -> root.write(rename + "; INSERT INTO files (path) VALUES ('" + top + "/run/new')");
            case "renamed" -> root.write(rename);
            case "trashed" ->
                namespace.apply(new Mutation.RemoveSubtree("default", inode(top), FileName.of("run")), null);
            default -> root.write("DELETE FROM files WHERE path LIKE '" + top + "/%'");
        }
        perform("files?path=" + top + "/run&at=" + version, "main", "Restore this version", ActionsBrowserTest::nothing,
                "SELECT name FROM files WHERE path LIKE '" + top + "/run/%'", "[[\"config\"]]");
        assertEquals(event.startsWith("re") ? "[[\"config\"],[\"results.csv\"]]" : "[]",
                rows("SELECT name FROM files WHERE path LIKE '" + top + "/run-final/%' ORDER BY 1"));
        namespace.retireSnapshot("default", parent, version);
    }

    @Test
    @Tag(Tier.SLOW)
    void setsChangesAndRemovesQuotas() throws Exception {
        root.write("INSERT INTO files (path) VALUES (" + literal("/quota/" + NAME + "/a") + ")");
        String directories = "SELECT limit_bytes, limit_inodes FROM quotas WHERE scope = " + inode("/quota/" + NAME);
        perform("quotas", "main", "Add directory quota", () -> {
            fill("path", "/quota/" + NAME.replace("\n", "\\x0a"));
            fill("size", "9007199254740993");
            browser.value("document.querySelector('dialog [name=unit]').value = 0");
        }, directories, "[[\"9007199254740993\",\"0\"]]");
        browser.await("[aria-label=Directories] a", TEXT);
        perform("quotas", "[aria-label=Directories]", "Change", () -> fill("inodes", "7"), directories,
                "[[\"9007199254740993\",\"7\"]]");
        browser.await("[aria-label=Directories] td", "1 of 7");
        String owners = "SELECT owner, id, limit_bytes FROM owner_quotas";
        perform("quotas", "main", "Add owner quota", () -> {
            fill("number", "100");
            choose("owner", "gid");
            fill("size", "2");
        }, owners, "[[\"GROUP\",\"100\",\"2147483648\"]]");
        perform("quotas", "[aria-label=Owners]", "Change", () -> fill("size", "1"), owners,
                "[[\"GROUP\",\"100\",\"1073741824\"]]");
        browser.assertFitsAPhone();
        perform("quotas", "[aria-label=Directories]", "Remove", ActionsBrowserTest::nothing, directories, "[]");
        perform("quotas", "[aria-label=Owners]", "Remove", ActionsBrowserTest::nothing, owners, "[]");
    }

    @Test
    @Tag(Tier.SLOW)
    void managesUsersRolesAndGrants() throws Exception {
        String password = "it's; --\\ secret";
        Input passwords = () -> {
            fill("password", password);
            fill("repeated", password);
        };
        perform("users", "main", "Create user", () -> {
            fill("user", "ada.l@example");
            passwords.enter();
        }, "SELECT login, superuser FROM USERS() WHERE user_name = 'ada.l@example'", "[[\"YES\",\"NO\"]]");
        assertEquals(200, new ConsoleRequests(server.httpAddress(), "ada.l@example:" + password).get("past").status());
        perform("users", "main", "Create user", () -> {
            fill("user", "team");
            choose("kind", "Role");
        }, "SELECT login FROM USERS() WHERE user_name = 'team'", "[[\"NO\"]]");

        // The user eve sees only her own roles.
        root.write("CREATE ROLE staff; GRANT team TO eve; GRANT staff TO eve; INSERT INTO files (path) VALUES ("
                + literal("/granted/" + NAME + "/a") + ")");
        String team = "[data-user=team]";
        String grants = "SELECT directory, privilege FROM USERS() WHERE user_name = 'team' AND mount IS NOT NULL";
        perform("users", team, "Grant", () -> {
            fill("path", "/granted/" + NAME.replace("\n", "\\x0a"));
            choose("privilege", "write");
        }, grants, "[[\"" + inode("/granted/" + NAME) + "\",\"ALL\"]]");
        browser.await("[data-user=eve] li", TEXT + "\\u000a\\x5c\\xff through team");
        browser.assertFitsAPhone();
        perform("users", team, "Revoke", ActionsBrowserTest::nothing, grants, "[]");
        perform("users", team, "Grant", ActionsBrowserTest::nothing, grants, "[[null,\"SELECT\"]]");
        perform("users", team, "Revoke", ActionsBrowserTest::nothing, grants, "[]");
        String roles = "SELECT role FROM USERS() WHERE user_name = 'team' AND role IS NOT NULL";
        perform("users", team, "Add to role", () -> choose("granted", "staff"), roles, "[[\"staff\"]]");
        perform("users", team, "Remove", ActionsBrowserTest::nothing, roles, "[]");
        String login = "SELECT login FROM USERS() WHERE user_name = 'team'";
        perform("users", team, "Change kind", () -> choose("kind", "User"), login, "[[\"YES\"]]");

        ConsoleRequests member = new ConsoleRequests(server.httpAddress(), "team:" + password);
        submit(team, "Set password", () -> {
            passwords.enter();
            browser.logIn("eve:p");
        });
        browser.await("dialog .problem", "eve");
        assertEquals(401, member.get("past").status());
        open("root", "users");
        submit(team, "Set password", () -> {
            passwords.enter();
            fill("repeated", "other");
        });
        browser.await("dialog .problem", "differ");
        passwords.enter();
        browser.press("Enter");
        browser.await("#done", "Set the password");
        assertEquals(200, member.get("past").status());
        assertFalse(root.get("statements").body().contains("secret"));
        perform("users", team, "Drop", ActionsBrowserTest::nothing, login, "[]");

        // A name cannot end its quotes and add an option.
        submit("main", "Create user", () -> fill("user", "x\" SUPERUSER --"));
        browser.await("dialog .problem", "SQLSTATE");
        assertEquals("[]", rows("SELECT 1 FROM USERS() WHERE user_name LIKE 'x%'"));

        // The page does not depend on the default mount.
        root.write("INSERT INTO nokv.mounts (mount) VALUES ('hers'); GRANT SELECT ON MOUNT hers TO \"ada.l@example\"");
        browser.logIn("ada.l@example:" + password);
        browser.show("http://" + server.httpAddress() + "/console/", "users");
        browser.await(".user:only-child", "ada.l@example");
    }

    @Test
    @Tag(Tier.SLOW)
    void showsSourcesAndConsumers() throws Exception {
        String path = "/followed/" + NAME;
        root.write("INSERT INTO files (path, type) VALUES (" + literal(path) + ", 'DIRECTORY');"
                + "INSERT INTO nokv.journals (retention_ms) VALUES (86400000);"
                + "INSERT INTO nokv.consumers (name, directory) VALUES ('labels', INODE_OF(" + literal(path) + "))");
        namespace.sources().change("default", inode(path),
                new SourceChange.Claim("s3://bucket/" + TEXT, "none", "follower-1", 3_600_000));
        open("root", "pipelines");
        browser.await("[aria-label=Sources] td", "s3://bucket/" + TEXT);
        browser.await("[aria-label=Sources] td", "followingfollower-1");
        browser.await("[aria-label=Consumers] tr", "labels/followed/" + TEXT);
        browser.await("[aria-label=Consumers] .badge", "active");
        browser.await("[aria-label=Consumers]", "up to 24 h");
        root.write("INSERT INTO nokv.consumers (name, follow_path) VALUES ('lost', '/no/such')");
        open("root", "pipelines");
        browser.await("[aria-label=Consumers] tr", "lost/no/suchFilesdirectory gone");
        browser.assertFitsAPhone();
        root.write("CREATE USER bob PASSWORD 'p'; GRANT SELECT ON DIRECTORY " + literal(path) + " TO bob");
        for (String page : List.of("pipelines", "quotas")) {
            open("bob", page);
            browser.await("main .card", "");
        }
    }

    @Test
    void showsBackupsOnlyToSuperusers(@TempDir Path other) throws Exception {
        open("eve", "backups");
        browser.await(".problem", "list holds");
        open("root", "backups");
        browser.await("main", "no backup schedule");

        Path blocker = Files.createFile(other.resolve("blocker"));
        try (LocalServer scheduled = LocalServer.start(other.resolve("data"),
                config(null, blocker.resolve("backups")))) {
            ConsoleRequests requests = new ConsoleRequests(scheduled.httpAddress(), null);
            String page = "http://" + scheduled.httpAddress() + "/console/#backups";
            Await.until("a failed backup",
                    () -> requests.get("backups").json().at("/schedule/last_attempt/error").isTextual());
            browser.logIn(null);
            browser.load(page);
            browser.await(".problem", "The last backup failed");
            Files.delete(blocker);
            Await.until("a good backup",
                    () -> requests.get("backups").json().at("/schedule/last_attempt/backup").isTextual());
            browser.load(page);
            browser.await(".schedule", "succeeded");
            browser.await("[aria-label=Holds] td", "backups");
            browser.assertFitsAPhone();
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void aConsoleWithoutDataPagesOffersNoAction(@TempDir Path other) throws Exception {
        try (LocalServer off = LocalServer.start(other, config("off", null))) {
            off.database().namespace().snapshotSubtree("default", LocalNamespace.ROOT_INODE, "kept");
            browser.load("http://" + off.httpAddress() + "/console/#history");
            browser.await("td", "kept");
            assertTrue(browser.value("document.querySelector('main button') === null").asBoolean());
            assertEquals(List.of("Space", "Versions", "SQL", "Operation"), browser.texts("#pages li"));
            browser.click("#pages a", "Why are pages missing?");
            browser.await(".problem", "http.dataPages");
            browser.click("#pages a", "Space");
            browser.await(".choice", "Allocated");
            assertEquals(List.of(), browser.texts("#by-owner, .growth, .offer a"));
        }
    }
}
