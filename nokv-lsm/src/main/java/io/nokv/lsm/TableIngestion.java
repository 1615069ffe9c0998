package io.nokv.lsm;

import java.util.List;

/** Sorted rows that are written straight to new SSTables, and so bypass the log and the memtable. Not thread-safe. */
public interface TableIngestion extends AutoCloseable {
    /**
     * Appends rows. Another thread writes them while the caller prepares the next ones, so a later call may report their failure.
     *
     * @param puts ascending by family and key over all calls; the list must not change afterwards
     */
    void append(List<WriteBatch.Op.Put> puts);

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
