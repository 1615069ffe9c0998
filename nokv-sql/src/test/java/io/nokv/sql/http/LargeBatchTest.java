package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Authenticator;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Batches and statements of NoKV's driver that exceed the server's limit for a request. */
@Tag(Tier.SYSTEM)
final class LargeBatchTest {
    private static final int REQUEST_BYTES = 4_096;
    private static final int ROWS = 200;
    private static final String TEXT = "é".repeat(50);
    private static final String OVERSIZED = "x".repeat(REQUEST_BYTES);

    private final EndpointFixture fixture = new EndpointFixture(MetaOptions.defaults().withDefaultMount("main"),
            EndpointOptions.defaults().withLimits(REQUEST_BYTES, 100, 100), Authenticator.NONE);

    @BeforeEach
    void createTable() throws SQLException {
        try (Connection c = connect()) {
            execute(c, "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (0, 'old')");
        }
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(fixture.url(Way.OURS, fixture.port()));
    }

    private static void execute(Connection c, String sql) throws SQLException {
        try (Statement s = c.createStatement()) {
            s.execute(sql);
        }
    }

    private int committedRows() throws SQLException {
        try (Connection other = connect();
                Statement s = other.createStatement();
                ResultSet count = s.executeQuery("SELECT count(*) FROM t")) {
            assertTrue(count.next());
            return count.getInt(1);
        }
    }

    /** Returns a batch of the rows from 1 to {@link #ROWS}, whose last row has the given values instead. */
    private static PreparedStatement inserts(Connection c, int lastId, String lastText) throws SQLException {
        PreparedStatement s = c.prepareStatement("INSERT INTO t VALUES (?, ?)", new String[]{"id"});
        for (int id = 1; id <= ROWS; id++) {
            s.setInt(1, id < ROWS ? id : lastId);
            s.setString(2, id < ROWS ? TEXT : lastText);
            s.addBatch();
        }
        return s;
    }

    private static void addInserts(Statement s, int firstId) throws SQLException {
        for (int id = firstId; id < firstId + ROWS; id++) {
            s.addBatch("INSERT INTO t VALUES (" + id + ", '" + TEXT + "')");
        }
    }

    private static void assertFails(String state, Executable call) {
        assertEquals(state, assertThrows(SQLException.class, call).getSQLState());
    }

    @Test
    void aDividedBatchIsAtomicInAutocommitMode() throws SQLException {
        try (Connection c = connect()) {
            assertFails("23505", inserts(c, 0, TEXT)::executeBatch);
            assertFails("54000", inserts(c, ROWS, OVERSIZED)::executeBatch);
            assertEquals(1, committedRows());

            PreparedStatement s = inserts(c, ROWS, TEXT);
            assertArrayEquals(LongStream.generate(() -> 1).limit(ROWS).toArray(), s.executeLargeBatch());
            assertEquals(1 + ROWS, committedRows());
            ResultSet keys = s.getGeneratedKeys();
            for (int id = 1; id <= ROWS; id++) {
                assertTrue(keys.next());
                assertEquals(id, keys.getInt(1));
            }
            assertFalse(keys.next());

            execute(c, "DELETE FROM t");
            assertEquals(0, committedRows());
        }
    }

    @Test
    void aDividedBatchBelongsToTheOpenTransaction() throws SQLException {
        try (Connection c = connect()) {
            c.setAutoCommit(false);
            execute(c, "DELETE FROM t");
            inserts(c, ROWS, TEXT).executeBatch();
            assertEquals(1, committedRows());
            c.commit();
            assertEquals(ROWS, committedRows());
        }
    }

    @Test
    void aDividedBatchMayEndAndBeginTransactions() throws SQLException {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            addInserts(s, 1);
            s.addBatch("COMMIT");
            addInserts(s, 1 + ROWS);
            addInserts(s, 0);
            assertFails("23505", s::executeBatch);
            assertEquals(1 + ROWS, committedRows());

            s.addBatch("BEGIN");
            addInserts(s, 1 + ROWS);
            assertEquals(1 + ROWS, s.executeBatch().length);
            assertEquals(1 + ROWS, committedRows());
            execute(c, "COMMIT");
            assertEquals(1 + 2 * ROWS, committedRows());
        }
    }

    @Test
    void aRejectedRequestAbortsTheTransactionAsInPostgres() throws SQLException {
        try (Connection c = connect()) {
            c.setAutoCommit(false);
            String query = "SELECT '" + OVERSIZED + "'";
            for (Executable rejected : new Executable[]{() -> inserts(c, ROWS, OVERSIZED).executeBatch(),
                    () -> execute(c, query), () -> c.prepareStatement(query)}) {
                execute(c, "DELETE FROM t");
                assertFails("54000", rejected);
                assertFails("25P02", c::commit);
                assertEquals(1, committedRows());
            }
            execute(c, "DELETE FROM t; SAVEPOINT s");
            assertFails("54000", () -> execute(c, query));
            execute(c, "ROLLBACK TO s");
            c.commit();
            assertEquals(0, committedRows());
        }
    }
}
