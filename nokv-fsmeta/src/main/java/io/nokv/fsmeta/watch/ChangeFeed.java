package io.nokv.fsmeta.watch;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The last commits and who watches what. Commits are kept as the bytes they came in and decoded only for somebody who
 * watches one of their directories or resumes. Who resumes further back reads what the store keeps. A single server reports
 * its commits; a distributed store is read by a {@link FeedPuller}. In a cluster, a feed has the commits of one directory or mount. Thread-safe.
 */
final class ChangeFeed {
    /** So much is read from the store at a time, so that a subscription that is closed meanwhile notices. */
    private static final int COMMITS_PER_PART = 4_096;
    private static final int EVENTS_PER_PART = 1_024;
    private static final int PAGES_PER_PART = 8;
    /** The feed of one directory keeps only enough in memory for a watch that has read the store to join. */
    private static final int DIRECTORY_COMMITS = 16;
    private static final long DIRECTORY_BYTES = 2 << 10;

    record Watched(long mount, long directory) {
        /** The directory in the scope of a feed for subtrees. */
        static final long WHOLE_MOUNT = 0;

        boolean isMount() {
            return directory == WHOLE_MOUNT;
        }

        /** Returns the prefix of the keys of the directory or mount. */
        byte[] prefix() {
            return isMount() ? Keys.mountPrefix(mount) : Keys.groupPrefix(mount, Inodes.group(directory));
        }
    }

    /** Null if the feed has all commits. */
    final @Nullable Watched scope;
    final @Nullable LogFilter filter;
    /** Null unless the feed has the events of one directory. */
    final byte @Nullable [] directoryPrefix;
    private final FeedResources shared;
    private final Runnable whenUnsubscribed;
    private final TxnRunner store;
    private final Scheduler scheduler;
    private final SubtreeRouter router;
    /** Null if the store reports its commits. */
    private final @Nullable FeedPuller puller;
    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<Commit> recent = new ArrayDeque<>();
    private final Map<Watched, List<Subscription>> subscriptions = new HashMap<>();

    /** Of those who wait for the next commit, whatever it is. */
    private final Set<Promise<Void>> arrivals = new HashSet<>();
    /** Why the puller has made no progress for a long time; null while it does. */
    private @Nullable NamespaceException failure;

    /** Every commit above is in {@link #recent}. */
    private long forgotten;

    /** Of the last commit that was heard of. */
    private volatile long newest;
    private long recentBytes;
    private long recentEvents;
    private final AtomicInteger subscribers = new AtomicInteger();
    private volatile boolean closed;

    /**
     * @param newest the version after which the feed receives every commit; a feed that is pulled starts with its first subscriber
     * @param whenUnsubscribed runs after each subscription has ended, possibly under the feed's lock
     */
    ChangeFeed(FeedResources shared, @Nullable Watched scope, long newest, Runnable whenUnsubscribed) {
        this.shared = shared;
        this.scope = scope;
        this.filter = scope == null
                ? null
                : new LogFilter(scope.isMount() ? LogFilter.Kind.EVENTS : LogFilter.Kind.DIRECTORIES,
                        List.of(scope.prefix()));
        this.directoryPrefix = scope == null || scope.isMount() ? null : scope.prefix();
        this.whenUnsubscribed = whenUnsubscribed;
        this.store = shared.store;
        this.scheduler = shared.ports.scheduler();
        this.puller = shared.puller;
        this.router = new SubtreeRouter(this, scheduler);
        this.newest = newest;
        this.forgotten = newest;
    }

    void committed(long version, byte[] annotation) {
        add(version, annotation, false);
    }

    /** Adds a commit from the change log, unless the feed is already past it. */
    void pulled(long version, byte[] annotation) {
        add(version, annotation, true);
    }

    private void add(long version, byte[] annotation, boolean mayBeKnown) {
        Set<Subscription> toWake = new LinkedHashSet<>();
        List<Promise<Void>> arrived;
        lock.lock();
        try {
            if (closed || mayBeKnown && version <= newest) {
                return;
            }
            PagedEvents paged = PagedEvents.of(annotation);
            if (paged != null) {
                pass(version, paged, toWake);
            } else {
                Commit commit = Commit.of(version, annotation);
                newest = version;
                shared.events.add(commit.events());
                keep(commit);
                if (!subscriptions.isEmpty()) {
                    deliver(commit, toWake);
                }
            }
            arrived = arrived();
        } finally {
            lock.unlock();
        }
        toWake.forEach(Subscription::wake);
        arrived.forEach(arrival -> arrival.complete(null));
    }

    /** Leaves a large commit in the store. Each watcher that it may concern reads it from there at its own pace, and joins again. */
    private void pass(long version, PagedEvents paged, Set<Subscription> toWake) {
        for (Subscription watcher : joined()) {
            if (watcher.isOpen() && watcher.position() < version && paged.mayConcern(watcher.watched)) {
                watcher.leave(newest);
                remove(watcher);
                toWake.add(watcher);
            }
        }
        shared.events.add(paged.count());
        restartAt(version);
    }

    private List<Promise<Void>> arrived() {
        List<Promise<Void>> all = List.copyOf(arrivals);
        arrivals.clear();
        return all;
    }

    private void keep(Commit commit) {
        recent.addLast(commit);
        recentBytes += commit.annotation().length;
        recentEvents += commit.events();
        int shares = Math.max(1, shared.mountFeeds.get());
        int maxCommits = directoryPrefix != null ? DIRECTORY_COMMITS : Math.ceilDiv(shared.maxCommits, shares);
        long maxBytes = directoryPrefix != null ? DIRECTORY_BYTES : shared.maxBytes / shares;
        while (recent.size() > maxCommits || recentBytes > maxBytes && recent.size() > 1) {
            Commit oldest = recent.removeFirst();
            forgotten = oldest.version();
            recentBytes -= oldest.annotation().length;
            recentEvents -= oldest.events();
        }
    }

    private void deliver(Commit commit, Set<Subscription> toWake) {
        commit.forEach((cursor, event, removed) -> {
            for (Subscription watcher : subscriptions.getOrDefault(new Watched(event.mount(), event.directory()),
                    List.of())) {
                if (watcher.isOpen() && cursor > watcher.position()) {
                    if (watcher.offer(event.at(cursor, commit.version()))) {
                        shared.delivered.increment();
                    } else {
                        shared.overflows.increment();
                    }
                    toWake.add(watcher);
                }
            }
            if (removed != null) {
                for (Subscription watcher : joined()) {
                    if (watcher.isOpen() && cursor > watcher.position() && removed.mayConcern(watcher.watched)) {
                        shared.overflows.add(watcher.offer(removed) ? 0 : 1);
                        toWake.add(watcher);
                    }
                }
            }
        });
        for (Subscription watcher : toWake) {
            if (watcher.backlog.isStopped()) {
                watcher.leave(watcher.backlog.resume(commit.version()));
                remove(watcher);
            }
        }
    }

    Backlog newBacklog() {
        return new Backlog(shared.backlogs);
    }

    private List<Subscription> joined() {
        return subscriptions.values().stream().flatMap(List::stream).toList();
    }

    // ---- pulling ----------------------------------------------------------------------------------------------

    boolean isWatched() {
        return !closed && subscribers.get() > 0;
    }

    /** Notes that the feed has all commits up to {@code version}. */
    void reached(long version) {
        guarded(() -> {
            newest = Math.max(newest, version);
            failure = null;
            return null;
        });
    }

    /** Continues at {@code version}, because the commits above {@code after} are gone. Watches that needed them expire. */
    void skipTo(long after, long version) {
        wakeAll(() -> {
            if (newest == after) {
                shared.expired.add(joined().size());
                joined().forEach(subscription -> subscription.end(Reason.WATCH_EXPIRED));
                restartAt(version);
            }
        });
    }

    private void restartAt(long version) {
        failure = null;
        if (version > newest) {
            recent.clear();
            recentBytes = 0;
            recentEvents = 0;
            newest = version;
            forgotten = version;
        }
    }

    /** Makes watches that have no unread event throw, until the feed advances again. */
    void fail(NamespaceException why) {
        wakeAll(() -> failure = why);
    }

    void requireAvailable() {
        NamespaceException why = guarded(() -> failure);
        if (why != null) {
            throw new NamespaceException(why.reason(), "cannot read the change log: " + why.getMessage(), why);
        }
    }

    /** Runs {@code change} under the lock, and then wakes every reader. */
    private void wakeAll(Runnable change) {
        List<Promise<Void>> arrived = new ArrayList<>();
        List<Subscription> open = guarded(() -> {
            List<Subscription> all = joined();
            change.run();
            arrived.addAll(arrived());
            return all;
        });
        open.forEach(Subscription::wake);
        arrived.forEach(arrival -> arrival.complete(null));
    }

    // ---- directories ------------------------------------------------------------------------------------------

    /**
     * Watches a directory after {@code cursor}, which an event, a watch or an answer about the namespace gave (0: from now).
     * What is resumed over is handed over whole; only what comes later counts against {@code windowEvents}. WATCH_EXPIRED.
     */
    Subscription subscribe(long mount, long directory, Ancestry ancestry, long cursor, int windowEvents) {
        Watched watched = new Watched(mount, directory);
        Subscription subscription = new Subscription(this, scheduler, watched, ancestry, begin(cursor), windowEvents);
        try {
            advance(subscription);
            return subscription;
        } catch (RuntimeException | Error e) {
            subscription.close();
            throw e;
        }
    }

    /** Counts a subscription; returns where it begins. WATCH_EXPIRED. */
    private long begin(long cursor) {
        long now = store.readVersion();
        if (cursor > now) {
            throw expired("cannot resume the watch: cursor " + cursor
                    + " is ahead of this database, whose latest version is " + now);
        }
        guarded(() -> {
            if (puller != null && subscribers.get() == 0) {
                restartAt(now);
            }
            return subscribers.incrementAndGet();
        });
        if (puller != null) {
            puller.start(this);
            try {
                // A resumed watch has everything up to now without waiting.
                if (cursor != 0) {
                    puller.pull(this, now);
                }
            } catch (RuntimeException e) {
                subscriptionClosed();
                throw e;
            }
        }
        return cursor == 0 ? now : cursor;
    }

    /** Brings a subscription that lags behind memory nearer to the present, or into it. */
    void advance(Subscription subscription) {
        if (!join(subscription)) {
            readOn(subscription);
        }
    }

    /** False when commits that the subscription has not seen are not in memory. Else it has those that fit its backlog, and joins if that is all. */
    private boolean join(Subscription subscription) {
        lock.lock();
        try {
            if (closed) {
                subscription.end(Reason.CLOSED);
            }
            if (!subscription.isOpen()) {
                return true;
            }
            if (subscription.position() < forgotten) {
                return false;
            }
            unseen(subscription.position()).forEach(commit -> replay(commit, subscription));
            if (subscription.backlog.isStopped()) {
                subscription.reached(subscription.backlog.resume(newest));
                return true;
            }
            subscription.joined(Math.max(subscription.position(), newest));
            subscriptions.computeIfAbsent(subscription.watched, _ -> new ArrayList<>()).add(subscription);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Those in memory above {@code position}, oldest first. */
    private Deque<Commit> unseen(long position) {
        Deque<Commit> unseen = new ArrayDeque<>();
        for (Iterator<Commit> newestFirst = recent.descendingIterator(); newestFirst.hasNext();) {
            Commit commit = newestFirst.next();
            if (commit.version() <= position) {
                break;
            }
            unseen.addFirst(commit);
        }
        return unseen;
    }

    /** Reads a part of what the store keeps, up to where memory begins. */
    private void readOn(Subscription subscription) {
        Part part = read(guarded(subscription::position), subscription.watched);
        guarded(() -> {
            part.commits.forEach(commit -> replay(commit, subscription));
            subscription.reached(subscription.backlog.resume(part.reached));
            return null;
        });
    }

    /**
     * Some commits in their order.
     *
     * @param reached there are no others up to here
     * @param last whether no later commit was there
     */
    record Part(List<Commit> commits, long reached, boolean last) {}

    /** Reads the next commits that may concern a directory, or all for null, from the store. Waits. */
    private Part read(long position, @Nullable Watched wanted) {
        long last = guarded(() -> forgotten);
        List<Commit> found = new ArrayList<>();
        int events = 0;
        long reached = position;
        try (CommitLog.Changes changes = store.commitLog().changes(filter, position, last)) {
            for (int i = 0; changes.next(); i++) {
                // Regions that were merged may have committed at one version.
                if ((i >= COMMITS_PER_PART || events >= EVENTS_PER_PART) && changes.version() != reached) {
                    return new Part(found, reached, false);
                }
                byte[] annotation = changes.annotation();
                PagedEvents paged = PagedEvents.of(annotation);
                if (paged != null && (wanted == null || paged.mayConcern(wanted))) {
                    return readPages(paged, changes.version(), reached, found);
                }
                reached = changes.version();
                Commit commit = paged == null ? Commit.of(reached, annotation) : null;
                if (commit != null && (wanted == null || FeedEvents.concern(commit.annotation(), wanted))) {
                    found.add(commit);
                    events += commit.events();
                }
            }
        } catch (NokvException e) {
            if (e.code() == FailureCode.VERSION_TOO_OLD) {
                throw expired(
                        "events after cursor " + position
                                + " are no longer retained; list the directory again and start a new watch");
            }
            throw NamespaceException.of(e);
        }
        return new Part(found, last, false);
    }

    /** Adds the next pages of a large commit to {@code found}. */
    private Part readPages(PagedEvents paged, long version, long position, List<Commit> found) {
        View view = store.latest();
        long reached = position;
        for (int i = 0; i < PAGES_PER_PART && reached < version; i++) {
            Commit page = paged.pageAfter(reached, version, view);
            found.add(page);
            reached = page.after() + page.events();
        }
        return new Part(found, reached, false);
    }

    // ---- subtrees ---------------------------------------------------------------------------------------------

    /** As {@link #subscribe}, for a directory and all below. */
    Namespace.Watch subscribe(long mount, long directory, Ancestry ancestry, long cursor) {
        long from = begin(cursor);
        SubtreeSubscription subscription = new SubtreeSubscription(this, router, scheduler,
                new Watched(mount, directory), ancestry, from);
        try {
            if (from < guarded(() -> forgotten)) {
                read(from, null);
            }
            return subscription;
        } catch (RuntimeException | Error e) {
            subscription.close();
            throw e;
        }
    }

    /** The next commits above {@code position}; none at the present. Waits for the store when it must. */
    Part after(long position) {
        Part part = guarded(() -> {
            if (closed) {
                throw new NamespaceException(Reason.CLOSED, "the namespace is closed");
            }
            if (position < forgotten) {
                return null;
            }
            List<Commit> some = unseen(position).stream().limit(COMMITS_PER_PART).toList();
            long reached = some.isEmpty() ? Math.max(position, newest) : some.getLast().version();
            return new Part(some, reached, reached >= newest);
        });
        return part != null ? part : read(position, null);
    }

    /** Whether there is a commit above {@code position}, or the feed is closed. */
    boolean hasAfter(long position) {
        return guarded(() -> closed || newest > position);
    }

    /** All commits above {@code position}; null when memory does not have them. */
    Part inMemoryAfter(long position) {
        return guarded(() -> closed || position < forgotten
                ? null
                : new Part(List.copyOf(unseen(position)), Math.max(position, newest), true));
    }

    /** Completes {@code arrival} with the next commit; false when there is one above {@code position} already. */
    boolean tellOfNext(long position, Promise<Void> arrival) {
        return guarded(() -> !closed && failure == null && newest <= position && arrivals.add(arrival));
    }

    void forget(Promise<Void> arrival) {
        guarded(() -> arrivals.remove(arrival));
    }

    /** Stops counting a subscription. */
    void subscriptionClosed() {
        subscribers.decrementAndGet();
        whenUnsubscribed.run();
    }

    private NamespaceException expired(String why) {
        shared.expired.increment();
        return new NamespaceException(Reason.WATCH_EXPIRED, why);
    }

    private void replay(Commit commit, Subscription subscription) {
        if (subscription.backlog.isStopped() || !FeedEvents.concern(commit.annotation(), subscription.watched)) {
            return;
        }
        commit.forEach((cursor, event, removed) -> {
            if (removed != null && cursor > subscription.position() && removed.mayConcern(subscription.watched)) {
                subscription.replay(removed);
            }
            if (cursor > subscription.position() && subscription.watched.mount == event.mount()
                    && subscription.watched.directory == event.directory()
                    && subscription.replay(event.at(cursor, commit.version()))) {
                shared.delivered.increment();
            }
        });
    }

    /** Once for each subscription. */
    void unsubscribe(Subscription subscription) {
        lock.lock();
        try {
            subscriptionClosed();
            remove(subscription);
        } finally {
            lock.unlock();
        }
    }

    private void remove(Subscription subscription) {
        List<Subscription> watchers = subscriptions.get(subscription.watched);
        if (watchers != null && watchers.remove(subscription) && watchers.isEmpty()) {
            subscriptions.remove(subscription.watched);
        }
    }

    /** Returns the version of the last commit that every joined subscription has received. A reader of a subscription must call it within {@link #guarded}. */
    long newest() {
        return newest;
    }

    /** Runs {@code action} while no commit arrives. */
    <T> T guarded(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Ends every subscription with CLOSED and hears of no further commit. */
    void close() {
        wakeAll(() -> {
            closed = true;
            recent.clear();
            joined().forEach(subscription -> subscription.end(Reason.CLOSED));
            subscriptions.clear();
        });
    }

    int subscribers() {
        return subscribers.get();
    }

    long recentEvents() {
        return guarded(() -> recentEvents);
    }
}
