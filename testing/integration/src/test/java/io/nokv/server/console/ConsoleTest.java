package io.nokv.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.server.tls.ClientTls;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console answers, and to whom. */
@Tag(Tier.SYSTEM)
class ConsoleTest {
    /** All names with all names, many times over. */
    static final String ENDLESS = "SELECT count(*) FROM "
            + IntStream.range(0, 40).mapToObj(i -> "entries e" + i).collect(Collectors.joining(", "))
            + " WHERE " + IntStream.range(0, 40).mapToObj(i -> "e" + i + ".size").collect(Collectors.joining(" + "))
            + " = 1";

    @TempDir
    private Path directory;

    private LocalServer server;
    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeEach
    void start() throws SQLException {
        server = LocalServer.start(directory.resolve("data"));
        for (String path : List.of("/a", "/a/deep", "/a/deep/er", "/b", "/c\\x01\\xff")) {
            int slash = path.lastIndexOf('/');
            sql("", "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('"
                    + (slash == 0 ? "/" : path.substring(0, slash))
                    + "'), '" + path.substring(slash + 1) + "', 'DIRECTORY')");
            sql("", "INSERT INTO entries (parent, name, size) VALUES (INODE_OF('" + path + "'), 'file', 100)");
        }
        sql("", "INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/'), 'file', 7)");
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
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

    private void makeUsers() throws SQLException {
        sql("", "CREATE USER root SUPERUSER PASSWORD 'p'");
        sql("user=root&password=p", "CREATE USER ada PASSWORD 'p'", "GRANT SELECT ON DIRECTORY '/a/deep' TO ada",
                "CREATE USER eve PASSWORD 'p'");
    }

    /** @param headers names and values in turn */
    private HttpResponse<String> ask(String user, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + path));
        if (user != null) {
            request.header("Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private JsonNode json(String user, String path) throws Exception {
        HttpResponse<String> response = ask(user, path);
        assertEquals(200, response.statusCode(), response.body());
        return new ObjectMapper().readTree(response.body());
    }

    private static String in(String path) {
        return "/console/api/space?path=" + URLEncoder.encode(path, StandardCharsets.UTF_8);
    }

    /** Name, files, directories and bytes of each part. */
    private static List<String> parts(JsonNode page) {
        return page.get("parts").valueStream().map(part -> part.get("name").asText() + " " + part.get("files") + " "
                + part.get("directories") + " " + part.get("bytes")).toList();
    }

    @Test
    void thePageIsThereWithWhatItLoadsAndLoadsNothingElse() throws Exception {
        HttpResponse<String> front = ask(null, "/");
        assertEquals(302, front.statusCode());
        assertEquals("console/", front.headers().firstValue("Location").orElse(""));
        HttpResponse<String> page = ask(null, "/console/");
        assertEquals(200, page.statusCode());
        String policy = page.headers().firstValue("Content-Security-Policy").orElse("");
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
        assertFalse(policy.contains("unsafe"), policy);
        for (String file : List.of("console.js", "console.css", "icon.svg")) {
            assertTrue(page.body().contains('"' + file + '"'), page.body());
            assertEquals(200, ask(null, "/console/" + file).statusCode());
        }
        assertEquals(404, ask(null, "/console/Console.class").statusCode());
        assertEquals(404, ask(null, "/console/../healthz").statusCode());
        assertEquals(404, ask(null, "/console/api/nothing").statusCode());
    }

    @Test
    void directoriesAreSummedWithEverythingBelow() throws Exception {
        JsonNode root = json(null, "/console/api/space");
        assertEquals(List.of("a 3 3 300", "b 1 1 100", "c\u0001\\xff 1 1 100"), parts(root));
        assertEquals("{\"files\":1,\"bytes\":7,\"total\":507,\"total_files\":6}", root.get("own").toString());
        assertTrue(root.get("next").isNull());
        JsonNode a = json(null, in("/a"));
        assertEquals(List.of("deep 2 2 200"), parts(a));
        assertEquals(List.of("/", "a"), a.get("way").valueStream().map(step -> step.get("name").asText()).toList());
        assertEquals(List.of("b 1 1 100"), parts(json(null, "/console/api/space?next=b")).subList(0, 1));
        assertEquals(1, json(null, in("/c\\x01\\xff")).at("/own/files").asInt());
        assertEquals(404, ask(null, in("/a/file")).statusCode());
        assertEquals(404, ask(null, in("/none")).statusCode());
        assertEquals(400, ask(null, in("/\\z")).statusCode());
        assertEquals("400", statusFor("/console/api/space?path=%zz", "localhost"));
    }

    @Test
    void theLargestFilesHaveNames() throws Exception {
        sql("", "INSERT INTO entries (parent, name, size) SELECT INODE_OF('/b'), 'f' || n, n FROM generate_series(1, 2100) n");
        JsonNode b = json(null, "/console/api/files?path=/b");
        assertEquals(50, b.get("files").size());
        assertEquals("{\"name\":\"f2100\",\"bytes\":2100}", b.at("/files/0").toString());
        assertTrue(b.get("next").isNull());
        JsonNode rest = json(null, "/console/api/files?path=/b&next=f99");
        assertEquals(List.of("f999", "f998"), rest.get("files").valueStream().map(file -> file.get("name").asText())
                .limit(2).toList());
        assertEquals(404, ask(null, "/console/api/files?path=/none").statusCode());
    }

    @Test
    void whatWasRemovedStillFillsTheSpace() throws Exception {
        server.database().namespace().apply(
                new Mutation.RemoveSubtree("default", Namespace.ROOT_INODE, FileName.of("a")), null);
        List<String> parts = parts(json(null, "/console/api/space"));
        assertEquals(".trash 3 5 300", parts.getFirst());
        assertEquals(3, parts.size());
        JsonNode trash = json(null, in("/.trash"));
        assertEquals(1, trash.get("parts").size());
        assertEquals(List.of("a 3 3 300"), parts(json(null, in("/.trash/" + trash.at("/parts/0/name").asText()))));
    }

    /** Hard links count once in a sum, so what is right in a directory is what is left. */
    @Test
    void hardLinks() throws Exception {
        sql("", "INSERT INTO dentries (parent, name, inode) VALUES (INODE_OF('/b'), 'link', INODE_OF('/a/file'))");
        JsonNode root = json(null, "/console/api/space");
        assertEquals("a 3 3 300", parts(root).getFirst());
        JsonNode b = json(null, in("/b"));
        assertEquals("{\"files\":2,\"bytes\":-1,\"total\":200,\"total_files\":2}", b.get("own").toString());
    }

    @Test
    void everyUserSeesHisPart() throws Exception {
        makeUsers();
        Map<String, Integer> answers = new TreeMap<>();
        for (String path : List.of("/console/", "/console/console.js", "/console/api/overview", "/console/api/space")) {
            for (String user : new String[]{null, "ada:wrong", "nobody:p", "ada:p"}) {
                answers.merge(user + " " + ask(user, path).statusCode(), 1, Integer::sum);
            }
        }
        assertEquals(Map.of("null 401", 4, "ada:wrong 401", 4, "nobody:p 401", 4, "ada:p 200", 4), answers);

        JsonNode start = json("ada:p", "/console/api/space");
        assertEquals(List.of("/a/deep 2 2 200"), parts(start));
        assertTrue(start.get("own").isNull());
        JsonNode deep = json("ada:p", in("/a/deep"));
        assertEquals(List.of("er 1 1 100"), parts(deep));
        assertEquals("{\"files\":1,\"bytes\":100,\"total\":200,\"total_files\":2}", deep.get("own").toString());
        assertEquals(List.of(false, false, true),
                deep.get("way").valueStream().map(step -> step.get("seen").asBoolean()).toList());
        HttpResponse<String> hidden = ask("ada:p", in("/b"));
        HttpResponse<String> absent = ask("ada:p", in("/x"));
        assertEquals(404, hidden.statusCode());
        assertEquals(absent.body().replace("/x", "/b"), hidden.body());

        assertEquals("[]", json("eve:p", "/console/api/space").get("mounts").toString());
        assertEquals(404, ask("eve:p", "/console/api/space?mount=default").statusCode());
        JsonNode overview = json("ada:p", "/console/api/overview");
        assertTrue(overview.get("findings").isNull());
        assertTrue(overview.at("/mounts/0/quota").isNull());
        assertEquals("[]", json("eve:p", "/console/api/overview").get("mounts").toString());
        assertEquals(507, json("root:p", "/console/api/overview").at("/mounts/0/quota/used_bytes").asInt());
        assertTrue(json("root:p", "/console/api/overview").get("findings").isArray());
    }

    @Test
    void pagesOfOtherSitesGetNothing() throws Exception {
        assertEquals(403, ask(null, "/console/api/overview", "Sec-Fetch-Site", "cross-site").statusCode());
        assertEquals(200, ask(null, "/console/api/overview", "Sec-Fetch-Site", "same-origin").statusCode());
        String port = server.httpAddress().substring(server.httpAddress().indexOf(':'));
        for (String path : List.of("/console/", "/console/api/space", "/debug/vars?names=true")) {
            assertEquals("421", statusFor(path, "rebound.example" + port));
            assertEquals("421", statusFor(path, "127.0.0.1.rebound.example"));
            assertEquals("200", statusFor(path, "nokv" + port));
            assertEquals("200", statusFor(path, "127.0.0.1" + port));
            assertEquals("200", statusFor(path, "localhost"));
            assertEquals("200", statusFor(path, "[::1]" + port));
        }
        assertEquals("200", statusFor("/metrics", "nokv.example"));
        makeUsers();
        assertEquals("401", statusFor("/console/", "nokv.example"));
    }

    private String statusFor(String path, String host) throws IOException {
        String[] address = server.httpAddress().split(":");
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(" ")[1];
        }
    }

    /** The status for a client that shows this certificate, or none. */
    private static int statusWith(LocalServer encrypted, String certificate) throws Exception {
        TlsSection shown = certificate == null
                ? new TlsSection(null, null, null, null)
                : Certificates.withAuthority(certificate, false);
        try (HttpClient https = HttpClient.newBuilder()
                .sslContext(ClientTls.of(ClientTls.Mode.VERIFY_FULL, Certificates.file("ca.crt"), shown).http())
                .build()) {
            return https.send(
                    HttpRequest.newBuilder(URI.create("https://" + encrypted.httpAddress() + "/console/")).build(),
                    BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    void certificatesOpenAsPasswordsDo() throws Exception {
        NokvConfig config = LocalServer.config();
        try (LocalServer wants = LocalServer.start(directory.resolve("tls"),
                config.withTls(Certificates.withAuthority("server", true)))) {
            assertEquals(403, statusWith(wants, null));
            assertEquals(403, statusWith(wants, "stranger"));
            assertEquals(200, statusWith(wants, "client"));
            wants.database().namespace().users().create("root", null, true);
            assertEquals(401, statusWith(wants, "client"));
            wants.database().namespace().users().create("alice", null, false);
            assertEquals(200, statusWith(wants, "client"));
        }
    }

    /** The statements of one kind, as "USER SQL". */
    private List<String> statements(String viewer, String kind) throws Exception {
        return json(viewer, "/console/api/statements").get(kind).valueStream()
                .map(one -> one.get("user").asText() + " " + one.get("sql").asText()).toList();
    }

    private int cancel(String viewer, long id, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create("http://" + server.httpAddress() + "/console/api/cancel?id=" + id))
                .POST(HttpRequest.BodyPublishers.noBody())
                .header("Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(viewer.getBytes(StandardCharsets.UTF_8)));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString()).statusCode();
    }

    @Test
    void statementsAreSeenAndCancelledByThoseWhoRunThemAndByAdministrators() throws Exception {
        makeUsers();
        CompletableFuture<String> state = CompletableFuture.supplyAsync(() -> {
            try {
                sql("user=ada&password=p", ENDLESS);
                return "ended";
            } catch (SQLException e) {
                return e.getSQLState();
            }
        }, work -> Thread.ofPlatform().daemon().start(work));
        while (statements("ada:p", "running").isEmpty()) {
            assertFalse(state.isDone(), () -> "it ended at once: " + state.join());
        }
        assertEquals(List.of("ada " + ENDLESS), statements("ada:p", "running"));
        assertEquals(List.of("ada " + ENDLESS), statements("root:p", "running"));
        assertEquals(List.of(), statements("eve:p", "running"));
        JsonNode one = json("root:p", "/console/api/statements").at("/running/0");
        long id = one.get("id").asLong();
        assertTrue(json("ada:p", "/console/api/plan?id=" + id).toString().contains("Join"));
        assertEquals(404, ask("eve:p", "/console/api/plan?id=" + id).statusCode());

        assertEquals(403, cancel("root:p", id));
        assertEquals(403, cancel("root:p", id, "X-NoKV-Console", "1", "Sec-Fetch-Site", "same-site"));
        assertEquals(404, cancel("eve:p", id, "X-NoKV-Console", "1"));
        assertEquals(405, ask("root:p", "/console/api/cancel?id=" + id, "X-NoKV-Console", "1").statusCode());
        assertFalse(state.isDone());
        assertEquals(200, cancel("ada:p", id, "X-NoKV-Console", "1"));
        assertEquals("57014", state.join());
        assertEquals(List.of(), statements("root:p", "running"));
        assertEquals(404, cancel("ada:p", id, "X-NoKV-Console", "1"));
    }

    @Test
    void hotDirectoriesAndSnapshotsAreThoseThatTheUserSees() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        for (String path : List.of("/a/deep", "/b")) {
            long directory = namespace.lookupPath("default", path.getBytes(StandardCharsets.UTF_8), true, 0).inode();
            namespace.snapshotSubtree("default", directory, "of " + path);
            for (int i = 0; i < 5_000; i++) {
                namespace.lookup("default", directory, FileName.of("file"), 0);
            }
        }
        makeUsers();
        Map<String, List<String>> seen = new TreeMap<>();
        for (String user : List.of("root", "ada", "eve")) {
            seen.put(user + " hot", json(user + ":p", "/console/api/hot").get("directories").valueStream()
                    .map(one -> one.get("path").asText()).filter(List.of("/a/deep", "/b")::contains).sorted().toList());
            JsonNode past = json(user + ":p", "/console/api/past");
            seen.put(user + " past",
                    past.get("snapshots").valueStream().map(one -> one.get("label").asText()).sorted().toList());
            assertEquals(user.equals("root"), past.get("readers").isArray());
        }
        assertEquals(Map.of("root hot", List.of("/a/deep", "/b"), "root past", List.of("of /a/deep", "of /b"),
                "ada hot",
                List.of("/a/deep"), "ada past", List.of("of /a/deep"), "eve hot", List.of(), "eve past", List.of()),
                seen);
    }
}
