package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Views, defaults and checks keep their meaning through later DDL and in other sessions. */
final class BoundViewsTest extends DefinitionFixture {
    @BeforeEach
    void createTables() {
        execute("CREATE TABLE t (k int PRIMARY KEY, a int, spare int)", "INSERT INTO t VALUES (1, 10, 0), (2, 20, 0)",
                "CREATE TABLE u (k int, b int)", "INSERT INTO u VALUES (1, 7)");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aViewFollowsRenamedColumnsAndIgnoresNewOnes(boolean isBound) {
        execute("INSERT INTO files (path) VALUES ('/good'), ('/bad')",
                "CREATE TABLE rejected AS SELECT '/bad'::text AS path");
        BiConsumer<String, String> create = isBound
                ? (name, query) -> execute("CREATE VIEW " + name + " AS " + query)
                : this::createUnboundView;
        create.accept("doomed", "SELECT path FROM files WHERE path IN (SELECT path FROM rejected)");
        create.accept("joined", "SELECT k, a, b FROM t NATURAL JOIN u");
        execute("ALTER TABLE rejected RENAME path TO image", "ALTER TABLE u ADD a int",
                "DELETE FROM files WHERE path IN (SELECT path FROM doomed)");
        check("/good", "SELECT path FROM files");
        check("1|10|7", "TABLE joined");
        String printed = "SELECT path FROM files WHERE path IN (SELECT path FROM (SELECT image AS path FROM rejected) AS rejected)";
        assertEquals(printed, rows("SELECT pg_get_viewdef('doomed'::regclass)").replace("\"", ""));
        assertFalse(sql.fs.namespace().storedViews().find("m", "doomed").query().startsWith("SELECT"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"VIEW", "TEMP VIEW"})
    void everyFormOfReferenceKeepsItsRows(String kind) {
        rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        List<String> queries = List.of("TABLE t", "SELECT k, a FROM t GROUP BY k",
                "WITH w AS (TABLE t), x (p, q) AS (TABLE u) SELECT a, q FROM w, x", "SELECT to_jsonb(t) FROM t",
                "SELECT count(*) FROM t, u",
                "SELECT y FROM t x (w, y, z)", "SELECT public.t.a FROM ONLY (public.t)WHERE a > 10",
                "SELECT x.a FROM t x TABLESAMPLE SYSTEM (100)",
                "SELECT a FROM t WHERE EXISTS (SELECT * FROM u WHERE a = 10)", "SELECT * FROM t JOIN u USING (k)",
                "SELECT a FROM t FOR VERSION AS OF 'v1'",
                "WITH t2 AS (SELECT a FROM\"t\") SELECT t2.a FROM t2, t ORDER BY k, 1 LIMIT 1",
                "SELECT * EXCLUDE (k) FROM t", "SELECT a / 10 AS x FROM t GROUP BY x",
                "SELECT * FROM u PIVOT (sum(b) FOR k IN (1 AS one))",
                "SELECT count(*) FROM (SELECT DISTINCT * FROM t) d", "SELECT n FROM u, generate_series(6, b) n",
                "SELECT DISTINCT ON (spare) k FROM t ORDER BY spare, a DESC",
                "SELECT sum(k) OVER w FROM t WINDOW w AS (ORDER BY a)", "SELECT a, b FROM (t JOIN u USING (k)) j",
                "SELECT (SELECT z FROM u, (SELECT k AS z) s) FROM t",
                "SELECT u.b, e FROM u, jsonb_array_elements('[1]') e");
        List<String> expected = queries.stream().map(this::rows).toList();
        IntStream.range(0, queries.size()).forEach(i -> execute("CREATE " + kind + " v" + i + " AS " + queries.get(i)));
        execute("ALTER TABLE t RENAME a TO x", "ALTER TABLE t RENAME k TO a", "ALTER TABLE t ADD k int",
                "ALTER TABLE u ADD a int, ADD e int", "ALTER TABLE t RENAME TO t2");
        for (int i = 0; i < queries.size(); i++) {
            assertEquals(expected.get(i), rows("TABLE v" + i), queries.get(i));
            check(expected.get(i), rows("SELECT pg_get_viewdef('v" + i + "'::regclass)"));
        }
        assertEquals(List.of(), notices);
    }

    @Test
    void aPinnedSessionAndAnotherSessionsViewFindTheirColumns() {
        execute("CREATE VIEW v AS SELECT a FROM t", "CREATE TEMP VIEW own AS SELECT a FROM t",
                "CREATE TEMP TABLE t (a int)");
        rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        try (SqlSession other = sql.openSession()) {
            sql.update(other, "ALTER TABLE t RENAME a TO x");
            sql.update(other, "ALTER TABLE t RENAME k TO a");
        }
        check("10 20", "TABLE own");
        check("10 20", "SELECT * FROM v FOR UPDATE");
        execute("SET nokv.snapshot = 'v1'");
        check("10 20", "TABLE v");
        assertEquals(List.of(), notices);
    }

    @Test
    void aTableThatTakesTheOldNameIsReadIfItHasTheColumns() {
        execute("CREATE VIEW v AS SELECT a FROM t", "ALTER TABLE t RENAME TO former", "CREATE TABLE t (other int)");
        noticed("view v still reads \"former\"");
        check("10 20", "TABLE v");
        execute("DROP TABLE t CASCADE", "CREATE TABLE t AS SELECT 5 AS a", "DROP TABLE former CASCADE");
        noticed("view v now reads");
        check("5", "TABLE v");
    }

    @ParameterizedTest
    @CsvSource({"VIEW, float8", "VIEW, text", "TEMP VIEW, numeric"})
    void aReplacementWithAnotherTypeNeverShowsTheOldRows(String kind, String type) {
        execute("CREATE " + kind + " v AS SELECT a FROM t", "CREATE TABLE fresh AS SELECT 5::" + type + " AS a",
                "ALTER TABLE t RENAME TO former");
        fails("2BP01", "ALTER TABLE fresh RENAME TO t");
        check("10 20", "TABLE v");
        execute("ALTER TABLE fresh ALTER a TYPE int USING a::int", "ALTER TABLE fresh RENAME TO t");
        check("5", "TABLE v");
    }

    @Test
    void aViewThatAnEarlierReleaseHasBrokenWaitsForItsColumns() {
        execute("CREATE VIEW v AS SELECT k FROM t WHERE k IN (SELECT k FROM u)");
        try (NamespaceTxn txn = sql.fs.namespace().begin()) {
            txn.tables("m").drop(txn.tables("m").find("u"));
            txn.commit();
        }
        execute("DROP TABLE IF EXISTS u");
        fails("42P01", "TABLE v");
        execute("CREATE TABLE u AS SELECT 2 AS other");
        fails("42703", "TABLE v");
        execute("SET search_path = ''");
        fails("42703", "SELECT pg_get_viewdef('public.v'::regclass)");
        execute("ALTER TABLE u RENAME other TO k");
        check("2", "TABLE v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"VIEW", "TEMP VIEW"})
    void aDropUnderAViewNeedsCascade(String kind) {
        execute("CREATE TYPE e AS ENUM ('x')", "CREATE SEQUENCE s", "CREATE VIEW below AS SELECT b FROM u",
                "CREATE " + kind + " v AS SELECT a, b, 'x'::e AS label, is_called FROM t, below, s");
        for (String statement : List.of("DROP TABLE t", "DROP TABLE IF EXISTS u RESTRICT", "DROP VIEW below",
                "DROP TYPE e", "DROP SEQUENCE s", "ALTER TABLE t DROP a", "ALTER TABLE t DROP a, ADD a int")) {
            fails("2BP01", statement);
            check("10|7|x|false 20|7|x|false", "TABLE v");
        }
        fails("0A000", "ALTER TABLE t ALTER a TYPE text");
        execute("ALTER TABLE t DROP spare", "DROP VIEW v", "DROP TABLE t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TABLE", "TEMP TABLE"})
    void aCopyKeepsTheLimitsOfItsColumns(String kind) {
        execute("CREATE TABLE a (n numeric(6, 2), s varchar(2), c char(3), i timestamp(0), l varchar(2)[], x text)",
                "INSERT INTO a VALUES (1.5, 'ab', 'a', '2026-01-01', '{a}', 'x')",
                "CREATE " + kind + " b AS SELECT *, n + 1 AS sum, x::varchar(5) AS cut FROM a");
        check("numeric(6,2), character varying(2), character(3), timestamp(0) without time zone,"
                + " character varying(2)[], text, numeric, character varying(5)",
                "SELECT string_agg(format_type(atttypid, atttypmod), ', ' ORDER BY attnum) FROM pg_attribute"
                        + " WHERE attrelid = 'b'::regclass AND attnum > 0");
        check("1.50|a  ", "SELECT n, c FROM b");
        check("1.24", "UPDATE b SET n = 1.235 RETURNING n");
        fails("22001", "UPDATE b SET s = 'abc'");
        fails("22003", "UPDATE b SET n = 10000");
        assertEquals(List.of(), notices);
    }

    @Test
    void anUnrelatedTemporaryViewLeavesAStatementInAutocommitMode() {
        execute("CREATE TEMP VIEW own AS TABLE t", "CREATE TEMP TABLE taken AS SELECT * FROM SNAPSHOT_SUBTREE('/')");
        check("1", "SELECT count(*) FROM taken");
    }

    @Test
    void cascadeDropsExactlyTheDependentViews() {
        String views = "SELECT viewname FROM pg_views WHERE schemaname IN ('public', 'pg_temp')";
        execute("CREATE TYPE e AS ENUM ('x')", "CREATE SEQUENCE s", "CREATE VIEW of_type AS SELECT 'x'::e",
                "CREATE VIEW of_sequence AS SELECT is_called FROM s",
                "CREATE VIEW of_a AS SELECT a FROM t", "CREATE VIEW of_k AS SELECT k FROM (SELECT * FROM t) x",
                "CREATE VIEW above AS TABLE of_k", "CREATE TEMP VIEW own AS TABLE above",
                "ALTER SEQUENCE s RENAME TO s2");
        check("false", "TABLE of_sequence");
        execute("DROP TYPE e CASCADE", "DROP SEQUENCE s2 CASCADE", "ALTER TABLE t DROP a CASCADE", "BEGIN",
                "DROP VIEW above CASCADE");
        check("of_k", views);
        execute("ROLLBACK");
        check("1 2", "TABLE own");
        execute("DROP TABLE t CASCADE");
        check("", views);
    }

    @Test
    void theViewsOfOtherUsersAreUpdatedWithoutBeingNamed() {
        execute("CREATE USER root SUPERUSER", "CREATE USER ada", "GRANT SELECT ON MOUNT m TO ada",
                "ALTER TABLE t OWNER TO ada", "CREATE VIEW secret AS SELECT a FROM t");
        login("ada");
        execute("ALTER TABLE t RENAME TO moved", "BEGIN", "DROP TABLE moved CASCADE", "ROLLBACK");
        noticed("another user's view");
        login("root");
        check("10 20", "TABLE secret");
    }

    @Test
    void aColumnUnderAViewCanOnlyChangeItsRange() {
        execute("CREATE VIEW v AS SELECT a / 3 FROM t", "ALTER TABLE t ALTER a TYPE bigint, ALTER spare TYPE text");
        fails("0A000", "ALTER TABLE t ALTER a TYPE numeric");
        check("3 6", "TABLE v");
    }

    @Test
    void enumConstantsFollowTheirLabelsAndTypes() {
        execute("CREATE TYPE e AS ENUM ('a', 'b')",
                "CREATE TABLE jobs (s e CHECK (s <> 'b' OR note = 'b'), note text DEFAULT 'a'::e)",
                "INSERT INTO jobs VALUES ('a', 'a'), ('b', 'b')",
                "CREATE VIEW v AS SELECT note, s = 'a' AS p, s IN ('a'::e) AS q, s = ANY ('{a}') AS r, s = ANY (ARRAY['a']::e[]) AS w, note = 'a' AS z FROM jobs");
        String before = rows("TABLE v");
        execute("ALTER TYPE e RENAME VALUE 'a' TO 'c'", "ALTER TYPE e RENAME VALUE 'b' TO 'a'",
                "ALTER TYPE e RENAME TO f");
        check(before, "TABLE v");
        fails("23514", "INSERT INTO jobs VALUES ('a', 'a')");
        check("c", "INSERT INTO jobs (s) VALUES ('c') RETURNING note");
    }

    @Test
    void aConstantTimeKeepsItsZoneAndNowStaysCurrent() {
        execute("CREATE TABLE seen AS SELECT '2026-01-01 03:00+00'::timestamptz AS i",
                "CREATE VIEW v AS SELECT i > '2026-01-01' AS a, min(i) > timestamptz '2026-01-01' AS b, '2026-01-01' AS c FROM seen GROUP BY i > '2026-01-01'",
                "CREATE VIEW clock AS SELECT 'now'::timestamptz AS i", "SET TIME ZONE 'America/New_York'");
        check("true|true|2026-01-01", "TABLE v");
        sql.fs.clock.passNanos(5_000_000);
        check("true", "SELECT i = now() FROM clock");
    }

    @Test
    void aViewKeepsItsDialect() {
        execute("CREATE TABLE d AS SELECT 'ßx'::text AS s, 5::float8 AS f, 7::bigint AS n, DATE '2026-02-01' AS day");
        for (String value : List.of("s LIKE '%\\x%'", "(extract(month FROM day) + 2) / 3", "upper(s)", "f::text",
                "avg(n)", "sum(n)", "avg(n) OVER ()", "1e0 / 3",
                "concat(n > 1)", "day + interval '1 day'", "(SELECT stddev(k) FROM (VALUES (1), (2)) t (k))",
                "sum(DISTINCT n) FILTER (WHERE n > 1) / 2", "0.1::real + f")) {
            String row = "(SELECT 'ßx'::text AS s, 5::float8 AS f, 7::bigint AS n, DATE '2026-02-01' AS day) d";
            String expected = SqlUnderTest
                    .line(sql.rowsIn(Dialect.NOKV, "SELECT " + value + " FROM " + row).getFirst());
            execute("DROP VIEW IF EXISTS v",
                    "CREATE VIEW v AS /* nokv.dialect=nokv */ SELECT " + value + " AS x FROM d");
            assertEquals(expected, rows("SELECT DISTINCT x FROM v, u WHERE x IS NOT NULL"), value);
        }
        execute("CREATE VIEW w AS /* nokv.dialect=nokv */ SELECT s, upper(s) AS x, f, f::text AS y FROM d");
        check("false|false", "SELECT x = upper(s), y = f::text FROM w");
    }

    @Test
    void aViewKeepsTheCaseOfQuotedNames() {
        execute("CREATE VIEW \"Recent\" (\"Id\") AS SELECT k, a AS \"createdAt\" FROM t");
        assertEquals(List.of("Id", "createdAt"),
                session.prepare("SELECT * FROM recent").columns().stream().map(Column::label).toList());
        check("Id createdAt", "SELECT column_name FROM information_schema.columns WHERE table_name = 'Recent'");
    }

    @Test
    void aTemporaryViewThatIsCreatedDuringARenameKeepsItsColumn() {
        try (SqlSession other = sql.openSession()) {
            execute("BEGIN", "ALTER TABLE u RENAME k TO x");
            sql.update(other, "CREATE TEMP VIEW v AS SELECT k FROM t WHERE k IN (SELECT k FROM u)");
            execute("COMMIT");
            assertEquals("1", RowLocksTest.run(other, "TABLE v"));
        }
    }

    @Test
    void aDefaultKeepsItsValueWhenItsColumnIsConverted() {
        execute("CREATE TABLE d (n int DEFAULT '007', b boolean DEFAULT 'y')",
                "ALTER TABLE d ALTER n TYPE text, ALTER b TYPE text");
        check("7|true", "INSERT INTO d DEFAULT VALUES RETURNING *");
    }

    @Test
    void aViewOfAnEarlierTimeIgnoresTheZoneOfItsReader() {
        sql.fs.clock.passNanos(5_000_000);
        String then = rows("SELECT now()::timestamp::text");
        sql.fs.clock.passNanos(5_000_000);
        execute("ALTER TABLE t DROP a", "CREATE VIEW v AS SELECT a FROM t FOR SYSTEM_TIME AS OF '" + then + "'",
                "SET TIME ZONE 'Asia/Tokyo'");
        check("10 20", "TABLE v");
    }

    @Test
    void aMigrationDoesNotUndoAConcurrentReplacement() {
        execute("CREATE VIEW v AS SELECT a FROM t", "BEGIN", "ALTER TABLE t RENAME a TO x");
        try (SqlSession other = sql.openSession()) {
            sql.update(other, "CREATE OR REPLACE VIEW v AS SELECT 10 AS a");
        }
        SqlFailure conflict = assertThrows(SqlFailure.class, () -> execute("INSERT INTO u VALUES (2, 2)", "COMMIT"));
        assertEquals("40001", conflict.sqlState());
        execute("ROLLBACK");
        check("10", "TABLE v");
    }

    @Test
    void aMigrationRecreatesAViewAndItsTableInOneTransaction() {
        execute("CREATE VIEW v AS SELECT a FROM t", "BEGIN", "ALTER TABLE t RENAME a TO x", "DROP VIEW v",
                "ALTER TABLE t ALTER x TYPE text", "CREATE VIEW v AS SELECT x FROM t",
                "CREATE TABLE n AS SELECT 'new'::text AS x", "ALTER TABLE t RENAME TO old",
                "ALTER TABLE n RENAME TO t", "DROP TABLE old",
                "ALTER TABLE t RENAME x TO y", "COMMIT",
                "CREATE TEMP TABLE own AS SELECT 1 AS p, 2 AS q", "CREATE TEMP VIEW w AS SELECT p FROM own",
                "ALTER TABLE own RENAME p TO r", "ALTER TABLE own RENAME q TO p");
        check("new|1", "SELECT * FROM v, w");
        fails("2BP01", "DROP TABLE own");
    }

    @Test
    void aColumnThatOnlyPassesThroughAStarOverAJoinCanBeDropped() {
        execute("CREATE VIEW v AS SELECT k + a + b AS n FROM (SELECT * FROM t JOIN u USING (k)) x",
                "ALTER TABLE t DROP spare", "ALTER TABLE u RENAME b TO c", "ALTER TABLE t ADD b int");
        check("18", "TABLE v");
    }

    @Test
    void aColumnThatOnlyPassesThroughAStarCanBeDropped() {
        execute("CREATE VIEW v AS WITH w AS (SELECT * FROM t) SELECT a FROM (SELECT * FROM w) x WHERE EXISTS (SELECT * FROM u)",
                "ALTER TABLE t DROP spare", "ALTER TABLE u DROP b");
        check("10 20", "TABLE v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISTINCT *", "k, b + 1 AS c"})
    void aNaturalJoinWithASubqueryUsesOnlyTheCommonColumns(String columns) {
        execute("CREATE VIEW v AS SELECT a FROM (SELECT " + columns + " FROM u) y NATURAL JOIN t",
                "ALTER TABLE t DROP spare");
        check("10", "TABLE v");
    }
}
