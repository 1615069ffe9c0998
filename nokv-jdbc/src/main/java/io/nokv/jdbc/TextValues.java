package io.nokv.jdbc;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;

/** The conversions of a text column to other Java types. Each throws a RuntimeException if the text is no such value. */
final class TextValues {
    /** A long holds every number with this many digits. */
    private static final int MAX_SAFE_DIGITS = 18;

    private TextValues() {}

    static boolean toBoolean(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "1", "t", "true", "y", "yes", "on" -> true;
            case "0", "f", "false", "n", "no", "off" -> false;
            default -> throw new IllegalArgumentException("not a Boolean");
        };
    }

    static BigDecimal toDecimal(String text) {
        return new BigDecimal(text.strip());
    }

    private static boolean isShortInteger(String text) {
        int digits = 0;
        while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
            digits++;
        }
        return digits == text.length() && digits > 0 && digits <= MAX_SAFE_DIGITS;
    }

    /** Cuts off a fraction. Throws ArithmeticException for an overflow. */
    static long toLong(String text) {
        if (isShortInteger(text)) {
            return Long.parseLong(text);
        }
        BigDecimal number = toDecimal(text);
        // Rescaling a number with a huge exponent would take minutes.
        return number.abs().compareTo(BigDecimal.ONE) < 0
                ? 0
                : number.setScale(Math.min(0, number.scale()), RoundingMode.DOWN).longValueExact();
    }
}
