package io.nokv.load.input;

import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The options that describe an input file. The command line and COPY have the same ones. Immutable. */
public final class InputOptions {
    public static final Set<String> NAMES = Set.of("format", "delimiter", "quote", "header", "columns", "map", "ignore",
            "encoding", "null", "printf", "time_zone", "date_order", "time_unit", "strip_prefix", "spaces", "escaped");

    /** The treatment of white space around an unquoted path. */
    public enum Spaces {
        REJECT, TRIM, KEEP
    }

    /** The order of day and month in a date such as 01/02/2026. */
    public enum DateOrder {
        DMY, MDY
    }

    /** The unit of a time that is written as a number since 1970. */
    public enum EpochUnit {
        S, MS, US, NS
    }

    private final Map<String, String> values;
    private final boolean sql;

    /**
     * @param values the options that were given, by their {@link #NAMES}
     * @param sql whether messages name the options as COPY does, and not as the command line does
     * @throws InputException if a value is invalid
     */
    public InputOptions(Map<String, String> values, boolean sql) {
        this.values = Map.copyOf(values);
        this.sql = sql;
        validate();
    }

    /** Parses every option once, so that an invalid one fails before any input is read. */
    private void validate() {
        List<Object> _ = Arrays.asList(format(), delimiter(), quote(), header(), charset(), zone(), dateOrder(),
                epochUnit(), spaces(), escaped(), mapping());
        if ((format() == InputFormat.FIND) != (printf() != null)) {
            throw new InputException("format find and " + name("printf")
                    + " must be used together; pass the argument of find's -printf");
        }
    }

    /** Returns these options with another value for one of them. */
    public InputOptions with(String option, String value) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put(option, value);
        return new InputOptions(changed, sql);
    }

    /** Returns the limit of a line. The command leaves room for 1 MiB of escaped attributes; a server shares its memory. */
    int maxLineBytes() {
        return sql ? 1 << 20 : 16 << 20;
    }

    /** Returns the name of an option as the user writes it. */
    public String name(String option) {
        return sql ? option.toUpperCase(Locale.ROOT) : "--" + option.replace('_', '-');
    }

    /** Returns an option with a value as the user writes it. */
    public String example(String option, String value) {
        if (!sql && option.equals("escaped")) {
            return value.equals("true") ? "--escaped" : "--no-escaped";
        }
        return name(option) + " " + (sql || !value.matches("[\\w,.=/:-]+") ? "'" + value + "'" : value);
    }

    public InputFormat format() {
        InputFormat format = choice("format", InputFormat.values());
        return format != null ? format : printf() != null ? InputFormat.FIND : InputFormat.AUTO;
    }

    /** Returns the field separator, or null if it is to be detected. */
    @Nullable
    Byte delimiter() {
        String text = values.get("delimiter");
        if (text == null) {
            return null;
        }
        return text.equals("\\t") || text.equalsIgnoreCase("tab") ? (byte) '\t' : character("delimiter", text);
    }

    /** Returns the quote character, or null if fields are never quoted. */
    @Nullable
    Byte quote() {
        String text = values.getOrDefault("quote", "\"");
        return text.isEmpty() ? null : character("quote", text);
    }

    /** Returns whether the file has a header, or null if that is to be detected. */
    @Nullable
    Boolean header() {
        return flag("header");
    }

    /** Returns the names of the columns by position, or an empty list. */
    public List<String> columns() {
        return list("columns");
    }

    public List<String> ignored() {
        return list("ignore");
    }

    /** Returns pairs of a field and the column that supplies it. */
    public List<Map.Entry<String, String>> mapping() {
        return list("map").stream().map(pair -> {
            int equals = pair.indexOf('=');
            if (equals <= 0 || equals == pair.length() - 1) {
                throw invalid("map", "FIELD=COLUMN, such as size=Bytes", pair);
            }
            return Map.entry(pair.substring(0, equals).strip(), pair.substring(equals + 1).strip());
        }).toList();
    }

    /** Returns whether text is taken as it is, without checking its encoding. The output of find is, unless an encoding is given. */
    boolean rawBytes() {
        String name = values.get("encoding");
        return name == null ? printf() != null : name.equalsIgnoreCase("bytes");
    }

    @Nullable
    Charset charset() {
        String name = values.get("encoding");
        if (name == null || rawBytes()) {
            return null;
        }
        try {
            return Charset.forName(name.replaceFirst("(?i)^win(?=\\d)", "windows-"));
        } catch (IllegalArgumentException _) {
            throw invalid("encoding", "the name of a character set, such as windows-1252, or bytes", name);
        }
    }

    @Nullable
    String nullText() {
        return values.get("null");
    }

    @Nullable
    String printf() {
        return values.get("printf");
    }

    /** Returns the URL that an inventory's manifest gives for its paths, or an empty string. The user cannot set it. */
    public String baseUrl() {
        return values.getOrDefault("base_url", "");
    }

    public String stripPrefix() {
        return values.getOrDefault("strip_prefix", "");
    }

    /** Returns the zone of times that have none, or null if it was not given. */
    public @Nullable ZoneId zone() {
        String name = values.get("time_zone");
        try {
            return name == null ? null : ZoneId.of(name);
        } catch (DateTimeException _) {
            throw invalid("time_zone", "a zone such as UTC, Europe/Berlin or +02:00", String.valueOf(name));
        }
    }

    public @Nullable DateOrder dateOrder() {
        return choice("date_order", DateOrder.values());
    }

    public @Nullable EpochUnit epochUnit() {
        return choice("time_unit", EpochUnit.values());
    }

    Spaces spaces() {
        Spaces spaces = choice("spaces", Spaces.values());
        return spaces == null ? Spaces.REJECT : spaces;
    }

    /** Returns whether text has {@code \xNN} escapes, or null if the format decides. */
    public @Nullable Boolean escaped() {
        return flag("escaped");
    }

    private List<String> list(String option) {
        String text = values.getOrDefault(option, "");
        return text.isEmpty() ? List.of() : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }

    private @Nullable Boolean flag(String option) {
        String text = values.get(option);
        return text == null ? null : switch (text.toLowerCase(Locale.ROOT)) {
            case "", "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default -> throw invalid(option, "true or false", text);
        };
    }

    private byte character(String option, String text) {
        if (text.length() != 1 || text.charAt(0) >= 128 || text.equals("\n") || text.equals("\r")) {
            throw invalid(option, "one ASCII character", text);
        }
        return (byte) text.charAt(0);
    }

    private <T extends Enum<T>> @Nullable T choice(String option, T[] choices) {
        String text = values.get(option);
        if (text == null) {
            return null;
        }
        return Arrays.stream(choices).filter(choice -> choice.name().equalsIgnoreCase(text.replace('-', '_')))
                .findFirst()
                .orElseThrow(() -> invalid(option, "one of " + Arrays.stream(choices)
                        .map(choice -> choice.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                        .collect(Collectors.joining(", ")), text));
    }

    private InputException invalid(String option, String expected, String value) {
        return new InputException(name(option) + " must be " + expected + ", but is \"" + value + "\"");
    }
}
