package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.BlobId;
import java.nio.charset.StandardCharsets;

/** A parsed key of {@link ContentKeys}. */
public sealed interface ContentKey extends RowKey {
    record Head(long mount, long inode) implements ContentKey {}

    record ListedExtent(long mount, long inode, long list, long end) implements ContentKey {}

    record Blob(long mount, BlobId blob) implements ContentKey {}

    record BlobHolders(long mount, BlobId blob) implements ContentKey {}

    record Upload(long mount, long anchor, long expiresAtMillis, BlobId blob) implements ContentKey {}

    record Drop(long mount, long anchor, long readVersion, long unique) implements ContentKey {}

    record Pinned(long mount, long version, BlobId blob) implements ContentKey {}

    /** The hold of a backup; {@link #mount} is the registry's number. */
    record Hold(long mount, String id) implements ContentKey {}

    record HeldPins(long mount, long version) implements ContentKey {}

    record Released(long mount, BlobId blob) implements ContentKey {}

    record Horizon(long mount) implements ContentKey {}

    /** A pinned version below the horizon. */
    record HorizonPin(long mount, long version) implements ContentKey {}

    record Owner(long mount) implements ContentKey {}

    /** Reads the part of a key after its kind. */
    static ContentKey read(long mount, long group, RowKind kind, ByteReader in) {
        return switch (kind) {
            case CONTENT -> new Head(mount, Inodes.of(group, in.orderedUnsigned()));
            case EXTENT ->
                new ListedExtent(mount, Inodes.of(group, in.orderedUnsigned()), in.u64(), in.orderedUnsigned());
            case BLOB -> {
                BlobId blob = ExtentRecord.readBlob(in);
                if (in.remaining() == 0) {
                    yield new Blob(mount, blob);
                }
                in.varint(0);
                yield new BlobHolders(mount, blob);
            }
            case UPLOAD -> new Upload(mount, group, in.orderedUnsigned(), ExtentRecord.readBlob(in));
            case DROP -> new Drop(mount, group, in.orderedUnsigned(), in.u64());
            case PINNED_BLOB -> new Pinned(mount, in.orderedUnsigned(), ExtentRecord.readBlob(in));
            case HOLD -> in.varint(1) == 0
                    ? new Hold(mount, new String(in.rest(), StandardCharsets.UTF_8))
                    : new HeldPins(in.orderedUnsigned(), in.orderedUnsigned());
            case RELEASED_BLOB -> new Released(mount, ExtentRecord.readBlob(in));
            case HORIZON -> in.remaining() == 0 ? new Horizon(group) : new HorizonPin(group, in.orderedUnsigned());
            case BLOB_OWNER -> new Owner(group);
            default -> throw new IllegalArgumentException(kind.name());
        };
    }

    /** Returns the key that this was parsed from. */
    default byte[] encode() {
        return switch (this) {
            case Head k -> ContentKeys.content(k.mount, k.inode);
            case ListedExtent k -> ContentKeys.extent(k.mount, k.inode, k.list, k.end);
            case Blob k -> ContentKeys.blob(k.mount, k.blob);
            case BlobHolders k -> ContentKeys.blobHolders(k.mount, k.blob);
            case Upload k -> ContentKeys.upload(k.mount, k.anchor, k.expiresAtMillis, k.blob);
            case Drop k -> ContentKeys.drop(k.mount, k.anchor, k.readVersion, k.unique);
            case Pinned k -> ContentKeys.pinned(k.mount, k.version, k.blob);
            case Hold k -> ContentKeys.hold(k.id);
            case HeldPins k -> Keys.withVersion(ContentKeys.heldPins(k.mount), k.version);
            case Released k -> ContentKeys.released(k.mount, k.blob);
            case Horizon k -> ContentKeys.horizon(k.mount);
            case HorizonPin k -> Keys.withVersion(ContentKeys.horizon(k.mount), k.version);
            case Owner k -> ContentKeys.owner(k.mount);
        };
    }
}
