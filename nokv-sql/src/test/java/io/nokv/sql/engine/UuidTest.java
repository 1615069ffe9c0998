package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The type uuid inside the engine. {@code EverydayStatementsTest} compares its results with PostgreSQL's. */
final class UuidTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void spilledValuesKeepTheOrderOfTheirBytes() {
        String rows = "SELECT md5(i::text)::uuid AS id, ARRAY[md5(i::text)::uuid] FROM generate_series(1, 20000) i";
        NokvSqlEngine small = NokvSqlEngine.open(sql.fs.namespace(), sql.ports, 1 << 20, Long.MAX_VALUE, null);
        try (SqlSession session = small.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""))) {
            assertIterableEquals(sql.rows(rows + " ORDER BY md5(i::text)"), sql.rows(session, rows + " ORDER BY id"));
            try (SqlResult abandoned = sql.run(session, rows + " ORDER BY id")) {
                assertNotNull(abandoned.next());
                assertTrue(small.scratch().usedBytes() > 0, "the sort did not spill");
            }
        } finally {
            small.close();
        }
    }

    @Test
    void aUuidIsTheKeyOfAPermanentTable() {
        sql.update("CREATE TABLE u (id uuid PRIMARY KEY, i int, until timestamptz DEFAULT 'infinity')");
        sql.update("CREATE INDEX ON u (until)");
        sql.update("INSERT INTO u (id, i) SELECT md5(i::text)::uuid, i FROM generate_series(1, 100) i");
        String upperHalf = "'80000000-0000-0000-0000-000000000000'";
        assertEquals(
                sql.rows("SELECT i FROM generate_series(1, 100) i WHERE md5(i::text) >= '8' ORDER BY md5(i::text)"),
                sql.rows("SELECT i::bigint FROM u WHERE id >= " + upperHalf + " ORDER BY id"));
        assertEquals(1, sql.value("SELECT i FROM u WHERE id = ?", "C4CA4238A0B923820DCC509A6F75849B"));
        assertEquals(100L, sql.value("SELECT count(*) FROM u WHERE until > 'tomorrow'"));
        assertEquals("23505", sql.state("INSERT INTO u (id) VALUES (md5('1')::uuid)"));
    }

    @Test
    void aRandomUuidIsTextAsInEarlierReleasesAndFitsAColumn() {
        sql.update("CREATE TEMP TABLE u (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), v int)");
        for (int round = 0; round < 2; round++) {
            assertEquals(32, sql.value("SELECT length(replace(gen_random_uuid(), '-', ''))"));
            sql.update("INSERT INTO u SELECT gen_random_uuid(), 0");
            sql.update("INSERT INTO u (v) VALUES (1), (2)");
            sql.update("INSERT INTO u VALUES (gen_random_uuid(), 3)");
        }
        assertEquals(8L, sql.value("SELECT count(DISTINCT id) FROM u WHERE substr(id::text, 15, 1) = '4'"));
        assertEquals("23505", sql.state("INSERT INTO u SELECT upper(id::text)::uuid FROM u"));
    }
}
