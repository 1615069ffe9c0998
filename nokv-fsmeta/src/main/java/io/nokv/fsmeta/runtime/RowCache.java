package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.fsmeta.txn.View.Versioned;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The prefetched rows of one view: single keys, and segments of keys that are known completely. It evicts the oldest first. Thread-safe. */
final class RowCache {
    private static final long MAX_BYTES = 16 << 20;
    /** The limit while the memory budget is under pressure. */
    private static final long MIN_BYTES = 32 << 10;
    /** The estimated heap size of a row or a segment, without its keys and values. */
    private static final long OVERHEAD_BYTES = 96;

    /** All rows from {@code from} to before {@code to}, in key order. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Segment(byte[] from, byte[] to, List<byte[]> keys, List<Versioned> rows) {
        /** Returns the index of the first row at or after {@code key}. */
        int indexOf(byte[] key) {
            int found = Collections.binarySearch(keys, key, Bytes.ORDER);
            return found < 0 ? -found - 1 : found;
        }
    }

    /** The cached state of one key; {@code row} is null if it is absent. */
    record Known(@Nullable Versioned row) {}

    private record Eviction(Runnable action, long bytes) {}

    private final NavigableMap<byte[], Known> points = new TreeMap<>(Bytes.ORDER);
    /** By first key. A segment may hide the end of an earlier one, which only causes a miss. */
    private final NavigableMap<byte[], Segment> segments = new TreeMap<>(Bytes.ORDER);
    private final Deque<Eviction> oldestFirst = new ArrayDeque<>();
    private long bytes;
    private @Nullable Reservation memory;

    /** Moves the cache's reservation to {@code pool}, or releases it if that is null. */
    synchronized void chargeTo(@Nullable MemoryPool pool) {
        if (memory != null) {
            memory.close();
        }
        memory = pool == null ? null : new Reservation(pool, MIN_BYTES);
    }

    synchronized void put(byte[] key, @Nullable Versioned row) {
        charge(() -> points.remove(key), OVERHEAD_BYTES + key.length + (row == null ? 0 : row.value().length));
        points.put(key, new Known(row));
    }

    synchronized void put(Segment segment) {
        long size = OVERHEAD_BYTES + segment.from.length + segment.to.length;
        for (int i = 0; i < segment.keys.size(); i++) {
            size += OVERHEAD_BYTES + segment.keys.get(i).length + segment.rows.get(i).value().length;
        }
        charge(() -> segments.remove(segment.from), size);
        segments.put(segment.from, segment);
    }

    private void charge(Runnable evict, long size) {
        bytes += size;
        long maxBytes = memory != null && memory.pool().isUnderPressure() ? MIN_BYTES : MAX_BYTES;
        while (bytes > maxBytes && !oldestFirst.isEmpty()) {
            Eviction oldest = oldestFirst.remove();
            oldest.action.run();
            bytes -= oldest.bytes;
        }
        oldestFirst.add(new Eviction(evict, size));
        if (memory != null) {
            memory.overdraw(bytes);
        }
    }

    /** Returns null if the key is not cached. */
    synchronized @Nullable Known get(byte[] key) {
        Known known = points.get(key);
        Segment segment = known == null ? segmentAt(key) : null;
        if (segment == null) {
            return known;
        }
        int index = Collections.binarySearch(segment.keys, key, Bytes.ORDER);
        return new Known(index < 0 ? null : segment.rows.get(index));
    }

    /** Returns the segment that covers {@code key}, or null. */
    synchronized @Nullable Segment segmentAt(byte[] key) {
        Map.Entry<byte[], Segment> before = segments.floorEntry(key);
        return before != null && Bytes.ORDER.compare(key, before.getValue().to) < 0 ? before.getValue() : null;
    }

    /** Returns the end of the adjacent segments that start with the one at {@code key}, or {@code key} if there is none. */
    synchronized byte[] coveredUpTo(byte[] key) {
        byte[] end = key;
        for (Segment segment = segmentAt(end); segment != null; segment = segmentAt(end)) {
            end = segment.to;
        }
        return end;
    }
}
