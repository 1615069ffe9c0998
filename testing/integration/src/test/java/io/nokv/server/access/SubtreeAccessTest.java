package io.nokv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user who may read one directory sees it and what is below, by any statement and call, and nothing else of the mount. */
@Tag(Tier.SYSTEM)
class SubtreeAccessTest {
    @TempDir
    private Path directory;

    private LocalServer server;
    private Connection admin;
    private Connection ada;

    @BeforeEach
    void start() throws SQLException {
        server = LocalServer.start(directory.resolve("data"));
        admin = connect("root");
        for (String statement : List.of("CREATE USER root SUPERUSER PASSWORD 'p'")) {
            answer(admin, statement);
        }
        admin.close();
        admin = connect("root&password=p");
        for (String path : List.of("/public", "/public/deep", "/hidden", "/hidden/deep")) {
            int slash = path.lastIndexOf('/');
            assertEquals("(1)", answer(admin, "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('"
                    + (slash == 0 ? "/" : path.substring(0, slash)) + "'), '" + path.substring(slash + 1)
                    + "', 'DIRECTORY')"));
            answer(admin, "INSERT INTO entries (parent, name, size) VALUES (INODE_OF('" + path + "'), 'f-"
                    + path.substring(slash + 1) + "', 7)");
        }
        answer(admin, "CREATE USER ada PASSWORD 'p'");
        assertEquals("(0)", answer(admin, "GRANT SELECT ON DIRECTORY '/public' TO ada"));
        ada = connect("ada&password=p");
    }

    @AfterEach
    void stop() throws SQLException {
        ada.close();
        admin.close();
        server.close();
    }

    private Connection connect(String user) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?user=" + user);
    }

    /** Rows or an error. */
    private static String answer(Connection connection, String statement) {
        try (Statement s = connection.createStatement()) {
            StringBuilder rows = new StringBuilder();
            if (s.execute(statement)) {
                ResultSet result = s.getResultSet();
                while (result.next()) {
                    for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                        rows.append(result.getString(column)).append(' ');
                    }
                }
                return rows.toString().strip();
            }
            return "(" + s.getUpdateCount() + ")";
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }

    @Test
    void theGrantedDirectoryIsSeenWhole() {
        assertEquals("deep f-deep f-public", answer(ada, "SELECT name FROM entries ORDER BY name"));
        assertEquals("4", answer(ada, "SELECT count(*) FROM inodes"));
        assertEquals("3 14", answer(ada, "SELECT count(*), sum(size) FROM entries"));
        assertEquals("1 2", answer(ada, "SELECT count(*) FROM entries GROUP BY parent ORDER BY 1"));
        assertEquals("3 14", answer(ada, "SELECT count(*), sum(size) FROM TABLE(SUBTREE('/public'))"));
        assertEquals("deep f-public", answer(ada, "SELECT name FROM TABLE(READDIRPLUS('/public'))"));
        assertEquals("/public/deep /public/deep/f-deep /public/f-public",
                answer(ada, "SELECT path FROM TABLE(SUBTREE('/public')) ORDER BY path"));
        assertEquals("14", answer(ada, "SELECT bytes FROM TABLE(DU('/public'))"));
        assertEquals("/public/deep", answer(ada, "SELECT PATH_OF('default', INODE_OF('/public/deep'))"));
        assertEquals("42501", answer(ada, "DELETE FROM entries WHERE name = 'f-public'").substring(0, 5));
    }

    @Test
    void whoMayChangeADirectoryMayDoSoUntilThatIsTaken() {
        String change = "UPDATE entries SET size = size + 1 WHERE type = 'FILE'";
        assertEquals("(0)", answer(admin, "GRANT ALL ON DIRECTORY '/public/deep' TO ada"));
        assertEquals("42501", answer(ada, change).substring(0, 5));
        assertEquals("(1)", answer(ada, change + " AND parent = INODE_OF('/public/deep')"));
        assertEquals("(0)", answer(admin, "GRANT ALL ON DIRECTORY '/public' TO ada"));
        assertEquals("(0)", answer(admin, "GRANT SELECT ON DIRECTORY '/public' TO ada"));
        assertEquals("(2)", answer(ada, change));
        String grants = "SELECT PATH_OF(mount, directory), privilege FROM TABLE(USERS()) WHERE user_name = 'ada'";
        assertEquals("/public ALL /public/deep ALL", answer(admin, grants + " ORDER BY 1"));
        assertEquals("(0)", answer(admin, "REVOKE INSERT, UPDATE, DELETE ON MOUNT \"default\" FROM ada"));
        assertEquals("/public SELECT /public/deep SELECT", answer(admin, grants + " ORDER BY 1"));
        assertEquals("42501", answer(ada, change).substring(0, 5));
    }

    /** Names and numbers that exist outside are answered as those that do not. */
    @Test
    void nothingTellsOfTheRest() {
        String hidden = answer(admin, "SELECT INODE_OF('/hidden')");
        String file = answer(admin, "SELECT INODE_OF('/hidden/f-hidden')");
        List<String> statements = List.of("SELECT INODE_OF('/hidden')", "SELECT INODE_OF('/hidden/f-hidden')",
                "SELECT INODE_OF('/hidden/f-hidden/x')", "SELECT PATH_OF('default', DIRECTORY)",
                "SELECT PATH_OF('default', FILE)", "SELECT * FROM TABLE(READDIRPLUS('/hidden'))",
                "SELECT * FROM TABLE(READDIRPLUS('default', DIRECTORY))", "SELECT * FROM TABLE(DU('/hidden'))",
                "SELECT * FROM TABLE(SUBTREE('/hidden'))", "SELECT * FROM TABLE(SUBTREE('/hidden/f-hidden'))",
                "SELECT * FROM entries WHERE parent = DIRECTORY", "SELECT * FROM entries WHERE inode = FILE",
                "SELECT * FROM dentries WHERE parent = DIRECTORY AND name = 'f-hidden'",
                "SELECT * FROM inodes WHERE inode = FILE", "SELECT * FROM inodes WHERE inode IN (FILE, DIRECTORY)",
                "SELECT * FROM entries FOR SYSTEM_TIME AS OF CURRENT_TIMESTAMP WHERE parent = DIRECTORY",
                "SELECT count(*), sum(size) FROM entries WHERE parent = DIRECTORY",
                "SELECT count(*), sum(size) FROM TABLE(SUBTREE('/hidden'))",
                "SELECT count(*) FROM quotas", "SELECT * FROM TABLE(SNAPSHOT_SUBTREE('/hidden'))");
        Map<String, String> ofHidden = new TreeMap<>();
        Map<String, String> ofNone = new TreeMap<>();
        for (String statement : statements) {
            ofHidden.put(statement, answer(ada, statement.replace("DIRECTORY", hidden).replace("FILE", file))
                    .replace("hidden", "absent").replace(hidden, "DIRECTORY").replace(file, "FILE"));
            ofNone.put(statement, answer(ada, statement.replace("hidden", "absent")
                    .replace("DIRECTORY", "1677721600000").replace("FILE", "1677721600001"))
                    .replace("1677721600000", "DIRECTORY").replace("1677721600001", "FILE"));
        }
        assertEquals(ofNone, ofHidden);
    }

    @Test
    void theGrantGoesWhereTheDirectoryGoes() {
        assertEquals("(1)", answer(admin, "UPDATE entries SET parent = INODE_OF('/hidden'), name = 'moved'"
                + " WHERE parent = INODE_OF('/') AND name = 'public'"));
        assertEquals("deep f-public", answer(ada, "SELECT name FROM TABLE(READDIRPLUS('/hidden/moved'))"));
        assertTrue(answer(ada, "SELECT name FROM TABLE(READDIRPLUS('/hidden'))").startsWith("NSENT"));
        assertEquals("(1)", answer(admin, "UPDATE entries SET parent = INODE_OF('/') WHERE name = 'deep'"
                + " AND parent = INODE_OF('/hidden/moved')"));
        assertEquals("f-public", answer(ada, "SELECT name FROM entries"));
        assertEquals("ada /hidden/moved SELECT", answer(admin,
                "SELECT user_name, PATH_OF(mount, directory), privilege FROM TABLE(USERS()) WHERE user_name = 'ada'"));
        assertEquals("(0)", answer(admin, "REVOKE ALL ON DIRECTORY '/hidden/moved' FROM ada"));
        assertEquals("", answer(ada, "SELECT name FROM entries"));
    }

    /** The file is seen, and its other name is not. */
    @Test
    void aHardLinkTellsNothingOfItsOtherNames() {
        for (String[] link : new String[][]{{"/hidden/f-hidden", "/public", "mine"},
                {"/public/f-public", "/hidden", "other"}}) {
            assertEquals("(1)", answer(admin, "INSERT INTO dentries (parent, name, inode) VALUES (INODE_OF('" + link[1]
                    + "'), '" + link[2] + "', INODE_OF('" + link[0] + "'))"));
        }
        for (String name : List.of("mine", "f-public")) {
            assertEquals("/public/" + name,
                    answer(ada, "SELECT PATH_OF('default', INODE_OF('/public/" + name + "'))"));
        }
        assertEquals("null null", answer(ada, "SELECT INODE_OF('/hidden/f-hidden'), INODE_OF('/hidden/other')"));
        assertEquals("f-public mine", answer(ada, "SELECT name FROM entries WHERE type = 'FILE' AND name <> 'f-deep'"
                + " ORDER BY name"));
        assertEquals("2", answer(ada, "SELECT count(*) FROM inodes WHERE link_count = 2 AND type = 'FILE'"));
    }

    @Test
    void aComparisonTellsOfTheGrantedDirectoryAlone() {
        String version = answer(admin, "SELECT read_version FROM TABLE(SNAPSHOT_SUBTREE('/'))");
        for (String change : List.of(
                "UPDATE entries SET parent = INODE_OF('/hidden') WHERE name = 'f-public'",
                "UPDATE entries SET parent = INODE_OF('/public'), name = 'came' WHERE inode = INODE_OF('/hidden/deep')",
                "UPDATE entries SET size = 9 WHERE name = 'f-hidden'")) {
            assertEquals("(1)", answer(admin, change));
        }
        String rows = "SELECT kind, path_before, path_after FROM TABLE(SNAPSHOT_DIFF('%s', " + version
                + ")) ORDER BY path_after";
        assertEquals("CREATED null /public/came CREATED null /public/came/f-deep REMOVED /public/f-public null",
                answer(ada, rows.formatted("/public")));
        for (String hidden : List.of("/", "/hidden", "/public/came")) {
            assertTrue(answer(ada, rows.formatted(hidden)).startsWith("NSENT"), hidden);
        }
    }

    @Test
    void theSameHoldsOverGrpc() {
        int colon = server.grpcAddress().lastIndexOf(':');
        try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of("127.0.0.1",
                Integer.parseInt(server.grpcAddress().substring(colon + 1))).withLogin("ada", "p"))) {
            long seen = client.lookupPath("default", "/public".getBytes(StandardCharsets.UTF_8), true, 0).inode();
            assertEquals(2, client.readDirPlus("default", seen, null, 10, 0).entries().size());
            long hidden = Long.parseLong(answer(admin, "SELECT INODE_OF('/hidden')"));
            List<Runnable> calls = List.of(() -> client.getAttr("default", hidden, 0),
                    () -> client.readDir("default", hidden, null, 10, 0),
                    () -> client.lookupPath("default", "/hidden".getBytes(StandardCharsets.UTF_8), true, 0),
                    () -> client.quota("default", 1L << 24), () -> client.watch("default", hidden, 0, 10));
            for (Runnable call : calls) {
                assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, call::run).reason());
            }
            try (Watch watch = client.watch("default", seen, 0, 10)) {
                answer(admin, "UPDATE entries SET parent = INODE_OF('/hidden') WHERE name = 'f-public'");
                WatchEvent event = watch.next(60_000);
                assertEquals(WatchEvent.Kind.RENAMED_FROM, event.kind());
                assertEquals(0, event.otherParent());
                assertEquals(null, event.otherName());
            }
            assertEquals(1, client.batchGetAttr("default", List.of(hidden, seen), 0).stream()
                    .filter(found -> found != null).count());
        }
    }
}
