package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.Map;

/** The fields of an error message: severity, SQLSTATE, message, place in the statement, hint, and the stable reason. */
final class ErrorFields {
    private ErrorFields() {}

    /** @param severity ERROR, or FATAL when the connection ends with it; @param sql the statement, or null */
    static Map<Character, String> of(Throwable failure, String severity, String sql) {
        SqlFailure known = SqlErrors.of(failure);
        Map<Character, String> fields = new LinkedHashMap<>();
        fields.put('S', severity);
        fields.put('V', severity);
        fields.put('C', known.sqlState());
        int position = sql == null || known.line() == 0 ? 0 : position(sql, known.line(), known.column());
        if (position > 0) {
            fields.put('P', Integer.toString(position));
        }
        String hint = known.hint();
        if (hint != null) {
            fields.put('H', Character.toUpperCase(hint.charAt(0)) + hint.substring(1) + ".");
        }
        fields.put('M', known.message(false, position == 0));
        if (known.detail() != null) {
            fields.put('D', known.detail());
        }
        if (known.constraint() != null) {
            fields.put('t', known.table());
            fields.put('n', known.constraint());
        }
        fields.put('R', routine(known));
        return fields;
    }

    /** Returns the reason, or the name of PostgreSQL's routine if drivers test for it. pgJDBC discards its cached statements only after that name. */
    private static String routine(SqlFailure failure) {
        return failure.reason().equals(SqlState.RESULT_TYPE_CHANGED.name())
                ? "RevalidateCachedQuery"
                : failure.reason();
    }

    static Map<Character, String> warning(String sqlState, String message) {
        Map<Character, String> fields = new LinkedHashMap<>();
        fields.put('S', "WARNING");
        fields.put('V', "WARNING");
        fields.put('C', sqlState);
        fields.put('M', message);
        return fields;
    }

    static Map<Character, String> notice(String message) {
        Map<Character, String> fields = warning("00000", message);
        fields.put('S', "NOTICE");
        fields.put('V', "NOTICE");
        return fields;
    }

    /** In characters from 1; 0 when the text has no such place. */
    private static int position(String sql, int line, int column) {
        int start = 0;
        for (int i = 1; i < line; i++) {
            start = sql.indexOf('\n', start) + 1;
            if (start == 0) {
                return 0;
            }
        }
        int at = start + column - 1;
        return at > sql.length() ? 0 : sql.codePointCount(0, at) + 1;
    }
}
