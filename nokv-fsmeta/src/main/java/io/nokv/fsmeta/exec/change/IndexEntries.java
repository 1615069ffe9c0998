package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.IndexRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MountRecord.Index;
import io.nokv.fsmeta.record.MountRecord.IndexState;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The maintenance of index entries when an extended attribute changes. */
final class IndexEntries {
    private IndexEntries() {}

    /** Updates the indexes on an attribute. A null value means that the attribute is absent. */
    static void changed(MountChanges m, long inode, XattrName attribute, byte @Nullable [] before,
            byte @Nullable [] after) {
        changed(m.txn, m.mount, m.indexes(), inode, attribute, before, after);
    }

    static void changed(Txn txn, long mount, List<Index> indexes, long inode, XattrName attribute,
            byte @Nullable [] before, byte @Nullable [] after) {
        for (Index index : indexes) {
            if (index.state() == IndexState.DROPPED || !attribute.equals(index.attribute())) {
                continue;
            }
            if (before != null) {
                txn.delete(Keys.indexEntry(mount, index.id(), before, inode));
            }
            if (after != null) {
                txn.put(Keys.indexEntry(mount, index.id(), after, inode), IndexRecord.entry());
            }
        }
    }
}
