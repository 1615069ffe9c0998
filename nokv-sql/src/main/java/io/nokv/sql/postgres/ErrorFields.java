package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The fields of an error message: severity, SQLSTATE, message, place in the statement, hint, and the stable reason. */
final class ErrorFields {
    private static final Pattern PLACE = Pattern.compile(" \\(line (\\d+), column (\\d+)\\)$");
    /** Between what is wrong and what to do about it. */
    private static final String HINT = "; use ";

    private ErrorFields() {}

    /** @param severity ERROR, or FATAL when the connection ends with it; @param sql the statement, or null */
    static Map<Character, String> of(Throwable failure, String severity, String sql) {
        SqlFailure known = SqlErrors.of(failure);
        String message = known.getMessage();
        Map<Character, String> fields = new LinkedHashMap<>();
        fields.put('S', severity);
        fields.put('V', severity);
        fields.put('C', known.sqlState());
        Matcher place = PLACE.matcher(message);
        if (sql != null && place.find()) {
            int position = position(sql, Integer.parseInt(place.group(1)), Integer.parseInt(place.group(2)));
            if (position > 0) {
                message = message.substring(0, place.start());
                fields.put('P', Integer.toString(position));
            }
        }
        int hint = message.lastIndexOf(HINT);
        if (hint > 0) {
            fields.put('H', "U" + message.substring(hint + 3) + ".");
            message = message.substring(0, hint);
        }
        fields.put('M', message);
        fields.put('R', known.reason());
        return fields;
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
