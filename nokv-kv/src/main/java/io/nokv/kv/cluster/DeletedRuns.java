package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Clock;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.raft.region.KeyRange;
import java.util.Map;
import java.util.TreeMap;

/**
 * The places where a scan of a follower's rows has recently passed many deleted rows, as at the head of a work queue. Only a leader can skip such
 * rows, so a call to it is cheaper. Thread-safe.
 */
final class DeletedRuns {
    /** Walking through this many rows takes about as long as a call within a data center. */
    private static final int MIN_ROWS = 1_024;
    private static final int MAX_RUNS = 256;
    /** After this time, garbage collection may have removed the rows. */
    private static final long LIFETIME_NANOS = 10_000_000_000L;

    private final Clock clock;
    private final DeadRows observer = DeadRows.reporting(MIN_ROWS, this::add);
    /** The time of each report, by the first deleted key. Guarded by this. */
    private final TreeMap<byte[], Long> runs = new TreeMap<>(Bytes.ORDER);

    DeletedRuns(Clock clock) {
        this.clock = clock;
    }

    /** Returns the object through which the scans of replicas report. */
    DeadRows observer() {
        return observer;
    }

    private synchronized void add(byte[] firstKey) {
        if (runs.size() == MAX_RUNS) {
            runs.clear();
        }
        runs.put(firstKey, clock.monotonicNanos());
    }

    /** Returns whether a known run starts in {@code range}. */
    synchronized boolean startsIn(KeyRange range) {
        while (true) {
            Map.Entry<byte[], Long> run = runs.ceilingEntry(range.from());
            if (run == null || !range.contains(run.getKey())) {
                return false;
            }
            if (clock.monotonicNanos() - run.getValue() < LIFETIME_NANOS) {
                return true;
            }
            runs.remove(run.getKey());
        }
    }
}
