package io.nokv.base.spill;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The provider of temporary files, which counts and limits their size. A file has no name once it is open, so it needs no cleanup after a crash and
 * is never part of a backup. A write that would exceed a limit fails before the file grows, and closing a file releases its bytes. Thread-safe.
 */
public final class TemporarySpace {
    /** The temporary files of a server leave this much of the disk to the database. */
    private static final long MIN_FREE_BYTES = 256L << 20;
    /** The free space is checked each time the files have grown past a multiple of this. */
    private static final long CHECK_BYTES = 8L << 20;
    private static final int COPY_BYTES = 1 << 16;

    /** The origin of the files, and of the memory for their caches and buffers. */
    private record Source(Supplier<VfsFile> files, LongSupplier freeBytes, MemoryPool memory, long allowanceBytes) {}

    private record Limit(long maxBytes, Supplier<RuntimeException> failure) {
        static final Limit NONE = new Limit(Long.MAX_VALUE, IllegalStateException::new);

        void check(long bytes) {
            if (bytes > maxBytes) {
                throw failure.get();
            }
        }
    }

    private final Source source;
    private final @Nullable TemporarySpace parent;
    private final AtomicLong used;
    private final Limit total;
    private final Limit perFile;

    private TemporarySpace(Source source, @Nullable TemporarySpace parent, AtomicLong used, Limit total,
            Limit perFile) {
        this.source = source;
        this.parent = parent;
        this.used = used;
        this.total = total;
        this.perFile = perFile;
    }

    /**
     * Creates a space on the disk of a server. Writes fail with NO_SPACE when that disk is nearly full.
     *
     * @param memory the pool for the caches and buffers of the files
     * @param allowanceBytes the part of each {@linkplain #newReservation reservation} that is not taken from the pool
     */
    public static TemporarySpace of(Ports ports, MemoryPool memory, long allowanceBytes) {
        AtomicLong count = new AtomicLong();
        // Several spaces can share a file system, and concurrent calls need different names.
        Supplier<VfsFile> files = () -> ports.vfs()
                .createTemporary(Long.toHexString(ports.entropy().nextLong()) + "-" + count.incrementAndGet());
        return of(new Source(files, () -> ports.vfs().freeTemporaryBytes(), memory, allowanceBytes));
    }

    /**
     * Creates a space outside of a database, which may fill its disk and does not account for memory.
     *
     * @param files returns an empty file that disappears when it is closed or the process ends
     */
    public static TemporarySpace of(Supplier<VfsFile> files) {
        return of(new Source(files, () -> Long.MAX_VALUE, new MemoryPool("temporary files", MemoryPool.UNLIMITED), 0));
    }

    private static TemporarySpace of(Source source) {
        return new TemporarySpace(source, null, new AtomicLong(), Limit.NONE, Limit.NONE);
    }

    /** Returns a view of this space whose writes fail if all files of the space together would exceed {@code maxBytes}. */
    public TemporarySpace withLimit(long maxBytes, Supplier<RuntimeException> failure) {
        return new TemporarySpace(source, parent, used, new Limit(maxBytes, failure), perFile);
    }

    /** Returns a view of this space in which no file can exceed {@code maxBytes}. */
    public TemporarySpace withFileLimit(long maxBytes, Supplier<RuntimeException> failure) {
        return new TemporarySpace(source, parent, used, total, new Limit(maxBytes, failure));
    }

    /** Creates an empty space whose files also count toward this one. */
    public TemporarySpace child() {
        return new TemporarySpace(source, this, new AtomicLong(), Limit.NONE, perFile);
    }

    public long usedBytes() {
        return used.get();
    }

    public MemoryPool memory() {
        return source.memory;
    }

    /** Returns an empty reservation for the part of a file's data that stays in memory. */
    Reservation newReservation() {
        return new Reservation(source.memory, source.allowanceBytes);
    }

    /** Returns an empty file; close it. One thread at a time may write it, and only bytes that were written may be read. */
    public VfsFile create() {
        return new CountedFile(source.files.get());
    }

    /** Returns a file with the rest of a stream; close it. */
    public VfsFile copy(InputStream in) throws IOException {
        VfsFile file = create();
        try {
            byte[] buffer = new byte[COPY_BYTES];
            long size = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                VfsIo.writeFully(file, size, ByteBuffer.wrap(buffer, 0, count));
                size += count;
            }
            return file;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private void take(long bytes) {
        long sum = used.addAndGet(bytes);
        try {
            total.check(sum);
            if (parent != null) {
                parent.take(bytes);
            } else if (sum / CHECK_BYTES != (sum - bytes) / CHECK_BYTES
                    && source.freeBytes.getAsLong() < MIN_FREE_BYTES) {
                throw new NokvException(FailureCode.NO_SPACE, "cannot write temporary files: their disk has less than "
                        + (MIN_FREE_BYTES >> 20) + " MiB free");
            }
        } catch (RuntimeException e) {
            used.addAndGet(-bytes);
            throw e;
        }
    }

    private final class CountedFile extends ForwardingFile {
        private final AtomicLong takenBytes = new AtomicLong();

        CountedFile(VfsFile file) {
            super(file);
        }

        @Override
        public ByteBuffer map(long offset, int length) {
            return file.map(offset, length);
        }

        @Override
        public int write(long offset, ByteBuffer from) {
            long end = offset + from.remaining();
            if (end > takenBytes.get()) {
                perFile.check(end);
                take(end - takenBytes.get());
                takenBytes.set(end);
            }
            return super.write(offset, from);
        }

        @Override
        public void close() {
            long bytes = takenBytes.getAndSet(0);
            for (TemporarySpace space = TemporarySpace.this; space != null; space = space.parent) {
                space.used.addAndGet(-bytes);
            }
            super.close();
        }
    }
}
