package io.nokv.server.token;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.login.FailedLogins;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.TlsSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.server.tls.ClientTls;
import io.nokv.testing.CapturedLog;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens on every port of a server with TLS, on which no password exists. */
@Tag(Tier.SYSTEM)
class TokenPortsTest {
    private static final Path AUTHORITY = Certificates.file("ca.crt");
    private static final ClientTls TLS = ClientTls.of(null, AUTHORITY, new TlsSection(null, null, null, null));
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String FILES = "SELECT path FROM files WHERE type = 'FILE' ORDER BY path";

    @TempDir
    private static Path directory;
    private static TestIssuer issuer;
    private static LocalServer server;
    private static Path admin;
    /** A token of ada with the role readers, and the same one after its expiry. */
    private static String reader;
    private static String expired;

    @BeforeAll
    static void start() throws Exception {
        issuer = new TestIssuer();
        server = LocalServer.start(directory.resolve("data"),
                LocalServer.config().withTls(Certificates.of("server"))
                        .withTokens(issuer.publish(directory.resolve("keys"), true)));
        admin = file(issuer.token("operator", HOUR));
        reader = issuer.token("pod:ada", HOUR, "readers", "unknown");
        expired = issuer.token("pod:ada", Duration.ofSeconds(-1), "readers", "unknown");
        administer("INSERT INTO files (path) VALUES ('/shared/a'), ('/private/b'), ('/more/c')", "CREATE ROLE readers",
                "GRANT SELECT ON DIRECTORY '/shared' TO readers", "CREATE USER bob",
                "GRANT SELECT ON DIRECTORY '/private' TO bob");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Path file(String token) throws Exception {
        return Files.writeString(Files.createTempFile(directory, "token", ""), token + "\n");
    }

    private static Connection jdbc(Path token) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:nokv://" + server.jdbcAddress() + "/default?sslrootcert=" + AUTHORITY + "&tokenFile=" + token);
    }

    private static Connection postgres(String token) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + server.postgresAddress() + "/default?sslmode=verify-full&sslrootcert="
                        + AUTHORITY,
                "token", token);
    }

    private static void administer(String... statements) throws SQLException {
        try (Connection connection = jdbc(admin)) {
            for (String sql : statements) {
                run(connection, sql);
            }
        }
    }

    static String run(Connection connection, String sql) throws SQLException {
        StringJoiner values = new StringJoiner(" ");
        try (Statement statement = connection.createStatement()) {
            ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
            while (rows != null && rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values.toString();
    }

    private static String failure(Connection connection, String sql) {
        return assertThrows(SQLException.class, () -> run(connection, sql)).getSQLState();
    }

    @Test
    void theDriverSendsTheCurrentTokenWithEachRequest() throws Exception {
        Path token = file(reader);
        try (Connection ada = jdbc(token)) {
            assertEquals("ada", run(ada, "SELECT current_user"));
            Files.writeString(token, expired);
            assertEquals("28000", failure(ada, FILES));
            Files.writeString(token, issuer.token("pod:ada", HOUR, "unknown", "readers"));
            assertEquals("/shared/a", run(ada, FILES));
            Files.writeString(token, "");
            assertEquals("/shared/a", run(ada, FILES));
            Files.writeString(token, issuer.token("pod:ada", HOUR));
            assertEquals("08003", failure(ada, FILES));
        }
        assertEquals("28000", assertThrows(SQLException.class, () -> jdbc(file(expired))).getSQLState());
        assertEquals("08001", assertThrows(SQLException.class, () -> jdbc(file("a\r\nb: c"))).getSQLState());
        assertEquals("28000", assertThrows(SQLException.class, () -> DriverManager
                .getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?sslrootcert=" + AUTHORITY))
                .getSQLState());
    }

    @Test
    void rolesBelongToOneLogin() throws Exception {
        try (Connection with = postgres(issuer.token("pod:eve", HOUR, "readers", "late", "bob", "admin"))) {
            assertEquals("eve", run(with, "SELECT current_user"));
            assertEquals("/shared/a", run(with, FILES));
            assertEquals("t", run(with, "SELECT pg_has_role('readers', 'member')"));
            assertEquals("3D000",
                    assertThrows(SQLException.class, () -> postgres(issuer.token("pod:eve", HOUR))).getSQLState());
            assertEquals("42501", failure(with, "DELETE FROM files WHERE path = '/shared/a'"));
            assertEquals("42501", failure(with, "ALTER USER eve PASSWORD 'forever'"));
            administer("CREATE ROLE late", "CREATE ROLE nested", "GRANT nested TO late",
                    "GRANT SELECT ON DIRECTORY '/more' TO nested");
            assertEquals("/more/c /shared/a", run(with, FILES));
            administer("REVOKE nested FROM late");
            assertEquals("/shared/a", run(with, FILES));
            administer("DROP USER eve");
            assertEquals("28000", failure(with, FILES));
        }
        assertEquals("28P01", assertThrows(SQLException.class, () -> postgres(expired)).getSQLState());
    }

    @Test
    void theJavaClientAndTheCommandsReadTheFileAgain() throws Exception {
        Path token = file(expired);
        for (boolean pipelined : List.of(true, false)) {
            Files.writeString(token, expired);
            try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(server.grpcAddress(), 1)
                    .withCredentials(TLS.grpc()).withPipelined(pipelined).withTokenFile(token))) {
                assertEquals(Reason.NOT_AUTHENTICATED, assertThrows(NamespaceException.class, client::mounts).reason());
                Files.writeString(token, reader);
                assertEquals(1, client.mounts().size());
            }
        }
        String[] command = {"mount", "list", "--addr", server.grpcAddress(), "--sslrootcert", AUTHORITY.toString(),
                "--token-file", token.toString()};
        assertTrue(CapturedRun.of(command).expect(0).out().contains("default"));
        Files.writeString(token, expired);
        assertTrue(CapturedRun.of(command).expect(1).err().contains("xpired"));
        Files.delete(token);
        assertTrue(CapturedRun.of(command).err().contains("cannot read the token file"));
    }

    private static HttpResponse<String> get(HttpClient client, String path, String authorization) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create("https://" + server.httpAddress() + path))
                .header("Authorization", authorization).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void theConsoleTakesABearerHeaderOrThePasswordOfTheUserToken() throws Exception {
        try (HttpClient client = HttpClient.newBuilder().sslContext(TLS.http()).build()) {
            for (String header : List.of("Bearer " + reader,
                    "Basic " + Base64.getEncoder().encodeToString(("token:" + reader).getBytes(UTF_8)))) {
                assertEquals(List.of("ada"),
                        get(client, "/console/api/overview", header).headers().allValues("X-NoKV-User"));
                assertEquals(403, get(client, "/debug/vars?names=true", header).statusCode());
            }
            assertEquals(401, get(client, "/console/api/overview", "Bearer " + expired).statusCode());
            assertEquals(200,
                    get(client, "/debug/vars?names=true", "Bearer " + Files.readString(admin).strip()).statusCode());
        }
    }

    @Test
    void everyPortLogsFailedLoginsWithoutTheirSecrets() throws Exception {
        try (CapturedLog log = new CapturedLog(FailedLogins.LOGGER);
                HttpClient http = HttpClient.newBuilder().sslContext(TLS.http()).build()) {
            NamespaceClientOptions grpc = NamespaceClientOptions.of(server.grpcAddress(), 1)
                    .withCredentials(TLS.grpc());
            for (NamespaceClientOptions options : List.of(grpc.withLogin("bob", "guessed"),
                    grpc.withTokenFile(file(expired)))) {
                try (NamespaceClient client = NamespaceClient.connect(options)) {
                    assertThrows(NamespaceException.class, client::mounts);
                }
            }
            for (String url : List.of("jdbc:nokv://" + server.jdbcAddress() + "/default?",
                    "jdbc:postgresql://" + server.postgresAddress() + "/default?sslmode=verify-full&")) {
                assertThrows(SQLException.class,
                        () -> DriverManager.getConnection(url + "sslrootcert=" + AUTHORITY, "bob", "guessed"));
            }
            assertThrows(SQLException.class, () -> jdbc(file(expired)));
            assertThrows(SQLException.class, () -> postgres(expired));
            get(http, "/debug/vars?names=true",
                    "Basic " + Base64.getEncoder().encodeToString("bob:guessed".getBytes(UTF_8)));
            get(http, "/console/api/overview", "Bearer " + expired);
            get(http, "/console/api/overview",
                    "Basic " + Base64.getEncoder().encodeToString("guessed".getBytes(UTF_8)));
            postgres(reader).close();

            String all = String.join("\n", log.messages());
            for (String port : List.of("gRPC", "JDBC", "PostgreSQL", "HTTP")) {
                String start = "failed " + port + " login from 127.0.0.1 as ";
                assertTrue(log.has(start + "\"bob\": password authentication failed"), all);
                assertTrue(log.has(start + "\"token of pod:ada\": the token was rejected"), all);
            }
            assertFalse(all.contains("guessed") || all.contains(expired.substring(expired.lastIndexOf('.'))), all);
            assertEquals(2, all.lines().filter(line -> line.startsWith("failed PostgreSQL")).count(), all);
        }
    }

    /** The wildcard address is not a loopback address. The clients fail before they connect. */
    @Test
    void clientsSendNoTokenUnencrypted() {
        String grpc = server.grpcAddress().replace("127.0.0.1", "0.0.0.0");
        assertTrue(assertThrows(NamespaceException.class,
                () -> NamespaceClient.connect(NamespaceClientOptions.of(grpc, 1).withTokenFile(admin))).toString()
                .contains("without TLS"));
        assertTrue(assertThrows(SQLException.class, () -> DriverManager.getConnection(
                "jdbc:nokv://" + server.jdbcAddress().replace("127.0.0.1", "0.0.0.0") + "?tokenFile=" + admin))
                .toString().contains("cannot send a token without TLS"));
    }

    @Test
    @Tag(Tier.SLOW)
    void pythonReadsTheFileAgainAndKeepsTheTokenOutOfPickles() throws Exception {
        Programs.Ended ended = Programs.run(Map.of("PYTHONPATH", "clients/python/src"),
                Programs.python("grpc, google.protobuf"), "-c", """
                        import nokv, pathlib, pickle, sys
                        address, ca_file, token_file, renewed = sys.argv[1:]
                        client = nokv.Client(address, ca_file=ca_file, token_file=token_file)
                        try:
                            client.stat("/shared/a")
                        except nokv.NokvError as e:
                            print(e.reason)
                        token = pathlib.Path(renewed).read_bytes()
                        pathlib.Path(token_file).write_bytes(token)
                        print(client.stat("/shared/a").size, token.strip() in pickle.dumps(client))
                        print(pickle.loads(pickle.dumps(client)).stat("/shared/a").size)
                        try:
                            nokv.Client(address.replace("127.0.0.1", "0.0.0.0"), token_file=token_file)
                        except ValueError as e:
                            print("without TLS" in str(e))
                        """, server.grpcAddress(), AUTHORITY.toString(), file(expired).toString(),
                file(reader).toString());
        assertEquals(new Programs.Ended(0, "NOT_AUTHENTICATED\n0 False\n0\nTrue\n"), ended);
    }
}
