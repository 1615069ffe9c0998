package io.nokv.fsmeta.fsck;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.BlobHoldersRecord;
import io.nokv.fsmeta.record.blob.BlobOwnerRecord;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.blob.DropRecord;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rows of contents and blobs, in whichever group they are stored. The reference counts of a mount are compared by two sums: the references,
 * and the references weighted by the random bits of their blobs' ids. So the check needs no memory for each blob.
 */
final class ContentCheck {
    /** The keys of {@link SpanResult#blobs}. */
    private static final long REFERENCES = 0;
    private static final long EXTENT_ROWS = 1;

    private final CheckContext context;
    private final long mount;

    ContentCheck(CheckContext context) {
        this.context = context;
        this.mount = context.mount.number();
    }

    /** Checks a row. Throws CORRUPTION if it cannot be decoded. */
    void row(ContentKey key, byte[] value) {
        switch (key) {
            case ContentKey.Head head -> head(head.inode(), ContentRecord.decode(value));
            case ContentKey.ListedExtent row -> {
                Extent extent = ExtentRecord.decode(value);
                if (extent.end() != row.end()) {
                    finding(row.inode(), "an extent that ends at " + extent.end() + " is stored under " + row.end());
                }
                context.result.blobs.add(EXTENT_ROWS, 1, 0);
                reference(row.inode(), extent.blob(), 1);
            }
            case ContentKey.Blob row -> {
                long references = BlobRecord.decode(value).references();
                context.result.blobs.add(REFERENCES, -references, -references * row.blob().high());
            }
            case ContentKey.BlobHolders row -> {
                BlobHoldersRecord.decode(value);
                context.lookUp(ContentKeys.blob(mount, row.blob()), blob -> {
                    if (blob == null) {
                        finding(0, "blob " + row.blob() + " has been released, but its holders are still stored");
                    }
                });
            }
            case ContentKey.Drop row -> {
                requireAnchor(row.anchor());
                switch (DropRecord.decode(value)) {
                    case DropRecord.OfBlobs drop ->
                        drop.references().forEach((blob, count) -> reference(0, blob, count));
                    case DropRecord.OfRange drop -> claimRows(drop.inode(), drop.list(), drop.from(), drop.to());
                }
            }
            case ContentKey.Upload row -> {
                MarkerRecord.verify(value, RowKind.UPLOAD);
                requireAnchor(row.anchor());
            }
            case ContentKey.Hold _,ContentKey.HeldPins _ ->
                finding(0, "the hold of a backup is stored outside the registry");
            case ContentKey.Pinned _ -> MarkerRecord.verify(value, RowKind.PINNED_BLOB);
            case ContentKey.Released row -> {
                MarkerRecord.verify(value, RowKind.RELEASED_BLOB);
                context.lookUp(ContentKeys.blob(mount, row.blob()), blob -> {
                    if (blob != null) {
                        finding(0, "blob " + row.blob() + " is in the release queue but can still be referenced");
                    }
                });
            }
            case ContentKey.Horizon _ -> HorizonRecord.decode(value);
            case ContentKey.HorizonPin _ -> NumberRecord.decode(value, RowKind.HORIZON);
            case ContentKey.Owner _ -> BlobOwnerRecord.decode(value);
        }
    }

    private void head(long inode, ContentRecord record) {
        record.extents().forEach(extent -> reference(inode, extent.blob(), 1));
        long last = record.extents().isEmpty() ? record.data().length : record.extents().getLast().end();
        for (int i = 0; i < record.segments().size(); i++) {
            ContentRecord.Segment segment = record.segments().get(i);
            last = Math.max(last, claimRows(inode, segment.list(), segment.from(), record.segmentEnd(i)));
        }
        long end = last;
        context.lookUp(Keys.inode(mount, inode), row -> {
            InodeRecord found = Ancestry.decode(row);
            if (found instanceof InodeRecord.Located at && Inodes.mayBeDirectory(at.parent())) {
                context.lookUp(Keys.dentry(mount, at.parent(), at.name()), dentry -> checkOwner(inode, end,
                        dentry != null && DentryRecord.decode(dentry, at.parent()) instanceof DentryRecord.Embedded e
                                ? e.body()
                                : null));
            } else {
                checkOwner(inode, end, found instanceof InodeRecord.Whole whole ? whole.body() : null);
            }
        });
    }

    private void checkOwner(long inode, long end, @Nullable InodeBody body) {
        if (body == null || !body.hasContent()) {
            finding(inode,
                    body == null
                            ? "content is stored for an inode that does not exist"
                            : "the inode has content, but its flags say that it has none");
        } else if (end > body.size()) {
            finding(inode, "the content ends at offset " + end + ", beyond the file size of " + body.size());
        }
    }

    /** Checks that an inode which says that it has content has the row. */
    static void inode(CheckContext context, long inode, InodeBody body) {
        if (body.hasContent()) {
            context.lookUp(ContentKeys.content(context.mount.number(), inode), row -> {
                if (row == null) {
                    context.finding(Finding.Kind.CONTENT, inode, null, "the content row of the inode is missing");
                }
            });
        }
    }

    /** Counts the rows of a segment or drop as owned, and returns the end of the last one. */
    private long claimRows(long inode, long list, long from, long to) {
        long end = from;
        long count = 0;
        try (View.Rows rows = StoredContent.scan(context.view, mount, inode, list, from, to)) {
            for (; rows.next(); count++) {
                Extent extent = ExtentRecord.decode(rows.value());
                if (extent.offset() < end) {
                    finding(inode, "the extent at offset " + extent.offset() + " overlaps the bytes before " + end);
                }
                end = extent.end();
            }
        }
        context.result.blobs.add(EXTENT_ROWS, 0, count);
        return count == 0 ? 0 : end;
    }

    private void reference(long inode, BlobId blob, long count) {
        context.result.blobs.add(REFERENCES, count, count * blob.high());
        context.lookUp(ContentKeys.blob(mount, blob), row -> {
            if (row == null || BlobRecord.decode(row).references() < count) {
                finding(inode,
                        "blob " + blob + " is referenced, but it has been released or its reference count is too low");
            }
        });
    }

    private void requireAnchor(long anchor) {
        if (anchor != Keys.MOUNT_GROUP) {
            context.requireAnchor(anchor, () -> finding(0, "inode group " + anchor
                    + " has pending uploads or content deletions, but the mount does not list it"));
        }
    }

    /** Compares the sums of all spans. */
    void compare(Sums sums) {
        if (!sums.get(REFERENCES).equals(Sums.Pair.ZERO)) {
            finding(0, "the reference counts of the blobs do not match the extents; the extents have "
                    + sums.get(REFERENCES).first() + " more references in total");
        }
        Sums.Pair rows = sums.get(EXTENT_ROWS);
        if (rows.first() != rows.second()) {
            finding(0,
                    rows.first() + " extents are stored as rows, but " + rows.second()
                            + " belong to a file or a pending deletion");
        }
    }

    private void finding(long inode, String detail) {
        context.finding(Finding.Kind.CONTENT, inode, null, detail);
    }
}
