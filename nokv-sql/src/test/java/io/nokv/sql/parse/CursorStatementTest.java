package io.nokv.sql.parse;

import static io.nokv.sql.parse.CursorStatement.ALL;
import static io.nokv.sql.parse.CursorStatement.BACK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.parse.CursorStatement.Close;
import io.nokv.sql.parse.CursorStatement.Declare;
import io.nokv.sql.parse.CursorStatement.Fetch;
import io.nokv.sql.parse.syntax.StatementParser;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Every way to write a statement about a cursor that PostgreSQL takes. */
class CursorStatementTest {
    @Test
    void eachIsRead() {
        Map.of("DECLARE \"My c\" NO SCROLL CURSOR WITHOUT HOLD FOR SELECT 1;",
                new Declare("My c", false, false, " ".repeat(49) + "SELECT 1"),
                "declare C binary insensitive cursor with hold for select 'a''b'",
                new Declare("c", true, true, " ".repeat(50) + "select 'a''b'"),
                "CLOSE ALL", new Close(null), "CLOSE c", new Close("c")).forEach(CursorStatementTest::assertRead);
        Map.of("c", 1L, "FROM c", 1L, "NEXT IN c", 1L, "FORWARD c", 1L, "5 c", 5L, "FORWARD 7 FROM c", 7L, "ALL c", ALL,
                "FORWARD ALL IN c", ALL, "RELATIVE 1 c", 1L).forEach((way, rows) -> {
                    assertRead("FETCH " + way, new Fetch("c", rows, true));
                    assertRead("MOVE " + way, new Fetch("c", rows, false));
                });
        for (String way : List.of("PRIOR FROM", "BACKWARD 3", "BACKWARD ALL IN", "-2", "RELATIVE -1", "ABSOLUTE 4",
                "LAST")) {
            assertRead("FETCH " + way + " c", new Fetch("c", BACK, true));
        }
    }

    private static void assertRead(String sql, CursorStatement expected) {
        assertEquals(new SessionCommand.Cursor(expected), StatementParser.parse(sql), sql);
    }

    @Test
    void whatIsNoneIsRefused() {
        Map.of("DECLARE c CURSOR", "42601", "DECLARE c SCROLL CURSOR FOR SELECT 1", "0A000", "FETCH 1", "42601",
                "FETCH c d", "42601", "FETCH RELATIVE 3 c", "0A000", "CLOSE", "42601")
                .forEach((sql, state) -> assertEquals(
                        state, assertThrows(SqlFailure.class, () -> StatementParser.parse(sql), sql).sqlState(), sql));
    }
}
