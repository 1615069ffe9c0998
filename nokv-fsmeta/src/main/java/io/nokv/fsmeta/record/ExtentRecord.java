package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;

/**
 * The encoding of an extent, as a row of a list or within a {@link ContentRecord}.
 *
 * <pre>extent = varint offset | varint length | 16 bytes blob | varint blobOffset</pre>
 */
public final class ExtentRecord {
    private ExtentRecord() {}

    public static byte[] encode(Extent extent) {
        return write(ValueHeader.write(RowKind.EXTENT), extent).toBytes();
    }

    public static Extent decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.EXTENT);
        Extent extent = read(in);
        ValueHeader.end(in, version);
        return extent;
    }

    static ByteWriter write(ByteWriter out, Extent extent) {
        return out.varint(extent.offset()).varint(extent.length()).raw(extent.blob().bytes())
                .varint(extent.blobOffset());
    }

    static Extent read(ByteReader in) {
        return new Extent(in.varint(), in.varint(), readBlob(in), in.varint());
    }

    static BlobId readBlob(ByteReader in) {
        return BlobId.of(in.raw(BlobId.BYTES));
    }
}
