package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.Waiter;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever a statement is at, it comes by a check point soon: there others get their turn and it sees that it was cancelled. */
class CheckPointsTest {
    private static final int ENTRIES = 100;
    private static final long MIB = 1L << 20;

    private final NamespaceUnderTest fs = TestStore.REFERENCE.namespace();
    private SqlSession session;
    private NokvSqlEngine engine;
    private int checkPoints;
    private int cancelAt;

    /** The real one, which counts the check points and cancels at one of them. */
    private final class Counting implements Scheduler {
        @Override
        public void makeWay() {
            if (++checkPoints == cancelAt) {
                assertTrue(session.cancel(1));
            }
        }

        @Override
        public void execute(String name, Runnable work) {
            fs.ports.scheduler().execute(name, work);
        }

        @Override
        public Timer after(long delayNanos, String name, Runnable work) {
            return fs.ports.scheduler().after(delayNanos, name, work);
        }

        @Override
        public <T> Promise<T> offload(String name, Supplier<T> job) {
            return fs.ports.scheduler().offload(name, job);
        }

        @Override
        public Waiter currentWaiter() {
            return fs.ports.scheduler().currentWaiter();
        }
    }

    @BeforeEach
    void open() {
        for (int i = 0; i < ENTRIES; i++) {
            fs.file(NamespaceUnderTest.ROOT, "file-" + i);
        }
        engine = NokvSqlEngine.open(fs.namespace(),
                new Ports(fs.ports.clock(), fs.ports.entropy(), new Counting(), new MemVfs()), 80 * MIB,
                Long.MAX_VALUE, null);
        session = engine.open(new SessionOptions(NamespaceUnderTest.MOUNT, ""));
    }

    @AfterEach
    void close() {
        session.close();
        assertEquals(0, engine.memory().usedBytes(), "everybody gave back what he took");
        fs.close();
    }

    private SqlResult execute(String sql, Object... parameters) {
        return session.execute(session.prepare(sql), Arrays.asList(parameters), 1, 0, 0);
    }

    private SqlFailure failure(String sql, Object... parameters) {
        return assertThrows(SqlFailure.class, () -> {
            try (SqlResult result = execute(sql, parameters)) {
                while (result.next() != null) {
                    // To the end.
                }
            }
        });
    }

    /** The number is a check point after the input was read, so in the middle of what the statement is here for. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
              10; SELECT count(*) FROM entries a, entries b, entries c, entries d, entries e WHERE a.size + b.size + c.size + d.size + e.size = 7
              10; SELECT count(*) FROM entries a, entries b, entries c, entries d, entries e WHERE EXISTS (SELECT 1 FROM entries f WHERE f.size = a.size + b.size + c.size + d.size + e.size + 1)
            1000; SELECT a.name FROM entries a, entries b ORDER BY b.name || a.name DESC
            1000; SELECT row_number() OVER (ORDER BY b.name || a.name DESC) FROM entries a, entries b
            1000; SELECT sum(a.size) OVER (ORDER BY a.name || b.name ROWS BETWEEN 500 PRECEDING AND CURRENT ROW) FROM entries a, entries b
            1000; SELECT string_agg(a.name, '' ORDER BY b.name || a.name DESC) FROM entries a, entries b
              10; SELECT count(DISTINCT a.name || b.name || c.name) FROM entries a, entries b, entries c
              10; SELECT 1 FROM entries a, entries b, entries c, entries d, entries e OFFSET 9999999999
            """)
    void everyOperatorComesByCheckPoints(int at, String sql) {
        cancelAt = at;
        assertEquals("57014", failure(sql).sqlState());
    }

    /** A check point follows each 64 rows or comparisons. A loop over all pairs of 4,000 rows would reach 250,000. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            11997; a JOIN b ON b.n BETWEEN a.n AND a.n + 2
             7999; a JOIN b ON a.n > b.n - 1 AND a.n < b.n + 2
            11998; a JOIN b ON a.n <= b.n + 1 AND b.n <= a.n + 1
             7997; a JOIN b ON a.n < b.n AND a.k <= b.k + 9 AND b.n < a.n + 3 AND b.n > 0
             7998; a JOIN b ON a.k = b.k AND b.n BETWEEN a.n AND a.n + 2
             4000; a LEFT JOIN b ON b.hole >= a.n AND b.hole < a.n + 1
             6000; a FULL JOIN b ON a.k = b.k AND b.hole BETWEEN a.n AND a.n
                1; a WHERE NOT EXISTS (SELECT 1 FROM b WHERE b.n > a.n)
            """)
    void aJoinOnARangeWithoutAnIndexIsNotQuadratic(long expected, String from) {
        for (String table : List.of("a", "b")) {
            execute("CREATE TABLE " + table + " AS SELECT n * 7 % 4000 AS n, n % 2 AS k,"
                    + " CASE WHEN n % 2 = 0 THEN n END AS hole FROM generate_series(0, 3999) n").close();
        }
        // The second engine has too little memory for a hash table.
        try (NokvSqlEngine small = NokvSqlEngine.open(fs.namespace(), engine.ports(), MIB / 2, Long.MAX_VALUE, null);
                SqlSession spills = small.open(new SessionOptions(NamespaceUnderTest.MOUNT, ""))) {
            for (SqlSession each : List.of(session, spills)) {
                checkPoints = 0;
                try (SqlResult result = each.execute(each.prepare("SELECT count(*) FROM " + from), List.of(), 1, 0,
                        0)) {
                    assertEquals(expected, result.next()[0]);
                }
                assertTrue(checkPoints < 15_000, checkPoints + " check points");
            }
        }
    }

    @Test
    void soDoesAPatternThatALongTextHardlyFits() {
        cancelAt = 10;
        assertEquals("57014",
                failure("SELECT repeat('a', 1000000) LIKE ?", "%" + "a".repeat(500_000) + "b_").sqlState());
    }

    @Test
    void searchingALongTextForAnotherTakesAsLongAsTheyAre() {
        String nearly = "a".repeat(500_000) + "b";
        try (SqlResult result = execute(
                "SELECT position(CAST(? AS VARCHAR) IN repeat('a', 1000000)), char_length(replace(repeat('a', 1000000), CAST(? AS VARCHAR), ''))",
                nearly,
                nearly)) {
            assertEquals(List.of("0", "1000000"), Arrays.stream(result.next()).map(String::valueOf).toList());
        }
    }

    @Test
    void textsAreRefusedBeforeTheyAreMade() {
        for (String sql : List.of("SELECT replace(repeat('a', 1000000), 'a', repeat('b', CAST(? AS INTEGER)))",
                "SELECT repeat('a', 1000000) || repeat('b', 1000 * CAST(? AS INTEGER))",
                "SELECT concat(repeat('a', 1000000), repeat('b', 1000 * CAST(? AS INTEGER)))",
                "SELECT overlay(repeat('a', 1000000) PLACING repeat('b', 1000 * CAST(? AS INTEGER)) FROM 1 FOR 0)")) {
            assertEquals("54000", failure(sql, 1_000).sqlState(), sql);
        }
    }

    @Test
    void statementsShareTheirMemory() {
        String sorted = "SELECT a.name, b.name, repeat('x', 100000) FROM entries a, entries b"
                + " WHERE a.name < 'file-14' ORDER BY b.name || a.name LIMIT ?";
        try (SqlResult first = execute(sorted, 400)) {
            assertTrue(first.next() != null);
            assertTrue(engine.memory().usedBytes() > 38 * MIB, () -> "taken: " + engine.memory().usedBytes());
            SqlSession other = engine.open(new SessionOptions(NamespaceUnderTest.MOUNT, ""));
            // A sort would continue on disk; a recursive query cannot.
            String wide = "WITH RECURSIVE t(x) AS (SELECT a.name || b.name || repeat('x', 100000) FROM entries a, entries b"
                    + " UNION SELECT x FROM t) SELECT x FROM t WHERE char_length(x) = 0";
            SqlResult second = other.execute(other.prepare(wide), List.of(), 1, 0, 0);
            SqlFailure refused = assertThrows(SqlFailure.class, second::next);
            assertEquals("53200", refused.sqlState());
            assertTrue(refused.getMessage().contains("running statements exceed their shared memory limit of 80 MiB"),
                    refused::getMessage);
            other.close();
        }
        assertEquals(0, engine.memory().usedBytes());
    }

    @Test
    void theTimeLimitDoesNotRunWhileTheClientIsBusyWithItsRows() {
        SqlResult result = session.execute(session.prepare("SELECT name FROM entries"), List.of(), 1, 0, 50);
        assertTrue(result.next() != null);
        result.pause();
        fs.clock.passMillis(1_000);
        assertTrue(result.next() != null);
        fs.clock.passMillis(51);
        SqlFailure late = assertThrows(SqlFailure.class, () -> {
            while (result.next() != null) {
                // Until the next look at the clock.
            }
        });
        assertEquals("57014", late.sqlState());
    }
}
