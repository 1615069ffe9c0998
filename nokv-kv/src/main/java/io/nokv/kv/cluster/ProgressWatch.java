package io.nokv.kv.cluster;

import io.nokv.base.port.Clock;
import io.nokv.kv.leader.Leaderships;
import io.nokv.kv.store.StallTimer;
import io.nokv.lsm.Engine;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.StoreProgress;
import org.jspecify.annotations.Nullable;

/**
 * The check of whether a node can commit. It looks for no particular cause: each stage of a commit must make progress while it has work. It writes
 * nothing, so idle regions keep hibernating. One task calls {@link #check}; any thread may call {@link #problem}.
 */
final class ProgressWatch {
    static final long PERIOD_NANOS = 500_000_000L;

    private static final System.Logger LOG = System.getLogger(ProgressWatch.class.getName());
    /** A problem is reported for this many further checks, so that the node hands over its leaderships even if reopening a region hides the problem. */
    private static final int HOLD_CHECKS = 4;

    private final Engine engine;
    private final Leaderships leaderships;
    private final StallTimer syncing;
    private final StallTimer applying;
    private volatile @Nullable String problem;
    private int goodChecks;

    ProgressWatch(Engine engine, Leaderships leaderships, Clock clock) {
        this.engine = engine;
        this.leaderships = leaderships;
        this.syncing = new StallTimer(clock);
        this.applying = new StallTimer(clock);
    }

    @Nullable
    String problem() {
        return problem;
    }

    void check(RaftStore store) {
        String ofRegions = leaderships.checkProgress();
        String ofStore = checkStore(store.progress());
        String found = ofStore != null ? ofStore : ofRegions;
        if (found != null) {
            if (problem == null) {
                LOG.log(System.Logger.Level.WARNING, "node {0} cannot commit: {1}. It is not ready, and hands over its "
                        + "leaderships until it can commit again", String.valueOf(store.storeId()), found);
            }
            problem = found;
            goodChecks = 0;
        } else if (problem != null && ++goodChecks > HOLD_CHECKS) {
            problem = null;
            LOG.log(System.Logger.Level.INFO, "node {0} can commit again", String.valueOf(store.storeId()));
        }
    }

    private @Nullable String checkStore(StoreProgress now) {
        long syncingNanos = syncing.sample(now.isSyncing(), now.syncs());
        long applyingNanos = applying.sample(now.isApplying(), now.applyBatches());
        String failure = engine.hasFailed() ? engine.stats().failure() : null;
        if (failure != null) {
            return "its storage engine rejects writes: " + failure;
        }
        if (now.hasFailed()) {
            return "an error has stopped its replicas; restart the node";
        }
        if (syncingNanos >= StallTimer.LIMIT_NANOS) {
            return "its disk does not complete a sync of the Raft log";
        }
        return applyingNanos >= StallTimer.LIMIT_NANOS ? "it does not apply the committed Raft entries" : null;
    }
}
