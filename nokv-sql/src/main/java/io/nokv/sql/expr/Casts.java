package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;

/** CAST. A text that does not mean the type is 22P02 (22007 for times), a number that does not fit is 22003. */
public final class Casts {
    private static final Pattern WHOLE = Pattern.compile("[+-]?[0-9]+");
    private static final Pattern DECIMAL = Pattern.compile("[+-]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]+)?");
    /** Digits of a DOUBLE that a DECIMAL takes over. */
    private static final MathContext DOUBLE_DIGITS = new MathContext(15, RoundingMode.HALF_EVEN);

    private Casts() {}

    interface Cast {
        /** @param zone of the session; not looked at unless {@link #usesZone} */
        Object of(Object value, ZoneId zone);
    }

    /** Whether the value depends on the session's zone: between instants and what calendars and clocks show. */
    static boolean usesZone(RelDataType from, RelDataType to) {
        return isInstant(from) != isInstant(to);
    }

    static boolean isInstant(RelDataType type) {
        return type.getSqlTypeName() == SqlTypeName.TIMESTAMP
                || type.getSqlTypeName() == SqlTypeName.TIMESTAMP_WITH_LOCAL_TIME_ZONE;
    }

    /** From a value of {@code from} to one of {@code to}; not for null. */
    static Cast of(RelDataType from, RelDataType to) {
        SqlTypeName target = to.getSqlTypeName();
        if (isInstant(from) && isInstant(to) || from.getSqlTypeName() == target && SqlTypeUtil.isDatetime(from)) {
            return (value, _) -> value;
        }
        if (isOpaque(from) || isOpaque(to)) {
            return ofOpaque(from, to);
        }
        if (SqlTypeUtil.isInterval(to)) {
            return (value, _) -> value instanceof String s ? refuse(s, "INTERVAL") : whole((Number) value);
        }
        return switch (target) {
            case TINYINT, SMALLINT, INTEGER, BIGINT ->
                (value, _) -> Arithmetic.fit(to, toWhole(value, target.getName()));
            case DECIMAL -> (value, _) -> toDecimal(value, to);
            case FLOAT, REAL, DOUBLE -> (value, _) -> toDouble(value);
            case BOOLEAN -> (value, _) -> toBoolean(value);
            case CHAR, VARCHAR -> (value, zone) -> fitText(toText(value, from, zone), to);
            case BINARY, VARBINARY -> (value, _) -> value instanceof String s
                    ? s.getBytes(StandardCharsets.UTF_8)
                    : value;
            case DATE -> (value, zone) -> value instanceof String s
                    ? (Integer) TimeText.date(s)
                    : (Integer) LocalTimes.date((Long) value, zone);
            case TIME -> (value, zone) -> value instanceof String s
                    ? (Integer) TimeText.time(s)
                    : (Integer) LocalTimes.timeOfDay((Long) value, zone);
            case TIMESTAMP, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> toInstant(from);
            case ANY, NULL -> (value, _) -> value;
            default -> throw SqlState.NOT_SUPPORTED.failure("CAST to " + to + " is not supported");
        };
    }

    private static boolean isOpaque(RelDataType type) {
        return type.getSqlTypeName() == SqlTypeName.OTHER || type.getSqlTypeName() == SqlTypeName.ARRAY;
    }

    /** Converts through the text form. */
    private static Cast ofOpaque(RelDataType from, RelDataType to) {
        DataType source = DataTypes.of(from);
        DataType target = DataTypes.of(to);
        return source.id() == target.id()
                ? (value, _) -> value
                : (value, zone) -> target.parse(source.format(value, zone), zone == null ? ZoneOffset.UTC : zone);
    }

    private static Cast toInstant(RelDataType from) {
        return switch (from.getSqlTypeName()) {
            case CHAR, VARCHAR -> (value, zone) -> LocalTimes.parse((String) value, zone);
            case DATE -> (value, zone) -> LocalTimes.startOf((Integer) value, zone);
            case TIME -> throw SqlState.DATATYPE_MISMATCH.failure("a TIME has no date and cannot become a TIMESTAMP");
            default -> (value, _) -> ((Number) value).longValue();
        };
    }

    private static Long whole(Number n) {
        return n.longValue();
    }

    private static long toWhole(Object value, String type) {
        return switch (value) {
            case Integer i -> i;
            case Long l -> l;
            case BigDecimal d -> Arithmetic.toLong(d.setScale(0, RoundingMode.HALF_UP));
            case Double d when Double.isNaN(d) || Double.isInfinite(d) ->
                throw SqlState.NUMERIC_OUT_OF_RANGE.failure(d + " does not fit into " + type);
            case Double d -> Arithmetic.toLong(new BigDecimal(d).setScale(0, RoundingMode.HALF_EVEN));
            case Boolean b -> b ? 1 : 0;
            case String s -> parseWhole(s, type);
            default -> throw new AssertionError(type);
        };
    }

    static long parseWhole(String text, String type) {
        String digits = text.strip();
        if (!WHOLE.matcher(digits).matches()) {
            throw invalid(text, type);
        }
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into " + type);
        }
    }

    private static BigDecimal toDecimal(Object value, RelDataType to) {
        BigDecimal exact = switch (value) {
            case String s -> parseDecimal(s, "DECIMAL");
            case Double d when Double.isNaN(d) || Double.isInfinite(d) ->
                throw SqlState.NUMERIC_OUT_OF_RANGE.failure(d + " does not fit into DECIMAL");
            case Double d -> new BigDecimal(d).round(DOUBLE_DIGITS);
            case Boolean b -> b ? BigDecimal.ONE : BigDecimal.ZERO;
            default -> Values.decimal((Number) value);
        };
        BigDecimal scaled = exact.setScale(to.getScale(), RoundingMode.HALF_UP);
        if (scaled.precision() > to.getPrecision()) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(exact.toPlainString() + " does not fit into DECIMAL("
                    + to.getPrecision() + ", " + to.getScale() + ")");
        }
        return scaled;
    }

    static BigDecimal parseDecimal(String text, String type) {
        String digits = text.strip();
        if (!DECIMAL.matcher(digits).matches()) {
            throw invalid(text, type);
        }
        try {
            BigDecimal value = new BigDecimal(digits);
            if (Math.abs((long) value.scale()) > 400) {
                throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into " + type);
            }
            return value;
        } catch (NumberFormatException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into " + type);
        }
    }

    private static Double toDouble(Object value) {
        return value instanceof String s ? parseDouble(s) : (Double) ((Number) value).doubleValue();
    }

    /** Rounds to the precision of a REAL, or fails with 22003 if the value is outside its range. */
    static Double toReal(double value) {
        float real = (float) value;
        if (Float.isInfinite(real) != Double.isInfinite(value) || (real == 0 && value != 0)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(value + " does not fit into REAL");
        }
        return (double) real;
    }

    static Double parseDouble(String text) {
        String digits = text.strip().toLowerCase(Locale.ROOT);
        switch (digits) {
            case "nan" -> {
                return Double.NaN;
            }
            case "infinity", "+infinity", "inf", "+inf" -> {
                return Double.POSITIVE_INFINITY;
            }
            case "-infinity", "-inf" -> {
                return Double.NEGATIVE_INFINITY;
            }
            default -> {
            }
        }
        if (!DECIMAL.matcher(digits).matches()) {
            throw invalid(text, "DOUBLE");
        }
        double value = Double.parseDouble(digits);
        if (Double.isInfinite(value)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into DOUBLE");
        }
        return value;
    }

    static Boolean toBoolean(Object value) {
        return switch (value) {
            case Boolean b -> b;
            case Number n -> n.doubleValue() != 0;
            default -> switch (value.toString().strip().toLowerCase(Locale.ROOT)) {
                case "true", "tru", "tr", "t", "yes", "ye", "y", "on", "1" -> true;
                case "false", "fals", "fal", "fa", "f", "no", "n", "off", "of", "0" -> false;
                default -> throw invalid(value.toString(), "BOOLEAN");
            };
        };
    }

    private static String fitText(String text, RelDataType to) {
        int limit = to.getPrecision();
        if (limit < 0) {
            return text;
        }
        int length = text.codePointCount(0, text.length());
        if (length > limit) {
            return text.substring(0, text.offsetByCodePoints(0, limit));
        }
        return to.getSqlTypeName() == SqlTypeName.CHAR && length < limit ? text + " ".repeat(limit - length) : text;
    }

    /** A value as CAST to VARCHAR shows it; a TIMESTAMP in {@code zone}. */
    public static String toText(Object value, RelDataType from, ZoneId zone) {
        return switch (from.getSqlTypeName()) {
            case BOOLEAN -> value.toString();
            case DATE -> TimeText.ofDate(LocalDate.ofEpochDay((Integer) value));
            case TIME -> TimeText.ofTime((Integer) value);
            case TIMESTAMP, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> LocalTimes.text((Long) value, zone);
            case DECIMAL -> ((BigDecimal) value).toPlainString();
            case BINARY, VARBINARY -> HexFormat.of().formatHex((byte[]) value);
            default -> value.toString();
        };
    }

    private static Object refuse(String text, String type) {
        throw invalid(text, type);
    }

    private static RuntimeException invalid(String text, String type) {
        return SqlState.INVALID_TEXT.failure("'" + shorten(text) + "' is no " + type);
    }

    static String shorten(String text) {
        return text.length() <= 64 ? text : text.substring(0, 64) + "...";
    }
}
