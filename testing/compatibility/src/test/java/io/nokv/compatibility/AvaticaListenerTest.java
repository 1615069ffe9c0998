package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.base.login.FailedLogins;
import io.nokv.server.avatica.AvaticaAddOn;
import io.nokv.server.config.AvaticaSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.CapturedLog;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.calcite.avatica.AvaticaConnection;
import org.apache.calcite.avatica.AvaticaSqlException;
import org.apache.calcite.avatica.remote.Service;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stock Avatica driver against the listener of the Avatica add-on. */
@Tag(Tier.SYSTEM)
class AvaticaListenerTest {
    private static final Path TLS = SourceTree.resolve("testing/integration/src/test/resources/tls");
    /** A command of the tutorial with its output. */
    private static final Pattern STEP = Pattern.compile("```sh\n([^`]*)\n```\n\n```text\n([^`]*)```");
    private static final Pattern SQL = Pattern.compile(" -[ec] \"(.*)\"");
    private static final String FILES = "SELECT path FROM files WHERE type = 'FILE' ORDER BY path";

    @TempDir
    private Path directory;

    @BeforeEach
    void writeFiles() throws Exception {
        Files.writeString(directory.resolve("passwords"), "root: secret,nokv\nada: secret,nokv\nnobody: secret,nokv\n");
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(TLS.resolve("ca.crt"));
                OutputStream out = Files.newOutputStream(directory.resolve("trust.p12"))) {
            trusted.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            trusted.store(out, "changeit".toCharArray());
        }
    }

    private NokvConfig config(int port, String authentication, boolean needsCertificate) {
        return LocalServer.config()
                .withTls(new TlsSection(TLS.resolve("server.crt").toString(), TLS.resolve("server.key").toString(),
                        TLS.resolve("ca.crt").toString(), needsCertificate))
                .withAvatica(new AvaticaSection(port, authentication, directory.resolve("passwords").toString()));
    }

    private LocalServer start(NokvConfig config) {
        LocalServer server = LocalServer.start(directory.resolve("data"), config);
        server.database().namespace().users().create("root", null, true);
        return server;
    }

    private String url(LocalServer server, String authentication, String serialization) {
        return "jdbc:avatica:remote:url=https://" + server.avaticaAddress() + ";serialization=" + serialization
                + ";truststore=" + directory.resolve("trust.p12") + ";truststore_password=changeit;authentication="
                + authentication;
    }

    private static Connection connect(String url, String user, String password) throws SQLException {
        return DriverManager.getConnection(url + ";avatica_user=" + user + ";avatica_password=" + password);
    }

    /** Returns the rows, with a space between the values, or the update count as the shell prints it. */
    private static List<String> run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return new ArrayList<>(List.of(statement.getUpdateCount() + " row affected"));
            }
            List<String> lines = new ArrayList<>();
            ResultSet rows = statement.getResultSet();
            while (rows.next()) {
                List<String> values = new ArrayList<>();
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    values.add(Objects.requireNonNullElse(rows.getString(column), ""));
                }
                lines.add(withoutLayout(String.join(" ", values)));
            }
            return lines;
        }
    }

    private static String withoutLayout(String line) {
        return line.replaceAll("[| ]+", " ").strip();
    }

    /** Runs each statement of the tutorial and compares its output. The other commands are replaced by their SQL. */
    private static void runTutorial(Connection connection) throws Exception {
        int compared = 0;
        for (Matcher step = STEP.matcher(Files.readString(SourceTree.resolve("docs/getting-started.md"))); step
                .find();) {
            Matcher sql = SQL.matcher(step.group(1));
            if (sql.find()) {
                List<String> shown = step.group(2).lines().filter(line -> !line.matches("[-+]+|\\(\\d+ rows\\)"))
                        .map(AvaticaListenerTest::withoutLayout).toList();
                assertEquals(shown.size() == 1 ? shown : shown.subList(1, shown.size()), run(connection, sql.group(1)));
                compared++;
            } else if (!step.group(1).matches("./nokv (version|init|server|pull .*)")) {
                for (String statement : equivalent(step.group(1)).split(";", -1)) {
                    run(connection, statement);
                }
            }
        }
        assertTrue(compared >= 7, compared + " statements");
    }

    private static String equivalent(String command) {
        return switch (command) {
            case "./nokv import demo --path /demo" -> """
                    INSERT INTO files (path, size) VALUES ('/demo/images/cats/1.jpg', 204800),
                      ('/demo/images/cats/2.jpg', 204800), ('/demo/images/cats/3.jpg', 204800),
                      ('/demo/images/dogs/1.jpg', 307200), ('/demo/images/dogs/2.jpg', 307200),
                      ('/demo/models/resnet.pt', 52428800)""";
            case "./nokv snapshot create /demo --label v1 --fixed" ->
                "SELECT * FROM SNAPSHOT_SUBTREE('/demo', label => 'v1', fixed => true)";

            case "./nokv rm -r /demo/images/dogs" -> "DELETE FROM files WHERE path LIKE '/demo/images/dogs%'";
            // DELETE does not use the trash.
            case "./nokv snapshot restore /demo v1" ->
                "SELECT * FROM RESTORE_SUBTREE('/demo', 'v1', missing_files => 'recreate')";
            case "./nokv track demo/images /datasets/pets --label first -m \"Cats and dogs\"" -> """
                    INSERT INTO files (path, type) VALUES ('/datasets/pets', 'DIRECTORY');
                    SELECT * FROM SNAPSHOT_SUBTREE('/datasets/pets', label => 'first', fixed => true)""";
            default -> throw new AssertionError("the tutorial has a new command: " + command);
        };
    }

    private static void assertStatus(int status, String url, String user, String password) {
        try (CapturedLog log = new CapturedLog(FailedLogins.LOGGER)) {
            Exception failure = assertThrows(Exception.class, () -> connect(url, user, password).close());
            assertTrue(failure.toString().contains("HTTP/" + status), failure.toString());
            Await.until("the failure is logged",
                    () -> log.has("failed Avatica login from 127.0.0.1 as \"" + user + "\""));
        }
    }

    @ParameterizedTest
    @CsvSource({"basic, BASIC, json", "digest, DIGEST, protobuf"})
    void theStockDriverRunsTheTutorialOverTls(String configured, String authentication, String serialization)
            throws Exception {
        try (LocalServer server = start(config(0, configured, false))) {
            String url = url(server, authentication, serialization);
            try (Connection root = connect(url, "root", "secret")) {
                runTutorial(root);
                run(root, "CREATE USER ada");
                run(root, "GRANT SELECT ON DIRECTORY '/demo/models' TO ada");
            }
            try (Connection ada = connect(url, "ada", "secret")) {
                assertEquals(List.of("ada"), run(ada, "SELECT current_user"));
                assertEquals(List.of("/demo/models/resnet.pt"), run(ada, FILES));
                AvaticaSqlException denied = assertThrows(AvaticaSqlException.class,
                        () -> run(ada, "DELETE FROM files WHERE path = '/demo/models/resnet.pt'"));
                assertEquals("42501", denied.getSQLState());
                assertFalse(denied.getStackTraces().toString().contains("io.nokv"), "the error has a stack trace");
                assertEquals("54000", assertThrows(SQLException.class,
                        () -> run(ada, "SELECT '" + "x".repeat(5 << 20) + "'")).getSQLState());
            }
            assertStatus(401, url, "ada", "wrong");
            assertStatus(403, url, "nobody", "secret");
        }
    }

    @Test
    void aRequiredClientCertificateIsRequiredHereToo() {
        try (LocalServer server = start(config(0, "basic", true))) {
            String url = url(server, "BASIC", "protobuf");
            assertThrows(RuntimeException.class, () -> connect(url, "root", "secret").close());
        }
    }

    @Test
    void aListenerThatCannotRunStopsTheStart() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertTrue(assertThrows(NokvException.class, () -> start(config(taken.getLocalPort(), "basic", false)))
                    .toString().contains("the Avatica listener cannot listen"));
        }
        NokvConfig exposed = config(0, "basic", false).withTls(null).withInsecure(true).withPorts("0.0.0.0", 0, 0, 0);
        assertTrue(assertThrows(NokvException.class, () -> AvaticaAddOn.check(exposed)).toString()
                .contains("unencrypted"));
        Files.delete(directory.resolve("passwords"));
        assertTrue(assertThrows(NokvException.class, () -> start(config(0, "basic", false))).toString()
                .contains("avatica.passwordFile"));
    }

    @Test
    void aTransactionThatTheServerHasNoRecordOfFails() throws SQLException {
        try (LocalServer server = start(config(0, "basic", false));
                Connection connection = connect(url(server, "BASIC", "protobuf") + ";transparent_reconnection=true",
                        "root", "secret")) {
            run(connection, "BEGIN");
            // Without the session and its marker file, the server is in the state of a standby that has taken over.
            AvaticaConnection client = connection.unwrap(AvaticaConnection.class);
            client.getService().apply(new Service.CloseConnectionRequest(client.id));
            assertEquals("08006", assertThrows(SQLException.class,
                    () -> run(connection, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'a')"))
                    .getSQLState());
            run(connection, "ROLLBACK");
            assertEquals(List.of(), run(connection, FILES));
        }
    }
}
