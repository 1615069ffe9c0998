package io.nokv.sql.setting;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.SqlFailure;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The parsers for the values of settings. A value that PostgreSQL rejects fails with 22023, and one that only NoKV rejects fails with 0A000. */
public final class SettingRules {
    private static final List<Map.Entry<String, Long>> TIME_UNITS = List.of(Map.entry("d", 86_400_000L),
            Map.entry("h", 3_600_000L), Map.entry("min", 60_000L), Map.entry("s", 1_000L), Map.entry("ms", 1L));
    /** Entries of a search path that mean the session's tables. Tools send PostgreSQL's default path without being asked to. */
    private static final Set<String> OWN_SCHEMA = Set.of("nokv", "public", "$user");
    private static final Set<String> QUALIFIED_SCHEMAS = Set.of("all_mounts", "information_schema");

    private SettingRules() {}

    /** Joins the elements of a value as SET wrote them. */
    static String join(String name, List<String> elements) {
        if (name.equals("search_path")) {
            return elements.stream().map(SettingRules::identifier).collect(Collectors.joining(", "));
        }
        if (elements.size() > 1 && !name.equals("datestyle")) {
            throw new SqlFailure("22023", "INVALID_PARAMETER", "SET " + name + " takes only one argument", null);
        }
        return String.join(", ", elements);
    }

    private static String identifier(String name) {
        SqlLexer lexer = new SqlLexer(name);
        boolean plain = lexer.next() == SqlLexer.Kind.WORD && lexer.text().equals(name.toLowerCase(Locale.ROOT));
        return plain ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Splits a value that was given as one text into the elements that SET would have written. */
    public static List<String> split(String name, String value) {
        return name.equals("search_path") ? names(value) : List.of(value);
    }

    /** Splits a comma-separated list of identifiers, and removes their quotes. */
    public static List<String> names(String list) {
        List<String> names = new ArrayList<>();
        for (String entry : list.split(",", -1)) {
            String name = entry.strip();
            names.add(name.length() > 1 && name.startsWith("\"") && name.endsWith("\"")
                    ? name.substring(1, name.length() - 1)
                    : name.toLowerCase(Locale.ROOT));
        }
        return names;
    }

    static String timeout(String name, String text) {
        return duration(inRange(name, text, millis(name, text), 0, Integer.MAX_VALUE));
    }

    static String messageLevel(String name, String text) {
        return oneOf(name, text.equalsIgnoreCase("debug") ? "debug2" : text, "debug5", "debug4", "debug3", "debug2",
                "debug1", "log", "info", "notice", "warning", "error");
    }

    static String commitLevel(String name, String text) {
        return bool(text) != null ? onOrOff(name, text) : oneOf(name, text, "local", "remote_write", "remote_apply");
    }

    static String backslashQuote(String name, String text) {
        return bool(text) == null ? oneOf(name, text, "safe_encoding") : only(name, onOrOff(name, text), "on");
    }

    static String isolation(String name, String text) {
        return oneOf(name, text, "serializable", "repeatable read", "read committed", "read uncommitted");
    }

    static String matching(String name, String text, String regex) {
        if (!text.matches(regex)) {
            throw invalid(name, text);
        }
        return text;
    }

    /** The field order has no effect on ISO dates, which are the only ones that NoKV reads. */
    static String dateStyle(String text, String current) {
        String order = current.substring("ISO, ".length());
        for (String part : text.toUpperCase(Locale.ROOT).split(",", -1)) {
            order = switch (part.strip()) {
                case "ISO", "" -> order;
                case "MDY", "US", "NONEURO", "NONEUROPEAN", "DEFAULT" -> "MDY";
                case "DMY", "EURO", "EUROPEAN" -> "DMY";
                case "YMD" -> "YMD";
                case "SQL", "POSTGRES", "GERMAN" -> throw unsupported("DateStyle", text, "ISO");
                default -> throw invalid("DateStyle", text);
            };
        }
        return "ISO, " + order;
    }

    /** Unqualified names always resolve in the schema nokv, so no schema with other tables may precede it. As in PostgreSQL, unknown schemas are skipped. */
    static String searchPath(String text) {
        if (names(text).stream().takeWhile(schema -> !OWN_SCHEMA.contains(schema))
                .anyMatch(QUALIFIED_SCHEMAS::contains)) {
            throw unsupported("search_path", text, "nokv, and qualify the tables of other schemas");
        }
        return text;
    }

    /** SQL_ASCII means that the server does not convert. */
    static String encoding(String name, String text) {
        StringBuilder plain = new StringBuilder();
        text.toLowerCase(Locale.ROOT).chars().filter(Character::isLetterOrDigit).forEach(plain::appendCodePoint);
        return switch (plain.toString()) {
            case "utf8", "unicode" -> "UTF8";
            case "sqlascii" -> "SQL_ASCII";
            default -> throw unsupported(name, text, "UTF8");
        };
    }

    static String only(String name, String text, String supported) {
        if (!text.equals(supported)) {
            throw unsupported(name, text, supported);
        }
        return text;
    }

    static String oneOf(String name, String text, String... choices) {
        String choice = text.toLowerCase(Locale.ROOT);
        if (!List.of(choices).contains(choice)) {
            throw invalid(name, text);
        }
        return choice;
    }

    static String onOrOff(String name, String text) {
        Boolean value = bool(text);
        if (value == null) {
            throw invalid(name, text);
        }
        return value ? "on" : "off";
    }

    /** Parses a Boolean or an unambiguous prefix of one. Returns null for any other text. */
    private static @Nullable Boolean bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "on", "1", "t", "tr", "tru", "true", "y", "ye", "yes" -> true;
            case "of", "off", "0", "f", "fa", "fal", "fals", "false", "n", "no" -> false;
            default -> null;
        };
    }

    static long integer(String name, String text, long min, long max) {
        return inRange(name, text, (long) Math.rint(number(name, text, text)), min, max);
    }

    private static long inRange(String name, String text, long value, long min, long max) {
        if (value < min || value > max) {
            throw new SqlFailure("22023", "INVALID_PARAMETER",
                    text + " is outside the valid range for parameter \"" + name + "\" (" + min + " .. " + max + ")",
                    null);
        }
        return value;
    }

    private static double number(String name, String text, String digits) {
        try {
            return new BigDecimal(digits.strip()).doubleValue();
        } catch (NumberFormatException _) {
            throw invalid(name, text);
        }
    }

    /** Parses a number with an optional unit of time. The default unit is the millisecond. */
    static long millis(String name, String text) {
        String value = text.strip();
        int end = value.length();
        while (end > 0 && Character.isLetter(value.charAt(end - 1))) {
            end--;
        }
        String unit = end == value.length() ? "ms" : value.substring(end);
        double scale = unit.equals("us")
                ? 0.001
                : TIME_UNITS.stream().filter(known -> known.getKey().equals(unit)).findFirst()
                        .orElseThrow(() -> invalid(name, text)).getValue();
        return (long) Math.rint(number(name, text, value.substring(0, end)) * scale);
    }

    /** Formats a duration in the largest unit that divides it. */
    static String duration(long millis) {
        Map.Entry<String, Long> unit = TIME_UNITS.stream().filter(known -> millis % known.getValue() == 0).findFirst()
                .orElseThrow();
        return millis == 0 ? "0" : (millis / unit.getValue()) + unit.getKey();
    }

    static SqlFailure unsupported(String name, String text, String supported) {
        return new SqlFailure("0A000", "NOT_SUPPORTED", name + " cannot be set to \"" + text + "\"", null)
                .withHint("use " + supported);
    }

    static SqlFailure invalid(String name, String text) {
        return new SqlFailure("22023", "INVALID_PARAMETER",
                "invalid value for parameter \"" + name + "\": \"" + text + "\"", null);
    }
}
