package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/** The row that gives a mount a journal. */
public record JournalSettings(long generation, long retentionMillis, long maxBytes) {
    public byte[] encode() {
        return ValueHeader.write(RowKind.JOURNAL).varint(generation).varint(retentionMillis).varint(maxBytes).finish();
    }

    public static JournalSettings decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOURNAL);
        JournalSettings settings = new JournalSettings(in.varint(), in.varint(), in.varint());
        ValueHeader.end(in, version);
        return settings;
    }
}
