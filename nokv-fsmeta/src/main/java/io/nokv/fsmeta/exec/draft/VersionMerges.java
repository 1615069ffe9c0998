package io.nokv.fsmeta.exec.draft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.format.FormatFeature;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.VersionHistory;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The merges of versions of tracked datasets. A result is a {@linkplain SnapshotRecord#isTrial trial}, which a patch can publish. A repeated merge returns
 * the same trial while that has enough time left. Thread-safe.
 */
public record VersionMerges(TxnRunner runner, Ports ports, Snapshots snapshots, CommitLabels labels,
        BranchWriter branches) {
    private static final long TRIAL_MILLIS = VersionMerge.LIFETIME_MILLIS * 3 / 2;
    /** The limit on the trials of one user in a mount. The oldest ones give way. */
    private static final int MAX_TRIALS = 32;

    /** Implements {@link io.nokv.fsmeta.api.Drafts#mergeVersions}. */
    public VersionMerge.Result merge(String mount, VersionMerge merge, LongConsumer progress) {
        runner.require(FormatFeature.BRANCH_VERSIONS);
        runner.awaitDurable();
        NamespaceReads now = branches.changeSets().mounts.reads(runner.latest(), mount);
        TreeMerges.requireLive(now, merge.directory(), "the dataset", "");
        List<SnapshotInfo> versions = Snapshots.ofDataset(now, merge.directory(), true);
        List<SnapshotInfo> sides = Stream.of(merge.base(), merge.ours(), merge.theirs())
                .map(side -> VersionParents.find(versions, side.version(), side.directory())).toList();
        try (TreeWork work = new TreeWork(ports, progress)) {
            return branches.keeping(sides.stream().distinct().toList(),
                    () -> merge(now, merge, versions, sides.get(0), sides.get(1), sides.get(2), work));
        }
    }

    private VersionMerge.Result merge(NamespaceReads now, VersionMerge merge, List<SnapshotInfo> versions,
            SnapshotInfo base,
            SnapshotInfo ours, SnapshotInfo theirs, TreeWork work) {
        VersionListing ancestor = list(base, merge.part(), null, work);
        MergedVersion merged = new MergedVersion(ancestor, list(ours, merge.part(), ancestor, work),
                list(theirs, merge.part(), ancestor, work), merge.winner(), work);
        if (!merged.conflicts.isEmpty()) {
            return new VersionMerge.Result(null, "", merged.conflicts, merged.conflicts.size(), List.of(), List.of());
        }
        String key = Digest.ofText(base.readVersion() + " " + ours.readVersion() + " " + theirs.readVersion() + " "
                + merge.winner() + " " + merge.part()).firstHalf();
        long nowMillis = ports.clock().wallNanos() / 1_000_000;
        SnapshotInfo result = ours.equals(theirs) || theirs.equals(base)
                ? ours
                : ours.equals(base)
                        ? theirs
                        : versions.stream()
                                .filter(one -> one.isTrial() && one.label().equals(key)
                                        && one.rootInode() == merge.directory()
                                        && one.expiresAtMillis() - nowMillis >= VersionMerge.LIFETIME_MILLIS)
                                .findFirst().orElse(null);
        if (result == null) {
            // The result of a revert or a cherry-pick lacks some changes of their version, which is then no parent.
            VersionHistory history = labels.history(now, merge.directory(), versions);
            boolean hasBoth = Stream.of(ours, theirs)
                    .allMatch(side -> history.ancestry(List.of(side.readVersion())).contains(base.readVersion()));
            result = writeTrial(now.mountName, merge,
                    new VersionParents(hasBoth ? List.of(ours, theirs) : List.of(ours)), merged, key, work);
        }
        return new VersionMerge.Result(result, merged.digest(), List.of(), 0, merged.files.notices,
                merged.files.warnings);
    }

    private VersionListing list(SnapshotInfo version, String part, @Nullable VersionListing other, TreeWork work) {
        TreeNode top = new TreeNode.Reader(CachingView.around(branches.readsAt(version.mount(), version.readVersion())))
                .inode(version.rootInode()).resolve(part.getBytes(UTF_8));
        if (top == null || !TreeNode.isDirectory(top)) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "version " + version.readVersion() + " of the dataset has no directory " + part);
        }
        return new VersionListing(top, other, runner, work);
    }

    private SnapshotInfo writeTrial(String mount, VersionMerge merge, VersionParents parents, MergedVersion merged,
            String key, TreeWork work) {
        long version = branches.write(mount, merge.directory(), parents, work,
                (changes, writer) -> CallContext.of(null).withActor(null).call(() -> {
                    merged.write(writer.entryWriter(), Objects.requireNonNull(
                            new TreeNode.Reader(changes.on(mount).reads).inode(merge.directory())
                                    .resolve(merge.part().getBytes(UTF_8))));
                    return true;
                }), new BranchWriter.Holder() {
                    @Override
                    public long findEarlier(NamespaceReads reads) {
                        return 0;
                    }

                    @Override
                    public SnapshotRecord claim(MountChanges m, long reserved) {
                        Snapshots.listWithTrials(m.txn, m.mount, mount).stream()
                                .filter(one -> one.isTrial() && one.owner() == CallContext.current().actorId())
                                .sorted(Comparator.comparingLong(SnapshotInfo::readVersion).reversed())
                                .skip(MAX_TRIALS - 1)
                                .forEach(old -> snapshots.delete(m.txn, m.reads, old));
                        return snapshots.newTrial(m.txn, m.reads, merge.directory(), key, TRIAL_MILLIS);
                    }
                });
        return VersionParents.find(
                Snapshots.ofDataset(branches.readsAt(mount, runner.readVersion()), merge.directory(), true), version,
                merge.directory());
    }
}
