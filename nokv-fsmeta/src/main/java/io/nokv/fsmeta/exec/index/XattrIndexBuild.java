package io.nokv.fsmeta.exec.index;

import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.table.IndexRecord;
import java.util.ArrayList;
import java.util.List;

/** The build of an index on an extended attribute. It includes the trash, whose entries can be restored. */
final class XattrIndexBuild {
    private static final int ENTRIES_PER_STEP = 1_000;
    /** More attributes than one inode can have, so that every step makes progress. */
    private static final int MAX_SCANNED = 20_000;

    private final Index index;
    private final Scheduler scheduler;

    XattrIndexBuild(Index index, Scheduler scheduler) {
        this.index = index;
        this.scheduler = scheduler;
    }

    /** Adds the next rows and stores the progress. Returns false if the index is complete. */
    boolean step(MountChanges m) {
        byte[] progress = Keys.indexBuild(m.mount, index.id());
        byte[] row = m.txn.get(progress);
        long from = row == null
                ? Namespace.ROOT_INODE
                : NamespaceReads.decoded(progress, row, IndexRecord::decode).next();
        List<byte[]> entries = new ArrayList<>();
        List<byte[]> attributes = new ArrayList<>();
        long next = 0;
        try (MountScan scan = new MountScan(m.txn, m.mount, RowKind.XATTR, Keys.xattrs(m.mount, from), null)) {
            for (int seen = 0; next == 0 && scan.next(); seen++) {
                scheduler.makeWay();
                byte[] key = scan.key();
                RowKey.Xattr at = (RowKey.Xattr) RowKey.parse(key);
                if (entries.size() == ENTRIES_PER_STEP || seen == MAX_SCANNED) {
                    next = at.inode();
                } else if (at.name().equals(index.attribute())) {
                    attributes.add(key);
                    entries.add(Keys.indexEntry(m.mount, index.id(),
                            NamespaceReads.decoded(key, scan.value(), XattrRecord::decode).value(), at.inode()));
                }
            }
        }
        entries.forEach(entry -> m.txn.put(entry, IndexRecord.entry()));
        attributes.forEach(m.txn::check);
        m.txn.put(progress, new IndexRecord(next).encode());
        return next != 0;
    }
}
