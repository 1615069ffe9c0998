package io.nokv.fsmeta.exec.read;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.read.NameTable.Entry;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A cache of directory numbers by parent and name, and of the permissions of directories, for the lookup of paths. Thread-safe.
 *
 * <p>An entry is outdated once a commit announces the {@linkplain Topic#ofPathComponent topic} of its directory, or the reader's own transaction
 * has changed the directory. The reclaimer announces nothing, so paths through the trash must not use the cache.
 *
 * <p>The subclasses differ in how they learn that an empty directory was removed. The model is {@code spec/CachedPaths.tla}.
 */
public abstract sealed class DirectoryCache permits ExclusiveDirectoryCache, SharedDirectoryCache {
    private static final long MIN_BYTES = 7 << 20;
    /** Each map of permissions takes this fraction of the memory. Many directories have the same ones, which are stored once. */
    private static final int ACCESS_SHARE = 16;
    /** The heap size of an {@link Access} and its number, without its ACL. */
    private static final int ACCESS_BYTES = 200;
    /** The number of directories whose permissions are read together. */
    private static final int ACCESS_BATCH = 2_048;
    /** The name under which the number of a directory's permissions is cached. No entry has it. */
    private static final byte[] ITSELF = {};

    /** The mode, owner and group of a directory, and its effective access ACL. Its other attributes may be those of another directory. */
    @SuppressWarnings("ArrayRecordComponent") // Compared by content.
    record Access(Attributes attributes, byte @Nullable [] acl) {
        boolean permits(Identity who, int wanted) {
            return Permissions.permits(who, attributes, wanted, _ -> acl);
        }

        private int bytes() {
            return ACCESS_BYTES + (acl == null ? 0 : acl.length);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Access that && attributes.mode() == that.attributes.mode()
                    && attributes.uid() == that.attributes.uid() && attributes.gid() == that.attributes.gid()
                    && attributes.creator().equals(that.attributes.creator()) && Arrays.equals(acl, that.acl);
        }

        @Override
        public int hashCode() {
            return Objects.hash(attributes.mode(), attributes.uid(), attributes.gid(), attributes.creator(),
                    Arrays.hashCode(acl));
        }
    }

    private final TxnRunner runner;
    /** The value of an entry is the directory's number. */
    private final NameTable table;
    private final long ownTableBytes;
    private final BoundedCache<Access, Long> accessNumbers;
    private final BoundedCache<Long, Access> accesses;
    /** Numbers are never reused, so that of evicted permissions only causes a miss. */
    private final AtomicLong lastAccessNumber = new AtomicLong();

    /** Creates a cache with a memory limit, which it raises to at least 7 MiB. It may {@link #borrow} up to {@code maxLoanBytes} more. */
    DirectoryCache(TxnRunner runner, long limitBytes, long maxLoanBytes) {
        long bytes = Math.max(limitBytes, MIN_BYTES);
        this.runner = runner;
        this.ownTableBytes = bytes - 2 * (bytes / ACCESS_SHARE);
        this.table = new NameTable(ownTableBytes + maxLoanBytes);
        table.limitTo(ownTableBytes);
        this.accessNumbers = new BoundedCache<>(bytes / ACCESS_SHARE, (access, _) -> access.bytes());
        this.accesses = new BoundedCache<>(bytes / ACCESS_SHARE, (_, access) -> access.bytes());
    }

    /** Sets the memory of another cache that this one may use beyond its own limit. A smaller loan is freed at once. */
    public final void borrow(long loanBytes) {
        table.limitTo(ownTableBytes + loanBytes);
    }

    /** Returns the directory that has this name at {@code version} unless it has been removed, or 0 if none is cached. */
    long get(long mount, long parent, byte[] name, long version) {
        Entry cached = table.get(mount, parent, name);
        return cached != null && isCurrent(mount, cached.value(), cached, version) ? cached.value() : 0;
    }

    final boolean isCurrent(long mount, long directory, Entry cached, long version) {
        CommitLog log = runner.commitLog();
        return cached.from() <= version && !isOfBranch(version) && (version <= cached.readAt()
                || (log.lastChange(Topic.ofPathComponent(mount, directory)) <= cached.readAt()
                        && !isKnownRemoved(log, mount, directory, cached.readAt())));
    }

    /** Returns whether a version has another tree than its neighbors, so that it shares no entry with them. */
    final boolean isOfBranch(long version) {
        return runner.hasOverlay(version);
    }

    /** Notes that {@code txn} removes an empty directory. */
    public abstract void removed(Txn txn, long mount, long directory);

    /** Returns whether a commit after version {@code readAt} may have announced the removal of the directory. */
    abstract boolean isKnownRemoved(CommitLog log, long mount, long directory, long readAt);

    /** Returns whether a cached directory may be gone in the view of {@code reads}. */
    abstract boolean mayMissRemovals(NamespaceReads reads);

    static @Nullable Txn writer(NamespaceReads reads) {
        return reads.view instanceof Txn txn && !txn.isReadOnly() ? txn : null;
    }

    /** Returns whether the reader has moved a directory or changed its permissions, which both write its I row, or must read every row itself. */
    static boolean isChangedBy(NamespaceReads reads, long directory) {
        Txn txn = writer(reads);
        return txn != null && (txn.recordsReads() || txn.written(Keys.inode(reads.mount, directory)) != null);
    }

    long get(NamespaceReads reads, long parent, byte[] name) {
        long directory = get(reads.mount, parent, name, reads.view.version());
        return directory == 0 || isChangedBy(reads, directory) ? 0 : directory;
    }

    /**
     * Resolves the first components of a path as far as they are cached.
     *
     * @param start a directory that exists, and that the walk has reached from the root of the mount without entering the trash
     * @param count the number of components that must be directories
     * @param prefetches whether the rows of the other components are to be read in one batch
     */
    CachedAncestors resolve(NamespaceReads reads, long start, Collection<byte[]> components, int count,
            boolean prefetches) {
        long[] chain = new long[count + 1];
        chain[0] = start;
        int size = 0;
        for (Iterator<byte[]> names = components.iterator(); size < count; size++) {
            chain[size + 1] = get(reads, chain[size], names.next());
            if (chain[size + 1] == 0) {
                break;
            }
        }
        if (!mayMissRemovals(reads)) {
            return new CachedAncestors(this, reads, chain, size, false, null);
        }
        List<byte[]> names = List.copyOf(components);
        return verify(prefetches ? prefetch(reads, chain[size], names.subList(size, names.size()), true) : reads,
                chain, size, names);
    }

    /** Shortens a chain until its last directory exists. An entry in that directory proves it, and the walk needs that entry anyway. */
    private CachedAncestors verify(NamespaceReads reads, long[] chain, int cached, List<byte[]> names) {
        for (int size = cached; size > 0; size--) {
            FileName name = size < names.size() ? nameOrNull(names.get(size)) : null;
            Found next = name == null ? null : reads.dentry(chain[size], name);
            if (next != null || reads.view.versionOf(Keys.inode(reads.mount, chain[size])) != 0) {
                return new CachedAncestors(this, reads, chain, size, name != null, next);
            }
            putHint(reads.mount, chain[size - 1], names.get(size - 1), 0);
        }
        return new CachedAncestors(this, reads, chain, 0, false, null);
    }

    /** The target of a symlink can have components that are not names. The walk handles them when it gets there. */
    private static @Nullable FileName nameOrNull(byte[] component) {
        try {
            return FileName.of(component);
        } catch (NamespaceException _) {
            return null;
        }
    }

    /**
     * Offers the entry of a directory that a lookup has read at {@code version}.
     *
     * @param isValid whether the lookup has reached it from the root of the mount without entering the trash; otherwise it is only a hint
     */
    void offer(long mount, Found found, long version, boolean isValid) {
        if (found.version() == 0 || isOfBranch(version)) {
            return;
        }
        if (isValid) {
            table.put(mount, found.parent(), found.name().bytes(), new Entry(found.inode(), found.version(), version));
        } else {
            offerHint(mount, found);
        }
    }

    /** Returns the parent and name of a directory that exists outside the trash, or null if they are not cached. */
    @Nullable
    EntryKey placeOf(NamespaceReads reads, long directory) {
        return null;
    }

    /** Offers the parent and name of a directory, from its inode row of version {@code rowVersion}. */
    void offerPlace(NamespaceReads reads, long directory, EntryKey place, long rowVersion) {}

    /** Offers an entry that a later lookup cannot rely on. */
    abstract void offerHint(long mount, Found found);

    void putHint(long mount, long parent, byte[] name, long directory) {
        // A hint is valid at no version.
        table.put(mount, parent, name, new Entry(directory, Long.MAX_VALUE, 0));
    }

    /** Returns the directory that last had this name, or 0 if none is cached. */
    long hint(long mount, long parent, byte[] name) {
        Entry cached = table.get(mount, parent, name);
        return cached == null ? 0 : cached.value();
    }

    /** Returns the permissions of a directory that exists in the view of {@code reads}. */
    Access access(NamespaceReads reads, long directory) {
        Access access = cachedAccess(reads, directory);
        access = access != null ? access : readAccess(reads, directory);
        if (access == null) {
            throw reads.damaged("directory " + directory + " is on a path, but has no inode row");
        }
        return access;
    }

    /** Returns those of some directories on which an identity has {@linkplain Permissions permissions}. It may keep one that has been removed. */
    public final long[] retainPermitted(NamespaceReads reads, long[] directories, Identity who, int wanted) {
        return retain(reads, directories, access -> access.permits(who, wanted));
    }

    /** Returns those of some directories that are not private to another login. It may keep one that has been removed. */
    public final long[] retainOpen(NamespaceReads reads, long[] directories, long login) {
        return retain(reads, directories, access -> !access.attributes.excludes(login));
    }

    @SuppressWarnings("ReferenceEquality") // Equal permissions are mostly the same cached object.
    private long[] retain(NamespaceReads reads, long[] directories, Predicate<Access> isKept) {
        long[] kept = new long[directories.length];
        int count = 0;
        Access last = null;
        boolean permits = false;
        for (int from = 0; from < directories.length; from += ACCESS_BATCH) {
            @Nullable
            Access[] batch = accesses(reads, directories, from, Math.min(ACCESS_BATCH, directories.length - from));
            for (int i = 0; i < batch.length; i++) {
                if (batch[i] != last) {
                    last = batch[i];
                    permits = last != null && isKept.test(last);
                }
                kept[count] = directories[from + i];
                count += permits ? 1 : 0;
            }
        }
        return Arrays.copyOf(kept, count);
    }

    /** Returns the permissions of a range of directories, with null for a missing one. It reads those that are not cached in one batch. */
    private @Nullable Access[] accesses(NamespaceReads reads, long[] directories, int from, int count) {
        @Nullable
        Access[] found = new Access[count];
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long directory = directories[from + i];
            found[i] = cachedAccess(reads, directory);
            if (found[i] == null && Inodes.mayBeDirectory(directory)) {
                keys.add(Keys.inode(reads.mount, directory));
                keys.add(Keys.xattr(reads.mount, directory, PosixAcl.ACCESS));
            }
        }
        if (!keys.isEmpty()) {
            NamespaceReads fetched = withRows(reads, keys);
            for (int i = 0; i < count; i++) {
                if (found[i] == null && Inodes.mayBeDirectory(directories[from + i])) {
                    found[i] = readAccess(fetched, directories[from + i]);
                }
            }
        }
        return found;
    }

    private @Nullable Access cachedAccess(NamespaceReads reads, long directory) {
        Entry cached = isChangedBy(reads, directory) ? null : table.get(reads.mount, directory, ITSELF);
        return cached != null && isCurrent(reads.mount, directory, cached, reads.view.version())
                ? accesses.get(cached.value())
                : null;
    }

    /** Reads and caches the permissions of a directory. Returns null if it does not exist. */
    private @Nullable Access readAccess(NamespaceReads reads, long directory) {
        long version = reads.view.version();
        boolean isCommitted = !isChangedBy(reads, directory) && !isOfBranch(version);
        NamespaceReads.FoundInode found = reads.inode(directory);
        if (found == null) {
            return null;
        }
        Attributes attributes = reads.accessAttributes(directory, found);
        Access access = new Access(attributes, Permissions.acl(reads, attributes));
        if (isCommitted) {
            long changed = runner.commitLog().lastChange(Topic.ofPathComponent(reads.mount, directory));
            table.put(reads.mount, directory, ITSELF, new Entry(numberOf(access), Math.min(changed, version), version));
        }
        return access;
    }

    private long numberOf(Access access) {
        Long known = accessNumbers.get(access);
        long number = known != null ? known : lastAccessNumber.incrementAndGet();
        accessNumbers.put(access, number);
        accesses.put(number, access);
        return number;
    }

    /**
     * Returns reads that have fetched the rows that a lookup of {@code components} will probably need.
     *
     * @param usesCache whether the lookup may take entries and permissions from the cache
     */
    abstract NamespaceReads prefetch(NamespaceReads reads, long start, Collection<byte[]> components,
            boolean usesCache);

    /** Returns reads that have fetched these rows in one batch, if single reads would be slower. */
    abstract NamespaceReads withRows(NamespaceReads reads, List<byte[]> keys);
}
