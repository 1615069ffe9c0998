package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.record.journal.JournalHead;
import io.nokv.fsmeta.record.journal.JournalPage;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The journal of one mount in one view. */
record StoredJournal(View view, String mountName, JournalSettings settings, JournalKeys keys, JournalHead head) {
    static StoredJournal read(View view, long mount, String mountName, JournalSettings settings) {
        JournalKeys keys = new JournalKeys(mount, settings.generation());
        return new StoredJournal(view, mountName, settings, keys, head(view, keys));
    }

    static JournalHead head(View view, JournalKeys keys) {
        View.Versioned row = view.getVersioned(keys.head());
        if (row == null) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "the journal of mount number " + keys.mount() + " has no head row; drop the journal");
        }
        JournalHead head = NamespaceReads.decoded(keys.head(), row.value(), JournalHead::decode);
        return head.equals(JournalHead.NEW) ? JournalHead.startingAt(row.version()) : head;
    }

    /** Returns the reads of the mount's files in the same view. */
    NamespaceReads reads() {
        return new NamespaceReads(view, keys.mount(), mountName);
    }

    JournalInfo info() {
        return new JournalInfo(mountName, settings.retentionMillis(), settings.maxBytes(), head.changes(), head.bytes(),
                head.completeAfter(), settings.omitsLinkChanges());
    }

    @Nullable
    ConsumerRecord consumer(String name) {
        byte[] row = JournalService.isValidName(name) ? view.get(keys.consumer(name)) : null;
        return row == null ? null : NamespaceReads.decoded(keys.consumer(name), row, ConsumerRecord::decode);
    }

    /** Returns the consumers in the order of their names. */
    Map<String, ConsumerRecord> consumers() {
        Map<String, ConsumerRecord> all = new LinkedHashMap<>();
        byte[] prefix = keys.consumer("");
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                all.put(new String(key, prefix.length, key.length - prefix.length, StandardCharsets.UTF_8),
                        NamespaceReads.decoded(key, rows.value(), ConsumerRecord::decode));
            }
        }
        return all;
    }

    /** Returns whether the journal has deleted a change that the consumer may not have finished. */
    boolean hasOvertaken(ConsumerRecord consumer) {
        return consumer.lowestUnfinished() <= head.trimmedId();
    }

    /** Scans the pages that have changes above {@code afterId}. */
    View.Rows pagesAfter(long afterId) {
        return view.scan(keys.page(Math.max(afterId, head.trimmedId()) + 1), keys.page(Long.MAX_VALUE), false);
    }

    static List<JournalEntry> entries(View.Rows page) {
        return NamespaceReads.decoded(page.key(), page.value(), JournalPage::decode);
    }
}
