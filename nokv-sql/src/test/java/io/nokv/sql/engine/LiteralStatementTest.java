package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Statements that differ only in their integers share a plan, and mean what they mean without it. */
final class LiteralStatementTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private SqlSession session;

    @BeforeEach
    void open() {
        sql.fs.namespace().enablePostgresMode();
        session = sql.openSession();
        sql.update(session,
                "CREATE TABLE t1 (id int PRIMARY KEY, s smallint, b bigint, n numeric(4, 1), r real, v text, f boolean, d date)");
        sql.update(session, "INSERT INTO t1 VALUES (1, 1, 1, 1, 1, '1', true, '2026-01-01')");
    }

    @AfterEach
    void close() {
        session.close();
        sql.close();
    }

    @Test
    void onePlanServesAllValues() {
        for (String form : List.of("SELECT v FROM t1 WHERE id = #", "UPDATE t1 SET id = id + # WHERE b = #",
                "INSERT INTO t1 (id, d) VALUES (#, CURRENT_DATE)", "DELETE FROM t1 WHERE id = #;")) {
            assertSame(session.prepare(form.replace("#", "7")).memory(),
                    session.prepare(form.replace("#", "-8")).memory(), form);
        }
    }

    @Test
    void resultsAndErrorsAreThoseOfTheText() {
        for (String column : List.of("s", "b", "n", "r", "v", "f", "d", "missing")) {
            for (String form : List.of("SELECT id, @ FROM t1 WHERE @ = #", "UPDATE t1 SET @ = @ - # WHERE id = 1",
                    "UPDATE t1 SET @ = # WHERE id = 1", "INSERT INTO t1 (id, @) VALUES (2, #)")) {
                for (String value : List.of("1", "-70000")) {
                    String statement = form.replace("@", column).replace("#", value);
                    assertEquals(outcome(statement.replaceFirst(" ", "\n")), outcome(statement), statement);
                }
            }
        }
    }

    @Test
    void aRepeatedChangeFollowsTheDefinitionOfItsTable() {
        String update = "UPDATE t1 SET s = 70000 WHERE id = 1";
        assertEquals("22003", outcome(update));
        sql.update("ALTER TABLE t1 ALTER s TYPE int");
        assertEquals(1, sql.update(session, update));
        sql.update("DROP TABLE t1");
        assertEquals("42P01", outcome(update));
        assertEquals("42P01", outcome(update));
    }

    private String outcome(String statement) {
        sql.update(session, "BEGIN");
        try {
            return sql.rows(session, statement) + " " + sql.rows(session, "TABLE t1");
        } catch (SqlFailure e) {
            return e.sqlState();
        } finally {
            sql.update(session, "ROLLBACK");
        }
    }
}
