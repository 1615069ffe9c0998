package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a query with side effects runs once when its large response is lost and the driver resends it. */
@Tag(Tier.SYSTEM)
class ResentQueriesTest {
    /** A column that makes each response large. */
    private static final String PADDING = "repeat('x', 20000)";

    private final EndpointFixture fixture = new EndpointFixture();
    private final LossyProxy proxy;
    private final Connection connection;
    private final Statement statement;

    ResentQueriesTest() throws IOException, SQLException {
        proxy = new LossyProxy(fixture.port());
        connection = DriverManager.getConnection(fixture.url(Way.OURS, proxy.port()));
        statement = connection.createStatement();
    }

    @AfterEach
    void stop() throws Exception {
        try (fixture; proxy) {
            connection.close();
        }
    }

    private List<String> firstColumn(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    private List<String> resent(String sql) throws SQLException {
        proxy.loseNextAnswers(1);
        return firstColumn(sql);
    }

    private void journalFourFiles() throws SQLException {
        statement.execute("INSERT INTO nokv.journals (retention_ms, max_bytes) VALUES (86400000, 1000000000)");
        statement.execute("INSERT INTO nokv.consumers (name, directory) VALUES ('c', INODE_OF('/'))");
        for (int i = 1; i <= 4; i++) {
            statement.execute("INSERT INTO files (path) VALUES ('/" + i + "')");
        }
        Await.until("the journal to have the changes", () -> fixture.engine.changeCount() == 4);
    }

    @Test
    void aClaimFinishesOneBatch() throws SQLException {
        journalFourFiles();
        String claim = "SELECT path, " + PADDING + " FROM CLAIM_CHANGES('c', 2)";
        assertEquals(List.of("/1", "/2"), resent(claim));
        assertEquals(List.of("/3", "/4"), firstColumn(claim));
    }

    @Test
    void theLastRowsOfAClaimCanBeFetchedAgain() throws SQLException {
        journalFourFiles();
        // Each row fills a frame.
        try (ResultSet rows = statement
                .executeQuery("SELECT path, repeat('x', 600000), repeat('y', 600000) FROM CLAIM_CHANGES('c', 2)")) {
            int before = proxy.requests.get();
            proxy.loseNextAnswers(1);
            assertTrue(rows.next());
            assertTrue(rows.next());
            assertEquals(before + 2, proxy.requests.get());
            assertEquals("/2", rows.getString(1));
        }
    }

    @Test
    void aCursorAdvancesOnce() throws SQLException {
        connection.setAutoCommit(false);
        statement.execute("DECLARE c CURSOR FOR SELECT n, " + PADDING + " FROM generate_series(1, 4) n");
        assertEquals(List.of("1", "2"), resent("FETCH 2 FROM c"));
        assertEquals(List.of("3", "4"), firstColumn("FETCH 2 FROM c"));
    }

    @Test
    void aTableFunctionHasItsEffectOnce() throws SQLException {
        resent("SELECT " + PADDING + " FROM SNAPSHOT_SUBTREE('/')");
        statement.execute("PREPARE p AS SELECT " + PADDING + " FROM SNAPSHOT_SUBTREE('/')");
        assertEquals(List.of("1"), firstColumn("SELECT count(*) FROM snapshots"));
        resent("EXECUTE p");
        assertEquals(List.of("2"), firstColumn("SELECT count(*) FROM snapshots"));
    }

    @Test
    void anAdvisoryLockIsTakenOnce() throws SQLException {
        assertEquals(List.of("t"), resent("SELECT (SELECT pg_try_advisory_lock(1)), " + PADDING));
        assertEquals(List.of("t"), firstColumn("SELECT pg_advisory_unlock(1)"));
        assertEquals(List.of("f"), firstColumn("SELECT pg_advisory_unlock(1)"));
    }

    /** An idle connection must not hold a large response that can be computed again. */
    @Test
    void aPlainQueryRunsAgain() throws SQLException {
        assertEquals(List.of("1"), resent("SELECT 1, " + PADDING));
        assertEquals(2, fixture.engine.rowsRead.get());
    }
}
