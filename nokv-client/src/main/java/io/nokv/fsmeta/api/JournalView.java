package io.nokv.fsmeta.api;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The journals as a {@link NamespaceView} reads them: the changes up to the view's version, and the present state of journals and consumers. */
public interface JournalView {
    /** The limit on the size of a page or a claim, after which no further change is added. */
    int PAGE_BYTES = 1 << 20;

    /** Returns null if the mount has no journal. */
    @Nullable
    JournalInfo info(String mount);

    /**
     * Returns the selected changes in the order of their ids. Waits until the journal has all changes up to the view's version.
     *
     * @param tick runs regularly, and may throw to end the call
     * @throws NamespaceException NOT_FOUND if the mount has no journal
     */
    Rows<JournalEntry> scan(String mount, JournalQuery query, Runnable tick);

    /** Returns the consumers in the order of their names. */
    List<JournalConsumer> consumers(String mount);

    /** Returns a consumer without its progress, or null if there is none. */
    @Nullable
    JournalConsumer definition(String mount, String consumer);

    /** Returns the set-aside changes of a consumer in the order of their ids; none if it does not exist. */
    Rows<SetAsideChange> setAside(String mount, String consumer);

    /** Implements {@link Journals#read}. */
    default List<JournalEntry> page(String mount, JournalQuery query, int limit) {
        ChangeClaim.checkLimit(limit);
        List<JournalEntry> page = new ArrayList<>();
        long bytes = 0;
        try (Rows<JournalEntry> rows = scan(mount, query, () -> {})) {
            while (page.size() < limit && bytes < PAGE_BYTES) {
                JournalEntry next = rows.next();
                if (next == null) {
                    break;
                }
                page.add(next);
                bytes += next.approximateBytes();
            }
        }
        return page;
    }
}
