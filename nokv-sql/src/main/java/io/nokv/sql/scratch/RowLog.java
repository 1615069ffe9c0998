package io.nokv.sql.scratch;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.Invariant;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.ValueCodec;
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

    private final TemporarySpace space;
    private final Reservation tailMemory;
    private @Nullable VfsFile file;
    /** The offset and the first row of each block. The entry after those of the file's blocks describes the tail. */
    private long[] offsets = new long[2];
    private int[] firstRows = new int[2];
    private int blocks;
    /** Each row is preceded by its length. */
    private ByteWriter tail = newTail();
    private int size;
    private boolean closed;

    /** Creates a log that ends with its statement. */
    public RowLog(TemporarySpace space) {
        this(space, space.memory());
    }

    /** @param tails the pool for the last block, once the log is {@linkplain #settle settled} */
    public RowLog(TemporarySpace space, MemoryPool tails) {
        this.space = space;
        this.tailMemory = new Reservation(tails, 0);
    }

    private static ByteWriter newTail() {
        return new ByteWriter(FIRST_TAIL_BYTES);
    }

    public synchronized int size() {
        return size;
    }

    /** Appends a row and returns its number. After a failure the row may or may not have been appended. */
    public synchronized int append(Object[] row) {
        if (size == Integer.MAX_VALUE) {
            throw SqlState.LIMIT_EXCEEDED.failure("a temporary table or a sort exceeds the limit of " + size + " rows");
        }
        try (Reservation _ = reserveEncoding(space, row)) {
            return write(row);
        }
    }

    /** Reserves the memory for encoding a row. Returns null for a row that is too small to count. */
    public static @Nullable Reservation reserveEncoding(TemporarySpace space, Object[] row) {
        long largeBytes = 0;
        for (Object value : row) {
            largeBytes += Values.weightIfLarge(value);
        }
        if (largeBytes < BLOCK_BYTES) {
            return null;
        }
        Reservation encoding = new Reservation(space.memory(), RowMemory.ALLOWANCE_BYTES);
        // A value is converted to bytes, which are then copied into the buffer.
        encoding.resize(2 * largeBytes);
        return encoding;
    }

    private int write(Object[] row) {
        flushIfFull();
        int end = tail.size();
        try {
            ValueCodec.writeLocalRow(tail.u32(0), row);
        } catch (RuntimeException | Error e) {
            tail.truncate(end);
            throw e;
        }
        ByteBuffer.wrap(tail.array()).putInt(end, tail.size() - end - Integer.BYTES);
        size++;
        flushIfFull();
        return size - 1;
    }

    /** Prepares the log to outlive its statement. Its last block stays in memory only if the budget has room for it. */
    public synchronized void settle() {
        if (!tailMemory.tryResize(tail.array().length - FIRST_TAIL_BYTES)) {
            flush();
        }
    }

    private void flushIfFull() {
        if (tail.size() >= BLOCK_BYTES) {
            flush();
        }
    }

    private void flush() {
        int length = tail.size();
        if (length == 0) {
            tail = newTail();
            tailMemory.close();
            return;
        }
        file = file == null ? space.create() : file;
        VfsIo.writeFully(file, offsets[blocks], ByteBuffer.wrap(tail.array(), 0, length));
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
     * @param wanted the fields to decode; the others are NULL. Null for all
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
        private ByteBuffer block = ByteBuffer.allocate(0);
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
                block.rewind();
                next = first;
            }
            for (; next < number; next++) {
                skipRow();
            }
            next++;
            int length = skipRow();
            return ValueCodec.readRow(new ByteReader(block.array(), block.position() - length, length), wanted);
        }

        /** Moves past a row and returns its length. */
        private int skipRow() {
            int length = block.getInt();
            block.position(block.position() + length);
            return length;
        }

        private void load(int number) {
            synchronized (RowLog.this) {
                Invariant.check(!closed && number < size, "cannot read a temporary row: its storage is closed, or"
                        + " the row number is out of range");
                int found = Arrays.binarySearch(firstRows, 0, blocks + 1, number);
                int index = found < 0 ? -found - 2 : found;
                if (index == blocks) {
                    block = ByteBuffer.wrap(tail.array(), 0, tail.size());
                } else {
                    int length = (int) (offsets[index + 1] - offsets[index]);
                    if (slot != null) {
                        // The block and the row that is decoded from it.
                        slot.set(length < 2 * BLOCK_BYTES ? 0 : 2L * length);
                    }
                    byte[] bytes = new byte[length];
                    VfsIo.readFully(Objects.requireNonNull(file), offsets[index], ByteBuffer.wrap(bytes));
                    block = ByteBuffer.wrap(bytes);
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
            if (file != null) {
                file.close();
            }
        }
    }
}
