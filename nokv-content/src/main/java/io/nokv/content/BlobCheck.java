package io.nokv.content;

import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A comparison of a mount's files with its blob store, or of one snapshot with its blobs and locations. It changes nothing, and clients may write meanwhile. Used once. */
public final class BlobCheck {
    private static final int PAGE = 1_000;
    /** The number of intact ranges that are cached, so that snapshots and clones do not repeat the reads. */
    private static final int MAX_CACHED_RANGES = 500_000;

    /** The kinds of findings. */
    public enum Problem {
        /** A file's blob is not in the store, or the object of its location does not exist. */
        MISSING,
        /** A file's blob is truncated or does not match its checksums. */
        DAMAGED,
        /** The database no longer keeps the blobs of a snapshot. */
        UNREADABLE,
        /** The database does not know a blob of the store, and will never release it. */
        ORPHAN,
        /** The object of a location is not the one that the file describes. */
        CHANGED,
        /** The mount does not allow a location, or the user may not read a file. */
        FORBIDDEN
    }

    /** The tree that a path is relative to: the snapshot's directory, or else {@code root}. */
    public record Tree(long root, @Nullable SnapshotInfo snapshot) {
        long version() {
            return snapshot == null ? 0 : snapshot.readVersion();
        }
    }

    /** A problem. An orphan has no tree and no path, and an unreadable snapshot has no blob. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Finding(Problem problem, @Nullable Tree tree, byte[] path, @Nullable BlobId blob, String detail) {}

    /**
     * The amount of work done.
     *
     * @param files counts a file once in each tree
     * @param unverifiedFiles the files with a blob without checksums, of which only the size was checked
     * @param releasedBlobs the blobs of the store that are in the release queue
     */
    public record Summary(long files, long unverifiedFiles, long blobs, long releasedBlobs) {}

    private final MountContents contents;
    private final Namespace namespace;
    private final String mount;
    private final boolean readsBytes;
    private final Consumer<Finding> findings;
    /** Extents at offset 0. */
    private final Set<Extent> intact = new LinkedHashSet<>();
    /** Whether one snapshot is checked, with its locations. */
    private boolean checksLocations;
    /** Null unless the symlinks of a fixed snapshot are followed. */
    private @Nullable OutsideLinks links;
    private BiConsumer<byte[], String> outside = (path, detail) -> {};
    /** The directories outside the snapshot that symlinks lead to, and those of them that have yet to be checked. */
    private final Set<Long> linkedDirectories = new HashSet<>();
    private final Deque<TreePage.Item> pending = new ArrayDeque<>();
    private long files;
    private long locations;
    private long unverifiedFiles;
    private long blobs;
    private long releasedBlobs;

    /** @param readsBytes whether checksums are verified; otherwise only the sizes of the blobs are */
    public BlobCheck(MountContents contents, boolean readsBytes, Consumer<Finding> findings) throws IOException {
        this.contents = contents;
        this.namespace = contents.namespace();
        this.mount = contents.mount();
        this.readsBytes = readsBytes;
        this.findings = findings;
    }

    /** Checks the files of the mount and its trash, those of its snapshots if requested, and then the blobs of the store. */
    public Summary run(boolean withSnapshots) throws IOException {
        BlobStore store = contents.stores().require();
        namespace.contents().blobStates(mount, List.of()); // Fails now for a user who cannot see all files.
        if (store.owner() != null) {
            contents.stores().requireOwned(store);
        }
        check(new Tree(Namespace.ROOT_INODE, null));
        if (namespace.batchGetAttr(mount, List.of(Namespace.TRASH_INODE), 0).get(0) != null) {
            check(new Tree(Namespace.TRASH_INODE, null));
        }
        for (SnapshotInfo snapshot : withSnapshots ? namespace.snapshots(mount) : List.<SnapshotInfo>of()) {
            checkSnapshot(new Tree(snapshot.rootInode(), snapshot));
        }
        List<BlobId> batch = new ArrayList<>();
        store.list((blob, bytes) -> {
            batch.add(blob);
            if (batch.size() == PAGE) {
                findOrphans(store, batch);
            }
        });
        findOrphans(store, batch);
        return new Summary(files, unverifiedFiles, blobs, releasedBlobs);
    }

    /** Checks that every file of a tree can be read, whatever the kind of its content. It reads one byte of each location, which verifies the pin. */
    public Summary runWithLocations(Tree tree) throws IOException {
        checksLocations = true;
        checkSnapshot(tree);
        return new Summary(files, unverifiedFiles, 0, 0);
    }

    /**
     * Works like {@link #runWithLocations(Tree)}. For a fixed snapshot, it also checks the targets of the symlinks that leave its directory.
     *
     * @param leaving receives the path and a description of each such symlink
     */
    public Summary runWithLinks(Tree tree, BiConsumer<byte[], String> leaving) throws IOException {
        if (tree.snapshot != null && tree.snapshot.isFixed()) {
            links = new OutsideLinks(namespace, tree.snapshot);
            outside = leaving;
        }
        return runWithLocations(tree);
    }

    /** Returns the number of files with a location. Only {@link #runWithLocations} checks them. */
    public long locations() {
        return locations;
    }

    private void checkSnapshot(Tree tree) throws IOException {
        try {
            check(tree);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            } else if (checksLocations || namespace.snapshots(mount).contains(tree.snapshot)) {
                findings.accept(
                        new Finding(Problem.UNREADABLE, tree, new byte[0], null, String.valueOf(e.getMessage())));
            }
        }
    }

    private void check(Tree tree) throws IOException {
        checkDirectory(tree, tree.root, new byte[0]);
        while (!pending.isEmpty()) {
            checkTarget(tree, pending.remove());
        }
    }

    /** @param link the path of the symlink that leads to the directory, or empty for the tree itself */
    private void checkDirectory(Tree tree, long directory, byte[] link) throws IOException {
        for (byte[] next = new byte[0]; next != null;) {
            TreePage page = namespace.listSubtree(mount, directory, TreeRange.ALL.from(next), List.of(), PAGE,
                    tree.version());
            List<TreePage.Item> items = page.items().stream().map(item -> link.length == 0
                    ? item
                    : item(ByteBuffer.allocate(link.length + 1 + item.key().length).put(link).put((byte) '/')
                            .put(item.key()).array(), item.entry()))
                    .toList();
            checkFiles(tree, items);
            for (TreePage.Item item : items) {
                if (links != null && item.entry().attributes().type() == FileType.SYMLINK) {
                    checkLink(tree, item, links);
                }
            }
            next = page.next();
        }
    }

    private static TreePage.Item item(byte[] path, Entry entry) {
        return new TreePage.Item(path, entry, List.of());
    }

    private void checkLink(Tree tree, TreePage.Item link, OutsideLinks snapshot) throws IOException {
        Entry target = snapshot.target(link.entry());
        if (target != null && snapshot.isInside(target)) {
            return;
        }
        outside.accept(link.key(), "the symlink leads to " + NameEscapes.escape(link.entry().attributes().target())
                + (target == null ? ", which is missing or hidden" : ", whose bytes the snapshot does not hold"));
        if (target != null && !target.attributes().isDirectory()) {
            checkTarget(tree, item(link.key(), target));
        } else if (target != null && linkedDirectories.add(target.inode())) {
            pending.add(item(link.key(), target));
        }
    }

    private void checkTarget(Tree tree, TreePage.Item target) throws IOException {
        try {
            if (target.entry().attributes().isDirectory()) {
                checkDirectory(tree, target.entry().inode(), target.key());
            } else {
                checkFiles(tree, List.of(target));
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.VERSION_TOO_OLD && e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            findings.accept(new Finding(e.reason() == Reason.VERSION_TOO_OLD ? Problem.UNREADABLE : Problem.FORBIDDEN,
                    tree, target.key(), null, String.valueOf(e.getMessage())));
        }
    }

    private void checkFiles(Tree tree, List<TreePage.Item> entries) throws IOException {
        List<TreePage.Item> items = entries.stream().filter(item -> item.entry().attributes().type() == FileType.FILE)
                .toList();
        while (!items.isEmpty()) {
            List<@Nullable ContentPage> pages = namespace.contents().readAll(mount,
                    items.stream().map(item -> item.entry().inode()).toList(), tree.version());
            for (int i = 0; i < pages.size(); i++) {
                ContentPage content = pages.get(i);
                if (content != null) {
                    checkFile(tree, items.get(i), content);
                }
            }
            if (checksLocations) {
                checkOtherKinds(tree, items, pages);
            }
            items = items.subList(pages.size(), items.size());
        }
    }

    private void checkFile(Tree tree, TreePage.Item item, ContentPage first) throws IOException {
        long inode = item.entry().inode();
        locations += first.content().kind() == Content.Kind.LOCATION ? 1 : 0;
        Set<BlobId> reported = new HashSet<>();
        boolean isUnverified = false;
        for (ContentPage page = first; page != null; page = nextPage(tree, inode, page)) {
            for (Extent extent : page.content().extents()) {
                isUnverified |= extent.checksumOffset() == 0;
                try {
                    if (!reported.contains(extent.blob()) && !intact.contains(checkedRange(extent))) {
                        checkExtent(inode, page.version(), extent);
                    }
                } catch (MissingBytesException e) {
                    reported.add(extent.blob());
                    if (checksLocations || isStillNeeded(tree, extent.blob())) {
                        findings.accept(new Finding(problem(e), tree, item.key(), extent.blob(), e.detail()));
                    }
                }
            }
        }
        files++;
        unverifiedFiles += isUnverified ? 1 : 0;
    }

    private static Problem problem(MissingBytesException failure) {
        return switch (failure.kind()) {
            case MISSING -> Problem.MISSING;
            case DAMAGED -> Problem.DAMAGED;
            case CHANGED -> Problem.CHANGED;
            case FORBIDDEN -> Problem.FORBIDDEN;
        };
    }

    /** Reads the first byte of each file that has no extents. The reads run concurrently, because each may take a request to an object store. */
    private void checkOtherKinds(Tree tree, List<TreePage.Item> items, List<@Nullable ContentPage> pages)
            throws IOException {
        List<Transfer<Optional<Finding>>> checks = new ArrayList<>();
        for (int i = 0; i < pages.size(); i++) {
            TreePage.Item item = items.get(i);
            ContentPage page = pages.get(i);
            if (page == null) {
                findings.accept(
                        new Finding(Problem.FORBIDDEN, tree, item.key(), null, "the user may not read the file"));
            } else if (page.content().size() > 0 && page.content().kind() != Content.Kind.EXTENTS) {
                checks.add(new Transfer<>(() -> readFirstByte(tree, item, page)));
            }
        }
        checks.forEach(contents.background().transfers()::execute);
        try {
            for (Transfer<Optional<Finding>> check : checks) {
                check.await().ifPresent(findings);
            }
        } finally {
            checks.forEach(check -> check.cancel(false));
        }
    }

    private Optional<Finding> readFirstByte(Tree tree, TreePage.Item item, ContentPage page) throws IOException {
        try (ContentReader reader = contents.open(item.entry().inode(), 0, 1, page)) {
            reader.readAllBytes();
            return Optional.empty();
        } catch (MissingBytesException e) {
            return Optional.of(new Finding(problem(e), tree, item.key(), null, e.detail()));
        }
    }

    /** Reads the latest version unless the tree is a snapshot, because the check may take longer than versions are retained. */
    private @Nullable ContentPage nextPage(Tree tree, long inode, ContentPage page) {
        try {
            return page.next() == 0 ? null : contents.page(inode, page.next(), Long.MAX_VALUE, tree.version());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** A check of the store applies the test of a backup. The server returns only a file's own ranges, and a snapshot needs only those. */
    private boolean readsWholeBlob(Extent extent) throws IOException {
        return readsBytes && !checksLocations && extent.checksumOffset() >= extent.blobOffset() + extent.length()
                && !contents.usesServer();
    }

    private Extent checkedRange(Extent extent) throws IOException {
        return readsWholeBlob(extent)
                ? new Extent(0, extent.checksumOffset(), extent.blob(), 0, extent.checksumOffset())
                : extent.at(0);
    }

    private void checkExtent(long inode, long version, Extent extent) throws IOException {
        boolean readsAll = readsBytes && extent.checksumOffset() > 0;
        if (readsWholeBlob(extent)) {
            BlobReads reads = new BlobReads(contents.stores().require(), inode, contents.traffic());
            WholeBlob.read(reads, extent.blob(), extent.checksumOffset(), reads.maxReadBytes(), bytes -> {});
        } else if (readsAll || contents.usesServer()) {
            ExtentReads reads = ExtentReads.of(contents, inode, version, new PieceArrays(), null);
            // The server does not report the size of a blob, so the last byte stands for it.
            for (long at = readsAll ? extent.offset() : extent.end() - 1; at < extent.end();) {
                at += reads.read(extent.clip(at, at + Math.min(extent.end() - at, reads.maxReadBytes())), extent)
                        .remaining();
            }
        } else {
            BlobStore store = contents.stores().require();
            BlobReads reads = new BlobReads(store, inode, contents.traffic());
            long size = store.size(extent.blob());
            if (size < 0) {
                throw reads.missing(extent.blob());
            } else if (size < extent.blobOffset() + extent.length()
                    || size - extent.checksumOffset() < BlobFormat.checksumBytes(extent.checksumOffset())) {
                throw reads.damaged(extent.blob(), "is truncated");
            }
        }
        intact.add(checkedRange(extent));
        if (intact.size() > MAX_CACHED_RANGES) {
            intact.remove(intact.iterator().next());
        }
    }

    /** Returns false if the file or the snapshot was removed during the check, and the blob has been released. */
    private boolean isStillNeeded(Tree tree, BlobId blob) {
        return namespace.contents().blobStates(mount, List.of(blob)).get(0) == BlobState.REFERENCED
                || (tree.snapshot != null && namespace.snapshots(mount).contains(tree.snapshot));
    }

    /** The database knows a blob before its first byte is written, and until it has been deleted. */
    private void findOrphans(BlobStore store, List<BlobId> batch) throws IOException {
        List<BlobState> states = namespace.contents().blobStates(mount, batch);
        for (int i = 0; i < batch.size(); i++) {
            long size = states.get(i) == BlobState.UNKNOWN ? store.size(batch.get(i)) : -1;
            if (size >= 0) {
                findings.accept(new Finding(Problem.ORPHAN, null, new byte[0], batch.get(i),
                        "no file refers to its " + size + " bytes"));
            }
            releasedBlobs += states.get(i) == BlobState.RELEASED ? 1 : 0;
        }
        blobs += batch.size();
        batch.clear();
    }
}
