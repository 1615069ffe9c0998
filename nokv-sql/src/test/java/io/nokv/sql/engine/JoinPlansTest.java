package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the rows and pairs that joins examine, as EXPLAIN ANALYZE reports them. */
final class JoinPlansTest {
    private static final int ROWS = 1_000;
    private static final long LINEAR = 20L * ROWS;
    private static final Pattern EXAMINED = Pattern.compile(" examined=(\\d+)");
    private static final SqlUnderTest SQL = SqlUnderTest.open(TestStore.KV);

    @BeforeAll
    static void fill() {
        String numbers = " FROM generate_series(1, " + ROWS + ") n";
        for (String sql : List.of(
                "INSERT INTO files (path, size, xattrs) SELECT '/set/' || n || '.jpg', n, jsonb_build_object('user.id', md5(n::text))"
                        + numbers,
                "INSERT INTO files (path) SELECT '/set/' || n || '.txt'" + numbers + " WHERE n > 3",
                "INSERT INTO files (path) SELECT '/tree/' || n % 50 || '/' || n" + numbers,
                "INSERT INTO files (path, xattrs) VALUES ('/with-links/a', '{\"user.tag\": \"x\"}'), ('/with-links/c', '{}')",
                "INSERT INTO dentries (inode, parent, name) VALUES (INODE_OF('/with-links/a'), INODE_OF('/with-links'), 'b')",
                "CREATE TABLE items (id int PRIMARY KEY, uuid uuid, run int, loss int)", "CREATE INDEX ON items (run)",
                "INSERT INTO items SELECT n, md5(n::text)::uuid, n / 10, n" + numbers,
                "CREATE TABLE spans (lo int PRIMARY KEY, hi int)", "INSERT INTO spans SELECT n, n" + numbers,
                "CREATE TABLE notes (id int PRIMARY KEY, path text)", "CREATE INDEX ON notes (path)",
                "INSERT INTO notes SELECT n, '/tree/0/' || n % 10 * 50" + numbers,
                "CREATE VIEW spanned AS SELECT i.id, i.run, s.hi FROM items i JOIN spans s ON s.lo = i.loss",
                "CREATE VIEW best AS SELECT DISTINCT ON (run) run, loss FROM items ORDER BY run, loss DESC",
                "CREATE TEMP TABLE many (id int PRIMARY KEY, next int)", "INSERT INTO many SELECT n, n + 1" + numbers,
                "CREATE TEMP TABLE few (id int PRIMARY KEY)", "INSERT INTO few VALUES (5), (6)")) {
            SQL.update(sql);
        }
    }

    @AfterAll
    static void close() {
        SQL.close();
    }

    private static long examined(String plan) {
        return EXAMINED.matcher(plan).results().mapToLong(match -> Long.parseLong(match.group(1))).sum();
    }

    private static String plan(String query) {
        return String.join("\n", SQL.lines("EXPLAIN ANALYZE " + query));
    }

    private static void check(long maxExamined, Object expected, String query) {
        assertEquals(expected.toString(), String.join(" ", SQL.lines(query)), query);
        String plan = plan(query);
        System.out.println(examined(plan) + " examined: " + query);
        assertTrue(examined(plan) > 0 && examined(plan) <= maxExamined, query + "\n" + plan);
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "entries", "SUBTREE('/')"})
    void imagesFindTheirLabelFilesByTheStemOfTheName(String table) {
        String pair = "l.parent = i.parent AND l.name LIKE '%.txt' AND split_part(l.name, '.', 1) = split_part(i.name, '.', 1)";
        String images = "SELECT count(*) FROM " + table + " i ";
        check(LINEAR, 3,
                images + "WHERE i.name LIKE '%.jpg' AND NOT EXISTS (SELECT 1 FROM " + table + " l WHERE " + pair + ")");
        check(LINEAR, 3,
                images + "LEFT JOIN " + table + " l ON " + pair + " WHERE i.name LIKE '%.jpg' AND l.name IS NULL");
        check(LINEAR, ROWS - 3, images + "JOIN " + table + " l ON " + pair + " WHERE i.name LIKE '%.jpg'");
        check(LINEAR, 3,
                images + "WHERE i.name LIKE '%.jpg' AND (SELECT count(*) FROM " + table + " l WHERE " + pair + ") = 0");
    }

    @Test
    void filesAreLookedUpByInodeInBatches() {
        String inode = "(INODE_OF('/with-links/a'))";
        String wanted = "(VALUES " + inode + ", (INODE_OF('/with-links/c')), (NULL), (12345), " + inode + ") w (inode)";
        check(30, "/with-links/a /with-links/a /with-links/b /with-links/b /with-links/c",
                "SELECT path FROM " + wanted + " JOIN files USING (inode) ORDER BY 1");
        check(30, "7|5", "SELECT count(*), count(path) FROM " + wanted + " LEFT JOIN files USING (inode)");
        check(30, 2, "SELECT count(*) FROM " + wanted
                + " WHERE EXISTS (SELECT 1 FROM files f WHERE f.inode = w.inode AND name = 'b')");
        check(30, 2,
                "SELECT count(*) FROM " + wanted + " WHERE NOT EXISTS (SELECT 1 FROM files f WHERE f.inode = w.inode)");
        check(30, "x x x x",
                "SELECT xattrs ->> 'user.tag' FROM " + wanted + " JOIN files USING (inode) WHERE name < 'c'");
        assertTrue(plan("SELECT path FROM " + wanted + " JOIN files USING (inode)").contains("LookupJoin inner files"));
    }

    @Test
    void anAttributeIsHashedAsAUuid() {
        check(LINEAR, ROWS, "SELECT count(*) FROM files f JOIN items t ON (xattrs ->> 'user.id')::uuid = t.uuid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#::float8 / 3", "to_jsonb(#)", "ARRAY[#]", "# * interval '1 hour'",
            "convert_to(#::text, 'UTF8')"})
    void expressionsOfEveryTypeAreHashed(String expression) {
        for (String join : List.of("JOIN", "FULL JOIN")) {
            check(LINEAR, ROWS, "SELECT count(*) FROM many a " + join + " items b ON " + expression.replace("#", "a.id")
                    + " = " + expression.replace("#", "b.loss"));
        }
    }

    @Test
    void valuesThatAreNotDistinctAreHashed() {
        check(LINEAR, ROWS - 1, "SELECT count(*) FROM many a JOIN items b ON a.next IS NOT DISTINCT FROM b.loss");
        check(10, 2,
                "SELECT count(*) FROM (VALUES (1), (NULL)) a (k) JOIN (VALUES (1), (2), (NULL)) b (k) ON a.k IS NOT DISTINCT FROM b.k");
    }

    @Test
    void aKeyOnOneEndOfARangeDoesNotMakeItsJoinQuadratic() {
        check(LINEAR, ROWS, "SELECT count(*) FROM items JOIN spans ON loss BETWEEN lo AND hi");
        check(LINEAR, ROWS, "SELECT count(lo) FROM items LEFT JOIN spans ON loss BETWEEN lo AND hi");
        check(LINEAR, 1,
                "SELECT count(*) FROM many WHERE NOT EXISTS (SELECT 1 FROM spans WHERE next BETWEEN lo AND hi)");
    }

    @Test
    void aKeyIsLookedUpThroughAView() {
        check(10, 7, "SELECT v.hi FROM spans s LEFT JOIN spanned v ON v.id = s.hi WHERE s.lo = 7");
        check(100, "5 6", "SELECT v.hi FROM few LEFT JOIN spanned v USING (id)");
        check(100, "59 69", "SELECT loss FROM (VALUES (6), (5)) v (id) JOIN best ON run = id");
        check(100, "10 10", "SELECT n FROM few JOIN (SELECT run, count(*) AS n FROM items GROUP BY run) g ON run = id");
        check(100, 4,
                "SELECT count(*) FROM few JOIN (SELECT id FROM items UNION ALL SELECT lo FROM spans) u USING (id)");
        check(LINEAR, ROWS, "SELECT count(v.hi) FROM many LEFT JOIN spanned v USING (id)");
    }

    @Test
    void existsOverSeveralTablesMayHaveAnInequality() {
        check(LINEAR, ROWS,
                "SELECT count(*) FROM many m WHERE EXISTS (SELECT 1 FROM spanned v WHERE v.hi = m.id AND v.id < m.next)");
        check(30, 2,
                "SELECT count(*) FROM few f WHERE EXISTS (SELECT 1 FROM spanned v WHERE v.id = f.id + 1 AND v.hi > f.id)");
    }

    @Test
    void oneGroupIsReadThroughDistinctOnAndWindows() {
        check(30, 79, "SELECT loss FROM best WHERE run = 7");
        check(30, 70,
                "SELECT id FROM (SELECT id, run, rank() OVER (PARTITION BY run ORDER BY loss) AS place FROM items) r WHERE run = 7 AND place = 1");
    }

    @Test
    void aConditionDoesNotChangeWhichRowsASubqueryChooses() {
        check(LINEAR, "",
                "SELECT run FROM (SELECT DISTINCT ON (run) run, id FROM items ORDER BY run, id) d WHERE id = 71");
        check(LINEAR, "",
                "SELECT run FROM (SELECT DISTINCT ON (run) run FROM items ORDER BY run LIMIT 3) d WHERE run = 7");
        check(LINEAR, 2,
                "SELECT place FROM (SELECT id, rank() OVER (PARTITION BY run ORDER BY loss) AS place FROM items) r WHERE id = 71");
        check(LINEAR, 5, "SELECT id FROM few JOIN (SELECT id FROM items ORDER BY id LIMIT 5) l USING (id)");
    }

    @Test
    void rejectedRowsAndPairsAreCounted() {
        assertEquals(2L * ROWS + ROWS + 2,
                examined(plan("SELECT count(*) FROM few a FULL JOIN many b ON a.id + b.id = 0")));
        assertEquals(ROWS, examined(plan("SELECT id FROM items WHERE loss < 0")));
        for (String table : List.of("files", "entries", "SUBTREE('/')")) {
            for (String query : List.of("SELECT name FROM # WHERE size = 7",
                    "SELECT max(name) FROM # WHERE size = 7")) {
                assertEquals(SQL.value("SELECT count(*) FROM entries"), examined(plan(query.replace("#", table))),
                        query + table);
            }
        }
    }

    @Test
    void theSmallerInputDrivesAJoinWithoutPermanentTables() {
        check(60, 13, "SELECT sum(next) FROM many JOIN few USING (id)");
        check(60, 13, "SELECT sum(next) FROM few JOIN many USING (id)");
        check(400, 20, "SELECT count(*) FROM many JOIN SUBTREE('/tree/7') f ON id = f.name::int");
        check(400, 20, "SELECT count(*) FROM many JOIN files f ON id = f.size + 1 WHERE path LIKE '/tree/7/%'");
    }

    @Test
    void aCastDoesNotFailOnFilesThatTheJoinDoesNotNeed() {
        String match = "f.path = '/tree/' || id % 50 || '/' || id AND f.name::int > 0";
        check(LINEAR, ROWS, "SELECT count(*) FROM many JOIN files f ON " + match);
        check(LINEAR, ROWS, "SELECT count(f.path) FROM many LEFT JOIN files f ON " + match);
        check(LINEAR, ROWS,
                "SELECT sum((SELECT count(*) FROM entries e WHERE e.parent = d.inode AND e.name::int > 0)) FROM READDIRPLUS('/tree') d");
        assertEquals("22P02", SQL.state(
                "SELECT count(*) FROM many JOIN files f ON f.path = '/set/' || id || '.jpg' AND f.name::int > 0"));
    }

    @Test
    void adjacentRowsOfOneFileShareALookup() {
        check(3, "1 1 NULL 2",
                "SELECT f.size FROM (VALUES (1), (1), (0), (2)) v (n) LEFT JOIN files f ON f.path = '/set/' || n || '.jpg'");
    }

    @Test
    void aCommonMountDoesNotConnectTwoTables() {
        check(100, 1,
                "SELECT count(*) FROM entries a JOIN entries c ON c.mount = a.mount JOIN entries b ON b.mount = a.mount AND b.inode = a.parent AND c.inode = b.parent WHERE a.parent = inode_of('/tree/7') AND a.name = '7'");
    }

    @Test
    void aJoinInTheOrderOfThePathsStopsAtItsLimit() {
        check(200, "/set /set/1.jpg", "SELECT path FROM files f JOIN inodes i USING (inode) ORDER BY path LIMIT 2");
    }

    @Test
    void aCommonOwnerDoesNotDisplaceTheWalkOfEachDirectory() {
        for (String join : List.of("JOIN", "LEFT JOIN")) {
            check(LINEAR, ROWS, "SELECT count(*) FROM files d " + join
                    + " files f ON starts_with(f.path, d.path || '/') AND f.uid = d.uid WHERE d.path LIKE '/tree/%' AND d.depth = 2");
        }
    }

    @Test
    void theFilesOfOneDirectoryLookItUpOnce() {
        check(25, 20, "SELECT count(p.name) FROM READDIRPLUS('/tree/7') f LEFT JOIN entries p ON p.inode = f.parent");
    }

    @Test
    void filesWithoutNotesReadOneIndexEntryEach() {
        check(35, 11,
                "SELECT count(*) FROM files f WHERE path LIKE '/tree/0/%' AND NOT EXISTS (SELECT 1 FROM notes n WHERE n.path = f.path)");
        check(35, "11|0",
                "SELECT count(*), count(n.path) FROM files f LEFT JOIN notes n ON n.path = f.path WHERE f.path LIKE '/tree/0/%' AND n.id IS NULL");
        check(5, "NULL x",
                "SELECT p FROM (VALUES (NULL), ('x'), ('/tree/0/50')) v (p) WHERE NOT EXISTS (SELECT 1 FROM notes WHERE path = p)");
    }

    @Test
    void aPrefixNarrowsTheSubtreeOfTheRoot() {
        check(25, 20, "SELECT count(*) FROM SUBTREE('/') WHERE path LIKE '/tree/7/%'");
        check(25, 20, "SELECT count(DISTINCT path) FROM SUBTREE('/') WHERE path LIKE '/tree/7/%'");
    }

    @Test
    void aJoinMayHaveMoreInputsThanOneGraph() {
        String joins = IntStream.range(1, 67)
                .mapToObj(i -> " JOIN few t" + i + " ON t" + i + ".id = t" + (i - 1) + ".id")
                .collect(Collectors.joining());
        assertEquals(2L, SQL.value("SELECT count(*) FROM few t0" + joins));
    }

    @Test
    void theKeysThatAnIndexOfFilesReturnsAreExamined() {
        try (SqlUnderTest own = SqlUnderTest.open(TestStore.KV)) {
            own.update("INSERT INTO files (path, size) SELECT '/' || n, n / 5 FROM generate_series(1, 500) n");
            own.update("CREATE INDEX ON files (size)");
            String plan = String.join("\n", own.lines("EXPLAIN ANALYZE SELECT name FROM entries WHERE size = 7"));
            assertEquals(5 + 5, examined(plan), plan);
        }
    }

    @Test
    void anEqualityInEveryBranchOfACorrelatedConditionIsHashed() {
        check(LINEAR, ROWS - 4,
                "SELECT count(*) FROM items i WHERE EXISTS (SELECT 1 FROM (SELECT lo, hi FROM spans UNION ALL SELECT id, loss FROM items) u"
                        + " WHERE i.loss = u.hi AND i.id <= 5 OR i.loss = u.hi AND u.lo > 9)");
    }
}
