package io.nokv.fsmeta.record.settings;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import org.jspecify.annotations.Nullable;

/** The meaning of a write to the registry of mounts or to a mount's settings rows. */
public sealed interface SettingsChange {
    /** Returns the number of the mount. */
    long mount();

    record Registered(String name, long mount) implements SettingsChange {}

    /** A write of the mount's row. The record may equal the previous one. */
    record MountChanged(long mount, MountRecord record) implements SettingsChange {}

    /** A write of a quota. The record is null if the quota was removed. */
    record QuotaChanged(long mount, long scope, @Nullable QuotaRecord record) implements SettingsChange {}

    /** A write of a snapshot. The record is null if the snapshot was retired. */
    record SnapshotChanged(long mount, long root, long version, @Nullable SnapshotRecord record)
            implements
                SettingsChange {}

    /**
     * Decodes a write.
     *
     * @param value null for a deletion
     * @return null for any other row, including the {@linkplain io.nokv.fsmeta.record.LegacyKeys legacy} rows that a conversion deletes
     */
    static @Nullable SettingsChange of(byte[] key, byte @Nullable [] value) {
        if (!Bytes.startsWith(key, Keys.mountPrefix(Keys.SYSTEM_MOUNT))) {
            return null;
        }
        return switch (RowKey.parse(key)) {
            case RowKey.Registry r when value != null -> new Registered(r.name(), RegistryRecord.decode(value).mount());
            case RowKey.MountState m when value != null -> new MountChanged(m.mount(), MountRecord.decode(value));
            case RowKey.Quota q ->
                new QuotaChanged(q.mount(), q.scope(), value == null ? null : QuotaRecord.decode(value));
            case RowKey.Snapshot s when s.version() != SnapshotRecord.OWN_COMMIT ->
                new SnapshotChanged(s.mount(), s.root(), s.version(),
                        value == null ? null : SnapshotRecord.decode(value));
            default -> null;
        };
    }
}
