package io.nokv.sql.engine;

import io.nokv.sql.api.SqlSession;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The classic anomalies, in Adya's terms, at the level SERIALIZABLE. A step names its session by a letter, and may end with the rows that it must return
 * or the error with which it must fail.
 */
final class IsolationAnomaliesTest extends DefinitionFixture {
    private static final String SCENARIOS = """
            G0, write cycle | a UPDATE t SET n = 11 WHERE k = 1; b UPDATE t SET n = 12 WHERE k = 1; a UPDATE t SET n = 21 WHERE k = 2; a COMMIT; b COMMIT ! 40001
            G1a, aborted read | a UPDATE t SET n = 101 WHERE k = 1; b SELECT sum(n) FROM t > 30; a ROLLBACK; b SELECT sum(n) FROM t > 30
            G1b, intermediate read | a UPDATE t SET n = 101 WHERE k = 1; b SELECT sum(n) FROM t > 30; a UPDATE t SET n = 11 WHERE k = 1; a COMMIT; b SELECT sum(n) FROM t > 30; b COMMIT
            G1c, circular flow | a UPDATE t SET n = 11 WHERE k = 1; b UPDATE t SET n = 22 WHERE k = 2; a SELECT n FROM t WHERE k = 2 > 20; b SELECT n FROM t WHERE k = 1 > 10; a COMMIT; b COMMIT ! 40001
            OTV, vanishing transaction | a UPDATE t SET n = n + 1; a COMMIT; c SELECT n FROM t WHERE k = 1 > 11; b UPDATE t SET n = 0; b COMMIT; c SELECT n FROM t WHERE k = 2 > 21
            PMP, predicate read | a SELECT count(*) FROM t WHERE n = 30 > 0; b INSERT INTO t VALUES (3, 30); b COMMIT; a SELECT count(*) FROM t WHERE n = 30 > 0; a COMMIT
            P4, lost update | a SELECT n FROM t WHERE k = 1 > 10; b UPDATE t SET n = 11 WHERE k = 1; b COMMIT; a UPDATE t SET n = 11 WHERE k = 1; a COMMIT ! 40001
            G-single, read skew | a SELECT n FROM t WHERE k = 1 > 10; b UPDATE t SET n = 15; b COMMIT; a SELECT n FROM t WHERE k = 2 > 20; a COMMIT
            G2-item, write skew | a SELECT sum(n) FROM t > 30; b SELECT sum(n) FROM t > 30; a UPDATE t SET n = 0 WHERE k = 1; b UPDATE t SET n = 0 WHERE k = 2; a COMMIT; b COMMIT ! 40001
            G2, phantom | a SELECT count(*) FROM t > 2; b SELECT count(*) FROM t > 2; a INSERT INTO t VALUES (3, 0); b INSERT INTO t VALUES (4, 0); a COMMIT; b COMMIT ! 40001
            G2, with a reader | a SELECT sum(n) FROM t > 30; b UPDATE t SET n = 25 WHERE k = 2; b COMMIT; c SELECT sum(n) FROM t > 35; c COMMIT; a UPDATE t SET n = 0 WHERE k = 1; a COMMIT ! 40001
            G2, files and rows | a SELECT files FROM DU('/x') > 1; b SELECT count(*) FROM t > 2; a DELETE FROM t WHERE k = 1; b INSERT INTO files (path) VALUES ('/x/g'); b COMMIT; a COMMIT ! 40001
            G2, a moved directory | a SELECT size FROM files WHERE path = '/x/f' > 0; b SELECT sum(n) FROM t > 30; a DELETE FROM t; b UPDATE files SET path = '/z' WHERE path = '/x'; b COMMIT; a COMMIT ! 40001
            A read before a rollback counts | a SAVEPOINT s; a SELECT sum(n) FROM t > 30; a ROLLBACK TO s; b DELETE FROM t WHERE k = 1; b COMMIT; a INSERT INTO t VALUES (3, 30); a COMMIT ! 40001
            Other rows do not conflict | a SELECT n FROM t WHERE k = 1 > 10; b SELECT n FROM t WHERE k = 2 > 20; a UPDATE t SET n = 0 WHERE k = 1; b UPDATE t SET n = 0 WHERE k = 2; a INSERT INTO t VALUES (3, 0); b INSERT INTO t VALUES (4, 0); a COMMIT; b COMMIT
            Other directories do not conflict | a SELECT count(*) FROM READDIRPLUS('/x') > 1; a INSERT INTO files (path) VALUES ('/x/g'); b INSERT INTO files (path) VALUES ('/y/g'); b COMMIT; a COMMIT
            A limit ends the read | a SELECT k FROM t ORDER BY k LIMIT 1 > 1; b INSERT INTO t VALUES (3, 0); b COMMIT; a DELETE FROM t WHERE k = 1; a COMMIT
            """;

    static Stream<String> scenarios() {
        return SCENARIOS.lines();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void eachStepHasItsResult(String scenario) {
        execute("CREATE TABLE t (k int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 10), (2, 20)",
                "INSERT INTO files (path) VALUES ('/x/f'), ('/y/f')");
        Map<Character, SqlSession> sessions = new HashMap<>();
        for (String step : scenario.substring(scenario.indexOf('|') + 2).split("; ", -1)) {
            session = sessions.computeIfAbsent(step.charAt(0), _ -> {
                SqlSession opened = sql.openSession();
                sql.update(opened, "BEGIN ISOLATION LEVEL SERIALIZABLE");
                return opened;
            });
            String[] parts = step.substring(2).split(" [>!] ", -1);
            if (step.contains(" ! ")) {
                fails(parts[1], parts[0]);
            } else if (parts.length == 2) {
                check(parts[1], parts[0]);
            } else {
                execute(parts[0]);
            }
        }
        sessions.values().forEach(SqlSession::close);
    }

    @Test
    void aStatementOutsideATransactionIsSerializableToo() {
        execute("CREATE TABLE t (k int PRIMARY KEY, n int)", "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "INSERT INTO t SELECT 1, count(*) FROM t");
        try (SqlSession other = sql.openSession()) {
            sql.update(other, "SET default_transaction_isolation = 'serializable'");
            sql.update(other, "INSERT INTO t SELECT 2, count(*) FROM t");
        }
        fails("40001", "COMMIT");
    }

    @Test
    void moreReadsThanTheLimitAreStillValidated() {
        execute("CREATE TABLE t (k int PRIMARY KEY, n int)",
                "INSERT INTO t SELECT g, 0 FROM generate_series(1, 40000) g",
                "BEGIN ISOLATION LEVEL SERIALIZABLE");
        check("20000", "SELECT count(*) FROM t WHERE k = ANY (ARRAY(SELECT generate_series(1, 40000, 2)))");
        execute("INSERT INTO t VALUES (0, 0)");
        try (SqlSession other = sql.openSession()) {
            sql.update(other, "SET default_transaction_isolation = 'serializable'");
            sql.update(other, "DELETE FROM t WHERE k = 101");
        }
        fails("40001", "COMMIT");
    }
}
