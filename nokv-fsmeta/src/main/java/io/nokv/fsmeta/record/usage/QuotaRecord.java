package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The limits of a scope; 0 for none.
 *
 * @param counting what was there when the quota was set is still being counted: changes are charged, limits not enforced
 */
public record QuotaRecord(long limitBytes, long limitInodes, boolean counting) {
    /** Returns the limits as text, with the names of their SQL columns. */
    public String describe() {
        return "limit_bytes=" + limitBytes + " limit_inodes=" + limitInodes;
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.QUOTA).u8(counting ? 1 : 0).varint(limitBytes).varint(limitInodes).toBytes();
    }

    public static QuotaRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.QUOTA);
        boolean counting = in.u8() != 0;
        QuotaRecord record = new QuotaRecord(in.varint(), in.varint(), counting);
        ValueHeader.end(in, version);
        return record;
    }
}
