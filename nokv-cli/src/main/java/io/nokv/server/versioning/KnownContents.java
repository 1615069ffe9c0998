package io.nokv.server.versioning;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bytes that a push need not upload, because the dataset, a parent version or the patch of an interrupted push has them. */
final class KnownContents {
    /** A push of one small file reads the digests of at most so many files of another branch. That limits its calls. */
    private static final int MIN_CANDIDATES = 8 * Namespace.MAX_PAGE;
    /** Reading one more digest is cheaper than uploading so many bytes. */
    private static final int BYTES_PER_CANDIDATE = 1_024;

    private final PushPlan plan;
    private final Map<Digest, Content> staged;
    private final List<StoredTree> parents;
    private final Map<Digest, StoredFile> stored = new HashMap<>();

    private record StoredFile(StoredTree tree, String path) {}

    /** @param parents the labelled versions whose blobs the push may use */
    KnownContents(PushPlan plan, Map<Digest, Content> staged, List<StoredTree> parents) {
        this.plan = plan;
        this.staged = staged;
        this.parents = parents;
        for (StoredTree tree : Stream.concat(Stream.of(plan.stored), parents.stream()).toList()) {
            tree.pathsByDigest(plan.writes.stream().map(plan.folder::item))
                    .forEach((digest, path) -> stored.putIfAbsent(digest, new StoredFile(tree, path)));
        }
    }

    /** Returns the complete files with blobs in a patch. */
    static Map<Digest, Content> readStaged(Dataset dataset, long directory, long id, Predicate<Digest> isWanted) {
        Map<Digest, Content> files = new HashMap<>();
        List<Extent> extents = new ArrayList<>();
        for (int number = 0, count = 1; number < count; number++) {
            PatchBatch batch = dataset.readPatch(directory, id, number);
            count = batch.batches();
            for (PatchEdit edit : batch.edits()) {
                if (edit.kind() != PatchEdit.Kind.ADD_EXTENTS) {
                    extents.clear();
                }
                extents.addAll(edit.content().extents());
                Digest digest = Digest.ofChecksum(edit.content().checksum());
                if (digest != null && isWanted.test(digest) && !extents.isEmpty()
                        && extents.stream().mapToLong(Extent::length).sum() == edit.content().size()) {
                    files.put(digest, Content.ofExtents(edit.content().size(), extents));
                }
            }
        }
        return files;
    }

    /**
     * Returns the files that a label has added to a parent, and that have the size of a changed file of {@code tree}.
     * The size of the changes limits their number.
     */
    static Map<Digest, Content> readAdded(Dataset dataset, StoredTree parent, SnapshotInfo label, FileTree tree) {
        List<Long> changed = new ArrayList<>();
        RelativePaths.join(parent.items, tree.items, (_, was, is) -> {
            if (is != null && is.size() > 0 && !Item.areSame(was, is)) {
                changed.add(is.size());
            }
        });
        Set<Long> sizes = new HashSet<>(changed);
        long limit = Math.max(MIN_CANDIDATES,
                changed.stream().mapToLong(size -> Math.ceilDiv(size, BYTES_PER_CANDIDATE)).sum());
        List<Long> candidates = new ArrayList<>();
        if (!sizes.isEmpty()) {
            dataset.diff(parent.ref(), new TreeRef(dataset.mount(), dataset.directoryIn(label), label.readVersion()),
                    change -> {
                        if (change.after() != null && change.after().type() == FileType.FILE
                                && sizes.contains(change.after().size()) && candidates.size() < limit) {
                            candidates.add(change.inode());
                        }
                    });
        }
        Map<Digest, Content> files = new HashMap<>();
        for (List<Long> inodes : candidates.stream().gather(Gatherers.windowFixed(Namespace.MAX_PAGE)).toList()) {
            List<@Nullable ContentPage> pages = dataset.namespace().contents().readAll(dataset.mount(), inodes,
                    label.readVersion());
            for (int i = 0; i < pages.size(); i++) {
                ContentPage page = pages.get(i);
                Digest digest = page == null ? null : Digest.ofChecksum(page.content().checksum());
                if (page != null && digest != null
                        && (page.content().kind() == Content.Kind.EXTENTS
                                || page.content().kind() == Content.Kind.INLINE)) {
                    files.put(digest, parent.whole(inodes.get(i), page, label.readVersion()));
                }
            }
        }
        return files;
    }

    boolean has(String path) {
        Digest digest = plan.folder.item(path).digest();
        return stored.containsKey(digest) || staged.containsKey(digest);
    }

    /** Runs a task for known files. It reads the stored contents in batches before. */
    void forEach(List<String> paths, Transfers transfers, Transfers.Task task) throws IOException {
        Map<StoredTree, Map<String, List<String>>> bySource = new HashMap<>();
        List<String> others = new ArrayList<>();
        for (String path : paths) {
            StoredFile equal = stored.get(plan.folder.item(path).digest());
            (equal == null
                    ? others
                    : bySource.computeIfAbsent(equal.tree, _ -> new TreeMap<>()).computeIfAbsent(equal.path,
                            _ -> new ArrayList<>()))
                    .add(path);
        }
        transfers.forEach(others, task);
        for (Map.Entry<StoredTree, Map<String, List<String>>> source : bySource.entrySet()) {
            source.getKey().forEachLoaded(List.copyOf(source.getValue().keySet()), transfers, from -> {
                for (String path : Objects.requireNonNull(source.getValue().get(from))) {
                    task.run(path);
                }
            });
        }
    }

    Content content(String path) {
        Digest digest = plan.folder.item(path).digest();
        StoredFile equal = stored.get(digest);
        return equal == null ? Objects.requireNonNull(staged.get(digest)) : equal.tree.content(equal.path);
    }

    /** Returns the first parent's large file at a path, or null if its blocks are unknown. */
    ChangedBlocks.@Nullable Earlier earlier(String path) throws IOException {
        Item old = parents.isEmpty() ? null : parents.getFirst().items.get(path);
        BlockDigests.Blocks blocks = old == null || old.size() < BlockDigests.MIN_FILE_BYTES
                || old.storage() == Item.Storage.UNAVAILABLE ? null : plan.folder.blocks.read(old);
        return blocks == null ? null : new ChangedBlocks.Earlier(parents.getFirst().content(path), blocks);
    }
}
