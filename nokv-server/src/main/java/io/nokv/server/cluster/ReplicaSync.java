package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.regions.RegionMap;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.replica.ReplicaCut;
import io.nokv.lsm.Engine;
import io.nokv.raft.store.RaftStore;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Advances the complete version of a node (see {@link ReplicaCut}): for each backup, and periodically while there are several regions. Thread-safe. */
final class ReplicaSync implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ReplicaSync.class.getName());
    private static final long PERIOD_NANOS = 500_000_000L;
    private static final long BACKUP_NANOS = 5_000_000_000L;

    private final NodeRegions regions;
    private final RaftStore store;
    private final Engine engine;
    private final Nodes nodes;
    /** Set while holding the monitor, which also guards the stored version. */
    private volatile boolean closed;

    private ReplicaSync(NodeRegions regions, RaftStore store, Engine engine, Nodes nodes) {
        this.regions = regions;
        this.store = store;
        this.engine = engine;
        this.nodes = nodes;
    }

    static ReplicaSync start(NodeRegions regions, RaftStore store, Engine engine, Nodes nodes, Ports ports) {
        ReplicaSync sync = new ReplicaSync(regions, store, engine, nodes);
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
            throw NokvException.invalid("the files of this node are no backup: it has " + regions.all().size() + " of "
                    + regions.routes().size() + " regions; use nokv backup of release 0.3.0 or later");
        }
        return advance(BACKUP_NANOS).value();
    }

    private void tryAdvance(long timeoutNanos) {
        try {
            ReplicaLayout own = regions.layout();
            if (own.all().size() > 1 || !own.allServe()) {
                // Without a leader for every region, the attempt would only poll the nodes that are busy with an election or a merge.
                if (own.isWhole() && own.allServe()
                        && own.byLeader().values().stream()
                                .allMatch(region -> LeaderWatch.leaderOf(store, region) != 0)) {

                    advance(timeoutNanos);
                }
            } else {
                // One log needs no cut, and an old version must not outlast a later split.
                save(null);
            }
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "the complete version of this node does not advance", e);
        }
    }

    private Timestamp advance(long timeoutNanos) {
        Timestamp version = regions.kv().store().catchUp(timeoutNanos);
        save(version);
        return version;
    }

    private synchronized void save(@Nullable Timestamp version) {
        if (closed) {
            return;
        }
        Timestamp stored = ReplicaCut.complete(engine);
        boolean isOneRegion = version == null || (regions.all().size() < 2 && regions.layout().allServe());
        if (isOneRegion ? stored != null : stored == null || stored.isBefore(Objects.requireNonNull(version))) {
            ReplicaCut.setComplete(engine, isOneRegion ? null : version);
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
