package io.nokv.sql.setting;

import io.nokv.sql.api.SqlFailure;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parser for the setting TimeZone. As in PostgreSQL, a plain number or an interval counts east of Greenwich, but a POSIX zone such as
 * {@code UTC+3} or {@code +05:30} counts west.
 */
final class TimeZones {
    /** A zone and its name as SHOW prints it. */
    record Zone(String name, ZoneId id) {}

    private static final int MAX_OFFSET_SECONDS = ZoneOffset.MAX.getTotalSeconds();
    /** PostgreSQL accepts offsets of less than a week. */
    private static final int WEEK_SECONDS = 7 * 24 * 3_600;
    private static final String CLOCK = "([+-]?)(\\d{1,3})(?::([0-5]?\\d)(?::([0-5]?\\d))?)?";
    private static final String DECIMAL = "[+-]?(?:\\d{1,9}(?:\\.\\d{0,9})?|\\.\\d{1,9})";
    private static final Pattern HOURS = Pattern.compile(DECIMAL);
    private static final Pattern POSIX = Pattern.compile("(?:<[^>]*>|[^\\d,+<-]*)" + CLOCK + "([A-Z<].*)?");
    private static final Pattern INTERVAL = Pattern.compile("INTERVAL *' *(.*?) *'");
    private static final Pattern INTERVAL_CLOCK = Pattern.compile(CLOCK);
    private static final Pattern INTERVAL_UNITS = Pattern
            .compile("(?:(" + DECIMAL + ") *(?:H|HRS?|HOURS?))? *(?:(" + DECIMAL + ") *(?:M|MINS?|MINUTES?))? *(?:("
                    + DECIMAL + ") *(?:S|SECS?|SECONDS?)?)?");

    /** The zones of the time zone database by upper-case name. */
    private static final class Database {
        static final Map<String, String> NAMES = new HashMap<>();
        /** Names that Java's copy of the database omits. */
        static final Map<String, String> OMITTED = Map.of("EST", "-05:00", "MST", "-07:00", "HST", "-10:00", "ROC",
                "Asia/Taipei", "GMT+0", "Z", "GMT-0", "Z");

        static {
            ZoneId.getAvailableZoneIds().forEach(name -> NAMES.put(name.toUpperCase(Locale.ROOT), name));
            OMITTED.keySet().forEach(name -> NAMES.put(name, name));
            // Release 0.2.0 accepted Java's abbreviations, such as PST.
            ZoneId.SHORT_IDS.forEach(NAMES::putIfAbsent);
        }

        private Database() {}
    }

    private TimeZones() {}

    /**
     * Parses a zone.
     *
     * @throws SqlFailure 22023 for an unknown zone; 0A000 for an offset above 18 hours, or a POSIX zone with daylight saving time
     */
    static Zone parse(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        if (upper.equals("UTC") || upper.equals("Z")) {
            return new Zone("UTC", ZoneOffset.UTC);
        }
        Matcher interval = INTERVAL.matcher(upper);
        if (interval.matches()) {
            return east(text, intervalSeconds(text, interval.group(1)));
        }
        if (HOURS.matcher(text).matches()) {
            return east(text, (long) (Double.parseDouble(text) * 3_600));
        }
        String name = Database.NAMES.get(upper);
        if (name != null) {
            return new Zone(name, ZoneId.of(Database.OMITTED.getOrDefault(name, name)).normalized());
        }
        Matcher posix = POSIX.matcher(upper);
        if (!posix.matches() || clockSeconds(posix) % 60 != 0) {
            throw SettingRules.invalid("TimeZone", text);
        }
        if (posix.group(5) != null) {
            throw SettingRules.unsupported("TimeZone", text, "a name such as Europe/Berlin");
        }
        return new Zone(upper, offset(text, -clockSeconds(posix)));
    }

    private static long intervalSeconds(String text, String interval) {
        Matcher clock = INTERVAL_CLOCK.matcher(interval);
        if (clock.matches() && clock.group(3) != null) {
            return clockSeconds(clock);
        }
        Matcher units = INTERVAL_UNITS.matcher(interval);
        if (interval.isEmpty() || !units.matches()) {
            throw SettingRules.invalid("TimeZone", text);
        }
        return (long) (part(units, 1) * 3_600 + part(units, 2) * 60 + part(units, 3));
    }

    private static long clockSeconds(Matcher clock) {
        long seconds = (long) (part(clock, 2) * 3_600 + part(clock, 3) * 60 + part(clock, 4));
        return clock.group(1).equals("-") ? -seconds : seconds;
    }

    private static double part(Matcher matcher, int group) {
        return matcher.group(group) == null ? 0 : Double.parseDouble(matcher.group(group));
    }

    /** Names a fixed offset in POSIX form, as PostgreSQL does. */
    private static Zone east(String text, long seconds) {
        ZoneOffset offset = offset(text, seconds);
        long size = Math.abs(seconds);
        String full = String.format(Locale.ROOT, "%02d:%02d:%02d", size / 3_600, size / 60 % 60, size % 60);
        String clock = full.substring(0, size % 60 != 0 ? full.length() : size % 3_600 != 0 ? "hh:mm".length() : 2);
        return new Zone(seconds < 0 ? "<-" + clock + ">+" + clock : "<+" + clock + ">-" + clock, offset);
    }

    private static ZoneOffset offset(String text, long seconds) {
        if (Math.abs(seconds) >= WEEK_SECONDS) {
            throw SettingRules.invalid("TimeZone", text);
        }
        if (Math.abs(seconds) > MAX_OFFSET_SECONDS) {
            throw SettingRules.unsupported("TimeZone", text, "an offset of at most 18 hours");
        }
        return ZoneOffset.ofTotalSeconds((int) seconds);
    }
}
