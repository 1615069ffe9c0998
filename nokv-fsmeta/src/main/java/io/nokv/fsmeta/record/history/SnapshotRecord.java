package io.nokv.fsmeta.record.history;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.record.OwnerField;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A published snapshot; root and version are in its key.
 *
 * @param owner the id of the user, or {@link Principals#NO_ID}
 * @param expiresAtMillis when it is retired automatically; 0 for never
 * @param hasLegacyRights whether the snapshot is from format 1 or 2, and the migration of its mount has kept the POSIX rights of that format
 * @param keepsHistory whether all later versions stay readable too, as they do for every snapshot of format 3 or earlier
 * @param fixed null unless the snapshot is fixed
 * @param storesParents whether the row has the parents of {@code fixed}. Otherwise only its message can name them
 * @param holdsOnlyItsTree false if the snapshot holds the blobs of the whole mount, as every ordinary snapshot of format 9 or earlier does
 */
public record SnapshotRecord(String label, long createdAtMillis, long owner, long expiresAtMillis,
        boolean hasLegacyRights, boolean keepsHistory, SnapshotInfo.@Nullable Fixed fixed, boolean storesParents,
        boolean holdsOnlyItsTree) {
    /** The version that appends the expiry to the owner. */
    private static final int EXPIRING = 3;
    /** The version that has the same fields and says {@code hasLegacyRights}. Release 0.3.0 reads it as {@link #EXPIRING}. */
    private static final int LEGACY_RIGHTS = 4;
    /** The version of a snapshot that keeps only its own version. It appends a byte of flags. */
    private static final int EXACT = 5;
    private static final int LEGACY_RIGHTS_FLAG = 1;
    /** Only from format 10 on. */
    private static final int TREE_FLAG = 2;
    /** The version of a fixed snapshot. It appends the path, the message and the author. */
    private static final int FIXED = 6;
    /** The version of a fixed snapshot that appends its parents. */
    private static final int WITH_PARENTS = 7;
    /** The version of a fixed snapshot that appends when it was shown. A byte before its parents says whether it has any. */
    private static final int WITH_SHOWN = 8;
    /** The version in the key of a snapshot whose real version is that of the commit which wrote the row. */
    public static final long OWN_COMMIT = 0;

    public SnapshotRecord(String label, long createdAtMillis, long owner, long expiresAtMillis, boolean hasLegacyRights,
            boolean keepsHistory, SnapshotInfo.@Nullable Fixed fixed) {
        this(label, createdAtMillis, owner, expiresAtMillis, hasLegacyRights, keepsHistory, fixed, false,
                fixed != null);
    }

    public SnapshotRecord(String label, long createdAtMillis, long owner, long expiresAtMillis) {
        this(label, createdAtMillis, owner, expiresAtMillis, false, true, null);
    }

    public SnapshotRecord(String label, long createdAtMillis, long owner) {
        this(label, createdAtMillis, owner, 0);
    }

    public SnapshotRecord(String label, long createdAtMillis) {
        this(label, createdAtMillis, Principals.NO_ID);
    }

    public SnapshotRecord withLegacyRights() {
        return new SnapshotRecord(label, createdAtMillis, owner, expiresAtMillis, true, keepsHistory, fixed,
                storesParents, holdsOnlyItsTree);
    }

    public SnapshotRecord withHistory(boolean keeps) {
        return new SnapshotRecord(label, createdAtMillis, owner, expiresAtMillis, hasLegacyRights, keeps, fixed,
                storesParents, holdsOnlyItsTree);
    }

    /** Returns a snapshot that keeps neither history nor the blobs of the whole mount. */
    public SnapshotRecord withOnlyItsTree() {
        return new SnapshotRecord(label, createdAtMillis, owner, expiresAtMillis, hasLegacyRights, false, fixed,
                storesParents, true);
    }

    /** Returns a fixed snapshot whose row stores its parents. */
    public SnapshotRecord withParents(List<Long> parents) {
        SnapshotInfo.Fixed old = Objects.requireNonNull(fixed);
        return new SnapshotRecord(label, createdAtMillis, owner, expiresAtMillis, hasLegacyRights, keepsHistory,
                new SnapshotInfo.Fixed(old.path(), old.message(), old.author(), parents, old.shownAt()), true, true);
    }

    /** Returns a fixed snapshot with another {@link SnapshotInfo.Fixed#shownAt}. */
    public SnapshotRecord withShownAt(long version) {
        SnapshotInfo.Fixed old = Objects.requireNonNull(fixed);
        return new SnapshotRecord(label, createdAtMillis, owner, expiresAtMillis, hasLegacyRights, keepsHistory,
                new SnapshotInfo.Fixed(old.path(), old.message(), old.author(), old.parents(), version), storesParents,
                true);
    }

    /** Returns whether this is the result of a merge that is not published. It holds its version like a fixed snapshot, but expires, and no list has it. */
    public boolean isTrial() {
        return fixed != null && expiresAtMillis != 0;
    }

    public byte[] encode() {
        if (fixed != null) {
            boolean hasShownAt = fixed.shownAt() != SnapshotInfo.Fixed.AT_CREATION;
            ByteWriter out = ValueHeader
                    .write(RowKind.SNAPSHOT, hasShownAt ? WITH_SHOWN : storesParents ? WITH_PARENTS : FIXED)
                    .varint(createdAtMillis)
                    .bytes(label.getBytes(StandardCharsets.UTF_8)).u64(owner).varint(expiresAtMillis).u8(0)
                    .bytes(fixed.path().bytes())
                    .bytes(fixed.message().getBytes(StandardCharsets.UTF_8))
                    .bytes(fixed.author().getBytes(StandardCharsets.UTF_8));
            if (hasShownAt) {
                out.u8(storesParents ? 1 : 0);
            }
            if (storesParents) {
                List<Long> parents = Objects.requireNonNull(fixed.parents());
                out.varint(parents.size());
                parents.forEach(out::varint);
            }
            return (hasShownAt ? out.u64(fixed.shownAt()) : out).toBytes();
        }
        if (expiresAtMillis != 0 || hasLegacyRights || !keepsHistory) {
            int version = hasLegacyRights ? LEGACY_RIGHTS : EXPIRING;
            ByteWriter out = ValueHeader.write(RowKind.SNAPSHOT, keepsHistory ? version : EXACT).varint(createdAtMillis)
                    .bytes(label.getBytes(StandardCharsets.UTF_8)).u64(owner).varint(expiresAtMillis);
            int flags = (hasLegacyRights ? LEGACY_RIGHTS_FLAG : 0) | (holdsOnlyItsTree ? TREE_FLAG : 0);
            return (keepsHistory ? out : out.u8(flags)).toBytes();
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
        long owner = in.u64();
        long expires = in.varint();
        int flags = version < EXACT ? 0 : in.u8();
        SnapshotRecord record = new SnapshotRecord(label, created, owner, expires,
                version == LEGACY_RIGHTS || (flags & LEGACY_RIGHTS_FLAG) != 0, version < EXACT,
                version < FIXED ? null : readFixed(in));
        if ((flags & TREE_FLAG) != 0) {
            record = record.withOnlyItsTree();
        }
        if (version == WITH_PARENTS || (version >= WITH_SHOWN && in.u8() != 0)) {
            record = record.withParents(Stream.generate(in::varint).limit(in.varint(in.remaining())).toList());
        }
        if (version >= WITH_SHOWN) {
            record = record.withShownAt(in.u64());
        }
        ValueHeader.end(in, version, WITH_SHOWN);
        return record;
    }

    private static SnapshotInfo.Fixed readFixed(ByteReader in) {
        try {
            return new SnapshotInfo.Fixed(EntryPath.of(in.bytes()), new String(in.bytes(), StandardCharsets.UTF_8),
                    new String(in.bytes(), StandardCharsets.UTF_8));
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "stored metadata is damaged: a fixed snapshot has an invalid path: " + e.getMessage(), e);
        }
    }
}
