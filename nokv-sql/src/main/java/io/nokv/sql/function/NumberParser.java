package io.nokv.sql.function;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The function {@code to_number}. PostgreSQL drops the characters that do not fit the pattern; this parser fails instead. */
final class NumberParser {
    private static final Pattern FORMAT = Pattern
            .compile("(?:FM)?(?:S|MI)?[L$]?([90,G]*+)(?:[.D]([90]*+))?(?:S|MI|PR)?");
    private static final Pattern NUMBER = Pattern
            .compile(" *+([-+<]?) *+\\$? *+([\\d,]*+)(?:\\.(\\d*+))? *+([-+>]?) *+");

    private NumberParser() {}

    static @Nullable BigDecimal parse(String text, String format) {
        if (format.isEmpty()) {
            return null;
        }
        Matcher places = FORMAT.matcher(format.toUpperCase(Locale.ROOT));
        if (!places.matches()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("to_number does not support the pattern '" + Casts.shorten(format) + "'")
                    .withHint("use 9, 0, G, D, L, S, MI, PR, commas and a point");
        }
        Matcher number = NUMBER.matcher(text);
        if (!number.matches() || text.chars().noneMatch(Character::isDigit)) {
            throw SqlState.INVALID_TEXT.failure("'" + Casts.shorten(text) + "' is not a valid number");
        }
        String whole = number.group(2).replace(",", "");
        if (whole.length() > places.group(1).replaceAll("[,G]", "").length()) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(
                    "'" + Casts.shorten(text) + "' has more digits than the pattern '" + Casts.shorten(format) + "'");
        }
        BigDecimal value = Casts.toDecimal("0" + whole + "." + (number.group(3) == null ? "" : number.group(3)));
        value = value.setScale(Math.min(value.scale(), places.group(2) == null ? 0 : places.group(2).length()),
                RoundingMode.DOWN);
        return (number.group(1) + number.group(4)).matches(".*[-<].*") ? value.negate() : value;
    }
}
