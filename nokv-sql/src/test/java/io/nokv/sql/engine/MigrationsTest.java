package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** DDL waits for the transactions that depend on a table, and warns if a definition does not mean what it says. */
@Tag(Tier.SYSTEM)
final class MigrationsTest extends DefinitionFixture {
    @BeforeEach
    void createTable() {
        execute("CREATE TABLE t (k serial PRIMARY KEY, n int CHECK (n < '9'))", "INSERT INTO t (n) VALUES (1)");
    }

    /** Returns the outcome of {@code second}, which must wait for the transaction of {@code first}. */
    private String after(String first, String second) {
        try (SqlSession other = sql.openSession()) {
            execute("BEGIN", first);
            CompletableFuture<String> waiting = blocked(other, second);
            execute("COMMIT");
            return result(waiting);
        }
    }

    @Test
    void aNewViewAndTheDdlOfItsSourcesWaitForEachOther() {
        assertEquals("0A000",
                after("CREATE VIEW v AS SELECT n / 2 AS half FROM t", "ALTER TABLE t ALTER n TYPE numeric"));
        assertEquals("42703", after("ALTER TABLE t RENAME n TO m", "CREATE VIEW w AS SELECT n FROM t"));
        assertEquals("changed 0", after("CREATE VIEW w AS TABLE t", "DROP TABLE t CASCADE"));
        check("", "SELECT viewname FROM pg_views WHERE viewname IN ('v', 'w')");
        execute("CREATE TYPE e AS ENUM ('a')");
        assertEquals("changed 0",
                after("CREATE VIEW v AS SELECT 'a'::e::text AS label", "ALTER TYPE e RENAME VALUE 'a' TO 'b'"));
        check("b", "TABLE v");
    }

    @Test
    void rowLocksAndDdlWaitForEachOther() {
        assertEquals("5",
                after("ALTER TABLE t ALTER n TYPE int USING n * 5", "SELECT n FROM t FOR UPDATE SKIP LOCKED"));
        assertEquals("changed 0", after("SELECT n FROM t FOR SHARE", "TRUNCATE t"));
        try (SqlSession other = sql.openSession()) {
            execute("BEGIN", "LOCK t");
            assertEquals("55P03", run(other, "SELECT n FROM t FOR UPDATE NOWAIT"));
        }
    }

    @Test
    void theLocksOfReadersConflictOnlyWithTheExclusiveModes() {
        try (SqlSession other = sql.openSession()) {
            for (String reader : List.of("SELECT n FROM t FOR UPDATE", "LOCK t IN ROW SHARE MODE",
                    "LOCK t IN ACCESS SHARE MODE")) {
                execute("BEGIN", reader);
                for (String mode : List.of("ROW SHARE", "SHARE", "SHARE ROW EXCLUSIVE", "ACCESS EXCLUSIVE")) {
                    run(other, "BEGIN");
                    assertEquals(mode.equals("ACCESS EXCLUSIVE") ? "55P03" : "changed 0",
                            run(other, "LOCK t IN " + mode + " MODE NOWAIT"), reader + ", " + mode);
                    run(other, "ROLLBACK");
                }
                execute("COMMIT");
            }
        }
    }

    @Test
    void waitingDdlLetsATransactionLockAndWriteInEitherOrder() {
        List<String> steps = List.of("SELECT n FROM t FOR UPDATE", "UPDATE t SET n = 2");
        try (SqlSession other = sql.openSession()) {
            for (int first = 0; first < 2; first++) {
                execute("BEGIN", steps.get(first));
                CompletableFuture<String> waiting = blocked(other, "ALTER TABLE t ADD c" + first + " int");
                execute(steps.get(1 - first), "COMMIT");
                assertEquals("changed 0", result(waiting));
            }
        }
    }

    @Test
    void aTemporaryCopySharesTheSequenceIfItsCreatorMayInsert() {
        execute("CREATE TABLE runs (id serial PRIMARY KEY, name text)", "CREATE USER root SUPERUSER", "CREATE USER ann",
                "CREATE USER bob", "GRANT SELECT ON MOUNT m TO ann", "GRANT SELECT ON MOUNT m TO bob",
                "GRANT SELECT, INSERT ON runs TO ann", "GRANT SELECT ON runs TO bob");
        String copy = "CREATE TEMP TABLE s (LIKE runs INCLUDING ALL)";
        for (String user : List.of("ann", "root")) {
            login(user);
            execute(copy, "INSERT INTO s (name) VALUES ('a')", "BEGIN", "INSERT INTO s (name) VALUES ('b')",
                    "INSERT INTO runs SELECT * FROM s ON CONFLICT DO NOTHING", "COMMIT");
        }
        execute("INSERT INTO runs (name) VALUES ('c')");
        check("1|a 2|b 3|a 4|b 5|c", "TABLE runs");
        assertEquals(List.of(), notices);

        execute("CREATE TABLE kept (LIKE s INCLUDING ALL)");
        check("true", "INSERT INTO kept (name) VALUES ('d') RETURNING id > 5");
        login("bob");
        execute(copy, "INSERT INTO s (name) VALUES ('e')");
        noticed("its own sequence");
    }

    @Test
    void aDefinitionThatKeepsItsMeaningCausesNoWarning() {
        execute("ALTER TABLE t ALTER n TYPE bigint, ADD a interval(6), ADD b numeric(2, 2), ADD c interval(0), ADD d numeric(5, -2)");
        assertEquals(List.of(), notices);
        execute("CREATE TABLE u (LIKE t INCLUDING DEFAULTS)");
        assertEquals(List.of(), notices);
        execute("INSERT INTO u TABLE t", "INSERT INTO u (n) VALUES (2)");
        check("2", "SELECT count(DISTINCT k) FROM u");
    }

    @Test
    void aNewTypeMustKeepTheConstantsOfChecks() {
        fails("42804", "ALTER TABLE t ALTER n TYPE text");
        execute("ALTER TABLE t ALTER n TYPE numeric", "ALTER TABLE t ALTER n TYPE text, DROP CONSTRAINT t_n_check",
                "CREATE TYPE e AS ENUM ('b', 'a')",
                "CREATE TABLE c (a int CHECK (a <> '07'), b timestamp CHECK (b > '2020-01-01 12:00'), d date CHECK (d > '2020-01-01'), s text CHECK (s IN ('a', 'b')))");
        fails("42804", "ALTER TABLE c ALTER a TYPE text");
        fails("42804", "ALTER TABLE c ALTER b TYPE date");
        execute("ALTER TABLE c ALTER b TYPE timestamptz, ALTER d TYPE timestamp, ALTER s TYPE e USING s::e");
    }

    @Test
    void aLockingClauseReachesSamplesAndLockingSubqueries() {
        try (SqlSession other = sql.openSession()) {
            for (String from : List.of("t TABLESAMPLE BERNOULLI (100)", "(SELECT * FROM t FOR SHARE) s",
                    "(SELECT t.* FROM t, t AS u FOR SHARE OF u) s")) {
                execute("BEGIN");
                check("1", "SELECT n FROM " + from + " FOR UPDATE");
                assertEquals("55P03", run(other, "SELECT n FROM t FOR SHARE NOWAIT"), from);
                execute("COMMIT");
            }
        }
    }

    @Test
    void viewsAndReadOnlyOrLargeTransactionsHoldOffDdl() {
        execute("CREATE VIEW v AS TABLE t",
                "CREATE TABLE large AS SELECT generate_series(1, " + RowLockRequest.MAX_WRITE_LOCKS + ") AS n");
        try (SqlSession other = sql.openSession()) {
            for (String steps : List.of("BEGIN; LOCK v IN ACCESS SHARE MODE",
                    "BEGIN READ ONLY; LOCK t IN ACCESS SHARE MODE",
                    "BEGIN; DELETE FROM large; SELECT n FROM t FOR UPDATE")) {
                execute(steps.split("; ", -1));
                run(other, "BEGIN");
                assertEquals("55P03", run(other, "LOCK t NOWAIT"), steps);
                run(other, "ROLLBACK");
                execute("ROLLBACK");
            }
        }
    }

    @Test
    void aRestartedStatementReleasesAnAdvisoryLockOnce() {
        try (SqlSession other = sql.openSession()) {
            run(other, "SELECT pg_advisory_lock(5)");
            execute("BEGIN", "UPDATE t SET n = 2");
            CompletableFuture<String> waiting = blocked(other, "UPDATE t SET n = 3 WHERE pg_advisory_unlock(5)");
            execute("COMMIT");
            assertEquals("changed 1", result(waiting));
        }
    }

    @Test
    void aTableFromAQueryHasOnlyTheLimitsThatEveryRowInherits() {
        execute("CREATE TABLE sized (v varchar(3), n numeric(4, 1))", "CREATE VIEW shown AS TABLE sized");
        Map.of("SELECT v, n * 2 AS n FROM shown", "character varying(3), numeric",
                "SELECT 'x'::text AS v, n FROM sized GROUP BY n", "text, numeric(4,1)",
                "WITH w AS (TABLE sized) SELECT * FROM w UNION ALL SELECT v, 1.5 FROM sized",
                "character varying(3), numeric", "SELECT * FROM (VALUES ('a'::char(2), 1.5)) s (v, n) LIMIT 0",
                "character(2), numeric").forEach((query, types) -> {
                    execute("CREATE TABLE derived AS " + query);
                    check(types, "SELECT string_agg(format_type(atttypid, atttypmod), ', ' ORDER BY attnum)"
                            + " FROM pg_attribute WHERE attrelid = 'derived'::regclass AND attnum > 0");
                    execute("DROP TABLE derived");
                });
    }

    @Test
    void nestedSubqueriesOverAJoinDoNotCopyTheirExpressions() {
        for (String join : List.of("", " JOIN t USING (k)")) {
            String query = "SELECT k, t.n::bigint AS x FROM t JOIN t u USING (k)";
            for (int depth = 0; depth < 26; depth++) {
                query = "SELECT k, x + x AS x FROM (" + query + ") q" + join;
            }
            check(Integer.toString(1 << 26), "SELECT x FROM (" + query + ") q WHERE x > 0 ORDER BY k LIMIT 1");
        }
    }
}
