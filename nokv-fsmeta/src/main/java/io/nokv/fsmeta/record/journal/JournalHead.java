package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The extent of a journal. Every transaction that adds or deletes pages rewrites it.
 *
 * @param version all commits up to this version are in the journal
 * @param partial how many changes of the next commit are stored already. Readers ignore them
 * @param lastId of the newest stored change
 * @param trimmedId of the newest deleted change
 * @param completeAfter no change above this version is missing
 */
public record JournalHead(long version, long partial, long lastId, long trimmedId, long completeAfter, long changes,
        long bytes) {
    /** The head of a new journal. It starts at the version of this row, which its writer cannot know. */
    public static final JournalHead NEW = startingAt(0);

    public static JournalHead startingAt(long version) {
        return new JournalHead(version, 0, 0, 0, version, 0, 0);
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.JOURNAL).varint(version).varint(partial).varint(lastId).varint(trimmedId)
                .varint(completeAfter).varint(changes).varint(bytes).finish();
    }

    public static JournalHead decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int format = ValueHeader.read(in, RowKind.JOURNAL);
        JournalHead head = new JournalHead(in.varint(), in.varint(), in.varint(), in.varint(), in.varint(), in.varint(),
                in.varint());
        ValueHeader.end(in, format);
        return head;
    }
}
