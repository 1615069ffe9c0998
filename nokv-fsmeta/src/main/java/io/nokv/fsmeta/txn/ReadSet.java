package io.nokv.fsmeta.txn;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.txn.View.Versioned;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a serializable transaction has read, as disjoint spans. Beyond {@link #MAX_SPANS}, neighbors are joined, which can only add
 * conflicts. Not thread-safe.
 */
public final class ReadSet {
    static final int MAX_SPANS = 16_384;
    private static final int SPAN_BYTES = 200;
    private static final int BATCH = 1_024;
    /** Follows every key. */
    private static final byte[] END = {-1, -1, -1, -1};

    /** The end of each span, by its start. */
    private final NavigableMap<byte[], byte[]> spans = new TreeMap<>(Bytes.ORDER);
    /** The open scans, which add the part that they have passed. */
    private final Set<Runnable> scans = new LinkedHashSet<>();
    private boolean isPaused;

    /** Returns a view of a transaction that adds its reads to this set. It cannot write. */
    public Txn recording(Txn txn) {
        return new RecordingTxn(txn, this);
    }

    /** Runs reads whose results the client never sees. */
    public <T extends @Nullable Object> T without(Supplier<T> reads) {
        boolean wasPaused = isPaused;
        isPaused = true;
        try {
            return reads.get();
        } finally {
            isPaused = wasPaused;
        }
    }

    boolean isPaused() {
        return isPaused;
    }

    public boolean isEmpty() {
        return spans.isEmpty() && scans.isEmpty();
    }

    public void clear() {
        spans.clear();
        scans.clear();
    }

    /** Returns an estimate of its memory. */
    public long bytes() {
        return (long) SPAN_BYTES * spans.size();
    }

    void opened(Runnable scan) {
        scans.add(scan);
    }

    void closed(Runnable scan) {
        if (scans.remove(scan)) {
            scan.run();
        }
    }

    void add(byte[] key) {
        if (!isPaused) {
            add(key.clone(), Bytes.successor(key));
        }
    }

    /** @param to null for no end */
    void add(byte[] from, byte @Nullable [] to) {
        byte[] start = from;
        byte[] end = to == null ? END : to;
        if (Bytes.ORDER.compare(start, end) >= 0) {
            return;
        }
        Map.Entry<byte[], byte[]> before = spans.floorEntry(start);
        if (before != null && Bytes.ORDER.compare(before.getValue(), start) >= 0) {
            start = before.getKey();
        }
        Collection<byte[]> joined = spans.subMap(start, true, end, true).values();
        for (byte[] other : joined) {
            end = Bytes.ORDER.compare(other, end) > 0 ? other : end;
        }
        joined.clear();
        spans.put(start, end);
        if (spans.size() > MAX_SPANS) {
            joinNeighbors();
        }
    }

    /** Closes half of the gaps: those whose bounds share the longest prefix. */
    private void joinNeighbors() {
        List<Span> all = spans.entrySet().stream().map(span -> new Span(span.getKey(), span.getValue())).toList();
        int[] gaps = IntStream.range(1, all.size()).boxed()
                .sorted(Comparator.comparingInt(i -> -Arrays.mismatch(all.get(i - 1).to(), all.get(i).from())))
                .limit(all.size() / 2).mapToInt(Integer::intValue).toArray();
        for (int gap : gaps) {
            add(all.get(gap - 1).to(), all.get(gap).from());
        }
    }

    /** Returns a key of this set whose row differs between two committed states, or null. */
    public byte @Nullable [] findChanged(View older, View newer) {
        scans.forEach(Runnable::run);
        List<byte[]> keys = new ArrayList<>();
        for (Map.Entry<byte[], byte[]> span : spans.entrySet()) {
            byte[] changed = null;
            if (!Arrays.equals(span.getValue(), Bytes.successor(span.getKey()))) {
                changed = findChanged(span.getKey(), span.getValue(), older, newer);
            } else if (keys.add(span.getKey()) && keys.size() == BATCH) {
                changed = findChanged(keys, older, newer);
                keys.clear();
            }
            if (changed != null) {
                return changed;
            }
        }
        return findChanged(keys, older, newer);
    }

    private static byte @Nullable [] findChanged(List<byte[]> keys, View older, View newer) {
        List<View.Versioned> before = older.multiGetVersioned(keys);
        List<View.Versioned> after = newer.multiGetVersioned(keys);
        for (int i = 0; i < keys.size(); i++) {
            if (versionOf(before.get(i)) != versionOf(after.get(i))) {
                return keys.get(i);
            }
        }
        return null;
    }

    private static long versionOf(View.@Nullable Versioned row) {
        return row == null ? -1 : row.version();
    }

    private static byte @Nullable [] findChanged(byte[] from, byte[] to, View older, View newer) {
        try (View.Rows before = older.scan(from, to, false); View.Rows after = newer.scan(from, to, false)) {
            while (before.next()) {
                if (!after.next() || before.version() != after.version()
                        || !Arrays.equals(before.key(), after.key())) {
                    return before.key();
                }
            }
            return after.next() ? after.key() : null;
        }
    }
}
