package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Authenticator;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.sql.BatchUpdateException;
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
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The budgets for the requests of NoKV's driver, and the behavior that saving them must not change. */
@Tag(Tier.SYSTEM)
final class DriverRoundTripsTest {
    private static final String QUERY = "SELECT * FROM t WHERE id = ?";
    private static final String UPDATE = "UPDATE t SET n = n + 1 WHERE id = ?";

    private EndpointFixture fixture;
    private LossyProxy proxy;

    @BeforeEach
    void start() throws Exception {
        fixture = new EndpointFixture(MetaOptions.defaults().withDefaultMount("main").withLimits(10, 3, 3),
                EndpointOptions.defaults(), Authenticator.NONE);
        proxy = new LossyProxy(fixture.port());
        elsewhere("CREATE TABLE t (id int PRIMARY KEY, n int)");
        elsewhere("INSERT INTO t VALUES (1, 0)");
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        fixture.close();
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(fixture.url(Way.OURS, proxy.port()));
    }

    /** Runs a statement as another process would, of which NoKV's driver learns nothing. */
    private void elsewhere(String sql) throws SQLException {
        try (Connection other = fixture.connect(Way.STOCK_PROTOBUF)) {
            execute(other, sql);
        }
    }

    private static void execute(Connection c, String sql) throws SQLException {
        try (Statement s = c.createStatement()) {
            s.execute(sql);
        }
    }

    /** Prepares, runs and closes a statement for row 1. Returns its update count, or its second column. */
    private static int run(Connection c, String sql) throws SQLException {
        try (PreparedStatement s = c.prepareStatement(sql)) {
            s.setInt(1, 1);
            if (!s.execute()) {
                return s.getUpdateCount();
            }
            assertTrue(s.getResultSet().next());
            return s.getResultSet().getInt(2);
        }
    }

    private int committed() throws SQLException {
        try (Connection other = fixture.connect(Way.OURS)) {
            return run(other, QUERY);
        }
    }

    private int trips(Executable work) throws Throwable {
        int before = proxy.requests.get();
        work.execute();
        return proxy.requests.get() - before;
    }

    private static void assertFails(String state, Executable call) {
        assertEquals(state, assertThrows(SQLException.class, call).getSQLState());
    }

    @Test
    void repeatedStatementsNeedTheTripsOfPgJdbc() throws Throwable {
        try (Connection c = connect()) {
            assertEquals(2, trips(() -> run(c, QUERY)));
            assertEquals(2, trips(() -> run(c, UPDATE)));
            // More rounds than the server's limit of open statements.
            for (int round = 1; round <= 5; round++) {
                int expected = round;
                assertEquals(1, trips(() -> assertEquals(expected, run(c, QUERY))));
                assertEquals(3, trips(() -> {
                    assertTrue(c.getAutoCommit());
                    c.setAutoCommit(false);
                    assertEquals(expected, run(c, QUERY));
                    assertEquals(1, run(c, UPDATE));
                    assertEquals(expected, committed());
                    c.commit();
                    c.setAutoCommit(true);
                    assertFalse(c.isReadOnly());
                }));
                assertEquals(expected + 1, committed());
            }
        }
    }

    @Test
    void modesThatEndOrFailATransactionAreNotDeferred() throws Throwable {
        try (Connection c = connect()) {
            c.setAutoCommit(false);
            run(c, UPDATE);
            assertFails("25001", () -> c.setReadOnly(true));
            c.setAutoCommit(true);
            assertEquals(1, committed());
            assertEquals(0, trips(() -> c.setReadOnly(true)));
            assertFails("25006", () -> run(c, UPDATE));
            c.setReadOnly(false);
            assertFails("25000", c::commit);
        }
    }

    @Test
    void aLostResponseNeitherDropsNorRepeatsADeferredMode() throws Throwable {
        try (Connection c = connect()) {
            run(c, UPDATE);
            c.setAutoCommit(false);
            proxy.loseNextAnswers(1);
            run(c, UPDATE);
            run(c, UPDATE);
            assertFalse(c.getAutoCommit());
            assertEquals(3, run(c, QUERY));
            c.rollback();
            assertEquals(1, committed());
        }
    }

    @Test
    void preparingStillReportsAStatementThatHasBecomeInvalid() throws Throwable {
        try (Connection c = connect(); Connection second = connect()) {
            c.setAutoCommit(false);
            execute(c, "CREATE TABLE undone AS SELECT * FROM t");
            run(c, "SELECT * FROM undone WHERE id = ?");
            c.rollback();
            assertFails("42P01", () -> c.prepareStatement("SELECT * FROM undone WHERE id = ?"));
            c.rollback();
            c.setAutoCommit(true);
            run(c, QUERY);
            execute(second, "DROP TABLE t");
            assertFails("42P01", () -> c.prepareStatement(QUERY));
        }
    }

    @Test
    void anOpenStatementIsPreparedAgainWhenItsColumnsChange() throws Throwable {
        try (Connection c = connect(); PreparedStatement s = c.prepareStatement(QUERY)) {
            s.setInt(1, 1);
            assertEquals(2, s.executeQuery().getMetaData().getColumnCount());
            // More rounds than the server's limit of open statements.
            for (int columns = 3; columns < 8; columns++) {
                elsewhere("ALTER TABLE t ADD COLUMN c" + columns + " int DEFAULT " + columns);
                ResultSet rows = s.executeQuery();
                assertTrue(rows.next());
                assertEquals(columns, rows.getInt("c" + columns));
            }
            elsewhere("ALTER TABLE t DROP COLUMN c3");
            c.setAutoCommit(false);
            assertEquals(1, run(c, UPDATE));
            assertFails("0A000", s::executeQuery);
            assertFails("25P02", s::executeQuery);
            c.rollback();
            assertEquals(6, s.executeQuery().getMetaData().getColumnCount());
            assertEquals(0, committed());
        }
    }

    @Test
    void eachEntryOfAFailedBatchCountsAsFailed() throws Throwable {
        int[] failed = {Statement.EXECUTE_FAILED, Statement.EXECUTE_FAILED, Statement.EXECUTE_FAILED};
        try (Connection c = connect();
                Statement plain = c.createStatement();
                PreparedStatement prepared = c.prepareStatement("INSERT INTO t VALUES (?, 0)")) {
            for (int round = 0; round < 2; round++) {
                for (int id : new int[]{5, 1, 6}) {
                    plain.addBatch("INSERT INTO t VALUES (" + id + ", 0)");
                    prepared.setInt(1, id);
                    prepared.addBatch();
                }
                for (Statement each : List.of(plain, prepared)) {
                    assertArrayEquals(failed,
                            assertThrows(BatchUpdateException.class, each::executeBatch).getUpdateCounts());
                }
            }
            assertEquals(1, plain.executeUpdate("DELETE FROM t"));
        }
    }

    @Test
    void aRepeatedStatementHasTheColumnsThatAnotherProcessHasAdded() throws Throwable {
        try (Connection c = connect()) {
            run(c, QUERY);
            elsewhere("ALTER TABLE t ADD COLUMN a int");
            try (PreparedStatement s = c.prepareStatement(QUERY)) {
                s.setInt(1, 1);
                assertEquals(3, s.executeQuery().getMetaData().getColumnCount());
                assertEquals(3, s.getMetaData().getColumnCount());
            }
            elsewhere("ALTER TABLE t ADD COLUMN b int");
            try (PreparedStatement s = c.prepareStatement(QUERY)) {
                s.setInt(1, 1);
                assertEquals(4, s.getMetaData().getColumnCount());
                assertTrue(s.executeQuery().next());
            }
            elsewhere("DROP TABLE t");
            assertFails("42P01", () -> run(c, QUERY));
        }
    }

    @Test
    void anOpenStatementReadsStringsAsTheNewTypesOfTheirColumns() throws Throwable {
        elsewhere("CREATE TABLE codes (id int PRIMARY KEY, code int, seen date)");
        try (Connection c = connect();
                PreparedStatement insert = c.prepareStatement("INSERT INTO codes VALUES (?, ?, ?)");
                Statement check = c.createStatement()) {
            elsewhere("ALTER TABLE codes ALTER COLUMN code TYPE text");
            elsewhere("ALTER TABLE codes ALTER COLUMN seen TYPE timestamp");
            insert.setInt(1, 1);
            insert.setString(2, "007");
            insert.setString(3, "2026-01-02 03:04:05");
            assertEquals(1, insert.executeUpdate());
            for (int id = 2; id <= 3; id++) {
                insert.setInt(1, id);
                insert.addBatch();
            }
            assertArrayEquals(new int[]{1, 1}, insert.executeBatch());
            try (ResultSet rows = check.executeQuery("SELECT DISTINCT code || ' ' || seen::text FROM codes")) {
                assertTrue(rows.next());
                assertEquals("007 2026-01-02 03:04:05", rows.getString(1));
                assertFalse(rows.next());
            }
        }
    }

    @Test
    void aRepeatedStatementRunsBatchesAndSeveralTimes() throws Throwable {
        try (Connection c = connect()) {
            run(c, UPDATE);
            for (boolean startsWithBatch : List.of(true, false)) {
                try (PreparedStatement s = c.prepareStatement(UPDATE)) {
                    s.setInt(1, 1);
                    assertEquals(1, startsWithBatch ? 1 : s.executeUpdate());
                    s.addBatch();
                    s.addBatch();
                    assertArrayEquals(new int[]{1, 1}, s.executeBatch());
                    assertEquals(1, trips(s::executeUpdate));
                }
            }
            assertEquals(8, committed());
        }
    }

    @Test
    void closingAStatementFreesItsOpenResultAtOnce() throws Throwable {
        try (Connection c = connect()) {
            for (int round = 0; round < 2; round++) {
                try (PreparedStatement s = c.prepareStatement("SELECT * FROM generate_series(1, 5000)")) {
                    assertTrue(s.executeQuery().next());
                    assertEquals(1, fixture.engine.openResults.get());
                }
                assertEquals(0, fixture.engine.openResults.get());
            }
        }
    }

    @Test
    void aSessionThatHasTimedOutIsReportedByTheNextCall() throws Throwable {
        try (Connection c = connect()) {
            execute(c, "SET idle_session_timeout = 50");
            Await.until("the session to end", () -> fixture.endpoint.connectionCount() == 0);
            assertFails("08003", () -> c.setAutoCommit(false));
        }
    }

    private static void read(Statement s, String sql, int[] rows) throws SQLException {
        try (ResultSet result = s.executeQuery(sql)) {
            while (result.next()) {
                assertEquals(++rows[0], result.getInt(1));
            }
        }
    }

    @Test
    void theDefaultBatchGrowsUpToItsBytes() throws Throwable {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            String narrow = "SELECT n, 'file-' || n FROM generate_series(1, 20000) n";
            int[] rows = {0};
            assertEquals(3, trips(() -> read(s, narrow, rows)));
            assertEquals(20_000, rows[0]);
            assertEquals(1_000, s.getFetchSize());
            assertEquals(6,
                    trips(() -> read(s, "SELECT n, repeat('x', 1000) FROM generate_series(1, 5500) n", new int[1])));
            s.setFetchSize(1_000);
            assertEquals(20, trips(() -> read(s, narrow, new int[1])));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1500, 3001, 3002, 4500, 5001, 7777})
    void aGrownBatchDeliversTheSameRowsBeforeAnError(int failing) throws Throwable {
        String sql = "SELECT n, 1 / (n - " + failing + ") FROM generate_series(1, 9000) n";
        try (Connection c = connect(); Statement s = c.createStatement()) {
            int[] grown = {0};
            assertFails("22012", () -> read(s, sql, grown));
            s.setFetchSize(1_000);
            int[] fixed = {0};
            assertFails("22012", () -> read(s, sql, fixed));
            assertEquals(fixed[0], grown[0]);
        }
    }
}
