package io.nokv.kv.layout;

import io.nokv.base.codec.ByteWriter;
import io.nokv.control.time.Timestamp;

/**
 * The user keys that decide a staged transaction. They sort before all keys of the namespace, so they are stored in the root region. An ordinary
 * transaction writes each as a deletion: no reader sees a row, the version of the deletion is the information, and garbage collection removes it.
 */
public enum DecisionKey {
    /** Deleted by whoever aborts the transaction. That write checks {@link #COMMIT}. */
    ABORT('a'),
    /** Deleted by the final commit, which checks {@link #ABORT}. All staged writes have the version of that commit. */
    COMMIT('c'),
    /** Deleted regularly by the node that runs the transaction. */
    HEARTBEAT('h');

    private static final int PREFIX = 1;

    private final char letter;

    DecisionKey(char letter) {
        this.letter = letter;
    }

    public byte[] of(Timestamp startTs) {
        return new ByteWriter(2 + Long.BYTES).u8(PREFIX).u64(startTs.value()).u8(letter).finish();
    }
}
