package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.backup.FormatStamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * The rows that a {@link FormatStamp} covers, so that the backup commands of earlier releases succeed, but not their
 * restores. See decision 0690.
 */
public final class RestoreGuard {
    private RestoreGuard() {}

    /** Returns the engine keys of each mount's inode fence and views. A restore reads them, but a backup and its verification do not. */
    public static List<KeyRange> ranges(View latest) {
        List<KeyRange> ranges = new ArrayList<>();
        // Mounts are numbered without gaps.
        for (long mount = Keys.SYSTEM_MOUNT + 1; ranges.isEmpty() || latest.get(Keys.mount(mount)) != null; mount++) {
            for (RowKind kind : List.of(RowKind.FENCE, RowKind.VIEW)) {
                byte[] prefix = VersionedKey.escapedBeginning(Keys.settings(mount, kind));
                ranges.add(new KeyRange(prefix, Bytes.prefixEnd(prefix)));
            }
        }
        return ranges;
    }
}
