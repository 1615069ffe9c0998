package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.QuotaCheck;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.UsageReservation;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.snapshot.TreeComparison.Found;
import io.nokv.fsmeta.exec.snapshot.TreeSide.State;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.History.Retention;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Restores a tree to an earlier version: compares, changes what differs, and compares again until nothing does. Quotas apply to the net result, not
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
    /** The extents that one step copies. It is as many as a small file can have. */
    private static final int STEP_EXTENTS = Contents.LISTED_EXTENTS;

    /** Finds the tree at a version, 0 for the present one, for as long as it is held. */
    public interface Trees {
        TreeSide at(long version, Deque<Retention> held);
    }

    /** A part of the work, and the difference that it undoes, if there is one. */
    private record Step(@Nullable Found row, Consumer<Restoration> action) {}

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final ChangeSets changeSets;
    private final RestoreJobs restores;
    private final Transactions transactions;
    private final Trees trees;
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
     * @param atOnce the number of differences up to which a single transaction is used
     * @param progress receives the number of changes so far. An exception from it cancels the restore only before the first change
     */
    public SubtreeRestore(TxnRunner runner, Ports ports, Mounts mounts, ChangeSets changeSets,
            RestoreJobs restores, Transactions transactions, Trees trees, RestoreRequest request, int atOnce,
            LongConsumer progress) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.changeSets = changeSets;
        this.restores = restores;
        this.transactions = transactions;
        this.trees = trees;
        this.request = request;
        this.mount = request.mount();
        this.atOnce = atOnce;
        this.progress = progress;
    }

    public RestoreResult run() {
        restores.awaitInterrupted(mount);
        return runToEnd();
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
        Deque<Retention> held = new ArrayDeque<>();
        try {
            TreeSide then = trees.at(request.version(), held);
            TreeSide now = trees.at(0, held);
            if (!recorded && changes == 0) {
                changeSets.horizons.requireKept(then.reads, then.top());
            }
            List<Found> rows = differences(now, then);
            List<Step> extents = extentSteps(rows, then);
            boolean single = rows.size() + extents.size() <= atOnce && (applied || !recorded);
            if (!single && job == null) {
                job = restores.create(then.reads.mount,
                        new RestoreRequest(mount, then.top(), then.version(), request.missing(),
                                request.fromItself(), request.era()));
            }
            long files = missingFiles(rows, then);
            missingFiles = applied ? missingFiles : files;
            long before = changes;
            try {
                if (single) {
                    applyAtOnce(steps(rows, extents), then);
                } else if (!applyInBatches(rows, extents, now, then, last)) {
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
        } finally {
            held.forEach(Retention::close);
        }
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

    private List<Found> differences(TreeSide now, TreeSide then) {
        TreeComparison comparison = new TreeComparison(now.caching(), then.caching(),
                TouchedInodes.between(now, then, runner,
                        TouchedInodes.SMALL_TREE, _ -> reportProgress()));
        List<Found> all = new ArrayList<>();
        for (List<Found> some = comparison.next(); some != null; some = comparison.next()) {
            reportProgress();
            all.addAll(some);
        }
        all.addAll(TrashedExtras.of(all, now.reads, then, this::reportProgress));
        return all;
    }

    /** How many files cannot be what they were. NOT_FOUND when there must be none. */
    private long missingFiles(List<Found> rows, TreeSide then) {
        List<Found> files = new ArrayList<>();
        NamespaceReads latest = mounts.reads(runner.latest(), mount);
        for (List<Found> batch : rows.stream().filter(row -> row.kind() == Kind.CREATED && row.type() == FileType.FILE)
                .gather(Gatherers.windowFixed(AT_ONCE)).toList()) {
            Restoration.rowsOf(batch, new RowPrefetch(latest)).run();
            List<Found> gone = batch.stream().filter(row -> isMissing(latest, row, then)).toList();
            List<StoredContent> contents = StoredContent.ofAll(then.reads, gone.stream().map(Found::inode).toList());
            // A file with content references is created again.
            IntStream.range(0, gone.size()).filter(i -> !contents.get(i).hasReferences()).mapToObj(gone::get)
                    .forEach(files::add);
        }
        if (!files.isEmpty() && missing() == Missing.REFUSE) {
            throw Restoration.gone(files.getFirst(), files.size());
        }
        return files.size();
    }

    private boolean isMissing(NamespaceReads latest, Found row, TreeSide then) {
        FoundInode found = latest.inode(row.inode());
        if (found == null) {
            return true;
        }
        if (request.fromItself()) {
            TreeOrigin origin = new TreeOrigin(mounts, latest, then.top());
            return latest.parentsOf(row.inode()).stream().noneMatch(origin::has);
        }
        if (found.record() instanceof InodeRecord.Located at) {
            return latest.rootOf(at.parent()) != Inodes.TRASH;
        }
        State was = then.state(row.inode());
        return was.links() <= was.places().size() && latest.linkNames(row.inode(), Integer.MAX_VALUE).stream()
                .map(RowKey.LinkName::parent).noneMatch(parent -> latest.rootOf(parent) == Inodes.TRASH);
    }

    static boolean mayNeedContent(Found row) {
        return row.type() == FileType.FILE
                && (row.kind() == Kind.CREATED || row.changes().contains(Difference.Change.CONTENT));
    }

    /** Returns the steps that copy the extents of large files. */
    private static List<Step> extentSteps(List<Found> rows, TreeSide then) {
        List<Step> steps = new ArrayList<>();
        rows.stream().filter(SubtreeRestore::mayNeedContent).map(Found::inode).gather(Gatherers.windowFixed(AT_ONCE))
                .flatMap(inodes -> StoredContent.ofAll(then.reads, inodes).stream()).forEach(content -> {
                    long inode = content.inode();
                    ContentCopy.ranges(content, STEP_EXTENTS)
                            .forEach(range -> steps.add(new Step(null, r -> r.copyExtents(inode, range))));
                });
        return steps;
    }

    private static List<Step> steps(List<Found> rows, List<Step> extents) {
        List<Step> steps = new ArrayList<>();
        rows.stream().filter(row -> row.after() != null && row.kind() != Kind.CHANGED)
                .sorted(Comparator.comparing(row -> row.after().path(), Bytes.ORDER))
                .forEach(row -> steps.add(new Step(row, r -> r.place(row))));
        // Names of what stays first, before the directories that they are in go.
        // A renamed file keeps its old name if a directory from the trash brought the wanted one along.
        rows.stream().filter(row -> (row.kind() == Kind.REMOVED && row.is())
                || (row.kind() == Kind.RENAMED && row.type() != FileType.DIRECTORY))
                .forEach(row -> steps.add(new Step(row, r -> r.remove(row))));
        rows.stream().filter(row -> row.kind() == Kind.REMOVED && !row.is())
                .sorted(Comparator.comparing(row -> row.before().path(), Bytes.ORDER))
                .forEach(row -> steps.add(new Step(row, r -> r.remove(row))));
        rows.stream().filter(row -> row.kind() == Kind.CREATED || !row.changes().isEmpty())
                .forEach(row -> steps.add(new Step(row, r -> r.change(row))));
        steps.addAll(extents);
        return steps;
    }

    private Restoration restoration(TreeSide then) {
        return new Restoration(mount, then.caching(), missing(), request.fromItself());
    }

    private void runSteps(ChangeSet set, Restoration restoration, List<Step> steps) {
        if (job != null && !set.isTrial()) {
            restores.fence(set, job);
        }
        set.deferQuotas();
        restoration.begin(set);
        restoration.prefetch(steps.stream().map(Step::row).filter(Objects::nonNull).toList());
        for (Step step : steps) {
            step.action.accept(restoration);
            ports.scheduler().makeWay();
            if (set.isTrial()) {
                set.compactTrial();
                reportProgress();
            }
        }
        restoration.end();
    }

    private void applyAtOnce(List<Step> steps, TreeSide then) {
        if (steps.isEmpty()) {
            return;
        }
        reportProgress();
        Restoration restoration = restoration(then);
        transactions.run(set -> {
            runSteps(set, restoration, steps);
            QuotaCheck.requireNetGrowthFits(set.on(mount), 0);
            return null;
        });
        changes += restoration.keep();
    }

    /** Returns false if concurrent changes made a batch exceed a quota. The next pass then plans again. */
    private boolean applyInBatches(List<Found> rows, List<Step> extents, TreeSide now, TreeSide then, boolean last) {
        int size = Math.max(1, atOnce / 4);
        RestoreJobs.Job running = Objects.requireNonNull(job);
        reservation = running.reservation();
        RestoreBatches batches = new RestoreBatches(reservation, size);
        boolean hasQuotas = !QuotaConfig.load(now.reads.view, now.reads.mount, 0).quotas.isEmpty();
        List<Step> steps = new ArrayList<>(hasQuotas ? freeingSteps(rows, now, then) : List.of());
        steps.addAll(steps(rows, extents));
        List<List<Step>> chunks = steps.stream().gather(Gatherers.windowFixed(size)).toList();
        runTrial(chunks, now, then, batches);
        if (!recorded) {
            recorded = true;
            restores.record(running);
        }
        BitSet ends = hasQuotas ? transactions.run(set -> {
            restores.fence(set, running);
            return batches.reserve(set.on(mount));
        }).value() : null;
        applied = false;
        Restoration restoration = restoration(then);
        List<Step> batch = new ArrayList<>();
        try {
            for (int chunk = 0; chunk < chunks.size(); chunk++) {
                batch.addAll(chunks.get(chunk));
                if (ends == null || ends.get(chunk)) {
                    applyBatch(batch, restoration, batches);
                    batch.clear();
                } else {
                    batch.add(new Step(null, Restoration::end));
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

    /** Returns steps that free quota and depend on no other step. Running them first keeps the batches of a full scope small. */
    private static List<Step> freeingSteps(List<Found> rows, TreeSide now, TreeSide then) {
        TreeSet<byte[]> needed = new TreeSet<>(Bytes.ORDER);
        rows.stream().filter(row -> row.before() != null && (row.is() || row.after() != null))
                .forEach(row -> needed.add(row.before().path()));
        List<Step> steps = new ArrayList<>();
        for (List<Found> batch : rows.stream().filter(row -> row.kind() != Kind.CREATED)
                .gather(Gatherers.windowFixed(AT_ONCE)).toList()) {
            Restoration.rowsOf(batch, new RowPrefetch(now.reads)).run();
            Restoration.rowsOf(batch, new RowPrefetch(then.reads)).run();
            for (Found row : batch) {
                if (row.kind() == Kind.REMOVED && !row.is() && isDispensable(row, needed, now, then)) {
                    steps.add(new Step(row, r -> r.remove(row)));
                } else if (row.kind() != Kind.REMOVED && !row.changes().isEmpty()
                        && then.reads.getAttr(row.inode()).size() < now.reads.getAttr(row.inode()).size()) {
                    steps.add(new Step(row, r -> r.change(row)));
                }
            }
        }
        return steps;
    }

    /** Returns whether a new entry can neither stand in for a lost one nor contain something that the restore needs. */
    private static boolean isDispensable(Found row, TreeSet<byte[]> needed, TreeSide now, TreeSide then) {
        if (!then.hasDirectory(row.before().parent())
                || then.reads.dentry(row.before().parent(), row.before().name()) != null) {
            return false;
        }
        if (row.type() != FileType.DIRECTORY) {
            return now.reads.getAttr(row.inode()).linkCount() == 1;
        }
        byte[] below = Bytes.concat(row.before().path(), new byte[]{'/'});
        byte[] next = needed.ceiling(below);
        return next == null || !Bytes.startsWith(next, below);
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
    private void runTrial(List<List<Step>> chunks, TreeSide now, TreeSide then, RestoreBatches batches) {
        try (Txn txn = runner.begin(now.version())) {
            ChangeSet trial = changeSets.begin(txn).asTrial();
            try {
                MountChanges m = trial.on(mount);
                if (m.quotas().quotas.isEmpty() && m.authorities().isEmpty() && request.era() == 0) {
                    return;
                }
                Restoration restoration = restoration(then);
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
