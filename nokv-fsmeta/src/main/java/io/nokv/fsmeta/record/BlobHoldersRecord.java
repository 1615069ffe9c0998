package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The size of a blob and the pinned trees that need it, as the collector has found them in its drops. The row is stored next to the {@link BlobRecord}, and is deleted with it. It needs format 5.
 *
 * <pre>body = varint size | varint waitsFor | varint count | (varint difference to the previous version)*</pre>
 *
 * @param size the length of the blob's data; 0 if it is unknown
 * @param waitsFor the pin for which the blob last began to wait, or 0
 * @param trees the versions of the {@linkplain HorizonRecord#trees pinned trees} in which a file refers to the blob, ascending
 */
public record BlobHoldersRecord(long size, long waitsFor, List<Long> trees) {
    public static final BlobHoldersRecord NONE = new BlobHoldersRecord(0, 0, List.of());

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.BLOB).varint(size).varint(waitsFor).varint(trees.size());
        long last = 0;
        for (long version : trees) {
            out.varint(version - last);
            last = version;
        }
        return out.toBytes();
    }

    public static BlobHoldersRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.BLOB);
        long size = in.varint();
        long waitsFor = in.varint();
        List<Long> trees = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            trees.add(in.varint() + (trees.isEmpty() ? 0 : trees.getLast()));
        }
        ValueHeader.end(in, version);
        return new BlobHoldersRecord(size, waitsFor, List.copyOf(trees));
    }
}
