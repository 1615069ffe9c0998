package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Values;
import io.nokv.sql.session.Statement;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Messages on their way to a client. One flow at a time writes, and waits while the client does not take what was sent: so
 * little of a result is in memory.
 */
final class Output {
    /** Messages are sent in pieces of this size. */
    private static final int PIECE_BYTES = 32 << 10;

    static final int SLICE_BYTES = 16 << 10;
    /** Rows beyond this size are collected on the heap and charged to the memory budget. */
    private static final int MAX_DIRECT_BYTES = 8 << 10;
    /** A piece ends with the row that fills it. */
    private static final int PIECE_CAPACITY = PIECE_BYTES + MAX_DIRECT_BYTES;

    private final Channel channel;
    private final MemoryPool memory;
    /** The size of the heap buffers that the socket has not taken yet. */
    private final AtomicLong unsentBytes = new AtomicLong();
    /** The memory of {@link #buffer}; null unless that is on the heap. */
    private Reservation reserved;
    private final Scheduler scheduler;
    private ByteBuf buffer;
    /** Null before the first. */
    private ChannelFuture lastWrite;
    /** Of the flow that waits for the client; null: none. */
    private volatile Promise<Void> waiting;

    Output(Channel channel, Scheduler scheduler, MemoryPool memory) {
        this.memory = memory;
        this.channel = channel;
        this.scheduler = scheduler;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    /** For the next message. */
    ByteBuf buffer() {
        if (buffer == null) {
            buffer = channel.alloc().buffer(512);
        }
        return buffer;
    }

    /**
     * Makes room for a row, which the caller then writes to {@link #buffer}.
     *
     * @throws io.nokv.base.memory.MemoryExhausted if the memory budget has no room for it, unless it is the row of a change, which
     *         may have committed
     */
    void expect(Object[] row, Statement of) {
        long rowBytes = 0;
        for (Object value : row) {
            // Binary strings are sent in hexadecimal.
            rowBytes += Values.weightIfLarge(value) * (value instanceof byte[] ? 2 : 1);
        }
        long needed = rowBytes + (buffer == null ? 0 : buffer.readableBytes());
        if (reserved == null ? needed <= MAX_DIRECT_BYTES : needed <= buffer.capacity()) {
            return;
        }
        long capacity = needed <= PIECE_CAPACITY ? PIECE_CAPACITY : needed + MAX_DIRECT_BYTES;
        Reservation larger = new Reservation(memory, 0);
        // A value is encoded before it is copied into the buffer.
        if (of.isRowChange()) {
            larger.overdraw(capacity + rowBytes);
        } else {
            larger.resize(capacity + rowBytes);
        }
        if (capacity > Integer.MAX_VALUE / 2) {
            larger.close();
            throw SqlState.LIMIT_EXCEEDED.failure("a row of the result exceeds the limit of 1 GiB");
        }
        ByteBuf onHeap = new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, (int) capacity, Integer.MAX_VALUE);
        if (buffer != null) {
            onHeap.writeBytes(buffer);
        }
        drop();
        buffer = onHeap;
        reserved = larger;
    }

    /** Whether it is time to {@link #send}. */
    boolean isFull() {
        return buffer != null && buffer.readableBytes() >= PIECE_BYTES;
    }

    /** Whether {@link #send} will wait. */
    boolean isSlow() {
        return !channel.isWritable() || unsentBytes.get() > 2 * PIECE_CAPACITY;
    }

    /** Sends what was written, also to a client that {@link #isSlow}. */
    void sendWithoutWaiting() {
        ByteBuf full = buffer;
        Reservation held = reserved;
        buffer = null;
        reserved = null;
        if (full == null) {
            return;
        }
        int bytes = full.capacity();
        if (held == null) {
            lastWrite = channel.writeAndFlush(full);
            return;
        }
        held.overdraw(bytes);
        unsentBytes.addAndGet(bytes);
        lastWrite = channel.writeAndFlush(full).addListener(_ -> {
            held.close();
            unsentBytes.addAndGet(-bytes);
            changed();
        });
    }

    /**
     * Whether the socket has taken everything that was sent. Until then the event loop must not send: it would overtake what a flow has queued
     * for it, or pile up answers for a client that does not read.
     */
    boolean isDrained() {
        return lastWrite == null || lastWrite.isDone();
    }

    /** Sends what was written. 08006 when the client is gone. */
    void send() {
        sendWithoutWaiting();
        while (isSlow() && channel.isActive()) {
            Promise<Void> taken = scheduler.promise();
            waiting = taken;
            if (!isSlow() || !channel.isActive()) {
                break;
            }
            taken.await();
        }
        if (!channel.isActive()) {
            throw new SqlFailure("08006", "CLIENT_GONE", "the client closed the connection", null);
        }
    }

    /** The client took something, or is gone. */
    void changed() {
        Promise<Void> waited = waiting;
        if (waited != null) {
            waited.complete(null);
        }
    }

    /** Whether a flow waits for the client. */
    boolean isBlocked() {
        Promise<Void> waited = waiting;
        return waited != null && !waited.isDone() && isSlow();
    }

    /** What was not sent will not be. */
    void drop() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
        if (reserved != null) {
            reserved.close();
            reserved = null;
        }
    }
}
