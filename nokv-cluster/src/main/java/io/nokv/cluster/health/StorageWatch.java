package io.nokv.cluster.health;

import io.nokv.base.port.Scheduler;
import io.nokv.kv.cluster.KvNode;
import io.nokv.raft.store.RaftStore;

/**
 * Sees when the store of this node takes no writes, because its disk is full or it cannot commit, and has the leadership handed over: the other
 * nodes can go on. Thread-safe.
 */
public final class StorageWatch implements AutoCloseable {
    private static final long LOOK_NANOS = 500_000_000L;

    private final KvNode kv;
    private final RaftStore store;
    private final Scheduler scheduler;
    private final Runnable handOver;
    private volatile boolean closed;

    private StorageWatch(KvNode kv, RaftStore store, Scheduler scheduler, Runnable handOver) {
        this.kv = kv;
        this.store = store;
        this.scheduler = scheduler;
        this.handOver = handOver;
    }

    /** @param handOver does nothing on a node that does not lead; may wait */
    public static StorageWatch start(KvNode kv, RaftStore store, Scheduler scheduler, Runnable handOver) {
        StorageWatch watch = new StorageWatch(kv, store, scheduler, handOver);
        scheduler.execute("storage-watch", watch::run);
        return watch;
    }

    private void run() {
        while (!closed) {
            if (!store.hasSpace() || kv.commitProblem() != null) {
                handOver.run();
            }
            scheduler.pause(LOOK_NANOS);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
