package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/** The value of a P row: nothing, the key says it all. */
public final class LinkNameRecord {
    private LinkNameRecord() {}

    public static byte[] encode() {
        return ValueHeader.of(RowKind.LINK_NAME);
    }

    /** CORRUPTION when it is something else. */
    public static void verify(byte[] value) {
        ByteReader in = new ByteReader(value);
        ValueHeader.end(in, ValueHeader.read(in, RowKind.LINK_NAME));
    }
}
