package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The values of the rows of an index. An entry has everything in its key; how far an unfinished index has got is a row of its own.
 *
 * @param next the first inode whose attributes are not looked at yet
 */
public record IndexRecord(long next) {
    /** The version of the value that appends a key. */
    private static final int WITH_KEY = 2;

    public byte[] encode() {
        return ValueHeader.write(RowKind.INDEX_BUILD).varint(next).toBytes();
    }

    public static IndexRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.INDEX_BUILD);
        IndexRecord record = new IndexRecord(in.varint());
        ValueHeader.end(in, version);
        return record;
    }

    /** Encodes the progress of an index on columns, which is the first key that the build has not read. */
    public static byte[] encodeNextKey(byte[] key) {
        return ValueHeader.write(RowKind.INDEX_BUILD, WITH_KEY).varint(0).bytes(key).toBytes();
    }

    public static byte[] decodeNextKey(byte[] value) {
        ByteReader in = new ByteReader(value);
        ValueHeader.read(in, RowKind.INDEX_BUILD);
        in.varint();
        return in.bytes();
    }

    public static byte[] entry() {
        return ValueHeader.of(RowKind.INDEX_ENTRY);
    }

    /** CORRUPTION when it is no {@link #entry}. */
    public static void verifyEntry(byte[] value) {
        ByteReader in = new ByteReader(value);
        ValueHeader.end(in, ValueHeader.read(in, RowKind.INDEX_ENTRY));
    }
}
