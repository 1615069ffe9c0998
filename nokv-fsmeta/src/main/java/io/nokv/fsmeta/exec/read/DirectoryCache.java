package io.nokv.fsmeta.exec.read;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A cache of directory numbers by parent and name, for the lookup of paths. Thread-safe.
 *
 * <p>On a single server, it saves the reads of a path's ancestors. An entry stays valid until a commit announces a topic for
 * {@linkplain Topic#ofPathComponent moving} or {@linkplain Topic#ofDirectoryRemoval removing} its directory. The reclaimer announces neither, so
 * directories in the trash must not be cached.
 *
 * <p>A distributed store does not announce removals. There the entries are only hints, with which a lookup reads all its components in one batch.
 * That lookup still follows the rows, so a stale hint only costs the reads behind it.
 */
public final class DirectoryCache {
    private static final long MIN_BYTES = 7 << 20;
    /** The heap size of a {@link Name} and a {@link Directory}, without the bytes of the name. */
    private static final int ENTRY_BYTES = 80;

    @SuppressWarnings("ArrayRecordComponent") // Compared by content.
    private record Name(long mount, long parent, byte[] name) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Name that && parent == that.parent && mount == that.mount
                    && Arrays.equals(name, that.name);
        }

        @Override
        public int hashCode() {
            return Long.hashCode((parent * 31 + mount) * 0x9E3779B97F4A7C15L) + Arrays.hashCode(name);
        }
    }

    /** The directory to which a name led from version {@code from} to version {@code readAt}. */
    private record Directory(long inode, long from, long readAt) {}

    private final TxnRunner runner;
    private final boolean hasOnlyHints;
    private final BoundedCache<Name, Directory> directories;

    /** Creates a cache with a memory limit, which it raises to at least 7 MiB. */
    public DirectoryCache(TxnRunner runner, long limitBytes) {
        this.runner = runner;
        this.hasOnlyHints = runner.isDistributed();
        this.directories = BoundedCache.sharded(Math.max(limitBytes, MIN_BYTES),
                (name, _) -> ENTRY_BYTES + name.name.length);
    }

    /** Returns whether a lookup may rely on {@link #get}. It may not if it could see uncommitted writes, or start in the trash. */
    boolean isValidFor(NamespaceReads reads, long start) {
        return !hasOnlyHints && start == Namespace.ROOT_INODE && !(reads.view instanceof Txn txn && !txn.isReadOnly());
    }

    /** Returns the directory that has this name at {@code version}, or 0 if none is cached. */
    long get(long mount, long parent, byte[] name, long version) {
        Directory cached = directories.get(new Name(mount, parent, name));
        if (cached == null || version < cached.from) {
            return 0;
        }
        CommitLog log = runner.commitLog();
        boolean isValid = version <= cached.readAt
                || (log.lastChange(Topic.ofPathComponent(mount, cached.inode)) <= cached.readAt
                        && log.lastChange(Topic.ofDirectoryRemoval(mount, cached.inode)) <= cached.readAt);
        return isValid ? cached.inode : 0;
    }

    /**
     * Offers the entry of a directory that a lookup has read at {@code version}.
     *
     * @param isValid whether {@link #get} may return it; a hint need not be committed or outside the trash
     */
    void offer(long mount, NamespaceReads.Found found, long version, boolean isValid) {
        if (isValid || hasOnlyHints) {
            Name name = new Name(mount, found.parent(), found.name().bytes());
            if (isValid || hint(name) != found.inode()) {
                directories.put(name, new Directory(found.inode(), found.version(), version));
            }
        }
    }

    private long hint(Name name) {
        Directory cached = directories.get(name);
        return cached == null ? 0 : cached.inode;
    }

    /** Returns reads that have fetched the rows that a lookup of {@code components} will probably need. */
    NamespaceReads prefetch(NamespaceReads reads, long start, Iterable<byte[]> components) {
        if (!hasOnlyHints || !Inodes.mayBeDirectory(start)) {
            return reads;
        }
        Identity who = CallContext.current().identity();
        List<byte[]> keys = new ArrayList<>();
        long directory = start;
        for (byte[] component : components) {
            if (directory == 0) {
                break;
            }
            if (who != null && !who.isRoot()) {
                keys.add(Keys.inode(reads.mount, directory));
            }
            keys.add(Keys.dentry(reads.mount, directory, FileName.of(component)));
            directory = hint(new Name(reads.mount, directory, component));
        }
        if (directory != 0) {
            keys.add(Keys.directory(reads.mount, directory));
        }
        RemoteReads remote = reads.view instanceof Txn ? reads.remote() : null;
        if (remote != null) {
            // The rest of the transaction reads these rows too.
            remote.prefetch(keys);
            return reads;
        }
        if (keys.size() < 2) {
            return reads;
        }
        RowCache rows = new RowCache(reads.view);
        rows.prefetch(keys);
        return new NamespaceReads(rows, reads.mount, reads.mountName);
    }
}
