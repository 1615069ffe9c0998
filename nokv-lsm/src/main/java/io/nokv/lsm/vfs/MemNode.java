package io.nokv.lsm.vfs;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Entropy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a name of {@link MemVfs} leads to. */
sealed interface MemNode {
    /** Names of one directory: as programs see them, and as they would be after power loss. Guarded by the MemVfs. */
    final class Directory implements MemNode {
        final TreeMap<String, MemNode> current = new TreeMap<>();
        final TreeMap<String, MemNode> durable = new TreeMap<>();
    }

    /**
     * Bytes of one file, in chunks: what programs see, which is the page cache. Next to them what the medium has of the
     * sectors that differ, from which {@link #losePower} decides sector by sector. A sector that differs is dirty, and goes
     * to the medium with the next sync, unless writing it back failed: then it is clean, and stays different until its page
     * is written again. Guarded by itself.
     */
    final class Content implements MemNode {
        static final int SECTOR_BYTES = 512;
        /** What becomes dirty together. */
        private static final int PAGE_BYTES = 4096;
        private static final int PAGE_SECTORS = PAGE_BYTES / SECTOR_BYTES;
        private static final int CHUNK_BYTES = 64 << 10;
        /** Shared by all empty sectors in {@link #medium}. A truncated file that is never synced can have thousands. */
        private static final byte[] EMPTY_SECTOR = new byte[SECTOR_BYTES];

        private final List<byte[]> chunks = new ArrayList<>();
        private long size;
        /** Length of the file on the medium, and up to where the next sync makes it at least. */
        private long mediumSize;
        private long dirtySize;
        /** Sector number to its bytes on the medium. */
        private final TreeMap<Long, byte[]> medium = new TreeMap<>();
        /** Those of {@link #medium} that no sync writes. */
        private final TreeSet<Long> clean = new TreeSet<>();
        /** How often writing back failed, the last failure, and whether anybody was told of it. */
        private int failures;
        private NokvException failure;
        private boolean told = true;

        synchronized long size() {
            return size;
        }

        synchronized int read(long offset, ByteBuffer into) {
            int count = (int) Math.max(0, Math.min(into.remaining(), size - offset));
            copy(offset, count, into);
            return count;
        }

        private void copy(long offset, int count, ByteBuffer into) {
            long at = offset;
            int left = count;
            while (left > 0) {
                byte[] chunk = chunks.get((int) (at / CHUNK_BYTES));
                int within = (int) (at % CHUNK_BYTES);
                int n = Math.min(left, CHUNK_BYTES - within);
                into.put(chunk, within, n);
                at += n;
                left -= n;
            }
        }

        synchronized int write(long offset, ByteBuffer from) {
            int count = from.remaining();
            remember(offset, offset + count);
            grow(offset + count);
            long pageEnd = (offset + count + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
            dirtySize = Math.max(dirtySize, Math.min(size, pageEnd));
            long at = offset;
            while (from.hasRemaining()) {
                byte[] chunk = chunks.get((int) (at / CHUNK_BYTES));
                int within = (int) (at % CHUNK_BYTES);
                int n = Math.min(from.remaining(), CHUNK_BYTES - within);
                from.get(chunk, within, n);
                at += n;
            }
            return count;
        }

        /** Keeps what the medium has of the sectors that {@code [from, to)} touches, and makes their pages dirty. */
        private void remember(long from, long to) {
            for (long sector = from / SECTOR_BYTES; sector * SECTOR_BYTES < to; sector++) {
                medium.computeIfAbsent(sector, this::sector);
            }
            if (!clean.isEmpty() && from < to) {
                clean.subSet(from / PAGE_BYTES * PAGE_SECTORS, ((to - 1) / PAGE_BYTES + 1) * PAGE_SECTORS).clear();
            }
        }

        private byte[] sector(long sector) {
            long start = sector * SECTOR_BYTES;
            if (start >= size) {
                return EMPTY_SECTOR;
            }
            byte[] chunk = chunks.get((int) (start / CHUNK_BYTES));
            int within = (int) (start % CHUNK_BYTES);
            int count = (int) Math.min(SECTOR_BYTES, size - start);
            if (Arrays.equals(chunk, within, within + count, EMPTY_SECTOR, 0, count)) {
                return EMPTY_SECTOR;
            }
            byte[] bytes = new byte[SECTOR_BYTES];
            System.arraycopy(chunk, within, bytes, 0, count);
            return bytes;
        }

        private void grow(long newSize) {
            while ((long) chunks.size() * CHUNK_BYTES < newSize) {
                chunks.add(new byte[CHUNK_BYTES]);
            }
            size = Math.max(size, newSize);
        }

        synchronized void allocate(long newSize) {
            if (newSize > size) {
                grow(newSize);
                dirtySize = newSize;
            }
        }

        synchronized void truncate(long newSize) {
            if (newSize >= size) {
                allocate(newSize);
                return;
            }
            remember(newSize, size);
            int keep = Math.toIntExact((newSize + CHUNK_BYTES - 1) / CHUNK_BYTES);
            while (chunks.size() > keep) {
                chunks.removeLast();
            }
            int within = (int) (newSize % CHUNK_BYTES);
            if (within > 0) {
                Arrays.fill(chunks.getLast(), within, CHUNK_BYTES, (byte) 0);
            }
            size = newSize;
            dirtySize = Math.min(dirtySize, newSize);
        }

        /** Of how many failures a file that is opened now needs not be told. */
        synchronized int failuresTold() {
            return told ? failures : failures - 1;
        }

        /**
         * Writes what is dirty, then throws what went wrong unless the caller was told before.
         *
         * @param toldBefore of how many failures
         */
        synchronized void sync(int toldBefore) {
            if (clean.isEmpty()) {
                medium.clear();
            } else {
                medium.keySet().retainAll(clean);
            }
            mediumSize = size < mediumSize ? size : Math.max(mediumSize, dirtySize);
            dirtySize = 0;
            if (toldBefore != failures) {
                told = true;
                throw new NokvException(failure.code(), failure.getMessage(), failure);
            }
        }

        synchronized boolean isDirty() {
            return medium.size() > clean.size();
        }

        /** How often writing back has failed. */
        synchronized int failures() {
            return failures;
        }

        /** What is dirty becomes clean, and does not reach the medium, or not all of it. */
        synchronized void failWriteback(NokvException cause, boolean isTold) {
            clean.addAll(medium.keySet());
            dirtySize = 0;
            failures++;
            failure = cause;
            told = isTold;
        }

        /** Clean pages are read from the medium again. */
        synchronized void dropClean(Entropy entropy) {
            settle(entropy, clean);
            medium.keySet().removeAll(clean);
            clean.clear();
            told = true;
        }

        /** Decides, sector by sector, what of the un-synced writes reached the medium; afterwards all is synced. */
        synchronized void losePower(Entropy entropy) {
            if (medium.isEmpty() && size == mediumSize) {
                return;
            }
            long survivingSize = entropy.nextInt(2) == 0 ? size : mediumSize;
            grow(Math.max(size, mediumSize));
            settle(entropy, medium.keySet());
            truncate(survivingSize);
            medium.clear();
            clean.clear();
            mediumSize = size;
            dirtySize = 0;
            told = true;
        }

        /** Gives each of {@code sectors} the bytes that the medium has of it: the new ones, the old ones, or some of both. */
        private void settle(Entropy entropy, Set<Long> sectors) {
            int mood = entropy.nextInt(4);
            for (long sector : sectors) {
                int fate = mood < 2 ? mood : entropy.nextInt(3);
                long start = sector * SECTOR_BYTES;
                if (fate != 0 && start < size) {
                    int keptNew = fate == 1 ? 0 : entropy.nextInt(SECTOR_BYTES);
                    byte[] chunk = chunks.get((int) (start / CHUNK_BYTES));
                    System.arraycopy(medium.get(sector), keptNew, chunk, (int) (start % CHUNK_BYTES) + keptNew,
                            SECTOR_BYTES - keptNew);
                }
            }
        }

        /** Flips the bits of {@code mask} in the byte at {@code offset}, as a failing medium does. */
        synchronized void damage(long offset, int mask) {
            if (offset < size) {
                chunks.get((int) (offset / CHUNK_BYTES))[(int) (offset % CHUNK_BYTES)] ^= (byte) mask;
            }
        }
    }
}
