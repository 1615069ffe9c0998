package io.nokv.kv.mvcc;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The number and the key range of recently deleted rows. Not thread-safe. */
final class DeletionCount {
    private long rows;
    private byte[] first = Bytes.EMPTY;
    private byte[] last = Bytes.EMPTY;

    void add(List<? extends WriteBatch.Op> ops) {
        for (WriteBatch.Op op : ops) {
            if (op instanceof WriteBatch.Op.Put(Family family, byte[] key, byte[] value) && family == Family.WRITE
                    && WriteRecord.kindOf(value) == WriteRecord.Kind.DELETE) {
                first = rows == 0 || Bytes.ORDER.compare(key, first) < 0 ? key : first;
                last = rows == 0 || Bytes.ORDER.compare(key, last) > 0 ? key : last;
                rows++;
            }
        }
    }

    /** Returns the deletions and starts again, or returns null if they are fewer than {@code minRows}. */
    DeadRows.@Nullable Deleted take(long minRows) {
        if (rows < minRows) {
            return null;
        }
        DeadRows.Deleted deleted = new DeadRows.Deleted(VersionedKey.userKeyOf(first),
                Bytes.successor(VersionedKey.userKeyOf(last)), rows);
        rows = 0;
        return deleted;
    }
}
