package io.nokv.fsmeta.watch;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Decodes each commit once for all subtree watches that have caught up, and queues an event for those whose directory is on the event's
 * path. A watch thus costs what it sees.
 *
 * <p>The router has no task of its own, and adds nothing to a commit: a reader that wants events routes for all (leader/followers). Of the
 * readers that wait, only the leader waits for commits; the others wait for their queues. A watch whose queue is full is detached, and
 * reads the commits itself until it has caught up again. Thread-safe.
 */
final class SubtreeRouter {
    /** No further commit is queued for a watch that has so many unread events. */
    private static final int MOST_QUEUED = 1_024;

    /** What a reader without events waits for. */
    enum Wait {
        NOTHING, COMMIT, QUEUE
    }

    /** One attachment of a watch. Guarded by the router's lock. */
    static final class Member {
        private final long mount;
        private final long root;
        private final Backlog backlog;
        private final Deque<WatchEvent> queue = new ArrayDeque<>();
        /** Events up to here are not queued; once detached, none after it was. */
        private long position;
        private boolean attached = true;
        private Promise<Void> arrival;

        private Member(long mount, long root, long position, Backlog backlog) {
            this.backlog = backlog;
            this.mount = mount;
            this.root = root;
            this.position = position;
        }
    }

    /** @param position the member has had all its events up to here */
    record Taken(long position, boolean attached) {}

    /** @param paths belongs to the reader that routes */
    private record OfMount(Ancestry ancestry, DirectoryPaths paths, Map<Long, SequencedSet<Member>> byRoot) {}

    private record Routed(WatchEvent event, OfMount mount, long[] path) {}

    private final ChangeFeed feed;
    private final Scheduler scheduler;
    private final ReentrantLock lock = new ReentrantLock();
    /** Those with members. None is added while a reader routes. */
    private final Map<Long, OfMount> mounts = new ConcurrentHashMap<>();
    private final SequencedSet<Member> members = new LinkedHashSet<>();
    private final SequencedSet<Member> followers = new LinkedHashSet<>();
    private Member leader;
    /** Completed when the reader that routes has finished; null when none does. */
    private Promise<Void> routing;
    private volatile long position;

    SubtreeRouter(ChangeFeed feed, Scheduler scheduler) {
        this.feed = feed;
        this.scheduler = scheduler;
    }

    /** Queues the events after {@code seen} from now on. Null when the router is past that, or busy: the watch tries again later. */
    Member attach(long mount, long root, Ancestry ancestry, long seen, Backlog backlog) {
        lock.lock();
        try {
            if (routing != null || !members.isEmpty() && seen < position) {
                return null;
            }
            if (members.isEmpty()) {
                // A cursor may be ahead of the commits that the feed has heard of.
                position = Math.min(seen, feed.guarded(feed::newest));
            }
            Member member = new Member(mount, root, seen, backlog);
            members.add(member);
            mounts.computeIfAbsent(mount,
                    _ -> new OfMount(ancestry, new DirectoryPaths(ancestry), new HashMap<>())).byRoot
                    .computeIfAbsent(root, _ -> new LinkedHashSet<>()).add(member);
            return member;
        } finally {
            lock.unlock();
        }
    }

    /** Routes the commits up to the present, and moves the queue of {@code member} to {@code unread}. May wait. */
    Taken take(Member member, Deque<WatchEvent> unread) {
        if (feed.hasAfter(position) && beginRouting(member)) {
            route();
        }
        lock.lock();
        try {
            unread.addAll(member.queue);
            member.queue.clear();
            return new Taken(member.attached ? Math.max(member.position, position) : member.position, member.attached);
        } finally {
            lock.unlock();
        }
    }

    /** All commits up to here are routed. */
    long position() {
        return position;
    }

    /** False when {@code member} is detached. */
    private boolean beginRouting(Member member) {
        while (true) {
            Promise<Void> other;
            lock.lock();
            try {
                if (!member.attached) {
                    return false;
                }
                other = routing;
                if (other == null) {
                    routing = scheduler.promise();
                    return true;
                }
            } finally {
                lock.unlock();
            }
            other.await();
        }
    }

    private void route() {
        boolean complete = false;
        try {
            ChangeFeed.Part part = feed.inMemoryAfter(position);
            if (part != null) {
                part.commits().forEach(this::route);
                position = part.reached();
                complete = true;
            }
        } catch (NamespaceException _) {
            // The failure need not concern every watch: each reads on by itself, and meets it if it does.
        } finally {
            lock.lock();
            try {
                if (!complete) {
                    List.copyOf(members).forEach(this::detach);
                }
                routing.complete(null);
                routing = null;
            } finally {
                lock.unlock();
            }
        }
    }

    private void route(Commit commit) {
        List<FeedEvent> events = FeedEvents.decode(commit.annotation());
        for (FeedEvent event : events) {
            OfMount of = mounts.get(event.mount());
            if (of != null) {
                of.paths.pass(event);
            }
        }
        List<Routed> routed = new ArrayList<>(events.size());
        Map<Long, RemovedTree> removed = RemovedTree.of(commit, events);
        long cursor = commit.version() - events.size();
        for (FeedEvent event : events) {
            OfMount of = mounts.get(event.mount());
            cursor++;
            if (of != null) {
                routed.add(new Routed(event.at(cursor, commit.version()), of, of.paths.of(event.directory(), commit)));
                if (removed.containsKey(cursor)) {
                    route(removed.get(cursor), event.mount(), of, routed);
                }
            }
        }
        lock.lock();
        try {
            List<Member> full = new ArrayList<>(0);
            routed.forEach(one -> queue(one, full));
            position = commit.version();
            for (Member member : full) {
                detach(member);
                member.position = member.backlog.resume(member.position);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Adds an event for each watched directory that went to the trash with {@code tree}. */
    private void route(RemovedTree tree, long mount, OfMount of, List<Routed> routed) {
        List<Long> roots;
        lock.lock();
        try {
            roots = List.copyOf(of.byRoot.keySet());
        } finally {
            lock.unlock();
        }
        for (long root : roots) {
            WatchEvent event = tree.eventFor(new ChangeFeed.Watched(mount, root), of.ancestry);
            if (event != null) {
                routed.add(new Routed(event, of, new long[]{root}));
            }
        }
    }

    private static void queue(Routed routed, List<Member> full) {
        for (long directory : routed.path) {
            SequencedSet<Member> watchers = routed.mount.byRoot.get(directory);
            if (watchers == null) {
                continue;
            }
            for (Member member : watchers) {
                if (routed.event.cursor() > member.position && !member.backlog.isStopped()) {
                    if (member.backlog.admit(routed.event.cursor(), routed.event)) {
                        member.queue.add(routed.event);
                    }
                    wake(member);
                    if (member.queue.size() == MOST_QUEUED || member.backlog.isStopped()) {
                        full.add(member);
                    }
                }
            }
        }
    }

    private static void wake(Member member) {
        if (member.arrival != null) {
            member.arrival.complete(null);
            member.arrival = null;
        }
    }

    /** Has {@code arrival} completed when the member has events, is detached, or is to lead. {@link #endWait} follows the last call. */
    Wait beginWait(Member member, Promise<Void> arrival) {
        lock.lock();
        try {
            if (!member.attached || !member.queue.isEmpty()) {
                return Wait.NOTHING;
            }
            member.arrival = arrival;
            if (leader != null && leader != member) {
                followers.add(member);
                return Wait.QUEUE;
            }
            followers.remove(member);
            leader = member;
            return Wait.COMMIT;
        } finally {
            lock.unlock();
        }
    }

    /** The reader of {@code member} waits no more; if it led, the next one does. */
    void endWait(Member member) {
        lock.lock();
        try {
            followers.remove(member);
            if (leader == member) {
                leader = null;
            }
            if (leader == null && !followers.isEmpty()) {
                wake(followers.getFirst());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Queues nothing more for {@code member}. Idempotent. */
    void detach(Member member) {
        lock.lock();
        try {
            if (!members.remove(member)) {
                return;
            }
            member.attached = false;
            member.position = Math.max(member.position, position);
            Map<Long, SequencedSet<Member>> byRoot = mounts.get(member.mount).byRoot;
            byRoot.computeIfPresent(member.root, (_, all) -> all.remove(member) && all.isEmpty() ? null : all);
            if (byRoot.isEmpty()) {
                mounts.remove(member.mount);
            }
            wake(member);
            endWait(member);
        } finally {
            lock.unlock();
        }
    }
}
