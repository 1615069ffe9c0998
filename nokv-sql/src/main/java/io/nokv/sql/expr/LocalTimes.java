package io.nokv.sql.expr;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.List;

/**
 * Instants and what the clocks of a zone show. Where clocks are put back, a local time that is there twice means the
 * second one; where they are put forward, one that is skipped means as much later: the rules of PostgreSQL, and of
 * {@code Timestamp.valueOf}.
 */
public final class LocalTimes {
    private static final long DAY_MILLIS = 86_400_000L;

    private LocalTimes() {}

    /** Milliseconds since the epoch. */
    static long instant(LocalDateTime local, ZoneId zone) {
        ZoneRules rules = zone.getRules();
        List<ZoneOffset> offsets = rules.getValidOffsets(local);
        ZoneOffset offset = offsets.isEmpty() ? rules.getTransition(local).getOffsetBefore() : offsets.getLast();
        return Math.addExact(Math.multiplyExact(local.toEpochSecond(offset), 1000L), local.getNano() / 1_000_000);
    }

    static LocalDateTime local(Object instant, ZoneId zone) {
        Infinity.requireFinite(TimeValues.millis(instant), "take the fields of");
        return LocalDateTime.ofInstant(TimeValues.instant(instant), zone);
    }

    /** What the clocks show, as if they were in UTC. */
    public static long wall(long instant, ZoneId zone) {
        return Infinity.is(instant) ? instant : instant + offset(instant, zone);
    }

    /** The instant at which the clocks show {@code wall}. */
    public static long ofWall(long wall, ZoneId zone) {
        if (ZoneOffset.UTC.equals(zone)) {
            return wall;
        }
        return Infinity.is(wall)
                ? wall
                : instant(LocalDateTime.ofEpochSecond(Math.floorDiv(wall, 1000L),
                        (int) Math.floorMod(wall, 1000L) * 1_000_000, ZoneOffset.UTC), zone);
    }

    static long offset(long instant, ZoneId zone) {
        return 1000L * zone.getRules().getOffset(Instant.ofEpochMilli(instant)).getTotalSeconds();
    }

    public static int date(long instant, ZoneId zone) {
        return Infinity.is(instant)
                ? Infinity.date(instant)
                : Math.toIntExact(Math.floorDiv(wall(instant, zone), DAY_MILLIS));
    }

    static int timeOfDay(long instant, ZoneId zone) {
        return (int) Math.floorMod(wall(Infinity.requireFinite(instant, "take the time of day of"), zone), DAY_MILLIS);
    }

    /** When the day begins; in some zones not at midnight. */
    public static long startOf(int date, ZoneId zone) {
        return ofWall(DateTimes.midnight(date), zone);
    }

    /** The offset follows only where the text alone would mean another instant: for the first of two like times. */
    static String text(Object timestamp, ZoneId zone) {
        long instant = TimeValues.millis(timestamp);
        if (Infinity.is(instant)) {
            return Infinity.text(instant);
        }
        LocalDateTime local = local(timestamp, zone);
        String text = TimeText.ofDate(local.toLocalDate()) + " "
                + TimeText.ofTime(local.toLocalTime());
        return instant(local, zone) == instant
                ? text
                : text + zone.getRules().getOffset(Instant.ofEpochMilli(instant)).getId();
    }

    /** The text as an instant: read in {@code zone} unless it names its own. */
    static Number parse(String text, ZoneId zone) {
        Long infinite = Infinity.parse(text);
        return infinite != null ? infinite : of(TimeText.written(text, "TIMESTAMP"), zone);
    }

    /** Parses a timestamp without a zone. As in PostgreSQL, a zone in the text is ignored. */
    static Number parseLocal(String text) {
        Long infinite = Infinity.parse(text);
        return infinite != null
                ? infinite
                : TimeValues.timestamp(TimeText.written(text, "TIMESTAMP").local(), ZoneOffset.UTC);
    }

    static Number of(TimeText.Written written, ZoneId zone) {
        return TimeValues.timestamp(written.local(), written.zone() == null ? zone : written.zone());
    }
}
