package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Inner orders and WITH queries where PostgreSQL is no reference: snapshots, locks, mounts, access paths and spilling. */
@Tag(Tier.INTEGRATION)
final class InnerQueriesTest {
    private static final String WIDE = "(SELECT i, i % 3000 AS k, i % 7 AS few, repeat('x', 200) || i AS t FROM generate_series(1, 9000) g (i) ORDER BY i * 7919 % 9001)";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @BeforeEach
    void createFiles() {
        sql.update(
                "INSERT INTO files (path, type, size) SELECT '/d/f' || i, 'FILE', i * 7 % 10 FROM generate_series(0, 9) i");
    }

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void aSnapshotThatIsNamedTwiceIsTakenOncePerExecution() {
        String twice = "WITH s AS (SELECT read_version FROM SNAPSHOT_SUBTREE(?)) SELECT a.read_version = b.read_version,"
                + " (SELECT count(*) FROM SUBTREE('/d', 0, (SELECT read_version FROM s))) FROM s a, s b";
        for (long run = 1; run <= 2; run++) {
            assertEquals(List.of("true|10"), sql.lines(twice, "/d"));
            assertEquals(run, sql.value("SELECT count(*) FROM snapshots"));
        }
        sql.rows("SELECT nullif((SELECT read_version FROM SNAPSHOT_SUBTREE('/d')), 0)");
        assertEquals(3L, sql.value("SELECT count(*) FROM snapshots"));
    }

    @Test
    void pathsAreResolvedInTheVersionThatWasDrawn() {
        for (String name : List.of("a", "b")) {
            sql.update("UPDATE entries SET name = ? WHERE size = 7", name);
            sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/')");
        }
        for (int run = 0; run < 20; run++) {
            assertEquals(List.of("true"),
                    sql.lines("WITH v AS (SELECT read_version FROM snapshots ORDER BY random() LIMIT 1)"
                            + " SELECT path = PATH_OF(mount, inode) FROM SUBTREE('/d', 0, (TABLE v)) WHERE size = 7"));
        }
        assertEquals(10L, sql.value(
                "SELECT count(*) FROM SUBTREE('/d', 0, (SELECT read_version FROM snapshots ORDER BY random() LIMIT 1))"));
    }

    @Test
    void rowsAreLockedByOneRun() {
        String claim = "WITH c AS (SELECT name FROM files WHERE type = 'FILE' ORDER BY path LIMIT 1 FOR UPDATE SKIP LOCKED) TABLE c";
        assertFalse(plan(claim).contains("Materialize"));
        assertEquals(List.of("f0", "f0"), sql.lines(claim + " UNION ALL TABLE c"));
        List<String> plan = sql.lines("EXPLAIN ANALYZE " + claim + " UNION ALL TABLE c");
        assertEquals(1, plan.stream().filter(line -> line.contains("LockRows") && line.contains("rows=1")).count(),
                plan::toString);
    }

    @Test
    void aLateralQueryCannotReadTheLeftSideOfARightJoin() {
        for (String type : List.of("RIGHT", "FULL")) {
            assertEquals("42P10",
                    sql.state("SELECT f.n FROM entries d " + type + " JOIN LATERAL (SELECT d.size AS n) f ON true"));
        }
        assertEquals(List.of("7"),
                sql.lines("SELECT (SELECT f.n FROM (VALUES (1)) d RIGHT JOIN LATERAL (SELECT e.size AS n) f ON true)"
                        + " FROM files e WHERE path = '/d/f1'"));
    }

    @Test
    void eachWrittenSampleIsDrawnOnceAndIndependently() {
        sql.update("INSERT INTO files (path, type) SELECT '/e/' || i, 'FILE' FROM generate_series(1, 100) i");
        String sample = "SELECT path FROM files TABLESAMPLE BERNOULLI (50)";
        assertEquals(List.of(), sql.lines("WITH s AS (" + sample + ") TABLE s EXCEPT TABLE s"));
        assertFalse(sql.lines(sample + " EXCEPT " + sample).isEmpty());
    }

    @Test
    void aVolatileQueryCannotMeanTwoMounts() {
        sql.fs.namespace().registerMount("other");
        sql.update("INSERT INTO files (mount, path, type) VALUES ('other', '/x', 'FILE')");
        String uses = " SELECT count(*) FROM v WHERE mount = 'other' UNION ALL SELECT count(*) FROM v";
        SqlFailure failure = sql.failure("WITH v AS (SELECT mount, random() FROM files WHERE type = 'FILE')" + uses);
        assertEquals("0A000", failure.sqlState());
        assertTrue(failure.getMessage().contains("different mounts"), failure::getMessage);
        assertEquals(List.of("1", "1"), sql
                .lines("WITH v AS (SELECT mount, random() FROM files WHERE type = 'FILE' AND mount = 'other')" + uses));
        assertEquals(List.of("1", "10"),
                sql.lines("WITH v AS MATERIALIZED (SELECT mount FROM files WHERE type = 'FILE')" + uses));
        assertEquals(List.of("3|3"),
                sql.lines("WITH v AS (SELECT inode FROM files WHERE type = 'FILE' ORDER BY random() LIMIT 3) SELECT"
                        + " (SELECT count(*) FROM v JOIN READDIRPLUS('/d') r ON r.inode = v.inode), (SELECT count(*) FROM v JOIN inodes USING (inode))"));
    }

    private String plan(String query) {
        return String.join("\n", sql.explain(query));
    }

    @Test
    void aSortedViewKeepsTheAccessPathsOfItsTable() {
        String table = "SELECT path, inode, size FROM files";
        sql.update("CREATE VIEW largest AS " + table + " ORDER BY size DESC");
        assertEquals(plan("SELECT count(*) FROM files"), plan("SELECT count(*) FROM largest"));
        assertEquals(plan(table + " WHERE path LIKE '/d/%' ORDER BY size DESC LIMIT 2"),
                plan("SELECT * FROM largest WHERE path LIKE '/d/%' LIMIT 2"));
        assertFalse(plan("SELECT 1 FROM inodes WHERE inode IN (SELECT inode FROM largest)").contains("Sort"));
        String joined = "SELECT l.path FROM (VALUES ('/d/f1'), ('/d/f2'), ('/d/f4')) v (p) JOIN largest l ON l.path = v.p";
        assertEquals(List.of("/d/f4", "/d/f1", "/d/f2"), sql.lines(joined));
        assertTrue(plan(joined).contains("LookupJoin"), plan(joined));
        assertEquals(List.of("/d/f7", "/d/f4"),
                sql.lines("WITH m AS MATERIALIZED (TABLE largest) SELECT m.path FROM READDIRPLUS('/d') r"
                        + " JOIN m ON m.inode = r.inode LIMIT 2"));
    }

    @Test
    void spillingChangesNeitherTheOrderNorTheStoredRows() {
        try (NokvSqlEngine small = NokvSqlEngine.open(sql.fs.namespace(), sql.ports, 2 << 20, 1L << 30, null);
                SqlSession session = small.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""))) {
            for (String query : List.of("SELECT i, length(t) FROM " + WIDE + " s",
                    "WITH m AS MATERIALIZED " + WIDE + " SELECT a.i FROM m a JOIN m b ON a.t = b.t",
                    "SELECT t, row_number() OVER (PARTITION BY k), lag(i) OVER (PARTITION BY i % 100) FROM " + WIDE
                            + " s",
                    "SELECT k, array_agg(i)::text, count(DISTINCT t) FROM " + WIDE + " s GROUP BY k ORDER BY k",
                    "SELECT DISTINCT ON (i % 8000) t FROM " + WIDE + " s",
                    "WITH r AS (SELECT t, random() AS x FROM " + WIDE
                            + " s), again AS (SELECT t, random() AS y FROM r ORDER BY t)"
                            + " SELECT count(*) FROM (SELECT * FROM again OFFSET 1) a WHERE y IN (SELECT x FROM r)",
                    "SELECT sum(CASE WHEN t IS NULL THEN -n ELSE n END) FROM (SELECT t, sum(floor(random() * 100)::int) AS n FROM "
                            + WIDE
                            + " s GROUP BY ROLLUP (t)) g")) {
                assertEquals(sql.rows(query), sql.rows(session, query), query);
                assertEquals(0, small.scratch().usedBytes(), query);
            }
            assertEquals(List.of(List.of(9000L)), sql.rows(session, "WITH r AS (SELECT t, random() AS x FROM " + WIDE
                    + " s) SELECT count(*) FROM r a JOIN r b ON a.t = b.t AND a.x = b.x"));
            try (SqlResult abandoned = sql.run(session,
                    "WITH m AS MATERIALIZED " + WIDE + " TABLE m UNION ALL TABLE m")) {
                abandoned.next();
                assertTrue(small.scratch().usedBytes() > 0);
            }
            assertEquals(0, small.scratch().usedBytes());
        }
    }
}
