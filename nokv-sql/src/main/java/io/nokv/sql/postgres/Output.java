package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.sql.api.SqlFailure;

/**
 * Messages on their way to a client. One flow at a time writes, and waits while the client does not take what was sent: so
 * little of a result is in memory.
 */
final class Output {
    /** Messages are sent in pieces of this size. */
    private static final int PIECE_BYTES = 32 << 10;

    private final Channel channel;
    private final Scheduler scheduler;
    private ByteBuf buffer;
    /** Null before the first. */
    private ChannelFuture lastWrite;
    /** Of the flow that waits for the client; null: none. */
    private volatile Promise<Void> waiting;

    Output(Channel channel, Scheduler scheduler) {
        this.channel = channel;
        this.scheduler = scheduler;
    }

    /** For the next message. */
    ByteBuf buffer() {
        if (buffer == null) {
            buffer = channel.alloc().buffer(512);
        }
        return buffer;
    }

    /** Whether it is time to {@link #send}. */
    boolean isFull() {
        return buffer != null && buffer.readableBytes() >= PIECE_BYTES;
    }

    /** Whether {@link #send} will wait. */
    boolean isSlow() {
        return !channel.isWritable();
    }

    /** Sends what was written, also to a client that {@link #isSlow}. */
    void sendWithoutWaiting() {
        ByteBuf full = buffer;
        buffer = null;
        if (full != null) {
            lastWrite = channel.writeAndFlush(full);
        }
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
        while (!channel.isWritable() && channel.isActive()) {
            Promise<Void> taken = scheduler.promise();
            waiting = taken;
            if (channel.isWritable() || !channel.isActive()) {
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
    }
}
