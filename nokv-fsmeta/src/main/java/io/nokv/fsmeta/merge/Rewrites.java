package io.nokv.fsmeta.merge;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The searches that recognize two rewrites of one table, whose union would have each row twice. For example, both sides remove {@code t/year=1}, one
 * writes {@code t/month=1/a}, and the other {@code t/month=1/b}. Only data files count: a rewrite may leave empty subdirectories in place, and names that
 * readers skip, such as _SUCCESS and .crc.
 */
record Rewrites<N extends MergeNode<N>>(MergeSides<N> trees, LongConsumer progress) {
    private record Listing<N extends MergeNode<N>>(Supplier<List<Pair<N>>> pages, Deque<Pair<N>> subdirectories) {}

    static boolean isData(Pair<?> pair) {
        byte first = Objects.requireNonNull(pair.name()).bytes()[0];
        return first != '_' && first != '.';
    }

    /** Returns a file at or below an entry of the base that the source lacks, or null if the source has renamed them all. */
    @Nullable
    N findRemoved(Pair<N> gone) {
        Predicate<Pair<N>> isRemoved = pair -> !trees.isRenamedInSource(pair.before(), null);
        if (!isData(gone) || !isRemoved.test(gone)) {
            return null;
        }
        Pair<N> found = gone.hasDirectory() ? find(gone, isRemoved, isRemoved) : gone;
        return found == null ? null : found.before();
    }

    /** Returns whether a file of the base has stayed below a directory. */
    boolean keepsData(Pair<N> directory) {
        Predicate<Pair<N>> stays = pair -> MergeNode.areSameEntry(pair.before(), pair.after());
        return find(directory, stays, stays) != null;
    }

    /** Returns whether each side has a file that the other lacks, and neither has only moved {@code removed} within the directory. */
    boolean replaceDifferently(Pair<N> sides, N removed) {
        return has(sides, pair -> pair.before() == null) && has(sides, pair -> pair.after() == null)
                && !has(sides, pair -> MergeNode.areSameEntry(removed, pair.before())
                        || MergeNode.areSameEntry(removed, pair.after()));
    }

    private boolean has(Pair<N> top, Predicate<Pair<N>> matches) {
        return find(top, _ -> true, matches) != null;
    }

    /** Returns the first matching file. It holds one page for each level of the tree. */
    private @Nullable Pair<N> find(Pair<N> top, Predicate<Pair<N>> enters, Predicate<Pair<N>> matches) {
        Deque<Listing<N>> levels = new ArrayDeque<>(List.of(list(top)));
        while (!levels.isEmpty()) {
            Listing<N> level = levels.element();
            if (!level.subdirectories.isEmpty()) {
                levels.push(list(level.subdirectories.remove()));
                continue;
            }
            progress.accept(0);
            List<Pair<N>> page = level.pages.get();
            if (page.isEmpty()) {
                levels.pop();
            }
            for (Pair<N> pair : page.stream().filter(Rewrites::isData).toList()) {
                if (!pair.hasDirectory() && matches.test(pair)) {
                    return pair;
                } else if (pair.hasDirectory() && enters.test(pair)) {
                    level.subdirectories.add(pair);
                }
            }
        }
        return null;
    }

    private Listing<N> list(Pair<N> directory) {
        return new Listing<>(trees.all().pages(directory), new ArrayDeque<>());
    }
}
