package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.KeyValues;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ranges of TABLE_RANGES cover each row once, have similar sizes, read few rows, and do not depend on hidden ones. */
@Tag(Tier.INTEGRATION)
final class TableRangesTest {
    private static final int PARTS = 8;
    private static final int FLAT = 24_000;
    private static final AtomicLong SCANNED = new AtomicLong();

    private static SqlUnderTest sql;

    @BeforeAll
    static void load() {
        sql = new SqlUnderTest(NamespaceUnderTest.open(ports -> counting(TestStore.KV.open(ports), TxnRunner.class),
                ExecutorOptions.DEFAULT.withColumnCache(0, 1)));
        // The sizes of the directories below /tree fall steeply.
        Stream.of("INSERT INTO files (path, xattrs) SELECT '/flat/' || md5(i::text), jsonb_build_object('user.n', i)"
                + " FROM generate_series(1, " + FLAT + ") AS s (i)",
                "INSERT INTO files (path) SELECT '/tree/d' || 9000 / i || '/\\xff''q' || i % 17 || '/é' || i"
                        + " FROM generate_series(1, 9000) AS s (i)",
                "INSERT INTO files (path) VALUES ('/tree.txt'), ('/tree0'), ('/small/a'), ('/small/b')",
                "INSERT INTO files (path, target) VALUES ('/link', 'tree')",
                "CREATE TABLE keyed (path text PRIMARY KEY, size bigint)",
                "INSERT INTO keyed SELECT path, size FROM files",
                "CREATE TABLE plain AS SELECT path, inode FROM files", "CREATE INDEX ON plain (inode)",
                "CREATE TABLE empty (a int)", "CREATE USER root SUPERUSER", "CREATE USER ada",
                "GRANT SELECT ON DIRECTORY '/tree' TO ada", "GRANT SELECT ON DIRECTORY '/tree/d1' TO ada",
                "GRANT INSERT ON plain TO ada", "CREATE USER bob UID 7 GID 7", "GRANT SELECT ON MOUNT m TO bob",
                "CREATE USER eve", "GRANT SELECT ON DIRECTORY '/flat' TO eve",
                "UPDATE files SET mode = 448 WHERE path = '/flat'").forEach(sql::update);
        sql.fs.awaitBackground();
    }

    /** Returns a store, view or cursor that counts the rows of its scans. */
    private static <T> T counting(Object target, Class<T> type) {
        Thread test = Thread.currentThread();
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
            if (type == View.Rows.class && Thread.currentThread().equals(test)) {
                SCANNED.addAndGet(method.getName().equals("take")
                        ? ((KeyValues) arguments[1]).count()
                        : method.getName().equals("next") ? 1 : 0);
            }
            Class<?> returned = method.getReturnType();
            return result != null && (returned == View.class || returned == View.Rows.class)
                    ? counting(result, returned)
                    : result;
        }));
    }

    @AfterAll
    static void close() {
        sql.close();
    }

    private static SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions("m", user, user, ZoneOffset.UTC));
    }

    private static List<List<Object>> ranges(SqlSession session, String table, String subtree) {
        return sql.rows(session, "SELECT predicate, estimated_rows FROM TABLE_RANGES(?, ?, ?) ORDER BY part", table,
                PARTS, subtree);
    }

    /** @param maxShare of the table's rows that the function may scan */
    @ParameterizedTest
    @CsvSource({"root, files,, 0.3", "root, files, /flat, 0.1", "root, files, /tree/, 1.5", "root, entries,, 0.1",
            "root, xattrs,, 0.1", "root, keyed,, 0.1", "root, plain,, 0.1", "ada, files,, 1.5", "ada, entries,, 1.5",
            "eve, files,, 0.1", "eve, entries,, 0.1", "eve, xattrs,, 4", "bob, files,, 4", "bob, entries,, 6"})
    void rangesCoverEachRowOnceAndHaveSimilarSizes(String user, String table, String subtree, double maxShare) {
        try (SqlSession session = login(user)) {
            SCANNED.set(0);
            List<List<Object>> ranges = ranges(session, table, subtree);
            long scanned = SCANNED.get();
            String select = "SELECT " + (table.matches("entries|xattrs") ? "inode::text" : "path") + " FROM " + table;
            List<String> expected = sql.rows(session,
                    select + (subtree == null ? "" : " WHERE path LIKE '" + subtree.replaceAll("/$", "") + "/%'"))
                    .stream().map(SqlUnderTest::line).sorted().toList();
            List<String> found = new ArrayList<>();
            double mean = (double) expected.size() / PARTS;
            for (List<Object> range : ranges) {
                List<List<Object>> rows = sql.rows(session, select + " WHERE " + range.getFirst());
                assertTrue(rows.size() < 1.6 * mean, rows.size() + " rows in " + range + " of " + ranges);
                assertEquals(rows.size(), (Long) range.get(1), 0.6 * mean, ranges::toString);
                rows.forEach(row -> found.add(SqlUnderTest.line(row)));
            }
            assertEquals(PARTS, ranges.size());
            assertEquals(expected, found.stream().sorted().toList());
            assertTrue(scanned <= maxShare * expected.size(), scanned + " rows scanned of " + expected.size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "entries", "xattrs", "keyed", "plain"})
    void theRangesTogetherScanTheTableOnce(String table) {
        String select = "SELECT " + (table.equals("keyed") ? "size" : "inode") + " FROM " + table
                + " FOR VERSION AS OF " + sql.fs.namespace().readVersion();
        List<List<Object>> ranges = ranges(sql.session, table, null);
        SCANNED.set(0);
        sql.rows(select);
        long whole = SCANNED.getAndSet(0);
        ranges.forEach(range -> sql.rows(select + " WHERE " + range.getFirst()));
        assertTrue(whole >= FLAT && SCANNED.get() <= 1.2 * whole, SCANNED + " rows against " + whole);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "bob"})
    void hiddenEntriesChangeNothing(String user) {
        try (SqlSession session = login(user)) {
            Supplier<List<?>> all = () -> Stream.of("files", "entries", "xattrs")
                    .map(table -> ranges(session, table, null)).toList();
            List<?> before = all.get();
            sql.update(
                    "INSERT INTO files (path) SELECT '/flat/" + user + "' || i FROM generate_series(1, 500) AS s (i)");
            assertEquals(before, all.get());
            sql.update("DELETE FROM files WHERE path LIKE '/flat/" + user + "%'");
            assertEquals(ranges(session, "files", "/none").toString().replace("none", "flat"),
                    ranges(session, "files", "/flat").toString());
        }
    }

    @Test
    void aTableNeedsThePrivilegeSelect() {
        try (SqlSession ada = login("ada")) {
            assertEquals("42501", sql.failure(ada, "SELECT * FROM TABLE_RANGES('plain', 2)").sqlState());
            assertEquals("42P01", sql.failure(ada, "SELECT * FROM TABLE_RANGES('keyed', 2)").sqlState());
        }
    }

    @Test
    void smallAndMissingInputsHaveFewRanges() {
        assertEquals(List.of("0|IN_KEY_RANGE('', '')|0"), sql.lines("SELECT * FROM TABLE_RANGES('empty', 4)"));
        assertEquals(
                List.of("0|path >= '/small/' AND path < '/small/b'|1", "1|path >= '/small/b' AND path < '/small0'|1"),
                sql.lines("SELECT * FROM TABLE_RANGES('files', 4, '/small')"));
        for (String path : List.of("/none", "/tree.txt", "/tree.txt/a", "/link/d1")) {
            assertEquals(List.of("0"), sql.lines("SELECT estimated_rows FROM TABLE_RANGES('files', 4, ?)", path));
        }
    }

    @Test
    void aVersionHasItsOwnSizes() {
        sql.update("CREATE TABLE later AS SELECT 1 AS a");
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/small', label => 'v1')");
        sql.update("INSERT INTO later VALUES (2)");
        assertEquals(1L, sql.value("SELECT estimated_rows FROM TABLE_RANGES('later', 1, snapshot => 'v1')"));
        assertEquals(2L, sql.value("SELECT estimated_rows FROM TABLE_RANGES('Later', 1)"));
    }

    @Test
    void aTableIsNamedAsInAStatement() {
        sql.update("CREATE TABLE \"Odd.Name\" AS SELECT 1 AS a");
        for (String name : List.of("\"Odd.Name\"", "public.\"odd.name\"", "m.PUBLIC.\"Odd.Name\"")) {
            assertEquals(1L, sql.value("SELECT estimated_rows FROM TABLE_RANGES(?, 1)", name), name);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"keyed | k.path >= '/tree/d1' AND k.path < '/tree/d2'",
            "keyed | path IN ('/tree0', '/flat')",
            "plain | inode < 3 << 24 OR path = '/tree0'", "plain | inode = 2 << 24"})
    void aRangeCombinesWithOtherConditions(String table, String condition) {
        String count = "SELECT count(*) FROM " + table + " k WHERE (" + condition + ")";
        assertEquals(sql.value(count), ranges(sql.session, table, null).stream()
                .mapToLong(range -> (Long) sql.value(count + " AND (" + range.getFirst() + ")")).sum());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {"22023 | TABLE_RANGES('files', 0)",
            "22023 | TABLE_RANGES('files', 5000)",
            "22023 | TABLE_RANGES('entries', 2, '/tree')", "22023 | TABLE_RANGES('files', 2, 'tree')",
            "22004 | TABLE_RANGES(NULL, 2)", "42P01 | TABLE_RANGES('quotas', 2)",
            "42P01 | TABLE_RANGES('pg_temp.plain', 2)", "42P01 | TABLE_RANGES('other.public.plain', 2)",
            "42602 | TABLE_RANGES('a b', 2)",
            "0A000 | files WHERE IN_KEY_RANGE('', '')",
            "0A000 | plain WHERE NOT IN_KEY_RANGE('', '')", "0A000 | plain WHERE IN_KEY_RANGE('0', '')",
            "0A000 | plain, keyed WHERE IN_KEY_RANGE('', '')"})
    void badInputIsRejected(String state, String from) {
        assertEquals(state, sql.state("SELECT * FROM " + from));
    }
}
