package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import io.nokv.fsmeta.txn.RowRun;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The runs that a {@link WriteBuffer} has in memory. Their key ranges do not overlap. Not thread-safe. */
final class BufferedRuns {
    /** By first key. */
    private final TreeMap<byte[], RowRun> runs = new TreeMap<>(Bytes.ORDER);
    private int rows;

    /** Returns the change that a row of a run stands for. */
    static Change changeAt(RowRun run, int index) {
        return new Change(true, run.values().get(index), 0, run.inserts(), false, List.of(), null);
    }

    int rows() {
        return rows;
    }

    /** Returns the runs in key order. */
    Collection<RowRun> all() {
        return runs.values();
    }

    boolean overlaps(RowRun run) {
        Map.Entry<byte[], RowRun> before = runs.floorEntry(run.keys().getLast());
        return before != null && Bytes.ORDER.compare(before.getValue().keys().getLast(), run.keys().getFirst()) >= 0;
    }

    void add(RowRun run) {
        runs.put(run.keys().getFirst(), run);
        rows += run.size();
    }

    void remove(RowRun run) {
        runs.remove(run.keys().getFirst());
        rows -= run.size();
    }

    void clear() {
        runs.clear();
        rows = 0;
    }

    /** Works like {@link Collections#binarySearch}. The last key is compared first, because keys often arrive in order. */
    private static int search(RowRun run, byte[] key) {
        return Bytes.ORDER.compare(key, run.keys().getLast()) > 0
                ? -1 - run.size()
                : Collections.binarySearch(run.keys(), key, Bytes.ORDER);
    }

    @Nullable
    Change get(byte[] key) {
        Map.Entry<byte[], RowRun> before = rows == 0 ? null : runs.floorEntry(key);
        int index = before == null ? -1 : search(before.getValue(), key);
        return before == null || index < 0 ? null : changeAt(before.getValue(), index);
    }

    /** See {@link BufferedWrites#up}. */
    Map.@Nullable Entry<byte[], Change> up(byte[] key, boolean inclusive) {
        if (rows == 0) {
            return null;
        }
        Map.Entry<byte[], RowRun> before = runs.floorEntry(key);
        if (before != null) {
            int found = search(before.getValue(), key);
            int index = found < 0 ? -1 - found : inclusive ? found : found + 1;
            if (index < before.getValue().size()) {
                return entryAt(before.getValue(), index);
            }
        }
        Map.Entry<byte[], RowRun> after = runs.higherEntry(key);
        return after == null ? null : entryAt(after.getValue(), 0);
    }

    /** See {@link BufferedWrites#down}. */
    Map.@Nullable Entry<byte[], Change> down(byte @Nullable [] key) {
        Map.Entry<byte[], RowRun> before = key == null ? runs.lastEntry() : runs.lowerEntry(key);
        if (before == null) {
            return null;
        }
        int found = key == null ? before.getValue().size() : search(before.getValue(), key);
        return entryAt(before.getValue(), (found < 0 ? -1 - found : found) - 1);
    }

    private static Map.Entry<byte[], Change> entryAt(RowRun run, int index) {
        return Map.entry(run.keys().get(index), changeAt(run, index));
    }
}
