package io.nokv.sql.exec.join;

/** A Bloom filter of hash codes with one bit for each. It passes about one in 16 of the codes that it lacks. */
final class HashBits {
    private static final int BITS_PER_CODE = 16;
    /** A filter of this size fits into the first cache of a core, so a small one may as well be more exact. */
    private static final int MIN_BITS = 1 << 16;
    private static final int MAX_BITS = 1 << 28;

    private final long[] words;
    private final int shift;

    HashBits(int codes) {
        int bits = Integer.highestOneBit(Math.clamp(2L * BITS_PER_CODE * codes, MIN_BITS, MAX_BITS));
        this.words = new long[bits / Long.SIZE];
        this.shift = Integer.numberOfLeadingZeros(bits - 1);
    }

    private int indexOf(int hash) {
        return (hash * 0x9E3779B9) >>> shift;
    }

    void add(int hash) {
        int index = indexOf(hash);
        words[index / Long.SIZE] |= 1L << index;
    }

    /** Returns 1 if the code may have been added, and otherwise 0. */
    int bit(int hash) {
        int index = indexOf(hash);
        return (int) (words[index >>> 6] >>> index) & 1;
    }
}
