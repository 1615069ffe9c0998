package io.nokv.server.clients;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The server that the client tests share. The user ada may change the mount default and create tables in it, and bob may read it. The directory /data has the files a, b
 * and c, and /out is empty before each test.
 */
final class ClientServer implements BeforeEachCallback {
    static final String PASSWORD = "secret";
    static final String ENDLESS = "SELECT count(*) FROM generate_series(1, 1000000000000000)";
    static final String WRITTEN = "SELECT name FROM entries WHERE parent = INODE_OF('/out') ORDER BY name";

    private final NokvConfig config;
    private LocalServer server;

    ClientServer() {
        this(LocalServer.config());
    }

    private ClientServer(NokvConfig config) {
        this.config = config;
    }

    /** Returns a second server, which accepts only TLS. */
    static ClientServer withTls() {
        return new ClientServer(LocalServer.config().withTls(Certificates.of("server")));
    }

    @Override
    public void beforeEach(ExtensionContext context) throws SQLException {
        server = LocalServer.shared(context, ClientServer.class, config, this::setUp);
        try (Connection ada = connect("ada")) {
            execute(ada, "DELETE FROM entries WHERE parent = INODE_OF('/out')");
        }
    }

    private void setUp(LocalServer started) {
        server = started;
        try {
            try (Connection first = connect("root")) {
                execute(first, "CREATE USER root SUPERUSER PASSWORD 'secret'");
            }
            try (Connection root = connect("root")) {
                execute(root, "CREATE USER ada PASSWORD 'secret'", "GRANT ALL ON MOUNT \"default\" TO ada",
                        "GRANT CREATE ON MOUNT \"default\" TO ada",
                        "CREATE USER bob PASSWORD 'secret'", "GRANT SELECT ON MOUNT \"default\" TO bob",
                        "INSERT INTO nokv.mounts (mount) VALUES ('other')",
                        "CREATE INDEX by_label ON xattrs (value) WHERE name = 'user.label'", """
                                INSERT INTO entries (parent, name, type)
                                VALUES (INODE_OF('/'), 'data', 'DIRECTORY'), (INODE_OF('/'), 'out', 'DIRECTORY')""", """
                                INSERT INTO entries (parent, name, size, mode, mtime) VALUES
                                (INODE_OF('/data'), 'a', 1, 420, '2026-01-01 00:00:00+00'),
                                (INODE_OF('/data'), 'b', 20, 384, '2026-02-02 12:30:00+00'),
                                (INODE_OF('/data'), 'c', 300, 420, '2026-03-03 23:59:59.5+00')""");
            }
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    String port() {
        return server.postgresAddress().substring(server.postgresAddress().lastIndexOf(':') + 1);
    }

    /** Returns the variables with which libpq and its relatives connect as ada. */
    Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>(Map.of("PGHOST", "127.0.0.1", "PGPORT", port(), "PGUSER", "ada",
                "PGPASSWORD", PASSWORD, "PGDATABASE", "default", "TZ", "UTC"));
        if (config.tls().isOn()) {
            variables.putAll(Map.of("PGSSLMODE", "require", "PGSSL", "require", "NODE_EXTRA_CA_CERTS",
                    Certificates.file("ca.crt").toString()));
        }
        return variables;
    }

    /** Returns the URL for pgJDBC. Its timeouts are off, because the machine may be overloaded. */
    String url() {
        return "jdbc:postgresql://" + server.postgresAddress() + "/default?connectTimeout=0&sslResponseTimeout=600000";
    }

    Connection connect(String user) throws SQLException {
        return DriverManager.getConnection(url(), user, PASSWORD);
    }

    Connection connect(String user, String mount) throws SQLException {
        return DriverManager.getConnection(url().replace("/default", "/" + mount), user, PASSWORD);
    }

    /** Connects with NoKV's own driver. */
    Connection connectNatively(String user) throws SQLException {
        return connectNatively(user, "");
    }

    Connection connectNatively(String user, String properties) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default" + properties, user,
                PASSWORD);
    }

    /** Runs the {@code nokv} command as root. */
    void command(String... arguments) throws IOException {
        Path password = Files.writeString(Files.createTempFile("nokv", "password"), PASSWORD);
        try {
            CapturedRun
                    .of(Stream.concat(Stream.of(arguments), Stream.of("--addr", server.grpcAddress(), "--user", "root",
                            "--password-file", password.toString())).toArray(String[]::new))
                    .expect(0);
        } finally {
            Files.delete(password);
        }
    }

    static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the rows of a query, with a bar between the values. */
    static List<String> rows(Connection connection, String query, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return columns(statement.executeQuery());
        }
    }

    /** Returns the named columns of all rows, or all columns if none is named, and closes the result. */
    static List<String> columns(ResultSet result, String... names) throws SQLException {
        try (result) {
            List<String> rows = new ArrayList<>();
            while (result.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 0; i < (names.length > 0 ? names.length : result.getMetaData().getColumnCount()); i++) {
                    values.add(names.length > 0 ? result.getString(names[i]) : result.getString(i + 1));
                }
                rows.add(String.join("|", values));
            }
            return rows;
        }
    }
}
