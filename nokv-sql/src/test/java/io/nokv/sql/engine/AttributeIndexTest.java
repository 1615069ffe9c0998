package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Conditions on the values of extended attributes have the same results and errors with and without an index. */
@Tag(Tier.INTEGRATION)
final class AttributeIndexTest {
    private static final String FILES = "SELECT name FROM files WHERE ";
    private static final String VALUES = "SELECT text FROM xattrs WHERE name = 'user.v' AND ";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    /** Creates an index, and the files /a, /b and so on with these values. */
    private void plant(String... values) {
        sql.update("CREATE INDEX ON xattrs (value) WHERE name = 'user.v'");
        for (int i = 0; i < values.length; i++) {
            sql.update("INSERT INTO files (path, xattrs) VALUES (?, jsonb_build_object('user.v', CAST(? AS text)))",
                    "/" + (char) ('a' + i), values[i]);
        }
    }

    /** Checks the sorted rows, or the SQLSTATE. */
    private void expect(String expected, String query) {
        for (String indexed : List.of("off", "on")) {
            sql.update("SET enable_indexscan = " + indexed);
            assertEquals(indexed.equals("on"), sql.explain(query).toString().contains("IndexScan"), query);
            String actual;
            try {
                actual = sql.lines(query).stream().sorted().collect(Collectors.joining(" "));
            } catch (SqlFailure e) {
                actual = e.sqlState();
            }
            assertEquals(expected, actual, query + " with enable_indexscan " + indexed);
        }
    }

    private void expectContaining(String expected, String json) {
        expect(expected, FILES + "xattrs @> '{\"user.v\": " + json + "}'");
    }

    @Test
    void containmentReadsTheTextAsJson() {
        plant("30", "30.00", "3e1", "3.0E+1", "030", "300", "1e-05", "-0.0", "true", "True", "{\"a\":1,\"b\":[2,3]}",
                "{broken", "[\"x\", \"y\"]", "null", "1e99999999999");
        expectContaining("a b c d", "30");
        expectContaining("a", "\"30\"");
        expectContaining("g", "0.00001");
        expectContaining("h", "0");
        expectContaining("i", "true");
        expectContaining("k", "{\"b\": [3.0]}");
        expectContaining("", "{\"a\": \"1\"}");
        expectContaining("m", "[\"y\"]");
        expectContaining("", "null");
        expect("i", FILES + "'{\"user.v\": true}' <@ xattrs");
    }

    @Test
    void theColumnKeepsItsContainmentInOtherRelationsButOtherValuesAreAsInPostgres() {
        plant("3");
        String contains = " @> '{\"user.v\": 3}'";
        sql.update("CREATE TEMP TABLE copy AS SELECT xattrs FROM files");
        assertEquals(true, sql.value("SELECT xattrs" + contains + " FROM copy"));
        assertEquals(true,
                sql.value("WITH f AS MATERIALIZED (SELECT xattrs x FROM files) SELECT x" + contains + " FROM f"));
        assertEquals(true, sql.value("UPDATE files SET size = 1 RETURNING xattrs" + contains));
        assertEquals(true, sql.value("SELECT xattrs <@ '{\"user.v\": 3, \"user.w\": 1}' FROM files"));
        assertEquals(false, sql.value("SELECT '{\"user.v\": \"3\"}'::jsonb" + contains));
    }

    @Test
    void aRangeOfNumbersFindsEverySpellingAndFailsLikeAScan() {
        plant("9", "10", " +007 ", "-2", "100");
        expect("a b c", FILES + "(xattrs ->> 'user.v')::int BETWEEN 5 AND 10");
        expect("d", FILES + "(xattrs ->> 'user.v')::numeric(5, 1) < 0.5");
        expect("10 100", VALUES + "text::float8 > 9.5");

        sql.update("INSERT INTO files (path, xattrs) VALUES ('/x', '{\"user.v\": \"n/a\", \"user.w\": \"w\"}')");
        expect("22P02", FILES + "(xattrs ->> 'user.v')::int > 50");
        expect("22P02", FILES + "(xattrs ->> 'user.v')::int > 50 AND xattrs ->> 'user.v' LIKE '1%'");
        expect("22P02", VALUES + "text::int > 50");
        expect("e", FILES + "xattrs ->> 'user.v' ~ '^[0-9]+$' AND (xattrs ->> 'user.v')::int > 50");
        expect("e", FILES + "name <> 'x' AND (xattrs ->> 'user.v')::int > 50");
        expect("e", FILES + "(xattrs ->> 'user.v')::int > 50 LIMIT 1");

        sql.update("UPDATE files SET xattrs = xattrs || '{\"user.v\": 3000000000}' WHERE path = '/x'");
        expect("22003", FILES + "(xattrs ->> 'user.v')::int < 0");
        expect("3000000000", "SELECT text FROM xattrs WHERE text::bigint > 100 AND name = 'user.v'");
    }

    @Test
    void textsWithEscapesAreFoundInTheOrderOfSql() {
        plant("A", "\\x41", "m", "\\x7a", "m\\x7a");
        expect("\\x41", VALUES + "text = '\\x41'");
        expect("\\x7a m\\x7a", VALUES + "text > 'mn'");
        expect("d e", FILES + "xattrs ->> 'user.v' > 'mn'");
    }

    @Test
    void aSelectiveRangeOfNumbersUsesTheIndexAndAWideOneWalks() {
        plant();
        sql.update("INSERT INTO files (path, xattrs) SELECT '/d/' || i, jsonb_build_object('user.v', CASE WHEN i < 20"
                + " THEN i + 100 ELSE i % 5 END) FROM generate_series(0, 999) g(i)");
        String query = "SELECT count(*) FROM files WHERE (xattrs ->> 'user.v')::int >= ?";
        assertEquals(20L, sql.value(query, 5));
        assertTrue(sql.lines("EXPLAIN ANALYZE " + query, 5).toString().contains("access[index]"));
        assertTrue(sql.lines("EXPLAIN ANALYZE " + query, 1).toString().contains("access[walk]"));
        assertEquals(216L, sql.value("SELECT count(*) FROM xattrs WHERE name = 'user.v' AND text::int >= 4"));
    }
}
