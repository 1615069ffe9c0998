package io.nokv.sql.expr;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.NamedType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;

/** Arithmetic that never wraps around: a result that does not fit is SQLSTATE 22003. */
public final class Arithmetic {
    /** PostgreSQL's limits for the digits before and after the point. */
    private static final int MAX_WHOLE_DIGITS = 131_072;
    private static final int MAX_SCALE = 16_383;
    private static final int MAX_QUOTIENT_SCALE = 1_000;
    private static final int QUOTIENT_DIGITS = 16;

    private Arithmetic() {}

    /** a op b, null when either is. {@code type} is the type of the result. */
    public static Expr binary(SqlKind kind, RelDataType type, Expr a, Expr b) {
        if (NamedType.idOf(type) == Column.Type.REAL) {
            return strict(a, b,
                    (x, y) -> Casts.toReal(onDoubles(kind, ((Number) x).doubleValue(), ((Number) y).doubleValue())));
        }
        if (SqlTypeUtil.isApproximateNumeric(type)) {
            return strict(a, b, (x, y) -> onDoubles(kind, ((Number) x).doubleValue(), ((Number) y).doubleValue()));
        }
        if (SqlTypeUtil.isDecimal(type)) {
            return strict(a, b, (x, y) -> onDecimals(kind, Values.decimal((Number) x), Values.decimal((Number) y)));
        }
        if (type.getSqlTypeName() == SqlTypeName.BIGINT) {
            return strict(a, b, (x, y) -> onLongs(kind, (Number) x, (Number) y));
        }
        return strict(a, b, (x, y) -> fit(type, onLongs(kind, (Number) x, (Number) y)));
    }

    public static Expr negate(RelDataType type, Expr a) {
        return strict(a, x -> negate(type, (Number) x));
    }

    public static Expr abs(RelDataType type, Expr a) {
        return strict(a,
                x -> x instanceof Double d ? Math.abs(d) : Values.compare(x, 0) < 0 ? negate(type, (Number) x) : x);
    }

    private static Object negate(RelDataType type, Number x) {
        if (SqlTypeUtil.isApproximateNumeric(type)) {
            return -x.doubleValue();
        }
        return SqlTypeUtil.isDecimal(type)
                ? Values.decimal(x).negate()
                : fit(type, exact(SqlKind.MINUS, () -> Math.negateExact(x.longValue())));
    }

    /** A whole number as the class of {@code type}; 22003 when it does not fit. */
    public static Object fit(RelDataType type, long value) {
        return switch (type.getSqlTypeName()) {
            case TINYINT -> bounded(value, Byte.MIN_VALUE, Byte.MAX_VALUE, "TINYINT");
            case SMALLINT -> bounded(value, Short.MIN_VALUE, Short.MAX_VALUE, "SMALLINT");
            case INTEGER -> bounded(value, Integer.MIN_VALUE, Integer.MAX_VALUE, "INTEGER");
            case DATE, TIME -> (int) value;
            default -> value;
        };
    }

    public static Object bounded(long value, long min, long max, String type) {
        if (value < min || value > max) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(value + " does not fit into " + type);
        }
        return (int) value;
    }

    private static Long onLongs(SqlKind kind, Number x, Number y) {
        if (!Values.isWhole(x) || !Values.isWhole(y)) {
            BigDecimal exact = onDecimals(kind, Values.decimal(x), Values.decimal(y));
            return toLong(exact.setScale(0, RoundingMode.DOWN));
        }
        long a = x.longValue();
        long b = y.longValue();
        return exact(kind, () -> switch (kind) {
            case PLUS -> Math.addExact(a, b);
            case MINUS -> Math.subtractExact(a, b);
            case TIMES -> Math.multiplyExact(a, b);
            case DIVIDE -> Math.divideExact(a, nonZero(b));
            case MOD -> a % nonZero(b);
            default -> throw new AssertionError(kind);
        });
    }

    public static long toLong(BigDecimal value) {
        try {
            return value.longValueExact();
        } catch (ArithmeticException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(value.toPlainString() + " does not fit into BIGINT");
        }
    }

    private static Double onDoubles(SqlKind kind, double a, double b) {
        double result = switch (kind) {
            case PLUS -> a + b;
            case MINUS -> a - b;
            case TIMES -> a * b;
            case DIVIDE -> Double.isNaN(a) ? a : a / nonZero(b);
            case MOD -> a % nonZero(b);
            default -> throw new AssertionError(kind);
        };
        boolean underflow = result == 0 && a != 0 && b != 0 && (kind == SqlKind.TIMES || kind == SqlKind.DIVIDE);
        if ((underflow || Double.isInfinite(result)) && !Double.isInfinite(a) && !Double.isInfinite(b)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("the result of " + kind.sql + " does not fit into DOUBLE");
        }
        return result;
    }

    private static BigDecimal onDecimals(SqlKind kind, BigDecimal a, BigDecimal b) {
        return checked(switch (kind) {
            case PLUS -> a.add(b);
            case MINUS -> a.subtract(b);
            case TIMES -> a.multiply(b);
            case DIVIDE -> divide(a, b);
            case MOD -> a.subtract(a.divide(nonZero(b), 0, RoundingMode.DOWN).multiply(b));
            default -> throw new AssertionError(kind);
        });
    }

    /** Returns a NUMERIC with a scale in the valid range, or fails with 22003 if it is too large. */
    public static BigDecimal checked(BigDecimal value) {
        if (value.signum() != 0 && (long) value.precision() - value.scale() > MAX_WHOLE_DIGITS) {
            throw SqlState.NUMERIC_OUT_OF_RANGE
                    .failure("a NUMERIC value can have at most " + MAX_WHOLE_DIGITS
                            + " digits before the decimal point");
        }
        if (value.precision() - (long) value.scale() < -MAX_SCALE) {
            return BigDecimal.valueOf(0, MAX_SCALE);
        }
        return value.setScale(Math.clamp(value.scale(), 0, MAX_SCALE), RoundingMode.HALF_UP);
    }

    /** Divides with the scale that PostgreSQL chooses. */
    public static BigDecimal divide(BigDecimal a, BigDecimal b) {
        return a.divide(nonZero(b), Math.min(quotientScale(a, b), MAX_QUOTIENT_SCALE), RoundingMode.HALF_UP);
    }

    /** Returns the square root, rounded to {@code scale}. */
    public static BigDecimal sqrt(BigDecimal x, int scale) {
        BigInteger root = x.movePointRight(2 * (scale + 1)).toBigInteger().sqrt();
        return new BigDecimal(root, scale + 1).setScale(scale, RoundingMode.HALF_UP);
    }

    /** Returns the divisor, or fails with 22012 if it is zero. */
    public static BigDecimal nonZero(BigDecimal divisor) {
        if (divisor.signum() == 0) {
            throw divisionByZero();
        }
        return divisor;
    }

    /**
     * At least 16 significant digits, and no fewer behind the point than either operand has: PostgreSQL's rule, which
     * counts in groups of four digits from the point.
     */
    private static int quotientScale(BigDecimal a, BigDecimal b) {
        int groups = leadingGroup(a) - leadingGroup(b);
        if (firstDigits(a) <= firstDigits(b)) {
            groups--;
        }
        return Math.max(Math.max(QUOTIENT_DIGITS - 4 * groups, 0), Math.max(a.scale(), b.scale()));
    }

    public static int leadingGroup(BigDecimal value) {
        return value.signum() == 0 ? 0 : Math.floorDiv(value.precision() - value.scale() - 1, 4);
    }

    private static int firstDigits(BigDecimal value) {
        return value.abs().movePointLeft(4 * leadingGroup(value)).intValue();
    }

    private static long nonZero(long divisor) {
        if (divisor == 0) {
            throw divisionByZero();
        }
        return divisor;
    }

    private static double nonZero(double divisor) {
        if (divisor == 0.0) {
            throw divisionByZero();
        }
        return divisor;
    }

    private static RuntimeException divisionByZero() {
        return SqlState.DIVISION_BY_ZERO.failure("division by zero");
    }

    private interface LongResult {
        long get();
    }

    private static Long exact(SqlKind kind, LongResult result) {
        try {
            return result.get();
        } catch (ArithmeticException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("the result of " + kind.sql + " does not fit into BIGINT");
        }
    }

    interface One {
        Object of(Object x);
    }

    interface Two {
        Object of(Object x, Object y);
    }

    interface Many {
        Object of(Object[] values);
    }

    /** NULL in, NULL out. */
    static Expr strict(Expr a, One f) {
        return (row, frame) -> {
            Object x = Constant.eval(a, row, frame);
            return x == null ? null : f.of(x);
        };
    }

    static Expr strict(Expr a, Expr b, Two f) {
        return (row, frame) -> {
            Object x = Constant.eval(a, row, frame);
            if (x == null) {
                return null;
            }
            Object y = Constant.eval(b, row, frame);
            return y == null ? null : f.of(x, y);
        };
    }

    static Expr strict(Expr[] arguments, Many f) {
        return (row, frame) -> {
            Object[] values = new Object[arguments.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = arguments[i].eval(row, frame);
                if (values[i] == null) {
                    return null;
                }
            }
            return f.of(values);
        };
    }
}
