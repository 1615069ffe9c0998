package io.nokv.kv;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.kv.staged.SegmentSink;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.TableIngestion;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The segments of one transaction on their way into a single server's engine. Many bodies are ingested as an SSTable, and only their headers are
 * logged. A few go through the log. Not thread-safe.
 */
final class SegmentBuffer implements SegmentSink, AutoCloseable {
    /** The bytes of bodies in one ingestion, for each write that a transaction may buffer. */
    private static final int BYTES_PER_WRITE = 320;
    /** Other clients' commits wait while a batch is logged. */
    private static final int MAX_LOGGED_BYTES = 256 << 10;

    private final Engine engine;
    private final Consumer<WriteBatch> log;
    private final int minRows;
    private final long maxBytes;
    private final Reservation memory;
    private final WriteBatch headers = new WriteBatch();
    /** The bodies that {@link #tables} has not received. */
    private List<WriteBatch.Op.Put> bodies = new ArrayList<>();
    private final List<Runnable> callbacks = new ArrayList<>();
    private @Nullable TableIngestion tables;
    private byte[] lastKey = Bytes.EMPTY;
    private long rows;
    private long bytes;

    /** @param log appends a batch to the log, without waiting for its durability */
    SegmentBuffer(Engine engine, Consumer<WriteBatch> log, KvOptions options, MemoryPool pool) {
        this.engine = engine;
        this.log = log;
        this.minRows = options.minIngestedRows();
        this.maxBytes = options.usesRuns() ? (long) BYTES_PER_WRITE * options.bufferedWrites() : 0;
        this.memory = new Reservation(pool, 0);
    }

    @Override
    public void write(WriteBatch batch, int count, Runnable stored) {
        // The keys start again in each pass.
        if (Bytes.ORDER.compare(batch.ops().getFirst().key(), lastKey) <= 0) {
            flush();
        }
        for (WriteBatch.Op op : batch.ops()) {
            WriteBatch.Op.Put put = (WriteBatch.Op.Put) op;
            if (put.family() == Family.DEFAULT) {
                bodies.add(put);
            } else {
                headers.put(put.family(), put.key(), put.value());
            }
            lastKey = put.key();
        }
        callbacks.add(stored);
        rows += count;
        bytes += batch.payloadBytes();
        if (rows >= minRows || bytes >= (long) minRows * BYTES_PER_WRITE) {
            tables = tables == null ? engine.beginIngestion() : tables;
            tables.append(bodies);
            bodies = new ArrayList<>();
        }
        if (bytes >= maxBytes || memory.pool().isUnderPressure() || !memory.tryResize(bytes)) {
            flush();
        }
    }

    /** Writes the buffered segments to the engine. Any later commit is durable only after them. */
    void flush() {
        if (tables != null) {
            tables.finish(headers.take());
        } else {
            WriteBatch batch = new WriteBatch();
            List<WriteBatch.Op> all = headers.take().ops();
            for (int i = 0; i < bodies.size(); i++) {
                WriteBatch.Op.Put header = (WriteBatch.Op.Put) all.get(i);
                batch.put(Family.DEFAULT, header.key(), bodies.get(i).value()).put(header.family(), header.key(),
                        header.value());
                if (batch.payloadBytes() >= MAX_LOGGED_BYTES || i == bodies.size() - 1) {
                    log.accept(batch.take());
                }
            }
        }
        callbacks.forEach(Runnable::run);
        close();
    }

    /** Drops the segments that were not flushed. The buffer can be used again. */
    @Override
    public void close() {
        if (tables != null) {
            tables.close();
            tables = null;
        }
        bodies.clear();
        callbacks.clear();
        lastKey = Bytes.EMPTY;
        rows = 0;
        bytes = 0;
        memory.close();
    }
}
