package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.blob.DropRecord;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One change of a file's extents. The caller must also write the row with the file's attributes, which orders all changes of the file. Used once.
 *
 * <p>A range with many extents is not deleted row by row. It becomes a segment with a new list, and a drop row leaves the old rows to the collector. So
 * the size of a transaction does not depend on the size of the file.
 */
public final class ExtentEdit {
    /** A file with more extents stores them as rows. */
    private static final int MAX_EMBEDDED = Contents.LISTED_EXTENTS;
    /** A range with more rows is left to the collector. */
    private static final int MAX_DELETED_ROWS = 2_048;
    /** For all ranges of a change together. */
    private static final int MAX_DELETED_ROWS_IN_ALL = 50_000;

    private final BlobReferences references;
    private final Txn txn;
    private final Anchors.Use anchors;
    private final long mount;
    private final long inode;
    /** By their end. */
    private final NavigableMap<Long, Extent> embedded = new TreeMap<>();
    /** The lists by the first offset of their segments. Empty while the extents are embedded. */
    private final NavigableMap<Long, Long> segments = new TreeMap<>();
    private final Map<BlobId, Long> netReferences = new TreeMap<>();
    private final Map<BlobId, Long> removedSizes = new TreeMap<>();
    private final List<DropRecord> drops = new ArrayList<>();
    private int deletedRows;

    public ExtentEdit(BlobReferences references, Txn txn, Anchors.Use anchors, StoredContent before) {
        this.references = references;
        this.txn = txn;
        this.anchors = anchors;
        this.mount = before.mount();
        this.inode = before.inode();
        before.record().extents().forEach(extent -> embedded.put(extent.end(), extent));
        before.record().segments().forEach(segment -> segments.put(segment.from(), segment.list()));
    }

    public void clear() {
        clear(0, Long.MAX_VALUE);
    }

    /** Removes the references between two offsets. */
    public void clear(long from, long to) {
        if (from >= to) {
            return;
        }
        if (segments.isEmpty()) {
            for (Extent extent : embedded.tailMap(from, false).values().stream().takeWhile(e -> e.offset() < to)
                    .toList()) {
                embedded.remove(extent.end());
                keepOutside(extent, from, to);
            }
        } else if (from == 0 && to == Long.MAX_VALUE) {
            dropRows(from, to);
            segments.clear();
        } else {
            List<StoredContent.Listed> rows = rows(from, to, MAX_DELETED_ROWS + 1);
            if (rows.size() > MAX_DELETED_ROWS) {
                replaceList(from, to);
                return;
            }
            deletedRows += rows.size();
            if (deletedRows > MAX_DELETED_ROWS_IN_ALL) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "the write would overwrite more than " + MAX_DELETED_ROWS_IN_ALL + " extents of inode " + inode
                                + "; write fewer ranges at once");
            }
            for (StoredContent.Listed row : rows) {
                txn.delete(ContentKeys.extent(mount, inode, row.list(), row.extent().end()));
                keepOutside(row.extent(), from, to);
            }
        }
    }

    /** Adds the parts of a removed extent that are outside a range. */
    private void keepOutside(Extent removed, long from, long to) {
        netReferences.merge(removed.blob(), -1L, Long::sum);
        removedSizes.merge(removed.blob(), BlobReferences.blobSize(removed), Math::max);
        if (removed.offset() < from) {
            insert(removed.clip(0, from));
        }
        if (removed.end() > to) {
            insert(removed.clip(to, Long.MAX_VALUE));
        }
    }

    private List<StoredContent.Listed> rows(long from, long to, int limit) {
        return new StoredContent(txn, mount, inode, withExtents(ContentRecord.NONE)).listed(from, to, limit);
    }

    private void replaceList(long from, long to) {
        splitAt(from);
        if (to != Long.MAX_VALUE) {
            splitAt(to);
            segments.put(to, listAt(to));
        }
        dropRows(from, to);
        segments.subMap(from, to).clear();
        segments.put(from, references.newUniqueNumber());
    }

    private void splitAt(long offset) {
        rows(offset, offset + 1, 1).forEach(row -> keepOutside(row.extent(), offset, offset));
    }

    private void dropRows(long from, long to) {
        for (long at = from; at < to; at = segmentEnd(at)) {
            drops.add(new DropRecord.OfRange(inode, listAt(at), at, Math.min(to, segmentEnd(at)), 0));
        }
    }

    private long listAt(long offset) {
        return segments.floorEntry(offset).getValue();
    }

    private long segmentEnd(long offset) {
        Long next = segments.higherKey(offset);
        return next == null ? Long.MAX_VALUE : next;
    }

    /** Replaces the ranges of sorted, disjoint extents. */
    public void write(List<Extent> extents) {
        for (int first = 0; first < extents.size();) {
            int last = first;
            while (last + 1 < extents.size() && extents.get(last + 1).offset() == extents.get(last).end()) {
                last++;
            }
            clear(extents.get(first).offset(), extents.get(last).end());
            first = last + 1;
        }
        extents.forEach(this::insert);
    }

    /** Adds an extent in a range that has none. */
    public void insert(Extent extent) {
        if (segments.isEmpty()) {
            embedded.put(extent.end(), extent);
            netReferences.merge(extent.blob(), 1L, Long::sum);
            return;
        }
        for (long at = extent.offset(); at < extent.end(); at = segmentEnd(at)) {
            putRow(extent.clip(at, segmentEnd(at)));
            netReferences.merge(extent.blob(), 1L, Long::sum);
        }
    }

    private void putRow(Extent extent) {
        txn.put(ContentKeys.extent(mount, inode, listAt(extent.offset()), extent.end()), ExtentRecord.encode(extent));
    }

    private ContentRecord withExtents(ContentRecord head) {
        return new ContentRecord(head.kind(), head.checksum(), head.location(), head.data(),
                List.copyOf(embedded.values()), segments.entrySet().stream()
                        .map(segment -> new ContentRecord.Segment(segment.getKey(), segment.getValue())).toList(),
                head.versionId(), head.etag());
    }

    /**
     * Writes {@code head} with the edited extents, and updates the references. Returns whether the file has a content row now.
     *
     * @throws NamespaceException BLOB_NOT_FOUND
     */
    public boolean finish(ContentRecord head) {
        if (embedded.size() > MAX_EMBEDDED) {
            segments.put(0L, references.newUniqueNumber());
            embedded.values().forEach(this::putRow);
            embedded.clear();
        }
        byte[] key = ContentKeys.content(mount, inode);
        if (head.isEmpty()) {
            txn.delete(key);
        } else {
            txn.put(key, withExtents(head).encode());
        }
        references.update(txn, anchors, mount, inode, netReferences, removedSizes, drops);
        return !head.isEmpty();
    }
}
