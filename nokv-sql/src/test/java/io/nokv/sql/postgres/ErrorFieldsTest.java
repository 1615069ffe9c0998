package io.nokv.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.syntax.StatementParser;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The position, the hint and the parameter of an error come from its fields, whatever its message contains. */
class ErrorFieldsTest {
    private static final String USER_TEXT = "parameter 9: a; use b (line 1, column 2)";

    @Test
    void thePositionAndTheHintAreSeparateFields() {
        String sql = "\n  CREATE TYPE s.e AS ENUM ()";
        SqlFailure failure = assertThrows(SqlFailure.class, () -> StatementParser.parse(sql));
        Map<Character, String> fields = ErrorFields.of(failure, "ERROR", sql);
        assertEquals(
                List.of("a type in schema s is not supported", "Omit the schema name.", "4"),
                List.of(fields.get('M'), fields.get('H'), fields.get('P')));
        assertEquals(
                "a type in schema s is not supported; omit the schema name (line 2, column 3)",
                failure.getMessage());
        assertEquals("a type in schema s is not supported (line 2, column 3)",
                ErrorFields.of(failure, "ERROR", null).get('M'));
    }

    @Test
    void aMessageThatQuotesTheUsersTextStaysWhole() {
        Map<Character, String> fields = ErrorFields.of(SqlState.NOT_FOUND.failure(USER_TEXT), "ERROR", "SELECT 1");
        assertEquals(USER_TEXT, fields.get('M'));
        assertFalse(fields.containsKey('H') || fields.containsKey('P'), fields::toString);
    }

    @Test
    void copyNamesTheColumnOfTheFailedParameter() {
        CopyBatches batches = new CopyBatches(List.of("path", "size"), _ -> 0, "line");
        SqlFailure failure = SqlState.INVALID_TEXT.failure(USER_TEXT);
        assertEquals("line 7, column \"size\": " + USER_TEXT,
                batches.at(7, null, failure.inParameter(2).inBatchRow(0)).getMessage());
        assertEquals("line 7: " + USER_TEXT, batches.at(7, null, failure).getMessage());
    }
}
