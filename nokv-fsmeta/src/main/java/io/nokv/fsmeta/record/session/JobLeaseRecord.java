package io.nokv.fsmeta.record.session;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The lease of a node on a running restore or clone. The row expires unless the node renews it.
 *
 * @param resumed whether the job was interrupted and now runs without a caller
 */
public record JobLeaseRecord(boolean resumed) {
    public byte[] encode() {
        return ValueHeader.write(RowKind.JOB_LEASE).u8(resumed ? 1 : 0).toBytes();
    }

    public static JobLeaseRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOB_LEASE);
        JobLeaseRecord record = new JobLeaseRecord(in.u8() != 0);
        ValueHeader.end(in, version);
        return record;
    }
}
