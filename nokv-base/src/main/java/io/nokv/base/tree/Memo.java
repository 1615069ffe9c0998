package io.nokv.base.tree;

import io.nokv.base.memory.BoundedCache;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache of one value for each directory, where the value depends on the directory's ancestors. A memo is never corrected entry by entry. After a
 * move that may change a value, its owner replaces the whole memo.
 */
public interface Memo<T> {
    /** Returns null if the value is not cached. */
    @Nullable
    T get(long directory);

    void put(long directory, T value);

    /** Returns a thread-safe memo of its own, for one version of a tree. {@code weigher} returns the heap size of a value. */
    static <T> Memo<T> bounded(long limitBytes, ToLongFunction<T> weigher) {
        BoundedCache<Long, T> cache = new BoundedCache<>(limitBytes,
                (_, value) -> BoundedCache.LONG_BYTES + weigher.applyAsLong(value));
        return new Memo<>() {
            @Override
            public @Nullable T get(long directory) {
                return cache.get(directory);
            }

            @Override
            public void put(long directory, T value) {
                cache.put(directory, value);
            }
        };
    }

    /** Returns a {@linkplain #bounded bounded} memo for about 80,000 directories. */
    static Memo<Boolean> ofBooleans() {
        return bounded(5 << 20, _ -> 0);
    }

    /** Returns a memo that caches nothing. */
    static <T> Memo<T> none() {
        return new Memo<>() {
            @Override
            public @Nullable T get(long directory) {
                return null;
            }

            @Override
            public void put(long directory, T value) {}
        };
    }
}
