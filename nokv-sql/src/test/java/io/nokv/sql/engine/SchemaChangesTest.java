package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Types, sequences, views and checks as two sessions use them. */
final class SchemaChangesTest {
    private static final String DONE = "changed 0";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final SqlSession a = sql.openSession();
    private final SqlSession b = sql.openSession();

    @AfterEach
    void close() {
        a.close();
        b.close();
        sql.close();
    }

    @Test
    void viewsCommitAndRollBackWithTheirTables() {
        assertEquals(DONE, run(a, "BEGIN"));
        assertEquals("changed 1", run(a, "CREATE TABLE t AS SELECT 1 AS x"));
        assertEquals(DONE, run(a, "CREATE VIEW v AS SELECT x FROM t"));
        assertEquals(DONE, run(a, "SAVEPOINT s"));
        assertEquals(DONE, run(a, "CREATE OR REPLACE VIEW v AS SELECT x + 1 AS x FROM t"));
        assertEquals("2", run(a, "SELECT x FROM v"));
        assertEquals(DONE, run(a, "ROLLBACK TO s"));
        assertEquals("SELECT x FROM t", run(a, "SELECT definition FROM pg_views WHERE viewname = 'v'"));
        assertEquals("42P01", run(b, "SELECT x FROM v"));
        assertEquals(DONE, run(a, "COMMIT"));
        assertEquals(DONE, run(a, "BEGIN"));
        assertEquals(DONE, run(a, "DROP VIEW v"));
        assertEquals("1", run(b, "SELECT x FROM v"));
        assertEquals("42P01", run(a, "SELECT x FROM v"));
        assertEquals(DONE, run(a, "ROLLBACK"));
        assertEquals("1", run(a, "SELECT x FROM v"));
        assertEquals(DONE, run(a, "BEGIN"));
        assertEquals(DONE, run(a, "CREATE VIEW w AS SELECT 1"));
        assertEquals(DONE, run(b, "CREATE TABLE w (x int)"));
        assertEquals("40001", run(a, "COMMIT"));
    }

    @Test
    void aNewColumnConflictsWithAChangeOfItsType() {
        assertEquals(DONE, run(a, "CREATE TYPE e AS ENUM ('z')"));
        assertEquals(DONE, run(a, "BEGIN"));
        assertEquals(DONE, run(a, "CREATE TABLE t (x e)"));
        assertEquals(DONE, run(b, "ALTER TYPE e ADD VALUE 'a'"));
        assertEquals("40001", run(a, "COMMIT"));
        assertEquals(DONE, run(a, "BEGIN"));
        assertEquals(DONE, run(a, "DROP TYPE e"));
        assertEquals(DONE, run(b, "CREATE TABLE t (x e)"));
        assertEquals("40001", run(a, "COMMIT"));
    }

    @Test
    void enumsKeepTheirOrderAndTheirHistory() {
        assertEquals(DONE, run(a, "CREATE TYPE e AS ENUM ('z', 'a')"));
        assertEquals(DONE, run(a, "CREATE TABLE t (x e CHECK (x <= 'a'))"));
        assertEquals("changed 200", run(a, "INSERT INTO t VALUES " + "('a'), ".repeat(199) + "('z')"));
        assertEquals(List.of(List.of(199L)), sql.rows(a, "SELECT count(*) FROM t WHERE x > ?", "z"));
        sql.lines("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'before')");
        assertEquals(DONE, run(a, "ALTER TYPE e RENAME VALUE 'a' TO 'b'"));
        assertEquals(DONE, run(a, "ALTER TYPE e RENAME VALUE 'z' TO 'y'"));
        assertEquals("y b", run(b, "SELECT DISTINCT x FROM t ORDER BY x"));
        assertEquals("z", run(b, "SELECT min(x) FROM t FOR VERSION AS OF 'before'"));
        assertEquals("42804", run(b, "SELECT x FROM t EXCEPT SELECT x FROM t FOR VERSION AS OF 'before'"));
        assertEquals("22P02", run(b, "SELECT greatest(x, 'nope') FROM t"));
        assertEquals("0A000", run(b, "CREATE TABLE u (x e[])"));
        assertEquals("42710", run(b, "CREATE TYPE integer AS ENUM ()"));
    }

    @Test
    void setvalIsPartOfItsTransaction() {
        assertEquals(DONE, run(a, "CREATE TABLE t (id serial)"));
        assertEquals(DONE, run(a, "BEGIN"));
        assertEquals("1", run(a, "INSERT INTO t DEFAULT VALUES RETURNING id"));
        assertEquals("500", run(a, "SELECT setval('t_id_seq', 500)"));
        assertEquals("501", run(a, "INSERT INTO t DEFAULT VALUES RETURNING id"));
        assertEquals(DONE, run(a, "ROLLBACK"));
        assertEquals("2", run(b, "INSERT INTO t DEFAULT VALUES RETURNING id"));
        assertEquals("0A000", run(a, "INSERT INTO t SELECT setval('t_id_seq', 9)"));
        assertEquals(DONE, run(a, "BEGIN READ ONLY"));
        assertEquals("25006", run(a, "SELECT setval('t_id_seq', 9)"));
    }

    @Test
    void aNewIncrementSkipsValuesDrawnAfterTheTransactionBegan() {
        assertEquals(DONE, run(a, "CREATE SEQUENCE s"));
        assertEquals(DONE, run(a, "BEGIN ISOLATION LEVEL REPEATABLE READ"));
        assertEquals("1", run(a, "SELECT nextval('s')"));
        assertEquals("100", run(b, "SELECT max(nextval('s')) FROM generate_series(1, 99)"));
        assertEquals(DONE, run(a, "ALTER SEQUENCE s INCREMENT 2"));
        assertEquals(DONE, run(a, "COMMIT"));
        assertEquals("true", run(b, "SELECT nextval('s') > 100"));
    }

    @Test
    void aWidenedSerialGetsTheWiderMaximum() {
        assertEquals(DONE, run(a, "CREATE TABLE t (id serial)"));
        assertEquals("2147483647", run(a, "SELECT setval('t_id_seq', 2147483647)"));
        assertEquals(DONE, run(a, "ALTER TABLE t ALTER id TYPE bigint"));
        assertEquals("2147483648", run(b, "INSERT INTO t DEFAULT VALUES RETURNING id"));
    }

    @Test
    void constantTimesKeepTheZoneOfTheirDefinition() {
        assertEquals(DONE, run(a, "SET TIME ZONE 'Asia/Tokyo'"));
        assertEquals(DONE, run(a,
                "CREATE TABLE t (a timestamptz DEFAULT '2026-01-01' CHECK (a >= '2026-01-01'), s text CHECK (s = '2026-01-01'))"));
        assertEquals(DONE, run(a,
                "ALTER TABLE t ADD CHECK (a IN (timestamptz '2026-01-01') AND a = ANY ('{2026-01-01}') AND a > DATE '2020-01-01')"));
        assertEquals(DONE, run(a, "ALTER TABLE t ADD CHECK (a = timestamp '2025-12-31 15:00' AT TIME ZONE 'UTC')"));
        assertEquals("changed 1", run(a, "INSERT INTO t VALUES ('2026-01-01')"));
        assertEquals("changed 1", run(b, "UPDATE t SET s = '2026-01-01'"));
        assertEquals("changed 1", run(b, "INSERT INTO t DEFAULT VALUES"));
        assertEquals("23514", run(b, "UPDATE t SET a = '2025-12-31 14:59'"));
    }

    @Test
    void eachCheckKeepsTheDialectOfItsDefinition() {
        assertEquals(DONE, run(a, "CREATE TABLE t (s text CHECK (s LIKE 'a\\_'), u text)"));
        assertEquals(DONE, run(b, "ALTER TABLE t ADD CHECK (/* nokv.dialect=nokv */ u LIKE 'a\\_')"));
        for (SqlSession writer : List.of(a, b)) {
            assertEquals("changed 1", run(writer, "INSERT INTO t VALUES ('a_', 'a\\b')"));
            assertEquals("23514", run(writer, "UPDATE t SET s = u"));
            assertEquals("23514", run(writer, "UPDATE t SET u = s"));
            assertEquals(DONE, run(writer, "ALTER TABLE t ALTER s TYPE text USING s"));
        }
    }

    @Test
    void todayInACheckIsTheDayOfItsDefinition() {
        assertEquals(DONE, run(a, "SET TIME ZONE 'Pacific/Kiritimati'"));
        assertEquals(DONE, run(b, "SET TIME ZONE 'Pacific/Pago_Pago'"));
        assertEquals(DONE, run(a, "CREATE TABLE t (d date CHECK (d = 'today'), i timestamptz CHECK (i = 'tomorrow'),"
                + " s text CHECK (s = 'today'))"));
        assertEquals("changed 1", run(a, "INSERT INTO t VALUES ('today', 'tomorrow')"));
        assertEquals("changed 1", run(b, "UPDATE t SET s = 'today'"));
        assertEquals("23514", run(b, "UPDATE t SET d = 'today'"));
    }

    @Test
    void eachDefaultKeepsTheDialectOfItsDefinition() {
        assertEquals(DONE, run(a, "CREATE TABLE t (k int, p text DEFAULT upper('ß'),"
                + " r text DEFAULT concat(true, gen_random_uuid()))"));
        assertEquals("0A000", run(b, "ALTER TABLE t ADD n text DEFAULT /* nokv.dialect=nokv */ upper('ß')"));
        assertEquals(DONE, run(b, "ALTER TABLE t ADD n text, ALTER n SET DEFAULT /* nokv.dialect=nokv */ upper('ß')"));
        assertEquals(DONE, run(b, "CREATE TABLE u (LIKE t INCLUDING DEFAULTS)"));
        for (SqlSession writer : List.of(a, b)) {
            assertEquals("changed 2", run(writer, "INSERT INTO t (k) VALUES (1), (2)"));
            assertEquals("changed 3", run(writer, "INSERT INTO t SELECT generate_series(1, 3)"));
            assertEquals("changed 200", run(writer,
                    "INSERT INTO u VALUES " + "(1, DEFAULT, DEFAULT, DEFAULT), ".repeat(199)
                            + "(1, DEFAULT, DEFAULT, DEFAULT)"));
            run(writer, "UPDATE t SET p = DEFAULT, r = DEFAULT, n = DEFAULT WHERE k = 1");
        }
        assertEquals("ß-SS-37-410", run(a, "SELECT concat_ws('-', p, n, length(r), count(DISTINCT r))"
                + " FROM (TABLE t UNION ALL TABLE u) x GROUP BY p, n, length(r)"));
    }

    @Test
    void nextvalDrawsFromTheLatestDefinition() {
        assertEquals(DONE, run(a, "CREATE SEQUENCE s"));

        assertEquals(DONE, run(b, "BEGIN ISOLATION LEVEL REPEATABLE READ"));
        assertEquals("1", run(b, "SELECT nextval('s')"));
        assertEquals("2", run(a, "SELECT setval('s', nextval('s'))"));
        assertEquals("3", run(a, "SELECT nextval('s')"));
        assertEquals("4", run(b, "SELECT nextval('s')"));
        assertEquals("4", run(b, "SELECT currval('s')"));
        assertEquals(DONE, run(a, "CREATE TABLE t (id int)"));
        assertEquals(DONE, run(a, "ALTER SEQUENCE s RESTART 50 OWNED BY t.id"));
        assertEquals("50", run(b, "SELECT nextval('s')"));
        assertEquals(DONE, run(a, "DROP TABLE t"));
        assertEquals("42P01", run(b, "SELECT nextval('s')"));
    }
}
