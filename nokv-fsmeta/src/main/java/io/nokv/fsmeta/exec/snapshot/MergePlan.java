package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.exec.snapshot.EntryPairs.Pair;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The three-way comparison of a merge. It visits the paths at which the source differs from the base, and compares the target with the base there. It
 * never reads the rest of the target. A rollback is a merge whose base is its target, and so has no conflicts. Not thread-safe.
 */
final class MergePlan {
    private static final int EDIT_BYTES = 640;

    /**
     * A path at which the target is to become like the source.
     *
     * @param parent the target's directory
     * @param pair the target as {@code before}, and the source as {@code after}
     * @param isDeep whether that includes everything below the path, or only a directory's attributes
     */
    record Edit(long parent, Pair pair, boolean isDeep) {}

    /** The base and the source at a path, and the target there. */
    private record Triple(Pair pair, long parent, @Nullable TreeNode target) {}

    private record Level(EntryPairs entries, TreeNode target, Deque<Triple> page) {}

    final List<Edit> edits = new ArrayList<>();
    final List<MergeConflict> conflicts = new ArrayList<>();
    private final ChangedEntries changed;
    private final Winner winner;
    private final BiPredicate<TreePath, TreeNode> isRenamedInTarget;
    private final LongConsumer memory;
    private final @Nullable TreeNode targetTop;
    private final Deque<Level> levels = new ArrayDeque<>();

    /**
     * @param changed between the base and the source
     * @param isRenamedInTarget tests whether a directory of the target is at its path because of a rename since the base
     * @param memory receives the further bytes that are held, often 0
     */
    MergePlan(ChangedEntries changed, @Nullable TreeNode target, Winner winner,
            BiPredicate<TreePath, TreeNode> isRenamedInTarget, LongConsumer memory) {
        this.changed = changed;
        this.targetTop = target;
        this.winner = winner;
        this.isRenamedInTarget = isRenamedInTarget;
        this.memory = memory;
    }

    /**
     * @param top the base as {@code before}, and the source as {@code after}
     * @param parent the directory that contains the target
     */
    MergePlan compute(Pair top, long parent) {
        visit(new Triple(top, parent, targetTop));
        while (!levels.isEmpty()) {
            Level level = levels.element();
            memory.accept(0);
            if (!level.page.isEmpty()) {
                visit(level.page.remove());
            } else if (!fill(level)) {
                levels.pop();
            }
        }
        return this;
    }

    /** Returns false at the end of the directory. */
    private static boolean fill(Level level) {
        List<Pair> all = level.entries.nextPage();
        List<Pair> pairs = all.stream()
                .filter(pair -> pair.hasDirectory() || !TreeNode.areEqual(pair.before(), pair.after())).toList();
        if (!pairs.isEmpty()) {
            List<@Nullable TreeNode> targets = level.target.reader().lookup(level.target.inode(),
                    pairs.stream().map(pair -> Objects.requireNonNull(pair.name())).toList());
            TreeNode.prefetch(targets.stream());
            for (int i = 0; i < pairs.size(); i++) {
                level.page.add(new Triple(pairs.get(i), level.target.inode(), targets.get(i)));
            }
        }
        return !all.isEmpty();
    }

    private void visit(Triple at) {
        TreeNode base = at.pair.before();
        TreeNode source = at.pair.after();
        TreeNode target = at.target;
        boolean renamedInSource = isRenamedInSource(base, source);
        if (source == null || target == null || !TreeNode.isDirectory(source) || !TreeNode.isDirectory(target)
                || renamedInSource) {
            mergeWhole(at, renamedInSource ? Kind.RENAMED : kind(base, source), kind(base, target));
        } else if (TreeNode.isDirectory(base) && isRenamedInTarget.test(at.pair.path(), target)) {
            mergeWhole(at, Kind.CHANGED, Kind.RENAMED);
        } else {
            mergeAttributes(at, target);
            levels.push(new Level(new EntryPairs(at.pair, changed), target, new ArrayDeque<>()));
        }
    }

    /** Returns whether the source has renamed the entry that was at a path, or has renamed a directory to it. */
    private boolean isRenamedInSource(@Nullable TreeNode base, @Nullable TreeNode source) {
        if (base != null && source != null && base.inode() == source.inode()) {
            return false;
        }
        return changed.moveOf(base) != null || (TreeNode.isDirectory(source) && changed.moveOf(source) != null);
    }

    private static Kind kind(@Nullable TreeNode base, @Nullable TreeNode side) {
        return base == null ? Kind.CREATED : side == null ? Kind.REMOVED : Kind.CHANGED;
    }

    /** Merges a directory that both sides have, without its entries. */
    private void mergeAttributes(Triple at, TreeNode target) {
        TreeNode base = at.pair.before();
        if (TreeNode.areEqual(base, at.pair.after())) {
            return;
        }
        target.dependOnState();
        if (TreeNode.areEqual(target, base)) {
            edit(at, false);
        } else if (!TreeNode.areEqual(target, at.pair.after())) {
            Kind kind = kind(base, target);
            conflict(at, kind, kind, at.pair.path(), false);
        }
    }

    /** Merges a path with everything below it as one unit. */
    private void mergeWhole(Triple at, Kind inSource, Kind inTarget) {
        TreeNode base = at.pair.before();
        TreeNode source = at.pair.after();
        TreeNode target = at.target;
        TreePath ofSource = firstDifference(at, base, source, changed);
        if (ofSource == null) {
            return;
        }
        TreePath ofTarget = firstDifference(at, base, target, ChangedEntries.UNKNOWN);
        if (ofTarget == null) {
            edit(at, true);
        } else if (firstDifference(at, source, target, ChangedEntries.UNKNOWN) == null) {
            if (source == null && isRenameOfRemoved(base)) {
                conflict(at, Kind.RENAMED, Kind.REMOVED, at.pair.path(), true);
            }
        } else if (source != null && target != null && source.isEquivalentTo(target)) {
            // The target takes the source's mtime, so that it equals the next base.
            edit(at, true);
        } else {
            boolean keptInSource = TreeNode.isDirectory(source) && inSource == Kind.CHANGED;
            conflict(at, inSource, inTarget, keptInSource ? ofSource : ofTarget, true);
        }
    }

    /** Returns whether the source has renamed an entry that the target has neither under the old name nor under the new one. */
    private boolean isRenameOfRemoved(@Nullable TreeNode base) {
        ChangedEntries.Rename move = changed.moveOf(base);
        return move != null && Objects.requireNonNull(targetTop).resolve(move.to().path()) == null;
    }

    private @Nullable TreePath firstDifference(Triple at, @Nullable TreeNode a, @Nullable TreeNode b,
            ChangedEntries between) {
        if (a == null || b == null) {
            return a == null && b == null ? null : at.pair.path();
        }
        if (a.reader().equals(b.reader()) && a.inode() == b.inode()) {
            return null;
        }
        Pair found = new PathComparison(new Pair(at.pair.path(), at.pair.name(), a, b), between,
                () -> memory.accept(0)).next();
        return found == null ? null : found.path();
    }

    private void conflict(Triple at, Kind inSource, Kind inTarget, TreePath changedPath, boolean isDeep) {
        byte[] path = at.pair.path().bytes();
        byte[] below = changedPath.bytes();
        memory.accept((long) EDIT_BYTES + path.length + below.length);
        conflicts.add(new MergeConflict(path, inSource, inTarget, below));
        if (winner == Winner.DRAFT) {
            edit(at, isDeep);
        }
    }

    private void edit(Triple at, boolean isDeep) {
        memory.accept(EDIT_BYTES);
        edits.add(new Edit(at.parent, new Pair(at.pair.path(), at.pair.name(), at.target, at.pair.after()), isDeep));
    }
}
