package io.nokv.raft.store.replica;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.ExecutionLog;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The failure state of a store. It stops regions after errors and raises the alarm. Thread-safe. */
public final class StoreHealth {
    private final ExecutionLog executionLog;
    private final Counters counters;
    private final Scheduler scheduler;
    private final Consumer<Throwable> alarm;
    private final Supplier<Collection<HostedRegion>> regions;
    private final boolean readOnly;
    private volatile boolean failed;
    private volatile boolean closed;

    /** @param alarm receives every error that stops a region or the store, and every exception that a listener throws */
    public StoreHealth(RaftStoreSetup setup, ExecutionLog executionLog, Counters counters, Consumer<Throwable> alarm,
            Supplier<Collection<HostedRegion>> regions) {
        this.executionLog = executionLog;
        this.counters = counters;
        this.scheduler = setup.ports().scheduler();
        this.alarm = alarm;
        this.regions = regions;
        this.readOnly = setup.engine().isEndedByFullDevice();
    }

    /** Stops one region after a bug or corruption. The others continue. */
    public void stopped(HostedRegion region, Throwable why) {
        executionLog.degraded(region.id, why.toString());
        region.loop.post(() -> region.stop(why.toString()));
        alarm.accept(why);
    }

    /** Stops all regions, because the log or the engine has failed or the error belongs to no single region. */
    public void failed(Throwable why) {
        if (!failed && !closed) {
            failed = true;
            executionLog.degraded(0, why.toString());
            regions.get().forEach(region -> region.loop.post(() -> region.stop("the store failed: " + why)));
            alarm.accept(why);
        }
    }

    public boolean hasFailed() {
        return failed;
    }

    public void markClosed() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns whether the engine was opened on a full device. No replica runs until the store is reopened. */
    public boolean isReadOnly() {
        return readOnly;
    }

    /** Creates a promise for an outside caller. An exception from its listeners does not affect the thread that completes it. */
    public <T> Promise<T> promise() {
        return scheduler.promise(broken -> {
            counters.listenersFailed.increment();
            alarm.accept(broken);
        });
    }
}
