package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.lang.reflect.Proxy;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions whose server has not renewed their advisory locks in time. */
class LostAdvisoryLocksTest {
    private static final long LEASE_MILLIS = 6_000;

    private final SqlUnderTest sql = new SqlUnderTest(NamespaceUnderTest.spread(TestStore.KV::open, 2));
    private SqlSession session;
    private NokvSqlEngine leader;

    @BeforeEach
    void passTheGracePeriod() {
        NamespaceExecutor node = sql.fs.node(sql.fs.spread.leader(RowLocks.leaderKey()));
        node.rowLocks().connect(node.rowLocks()::serve);
        sql.fs.clock.passMillis(LEASE_MILLIS);
        leader = NokvSqlEngine.open(node, sql.ports);
        session = leader.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "tester"));
    }

    @AfterEach
    void close() {
        session.close();
        leader.close();
        sql.close();
    }

    @Test
    void aTransactionThatHasLostItsLockCannotCommit() {
        sql.update(session, "BEGIN");
        sql.rows(session, "SELECT pg_advisory_xact_lock(1)");
        sql.update(session, "INSERT INTO files (path) VALUES ('/unprotected')");
        sql.fs.clock.passMillis(LEASE_MILLIS);
        assertEquals("40001", sql.failure(session, "COMMIT").sqlState());
        assertEquals(List.of(), sql.rows(session, "SELECT path FROM files"));
    }

    @Test
    void aSessionThatHasLostItsLockFailsUntilItIsReset() {
        sql.rows(session, "SELECT pg_advisory_lock(1)");
        sql.fs.clock.passMillis(LEASE_MILLIS);
        assertEquals("08006", sql.failure(session, "SELECT 1").sqlState());
        assertEquals("08006", sql.failure(session, "SELECT pg_advisory_lock(1)").sqlState());
        sql.update(session, "DISCARD ALL");
        assertEquals(List.of(List.of(true)), sql.rows(session, "SELECT pg_try_advisory_lock(1)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO files (path) VALUES ('/unprotected')", "DELETE FROM t", "TRUNCATE t"})
    void anAutocommitStatementDoesNotCommitIfTheLockIsLostWhileItRuns(String statement) {
        sql.update(session, "CREATE TABLE t AS SELECT 1 AS k");
        assertFailsAfterPause("begin", statement);
        assertEquals(List.of(), sql.rows(session, "SELECT path FROM files"));
        assertEquals(1, sql.rows(session, "TABLE t").size());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"rollback | SELECT * FROM ROLLBACK_PATH('/ds', 'v1')",
            "snapshotSubtree | SELECT * FROM (VALUES ('/ds'), ('/')) v (p), LATERAL SNAPSHOT_SUBTREE(v.p)",
            "registerMount | INSERT INTO mounts (mount) VALUES ('first'), ('second')"})
    void aChangeThatCommitsByItselfStopsWhenTheLockIsLost(String pausedCall, String statement) {
        sql.update(session, "INSERT INTO files (path) VALUES ('/ds/old')");
        sql.rows(session, "SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v1')");
        sql.update(session, "INSERT INTO files (path) VALUES ('/ds/new')");
        assertFailsAfterPause(pausedCall, statement);
        assertEquals(1, sql.rows(session, "SELECT path FROM files WHERE path = '/ds/new'").size());
    }

    private void assertFailsAfterPause(String pausedCall, String statement) {
        NamespaceExecutor node = sql.fs.node(sql.fs.spread.leader(RowLocks.leaderKey()));
        LocalNamespace pausing = (LocalNamespace) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{LocalNamespace.class}, (_, method, arguments) -> {
                    if (method.getName().equals(pausedCall)) {
                        sql.fs.clock.passMillis(LEASE_MILLIS);
                    }
                    return method.invoke(node, arguments);
                });
        try (SqlSession holder = leader.forClients(_ -> pausing, _ -> true)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "tester", "", ZoneOffset.UTC))) {
            sql.rows(holder, "SELECT pg_advisory_lock(1)");
            assertEquals("08006", sql.failure(holder, statement).sqlState());
        }
    }
}
