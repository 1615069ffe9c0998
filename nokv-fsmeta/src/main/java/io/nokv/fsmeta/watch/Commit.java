package io.nokv.fsmeta.watch;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the watchers are told of one commit, as the bytes it left. Its events have cursors that no other commit has: the last
 * one is its version, the others come right below.
 *
 * @param annotation the events of the commit, or of one of its {@linkplain PagedEvents pages}
 * @param after the cursor below that of the first of these events
 * @param before the newest version without the commit
 */
record Commit(long version, int events, byte[] annotation, long after, long before) {
    /** A receiver of the events of a commit. */
    interface Listener {
        /** @param removed the tree that this event moves to the trash, or null */
        void heard(long cursor, FeedEvent event, @Nullable RemovedTree removed);
    }

    Commit(long version, byte[] annotation) {
        this(version, FeedEvents.count(annotation), annotation, version - FeedEvents.count(annotation),
                version - FeedEvents.count(annotation));
    }

    /** Returns whether the commit has other events, too. */
    boolean isPage() {
        return before + events != version;
    }

    /** In order. */
    void forEach(Listener listener) {
        long cursor = after;
        List<FeedEvent> all = FeedEvents.decode(annotation);
        Map<Long, RemovedTree> removed = RemovedTree.of(this, all);
        for (FeedEvent event : all) {
            cursor++;
            listener.heard(cursor, event, removed.isEmpty() ? null : removed.get(cursor));
        }
    }
}
