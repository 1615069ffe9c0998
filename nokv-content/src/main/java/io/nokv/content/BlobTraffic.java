package io.nokv.content;

import java.util.concurrent.atomic.LongAdder;

/** Counters of the reads and writes that a client has sent to its blob store. Retries are not counted. Thread-safe. */
public final class BlobTraffic {
    private final LongAdder reads = new LongAdder();
    private final LongAdder readBytes = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder writtenBytes = new LongAdder();

    BlobTraffic() {}

    void countRead(long bytes) {
        reads.increment();
        readBytes.add(bytes);
    }

    void countWrite(long bytes) {
        writes.increment();
        writtenBytes.add(bytes);
    }

    public long reads() {
        return reads.sum();
    }

    public long readBytes() {
        return readBytes.sum();
    }

    public long writes() {
        return writes.sum();
    }

    public long writtenBytes() {
        return writtenBytes.sum();
    }
}
