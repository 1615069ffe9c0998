package io.nokv.fsmeta.fsck;

import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.IndexedValue;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.record.table.IndexRecord;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the indexes of one mount: each entry must be of an attribute that is there, and a complete index has as many as there are attributes.
 * So it has each of them.
 */
final class IndexCheck {
    private final CheckContext context;
    private final Map<Long, Index> indexes = new TreeMap<>();

    IndexCheck(CheckContext context) {
        this.context = context;
        context.mount.record().indexes().forEach(index -> indexes.put(index.id(), index));
    }

    void build(RowKey.IndexBuild build, byte[] value) {
        IndexRecord.decode(value);
        if (!indexes.containsKey(build.index())) {
            stray(build.index());
        }
    }

    private void stray(long index) {
        context.finding(Kind.STRAY_ROW, 0, null,
                "a row belongs to index " + index + ", which does not exist in the mount");
    }

    void entry(RowKey.IndexEntry entry, byte[] value) {
        IndexRecord.verifyEntry(value);
        Index index = indexes.get(entry.index());
        if (index == null || index.isOnColumns()) {
            stray(entry.index());
        } else if (index.state() != IndexState.DROPPED) {
            context.result.indexes.add(index.id(), 1, 0);
            context.lookUp(Keys.xattr(context.mount.number(), entry.inode(), index.attribute()), row -> {
                if (row == null
                        || !Arrays.equals(entry.value(), IndexedValue.beginning(XattrRecord.decode(row).value()))) {
                    context.finding(Kind.INDEX, entry.inode(), null,
                            "index " + index.name() + " contains a value that does not match the attribute");
                }
            });
        }
    }

    void attribute(XattrName name) {
        for (Index index : indexes.values()) {
            if (name.equals(index.attribute())) {
                context.result.indexes.add(index.id(), 0, 1);
            }
        }
    }

    /** Compares the entries and attributes that all spans have counted. */
    void compare(Sums counted) {
        for (Index index : indexes.values()) {
            Sums.Pair pair = counted.get(index.id());
            if (index.state() == IndexState.READY && pair.first() != pair.second()) {
                context.finding(Kind.INDEX, 0, null, "index " + index.name() + " has " + pair.first()
                        + " entries, but there are " + pair.second()
                        + (index.isOnColumns() ? " rows to index" : " matching attributes"));
            }
        }
    }
}
