package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The ownership of a mount's blobs. A mount without this row has {@link #DEFAULT}.
 *
 * @param owner empty if the blobs were first written for this mount
 * @param sharers the numbers of the other mounts with the same owner
 */
public record BlobOwnerRecord(String owner, boolean confirmed, List<Long> sharers) {
    public static final BlobOwnerRecord DEFAULT = new BlobOwnerRecord("", true, List.of());

    public BlobOwnerRecord withConfirmed(boolean value) {
        return new BlobOwnerRecord(owner, value, sharers);
    }

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.BLOB_OWNER).bytes(owner.getBytes(StandardCharsets.UTF_8))
                .u8(confirmed ? 1 : 0).varint(sharers.size());
        sharers.forEach(out::varint);
        return out.toBytes();
    }

    public static BlobOwnerRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.BLOB_OWNER);
        String owner = new String(in.bytes(), StandardCharsets.UTF_8);
        boolean confirmed = in.u8() == 1;
        List<Long> sharers = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            sharers.add(in.varint());
        }
        ValueHeader.end(in, version);
        return new BlobOwnerRecord(owner, confirmed, List.copyOf(sharers));
    }
}
