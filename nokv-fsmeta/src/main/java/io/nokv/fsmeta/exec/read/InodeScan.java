package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** Inodes of a mount in order of their numbers. */
public final class InodeScan extends BatchedRows<Attributes> {
    private final NamespaceReads reads;
    private final MountScan scan;
    private final LongPredicate hidden;

    /** @param to exclusive; 0 for no end */
    public InodeScan(NamespaceReads reads, long from, long to) {
        this(reads, from, to, reads.hidden(to == from + 1));
    }

    /** Returns a scan that includes the entries in the trash. */
    public static InodeScan withTrash(NamespaceReads reads, long from) {
        return new InodeScan(reads, from, 0, NamespaceReads.NONE);
    }

    private InodeScan(NamespaceReads reads, long from, long to, LongPredicate hidden) {
        this.reads = reads;
        this.hidden = hidden;
        long first = Math.max(from, Inodes.directory(Inodes.ROOT_GROUP));
        byte[] end = to == 0 ? null : Keys.inode(reads.mount, Math.max(to, 1));
        this.scan = new MountScan(reads.scanned(RowKind.INODE), reads.mount, RowKind.INODE,
                Keys.inode(reads.mount, first), end);
    }

    @Override
    protected List<Attributes> fetch(int limit) {
        List<Long> inodes = new ArrayList<>(limit);
        List<FoundInode> rows = new ArrayList<>(limit);
        while (inodes.size() < limit && scan.next()) {
            byte[] key = scan.key();
            long inode = ((RowKey.Inode) RowKey.parse(key)).inode();
            InodeRecord record = NamespaceReads.decoded(key, scan.value(), InodeRecord::decode);
            if (reads.isHidden(inode, record, hidden)) {
                continue;
            }
            inodes.add(inode);
            rows.add(new FoundInode(record, scan.version()));
        }
        return EntryBatch.ofInodes(reads, inodes, rows.toArray(FoundInode[]::new));
    }

    @Override
    public void close() {
        super.close();
        scan.close();
    }
}
