package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.net.Watchdog;
import io.nokv.sql.api.SqlFailure;
import java.nio.ByteBuffer;
import java.util.List;

/** Cuts what a client sends into {@link Frame}s. What is longer than it may be is refused before its bytes are there. */
final class FrameDecoder extends ByteToMessageDecoder {
    /** As in PostgreSQL. */
    static final int MAX_STARTUP_BYTES = 10_000;
    /** As in PostgreSQL, a greater length is a violation of the protocol. */
    private static final int MAX_VALID_BYTES = 1 << 30;
    /** The messages that can be large: Query, Parse, Bind and CopyData. */
    private static final String STATEMENT_TYPES = "QPBd";
    private static final int LENGTH_BYTES = 4;
    /** Smaller messages are not counted: connections are limited as well. */
    private static final int SMALL_BYTES = 16 << 10;

    private final int maxBytes;
    private final MemoryPool memory;
    private boolean letters;
    private boolean broken;
    /** The remaining bytes of a rejected message. */
    private int bytesToDiscard;
    /** Counted in for the message that is coming. */
    private long taken;
    /** The body of a large message, which is collected on the heap because direct memory is scarce. Null between messages. */
    private ByteBuffer large;
    private char largeType;
    /** Null unless the rest of a large message is due. */
    private Watchdog watchdog;

    /** @param maxBytes of a message; @param memory for large ones, of all clients together */
    FrameDecoder(int maxBytes, MemoryPool memory) {
        this.maxBytes = maxBytes;
        this.memory = memory;
    }

    /** From now on, messages begin with a letter. */
    void expectLetters() {
        letters = true;
    }

    /** Whether the client sent more than the message that was handed on last. */
    boolean hasMore() {
        return actualReadableBytes() > 0;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (bytesToDiscard > 0) {
            int count = Math.min(in.readableBytes(), bytesToDiscard);
            in.skipBytes(count);
            bytesToDiscard -= count;
            return;
        }
        if (large != null) {
            collect(in, out);
            return;
        }
        int head = letters ? 1 : 0;
        if (in.readableBytes() < head + LENGTH_BYTES) {
            return;
        }
        char type = letters ? (char) in.getUnsignedByte(in.readerIndex()) : Frame.STARTUP;
        int length = in.getInt(in.readerIndex() + head);
        check(type, length);
        if (length > maxBytes) {
            reject(type, length, in, out,
                    new SqlFailure("54000", "REQUEST_TOO_LARGE", "the message has more than " + maxBytes + " bytes",
                            null).withHint("send the data in several statements, or raise jdbc.maxRequestBytes"));
            return;
        }
        if (length > SMALL_BYTES) {
            // Once as an array, once decoded.
            long room = 2L * length;
            if (!memory.tryReserve(room)) {
                reject(type, length, in, out, new SqlFailure("53000", "OVERLOADED",
                        "the server has too many large requests; try again later", null));
                return;
            }
            taken = room;
            in.skipBytes(head + LENGTH_BYTES);
            large = ByteBuffer.allocate(length - LENGTH_BYTES);
            largeType = type;
            collect(in, out);
            return;
        }
        if (in.readableBytes() < head + length) {
            return;
        }
        in.skipBytes(head + LENGTH_BYTES);
        byte[] body = new byte[length - LENGTH_BYTES];
        in.readBytes(body);
        out.add(new Frame(type, body, 0));
    }

    /** Returns whether an incomplete message holds memory of the server's budget. */
    boolean holdsMemory() {
        return large != null;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        stopWatching();
        // libpq holds back the end of a CopyData message until the program writes more.
        if (large != null && largeType != 'd' && ctx.channel().config().isAutoRead()) {
            watchdog = new Watchdog(ctx::close);
            watchdog.arm();
        }
        super.channelReadComplete(ctx);
    }

    private void stopWatching() {
        if (watchdog != null) {
            watchdog.close();
            watchdog = null;
        }
    }

    private void collect(ByteBuf in, List<Object> out) {
        int count = Math.min(in.readableBytes(), large.remaining());
        in.readBytes(large.array(), large.position(), count);
        large.position(large.position() + count);
        if (!large.hasRemaining()) {
            out.add(new Frame(largeType, large.array(), taken));
            large = null;
            taken = 0;
        }
    }

    private void check(char type, int length) {
        if (letters && (type < 'A' || type > 'z')) {
            throw broken("08P01", "BAD_REQUEST", "invalid frontend message type " + (int) type);
        }
        if (length < LENGTH_BYTES || !letters && length > MAX_STARTUP_BYTES) {
            throw broken("08P01", "BAD_REQUEST", "invalid length of " + (letters ? "message" : "startup packet"));
        }
    }

    /**
     * Fails the statement of a message, and discards its body. The connection stays open, because a client reads the error
     * only after it has sent the whole message.
     */
    private void reject(char type, int length, ByteBuf in, List<Object> out, SqlFailure reason) {
        if (STATEMENT_TYPES.indexOf(type) < 0 || length > MAX_VALID_BYTES) {
            broken = true;
            throw reason;
        }
        in.skipBytes(1 + LENGTH_BYTES);
        bytesToDiscard = length - LENGTH_BYTES;
        out.add(new Frame(type, new byte[0], 0, reason));
    }

    /** Where the next message begins is not known any more. */
    private SqlFailure broken(String state, String reason, String message) {
        broken = true;
        return new SqlFailure(state, reason, message, null);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        stopWatching();
        memory.release(taken);
        taken = 0;
    }
}
