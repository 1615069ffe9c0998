package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.regions.RegionMap;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.store.RaftStore;
import java.util.List;

/** Advances the {@link CompleteVersion} of a node: for each copy of its files, and periodically while there are several regions. Thread-safe. */
final class ReplicaSync implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ReplicaSync.class.getName());
    private static final long PERIOD_NANOS = 500_000_000L;
    private static final long BACKUP_NANOS = 5_000_000_000L;

    private final NodeRegions regions;
    private final RaftStore store;
    private final Nodes nodes;
    /** Guarded by the monitor. */
    private final StoredCompleteVersion stored;
    /** Set while holding the monitor. */
    private volatile boolean closed;

    private ReplicaSync(NodeRegions regions, RaftStore store, StoredCompleteVersion stored, Nodes nodes) {
        this.regions = regions;
        this.store = store;
        this.nodes = nodes;
        this.stored = stored;
    }

    static ReplicaSync start(NodeRegions regions, RaftStore store, Engine engine, Nodes nodes, Ports ports) {
        ReplicaSync sync = new ReplicaSync(regions, store, new StoredCompleteVersion(engine, ports.clock()), nodes);
        ports.scheduler().execute("replica-sync", () -> {
            while (!sync.closed) {
                sync.tryAdvance(2 * PERIOD_NANOS);
                ports.scheduler().pause(PERIOD_NANOS);
            }
        });
        return sync;
    }

    /**
     * Waits until all replicas of this node have everything that was acknowledged before the call, and returns a version up to which they have.
     *
     * @throws NokvException OVERLOADED if a replica stays behind or a region has no leader
     */
    long catchUp() {
        if (regions.replicationFactor() != 0 && !RegionMap.isWhole(regions.all())) {
            throw NokvException.invalid(
                    "cannot back up the files of this node: it stores only " + regions.all().size() + " of "
                            + regions.routes().size()
                            + " regions; upgrade the nokv client to release 0.3.0 or later, "
                            + "whose backup command can read the regions of all nodes");
        }
        Timestamp version = regions.kv().store().catchUp(BACKUP_NANOS);
        save(new CompleteVersion(version, List.of(KeyRange.ALL)));
        return version.value();
    }

    private void tryAdvance(long timeoutNanos) {
        try {
            ReplicaLayout own = regions.layout();
            if (needsNoVersion(own)) {
                forget();
            } else if (own.byLeader().values().stream().anyMatch(region -> LeaderWatch.leaderOf(store, region) != 0)) {
                // Without any leader, the attempt would only poll nodes that are busy with elections.
                save(regions.kv().store().catchUpOwn(timeoutNanos));
            }
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG,
                    "cannot confirm that the replicas of this node are up to date; "
                            + "stale reads on this node may fall behind",
                    e);
        }
    }

    /** One log for all keys needs no cut. */
    private static boolean needsNoVersion(ReplicaLayout own) {
        return own.isWhole() && own.all().size() == 1 && own.allServe();
    }

    /** Deletes the version, which must not outlast a later split. */
    private synchronized void forget() {
        if (!closed) {
            stored.delete();
        }
    }

    private synchronized void save(CompleteVersion next) {
        ReplicaLayout own = regions.layout();
        if (needsNoVersion(own)) {
            forget();
        } else if (!closed) {
            stored.advance(next, own.ranges());
        }
    }

    /** Advances once more, so that a backup of the stopped node has the latest commits. */
    @Override
    public void close() {
        if (!closed && !nodes.isIsolated()) {
            tryAdvance(PERIOD_NANOS);
        }
        synchronized (this) {
            closed = true;
        }
    }
}
