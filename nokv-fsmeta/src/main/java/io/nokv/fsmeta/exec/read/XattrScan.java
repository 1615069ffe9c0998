package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.XattrRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** Extended attributes of a mount by inode and name. */
public final class XattrScan extends BatchedRows<InodeXattr> {
    /** Values fetched together. */
    private static final int MOST_BYTES = 1 << 20;

    private final NamespaceReads reads;
    private final MountScan scan;
    private final LongPredicate hidden;
    private long lastInode;
    private boolean lastIsHidden;

    /** @param to exclusive; 0 for no end */
    public XattrScan(NamespaceReads reads, long from, long to) {
        this.reads = reads;
        this.hidden = reads.hidden(to == from + 1);
        long first = Math.max(from, Inodes.directory(Inodes.ROOT_GROUP));
        byte[] end = to == 0 ? null : Keys.xattrs(reads.mount, Math.max(to, 1));
        this.scan = new MountScan(reads.scanned(RowKind.XATTR), reads.mount, RowKind.XATTR,
                Keys.xattrs(reads.mount, first), end);
    }

    @Override
    protected List<InodeXattr> fetch(int limit) {
        List<InodeXattr> found = new ArrayList<>();
        int bytes = 0;
        while (found.size() < limit && bytes < MOST_BYTES && scan.next()) {
            byte[] key = scan.key();
            RowKey.Xattr at = (RowKey.Xattr) RowKey.parse(key);
            if (hidden != NamespaceReads.NONE && isHidden(at.inode())) {
                continue;
            }
            byte[] value = EnforcedAcls.effective(reads, at.name(),
                    NamespaceReads.decoded(key, scan.value(), XattrRecord::decode).value(),
                    () -> reads.getAttr(at.inode()));
            if (value != null) {
                found.add(new InodeXattr(at.inode(), new Xattr(at.name(), value)));
                bytes += value.length;
            }
        }
        return found;
    }

    private boolean isHidden(long inode) {
        if (inode != lastInode) {
            lastInode = inode;
            lastIsHidden = reads.isHidden(inode, reads.inode(inode).record(), hidden);
        }
        return lastIsHidden;
    }

    @Override
    public void close() {
        super.close();
        scan.close();
    }
}
