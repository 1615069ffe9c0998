package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The row that describes the {@linkplain TotalsPage pages of subtree totals} of a mount.
 *
 * @param checkpoint the version of the tree that the pages show; 0 while they are being built
 * @param pagesAt 0, or the version at which the pages must be read, because a checkpoint of several transactions has overwritten some of them
 */
public record TotalsHeader(long checkpoint, long pagesAt) {
    public static final TotalsHeader UNBUILT = new TotalsHeader(0, 0);

    public boolean isBuilt() {
        return checkpoint != 0;
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.TOTALS).varint(checkpoint).varint(pagesAt).toBytes();
    }

    public static TotalsHeader decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.TOTALS);
        TotalsHeader header = new TotalsHeader(in.varint(), in.varint());
        ValueHeader.end(in, version);
        return header;
    }
}
