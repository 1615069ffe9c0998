package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;

/**
 * The encoding of an extent, as a row of a list or within a {@link io.nokv.fsmeta.record.inode.ContentRecord}.
 *
 * <pre>extent = varint offset | varint length | 16 bytes blob | varint blobOffset
 * row = extent | varint checksumOffset (from version 2)</pre>
 */
public final class ExtentRecord {
    /** The version of a row whose blob has checksums. Release 0.3.0 reads it, and ignores the further field. */
    private static final int WITH_CHECKSUMS = 2;

    private ExtentRecord() {}

    public static byte[] encode(Extent extent) {
        return extent.checksumOffset() == 0
                ? write(ValueHeader.write(RowKind.EXTENT), extent).toBytes()
                : write(ValueHeader.write(RowKind.EXTENT, WITH_CHECKSUMS), extent).varint(extent.checksumOffset())
                        .toBytes();
    }

    public static Extent decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.EXTENT);
        Extent extent = read(in);
        if (version >= WITH_CHECKSUMS) {
            extent = readChecksumOffset(in, extent);
        }
        ValueHeader.end(in, version, WITH_CHECKSUMS);
        return extent;
    }

    public static Extent readChecksumOffset(ByteReader in, Extent extent) {
        return new Extent(extent.offset(), extent.length(), extent.blob(), extent.blobOffset(), in.varint());
    }

    public static ByteWriter write(ByteWriter out, Extent extent) {
        return out.varint(extent.offset()).varint(extent.length()).raw(extent.blob().bytes())
                .varint(extent.blobOffset());
    }

    public static Extent read(ByteReader in) {
        return new Extent(in.varint(), in.varint(), readBlob(in), in.varint());
    }

    public static BlobId readBlob(ByteReader in) {
        return BlobId.of(in.raw(BlobId.BYTES));
    }
}
