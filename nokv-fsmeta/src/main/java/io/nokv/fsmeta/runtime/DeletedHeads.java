package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a transaction's own deletions that scans have found at their start. A transaction that repeatedly deletes
 * the first row of a range would otherwise pass all earlier deletions in each scan. Not thread-safe.
 */
final class DeletedHeads {
    /** A shorter run is not recorded. */
    static final int MIN_ROWS = 32;
    private static final int MAX_RUNS = 16;

    /** Each entry states that the transaction sees no row from its key up to its value, exclusively. */
    private final TreeMap<byte[], byte[]> runs = new TreeMap<>(Bytes.ORDER);

    /** Returns the key at which a forward scan of a range can start. A null {@code to} is no bound. */
    byte[] start(byte[] from, byte @Nullable [] to) {
        byte[] end = runs.get(from);
        return end != null && (to == null || Bytes.ORDER.compare(end, to) < 0) ? end : from;
    }

    void add(byte[] from, byte[] end) {
        if (runs.size() == MAX_RUNS && !runs.containsKey(from)) {
            runs.clear();
        }
        runs.put(from, end);
    }

    /** Shortens the runs that contain a key which may have got a row. */
    void written(byte[] key) {
        for (Map.Entry<byte[], byte[]> run : runs.headMap(key, true).entrySet()) {
            if (Bytes.ORDER.compare(key, run.getValue()) < 0) {
                run.setValue(key);
            }
        }
    }
}
