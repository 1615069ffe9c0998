package io.nokv.kv.backup;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import org.jspecify.annotations.Nullable;

/**
 * Selects the write records that a reader between a safe point and a version can see. The result does not depend on how much garbage has been collected.
 * Not thread-safe.
 */
public final class RetainedVersions {
    private final Timestamp safePoint;
    private final Timestamp version;
    /** The last stored key that was the newest version of its row at the safe point. */
    private byte @Nullable [] visible;

    public RetainedVersions(Timestamp safePoint, Timestamp version) {
        this.safePoint = safePoint;
        this.version = version;
    }

    /** Returns whether a record is retained. The caller passes records in key order. */
    public boolean accepts(byte[] key, WriteRecord record) {
        if (!record.isVersion() || record.commitTs().isAfter(version)) {
            return false;
        }
        if (record.commitTs().isAfter(safePoint)) {
            return true;
        }
        if (visible != null && VersionedKey.sameUserKey(visible, key)) {
            return false;
        }
        visible = key;
        return record.isPresentAt(safePoint.millis());
    }
}
