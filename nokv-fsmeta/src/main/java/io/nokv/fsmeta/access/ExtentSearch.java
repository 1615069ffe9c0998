package io.nokv.fsmeta.access;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A search for readable files that have given ranges of blobs. A request does not name the file from which it copies. The search therefore starts with
 * the files that the blobs' rows name, and then walks the user's trees. Used once.
 */
final class ExtentSearch {
    /** The limit on the entries that one search walks. */
    static final int MAX_ENTRIES = 1_000_000;
    /** A walk continues for so many entries after its last find, because the next request probably copies a neighbor. */
    private static final int READ_AHEAD_ENTRIES = 10_000;
    private static final int PAGE = 1_000;

    private record Key(String principal, String mount, BlobId blob) {}

    private record Place(long inode, long version) {}

    /** The files in which walks have seen blobs. An entry is a hint that grants nothing. Thread-safe. */
    static final class Cache {
        private final BoundedCache<Key, Place> places = BoundedCache.sharded(8 << 20, (_, _) -> 96);
    }

    private final LocalNamespace all;
    private final Rights rights;
    private final String principal;
    private final String mount;
    private final Cache cache;
    private final Map<BlobId, BlobUse> uses;
    private final BlobRanges wanted;
    /** The offset at which a file's extents are read first. Most copies keep their offsets. */
    private final long likelyOffset;
    private int entriesLeft = MAX_ENTRIES;

    /** Creates a search that removes what it finds from {@code wanted}. */
    ExtentSearch(LocalNamespace all, Rights rights, String mount, Cache cache, Map<BlobId, BlobUse> uses,
            BlobRanges wanted, long likelyOffset) {
        this.all = all;
        this.rights = rights;
        this.principal = rights.principal();
        this.mount = mount;
        this.cache = cache;
        this.uses = uses;
        this.wanted = wanted;
        this.likelyOffset = likelyOffset;
    }

    private boolean isDone() {
        return wanted.blobs().isEmpty();
    }

    /** Searches {@code target} and the files that the blobs' rows name. */
    void inRecordedFiles(ReadableFiles files, long target) {
        Set<Long> inodes = recordedFiles();
        inodes.add(target);
        inodes.forEach(inode -> inFile(files, inode));
    }

    Set<Long> recordedFiles() {
        Set<Long> inodes = new LinkedHashSet<>();
        for (BlobId blob : wanted.blobs()) {
            BlobUse.Origin origin = Objects.requireNonNull(uses.get(blob)).origin();
            if (origin != null) {
                inodes.addAll(List.of(origin.firstFile(), origin.lastFile()));
            }
        }
        inodes.remove(0L);
        return inodes;
    }

    private void inFile(ReadableFiles files, long inode) {
        Predicate<Extent> visitor = extent -> {
            BlobUse use = uses.get(extent.blob());
            BlobUse.Origin origin = use == null ? null : use.origin();
            if (origin != null && origin.firstFile() == inode && rights.owns(origin.creator())) {
                // A writer can commit the ranges of one upload separately.
                wanted.blobs().remove(extent.blob());
            }
            wanted.remove(extent);
            return !isDone();
        };
        if (!isDone()) {
            files.visit(inode, likelyOffset, Long.MAX_VALUE, visitor);
        }
        if (!isDone()) {
            files.visit(inode, 0, likelyOffset, visitor);
        }
    }

    /** Searches the latest version, the retained ones and the snapshots. */
    void inAllVersions(NamespaceView latest, long target) {
        inCachedFiles();
        // The roots of the trees that each version keeps.
        Map<Long, Set<Long>> trees = new LinkedHashMap<>();
        trees.put(latest.version(), new TreeSet<>(Set.of(Namespace.ROOT_INODE)));
        at(latest.version(), files -> inRecordedFiles(files, target));
        long firstUse = Long.MAX_VALUE;
        for (BlobId blob : List.copyOf(wanted.blobs())) {
            if (wanted.blobs().contains(blob)) {
                BlobUse use = Objects.requireNonNull(uses.get(blob));
                BlobUse.Origin origin = use.origin();
                for (long version : latest.versionsWithBlob(mount, blob)) {
                    if (firstUse == Long.MAX_VALUE) {
                        trees.putIfAbsent(version, new TreeSet<>(Set.of(Namespace.ROOT_INODE)));
                    }
                    if (origin != null) {
                        at(version, files -> List.of(origin.firstFile(), origin.lastFile())
                                .forEach(inode -> inFile(files, inode)));
                    }
                }
                firstUse = Math.min(firstUse, use.firstUse());
            }
        }
        if (isDone()) {
            return;
        }
        for (SnapshotInfo snapshot : latest.snapshots(mount)) {
            if (snapshot.readVersion() >= firstUse) {
                trees.computeIfAbsent(snapshot.readVersion(), _ -> new TreeSet<>())
                        .add(snapshot.fixed() == null ? Namespace.ROOT_INODE : snapshot.rootInode());
            }
        }
        trees.keySet().stream().skip(1).forEach(version -> at(version, files -> inRecordedFiles(files, target)));
        trees.forEach((version, roots) -> at(version, files -> walk(files, roots)));
    }

    private void at(long version, Consumer<ReadableFiles> action) {
        if (!isDone() && entriesLeft > 0) {
            ReadableFiles.at(all, mount, rights, version, action);
        }
    }

    private void inCachedFiles() {
        wanted.blobs().stream().map(blob -> cache.places.get(new Key(principal, mount, blob))).filter(Objects::nonNull)
                .distinct().toList().forEach(place -> at(place.version, files -> inFile(files, place.inode)));
    }

    private void walk(ReadableFiles files, Set<Long> roots) {
        Set<Long> granted = rights.requireRead(mount);
        Deque<Long> pending = new ArrayDeque<>(
                granted == null || roots.stream().allMatch(files::lists) ? roots : granted);
        while (!pending.isEmpty() && entriesLeft > 0) {
            long directory = pending.pop();
            if (files.lists(directory)) {
                ReadableFiles.ifReadable(() -> list(files, directory, pending));
            }
        }
    }

    private void list(ReadableFiles files, long directory, Deque<Long> pending) {
        List<Long> children = new ArrayList<>();
        FileName next = null;
        do {
            FileName after = next;
            ContentDirPage page = rights
                    .asUser(() -> all.contents().readDirPlus(mount, directory, after, PAGE, files.version()));
            for (int i = 0; i < page.contents().size(); i++) {
                Entry entry = page.page().entries().get(i);
                ContentPage content = page.contents().get(i);
                if (entry.attributes().isDirectory()) {
                    children.add(entry.inode());
                } else if (content != null && !files.isPrivate(entry.attributes())) {
                    Place place = new Place(entry.inode(), files.version());
                    content.content().extents().stream().filter(extent -> files.isPublished(entry.inode(), extent))
                            .forEach(extent -> see(place, extent));
                    if (content.next() != 0 && !isDone()) {
                        files.visit(entry.inode(), content.next(), Long.MAX_VALUE, extent -> {
                            see(place, extent);
                            return true;
                        });
                    }
                }
            }
            entriesLeft = Math.min(entriesLeft - page.contents().size(), isDone() ? READ_AHEAD_ENTRIES : MAX_ENTRIES);
            next = page.page().next();
        } while (next != null && entriesLeft > 0);
        children.reversed().forEach(pending::push);
    }

    private void see(Place place, Extent extent) {
        wanted.remove(extent);
        cache.places.put(new Key(principal, mount, extent.blob()), place);
    }
}
