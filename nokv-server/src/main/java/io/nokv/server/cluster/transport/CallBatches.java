package io.nokv.server.cluster.transport;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Packs the requests or answers that go to one node at about the same time into one gRPC message, because a message costs more than a small call.
 * A message is a sequence of {@code varint:number bytes:body}. Thread-safe.
 */
final class CallBatches {
    /** A larger body is sent alone. */
    private static final int MAX_BATCH_BYTES = 256 << 10;
    private static final int MAX_PREFIX_BYTES = 16;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Item(long number, byte[] body) {}

    private final Consumer<byte[]> stream;
    private final Queue<Item> queue = new ConcurrentLinkedQueue<>();
    /** The thread that raises this from 0 sends for all. */
    private final AtomicInteger turns = new AtomicInteger();

    /** @param stream sends a message; called by one thread at a time */
    CallBatches(Consumer<byte[]> stream) {
        this.stream = stream;
    }

    /** Passes the number and the body of each item of {@code message} to {@code action}. */
    static void unpack(byte[] message, BiConsumer<Long, byte[]> action) {
        ByteReader in = new ByteReader(message);
        while (in.remaining() > 0) {
            action.accept(in.varint(), in.bytes());
        }
    }

    void add(long number, byte[] body) {
        queue.add(new Item(number, body));
    }

    /**
     * Sends the added items, or leaves them to the thread that is sending.
     *
     * @param isBusy whether other calls are in progress; runnable virtual threads then get a turn to add their items first
     */
    @SuppressWarnings("ThreadPriorityCheck") // The yield affects only the size of the message.
    void flush(boolean isBusy) {
        if (turns.getAndIncrement() != 0) {
            return;
        }
        if (isBusy && Thread.currentThread().isVirtual()) {
            Thread.yield();
        }
        for (int seen = 1; seen != 0; seen = turns.addAndGet(-seen)) {
            for (Item first = queue.poll(); first != null; first = queue.poll()) {
                stream.accept(pack(first));
            }
        }
    }

    private byte[] pack(Item first) {
        ByteWriter out = new ByteWriter(first.body.length + MAX_PREFIX_BYTES).varint(first.number).bytes(first.body);
        long bytes = first.body.length;
        for (Item next = queue.peek(); next != null
                && bytes + next.body.length <= MAX_BATCH_BYTES; next = queue.peek()) {
            queue.remove();
            out.varint(next.number).bytes(next.body);
            bytes += next.body.length + MAX_PREFIX_BYTES;
        }
        return out.finish();
    }
}
