package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.exec.draft.EntryPairs.Pair;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Compares two trees by path. Parents come before their entries, and those in name order. Not thread-safe. */
final class PathComparison {
    private record Level(EntryPairs entries, Deque<Pair> page) {}

    private final ChangedEntries changed;
    private final Runnable tick;
    private final Deque<Level> levels = new ArrayDeque<>();
    private @Nullable Pair top;

    PathComparison(Pair top, ChangedEntries changed, Runnable tick) {
        this.top = top;
        this.changed = changed;
        this.tick = tick;
    }

    /** Returns the next pair whose two sides are not {@linkplain TreeNode#areEqual equal}, or null at the end. */
    @Nullable
    Pair next() {
        for (Pair pair = take(); pair != null; pair = take()) {
            if (pair.hasDirectory()) {
                levels.push(new Level(new EntryPairs(pair, changed), new ArrayDeque<>()));
            }
            if (!TreeNode.areEqual(pair.before(), pair.after())) {
                return pair;
            }
        }
        return null;
    }

    private @Nullable Pair take() {
        Pair next = top;
        top = null;
        while (next == null && !levels.isEmpty()) {
            Level level = levels.element();
            if (level.page.isEmpty()) {
                tick.run();
                level.page.addAll(level.entries.nextPage());
            }
            next = level.page.poll();
            if (next == null) {
                levels.pop();
            }
        }
        return next;
    }
}
