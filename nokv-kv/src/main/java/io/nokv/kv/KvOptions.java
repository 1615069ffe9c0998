package io.nokv.kv;

/**
 * Knobs of the transaction layer. Immutable; start from {@link #defaults()}.
 *
 * @param retentionMillis how long history is kept for reads at older versions, at least 0
 * @param safePointIntervalMillis how often the safe point is moved
 * @param timestampWindowMillis how far ahead timestamps are fenced, at least 1; a restart after a crash may begin so far
 *        ahead of the clock
 * @param lockTtlMillis how long a commit waits for a lock or for a silent leader before it gives up and releases its own locks
 * @param latchStripes how finely writers of different keys are kept apart; a power of two
 * @param deadRunRows so many deleted rows in a row are remembered by the scan that passes them, so that the next need not; at least 1
 * @param bufferedWrites a client's transaction with more writes moves them to a temporary file and commits in stages; at least 1
 * @param longestTtlMillis the longest lifetime of an expiring row; expiry and garbage collection follow a jump of the clock only after this time
 * @param usesRuns whether sorted rows are packed, checked by range and ingested; false gives a reference for comparisons
 */
public record KvOptions(long retentionMillis, long safePointIntervalMillis, long timestampWindowMillis,
        long lockTtlMillis, int latchStripes, int deadRunRows, int bufferedWrites, long longestTtlMillis,
        boolean usesRuns) {
    private static final long LONGEST_TTL_MILLIS = 3_600_000;

    private static final int BUFFERED_WRITES = 50_000;

    public KvOptions(long retentionMillis, long safePointIntervalMillis, long timestampWindowMillis, long lockTtlMillis,
            int latchStripes, int deadRunRows) {
        this(retentionMillis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis, latchStripes, deadRunRows,
                BUFFERED_WRITES, LONGEST_TTL_MILLIS, true);
    }

    public static KvOptions defaults() {
        return new KvOptions(3_600_000, 60_000, 3_000, 3_000, 1024, 64);
    }

    /** Returns the longest time for which history or an expiring row is promised to stay. */
    public long longestPromiseMillis() {
        return Math.max(retentionMillis, longestTtlMillis);
    }

    /** Returns the most keys in a segment. It scales with {@link #bufferedWrites}, so that small tests have many segments. */
    public int segmentKeys() {
        return Math.clamp(bufferedWrites / 64, 2, 256);
    }

    /** Returns the number of keys from which a request is checked by range. It scales like {@link #segmentKeys}. */
    public int minRunKeys() {
        return usesRuns ? Math.clamp(bufferedWrites / 64, 2, 32) : Integer.MAX_VALUE;
    }

    /** Returns the number of rows that are worth SSTables of their own. */
    public int minIngestedRows() {
        return usesRuns ? Math.max(16, bufferedWrites / 2) : Integer.MAX_VALUE;
    }

    /** Returns how long a large transaction of a cluster keeps its keys locked without a heartbeat. */
    public long stagingLeaseMillis() {
        return 4 * lockTtlMillis;
    }

    public KvOptions withUsesRuns(boolean uses) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis,
                latchStripes, deadRunRows, bufferedWrites, longestTtlMillis, uses);
    }

    public KvOptions withBufferedWrites(int writes) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis,
                latchStripes, deadRunRows, writes, longestTtlMillis, usesRuns);
    }

    public KvOptions withRetentionMillis(long millis) {
        return new KvOptions(millis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis, latchStripes,
                deadRunRows, bufferedWrites, longestTtlMillis, usesRuns);
    }

    public KvOptions withSafePointIntervalMillis(long millis) {
        return new KvOptions(retentionMillis, millis, timestampWindowMillis, lockTtlMillis, latchStripes, deadRunRows,
                bufferedWrites, longestTtlMillis, usesRuns);
    }

    public KvOptions withTimestampWindowMillis(long millis) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, millis, lockTtlMillis, latchStripes,
                deadRunRows, bufferedWrites, longestTtlMillis, usesRuns);
    }

    public KvOptions withLockTtlMillis(long millis) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, timestampWindowMillis, millis, latchStripes,
                deadRunRows, bufferedWrites, longestTtlMillis, usesRuns);
    }

    public KvOptions withLatchStripes(int stripes) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis, stripes,
                deadRunRows, bufferedWrites, longestTtlMillis, usesRuns);
    }

    public KvOptions withDeadRunRows(int rows) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis,
                latchStripes,
                rows, bufferedWrites, longestTtlMillis, usesRuns);
    }

    public KvOptions withLongestTtlMillis(long millis) {
        return new KvOptions(retentionMillis, safePointIntervalMillis, timestampWindowMillis, lockTtlMillis,
                latchStripes, deadRunRows, bufferedWrites, millis, usesRuns);
    }
}
