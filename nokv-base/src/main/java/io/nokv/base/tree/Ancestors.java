package io.nokv.base.tree;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The walks from a directory up to its root, in one version of a tree. Every method reads only as many parents as it needs, and fails with CORRUPTION
 * if they form a cycle. It is as thread-safe as its source of parents.
 */
public final class Ancestors {
    /** The parent of a root. */
    public static final long NONE = 0;

    /** The rule by which a directory's value follows from that of its parent. */
    public interface Inheritance<T> {
        T below(T ofParent, long directory);
    }

    /** Null if a cycle only ends a walk. */
    private final @Nullable String mount;
    private final LongUnaryOperator parents;

    private Ancestors(@Nullable String mount, LongUnaryOperator parents) {
        this.mount = mount;
        this.parents = parents;
    }

    /**
     * Returns the walks over a source of parents.
     *
     * @param mount the name of the mount, for error messages
     * @param parents returns the parent of a directory, or {@link #NONE}
     */
    public static Ancestors of(String mount, LongUnaryOperator parents) {
        return new Ancestors(mount, parents);
    }

    /** Returns walks that end at a cycle as if at a root, for parents that users can write. A walk may pass a directory of the cycle repeatedly. */
    public static Ancestors endingAtCycles(LongUnaryOperator parents) {
        return new Ancestors(null, parents);
    }

    /** A position on the way from one directory to its root. Not thread-safe. */
    public final class Cursor {
        private long at;
        private int index;
        private long checkpoint;

        private Cursor(long directory) {
            at = directory;
        }

        public long directory() {
            return at;
        }

        /** Moves to the parent. Returns false, and stays, at a root. */
        public boolean up() {
            long parent = parents.applyAsLong(at);
            if (Cycles.checkpoint(index + 1) == index) {
                checkpoint = at;
            }
            if (parent != NONE && parent == checkpoint && mount != null) {
                throw Cycles.error(mount, parent);
            }
            if (parent == NONE || parent == checkpoint) {
                return false;
            }
            at = parent;
            index++;
            return true;
        }
    }

    /** Returns a cursor that is at {@code directory}. */
    public Cursor from(long directory) {
        return new Cursor(directory);
    }

    /** Returns the nearest directory at or above {@code directory} that passes the test. If none does, it returns the root. */
    public long nearestOrRoot(long directory, LongPredicate test) {
        Cursor cursor = from(directory);
        boolean climbs = true;
        while (climbs) {
            climbs = !test.test(cursor.at) && cursor.up();
        }
        return cursor.at;
    }

    public long rootOf(long directory) {
        return nearestOrRoot(directory, _ -> false);
    }

    /** Returns {@code directory} and all its ancestors, the nearest first. */
    public long[] path(long directory) {
        LongStream.Builder path = LongStream.builder().add(directory);
        for (Cursor cursor = from(directory); cursor.up();) {
            path.add(cursor.at);
        }
        return path.build().toArray();
    }

    /** Returns a test of whether a directory or one of its ancestors passes {@code test}. */
    public LongPredicate atOrBelow(LongPredicate test, Memo<Boolean> memo) {
        LongFunction<@Nullable Boolean> fixed = at -> test.test(at) ? Boolean.TRUE : null;
        return directory -> inherited(directory, fixed, false, (ofParent, _) -> ofParent, memo);
    }

    /**
     * Returns a value that passes from parents to children. The walk stops at the nearest directory whose value is fixed or in the memo. It then adds
     * the values of all directories below that one to the memo.
     *
     * @param fixed returns the value of a directory that does not depend on its parent, and otherwise null
     * @param ofRoot the value of a root that has no fixed one
     */
    public <T> T inherited(long directory, LongFunction<@Nullable T> fixed, T ofRoot, Inheritance<T> rule,
            Memo<T> memo) {
        T value = known(directory, fixed, memo);
        if (value != null) {
            return value;
        }
        long[] passed = new long[8];
        int count = 0;
        for (Cursor cursor = from(directory); value == null;) {
            long at = cursor.at;
            if (cursor.up()) {
                passed = count == passed.length ? Arrays.copyOf(passed, 2 * count) : passed;
                passed[count++] = at;
                value = known(cursor.at, fixed, memo);
            } else {
                value = ofRoot;
                memo.put(at, value);
            }
        }
        for (int i = count - 1; i >= 0; i--) {
            value = rule.below(value, passed[i]);
            memo.put(passed[i], value);
        }
        return value;
    }

    /**
     * Walks up from many directories together, so that one batched read serves each level. Each directory is passed to {@code readParents} once.
     *
     * @param readParents returns the parents of those directories at which the walk should continue
     */
    public static void byLevel(Collection<Long> directories, UnaryOperator<List<Long>> readParents) {
        Set<Long> seen = new HashSet<>();
        for (List<Long> level = directories.stream().filter(seen::add).toList(); !level.isEmpty();) {
            level = readParents.apply(level).stream().filter(seen::add).toList();
        }
    }

    private static <T> @Nullable T known(long directory, LongFunction<@Nullable T> fixed, Memo<T> memo) {
        T value = fixed.apply(directory);
        return value != null ? value : memo.get(directory);
    }
}
