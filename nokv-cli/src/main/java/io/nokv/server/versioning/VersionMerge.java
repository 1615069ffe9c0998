package io.nokv.server.versioning;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.MergePlan;
import io.nokv.fsmeta.merge.VersionHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

    /**
     * The merged version.
     *
     * @param digest its {@link TreeDigest}
     */
    public record Result(SnapshotInfo version, String digest) {}

    /** Merges two versions from their common ancestor in the history. */
    public Result fromHistory(SnapshotInfo ours, SnapshotInfo theirs, Options options) throws IOException {
        return from(dataset.history().mergeBase(ours, theirs), ours, theirs, options);
    }

    /**
     * Applies the changes from {@code base} to {@code theirs} to our version, and returns the result.
     *
     * @throws IOException if there is a conflict. Nothing is published then
     */
    public Result from(SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs, Options options)
            throws IOException {
        SnapshotInfo result = ours.equals(theirs) || theirs.equals(base) ? ours : ours.equals(base) ? theirs : null;
        if (result == null) {
            return publish(base, ours, theirs, options);
        }
        return options.isLabelled && !result.label().equals(options.label.name())
                ? publish(result, result, result, options)
                : new Result(result, dataset.digestOf(result));
    }

    private Result publish(SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs, Options options)
            throws IOException {
        transfers.listener.phase("listing " + dataset.path(), 0);
        StoredTree target = hashed(ours, new FolderRecord());
        FolderRecord known = FolderRecord.ofListing(target);
        StoredTree source = hashed(theirs, known);
        StoredTree ancestor = hashed(base, known);
        ComposedTree tree = new ComposedTree(target);
        NavigableMap<String, Item> ourItems = new TreeMap<>(target.items);
        NavigableMap<String, Item> theirItems = new TreeMap<>(source.items);
        new HarmlessOverlaps(ancestor.items, ourItems, theirItems).remove();
        PullSides sides = new PullSides(ancestor.items, theirItems, ourItems, _ -> false);
        ListingMerge merge = new ListingMerge(sides,
                options.winner == null ? Winner.NONE : options.winner == Side.ours ? Winner.ORIGIN : Winner.DRAFT,
                RelativePaths.differing(theirItems, ourItems), transfers.listener);
        requireNone(merge.conflicts.stream().map(path -> merge.moves.containsKey(path)
                ? path + " (moved to " + merge.moves.get(path) + ")"
                : path).toList(), ours, theirs);
        for (String path : RelativePaths.differing(target.items, ourItems)) {
            Item item = ourItems.get(path);
            tree.take(path, item,
                    item != null && item.hasBytesOf(target.items.getOrDefault(path, Item.SPECIAL)) ? target : source);
        }
        merge.taken.forEach(path -> tree.take(path, theirItems.get(path), source));
        AttributeMerge attributes = new AttributeMerge(dataset, ancestor, target, source, options.winner, transfers);
        attributes.compute(sides, merge.taken, tree);
        requireNone(attributes.conflicts.stream().map(path -> path + " (its attributes)").toList(), ours, theirs);
        List<VersionPush.Parent> parents = new ArrayList<>(List.of(new VersionPush.Parent(ours, target)));
        if (!ours.equals(theirs) && containsAllOf(base, ours, theirs)) {
            parents.add(new VersionPush.Parent(theirs, source));
        }
        Result earlier = options.isLabelled || options.winner != null
                ? null
                : findEarlier(parents, tree, known, options);
        if (earlier != null) {
            return earlier;
        }
        Report report = new VersionPush(dataset, tree, parents, known, Report.between(target.items, tree.items),
                new Push.Options(options.label, options.force, false, false), transfers).merging(attributes).run();
        if (!report.conflicts().isEmpty()) {
            throw new IOException(WorkingCopy.explainUnlabelled(dataset).apply(Report.sample(report.conflicts())));
        }
        return new Result(dataset.version(options.label.name()), TreeDigest.of(tree.items));
    }

    private static void requireNone(List<String> conflicts, SnapshotInfo ours, SnapshotInfo theirs) throws IOException {
        if (!conflicts.isEmpty()) {
            throw new IOException(ours.label() + " and " + theirs.label() + " conflict at " + Report.sample(conflicts)
                    + "; choose a side for these paths with nokv merge --winner ours or --winner theirs");
        }
    }

    /**
     * Returns the label that an earlier run of the same merge has published, or null. Git also runs its driver to show a
     * committed merge. With one parent, only the message distinguishes that label from a push of the same files.
     */
    private @Nullable Result findEarlier(List<VersionPush.Parent> parents, ComposedTree tree, FolderRecord known,
            Options options) throws IOException {
        Set<Long> wanted = parents.stream().map(parent -> parent.label().readVersion()).collect(Collectors.toSet());
        for (SnapshotInfo label : dataset.versions()) {
            List<Long> found = Objects.requireNonNull(label.fixed()).parents();
            if (found != null && Set.copyOf(found).equals(wanted)
                    && (wanted.size() > 1 || VersionHistory.message(label).equals(options.label.message()))
                    && dataset.list(label, known).compareWith(tree, transfers).isEmpty()) {
                return new Result(label, TreeDigest.of(tree.items));
            }
        }
        return null;
    }

    private StoredTree hashed(SnapshotInfo version, FolderRecord known) throws IOException {
        StoredTree tree = dataset.list(version, known);
        tree.hash((_, _) -> true, transfers);
        return tree;
    }

    /** Returns whether the result has all changes of their version. That of a revert or a cherry-pick does not. */
    private boolean containsAllOf(SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs) {
        VersionHistory history = dataset.history();
        return Stream.of(ours, theirs)
                .allMatch(side -> history.ancestry(List.of(side.readVersion())).contains(base.readVersion()));
    }
}
