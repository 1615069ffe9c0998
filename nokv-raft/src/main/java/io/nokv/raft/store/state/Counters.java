package io.nokv.raft.store.state;

import io.nokv.raft.store.RaftStoreStats;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What a store counts; {@link RaftStoreStats} says what each means. Thread-safe. */
public final class Counters {
    public final LongAdder proposals = new LongAdder();
    public final LongAdder applied = new LongAdder();
    public final LongAdder applyBatches = new LongAdder();
    public final LongAdder syncs = new LongAdder();
    public final LongAdder turns = new LongAdder();
    public final LongAdder readies = new LongAdder();
    public final LongAdder reads = new LongAdder();
    public final LongAdder messagesIn = new LongAdder();
    final LongAdder messagesOut = new LongAdder();
    final LongAdder framesOut = new LongAdder();
    public final LongAdder droppedIn = new LongAdder();
    public final LongAdder droppedUnknown = new LongAdder();
    public final LongAdder overloaded = new LongAdder();
    public final LongAdder timedOut = new LongAdder();
    public final AtomicLong applyBacklogBytes = new AtomicLong();
    public final LongAdder applyPauses = new LongAdder();
    public final LongAdder logFull = new LongAdder();
    public final LongAdder snapshotsMade = new LongAdder();
    public final LongAdder snapshotsInstalled = new LongAdder();
    public final LongAdder snapshotsRefused = new LongAdder();
    public final LongAdder snapshotsFailed = new LongAdder();
    public final LongAdder splits = new LongAdder();
    public final LongAdder merges = new LongAdder();
    public final LongAdder rollbacks = new LongAdder();
    public final LongAdder autoSplits = new LongAdder();
    public final LongAdder autoMerges = new LongAdder();
    public final LongAdder removed = new LongAdder();
    public final LongAdder hibernations = new LongAdder();
    public final LongAdder wakes = new LongAdder();
    public final LongAdder listenersFailed = new LongAdder();

    /** See {@link io.nokv.raft.store.RaftStore#revision}. */
    public final AtomicLong revision = new AtomicLong();

    public RaftStoreStats stats(int regions, int leading, int awake) {
        return new RaftStoreStats(regions, leading, awake, proposals.sum(), applied.sum(), applyBatches.sum(),
                syncs.sum(), turns.sum(),
                readies.sum(), reads.sum(), messagesIn.sum(), messagesOut.sum(), framesOut.sum(), droppedIn.sum(),
                droppedUnknown.sum(), overloaded.sum(), timedOut.sum(), applyBacklogBytes.get(), applyPauses.sum(),
                logFull.sum(), snapshotsMade.sum(), snapshotsInstalled.sum(), snapshotsRefused.sum(),
                snapshotsFailed.sum(), splits.sum(), merges.sum(), rollbacks.sum(), autoSplits.sum(), autoMerges.sum(),
                removed.sum(), hibernations.sum(),
                wakes.sum(), listenersFailed.sum());
    }
}
