package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Statements that differ in their constants share a plan, and mean what they mean without it. */
final class SharedPlansTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private SqlSession session;

    @BeforeEach
    void open() {
        SqlScriptTest.plantTree(sql.fs);
        session = sql.openSession();
        run("CREATE TABLE jobs (id bigserial PRIMARY KEY, name varchar(20), tries smallint DEFAULT 0, due timestamptz, data jsonb, done boolean)");
    }

    @AfterEach
    void close() {
        session.close();
        sql.close();
    }

    private List<String> run(String statement) {
        return sql.rows(session, statement).stream().map(SqlUnderTest::line).toList();
    }

    /** Runs each form 30 times, and counts its plans. # becomes the number of the round, and text between « and » becomes a list that grows. */
    private void assertPlansOfEach(int expected, String... forms) {
        Map<String, Long> plans = new TreeMap<>();
        for (int round = 10; round < 40; round++) {
            int first = round;
            for (String form : forms) {
                long before = sql.engine.plans().createdPlans();
                run(Pattern.compile("«(.*)»").matcher(form).replaceAll(item -> IntStream.range(0, first - 8)
                        .mapToObj(i -> item.group(1).replace("#", first + "" + i)).collect(Collectors.joining(", ")))
                        .replace("#", "" + round));
                plans.merge(form, sql.engine.plans().createdPlans() - before, Long::sum);
            }
        }
        plans.values().removeIf(count -> count == expected);
        assertEquals(Map.of(), plans);
    }

    @Test
    void aConstantThatSelectsAPartialIndexStaysInTheText() {
        run("CREATE INDEX waiting ON jobs (tries) WHERE name = 'waiting'");
        run("INSERT INTO jobs (name, tries) VALUES ('waiting', 1), ('failed', 1)");
        String query = "SELECT id FROM jobs WHERE name = '%s' AND tries = %d";
        for (int tries = 2; tries < 6; tries++) {
            run(query.formatted("other" + tries, tries));
            run(query.formatted("waiting", tries));
        }
        assertEquals(List.of("1"), run(query.formatted("waiting", 1)));
        assertEquals(List.of("2"), run(query.formatted("failed", 1)));
        SharedStatement shared = (SharedStatement) session.prepare(query.formatted("waiting", 7));
        assertEquals(List.of(true, false),
                List.of(shared.shared().sql().contains("'waiting'"), shared.shared().sql().contains("7")));
    }

    @Test
    void aDjangoSessionPlansEachShapeTwice() {
        assertPlansOfEach(2,
                "INSERT INTO \"jobs\" (\"name\", \"due\", \"data\", \"done\") VALUES ('n#', '2026-01-01T10:00:#+00:00'::timestamptz, '{\"a\": #}'::jsonb, false) RETURNING \"jobs\".\"id\"",
                "INSERT INTO \"jobs\" (\"name\", \"tries\") VALUES «('b#',  -#), (NULL, 1)» RETURNING \"jobs\".\"id\"",
                "SELECT \"jobs\".\"id\", \"jobs\".\"name\" FROM \"jobs\" WHERE \"jobs\".\"id\" = # LIMIT 21",
                "SELECT 1 AS \"a\" FROM \"jobs\" WHERE (\"jobs\".\"name\" = 'n#' AND NOT (\"jobs\".\"id\" = #)) LIMIT 1",
                "SELECT COUNT(*) AS \"__count\" FROM \"jobs\" WHERE UPPER(\"jobs\".\"name\"::text) LIKE UPPER('%#%')",
                "SELECT \"jobs\".\"id\" FROM \"jobs\" ORDER BY 1 DESC LIMIT 10 OFFSET #",
                "SELECT a.name, b.name FROM jobs a LEFT OUTER JOIN jobs b ON (a.tries = b.id) WHERE a.id IN («#»)",
                "UPDATE \"jobs\" SET \"name\" = 'm#', \"due\" = NULL WHERE \"jobs\".\"id\" = #",
                "DELETE FROM \"jobs\" WHERE \"jobs\".\"id\" IN («#»)");
    }

    @Test
    void aSchedulersLoopPlansEachShapeTwice() {
        run("CREATE TEMP TABLE seen (path text)");
        assertPlansOfEach(2, "INSERT INTO files (path, size) VALUES «('/in/#', #)»",
                "SELECT id FROM jobs WHERE due <= '2026-01-01 10:#' AND name IN ('a', 'b') ORDER BY id LIMIT # FOR UPDATE SKIP LOCKED",
                "UPDATE jobs SET tries = tries + # WHERE id = ANY(ARRAY[«#»])",
                "SELECT EXISTS (SELECT 1 FROM files WHERE path = '/in/#')",
                "SELECT path FROM files WHERE path LIKE '/in/#%' AND size BETWEEN # AND 9#",
                "SELECT size FROM files WHERE path IN («'/in/#'»)",
                "SELECT f.size FROM files f JOIN jobs j ON j.name = f.path WHERE f.path = '/in/#'",
                "UPDATE files SET xattrs = xattrs || '{\"user.run\": \"#\"}' WHERE path = '/in/#0'",
                "SELECT name FROM entries WHERE parent = INODE_OF('/in/#') AND name = 'n#'",
                "WITH gone AS (DELETE FROM jobs WHERE id = # RETURNING name) SELECT * FROM gone",
                "INSERT INTO seen VALUES ('/in/#')");
    }

    @Test
    void aTextThatDoesNotVaryKeepsItsOwnPlan() {
        assertPlansOfEach(1, "SELECT name FROM jobs WHERE id = 1");
        run("SET plan_cache_mode = force_custom_plan");
        assertPlansOfEach(30, "SELECT name FROM jobs WHERE id = #");
    }

    @Test
    void constantsKeepTheirMeaning() {
        run("INSERT INTO mounts (mount) VALUES ('other')");
        run("INSERT INTO files (mount, path) VALUES ('other', '/a/x')");
        try (PlanModes modes = new PlanModes(sql, sql::openSession)) {
            assertAll(
                    """
                            SELECT 1, 'a', size, name FROM files WHERE size > 100 ORDER BY 3 DESC LIMIT 2 OFFSET 1
                            SELECT path FROM files WHERE mount IN ('m', 'other') AND path LIKE '/a/%'
                            SELECT name FROM entries WHERE parent = INODE_OF('other:/a')
                            SELECT name FROM entries WHERE mount = 'other' AND parent = INODE_OF('/a')
                            SELECT name FROM entries WHERE mount = 'none' AND parent = INODE_OF('/a')
                            SELECT parent, count(*) FROM all_mounts.entries WHERE parent = 16777216 GROUP BY 1
                            SELECT path FROM SUBTREE('/a/b') WHERE size IN (10, 30, 31) AND type IN ('FILE', 'SYMLINK')
                            SELECT path FROM SUBTREE('/missing')
                            SELECT name FROM entries WHERE parent = INODE_OF('/odd') AND name LIKE 'back\\\\%'
                            SELECT path FROM files WHERE path IN ('/odd/\\xff\\xfe', '/top', 'top', '/a/', '/top')
                            SELECT table_name FROM information_schema.tables WHERE table_schema IN ('public', 'x')
                            SELECT path FROM files WHERE path = 'a long constant' AND missing = 1
                            SELECT path FROM files WHERE path = '/none' AND size = 'x'
                            SELECT path FROM files WHERE size = - -7 OR size = 101 -1 OR size = -2::int OR size=200--3
                            SELECT path FROM files WHERE name = U&'t\\006fp' OR name = N'z' OR name = 'a' COLLATE "C"
                            SELECT path FROM files WHERE size IN (7, 10) = true OR NOT size NOT IN (20, 30)
                            SELECT path FROM files WHERE size NOT IN (7, NULL) LIMIT -1
                            INSERT INTO files (mount, path) VALUES ('other', '/n'), (NULL, '/n')
                            INSERT INTO files (path, size) VALUES ('/n', 1), ('/o', 1 + 1)
                            INSERT INTO files (path, size) VALUES ('/n', 1), ('/o', 2, 3)
                            INSERT INTO files (path, size) VALUES ('/n', 1), ('/n', 2)
                            INSERT INTO files (path, size) VALUES ('/n', 1), ('/o', 2) LIMIT 1
                            INSERT INTO files (path, size) VALUES ('/n', 1), ('/o', 2) UNION VALUES ('/p', 3)
                            INSERT INTO files (path, type) VALUES ('/n/o', 'FILE'), ('/n', 'DIRECTORY') RETURNING path
                            INSERT INTO files (path, size) VALUES ('/top', 1), ('/n', 2) ON CONFLICT (path) DO UPDATE SET size = 9
                            UPDATE files SET xattrs = xattrs || '[1]' WHERE path = '/top'
                            UPDATE files SET xattrs = xattrs || '{"user.a": null, "user.b": "1"}' WHERE path = '/top'
                            """
                            .lines().map(each -> () -> modes.assertSame(each,
                                    "SELECT mount, path, size, xattrs FROM all_mounts.files")));
            assertFalse(modes.sharing.prepare("SELECT * FROM (SELECT mount AS m FROM files) WHERE m = 'other'")
                    .sharesPlan());
            assertTrue(modes.sharing.prepare("SELECT path FROM SUBTREE('/a')").sharesPlan());
        }
    }

    @Test
    void aSharedPlanRunsWithEachUsersPrivileges() {
        Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann", "GRANT SELECT ON MOUNT m TO ann",
                "INSERT INTO jobs (name) VALUES ('a')").forEach(this::run);
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        Function<String, PlanModes> login = user -> new PlanModes(sql,
                () -> sql.engine.forClients(access::as, access::isAdministrator)
                        .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC)));
        try (PlanModes root = login.apply("root"); PlanModes ann = login.apply("ann")) {
            for (String privileges : List.of("GRANT SELECT ON jobs TO ann", "GRANT ALL ON jobs TO ann",
                    "REVOKE ALL ON jobs FROM ann")) {
                run(privileges);
                for (String statement : List.of("UPDATE jobs SET tries = 2 WHERE id = 1",
                        "SELECT name FROM jobs WHERE id IN (1, 2)", "DELETE FROM files WHERE path = '/top'")) {
                    root.assertSame(statement, "TABLE jobs");
                    ann.assertSame(statement, "TABLE jobs");
                }
            }
            assertEquals(9, root.shared);
            assertEquals("42P01", sql.failure(ann.sharing, "SELECT name FROM jobs WHERE id IN (1, 3)").sqlState());
        }
    }

    @Test
    void eachRowOfAnInsertGetsItsOwnDefaults() {
        run("SET plan_cache_mode = force_generic_plan");
        run("CREATE TABLE t (id serial, u uuid DEFAULT gen_random_uuid() UNIQUE, v int CHECK (v > 0))");
        assertEquals(List.of("1|5", "2|6"), run("INSERT INTO t (v) VALUES (5), (6) RETURNING id, v"));
        assertEquals(List.of("3|7", "4|8"),
                run("INSERT INTO t VALUES (DEFAULT, DEFAULT, 7), (DEFAULT, DEFAULT, 8) RETURNING id, v"));
        assertEquals("23514", sql.failure(session, "INSERT INTO t (v) VALUES (1), (-1)").sqlState());
        assertEquals(List.of("4"), run("SELECT count(*) FROM t"));
    }

    @Test
    void aPreparedStatementFollowsTheDefinitionOfItsTable() {
        run("SET plan_cache_mode = force_generic_plan");
        String text = "INSERT INTO jobs (tries) VALUES ('007'), ('08')";
        PreparedSql insert = session.prepare(text);
        assertTrue(insert.sharesPlan());
        assertEquals("22023", sql.failure(session, text, 1).sqlState());
        sql.update("ALTER TABLE jobs ALTER tries TYPE text");
        assertEquals(2, session.execute(insert, List.of(), 1, 0, 0).updateCount());
        run(text);
        assertEquals(List.of("007", "08", "007", "08"), run("SELECT tries FROM jobs ORDER BY id"));
        sql.update("DROP TABLE jobs");
        assertEquals("42P01", sql.failure(session, text).sqlState());
    }

    @Test
    void returningEvaluatesTheJoinedValuesOfEachRow() {
        run("INSERT INTO jobs (name) VALUES ('a'), ('b')");
        assertEquals(List.of("true|true", "true|true"), run(
                "UPDATE jobs SET done = true FROM (VALUES (1, 'a%', ARRAY['a']), (2, 'b%', ARRAY['b'])) v (k, p, names)"
                        + " WHERE id = k RETURNING name LIKE v.p, name = ANY(v.names)"));
    }

    @Test
    void aPatternThatIsAParameterBoundsTheNames() {
        String query = "SELECT name FROM entries WHERE parent = INODE_OF('/a') AND name LIKE ?";
        assertTrue(sql.lines("EXPLAIN " + query, "t%").toString().contains("RangeScan"));
        assertEquals(List.of("twin"), sql.lines(query, "t%"));
        assertEquals(List.of("link", "twin"), sql.lines(query, "%in%"));
        assertEquals(List.of(), sql.lines(query, (Object) null));
    }

    @Test
    void constantsThatDecideTheAccessPathStayInTheText() {
        run("SET plan_cache_mode = force_generic_plan");
        run("CREATE VIEW pairs AS SELECT a.id, b.id AS other FROM jobs a LEFT JOIN jobs b ON b.id = a.tries");
        run("CREATE VIEW tagged AS SELECT 'job'::text AS tag, id FROM jobs UNION ALL SELECT 'file', size FROM files");
        assertEquals(List.of(), """
                SELECT id FROM pairs WHERE other IN (5, 6)
                SELECT (SELECT max(id) FROM pairs WHERE other IN (5, 6))
                SELECT a.id FROM jobs a LEFT JOIN jobs b ON b.id = a.tries WHERE b.id IN (5, 6)
                SELECT id FROM tagged WHERE tag = 'job'
                SELECT id FROM tagged WHERE tag IN ('job', 'run')
                SELECT name FROM jobs WHERE id NOT IN (1, 2)
                SELECT name FROM jobs WHERE NOT (id IN (1, 2))
                SELECT name FROM jobs WHERE id <> 0 AND id <> 1
                SELECT name FROM jobs WHERE id BETWEEN 1 AND 1
                SELECT id FROM jobs WHERE name LIKE 'k1'
                SELECT name FROM entries WHERE parent = INODE_OF('/') AND (name IN ('a', 'b') OR name LIKE 'p%')
                SELECT name FROM entries WHERE parent = INODE_OF('/') AND name >= 'a' AND name > 'm'
                SELECT name FROM entries WHERE parent = INODE_OF('/') AND name LIKE 'a%' AND name > 'am'
                """.lines().filter(each -> session.prepare(each).sharesPlan()).toList());
        assertPlansOfEach(1, "SELECT other FROM pairs WHERE id IN («#»)",
                "SELECT name FROM jobs WHERE id = # AND tries NOT IN («#»)",
                "SELECT size FROM files WHERE path LIKE '/#/%' AND path > '/#/m'");
    }
}
