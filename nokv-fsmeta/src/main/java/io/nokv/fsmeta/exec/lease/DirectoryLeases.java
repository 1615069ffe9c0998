package io.nokv.fsmeta.exec.lease;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.lease.Holder.Recall;
import io.nokv.fsmeta.exec.lease.LeaseTable.Caller;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directory leases of a namespace. A commit that changes a leased directory waits here until each other holder has released its lease, or its time has
 * run out. While no client is a holder, a commit only moves a counter. Thread-safe.
 */
public final class DirectoryLeases implements CommitGate {
    private static final System.Logger LOG = System.getLogger(DirectoryLeases.class.getName());
    /** The memory of a lease, with its entries in the tables. */
    private static final int LEASE_BYTES = 320;
    private static final Pass UNCONCERNED = _ -> {};

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final BooleanSupplier areUsersCurrent;
    /** Null if the store has no gate, or no data directory. */
    private final @Nullable LeaseMarker marker;
    /** The time until which the leases of a crashed process may be valid. */
    private final long graceEndNanos;
    /** The latest finished commit that may have changed a directory. It need not be durable yet. */
    private final AtomicLong newestVersion = new AtomicLong();
    private final LeaseTable table;
    private final Pass untracked;
    private volatile boolean isInGrace;
    private volatile boolean isGranting;

    /**
     * Installs itself as the gate of a store that supports one. Call it before the first change of a directory.
     *
     * @param areUsersCurrent tests whether the cached users include all commits
     */
    public DirectoryLeases(TxnRunner runner, Ports ports, Mounts mounts, BooleanSupplier areUsersCurrent) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.areUsersCurrent = areUsersCurrent;
        this.table = new LeaseTable(ports.clock(), ports.scheduler());
        this.untracked = version -> {
            finished(version);
            table.leaveUntracked();
        };
        this.graceEndNanos = ports.clock().monotonicNanos() + LeaseTable.TERM_NANOS;
        LeaseMarker found = ports.vfs() != null && runner.commitThrough(this) ? new LeaseMarker(ports) : null;
        this.marker = found;
        this.isInGrace = found != null && found.wasFound;
    }

    /** Starts to grant leases, within a limit on their memory. It does nothing unless this process alone stores the rows, in its own engine. */
    public void startGranting(long maxBytes) {
        table.limit((int) Math.min(Integer.MAX_VALUE, maxBytes / LEASE_BYTES));
        isGranting = marker != null;
    }

    // ---- commits ------------------------------------------------------------------------------------------------

    @Override
    public Pass enter(Consumer<Rows> writes, View before) {
        if (!isInGrace && table.enterUntracked()) {
            return untracked;
        }
        Footprint footprint = new Footprint(before);
        writes.accept(footprint);
        if (footprint.isEmpty()) {
            return UNCONCERNED;
        }
        awaitGrace();
        Caller caller = caller(CallContext.current().leaseHolder());
        List<Recall> recalls = table.enter(footprint, caller);
        try {
            recalls.forEach(this::await);
        } catch (RuntimeException | Error e) {
            table.leave(footprint, caller);
            throw e;
        }
        return version -> {
            finished(version);
            table.leave(footprint, caller);
        };
    }

    private void finished(long version) {
        newestVersion.accumulateAndGet(version, Math::max);
    }

    private void awaitGrace() {
        if (isInGrace) {
            await(new Recall(graceEndNanos, ports.scheduler().promise()));
            isInGrace = false;
        }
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

    // ---- calls --------------------------------------------------------------------------------------------------

    private static Caller caller(long holder) {
        return new Caller(holder, CallContext.current().actorId());
    }

    private LeaseMarker requireGranting() {
        Permissions.notForIdentities("a directory lease");
        if (!isGranting || marker == null) {
            throw new NamespaceException(Reason.UNSUPPORTED, "this server grants no directory leases; only a single"
                    + " server with its own engine does, unless grpc.directoryLeases is false");
        }
        return marker;
    }

    /** Returns a mount at a durable version that includes all commits which have left the gate. */
    private NamespaceReads latest(String mount) {
        long newest = newestVersion.get();
        View view = runner.latest();
        return mounts.reads(view.version() >= newest ? view : runner.viewAt(newest), mount);
    }

    /** Implements {@link io.nokv.fsmeta.api.Namespace#leaseDirectory}. */
    public DirectoryLease.Page lease(String mount, DirectoryLease.Request request) {
        requireGranting();
        requireWithin("the limit", request.limit(), DirectoryLease.MAX_ENTRIES);
        long directory = request.lease().directory();
        long pathStamp = table.moveStamp();
        NamespaceReads before = latest(mount);
        before.requireDirectory(directory);
        List<Long> path = request.dependsOnAncestors()
                ? Arrays.stream(before.ancestors().path(directory)).boxed().toList()
                : List.of();
        // The trash has no name in the root, and other rows decide who sees its entries.
        int retryMillis = Inodes.isTrash(path.isEmpty() ? directory : path.getLast())
                ? (int) DirectoryLease.TERM_MILLIS
                : table.grant(before.mount, caller(request.holder()), request.lease(), path, pathStamp);
        if (retryMillis == LeaseTable.GRANTED && !areUsersCurrent.getAsBoolean()) {
            retryMillis = LeaseTable.RETRY_SOON_MILLIS; // The caller's check of the rights would miss a finished change.
        }
        NamespaceReads reads = latest(mount);
        reads.requireDirectory(directory);
        return LeasedPages.read(reads, request, retryMillis);
    }

    /** Implements {@link io.nokv.fsmeta.api.Namespace#renewDirectoryLeases}. */
    public DirectoryLease.Status renew(String mount, DirectoryLease.Renewal renewal) {
        long arrivalNanos = ports.clock().monotonicNanos();
        LeaseMarker file = requireGranting();
        requireWithin("the wait in milliseconds", renewal.waitMillis(), DirectoryLease.TERM_MILLIS);
        requireWithin("the number of releases", renewal.released().size(), DirectoryLease.MAX_RELEASES);
        long number = mounts.number(runner.latest(), mount);
        Caller caller = caller(renewal.holder() != 0 ? renewal.holder() : (ports.entropy().nextLong() >>> 1) | 1);
        if (renewal.holder() == 0) {
            writeMarker(file);
            table.register(number, caller);
        }
        Promise<Void> recall = table.beginRenewal(caller, renewal);
        if (recall != null) {
            awaitAtMost(recall, TimeUnit.MILLISECONDS.toNanos(renewal.waitMillis()));
        }
        return table.endRenewal(caller, renewal.action() == DirectoryLease.Action.EXTEND, arrivalNanos);
    }

    /** Fails with UNSUPPORTED if the marker cannot be written. A temporary error would make a mount fail reads that need no lease. */
    private static void writeMarker(LeaseMarker file) {
        try {
            file.write();
        } catch (NokvException e) {
            String message = "this server grants no directory leases, because it cannot write to its data directory: "
                    + e.getMessage() + "; check the disk";
            LOG.log(System.Logger.Level.WARNING, message);
            throw new NamespaceException(Reason.UNSUPPORTED, message, e);
        }
    }

    private static void requireWithin(String what, long value, long max) {
        if (value < 0 || value > max) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid request for directory leases: " + what + " must be between 0 and " + max + ", not "
                            + value);
        }
    }

    /** Returns the memory of the holders and their leases. */
    public long bytes() {
        return (long) table.weight() * LEASE_BYTES;
    }

    /** Waits until no lease is valid, so that any program may change the database afterwards. */
    public void close() {
        isGranting = false;
        try {
            table.close().forEach(this::await);
            awaitGrace();
            if (marker != null) {
                marker.delete();
            }
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot end the directory leases; the next start waits for them", e);
        }
    }
}
