package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.Namespace;
import java.util.List;

/** An amount of bytes and inodes. Earlier releases stored the usage of a scope so, as its U row. */
public record Usage(long bytes, long inodes) {
    public static final int BYTES = 0;
    public static final int INODES = 1;

    public static final Usage NONE = new Usage(0, 0);

    public static final Usage UNLIMITED = new Usage(Long.MAX_VALUE, Long.MAX_VALUE);
    public static final List<Integer> DIMENSIONS = List.of(BYTES, INODES);

    /** Returns the amount of {@link #BYTES} or {@link #INODES}. */
    public long get(int dimension) {
        return dimension == BYTES ? bytes : inodes;
    }

    /** Returns the sum, or {@link Long#MAX_VALUE} if it is larger than that. */
    public static long saturatedSum(long amount, long more) {
        long sum = amount + more;
        return more > 0 && sum < amount ? Long.MAX_VALUE : sum;
    }

    public Usage minus(Usage other) {
        return plus(-other.bytes, -other.inodes);
    }

    /** Returns the larger amount in each dimension. */
    public Usage max(Usage other) {
        return new Usage(Math.max(bytes, other.bytes), Math.max(inodes, other.inodes));
    }

    public Usage plus(long moreBytes, long moreInodes) {
        return new Usage(bytes + moreBytes, inodes + moreInodes);
    }

    /** Encodes the U row of a mount's root. */
    public byte[] encode() {
        return encode(Namespace.ROOT_INODE);
    }

    /** Encodes the U row of {@code scope}. */
    public byte[] encode(long scope) {
        return new CounterRecord(ValueHeader.write(RowKind.USAGE, version(scope)).toBytes(), bytes, inodes).encode();
    }

    /** Returns false for a U row that an earlier release summed by other rules; the scope must be counted again. */
    public static boolean isCurrent(long scope, byte[] value) {
        return ValueHeader.read(new ByteReader(CounterRecord.decode(value).header()), RowKind.USAGE) >= version(scope);
    }

    /** Version 2 of the U and G rows of a directory scope counts a hard-linked inode in every scope that has one of its names. */
    public static int version(long scope) {
        return scope > Namespace.ROOT_INODE ? 2 : ValueHeader.VERSION;
    }

    public static Usage decode(byte[] value) {
        CounterRecord record = Counters.decode(value, RowKind.USAGE, INODES + 1);
        return new Usage(record.slot(BYTES), record.slot(INODES));
    }
}
