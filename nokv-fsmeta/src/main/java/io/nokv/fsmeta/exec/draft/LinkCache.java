package io.nokv.fsmeta.exec.draft;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** A cache of results that read all names of a file. Computing one for each name would take quadratic time. Not thread-safe. */
final class LinkCache<V> {
    /** Files with fewer names are not cached, so that a tree of them needs no memory. */
    private static final int MIN_NAMES = 16;
    private static final int ENTRY_BYTES = 320;

    private record Key(long inode, long version) {}

    private final Map<Key, V> results = new HashMap<>();
    private final LongConsumer memory;

    LinkCache(LongConsumer memory) {
        this.memory = memory;
    }

    V get(TreeNode file, Supplier<V> compute) {
        if (TreeNode.isDirectory(file) || file.attributes().linkCount() < MIN_NAMES) {
            return compute.get();
        }
        return results.computeIfAbsent(new Key(file.inode(), file.reader().reads().view.version()), _ -> {
            memory.accept(ENTRY_BYTES);
            return compute.get();
        });
    }
}
