package io.nokv.fsmeta.watch;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One watcher of a directory and all below. While it is behind, it reads the commits of the mount itself and picks what is in the subtree,
 * so it cannot overflow. Once it has caught up, the {@link SubtreeRouter} picks for it. One flow reads it; closing is safe from any.
 */
final class SubtreeSubscription implements Namespace.Watch {
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long MOST_MILLIS = Long.MAX_VALUE / 2 / NANOS_PER_MILLI;
    /** The pause of a reader that was woken for commits of others, so that it routes a busy database in batches. */
    private static final long BATCH_NANOS = 2 * NANOS_PER_MILLI;

    private final ChangeFeed feed;
    private final SubtreeRouter router;
    private final Scheduler scheduler;
    private final ChangeFeed.Watched watched;
    private final Ancestry ancestry;
    private final Backlog backlog;

    // Of the reader.
    private final Deque<WatchEvent> unread = new ArrayDeque<>();
    private long position;
    private final DirectoryPaths paths;

    /** Null while it reads the commits itself. */
    private volatile SubtreeRouter.Member member;
    private volatile long cursor;
    private volatile boolean closed;
    private volatile Promise<Void> waiting;

    SubtreeSubscription(ChangeFeed feed, SubtreeRouter router, Scheduler scheduler, ChangeFeed.Watched watched,
            Ancestry ancestry, long cursor) {
        this.feed = feed;
        this.router = router;
        this.scheduler = scheduler;
        this.watched = watched;
        this.ancestry = ancestry;
        this.backlog = feed.newBacklog();
        this.paths = new DirectoryPaths(ancestry);
        this.position = cursor;
        this.cursor = cursor;
    }

    @Override
    public long cursor() {
        return cursor;
    }

    @Override
    public WatchEvent next(long timeoutMillis) {
        WatchEvent event = look();
        if (event != null || timeoutMillis <= 0) {
            return event;
        }
        AtomicBoolean over = new AtomicBoolean();
        Scheduler.Timer timer = scheduler.after(Math.min(timeoutMillis, MOST_MILLIS) * NANOS_PER_MILLI, "watch timeout",
                () -> {
                    over.set(true);
                    wake();
                });
        try {
            for (boolean first = true; event == null; first = false) {
                Promise<Void> arrival = scheduler.promise();
                waiting = arrival;
                if (over.get()) {
                    return look();
                }
                if (!closed) {
                    await(arrival, first);
                }
                event = look();
            }
            return event;
        } finally {
            timer.cancel();
            feed.forget(waiting);
            if (member != null) {
                router.endWait(member);
            }
        }
    }

    private void await(Promise<Void> arrival, boolean first) {
        SubtreeRouter.Wait wait = member == null ? SubtreeRouter.Wait.COMMIT : router.beginWait(member, arrival);
        if (wait == SubtreeRouter.Wait.COMMIT && !first) {
            scheduler.pause(BATCH_NANOS);
        }
        long seen = member == null ? position : router.position();
        if (wait == SubtreeRouter.Wait.QUEUE || wait == SubtreeRouter.Wait.COMMIT && feed.tellOfNext(seen, arrival)) {
            arrival.await();
        }
    }

    private void wake() {
        Promise<Void> reader = waiting;
        if (reader != null) {
            reader.complete(null);
        }
    }

    /** The next event there is; null when there is none up to the present. */
    private WatchEvent look() {
        while (unread.isEmpty()) {
            if (closed) {
                detach();
                throw new NamespaceException(Reason.CLOSED, "the watch is closed");
            }
            boolean atEnd = member == null ? readCommits() : takeQueue();
            if (unread.isEmpty()) {
                cursor = position;
                if (atEnd) {
                    feed.requireAvailable();
                    return null;
                }
            }
        }
        WatchEvent event = unread.poll();
        backlog.release(event);
        cursor = event.cursor();
        return event;
    }

    /** Whether it is at the present. */
    private boolean takeQueue() {
        SubtreeRouter.Taken taken = router.take(member, unread);
        position = taken.position();
        if (!taken.attached()) {
            member = null;
        }
        return taken.attached();
    }

    /** Whether it is at the present. */
    private boolean readCommits() {
        ChangeFeed.Part part = feed.after(position);
        boolean all = !part.commits().isEmpty() && ancestry.isAllBelow(watched.directory());
        try {
            part.commits().forEach(commit -> pick(commit, all));
        } catch (RuntimeException e) {
            // The next call reads this part again.
            unread.forEach(backlog::release);
            unread.clear();
            backlog.resume(position);
            paths.clear();
            throw e;
        }
        boolean isStopped = backlog.isStopped();
        position = backlog.resume(part.reached());
        if (isStopped) {
            paths.clear();
            return false;
        }
        if (!part.last()) {
            return false;
        }
        member = router.attach(watched.mount(), watched.directory(), ancestry, position, backlog);
        if (member != null) {
            paths.clear();
        }
        if (closed) {
            detach();
        }
        return true;
    }

    private void pick(Commit commit, boolean all) {
        if (backlog.isStopped()) {
            return;
        }
        List<FeedEvent> events = FeedEvents.decode(commit.annotation());
        events.forEach(paths::pass);
        Map<Long, RemovedTree> removed = RemovedTree.of(commit, events);
        long at = commit.after();
        for (FeedEvent event : events) {
            if (++at > position && event.mount() == watched.mount() && (all || isBelow(event.directory(), commit))) {
                queue(event.at(at, commit.version()));
            } else if (at > position && removed.containsKey(at)) {
                WatchEvent derived = removed.get(at).eventFor(watched, ancestry);
                if (derived != null) {
                    queue(derived);
                }
            }
        }
    }

    private void queue(WatchEvent event) {
        if (backlog.admit(event.cursor(), event)) {
            unread.add(event);
        }
    }

    private boolean isBelow(long directory, Commit commit) {
        for (long above : paths.of(directory, commit)) {
            if (above == watched.directory()) {
                return true;
            }
        }
        return false;
    }

    private void detach() {
        SubtreeRouter.Member attached = member;
        if (attached != null) {
            router.detach(attached);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            backlog.close();
            feed.subscriptionClosed();
            detach();
            wake();
        }
    }
}
