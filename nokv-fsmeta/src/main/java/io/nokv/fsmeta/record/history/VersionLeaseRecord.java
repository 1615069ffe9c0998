package io.nokv.fsmeta.record.history;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;

/** The row of a lease on a version. */
public final class VersionLeaseRecord {
    private VersionLeaseRecord() {}

    public static byte[] encode(VersionLease lease) {
        return ValueHeader.write(RowKind.VERSION_LEASE).varint(lease.id()).bytes(utf8(lease.mount()))
                .varint(lease.version()).u64(lease.owner()).bytes(utf8(lease.user())).bytes(utf8(lease.holder()))
                .varint(lease.ttlMillis()).varint(lease.createdAtMillis()).varint(lease.expiresAtMillis())
                .varint(lease.deadlineMillis()).toBytes();
    }

    public static VersionLease decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.VERSION_LEASE);
        VersionLease lease = new VersionLease(in.varint(), text(in), in.varint(), in.u64(), text(in), text(in),
                in.varint(), in.varint(), in.varint(), in.varint());
        ValueHeader.end(in, version);
        return lease;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(ByteReader in) {
        return new String(in.bytes(), StandardCharsets.UTF_8);
    }
}
