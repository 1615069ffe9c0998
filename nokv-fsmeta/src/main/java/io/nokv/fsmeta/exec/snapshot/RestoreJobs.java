package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatFeature;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.exec.change.XattrPrimitive;
import io.nokv.fsmeta.exec.mount.JobLeases;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.UsageReservation;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The restores that need several transactions. Each is recorded before its first change. The leader of the mount rolls a recorded restore forward when
 * no node holds its {@linkplain JobLeases lease}. The record is an extended attribute of {@link Inodes#RECLAIMED}, which no client can change. A takeover
 * rewrites the record, and every transaction of a job checks its version, so an earlier owner that is still running commits nothing more.
 *
 * <p>While a mount has a job, its trash does not expire and the job's version is retained. Thread-safe.
 */
public final class RestoreJobs {
    private static final String PREFIX = "trusted.nokv.restore.";
    /** How long opening the namespace waits for interrupted restores before it serves requests. */
    private static final long STARTUP_WAIT_NANOS = 5_000_000_000L;
    private static final long POLL_NANOS = 100_000_000L;

    /** A restore and the name of its record. It belongs to one thread. */
    static final class Job {
        private final Mounts.Registered mount;
        private final XattrName name;
        private final RestoreRequest request;
        /** The version at which this executor wrote the record; 0 before that. */
        private long recordedAt;
        private boolean takenOver;
        private boolean resumed;
        /** Keeps the version until the record does. Null for a job that was read from its record. */
        private History.@Nullable Retention hold;

        private Job(Mounts.Registered mount, XattrName name, RestoreRequest request) {
            this.mount = mount;
            this.name = name;
            this.request = request;
        }

        UsageReservation reservation() {
            return new UsageReservation(mount.mount(), name);
        }

        private byte[] key() {
            return Keys.xattr(mount.mount(), Inodes.RECLAIMED, name);
        }

        private void releaseHold() {
            if (hold != null) {
                hold.close();
            }
        }
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final JobLeases leases;
    private final ChangeSets changeSets;
    private final Reclaimer reclaimer;
    private final Transactions transactions;
    private final MountWorker worker;

    public RestoreJobs(TxnRunner runner, Ports ports, Mounts mounts, LedMounts led, JobLeases leases,
            ChangeSets changeSets, Reclaimer reclaimer, Transactions transactions) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.leases = leases;
        this.changeSets = changeSets;
        this.reclaimer = reclaimer;
        this.transactions = transactions;
        this.worker = led.worker("restore", this::resumeAll, Topic.TRASH);
    }

    private List<Job> recorded(View view, Mounts.Registered mount) {
        if (mounts.cachedState(view, mount.mount(), mount.name()).record().state() != Mount.State.ACTIVE) {
            return List.of();
        }
        return stored(view, mount);
    }

    /** Returns the versions that the jobs in a mount's rows restore. It needs no open namespace. */
    public static LongStream recordedVersions(View view, Mounts.Registered mount) {
        return stored(view, mount).stream().mapToLong(job -> job.request.version());
    }

    private static List<Job> stored(View view, Mounts.Registered mount) {
        return new NamespaceReads(view, mount.mount(), mount.name()).storedXattrs(Inodes.RECLAIMED).stream()
                .filter(row -> row.name().toString().startsWith(PREFIX))
                .map(row -> new Job(mount, row.name(), RestoreRequest.decode(mount.name(), row.value()))).toList();
    }

    /** Returns the versions that the recorded jobs of the mount restore. */
    public LongStream versions(View view, Mounts.Registered mount) {
        return recorded(view, mount).stream().mapToLong(job -> job.request.version());
    }

    /** Waits a few seconds for the recorded jobs, so that clients rarely see a partial restore. */
    public void awaitAtStartup() {
        View view = runner.latest();
        List<Mounts.Registered> interrupted = mounts.own(view).stream()
                .filter(mount -> !recorded(view, mount).isEmpty())
                .toList();
        if (!interrupted.isEmpty()) {
            interrupted.forEach(worker::wake);
            worker.await(STARTUP_WAIT_NANOS);
        }
    }

    /** Waits for the interrupted jobs of a mount, which would otherwise undo a later restore. OVERLOADED if they cannot finish now. */
    void awaitInterrupted(String name) {
        View view = runner.latest();
        Mounts.Registered mount = new Mounts.Registered(name, mounts.number(view, name));
        long since = view.version();
        for (int polls = 0; mayHaveInterrupted(view, mount, since); polls++) {
            if (polls == Math.max(1, leases.takeoverNanos() / POLL_NANOS)) {
                throw new NamespaceException(Reason.OVERLOADED,
                        "an interrupted restore in mount " + name + " has not finished yet; try again later");
            }
            if (polls > 0) {
                ports.scheduler().pause(POLL_NANOS);
            }
            requireOpen();
            worker.wake(mount);
            worker.await();
            view = runner.latest();
        }
    }

    /** A job on another node counts as interrupted until that node has renewed its lease after version {@code since}. */
    private boolean mayHaveInterrupted(View view, Mounts.Registered mount, long since) {
        for (Job job : recorded(view, mount)) {
            JobLeases.Held lease = lease(view, job);
            if (lease == null || lease.resumed() || (lease.renewedAt() != 0 && lease.renewedAt() <= since)) {
                return true;
            }
        }
        return false;
    }

    private JobLeases.@Nullable Held lease(View view, Job job) {
        return leases.find(view, job.mount.mount(), job.name.toString());
    }

    /** Returns whether the mount has a job, running or interrupted. */
    public boolean isRunning(NamespaceReads reads) {
        return leases.isAnyHeld(reads.view, reads.mount, PREFIX)
                || !recorded(reads.view, new Mounts.Registered(reads.mountName, reads.mount)).isEmpty();
    }

    /** Starts a job. The caller must end it with {@link #finish} or {@link #interrupt}. */
    Job create(long mount, RestoreRequest request) {
        Job job = new Job(new Mounts.Registered(request.mount(), mount), XattrName.of(leases.newName(PREFIX)), request);
        leases.acquire(mount, job.name.toString(), false);
        try {
            job.hold = runner.history().retain(request.version(), "restore " + request.mount() + ":" + job.name);
        } catch (RuntimeException e) {
            leases.release(mount, job.name.toString());
            throw e;
        }
        return job;
    }

    /** Stores the job. From this commit on the restore is rolled forward. */
    void record(Job job) {
        runner.history().confirm(job.request.version());
        job.recordedAt = transactions.run(changes -> write(changes, job)).version();
    }

    private boolean write(ChangeSet changes, Job job) {
        MountChanges m = changes.on(job.mount.name());
        RemoveSubtreePrimitive.makeRoot(m, Inodes.RECLAIMED);
        XattrPrimitive.set(m, new Mutation.SetXattr(job.mount.name(), Inodes.RECLAIMED, job.name,
                job.request.encode(runner.isActive(FormatFeature.PATH_RESTORES)),
                Mutation.XattrMode.ANY));
        if (!job.resumed) {
            changes.horizons().pin(m.txn, m.reads, job.request.version(), job.request.source());
            // The leader checks the lease from now on.
            Topic.TRASH.announce(m.txn, m.mount);
        }
        return true;
    }

    /** Makes a transaction of a recorded job commit only while this executor owns the job. Throws OVERLOADED if it no longer does. */
    void fence(ChangeSet changes, Job job) {
        if (job.recordedAt == 0) {
            return;
        }
        if (changes.txn.versionOf(job.key()) != job.recordedAt) {
            job.takenOver = true;
            throw new NamespaceException(Reason.OVERLOADED,
                    "another node has taken over the restore in mount " + job.mount.name()
                            + "; do not repeat the restore, because that node completes it in the background");
        }
        changes.txn.check(job.key());
    }

    /** Deletes the record of the job, if this executor owns one, and releases what the job holds. */
    void finish(Job job) {
        String mount = job.mount.name();
        try {
            transactions.run(changes -> job.recordedAt != 0 && changes.txn.versionOf(job.key()) == job.recordedAt
                    ? XattrPrimitive.remove(changes.on(mount),
                            new Mutation.RemoveXattr(mount, Inodes.RECLAIMED, job.name))
                    : null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_RETIRED) {
                throw e;
            }
        }
        job.releaseHold();
        endLease(job);
        reclaimer.wake(job.mount);
    }

    /** Leaves the job to the leader of the mount. */
    void interrupt(Job job) {
        job.releaseHold();
        endLease(job);
        // The worker retries its own failures after a pause.
        if (!job.resumed) {
            worker.wake(job.mount);
        }
    }

    private void endLease(Job job) {
        if (job.takenOver) {
            leases.abandon(job.mount.mount(), job.name.toString());
        } else {
            leases.release(job.mount.mount(), job.name.toString());
        }
    }

    private long resumeAll(Mounts.Registered mount) {
        View view = runner.latest();
        long due = BackgroundRounds.NEVER;
        for (Job job : recorded(view, mount)) {
            if (lease(view, job) != null) {
                due = Math.min(due, JobLeases.RENEWAL_NANOS);
            } else if (!worker.shouldStop(mount) && !resume(job)) {
                due = Math.min(due, BackgroundRounds.RETRY_NANOS);
            }
        }
        return due;
    }

    /** Returns false if the job may be unfinished. */
    private boolean resume(Job job) {
        if (!leases.acquire(job.mount.mount(), job.name.toString(), true)) {
            return false;
        }
        job.resumed = true;
        RestoreRequest request = job.request;
        try (History.Retention _ = runner.history().retain(request.version(), "comparison")) {
            Attempts.Done<Boolean> takeover = transactions
                    .run(changes -> changes.txn.get(job.key()) != null && write(changes, job));
            if (takeover.value()) {
                job.recordedAt = takeover.version();
                TreeSide then = TreeSide.ofEntry(mounts.reads(runner.viewAt(request.version()), request.mount()),
                        request.source());
                CallContext.PLAIN.withEra(request.era()).call(() -> new SubtreeRestore(runner, ports, mounts,
                        changeSets, this, transactions, then, request, SubtreeRestore.AT_ONCE, _ -> {}).resume(job));
            }
            return true;
        } catch (NamespaceException | NokvException e) {
            // The record is still there, unless the job can never finish.
            return false;
        } finally {
            endLease(job);
        }
    }

    /** Throws CLOSED if the namespace is closing. The next leader resumes the job. */
    void requireOpen() {
        if (worker.isClosed()) {
            throw new NamespaceException(Reason.CLOSED, "the namespace is closed");
        }
    }

    /** Waits until the background is idle. */
    public void await() {
        worker.await();
    }
}
