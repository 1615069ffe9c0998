package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HexFormat;

/** Values as PostgreSQL prints them, with DateStyle ISO and bytea_output hex. */
public final class ValueText {
    /** From here on a DOUBLE has an exponent. */
    private static final double MANY = 1e15;

    private ValueText() {}

    static String ofFloat(float value) {
        return Float.isFinite(value) && value != 0
                ? ofDigits(shortest(Float.toString(value), value, Math.ulp(value)), 6)
                : ofDouble(value);
    }

    public static String ofDouble(double value) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "Infinity" : "-Infinity";
        }
        if (value == Math.rint(value) && Math.abs(value) < MANY) {
            return value == 0 && 1 / value < 0 ? "-0" : Long.toString((long) value);
        }
        return ofDigits(shortest(Double.toString(value), value, Math.ulp(value)), 15);
    }

    /** Returns Java's shortest digits, unless they lie exactly between two floating-point numbers. PostgreSQL then prints more. */
    private static BigDecimal shortest(String digits, double value, double gap) {
        BigDecimal shortest = new BigDecimal(digits).stripTrailingZeros();
        if (gap > 1) {
            BigDecimal exact = new BigDecimal(value);
            for (int precision = shortest.precision() + 1; shortest.subtract(exact).abs()
                    .compareTo(new BigDecimal(gap / 2)) >= 0; precision++) {
                shortest = exact.round(new MathContext(precision, RoundingMode.HALF_EVEN)).stripTrailingZeros();
            }
        }
        return shortest;
    }

    /** Formats a number, with an exponent if it has more than {@code maxDigits} digits before the point. */
    private static String ofDigits(BigDecimal shortest, int maxDigits) {
        BigInteger digits = shortest.unscaledValue().abs();
        int exponent = digits.toString().length() - 1 - shortest.scale();
        if (exponent >= -4 && exponent < maxDigits) {
            return shortest.toPlainString();
        }
        String all = digits.toString();
        return (shortest.signum() < 0 ? "-" : "") + all.charAt(0) + (all.length() > 1 ? "." + all.substring(1) : "")
                + "e"
                + (exponent < 0 ? "-" : "+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }

    static String ofInstant(Object timestamp, ZoneId zone, boolean withOffset) {
        long millis = TimeValues.millis(timestamp);
        if (Infinity.is(millis)) {
            return Infinity.text(millis);
        }
        ZoneOffset offset = zone instanceof ZoneOffset fixed
                ? fixed
                : zone.getRules().getOffset(Instant.ofEpochMilli(millis));
        LocalDateTime local = LocalDateTime.ofEpochSecond(Math.floorDiv(millis, 1_000L), 0, offset);
        StringBuilder out = new StringBuilder(32);
        date(local.toLocalDate(), out).append(' ');
        ofTime(local.toLocalTime().toSecondOfDay() * 1_000_000L + Math.floorMod(millis, 1_000L) * 1_000
                + TimeValues.nanos(timestamp) / 1_000, out);
        if (withOffset) {
            offset(offset.getTotalSeconds(), out);
        }
        return (local.getYear() <= 0 ? out.append(" BC") : out).toString();
    }

    private static void offset(int seconds, StringBuilder out) {
        int size = Math.abs(seconds);
        out.append(seconds < 0 ? '-' : '+');
        two(size / 3_600, out);
        if (size % 3_600 != 0) {
            two(size / 60 % 60, out.append(':'));
        }
        if (size % 60 != 0) {
            two(size % 60, out.append(':'));
        }
    }

    static String ofDate(LocalDate date) {
        StringBuilder out = date(date, new StringBuilder());
        return (date.getYear() <= 0 ? out.append(" BC") : out).toString();
    }

    private static StringBuilder date(LocalDate date, StringBuilder out) {
        int year = date.getYear() <= 0 ? 1 - date.getYear() : date.getYear();
        if (year < 1_000) {
            out.append(year < 10 ? "000" : year < 100 ? "00" : "0");
        }
        two(date.getMonthValue(), out.append(year).append('-'));
        return two(date.getDayOfMonth(), out.append('-'));
    }

    static StringBuilder ofTime(long micros, StringBuilder out) {
        int millis = (int) (micros / 1_000);
        two(millis / 3_600_000, out);
        two(millis / 60_000 % 60, out.append(':'));
        two(millis / 1_000 % 60, out.append(':'));
        int fraction = (int) (micros % 1_000_000);
        if (fraction != 0) {
            out.append('.');
        }
        for (int unit = 100_000; fraction != 0; fraction %= unit, unit /= 10) {
            out.append((char) ('0' + fraction / unit));
        }
        return out;
    }

    /** Parses the hex form of a bytea, or its escape form, in which a backslash precedes a backslash or three octal digits. */
    static byte[] parseBytes(String text) {
        if (text.startsWith("\\x")) {
            try {
                return HexFormat.of().parseHex(text.substring(2).replace(" ", ""));
            } catch (IllegalArgumentException _) {
                throw SqlState.INVALID_TEXT.failure("invalid hexadecimal data for type bytea");
            }
        }
        byte[] in = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream(in.length);
        for (int i = 0; i < in.length; i++) {
            String escape = in[i] == '\\'
                    ? new String(in, i + 1, Math.min(3, in.length - i - 1), StandardCharsets.ISO_8859_1)
                    : null;
            if (escape == null) {
                out.write(in[i]);
            } else if (escape.startsWith("\\")) {
                out.write(in[i++]);
            } else if (escape.matches("[0-3][0-7][0-7]")) {
                out.write(Integer.parseInt(escape, 8));
                i += 3;
            } else {
                throw SqlState.INVALID_TEXT.failure("invalid input syntax for type bytea");
            }
        }
        return out.toByteArray();
    }

    private static StringBuilder two(int number, StringBuilder out) {
        return out.append((char) ('0' + number / 10)).append((char) ('0' + number % 10));
    }
}
