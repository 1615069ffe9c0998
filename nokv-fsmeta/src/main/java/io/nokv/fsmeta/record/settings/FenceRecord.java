package io.nokv.fsmeta.record.settings;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * Numbers below {@code next} may have been given out; a restart goes on from {@code next}.
 *
 * @param rowLocksInUse in the fence of mount numbers only: whether transactions may hold row locks that a new leader must restore
 */
public record FenceRecord(long next, boolean rowLocksInUse) {
    private static final int WITH_ROW_LOCKS = 2;

    public FenceRecord(long next) {
        this(next, false);
    }

    public byte[] encode() {
        return rowLocksInUse
                ? ValueHeader.write(RowKind.FENCE, WITH_ROW_LOCKS).varint(next).u8(1).toBytes()
                : ValueHeader.write(RowKind.FENCE).varint(next).toBytes();
    }

    public static FenceRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.FENCE);
        FenceRecord record = new FenceRecord(in.varint(), version >= WITH_ROW_LOCKS && in.u8() == 1);
        ValueHeader.end(in, version);
        return record;
    }
}
