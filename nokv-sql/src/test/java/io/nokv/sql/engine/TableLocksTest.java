package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** LOCK TABLE on permanent tables. */
final class TableLocksTest {
    private static final String DONE = "changed 0";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final SqlSession a = sql.openSession();
    private final SqlSession b = sql.openSession();

    @BeforeEach
    void createTables() {
        sql.update("CREATE TABLE t AS SELECT 1 AS n");
        sql.update("CREATE TABLE u (n int)");
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
        sql.close();
    }

    @Test
    void theModesOfWritersConflictAsInPostgres() {
        List<String> modes = List.of("ROW EXCLUSIVE", "SHARE UPDATE EXCLUSIVE", "SHARE", "SHARE ROW EXCLUSIVE",
                "EXCLUSIVE", "ACCESS EXCLUSIVE");
        List<String> conflicts = List.of("..xxxx", ".xxxxx", "xx.xxx", "xxxxxx", "xxxxxx", "xxxxxx");
        a.setAutoCommit(false);
        b.setAutoCommit(false);
        for (int held = 0; held < modes.size(); held++) {
            assertEquals(DONE, run(a, "LOCK t IN " + modes.get(held) + " MODE"));
            for (int wanted = 0; wanted < modes.size(); wanted++) {
                assertEquals(conflicts.get(held).charAt(wanted) == 'x' ? "55P03" : DONE,
                        run(b, "LOCK t IN " + modes.get(wanted) + " MODE NOWAIT"),
                        modes.get(held) + ", " + modes.get(wanted));
                assertEquals("1", run(b, "SELECT n FROM t"));
                b.commit();
            }
            a.commit();
        }
    }

    @Test
    void aWriteThatPassesTheLockMakesTheCommitFail() {
        run(a, "BEGIN");
        assertEquals(DONE, run(a, "LOCK t IN SHARE MODE"));
        try (NamespaceTxn txn = sql.fs.namespace().begin()) {
            TableWriter tables = txn.tables(NamespaceUnderTest.MOUNT);
            StoredTable table = tables.find("t");
            try (TableReader.Cursor row = tables.scan(table, table.rowSpace(), null, null, false)) {
                row.next();
                tables.write(table, table.rowSpace(), List.of(new TableWriter.Write(row.key(), row.value(), null)));
            }
            txn.commit();
        }
        assertEquals("40001", run(a, "COMMIT"));
    }

    @Test
    void aSnapshotStartsAfterTheLocksThatPrecedeTheFirstQuery() {
        run(a, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        assertEquals(DONE, run(a, "LOCK u"));
        sql.update("UPDATE t SET n = 2");
        assertEquals(DONE, run(a, "LOCK t IN SHARE MODE"));
        assertEquals("2", run(a, "SELECT n FROM t"));
        assertEquals("changed 1", run(a, "UPDATE t SET n = 3"));
        assertEquals(DONE, run(a, "COMMIT AND CHAIN"));

        assertEquals("3", run(a, "SELECT n FROM t"));
        sql.update("UPDATE t SET n = 4");
        assertEquals("40001", run(a, "LOCK t IN SHARE MODE"));
    }

    @Test
    void readersCannotBlockWriters() {
        Stream.of("CREATE USER root SUPERUSER", "CREATE USER bob", "GRANT SELECT ON MOUNT m TO bob",
                "GRANT SELECT, INSERT ON t TO bob").forEach(sql::update);
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        try (SqlSession bob = sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "bob", "bob", ZoneOffset.UTC))) {
            run(bob, "BEGIN");
            assertEquals("42501", run(bob, "LOCK t IN SHARE MODE"));
        }
        run(a, "BEGIN READ ONLY");
        assertEquals(DONE, run(a, "LOCK t, files IN ACCESS SHARE MODE"));
        assertEquals("25006", run(a, "LOCK t"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shareModeWaitsForWritersAndBlocksThem() {
        run(a, "BEGIN");
        run(b, "BEGIN");
        run(b, "INSERT INTO t VALUES (2)");
        CompletableFuture<String> waiting = blocked(a, "LOCK t IN SHARE MODE");
        run(b, "COMMIT");
        assertEquals(DONE, result(waiting));
        assertEquals("2", run(a, "SELECT count(*) FROM t"));
        waiting = blocked(b, "DELETE FROM t");
        assertEquals(DONE, run(a, "COMMIT"));
        assertEquals("changed 2", result(waiting));
    }

    /** The statement stops at an advisory lock near its end. In each attempt, another session then tries to change the last row. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SYSTEM)
    void aLargeChangeLocksItsTableAfterAConflict(boolean inBlock) {
        sql.update("CREATE TABLE big (id int PRIMARY KEY, n int)");
        sql.update("INSERT INTO big SELECT g, 0 FROM generate_series(1, 11000) g");
        run(sql.session, "SELECT pg_advisory_lock(0), pg_advisory_lock(1)");
        if (inBlock) {
            run(a, "BEGIN ISOLATION LEVEL READ COMMITTED");
        }
        CompletableFuture<String> large = blocked(a,
                "UPDATE big SET n = n + 10 + CASE WHEN id = 11000 THEN 0 * length(concat(pg_advisory_xact_lock(n))) ELSE 0 END");
        assertEquals("changed 1", run(b, "UPDATE big SET n = 1 WHERE id = 11000"));
        run(sql.session, "SELECT pg_advisory_unlock(0)");
        Await.until("the lock of the table", () -> {
            run(b, "BEGIN");
            String outcome = run(b, "LOCK big IN ROW EXCLUSIVE MODE NOWAIT");
            run(b, "ROLLBACK");
            return outcome.equals("55P03") || large.isDone();
        });
        assertEquals("waits", large.getNow("waits"));
        run(sql.session, "SELECT pg_advisory_unlock(1)");
        assertEquals("changed 11000", result(large));
        if (inBlock) {
            assertEquals(DONE, run(a, "COMMIT"));
        }
        assertEquals("110001", run(b, "SELECT sum(n) FROM big"));
    }
}
