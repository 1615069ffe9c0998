package io.nokv.server.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the log of a server has.
 *
 * @param level The lowest level that is logged: {@code trace}, {@code debug}, {@code info}, {@code warning}, {@code error} or {@code off}.
 * @param levels Levels for individual packages or classes.
 * @param format {@code text}, or {@code json} for one JSON object per line.
 * @param slowMillis Slower statements and non-streaming calls are logged. 0 disables that.
 */
public record LogSection(String level, Map<String, String> levels, String format, Long slowMillis) {
    static final Bounds SLOW_MILLIS = new Bounds("log.slowMillis", 1_000, 0, 3_600_000);

    /** From the most to the least. */
    public enum Level {
        TRACE(java.util.logging.Level.FINER), DEBUG(java.util.logging.Level.FINE), INFO(
                java.util.logging.Level.INFO),
        WARNING(java.util.logging.Level.WARNING), ERROR(
                java.util.logging.Level.SEVERE),
        OFF(java.util.logging.Level.OFF);

        private final java.util.logging.Level julLevel;

        Level(java.util.logging.Level julLevel) {
            this.julLevel = julLevel;
        }

        /** As {@code java.util.logging} has it. */
        public java.util.logging.Level julLevel() {
            return julLevel;
        }

        /** ConfigException naming {@code field}. */
        static Level of(String field, String name) {
            return Arrays.stream(values()).filter(level -> level.toString().equals(name)).findFirst()
                    .orElseThrow(
                            () -> ConfigException.ofField(field, "is \"" + name + "\" and must be one of "
                                    + Arrays.stream(values()).map(Level::toString).collect(Collectors.joining(", "))));
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public LogSection {
        level = level == null ? "info" : level;
        levels = levels == null ? Map.of() : Map.copyOf(levels);
        format = format == null ? "text" : format;
        slowMillis = SLOW_MILLIS.of(slowMillis);
        if (!format.equals("text") && !format.equals("json")) {
            throw ConfigException.ofField("log.format", "is \"" + format + "\" and must be text or json");
        }
        Level.of("log.level", level);
        levels.forEach((name, value) -> Level.of("log.levels." + name, value));
    }

    /** Whether each record is a JSON object. */
    public boolean isJson() {
        return format.equals("json");
    }

    /** The level of each logger that has one of its own; "" is that of all others. */
    public Map<String, Level> byLogger() {
        Map<String, Level> all = new TreeMap<>();
        Level usual = Level.of("log.level", level);
        // The libraries are of use to whoever names them in levels.
        all.put("", usual.compareTo(Level.INFO) < 0 ? Level.INFO : usual);
        all.put("io.nokv", usual);
        levels.forEach((name, value) -> all.put(name, Level.of("log.levels." + name, value)));
        return all;
    }
}
