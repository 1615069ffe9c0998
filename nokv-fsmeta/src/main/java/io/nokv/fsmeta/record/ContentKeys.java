package io.nokv.fsmeta.record;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.BlobId;
import java.nio.charset.StandardCharsets;

/** The keys of contents and blobs. The package's page shows their layout. */
public final class ContentKeys {
    /** The low bits of a blob id, which name the group that stores its row. */
    private static final long GROUP_MASK = Inodes.GROUP_LIMIT - 1;

    private ContentKeys() {}

    /** Returns an id of random bits whose row is stored in {@code group}. */
    public static BlobId newBlob(long group, long randomHigh, long randomLow) {
        return new BlobId(randomHigh, (randomLow & ~GROUP_MASK) | group);
    }

    public static byte[] content(long mount, long inode) {
        return Keys.start(mount, Inodes.group(inode), RowKind.CONTENT).orderedUnsigned(Inodes.seq(inode)).toBytes();
    }

    /** Returns the key of the extent of a list that ends at {@code end}. */
    public static byte[] extent(long mount, long inode, long list, long end) {
        return Keys.start(mount, Inodes.group(inode), RowKind.EXTENT).orderedUnsigned(Inodes.seq(inode)).u64(list)
                .orderedUnsigned(end).toBytes();
    }

    public static byte[] blob(long mount, BlobId blob) {
        return Keys.start(mount, blob.low() & GROUP_MASK, RowKind.BLOB).raw(blob.bytes()).toBytes();
    }

    public static byte[] blobHolders(long mount, BlobId blob) {
        return Bytes.concat(blob(mount, blob), new byte[]{0});
    }

    /** Returns the first key of the uploads that expire at {@code millis}. */
    public static byte[] uploads(long mount, long anchor, long millis) {
        return Keys.start(mount, anchor, RowKind.UPLOAD).orderedUnsigned(millis).toBytes();
    }

    public static byte[] upload(long mount, long anchor, long expiresAtMillis, BlobId blob) {
        return Bytes.concat(uploads(mount, anchor, expiresAtMillis), blob.bytes());
    }

    /** Returns the first key of the drops whose transactions read at {@code version}. */
    public static byte[] drops(long mount, long anchor, long version) {
        return Keys.start(mount, anchor, RowKind.DROP).orderedUnsigned(version).toBytes();
    }

    public static byte[] drop(long mount, long anchor, long readVersion, long unique) {
        return Keys.start(mount, anchor, RowKind.DROP).orderedUnsigned(readVersion).u64(unique).toBytes();
    }

    /** Returns the prefix of the blobs that wait for the end of a pinned version. */
    public static byte[] pinned(long mount, long version) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.PINNED_BLOB).orderedUnsigned(version).toBytes();
    }

    public static byte[] pinned(long mount, long version, BlobId blob) {
        return Bytes.concat(pinned(mount, version), blob.bytes());
    }

    /** Returns the prefix of all {@link #hold} and {@link #heldPins} rows. */
    public static byte[] holds() {
        return Keys.kindPrefix(Keys.SYSTEM_MOUNT, Keys.MOUNT_GROUP, RowKind.HOLD);
    }

    public static byte[] hold(String id) {
        return Keys.start(Keys.SYSTEM_MOUNT, Keys.MOUNT_GROUP, RowKind.HOLD).u8(0)
                .raw(id.getBytes(StandardCharsets.UTF_8)).toBytes();
    }

    public static byte[] heldPins(long mount) {
        return Keys.start(Keys.SYSTEM_MOUNT, Keys.MOUNT_GROUP, RowKind.HOLD).u8(1).orderedUnsigned(mount).toBytes();
    }

    public static byte[] released(long mount, BlobId blob) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.RELEASED_BLOB).raw(blob.bytes()).toBytes();
    }

    public static byte[] horizon(long mount) {
        return Keys.settings(mount, RowKind.HORIZON);
    }

    public static byte[] owner(long mount) {
        return Keys.settings(mount, RowKind.BLOB_OWNER);
    }
}
