package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.content.ContentReads;
import io.nokv.fsmeta.exec.content.ExtentEdit;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** WriteContent, and the effects of other changes on a file's content. An inode's body says whether it has content, so other inodes pay nothing. */
public final class ContentPrimitive {
    private static final XattrName ETAG = XattrName.of("user.etag");

    private final MountChanges m;
    private final long inode;
    private final StoredContent stored;
    private final ExtentEdit edit;
    private ContentRecord head;
    private long size;

    private ContentPrimitive(MountChanges m, long inode, InodeBody body) {
        this.m = m;
        this.inode = inode;
        this.stored = StoredContent.of(m.reads, inode, body);
        this.edit = new ExtentEdit(m.changes.shared.blobs, m.txn, m.changes.anchors, stored);
        this.head = stored.record();
        this.size = body.size();
    }

    static MutationResult apply(MountChanges m, Mutation.WriteContent w) {
        return SetAttrPrimitive.update(m,
                new Mutation.SetAttr(w.mount(), w.inode(), null, null, null, null, null, null, null),
                before -> changed(m, w, before));
    }

    private static InodeBody changed(MountChanges m, Mutation.WriteContent w, InodeBody b) {
        ContentReads.requireFile(m.reads, w.inode(), b.type());
        ContentPrimitive content = new ContentPrimitive(m, w.inode(), b);
        content.change(w.change());
        boolean hasContent = content.edit.finish(content.head);
        Long givenMtime = w.mtimeNs();
        long mtime = givenMtime != null ? givenMtime : w.change().changesBytes() ? m.present(b.mtimeNs()) : b.mtimeNs();
        long ctime = w.change() instanceof ContentChange.Compact && givenMtime == null
                ? b.ctimeNs()
                : w.change().changesBytes() ? ctimeOfNewBytes(m, b) : m.present(b.ctimeNs());
        InodeBody after = new InodeBody(b.type(), b.mode(), b.uid(), b.gid(), content.size, b.rdev(), b.atimeNs(),
                mtime, ctime,
                b.createdNs(), b.target(), b.hasXattrs(), hasContent,
                b.facts().after(content.size != b.size(), false, false), 0, b.creator());
        return content.withoutStaleXattrs(b, after, w.change().changesBytes());
    }

    /** Returns a ctime that differs from that of the old content, even if the clock has not advanced. The S3 gateway derives ETags and events from that. */
    static long ctimeOfNewBytes(MountChanges m, InodeBody before) {
        long ctime = m.present(before.ctimeNs());
        return before.hasContent() && ctime == before.ctimeNs() ? ctime + 1 : ctime;
    }

    /** Gives a new file a content that has no rows of extents. Returns whether the file has a content row now. */
    static boolean create(MountChanges m, long inode, ContentRecord content) {
        ExtentEdit edit = new ExtentEdit(m.changes.shared.blobs, m.txn, m.changes.anchors,
                new StoredContent(m.txn, m.mount, inode, ContentRecord.NONE));
        content.extents().forEach(edit::insert);
        return edit.finish(content);
    }

    /** Adapts the content of a file to the size of {@code after}, and returns that body with the resulting flags. */
    static InodeBody resize(MountChanges m, long inode, InodeBody before, InodeBody after) {
        if (!before.hasContent() || after.size() == before.size()) {
            return after;
        }
        ContentPrimitive content = new ContentPrimitive(m, inode, before);
        content.truncate(after.size());
        return content.withoutStaleXattrs(before, after.withContent(content.edit.finish(content.head)), true);
    }

    /** Removes the attributes with which an import or an upload described the old bytes. One that this transaction has set describes the new ones. */
    private InodeBody withoutStaleXattrs(InodeBody before, InodeBody after, boolean changesBytes) {
        boolean keepsSize = size == before.size();
        if (!before.hasXattrs() || (!dropsChecksum(stored.record(), head)
                && (!changesBytes || keepsXattrs(stored.record(), head, keepsSize)))) {
            return after;
        }
        List<Xattr> xattrs = m.reads.storedXattrs(inode);
        List<Xattr> valid = changesBytes
                ? validXattrs(xattrs, stored.record(), head, keepsSize)
                : withoutStaleDigests(xattrs, stored.record(), head, keepsSize);
        boolean hasXattrs = false;
        for (Xattr xattr : xattrs) {
            byte[] key = Keys.xattr(m.mount, inode, xattr.name());
            if (!valid.contains(xattr) && m.txn.written(key) == null) {
                m.txn.delete(key);
                IndexEntries.changed(m, inode, xattr.name(), xattr.value(), null);
            } else {
                hasXattrs = true;
            }
        }
        return after.withXattrs(hasXattrs);
    }

    /** Returns the attributes of a file that stay valid when its content changes from {@code old} to {@code next}. */
    public static List<Xattr> validXattrs(List<Xattr> xattrs, ContentRecord old, ContentRecord next,
            boolean keepsSize) {
        List<Xattr> current = withoutStaleDigests(xattrs, old, next, keepsSize);
        if (keepsXattrs(old, next, keepsSize)) {
            return current;
        }
        boolean replacesUpload = !keepsChecksum(old, next) && (old.checksum().startsWith("etag:")
                || xattrs.stream()
                        .anyMatch(xattr -> isStaleEtag(xattr, old, next) || UploadHeaders.isHeader(xattr.name())));
        return current.stream().filter(xattr -> !isStaleEtag(xattr, old, next)
                && !(replacesUpload && UploadHeaders.describesBytes(xattr.name()))).toList();
    }

    /**
     * Removes the digests that belong to a checksum which the file loses. A copy of the checksum always belongs to it.
     * The other digests do if NoKV only indexes the file, because a list has brought them for the same state.
     */
    private static List<Xattr> withoutStaleDigests(List<Xattr> xattrs, ContentRecord old, ContentRecord next,
            boolean keepsSize) {
        if (!dropsChecksum(old, next)) {
            return xattrs;
        }
        boolean isIndexed = old.kind() == Content.Kind.NONE || old.kind() == Content.Kind.LOCATION;
        // A checksum of another length comes from another function, and may describe the same bytes.
        boolean isOtherState = isIndexed
                && (!keepsSize || next.checksum().isEmpty() || next.checksum().length() == old.checksum().length());
        return xattrs.stream().filter(xattr -> {
            // The ETag of a location identifies its object, whatever the checksum is.
            boolean isDigest = UploadHeaders.isDigest(xattr.name())
                    || (xattr.name().equals(ETAG) && next.kind() == Content.Kind.NONE && next.checksum().isEmpty());
            String value = isDigest ? new String(xattr.value(), StandardCharsets.UTF_8) : "";
            return !isDigest || (!value.isEmpty() && value.equals(next.checksum()))
                    || !(isOtherState || value.equals(old.checksum()));
        }).toList();
    }

    private static boolean dropsChecksum(ContentRecord old, ContentRecord next) {
        return !old.checksum().isEmpty() && !old.checksum().equals(next.checksum());
    }

    private static boolean keepsXattrs(ContentRecord old, ContentRecord next, boolean keepsSize) {
        boolean wasLocation = old.kind() == Content.Kind.LOCATION;
        boolean isSameObject = wasLocation && old.location().equals(next.location()) && keepsSize
                && (next.etag().isEmpty() || next.etag().equals(old.etag()));
        // A conversion to extents keeps the bytes, and so the checksum.
        return (!wasLocation && old.checksum().isEmpty()) || isSameObject
                || (keepsChecksum(old, next) && next.kind() == Content.Kind.EXTENTS);
    }

    private static boolean keepsChecksum(ContentRecord old, ContentRecord next) {
        return !old.checksum().isEmpty() && old.checksum().equals(next.checksum());
    }

    private static boolean isStaleEtag(Xattr xattr, ContentRecord old, ContentRecord next) {
        if (!xattr.name().equals(ETAG)) {
            return false;
        }
        String etag = new String(xattr.value(), StandardCharsets.UTF_8);
        return !hasEtag(next, etag) && (hasEtag(old, etag)
                || (old.kind() == Content.Kind.LOCATION && next.kind() != Content.Kind.LOCATION));
    }

    private static boolean hasEtag(ContentRecord content, String etag) {
        return !etag.isEmpty() && (etag.equals(content.etag()) || etag.equals(content.checksum())
                || content.checksum().equals("etag:" + etag));
    }

    /** Drops the references of an inode that is deleted. */
    static void remove(MountChanges m, long inode, InodeBody body) {
        if (body.hasContent()) {
            ExtentEdit edit = new ContentPrimitive(m, inode, body).edit;
            edit.clear();
            edit.finish(ContentRecord.NONE);
        }
    }

    private void change(ContentChange change) {
        switch (change) {
            case ContentChange.Replace(Content content) -> {
                edit.clear();
                content.extents().forEach(edit::insert);
                head = ContentRecord.of(content);
                size = content.size();
            }
            case ContentChange.Write(List<Extent> extents) -> write(extents);
            case ContentChange.Append(List<Extent> extents) -> {
                if (extents.getLast().end() > Long.MAX_VALUE - size) {
                    throw new NamespaceException(Reason.TOO_LARGE,
                            "the append would grow inode " + inode + " beyond the maximum file size of "
                                    + Long.MAX_VALUE + " bytes");
                }
                write(extents.stream().map(extent -> extent.at(size + extent.offset())).toList());
            }
            case ContentChange.Truncate(long newSize) -> truncate(newSize);
            case ContentChange.Punch(long offset, long length) -> {
                requireExtents();
                edit.clear(offset, offset + length);
                head = head.withChecksum("");
            }
            case ContentChange.Compact(List<Extent> expected, List<Extent> replacement) ->
                compact(expected, replacement);
            case ContentChange.SetChecksum(String checksum) -> head = head.withChecksum(checksum);
        }
    }

    private void write(List<Extent> extents) {
        requireExtents();
        edit.write(extents);
        size = Math.max(size, extents.getLast().end());
        head = ContentRecord.of(Content.ofExtents(size, List.of()));
    }

    private void truncate(long newSize) {
        if (newSize < size) {
            edit.clear(newSize, Long.MAX_VALUE);
        }
        if (newSize == 0 && head.kind() == Content.Kind.LOCATION && size > 0) {
            head = ContentRecord.of(Content.ofExtents(0, List.of()));
        } else if (newSize != size && size > 0 && head.kind() == Content.Kind.LOCATION
                && (head.isPinned() || (newSize > size && !head.checksum().isEmpty()))) {
            // The checksum or the pin identifies an object of the old size. Gateways would also serve a pin's ETag for the changed file.
            head = ContentRecord.NONE;
        } else if (newSize != size) {
            head = new ContentRecord(head.kind(), "", head.location(),
                    Arrays.copyOf(head.data(), (int) Math.min(head.data().length, newSize)), List.of(), List.of(),
                    head.versionId(), head.etag());
        }
        size = newSize;
    }

    private void compact(List<Extent> expected, List<Extent> replacement) {
        long from = expected.getFirst().offset();
        long to = expected.getLast().end();
        if (!StoredContent.referToSameBytes(expected.iterator(), stored.iterator(from, to))) {
            throw new NamespaceException(Reason.CONTENT_CHANGED,
                    "cannot compact inode " + inode + " of mount " + m.reads.mountName
                            + ": its extents between offsets " + from + " and " + to
                            + " have changed; read them again");
        }
        edit.clear(from, to);
        replacement.forEach(edit::insert);
    }

    private void requireExtents() {
        if (head.kind() == Content.Kind.NONE && size > 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot write to a range of inode " + inode + " of mount " + m.reads.mountName + ": its existing "
                            + size + " bytes have no content references and would read as zeros; "
                            + "replace its content as a whole");
        }
        if (head.kind() != Content.Kind.EXTENTS && head.kind() != Content.Kind.NONE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot write to a range of inode " + inode + " of mount " + m.reads.mountName
                            + ": its content is of kind " + head.kind()
                            + ", not EXTENTS; replace the whole content instead");
        }
    }
}
