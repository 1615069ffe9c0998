package io.nokv.fsmeta.exec.lease;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.exec.lease.Holder.Recall;
import java.util.concurrent.TimeUnit;

/** The {@link LeaseService} of the process that issues the commit timestamps. It adds the waits to a {@link LeaseTable}. Thread-safe. */
final class Lessor implements LeaseService {
    /** The durable record that leases are in use, which makes the successor of this process wait for them. */
    interface Marker {
        /** Makes the record durable, and then runs {@code register}. It may skip both, in which case the new holder ends at once. */
        void whileSet(Runnable register);
    }

    private final Ports ports;
    private final LeaseTable table;
    private final Marker marker;

    Lessor(Ports ports, LeaseTable table, Marker marker) {
        this.ports = ports;
        this.table = table;
        this.marker = marker;
    }

    @Override
    public int grant(Grant request) {
        return table.grant(request);
    }

    @Override
    public DirectoryLease.Status renew(long mount, long owner, DirectoryLease.Renewal renewal) {
        long arrivalNanos = ports.clock().monotonicNanos();
        boolean isNew = renewal.holder() == 0;
        Caller caller = new Caller(isNew ? (ports.entropy().nextLong() >>> 1) | 1 : renewal.holder(), owner);
        if (isNew && table.isOpen()) {
            marker.whileSet(() -> table.register(mount, caller));
        }
        Promise<Void> recall = table.beginRenewal(caller, renewal);
        if (recall != null) {
            awaitAtMost(recall, TimeUnit.MILLISECONDS.toNanos(renewal.waitMillis()));
        }
        return table.endRenewal(caller, renewal.action() == DirectoryLease.Action.EXTEND, arrivalNanos);
    }

    @Override
    public void recall(Footprint commit, long retryNanos) {
        table.reserve(commit, retryNanos).forEach(this::await);
    }

    /** Ends all holders, and waits until no lease is valid. */
    void close() {
        table.close().forEach(this::await);
    }

    private void await(Recall recall) {
        awaitAtMost(recall.ended(), recall.deadlineNanos() - ports.clock().monotonicNanos());
    }

    private void awaitAtMost(Promise<Void> event, long nanos) {
        if (nanos > 0 && !event.isDone()) {
            Scheduler.Timer timer = ports.scheduler().wakeAfter(nanos, "directory-lease", event);
            try {
                event.await();
            } finally {
                timer.cancel();
            }
        }
    }
}
