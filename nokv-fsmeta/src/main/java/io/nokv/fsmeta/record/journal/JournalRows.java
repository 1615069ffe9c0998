package io.nokv.fsmeta.record.journal;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.RowKey;

/** The check of a journal's rows. */
public final class JournalRows {
    private JournalRows() {}

    /** Throws CORRUPTION unless a row in group 0 of a mount can be decoded. */
    public static void verify(RowKey.Journal key, byte[] value) {
        var _ = switch (key.part()) {
            case JournalKeys.CONSUMER -> ConsumerRecord.decode(value);
            case JournalKeys.PAGE -> JournalPage.decode(value);
            case JournalKeys.HEAD -> JournalHead.decode(value);
            case JournalKeys.CLAIM, JournalKeys.REQUEUED -> ClaimRecord.decode(value);
            case JournalKeys.SET_ASIDE -> SetAsideRecord.decode(value);
            case JournalKeys.PATH, JournalKeys.USER -> JournalKeys.indexedNames(value);
            default -> throw new NokvException(FailureCode.CORRUPTION, "unknown part " + key.part() + " of a journal");
        };
    }
}
