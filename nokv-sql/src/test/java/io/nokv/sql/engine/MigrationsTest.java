package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** DDL waits for the transactions that depend on a table, and warns if a definition does not mean what it says. */
@Tag(Tier.SYSTEM)
final class MigrationsTest extends DefinitionFixture {
    @BeforeEach
    void createTable() {
        enable();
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
    void aDefinitionThatChangesItsMeaningCausesAWarning() {
        execute("ALTER TABLE t ALTER n TYPE bigint, ADD a interval(6), ADD b numeric(2, 2), ADD c interval(0), ADD d numeric(5, -2)");
        assertEquals(List.of(), notices);
        execute("ALTER TABLE t ALTER n TYPE text");
        noticed("t_n_check");
        execute("CREATE TABLE u (LIKE t INCLUDING DEFAULTS)");
        noticed("its own sequence");
        for (String type : List.of("interval day", "interval hour to minute")) {
            execute("CREATE TABLE m (v " + type + ")", "DROP TABLE m");
            noticed("is not rounded");
        }
    }
}
