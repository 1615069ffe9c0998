package io.nokv.fsmeta.record.settings;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The F row of a mount. A cluster takes a large area of groups from below the fence at once, and hands out its runs in bit-reversed order. Without an
 * area the row is a plain {@link FenceRecord}.
 *
 * @param next groups below this may have been given out
 * @param firstArea the first group of the first area; 0 if there has been none
 * @param area the first group of the current area
 * @param runBits the current area has 2^runBits runs
 * @param usedRuns how many of them have been reserved
 */
public record GroupFenceRecord(long next, long firstArea, long area, int runBits, long usedRuns) {
    private static final int WITH_AREA = 2;

    public GroupFenceRecord withNext(long newNext) {
        return new GroupFenceRecord(newNext, firstArea, area, runBits, usedRuns);
    }

    public byte[] encode() {
        return firstArea == 0
                ? new FenceRecord(next).encode()
                : ValueHeader.write(RowKind.FENCE, WITH_AREA).varint(next).varint(firstArea).varint(area).u8(runBits)
                        .varint(usedRuns).toBytes();
    }

    public static GroupFenceRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.FENCE);
        long next = in.varint();
        GroupFenceRecord record = version < WITH_AREA
                ? new GroupFenceRecord(next, 0, 0, 0, 0)
                : new GroupFenceRecord(next, in.varint(), in.varint(), in.u8(), in.varint());
        ValueHeader.end(in, version, WITH_AREA);
        return record;
    }
}
