package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.mount.Below;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.ChangeFeeds;
import io.nokv.fsmeta.watch.FeedEvent;
import org.jspecify.annotations.Nullable;

/** The validation and subscription of new watches. Thread-safe. */
final class Watches {
    private static final int MAX_WINDOW_EVENTS = 1_000_000;

    private final TxnRunner runner;
    private final Mounts mounts;
    private final ChangeFeeds feed;

    Watches(TxnRunner runner, Mounts mounts, ChangeFeeds feed) {
        this.runner = runner;
        this.mounts = mounts;
        this.feed = feed;
    }

    static void checkWindow(long cursor, int windowEvents) {
        if (cursor < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the watch cursor must not be negative, but is " + cursor);
        }
        if (windowEvents < 1 || windowEvents > MAX_WINDOW_EVENTS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "watch window must be between 1 and " + MAX_WINDOW_EVENTS + " events, not " + windowEvents);
        }
    }

    static void checkCursor(long cursor) {
        if (cursor < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "invalid watch request: cursor " + cursor
                    + " is negative");
        }
    }

    Watch ofDirectory(String mount, long directory, long cursor, int windowEvents) {
        return new Identified(mount, false,
                feed.ofDirectory(mountNumber(mount, directory, cursor), directory, new Below(runner, mounts, mount),
                        cursor,
                        windowEvents));
    }

    Watch ofSubtree(String mount, long directory, long cursor, boolean reportsLabels) {
        return new Identified(mount, reportsLabels,
                feed.ofSubtree(mountNumber(mount, directory, cursor), directory, new Below(runner, mounts, mount),
                        cursor));
    }

    /** A subscription with the id of its database. The id is read on demand, because most embedded callers never resume. */
    private final class Identified implements Watch {
        /** The id is exact in JSON. */
        private static final int ID_BITS = 52;

        private final String mount;
        private final boolean reportsLabels;
        private final Watch subscription;
        private long databaseId;

        Identified(String mount, boolean reportsLabels, Watch subscription) {
            this.mount = mount;
            this.reportsLabels = reportsLabels;
            this.subscription = subscription;
        }

        /** The last restore distinguishes a copy from its original, and the mount's registration two unrelated databases. */
        @Override
        public long databaseId() {
            if (databaseId == 0) {
                try {
                    View view = runner.latest();
                    long registered = Mounts.state(view, mounts.number(view, mount), mount).record()
                            .registeredAtMillis();
                    databaseId = 1 + ((Restores.last(view).id() + registered) & ((1L << ID_BITS) - 1));
                } catch (NokvException e) {
                    throw NamespaceException.of(e);
                }
            }
            return databaseId;
        }

        @Override
        public long cursor() {
            return subscription.cursor();
        }

        @Override
        public @Nullable WatchEvent next(long timeoutMillis) {
            WatchEvent event = subscription.next(timeoutMillis);
            while (event != null && event.kind() == WatchEvent.Kind.LABELED) {
                if (reportsLabels) {
                    return FeedEvent.withLabelAsName(event);
                }
                event = subscription.next(timeoutMillis);
            }
            return event;
        }

        @Override
        public void close() {
            subscription.close();
        }
    }

    /** Returns the mount's number, after checking that the directory exists or existed at the cursor. */
    private long mountNumber(String mount, long directory, long cursor) {
        NamespaceReads reads = mounts.reads(runner.latest(), mount);
        if (cursor == 0 || !new Below(runner, mounts, mount).wasDirectory(directory, cursor)) {
            reads.requireDirectory(directory);
        }
        return reads.mount;
    }
}
