package io.nokv.base.vfs;

import java.nio.ByteBuffer;

/** An open file. Positional reads and writes may run on many threads; nobody uses it after {@link #close()}. */
public interface VfsFile extends AutoCloseable {
    String path();

    /** Reads up to {@code into.remaining()} bytes at {@code offset}; returns how many, 0 at or past the end. May be short. */
    int read(long offset, ByteBuffer into);

    /** Returns a range outside the heap, for reading. A file that supports it maps the range; the default copies it. */
    default ByteBuffer map(long offset, int length) {
        ByteBuffer copy = ByteBuffer.allocateDirect(length);
        VfsIo.readFully(this, offset, copy);
        return copy.flip();
    }

    /** Writes up to {@code from.remaining()} bytes at {@code offset}, growing the file; returns how many. May be short. */
    int write(long offset, ByteBuffer from);

    /** Makes all earlier writes durable (fdatasync). */
    void sync();

    void truncate(long size);

    /** Reserves space so that writes below {@code size} need no new blocks; the file reads as zeros there. */
    void allocate(long size);

    /** Extends the file as {@link #allocate} does, for a file that only holds space. It may be faster, at the cost of the first write. */
    default void reserve(long size) {
        allocate(size);
    }

    long size();

    @Override
    void close();
}
