package io.nokv.fsmeta.txn;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A view that serves the prefetched rows of another view from memory: single keys, and segments of keys that are known completely. It also caches the
 * other keys that it reads, and evicts the oldest first. The other view must not change meanwhile. As thread-safe as that view.
 */
public final class RowCache extends ForwardingView {
    private static final long MAX_BYTES = 16 << 20;
    /** The limit while the memory budget is under pressure. */
    private static final long MIN_BYTES = 32 << 10;
    private static final int MAX_SEGMENT_BYTES = 256 << 10;
    /** The estimated heap size of a row or a segment, without its keys and values. */
    private static final long OVERHEAD_BYTES = 96;

    /** All rows from {@code from} to before {@code to}, in key order. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Segment(byte[] from, byte[] to, List<byte[]> keys, List<Versioned> rows) {
        /** Returns the index of the first row at or after {@code key}. */
        int indexOf(byte[] key) {
            int found = Collections.binarySearch(keys, key, Bytes.ORDER);
            return found < 0 ? -found - 1 : found;
        }
    }

    /** The cached state of one key; {@code row} is null if it is absent. */
    private record Known(@Nullable Versioned row) {}

    private record Eviction(Runnable action, long bytes) {}

    private final View stored;
    private final NavigableMap<byte[], Known> points = new TreeMap<>(Bytes.ORDER);
    /** By first key. A segment may hide the end of an earlier one, which only causes a miss. */
    private final NavigableMap<byte[], Segment> segments = new TreeMap<>(Bytes.ORDER);
    private final Deque<Eviction> oldestFirst = new ArrayDeque<>();
    private long bytes;
    private @Nullable Reservation memory;

    public RowCache(View stored) {
        this.stored = stored;
    }

    @Override
    protected View delegate() {
        return stored;
    }

    /** Caches the rows of these keys, or their absence, with one batched read. */
    public void prefetch(List<byte[]> keys) {
        read(keys);
    }

    /** Caches the first rows of a span with one scan. */
    public void prefetch(Span span, int maxRows) {
        List<byte[]> keys = new ArrayList<>();
        List<Versioned> found = new ArrayList<>();
        byte[] end = span.to();
        try (View.Rows rows = stored.scan(span.from(), end, false)) {
            for (int size = 0; rows.next(); size += found.getLast().value().length) {
                if (keys.size() == maxRows || size > MAX_SEGMENT_BYTES) {
                    end = rows.key();
                    break;
                }
                keys.add(rows.key());
                found.add(new Versioned(rows.value(), rows.version()));
            }
        }
        put(new Segment(span.from(), end, keys, found));
    }

    /** Returns the cached rows themselves, which must not be changed. */
    private List<@Nullable Versioned> read(List<byte[]> keys) {
        List<@Nullable Versioned> found = new ArrayList<>(keys.size());
        List<Integer> missing = new ArrayList<>();
        for (byte[] key : keys) {
            Known known = find(key);
            if (known == null) {
                missing.add(found.size());
            }
            found.add(known == null ? null : known.row);
        }
        List<Versioned> read = missing.isEmpty()
                ? List.of()
                : stored.multiGetVersioned(missing.stream().map(keys::get).toList());
        for (int i = 0; i < missing.size(); i++) {
            found.set(missing.get(i), read.get(i));
            put(keys.get(missing.get(i)).clone(), read.get(i));
        }
        return found;
    }

    private static @Nullable Versioned copy(@Nullable Versioned row) {
        return row == null ? null : new Versioned(row.value().clone(), row.version());
    }

    @Override
    public @Nullable Versioned getVersioned(byte[] key) {
        Known known = find(key);
        if (known != null) {
            return copy(known.row);
        }
        Versioned row = stored.getVersioned(key);
        put(key.clone(), row);
        return copy(row);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Versioned row = getVersioned(key);
        return row == null ? null : row.value();
    }

    @Override
    public long versionOf(byte[] key) {
        Versioned row = getVersioned(key);
        return row == null ? 0 : row.version();
    }

    @Override
    public List<byte[]> multiGet(List<byte[]> keys) {
        return read(keys).stream().map(row -> row == null ? null : row.value().clone()).toList();
    }

    @Override
    public List<Versioned> multiGetVersioned(List<byte[]> keys) {
        return read(keys).stream().map(RowCache::copy).toList();
    }

    @Override
    public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
        if (reverse || to == null || segmentAt(from) == null) {
            return stored.scan(from, to, reverse);
        }
        byte[] end = to.clone();
        return new ChainedRows() {
            private byte[] next = from.clone();

            @Override
            protected View.@Nullable Rows open() {
                byte[] start = next;
                if (Bytes.ORDER.compare(start, end) >= 0) {
                    return null;
                }
                Segment segment = segmentAt(start);
                next = segment == null ? end : segment.to;
                return segment == null ? stored.scan(start, end, false) : new SegmentRows(segment, start, end);
            }
        };
    }

    /** Moves the cache's reservation to {@code pool}, or releases it if that is null. */
    public synchronized void chargeTo(@Nullable MemoryPool pool) {
        if (memory != null) {
            memory.close();
        }
        memory = pool == null ? null : new Reservation(pool, MIN_BYTES);
    }

    private synchronized void put(byte[] key, @Nullable Versioned row) {
        charge(() -> points.remove(key), OVERHEAD_BYTES + key.length + (row == null ? 0 : row.value().length));
        points.put(key, new Known(row));
    }

    public synchronized void put(Segment segment) {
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
    private synchronized @Nullable Known find(byte[] key) {
        Known known = points.get(key);
        Segment segment = known == null ? segmentAt(key) : null;
        if (segment == null) {
            return known;
        }
        int index = Collections.binarySearch(segment.keys, key, Bytes.ORDER);
        return new Known(index < 0 ? null : segment.rows.get(index));
    }

    /** Returns the segment that covers {@code key}, or null. */
    private synchronized @Nullable Segment segmentAt(byte[] key) {
        Map.Entry<byte[], Segment> before = segments.floorEntry(key);
        return before != null && Bytes.ORDER.compare(key, before.getValue().to) < 0 ? before.getValue() : null;
    }

    /** Returns the end of the adjacent segments that start with the one at {@code key}, or {@code key} if there is none. */
    public synchronized byte[] coveredUpTo(byte[] key) {
        byte[] end = key;
        for (Segment segment = segmentAt(end); segment != null; segment = segmentAt(end)) {
            end = segment.to;
        }
        return end;
    }

    /** The rows of a segment within a range. */
    private static final class SegmentRows implements View.Rows {
        private final Segment segment;
        private final int end;
        private int index;

        SegmentRows(Segment segment, byte[] from, byte[] to) {
            this.segment = segment;
            this.index = segment.indexOf(from) - 1;
            this.end = segment.indexOf(to);
        }

        @Override
        public boolean next() {
            return ++index < end;
        }

        @Override
        public byte[] key() {
            return segment.keys().get(index).clone();
        }

        @Override
        public byte[] value() {
            return segment.rows().get(index).value().clone();
        }

        @Override
        public long version() {
            return segment.rows().get(index).version();
        }

        @Override
        public void close() {}
    }
}
