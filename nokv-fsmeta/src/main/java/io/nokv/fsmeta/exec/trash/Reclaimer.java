package io.nokv.fsmeta.exec.trash;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.base.tree.TreeWalk.Step;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.change.BatchSetup;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.OpenFiles;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.exec.change.SessionFiles;
import io.nokv.fsmeta.exec.mount.JobLeases;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.TreeReadAhead;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.table.UnpublishedSpaces;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Gives back the space of removed trees, dropped tables and purged mounts in the background. What was long enough in the trash leaves it whole, in one step; then its entries
 * go, those below a directory before it, in small transactions with pauses between them. Where it is stands in the rows alone: the next
 * leader of the mount continues. In a cluster, the leaders of the regions delete the entries; see {@link SpreadReclaim}. Thread-safe.
 */
public final class Reclaimer {
    /** Starts the name of the trash directory that holds a partial copy. It sorts before the names of removed trees. */
    public static final String CLONE_PREFIX = "0-clone-";
    private static final int STEPS = 64;
    /** A transaction over remote regions takes more steps, because each one costs several calls. */
    private static final int REMOTE_STEPS = 512;
    /** A walk over remote regions reads ahead at one version. It starts again after this time, so that it holds back no garbage collection. */
    private static final long WALK_NANOS = 10_000_000_000L;
    /** Pauses are so much longer than the work between them. */
    private static final int REST = 3;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MOST_MILLIS = 3_600_000;
    private static final long RETRY_MILLIS = BackgroundRounds.RETRY_NANOS / NANOS_PER_MILLI;
    private static final long LEASE_CHECK_MILLIS = JobLeases.RENEWAL_NANOS / NANOS_PER_MILLI;
    /** The minimum time in the trash of an entry that a restore displaced, so that a restore that was fenced can be repeated. */
    private static final long DISPLACED_MILLIS = 24 * 3_600_000L;

    private final TxnRunner runner;
    private final Ports ports;
    private final ExpiryClock expiry;
    private final ExecutorOptions options;

    private final Attempts attempts;
    private final Mounts mounts;
    private final ChangeSets changeSets;
    private final JobLeases leases;
    private final Predicate<NamespaceReads> isRestoring;
    private final MountWorker worker;
    private final KeptExpiry kept;
    private final UnpublishedSpaces unpublished;
    /** Null unless this is a node of a cluster. */
    private final RegionCalls.Service regions;

    public Reclaimer(TxnRunner runner, Ports ports, ExpiryClock expiry, ExecutorOptions options, Attempts attempts,
            Mounts mounts,
            LedMounts led, JobLeases leases, ChangeSets changeSets, UnpublishedSpaces unpublished,
            Predicate<NamespaceReads> isRestoring) {
        this.runner = runner;
        this.ports = ports;
        this.expiry = expiry;
        this.options = options;
        this.attempts = attempts;
        this.mounts = mounts;
        this.leases = leases;
        this.changeSets = changeSets;
        this.isRestoring = isRestoring;
        this.kept = new KeptExpiry(runner, attempts, expiry, options.trashMillis());
        this.worker = led.worker("trash", this::pass, Topic.TRASH, Topic.SETTINGS, Topic.DROPPED_TABLES);
        this.unpublished = unpublished;
        unpublished.whenReleased(worker::wake);
        RegionCalls calls = runner.regionCalls();
        this.regions = calls == null ? null : calls.reclaiming();
        if (regions != null) {
            DirectorySweeps sweeps = new DirectorySweeps(runner, ports, steps -> apply(steps, REST));
            regions.serve((_, request) -> sweeps.serve(request));
        }
    }

    /** Schedules a pass over the mount's trash, if this node leads the mount. */
    public void wake(Mounts.Registered mount) {
        worker.wake(mount);
    }

    /** Returns the name of a trash directory for a clone. Its lease keeps the directory until {@link #endCopy}; any other partial copy is garbage. */
    public FileName beginCopy(Mounts.Registered mount, long sourceVersion) {
        String name = leases.newName(CLONE_PREFIX + sourceVersion + "-");
        leases.acquire(mount.mount(), name, false);
        return FileName.of(name);
    }

    /** Returns the versions that the running clones of a mount read. */
    public LongStream copiedVersions(View view, Mounts.Registered mount) {
        return leases.held(view, mount.mount(), CLONE_PREFIX).stream().mapToLong(name -> Long
                .parseLong(name.substring(CLONE_PREFIX.length(), name.indexOf('-', CLONE_PREFIX.length()))));
    }

    /** Deletes the copy unless it is complete, so that a failed clone leaves usage as it was. */
    public void endCopy(Mounts.Registered mount, FileName name, boolean complete) {
        boolean gone = complete;
        try {
            gone = complete || CallContext.PLAIN.call(() -> deleteCopy(mount, name));
        } catch (NokvException | NamespaceException e) {
            // The caller reports its own failure. The background retries.
            gone = false;
        } finally {
            leases.release(mount.mount(), name.toString());
            if (!gone) {
                wake(mount);
            }
        }
    }

    private boolean deleteCopy(Mounts.Registered mount, FileName name) {
        Found holder = latest(mount).dentry(Inodes.TRASH, name);
        if (holder != null) {
            reclaim(mount, holder, holder.inode(), 0, worker::isClosed);
        }
        return holder != null;
    }

    /** Waits until all that is due is gone. */
    public void await() {
        worker.await();
    }

    /** Does what is due in a mount. Returns the nanoseconds until more is due. */
    private long pass(Mounts.Registered mount) {
        if (options.trashMillis() == Long.MAX_VALUE) {
            return BackgroundRounds.NEVER;
        }
        long due = NEVER;
        MountRecord settings = mounts.cachedState(runner.latest(), mount.mount(), mount.name()).record();
        if (settings.purged()) {
            closeFiles(mount);
            for (long root : List.of(Namespace.ROOT_INODE, Inodes.TRASH, Inodes.RECLAIMED)) {
                due = Math.min(due, reclaim(mount, root));
            }
        } else if (settings.state() == Mount.State.ACTIVE) {
            due = expire(mount);
            due = Math.min(due, reclaim(mount, Inodes.RECLAIMED));
        }
        if (settings.purged() || settings.state() == Mount.State.ACTIVE) {
            due = Math.min(due, kept.sweep(mount.mount(), settings.purged(), () -> worker.shouldStop(mount)));
        }
        TableReclaim tables = new TableReclaim(runner, ports, attempts, mount.mount(),
                worked -> worker.rest(REST * worked),
                () -> worker.shouldStop(mount));
        if (settings.purged()) {
            tables.deleteAll();
        } else {
            tables.deleteDropped(unpublished);
        }
        return due == NEVER ? BackgroundRounds.NEVER : Math.min(due, MOST_MILLIS) * NANOS_PER_MILLI;
    }

    /** Closes the files of a purged mount. Its sessions no longer end, so these files would keep their blobs for ever. */
    private void closeFiles(Mounts.Registered mount) {
        List<RowKey.SessionFile> open = new ArrayList<>();
        SessionFiles.forEach(runner.latest(), mount.mount(), open::add);
        for (int done = 0; done < open.size();) {
            List<RowKey.SessionFile> files = open.subList(done, Math.min(open.size(), done + STEPS));
            ChangeSet[] changes = new ChangeSet[1];
            done += attempts.run(txn -> {
                changes[0] = changeSets.begin(txn).reclaiming();
                return changes[0].fill(files, file -> {
                    if (txn.get(Keys.openFile(file.mount(), file.inode(), file.session())) != null) {
                        OpenFiles.release(changes[0].on(mount.name()), file.inode(), file.session());
                    }
                });
            }, _ -> changes[0].commit()).value();
        }
    }

    private NamespaceReads latest(Mounts.Registered mount) {
        return new NamespaceReads(runner.latest(), mount.mount(), mount.name());
    }

    /** What is in the trash is sorted by the time of its removal. */
    private long expire(Mounts.Registered mount) {
        if (latest(mount).directory(Inodes.TRASH) == null) {
            return NEVER;
        }
        long due = NEVER;
        View view = runner.latest();
        DentryListing trash = DentryListing.whole(() -> latest(mount), Inodes.TRASH);
        for (Found next = trash.next(); next != null && !worker.shouldStop(mount); next = trash.next()) {
            long removedAt = ((DentryRecord.Embedded) next.record()).body().createdNs() / NANOS_PER_MILLI;
            long lifetime = next.name().toString().contains(RemoveSubtreePrimitive.DISPLACED)
                    ? Math.max(options.trashMillis(), DISPLACED_MILLIS)
                    : options.trashMillis();
            long now = expiry.nowMillis(view, lifetime);
            long age = now - expiry.startMillis(removedAt, next.version());
            long grace = expiry.graceLeftMillis(view, removedAt);
            if (next.name().toString().startsWith(CLONE_PREFIX)) {
                if (leases.find(runner.latest(), mount.mount(), next.name().toString()) != null) {
                    due = Math.min(due, LEASE_CHECK_MILLIS);
                    continue;
                }
                if (latest(mount).dentry(Inodes.TRASH, next.name()) == null) {
                    continue;
                }
            } else if (age < lifetime) {
                due = Math.min(due, Math.max(1, lifetime - Math.max(0, age)));
                if (lifetime == options.trashMillis() && now - removedAt < lifetime) {
                    // All further entries were removed later.
                    return due;
                }
                continue;
            } else if (grace > 0) {
                due = Math.min(due, grace);
                // Skip the other restored entries, so that each pass does not read them all.
                byte[] later = FileName
                        .of(RemoveSubtreePrimitive.namePrefix(expiry.graceFromMillis() * NANOS_PER_MILLI)).bytes();
                if (Bytes.ORDER.compare(next.name().bytes(), later) < 0) {
                    trash = DentryListing.rest(() -> latest(mount), Inodes.TRASH, later);
                }
                continue;
            } else if (isRestoring.test(latest(mount))) {
                // The restore may need the entry.
                return Math.min(due, LEASE_CHECK_MILLIS);
            }
            try {
                apply(List.of(new Mutation.RemoveSubtree(mount.name(), Inodes.TRASH, next.name())), REST);
            } catch (NokvException | NamespaceException e) {
                if (regions == null) {
                    throw e;
                }
                // The entry may be in an unavailable region. That must not keep the others.
                due = Math.min(due, RETRY_MILLIS);
            }
        }
        return due;
    }

    /** Deletes everything below a root. Returns the milliseconds until another attempt is due. */
    private long reclaim(Mounts.Registered mount, long root) {
        if (worker.shouldStop(mount) || latest(mount).directory(root) == null) {
            return NEVER;
        }
        if (regions != null) {
            return new SpreadReclaim(regions, mount).run(root, () -> worker.shouldStop(mount)) ? NEVER : RETRY_MILLIS;
        }
        reclaim(mount, null, root, REST, () -> worker.shouldStop(mount));
        return NEVER;
    }

    /** Deletes everything below {@code top}, and then its entry {@code holder}, which is null for a root. */
    private void reclaim(Mounts.Registered mount, Found holder, long top, int rest, BooleanSupplier shouldStop) {
        if (latest(mount).remote() == null) {
            reclaim(mount, holder, DentryListing.whole(() -> latest(mount), top), STEPS, rest, shouldStop);
            return;
        }
        boolean done = false;
        while (!done && !shouldStop.getAsBoolean()) {
            NamespaceReads reads = TreeReadAhead.of(latest(mount), 0);
            long end = ports.clock().monotonicNanos() + WALK_NANOS;
            try (History.Retention _ = runner.history().retain(reads.view.version(), "reclaimer")) {
                done = reclaim(mount, holder, DentryListing.whole(() -> reads, top), REMOTE_STEPS, rest,
                        () -> shouldStop.getAsBoolean() || ports.clock().monotonicNanos() - end > 0);
            }
        }
    }

    /** Returns whether it has deleted everything. It stops only between two transactions. */
    private boolean reclaim(Mounts.Registered mount, Found holder, DentryListing top, int maxSteps, int rest,
            BooleanSupplier shouldStop) {
        List<Mutation> steps = new ArrayList<>();
        NameOrderWalk<DentryListing> walk = new NameOrderWalk<>(mount.name(), top, 0);
        while (!walk.isDone()) {
            Step step = walk.next();
            DentryListing at = walk.listing();
            if (step == Step.ENTER || (step == Step.ENTRY && at.dentry().isDirectory())) {
                continue;
            }
            Found gone = step == Step.ENTRY ? at.dentry() : walk.isDone() ? holder : at.self();
            if (gone != null) {
                steps.add(gone.isDirectory()
                        ? new Mutation.RemoveDir(mount.name(), gone.parent(), gone.name())
                        : new Mutation.Unlink(mount.name(), gone.parent(), gone.name()));
            }
            if (steps.size() == maxSteps || walk.isDone()) {
                apply(steps, rest);
                steps.clear();
                if (shouldStop.getAsBoolean()) {
                    break;
                }
            }
        }
        return walk.isDone();
    }

    /** @param rest the length of the pause afterwards, as a multiple of the time worked */
    private void apply(List<Mutation> steps, int rest) {
        for (int done = 0; done < steps.size();) {
            done += applyFirst(steps.subList(done, steps.size()), rest);
        }
    }

    /** Commits as many of the steps as fit into one transaction, and returns their number. */
    private int applyFirst(List<Mutation> steps, int rest) {
        long began = ports.clock().monotonicNanos();
        ChangeSet[] changes = new ChangeSet[1];
        int taken = attempts.run(txn -> {
            changes[0] = changeSets.begin(txn).reclaiming();
            BatchSetup.before(changes[0], steps);
            return changes[0].fill(steps, step -> {
                ports.scheduler().makeWay();
                changes[0].apply(step);
            });
        }, _ -> changes[0].commit()).value();
        if (rest > 0) {
            worker.rest(rest * (ports.clock().monotonicNanos() - began));
        }
        return taken;
    }
}
