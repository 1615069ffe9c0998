package io.nokv.fsmeta.exec.journal;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.journal.JournalPage;
import io.nokv.fsmeta.txn.View;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The changes that a query selects. It seeks to the lower bounds, and reads only the pages that an index names for a path or a user. Not thread-safe. */
final class JournalScan implements Rows<JournalEntry> {
    /** A range of at most this many pages is cheaper to read than the index of all paths. */
    private static final int FEW_PAGES = 8;

    private final StoredJournal journal;
    private final JournalQuery query;
    private final long afterId;
    private final Runnable tick;
    private final LongConsumer rowsRead;
    /** The pages themselves, or the index rows of a user. Null if {@link #listed} has the pages. */
    private View.@Nullable Rows rows;
    private boolean isIndex;
    private Iterator<Long> listed = Collections.emptyIterator();
    private Iterator<JournalEntry> page = Collections.emptyIterator();

    /** @param rowsRead receives the numbers of changes and index rows that are read */
    JournalScan(StoredJournal journal, JournalQuery query, Runnable tick, LongConsumer rowsRead) {
        this.journal = journal;
        this.query = query;
        this.tick = tick;
        this.rowsRead = rowsRead;
        // An id is never below its version.
        long lower = Math.max(query.afterId(), query.afterVersion());
        this.afterId = Math.max(lower, journal.head().trimmedId());
        if (afterId < journal.head().lastId()) {
            open(lower > journal.head().trimmedId());
        }
    }

    private void open(boolean isBounded) {
        byte[] prefix = query.pathPrefix();
        String user = query.user();
        NavigableSet<Long> pages = prefix == null || prefix.length <= 1 || (isBounded && hasFewPages())
                ? null
                : PathIndex.pages(journal, prefix, afterId, () -> {
                    tick.run();
                    rowsRead.accept(1);
                });
        if (pages != null) {
            listed = pages.iterator();
        } else if (user == null) {
            rows = journal.pagesAfter(afterId);
        } else if (user.length() <= FileName.MAX_BYTES) {
            isIndex = true;
            rows = journal.view().scan(journal.keys().user(user, afterId + 1),
                    journal.keys().user(user, Long.MAX_VALUE),
                    false);
        }
    }

    private boolean hasFewPages() {
        try (View.Rows pages = journal.pagesAfter(afterId)) {
            for (int count = 0; count <= FEW_PAGES; count++) {
                if (!pages.next() || JournalKeys.idOf(pages.key()) > Math.min(query.lastId(), query.lastVersion())) {
                    return true;
                }
            }
            return false;
        }
    }

    @Override
    public @Nullable JournalEntry next() {
        while (page.hasNext() || nextPage()) {
            JournalEntry entry = page.next();
            if (entry.id() > query.lastId() || entry.version() > query.lastVersion()) {
                close();
            } else if (query.matches(entry)) {
                return entry;
            }
        }
        return null;
    }

    private boolean nextPage() {
        tick.run();
        List<JournalEntry> entries;
        if (rows != null && rows.next()) {
            entries = isIndex ? load(JournalKeys.idOf(rows.key())) : StoredJournal.entries(rows);
        } else if (listed.hasNext()) {
            entries = load(listed.next());
        } else {
            close();
            return false;
        }
        rowsRead.accept(entries.size() + (isIndex ? 1 : 0));
        page = entries.iterator();
        return true;
    }

    private List<JournalEntry> load(long lastId) {
        byte[] key = journal.keys().page(lastId);
        byte[] row = journal.view().get(key);
        if (row == null) {
            throw new NokvException(FailureCode.CORRUPTION, "the journal of mount " + journal.mountName()
                    + " is damaged: an index refers to the missing page " + lastId);
        }
        return NamespaceReads.decoded(key, row, JournalPage::decode);
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
            rows = null;
        }
        listed = Collections.emptyIterator();
        page = Collections.emptyIterator();
    }
}
