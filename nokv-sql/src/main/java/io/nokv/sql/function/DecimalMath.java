package io.nokv.sql.function;

import io.nokv.sql.expr.Arithmetic;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Roots, powers and logarithms of NUMERIC values. As in PostgreSQL, a result has at least 16 significant digits and its operands' scale. */
final class DecimalMath {
    private static final int MIN_DIGITS = 16;
    private static final int MAX_SCALE = 1_000;
    private static final int GUARD_DIGITS = 20;
    /** The limit for the digits before the point of a power, which bounds its time. */
    private static final int MAX_WEIGHT = 2_600;
    private static final double LOG10_E = 0.434294481903252;

    private DecimalMath() {}

    static BigDecimal sqrt(BigDecimal x) {
        if (x.signum() < 0) {
            throw MathFunctions.outOfRange("SQRT");
        }
        return Arithmetic.sqrt(x, scale(2 * Arithmetic.leadingGroup(x) + 1, x, x));
    }

    static BigDecimal exp(BigDecimal x) {
        double weight = x.doubleValue() * LOG10_E;
        return exp(x, weight, scale((int) Math.clamp(weight, -2_000, 2_000), x, x), "EXP");
    }

    static BigDecimal ln(BigDecimal x) {
        int scale = scale(weightOfLn(x), x, x);
        return ln(x, scale + GUARD_DIGITS).setScale(scale, RoundingMode.HALF_UP);
    }

    static BigDecimal log(BigDecimal base, BigDecimal x) {
        int scale = scale(weightOfLn(x) - weightOfLn(base), base, x);
        int digits = scale + GUARD_DIGITS + 2 * Math.abs(weightOfLn(base));
        return ln(x, digits).divide(Arithmetic.nonZero(ln(base, digits)), scale, RoundingMode.HALF_UP);
    }

    static BigDecimal power(BigDecimal base, BigDecimal exponent) {
        boolean whole = exponent.stripTrailingZeros().scale() <= 0;
        if ((base.signum() < 0 && !whole) || (base.signum() == 0 && exponent.signum() < 0)) {
            throw MathFunctions.outOfRange("POWER");
        }
        if (base.signum() == 0) {
            return (exponent.signum() == 0 ? BigDecimal.ONE : BigDecimal.ZERO)
                    .setScale(whole ? scale(0, base, exponent) : MIN_DIGITS);
        }
        double weight = exponent.doubleValue() * log10(base.abs());
        int scale = scale((int) Math.clamp(whole ? weight : roughWeight(base, exponent), -2_000, 2_000), base,
                exponent);
        if (!(Math.abs(weight) <= MAX_WEIGHT)) {
            return exp(base, weight, scale, "POWER");
        }
        int digits = scale + GUARD_DIGITS + (int) Math.max(0, weight)
                + Math.max(0, exponent.precision() - exponent.scale());
        if (whole && exponent.abs().compareTo(BigDecimal.valueOf(999_999_999)) <= 0) {
            return base.pow(exponent.intValue(), new MathContext(digits)).setScale(scale, RoundingMode.HALF_UP);
        }
        if (digits > 2 * MAX_WEIGHT) {
            throw MathFunctions.outOfRange("POWER");
        }
        BigDecimal result = exp(ln(base.abs(), digits).multiply(exponent), weight, scale, "POWER");
        return base.signum() < 0 && exponent.toBigInteger().testBit(0) ? result.negate() : result;
    }

    /** Estimates a power's digits before the point from eight digits of the logarithm, as PostgreSQL does to choose its scale. */
    private static double roughWeight(BigDecimal base, BigDecimal exponent) {
        int scale = Math.clamp(8 - weightOfLn(base), 0, MAX_SCALE);
        return ln(base, scale).setScale(scale, RoundingMode.HALF_UP).multiply(exponent)
                .setScale(scale, RoundingMode.HALF_UP).doubleValue() * LOG10_E;
    }

    /** Returns the scale of a result with about {@code weight} digits before the point. */
    private static int scale(int weight, BigDecimal a, BigDecimal b) {
        return Math.clamp(Math.max(MIN_DIGITS - weight, Math.max(a.scale(), b.scale())), 0, MAX_SCALE);
    }

    private static double log10(BigDecimal x) {
        int weight = x.precision() - x.scale() - 1;
        return Math.log10(x.round(MathContext.DECIMAL64).scaleByPowerOfTen(-weight).doubleValue()) + weight;
    }

    /** Estimates the decimal exponent of the natural logarithm. */
    private static int weightOfLn(BigDecimal x) {
        if (x.signum() <= 0) {
            throw MathFunctions.outOfRange("a logarithm");
        }
        BigDecimal distance = x.subtract(BigDecimal.ONE).abs();
        if (distance.compareTo(new BigDecimal("0.1")) <= 0) {
            return distance.signum() == 0 ? 0 : distance.precision() - distance.scale() - 1;
        }
        return (int) Math.log10(Math.abs(log10(x) / LOG10_E));
    }

    /** Sums the Taylor series of a halved argument, and squares the sum as often. */
    private static BigDecimal exp(BigDecimal x, double weight, int scale, String name) {
        if (weight < -scale - 2) {
            return BigDecimal.ZERO.setScale(scale);
        }
        if (!(weight <= MAX_WEIGHT)) {
            throw MathFunctions.outOfRange(name);
        }
        int halvings = x.abs().toBigInteger().bitLength() + 16;
        MathContext digits = new MathContext(scale + (int) Math.max(0, weight) + GUARD_DIGITS + halvings);
        BigDecimal small = x.divide(BigDecimal.TWO.pow(halvings), digits);
        BigDecimal sum = BigDecimal.ONE;
        BigDecimal term = BigDecimal.ONE;
        for (int i = 1; term.signum() != 0; i++) {
            term = term.multiply(small).divide(BigDecimal.valueOf(i), digits.getPrecision(), RoundingMode.DOWN);
            sum = sum.add(term);
        }
        for (int i = 0; i < halvings; i++) {
            sum = sum.multiply(sum, digits);
        }
        return sum.setScale(scale, RoundingMode.HALF_UP);
    }

    /** Takes square roots until the argument is near 1, and sums the series of the inverse hyperbolic tangent. */
    private static BigDecimal ln(BigDecimal x, int scale) {
        int digits = scale + GUARD_DIGITS;
        BigDecimal near = x.round(new MathContext(digits));
        int roots = 0;
        for (; Math.abs(log10(near)) > 0.01; roots++) {
            near = near.sqrt(new MathContext(digits));
        }
        BigDecimal power = near.subtract(BigDecimal.ONE).divide(near.add(BigDecimal.ONE), digits, RoundingMode.DOWN);
        BigDecimal square = power.multiply(power).setScale(digits, RoundingMode.DOWN);
        BigDecimal sum = power;
        for (int i = 3; power.signum() != 0; i += 2) {
            power = power.multiply(square).setScale(digits, RoundingMode.DOWN);
            sum = sum.add(power.divide(BigDecimal.valueOf(i), digits, RoundingMode.DOWN));
        }
        return sum.multiply(BigDecimal.TWO.pow(roots + 1));
    }
}
