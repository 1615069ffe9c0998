package io.nokv.kv.gc;

import io.nokv.base.port.Clock;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.kv.layout.WriteRecord;
import java.util.function.Supplier;

/**
 * The time by which rows expire and history is dropped. It is that of the timestamps, until they jump forward because a clock
 * was corrected or the store was down: then it goes on from where it was, at the pace of the monotonic clock, and joins them
 * after a while. So nothing lives shorter than was promised; some things live longer. Thread-safe.
 */
public final class Lifetimes {
    /** A step that is followed at once. */
    private static final long SMALL_MILLIS = 1_000;

    private final Supplier<Timestamp> current;
    private final Clock clock;
    private final long holdMillis;
    private long millis;
    private long readNanos;
    /** How far the timestamps are ahead, and since when no further jump was seen. */
    private long gapMillis;
    private long gapSinceNanos;

    /**
     * @param lastMillis the time of the last timestamp before this start, or 0
     * @param holdMillis how long a jump is held back, at least as long as anything is promised to live
     */
    public Lifetimes(TimestampOracle oracle, Clock clock, long lastMillis, long holdMillis) {
        this(oracle::current, clock, lastMillis, holdMillis);
    }

    /** Creates the time of a store without an oracle. {@code current} returns its newest version. */
    public Lifetimes(Supplier<Timestamp> current, Clock clock, long lastMillis, long holdMillis) {
        this.current = current;
        this.clock = clock;
        this.holdMillis = holdMillis;
        this.millis = lastMillis == 0 ? current.get().millis() : lastMillis;
        this.readNanos = clock.monotonicNanos();
        now();
    }

    /** Zero for a step that is followed at once. */
    static long jump(long gapMillis) {
        return gapMillis <= SMALL_MILLIS ? 0 : gapMillis;
    }

    /** Called with every change and from time to time: a jump shows against the call before. */
    public synchronized long now() {
        // Timestamps stand still when nobody asks for one, and while the clock is behind them.
        long latest = Math.max(current.get().millis(), clock.wallMillis());
        long nanos = clock.monotonicNanos();
        long elapsed = (nanos - readNanos) / 1_000_000L;
        readNanos += elapsed * 1_000_000L;
        long paced = millis + elapsed;
        long gap = latest - paced;
        if (gap > gapMillis + SMALL_MILLIS) {
            gapSinceNanos = nanos;
        }
        boolean follows = gap <= SMALL_MILLIS || nanos - gapSinceNanos >= holdMillis * 1_000_000L;
        millis = follows ? latest : paced;
        gapMillis = follows ? 0 : gap;
        return millis;
    }

    /** How far timestamps that are handed out now are ahead of this, also when the clock has jumped a moment ago. */
    synchronized long aheadMillis() {
        // In this order: time that passes between the two is no jump.
        long wall = clock.wallMillis();
        long paced = millis + (clock.monotonicNanos() - readNanos) / 1_000_000L;
        return jump(Math.max(gapMillis, wall - paced));
    }

    /** Whether a reader at a version of {@code atMillis} finds the row. */
    public boolean isPresent(WriteRecord record, long atMillis) {
        return record.isPresentAt(atMillis)
                || record.expiresAtMillis() != 0 && record.isPresentAt(Math.min(atMillis, now()));
    }
}
