package io.nokv.lsm;

import org.jspecify.annotations.Nullable;

/**
 * A writer for work of any size that need not be atomic. It submits batches of about 1 MiB in order, so a crash keeps a prefix of the writes. It keeps one
 * batch in flight, which bounds the delay of other writers. Not thread-safe.
 */
public final class BatchCutter {
    private static final long BATCH_BYTES = 1 << 20;

    private final Engine engine;
    private final WriteBatch batch = new WriteBatch();
    private @Nullable WriteTicket previous;

    public BatchCutter(Engine engine) {
        this.engine = engine;
    }

    /** Returns the batch for the next group of writes. A group is never divided, so it must be small. */
    public WriteBatch nextGroup() {
        if (batch.payloadBytes() >= BATCH_BYTES) {
            if (previous != null) {
                previous.awaitDurable();
            }
            flush();
        }
        return batch;
    }

    /** Submits the remaining writes. Does not wait until they are durable. */
    public void flush() {
        if (!batch.isEmpty()) {
            previous = engine.submit(batch.take());
        }
    }

    /** Submits the remaining writes, and waits until all are durable. */
    public void sync() {
        flush();
        if (previous != null) {
            previous.awaitDurable();
        }
    }
}
