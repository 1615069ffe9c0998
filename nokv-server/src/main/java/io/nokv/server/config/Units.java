package io.nokv.server.config;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Amounts as people write them: "64 MiB", "30 s". */
public final class Units {
    private static final Pattern BYTES = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?(?:([KMGTPE])(IB|B)?|B)?");
    private static final Pattern TIME = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?(ms|s|min|h|d)?");
    private static final String POWERS = "KMGTPE";
    private static final Map<String, Long> MILLIS = new LinkedHashMap<>();

    static {
        MILLIS.put("d", 86_400_000L);
        MILLIS.put("h", 3_600_000L);
        MILLIS.put("min", 60_000L);
        MILLIS.put("s", 1_000L);
        MILLIS.put("ms", 1L);
    }

    private Units() {}

    /**
     * With the suffixes of GNU coreutils: 500M and 500MiB are 500 * 2^20, 500MB is 500 * 10^6. Null when {@code text} is no size;
     * ArithmeticException when it is no whole number of bytes below 2^63.
     */
    public static Long bytes(String text) {
        Matcher form = BYTES.matcher(text.toUpperCase(Locale.ROOT));
        if (!form.matches()) {
            return null;
        }
        int power = form.group(2) == null ? 0 : POWERS.indexOf(form.group(2)) + 1;
        BigDecimal unit = BigDecimal.valueOf("B".equals(form.group(3)) ? 1_000 : 1_024).pow(power);
        return new BigDecimal(form.group(1)).multiply(unit).longValueExact();
    }

    /** Milliseconds, for "250 ms", "30 s", "5 min", "12 h", "7 d". Null and ArithmeticException as {@link #bytes}. */
    public static Long millis(String text) {
        Matcher form = TIME.matcher(text);
        if (!form.matches()) {
            return null;
        }
        long unit = form.group(2) == null ? 1 : MILLIS.get(form.group(2));
        return new BigDecimal(form.group(1)).multiply(BigDecimal.valueOf(unit)).longValueExact();
    }

    /** "64 MiB"; the exact number, so 1,000 is "1000 B". */
    public static String showBytes(long bytes) {
        int power = bytes == 0 ? 0 : Math.min(4, Long.numberOfTrailingZeros(bytes) / 10);
        return (bytes >> 10 * power) + (power == 0 ? " B" : " " + POWERS.charAt(power - 1) + "iB");
    }

    /** "5 min"; the exact number, so 1,500 is "1500 ms". */
    public static String showMillis(long millis) {
        return millis == 0
                ? "0 ms"
                : MILLIS.entrySet().stream().filter(unit -> millis % unit.getValue() == 0)
                        .findFirst().map(unit -> millis / unit.getValue() + " " + unit.getKey()).orElseThrow();
    }
}
