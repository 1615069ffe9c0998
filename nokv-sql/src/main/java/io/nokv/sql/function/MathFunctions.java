package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Arithmetic;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Rule;
import io.nokv.sql.typing.Signature;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import org.apache.calcite.sql.SqlNumericLiteral;

/** The mathematical functions. */
final class MathFunctions {
    private static final List<Column.Type> ONE_DOUBLE = List.of(DOUBLE);
    private static final List<Column.Type> ONE_DECIMAL = List.of(DECIMAL);
    private static final List<Column.Type> TWO_DECIMALS = List.of(DECIMAL, DECIMAL);
    private static final double RADIANS_PER_DEGREE = Math.PI / 180;
    private static final int MAX_SCALE = 2_000;

    private MathFunctions() {}

    static void register(FunctionTable table) {
        rounding(table, "ROUND", Math::rint, RoundingMode.HALF_UP);
        rounding(table, "TRUNC", x -> x < 0 ? Math.ceil(x) : Math.floor(x), RoundingMode.DOWN);
        rounding(table, "FLOOR", Math::floor, RoundingMode.FLOOR);
        rounding(table, "CEIL", Math::ceil, RoundingMode.CEILING);
        Signature ofAverage = Signature.of(DOUBLE, ONE_DOUBLE,
                Computed.strict("ROUND_HALF_UP", v -> round(real(v[0]), 0, RoundingMode.HALF_UP))).asTotal();
        table.add("ROUND",
                (resolver, operands) -> operands.size() == 1 && Operand.areDecimalDoubles(operands)
                        ? ofAverage.resolve(resolver, operands)
                        : null);
        table.alias("TRUNC", "TRUNCATE");
        table.alias("CEIL", "CEILING");
        table.add("SIGN", NumberOperators.keepingWhole(1, false,
                NumberOperators.compiled("SIGN", (type, value) -> Computed.strict(List.of(value),
                        (v, _) -> Arithmetic.fit(type, Long.signum(NumberOperators.whole(v[0])))))));
        table.addTotal("SIGN", DOUBLE, ONE_DOUBLE, v -> real(v[0]) > 0 ? 1.0 : real(v[0]) < 0 ? -1.0 : 0.0);
        table.addTotal("SIGN", DECIMAL, ONE_DECIMAL, v -> BigDecimal.valueOf(exact(v[0]).signum()));
        table.addTotal("DIV", DECIMAL, TWO_DECIMALS,
                v -> exact(v[0]).divide(Arithmetic.nonZero(exact(v[1])), 0, RoundingMode.DOWN));
        table.addTotal("SCALE", INTEGER, ONE_DECIMAL, v -> exact(v[0]).scale());
        table.addTotal("TRIM_SCALE", DECIMAL, ONE_DECIMAL, v -> Arithmetic.checked(exact(v[0]).stripTrailingZeros()));
        for (Column.Type type : List.of(BIGINT, INTEGER)) {
            table.addTotal("GCD", type, List.of(type, type), v -> DataTypes.of(type)
                    .parse(exact(v[0]).toBigInteger().gcd(exact(v[1]).toBigInteger()).toString(), ZoneOffset.UTC));
        }
        table.addTotal("WIDTH_BUCKET", INTEGER, List.of(DECIMAL, DECIMAL, DECIMAL, INTEGER),
                v -> bucket(exact(v[0]), exact(v[1]), exact(v[2]), (Integer) v[3]));
        powers(table);
        table.addTotal("PI", DOUBLE, List.of(), _ -> Math.PI);
        table.addTotal("ATAN2", DOUBLE, List.of(DOUBLE, DOUBLE), v -> Math.atan2(real(v[0]), real(v[1])));
        table.addTotal("COT", DOUBLE, ONE_DOUBLE, v -> 1 / checked("COT", real(v[0]), Math.tan(real(v[0]))));
        Map.<String, DoubleUnaryOperator>of("SIN", Math::sin, "COS", Math::cos, "TAN", Math::tan, "ASIN", Math::asin,
                "ACOS",
                Math::acos, "ATAN", Math::atan, "DEGREES", x -> x / RADIANS_PER_DEGREE, "RADIANS",
                x -> x * RADIANS_PER_DEGREE)
                .forEach((name, function) -> unary(table, name, function));
    }

    private static void rounding(FunctionTable table, String name, DoubleUnaryOperator ofDouble, RoundingMode mode) {
        table.add(name, NumberOperators.keepingWhole(1, false, (_, _, values) -> values.getFirst()));
        table.addTotal(name, DOUBLE, ONE_DOUBLE, v -> ofDouble.applyAsDouble(real(v[0])));
        table.addTotal(name, DECIMAL, ONE_DECIMAL, v -> exact(v[0]).setScale(0, mode));
        if (mode == RoundingMode.HALF_UP || mode == RoundingMode.DOWN) {
            table.addTotal(name, DECIMAL, List.of(DECIMAL, INTEGER),
                    v -> Arithmetic.checked(exact(v[0]).setScale(scale(v[1]), mode)));
            table.add(name, Signature.of(DOUBLE, List.of(DOUBLE, INTEGER), Computed.strict(name,
                    v -> round(real(v[0]), scale(v[1]), mode)))
                    .asTotal().asExtension());
            Rule whole = NumberOperators.keepingWhole(2, false,
                    Resolution.Builder.of(new Computed(name, false, (call, operands) -> Computed.strict(operands,
                            (v, _) -> Arithmetic.fit(call.getType(),
                                    Arithmetic.toLong(exact(v[0]).setScale(scale(v[1]), mode)))))));
            table.add(name, (resolver,
                    operands) -> operands.size() == 2 && operands.getLast().node() instanceof SqlNumericLiteral digits
                            && digits.getValueAs(BigDecimal.class).signum() <= 0
                                    ? whole.resolve(resolver, operands)
                                    : null);
        }
    }

    private static double round(double value, int scale, RoundingMode mode) {
        return Double.isFinite(value) ? BigDecimal.valueOf(value).setScale(scale, mode).doubleValue() : value;
    }

    /** Returns which of {@code count} equal parts of a range holds the value: 0 before the range, and {@code count + 1} after it. */
    private static Object bucket(BigDecimal value, BigDecimal from, BigDecimal to, int count) {
        if (count <= 0 || from.compareTo(to) == 0) {
            throw SqlState.INVALID_PARAMETER.failure(
                    count <= 0
                            ? "width_bucket needs a positive count of buckets, not " + count
                            : "the lower and upper bounds of width_bucket must differ, but both are " + from);
        }
        BigDecimal part = value.subtract(from).multiply(BigDecimal.valueOf(count)).divide(to.subtract(from), 0,
                RoundingMode.FLOOR);
        return Arithmetic.bounded(part.max(BigDecimal.ONE.negate()).min(BigDecimal.valueOf(count)).longValue() + 1, 0,
                Integer.MAX_VALUE, "INTEGER");
    }

    private static int scale(Object digits) {
        return Math.clamp(NumberOperators.whole(digits), -MAX_SCALE, MAX_SCALE);
    }

    private static void powers(FunctionTable table) {
        unary(table, "SQRT", Math::sqrt);
        unary(table, "CBRT", Math::cbrt);
        unary(table, "EXP", x -> noUnderflow("EXP", Math.exp(x), Double.isFinite(x)));
        unary(table, "LN", Math::log);
        unary(table, "LOG10", Math::log10);
        unary(table, "LOG", Math::log10);
        unary(table, "|/", Math::sqrt);
        table.alias("CBRT", "||/");
        table.addTotal("POWER", DOUBLE, List.of(DOUBLE, DOUBLE), v -> power(real(v[0]), real(v[1])));
        table.alias("POWER", "POW", "^");
        table.addTotal("LOG", DECIMAL, TWO_DECIMALS, v -> DecimalMath.log(exact(v[0]), exact(v[1])));
        if (table.dialect() == Dialect.POSTGRESQL) {
            table.addTotal("SQRT", DECIMAL, ONE_DECIMAL, v -> DecimalMath.sqrt(exact(v[0])));
            table.addTotal("EXP", DECIMAL, ONE_DECIMAL, v -> DecimalMath.exp(exact(v[0])));
            table.addTotal("LN", DECIMAL, ONE_DECIMAL, v -> DecimalMath.ln(exact(v[0])));
            table.addTotal("LOG10", DECIMAL, ONE_DECIMAL, v -> DecimalMath.log(BigDecimal.TEN, exact(v[0])));
            table.addTotal("LOG", DECIMAL, ONE_DECIMAL, v -> DecimalMath.log(BigDecimal.TEN, exact(v[0])));
            table.addTotal("POWER", DECIMAL, TWO_DECIMALS, v -> DecimalMath.power(exact(v[0]), exact(v[1])));
        }
    }

    private static void unary(FunctionTable table, String name, DoubleUnaryOperator function) {
        table.addTotal(name, DOUBLE, ONE_DOUBLE, v -> checked(name, real(v[0]), function.applyAsDouble(real(v[0]))));
    }

    /** Fails with 22003 if the result is not finite, unless it only passes on a NaN or an infinity. */
    private static double checked(String name, double argument, double result) {
        if (Double.isNaN(result) ? !Double.isNaN(argument) : Double.isInfinite(result) && Double.isFinite(argument)) {
            throw outOfRange(name);
        }
        return result;
    }

    private static double noUnderflow(String name, double result, boolean mustNotBeZero) {
        if (result == 0 && mustNotBeZero) {
            throw outOfRange(name);
        }
        return result;
    }

    static SqlFailure outOfRange(String name) {
        return SqlState.NUMERIC_OUT_OF_RANGE.failure("the argument of " + name + " is out of range");
    }

    private static double power(double base, double exponent) {
        if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
            return 1;
        }
        double result = Math.pow(base, exponent);
        if (!Double.isFinite(base) || !Double.isFinite(exponent)) {
            return result;
        }
        return noUnderflow("POWER", checked("POWER", base, result), base != 0);
    }

    static double real(Object value) {
        return ((Number) value).doubleValue();
    }

    static BigDecimal exact(Object value) {
        return Values.decimal((Number) value);
    }
}
