package io.nokv.fsmeta.merge;

import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The three-way comparison of a merge. It visits the paths at which the source differs from the base, and compares the target with the base there. Where
 * both have changed a path, {@link MoveConflicts} checks where its entries went. The source is a draft or a pulled version, and the target is its
 * origin or a folder. A rollback is a merge whose base is its target, and so has no conflicts. Not thread-safe.
 *
 * <p>Without a conflict, the result has every change of both sides, and no moved entry is in two places. For example, the source moves {@code in/1} to
 * {@code train/1}, and the target to {@code test/1}. No single path conflicts, but {@code in/1} is contested, and its trace leads to two paths.
 */
public final class MergePlan<N extends MergeNode<N>> {
    private static final int EDIT_BYTES = 640;

    /**
     * A path at which the target is to become like the source.
     *
     * @param parent the target's directory; null for the top
     * @param pair the target as {@code before}, and the source as {@code after}
     * @param isDeep whether that includes everything below the path, or only a directory's attributes
     */
    public record Edit<N extends MergeNode<N>>(@Nullable N parent, Pair<N> pair, boolean isDeep) {}

    /** The base and the source at a path, and the target there. */
    private record Triple<N extends MergeNode<N>>(Pair<N> pair, @Nullable N parent, @Nullable N target) {}

    /** A directory that the source and the target both have. */
    private final class Level {
        final Triple<N> at;
        final N target;
        final Supplier<List<Pair<N>>> entries;
        final Deque<Triple<N>> page = new ArrayDeque<>();
        /** Whether it is in a replaced directory that is known to have no conflict. */
        final boolean isSettled;
        /** The sizes of the plan's lists before the directory was entered. */
        final List<Integer> marks = results().stream().map(List::size).toList();
        /** Whether both sides have removed one of its files. */
        boolean hasCommonRemoval;
        boolean hasNewName;
        /** One data file at any depth that both sides have removed. */
        @Nullable
        N removedData;
        /** Whether the source has a new name in a subdirectory. */
        boolean hasNewNameBelow;

        Level(Triple<N> at, N target, boolean isSettled) {
            this.at = at;
            this.target = target;
            this.entries = changed.pages(at.pair);
            this.isSettled = isSettled;
        }
    }

    public final List<Edit<N>> edits = new ArrayList<>();
    public final List<MergeConflict> conflicts = new ArrayList<>();
    /** The paths of the conflicts that include everything below them. */
    final List<byte[]> deepConflicts = new ArrayList<>();
    /** The entries of the base that both sides have changed. */
    private final List<Pair<N>> contested = new ArrayList<>();
    private final Pairing<N> changed;
    private final Winner winner;
    private final MergeSides<N> trees;
    private final LongConsumer memory;
    private final Rewrites<N> rewrites;
    private final @Nullable N targetTop;
    private final Deque<Level> levels = new ArrayDeque<>();

    /** @param memory receives the further bytes that are held, often 0 */
    public MergePlan(MergeSides<N> trees, @Nullable N target, Winner winner, LongConsumer memory) {
        this.trees = trees;
        this.changed = trees.changedInSource();
        this.targetTop = target;
        this.winner = winner;
        this.memory = memory;
        this.rewrites = new Rewrites<>(trees, memory);
    }

    /** Fills the plan. {@code top} has the base as {@code before}, and the source as {@code after}. */
    public MergePlan<N> compute(Pair<N> top) {
        visit(new Triple<>(top, null, targetTop));
        while (!levels.isEmpty()) {
            Level level = levels.element();
            memory.accept(0);
            if (!level.page.isEmpty()) {
                Triple<N> at = level.page.remove();
                N base = at.pair.before();
                level.hasCommonRemoval |= at.target == null && at.pair.after() == null && !MergeNode.isDirectory(base)
                        && !trees.isRenamedInSource(base, null);
                level.hasNewName |= at.target == null && base == null;
                if (level.removedData == null && at.target == null && at.pair.after() == null) {
                    level.removedData = rewrites.findRemoved(at.pair);
                }
                visit(at);
            } else if (!fill(level)) {
                leave(levels.pop());
            }
        }
        if (targetTop != null && !contested.isEmpty()) {
            MoveConflicts<N> moves = new MoveConflicts<>(this, Objects.requireNonNull(top.after()), targetTop, memory);
            trees.trace(top, targetTop, contested, moves::add);
            moves.finish(winner);
        }
        return this;
    }

    private List<List<?>> results() {
        return List.of(edits, conflicts, deepConflicts, contested);
    }

    /** Replaces the results for a directory by one conflict, if each side has emptied it and has filled it with names of its own. */
    private void leave(Level level) {
        Triple<N> at = level.at;
        N removed = level.removedData;
        boolean isFlat = level.hasCommonRemoval && level.hasNewName;
        boolean hasNewName = level.hasNewName || level.hasNewNameBelow;
        boolean mayBeRewritten = isFlat || (removed != null && hasNewName);
        if (mayBeRewritten
                && (rewrites.keepsData(at.pair) || rewrites.keepsData(at.pair.with(at.pair.before(), at.target)))) {
            return;
        }
        Pair<N> sides = at.pair.with(at.pair.after(), at.target);
        if ((isFlat && trees.all().anyMatch(sides, memory, pair -> pair.before() == null))
                || (removed != null && hasNewName && rewrites.replaceDifferently(sides, removed))) {
            for (int i = 0; i < level.marks.size(); i++) {
                List<?> list = results().get(i);
                list.subList(level.marks.get(i), list.size()).clear();
            }
            contest(at);
            conflict(at, Kind.CREATED, Kind.CREATED, at.pair.path(), true);
        } else if (!levels.isEmpty() && Rewrites.isData(at.pair)) {
            Level parent = levels.element();
            parent.removedData = parent.removedData == null ? removed : parent.removedData;
            parent.hasNewNameBelow |= hasNewName;
        }
    }

    /** Returns false at the end of the directory. */
    private boolean fill(Level level) {
        List<Pair<N>> all = level.entries.get();
        List<Pair<N>> pairs = all.stream()
                .filter(pair -> pair.hasDirectory() || !MergeNode.areEqual(pair.before(), pair.after())).toList();
        if (!pairs.isEmpty()) {
            List<@Nullable N> targets = level.target.lookup(
                    pairs.stream().map(pair -> Objects.requireNonNull(pair.name())).toList());
            for (int i = 0; i < pairs.size(); i++) {
                level.page.add(new Triple<>(pairs.get(i), level.target, targets.get(i)));
            }
        }
        return !all.isEmpty();
    }

    private void visit(Triple<N> at) {
        N base = at.pair.before();
        N source = at.pair.after();
        N target = at.target;
        boolean renamedInSource = trees.isRenamedInSource(base, source);
        if (source == null || target == null || !MergeNode.isDirectory(source) || !MergeNode.isDirectory(target)
                || renamedInSource) {
            mergeWhole(at, renamedInSource ? Kind.RENAMED : kind(base, source), kind(base, target));
        } else if (MergeNode.isDirectory(base) && trees.isRenamedInTarget(at.pair.path(), target)) {
            mergeWhole(at, Kind.CHANGED, Kind.RENAMED);
        } else {
            mergeDirectory(at, source, target);
        }
    }

    /** Merges a directory entry by entry, unless one side has replaced it and the other has changed it. */
    private void mergeDirectory(Triple<N> at, N source, N target) {
        N base = at.pair.before();
        boolean isSettled = !levels.isEmpty() && levels.element().isSettled;
        if (base != null && !MergeNode.isDirectory(base)) {
            contest(at);
        } else if (base != null && !isSettled) {
            Kind inSource = trees.isReplacedInSource(base, source) ? Kind.CREATED : Kind.CHANGED;
            Kind inTarget = trees.isReplacedInTarget(at.pair.path(), base, target) ? Kind.CREATED : Kind.CHANGED;
            isSettled = inSource == Kind.CREATED || inTarget == Kind.CREATED;
            TreePath ofSource = isSettled ? firstDifference(at, base, source, changed) : null;
            TreePath ofTarget = ofSource == null ? null : firstDifference(at, base, target, trees.all());
            if (ofSource != null && ofTarget != null && !areEquivalent(at)) {
                contest(at);
                conflict(at, inSource, inTarget, inSource == Kind.CHANGED ? ofSource : ofTarget, true);
                return;
            }
        }
        levels.push(new Level(at, target, isSettled));
        mergeAttributes(at, target);
    }

    /** Returns whether the source and the target have the same tree at a path, except for the times at which its files were written. */
    private boolean areEquivalent(Triple<N> at) {
        PathComparison<N> differences = new PathComparison<>(
                new Pair<>(at.pair.path(), at.pair.name(), at.pair.after(), at.target),
                trees.all(), () -> memory.accept(0));
        for (Pair<N> pair = differences.next(); pair != null; pair = differences.next()) {
            if (pair.before() == null || pair.after() == null || !pair.before().isEquivalentTo(pair.after())) {
                return false;
            }
        }
        return true;
    }

    private void contest(Triple<N> at) {
        if (at.pair.before() != null) {
            memory.accept(EDIT_BYTES);
            contested.add(at.pair);
        }
    }

    private Kind kind(@Nullable N base, @Nullable N side) {
        return base == null ? Kind.CREATED : side == null ? Kind.REMOVED : Kind.CHANGED;
    }

    /** Merges a directory that both sides have, without its entries. */
    private void mergeAttributes(Triple<N> at, N target) {
        N base = at.pair.before();
        if (MergeNode.areEqual(base, at.pair.after())) {
            return;
        }
        target.dependOnState();
        if (MergeNode.areEqual(target, base)) {
            edit(at, false);
        } else if (!MergeNode.areEqual(target, at.pair.after())) {
            Kind kind = kind(base, target);
            conflict(at, kind, kind, at.pair.path(), false);
        }
    }

    /** Merges a path with everything below it as one unit. */
    private void mergeWhole(Triple<N> at, Kind inSource, Kind inTarget) {
        N base = at.pair.before();
        N source = at.pair.after();
        N target = at.target;
        TreePath ofSource = firstDifference(at, base, source, changed);
        if (ofSource == null) {
            return;
        }
        TreePath ofTarget = firstDifference(at, base, target, trees.all());
        if (ofTarget == null) {
            edit(at, true);
            return;
        }
        contest(at);
        if (firstDifference(at, source, target, trees.all()) == null) {
            return;
        }
        if (source != null && target != null && source.isEquivalentTo(target)) {
            // The target takes the source's mtime, so that it equals the next base.
            edit(at, true);
        } else {
            boolean keptInSource = MergeNode.isDirectory(source) && inSource == Kind.CHANGED;
            conflict(at, inSource, inTarget, keptInSource ? ofSource : ofTarget, true);
        }
    }

    private @Nullable TreePath firstDifference(Triple<N> at, @Nullable N a, @Nullable N b,
            Pairing<N> between) {
        if (a == null || b == null) {
            return a == null && b == null ? null : at.pair.path();
        }
        if (a.isSameTreeAs(b)) {
            return null;
        }
        Pair<N> found = new PathComparison<>(new Pair<>(at.pair.path(), at.pair.name(), a, b), between,
                () -> memory.accept(0)).next();
        return found == null ? null : found.path();
    }

    private void conflict(Triple<N> at, Kind inSource, Kind inTarget, TreePath changedPath, boolean isDeep) {
        byte[] path = at.pair.path().bytes();
        byte[] below = changedPath.bytes();
        memory.accept((long) EDIT_BYTES + path.length + below.length);
        conflicts.add(new MergeConflict(path, inSource, inTarget, below));
        if (isDeep) {
            deepConflicts.add(path);
        }
        if (winner == Winner.DRAFT) {
            edit(at, isDeep);
        }
    }

    private void edit(Triple<N> at, boolean isDeep) {
        memory.accept(EDIT_BYTES);
        edits.add(
                new Edit<>(at.parent, new Pair<>(at.pair.path(), at.pair.name(), at.target, at.pair.after()), isDeep));
    }
}
