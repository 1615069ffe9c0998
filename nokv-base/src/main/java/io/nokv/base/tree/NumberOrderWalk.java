package io.nokv.base.tree;

import java.util.Arrays;

/**
 * The directories of a subtree that remain to be read, in the order of their numbers. A reader that scans entries by their parents' numbers adds the
 * subdirectories that it meets, and so learns which of the following directories belong to the subtree. One pass suffices if each directory has a
 * greater number than its parent. The others wait for the next pass. Numbers are positive. Not thread-safe.
 */
public final class NumberOrderWalk {
    private final String mount;
    private final Checkpoint checkpoint;
    private MinHeap ahead = new MinHeap();
    private MinHeap behind = new MinHeap();
    /** The last directory that the reader has reached in this pass. */
    private long position;
    private boolean isWanted;

    public NumberOrderWalk(String mount) {
        this(mount, new Checkpoint());
    }

    private NumberOrderWalk(String mount, Checkpoint checkpoint) {
        this.mount = mount;
        this.checkpoint = checkpoint;
    }

    /** Returns an empty walk for other directories of the same subtree. */
    public NumberOrderWalk fork() {
        return new NumberOrderWalk(mount, checkpoint);
    }

    /**
     * Adds a directory to read.
     *
     * @throws io.nokv.base.error.NokvException CORRUPTION if the directories form a cycle
     */
    public void add(long directory) {
        if (checkpoint.repeats(directory)) {
            throw Cycles.error(mount, directory);
        }
        (directory > position ? ahead : behind).add(directory);
    }

    /** Returns the number of directories that remain. */
    public int size() {
        return ahead.size + behind.size;
    }

    /** Returns the directory at which the next scan starts, or 0 if none remains. It starts another pass if necessary. */
    public long next() {
        if (ahead.size == 0) {
            MinHeap empty = ahead;
            ahead = behind;
            behind = empty;
            position = 0;
        }
        return ahead.size == 0 ? 0 : ahead.values[0];
    }

    /** Removes the remaining directories of this pass, and returns them in ascending order. It does not change the reader's position. */
    public long[] takeAhead() {
        long[] sorted = Arrays.copyOf(ahead.values, ahead.size);
        ahead.size = 0;
        Arrays.sort(sorted);
        return sorted;
    }

    /** Returns whether this pass still needs a directory before {@code end}, other than the one that the reader has reached. */
    public boolean hasBefore(long end) {
        return ahead.size > 0 && ahead.values[0] < end;
    }

    /** Records that the reader has reached a directory and has read all earlier ones. Returns whether it belongs to the subtree. */
    public boolean reach(long directory) {
        if (directory != position) {
            position = directory;
            isWanted = false;
            while (ahead.size > 0 && ahead.values[0] <= directory) {
                isWanted = ahead.remove() == directory;
            }
        }
        return isWanted;
    }

    /** A recently added directory. A tree has each directory once, whereas a cycle repeats it (Brent's algorithm). */
    private static final class Checkpoint {
        private long directory;
        private long added;

        boolean repeats(long next) {
            boolean repeats = next == directory;
            if (Long.bitCount(++added) == 1) {
                directory = next;
            }
            return repeats;
        }
    }

    /** A binary heap of unboxed numbers. */
    private static final class MinHeap {
        private long[] values = new long[16];
        private int size;

        void add(long value) {
            if (size == values.length) {
                values = Arrays.copyOf(values, 2 * size);
            }
            int at = size++;
            while (at > 0 && values[(at - 1) / 2] > value) {
                values[at] = values[(at - 1) / 2];
                at = (at - 1) / 2;
            }
            values[at] = value;
        }

        long remove() {
            long smallest = values[0];
            long last = values[--size];
            int at = 0;
            for (int child = 1; child < size; child = 2 * at + 1) {
                child += child + 1 < size && values[child + 1] < values[child] ? 1 : 0;
                if (values[child] >= last) {
                    break;
                }
                values[at] = values[child];
                at = child;
            }
            values[at] = last;
            return smallest;
        }
    }
}
