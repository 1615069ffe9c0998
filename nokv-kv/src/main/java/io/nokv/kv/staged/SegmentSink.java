package io.nokv.kv.staged;

import io.nokv.lsm.WriteBatch;

/** The destination of a transaction's validated segments. They must be durable before its final commit is. */
@FunctionalInterface
public interface SegmentSink {
    /**
     * Writes headers and bodies to the engine, now or later.
     *
     * @param rows the number of writes in the segments
     * @param stored must run once the engine shows them. Until then the index keeps the bodies in memory.
     */
    void write(WriteBatch batch, int rows, Runnable stored);
}
