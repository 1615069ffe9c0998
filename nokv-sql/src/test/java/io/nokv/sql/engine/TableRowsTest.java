package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks, isolation, batches and large statements on a permanent table with the rows 1 to 4. */
final class TableRowsTest {
    private static final SqlUnderTest SQL = SqlUnderTest.open(TestStore.KV);
    private static final String CLAIM = "SELECT id FROM jobs WHERE state = 'ready' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED";
    private static final String GROW = "UPDATE jobs SET n = n + 1 WHERE id = 1";
    private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED";

    private final SqlSession a = SQL.openSession();
    private final SqlSession b = SQL.openSession();

    @BeforeEach
    void fill() {
        SQL.update("DROP TABLE IF EXISTS jobs");
        SQL.update("CREATE TABLE jobs (id int PRIMARY KEY, state text DEFAULT 'ready', n int DEFAULT 0 CHECK (n >= 0),"
                + " tag text UNIQUE)");
        SQL.update("CREATE INDEX ON jobs (state)");
        SQL.update("INSERT INTO jobs (id) VALUES (1), (2), (3), (4)");
    }

    @AfterEach
    void closeSessions() {
        Stream.of(a, b).forEach(SqlSession::close);
    }

    @AfterAll
    static void close() {
        SQL.close();
    }

    @Test
    void anAddedColumnHasTheSameDefaultInOldAndNewRows() {
        SQL.update(a, "SET TIME ZONE 'Asia/Tokyo'");
        List<String> columns = List.of("timestamp(0) DEFAULT timestamp '2020-01-01 00:00:01.2'",
                "timestamptz(0) DEFAULT '2020-01-01 00:00:01.2+00'", "time(0) DEFAULT time '00:00:01.2'",
                "numeric(5,2)[] DEFAULT array[1.231]", "numeric(5,2) DEFAULT 1.231", "numeric(5,-1) DEFAULT 123",
                "varchar(2)[] DEFAULT array['ab ']", "interval(0) DEFAULT interval '1.2 seconds'", "int[] DEFAULT '{}'",
                "numeric DEFAULT 1.50");
        for (int i = 0; i < columns.size(); i++) {
            SQL.update(a, "ALTER TABLE jobs ADD c" + i + " " + columns.get(i));
        }
        SQL.update(a, "INSERT INTO jobs (id) VALUES (5)");
        for (int i = 0; i < columns.size(); i++) {
            assertEquals("1", run(a, "SELECT count(DISTINCT c" + i + "::text) FROM jobs"), columns.get(i));
        }
    }

    @Test
    void workersSkipLockedRows() {
        run(a, "BEGIN");
        run(b, "BEGIN");
        assertEquals("1", run(a, CLAIM));
        assertEquals("2", run(b, CLAIM));
        assertEquals("55P03", run(SQL.session, "SELECT id FROM jobs WHERE id = 2 FOR SHARE NOWAIT"));
        assertEquals("3", run(SQL.session, "UPDATE jobs SET state = 'done' WHERE id = (" + CLAIM + ") RETURNING id"));
        run(a, "DELETE FROM jobs WHERE id = 1");
        run(a, "COMMIT");
        assertEquals("4", run(SQL.session, CLAIM));
        run(b, "ROLLBACK");
        assertEquals("2", run(SQL.session, CLAIM));
    }

    @Test
    void aJoinLocksTheRowsOfTheNamedTables() {
        SQL.update("INSERT INTO files (path) VALUES ('/1') ON CONFLICT DO NOTHING");
        String join = "SELECT j.id FROM jobs j JOIN files f ON f.path = '/' || j.id ";
        run(a, "BEGIN");
        assertEquals("1", run(a, join + "FOR SHARE OF j"));
        assertEquals("1", run(b, join + "FOR SHARE NOWAIT"));
        assertEquals("1", run(b, join + "FOR UPDATE OF f NOWAIT"));
        assertEquals("55P03", run(b, join + "FOR UPDATE NOWAIT"));
    }

    @Test
    void theSecondCommitOfARowOrOfAUniqueKeyFails() {
        for (List<String> changes : List.of(List.of(GROW, GROW),
                List.of("INSERT INTO jobs (id) VALUES (5)", "INSERT INTO jobs (id) VALUES (5)"),
                List.of("INSERT INTO jobs (id, tag) VALUES (6, 'x')", "UPDATE jobs SET tag = 'x' WHERE id = 2"))) {
            run(a, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            run(b, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            assertEquals("changed 1", run(a, changes.getFirst()));
            assertEquals("changed 1", run(b, changes.getLast()));
            assertEquals("changed 0", run(a, "COMMIT"));
            assertEquals("40001", run(b, "COMMIT"));
        }
        assertEquals(List.of("1|6"), SQL.lines("SELECT sum(n), max(id) FILTER (WHERE tag = 'x') FROM jobs"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void readCommittedWaitsAndChecksTheConditionAgain() {
        run(a, READ_COMMITTED);
        run(b, READ_COMMITTED);
        run(a, GROW);
        CompletableFuture<String> waiter = blocked(b, "UPDATE jobs SET n = n + 10 WHERE n = 0");
        run(a, "COMMIT");
        assertEquals("changed 3", result(waiter));
        assertEquals("changed 0", run(b, "COMMIT"));
        assertEquals("1 10 10 10", run(a, "SELECT n FROM jobs ORDER BY id"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void readCommittedWaitsForAnInsertOfTheSameKey() {
        run(a, READ_COMMITTED);
        run(b, READ_COMMITTED);
        run(a, "INSERT INTO jobs (id, tag) VALUES (5, 'x')");
        CompletableFuture<String> upsert = blocked(b,
                "INSERT INTO jobs (id, tag) VALUES (6, 'x') ON CONFLICT (tag) DO UPDATE SET n = 7 RETURNING id");
        CompletableFuture<String> duplicate = blocked(SQL.session, "INSERT INTO jobs (id) VALUES (5)");
        run(a, "COMMIT");
        assertEquals("5", result(upsert));
        assertEquals("changed 0", run(b, "COMMIT"));
        assertEquals("23505", result(duplicate));
        assertEquals("7", run(a, "SELECT n FROM jobs WHERE tag = 'x'"));
    }

    /** A DELETE locks a row and then its unique keys, so an upsert must not keep a key while it waits for that row. */
    @Test
    @Tag(Tier.SYSTEM)
    void anUpsertThatFindsANewRowDoesNotDeadlockWithItsDeletion() {
        try (SqlSession c = SQL.openSession()) {
            Stream.of(a, b, c).forEach(session -> run(session, READ_COMMITTED));
            run(c, "INSERT INTO jobs (id, tag) VALUES (6, 'y')");
            // The upsert gets the key x, and waits for y. Its version then lacks the row of x.
            run(a, "INSERT INTO jobs (id, tag) VALUES (5, 'x')");
            CompletableFuture<String> upsert = blocked(b,
                    "INSERT INTO jobs (id, tag) VALUES (7, 'x'), (8, 'y') ON CONFLICT (tag) DO UPDATE SET n = 7");
            run(a, "COMMIT");
            run(a, READ_COMMITTED);
            assertEquals("5", run(a, "SELECT id FROM jobs WHERE tag = 'x' FOR UPDATE"));
            run(c, "COMMIT");
            assertEquals("changed 1", run(a, "DELETE FROM jobs WHERE tag = 'x'"));
            assertEquals("changed 0", run(a, "COMMIT"));
            assertEquals("changed 2", result(upsert));
            assertEquals("changed 0", run(b, "COMMIT"));
            assertEquals(List.of("6|y|7", "7|x|0"), SQL.lines("SELECT id, tag, n FROM jobs WHERE id > 4 ORDER BY id"));
        }
    }

    @Test
    void aBatchNamesTheRowThatIsRejected() {
        String insert = "INSERT INTO jobs (id, n) VALUES (?, ?)";
        a.setAutoCommit(false);
        assertArrayEquals(new long[]{1, 1},
                a.executeBatch(a.prepare(insert), List.of(List.of(5, 5), List.of(6, 6)), 1, 0));
        for (List<Object> bad : List.<List<Object>>of(List.of(7, 0), List.of(1, 0), List.of(8, -1), List.of("x", 0))) {
            run(a, "SAVEPOINT s");
            assertEquals(1, assertThrows(SqlFailure.class,
                    () -> a.executeBatch(a.prepare(insert), List.of(List.of(7, 0), bad, List.of(9, 0)), 1, 0))
                    .batchRow());
            run(a, "ROLLBACK TO s");
        }
        a.commit();
        assertEquals("0 0 0 0 5 6", run(b, "SELECT n FROM jobs WHERE state = 'ready' ORDER BY id"));
    }

    @Test
    void conflictsAreFoundWithinAndAcrossBatches() {
        assertEquals(596, SQL.update("INSERT INTO jobs (id, tag) SELECT n / 2, n FROM generate_series(2, 1201) n"
                + " ON CONFLICT DO NOTHING"));
        assertEquals(700, SQL.update("INSERT INTO jobs (id) SELECT n FROM generate_series(1, 700) n"
                + " ON CONFLICT (id) DO UPDATE SET n = 1"));
        assertEquals("21000", SQL.state("INSERT INTO jobs (id) SELECT 1000 + n % 400 FROM generate_series(1, 401) n"
                + " ON CONFLICT (id) DO UPDATE SET n = 1"));

        assertEquals(2, SQL.update("INSERT INTO jobs (id, tag) VALUES (1, 'one'), (2000, 'two') ON CONFLICT (id)"
                + " DO UPDATE SET id = 3000"));
        assertEquals(List.of("701|600|3000"), SQL.lines("SELECT count(*), sum(n), max(id) FROM jobs"));
    }

    @Test
    void historicalQueriesReadTheRowsAndIndexesOfTheirVersion() {
        long version = SQL.fs.namespace().readVersion();
        SQL.update("UPDATE jobs SET state = 'done' WHERE id < 3");
        SQL.update("DELETE FROM jobs WHERE id = 4");
        assertEquals("1 2 3 4", run(a, "SELECT id FROM jobs FOR VERSION AS OF " + version + " WHERE state = 'ready'"));
        assertEquals("1 2", run(a, "SELECT id FROM jobs FOR VERSION AS OF " + version
                + " AS before JOIN jobs AS after USING (id) WHERE before.state <> after.state ORDER BY id"));
        assertEquals("changed 1",
                run(a, "INSERT INTO jobs SELECT * FROM jobs FOR VERSION AS OF " + version + " WHERE id = 4"));
    }

    @Test
    void aPinnedSessionReadsItsSnapshotAndCannotWrite() {
        SQL.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'before')");
        SQL.update("UPDATE jobs SET state = 'done'");
        SQL.update(a, "SET nokv.snapshot = 'before'");
        assertEquals("1 2 3 4", run(a, "SELECT id FROM jobs WHERE state = 'ready'"));
        assertEquals("25006", run(a, GROW));
        assertEquals("25006", run(a, CLAIM));
    }

    @Test
    void createTableAsCanChangeAndLockOtherTables() {
        assertEquals(2, SQL.update("CREATE TABLE moved AS WITH gone AS (DELETE FROM jobs WHERE id < 3 RETURNING id)"
                + " SELECT * FROM gone"));
        assertEquals(1, SQL.update("CREATE TABLE claimed AS " + CLAIM));
        assertEquals(List.of("3|3|2"),
                SQL.lines("SELECT (SELECT sum(id) FROM moved), (SELECT id FROM claimed), count(*) FROM jobs"));
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void aLargeStatementDoesNotSeeItsOwnWrites() {
        run(a, "BEGIN");
        assertEquals("changed 19996", run(a, "INSERT INTO jobs (id) SELECT n FROM generate_series(5, 20000) n"));
        assertEquals("changed 20000", run(a, "INSERT INTO jobs (id) SELECT id + 20000 FROM jobs"));
        assertEquals("changed 40000",
                run(a, "UPDATE jobs SET id = id + 40000, state = 'ready!', n = n + 1 WHERE state >= 'ready'"));
        assertEquals("23514", run(a, "UPDATE jobs SET n = 79999 - id, state = 'lost'"));
        run(a, "COMMIT");
        assertEquals(List.of("40000|40000|40001"), SQL.lines("SELECT count(*), sum(n), min(id) FROM jobs"));
        assertEquals("40000", run(b, "SELECT count(*) FROM jobs WHERE state = 'ready!'"));
    }

    /** Returns the steps that a JoinChoice has taken. */
    private static String joinThatRan(String query) {
        return SQL.lines("EXPLAIN ANALYZE " + query).stream().filter(line -> line.contains("JoinChoice")).findFirst()
                .orElseThrow().replaceAll(".*access\\[(.*?)].*", "$1");
    }

    @Test
    void theSmallerSideDrivesAJoinWithFiles() {
        SQL.update("INSERT INTO files (path) SELECT '/many/' || n FROM generate_series(1, 300) n");
        SQL.update("INSERT INTO files (path) VALUES ('/few/1')");
        SQL.update("UPDATE jobs SET tag = CASE id WHEN 1 THEN '/few/1' ELSE '/many/' || id END");
        String join = "SELECT count(*) FROM jobs JOIN files ON path = tag WHERE path LIKE ";
        assertEquals("scan jobs, lookup files", joinThatRan(join + "'/many/%'"));
        assertEquals(3L, SQL.value(join + "'/many/%'"));
        SQL.update("INSERT INTO jobs (id, tag) SELECT n, '/many/' || n FROM generate_series(5, 1000) n");
        assertEquals("scan jobs, hash files", joinThatRan(join + "'/many/%'"));
        assertEquals(299L, SQL.value(join + "'/many/%'"));
        assertEquals("scan files, lookup jobs", joinThatRan(join + "'/few/%'"));
        assertEquals(1L, SQL.value(join + "'/few/%'"));
        SQL.update("UPDATE jobs SET n = f.inode FROM files f WHERE f.path = tag");
        SQL.update("CREATE INDEX ON jobs (n)");
        assertEquals("scan files, lookup jobs",
                joinThatRan("SELECT id FROM files JOIN jobs ON n = inode WHERE path LIKE '/few/%'"));
        assertEquals("scan jobs, lookup files",
                joinThatRan("SELECT path FROM files JOIN jobs ON n = inode WHERE id < 9"));
    }

    @Test
    void keysAndRowsHaveLimits() {
        String huge = "x".repeat(70_000);
        assertEquals(List.of("0|0|4"), SQL.lines("SELECT (SELECT count(*) FROM jobs WHERE tag = ?),"
                + " (SELECT count(*) FROM jobs WHERE tag IN (?, 'a')), (SELECT count(*) FROM jobs WHERE state < ?)",
                huge, huge, huge));
        assertEquals("54000", SQL.state("UPDATE jobs SET state = repeat('x', 2700) WHERE id = 1"));
        SQL.update("ALTER TABLE jobs ADD COLUMN body text");
        assertEquals(1,
                SQL.update("UPDATE jobs SET state = repeat('x', 2690), body = repeat('x', 990000) WHERE id = 1"));
        assertTrue(
                SQL.failure("UPDATE jobs SET body = repeat('x', 1000000)").getMessage().contains("limit is 1000000"));
    }
}
