package io.nokv.cluster.region;

import io.nokv.base.port.Scheduler;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.lang.System.Logger.Level;
import java.util.function.LongSupplier;

/** Logs which node leads, whenever that changes. Thread-safe. */
public final class LeaderWatch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LeaderWatch.class.getName());
    private static final long LOOK_NANOS = 250_000_000L;

    private final long self;
    private final LongSupplier leader;
    private final Scheduler scheduler;
    private long known = -1;
    private volatile boolean closed;

    private LeaderWatch(long self, LongSupplier leader, Scheduler scheduler) {
        this.self = self;
        this.leader = leader;
        this.scheduler = scheduler;
    }

    /** @param leader the id of the node that leads; 0 when this one knows of none */
    public static LeaderWatch start(long self, LongSupplier leader, Scheduler scheduler) {
        LeaderWatch watch = new LeaderWatch(self, leader, scheduler);
        scheduler.execute("leader-watch", () -> {
            while (!watch.closed) {
                watch.look();
                scheduler.pause(LOOK_NANOS);
            }
        });
        return watch;
    }

    /**
     * The node that leads a region as this one knows; 0 for none. A replica that does not vote holds no election, and so never gives its leader up by
     * itself: a silent leader does not count.
     *
     * @param status null when the region is not here
     */
    public static long leaderOf(RaftStore store, RegionStatus status) {
        if (status == null || status.isLeader()) {
            return status == null ? 0 : store.storeId();
        }
        long leader = status.leaderStoreId();
        return leader == 0 || store.silentNanos(leader) >= CoordinatorOptions.DEFAULT.silentNanos() ? 0 : leader;
    }

    private void look() {
        long now = leader.getAsLong();
        // That this node leads is said when it serves clients.
        if (now != known && now != self && !closed) {
            if (now != 0) {
                LOG.log(Level.INFO, "node {0} is the leader of the cluster", now);
            } else if (known > 0) {
                LOG.log(Level.WARNING, "node {0} is no longer the leader, and no new leader has been elected yet",
                        known);
            }
        }
        known = now;
    }

    @Override
    public void close() {
        closed = true;
    }
}
