package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Statements whose rows and writes go to temporary files. Long names make few rows enough for that. */
@Tag(Tier.INTEGRATION)
final class LargeStatementsTest {
    private static final long FILES = 3_000;
    private static final String INSERT = "INSERT INTO files (path, size) SELECT '/t/' || i % 7 || '/' || i % 50 || '/' || repeat('n', 240) || i, i"
            + " FROM generate_series(1, " + FILES + ") g(i)";

    private final SqlUnderTest sql = new SqlUnderTest(
            NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 4_000)));

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(sql.fs.runner.latest(), 10));
        assertEquals(0, sql.engine.scratch().usedBytes(), "temporary files remain");
        sql.close();
    }

    @Test
    void everyKindOfChangeReachesAllRows() {
        sql.update("CREATE INDEX labels ON xattrs (text) WHERE name = 'user.label'");
        sql.update("CREATE INDEX names ON files (name)");
        assertEquals(FILES, sql.update(INSERT));
        assertEquals(FILES,
                sql.update("UPDATE files SET xattrs = xattrs || '{\"user.label\": \"cat\"}' WHERE type = 'FILE'"));
        assertEquals(FILES, sql.update(
                "INSERT INTO xattrs (inode, name, text) SELECT inode, CASE WHEN size % 2 = 0 THEN 'user.label' ELSE 'user.odd' END,"
                        + " repeat('x', 500) FROM entries WHERE type = 'FILE' ON CONFLICT (inode, name) DO UPDATE SET text = 'dog'"));
        assertEquals(FILES / 2, sql.value("SELECT count(*) FROM xattrs WHERE name = 'user.label' AND text = 'dog'"));

        List<List<Object>> renamed = sql.rows("UPDATE files f SET path = f.path || 'x' FROM (VALUES (1), (2)) twice(n)"
                + " WHERE f.type = 'FILE' RETURNING f.path, f.path, f.path");
        assertEquals(FILES, renamed.stream().map(row -> (String) row.getFirst()).filter(path -> path.endsWith("x"))
                .distinct().count());
        assertEquals(FILES, renamed.size());

        assertEquals(FILES + 1 + 7 + 350, sql.update("DELETE FROM files WHERE path LIKE '/t%'"));
        assertEquals(List.of("0|0"), sql.lines("SELECT (SELECT count(*) FROM entries), (SELECT count(*) FROM xattrs)"));
    }

    @Test
    void aFailedStatementOrASavepointUndoesOnlyItsOwnRows() {
        sql.update("BEGIN");
        sql.update(INSERT);
        sql.update("SAVEPOINT s");
        assertEquals(FILES, sql.update("DELETE FROM entries WHERE type = 'FILE'"));
        sql.update("ROLLBACK TO s");
        assertEquals("22023", sql.state(
                "UPDATE entries SET size = CASE WHEN name LIKE '%n2799' THEN -1 ELSE 0 END WHERE type = 'FILE'"));
        assertEquals(FILES, sql.update("UPDATE entries SET size = size + 1 WHERE type = 'FILE'"));
        try (SqlSession other = sql.openSession()) {
            assertEquals(List.of(List.of(0L)), sql.rows(other, "SELECT count(*) FROM entries"));
            sql.update("COMMIT");
            assertEquals(List.of(List.of(FILES)),
                    sql.rows(other, "SELECT count(*) FROM entries WHERE name = repeat('n', 240) || (size - 1)"));
        }
    }

    @Test
    void aStoreWithoutStagingRejectsTheStatementAndKeepsTheTransaction() {
        try (SqlUnderTest limited = new SqlUnderTest(
                NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                    @Override
                    public Txn begin() {
                        // Like a transaction of the PostgreSQL store, this one is not spillable.
                        return new ForwardingTxn(store.begin()) {};
                    }
                }))) {
            limited.update("BEGIN");
            limited.update("INSERT INTO files (path) VALUES ('/first')");
            assertEquals("54000", limited.state(
                    "INSERT INTO entries (parent, name) SELECT 16777216, 'f' || i FROM generate_series(1, 50000) g(i)"));
            limited.update("COMMIT");
            assertEquals(List.of("first"), limited.lines("SELECT name FROM entries"));
        }
    }
}
