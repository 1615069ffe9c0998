package io.nokv.fsmeta.exec.draft;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.QuotaCheck;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.PathComparison;
import io.nokv.fsmeta.merge.TreePath;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transaction that applies a patch and labels its commit. Thread-safe.
 *
 * <p>The invariant is that the labelled tree is the base tree with exactly the patch's edits. The commit log shows that the directory has not changed up to
 * a recent version, at a cost that does not depend on its size. One of two checks covers the time from that version to the commit:
 * <ul>
 * <li>The first attempts require that the store has had no other change. That reads nothing.
 * <li>The later attempts read the tree, and the commit validates its rows. Writers of other directories cannot starve these.
 * </ul>
 * For example, the base is version 10, and the log has no change of the directory up to 20. A write at 21 anywhere in the store fails the commit at 22. The
 * next attempt finds that write in the log, and fails with CONDITION_FAILED if it was in the directory.
 *
 * <p>The base of a patch with a {@link Lineage} is its first parent. Each attempt lets a {@link VersionWriter} restore that tree first, so a concurrent
 * change of the directory only causes another attempt. A {@link BranchWriter} does that for a branch, without committing it.
 *
 * <p>The patch of a job has no base. Its commit depends only on the directories that its {@link JobWriter} uses.
 */
public record PatchPublisher(TxnRunner runner, Ports ports, Mounts mounts, Transactions transactions,
        CommitLabels labels, BranchWriter branches) {
    private static final int OPTIMISTIC_ATTEMPTS = 3;
    /** Repeating a patch with more batches may cost more than reading the tree. */
    private static final int MAX_OPTIMISTIC_BATCHES = 8;

    /** Implements {@link Drafts#publishPatch}. */
    public long publish(String mount, Patch patch, LongConsumer progress) {
        Lineage lineage = patch.lineage();
        if (patch.isJob() && (lineage != null || patch.baseVersion() != 0)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the patch of a job takes no base and no lineage");
        } else if (!patch.isJob() && lineage == null && patch.baseVersion() <= 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a patch needs the version of its base, not " + patch.baseVersion());
        } else if (lineage != null && (patch.baseVersion() != 0 || lineage.parents().size() > Lineage.MAX_PARENTS
                || Set.copyOf(lineage.parents()).size() < lineage.parents().size())) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a patch with a lineage takes at most "
                    + Lineage.MAX_PARENTS + " distinct parents, and no base version");
        }
        runner.awaitDurable();
        if (lineage != null && lineage.isBranch()) {
            long version = keepingParent(mount, patch, () -> publishBranch(mount, patch, lineage, progress));
            runner.awaitReplicated();
            return version;
        }
        int[] attempts = {0};
        Attempts.Done<Long> done;
        try (TreeWork work = new TreeWork(ports, progress)) {
            done = keepingParent(mount, patch,
                    () -> transactions.runLarge(changes -> attempt(changes, mount, patch, ++attempts[0], work),
                            earlier -> earlier != 0, () -> work.accept(0)));
        }
        if (done.value() != 0) {
            runner.awaitReplicated();
            return done.value();
        }
        if (patch.hasLabel()) {
            labels.committed(new Mounts.Registered(mount, mounts.number(runner.latest(), mount)), patch.directory());
        }
        return done.version();
    }

    /** Keeps the blobs of the first parent while {@code action} runs, even if its label is retired meanwhile. */
    private <T> T keepingParent(String mount, Patch patch, Supplier<T> action) {
        Lineage lineage = patch.lineage();
        NamespaceReads now = mounts.reads(runner.latest(), mount);
        if (lineage == null || lineage.parents().isEmpty()
                || PatchTable.read(now, patch.directory(), patch.id(), 0).commitVersion() != 0) {
            return action.get();
        }
        TreeMerges.requireLive(now, patch.directory(), "the target of the patch", "");
        return branches.keeping(VersionParents.of(now, patch.directory(), lineage).named().subList(0, 1), action);
    }

    private long publishBranch(String mount, Patch patch, Lineage lineage, LongConsumer progress) {
        NamespaceReads now = mounts.reads(runner.latest(), mount);
        PatchBatch head = requireHead(now, patch);
        if (head.commitVersion() != 0) {
            return head.commitVersion();
        }
        TreeMerges.requireLive(now, patch.directory(), "the target of the patch", "");
        labels.check(now, patch.directory(), patch.label());
        try (TreeWork work = new TreeWork(ports, progress)) {
            return branches.write(mount, patch.directory(), VersionParents.of(now, patch.directory(), lineage), work,
                    (changes, version) -> {
                        applyEdits(new PatchWriter(changes, mount, patch.directory(), version, work::report)::apply,
                                changes.on(mount).reads, patch, head);
                        QuotaCheck.requireNetGrowthFits(changes.on(mount), 0);
                    }, new BranchWriter.Holder() {
                        @Override
                        public long findEarlier(NamespaceReads reads) {
                            return requireHead(reads, patch).commitVersion();
                        }

                        @Override
                        public SnapshotRecord claim(MountChanges m, long version) {
                            PatchTable.markPublished(m, patch, head.batches(), version);
                            return labels.claim(m, patch.directory(), patch.label());
                        }
                    });
        }
    }

    private static PatchBatch requireHead(NamespaceReads reads, Patch patch) {
        PatchBatch head = PatchTable.read(reads, patch.directory(), patch.id(), 0);
        if (head.equals(PatchBatch.NONE) || head.attempt() != patch.attempt()) {
            throw PatchTable.gone(patch);
        }
        return head;
    }

    /** Returns the version at which an earlier call has published the patch, or 0. */
    private long attempt(ChangeSet changes, String mount, Patch patch, int attempt, TreeWork work) {
        NamespaceReads now = mounts.reads(runner.viewAt(changes.txn.version()), mount);
        PatchBatch head = requireHead(now, patch);
        if (head.commitVersion() != 0) {
            return head.commitVersion();
        }
        TreeMerges.requireLive(now, patch.directory(), "the target of the patch", "");
        Identity who = CallContext.current().identity();
        OptionalLong allChanges = !patch.isJob() && who == null && attempt <= OPTIMISTIC_ATTEMPTS
                && head.batches() <= MAX_OPTIMISTIC_BATCHES
                        ? runner.topicOfAllChanges()
                        : OptionalLong.empty();
        if (allChanges.isEmpty() && (!patch.isJob() || (patch.hasLabel() && who != null))) {
            readTree(changes, now, patch.directory(), who, work);
        }
        Lineage lineage = patch.lineage();
        if (patch.baseVersion() != 0 && hasChanged(mount, patch, patch.baseVersion(), changes.txn.version(), work)) {
            throw changed(mount, patch);
        }
        if (patch.hasLabel()) {
            labels.check(now, patch.directory(), patch.label());
        }
        TreeMerges.checkPath(changes, now, patch.directory());
        changes.deferQuotas();
        if (lineage == null) {
            applyEdits(patch.isJob()
                    ? new JobWriter(changes, mounts, mount, patch.directory(), work::report)::apply
                    : new PatchWriter(changes, mount, patch.directory(), null, work::report)::apply, now, patch, head);
            if (patch.hasLabel()) {
                labels.add(changes.on(mount), patch.directory(), patch.label());
            }
        } else {
            VersionParents parents = VersionParents.of(now, patch.directory(), lineage);
            writeVersion(changes, now, patch, parents, lineage.force(), head, work);
            if (patch.hasLabel()) {
                labels.addVersion(changes, mount, patch.directory(), patch.label(), parents.published());
            } else if (parents.named().size() != 1 || parents.named().getFirst().isTrial() || !head.edits().isEmpty()
                    || head.batches() != 1) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "a patch without a label can only show one published version, and takes no edits");
            } else {
                labels.show(changes.on(mount), parents.named().getFirst());
            }
        }
        QuotaCheck.requireNetGrowthFits(changes.on(mount), 0);
        PatchTable.markPublished(changes.on(mount), patch, head.batches(), 0);
        changes.limitMemory(List.of());
        changes.requireNotTooLarge();
        if (allChanges.isPresent()) {
            long latest = runner.readVersion();
            boolean hasChanged = hasChanged(mount, patch, changes.txn.version(), latest, work);
            if (hasChanged && lineage == null) {
                throw changed(mount, patch);
            }
            // After a change, the earlier version makes the commit conflict.
            changes.txn.requireUnchanged(allChanges.getAsLong(), hasChanged ? changes.txn.version() : latest);
        }
        return 0;
    }

    private void writeVersion(ChangeSet changes, NamespaceReads now, Patch patch, VersionParents named, boolean force,
            PatchBatch head, TreeWork work) {
        try (LiveDataset live = new LiveDataset(runner,
                new TreeNode.Reader(CachingView.around(now)).inode(patch.directory()),
                labels.ofDataset(now, patch.directory()), work)) {
            // A patch that publishes or shows a finished version stands for the author of that version.
            List<Long> earlier = patch.hasLabel()
                    ? named.published()
                    : named.named().stream().flatMap(VersionParents::parentsOf).toList();
            List<TreeNode> parents = Stream
                    .concat(named.named().stream(),
                            live.labels.stream().filter(one -> earlier.contains(one.readVersion())))
                    .distinct().map(live::treeOf).toList();
            VersionWriter version = new VersionWriter(changes, runner, live, work);
            version.switchTo(parents.isEmpty() ? null : parents.getFirst());
            applyEdits(new PatchWriter(changes, now.mountName, patch.directory(), version, work::report)::apply, now,
                    patch,
                    head);
            version.finish(parents, force);
        } finally {
            work.close();
        }
    }

    private static void applyEdits(Consumer<List<PatchEdit>> writer, NamespaceReads now, Patch patch, PatchBatch head) {
        for (int batch = 0; batch < head.batches(); batch++) {
            List<PatchEdit> edits = PatchTable.edits(now, patch.id(), batch);
            if (edits == null) {
                throw PatchTable.gone(patch);
            }
            writer.accept(edits);
        }
    }

    private static NamespaceException changed(String mount, Patch patch) {
        return new NamespaceException(Reason.CONDITION_FAILED, "directory " + patch.directory() + " of mount " + mount
                + " has changed since version " + patch.baseVersion() + "; push again");
    }

    private boolean hasChanged(String mount, Patch patch, long from, long to, TreeWork work) {
        View earlier = runner.viewAt(from);
        try (History.Retention _ = runner.history().retain(from, "push");
                History.Retention _ = runner.history().retain(to, "push")) {
            TreeNode before = new TreeNode.Reader(mounts.reads(earlier, mount)).inode(patch.directory());
            TreeNode after = new TreeNode.Reader(mounts.reads(runner.viewAt(to), mount)).inode(patch.directory());
            return TreeMerges.firstDifference(before, after, ChangedEntries.between(before, after, runner, work),
                    work) != null;
        } finally {
            work.close();
        }
    }

    /** Makes the commit validate every row of a tree, and checks that an identity may read all of it. A directory is checked before its entries. */
    private static void readTree(ChangeSet changes, NamespaceReads now, long directory, @Nullable Identity who,
            TreeWork work) {
        TreeNode top = new TreeNode.Reader(now, key -> TreeMerges.check(changes, key)).inode(directory);
        PathComparison<TreeNode> entries = new PathComparison<>(new Pair<>(TreePath.TOP, null, null, top),
                ChangedEntries.UNKNOWN,
                () -> work.accept(0));
        for (Pair<TreeNode> pair = entries.next(); pair != null; pair = entries.next()) {
            Attributes found = Objects.requireNonNull(pair.after()).attributes();
            int wanted = found.isDirectory()
                    ? Permissions.READ | Permissions.SEARCH
                    : Permissions.isRegular(found) ? Permissions.READ : 0;
            if (who != null && !new Permissions(now, who).permits(found, wanted)) {
                throw new NamespaceException(Reason.PERMISSION_DENIED, "user " + who.uid() + " may not read ./"
                        + NameEscapes.escape(pair.path().bytes()) + "; a push needs read access to the whole dataset");
            }
        }
    }
}
