package io.nokv.kv.postgres;

/**
 * The division of the version space among active servers, which lets them choose unique versions without a shared counter. Blocks of
 * {@link #BLOCK} versions belong to the slots in turn. Every slot has four blocks in each millisecond.
 */
final class VersionStripes {
    /** The limit of active servers on one database. */
    static final int SLOTS = 32;
    static final int BLOCK = 2_048;
    private static final long ROUND = (long) SLOTS * BLOCK;

    private VersionStripes() {}

    /** Returns the last of the first {@code places} consecutive versions of {@code slot} above {@code after}. Requires at most {@link #BLOCK} places. */
    static long next(int slot, long after, int places) {
        long block = (after / ROUND * ROUND) + ((long) slot * BLOCK);
        long first = Math.max(after + 1, block);
        return (first + places <= block + BLOCK ? first : block + ROUND) + places - 1;
    }
}
