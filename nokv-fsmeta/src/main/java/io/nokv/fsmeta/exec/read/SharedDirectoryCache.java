package io.nokv.fsmeta.exec.read;

import io.nokv.base.memory.BoundedCache;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory cache of a store with several servers, where an announcement or a read can cost a round trip. Thread-safe.
 *
 * <p>The removal of an empty directory is not announced. A lookup instead checks that the last cached directory of its path exists. That proves all
 * directories above it, because numbers are never reused and only empty directories are removed. Outdated entries serve as hints, with which a lookup
 * reads its other components in one batch.
 */
public final class SharedDirectoryCache extends DirectoryCache {
    /** The places of directories take this fraction of the memory, and at least {@link #MIN_PLACE_BYTES}. */
    private static final int PLACE_SHARE = 16;
    private static final long MIN_PLACE_BYTES = 1 << 19;
    /** The heap size of a key and a place, without the name's bytes. */
    private static final int PLACE_BYTES = 160;

    private record Key(long mount, long directory) {}

    /** @param validity has the versions at which the place is known to hold */
    private record Place(EntryKey place, NameTable.Entry validity) {}

    /** The way up, from which the paths of results are built. */
    private final BoundedCache<Key, Place> places;

    public SharedDirectoryCache(TxnRunner runner, long limitBytes, long maxLoanBytes) {
        super(runner, limitBytes - limitBytes / PLACE_SHARE, maxLoanBytes);
        this.places = new BoundedCache<>(Math.max(limitBytes / PLACE_SHARE, MIN_PLACE_BYTES),
                (_, cached) -> PLACE_BYTES + cached.place.name().length());
    }

    @Override
    @Nullable
    EntryKey placeOf(NamespaceReads reads, long directory) {
        Place cached = isChangedBy(reads, directory) ? null : places.get(new Key(reads.mount, directory));
        return cached != null && isCurrent(reads.mount, directory, cached.validity, reads.view.version())
                ? cached.place
                : null;
    }

    @Override
    void offerPlace(NamespaceReads reads, long directory, EntryKey place, long rowVersion) {
        if (rowVersion != 0 && !isChangedBy(reads, directory) && !isOfBranch(reads.view.version())) {
            places.put(new Key(reads.mount, directory),
                    new Place(place, new NameTable.Entry(directory, rowVersion, reads.view.version())));
        }
    }

    @Override
    public void removed(Txn txn, long mount, long directory) {}

    @Override
    boolean isKnownRemoved(CommitLog log, long mount, long directory, long readAt) {
        return false;
    }

    @Override
    boolean mayMissRemovals(NamespaceReads reads) {
        return true;
    }

    @Override
    void offerHint(long mount, Found found) {
        byte[] name = found.name().bytes();
        if (hint(mount, found.parent(), name) != found.inode()) {
            putHint(mount, found.parent(), name, found.inode());
        }
    }

    @Override
    NamespaceReads prefetch(NamespaceReads reads, long start, Collection<byte[]> components, boolean usesCache) {
        if (!Inodes.mayBeDirectory(start)) {
            return reads;
        }
        Identity who = CallContext.current().identity();
        List<byte[]> keys = new ArrayList<>();
        if (usesCache && components.isEmpty() && !Inodes.isRoot(start)) {
            keys.add(Keys.inode(reads.mount, start));
        }
        long directory = start;
        int left = components.size();
        for (Iterator<byte[]> names = components.iterator(); directory != 0 && left > 0; left--) {
            byte[] component = names.next();
            long next = hint(reads.mount, directory, component);
            // Below an outdated entry, the walk returns to the cache.
            if (left == 1 || !usesCache || get(reads, directory, component) == 0) {
                keys.add(Keys.dentry(reads.mount, directory, FileName.of(component)));
                if (who != null && !who.isRoot() && !usesCache) {
                    keys.add(Keys.inode(reads.mount, directory));
                }
            }
            directory = next;
        }
        if (directory != 0) {
            keys.add(Keys.directory(reads.mount, directory));
        }
        return withRows(reads, keys);
    }

    @Override
    NamespaceReads withRows(NamespaceReads reads, List<byte[]> keys) {
        RemoteReads remote = reads.view instanceof Txn ? reads.remote() : null;
        if (remote != null) {
            // The rest of the transaction reads these rows too.
            remote.prefetch(keys);
            return reads;
        }
        if (keys.size() > 1 && reads.view instanceof Txn && StatementScope.currentVersion() != 0) {
            // A statement's reader keeps the rows that it has received from leaders.
            reads.view.multiGet(keys);
        }
        if (keys.size() < 2 || reads.view instanceof Txn) {
            return reads;
        }
        RowCache rows = new RowCache(reads.view);
        rows.prefetch(keys);
        return new NamespaceReads(rows, reads.mount, reads.mountName);
    }
}
