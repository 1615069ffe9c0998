package io.nokv.compatibility;

import io.nokv.server.testing.LocalServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The server of all tests, on free ports of loopback. Each class finds the directory {@code /data} with the files of
 * {@link #FILES} and nothing else.
 */
final class RunningServer implements BeforeAllCallback {
    static final String FILES = "INSERT INTO entries (parent, name, size, mode, mtime) VALUES "
            + "(INODE_OF('/data'), 'a', 1, 420, TIMESTAMP '2026-01-01 00:00:00'), "
            + "(INODE_OF('/data'), 'b', 20, 384, TIMESTAMP '2026-02-02 12:30:00'), "
            + "(INODE_OF('/data'), 'c', 300, 420, TIMESTAMP '2026-03-03 23:59:59.5')";

    private LocalServer server;

    @Override
    public void beforeAll(ExtensionContext context) throws SQLException {
        server = LocalServer.shared(context, RunningServer.class, LocalServer.config(), _ -> {});
        try (Connection c = connect()) {
            change(c, "DELETE FROM entries WHERE parent = INODE_OF('/data')");
            change(c, "DELETE FROM entries WHERE parent = INODE_OF('/')");
            change(c, "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'data', 'DIRECTORY')");
            change(c, FILES);
        }
    }

    /** Of our driver. Times are read and written in UTC. */
    String url() {
        return "jdbc:nokv://" + server.jdbcAddress() + "/default?timeZone=UTC";
    }

    /** Of the stock Avatica driver. */
    String avaticaUrl(String serialization) {
        return "jdbc:avatica:remote:url=http://" + server.jdbcAddress() + ";serialization=" + serialization
                + ";timeZone=UTC";
    }

    /** "host:port" of the namespace service. */
    String grpcAddress() {
        return server.grpcAddress();
    }

    /** "host:port" for clients of PostgreSQL. */
    String postgresAddress() {
        return server.postgresAddress();
    }

    /** Of PostgreSQL's driver. */
    String postgresUrl() {
        return "jdbc:postgresql://" + postgresAddress() + "/default?user=reader";
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url());
    }

    static void change(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }
}
