package io.nokv.server.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.console.ConsoleRequests;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL, the doctor and the console report the state of a real follower, and show each user only the user's part of it. */
@Tag(Tier.SYSTEM)
class SourceHealthTest {
    private static final String PATHS = "SELECT path FROM files WHERE type = 'FILE' ORDER BY path";

    @TempDir
    private Path directory;
    private Path tree;
    private LocalServer server;
    private Namespace namespace;
    private CompletableFuture<CapturedRun> follower;
    private String user = "root";

    @BeforeEach
    void start() throws IOException {
        tree = directory.resolve("tree");
        Files.createFile(Files.createDirectories(tree.resolve("team")).resolve("own"));
        Files.createDirectories(tree.resolve("secret"));
        server = LocalServer.start(directory.resolve("data"));
        namespace = server.database().namespace();
    }

    private void follow(String... options) throws SQLException {
        List<String> command = new ArrayList<>(
                List.of("import", tree.toString(), "--path", "/src", "--follow", "--addr", server.grpcAddress()));
        command.addAll(List.of(options));
        follower = CompletableFuture.supplyAsync(() -> CapturedRun.of(command.toArray(String[]::new)),
                work -> Thread.ofPlatform().daemon().start(work));
        Await.until("the first comparison", () -> {
            assertFalse(follower.isDone(), () -> follower.join().err());
            return !sql("SELECT path FROM sources WHERE compared_at IS NOT NULL").isEmpty();
        });
    }

    @AfterEach
    void stop() throws Exception {
        try {
            namespace.sources().change("default", inode("/src"), new SourceChange.Drop());
            follower.get(1, TimeUnit.MINUTES);
        } finally {
            server.close();
        }
    }

    private long inode(String path) {
        return namespace.lookupPath("default", path.getBytes(StandardCharsets.UTF_8), false, 0).inode();
    }

    private List<String> sql(String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager
                .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default", user, "password");
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(120);
            for (ResultSet rows = statement.execute(query) ? statement.getResultSet() : null; rows != null
                    && rows.next();) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    private void exceedQuota(String name) throws IOException {
        namespace.setQuota("default", inode("/src/" + name), 50_000, 0);
        Files.move(Files.write(directory.resolve("big"), new byte[60_000]), tree.resolve(name + "/big"));
    }

    private String failureOf(String query) {
        SQLException failure = assertThrows(SQLException.class, () -> sql(query));
        assertEquals("55000", failure.getSQLState(), failure.getMessage());
        return failure.getMessage();
    }

    @Test
    void aComparisonCanBeRequestedAndReportsWhatItRepaired() throws SQLException {
        follow();
        for (String url : List.of("jdbc:postgresql://" + server.postgresAddress(),
                "jdbc:nokv://" + server.jdbcAddress())) {
            try (Connection connection = DriverManager.getConnection(url + "/default", user, "");
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO files (path) VALUES ('/elsewhere')");
                assertEquals(1, statement.executeUpdate("DELETE FROM files WHERE path = '/src/team/own'"));
                assertTrue(statement.getWarnings().getMessage().startsWith("/src follows a source"), url);
                assertEquals(1, statement.executeUpdate("DELETE FROM files WHERE path = '/elsewhere'"));
                assertNull(statement.getWarnings(), url);
            }
            sql("SELECT wait_for_source('/src', false)");
            assertEquals(List.of(), sql(PATHS));
            assertEquals(List.of("file://" + tree + "/"), sql("SELECT compare_source('/src')"));
            Await.until("the file is back", () -> sql(PATHS).equals(List.of("/src/team/own")));
            // The deletion has also changed the directory's mtime.
            Await.until("the repairs are reported",
                    () -> sql("SELECT repaired_entries FROM sources").equals(List.of("2")));
            sql("SELECT wait_for_source('/src')");
            assertEquals(List.of("0"), sql("SELECT repaired_entries FROM sources"));
        }
    }

    @Test
    void aWaitFindsADirectoryThatIsNotStoredYet() throws IOException, SQLException {
        follow("--events", "none", "--compare-every", "1h");
        Files.createFile(Files.createDirectories(tree.resolve("team/runs/1")).resolve("out"));
        Files.createFile(tree.resolve("secret/unscanned"));
        sql("SELECT wait_for_source('/src/team/runs/1')");
        assertEquals(List.of("/src/team/own", "/src/team/runs/1/out"), sql(PATHS));
        for (String path : List.of("/src/team/runs/2", "/src/team/own", "/src/team/own/x", "/elsewhere")) {
            String message = assertThrows(SQLException.class, () -> sql("SELECT wait_for_source('" + path + "')"))
                    .getMessage();
            assertTrue(message.contains("there is no directory " + path), message);
        }
        exceedQuota("team");
        Files.createFile(Files.createDirectories(tree.resolve("team/beside")).resolve("out"));
        sql("SELECT wait_for_source('/src/team/beside')");
        assertTrue(sql(PATHS).contains("/src/team/beside/out"));
    }

    @Test
    void theDoctorAndTheConsoleShowProblemsAndDeadFollowers() throws Exception {
        follow();
        exceedQuota("team");
        exceedQuota("secret");
        assertTrue(failureOf("SELECT wait_for_source('/src', false)").contains("quota"));
        assertEquals(List.of("/src/secret/big", "/src/team/big"),
                sql("SELECT p ->> 'path' FROM (SELECT problems FROM sources) s, jsonb_array_elements(s.problems) p ORDER BY 1"));
        assertEquals(List.of("t"), sql("SELECT last_event_at IS NOT NULL AND rejected_events = 0 FROM sources"));

        sql("INSERT INTO files (path, type) VALUES ('/dead', 'DIRECTORY')");
        long token = namespace.sources()
                .change("default", inode("/dead"), new SourceChange.Claim("s3://b/", "none", "gone", 60_000)).lease()
                .token();
        namespace.sources().change("default", inode("/dead"), new SourceChange.Report(token, 0, -1, 0, "", "", true));
        String dead = "directory " + inode("/dead") + " of mount \\w+ has no active follower";
        String doctor = CapturedRun
                .of("doctor", "--http", server.httpAddress(), "--data", directory.resolve("data").toString()).out();
        for (String line : List.of(dead, "has a follower that reports problems", "default:/src: /team/big: .*quota",
                "default:/src: /secret/big: .*quota")) {
            assertTrue(doctor.matches("(?s).*warning  sources: [^\n]*" + line + ".*"), doctor);
        }
        String overview = new ConsoleRequests(server.httpAddress(), null).get("overview").body();
        assertTrue(overview.contains("directory /dead of mount default has no active follower"), overview);
    }

    @Test
    void aUserWithAGrantBelowTheSourceLearnsOnlyAboutThatPart() throws Exception {
        sql("CREATE USER root SUPERUSER PASSWORD 'password'");
        follow("--user", "root", "--password-file",
                Files.writeString(directory.resolve("password"), "password").toString());
        sql("CREATE USER ann PASSWORD 'password'");
        sql("GRANT SELECT ON DIRECTORY '/src/team' TO ann");
        user = "ann";
        exceedQuota("secret");
        Files.createFile(tree.resolve("team/new"));
        sql("SELECT wait_for_source('/src/team')");
        assertEquals(List.of("/src/team/new", "/src/team/own"), sql(PATHS));
        String row = "SELECT concat_ws(' ', path, address, follower, problem, last_event_at, rejected_events,"
                + " repaired_entries, problems ->> 0 IS NULL) FROM sources";
        assertEquals(List.of("/src/team (hidden) (hidden) t"), sql(row));
        for (String path : List.of("/src", "/src/secret", "/src/missing")) {
            assertTrue(
                    assertThrows(SQLException.class, () -> sql("SELECT wait_for_source('" + path + "')")).getMessage()
                            .contains("there is no directory " + path));
        }
        assertThrows(SQLException.class, () -> sql("SELECT drop_source('/src/team')"));

        exceedQuota("team");
        assertFalse(failureOf("SELECT wait_for_source('/src/team', false)").contains("quota"));
        assertEquals(List.of("/src/team/big: the follower reports a problem"),
                sql("SELECT (p ->> 'path') || ': ' || (p ->> 'message')"
                        + " FROM (SELECT problems FROM sources) s, jsonb_array_elements(s.problems) p"));
    }
}
