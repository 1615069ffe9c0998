package io.nokv.server.cluster;

import io.nokv.base.port.Scheduler;
import io.nokv.lsm.Engine;
import io.nokv.raft.store.RaftStore;

/**
 * Sees when the store of this node takes no writes, because its disk is full or has failed, and has the leadership handed over: the other
 * nodes can go on. Thread-safe.
 */
final class StorageWatch implements AutoCloseable {
    private static final long LOOK_NANOS = 500_000_000L;

    private final Engine engine;
    private final RaftStore store;
    private final Scheduler scheduler;
    private final Runnable handOver;
    private volatile boolean closed;

    private StorageWatch(Engine engine, RaftStore store, Scheduler scheduler, Runnable handOver) {
        this.engine = engine;
        this.store = store;
        this.scheduler = scheduler;
        this.handOver = handOver;
    }

    /** @param handOver does nothing on a node that does not lead; may wait */
    static StorageWatch start(Engine engine, RaftStore store, Scheduler scheduler, Runnable handOver) {
        StorageWatch watch = new StorageWatch(engine, store, scheduler, handOver);
        scheduler.execute("storage-watch", watch::run);
        return watch;
    }

    private void run() {
        while (!closed) {
            if (!store.hasSpace() || engine.hasFailed()) {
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
