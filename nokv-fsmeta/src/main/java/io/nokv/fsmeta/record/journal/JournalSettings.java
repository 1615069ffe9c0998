package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/** The row that gives a mount a journal. */
public record JournalSettings(long generation, long retentionMillis, long maxBytes, boolean omitsLinkChanges) {
    /** The version of a row that omits changes of links. It belongs to data format 8. */
    private static final int OMITTING = 2;

    public byte[] encode() {
        return ValueHeader.write(RowKind.JOURNAL, omitsLinkChanges ? OMITTING : ValueHeader.VERSION).varint(generation)
                .varint(retentionMillis).varint(maxBytes).finish();
    }

    public static JournalSettings decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOURNAL);
        JournalSettings settings = new JournalSettings(in.varint(), in.varint(), in.varint(), version >= OMITTING);
        ValueHeader.end(in, version, OMITTING);
        return settings;
    }
}
