package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.List;

/**
 * The size of a blob and the pinned trees that need it, as the collector has found them in its drops. The row is stored next to the {@link BlobRecord}, and is deleted with it.
 *
 * <pre>body = varint size | varint waitsFor | varint count | entry*
 * entry in format 5 = varint difference to the previous version
 * entry since format 6 = varint root | varint first | varint (last - first)</pre>
 *
 * @param size the length of the blob's data; 0 if it is unknown
 * @param waitsFor the pin for which the blob last began to wait, or 0
 * @param trees the {@linkplain HorizonRecord#trees pinned trees} in which a file refers to the blob
 */
public record BlobHoldersRecord(long size, long waitsFor, List<PinRange> trees) {
    public static final BlobHoldersRecord NONE = new BlobHoldersRecord(0, 0, List.of());

    private static final int WITH_RANGES = ValueHeader.FIRST_INCOMPATIBLE;

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.BLOB, trees.isEmpty() ? ValueHeader.VERSION : WITH_RANGES)
                .varint(size).varint(waitsFor).varint(trees.size());
        trees.forEach(range -> out.varint(range.root()).varint(range.first()).varint(range.last() - range.first()));
        return out.toBytes();
    }

    public static BlobHoldersRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.BLOB, WITH_RANGES);
        long size = in.varint();
        long waitsFor = in.varint();
        List<PinRange> trees = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            if (version == WITH_RANGES) {
                long root = in.varint();
                long first = in.varint();
                trees.add(new PinRange(root, first, first + in.varint()));
            } else {
                long only = in.varint() + (trees.isEmpty() ? 0 : trees.getLast().last());
                trees.add(new PinRange(PinRange.ANY_ROOT, only, only));
            }
        }
        ValueHeader.end(in, version, WITH_RANGES);
        return new BlobHoldersRecord(size, waitsFor, List.copyOf(trees));
    }
}
