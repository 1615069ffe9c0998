package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.ConsoleRequests.Response;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules that the server enforces for the pages Files, SQL, Trash and Sessions, whatever a browser sends. */
@Tag(Tier.SYSTEM)
class DataPagesTest {
    static final String ENDLESS = "SELECT count(*) FROM generate_series(1, 9000000000000000) n WHERE n % 7 = 9";

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static LocalNamespace namespace;
    private static ConsoleRequests root;
    /** May read /shared. */
    private static ConsoleRequests ada;

    @BeforeAll
    static void start() {
        server = LocalServer.start(directory.resolve("data"), config(null));
        namespace = server.database().namespace();
        new ConsoleRequests(server.httpAddress(), null).write("""
                INSERT INTO files (path) VALUES ('/shared/a'), ('/shared/old/a'), ('/secret/a'), ('/secret/old/a');
                CREATE USER root SUPERUSER PASSWORD 'p'""");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        root.write("CREATE USER ada PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/shared' TO ada");
        ada = new ConsoleRequests(server.httpAddress(), "ada:p");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static NokvConfig config(String dataPages) {
        return new NokvConfig(null, null, null, null, null, null, null, null, null, null, null,
                new NokvConfig.HttpSection(0, null, dataPages), null, null, null, null, null, null)
                .withPorts(null, 0, 0, 0).withPostgresPort(0);
    }

    private static long inode(String path) {
        return namespace.lookupPath("default", path.getBytes(UTF_8), false, 0).inode();
    }

    private static List<String> texts(JsonNode array, String pointer) {
        return array.valueStream().map(item -> item.at(pointer).asText()).toList();
    }

    private static String state(Response response) {
        return response.json().at("/failure/state").asText();
    }

    private static String rows(ConsoleRequests user, String sql) {
        return user.post("sql", sql).json().at("/results/0/rows").toString();
    }

    private static CompletableFuture<Response> startEndless(ConsoleRequests user, String run) {
        return CompletableFuture.supplyAsync(() -> user.post("sql?run=" + run, ENDLESS),
                work -> Thread.ofPlatform().daemon().start(work));
    }

    private static void awaitRunning(ConsoleRequests user, int count) {
        Await.until(count + " running statements", () -> user.get("statements").json().get("running").size() == count);
    }

    @Test
    void scriptsRunInUtcForAUserWithATimeZone() {
        root.write("ALTER USER ada SET TimeZone = 'Asia/Tokyo'");
        assertEquals("[[\"UTC\"]]", rows(ada, "SHOW TimeZone"));
        root.write("ALTER USER ada RESET TimeZone");
    }

    @Test
    void noStatementWritesUnlessTheRequestAllowsIt() {
        long before = inode("/shared/a");
        for (String sql : List.of("DELETE FROM files WHERE path = '/shared/a'",
                "BEGIN READ WRITE; DELETE FROM files WHERE path = '/shared/a'; COMMIT",
                "BEGIN; COMMIT; INSERT INTO files (path) VALUES ('/new') RETURNING inode", "CREATE USER eve SUPERUSER",
                "SELECT * FROM SNAPSHOT_SUBTREE('/shared')", "SELECT * FROM CLONE_SUBTREE('/shared', '/copy')",
                "CREATE VIEW v AS SELECT 1", "CREATE INDEX i ON xattrs (value) WHERE name = 'user.a'")) {
            assertEquals("25006", state(root.post("sql", sql)), sql);
        }
        assertEquals("EXPLAIN", root.post("sql?mode=explain", "DELETE FROM files WHERE path = '/shared/a'").json()
                .at("/results/0/command").asText());
        assertEquals(before, inode("/shared/a"));
        assertEquals(400, root.post("sql?mode=WRITE", "SELECT 1").status());
    }

    @Test
    void aScriptStopsAtItsFirstErrorAndLeavesNoTransactionOpen() {
        String insert = "INSERT INTO files (path) VALUES ('/script/%s')";
        JsonNode syntax = root.post("sql?mode=write", insert.formatted("a") + ";\nSELECT '😀',\n  FROM files").json();
        assertEquals("{\"state\":\"42601\",\"statement\":2,\"offset\":62}",
                syntax.get("failure").<ObjectNode>deepCopy().without("message")
                        .toString());
        JsonNode duplicate = root.post("sql?mode=write",
                String.join(";", insert.formatted("b"), insert.formatted("b"), insert.formatted("c"))).json();
        assertEquals("23505", duplicate.at("/failure/state").asText());
        assertEquals(List.of("1"), texts(duplicate.get("results"), "/changed"));
        assertTrue(root.write("REVOKE ALL ON DIRECTORY '/' FROM root").at("/results/0/notices/0").asText()
                .contains("nothing was revoked"));
        assertTrue(root.post("sql?mode=read", "DESCRIBE files").json().at("/results/0/notices/0").asText()
                .contains("system columns"));
        assertTrue(root.write("BEGIN; " + insert.formatted("d")).get("rolled_back").asBoolean());
        assertFalse(root.write("BEGIN; " + insert.formatted("e") + "; COMMIT").get("rolled_back").asBoolean());
        assertEquals("[[\"b\"],[\"e\"]]", rows(root, "SELECT name FROM READDIRPLUS('/script')"));
        assertEquals("22023", state(root.post("sql", "-- nothing")));
        assertEquals("0A000", state(root.post("sql?mode=explain", "CREATE USER eve")));
    }

    @Test
    void resultsAndTextsAreBounded() {
        for (int count : List.of(10_000, 10_001)) {
            JsonNode result = root.post("sql", "SELECT * FROM generate_series(1, " + count + ")").json()
                    .at("/results/0");
            assertEquals(10_000, result.get("rows").size());
            assertEquals(count > 10_000, result.get("truncated").asBoolean());
        }
        JsonNode wide = root.post("sql", "SELECT repeat('x', 900000) FROM generate_series(1, 99)").json()
                .at("/results/0");
        assertEquals(4, wide.get("rows").size());
        assertTrue(wide.get("truncated").asBoolean());
        assertEquals(400, root.post("sql", " ".repeat((1 << 20) + 1)).status());
    }

    @Test
    void aUserHasALimitedNumberOfRunsAndCancelsOnlyThose() {
        List<CompletableFuture<Response>> runs = IntStream.range(0, 4).mapToObj(i -> startEndless(ada, "r" + i))
                .toList();
        awaitRunning(ada, 4);
        assertEquals(503, ada.post("sql", "SELECT 1").status());
        assertEquals("[[\"1\"]]", rows(root, "SELECT 1"));
        assertFalse(root.post("interrupt?run=r0", "").json().get("cancelled").asBoolean());
        for (int i = 0; i < runs.size(); i++) {
            assertTrue(ada.post("interrupt?run=r" + i, "").json().get("cancelled").asBoolean());
        }
        runs.forEach(run -> assertEquals("57014", state(run.join())));
        assertEquals("[[\"1\"]]", rows(ada, "SELECT 1"));
    }

    @Test
    void everyPageHasTheRightsOfItsUser() {
        long version = namespace.snapshotSubtree("default", inode("/secret"), "of secret").readVersion();
        for (String path : List.of("/shared", "/secret")) {
            namespace.apply(new Mutation.RemoveSubtree("default", inode(path), FileName.of("old")), null);
        }
        long session = namespace.createSession("default", "secret client", 3_600_000).id();
        namespace.apply(new Mutation.Open("default", inode("/secret/a"), session), null);
        namespace.setLock("default", FileLock.flock(inode("/secret/a"), session, 1, FileLock.Type.WRITE), 0);

        assertEquals(List.of("/shared"), texts(ada.get("browse").json().get("items"), "/path"));
        assertEquals(List.of("a"), texts(ada.get("browse?path=/shared").json().get("items"), "/name"));
        assertEquals("[]", ada.get("browse?path=/shared").json().get("snapshots").toString());
        for (String hidden : List.of("browse?path=/secret", "browse?path=/secret&at=" + version,
                "browse?path=/x&inode=" + inode("/secret"), "entry?path=/secret/a",
                "diff?path=/secret&since=" + version)) {
            assertEquals(200, root.get(hidden).status(), hidden);
            assertEquals(404, ada.get(hidden).status(), hidden);
        }
        assertEquals(List.of("/shared/old"), texts(ada.get("trash").json().get("items"), "/origin"));
        assertEquals(2, root.get("trash").json().get("items").size());
        assertEquals("[]", ada.get("sessions").json().get("sessions").toString());
        assertEquals("/secret/a", root.get("sessions").json().at("/sessions/0/locks/0/path").asText());
        assertEquals("[[\"/shared/a\"]]", rows(ada, "SELECT path FROM files WHERE type = 'FILE'"));
        assertEquals("42501", state(ada.post("sql?mode=write", "DELETE FROM files WHERE path = '/shared/a'")));
        assertEquals(401, new ConsoleRequests(server.httpAddress(), null).post("sql", "SELECT 1").status());
    }

    @Test
    void aUserWithAUidCannotReadWhatModesProtect() {
        root.write("""
                INSERT INTO files (path, type, mode) VALUES ('/private', 'DIRECTORY', 457);
                INSERT INTO files (path) VALUES ('/private/a');
                INSERT INTO files (path, mode) VALUES ('/unreadable', 384);
                CREATE USER bob PASSWORD 'p' UID 1000 GID 1000; GRANT SELECT ON MOUNT "default" TO bob""");
        ConsoleRequests bob = new ConsoleRequests(server.httpAddress(), "bob:p");
        assertTrue(texts(bob.get("browse").json().get("items"), "/name").contains("private"));
        assertEquals(403, bob.get("browse?path=/private").status());
        assertEquals(200, bob.get("browse?path=/private/a").status());
        namespace.apply(new Mutation.WriteContent("default", inode("/unreadable"),
                new ContentChange.Replace(Content.inline("hidden".getBytes(UTF_8)))), null);
        assertEquals("hidden", root.get("entry?path=/unreadable").json().at("/content/data/text").asText());
        JsonNode content = bob.get("entry?path=/unreadable").json().get("content");
        assertTrue(content.get("data").isNull() && content.get("problem").isTextual(), content::toString);
        assertEquals("[]", bob.get("trash").json().get("items").toString());
    }

    @Test
    void theDifferencesOfARenamedDirectoryArePagedAtOneVersion() {
        root.write("INSERT INTO files (path, type) VALUES ('/before', 'DIRECTORY')");
        long since = namespace.snapshotSubtree("default", inode("/before"), "empty").readVersion();
        root.write(
                "INSERT INTO entries (parent, name) SELECT INODE_OF('/before'), 'f' || n FROM generate_series(1, 501) n;"
                        + "UPDATE files SET path = '/after' WHERE path = '/before'");
        JsonNode first = root.get("diff?path=/after&since=" + since).json();
        assertEquals(500, first.get("changes").size());
        root.write("INSERT INTO files (path) VALUES ('/after/later')");
        JsonNode second = root.get("diff?path=/after&since=" + since + "&at=" + first.get("to").asText() + "&skip="
                + first.get("next").asText()).json();
        assertEquals(List.of("/after/f501"), texts(second.get("changes"), "/after/path"));
        assertTrue(second.get("next").isNull());
        assertEquals("/before", root.get("browse?path=/after&at=" + since + "&inode=" + inode("/after")).json()
                .at("/details/path").asText());
        for (String invalid : List.of("browse?at=-1", "browse?at=x", "browse?at=" + Long.MAX_VALUE, "browse?from=/",
                "browse?path=/%5Cz", "diff?skip=-1")) {
            assertEquals(400, root.get(invalid).status(), invalid);
        }
    }

    @Test
    void aReplacedDirectoryIsComparedByPath() {
        String create = "INSERT INTO files (path, size, mtime) VALUES ('/top/d/same', 1, TIMESTAMP '2020-01-01 00:00:00'),"
                + " ('/top/d/grown', %d, TIMESTAMP '2020-01-01 00:00:00')";
        root.write(create.formatted(1));
        long since = namespace.snapshotSubtree("default", inode("/top"), "first").readVersion();
        namespace.apply(new Mutation.RemoveSubtree("default", inode("/top"), FileName.of("d")), null);
        root.write(create.formatted(2));
        for (String path : List.of("/top", "/top/d")) {
            JsonNode changes = root.get("diff?path=" + path + "&since=" + since).json().get("changes");
            assertEquals(List.of("/top/d/grown"), texts(changes, "/after/path"));
            assertEquals(List.of("CHANGED"), texts(changes, "/kind"));
        }
    }

    @Test
    void anotherSiteCannotRunAStatement() {
        String post = "POST /console/api/sql?mode=write HTTP/1.1";
        String sql = "INSERT INTO files (path) VALUES ('/forged')";
        String host = "Host: " + server.httpAddress();
        assertEquals(403, root.send(post, sql, host, "Content-Type: text/plain").status());
        assertEquals(403, root.send(post, sql, host, "X-NoKV-Console: 1", "Sec-Fetch-Site: same-site").status());
        assertEquals(405, root.send(post.replace("POST", "OPTIONS"), "", host,
                "Access-Control-Request-Headers: x-nokv-console").status());
        assertEquals(405, root.send(post.replace("POST", "GET"), sql, host, "X-NoKV-Console: 1").status());
        assertEquals(404, root.get("entry?path=/forged").status());
    }

    @Test
    void aRestoreFromTheTrashNeedsTheConsolesHeaderALocalBrowserAndTheWritePrivilege() {
        root.write(
                "INSERT INTO nokv.mounts (mount) VALUES ('bin'); INSERT INTO files (mount, path) VALUES ('bin', '/d/a');"
                        + "CREATE USER reader PASSWORD 'p'; GRANT SELECT ON MOUNT bin TO reader");
        namespace.apply(new Mutation.RemoveSubtree("bin", LocalNamespace.ROOT_INODE, FileName.of("d")), null);
        String restore = "restore?mount=bin&name=" + root.get("trash?mount=bin").json().at("/items/0/name").asText();
        String post = "POST /console/api/" + restore + " HTTP/1.1";
        String host = "Host: " + server.httpAddress();
        assertEquals(405, root.get(restore).status());
        assertEquals(403, root.send(post, "", host).status());
        assertEquals(403, root.send(post, "", host, "X-NoKV-Console: 1", "Sec-Fetch-Site: cross-site").status());
        assertEquals(403, root.send(post, "", "Host: metrics", "X-NoKV-Console: 1").status());
        assertEquals(403, new ConsoleRequests(server.httpAddress(), "reader:p").post(restore, "").status());
        assertEquals(404, ada.post(restore, "").status());
        for (String invalid : List.of("restore?mount=bin", restore + "&to=relative", restore + "&to=/")) {
            assertEquals(400, root.post(invalid, "").status(), invalid);
        }
        assertEquals(404, root.get("entry?mount=bin&path=/d/a").status());
        assertEquals("/d", root.post(restore, "").json().get("path").asText());
        assertEquals(200, root.get("entry?mount=bin&path=/d/a").status());
        assertEquals(404, root.post(restore, "").status());
    }

    @Test
    void onlyASuperuserSeesTheBackups() {
        assertEquals("[]", root.get("backups").json().get("holds").toString());
        assertEquals(403, ada.get("backups").status());
    }

    @Test
    void byDefaultOnlyALocalBrowserGetsTheDataPages() {
        String host = "Host: " + server.httpAddress();
        root.write("INSERT INTO files (path) VALUES ('/empty')");
        Map<String, String> required = Map.of("content", "?path=/empty", "sizes", "?inodes=1");
        for (String name : DataPages.READS) {
            String get = "GET /console/api/" + name + required.getOrDefault(name, "") + " HTTP/1.1";
            assertEquals(200, root.send(get, "", "Host: localhost:1").status(), name);
            assertEquals(403, root.send(get, "", "Host: metrics").status(), name);
            assertEquals(403, root.send(get, "", host, "X-Forwarded-For: 192.0.2.1").status(), name);
            assertEquals(403, root.send(get.replace("1.1", "1.0"), "", host).status(), name);
        }
        assertEquals(403,
                root.send("POST /console/api/sql HTTP/1.1", "SELECT 1", "Host: metrics", "X-NoKV-Console: 1").status());
        assertEquals(200, root.send("GET /console/api/space HTTP/1.1", "", "Host: metrics").status());
        assertEquals(200, root.send("GET /console/api/coverage HTTP/1.1", "", "Host: metrics").status());
        assertEquals(403, root.send("GET /console/api/coverage?at=1 HTTP/1.1", "", "Host: metrics").status());
        namespace.sources().change("default", inode("/"), new SourceChange.Claim("s3://b/", "none", "host", 60_000));
        assertEquals(1, root.get("sources").json().get("sources").size());
        assertEquals(0,
                root.send("GET /console/api/sources HTTP/1.1", "", "Host: metrics").json().get("sources").size());
    }

    @Test
    void theConfigurationDisablesOrOpensTheDataPages() {
        assertThrows(ConfigException.class, () -> config("yes"));
        try (LocalServer off = LocalServer.start(directory.resolve("other"), config("off"))) {
            ConsoleRequests local = new ConsoleRequests(off.httpAddress(), null);
            assertEquals(403, local.get("browse").status());
            assertEquals(403, local.post("sql", "SELECT 1").status());
            assertEquals(403, local.post("restore?name=a", "").status());
            assertEquals(200, local.get("overview").status());
        }
        CompletableFuture<Response> running;
        try (LocalServer all = LocalServer.start(directory.resolve("other"), config("all"))) {
            ConsoleRequests anybody = new ConsoleRequests(all.httpAddress(), null);
            String get = "GET /console/api/browse HTTP/1.1";
            assertEquals(200, anybody.send(get, "", "Host: nokv", "X-Forwarded-For: 192.0.2.1").status());
            assertEquals(421, anybody.send(get, "", "Host: rebound.example").status());
            running = startEndless(anybody, "r");
            awaitRunning(anybody, 1);
        }
        // Closing the server ends a running statement.
        Await.until("the request to end", running::isDone);
    }
}
