package io.nokv.sql.expr;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.json.JsonType;
import io.nokv.sql.json.JsonValue;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.EnumValue;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.NamedType;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;

/** CAST. A text that does not mean the type is 22P02 (22007 for times), a number that does not fit is 22003. */
public final class Casts {
    private static final Pattern WHOLE = Pattern.compile("[+-]?[0-9]+");
    private static final Pattern DECIMAL = Pattern.compile("[+-]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]+)?");
    /** Digits of a DOUBLE that a DECIMAL takes over. */
    private static final MathContext DOUBLE_DIGITS = new MathContext(15, RoundingMode.HALF_EVEN);
    private static final MathContext REAL_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);
    private static final int MAX_EXPONENT = 150_000;

    private Casts() {}

    /** The conversion of a value that is not null. */
    public interface Cast {
        /** Converts a value. The zone is the session's if the cast {@link #usesZone}. */
        Object of(Object value, ZoneId zone);
    }

    /** Returns whether the result can depend on the session's zone. */
    public static boolean usesZone(RelDataType from, RelDataType to) {
        return hasInstants(from) != hasInstants(to);
    }

    static boolean hasInstants(RelDataType type) {
        // A row may have an instant in any field.
        return isInstant(type) || NamedType.idOf(type) == Column.Type.RECORD
                || type.getComponentType() != null && hasInstants(type.getComponentType());
    }

    public static boolean isInstant(RelDataType type) {
        return type.getSqlTypeName() == SqlTypeName.TIMESTAMP
                || type.getSqlTypeName() == SqlTypeName.TIMESTAMP_WITH_LOCAL_TIME_ZONE;
    }

    /** Returns the expression that casts {@code value}, which {@code operand} computes. A constant is converted once. */
    public static Expr compile(RexNode operand, Expr value, RelDataType to, Dialect dialect) {
        Expr exact = compileExact(operand, value, to, dialect);
        Column.Type target = NamedType.idOf(to);
        Column.Type source = NamedType.idOf(operand.getType());
        if (target == null || !target.hasTimes() || (source != null && source.hasTimes())) {
            return exact;
        }
        Expr limited = (row, frame) -> TimeValues.limit(target, exact.eval(row, frame), frame);
        return operand instanceof RexLiteral && target.element() != null ? (_, frame) -> frame.once(limited) : limited;
    }

    private static Expr compileExact(RexNode operand, Expr value, RelDataType to, Dialect dialect) {
        Cast cast = of(operand.getType(), to, dialect);
        boolean zoned = usesZone(operand.getType(), to);
        if (usesClock(operand, to)) {
            return withRelativeTimes(operand, value, operand instanceof RexDynamicParam ? new CachingCast(cast) : cast,
                    zoned);
        }
        if (!(operand instanceof RexLiteral literal)) {
            return apply(operand instanceof RexDynamicParam ? new CachingCast(cast) : cast, value, zoned);
        }
        Object constant = ExprCompiler.value(literal);
        if (constant == null) {
            return (_, _) -> null;
        }
        Zoned converted = new Zoned(zone -> cast.of(constant, zone));
        return zoned ? converted : (_, _) -> converted.in(ZoneOffset.UTC);
    }

    /** Returns whether the operand may be a text such as 'today', so that the planner must not evaluate the cast. */
    public static boolean usesClock(RexNode operand, RelDataType to) {
        return SqlTypeUtil.inCharFamily(operand.getType()) && RelativeTimes.appliesTo(NamedType.idOf(to))
                && (!(operand instanceof RexLiteral literal) || RelativeTimes.isRelative(ExprCompiler.value(literal)));
    }

    private static Expr withRelativeTimes(RexNode operand, Expr value, Cast cast, boolean zoned) {
        Expr converted = apply(cast, (row, frame) -> {
            Object text = value.eval(row, frame);
            return RelativeTimes.isRelative(text)
                    ? RelativeTimes.resolve((String) text, frame.nowMillis(), frame.zone())
                    : text;
        }, zoned);
        return operand instanceof RexLiteral ? (_, frame) -> frame.once(converted) : converted;
    }

    /** A cast that keeps its last result, so that a parameter is not converted again for each row. */
    private static final class CachingCast implements Cast {
        private record Entry(Object value, ZoneId zone, Object result) {}

        private final Cast cast;
        /** Weak, because the plan outlives the execution. Threads may overwrite each other's entries. */
        private volatile WeakReference<Entry> last = new WeakReference<>(null);

        CachingCast(Cast cast) {
            this.cast = cast;
        }

        @Override
        public Object of(Object value, ZoneId zone) {
            Entry entry = last.get();
            if (entry == null || entry.value != value || !entry.zone.equals(zone)) {
                entry = new Entry(value, zone, cast.of(value, zone));
                last = new WeakReference<>(entry);
            }
            return entry.result;
        }
    }

    /** Returns the expression for the text that CONCAT makes of a value. */
    public static Expr output(RelDataType type, Expr value, Dialect dialect) {
        DataType source = DataTypes.of(type);
        return apply(dialect == Dialect.POSTGRESQL ? source::format : toText(type, dialect), value, hasInstants(type));
    }

    private static Expr apply(Cast cast, Expr value, boolean zoned) {
        return (row, frame) -> {
            Object x = value.eval(row, frame);
            return x == null ? null : cast.of(x, zoned ? frame.zone() : ZoneOffset.UTC);
        };
    }

    /** Returns the conversion between two types. */
    public static Cast of(RelDataType from, RelDataType to, Dialect dialect) {
        DataType source = DataTypes.of(from);
        DataType target = DataTypes.of(to);
        if (to.getSqlTypeName() == SqlTypeName.ANY || source.id() == Column.Type.NULL
                || target.id() == Column.Type.NULL) {
            return (value, _) -> value;
        }
        if (SqlTypeUtil.inCharFamily(to)) {
            Cast text = toText(from,
                    NamedType.variantOf(to) == NamedType.Variant.PADDED && SqlTypeUtil.inCharFamily(from)
                            ? Dialect.NOKV
                            : dialect);
            return to.getPrecision() < 0
                    ? text
                    : (value, zone) -> fitText((String) text.of(value, zone), to.getPrecision(),
                            to.getSqlTypeName() == SqlTypeName.CHAR);
        }
        if (target instanceof EnumType labels && !SqlTypeUtil.inCharFamily(from)) {
            return toEnum(source, labels);
        }
        if (SqlTypeUtil.isDecimal(to) && to.getPrecision() > 0) {
            return (value, _) -> fitDecimal(toDecimal(value), to.getPrecision(), to.getScale());
        }
        if (SqlTypeUtil.inCharFamily(from) && target instanceof EnumType) {
            // RETURNING passes the columns of joined tables as parameters, so the value may be an EnumValue already.
            return (value, zone) -> value instanceof EnumValue ? value : target.parse((String) value, zone);
        }
        if (SqlTypeUtil.inCharFamily(from)) {
            return target.id() == Column.Type.VARBINARY
                    ? (value, _) -> toBytes((String) value)
                    : (value, zone) -> target.parse((String) value, zone);
        }
        if (from.getComponentType() != null && to.getComponentType() != null) {
            Cast element = of(from.getComponentType(), to.getComponentType(), dialect);
            DataType elementType = DataTypes.of(target.id().element());
            return (value, zone) -> ((ArrayValue) value).map(elementType, each -> element.of(each, zone));
        }
        return source.id() == target.id() ? (value, _) -> value : between(source, target, to);
    }

    /** Converts between the versions of one enum type by label. */
    private static Cast toEnum(DataType source, EnumType target) {
        if (source instanceof EnumType labels) {
            if (labels.equals(target) || target.equals(EnumType.ANY)) {
                return (value, _) -> value;
            }
            if (labels.equals(EnumType.ANY) || labels.name().equalsIgnoreCase(target.name())) {
                return (value, zone) -> target.parse(value.toString(), zone);
            }
        }
        throw EnumType.mismatch();
    }

    private static Cast between(DataType source, DataType target, RelDataType to) {
        Column.Type from = source.id();
        if (from == Column.Type.JSON || from == Column.Type.JSONB) {
            if (target instanceof JsonType json) {
                return (value, _) -> json.parse(value.toString());
            }
            boolean truth = target.id() == Column.Type.BOOLEAN;
            Cast scalar = between(DataTypes.of(truth ? Column.Type.BOOLEAN : Column.Type.DECIMAL), target, to);
            return (value, zone) -> scalar
                    .of(((Jsonb) value).as(truth ? JsonValue.Kind.BOOLEAN : JsonValue.Kind.NUMBER), zone);
        }
        return switch (target.id()) {
            case SMALLINT, INTEGER, BIGINT, OID, REGCLASS, REGTYPE, REGPROC, REGPROCEDURE, REGNAMESPACE, REGROLE ->
                (value, _) -> Arithmetic.fit(to, toWhole(value, target.id().name()));
            case DECIMAL -> from == Column.Type.REAL
                    ? (value, _) -> toDecimal(((Number) value).doubleValue(), REAL_DIGITS)
                    : (value, _) -> toDecimal(value);
            case REAL -> (value, _) -> toReal(toDouble(value));
            case DOUBLE -> (value, _) -> toDouble(value);
            case BOOLEAN -> (value, _) -> toBoolean(value);
            case INTERVAL -> (value, _) -> new Interval(0, 0, TimeValues.microOfDay(value));
            case DATE -> (value, zone) -> LocalTimes.date(TimeValues.millis(value), zone);
            case TIME -> (value, zone) -> value instanceof Interval interval
                    ? DateTimes.timeOfDay(interval.micros())
                    : TimeValues.time(LocalTimes.timeOfDay(TimeValues.millis(value), zone) * 1_000_000L
                            + TimeValues.nanos(value));
            case TIMESTAMP, LOCAL_TIMESTAMP -> switch (from) {
                case DATE -> (value, zone) -> {
                    long start = LocalTimes.startOf((Integer) value, zone);
                    return Infinity.is(start) ? start : DateTimes.checked(start);
                };
                case LOCAL_TIMESTAMP -> (value, zone) -> TimeValues.ofWall(value, zone);
                case TIMESTAMP -> (value, zone) -> TimeValues.wall(value, zone);
                case TIME ->
                    throw SqlState.DATATYPE_MISMATCH
                            .failure("cannot cast TIME to TIMESTAMP, because a TIME has no date");
                default -> (value, _) -> DateTimes.checked(((Number) value).longValue());
            };
            default -> throw SqlState.DATATYPE_MISMATCH.failure("cannot cast type " + from + " to " + target.id());
        };
    }

    /** Reads PostgreSQL's forms of a bytea. A text with a backslash that starts no escape stands for its UTF-8. */
    public static byte[] toBytes(String text) {
        try {
            return ValueText.parseBytes(text);
        } catch (SqlFailure _) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    private static Cast toText(RelDataType from, Dialect dialect) {
        DataType type = DataTypes.of(from);
        boolean postgres = dialect == Dialect.POSTGRESQL;
        return switch (NamedType.variantOf(from)) {
            case MILLIS -> (value, _) -> Long.toString(((Interval) value).millis());
            case MONTHS -> (value, _) -> Integer.toString(((Interval) value).months());
            case PADDED -> (value, _) -> postgres ? Texts.trim((String) value, " ", false, true) : value;
            default -> switch (type.id()) {
                case BOOLEAN -> (value, _) -> value.toString();
                case DOUBLE -> postgres ? type::format : (value, _) -> Double.toString(((Number) value).doubleValue());
                case TIMESTAMP -> postgres ? type::format : (value, zone) -> LocalTimes.text(value, zone);
                default -> type::format;
            };
        };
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
        if (!isPlainNumber(digits, false) && !WHOLE.matcher(digits).matches()) {
            throw invalid(text, type);
        }
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into " + type);
        }
    }

    /** Converts a number, a text or a Boolean as CAST does. */
    public static BigDecimal toDecimal(Object value) {
        return switch (value) {
            case String s -> parseDecimal(s, "DECIMAL");
            case Double d -> toDecimal(d, DOUBLE_DIGITS);
            case Boolean b -> b ? BigDecimal.ONE : BigDecimal.ZERO;
            default -> Values.decimal((Number) value);
        };
    }

    private static BigDecimal toDecimal(double value, MathContext digits) {
        if (!Double.isFinite(value)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(value + " does not fit into DECIMAL");
        }
        return Arithmetic.checked(new BigDecimal(value).round(digits).stripTrailingZeros());
    }

    /** Rounds to a DECIMAL(precision, scale), or fails with 22003 if too many digits remain. */
    public static BigDecimal fitDecimal(BigDecimal value, int precision, int scale) {
        BigDecimal scaled = value.setScale(scale, RoundingMode.HALF_UP);
        if (scaled.precision() > precision) {
            throw SqlState.NUMERIC_OUT_OF_RANGE
                    .failure(shorten(value.toPlainString()) + " does not fit into DECIMAL(" + precision + ", " + scale
                            + ")");
        }
        return Arithmetic.checked(scaled);
    }

    static BigDecimal parseDecimal(String text, String type) {
        String digits = text.strip();
        if (digits.length() > MAX_EXPONENT || !DECIMAL.matcher(digits).matches()) {
            throw invalid(text, type);
        }
        try {
            BigDecimal value = new BigDecimal(digits);
            if (Math.abs((long) value.scale()) > MAX_EXPONENT) {
                throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into " + type);
            }
            return Arithmetic.checked(value);
        } catch (NumberFormatException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into " + type);
        }
    }

    private static Double toDouble(Object value) {
        double result = value instanceof Boolean flag ? flag ? 1 : 0 : ((Number) value).doubleValue();
        if (value instanceof BigDecimal exact && (Double.isInfinite(result) || result == 0 && exact.signum() != 0)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(shorten(exact.toString()) + " does not fit into DOUBLE");
        }
        return result;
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
        double exact = parseShortDecimal(text);
        if (exact >= 0) {
            return exact;
        }
        boolean isPlain = isPlainNumber(text, true);
        String digits = isPlain ? text : text.strip().toLowerCase(Locale.ROOT);
        switch (isPlain ? "" : digits) {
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
        if (!isPlain && !DECIMAL.matcher(digits).matches()) {
            throw invalid(text, "DOUBLE");
        }
        double value = Double.parseDouble(digits);
        if (Double.isInfinite(value)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("'" + shorten(text) + "' does not fit into DOUBLE");
        }
        return value;
    }

    /**
     * Returns the value of up to 15 digits with an optional point, or -1 for any other text. The digits and the power of ten are exact doubles, so their
     * quotient is correctly rounded.
     */
    private static double parseShortDecimal(String text) {
        long digits = 0;
        long divisor = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (i < 15 && c >= '0' && c <= '9') {
                digits = 10 * digits + (c - '0');
                divisor *= 10;
            } else if (c == '.' && divisor == 0 && i > 0) {
                divisor = 1;
            } else {
                return -1;
            }
        }
        return text.isEmpty() ? -1 : (double) digits / Math.max(1, divisor);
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

    /** Cuts a text to {@code limit} characters, or with {@code padded} fills it with blanks up to them. */
    public static String fitText(String text, int limit, boolean padded) {
        int length = text.codePointCount(0, text.length());
        if (length > limit) {
            return text.substring(0, text.offsetByCodePoints(0, limit));
        }
        return padded && length < limit ? text + " ".repeat(limit - length) : text;
    }

    /** Returns a value as EXPLAIN shows it. */
    public static String toText(Object value, RelDataType from, ZoneId zone) {
        return value instanceof byte[] bytes
                ? HexFormat.of().formatHex(bytes)
                : (String) toText(from, Dialect.NOKV).of(value, zone);
    }

    private static RuntimeException invalid(String text, String type) {
        return SqlState.INVALID_TEXT.failure("'" + shorten(text) + "' is not a valid " + type);
    }

    public static String shorten(String text) {
        return text.length() <= 64 ? text : text.substring(0, 64) + "...";
    }

    /** Recognizes digits with an optional fraction. COPY parses millions of them, and a regular expression takes much longer. */
    private static boolean isPlainNumber(String text, boolean allowsPoint) {
        int point = allowsPoint ? text.indexOf('.', 1) : -1;
        for (int i = 0; i < text.length(); i++) {
            if (i != point && (text.charAt(i) < '0' || text.charAt(i) > '9')) {
                return false;
            }
        }
        return !text.isEmpty();
    }
}
