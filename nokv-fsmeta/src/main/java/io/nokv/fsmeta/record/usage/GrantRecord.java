package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.ValueHeader;

/** The G row that earlier releases stored for a scope with limits: an upper bound on its usage. Only fsck reads it. */
public record GrantRecord(Usage most) {
    /** Encodes the G row of a mount's root. */
    public byte[] encode() {
        return encode(Namespace.ROOT_INODE);
    }

    /** Encodes the G row of {@code scope}. */
    public byte[] encode(long scope) {
        return ValueHeader.write(RowKind.GRANT, Usage.version(scope)).varint(most.bytes()).varint(most.inodes())
                .toBytes();
    }

    /** See {@link Usage#isCurrent}. */
    public static boolean isCurrent(long scope, byte[] value) {
        return ValueHeader.read(new ByteReader(value), RowKind.GRANT) >= Usage.version(scope);
    }

    public static GrantRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.GRANT);
        GrantRecord record = new GrantRecord(new Usage(in.varint(), in.varint()));
        ValueHeader.end(in, version);
        return record;
    }
}
