package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Datum;
import java.math.BigDecimal;
import java.util.Arrays;

/** Order, equality and hash of values, the same everywhere: in conditions, sorts, groups and joins. */
public final class Values {
    private static final BigDecimal MIN_LONG = BigDecimal.valueOf(Long.MIN_VALUE);
    private static final BigDecimal MAX_LONG = BigDecimal.valueOf(Long.MAX_VALUE);

    /** Shorter texts and byte strings are not charged while they are in flight. */
    private static final int LARGE_LENGTH = 256;
    private static final Class<?> WIDE_SPLITERATOR = "€".chars().spliterator().getClass();

    private Values() {}

    /** Neither is null; both are of the same family (numbers, text, ...). */
    public static int compare(Object a, Object b) {
        if (a instanceof Long x && b instanceof Long y) {
            return Long.compare(x, y);
        }
        if (a instanceof Integer x && b instanceof Integer y) {
            return Integer.compare(x, y);
        }
        if (a instanceof String x && b instanceof String y) {
            return TextOrder.compare(x, y);
        }
        if (a instanceof Number x && b instanceof Number y) {
            return compareNumbers(x, y);
        }
        if (a instanceof Boolean x && b instanceof Boolean y) {
            return Boolean.compare(x, y);
        }
        if (a instanceof byte[] x && b instanceof byte[] y) {
            return Arrays.compareUnsigned(x, y);
        }
        if (a instanceof Datum x && b instanceof Datum) {
            return x.type().compare(a, b);
        }
        throw new AssertionError("cannot compare values of incompatible types");
    }

    /** NULL equals NULL here: the equality of groups, not of conditions. */
    public static boolean same(Object a, Object b) {
        if (a == null || b == null) {
            return a == b;
        }
        if (a instanceof Long x && b instanceof Long y) {
            return x.longValue() == y.longValue();
        }
        if (a instanceof String x && b instanceof String y) {
            return x.equals(y);
        }
        if (a.getClass() == b.getClass()
                && !(a instanceof BigDecimal || a instanceof Double || a instanceof byte[] || a instanceof Datum)) {
            return a.equals(b);
        }
        return compare(a, b) == 0;
    }

    /** Equal for values that are the same. */
    public static int hash(Object value) {
        if (value instanceof String || value instanceof Long) {
            return value.hashCode();
        }
        if (value instanceof Integer i) {
            return Long.hashCode(i);
        }
        return switch (value) {
            case null -> 0;
            case byte[] bytes -> Arrays.hashCode(bytes);
            case Double d when d == (long) (double) d -> Long.hashCode((long) (double) d);
            case BigDecimal d -> hashDecimal(d);
            case Datum datum -> datum.type().hash(datum);
            default -> value.hashCode();
        };
    }

    /** Approximate heap bytes of a value in a row. */
    public static long weight(Object value) {
        if (value == null) {
            return 4;
        }
        if (value instanceof Long || value instanceof Integer) {
            return 20;
        }
        if (value instanceof String s) {
            return 48 + (s.length() >= LARGE_LENGTH && !isLatin1(s) ? 2L : 1L) * s.length();
        }
        if (value instanceof BigDecimal d) {
            return 48 + d.precision() / 2;
        }
        return value instanceof byte[] bytes ? 24 + bytes.length : value instanceof Datum datum ? datum.weight() : 20;
    }

    /** Returns the weight of a long string, an array or a JSON value, and 0 for other values. */
    public static long weightIfLarge(Object value) {
        if (value instanceof String text) {
            return text.length() < LARGE_LENGTH ? 0 : weight(text);
        }
        if (value instanceof Long || value == null) {
            return 0;
        }
        long bytes = weight(value);
        return bytes < LARGE_LENGTH ? 0 : bytes;
    }

    /**
     * Returns whether the JVM stores the text with one byte for each character, in constant time. Each representation has its own spliterator class. If
     * a JDK used one class for both, every text would count as wide, which is the safe error.
     */
    private static boolean isLatin1(String text) {
        return text.chars().spliterator().getClass() != WIDE_SPLITERATOR;
    }

    private static int compareNumbers(Number a, Number b) {
        if (a instanceof Double || b instanceof Double) {
            if (isWhole(a)) {
                return -compareDouble(b.doubleValue(), a.longValue());
            }
            if (isWhole(b)) {
                return compareDouble(a.doubleValue(), b.longValue());
            }
            return Double.compare(plusZero(a.doubleValue()), plusZero(b.doubleValue()));
        }
        if (isWhole(a) && isWhole(b)) {
            return Long.compare(a.longValue(), b.longValue());
        }
        return decimal(a).compareTo(decimal(b));
    }

    /** Exact, although not every long is a double. */
    private static int compareDouble(double d, long l) {
        if (Double.isNaN(d) || Double.isInfinite(d)) {
            return d == Double.NEGATIVE_INFINITY ? -1 : 1;
        }
        return new BigDecimal(d).compareTo(BigDecimal.valueOf(l));
    }

    private static double plusZero(double d) {
        return d == 0.0 ? 0.0 : d;
    }

    /** An argument that must be a whole number; 22023 for another one. */
    public static long whole(Object number) {
        if (isWhole((Number) number)) {
            return ((Number) number).longValue();
        }
        try {
            return decimal((Number) number).longValueExact();
        } catch (ArithmeticException | NumberFormatException _) {
            throw SqlState.INVALID_PARAMETER.failure("expected an integer, not " + number);
        }
    }

    static boolean isWhole(Number n) {
        return n instanceof Long || n instanceof Integer;
    }

    public static BigDecimal decimal(Number n) {
        if (n instanceof BigDecimal d) {
            return d;
        }
        return n instanceof Double d ? new BigDecimal(d) : BigDecimal.valueOf(n.longValue());
    }

    private static int hashDecimal(BigDecimal d) {
        if (d.signum() == 0) {
            return 0;
        }
        BigDecimal plain = d.stripTrailingZeros();
        if (plain.scale() <= 0 && plain.compareTo(MIN_LONG) >= 0 && plain.compareTo(MAX_LONG) <= 0) {
            return Long.hashCode(plain.longValue());
        }
        return Double.hashCode(plain.doubleValue());
    }
}
