package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.type.Dialect;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of conversions in the dialect {@code nokv}. EverydayStatementsTest compares those of the other dialect with PostgreSQL. */
final class AssignedValuesTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t VALUES (2, #)", "INSERT INTO t SELECT 2, #", "UPDATE t SET c = #",
            "INSERT INTO t VALUES (1, 'y') ON CONFLICT (k) DO UPDATE SET c = #",
            "MERGE INTO t USING (VALUES (#)) s(x) ON true WHEN MATCHED THEN UPDATE SET c = x",
            "ALTER TABLE t ALTER c SET DEFAULT #; INSERT INTO t VALUES (2)",
            "ALTER TABLE t DROP c, ADD c char(3) DEFAULT #", "ALTER TABLE t ALTER c TYPE char(4) USING #",
            "DROP TABLE t; CREATE TABLE t AS SELECT # AS c"})
    void aPaddedValueEqualsItselfOnceItIsStored(String statements) {
        sql.update("CREATE TABLE t (k int PRIMARY KEY, c char(3))");
        sql.update("INSERT INTO t VALUES (1, 'x')");
        List.of(statements.replace("#", "'ab'::char(3)").split(";", -1)).forEach(sql::update);
        assertEquals(1L, sql.value("SELECT count(*) FROM t WHERE c = 'ab' AND c = 'ab'::char(3)"));
    }

    @Test
    void anUpsertFindsTheRowOfItsRoundedKey() {
        sql.update("CREATE TABLE t (k numeric(5, 2) PRIMARY KEY, v int)");
        String upsert = "INSERT INTO t VALUES (1.234, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v RETURNING *";
        assertEquals(List.of("1.23|1"), sql.lines(upsert, 1));
        assertEquals(List.of("1.23|2"), sql.lines(upsert, 2));
    }

    @Test
    void theFieldsOfARowAreColumnsWhereSeveralAreNeeded() {
        sql.update("CREATE TABLE t (a int, b int)");
        sql.update("INSERT INTO t VALUES (ROW(1, 2))");
        assertEquals(List.of("1|2|4|6"), sql.lines("WITH w(e, f) AS (VALUES (ROW(5, 6)))"
                + " SELECT a, b, d, f FROM t, (VALUES (ROW(3, 4))) v(c, d), w WHERE (a, b) IN (VALUES (ROW(1, 2)))"));
    }

    @Test
    void anAverageIsRoundedOnceAndDoesNotOverflow() {
        assertEquals(List.of(List.of(0.9)),
                sql.rowsIn(Dialect.NOKV, "SELECT avg(x) FROM unnest('{0,1,1,1,1,1,1,1,1,1}'::numeric[]) x"));
        assertEquals(List.of(List.of(0.2)),
                sql.rowsIn(Dialect.NOKV, "SELECT avg(x) FROM (VALUES (0.1), (0.2), (0.3)) v(x)"));
        assertEquals(List.of(List.of(1e308, 0.0)),
                sql.rowsIn(Dialect.NOKV, "SELECT avg(x), var_pop(x) FROM (VALUES (1e308), (1e308)) v(x)"));
    }
}
