package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Temporary tables and spilled rows: transactions, isolation, limits, and the release of their disk space. */
@Tag(Tier.INTEGRATION)
final class TemporaryFilesTest {
    private static final long MEMORY_BYTES = 2 << 20;
    private static final String ROWS = "SELECT i, i % 7 AS few, CASE WHEN i % 100 > 0 THEN i % 9000 END AS many, md5(CAST(i AS text)) AS t FROM generate_series(1, 20000) g(i)";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    private NokvSqlEngine smallEngine(long fileBytes) {
        return NokvSqlEngine.open(sql.fs.namespace(), sql.ports, MEMORY_BYTES, fileBytes, null);
    }

    private static SqlSession session(SqlEngine engine) {
        return engine.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""));
    }

    @Test
    void savepointsAndRollbacksAgreeWithAModel() throws Exception {
        Replay.run(getClass(), "savepointsAndRollbacksAgreeWithAModel", entropy -> {
            Random random = new Random(entropy.nextLong());
            try (SqlSession session = sql.openSession()) {
                sql.update(session, "CREATE TEMP TABLE t (k bigint PRIMARY KEY, v bigint, pad text DEFAULT '"
                        + "x".repeat(500) + "')");
                session.setAutoCommit(false);
                TreeMap<Long, Long> rows = new TreeMap<>();
                TreeMap<Long, Long> committed = new TreeMap<>();
                List<Map.Entry<Integer, TreeMap<Long, Long>>> savepoints = new ArrayList<>();
                for (int step = 0; step < 600; step++) {
                    switch (random.nextInt(12)) {
                        case 0 -> {
                            sql.update(session, "SAVEPOINT s" + savepoints.size());
                            savepoints.add(Map.entry(savepoints.size(), new TreeMap<>(rows)));
                        }
                        case 1 -> {
                            if (!savepoints.isEmpty()) {
                                savepoints.subList(random.nextInt(savepoints.size()) + 1, savepoints.size()).clear();
                                sql.update(session, "ROLLBACK TO s" + savepoints.getLast().getKey());
                                rows = new TreeMap<>(savepoints.getLast().getValue());
                            }
                        }
                        case 2 -> {
                            savepoints.clear();
                            if (random.nextInt(3) > 0) {
                                session.commit();
                                committed = new TreeMap<>(rows);
                            } else {
                                session.rollback();
                                rows = new TreeMap<>(committed);
                            }
                        }
                        default -> change(session, rows, random);
                    }
                    assertEquals(rows.entrySet().stream().map(row -> List.of(row.getKey(), row.getValue())).toList(),
                            sql.rows(session, "SELECT k, v FROM t ORDER BY k"), "step " + step);
                }
            }
            assertEquals(0, sql.engine.scratch().usedBytes());
        });
    }

    private void change(SqlSession session, NavigableMap<Long, Long> rows, Random random) {
        long from = random.nextInt(200);
        long to = from + random.nextInt(40);
        Map<Long, Long> range = rows.subMap(from, true, to, true);
        switch (random.nextInt(20) / 4) {
            case 0 -> {
                assertEquals(range.size(), sql.update(session, "DELETE FROM t WHERE k BETWEEN ? AND ?", from, to));
                range.clear();
            }
            case 1 -> {
                sql.update(session, "UPDATE t SET v = v + k WHERE k BETWEEN ? AND ?", from, to);
                range.replaceAll(Long::sum);
            }
            case 2 -> {
                String insert = "INSERT INTO t (k, v) SELECT i, 0 FROM generate_series(?, ?) g(i)";
                if (range.isEmpty()) {
                    sql.update(session, insert, from, to);
                    LongStream.rangeClosed(from, to).forEach(key -> rows.put(key, 0L));
                } else {
                    assertEquals("23505", sql.failure(session, insert, from, to).sqlState());
                }
            }
            default -> {
                if (from % 20 == 0) {
                    sql.update(session, "TRUNCATE t");
                    rows.clear();
                }
                sql.update(session,
                        "INSERT INTO t (k, v) SELECT i, 1 FROM generate_series(?, ?) g(i) ON CONFLICT (k) DO UPDATE SET v = t.v + excluded.v",
                        from, to);
                LongStream.rangeClosed(from, to).forEach(key -> rows.merge(key, 1L, Long::sum));
            }
        }
    }

    @Test
    void sessionsDoNotShareTablesOrTheirPlans() {
        sql.update("CREATE TEMP TABLE t AS SELECT 1 AS x");
        PreparedSql prepared = sql.session.prepare("SELECT x FROM t");
        try (SqlSession other = sql.openSession()) {
            assertEquals("42P01", sql.failure(other, "SELECT x FROM t").sqlState());
            sql.update(other, "CREATE TEMP TABLE t AS SELECT 'two' AS x");
            assertEquals(List.of(List.of("two")), sql.rows(other, "SELECT x FROM t"));
        }
        sql.update("DROP TABLE t");
        sql.update("CREATE TEMP TABLE t AS SELECT 0 AS y, 3 AS x");
        try (SqlResult result = sql.session.execute(prepared, List.of(), 1_000, 0, 0)) {
            assertEquals(3, ((Number) result.next()[0]).intValue());
        }
    }

    @Test
    void anOpenResultKeepsItsRows() {
        sql.update("CREATE TEMP TABLE t AS " + ROWS);
        try (SqlResult result = sql.run(sql.session, "SELECT i FROM t")) {
            int rows = result.next() == null ? 0 : 1;
            sql.update("DELETE FROM t WHERE few > 0");
            sql.update("DROP TABLE t");
            while (result.next() != null) {
                rows++;
            }
            assertEquals(20_000, rows);
        }
        assertEquals(0, sql.engine.scratch().usedBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM t ORDER BY many DESC, t", "SELECT DISTINCT t, many FROM t ORDER BY 1",
            "SELECT t, many, count(*), sum(i), count(DISTINCT few) FROM t GROUP BY t, many ORDER BY 1",
            "SELECT a.i, b.i, a.t, b.t FROM t a FULL JOIN t b ON a.many = b.many AND a.t < b.t ORDER BY 1, 2",
            "SELECT i, t, rank() OVER (PARTITION BY many ORDER BY t) FROM t ORDER BY 1"})
    void spilledRowsGiveTheSameAnswer(String query) {
        sql.update("CREATE TEMP TABLE t AS " + ROWS);
        try (NokvSqlEngine small = smallEngine(Long.MAX_VALUE); SqlSession session = session(small)) {
            sql.update(session, "CREATE TEMP TABLE t AS " + ROWS);
            long table = small.scratch().usedBytes();
            assertEquals(sql.rows(query), sql.rows(session, query));
            try (SqlResult abandoned = sql.run(session, query)) {
                assertNotNull(abandoned.next());
                assertTrue(small.scratch().usedBytes() > table, "it spilled");
            }
            assertEquals(table, small.scratch().usedBytes());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM l EXCEPT SELECT * FROM r", "SELECT * FROM l EXCEPT ALL SELECT * FROM r",
            "SELECT * FROM l INTERSECT SELECT * FROM r", "SELECT * FROM l INTERSECT ALL SELECT * FROM r",
            "SELECT * FROM l EXCEPT SELECT * FROM r WHERE k % 50 = 0",
            "SELECT * FROM l EXCEPT SELECT * FROM r WHERE k % 50 = 0 EXCEPT SELECT * FROM r WHERE k % 50 = 1",
            "SELECT * FROM l ORDER BY k / 100 OFFSET 300 FETCH FIRST 2500 ROWS WITH TIES",
            "SELECT * FROM l WHERE t NOT IN (SELECT t FROM r)", "SELECT * FROM l WHERE t IN (SELECT t FROM r)",
            "SELECT * FROM l WHERE NOT EXISTS (SELECT 1 FROM r WHERE r.t = l.t)",
            "SELECT k, t || k IN (SELECT t || k FROM r) FROM l", "SELECT k, (k, t) IN (SELECT k, t FROM r) FROM l"})
    void setOperationsTiesAndSubqueriesSpill(String select) {
        String rows = "SELECT CASE WHEN i % 401 > 0 THEN n END AS k, repeat(md5(CAST(n AS text)), 32) AS t"
                + " FROM (SELECT i, ? AS n FROM generate_series(1, 4000) g(i)) s";
        String query = "WITH l AS (" + rows.replace("?", "i % 3000") + "), r AS ("
                + rows.replace("?", "500 + i % 2300") + ") " + select;
        try (NokvSqlEngine small = smallEngine(Long.MAX_VALUE); SqlSession session = session(small)) {
            assertIterableEquals(sql.rows(query).stream().map(Object::toString).sorted().toList(),
                    sql.rows(session, query).stream().map(Object::toString).sorted().toList());
            try (SqlResult abandoned = sql.run(session, query)) {
                while (small.scratch().usedBytes() == 0) {
                    assertNotNull(abandoned.next(), "the query ended without spilling");
                }
            }
            assertEquals(0, small.scratch().usedBytes());
        }
    }

    @Test
    void offsetsAndLimitsMayBeTheLargestBigint() {
        String query = "SELECT i FROM generate_series(1, 3) g(i)";
        assertEquals(2,
                sql.rows(query + " ORDER BY i OFFSET 1 FETCH FIRST " + Long.MAX_VALUE + " ROWS WITH TIES").size());
        assertEquals(List.of(),
                sql.rows(query + " ORDER BY i OFFSET " + Long.MAX_VALUE + " FETCH FIRST 1 ROW WITH TIES"));
        assertEquals(List.of(), sql.rows(query + " OFFSET " + Long.MAX_VALUE));
    }

    @Test
    void theLimitFailsAStatementAndLeavesNothingBehind() {
        try (NokvSqlEngine small = smallEngine(100_000); SqlSession session = session(small)) {
            assertEquals("53400", sql.failure(session, "CREATE TEMP TABLE t AS " + ROWS).sqlState());
            assertEquals("53400", sql.failure(session, ROWS + " ORDER BY t").sqlState());
            assertEquals(0, small.scratch().usedBytes());
            assertEquals(10, sql.update(session, "CREATE TEMP TABLE t AS " + ROWS + " LIMIT 10"));
        }
    }
}
