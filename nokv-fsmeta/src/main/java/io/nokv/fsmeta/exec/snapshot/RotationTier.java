package io.nokv.fsmeta.exec.snapshot;

import java.time.LocalDate;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** One tier of a schedule of snapshots or backups. It keeps the first item of each of the last {@code kept} periods that have one. */
public record RotationTier(Period period, int kept) {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;
    /** The epoch was three days after a Monday. */
    private static final long MONDAY_MILLIS = -3 * DAY_MILLIS;

    /** The length of the periods. They are in UTC, and a week starts on Monday. */
    public enum Period {
        HOURLY(HOUR_MILLIS), DAILY(DAY_MILLIS), WEEKLY(7 * DAY_MILLIS), MONTHLY(31 * DAY_MILLIS);

        private final long maxMillis;

        Period(long maxMillis) {
            this.maxMillis = maxMillis;
        }

        public long maxMillis() {
            return maxMillis;
        }

        /** Returns the start of the period that contains a time. */
        long start(long atMillis) {
            return this == MONTHLY
                    ? LocalDate.ofEpochDay(Math.floorDiv(atMillis, DAY_MILLIS)).withDayOfMonth(1).toEpochDay()
                            * DAY_MILLIS
                    : atMillis - Math.floorMod(atMillis - MONDAY_MILLIS, maxMillis);
        }
    }

    /** Returns whether the period around {@code nowMillis} has no item. Missed periods are not made up for. */
    public <T> boolean isDue(List<T> taken, ToLongFunction<T> takenAtMillis, long nowMillis) {
        return taken.stream().noneMatch(one -> period.start(takenAtMillis.applyAsLong(one)) == period.start(nowMillis));
    }

    long millisUntilNextPeriod(long nowMillis) {
        return period.start(period.start(nowMillis) + period.maxMillis) - nowMillis;
    }

    /**
     * Returns the items to keep. The periods are counted in the order of the items, so a step of the clock cannot expire them all.
     *
     * @param taken the oldest first
     */
    public <T> Collection<T> select(List<T> taken, ToLongFunction<T> takenAtMillis) {
        Map<Long, T> firstOfPeriod = new HashMap<>();
        for (T one : taken.reversed()) {
            long start = period.start(takenAtMillis.applyAsLong(one));
            if (firstOfPeriod.size() == kept && !firstOfPeriod.containsKey(start)) {
                break;
            }
            firstOfPeriod.put(start, one);
        }
        return firstOfPeriod.values();
    }
}
