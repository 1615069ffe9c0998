package io.nokv.sql.expr;

import io.nokv.sql.api.Column;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The texts {@code now}, {@code today}, {@code yesterday} and {@code tomorrow}. Sessions share cached plans, so each execution replaces them with a
 * date before it parses the text.
 */
public final class RelativeTimes {
    /** A time of day may follow the name of a day. */
    private static final Pattern WORD = Pattern.compile("(?i) *+(?:now *+|(today|yesterday|tomorrow)( .*+)?)");

    private RelativeTimes() {}

    /** Returns whether a text of this type can be relative. */
    public static boolean appliesTo(Column.@Nullable Type type) {
        return type == Column.Type.TIMESTAMP || type == Column.Type.LOCAL_TIMESTAMP || type == Column.Type.DATE
                || type == Column.Type.TIME;
    }

    public static boolean isRelative(@Nullable Object value) {
        return value instanceof String text && !text.isEmpty() && !Character.isDigit(text.charAt(0))
                && WORD.matcher(text).matches();
    }

    /** Returns the absolute text for a relative one, and any other text unchanged. */
    public static String resolve(String text, long nowMillis, ZoneId zone) {
        Matcher word = WORD.matcher(text);
        if (!word.matches()) {
            return text;
        }
        if (word.group(1) == null) {
            return LocalTimes.text(nowMillis, zone);
        }
        int days = switch (word.group(1).toLowerCase(Locale.ROOT)) {
            case "yesterday" -> -1;
            case "tomorrow" -> 1;
            default -> 0;
        };
        return TimeText.ofDate(LocalDate.ofEpochDay(LocalTimes.date(nowMillis, zone)).plusDays(days))
                + (word.group(2) == null ? "" : word.group(2));
    }

    /** Returns the parameters with their relative times resolved. It reads the clock only if there is one. */
    public static List<Object> resolve(List<Object> parameters, List<Column.Type> types, LongSupplier nowMillis,
            ZoneId zone) {
        List<Object> resolved = null;
        long now = 0;
        for (int i = 0; i < Math.min(parameters.size(), types.size()); i++) {
            if (appliesTo(types.get(i)) && isRelative(parameters.get(i))) {
                if (resolved == null) {
                    resolved = new ArrayList<>(parameters);
                    now = nowMillis.getAsLong();
                }
                resolved.set(i, resolve((String) parameters.get(i), now, zone));
            }
        }
        return resolved == null ? parameters : resolved;
    }
}
