package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.QuotaCheck;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.UsageReservation;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.snapshot.RestorePlan.Step;
import io.nokv.fsmeta.exec.snapshot.TreeComparison.Found;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.History.Retention;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Gives a path or a directory an earlier state: compares, changes what differs, and compares again until nothing does. Quotas apply to the net result, not
 * to single steps.
 *
 * <p>A small restore is one transaction. A large one first runs as a trial that is never committed, is recorded as a
 * {@linkplain RestoreJobs job}, and {@linkplain RestoreBatches reserves} its growth. So a restore is either rejected before its first change or runs to its end. Not thread-safe.
 */
public final class SubtreeRestore {
    /** So many differences go into one transaction; of more a quarter of that. */
    public static final int AT_ONCE = 4_000;
    private static final int MOST_PASSES = 10;
    private static final int LEAST = 8;

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final ChangeSets changeSets;
    private final RestoreJobs restores;
    private final Transactions transactions;
    private final TreeSide then;
    private final RestoreRequest request;
    private final String mount;
    private int atOnce;
    private final LongConsumer progress;
    private long changes;
    private long missingFiles;
    /** Null until the restore needs several transactions. */
    private RestoreJobs.@Nullable Job job;
    /** Whether the job may be stored, so that it has to be rolled forward. */
    private boolean recorded;
    /** Whether one pass has run all its steps. Any difference after that comes from concurrent changes. */
    private boolean applied;
    private boolean cancelled;
    /** Null unless the job may hold one. */
    private @Nullable UsageReservation reservation;

    /**
     * @param then the earlier tree, whose version the caller retains
     * @param atOnce the number of differences up to which a single transaction is used
     * @param progress receives the number of changes so far. An exception from it cancels the restore only before the first change
     */
    public SubtreeRestore(TxnRunner runner, Ports ports, Mounts mounts, ChangeSets changeSets,
            RestoreJobs restores, Transactions transactions, TreeSide then, RestoreRequest request, int atOnce,
            LongConsumer progress) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.changeSets = changeSets;
        this.restores = restores;
        this.transactions = transactions;
        this.then = then;
        this.request = request.at(then.version());
        this.mount = request.mount();
        this.atOnce = atOnce;
        this.progress = progress;
    }

    /** Restores in one transaction if there are few differences, and otherwise in batches. */
    public RestoreResult run() {
        restores.awaitInterrupted(mount);
        return runToEnd();
    }

    /** Restores in one transaction of any size that the store can commit. The caller keeps the blobs of the earlier version. */
    public PathRestore.Result runAtomically() {
        restores.awaitInterrupted(mount);
        try (TreeWork work = new TreeWork(ports, progress)) {
            Attempts.Done<Long> done = transactions.runLarge(set -> attempt(set, work), _ -> false,
                    () -> work.accept(0));
            return describe(done.version(), new RestoreResult(done.value(), missingFiles));
        }
    }

    /** Returns the number of changed paths. A conflict makes the next attempt compare again. */
    private long attempt(ChangeSet set, TreeWork work) {
        work.close();
        RestorePlan plan = plan(runner.viewAt(set.txn.version()), true, work);
        NamespaceReads now = plan.target.now().reads;
        for (long at = request.directory(); at != 0; at = now.parentOf(at)) {
            set.txn.check(Keys.inode(now.mount, at));
        }
        set.deferQuotas();
        Restoration restoration = new Restoration(plan, missing());
        restoration.begin(set);
        Set<ByteBuffer> paths = new HashSet<>();
        for (List<Step> chunk : plan.steps(false).stream().gather(Gatherers.windowFixed(Limits.BATCH)).toList()) {
            restoration.prefetch(chunk.stream().map(Step::row).filter(Objects::nonNull).toList());
            for (Step step : chunk) {
                work.report(paths.size());
                set.limitMemory(List.of());
                int before = restoration.count();
                step.action().accept(restoration);
                Found row = step.row();
                if (row != null && restoration.count() != before) {
                    paths.add(ByteBuffer.wrap((row.after() != null ? row.after() : row.before()).path()));
                    if (row.type() != FileType.DIRECTORY && row.was()) {
                        // The attributes of a file with several names are not in the row that a rename writes.
                        set.txn.check(Keys.inode(now.mount, row.inode()));
                    }
                }
            }
        }
        restoration.end(() -> set.limitMemory(List.of()));
        QuotaCheck.requireNetGrowthFits(set.on(mount), 0);
        set.limitMemory(List.of());
        set.requireNotTooLarge();
        return paths.size();
    }

    /** Adds to a result what the restore could not bring back. */
    public PathRestore.Result describe(long commitVersion, RestoreResult result) {
        NamespaceReads now = mounts.reads(runner.latest(), mount);
        FileName name = request.name();
        NamespaceReads.Found entry = name == null ? null : now.dentry(request.directory(), name);
        List<String> lost = List.of();
        if (then.hasDirectory(then.top())) {
            lost = LostObjects.describe(then, name == null ? request.directory() : entry == null ? 0 : entry.inode(),
                    now);
        } else if (result.changes() == 0 && then.reads.getAttr(then.top()).type() == FileType.SYMLINK) {
            lost = List.of("the files behind the unchanged symlink (end the path with / to restore a directory there)");
        }
        return new PathRestore.Result(commitVersion, result.changes(), result.missing(), lost);
    }

    /** Continues a job that was interrupted. */
    RestoreResult resume(RestoreJobs.Job interrupted) {
        job = interrupted;
        recorded = true;
        reservation = interrupted.reservation();
        return runToEnd();
    }

    private RestoreResult runToEnd() {
        try {
            NamespaceException failure = passes();
            if (failure != null && recorded && !applied && isTransient(failure.reason())) {
                throw new NamespaceException(failure.reason(),
                        failure.getMessage() + "; the restore continues in the background", failure);
            }
            if (job != null) {
                releaseReservation();
                restores.finish(job);
                job = null;
            }
            if (failure != null && !applied) {
                throw changes == 0
                        ? failure
                        : new NamespaceException(failure.reason(),
                                failure.getMessage() + "; the restore stopped after " + changes + " changes", failure);
            }
            return new RestoreResult(changes, missingFiles);
        } finally {
            if (job != null) {
                restores.interrupt(job);
            }
        }
    }

    private static boolean isTransient(Reason reason) {
        return reason.retryable() || reason == Reason.CLOSED || reason == Reason.READ_ONLY
                || reason == Reason.IO_ERROR || reason == Reason.CANCELLED;
    }

    /** Returns the failure that ended the passes, or null. */
    private @Nullable NamespaceException passes() {
        try {
            boolean done = false;
            for (int pass = 1; !done && pass <= MOST_PASSES; pass++) {
                done = pass(pass == MOST_PASSES) || (applied && cancelled);
            }
            return null;
        } catch (NamespaceException e) {
            return e;
        } catch (NokvException e) {
            return NamespaceException.of(e);
        }
    }

    /** Returns true if nothing had to be changed. */
    private boolean pass(boolean last) {
        View now = runner.latest();
        try (Retention _ = runner.history().retain(now.version(), "comparison")) {
            boolean isFirst = !recorded && changes == 0;
            if (isFirst) {
                changeSets.horizons.requireKept(then.reads, then.top());
            }
            RestorePlan plan = plan(now, isFirst, _ -> reportProgress());
            boolean single = plan.size() <= atOnce && (applied || !recorded);
            if (!single && job == null) {
                job = restores.create(then.reads.mount, request);
            }
            long before = changes;
            try {
                if (single) {
                    applyAtOnce(plan);
                } else if (!applyInBatches(plan, last)) {
                    return false;
                }
            } catch (NamespaceException e) {
                if (last || (e.reason() != Reason.TOO_LARGE && !isDisturbed(e.reason()))) {
                    throw e;
                }
                atOnce = e.reason() == Reason.TOO_LARGE ? Math.max(LEAST, atOnce / LEAST) : atOnce;
                return false;
            }
            applied = true;
            return changes == before;
        }
    }

    /** @param mayReject whether nothing has been changed yet */
    private RestorePlan plan(View now, boolean mayReject, LongConsumer memory) {
        RestorePlan plan = new RestorePlan(runner, mounts, request, mounts.reads(now, mount), then, memory);
        if (!applied) {
            List<Found> files = plan.missingFiles();
            if (!files.isEmpty() && missing() == Missing.REFUSE) {
                throw Restoration.gone(files.getFirst(), files.size());
            }
            missingFiles = files.size();
        }
        if (mayReject && request.isByPath()) {
            SuccessorGrants.requireNoExposure(then, plan.target.now());
        }
        return plan;
    }

    /** Returns whether a step can fail for this reason because others changed the tree since it was compared. */
    private static boolean isDisturbed(Reason reason) {
        return switch (reason) {
            case NOT_FOUND, ALREADY_EXISTS, NOT_A_DIRECTORY, IS_A_DIRECTORY, NOT_EMPTY, INTO_ITSELF -> true;
            default -> false;
        };
    }

    /** Once the tree has changed, a file that is lost can no longer fail the restore. */
    private Missing missing() {
        return request.missing() == Missing.REFUSE && (recorded || changes > 0) ? Missing.SKIP : request.missing();
    }

    private void reportProgress() {
        restores.requireOpen();
        if (cancelled) {
            return;
        }
        try {
            progress.accept(changes);
        } catch (RuntimeException e) {
            if (!recorded && changes == 0) {
                throw e;
            }
            cancelled = true;
        }
    }

    private void runSteps(ChangeSet set, Restoration restoration, List<Step> steps) {
        if (job != null && !set.isTrial()) {
            restores.fence(set, job);
        }
        set.deferQuotas();
        restoration.begin(set);
        restoration.prefetch(steps.stream().map(Step::row).filter(Objects::nonNull).toList());
        for (Step step : steps) {
            step.action().accept(restoration);
            ports.scheduler().makeWay();
            if (set.isTrial()) {
                set.compactTrial();
                reportProgress();
            }
        }
        restoration.end(() -> {});
    }

    private void applyAtOnce(RestorePlan plan) {
        List<Step> steps = plan.steps(false);
        if (steps.isEmpty()) {
            return;
        }
        reportProgress();
        Restoration restoration = new Restoration(plan, missing());
        transactions.run(set -> {
            runSteps(set, restoration, steps);
            QuotaCheck.requireNetGrowthFits(set.on(mount), 0);
            return null;
        });
        changes += restoration.keep();
    }

    /** Returns false if concurrent changes made a batch exceed a quota. The next pass then plans again. */
    private boolean applyInBatches(RestorePlan plan, boolean last) {
        TreeSide now = plan.target.now();
        int size = Math.max(1, atOnce / 4);
        RestoreJobs.Job running = Objects.requireNonNull(job);
        reservation = running.reservation();
        RestoreBatches batches = new RestoreBatches(reservation, size);
        boolean hasQuotas = !QuotaConfig.load(now.reads.view, now.reads.mount, 0).quotas.isEmpty();
        List<List<Step>> chunks = plan.steps(hasQuotas).stream().gather(Gatherers.windowFixed(size)).toList();
        runTrial(chunks, plan, batches);
        if (!recorded) {
            recorded = true;
            restores.record(running);
        }
        BitSet ends = hasQuotas ? transactions.run(set -> {
            restores.fence(set, running);
            return batches.reserve(set.on(mount));
        }).value() : null;
        applied = false;
        Restoration restoration = new Restoration(plan, missing());
        List<Step> batch = new ArrayList<>();
        try {
            for (int chunk = 0; chunk < chunks.size(); chunk++) {
                batch.addAll(chunks.get(chunk));
                if (ends == null || ends.get(chunk)) {
                    applyBatch(batch, restoration, batches);
                    batch.clear();
                } else {
                    batch.add(new Step(null, r -> r.end(() -> {})));
                }
            }
        } catch (NamespaceException e) {
            if (last || e.reason() != Reason.QUOTA_EXCEEDED) {
                throw e;
            }
            return false;
        }
        releaseReservation();
        return true;
    }

    private void releaseReservation() {
        UsageReservation held = reservation;
        if (held != null) {
            transactions.run(set -> {
                held.release(set.txn);
                return null;
            });
            reservation = null;
        }
    }

    /** Runs all steps without committing, so that a fence rejects the restore before its first change, and measures their growth. */
    private void runTrial(List<List<Step>> chunks, RestorePlan plan, RestoreBatches batches) {
        try (Txn txn = runner.begin(plan.target.now().version())) {
            ChangeSet trial = changeSets.begin(txn).asTrial();
            try {
                MountChanges m = trial.on(mount);
                if (m.quotas().quotas.isEmpty() && m.authorities().isEmpty() && request.era() == 0
                        && !mayBeDenied(m)) {
                    return;
                }
                Restoration restoration = new Restoration(plan, missing());
                for (List<Step> chunk : chunks) {
                    runSteps(trial, restoration, chunk);
                    restoration.keep();
                    batches.measure(m);
                }
            } finally {
                trial.ended();
            }
        }
    }

    /** Returns whether a step may meet a private file of another login. */
    private static boolean mayBeDenied(MountChanges m) {
        Actor actor = CallContext.current().actor();
        return actor != null && actor.newGuard() != null && m.privateEntries() != PrivateEntries.NONE;
    }

    /** Commits the steps, in smaller parts if necessary. A step that concurrent changes made impossible is left to the next pass. */
    private void applyBatch(List<Step> steps, Restoration restoration, RestoreBatches batches) {
        reportProgress();
        try {
            transactions.run(set -> {
                runSteps(set, restoration, steps);
                batches.spend(set.on(mount));
                return null;
            });
            changes += restoration.keep();
        } catch (NamespaceException e) {
            boolean divisible = isDisturbed(e.reason()) || e.reason() == Reason.CONFLICT
                    || e.reason() == Reason.TOO_LARGE;
            if (divisible && steps.size() > 1) {
                applyBatch(steps.subList(0, steps.size() / 2), restoration, batches);
                applyBatch(steps.subList(steps.size() / 2, steps.size()), restoration, batches);
            } else if (!isDisturbed(e.reason())) {
                throw e;
            }
        }
    }
}
