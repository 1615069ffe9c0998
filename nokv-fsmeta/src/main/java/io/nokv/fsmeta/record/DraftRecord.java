package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;

/**
 * A draft. Its directory is in the key.
 *
 * @param baseVersion 0 in the commit that creates the draft, which cannot know its own version. The base is then the version of the row
 */
public record DraftRecord(long origin, long baseVersion, long createdAtMillis) {
    public byte[] encode() {
        return ValueHeader.write(RowKind.DRAFT).varint(origin).varint(baseVersion).varint(createdAtMillis).toBytes();
    }

    public static DraftRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.DRAFT);
        DraftRecord record = new DraftRecord(in.varint(), in.varint(), in.varint());
        ValueHeader.end(in, version);
        return record;
    }
}
