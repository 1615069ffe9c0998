package io.nokv.fsmeta.exec.mount;

import io.nokv.base.memory.BoundedCache;

/**
 * The file numbers that a node has claimed from other nodes beyond the need of a transaction. A spare number counts only while it is at least the
 * directory's {@code nextInode}, so it is as safe as a number that was claimed just now. The claims grow only while no other node creates files in the
 * directory. Thread-safe.
 */
final class SpareNumbers {
    private static final int MAX_CLAIM = 64;
    private static final long MAX_BYTES = 256 << 10;
    private static final int ENTRY_BYTES = 64;

    private record Directory(long mount, long inode) {}

    /** The unused numbers of the last claim, which had {@code size} numbers. */
    private record Spare(long next, long end, int size) {}

    private final BoundedCache<Directory, Spare> spares = new BoundedCache<>(MAX_BYTES, (_, _) -> ENTRY_BYTES);

    /** Returns a spare number of at least {@code floor}, or 0 if there is none. */
    synchronized long take(long mount, long directory, long floor) {
        Directory key = new Directory(mount, directory);
        Spare spare = spares.get(key);
        if (spare == null || spare.next < floor || spare.next >= spare.end) {
            return 0;
        }
        spares.put(key, new Spare(spare.next + 1, spare.end, spare.size));
        return spare.next;
    }

    /** Returns how many numbers to claim after {@link #take} has found none. */
    synchronized int claimSize(long mount, long directory, long floor) {
        Spare spare = spares.get(new Directory(mount, directory));
        return spare == null || spare.end < floor ? 1 : Math.min(4 * spare.size, MAX_CLAIM);
    }

    /** Stores the numbers from {@code next} to before {@code end}, which a claim of {@code size} numbers has left. */
    synchronized void put(long mount, long directory, long next, long end, int size) {
        spares.put(new Directory(mount, directory), new Spare(next, end, size));
    }
}
