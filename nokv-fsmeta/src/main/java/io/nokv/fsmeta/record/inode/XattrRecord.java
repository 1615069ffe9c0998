package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/** The value of an extended attribute; inode and name are in its key. */
public record XattrRecord(byte[] value) {
    public byte[] encode() {
        return ValueHeader.write(RowKind.XATTR).bytes(value).toBytes();
    }

    public static XattrRecord decode(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        int version = ValueHeader.read(in, RowKind.XATTR);
        XattrRecord record = new XattrRecord(in.bytes());
        ValueHeader.end(in, version);
        return record;
    }
}
