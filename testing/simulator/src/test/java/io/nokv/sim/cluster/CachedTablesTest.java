package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.engine.NokvSqlEngine;
import io.nokv.testing.TableHistory;
import io.nokv.testing.TableHistory.Step;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Permanent tables in a column cache with small pages: the results of a {@link TableHistory} are those of a server without a cache, and the store is read
 * only where it must be. {@code -Dnokv.seconds=N} continues each random test for N seconds.
 */
@Tag(Tier.INTEGRATION)
final class CachedTablesTest {
    private static final int ROWS = 2_000;
    private static final int PAGE_ROWS = 64;
    /** A scan reads this many rows from the store before it turns to the cache, and a statement reads a few of the catalog. */
    private static final int FIRST_ROWS = 512 + 20;
    private static final String SUM = "SELECT class, sum(n) FROM t WHERE n % 2 = 0 GROUP BY class ORDER BY class";

    /** A single server whose reads of the store are counted. */
    private static final class Server implements AutoCloseable {
        final RowCounter reads;
        final NamespaceUnderTest fs;
        final List<SqlClient> sessions;

        /** @param divides whether scans are divided and turn to the cache after one row */
        Server(long cacheBytes, boolean divides) {
            long caller = Thread.currentThread().threadId();
            reads = new RowCounter(() -> Thread.currentThread().threadId() == caller);
            fs = NamespaceUnderTest.open(ports -> reads.wrap(TestStore.KV.open(ports)),
                    ExecutorOptions.DEFAULT.withColumnCache(cacheBytes, PAGE_ROWS));
            fs.namespace().enablePostgresMode();
            NokvSqlEngine engine = divides
                    ? NokvSqlEngine.openDividing(fs.namespace(), fs.ports)
                    : NokvSqlEngine.open(fs.namespace(), fs.ports);
            sessions = Stream.generate(() -> new SqlClient(0, engine, fs.namespace(), "")).limit(2).toList();
        }

        Server fill(int rows) {
            run("CREATE TABLE t (id bigint PRIMARY KEY, class text, n bigint)");
            run("INSERT INTO t SELECT n, 'c' || n % 5, n * 7 % 1000 FROM generate_series(1, " + rows + ") n");
            return this;
        }

        List<List<Object>> run(String sql) {
            return sessions.getFirst().runText(sql);
        }

        /** Returns the rows that a statement reads from the store. */
        long cost(String sql) {
            long before = reads.count();
            run(sql);
            return reads.count() - before;
        }

        long warmCost(String sql) {
            IntStream.range(0, 4).forEach(_ -> run(sql));
            return cost(sql);
        }

        @Override
        public void close() {
            sessions.forEach(SqlClient::close);
            fs.close();
        }
    }

    private static String outcome(SqlClient session, String sql) {
        try {
            return session.runText(sql).toString();
        } catch (SqlFailure e) {
            assertTrue(List.of("22012", "25P02").contains(e.sqlState()), () -> sql + ": " + e);
            return e.sqlState();
        }
    }

    private static List<Step> steps(Random random, int rounds, boolean hasErrors) {
        TableHistory history = new TableHistory(random, ROWS, hasErrors);
        List<Step> steps = new ArrayList<>(history.create().stream().map(sql -> new Step(0, sql)).toList());
        IntStream.range(0, rounds).forEach(_ -> steps.addAll(history.next()));
        return steps;
    }

    private static List<String> withoutCache(List<Step> steps, boolean divides) {
        try (Server plain = new Server(0, divides)) {
            return steps.stream().map(step -> outcome(plain.sessions.get(step.session()), step.sql())).toList();
        }
    }

    private static void repeat(int times, BiConsumer<Random, Integer> body) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        TestSeed.check(CachedTablesTest.class, random -> {
            for (int i = 0; i < times || System.nanoTime() - end < 0; i++) {
                body.accept(random, i);
            }
        });
    }

    @Test
    void aServerReturnsTheRowsOfTheStore() {
        repeat(Tier.size(3, 12), (random, round) -> {
            // The last cache holds only a part of the table.
            boolean divides = round % 3 == 1;
            List<Step> steps = steps(random, 70, !divides);
            List<String> expected = withoutCache(steps, divides);
            try (Server cached = new Server(round % 3 == 2 ? 160_000 : 8 << 20, divides)) {
                for (int i = 0; i < steps.size(); i++) {
                    Step step = steps.get(i);
                    assertEquals(expected.get(i), outcome(cached.sessions.get(step.session()), step.sql()),
                            step::toString);
                }
            }
        });
    }

    @Test
    void aClusterReturnsThemDuringSplitsAndChangesOfLeaders() {
        repeat(1, (random, _) -> {
            List<Step> steps = steps(random, Tier.size(40, 120), false);
            List<String> expected = withoutCache(steps, false);
            World world = new World(random.nextLong(), new Knobs(0, 0, 0, 0, 0, 0, 0, 2_000_000_000),
                    "run the test again with its seed", null);
            SpreadSqlCluster cluster = new SpreadSqlCluster(world, 3);
            world.run(() -> {
                cluster.start();
                List<SqlClient> sessions = List.of(cluster.connect(cluster.gateway(), "admin"),
                        cluster.connect(cluster.store(), "admin"));
                for (int i = 0; i < steps.size(); i++) {
                    Step step = steps.get(i);
                    SqlClient session = sessions.get(step.session());
                    assertEquals(expected.get(i), cluster.on(session.node(), _ -> outcome(session, step.sql())),
                            step::toString);
                    if (i % 16 == 5) {
                        List<byte[]> keys = cluster.on(1,
                                process -> MountKeys.withinTable(process.namespace(), "boxes", ROWS / 7));
                        byte[] key = keys.get(random.nextInt(keys.size()));
                        cluster.split(key);
                        cluster.lead(key, 1L + random.nextInt(3));
                    }
                }
            });
        });
    }

    @Test
    void aWarmScanReadsOnlyTheChangedPage() {
        try (Server server = new Server(8 << 20, false).fill(10_000)) {
            assertTrue(server.cost(SUM) < 10_100, "a first scan builds no page");
            assertTrue(server.warmCost(SUM) < FIRST_ROWS);
            assertTrue(server.warmCost("SELECT id FROM t ORDER BY n DESC, id LIMIT 3") < FIRST_ROWS);
            server.run("UPDATE t SET n = 2000, class = 'new' WHERE id = 7000");
            long before = server.reads.count();
            assertEquals(List.of("new", 2000L), server.run(SUM).getLast().stream()
                    .map(value -> value instanceof Number number ? (Object) number.longValue() : value).toList());
            assertTrue(server.reads.count() - before < FIRST_ROWS + 2 * PAGE_ROWS);
            assertTrue(server.warmCost(SUM) < FIRST_ROWS);
        }
    }

    @Test
    void manyLookupsReadAnIndexFromTheCacheUntilItChanges() {
        String join = "SELECT count(*), sum(t.id) FROM generate_series(0, 99) g (i), LATERAL"
                + " (SELECT id FROM t WHERE n = 7 * g.i ORDER BY n, id LIMIT 5) t";
        try (Server server = new Server(8 << 20, false).fill(ROWS); Server plain = new Server(0, false).fill(ROWS)) {
            for (String change : List.of("CREATE INDEX ON t (n)", "UPDATE t SET n = 630 WHERE id < 4",
                    "DELETE FROM t WHERE n = 560")) {
                server.run(change);
                plain.run(change);
                assertEquals(plain.run(join), server.run(join), change);
                long cached = server.warmCost(join);
                assertTrue(2 * cached < plain.cost(join), cached + " reads against " + plain.cost(join));
                assertEquals(plain.run(join), server.run(join), change);
            }
        }
    }

    private static long cachedRows(List<List<Object>> plan) {
        return Pattern.compile(" cached=(\\d+)").matcher(plan.toString()).results()
                .mapToLong(count -> Long.parseLong(count.group(1))).sum();
    }

    @Test
    void explainAnalyzeCountsTheCachedRows() {
        try (Server server = new Server(8 << 20, false).fill(ROWS)) {
            assertEquals(0, cachedRows(server.run("EXPLAIN ANALYZE " + SUM)));
            server.warmCost(SUM);
            long warm = cachedRows(server.run("EXPLAIN ANALYZE " + SUM));
            assertTrue(warm > ROWS - FIRST_ROWS && warm <= ROWS, "cached rows: " + warm);
            String json = server.run("EXPLAIN (ANALYZE, FORMAT JSON) " + SUM).toString();
            assertTrue(json.contains("\"Rows Cached\":" + warm), json);
            server.run("UPDATE t SET n = 0 WHERE id = 1500");
            assertEquals(warm - PAGE_ROWS, cachedRows(server.run("EXPLAIN ANALYZE " + SUM)));
        }
    }

    @Test
    void aTableThatChangesConstantlyBuildsNoPage() {
        try (Server server = new Server(8 << 20, false).fill(2_000)) {
            for (int round = 0; round < 6; round++) {
                server.run("UPDATE t SET n = n + 1 WHERE id IN (SELECT generate_series(1, 2000, 8))");
                String query = "SELECT sum(n) FROM t";
                long before = server.reads.count();
                server.sessions.getLast().runText(query);
                long cost = server.reads.count() - before;
                assertTrue(cost >= 2_000 && cost < 2_100, "rows read: " + cost);
            }
        }
    }

    @Test
    void aLargeTableLeavesTheEntriesInTheCache() {
        String report = "SELECT uid, sum(size) FROM nokv.files GROUP BY uid";
        for (boolean isTableFirst : List.of(false, true)) {
            try (Server server = new Server(240_000, false).fill(30_000)) {
                server.run(
                        "INSERT INTO nokv.files (path, size) SELECT '/d' || n / 50 || '/f' || n, n FROM generate_series(1, 7000) n");
                server.fs.awaitBackground();
                if (isTableFirst) {
                    assertTrue(server.warmCost(SUM) < 29_000);
                }
                long warm = server.warmCost(report);
                assertTrue(warm < 100, "rows read: " + warm);
                assertTrue(server.warmCost(SUM) > 10_000, "the table fits into the cache");
                assertEquals(warm, server.cost(report));
            }
        }
    }

    /** A page is built in memory that no budget counts, so its size must not grow with the width of the rows. */
    @Test
    void wideRowsGetSmallerPagesThatStayCached() {
        int columns = 40;
        int rows = 512 + 4 * PAGE_ROWS;
        try (Server server = new Server(32 << 20, false)) {
            server.run("CREATE TABLE wide (id int PRIMARY KEY, " + eachColumn(columns, "c# text") + ")");
            server.run("INSERT INTO wide SELECT n, " + eachColumn(columns, "rpad(n::text, 240, 'x')")
                    + " FROM generate_series(1, " + rows + ") n");
            server.warmCost("SELECT count(c1) FROM wide");
            String all = "SELECT " + eachColumn(columns, "count(c#)") + " FROM wide";
            long warm = server.warmCost(all);
            assertTrue(warm < FIRST_ROWS, "rows read: " + warm);
            server.run("UPDATE wide SET c1 = NULL WHERE id = 650");
            long changed = server.cost(all) - warm;
            assertTrue(changed > 0 && changed < PAGE_ROWS / 4, "rows of the changed page: " + changed);
            assertEquals(rows - 1L, server.run(all).getFirst().getFirst());
            assertEquals(warm, server.warmCost(all));
        }
    }

    /** Returns a list with a copy of a text for each column, whose number replaces {@code #}. */
    private static String eachColumn(int columns, String text) {
        return String.join(", ", IntStream.rangeClosed(1, columns).mapToObj(c -> text.replace("#", "" + c)).toList());
    }

    /** A join batches its lookups only after 16 rows. */
    @ParameterizedTest
    @ValueSource(strings = {"JOIN t a ON a.id = j.id + 1", "LEFT JOIN t a ON a.id = j.id + 1",
            "JOIN t a ON a.id = j.id + 1 JOIN t b ON b.id = a.id + 1"})
    void aJoinDoesNotReadLockingOrVolatileRowsAhead(String join) {
        try (Server server = new Server(8 << 20, false).fill(2_000)) {
            server.run("CREATE SEQUENCE s");
            String joined = join + " WHERE coalesce(a.n, 0) >= 0";
            assertEquals(firstUnlockedRow(server, ""), firstUnlockedRow(server, joined));
            server.run("SELECT j.id FROM (SELECT nextval('s') AS id FROM t) j " + joined + " LIMIT 20");
            assertEquals(21, server.sessions.getFirst().number("SELECT nextval('s')"));
        }
    }

    /** Returns the first row that another session can lock while a query has returned 20 locked rows. */
    private static long firstUnlockedRow(Server server, String join) {
        server.run("BEGIN");
        assertEquals(20, server
                .run("SELECT j.id FROM (SELECT id FROM t ORDER BY id FOR UPDATE SKIP LOCKED) j " + join + " LIMIT 20")
                .size());
        long id = server.sessions.getLast().number("SELECT id FROM t ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED");
        server.run("ROLLBACK");
        return id;
    }

    @Test
    void aSemiOrAntiJoinHashesTheDistinctKeysOfACachedTable() {
        try (Server server = new Server(4 << 20, false).fill(ROWS)) {
            server.run("CREATE TABLE boxes (id bigint PRIMARY KEY, class text, n bigint)");
            server.run("INSERT INTO boxes SELECT id, 'c' || id % 5, nullif(id * 7 % 500, 0)"
                    + " FROM generate_series(1, 10000) id");
            server.run("CREATE INDEX ON boxes (n)");
            for (String keys : List.of("b.n = t.n", "b.n = t.n AND t.class = b.class")) {
                String matches = "EXISTS (SELECT 1 FROM boxes b WHERE " + keys + ")";
                String semi = "SELECT count(*) FROM t WHERE " + matches;
                String anti = "SELECT count(*) FROM t WHERE NOT " + matches;
                assertEquals("[[998]]", server.run(semi).toString());
                assertEquals("[[1002]]", server.run(anti).toString());
                String plan = server.run("EXPLAIN ANALYZE " + anti).toString();
                assertTrue(plan.contains("access[lookup, hash]"), plan);
                assertTrue(server.warmCost(anti) < ROWS, plan);
            }
        }
    }

    @Test
    void aJoinTakesItsLookupsFromTheCache() {
        try (Server server = new Server(8 << 20, false).fill(20_000)) {
            String join = "SELECT sum(t.n) FROM generate_series(1, 600) g(i) LEFT JOIN t ON t.id = 5000 + i * 7 % 500";
            server.warmCost(SUM);
            long cost = server.warmCost(join);
            assertTrue(cost < 100, "rows read: " + cost);
        }
    }
}
