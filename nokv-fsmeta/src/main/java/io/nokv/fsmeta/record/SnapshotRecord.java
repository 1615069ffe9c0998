package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.Principals;
import java.nio.charset.StandardCharsets;

/**
 * A published snapshot; root and version are in its key.
 *
 * @param owner the id of the user, or {@link Principals#NO_ID}
 * @param expiresAtMillis when it is retired automatically; 0 for never
 */
public record SnapshotRecord(String label, long createdAtMillis, long owner, long expiresAtMillis) {
    /** The version that appends the expiry to the owner. */
    private static final int EXPIRING = 3;

    public SnapshotRecord(String label, long createdAtMillis, long owner) {
        this(label, createdAtMillis, owner, 0);
    }

    public SnapshotRecord(String label, long createdAtMillis) {
        this(label, createdAtMillis, Principals.NO_ID);
    }

    public byte[] encode() {
        if (expiresAtMillis != 0) {
            return ValueHeader.write(RowKind.SNAPSHOT, EXPIRING).varint(createdAtMillis)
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
        SnapshotRecord record = new SnapshotRecord(label, created, in.u64(), in.varint());
        ValueHeader.end(in, version, EXPIRING);
        return record;
    }
}
