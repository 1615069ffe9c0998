package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/** The copy of a change that a consumer has set aside. It stays while the change is requeued. */
public record SetAsideRecord(JournalEntry change, FailedAttempts failures, long setAsideAtMillis) {
    public byte[] encode() {
        JournalPage page = new JournalPage();
        page.add(change);
        return ClaimRecord.write(ValueHeader.write(RowKind.JOURNAL).bytes(page.encode()), failures)
                .varint(setAsideAtMillis).finish();
    }

    public static SetAsideRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOURNAL);
        SetAsideRecord record = new SetAsideRecord(JournalPage.decode(in.bytes()).getFirst(),
                ClaimRecord.readFailures(in), in.varint());
        ValueHeader.end(in, version);
        return record;
    }
}
