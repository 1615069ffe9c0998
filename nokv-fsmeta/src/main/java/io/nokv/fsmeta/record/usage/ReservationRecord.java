package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.SortedMap;
import java.util.TreeMap;

/** The T row of a restore job: the quota that it has reserved and not used yet, by scope. */
public record ReservationRecord(SortedMap<Long, Usage> scopes) {
    public Usage of(long scope) {
        return scopes.getOrDefault(scope, Usage.NONE);
    }

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.RESERVATION).varint(scopes.size());
        scopes.forEach((scope, reserved) -> out.signedVarint(scope).varint(reserved.bytes()).varint(reserved.inodes()));
        return out.toBytes();
    }

    public static ReservationRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.RESERVATION);
        SortedMap<Long, Usage> scopes = new TreeMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            scopes.put(in.signedVarint(), new Usage(in.varint(), in.varint()));
        }
        ValueHeader.end(in, version);
        return new ReservationRecord(scopes);
    }
}
