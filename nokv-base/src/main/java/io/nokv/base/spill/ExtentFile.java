package io.nokv.base.spill;

import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One file that stores the extents of many temporary files, its members. When a member is closed, the last extents move into the gaps and the file
 * is truncated, so a small member cannot pin the disk space of a large one. The file is open only while it has extents. Thread-safe.
 */
final class ExtentFile {
    static final int EXTENT_BYTES = 256 << 10;

    private static final class Extent {
        /** The position in the file, in extents. */
        int slot;
        /** The end of the bytes that were written. */
        int length;
    }

    private final Supplier<VfsFile> create;
    private final AtomicInteger members = new AtomicInteger();
    /** Guards the fields below, the extents and the members. Only real file systems use this class, so it needs no scheduler. */
    private final ReentrantLock lock = new ReentrantLock();
    private final List<@Nullable Extent> slots = new ArrayList<>();
    private final BitSet gaps = new BitSet();
    private @Nullable VfsFile file;

    ExtentFile(Supplier<VfsFile> create) {
        this.create = create;
    }

    int memberCount() {
        return members.get();
    }

    VfsFile newMember(String name) {
        members.incrementAndGet();
        return new Member(name);
    }

    private VfsFile file() {
        if (file == null) {
            file = create.get();
        }
        return file;
    }

    private Extent newExtent() {
        Extent extent = new Extent();
        extent.slot = gaps.nextSetBit(0);
        if (extent.slot < 0) {
            extent.slot = slots.size();
            slots.add(extent);
        } else {
            gaps.clear(extent.slot);
            slots.set(extent.slot, extent);
        }
        return extent;
    }

    private static long offsetOf(int slot) {
        return (long) slot * EXTENT_BYTES;
    }

    /** Moves at most one extent, so that the other members wait only briefly. Returns whether gaps remain. */
    private boolean compactOneExtent() {
        lock.lock();
        try {
            while (!slots.isEmpty() && slots.getLast() == null) {
                slots.removeLast();
                gaps.clear(slots.size());
            }
            VfsFile open = file;
            if (open == null) {
                return false;
            }
            if (slots.isEmpty()) {
                file = null;
                open.close();
                return false;
            }
            open.truncate(Math.min(open.size(), offsetOf(slots.size())));
            int gap = gaps.nextSetBit(0);
            if (gap >= 0) {
                move(open, Objects.requireNonNull(slots.getLast()), gap);
            }
            return gap >= 0;
        } catch (NokvException _) {
            // An extent changes its slot only after it has been copied. The gaps are reused, and the next close tries again.
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void move(VfsFile open, Extent extent, int gap) {
        ByteBuffer content = ByteBuffer.allocate(extent.length);
        VfsIo.readFully(open, offsetOf(extent.slot), content);
        VfsIo.writeFully(open, offsetOf(gap), content.flip());
        free(extent);
        gaps.clear(gap);
        slots.set(gap, extent);
        extent.slot = gap;
    }

    private void free(Extent extent) {
        slots.set(extent.slot, null);
        gaps.set(extent.slot);
    }

    private final class Member implements VfsFile {
        private final String name;
        private final List<Extent> extents = new ArrayList<>(1);
        private long size;
        private boolean closed;

        Member(String name) {
            this.name = name;
        }

        @Override
        public String path() {
            return name;
        }

        @Override
        public int read(long offset, ByteBuffer into) {
            lock.lock();
            try {
                Invariant.check(!closed, "a closed temporary file is not read");
                if (offset >= size) {
                    return 0;
                }
                Extent extent = extents.get((int) (offset / EXTENT_BYTES));
                int start = (int) (offset % EXTENT_BYTES);
                int wanted = Math.min(into.remaining(), extent.length - start);
                int count = wanted <= 0
                        ? 0
                        : file().read(offsetOf(extent.slot) + start, into.slice(into.position(), wanted));
                into.position(into.position() + count);
                return count;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public int write(long offset, ByteBuffer from) {
            lock.lock();
            try {
                Invariant.check(!closed, "a closed temporary file is not written");
                VfsFile open = file();
                int index = Math.toIntExact(offset / EXTENT_BYTES);
                while (extents.size() <= index) {
                    extents.add(newExtent());
                }
                Extent extent = extents.get(index);
                int start = (int) (offset % EXTENT_BYTES);
                int count = open.write(offsetOf(extent.slot) + start,
                        from.slice(from.position(), Math.min(from.remaining(), EXTENT_BYTES - start)));
                from.position(from.position() + count);
                extent.length = Math.max(extent.length, start + count);
                size = Math.max(size, offset + count);
                return count;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void sync() {
            throw unsupported("synced");
        }

        @Override
        public void truncate(long newSize) {
            throw unsupported("truncated");
        }

        @Override
        public void allocate(long newSize) {
            throw unsupported("preallocated");
        }

        private UnsupportedOperationException unsupported(String what) {
            return new UnsupportedOperationException("the temporary file " + name + " cannot be " + what);
        }

        @Override
        public long size() {
            lock.lock();
            try {
                return size;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            lock.lock();
            try {
                if (closed) {
                    return;
                }
                closed = true;
                members.decrementAndGet();
                extents.forEach(ExtentFile.this::free);
                extents.clear();
            } finally {
                lock.unlock();
            }
            boolean hasGaps = true;
            while (hasGaps) {
                hasGaps = compactOneExtent();
            }
        }
    }
}
