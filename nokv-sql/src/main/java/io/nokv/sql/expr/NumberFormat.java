package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Numbers as PostgreSQL's to_char shows them: {@code 9 0 . D , G FM S MI SG PR} and other characters as they are. */
public final class NumberFormat {
    private static final String[] REFUSED = {"EEEE", "RN", "TH", "V", "L", "PL"};

    private enum Sign {
        BEFORE_DIGITS, S_FIRST, S_LAST, MI, BRACKETS
    }

    private final String pattern;
    private final Dialect dialect;
    private final StringBuilder out = new StringBuilder();
    private boolean trimmed;
    private Sign sign = Sign.BEFORE_DIGITS;
    private int whole;
    private int fraction;
    /** From the left, the first digit that is always shown; {@link #whole} when there is none. */
    private int firstZero = Integer.MAX_VALUE;
    /** Digits behind the point up to the last '0' of the pattern. */
    private int kept;

    private NumberFormat(String pattern, Dialect dialect) {
        this.dialect = dialect;
        this.pattern = pattern;
    }

    public static String format(Number value, String pattern, Dialect dialect) {
        if (!Double.isFinite(value.doubleValue()) && value instanceof Double) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "to_char of " + value + " is not supported; the number must be finite");
        }
        BigDecimal number = value instanceof Double real ? Casts.toDecimal(real) : Values.decimal(value);
        NumberFormat format = new NumberFormat(pattern, dialect);
        format.measure();
        return Texts.bounded(format.write(number));
    }

    private interface Visitor {
        void element(String element);
    }

    private void each(Visitor visitor) {
        for (int at = 0; at < pattern.length();) {
            if (pattern.charAt(at) == '"') {
                int end = pattern.indexOf('"', at + 1);
                end = end < 0 ? pattern.length() : end;
                visitor.element("\"" + pattern.substring(at + 1, end));
                at = end + 1;
                continue;
            }
            int length = 1;
            for (String two : new String[]{"FM", "MI", "SG", "PR"}) {
                length = pattern.regionMatches(true, at, two, 0, 2) ? 2 : length;
            }
            String element = pattern.substring(at, at + length).toUpperCase(java.util.Locale.ROOT);
            for (String refused : REFUSED) {
                if (length == 1 && pattern.regionMatches(true, at, refused, 0, refused.length())) {
                    throw SqlState.NOT_SUPPORTED
                            .failure("to_char does not support the pattern " + refused + " for numbers");
                }
            }
            if (dialect != Dialect.POSTGRESQL || length > 1 || "90.,DGS".contains(element)) {
                visitor.element(element);
            } else if (!element.equals("B") && !element.equals("C")) {
                // B and C are patterns that print nothing.
                visitor.element("\"" + pattern.charAt(at));
            }
            at += length;
        }
    }

    private void measure() {
        boolean[] behindPoint = new boolean[1];
        each(element -> {
            switch (element) {
                case "9", "0" -> {
                    if (behindPoint[0]) {
                        fraction++;
                        kept = element.equals("0") ? fraction : kept;
                    } else {
                        firstZero = element.equals("0") ? Math.min(firstZero, whole) : firstZero;
                        whole++;
                    }
                }
                case ".", "D" -> {
                    if (behindPoint[0]) {
                        throw SqlState.SYNTAX_ERROR
                                .failure("multiple decimal points in the to_char pattern '" + pattern + "'");
                    }
                    behindPoint[0] = true;
                }
                case "FM" -> trimmed = true;
                case "S" -> sign = whole + fraction == 0 ? Sign.S_FIRST : Sign.S_LAST;
                case "MI", "SG" -> sign = Sign.MI;
                case "PR" -> sign = Sign.BRACKETS;
                default -> {
                }
            }
        });
    }

    private String write(BigDecimal number) {
        BigDecimal rounded = number.setScale(fraction, RoundingMode.HALF_UP);
        boolean negative = rounded.signum() < 0;
        String digits = rounded.abs().unscaledValue().toString();
        digits = "0".repeat(Math.max(0, fraction + 1 - digits.length())) + digits;
        String integer = digits.substring(0, digits.length() - fraction);
        String decimals = digits.substring(digits.length() - fraction);
        boolean tooLong = whole == 0 || !integer.equals("0") && integer.length() > whole;
        boolean zero = integer.equals("0");
        int missing = tooLong ? 0 : whole - (zero ? 0 : integer.length());
        // A pattern without a point shows the last digit also of 0.
        int first = tooLong ? 0 : Math.min(Math.min(missing, firstZero), fraction == 0 ? whole - 1 : whole);
        String shown = "0".repeat(missing) + (zero ? "" : integer);
        int last = fraction;
        while (trimmed && last > kept && !tooLong && decimals.charAt(last - 1) == '0') {
            last--;
        }
        if (trimmed && last == 0 && rounded.signum() == 0) {
            first = Math.min(first, whole - 1);
        }
        writeAll(shown, decimals, first, last, negative, tooLong);
        return out.toString();
    }

    private void writeAll(String shown, String decimals, int first, int last, boolean negative, boolean tooLong) {
        int[] at = new int[2];
        boolean[] begun = new boolean[1];
        boolean[] behindPoint = new boolean[1];
        each(element -> {
            switch (element) {
                case "9", "0" -> {
                    if (behindPoint[0]) {
                        if (at[1] < last) {
                            out.append(tooLong ? '#' : decimals.charAt(at[1]));
                        }
                        at[1]++;
                    } else {
                        if (at[0] >= first) {
                            begin(begun, negative);
                            out.append(tooLong ? '#' : shown.charAt(at[0]));
                        } else if (!trimmed) {
                            out.append(' ');
                        }
                        at[0]++;
                    }
                }
                case ".", "D" -> {
                    begin(begun, negative);
                    out.append('.');
                    behindPoint[0] = true;
                }
                case ",", "G" -> {
                    if (begun[0]) {
                        out.append(',');
                    } else if (!trimmed) {
                        out.append(' ');
                    }
                }
                case "FM", "PR" -> {
                }
                case "S" -> {
                    if (sign == Sign.S_LAST) {
                        out.append(negative ? '-' : '+');
                    }
                }
                case "SG" -> out.append(negative ? '-' : '+');
                case "MI" -> blankUnless(negative, '-');
                default -> out.append(element.startsWith("\"") ? element.substring(1) : element);
            }
        });
        if (sign == Sign.BRACKETS && (negative || !trimmed)) {
            out.append(negative ? '>' : ' ');
        }
    }

    private void blankUnless(boolean shown, char c) {
        if (shown || !trimmed) {
            out.append(shown ? c : ' ');
        }
    }

    /** The sign stands directly before the first digit, in a place of its own. */
    private void begin(boolean[] begun, boolean negative) {
        if (begun[0]) {
            return;
        }
        begun[0] = true;
        switch (sign) {
            case BEFORE_DIGITS -> blankUnless(negative, '-');
            case S_FIRST -> out.append(negative ? '-' : '+');
            case BRACKETS -> blankUnless(negative, '<');
            case S_LAST, MI -> {
            }
        }
    }
}
