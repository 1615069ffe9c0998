package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.ContentKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The reads of contents for clients. They check the permissions of the call's identity, and that the blobs of the version are still kept. */
public final class ContentReads {
    private static final int MAX_BATCH_BYTES = 1 << 20;
    /** The size of an extent, or of a content without text and data, in a response. */
    private static final int ITEM_BYTES = 48;

    private final NamespaceReads reads;
    private final @Nullable Horizons horizons;
    /** Null until an extent is read. */
    private @Nullable ObjLongConsumer<List<Extent>> requireKept;

    /** @param horizons null if {@code reads} shows the latest version */
    public ContentReads(NamespaceReads reads, @Nullable Horizons horizons) {
        this.reads = reads;
        this.horizons = horizons;
    }

    /** See {@link Contents#read}. */
    public ContentPage read(long inode, long offset, long length, int limit) {
        requireLimit(limit);
        if (offset < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot read a file's content: the offset must not be negative, but is " + offset);
        }
        if (length < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot read a file's content: the length must not be negative, but is " + length);
        }
        Attributes file = reads.getAttr(inode);
        requireFile(reads, inode, file.type());
        Identity who = CallContext.current().identity();
        if (who != null) {
            new Permissions(reads, who).require(file, Permissions.READ);
        }
        long to = length == 0 || length > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + length;
        byte[] key = ContentKeys.content(reads.mount, inode);
        return page(StoredContent.of(reads, inode, key, reads.view.get(key)), file.size(), offset, to, limit);
    }

    /** See {@link Contents#readAll}. */
    public List<@Nullable ContentPage> readAll(List<Long> inodes) {
        return readAll(inodes, null);
    }

    /** Returns the same as {@link #readAll} for entries that were listed at this version, without reading their attributes again. */
    public List<@Nullable ContentPage> readListed(List<Entry> entries) {
        return readAll(entries.stream().map(Entry::inode).toList(), entries.stream().map(Entry::attributes).toList());
    }

    private List<@Nullable ContentPage> readAll(List<Long> inodes, @Nullable List<Attributes> known) {
        requireBatch(inodes.size());
        List<@Nullable ContentPage> pages = new ArrayList<>();
        long bytes = 0;
        while (pages.size() < inodes.size() && bytes < MAX_BATCH_BYTES) {
            List<Long> some = inodes.subList(pages.size(), Math.min(inodes.size(), pages.size() + Limits.BATCH));
            List<Attributes> files = known == null
                    ? EntryBatch.attributes(reads, some)
                    : known.subList(pages.size(), pages.size() + some.size());
            List<StoredContent> contents = StoredContent.ofAll(reads, some.stream().map(i -> Math.max(i, 0)).toList());
            for (int i = 0; i < some.size() && bytes < MAX_BATCH_BYTES; i++) {
                Attributes file = files.get(i);
                ContentPage page = file == null || !isReadable(file)
                        ? null
                        : page(contents.get(i), file.size(), 0, Long.MAX_VALUE, Contents.LISTED_EXTENTS);
                pages.add(page);
                bytes += page == null ? 0 : weight(page.content());
            }
        }
        return pages;
    }

    private static long weight(Content content) {
        return ITEM_BYTES * (1L + content.extents().size()) + content.data().length + content.location().length()
                + content.checksum().length() + content.versionId().length() + content.etag().length();
    }

    private boolean isReadable(Attributes file) {
        Identity who = CallContext.current().identity();
        return file.type() == FileType.FILE
                && (who == null || new Permissions(reads, who).permits(file, Permissions.READ));
    }

    private ContentPage page(StoredContent stored, long size, long from, long to, int limit) {
        List<Extent> extents = stored.extents(from, to, limit + 1);
        if (horizons != null && !extents.isEmpty()) {
            if (requireKept == null) {
                requireKept = horizons.checkOfReads(reads);
            }
            requireKept.accept(extents, stored.inode());
        }
        boolean more = extents.size() > limit;
        return new ContentPage(stored.record().toContent(size, more ? extents.subList(0, limit) : extents),
                more ? extents.getLast().offset() : 0, reads.view.version());
    }

    /** Throws unless the inode is a regular file. */
    public static void requireFile(NamespaceReads reads, long inode, FileType type) {
        if (type != FileType.FILE) {
            throw new NamespaceException(type == FileType.DIRECTORY ? Reason.IS_A_DIRECTORY : Reason.INVALID_ARGUMENT,
                    "inode " + inode + " of mount " + reads.mountName + " is a " + type
                            + "; only a regular file has content");
        }
    }

    static void requireLimit(int limit) {
        if (limit < 1 || limit > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the page limit must be between 1 and " + Namespace.MAX_PAGE + ", not " + limit);
        }
    }

    static void requireBatch(int size) {
        if (size > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "a batch of " + size + " inodes exceeds the limit of " + Namespace.MAX_PAGE
                            + " inodes; split it into smaller batches");
        }
    }
}
