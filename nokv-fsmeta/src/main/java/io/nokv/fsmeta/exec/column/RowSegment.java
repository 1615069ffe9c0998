package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A range of a table's keys, with a bound on its writes and perhaps a page of its rows. The segment earns a <em>credit</em> for the rows that are read from
 * the store, and loses it with each write. Its page is built only once the credit has paid for that, so rows that change constantly are never cached.
 * Thread-safe.
 */
final class RowSegment {
    static final int UNKNOWN_ROWS = -1;
    private static final int OVERHEAD_BYTES = 192;
    private static final int MAX_BACKOFF = 64;

    final byte[] from;
    /** The key after the last. */
    final byte[] to;
    /** No write up to {@link #trackedTo} has a higher version. These two and the page change under the lock of {@link RowSegments}. */
    volatile long written;
    volatile long trackedTo;
    volatile @Nullable RowPage page;
    /** The remaining fields are statistics, so a lost update does no harm. */
    volatile long usedNanos;
    volatile int rows = UNKNOWN_ROWS;
    private volatile long credit;
    /** The value of {@link #written} while the credit was earned. */
    private volatile long creditedAt;
    /** The multiple of its rows that a page costs. It doubles whenever a write wastes a page or a poll. */
    private volatile int backoff = 1;

    RowSegment(byte[] from, byte[] to, long written, long trackedTo) {
        this.from = from;
        this.to = to;
        this.written = written;
        this.creditedAt = written;
        this.trackedTo = trackedTo;
    }

    /** Returns a segment without a page for some keys of this one. */
    RowSegment part(byte[] start, byte[] end, int knownRows, long startCredit) {
        RowSegment part = new RowSegment(start, end, written, trackedTo);
        part.rows = knownRows;
        part.credit = startCredit;
        part.backoff = backoff;
        part.usedNanos = usedNanos;
        return part;
    }

    /** Returns a segment without a page for the keys of this one and of the next. Both must know their rows. */
    RowSegment merged(RowSegment next) {
        RowSegment both = new RowSegment(from, next.to, Math.max(written, next.written),
                Math.min(trackedTo, next.trackedTo));
        both.rows = rows + next.rows;
        both.credit = (page == null ? credit() : rows) + (next.page == null ? next.credit() : next.rows);
        both.backoff = Math.max(backoff, next.backoff);
        both.usedNanos = next.usedNanos;
        return both;
    }

    boolean hasLargePage() {
        RowPage cached = page;
        return cached != null && cached.isLarge;
    }

    boolean contains(byte[] key) {
        return Bytes.ORDER.compare(from, key) <= 0 && Bytes.ORDER.compare(key, to) < 0;
    }

    /** Returns whether the segment has the same rows at two versions. A false result may be wrong. */
    boolean isUnchanged(long one, long other) {
        // A poll records its writes before it advances trackedTo.
        return one == other || (trackedTo >= Math.max(one, other) && written <= Math.min(one, other));
    }

    /** Returns the credit since the last known write. */
    long credit() {
        return creditedAt == written ? credit : 0;
    }

    void addCredit(long cost) {
        credit = credit() + cost;
        creditedAt = written;
    }

    void spendCredit() {
        credit = 0;
    }

    /** Returns whether the credit pays for a page. */
    boolean isDue(int pageRows) {
        return credit() >= (long) backoff * (rows == UNKNOWN_ROWS ? pageRows : Math.max(1, rows));
    }

    /** Makes the next page wait longer, until {@link #markUseful} shows that one has paid off. */
    void backOff() {
        backoff = Math.min(MAX_BACKOFF, 2 * backoff);
    }

    void markUseful() {
        if (backoff != 1) {
            backoff = 1;
        }
    }

    long bytes() {
        RowPage cached = page;
        return OVERHEAD_BYTES + from.length + to.length + (cached == null ? 0 : cached.bytes());
    }
}
