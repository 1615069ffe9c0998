package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.blob.PinRange;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The search for the pinned trees that need dropped references. Used once.
 *
 * <p>It reads a file in the newest tree before its drop. The commit versions of the rows show since when the file has had that content and place, so the
 * result applies to all trees since then. The search continues before that version. Its cost therefore depends on the changes of the file and its
 * ancestors, and not on the number of trees. It ends where the file lacks the blob, because an earlier reference has a drop of its own.
 */
final class HolderSearch {
    /** A file with more extents is assumed to refer to every blob, so that dropping a huge file does not read it once for each batch. */
    private static final int MAX_SEARCHED_EXTENTS = 20_000;

    /** A reference of a file to a blob, which no version below {@code firstUse} has. */
    record Reference(long inode, BlobId blob, long firstUse) {}

    /** The directories in which a file has had its names from version {@code since} on. */
    private record Parents(Set<Long> directories, long since) {}

    /** A directory and its ancestors, which have not moved from version {@code since} on. */
    private record Ancestry(List<Long> directories, long since) {}

    private final TxnRunner runner;
    private final Mounts.Registered mount;
    private final TreeIndex trees;
    private final BiConsumer<BlobId, List<PinRange>> found;
    /** The references by the version of the next tree to read. */
    private final NavigableMap<Long, Set<Reference>> pending = new TreeMap<>();
    /** The first version of each known run of unreadable trees, by its last version. */
    private final NavigableMap<Long, Long> unreadable = new TreeMap<>();

    /** @param found receives trees that need a blob, possibly several times */
    HolderSearch(TxnRunner runner, Mounts.Registered mount, TreeIndex trees, BiConsumer<BlobId, List<PinRange>> found) {
        this.runner = runner;
        this.mount = mount;
        this.trees = trees;
        this.found = found;
    }

    /** Schedules the search of the trees below {@code version}. */
    void add(Reference reference, long version) {
        long next = trees.before(version);
        if (next != 0 && next >= reference.firstUse) {
            pending.computeIfAbsent(next, _ -> new LinkedHashSet<>()).add(reference);
        }
    }

    void run() {
        while (!pending.isEmpty()) {
            Map.Entry<Long, Set<Reference>> next = pending.pollLastEntry();
            long version = next.getKey();
            try {
                search(readsAt(version), next.getValue());
            } catch (NokvException e) {
                requireTooOld(e);
                PinRange unknown = new PinRange(PinRange.ANY_ROOT, firstUnreadable(version), version);
                next.getValue().forEach(reference -> report(reference, List.of(unknown), unknown.first()));
            }
        }
    }

    private void search(NamespaceReads reads, Set<Reference> references) {
        long version = reads.view.version();
        Map<Long, List<Reference>> byFile = new TreeMap<>();
        references.forEach(one -> byFile.computeIfAbsent(one.inode, _ -> new ArrayList<>()).add(one));
        long firstUse = references.stream().mapToLong(Reference::firstUse).min().orElseThrow();
        Iterator<View.Versioned> rows = reads.view
                .multiGetVersioned(
                        byFile.keySet().stream().map(inode -> ContentKeys.content(reads.mount, inode)).toList())
                .iterator();
        Map<Long, List<PinRange>> byDirectory = new HashMap<>();
        byFile.forEach((inode, own) -> {
            View.Versioned row = rows.next();
            if (row == null) {
                return;
            }
            Parents parents = parentsOf(reads, inode);
            List<PinRange> containing = trees.compact(parents.directories.stream()
                    .flatMap(parent -> byDirectory.computeIfAbsent(parent, _ -> treesAround(parent, firstUse, version))
                            .stream())
                    .map(range -> range.from(parents.since)).toList());
            long newest = TreeIndex.newest(containing);
            long since = Math.max(parents.since, row.version());
            if (newest < since) {
                own.forEach(reference -> add(reference, Math.max(parents.since, newest + 1)));
                return;
            }
            List<Extent> extents = StoredContent.of(reads, inode, ContentKeys.content(reads.mount, inode), row.value())
                    .extents(0, Long.MAX_VALUE, MAX_SEARCHED_EXTENTS + 1);
            if (extents.size() > MAX_SEARCHED_EXTENTS) {
                own.forEach(reference -> report(reference, containing, parents.since));
            } else {
                Set<BlobId> blobs = extents.stream().map(Extent::blob).collect(Collectors.toSet());
                own.stream().filter(reference -> blobs.contains(reference.blob))
                        .forEach(reference -> report(reference, containing, since));
            }
        });
    }

    /** Reports the trees from version {@code since} on, and schedules the earlier ones. */
    private void report(Reference reference, List<PinRange> ranges, long since) {
        found.accept(reference.blob,
                ranges.stream().map(range -> range.from(Math.max(since, reference.firstUse))).toList());
        add(reference, since);
    }

    private static Parents parentsOf(NamespaceReads reads, long inode) {
        NamespaceReads.FoundInode file = reads.inode(inode);
        if (file == null) {
            return new Parents(Set.of(), reads.view.version());
        }
        if (file.record() instanceof InodeRecord.Located at) {
            return new Parents(at.parent() == Inodes.ORPHANS ? Set.of() : Set.of(at.parent()), file.version());
        }
        // The last change of the names has either added one of these rows, or lowered the link count in the inode's row.
        Set<Long> directories = new TreeSet<>();
        long since = file.version();
        byte[] prefix = Keys.linkNames(reads.mount, inode);
        try (View.Rows names = reads.view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (names.next()) {
                directories.add(((RowKey.LinkName) RowKey.parse(names.key())).parent());
                since = Math.max(since, names.version());
            }
        }
        return new Parents(directories, since);
    }

    /** Returns the trees that contain a directory, from version {@code last} back to {@code first} or to its creation. */
    private List<PinRange> treesAround(long directory, long first, long last) {
        List<PinRange> ranges = new ArrayList<>();
        for (long version = last; version != 0 && version >= first;) {
            Ancestry ancestry;
            try {
                ancestry = ancestryOf(readsAt(version), directory);
            } catch (NokvException e) {
                requireTooOld(e);
                ancestry = new Ancestry(List.of(PinRange.ANY_ROOT), firstUnreadable(version));
            }
            for (long root : ancestry.directories) {
                ranges.add(new PinRange(root, ancestry.since, version));
            }
            version = trees.before(ancestry.since);
        }
        return trees.compact(ranges);
    }

    private static Ancestry ancestryOf(NamespaceReads reads, long directory) {
        if (!Inodes.isRoot(directory) && reads.inode(directory) == null) {
            return new Ancestry(List.of(), 0);
        }
        long[] path = reads.ancestors().path(directory);
        return new Ancestry(Arrays.stream(path).boxed().toList(), Arrays.stream(path, 0, path.length - 1)
                .map(one -> reads.view.versionOf(Keys.inode(reads.mount, one))).max().orElse(0));
    }

    /** Returns the oldest version of the run of unreadable trees that ends at {@code version}. */
    private long firstUnreadable(long version) {
        Map.Entry<Long, Long> known = unreadable.ceilingEntry(version);
        if (known != null && known.getValue() <= version) {
            return known.getValue();
        }
        long first = version;
        while (trees.before(first) != 0 && !isReadable(trees.before(first))) {
            first = trees.before(first);
        }
        unreadable.put(version, first);
        return first;
    }

    private boolean isReadable(long version) {
        try {
            var _ = runner.viewAt(version).get(ContentKeys.horizon(mount.mount()));
            return true;
        } catch (NokvException e) {
            requireTooOld(e);
            return false;
        }
    }

    /** Rethrows every failure except that of a retired snapshot. The hold of a backup keeps its blobs, but not its rows. */
    private static void requireTooOld(NokvException failure) {
        if (NamespaceException.of(failure).reason() != Reason.VERSION_TOO_OLD) {
            throw failure;
        }
    }

    private NamespaceReads readsAt(long version) {
        // The blobs of an overlay have drops of their own.
        return new NamespaceReads(runner.storedAt(version), mount.mount(), mount.name());
    }
}
