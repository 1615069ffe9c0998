package io.nokv.kv.replica;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.ChangeKey;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/** Copies changes from the log of one region to that of another, both within the range of one leader. A repeated copy adds nothing. */
final class ChangeLogCopy {
    /** Of one write: commits of clients wait behind it. */
    private static final int BATCH_BYTES = 128 << 10;
    private ChangeLogCopy() {}

    /**
     * Copies the whole log. Waits; OVERLOADED when the leadership ends.
     *
     * @param goesOn asked between two writes
     */
    static void copy(ReplicatedEngine writes, RegionLayout from, RegionLayout to, BooleanSupplier goesOn) {
        Engine stored = writes.engine;
        WriteBatch batch = new WriteBatch();
        try (Cursor changes = from.cursor(stored, Family.DEFAULT,
                ChangeKey.range(Timestamp.ZERO, Timestamp.MAX.previous()), null)) {
            for (changes.seekToFirst(); changes.isValid(); changes.next()) {
                Timestamp commitTs = ChangeKey.commitTsOf(changes.key());
                byte[] annotation = changes.value();
                // A region that gets its rows back still has the changes from before the split.
                if (!Arrays.equals(annotation,
                        stored.get(Family.DEFAULT, to.keyOf(Family.DEFAULT, ChangeKey.of(commitTs)), null))) {
                    batch.put(Family.DEFAULT, to.keyOf(Family.DEFAULT, ChangeKey.ofCopy(commitTs, annotation)),
                            annotation);
                }
                if (batch.payloadBytes() >= BATCH_BYTES) {
                    writes.write(batch, Durability.FSYNC);
                    batch = new WriteBatch();
                    if (!goesOn.getAsBoolean()) {
                        throw new NokvException(FailureCode.OVERLOADED,
                                "cannot finish copying the change log of a region: this node is no longer the leader");
                    }
                }
            }
        }
        if (!batch.isEmpty()) {
            writes.write(batch, Durability.FSYNC);
        }
    }
}
