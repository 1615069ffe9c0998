package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.WriteFeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link ColumnCache} that has permanent tables: disjoint {@link RowSegment}s by their stored keys. A replaced segment receives no more
 * writes, but stays valid for the versions that were readable before. Tables take at most half of the cache, and yield to entries. Thread-safe.
 */
final class RowSegments {
    private static final int MAX_BUILDS = 4;

    private final AtomicInteger builds = new AtomicInteger();
    private final ColumnCache cache;
    private final long limitBytes;
    private final ConcurrentNavigableMap<byte[], RowSegment> segments = new ConcurrentSkipListMap<>(Bytes.ORDER);
    /** Guards all changes. It is never held during I/O, and is taken before the lock of the cache. */
    private final ReentrantLock lock = new ReentrantLock();
    /** On a single server, the bound of all writes to tables, also outside the segments. */
    private final AtomicLong newest = new AtomicLong();
    /** False until the first segment, so that a server without long reads pays nothing. */
    private volatile boolean isSubscribed;
    private volatile long usedBytes;
    /** The number of times that keys have lost their segment. */
    private volatile long removals;

    RowSegments(ColumnCache cache, long limitBytes) {
        this.cache = cache;
        this.limitBytes = limitBytes;
    }

    /** Takes a permit to build a page, whose buffers no budget counts. A reader that gets none uses the store. */
    boolean tryBeginBuild() {
        return builds.getAndUpdate(running -> Math.min(running + 1, MAX_BUILDS)) < MAX_BUILDS;
    }

    void endBuild() {
        builds.decrementAndGet();
    }

    private @Nullable RowSegment containing(byte[] key) {
        Map.Entry<byte[], RowSegment> floor = segments.floorEntry(key);
        return floor != null && Bytes.ORDER.compare(key, floor.getValue().to) < 0 ? floor.getValue() : null;
    }

    /**
     * Returns the segment that has a key, and creates it if necessary. Returns null if the cache has no room.
     *
     * @param bounds the keys around {@code key} that belong to its table and its region
     * @param version a readable version, from which a cluster tracks a new segment
     */
    @Nullable
    RowSegment at(byte[] key, Span bounds, long version) {
        RowSegment found = containing(key);
        if (found != null && (cache.feed != null || isWithin(found, bounds))) {
            return found;
        }
        if (!hasRoomFor(0)) {
            return null;
        }
        if (cache.feed != null && !isSubscribed) {
            cache.subscribeTables(this);
        }
        lock.lock();
        try {
            found = containing(key);
            if (found != null && isWithin(found, bounds)) {
                return found;
            }
            if (found != null) {
                // The region has split.
                replace(List.of(found), List.of());
            }
            RowSegment created = gapAround(key, bounds, version);
            replace(List.of(), List.of(created));
            // A write that has missed the new segment has raised this bound before.
            created.written = Math.max(created.written, newest.get());
            return created;
        } finally {
            lock.unlock();
        }
    }

    /** Starts to receive the writes of a single server, unless it already does. The cache serializes the calls. */
    void subscribe(WriteFeed feed) {
        if (!isSubscribed) {
            newest.accumulateAndGet(feed.subscribe(this::recordCommit), Math::max);
            isSubscribed = true;
        }
    }

    private static boolean isWithin(RowSegment segment, Span bounds) {
        return Bytes.ORDER.compare(bounds.from(), segment.from) <= 0
                && Bytes.ORDER.compare(segment.to, bounds.to()) <= 0;
    }

    private RowSegment gapAround(byte[] key, Span bounds, long version) {
        Map.Entry<byte[], RowSegment> before = segments.floorEntry(key);
        byte[] after = segments.higherKey(key);
        byte[] from = before == null || Bytes.ORDER.compare(before.getValue().to, bounds.from()) < 0
                ? bounds.from()
                : before.getValue().to;
        byte[] to = after == null || Bytes.ORDER.compare(after, bounds.to()) > 0 ? bounds.to() : after;
        RowSegment gap = cache.feed == null
                ? new RowSegment(from, to, version, version)
                : new RowSegment(from, to, newest.get(), Long.MAX_VALUE);
        gap.usedNanos = cache.nowNanos();
        return gap;
    }

    private void recordCommit(byte[] key, long version) {
        if (!TableKeys.isData(key)) {
            return;
        }
        if (newest.get() < version) {
            newest.accumulateAndGet(version, Math::max);
        }
        if (!segments.isEmpty()) {
            record(key, version);
        }
    }

    private void record(byte[] key, long version) {
        lock.lock();
        try {
            RowSegment segment = containing(key);
            if (segment != null) {
                segment.written = Math.max(segment.written, version);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Polls a cluster for the writes up to a version, in one segment and in some that follow it. The store may be unable to report them now.
     *
     * @param end the key after which no further segment is wanted
     */
    void poll(RowSegment first, byte[] end, int maxSegments, long version) {
        long removedBefore = removals;
        if (!isCurrent(first)) {
            return;
        }
        long after = first.trackedTo;
        byte[] to = first.to;
        for (int count = 1; count < maxSegments; count++) {
            RowSegment next = segments.get(to);
            if (next == null || next.trackedTo != after || Bytes.ORDER.compare(next.to, end) > 0
                    || (next.page == null && !next.isDue(cache.pageRows))) {
                break;
            }
            to = next.to;
        }
        WriteTracker.Polled polled = WriteTracker.poll(cache.runner.commitLog(), cache.ports.scheduler(),
                new Span(first.from, to), after, version, key -> recordPolled(key, version));
        if (polled == WriteTracker.Polled.NOTHING) {
            return;
        }
        lock.lock();
        try {
            if (removals != removedBefore) {
                // A segment that was removed and created again has missed the writes recorded meanwhile.
                return;
            }
            for (RowSegment each : segments.subMap(first.from, to).values()) {
                if (each.trackedTo >= after && each.trackedTo < version && Bytes.ORDER.compare(each.to, to) <= 0) {
                    each.written = polled == WriteTracker.Polled.ALL ? each.written : Math.max(each.written, version);
                    each.trackedTo = version;
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void recordPolled(byte[] key, long version) {
        RowSegment segment = containing(key);
        if (segment != null && segment.page == null && segment.isDue(cache.pageRows)) {
            segment.backOff();
        }
        record(key, version);
    }

    /** Divides the segment that has some keys, whose rows a scan has just counted. The keys then form a segment of their own. */
    void cut(byte[] from, byte[] to, int rows, long credit, Span bounds) {
        if (!hasRoomFor(0)) {
            return;
        }
        lock.lock();
        try {
            RowSegment whole = containing(from);
            if (whole == null || whole.page != null || Bytes.ORDER.compare(to, whole.to) > 0) {
                return;
            }
            List<RowSegment> parts = new ArrayList<>();
            RowSegment counted = whole.part(from, to, rows, credit);
            if (Bytes.ORDER.compare(whole.from, from) < 0) {
                parts.add(whole.part(whole.from, from, RowSegment.UNKNOWN_ROWS, 0));
            }
            parts.add(counted);
            if (Bytes.ORDER.compare(to, whole.to) < 0) {
                parts.add(whole.part(to, whole.to, RowSegment.UNKNOWN_ROWS, 0));
            }
            replace(List.of(whole), parts);
            mergeWithPrevious(counted, bounds);
        } finally {
            lock.unlock();
        }
    }

    /** Joins a small segment with the one before it, so that deleted rows and short scans leave no fragments. */
    void mergeWithPrevious(RowSegment segment, Span bounds) {
        if (segment.rows > cache.pageRows / 2 || segment.hasLargePage()) {
            return;
        }
        lock.lock();
        try {
            Map.Entry<byte[], RowSegment> lower = segments.lowerEntry(segment.from);
            if (lower == null || !isCurrent(segment)) {
                return;
            }
            RowSegment previous = lower.getValue();
            int maxRows = previous.page == null && segment.page == null ? cache.pageRows : cache.pageRows / 4;
            if (previous.rows >= 0 && segment.rows >= 0 && previous.rows + segment.rows <= maxRows
                    && !previous.hasLargePage()
                    && Bytes.ORDER.compare(previous.to, segment.from) == 0 && isWithin(previous, bounds)) {
                replace(List.of(previous, segment), List.of(previous.merged(segment)));
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Caches a page with the rows from the start of a segment up to {@code end}. It does nothing if another thread has changed the segment's page.
     *
     * @param replaced the page that the caller has found, or null
     */
    @SuppressWarnings("ReferenceEquality") // A page is identified by its instance.
    void publish(RowSegment segment, @Nullable RowPage replaced, RowPage page, byte[] end) {
        if (!hasRoomFor(page.bytes() - (replaced == null ? 0 : replaced.bytes()))) {
            segment.spendCredit();
            return;
        }
        lock.lock();
        try {
            if (!isCurrent(segment) || segment.page != replaced) {
                return;
            }
            RowSegment cached = segment.part(segment.from, end, page.rows(), 0);
            cached.page = page;
            if (replaced == null) {
                cached.backOff();
            }
            replace(List.of(segment), Bytes.ORDER.compare(end, segment.to) == 0
                    ? List.of(cached)
                    : List.of(cached, segment.part(end, segment.to,
                            segment.rows > page.rows() ? segment.rows - page.rows() : RowSegment.UNKNOWN_ROWS,
                            Math.max(0, segment.credit() - page.rows()))));
        } finally {
            lock.unlock();
        }
    }

    /** Releases the page of a segment after a write. */
    void drop(RowSegment segment) {
        lock.lock();
        try {
            if (isCurrent(segment)) {
                replace(List.of(segment), List.of(segment.part(segment.from, segment.to, segment.rows, 0)));
            }
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("ReferenceEquality") // A segment is identified by its instance.
    private boolean isCurrent(RowSegment segment) {
        return segments.get(segment.from) == segment;
    }

    /** Replaces segments by others, which ascend. A concurrent search finds the old or the new segment of each key that keeps one. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the lock.
    private void replace(List<RowSegment> old, List<RowSegment> added) {
        long bytes = 0;
        for (RowSegment segment : added.reversed()) {
            segments.put(segment.from, segment);
            bytes += segment.bytes();
        }
        for (RowSegment segment : old) {
            segments.remove(segment.from, segment);
            bytes -= segment.bytes();
        }
        usedBytes += bytes;
        removals += added.isEmpty() ? 1 : 0;
        cache.accountTables(bytes);
    }

    /** Returns whether this many more bytes fit, if necessary after the eviction of what is idle. */
    boolean hasRoomFor(long bytes) {
        if (usedBytes + bytes > limitBytes) {
            cache.evictIdle();
        }
        // The margin keeps the next page of entries from evicting these bytes at once.
        return usedBytes + bytes <= limitBytes && cache.hasFreeRoomFor(bytes + cache.pageBytes());
    }

    /** Removes the segments that match a condition, which must not wait. */
    void removeIf(Predicate<RowSegment> condition) {
        for (RowSegment segment : segments.descendingMap().values()) {
            if (condition.test(segment)) {
                lock.lock();
                try {
                    if (isCurrent(segment)) {
                        replace(List.of(segment), List.of());
                    }
                } finally {
                    lock.unlock();
                }
            }
        }
    }
}
