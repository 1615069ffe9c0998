package io.nokv.server.blobs;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Queries about all blobs of a mount. They need an administrator. */
public final class MountBlobs {
    private static final int BATCH = 1_000;

    private MountBlobs() {}

    public static void forEachPage(Namespace namespace, String mount, Consumer<BlobPage> next) {
        String token = "";
        do {
            BlobPage page = namespace.contents().listBlobs(mount, token);
            next.accept(page);
            token = page.next();
        } while (!token.isEmpty());
    }

    /** Returns whether the mount needs any blob. */
    public static boolean hasAny(Namespace namespace, String mount) {
        BlobPage page = namespace.contents().listBlobs(mount, "");
        while (page.referenced().isEmpty() && !page.next().isEmpty()) {
            page = namespace.contents().listBlobs(mount, page.next());
        }
        return !page.referenced().isEmpty();
    }

    static List<List<BlobId>> batches(Collection<BlobId> blobs) {
        return blobs.stream().gather(Gatherers.windowFixed(BATCH)).toList();
    }

    /** Returns those of the blobs that have a state now. */
    public static List<BlobId> inState(Namespace namespace, String mount, Collection<BlobId> blobs, BlobState state) {
        List<BlobId> found = new ArrayList<>();
        for (List<BlobId> batch : batches(blobs)) {
            List<BlobState> states = namespace.contents().blobStates(mount, batch);
            IntStream.range(0, batch.size()).filter(i -> states.get(i) == state).forEach(i -> found.add(batch.get(i)));
        }
        return found;
    }

    /** Aborts the uploads of a page, and returns those that a file has referred to first. */
    public static List<BlobId> abortUploads(Namespace namespace, String mount, BlobPage page) {
        batches(page.uploading()).forEach(batch -> namespace.contents().abortUploads(mount, batch));
        return inState(namespace, mount, page.uploading(), BlobState.REFERENCED);
    }

    /** Returns the offsets of the checksums of those blobs that should have any. Only an extent records that, so this searches the files and the snapshots. */
    static Map<BlobId, Long> checksumOffsets(Namespace namespace, String mount, Collection<BlobId> blobs) {
        Set<BlobId> unseen = new HashSet<>(blobs);
        Map<BlobId, Long> found = new HashMap<>();
        forEachContent(namespace, mount, unseen::isEmpty,
                content -> content.extents().stream()
                        .filter(extent -> unseen.remove(extent.blob()) && extent.checksumOffset() > 0)
                        .forEach(extent -> found.put(extent.blob(), extent.checksumOffset())));
        return found;
    }

    /** Passes the contents of the files, the trash and the snapshots to {@code visitor}, each with all its extents, until {@code isDone} holds. */
    static void forEachContent(Namespace namespace, String mount, BooleanSupplier isDone, Consumer<Content> visitor) {
        if (!isDone.getAsBoolean()) {
            search(namespace, mount, Namespace.ROOT_INODE, 0, isDone, visitor);
            search(namespace, mount, Namespace.TRASH_INODE, 0, isDone, visitor);
            namespace.snapshots(mount)
                    .forEach(one -> search(namespace, mount, one.rootInode(), one.readVersion(), isDone, visitor));
        }
    }

    private static Content whole(Namespace namespace, String mount, long file, ContentPage first) {
        List<Extent> extents = new ArrayList<>(first.content().extents());
        for (ContentPage at = first; at.next() != 0;) {
            at = namespace.contents().read(mount, file, at.next(), 0, Content.MAX_EXTENTS, at.version());
            extents.addAll(at.content().extents());
        }
        return first.content().withExtents(extents);
    }

    private static void search(Namespace namespace, String mount, long top, long version, BooleanSupplier isDone,
            Consumer<Content> visitor) {
        try {
            for (byte[] next = new byte[0]; next != null && !isDone.getAsBoolean();) {
                TreePage page = namespace.listSubtree(mount, top, TreeRange.ALL.from(next), List.of(), BATCH, version);
                List<Long> files = page.items().stream().map(item -> item.entry().inode()).toList();
                for (int done = 0; done < files.size();) {
                    for (ContentPage first : namespace.contents().readAll(mount, files.subList(done, files.size()),
                            version)) {
                        long file = files.get(done++);
                        if (first != null) {
                            visitor.accept(whole(namespace, mount, file, first));
                        }
                    }
                }
                next = page.next();
            }
        } catch (NamespaceException e) {
            // The mount has no trash, or the snapshot has been retired.
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
        }
    }
}
