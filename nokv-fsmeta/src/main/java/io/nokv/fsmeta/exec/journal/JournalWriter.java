package io.nokv.fsmeta.exec.journal;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.journal.JournalHead;
import io.nokv.fsmeta.record.journal.JournalPage;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Appends pages to one journal and deletes its oldest ones. Each transaction rewrites the head, so the writes of a former leader fail. After any failure
 * the writer must be discarded. Not thread-safe.
 */
final class JournalWriter {
    private static final int PAGE_CHANGES = 256;
    private static final int PAGE_BYTES = 32 << 10;
    private static final int TRANSACTION_BYTES = 1 << 20;

    private final TxnRunner runner;
    final JournalKeys keys;
    private JournalHead head;
    /** The rows that the next {@link #flush} writes. */
    private final List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
    private long bytes;
    private long changes;
    private long lastId;
    private final List<JournalEntry> entries = new ArrayList<>();
    private JournalPage page = new JournalPage();

    JournalWriter(TxnRunner runner, StoredJournal journal) {
        this.runner = runner;
        this.keys = journal.keys();
        this.head = journal.head();
        this.lastId = head.lastId();
    }

    /** Returns the head as it is stored. */
    JournalHead head() {
        return head;
    }

    boolean isEmpty() {
        return changes == 0;
    }

    boolean isFull() {
        return bytes >= TRANSACTION_BYTES;
    }

    /** Buffers a change, and gives it its id. */
    void add(JournalEntry e) {
        lastId = Math.max(lastId + 1, e.version());
        JournalEntry entry = e.withId(lastId);
        entries.add(entry);
        page.add(entry);
        changes++;
        if (entries.size() == PAGE_CHANGES || page.bytes() >= PAGE_BYTES) {
            endPage();
        }
    }

    private void endPage() {
        if (!entries.isEmpty()) {
            bytes += rowsOf(entries, page.encode(), (key, value) -> rows.add(Map.entry(key, value)));
            entries.clear();
            page = new JournalPage();
        }
    }

    /** Passes the row of a page and its index rows to {@code action}, and returns their size. */
    private long rowsOf(List<JournalEntry> ofPage, byte[] encoded, BiConsumer<byte[], byte[]> action) {
        long[] size = {0};
        BiConsumer<byte[], byte[]> counted = action.andThen((key, value) -> size[0] += key.length + value.length);
        long id = ofPage.getLast().id();
        counted.accept(keys.page(id), encoded);
        PathIndex.rowsOf(keys, ofPage, counted);
        ofPage.stream().map(JournalEntry::user).distinct()
                .forEach(user -> counted.accept(keys.user(user, id), JournalKeys.indexValue(List.of())));
        return size[0];
    }

    /**
     * Stores the buffered changes. The arguments are those of the new {@link JournalHead}.
     *
     * @param completeAfter 0 unless changes are missing up to this version
     */
    void flush(long version, long partial, long completeAfter) {
        endPage();
        try (Txn txn = begin()) {
            rows.forEach(row -> txn.put(row.getKey(), row.getValue()));
            commit(txn, new JournalHead(version, partial, lastId, head.trimmedId(),
                    Math.max(completeAfter, head.completeAfter()), head.changes() + changes, head.bytes() + bytes));
        }
        rows.clear();
        bytes = 0;
        changes = 0;
    }

    /**
     * Deletes the oldest pages that exceed the size limit or end before {@code expiredMillis}, as many as fit into one transaction.
     *
     * @return whether more pages may be due
     */
    boolean trim(long maxBytes, long expiredMillis) {
        if (head.changes() == 0) {
            return false;
        }
        try (Txn txn = begin()) {
            JournalHead next = head;
            List<byte[]> deleted = new ArrayList<>();
            try (View.Rows pages = txn.scan(keys.page(head.trimmedId() + 1), keys.page(Long.MAX_VALUE), false)) {
                while (head.bytes() - next.bytes() < TRANSACTION_BYTES && pages.next() && (next.bytes() > maxBytes
                        || JournalKeys.idOf(pages.key()) >>> TxnRunner.LOGICAL_BITS < expiredMillis)) {
                    List<JournalEntry> old = StoredJournal.entries(pages);
                    long size = rowsOf(old, pages.value(), (key, _) -> deleted.add(key));
                    next = new JournalHead(head.version(), head.partial(), head.lastId(), old.getLast().id(),
                            Math.max(next.completeAfter(), old.getLast().version()), next.changes() - old.size(),
                            next.bytes() - size);
                }
            }
            boolean isCut = head.bytes() - next.bytes() >= TRANSACTION_BYTES;
            if (!deleted.isEmpty()) {
                deleted.forEach(txn::delete);
                commit(txn, next);
            }
            return isCut;
        }
    }

    private Txn begin() {
        Txn txn = runner.begin();
        try {
            if (txn.get(JournalKeys.settings(keys.mount())) == null || txn.get(keys.head()) == null
                    || !StoredJournal.head(txn, keys).equals(head)) {
                throw superseded();
            }
            return txn;
        } catch (RuntimeException | Error e) {
            txn.close();
            throw e;
        }
    }

    private void commit(Txn txn, JournalHead next) {
        txn.put(keys.head(), next.encode());
        if (!(txn.commit() instanceof CommitOutcome.Committed)) {
            throw superseded();
        }
        head = next;
    }

    private static NamespaceException superseded() {
        return new NamespaceException(Reason.CONFLICT, "the journal was dropped, or another node has written it");
    }
}
