package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.RowIngestion;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The build of a table's large index by ingestion. After each test, the check of the database compares every index with its rows. */
@Tag(Tier.INTEGRATION)
final class IngestedIndexTest {
    private static final int ROWS = 26_000;

    private final List<Span> ingested = new ArrayList<>();
    private Runnable afterIngestion = () -> {};
    private final SqlUnderTest sql = new SqlUnderTest(NamespaceUnderTest.open(ports -> {
        TxnRunner store = TestStore.KV.open(ports);
        return new ForwardingTxnRunner(store) {
            @Override
            public RowIngestion rowIngestion() {
                return (version, span, keys, value) -> {
                    ingested.add(span);
                    store.rowIngestion().ingest(version, span, keys, value);
                    afterIngestion.run();
                };
            }
        };
    }));

    @BeforeEach
    void fill() {
        // The key of the first row is too long to be the value of an ingested entry.
        sql.update("CREATE TABLE t (id text PRIMARY KEY, n int, m int)");
        sql.update("INSERT INTO t SELECT CASE WHEN i = 1 THEN repeat('k', 1500) ELSE 'k' || i END, i, least(i, "
                + (ROWS - 1)
                + ") FROM generate_series(1, " + ROWS + ") i");
    }

    @AfterEach
    void close() {
        sql.fs.awaitBackground();
        assertEquals(List.of(), Fsck.findings(sql.fs.runner.latest(), 10));
        sql.close();
    }

    private boolean hasIngestedRows() {
        sql.fs.awaitBackground();
        try (View.Rows rows = sql.fs.runner.latest().scan(ingested.getLast().from(), ingested.getLast().to(), false)) {
            return rows.next();
        }
    }

    @Test
    void theReclaimerSparesAnIndexUntilItIsPublished() {
        sql.update("CREATE TABLE other (id int)");
        afterIngestion = () -> {
            try (SqlSession second = sql.openSession()) {
                sql.update(second, "DROP TABLE other");
            }
            assertTrue(hasIngestedRows());
        };
        sql.update("CREATE UNIQUE INDEX by_n ON t (n)");
        assertTrue(hasIngestedRows());
        assertEquals(List.of("1500", "2", "2"), sql.lines("SELECT length(id) FROM t WHERE n < 4 ORDER BY n"));
        assertTrue(sql.explain("SELECT id FROM t WHERE n = 7").toString().contains("by_n"));
        assertEquals("23505", sql.state("INSERT INTO t VALUES ('new', 7, 0)"));
        sql.update("DELETE FROM t WHERE n = 7");
        assertEquals(List.of(), sql.lines("SELECT id FROM t WHERE n = 7"));
    }

    @Test
    void aFailedBuildLeavesNothing() {
        assertEquals("23505", sql.state("CREATE UNIQUE INDEX ON t (m)"));
        assertFalse(hasIngestedRows());
        afterIngestion = () -> {
            throw new NamespaceException(Reason.NO_SPACE, "planted failure");
        };
        assertTrue(sql.failure("CREATE INDEX ON t (m)").getMessage().contains("planted failure"));
        assertFalse(hasIngestedRows());
        sql.rows("SELECT * FROM SET_TABLE_LIMIT(current_database(), 1000)");
        assertTrue(sql.failure("CREATE INDEX ON t (m)").getMessage().contains("exceed their limit"));
        assertFalse(hasIngestedRows());
    }

    /** The new server does not know the transaction, which never ends. */
    @Test
    void aRestartDeletesAnUnpublishedIndex() {
        afterIngestion = () -> {
            sql.fs.crash();
            assertFalse(hasIngestedRows());
            throw new NamespaceException(Reason.CLOSED, "planted crash");
        };
        assertTrue(sql.failure("CREATE INDEX ON t (n)").getMessage().contains("planted crash"));
    }

    @Test
    void aTransactionOfAClientKeepsItsVersion() {
        sql.update("BEGIN");
        sql.update("CREATE INDEX ON t (n)");
        sql.update("COMMIT");
        assertEquals(List.of(), ingested);
    }
}
