package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A cache of the parents of directories, so that a walk up the tree reads no other region. {@link Topic#MOVES} invalidates it. Thread-safe. */
public final class AncestorCache {
    private static final int MAX_DIRECTORIES = 100_000;

    private final TxnRunner runner;
    private final Map<Long, TopicCache<Map<Long, Long>>> mounts = new ConcurrentHashMap<>();

    public AncestorCache(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns whether {@link #parentOf} has a result for a number. That is also true of a cached directory that has since been removed. */
    public boolean exists(NamespaceReads reads, long directory) {
        return parents(reads).containsKey(directory) || reads.inode(directory) != null;
    }

    private Map<Long, Long> parents(NamespaceReads reads) {
        return mounts.computeIfAbsent(reads.mount, mount -> new TopicCache<>(runner, Topic.MOVES.of(mount)))
                .get(reads.view.version(), ConcurrentHashMap::new);
    }

    /** Returns the parent of a directory that exists, or 0 for a root. */
    public long parentOf(NamespaceReads reads, long directory) {
        if (reads.view instanceof Txn txn && txn.written(Keys.inode(reads.mount, directory)) != null) {
            return reads.parentOf(directory);
        }
        Map<Long, Long> parents = parents(reads);
        Long parent = parents.get(directory);
        if (parent == null) {
            parent = reads.parentOf(directory);
            if (parents.size() >= MAX_DIRECTORIES) {
                parents.clear();
            }
            parents.put(directory, parent);
        }
        return parent;
    }
}
