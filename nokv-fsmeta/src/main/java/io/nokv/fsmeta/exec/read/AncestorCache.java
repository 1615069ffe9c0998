package io.nokv.fsmeta.exec.read;

import io.nokv.base.memory.BoundedCache;
import io.nokv.base.tree.Ancestors;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The results of walks up the tree that all requests of a server share. One cache holds them for all mounts. Thread-safe.
 *
 * <p>There is one rule of invalidation. Each {@link Fact} names a {@link Topic}, and every commit that may change the fact for an existing directory
 * announces that topic. A {@linkplain #memo memo} serves only the versions between two announcements. The entries of an outdated memo can no longer be
 * reached, and are evicted in their turn. A transaction that has itself changed a fact must not use its shared memo.
 */
public final class AncestorCache {
    private static final long MAX_BYTES = 12 << 20;
    private static final int KEY_BYTES = 24;

    /** A property of directories that follows from their ancestors. {@code T} is the type of its values. */
    public static final class Fact<T> {
        private static final Fact<Long> PARENT = new Fact<>(Topic.MOVES, Long.class);
        /** Whether the directory is in the trash. */
        public static final Fact<Boolean> IN_TRASH = new Fact<>(Topic.TRASH, Boolean.class);
        /** The quota scopes below the root that contain the directory's entries, sorted. */
        public static final Fact<long[]> QUOTA_SCOPES = new Fact<>(Topic.SETTINGS, long[].class);
        /** The nearest directory at or above it that has a subtree authority, or 0. */
        public static final Fact<Long> AUTHORITY = new Fact<>(Topic.SETTINGS, Long.class);
        /** True if a followed directory contains no other one. The key is the token of its follower. */
        public static final Fact<Boolean> NO_NESTED_SOURCE = new Fact<>(Topic.MOVES, Boolean.class);

        private final Topic topic;
        private final Class<T> type;

        private Fact(Topic topic, Class<T> type) {
            this.topic = topic;
            this.type = type;
        }
    }

    private record MountFact(long mount, Fact<?> fact) {}

    /** A directory in one memo. */
    private record Key(long generation, long directory) {}

    private final TxnRunner runner;
    /** The number of the current memo of each fact. */
    private final Map<MountFact, TopicCache<Long>> generations = new ConcurrentHashMap<>();
    private final AtomicLong lastGeneration = new AtomicLong();
    private final BoundedCache<Key, Object> values = new BoundedCache<>(MAX_BYTES,
            (_, value) -> KEY_BYTES + switch (value) {
                case Boolean _ -> 0;
                case long[] scopes -> BoundedCache.LONG_BYTES + (long) Long.BYTES * scopes.length;
                default -> BoundedCache.LONG_BYTES;
            });

    public AncestorCache(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns the shared memo of a fact at the version of {@code reads}. The reads must see no uncommitted change of that fact. */
    public <T> Memo<T> memo(Fact<T> fact, NamespaceReads reads) {
        MountFact key = new MountFact(reads.mount, fact);
        TopicCache<Long> current = generations.get(key);
        if (current == null) {
            current = generations.computeIfAbsent(key, _ -> new TopicCache<>(runner, fact.topic.of(reads.mount)));
        }
        long generation = current.get(reads.view.version(), lastGeneration::incrementAndGet);
        return new Memo<>() {
            @Override
            public @Nullable T get(long directory) {
                return fact.type.cast(values.get(new Key(generation, directory)));
            }

            @Override
            public void put(long directory, T value) {
                values.put(new Key(generation, directory), value);
            }
        };
    }

    /** Returns walks that take their parents from {@link #parentOf}, so that they read no other region. They must start at a directory that exists. */
    public Ancestors ancestors(NamespaceReads reads) {
        return Ancestors.of(reads.mountName, directory -> parentOf(reads, directory));
    }

    /** Returns whether {@link #parentOf} has a result for a number. That is also true of a cached directory that has since been removed. */
    public boolean exists(NamespaceReads reads, long directory) {
        return memo(Fact.PARENT, reads).get(directory) != null || reads.inode(directory) != null;
    }

    /** Caches the parent of a directory at the version of {@code reads}, unless the reading transaction has changed the directory. */
    void offerParent(NamespaceReads reads, long directory, long parent) {
        if (!DirectoryCache.isChangedBy(reads, directory)) {
            memo(Fact.PARENT, reads).put(directory, parent);
        }
    }

    /** Returns the parent of a directory that exists, or 0 for a root. It sees the moves of the reading transaction. */
    public long parentOf(NamespaceReads reads, long directory) {
        if (DirectoryCache.isChangedBy(reads, directory)) {
            return reads.parentOf(directory);
        }
        Memo<Long> parents = memo(Fact.PARENT, reads);
        Long parent = parents.get(directory);
        if (parent == null) {
            parent = reads.parentOf(directory);
            parents.put(directory, parent);
        }
        return parent;
    }
}
