package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.exec.draft.EntryPairs.Pair;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The three-way comparison of a merge. It visits the paths at which the source differs from the base, and compares the target with the base there. Where
 * both have changed a path, {@link MoveConflicts} checks where its entries went. A rollback is a merge whose base is its target, and so has no conflicts. Not thread-safe.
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

    /** A directory that the source and the target both have. */
    private final class Level {
        final Triple at;
        final TreeNode target;
        final EntryPairs entries;
        final Deque<Triple> page = new ArrayDeque<>();
        /** Whether it is in a replaced directory that is known to have no conflict. */
        final boolean isSettled;
        /** The sizes of the plan's lists before the directory was entered. */
        final List<Integer> marks = results().stream().map(List::size).toList();
        /** Whether both sides have removed one of its files. */
        boolean hasCommonRemoval;
        boolean hasNewName;

        Level(Triple at, TreeNode target, boolean isSettled) {
            this.at = at;
            this.target = target;
            this.entries = new EntryPairs(at.pair, changed);
            this.isSettled = isSettled;
        }
    }

    final List<Edit> edits = new ArrayList<>();
    final List<MergeConflict> conflicts = new ArrayList<>();
    /** The paths of the conflicts that include everything below them. */
    final List<byte[]> deepConflicts = new ArrayList<>();
    /** The entries of the base that both sides have changed. */
    private final List<Pair> contested = new ArrayList<>();
    private final ChangedEntries changed;
    private final Winner winner;
    private final @Nullable OriginHistory history;
    private final LongConsumer memory;
    private final @Nullable TreeNode targetTop;
    private final Deque<Level> levels = new ArrayDeque<>();

    /**
     * @param changed between the base and the source
     * @param history of the target; null for a rollback
     * @param memory receives the further bytes that are held, often 0
     */
    MergePlan(ChangedEntries changed, @Nullable TreeNode target, Winner winner,
            @Nullable OriginHistory history, LongConsumer memory) {
        this.changed = changed;
        this.targetTop = target;
        this.winner = winner;
        this.history = history;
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
                Triple at = level.page.remove();
                TreeNode base = at.pair.before();
                level.hasCommonRemoval |= at.target == null && at.pair.after() == null && !TreeNode.isDirectory(base)
                        && changed.moveOf(base) == null;
                level.hasNewName |= at.target == null && base == null;
                visit(at);
            } else if (!fill(level)) {
                leave(levels.pop());
            }
        }
        if (history != null && targetTop != null && !contested.isEmpty()) {
            MoveConflicts moves = new MoveConflicts(this, Objects.requireNonNull(top.after()), targetTop, memory);
            new MoveTracer(top, targetTop, changed, history, memory, moves::add).run(contested);
            moves.finish(winner);
        }
        return this;
    }

    private List<List<?>> results() {
        return List.of(edits, conflicts, deepConflicts, contested);
    }

    /** Replaces the results for a directory by one conflict, if each side has emptied it and has filled it with names of its own. */
    private void leave(Level level) {
        Triple at = level.at;
        if (level.hasCommonRemoval && level.hasNewName
                && !anyEntry(at, at.pair.before(), at.pair.after(), MergePlan::survivesAsData)
                && !anyEntry(at, at.pair.before(), at.target, MergePlan::survivesAsData)
                && anyEntry(at, at.pair.after(), at.target, pair -> pair.before() == null)) {
            for (int i = 0; i < level.marks.size(); i++) {
                List<?> list = results().get(i);
                list.subList(level.marks.get(i), list.size()).clear();
            }
            contest(at);
            conflict(at, Kind.CREATED, Kind.CREATED, at.pair.path(), true);
        }
    }

    /** Readers of tables skip names such as _SUCCESS and .crc, and a rewrite may leave those in place. */
    private static boolean survivesAsData(Pair pair) {
        byte first = Objects.requireNonNull(pair.name()).bytes()[0];
        return first != '_' && first != '.' && survives(pair);
    }

    private static boolean survives(Pair pair) {
        TreeNode was = pair.before();
        return was != null && FileIdentity.match(was, pair.after());
    }

    private boolean anyEntry(Triple at, @Nullable TreeNode a, @Nullable TreeNode b, Predicate<Pair> test) {
        EntryPairs entries = new EntryPairs(new Pair(at.pair.path(), at.pair.name(), a, b), ChangedEntries.UNKNOWN);
        for (List<Pair> page = entries.nextPage(); !page.isEmpty(); page = entries.nextPage()) {
            memory.accept(0);
            if (page.stream().anyMatch(test)) {
                return true;
            }
        }
        return false;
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
        } else if (TreeNode.isDirectory(base) && history != null && history.isRenamed(at.pair.path(), target)) {
            mergeWhole(at, Kind.CHANGED, Kind.RENAMED);
        } else {
            mergeDirectory(at, source, target);
        }
    }

    /** Merges a directory entry by entry, unless one side has replaced it and the other has changed it. */
    private void mergeDirectory(Triple at, TreeNode source, TreeNode target) {
        TreeNode base = at.pair.before();
        boolean isSettled = !levels.isEmpty() && levels.element().isSettled;
        if (base != null && !TreeNode.isDirectory(base)) {
            contest(at);
        } else if (base != null && history != null && !isSettled) {
            Kind inSource = base.inode() != source.inode() ? Kind.CREATED : Kind.CHANGED;
            Kind inTarget = isReplacedInTarget(at, target, history) ? Kind.CREATED : Kind.CHANGED;
            isSettled = inSource == Kind.CREATED || inTarget == Kind.CREATED;
            TreePath ofSource = isSettled ? firstDifference(at, base, source, changed) : null;
            TreePath ofTarget = ofSource == null ? null : firstDifference(at, base, target, ChangedEntries.UNKNOWN);
            if (ofSource != null && ofTarget != null && !areEquivalent(at)) {
                contest(at);
                conflict(at, inSource, inTarget, inSource == Kind.CHANGED ? ofSource : ofTarget, true);
                return;
            }
        }
        levels.push(new Level(at, target, isSettled));
        mergeAttributes(at, target);
    }

    /** An entry of the base that has not moved shows that a directory has only had its permissions changed. */
    private boolean isReplacedInTarget(Triple at, TreeNode target, OriginHistory origin) {
        if (!origin.isNew(target)) {
            return false;
        } else if (origin.hasLastMerge()) {
            return true;
        }
        // Any directory matches another, so it counts only if the attributes explain the change.
        boolean hasOtherAttributes = !TreeNode.areEqual(at.pair.before(), target);
        return !anyEntry(at, at.pair.before(), target,
                pair -> survives(pair) && (hasOtherAttributes || !pair.hasDirectory())
                        && !origin.hasNewName(Objects.requireNonNull(pair.after()).inode()));
    }

    /** Returns whether the source and the target have the same tree at a path, except for the times at which its files were written. */
    private boolean areEquivalent(Triple at) {
        PathComparison differences = new PathComparison(
                new Pair(at.pair.path(), at.pair.name(), at.pair.after(), at.target),
                ChangedEntries.UNKNOWN, () -> memory.accept(0));
        for (Pair pair = differences.next(); pair != null; pair = differences.next()) {
            if (pair.before() == null || pair.after() == null || !pair.before().isEquivalentTo(pair.after())) {
                return false;
            }
        }
        return true;
    }

    private void contest(Triple at) {
        if (at.pair.before() != null) {
            memory.accept(EDIT_BYTES);
            contested.add(at.pair);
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
            return;
        }
        contest(at);
        if (firstDifference(at, source, target, ChangedEntries.UNKNOWN) == null) {
            return;
        }
        if (source != null && target != null && source.isEquivalentTo(target)) {
            // The target takes the source's mtime, so that it equals the next base.
            edit(at, true);
        } else {
            boolean keptInSource = TreeNode.isDirectory(source) && inSource == Kind.CHANGED;
            conflict(at, inSource, inTarget, keptInSource ? ofSource : ofTarget, true);
        }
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
        if (isDeep) {
            deepConflicts.add(path);
        }
        if (winner == Winner.DRAFT) {
            edit(at, isDeep);
        }
    }

    private void edit(Triple at, boolean isDeep) {
        memory.accept(EDIT_BYTES);
        edits.add(new Edit(at.parent, new Pair(at.pair.path(), at.pair.name(), at.target, at.pair.after()), isDeep));
    }
}
