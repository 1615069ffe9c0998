package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server restarts under connections that want to go on; the stock driver opens them again by itself. */
@Tag(Tier.CLUSTER)
class RestartTest {
    private static final String INSERT = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), '%s')";

    @TempDir
    private Path directory;

    @TempDir
    private Path others;

    private final HeldPorts ports = new HeldPorts(1);
    private final int port = ports.get(0);
    private LocalServer server;
    private int replacements;

    /** How a program goes on in a transaction that had begun before the restart. */
    private enum GoingOn {
        STATEMENT, SAME_STATEMENT, PREPARED, BATCH, QUERY, NOTHING, AUTOCOMMIT
    }

    @BeforeEach
    void start() {
        server = LocalServer.start(directory, NokvConfig.defaults().withPorts(null, port, 0, 0));
    }

    @AfterEach
    void stop() {
        server.close();
        ports.close();
    }

    private void restart() {
        server.close();
        start();
    }

    /** Replaces the server by one with its own data directory, as when a standby takes over the address. */
    private void replace() {
        server.close();
        server = LocalServer.start(others.resolve("server" + replacements++),
                NokvConfig.defaults().withPorts(null, port, 0, 0));
    }

    private Connection connect(Way way) throws SQLException {
        return DriverManager.getConnection(way.url("127.0.0.1:" + port)
                + (way.isStock() ? ";transparent_reconnection=true" : ""));
    }

    private static long count(Connection connection) throws SQLException {
        try (Statement s = connection.createStatement();
                ResultSet rows = s.executeQuery("SELECT count(*) FROM entries")) {
            assertTrue(rows.next());
            return rows.getLong(1);
        }
    }

    private static void goOn(GoingOn how, Connection c, Statement old, PreparedStatement prepared) throws SQLException {
        switch (how) {
            case STATEMENT -> {
                try (Statement s = c.createStatement()) {
                    s.execute(INSERT.formatted("b"));
                }
            }
            case SAME_STATEMENT -> old.executeUpdate(INSERT.formatted("b"));
            case PREPARED -> prepared.executeUpdate();
            case BATCH -> {
                old.addBatch(INSERT.formatted("b"));
                old.executeBatch();
            }
            case QUERY -> count(c);
            case NOTHING -> {
            }
            case AUTOCOMMIT -> {
                c.setAutoCommit(true);
                count(c);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = Way.class, names = {"OURS", "STOCK_JSON", "STOCK_PROTOBUF"})
    void aTransactionWhoseSessionIsGoneFailsAsAWhole(Way way) throws SQLException {
        for (GoingOn how : GoingOn.values()) {
            try (Connection c = connect(way); Statement old = c.createStatement()) {
                c.setAutoCommit(false);
                old.executeUpdate(INSERT.formatted("a"));
                PreparedStatement prepared = c.prepareStatement(INSERT.formatted("b"));
                restart();
                if (how != GoingOn.NOTHING) {
                    assertThrows(Exception.class, () -> goOn(how, c, old, prepared), way + " " + how);
                }
                if (how != GoingOn.AUTOCOMMIT) {
                    assertThrows(Exception.class, c::commit, way + " " + how);
                }
            }
            try (Connection c = connect(way)) {
                assertEquals(0, count(c), way + " " + how);
            }
        }
    }

    /** The driver takes it for autocommit mode. */
    @ParameterizedTest
    @EnumSource(value = Way.class, names = {"OURS", "STOCK_JSON", "STOCK_PROTOBUF"})
    void aTransactionThatBeganWithAStatementFailsAsWell(Way way) throws SQLException {
        assertBegunTransactionFails(way, this::restart);
    }

    @Test
    void aTransactionThatBeganWithAStatementFailsOnAnotherServer() throws SQLException {
        assertBegunTransactionFails(Way.STOCK_JSON, this::replace);
    }

    @Test
    void aConnectionWhoseTransactionHasEndedContinuesOnAnotherServer() throws SQLException {
        try (Connection c = connect(Way.STOCK_PROTOBUF); Statement s = c.createStatement()) {
            s.execute("BEGIN");
            replace();
            assertEquals("08006",
                    assertThrows(SQLException.class, () -> s.executeUpdate(INSERT.formatted("a"))).getSQLState());
            s.execute("ROLLBACK");
            s.execute("BEGIN");
            s.executeUpdate(INSERT.formatted("b"));
            s.execute("COMMIT");
            assertEquals(1, count(c));
            replace();
            assertEquals(1, s.executeUpdate(INSERT.formatted("c")));
        }
    }

    private void assertBegunTransactionFails(Way way, Runnable loseSession) throws SQLException {
        for (GoingOn how : List.of(GoingOn.STATEMENT, GoingOn.SAME_STATEMENT, GoingOn.PREPARED, GoingOn.BATCH,
                GoingOn.QUERY, GoingOn.NOTHING)) {
            try (Connection c = connect(way); Statement old = c.createStatement()) {
                PreparedStatement prepared = c.prepareStatement(INSERT.formatted("b"));
                old.execute("BEGIN");
                old.executeUpdate(INSERT.formatted("a"));
                loseSession.run();
                if (how != GoingOn.NOTHING) {
                    for (int i = 0; i < 2; i++) {
                        assertThrows(Exception.class, () -> goOn(how, c, old, prepared), way + " " + how);
                    }
                }
                assertThrows(Exception.class, () -> {
                    try (Statement s = c.createStatement()) {
                        s.execute("COMMIT");
                    }
                }, way + " " + how);
                if (way.isStock()) {
                    assertEquals(0, count(c), "the client has heard of it");
                }
            }
            try (Connection c = connect(way)) {
                assertEquals(0, count(c), way + " " + how);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = Way.class, names = {"STOCK_JSON", "STOCK_PROTOBUF"})
    void whoHasNoTransactionGoesOn(Way way) throws SQLException {
        try (Connection c = connect(way); Connection unused = connect(way); Connection manual = connect(way)) {
            assertEquals(0, count(c));
            manual.setAutoCommit(false);
            assertEquals(0, count(manual));
            restart();
            try (Statement s = c.createStatement()) {
                s.executeUpdate(INSERT.formatted("a"));
            }
            assertEquals(1, count(unused));
            assertThrows(Exception.class, () -> count(manual));
            manual.rollback();
            try (Statement s = manual.createStatement()) {
                s.executeUpdate(INSERT.formatted("b"));
            }
            manual.commit();
            assertEquals(2, count(c));
        }
    }
}
