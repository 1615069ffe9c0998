package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the version that a transaction reads after it has taken a lock, or has run DDL. */
final class AdvancingTransactionsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final SqlSession a = sql.openSession();
    private final SqlSession b = sql.openSession();

    @BeforeEach
    void createTables() {
        all(a, "CREATE TABLE parent (k int PRIMARY KEY); CREATE TABLE t (k int PRIMARY KEY, v int);"
                + " INSERT INTO parent VALUES (1); INSERT INTO t VALUES (1, 1); INSERT INTO files (path) VALUES ('/f')");
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
        sql.close();
    }

    private void all(SqlSession session, String statements) {
        for (String statement : statements.split(";", -1)) {
            sql.rows(session, statement);
        }
    }

    @Tag(Tier.SYSTEM)
    @ParameterizedTest
    @ValueSource(strings = {"SELECT k FROM parent FOR UPDATE", "SELECT k FROM parent FOR SHARE",
            "SELECT 1 FROM files WHERE path = '/f' FOR UPDATE", "SELECT pg_advisory_xact_lock(1)",
            "SELECT pg_advisory_lock_shared(1)", "UPDATE t SET v = 5 WHERE k IN (SELECT k FROM parent FOR UPDATE)",
            "CREATE TABLE u AS SELECT k FROM parent FOR UPDATE",
            "CREATE TEMP TABLE u AS SELECT k FROM parent FOR UPDATE"})
    void aLockShowsTheCommitOfItsPreviousHolder(String lock) {
        all(a, "BEGIN; SELECT pg_advisory_xact_lock(1); SELECT 1 FROM parent, files WHERE path = '/f' FOR UPDATE");
        all(b, "BEGIN");
        CompletableFuture<String> waiting = blocked(b, lock);
        all(a, "INSERT INTO t VALUES (2, 2); CREATE TABLE added AS SELECT 7 AS k; COMMIT");
        result(waiting);
        assertEquals("7", run(b, "TABLE added"));
        assertEquals("2", run(b, "SELECT count(*) FROM t"));
        all(b, "COMMIT");
    }

    @Tag(Tier.SYSTEM)
    @Test
    void aLockDoesNotAdvanceRepeatableRead() {
        all(a, "BEGIN; SELECT k FROM parent FOR UPDATE");
        all(b, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        CompletableFuture<String> waiting = blocked(b, "SELECT k FROM parent FOR UPDATE");
        all(a, "INSERT INTO t VALUES (2, 2); COMMIT");
        assertEquals("1", result(waiting));
        assertEquals("1", run(b, "SELECT count(*) FROM t"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DROP TABLE t", "TRUNCATE t", "ALTER TABLE t DROP v", "ALTER TABLE t RENAME TO old",
            "ALTER TABLE t ALTER v TYPE int USING 0", "SELECT k FROM parent FOR UPDATE; TABLE t; DROP TABLE t",
            "SELECT pg_advisory_xact_lock(1); TRUNCATE t"})
    void rowsThatACopyHasMissedAreNotDropped(String statements) {
        all(a, "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE parent");
        all(b, "INSERT INTO t VALUES (2, 2)");
        String script = "CREATE TABLE u AS SELECT * FROM t;" + statements;
        int last = script.lastIndexOf(';');
        all(a, script.substring(0, last));
        assertEquals("40001", run(a, script.substring(last + 1)));
        all(a, "ROLLBACK; BEGIN;" + script + "; COMMIT");
        assertEquals("1 2", run(b, "SELECT v FROM u ORDER BY k"));
    }

    @Test
    void aColumnThatAnUpdateHasCopiedInPartIsNotDropped() {
        all(a, "ALTER TABLE t ADD w int; BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE parent");
        all(b, "INSERT INTO t VALUES (2, 2)");
        all(a, "UPDATE t SET w = v");
        assertEquals("40001", run(a, "ALTER TABLE t DROP v"));
    }

    @Test
    void aTableThatHasReplacedTheCopiedOneIsNotDropped() {
        all(a, "BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE TABLE u AS SELECT * FROM t");
        all(b, "DROP TABLE t; CREATE TABLE t AS SELECT 2 AS k");
        assertEquals("40001", run(a, "DROP TABLE t"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DROP TABLE t", "TABLE t; ALTER TABLE t ADD w int, ALTER v TYPE bigint",
            "ALTER TABLE t RENAME TO old; CREATE TABLE t AS SELECT * FROM old; DROP TABLE old; TABLE t; TRUNCATE t",
            "SELECT k FROM parent FOR UPDATE; UPDATE t SET v = 3; ALTER TABLE t DROP v; DROP TABLE t",
            "CREATE TABLE u AS SELECT * FROM t; DELETE FROM t",
            "TABLE t; SELECT k FROM t FOR UPDATE; CREATE TABLE u AS SELECT * FROM t; DELETE FROM t"})
    void readCommittedAdvancesPastAConcurrentWrite(String statements) {
        all(a, "BEGIN; TABLE parent");
        all(b, "INSERT INTO t VALUES (2, 2)");
        all(a, statements + "; COMMIT");
    }
}
