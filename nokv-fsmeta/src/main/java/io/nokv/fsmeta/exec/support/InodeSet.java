package io.nokv.fsmeta.exec.support;

import java.util.Arrays;

/** A set of inode numbers that has 8 to 32 bytes for each. They are never 0. Not thread-safe. */
public final class InodeSet {
    private static final int FIRST_PLACES = 64;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    /** A power of two places, at most half of them taken; 0 is free. */
    private long[] places = new long[FIRST_PLACES];
    private int size;

    /** The place of {@code inode}, or the free one where it belongs. */
    private static int place(long[] places, long inode) {
        int at = (int) (inode * SPREAD >>> Long.numberOfLeadingZeros(places.length) + 1);
        while (places[at] != 0 && places[at] != inode) {
            at = at + 1 & places.length - 1;
        }
        return at;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public int size() {
        return size;
    }

    public boolean contains(long inode) {
        return places[place(places, inode)] != 0;
    }

    public long[] toSortedArray() {
        return Arrays.stream(places).filter(inode -> inode != 0).sorted().toArray();
    }

    /** Whether it was not there. */
    public boolean add(long inode) {
        int at = place(places, inode);
        if (places[at] != 0) {
            return false;
        }
        places[at] = inode;
        size++;
        if (size > places.length / 2) {
            long[] more = new long[Math.multiplyExact(places.length, 2)];
            for (long known : places) {
                if (known != 0) {
                    more[place(more, known)] = known;
                }
            }
            places = more;
        }
        return true;
    }
}
