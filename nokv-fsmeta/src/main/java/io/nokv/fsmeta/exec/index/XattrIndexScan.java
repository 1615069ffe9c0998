package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.BatchedRows;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.record.IndexedValue;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/** Extended attributes of one name by value, as an index has them. */
public final class XattrIndexScan extends BatchedRows<InodeXattr> {
    /** Values fetched together. */
    private static final int MOST_BYTES = 1 << 20;

    private final NamespaceReads reads;
    private final XattrName name;
    private final XattrValues values;
    private final LongPredicate hidden;
    private final View.Rows rows;
    /** Null before the first row and after the last. */
    private byte[] last;

    /** @param after the key of the last entry that is known; null for none */
    private XattrIndexScan(NamespaceReads reads, Index index, XattrValues values, byte[] after) {
        this.reads = reads;
        this.name = index.attribute();
        this.values = values;
        this.hidden = reads.hiddenFromFew();
        byte[] from = after == null
                ? Keys.indexedValues(reads.mount, index.id(), values.from())
                : Bytes.successor(after);
        this.rows = reads.view.scan(from, end(reads.mount, index.id(), values.to()), false);
    }

    private static byte[] end(long mount, long index, byte[] to) {
        if (to == null) {
            return Bytes.prefixEnd(Keys.index(mount, index));
        }
        byte[] end = Keys.indexedValues(mount, index, to);
        // Longer values are in the index by what both begin with.
        return to.length > IndexedValue.MAX_BYTES ? Bytes.prefixEnd(end) : end;
    }

    /** Null when the view sees no complete index. */
    private static Index index(NamespaceReads reads, XattrName attribute) {
        return Mounts.state(reads.view, reads.mount, reads.mountName).record().indexes().stream()
                .filter(index -> index.state() == IndexState.READY && attribute.equals(index.attribute())).findFirst()
                .orElse(null);
    }

    /** Null when the view sees no complete index. */
    public static XattrIndexScan open(NamespaceReads reads, XattrName attribute, XattrValues values) {
        Index index = index(reads, attribute);
        return index == null ? null : new XattrIndexScan(reads, index, values, null);
    }

    /** @param after {@link XattrPage#next} of the page before; null for the first */
    public static XattrPage page(NamespaceReads reads, XattrName attribute, XattrValues values, byte[] after,
            int limit) {
        if (limit < 1 || limit > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "page size must be between 1 and " + Namespace.MAX_PAGE + " inodes, not " + limit);
        }
        Index index = index(reads, attribute);
        if (index == null) {
            throw new NamespaceException(Reason.INDEX_NOT_FOUND,
                    "cannot search by extended attribute " + attribute + " in mount " + reads.mountName
                            + ": no index on it is ready; create one, or wait until it has been built");
        }
        byte[] prefix = Keys.index(reads.mount, index.id());
        try (XattrIndexScan scan = new XattrIndexScan(reads, index, values,
                after == null ? null : Bytes.concat(prefix, after))) {
            List<InodeXattr> found = scan.fetch(limit);
            return new XattrPage(found,
                    scan.last == null ? null : Arrays.copyOfRange(scan.last, prefix.length, scan.last.length),
                    reads.view.version());
        }
    }

    @Override
    protected List<InodeXattr> fetch(int limit) {
        List<InodeXattr> found = new ArrayList<>();
        int bytes = 0;
        while (found.size() < limit && bytes < MOST_BYTES) {
            if (!rows.next()) {
                last = null;
                break;
            }
            last = rows.key();
            RowKey.IndexEntry entry = (RowKey.IndexEntry) RowKey.parse(last);
            byte[] value = entry.value().length < IndexedValue.MAX_BYTES
                    ? entry.value()
                    : reads.xattr(entry.inode(), name);
            if (values.contains(value) && !isHidden(entry.inode())) {
                found.add(new InodeXattr(entry.inode(), new Xattr(name, value)));
                bytes += value.length;
            }
        }
        return found;
    }

    private boolean isHidden(long inode) {
        if (hidden == NamespaceReads.NONE) {
            return false;
        }
        FoundInode found = reads.inode(inode);
        if (found == null) {
            throw reads.damaged("an index refers to inode " + inode + ", which does not exist");
        }
        return reads.isHidden(inode, found.record(), hidden);
    }

    @Override
    public void close() {
        super.close();
        rows.close();
    }
}
