package io.nokv.fsmeta.watch;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.ChangeFeed.Watched;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one node. With a store that has one log, they share one {@link ChangeFeed}. In a cluster, each watched directory has its own feed,
 * and so has each mount with watched subtrees. Each then advances as far as its own regions allow. Thread-safe.
 */
public final class ChangeFeeds {
    private static final class Entry {
        final ChangeFeed feed;
        /** The number of callers that are subscribing. */
        int pins;

        Entry(ChangeFeed feed) {
            this.feed = feed;
        }
    }

    private final FeedResources resources;
    /** Null in a cluster. */
    private final @Nullable ChangeFeed shared;
    /** Guarded by the monitor, under which no feed is locked. */
    private final Map<Watched, Entry> feeds = new LinkedHashMap<>();
    private boolean closed;

    private ChangeFeeds(FeedResources resources) {
        this.resources = resources;
        this.shared = resources.store.commitLog().isFiltered()
                ? null
                : new ChangeFeed(resources, null, resources.store.readVersion(), () -> {});
    }

    /**
     * Creates the feeds of a store that reports all its commits to this process. Call it before the first commit.
     *
     * @param maxCommits the number of commits to keep in memory
     * @param maxBytes the size of the annotations to keep in memory
     */
    public static ChangeFeeds observing(TxnRunner store, Ports ports, int maxCommits, long maxBytes) {
        ChangeFeeds feeds = new ChangeFeeds(new FeedResources(store, ports, null, maxCommits, maxBytes));
        store.commitLog().observe(feeds::committed);
        return feeds;
    }

    /** Works as {@link #observing}, but the feeds read the change log while they are watched, because other processes commit too. */
    public static ChangeFeeds pulling(TxnRunner store, Ports ports, int maxCommits, long maxBytes) {
        return new ChangeFeeds(new FeedResources(store, ports, new FeedPuller(store, ports), maxCommits, maxBytes));
    }

    private void committed(long version, byte[] annotation) {
        if (shared != null) {
            shared.committed(version, annotation);
        }
    }

    /**
     * Watches a directory after {@code cursor}, or from now on for 0. Only events after the latest version count against {@code windowEvents}.
     *
     * @throws NamespaceException WATCH_EXPIRED if events after the cursor are gone
     */
    public Namespace.Watch ofDirectory(long mount, long directory, Ancestry ancestry, long cursor, int windowEvents) {
        return subscribe(new Watched(mount, directory),
                feed -> feed.subscribe(mount, directory, ancestry, cursor, windowEvents));
    }

    /** As {@link #ofDirectory}, for a directory and all below it. */
    public Namespace.Watch ofSubtree(long mount, long directory, Ancestry ancestry, long cursor) {
        return subscribe(new Watched(mount, Watched.WHOLE_MOUNT),
                feed -> feed.subscribe(mount, directory, ancestry, cursor));
    }

    private Namespace.Watch subscribe(Watched scope, Function<ChangeFeed, Namespace.Watch> subscription) {
        if (shared != null) {
            return subscription.apply(shared);
        }
        Entry entry = pin(scope);
        try {
            return subscription.apply(entry.feed);
        } finally {
            synchronized (this) {
                entry.pins--;
                dropIfUnused(scope);
            }
        }
    }

    private synchronized Entry pin(Watched scope) {
        if (closed) {
            throw new NamespaceException(Reason.CLOSED, "the namespace is closed");
        }
        Entry entry = feeds.computeIfAbsent(scope, _ -> {
            resources.mountFeeds.addAndGet(scope.isMount() ? 1 : 0);
            return new Entry(new ChangeFeed(resources, scope, 0, () -> dropIfUnused(scope)));
        });
        entry.pins++;
        return entry;
    }

    private synchronized void dropIfUnused(Watched scope) {
        Entry entry = feeds.get(scope);
        if (entry != null && entry.pins == 0 && !entry.feed.isWatched()) {
            feeds.remove(scope);
            resources.mountFeeds.addAndGet(scope.isMount() ? -1 : 0);
        }
    }

    private synchronized List<ChangeFeed> all() {
        return shared != null ? List.of(shared) : feeds.values().stream().map(entry -> entry.feed).toList();
    }

    /** Delivers all commits up to the latest version. */
    public void catchUp() {
        List<ChangeFeed> watched = all().stream().filter(ChangeFeed::isWatched).toList();
        if (resources.puller != null && !watched.isEmpty()) {
            resources.puller.catchUp(watched);
        }
    }

    public WatchStats stats() {
        List<ChangeFeed> all = all();
        return new WatchStats(all.stream().mapToLong(ChangeFeed::subscribers).sum(),
                all.stream().mapToLong(ChangeFeed::recentEvents).sum(), resources.events.sum(),
                resources.delivered.sum(), resources.overflows.sum(), resources.expired.sum());
    }

    /** Ends every watch with CLOSED. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        all().forEach(ChangeFeed::close);
    }
}
