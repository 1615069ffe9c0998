package io.nokv.content;

import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The conversion of inline data, locations and the files of release 0.2.0 to extents. It keeps the bytes, the size and the mtime. */
final class Conversion {
    private static final int BATCH = 200;
    private static final int MAX_LOST_LEASES = 2;

    private final MountContents contents;
    private final Namespace namespace;
    private final String mount;
    private final LegacyFiles legacy;
    private int lostLeases;

    Conversion(MountContents contents) {
        this.contents = contents;
        this.namespace = contents.namespace();
        this.mount = contents.mount();
        this.legacy = contents.stores().legacy();
    }

    /** See {@link MountContents#requireExtents}. */
    Attributes convert(long inode) throws IOException {
        while (true) {
            Attributes file = namespace.getAttr(mount, inode, 0);
            ContentPage page = contents.page(inode, 0, 1, 0);
            if (page.content().kind() == Content.Kind.EXTENTS) {
                return file;
            } else if (page.content().kind() == Content.Kind.NONE && file.size() > 0) {
                link(List.of(file), List.of(legacy.require(file, namespace.listXattrs(mount, inode, 0))));
            } else {
                copy(file, page);
            }
        }
    }

    /** Copies the bytes into blobs, and commits them if the file is unchanged. */
    private void copy(Attributes file, ContentPage page) throws IOException {
        Content old = page.content();
        long stored = old.kind() == Content.Kind.INLINE ? old.data().length : old.size();
        try (BlobWriter writer = new BlobWriter(contents, file.inode());
                ContentReader bytes = contents.open(file.inode(), 0, stored, page)) {
            writer.copy(0, bytes, stored);
            List<Change> steps = new ArrayList<>();
            for (Mutation.WriteContent step : MountContents.replace(mount, file.inode(),
                    Content.ofExtents(old.size(), writer.flush()).withChecksum(old.checksum()))) {
                Change change = Change
                        .of(new Mutation.WriteContent(mount, file.inode(), step.change(), file.mtimeNs()));
                steps.add(steps.isEmpty() ? change.ifUnchanged(file) : change);
            }
            namespace.transact(steps, null);
            writer.committed();
        } catch (NamespaceException e) {
            // An outage or a restore can end the lease of an upload. The next attempt takes a new one.
            boolean isLeaseLost = e.reason() == Reason.BLOB_NOT_FOUND && lostLeases++ < MAX_LOST_LEASES;
            if (e.reason() != Reason.CONDITION_FAILED && !isLeaseLost) {
                throw e;
            }
        }
    }

    /** Converts the files of release 0.2.0 in the given blob directory, and returns their number. The trash is left out. */
    int convertLegacyFiles() throws IOException {
        int converted = 0;
        for (byte[] next = legacy.exist() ? new byte[0] : null; next != null;) {
            TreePage page = namespace.listSubtree(mount, Namespace.ROOT_INODE, TreeRange.ALL.from(next),
                    LegacyFiles.XATTRS, BATCH, 0);
            List<TreePage.Item> files = page.items().stream()
                    .filter(item -> item.entry().attributes().type() == FileType.FILE).toList();
            while (!files.isEmpty()) {
                List<@Nullable ContentPage> pages = namespace.contents().readAll(mount,
                        files.stream().map(item -> item.entry().inode()).toList(), 0);
                converted += convertLegacyFiles(files, pages);
                files = files.subList(pages.size(), files.size());
            }
            next = page.next();
        }
        return converted;
    }

    private int convertLegacyFiles(List<TreePage.Item> items, List<@Nullable ContentPage> pages) throws IOException {
        List<Attributes> files = new ArrayList<>();
        List<LegacyFiles.Found> sources = new ArrayList<>();
        for (int i = 0; i < pages.size(); i++) {
            ContentPage page = pages.get(i);
            Attributes file = items.get(i).entry().attributes();
            LegacyFiles.Found found = page != null && page.content().kind() == Content.Kind.NONE
                    ? legacy.find(file, items.get(i).xattrs())
                    : null;
            if (found != null) {
                files.add(file);
                sources.add(found);
            }
        }
        return files.isEmpty() ? 0 : link(files, sources);
    }

    /** Makes blobs of old files without copying them, commits those whose entries are unchanged, and returns their number. */
    private int link(List<Attributes> files, List<LegacyFiles.Found> sources) throws IOException {
        DirectoryStore store = Objects.requireNonNull(contents.stores().given());
        List<BlobId> blobs = new ArrayList<>();
        try {
            List<Change> steps = new ArrayList<>();
            for (int i = 0; i < files.size(); i++) {
                Attributes file = files.get(i);
                LegacyFiles.Found found = sources.get(i);
                List<Extent> extents = new ArrayList<>();
                if (found.length() > 0) {
                    BlobId blob = contents.leases().begin(file.inode());
                    blobs.add(blob);
                    store.link(blob, found.path());
                    extents.add(new Extent(0, found.length(), blob, 0));
                }
                steps.add(Change.of(new Mutation.WriteContent(mount, file.inode(),
                        new ContentChange.Replace(
                                Content.ofExtents(file.size(), extents).withChecksum(found.checksum())),
                        file.mtimeNs())).ifUnchanged(file).allowingFailure());
            }
            int converted = 0;
            for (MutationResult result : namespace.transact(steps, null)) {
                MutationResult.Refusal refusal = result.refusal();
                if (refusal == null) {
                    converted++;
                } else if (refusal.reason() != Reason.CONDITION_FAILED) {
                    throw new NamespaceException(refusal.reason(), refusal.message());
                }
            }
            if (converted == files.size()) {
                contents.leases().committed(blobs);
                blobs.clear();
            }
            return converted;
        } finally {
            contents.leases().abort(blobs);
        }
    }
}
