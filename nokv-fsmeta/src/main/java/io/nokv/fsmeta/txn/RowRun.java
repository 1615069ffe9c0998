package io.nokv.fsmeta.txn;

import java.util.List;

/**
 * Rows with ascending, distinct keys that a transaction buffers as one write. The lists and the arrays must not change afterwards.
 *
 * @param keys not empty
 * @param inserts whether each row is written as by {@link Txn#insert}; otherwise as by {@link Txn#put}
 */
public record RowRun(List<byte[]> keys, List<byte[]> values, boolean inserts) {
    public int size() {
        return keys.size();
    }

    /** Writes the rows one by one. */
    public void writeEach(Txn txn) {
        for (int i = 0; i < keys.size(); i++) {
            if (inserts) {
                txn.insert(keys.get(i), values.get(i));
            } else {
                txn.put(keys.get(i), values.get(i));
            }
        }
    }
}
