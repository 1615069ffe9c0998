package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The pool checks, resets and gives back connections. */
@Tag(Tier.SYSTEM)
class HikariCpTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static HikariConfig config() {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(SERVER.url());
        config.setMaximumPoolSize(1);
        return config;
    }

    private static long entries(Connection c) throws SQLException {
        try (PreparedStatement p = c.prepareStatement("SELECT count(*) FROM entries WHERE parent = INODE_OF(?)")) {
            p.setString(1, "/data");
            ResultSet r = p.executeQuery();
            assertTrue(r.next());
            return r.getLong(1);
        }
    }

    @Test
    void aConnectionThatIsGivenBackIsAsNew() throws SQLException {
        try (HikariDataSource pool = new HikariDataSource(config())) {
            try (Connection c = pool.getConnection()) {
                c.setAutoCommit(false);
                c.setReadOnly(true);
                c.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                c.setNetworkTimeout(Runnable::run, 300_000);
                assertEquals(3, entries(c));
                c.commit();
                c.setReadOnly(false);
                RunningServer.change(c, "DELETE FROM entries WHERE parent = INODE_OF('/data')");
                assertEquals(0, entries(c));
            }
            try (Connection c = pool.getConnection()) {
                assertTrue(c.getAutoCommit());
                assertFalse(c.isReadOnly());
                assertEquals(3, entries(c), "the pool rolled back what was not committed");
            }
        }
    }

    @Test
    void allSettingsThatAPoolPassesOn() throws SQLException {
        HikariConfig config = config();
        config.setConnectionTestQuery("SELECT 1");
        config.setConnectionInitSql("SELECT count(*) FROM mounts");
        config.setAutoCommit(false);
        config.setReadOnly(true);
        config.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        config.setSchema("public");
        config.setUsername("someone");
        config.addDataSourceProperty("fetchSize", "100");
        try (HikariDataSource pool = new HikariDataSource(config); Connection c = pool.getConnection()) {
            assertTrue(c.isReadOnly());
            assertFalse(c.getAutoCommit());
            assertEquals("public", c.getSchema());
            try (ResultSet r = c.createStatement().executeQuery("SELECT CURRENT_USER")) {
                assertTrue(r.next());
                assertEquals("someone", r.getString(1));
            }
            assertEquals("25006", assertThrows(SQLException.class,
                    () -> RunningServer.change(c, "DELETE FROM entries WHERE name = 'a'")).getSQLState());
        }
    }

    /** A statement that fails in its own ways leaves the connection in the pool; a connection that ended leaves the pool. */
    @Test
    void onlyConnectionsThatEndedAreReplaced() throws SQLException {
        try (HikariDataSource pool = new HikariDataSource(config())) {
            Connection first;
            try (Connection c = pool.getConnection()) {
                first = c.unwrap(Connection.class);
                for (String sql : List.of("SELEKT", "SELECT 1 / 0", "INSERT INTO entries (parent, name) SELECT parent, "
                        + "name FROM entries WHERE name = 'a'", "SELECT * FROM TABLE(SUBTREE('/nowhere'))")) {
                    assertThrows(SQLException.class, () -> c.createStatement().executeQuery(sql).next(), sql);
                }
            }
            try (Connection c = pool.getConnection()) {
                assertEquals(first, c.unwrap(Connection.class));
                c.unwrap(Connection.class).close();
                assertThrows(SQLException.class, () -> entries(c));
            }
            try (Connection c = pool.getConnection()) {
                assertEquals(3, entries(c));
            }
        }
    }
}
