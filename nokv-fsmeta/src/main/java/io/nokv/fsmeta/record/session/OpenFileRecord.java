package io.nokv.fsmeta.record.session;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.record.Counters;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * A file that a session has open; both are in the key.
 *
 * @param anchor the group of its {@link Keys#sessionFile} row
 */
public record OpenFileRecord(long openedAtMillis, long anchor) {
    /** The slot of the counters that each opening moves. */
    private static final int COUNT = 0;
    private static final int WITH_ANCHOR = 2;

    public byte[] encode() {
        return ValueHeader.write(RowKind.OPEN_FILE, WITH_ANCHOR).varint(openedAtMillis).varint(anchor).toBytes();
    }

    public static OpenFileRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.OPEN_FILE);
        OpenFileRecord record = new OpenFileRecord(in.varint(),
                version >= WITH_ANCHOR ? in.varint() : Keys.MOUNT_GROUP);
        ValueHeader.end(in, version, WITH_ANCHOR);
        return record;
    }

    /** A counter of openings that nothing moved yet. */
    public static byte[] noOpenings() {
        return new CounterRecord(ValueHeader.of(RowKind.OPENINGS), 0).encode();
    }

    /** Returns the value of a counter of openings. */
    public static long openings(byte[] value) {
        return Counters.decode(value, RowKind.OPENINGS, COUNT + 1).slot(COUNT);
    }

    /** What an opening does to its counter. */
    public static CounterRecord.Delta opening() {
        return CounterRecord.Delta.add(COUNT, 1);
    }
}
