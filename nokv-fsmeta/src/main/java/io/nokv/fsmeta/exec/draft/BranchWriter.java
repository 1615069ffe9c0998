package io.nokv.fsmeta.exec.draft;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.history.OverlayRecord;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.Annotations;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The creation of a version that leaves the live directory alone. Thread-safe.
 *
 * <p>It reserves a version that no commit has, and applies the mutations of a {@link VersionWriter} to a transaction that it never commits. It then stores
 * the rows of that transaction as the {@linkplain OverlayRecord overlay} of the version, in one commit with the snapshot. That commit depends on no row of
 * the live tree.
 */
public record BranchWriter(TxnRunner runner, Attempts attempts, ChangeSets changeSets, Transactions transactions,
        CommitLabels labels, TreeMerges merges) {
    /** The snapshot that holds the new version. */
    interface Holder {
        /** Returns the version that a concurrent call has published for the same request, or 0. */
        long findEarlier(NamespaceReads reads);

        /** Returns the row of the snapshot, without its parents. */
        SnapshotRecord claim(MountChanges m, long version);
    }

    /** Keeps the rows and the blobs of versions while {@code action} runs, even if their snapshots are retired meanwhile. */
    <T> T keeping(List<SnapshotInfo> versions, Supplier<T> action) {
        if (versions.isEmpty()) {
            return action.get();
        }
        SnapshotInfo first = versions.getFirst();
        try (History.Retention _ = runner.history().retain(first.readVersion(), "push")) {
            return merges.keepingBlobs(readsAt(first.mount(), first.readVersion()), first.rootInode(),
                    () -> keeping(versions.subList(1, versions.size()), action));
        }
    }

    NamespaceReads readsAt(String mount, long version) {
        return changeSets.mounts.reads(runner.viewAt(version), mount);
    }

    /**
     * Creates a version, and returns its number. The caller {@linkplain #keeping keeps} the versions whose files it uses.
     *
     * @param edits changes the tree of the first parent into the new one
     */
    long write(String mount, long directory, VersionParents parents, TreeWork work,
            BiConsumer<ChangeSet, VersionWriter> edits, Holder holder) {
        runner.require(FormatFeature.BRANCH_VERSIONS);
        // This transaction holds the safe point below the reserved version, until the snapshot does.
        try (Txn before = runner.begin()) {
            long reserved = reserveVersions(changeSets.mounts.number(before, mount));
            long version = OverlayRecord.versionBelow(reserved);
            // Both versions have the same stored tree. Nothing may be cached for the lower one before it has its overlay.
            try (Txn scratch = runner.begin(reserved)) {
                NamespaceReads stored = readsAt(mount, reserved);
                TreeMerges.requireLive(stored, directory, "the dataset", "");
                NamespaceReads atVersion = new NamespaceReads(runner.storedAt(version), stored.mount, mount);
                return merges.keepingBlobs(atVersion, directory, () -> {
                    writeTree(scratch, stored, directory, parents, work, edits);
                    long earlier = transactions.runLarge(changes -> {
                        long found = holder.findEarlier(changes.on(mount).reads);
                        if (found == 0) {
                            store(changes, stored, directory, version,
                                    holder.claim(changes.on(mount), version).withParents(parents.published()));
                            new OverlayWriter(changes, changes.on(mount), version, work).write(scratch);
                        }
                        return found;
                    }, found -> found != 0, () -> work.accept(0)).value();
                    return earlier == 0 ? version : earlier;
                });
            }
        }
    }

    /** Commits a row that expires at once, and returns the last of the versions that this commit has taken. */
    private long reserveVersions(long mount) {
        return attempts.run(txn -> {
            txn.putExpiring(Keys.overlay(mount, 0, changeSets.ports.entropy().nextLong() | 1),
                    OverlayRecord.encodePage(List.of()), 1);
            txn.annotate(Annotations.withoutEvents(), OverlayRecord.VERSION_PERIOD + 1);
            return true;
        }).version();
    }

    private void writeTree(Txn scratch, NamespaceReads stored, long directory, VersionParents parents, TreeWork work,
            BiConsumer<ChangeSet, VersionWriter> edits) {
        // The user's rights to the live entries do not count, because nobody sees these changes of them.
        CallContext unrestricted = CallContext.of(null).withActor(null);
        ChangeSet changes = changeSets.beginOverlay(scratch);
        try (LiveDataset live = LiveDataset.forOverlay(runner,
                new TreeNode.Reader(CachingView.around(stored)).inode(directory), work)) {
            VersionWriter version = new VersionWriter(changes, runner, live, work);
            SnapshotInfo first = parents.first();
            unrestricted.call(() -> {
                version.remover.endSparing();
                version.switchTo(first == null ? null : live.treeOf(first));
                labels.archive(changes, stored.mountName, directory, parents.published());
                return true;
            });
            edits.accept(changes, version);
        } finally {
            changes.ended();
        }
    }

    private void store(ChangeSet changes, NamespaceReads stored, long directory, long version,
            SnapshotRecord snapshot) {
        MountChanges m = changes.on(stored.mountName);
        if (!Arrays.equals(stored.pathOf(directory), Objects.requireNonNull(snapshot.fixed()).path().bytes())) {
            throw new NamespaceException(Reason.CONFLICT,
                    "the dataset was moved while its new version was written; try again");
        }
        changes.horizons().pinTree(m.txn, m.reads, version, directory);
        m.txn.insert(Keys.snapshot(m.mount, directory, version),
                snapshot.withShownAt(SnapshotInfo.Fixed.NEVER).encode());
    }
}
