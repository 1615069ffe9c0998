package io.nokv.server.versioning;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.MergePlan;
import io.nokv.fsmeta.merge.VersionHistory;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The merge of two versions of a dataset into a new one, by the rules of {@link MergePlan}. It needs no folder, and moves no bytes. */
public record VersionMerge(Dataset dataset, Transfers transfers) {
    /** The side that decides a conflicting path. */
    public enum Side {
        ours, theirs
    }

    /**
     * The options of a merge.
     *
     * @param isLabelled whether the user has chosen the label, which is then created even if one side is the result
     * @param winner null if a conflict prevents the merge
     * @param force whether to discard the changes of the live directory that no label holds
     */
    public record Options(CommitLabel label, boolean isLabelled, @Nullable Side winner, boolean force) {}

    /** Merges two versions from their common ancestor in the history. */
    public SnapshotInfo fromHistory(SnapshotInfo ours, SnapshotInfo theirs, Options options) throws IOException {
        return from(dataset.history().mergeBase(ours, theirs), ours, theirs, options);
    }

    /**
     * Applies the changes from {@code base} to {@code theirs} to our version, and returns the result.
     *
     * @param base null for the empty tree
     * @throws IOException if there is a conflict. Nothing is published then
     */
    public SnapshotInfo from(@Nullable SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs, Options options)
            throws IOException {
        SnapshotInfo result = ours.equals(theirs) || theirs.equals(base) ? ours : ours.equals(base) ? theirs : null;
        if (result == null) {
            return publish(base, ours, theirs, options);
        }
        return options.isLabelled && !result.label().equals(options.label.name())
                ? publish(result, result, result, options)
                : result;
    }

    private SnapshotInfo publish(@Nullable SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs, Options options)
            throws IOException {
        transfers.listener.phase("listing " + dataset.path(), 0);
        StoredTree target = hashed(ours, new FolderRecord());
        FolderRecord known = FolderRecord.ofListing(target);
        StoredTree source = hashed(theirs, known);
        NavigableMap<String, Item> ancestor = base == null ? new TreeMap<>() : hashed(base, known).items;
        ListingMerge merge = new ListingMerge(new PullSides(ancestor, source.items, target.items, _ -> false),
                options.winner == null ? Winner.NONE : options.winner == Side.ours ? Winner.ORIGIN : Winner.DRAFT,
                RelativePaths.differing(source.items, target.items), transfers.listener);
        if (!merge.conflicts.isEmpty()) {
            throw new IOException(
                    ours.label() + " and " + theirs.label() + " conflict at " + Report.sample(merge.conflicts)
                            + "; choose a side for these paths with nokv merge --winner ours or --winner theirs");
        }
        ComposedTree tree = new ComposedTree(target);
        merge.taken.forEach(path -> tree.take(path, source.items.get(path), source));
        Report report = new VersionPush(dataset, tree,
                !ours.equals(theirs) && containsAllOf(base, ours, theirs) ? List.of(target, source) : List.of(target),
                known, new Push.Options(options.label, options.force, false, false), transfers)
                .run(Report.between(target.items, tree.items), _ -> {});
        if (!report.conflicts().isEmpty()) {
            throw new IOException(
                    WorkingCopy.explainUnlabelled(dataset).apply(Report.sample(report.conflicts())));
        }
        return dataset.version(options.label.name());
    }

    private StoredTree hashed(SnapshotInfo version, FolderRecord known) throws IOException {
        StoredTree tree = dataset.list(version, known);
        tree.hash((_, _) -> true, transfers);
        return tree;
    }

    /** Returns whether the result has all changes of their version. That of a revert or a cherry-pick does not. */
    private boolean containsAllOf(@Nullable SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs) {
        VersionHistory history = dataset.history();
        return base == null || Stream.of(ours, theirs)
                .allMatch(side -> history.ancestry(List.of(side.readVersion())).contains(base.readVersion()));
    }
}
