package io.nokv.base.port;

/**
 * The bytes of bulk work that may run at once on a node, for each priority. The limit follows the scheduling delay, which is the time that a
 * heartbeat or a short call waits for a core. It does not follow the latency of the work, which may be waiting for a lock. Not thread-safe.
 */
final class AdmissionLimit {

    private static final long MIN_BYTES = 128 << 10;
    private static final long MAX_BYTES = 32 << 20;
    private static final long CALM_NANOS = 20_000_000L;
    /** A Raft heartbeat and its response wait for a core about four times, and must take well under a second. */
    private static final long CONGESTED_NANOS = 50_000_000L;
    /** An unused limit loses one part in this many at each sample, so that a later burst starts slowly. */
    private static final int DECAY = 64;

    /** Requests that wait for a lock neither end nor use a core. One more is admitted after this many calm samples in a row. */
    private static final int SAMPLES_PER_PROBE = 25;

    private long bytes = MIN_BYTES;
    private long congestions;
    private long completedBytes;
    private int calmSamples;
    private boolean isCongested;

    long bytes() {
        return bytes;
    }

    /** Returns whether the last sample has found the node's cores or its replication overloaded. */
    boolean isCongested() {
        return isCongested;
    }

    /** Returns a mark that a starting request passes to {@link #complete} at its end. */
    long mark() {
        return congestions;
    }

    /** Counts a request that has run without congestion. A calm sample alone proves little, since a request may wait first and compute later. */
    void complete(long requestBytes, long mark) {
        if (mark == congestions) {
            completedBytes += requestBytes;
        }
    }

    /** Returns whether further samples would change nothing in an idle node. */
    boolean isAtRest() {
        return bytes == MIN_BYTES && !isCongested;
    }

    /**
     * Halves the limit under congestion, and otherwise raises it by the completed bytes while requests wait.
     *
     * @param usedBytes the most bytes of one priority that have run at once since the last sample
     * @param wantedBytes the limit at which the first waiting request could start; 0 if none waits
     */
    void sample(long delayNanos, boolean isReplicationLagging, long usedBytes, long wantedBytes) {
        isCongested = delayNanos > CONGESTED_NANOS || isReplicationLagging;
        long used = Math.min(bytes, usedBytes);
        calmSamples = delayNanos <= CALM_NANOS && !isCongested && wantedBytes > 0 ? calmSamples + 1 : 0;
        if (isCongested) {
            congestions++;
            bytes = used / 2;
        } else if (wantedBytes == 0) {
            bytes = Math.max(used, bytes - bytes / DECAY);
        } else if (calmSamples > 0) {
            bytes = Math.max(bytes + completedBytes, calmSamples % SAMPLES_PER_PROBE == 0 ? wantedBytes : 0);
        }
        bytes = Math.clamp(bytes, MIN_BYTES, MAX_BYTES);
        completedBytes = 0;
    }
}
