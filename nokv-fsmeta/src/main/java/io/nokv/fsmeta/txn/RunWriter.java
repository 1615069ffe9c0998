package io.nokv.fsmeta.txn;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A collector of writes that passes each stretch of ascending keys to a transaction as a {@link RowRun}. The transaction shows a row only after the next
 * {@link #flush}, so the caller must flush before it reads or otherwise writes such a key. Not thread-safe.
 */
public final class RunWriter {
    /** Fewer rows cost less as single writes. */
    private static final int MIN_ROWS = 4;

    private final Txn txn;
    private final boolean inserts;
    private List<byte[]> keys = new ArrayList<>();
    private List<byte[]> values = new ArrayList<>();

    private RunWriter(Txn txn, boolean inserts) {
        this.txn = txn;
        this.inserts = inserts;
    }

    public static RunWriter ofInserts(Txn txn) {
        return new RunWriter(txn, true);
    }

    public static RunWriter ofPuts(Txn txn) {
        return new RunWriter(txn, false);
    }

    /** Adds a row, and takes over both arrays. */
    public void add(byte[] key, byte[] value) {
        if (!keys.isEmpty() && Arrays.compareUnsigned(key, keys.getLast()) <= 0) {
            flush();
        }
        keys.add(key);
        values.add(value);
    }

    public void flush() {
        if (keys.size() >= MIN_ROWS) {
            txn.write(new RowRun(keys, values, inserts));
            keys = new ArrayList<>(keys.size());
            values = new ArrayList<>(values.size());
        } else if (!keys.isEmpty()) {
            new RowRun(keys, values, inserts).writeEach(txn);
            keys.clear();
            values.clear();
        }
    }
}
