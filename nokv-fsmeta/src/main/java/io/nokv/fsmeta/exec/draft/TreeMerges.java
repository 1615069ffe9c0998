package io.nokv.fsmeta.exec.draft;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.QuotaCheck;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.snapshot.PathSelection;
import io.nokv.fsmeta.exec.snapshot.SubtreeClone;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.merge.MergePlan;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.PathComparison;
import io.nokv.fsmeta.merge.TreePath;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.history.DraftRecord.Base;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The merges of drafts, each as one transaction. A merge checks every row of the origin that it has read, so a concurrent change of such a row makes it
 * compare again. Thread-safe.
 */
public final class TreeMerges {
    private final TxnRunner runner;
    private final Ports ports;
    private final Attempts attempts;
    private final Mounts mounts;
    private final Transactions transactions;
    private final Reclaimer reclaimer;
    private final Horizons horizons;
    private final CommitLabels labels;
    private final boolean storesLeases;

    public TreeMerges(TxnRunner runner, Ports ports, Attempts attempts, Mounts mounts, Transactions transactions,
            Reclaimer reclaimer, Horizons horizons, CommitLabels labels, boolean storesLeases) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.mounts = mounts;
        this.transactions = transactions;
        this.reclaimer = reclaimer;
        this.horizons = horizons;
        this.labels = labels;
        this.storesLeases = storesLeases;
    }

    /** Implements {@link Drafts#create} and {@link Drafts#createPartial}. */
    public DraftInfo createDraft(TreeSide origin, SubtreeClone clone, long toParent, PathSelection selection) {
        String mount = origin.reads.mountName;
        NamespaceReads latest = mounts.reads(runner.latest(), mount);
        requireLive(latest, origin.top(), "the origin", "");
        latest.requireDirectory(toParent);
        if (isAtOrBelow(latest, toParent, origin.top())) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot create a draft inside its origin, directory "
                    + origin.top() + " of mount " + mount + "; choose a path outside that directory");
        }
        boolean isAtLabel = !selection.isPartial()
                && labels.ofDataset(latest, origin.top()).stream()
                        .anyMatch(one -> one.rootInode() == origin.top() && one.readVersion() == origin.version());
        long inode = clone.run(selection, (changes, top) -> DraftTable.add(changes, mount, top, origin.top(),
                selection.isPartial() ? Base.PARTIAL_DRAFT : Base.DRAFT, isAtLabel ? origin.version() : 0));
        DraftInfo draft = DraftTable.pinOwnTree(attempts, horizons, new Mounts.Registered(mount, latest.mount), inode);
        if (selection.isPartial()) {
            requireUnchangedUntilBase(origin, draft);
        }
        return draft;
    }

    /** Drops a new draft if its origin has changed since the copied version. A merge can detect only the changes after the base version. */
    private void requireUnchangedUntilBase(TreeSide origin, DraftInfo draft) {
        try (History.Retention _ = runner.history().retain(draft.baseVersion(), "draft");
                TreeWork work = new TreeWork(ports, _ -> {})) {
            TreeNode copied = new TreeNode.Reader(origin.reads).inode(origin.top());
            TreeNode atBase = new TreeNode.Reader(mounts.reads(runner.viewAt(draft.baseVersion()), draft.mount()))
                    .inode(origin.top());
            if (firstDifference(copied, atBase, ChangedEntries.between(copied, atBase, runner, work), work) != null) {
                throw new NamespaceException(Reason.CONDITION_FAILED, "cannot create a partial draft of directory "
                        + origin.top() + ", which has changed since version " + origin.version()
                        + "; use a later version");
            }
        } catch (NamespaceException e) {
            dropDraft(draft.mount(), draft.inode(), false);
            throw e;
        }
    }

    /** Implements {@link Drafts#attach}. */
    public DraftInfo attachDraft(String mount, long origin, long draft) {
        long number = transactions.run(changes -> {
            NamespaceReads reads = changes.on(mount).reads;
            reads.requireDirectory(origin);
            reads.requireDirectory(draft);
            requireSeparate(reads, draft, origin);
            checkPath(changes, reads, origin);
            checkPath(changes, reads, draft);
            // A job recreates the directory with default permissions, which the merge would otherwise give to the origin.
            TreeNode.Reader reader = new TreeNode.Reader(reads, key -> check(changes, key));
            TreeNode model = reader.inode(origin);
            model.dependOnState();
            if (!TreeNode.areEqual(reader.inode(draft), model)) {
                new EntryWriter(changes, mount, _ -> {}).update(reader.inode(draft), model);
            }
            DraftTable.add(changes, mount, draft, origin, Base.ORIGIN, 0);
            return reads.mount;
        }).value();
        return DraftTable.pinOwnTree(attempts, horizons, new Mounts.Registered(mount, number), draft);
    }

    /** Implements {@link Drafts#drop}. */
    public DraftInfo dropDraft(String mount, long draft, boolean keepFiles) {
        return transactions.run(changes -> {
            NamespaceReads reads = mounts.reads(changes.txn, mount);
            DraftInfo info = DraftTable.require(reads, draft).info();
            DraftTable.delete(changes.txn, reads.mount, draft);
            if (!keepFiles && isLive(reads, draft)) {
                Entry entry = reads.entryOf(draft);
                changes.apply(new Mutation.RemoveSubtree(mount, entry.parent(), entry.name()));
            } else {
                changes.txn.releasesHistory();
            }
            return info;
        }).value();
    }

    /** Implements {@link Drafts#merge}. */
    public MergeResult merge(String mount, long draft, MergeOptions options, LongConsumer progress) {
        runner.awaitDurable();
        View view = options.version() == 0 ? runner.latest() : runner.viewAt(options.version());
        try (History.Retention _ = runner.history().retain(view.version(), "merge");
                TreeWork work = new TreeWork(ports, progress)) {
            NamespaceReads reads = CachingView.around(mounts.reads(view, mount));
            DraftInfo info = DraftTable.require(mounts.reads(runner.latest(), mount), draft).info();
            requireNotBeforeBase(info, options.version());
            TreeNode source = new TreeNode.Reader(reads).inode(draft);
            if (options.dryRun()) {
                return attemptMerge(null, runner.readVersion(), source, options, null, work);
            }
            Attempts.Done<MergeResult> done = keepingBlobs(source, true, () -> transactions.runLarge(
                    changes -> attemptMerge(changes, changes.txn.version(), source, options, null, work),
                    result -> !result.merged(), () -> work.accept(0)));
            MergeResult result = done.value();
            if (result.merged() && options.label() != null) {
                labels.committed(new Mounts.Registered(mount, reads.mount), info.origin());
            }
            return new MergeResult(result.merged(), result.draftVersion(),
                    result.commitVersion() != 0 ? result.commitVersion() : done.version(), result.changes(),
                    result.conflicts(), result.undonePaths());
        }
    }

    /** Returns the merges and the label of a client's transaction. */
    public Publication publicationOf(ChangeSet changes) {
        return new Publication(this, labels, runner, mounts, changes);
    }

    /**
     * Merges in a transaction that the caller commits.
     *
     * @param atEnd receives the actions that release the merged version after the transaction
     * @param versions receives the merge if a label would make it a version of a tracked dataset
     */
    MergeResult mergeInto(ChangeSet changes, String mount, long draft, MergeOptions options, LongConsumer progress,
            Consumer<Runnable> atEnd, Consumer<UnlabelledVersion> versions) {
        long version = options.version() == 0 ? changes.txn.version() : options.version();
        atEnd.accept(runner.history().retain(version, "merge")::close);
        NamespaceReads reads = CachingView.around(mounts.reads(runner.viewAt(version), mount));
        TreeNode source = new TreeNode.Reader(reads).inode(draft);
        Mounts.Registered registered = new Mounts.Registered(mount, reads.mount);
        FileName lease = reclaimer.beginCopy(registered, version);
        atEnd.accept(() -> {
            handOverPin(source);
            reclaimer.endCopy(registered, lease, true);
        });
        pin(source, true);
        try (TreeWork work = new TreeWork(ports, progress)) {
            return attemptMerge(changes, changes.txn.version(), source, options, versions, work);
        }
    }

    private static void requireNotBeforeBase(DraftInfo draft, long version) {
        if (version != 0 && version < draft.baseVersion()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot merge version " + version + " of draft "
                    + draft.inode() + ": the draft was created, attached or merged at the later version "
                    + draft.baseVersion());
        }
    }

    /**
     * Merges at one version of the origin.
     *
     * @param changes null for a dry run
     * @param versions null unless the merge is in a client's transaction, which may get a label later
     */
    private MergeResult attemptMerge(@Nullable ChangeSet changes, long version, TreeNode source, MergeOptions options,
            @Nullable Consumer<UnlabelledVersion> versions, TreeWork work) {
        String mount = source.reader().reads().mountName;
        long reviewed = source.reader().reads().view.version();
        NamespaceReads now = CachingView.around(mounts.reads(runner.viewAt(version), mount));
        DraftTable.Row row = DraftTable.require(now, source.inode());
        DraftInfo draft = row.info();
        requireNotBeforeBase(draft, options.version());
        requireSeparate(now, draft.inode(), draft.origin());
        CommitLabel label = options.label();
        if (label != null || options.requiresUnchangedOrigin() || draft.baseDirectory() != draft.inode()) {
            // These options and an attachment promise a certain state, which a concurrent merge of a later version has passed.
            requireNotBeforeBase(draft, reviewed);
        } else if (reviewed < draft.baseVersion()
                || (reviewed == draft.baseVersion() && (versions == null || row.parent() == 0))) {
            // An earlier or concurrent merge has included this version.
            return new MergeResult(changes != null, draft.baseVersion(), 0, 0, List.of());
        }
        work.close();
        try (History.Retention _ = runner.history().retain(draft.baseVersion(), "merge");
                History.Retention _ = runner.history().retain(version, "merge")) {
            NamespaceReads then = CachingView.around(mounts.reads(runner.viewAt(draft.baseVersion()), mount));
            TreeNode base = new TreeNode.Reader(then).inode(draft.baseDirectory());
            TreeNode target = new TreeNode.Reader(now, key -> check(changes, key)).inode(draft.origin());
            ChangedEntries changed = ChangedEntries.between(base, source, runner, work);
            if (label != null) {
                if (labels.exists(now, draft.origin(), label, row.writtenAt())
                        && firstDifference(base, source, changed, work) == null) {
                    // The caller repeats the last merge.
                    return new MergeResult(changes != null, draft.baseVersion(), changes == null ? 0 : row.writtenAt(),
                            0, List.of());
                }
                labels.check(now, draft.origin(), label);
            }
            if (options.requiresUnchangedOrigin()) {
                requireUnchanged(
                        row.base() == Base.PARTIAL_DRAFT ? new TreeNode.Reader(then).inode(draft.origin()) : base,
                        target, work);
            }
            if (row.parent() != 0 && (label != null || versions != null)) {
                try (LiveDataset live = new LiveDataset(runner, target, labels.ofDataset(now, draft.origin()), work)) {
                    if (SnapshotInfo.areTracked(live.labels) && (versions == null || !live.isAt(row.parent()))) {
                        if (changes == null) {
                            return new MergeResult(false, reviewed, 0, 0, List.of());
                        }
                        long count = writeVersion(changes, live, base, source, changed, work);
                        DraftTable.setBase(changes.txn, now.mount, row, draft.at(reviewed), List.of());
                        UnlabelledVersion written = new UnlabelledVersion(draft, row.parent(), true, null);
                        if (versions != null) {
                            versions.accept(written);
                        } else {
                            written.label(labels, changes, Objects.requireNonNull(label));
                        }
                        return new MergeResult(true, reviewed, 0, count, List.of());
                    } else if (SnapshotInfo.areTracked(live.labels) && versions != null) {
                        versions.accept(new UnlabelledVersion(draft, row.parent(), false,
                                VersionWriter.describeLoss(live, live.unlabelled().stream()
                                        .filter(one -> !LiveDataset.areSame(one.after(),
                                                source.resolve(one.path().bytes())))
                                        .toList())));
                    }
                }
            }
            MergePlan<TreeNode> plan;
            try (OriginHistory history = new OriginHistory(runner, then, now, row)) {
                plan = new MergePlan<>(new DraftSides(changed, history, work), target, options.winner(), work)
                        .compute(new Pair<>(TreePath.TOP, target.entry().name(), base, source));
            }
            List<String> undone = MergedPaths.undone(row.mergedPaths(), base, source, target);
            if (changes == null || (options.winner() == Winner.NONE && !plan.conflicts.isEmpty())) {
                return new MergeResult(false, reviewed, 0, 0, plan.conflicts, undone);
            }
            checkPath(changes, now, draft.origin());
            long count = write(changes, new Pair<>(TreePath.TOP, target.entry().name(), target, source),
                    MergeWriter.Edit.of(plan, target.entry().parent()),
                    changed, work);
            DraftTable.setBase(changes.txn, now.mount, row, draft.at(reviewed),
                    MergedPaths.sample(plan.edits, row.mergedPaths()));
            if (label != null) {
                labels.add(changes.on(mount), draft.origin(), label);
            }
            return new MergeResult(true, reviewed, 0, count, plan.conflicts, undone);
        }
    }

    /** Gives a tracked dataset the tree of a draft, and returns the number of changes. The commit checks each entry of the dataset. */
    private long writeVersion(ChangeSet changes, LiveDataset live, TreeNode base, TreeNode draft,
            ChangedEntries sinceBase, TreeWork work) {
        NamespaceReads now = live.top.reader().reads();
        checkPath(changes, now, live.top.inode());
        VersionWriter writer = new VersionWriter(changes, runner, live, work);
        writer.copyDraft(base, draft, sinceBase);
        writer.finish(List.of(base), false);
        requireFits(changes, now.mountName);
        return writer.count();
    }

    /** Reads the whole origin. The commit then checks each of its entries, and the row of each directory, which changes with a new entry. */
    private static void requireUnchanged(TreeNode base, TreeNode origin, TreeWork work) {
        Pair<TreeNode> found = firstDifference(base, origin, ChangedEntries.UNKNOWN, work);
        if (found != null) {
            throw new NamespaceException(Reason.CONDITION_FAILED, "the merge requires an unchanged origin, but ./"
                    + NameEscapes.escape(found.path().bytes())
                    + " differs from the base of the draft; start again from the current origin");
        }
    }

    static @Nullable Pair<TreeNode> firstDifference(TreeNode before, TreeNode after, ChangedEntries changed,
            TreeWork work) {
        return new PathComparison<>(new Pair<>(TreePath.TOP, null, before, after), changed, () -> work.accept(0))
                .next();
    }

    private static void requireSeparate(NamespaceReads now, long draft, long origin) {
        requireLive(now, draft, "the draft", "");
        requireLive(now, origin, "the origin of the draft", ". " + DraftInfo.ATTACH_HINT);
        if (isAtOrBelow(now, draft, origin) || isAtOrBelow(now, origin, draft)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot use draft " + draft
                    + " while it and its origin are inside one another; move one of them out");
        }
    }

    /** Keeps the blobs below an inode at the version of {@code reads} while {@code action} runs. */
    public <T> T keepingBlobs(NamespaceReads reads, long inode, Supplier<T> action) {
        return keepingBlobs(new TreeNode.Reader(reads).inode(inode), false, action);
    }

    /** Returns the number of changes. */
    private static long write(ChangeSet changes, Pair<TreeNode> tops, List<MergeWriter.Edit> edits,
            ChangedEntries sinceBase, TreeWork work) {
        String mount = Objects.requireNonNull(tops.after()).reader().reads().mountName;
        changes.deferQuotas();
        EntryWriter writer = new EntryWriter(changes, mount, work::report);
        new MergeWriter(writer, tops, edits, ChangedEntries.UNKNOWN, work).run(sinceBase.renames());
        requireFits(changes, mount);
        return writer.count();
    }

    private static void requireFits(ChangeSet changes, String mount) {
        QuotaCheck.requireNetGrowthFits(changes.on(mount), 0);
        changes.limitMemory(List.of());
        changes.requireNotTooLarge();
    }

    /**
     * Keeps the blobs of a version while {@code action} runs, with the lease of a clone. Pinning the version in the action's own transaction would make
     * a long one conflict with every move of the horizon.
     *
     * @param becomesBase whether the action stores the version as the base of the draft {@code source}
     */
    <T> T keepingBlobs(TreeNode source, boolean becomesBase, Supplier<T> action) {
        NamespaceReads reads = source.reader().reads();
        Mounts.Registered mount = new Mounts.Registered(reads.mountName, reads.mount);
        FileName lease = reclaimer.beginCopy(mount, reads.view.version());
        try {
            pin(source, becomesBase);
            T result = action.get();
            if (becomesBase) {
                handOverPin(source);
            }
            return result;
        } finally {
            reclaimer.endCopy(mount, lease, true);
        }
    }

    /**
     * Restarts a move of the horizon that has read the drafts before the merge committed. On a single server, whose leases are in memory, it would
     * otherwise see neither the new base nor the lease.
     */
    private void handOverPin(TreeNode source) {
        try {
            if (!storesLeases) {
                pin(source, false);
            }
        } catch (NamespaceException | NokvException _) {
            // The merge has committed and must not be reported as failed. Later merges read no blob of the base.
        }
    }

    private void pin(TreeNode source, boolean asTree) {
        NamespaceReads reads = source.reader().reads();
        attempts.run(txn -> {
            NamespaceReads latest = mounts.reads(txn, reads.mountName);
            mounts.admit(txn, latest.mount, latest.mountName);
            if (asTree) {
                horizons.pinTree(txn, latest, reads.view.version(), source.inode());
            } else {
                horizons.pin(txn, latest, reads.view.version(), source.inode());
            }
            return true;
        });
    }

    static void check(@Nullable ChangeSet changes, byte[] key) {
        if (changes != null) {
            changes.limitMemory(List.of());
            changes.txn.check(key);
        }
    }

    /** Makes the commit fail if a directory or one of its ancestors is moved or removed meanwhile. */
    static void checkPath(ChangeSet changes, NamespaceReads now, long directory) {
        for (long at = directory; at != 0; at = now.parentOf(at)) {
            check(changes, Keys.inode(now.mount, at));
        }
    }

    static boolean isAtOrBelow(NamespaceReads reads, long directory, long ancestor) {
        return reads.ancestors().nearestOrRoot(directory, at -> at == ancestor) == ancestor;
    }

    private static boolean isLive(NamespaceReads reads, long directory) {
        return reads.directory(directory) != null && reads.rootOf(directory) == Namespace.ROOT_INODE;
    }

    static void requireLive(NamespaceReads reads, long directory, String what, String hint) {
        if (!isLive(reads, directory)) {
            throw new NamespaceException(Reason.NOT_FOUND, what + ", directory " + directory + " of mount "
                    + reads.mountName + ", has been removed; restore it from the trash if it is still there" + hint);
        }
    }
}
