package io.nokv.fsmeta.exec.content;

import io.nokv.base.memory.BoundedCache;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.VersionRows;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link HorizonRecord}s of the mounts. Readers and the collector decide by this one row which versions still have their blobs. Thread-safe.
 *
 * <p>The store's safe point cannot serve for this: one old snapshot in any mount would keep every blob that was deleted after it.
 *
 * <p>A pinned version keeps the blobs of the whole mount. A <i>pinned tree</i> keeps only those below one directory. Its row stays as long as anything
 * pins its version, so a clone or a backup that needs the tree outlives the snapshot.
 */
public final class Horizons {
    private static final long MAX_DIRECTORY_CACHE_BYTES = 4 << 20;
    private static final long DIRECTORY_KEY_BYTES = 48;
    /** The row of a {@linkplain HorizonRecord#linked linked} version has this number plus the version. It is above all pins. */
    private static final long FIRST_LINKED = 1L << 62;

    private record TreeDirectory(long mount, long version, long root, long directory) {}

    /** The pin rows of a mount. */
    private record Pins(List<Long> versions, NavigableMap<Long, Long> trees, NavigableSet<Long> linked) {}

    private final TxnRunner runner;
    /** Whether a directory is in a pinned tree. That never changes. */
    private final BoundedCache<TreeDirectory, Boolean> directories = new BoundedCache<>(MAX_DIRECTORY_CACHE_BYTES,
            (_, _) -> DIRECTORY_KEY_BYTES);
    private final Map<Long, TopicCache<Optional<HorizonRecord>>> caches = new ConcurrentHashMap<>();
    private final Map<Long, TopicCache<Pins>> pinCaches = new ConcurrentHashMap<>();

    public Horizons(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns the horizon of a mount with all its pinned versions, or nothing if the mount has never had an upload. */
    Optional<HorizonRecord> find(View view, long mount) {
        return head(view, mount).map(head -> {
            Pins pins = pinCaches.computeIfAbsent(mount, _ -> new TopicCache<>(runner, Topic.HORIZON_PINS.of(mount)))
                    .get(view.version(), () -> readPins(view, mount));
            return new HorizonRecord(head.horizon(), head.pinned().isEmpty() ? pins.versions : head.pinned(),
                    pins.trees, pins.linked);
        });
    }

    private static Pins readPins(View view, long mount) {
        List<Long> versions = new ArrayList<>();
        NavigableMap<Long, Long> trees = new TreeMap<>();
        NavigableSet<Long> linked = new TreeSet<>();
        pinRows(mount).read(view).forEach((pin, root) -> {
            if (pin >= FIRST_LINKED) {
                linked.add(pin - FIRST_LINKED);
            } else if (HorizonRecord.isTreePin(pin)) {
                trees.put(HorizonRecord.versionOf(pin), root);
            } else {
                versions.add(pin);
            }
        });
        return new Pins(List.copyOf(versions), Collections.unmodifiableNavigableMap(trees),
                Collections.unmodifiableNavigableSet(linked));
    }

    private static VersionRows pinRows(long mount) {
        return new VersionRows(ContentKeys.horizon(mount), RowKind.HORIZON);
    }

    /** Returns the row of a mount. A row from before format 4 also lists the pinned versions. */
    private Optional<HorizonRecord> head(View view, long mount) {
        return caches.computeIfAbsent(mount, _ -> new TopicCache<>(runner, Topic.HORIZON.of(mount))).get(view.version(),
                () -> read(view, mount));
    }

    private static Optional<HorizonRecord> read(View view, long mount) {
        byte[] key = ContentKeys.horizon(mount);
        return Optional.ofNullable(view.get(key)).map(row -> NamespaceReads.decoded(key, row, HorizonRecord::decode));
    }

    /** Creates the row before a mount's first upload, which starts its collector. */
    void ensure(Txn txn, long mount) {
        if (head(txn, mount).isEmpty()) {
            txn.insert(ContentKeys.horizon(mount), HorizonRecord.FIRST.encode());
            Topic.HORIZON.announce(txn, mount);
            Topic.FIRST_UPLOAD.announce(txn, mount);
        }
    }

    /** Throws VERSION_TOO_OLD if blobs of the version that {@code reads} shows may have been released. */
    public void requireKept(NamespaceReads reads) {
        require(find(runner.latest(), reads.mount), reads.mountName, reads.view.version());
    }

    /** Throws VERSION_TOO_OLD if blobs of a file, or of the files below a directory, may have been released at the version that {@code reads} shows. */
    public void requireKept(NamespaceReads reads, long inode) {
        HorizonRecord record = find(runner.latest(), reads.mount).orElse(HorizonRecord.FIRST);
        long version = reads.view.version();
        if (!record.keeps(version)) {
            requireInTree(record, record.trees().get(version), reads, version, inode);
        }
    }

    /**
     * Returns the check of the extents that a client reads from an inode. It reads the horizon once. A file outside a pinned tree passes while its
     * blobs have not been released, because a symlink of the tree may lead to it.
     */
    ObjLongConsumer<List<Extent>> checkOfReads(NamespaceReads reads) {
        View latest = runner.latest();
        HorizonRecord record = find(latest, reads.mount).orElse(HorizonRecord.FIRST);
        long version = reads.view.version();
        Long root = record.trees().get(version);
        return record.keeps(version) ? (_, _) -> {} : (extents, inode) -> {
            if (root == null || !(tree(reads.mount, reads.mountName, version, root).contains(inode)
                    || exist(latest, reads.mount, extents))) {
                requireInTree(record, root, reads, version, inode);
            }
        };
    }

    private static boolean exist(View latest, long mount, List<Extent> extents) {
        List<BlobId> blobs = extents.stream().map(Extent::blob).distinct().toList();
        return BlobReferences.read(latest, mount, blobs).size() == blobs.size();
    }

    /** Throws VERSION_TOO_OLD unless the blobs of the version that {@code reads} shows are kept for the whole mount or for a tree. */
    public void requirePartlyKept(NamespaceReads reads) {
        long version = reads.view.version();
        require(find(runner.latest(), reads.mount).filter(record -> !record.trees().containsKey(version)),
                reads.mountName, version);
    }

    /** @param root the directory that is pinned at {@code version}, which {@code record} does not keep as a whole */
    private void requireInTree(HorizonRecord record, @Nullable Long root, NamespaceReads reads, long version,
            long inode) {
        if (root == null) {
            require(Optional.of(record), reads.mountName, version);
        } else if (!tree(reads.mount, reads.mountName, version, root).contains(inode)) {
            throw new NamespaceException(Reason.VERSION_TOO_OLD, "cannot read file contents at or below inode " + inode
                    + " of mount " + reads.mountName + " at version " + version
                    + ": their blobs may have been released, because the snapshot of that version does not hold"
                    + " the whole mount, and the inode is outside its directory; use a snapshot that contains the inode");
        }
    }

    PinnedTree tree(long mount, String mountName, long version, long root) {
        return new PinnedTree(new NamespaceReads(runner.viewAt(version), mount, mountName), root, new Memo<>() {
            @Override
            public @Nullable Boolean get(long directory) {
                return directories.get(new TreeDirectory(mount, version, root, directory));
            }

            @Override
            public void put(long directory, Boolean isInside) {
                directories.put(new TreeDirectory(mount, version, root, directory), isInside);
            }
        });
    }

    private static void require(Optional<HorizonRecord> record, String mount, long version) {
        if (record.isPresent() && !record.get().keeps(version)) {
            throw new NamespaceException(Reason.VERSION_TOO_OLD,
                    "cannot read file contents of mount " + mount + " at version " + version
                            + ": their blobs may have been released; use a snapshot of this mount, or version "
                            + record.get().horizon() + " or later");
        }
    }

    /**
     * Orders a transaction that pins a version with the moves of the horizon: a later move sees the pin, and after an earlier one the transaction runs
     * again. A check of the row would not do, because a move that has already read the pins could still commit afterwards.
     *
     * @throws NamespaceException VERSION_TOO_OLD if the horizon has passed the version
     */
    public static void pin(Txn txn, NamespaceReads reads, long version) {
        Optional<HorizonRecord> head = freeze(txn, reads.mount);
        if (head.isPresent() && !head.get().keeps(version) && !pinRows(reads.mount).contains(txn, version)) {
            require(head, reads.mountName, version);
        }
    }

    /** Works like {@link #pin(Txn, NamespaceReads, long)} for a job that reads only below {@code directory}, which may be in a pinned tree. */
    public void pin(Txn txn, NamespaceReads reads, long version, long directory) {
        Optional<HorizonRecord> head = freeze(txn, reads.mount);
        VersionRows rows = pinRows(reads.mount);
        if (head.isPresent() && !head.get().keeps(version) && !rows.contains(txn, version)) {
            requireInTree(head.get(), rows.get(txn, HorizonRecord.treePin(version)), reads, version, directory);
        }
    }

    /**
     * Pins only the blobs below {@code root}. The caller's rows must then yield {@link HorizonRecord#treePin} as their pin.
     *
     * @throws NamespaceException VERSION_TOO_OLD if the blobs of the tree may have been released
     */
    public void pinTree(Txn txn, NamespaceReads reads, long version, long root) {
        pin(txn, reads, version, root);
        Optional<HorizonRecord> head = read(txn, reads.mount);
        if (head.isEmpty()) {
            return;
        }
        VersionRows rows = pinRows(reads.mount);
        long pin = HorizonRecord.treePin(version);
        Long before = rows.get(txn, pin);
        // Below the horizon, drops have been subtracted without regard to a new tree. Its pin then keeps the whole version.
        if (before == null
                ? version >= head.get().horizon()
                : before != HorizonRecord.WHOLE_MOUNT
                        && !tree(reads.mount, reads.mountName, version, before).contains(root)) {
            rows.write(txn, Map.of(), Map.of(pin, before == null ? root : HorizonRecord.WHOLE_MOUNT));
            Topic.HORIZON_PINS.announce(txn, reads.mount);
        }
    }

    /** Works like {@link #pinTree} at the transaction's version, and also pins the blobs that the tree's symlinks reach. */
    public void pinTreeAndTargets(Txn txn, NamespaceReads reads, long root) {
        long version = txn.version();
        pinTree(txn, reads, version, root);
        VersionRows rows = pinRows(reads.mount);
        if (rows.contains(txn, HorizonRecord.treePin(version))) {
            rows.write(txn, Map.of(), Map.of(FIRST_LINKED + version, 0L));
            Topic.HORIZON_PINS.announce(txn, reads.mount);
        }
    }

    /** Records that no symlink leads out of the tree of a linked version, so that it is never walked again. */
    static void forgetSymlinks(Txn txn, long mount, long version) {
        freeze(txn, mount);
        pinRows(mount).write(txn, Map.of(FIRST_LINKED + version, 0L), Map.of());
        Topic.HORIZON_PINS.announce(txn, mount);
    }

    /** Orders a transaction as {@link #pin(Txn, NamespaceReads, long)} does, for a pin that keeps whichever blobs its version still has. */
    public static void pinRemaining(Txn txn, long mount) {
        freeze(txn, mount);
    }

    /** Makes {@code txn} conflict with every move of a mount's horizon, and returns the row. */
    static Optional<HorizonRecord> freeze(Txn txn, long mount) {
        Optional<HorizonRecord> record = read(txn, mount);
        if (record.isPresent()) {
            txn.put(ContentKeys.horizon(mount), record.get().encode());
        } else {
            txn.check(ContentKeys.horizon(mount));
        }
        return record;
    }

    /**
     * Moves the horizon forward to {@code target}, and replaces the pinned versions below it. Returns the new row.
     *
     * @param pins the pins of versions and of trees at the transaction's version
     */
    HorizonRecord advance(Txn txn, long mount, long target, LongStream pins) {
        HorizonRecord before = find(txn, mount).orElseThrow();
        List<Long> stored = head(txn, mount).orElseThrow().pinned().isEmpty() ? before.pinned() : List.of();
        long horizon = Math.max(before.horizon(), Math.min(target, txn.version()));
        NavigableSet<Long> whole = new TreeSet<>();
        NavigableMap<Long, Long> trees = new TreeMap<>();
        pins.forEach(pin -> {
            long version = HorizonRecord.versionOf(pin);
            Long root = before.trees().get(version);
            if (root != null) {
                trees.put(version, root);
            }
            boolean isOfTree = HorizonRecord.isTreePin(pin) && root != null && root != HorizonRecord.WHOLE_MOUNT;
            if (!isOfTree && version < horizon && before.keeps(version)) {
                whole.add(version);
            }
        });
        NavigableSet<Long> linked = new TreeSet<>(before.linked());
        linked.retainAll(trees.keySet());
        HorizonRecord after = new HorizonRecord(horizon, List.copyOf(whole), trees, linked);
        if (!after.equals(before)) {
            txn.put(ContentKeys.horizon(mount), new HorizonRecord(horizon, List.of()).encode());
            Topic.HORIZON.announce(txn, mount);
            if (!(stored.equals(after.pinned()) && trees.equals(before.trees()))) {
                pinRows(mount).write(txn, asRows(stored, before), asRows(after.pinned(), after));
                Topic.HORIZON_PINS.announce(txn, mount);
            }
        }
        return after;
    }

    private static Map<Long, Long> asRows(List<Long> versions, HorizonRecord record) {
        Map<Long, Long> rows = new TreeMap<>();
        versions.forEach(version -> rows.put(version, 0L));
        record.trees().forEach((version, root) -> rows.put(HorizonRecord.treePin(version), root));
        record.linked().forEach(version -> rows.put(FIRST_LINKED + version, 0L));
        return rows;
    }

    /** Returns whether the tree of a snapshot has an inode. */
    public boolean isInTree(long mount, String mountName, long version, long root, long inode) {
        return tree(mount, mountName, version, root).contains(inode);
    }
}
