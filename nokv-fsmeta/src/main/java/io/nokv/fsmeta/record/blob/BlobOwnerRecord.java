package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ownership of a mount's blobs. A mount without this row has {@link #DEFAULT}.
 *
 * @param owner empty if the blobs were first written for this mount
 * @param sharers the numbers of the other mounts with the same owner
 */
public record BlobOwnerRecord(String owner, boolean confirmed, List<Long> sharers, BlobMove move) {
    /** The version of the value that also has {@code move}. */
    private static final int WITH_MOVE = 2;

    public static final BlobOwnerRecord DEFAULT = new BlobOwnerRecord("", true, List.of(), BlobMove.NONE);

    public BlobOwnerRecord withConfirmed(boolean value) {
        return new BlobOwnerRecord(owner, value, sharers, move);
    }

    public BlobOwnerRecord withMove(BlobMove value) {
        return new BlobOwnerRecord(owner, confirmed, sharers, value);
    }

    public byte[] encode() {
        boolean hasMove = !move.equals(BlobMove.NONE);
        ByteWriter out = ValueHeader.write(RowKind.BLOB_OWNER, hasMove ? WITH_MOVE : ValueHeader.VERSION)
                .bytes(owner.getBytes(StandardCharsets.UTF_8))
                .u8(confirmed ? 1 : 0).varint(sharers.size());
        sharers.forEach(out::varint);
        if (hasMove) {
            out.bytes(move.phase().name().getBytes(StandardCharsets.UTF_8)).varint(move.sequence());
            Stream.of(move.source(), move.target()).flatMap(one -> Stream.of(one.url(), one.endpoint(), one.region()))
                    .forEach(text -> out.bytes(text.getBytes(StandardCharsets.UTF_8)));
            out.u8(move.ownsSource() ? 1 : 0);
        }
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
        BlobMove move = version < WITH_MOVE
                ? BlobMove.NONE
                : new BlobMove(BlobMove.Phase.valueOf(text(in)), in.varint(), store(in), store(in), in.u8() == 1);
        ValueHeader.end(in, version, WITH_MOVE);
        return new BlobOwnerRecord(owner, confirmed, List.copyOf(sharers), move);
    }

    private static BlobMove.Store store(ByteReader in) {
        return new BlobMove.Store(text(in), text(in), text(in));
    }

    private static String text(ByteReader in) {
        return new String(in.bytes(), StandardCharsets.UTF_8);
    }
}
