package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The directory numbers that recent path lookups found. On a single server, they save the reads of a path's ancestors; see {@link DirectoryCache}.
 * On a distributed store, they only let a lookup read all its components in one batch. That lookup still follows the rows, so a stale hint only
 * costs the reads behind it. Thread-safe.
 */
public final class PathHints {
    private static final int MAX_HINTS = 100_000;

    private record Name(long mount, long parent, FileName name) {}

    private final boolean enabled;
    private final Map<Name, Long> directories = new ConcurrentHashMap<>();
    private final @Nullable DirectoryCache cache;

    public PathHints(TxnRunner runner, long cacheBytes) {
        this.enabled = runner.isDistributed();
        this.cache = enabled ? null : new DirectoryCache(runner, cacheBytes);
    }

    /** Returns the cache for a walk, or null if the walk could see uncommitted writes or start in the trash. */
    @Nullable
    DirectoryCache cacheFor(NamespaceReads reads, long start) {
        return start != Namespace.ROOT_INODE || (reads.view instanceof Txn txn && !txn.isReadOnly()) ? null : cache;
    }

    /** Returns reads that have fetched the rows that a walk of {@code components} will probably need. */
    NamespaceReads prefetch(NamespaceReads reads, long start, Iterable<byte[]> components) {
        if (!enabled || !Inodes.mayBeDirectory(start)) {
            return reads;
        }
        Identity who = CallContext.current().identity();
        List<byte[]> keys = new ArrayList<>();
        Long directory = start;
        for (byte[] component : components) {
            if (directory == null) {
                break;
            }
            FileName name = FileName.of(component);
            if (who != null && !who.isRoot()) {
                keys.add(Keys.inode(reads.mount, directory));
            }
            keys.add(Keys.dentry(reads.mount, directory, name));
            directory = directories.get(new Name(reads.mount, directory, name));
        }
        if (directory != null) {
            keys.add(Keys.directory(reads.mount, directory));
        }
        RemoteReads remote = reads.view instanceof Txn ? reads.remote() : null;
        if (remote != null) {
            // The rest of the transaction reads these rows too.
            remote.prefetch(keys);
            return reads;
        }
        return keys.size() < 2
                ? reads
                : new NamespaceReads(new PrefetchedView(reads.view, keys), reads.mount, reads.mountName);
    }

    void found(long mount, NamespaceReads.Found directory) {
        if (enabled && directories.put(new Name(mount, directory.parent(), directory.name()), directory.inode()) == null
                && directories.size() > MAX_HINTS) {
            directories.clear();
        }
    }
}
