package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.settings.MigrationRecord;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.backup.FormatStamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** The rule by which a server lets the backup commands of earlier releases succeed, but not their restores. See decision 0690. */
public final class RestoreGuard {
    private RestoreGuard() {}

    /**
     * Returns whether backups get a {@link FormatStamp}. A server cannot distinguish the command of 0.7.0 from earlier ones. That release must restore the
     * backups of its own databases, so these state their format openly.
     */
    public static boolean applies(int format, View latest) {
        return format != FormatStamp.LAST_UNSTATED_FORMAT + 1
                || MigrationRecord.decode(latest.get(MigrationRecord.key())).isMigrated();
    }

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
