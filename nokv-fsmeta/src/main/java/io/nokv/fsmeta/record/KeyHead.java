package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import org.jspecify.annotations.Nullable;

/**
 * The start of a key. It is cheaper to read than a {@link RowKey}.
 *
 * @param isOfDirectory whether this is an I or X row of the directory that owns the group, and not of a file that is numbered in it
 */
public record KeyHead(long mount, long group, RowKind kind, boolean isOfDirectory) {
    private static final int MOUNT_AT = Keys.MAGIC.length + 1;

    /** Returns null for a key outside the namespace, or of an unknown kind. */
    public static @Nullable KeyHead of(byte[] key) {
        if (!Keys.isNamespaceKey(key)) {
            return null;
        }
        ByteReader in = new ByteReader(key, MOUNT_AT, key.length - MOUNT_AT);
        long mount = in.orderedUnsigned();
        long group = in.orderedUnsigned();
        RowKind kind = RowKind.ofLetter(in.u8());
        return kind == null
                ? null
                : new KeyHead(mount, group, kind,
                        (kind == RowKind.INODE || kind == RowKind.XATTR) && in.orderedUnsigned() == 0);
    }
}
