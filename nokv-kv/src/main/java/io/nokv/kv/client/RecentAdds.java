package io.nokv.kv.client;

import java.util.Arrays;

/**
 * The latest commits that have added to counters, by the hashes of their keys. It distinguishes the last key of each stripe from the earlier ones, because a
 * commit of thousands of keys shares some stripe with nearly every other commit. Not thread-safe.
 */
final class RecentAdds {
    private static final int STRIPES = 4_096;

    private final int[] lastHash = new int[STRIPES];
    private final long[] lastCommit = new long[STRIPES];
    /** The last commit that has added to a key with another hash than {@link #lastHash}. */
    private final long[] otherCommit = new long[STRIPES];

    private static int stripe(int hash) {
        return ((hash * 0x9E3779B1) >>> 12) & (STRIPES - 1);
    }

    /** Records an addition. The numbers of the commits must not decrease. */
    void record(byte[] key, long commit) {
        int hash = Arrays.hashCode(key);
        int stripe = stripe(hash);
        if (lastHash[stripe] != hash) {
            otherCommit[stripe] = lastCommit[stripe];
            lastHash[stripe] = hash;
        }
        lastCommit[stripe] = commit;
    }

    /** Returns false only if no later commit has added to the key. */
    boolean mayHaveAddedSince(byte[] key, long commit) {
        int hash = Arrays.hashCode(key);
        int stripe = stripe(hash);
        return (lastHash[stripe] == hash ? lastCommit[stripe] : otherCommit[stripe]) > commit;
    }
}
