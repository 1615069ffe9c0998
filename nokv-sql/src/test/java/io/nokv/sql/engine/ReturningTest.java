package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** RETURNING beyond what a script can say. */
final class ReturningTest {
    private static final long ROOT = 16777216;

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void parametersOfTheListFollowThoseOfTheChange() {
        String insert = "INSERT INTO entries (parent, name, size) VALUES (?, ?, ?) RETURNING name || ?, size + ?, mode";
        PreparedSql prepared = sql.session.prepare(insert);
        assertEquals(PreparedSql.Kind.CHANGE, prepared.kind());
        assertTrue(prepared.returnsRows());
        assertEquals(List.of(Column.Type.BIGINT, Column.Type.VARCHAR, Column.Type.BIGINT, Column.Type.VARCHAR,
                Column.Type.BIGINT), prepared.parameters());
        assertEquals(List.of(List.of("a!", 12L, 420)), sql.rows(insert, ROOT, "a", 5, "!", 7));
        assertEquals(List.of(List.of("a", 5L)),
                sql.rows("UPDATE entries SET uid = ? WHERE name = ? RETURNING name, uid", 5, "a"));
    }

    @Test
    void columnsCanNameTheSchemaOfTheChangedTable() {
        sql.session.execute(sql.session.prepare("CREATE TABLE boxes (name text, size bigint)"), List.of(), 1, 1, 0)
                .close();
        for (String table : List.of("nokv.entries", "public.boxes")) {
            String insert = table.equals("public.boxes")
                    ? "INSERT INTO T (name, size) VALUES ('a', 1)"
                    : "INSERT INTO T (parent, name, size) VALUES (" + ROOT + ", 'a', 1)";
            assertEquals(List.of(List.of("a")), sql.rows((insert + " RETURNING T.name").replaceAll("\\bT\\b", table)));
            for (String change : List.of("UPDATE T SET size = T.size + 1", "DELETE FROM T")) {
                assertEquals(List.of(List.of(2L)),
                        sql.rows((change + " WHERE T.name = 'a' RETURNING T.size").replaceAll("\\bT\\b", table)));
            }
        }
    }

    @Test
    void everyRowOfALongInsertIsReturnedInItsOrder() {
        String rows = IntStream.range(0, 300).mapToObj(i -> "(" + ROOT + ", 'f" + i + "', " + i + ")")
                .collect(Collectors.joining(", "));
        List<List<Object>> returned = sql.rows("INSERT INTO entries (parent, name, size) VALUES " + rows
                + " RETURNING size, name");
        assertEquals(IntStream.range(0, 300).mapToObj(i -> List.<Object>of((long) i, "f" + i)).toList(), returned);
    }

    @Test
    void theChangeIsMadeHoweverFewRowsAreRead() {
        PreparedSql prepared = sql.session
                .prepare("INSERT INTO entries (parent, name) VALUES (16777216, 'a'), (16777216, 'b') RETURNING name");
        try (SqlResult result = sql.session.execute(prepared, List.of(), 1, 1, 0)) {
            assertEquals(-1, result.updateCount());
            assertEquals(2L, sql.value("SELECT count(*) FROM entries"), "committed before a row was read");
            assertArrayEquals(new Object[]{"a"}, result.next());
            assertNull(result.next());
        }
        sql.session.setAutoCommit(false);
        try (SqlResult result = sql.run(sql.session, "DELETE FROM entries RETURNING name")) {
            sql.session.rollback();
            assertArrayEquals(new Object[]{"a"}, result.next(), "rows outlive the transaction");
        }
        assertEquals(2L, sql.value("SELECT count(*) FROM entries"));
    }
}
