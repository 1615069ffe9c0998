package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.Principals;
import java.nio.charset.StandardCharsets;

/**
 * A published snapshot; root and version are in its key.
 *
 * @param owner the id of the user, or {@link Principals#NO_ID}
 * @param expiresAtMillis when it is retired automatically; 0 for never
 * @param hasLegacyRights whether the snapshot is from format 1 or 2, and the migration of its mount has kept the POSIX rights of that format
 */
public record SnapshotRecord(String label, long createdAtMillis, long owner, long expiresAtMillis,
        boolean hasLegacyRights) {
    /** The version that appends the expiry to the owner. */
    private static final int EXPIRING = 3;
    /** The version that has the same fields and says {@code hasLegacyRights}. Release 0.3.0 reads it as {@link #EXPIRING}. */
    private static final int LEGACY_RIGHTS = 4;

    public SnapshotRecord(String label, long createdAtMillis, long owner, long expiresAtMillis) {
        this(label, createdAtMillis, owner, expiresAtMillis, false);
    }

    public SnapshotRecord(String label, long createdAtMillis, long owner) {
        this(label, createdAtMillis, owner, 0);
    }

    public SnapshotRecord(String label, long createdAtMillis) {
        this(label, createdAtMillis, Principals.NO_ID);
    }

    public SnapshotRecord withLegacyRights() {
        return new SnapshotRecord(label, createdAtMillis, owner, expiresAtMillis, true);
    }

    public byte[] encode() {
        if (expiresAtMillis != 0 || hasLegacyRights) {
            return ValueHeader.write(RowKind.SNAPSHOT, hasLegacyRights ? LEGACY_RIGHTS : EXPIRING)
                    .varint(createdAtMillis)
                    .bytes(label.getBytes(StandardCharsets.UTF_8)).u64(owner).varint(expiresAtMillis).toBytes();
        }
        return OwnerField.finish(OwnerField.begin(RowKind.SNAPSHOT, owner).varint(createdAtMillis)
                .bytes(label.getBytes(StandardCharsets.UTF_8)), owner);
    }

    public static SnapshotRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SNAPSHOT);
        long created = in.varint();
        String label = new String(in.bytes(), StandardCharsets.UTF_8);
        if (version < EXPIRING) {
            return new SnapshotRecord(label, created, OwnerField.read(in, version));
        }
        SnapshotRecord record = new SnapshotRecord(label, created, in.u64(), in.varint(), version == LEGACY_RIGHTS);
        ValueHeader.end(in, version, LEGACY_RIGHTS);
        return record;
    }
}
