package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The options of consumers and the table {@code set_aside_changes}. */
class ConsumerSqlTest {
    /** Fails for an empty file. */
    private static final String WORK = "INSERT INTO files (path, size) SELECT '/out' || path, 100 / size"
            + " FROM CLAIM_CHANGES('c', 100) WHERE type = 'FILE'";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @BeforeEach
    void startJournal() {
        sql.update("INSERT INTO files (path, type) VALUES ('/in', 'DIRECTORY')");
        sql.update("INSERT INTO nokv.journals (retention_ms) VALUES (1000000000)");
    }

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void oneFailingChangeDoesNotStopAWorker() {
        sql.update("INSERT INTO nokv.consumers (name, follow_path, max_attempts) VALUES ('c', '/in', 3)");
        sql.update("INSERT INTO files (path, size) SELECT '/in/' || i, abs(i - 50) FROM generate_series(1, 300) g(i)");
        int failures = 0;
        for (int i = 0; i < 105; i++) {
            try {
                sql.update(WORK);
            } catch (SqlFailure e) {
                assertEquals("22012", e.sqlState());
                failures++;
            }
        }
        assertEquals(4, failures, "the batch, and then three single attempts");
        assertEquals(299L, sql.value("SELECT count(*) FROM files WHERE path LIKE '/out/in/%'"));
        assertEquals(List.of("ACTIVE|NULL|/in|3|1"),
                sql.lines("SELECT state, position, follow_path, max_attempts, set_aside FROM consumers"));
        assertEquals(List.of("c|SET_ASIDE|3|CREATE|/in/50|0"),
                sql.lines("SELECT consumer, state, attempts, operation, path, size_delta FROM set_aside_changes"));
        assertTrue(sql.value("SELECT last_error FROM set_aside_changes").toString().startsWith("22012: division"));

        assertEquals("22023", sql.state("UPDATE nokv.set_aside_changes SET state = 'DONE'"));
        assertEquals(1, sql.update("UPDATE nokv.set_aside_changes SET state = 'REQUEUED' WHERE consumer = 'c'"));
        assertEquals(List.of("/in/50|0|true"), sql.lines("SELECT path, attempts, requeued FROM CLAIM_CHANGES('c')"));
        assertEquals(0L, sql.value("SELECT count(*) FROM set_aside_changes"));
    }

    @Test
    void aRollbackCountsAndAConflictDoesNot() {
        sql.update("INSERT INTO nokv.consumers (name, directory) VALUES ('c', INODE_OF('/in'))");
        sql.update("UPDATE nokv.consumers SET max_attempts = 2 WHERE name = 'c'");
        sql.update("UPDATE nokv.consumers SET quiet_ms = DEFAULT");
        sql.update("INSERT INTO files (path) VALUES ('/in/a')");
        try (SqlSession worker = sql.openSession()) {
            worker.setAutoCommit(false);
            worker.setIsolation("REPEATABLE READ");
            assertEquals(1, sql.rows(worker, "SELECT id FROM CLAIM_CHANGES('c')").size());
            sql.update("UPDATE files SET size = 1 WHERE path = '/in/a'");
            assertEquals("40001",
                    sql.failure(worker, "SELECT size FROM files WHERE path = '/in/a' FOR UPDATE").sqlState());
            worker.rollback();
            assertEquals(List.of("0|NULL"), sql.lines("SELECT attempts, last_error FROM consumers"));
            sql.rows(worker, "SELECT id FROM CLAIM_CHANGES('c')");
            worker.rollback();
            assertEquals(List.of("1|the worker rolled back or disconnected"),
                    sql.lines("SELECT attempts, last_error FROM consumers"));
            sql.rows(worker, "SELECT id FROM CLAIM_CHANGES('c')");
        }
        assertEquals(1, sql.update("DELETE FROM nokv.set_aside_changes"));
        assertEquals(0L, sql.value("SELECT set_aside FROM consumers"));
    }

    @Test
    void aWorkerThatLocksItsFileCommitsWhileTheFileGrows() {
        sql.update("INSERT INTO nokv.consumers (name, directory) VALUES ('c', INODE_OF('/in'))");
        sql.update("INSERT INTO files (path) VALUES ('/in/a')");
        try (SqlSession worker = sql.openSession()) {
            worker.setAutoCommit(false);
            assertEquals(1, sql.rows(worker, "SELECT id FROM CLAIM_CHANGES('c')").size());
            sql.update("UPDATE files SET size = 1 WHERE path = '/in/a'");
            sql.rows(worker, "SELECT size FROM files WHERE path = '/in/a' FOR UPDATE");
            sql.update(worker, "UPDATE files SET xattrs = xattrs || '{\"user.a\": \"1\"}' WHERE path = '/in/a'");
            worker.commit();
        }
        assertEquals(List.of("true|false", "false|true"), sql.lines(
                "SELECT 'size' = ANY(changed_fields), changed_fields = '{xattrs}' FROM CLAIM_CHANGES('c', 5)"));
    }

    @Test
    void aConsumerSaysThatItsDirectoryIsGone() {
        sql.update("INSERT INTO nokv.consumers (name, directory) VALUES ('c', INODE_OF('/in'))");
        sql.update("DELETE FROM files WHERE path = '/in'");
        sql.update("INSERT INTO files (path) VALUES ('/in/new')");
        assertEquals("DIRECTORY_GONE", sql.value("SELECT state FROM consumers"));
    }

    @Test
    void aNullSelectsNoDefault() {
        assertEquals("23502", sql.state("UPDATE nokv.journals SET retention_ms = NULL"));
        assertEquals("23502",
                sql.state("UPDATE nokv.journals SET max_bytes = (SELECT max(size) FROM files WHERE false)"));
        assertEquals(1_000_000_000L, sql.value("SELECT retention_ms FROM journals"));
        sql.update("UPDATE nokv.journals SET retention_ms = DEFAULT");
        assertEquals(604_800_000L, sql.value("SELECT retention_ms FROM journals"));
        assertEquals("23502", sql.state("INSERT INTO nokv.consumers (name, follow_path) VALUES ('c', NULL)"));
        assertEquals("23502", sql.state("INSERT INTO nokv.consumers (name, max_attempts) VALUES ('c', NULL)"));
        assertEquals("22023", sql.state("INSERT INTO nokv.consumers (name, quiet_ms) VALUES ('c', -1)"));
        assertEquals("42501", sql.state("UPDATE nokv.consumers SET follow_path = '/x'"));
    }
}
