package io.nokv.sql.scratch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.nokv.base.error.Invariant;
import io.nokv.base.memory.Reservation;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Values;
import io.nokv.sql.limit.RowMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An append-only sequence of rows, numbered from 0. Only its last block is in memory, so a short one needs no file. Thread-safe. */
public final class RowLog implements AutoCloseable {
    public static final int BLOCK_BYTES = 16 << 10;

    private static final int FIRST_TAIL_BYTES = 256;

    private final ScratchSpace space;
    private final Reservation tailMemory;
    private @Nullable VfsFile file;
    /** The offset and the first row of each block. The entry after those of the file's blocks describes the tail. */
    private long[] offsets = new long[2];
    private int[] firstRows = new int[2];
    private int blocks;
    private ByteBuf tail = newTail();
    private int size;
    private boolean closed;

    public RowLog(ScratchSpace space) {
        this.space = space;
        this.tailMemory = space.newTailReservation();
    }

    private static ByteBuf newTail() {
        return new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, FIRST_TAIL_BYTES, Integer.MAX_VALUE);
    }

    public synchronized int size() {
        return size;
    }

    /** Appends a row and returns its number. After a failure the row may or may not have been appended. */
    public synchronized int append(Object[] row) {
        if (size == Integer.MAX_VALUE) {
            throw SqlState.LIMIT_EXCEEDED.failure("a temporary table or a sort exceeds the limit of " + size + " rows");
        }
        long largeBytes = 0;
        for (Object value : row) {
            largeBytes += Values.weightIfLarge(value);
        }
        if (largeBytes < BLOCK_BYTES) {
            return write(row);
        }
        try (Reservation encoding = space.newRowReservation()) {
            // The buffer is copied when it grows.
            encoding.resize(2 * largeBytes);
            return write(row);
        }
    }

    private int write(Object[] row) {
        flushIfFull();
        int end = tail.writerIndex();
        try {
            RowCodec.write(row, tail);
        } catch (RuntimeException | Error e) {
            tail.writerIndex(end);
            throw e;
        }
        size++;
        flushIfFull();
        return size - 1;
    }

    /** Prepares the log to outlive its statement. Its last block stays in memory only if the budget has room for it. */
    public synchronized void settle() {
        if (!tailMemory.tryResize(tail.capacity() - FIRST_TAIL_BYTES)) {
            flush();
        }
    }

    private void flushIfFull() {
        if (tail.writerIndex() >= BLOCK_BYTES) {
            flush();
        }
    }

    private void flush() {
        int length = tail.writerIndex();
        if (length == 0) {
            tail = newTail();
            tailMemory.close();
            return;
        }
        space.take(length);
        try {
            file = file == null ? space.create() : file;
            VfsIo.writeFully(file, offsets[blocks], ByteBuffer.wrap(tail.array(), 0, length));
        } catch (RuntimeException e) {
            space.release(length);
            throw e;
        }
        if (++blocks == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * blocks);
            firstRows = Arrays.copyOf(firstRows, 2 * blocks);
        }
        offsets[blocks] = offsets[blocks - 1] + length;
        firstRows[blocks] = size;
        // Readers may still hold the old array.
        tail = newTail();
        tailMemory.close();
    }

    /**
     * Returns a reader for one thread.
     *
     * @param wanted the fields to decode; the others may be NULL. Null for all
     */
    public Reader reader(@Nullable BitSet wanted) {
        return new Reader(wanted, null);
    }

    /** Like {@link #reader(BitSet)}, for a log whose rows the statement has not produced itself. The reader charges wide rows to {@code slot}. */
    public Reader reader(@Nullable BitSet wanted, RowMemory.Slot slot) {
        return new Reader(wanted, slot);
    }

    /** Random access to the rows. It is fastest in ascending order. */
    public final class Reader {
        private final @Nullable BitSet wanted;
        private final RowMemory.@Nullable Slot slot;
        private ByteBuf block = Unpooled.EMPTY_BUFFER;
        private int first;
        private int next;
        private int end;

        private Reader(@Nullable BitSet wanted, RowMemory.@Nullable Slot slot) {
            this.slot = slot;
            this.wanted = wanted;
        }

        public Object[] get(int number) {
            if (number < first || number >= end) {
                load(number);
            } else if (number < next) {
                block.readerIndex(0);
                next = first;
            }
            for (; next < number; next++) {
                RowCodec.skip(block);
            }
            next++;
            return RowCodec.read(block, wanted);
        }

        private void load(int number) {
            synchronized (RowLog.this) {
                Invariant.check(!closed && number < size, "cannot read a temporary row: its storage is closed, or"
                        + " the row number is out of range");
                int found = Arrays.binarySearch(firstRows, 0, blocks + 1, number);
                int index = found < 0 ? -found - 2 : found;
                if (index == blocks) {
                    block = Unpooled.wrappedBuffer(tail.array(), 0, tail.writerIndex());
                } else {
                    int length = (int) (offsets[index + 1] - offsets[index]);
                    if (slot != null) {
                        // The block and the row that is decoded from it.
                        slot.set(length < 2 * BLOCK_BYTES ? 0 : 2L * length);
                    }
                    byte[] bytes = new byte[length];
                    VfsIo.readFully(Objects.requireNonNull(file), offsets[index], ByteBuffer.wrap(bytes));
                    block = Unpooled.wrappedBuffer(bytes);
                }
                first = firstRows[index];
                next = first;
                end = index == blocks ? size : firstRows[index + 1];
            }
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            tailMemory.close();
            space.release(offsets[blocks]);
            if (file != null) {
                file.close();
            }
        }
    }
}
