package io.nokv.lsm;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;

/** Sorted rows that are written straight to new SSTables, and so bypass the log and the memtable. Not thread-safe. */
public interface TableIngestion extends AutoCloseable {
    /**
     * Appends rows. Another thread writes them while the caller prepares the next ones, so a later call may report their failure.
     *
     * @param puts ascending by family and key over all calls; the list must not change afterwards
     */
    void append(List<WriteBatch.Op.Put> puts);

    /** Appends rows that all have the same value. {@code stored} returns the key of a row. */
    default void appendKeys(Family family, Iterator<byte[]> keys, UnaryOperator<byte[]> stored, byte[] value) {
        int stepBytes = 256 << 10;
        while (keys.hasNext()) {
            List<WriteBatch.Op.Put> step = new ArrayList<>();
            for (int bytes = 0; bytes < stepBytes && keys.hasNext(); bytes += step.getLast().key().length) {
                step.add(new WriteBatch.Op.Put(family, stored.apply(keys.next()), value));
            }
            append(step);
        }
    }

    /**
     * Makes the rows visible together with a batch, and waits until both are durable. A crash leaves both or neither.
     *
     * @param beside puts and deletes of other keys
     */
    void finish(WriteBatch beside);

    /** Deletes the files, unless {@link #finish} has added them to the engine. */
    @Override
    void close();
}
