package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.record.table.IndexRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The maintenance of index entries when an extended attribute or an identity changes. */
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

    /** Updates the identity map when the facts of an inode change. An inode that does not exist has none. */
    static void factsChanged(MountChanges m, long inode, SourceFacts before, SourceFacts after) {
        byte[] oldKey = SourceRecord.identityKey(m.mount, inode, before);
        byte[] newKey = SourceRecord.identityKey(m.mount, inode, after);
        if (Arrays.equals(oldKey, newKey)) {
            return;
        }
        if (oldKey != null) {
            m.txn.delete(oldKey);
        }
        if (newKey != null) {
            m.txn.put(newKey, MarkerRecord.encode(RowKind.SOURCE));
        }
    }
}
