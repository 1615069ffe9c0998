package io.nokv.load.follow;

import io.nokv.base.port.Clock;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.tree.BytePaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The paths that events have named and that the follower has not looked at yet. They are {@link BytePaths}, or the keys below a bucket's prefix. If
 * they exceed their memory, all are dropped and count as lost. Thread-safe.
 */
public final class Hints {
    /** Later than every value of {@link #now}. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The time starts at several decades, so that the start of a resumed comparison has a positive time. */
    private static final long START_NANOS = 1L << 60;
    private static final long MAX_BYTES = 32 << 20;
    private static final int HINT_BYTES = 96;
    /** Anyone who can reach a webhook can cause rejections, so they cause at most one comparison in this time. */
    private static final long RECOVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The shortest retention period that an SQS queue can have. */
    private static final long MIN_RETENTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A rename in the source. */
    public record Move(String from, String to) {}

    /**
     * Hints in the order in which they are applied: the moves first.
     *
     * @param paths for each, whether everything below it may have changed too
     * @param since the time of the oldest hint
     * @param principals who caused the last event of each kind, if it said so
     */
    public record Batch(List<Move> moves, Map<String, Boolean> paths, long since, Map<Deed, String> principals) {}

    /** The deletion or the write of a path. They are kept apart, because an event can arrive after the opposite change has happened. */
    public record Deed(String path, boolean isDeletion) {}

    private final long maxBytes;
    private final Clock clock;
    private final long originNanos;
    private List<Move> moves = new ArrayList<>();
    private Map<String, Boolean> paths = new HashMap<>();
    private Map<Deed, String> principals = new HashMap<>();
    private long since = NEVER;
    private long bytes;
    private boolean isLost;
    private boolean isOpen;
    private boolean hasEnded;
    private volatile String problem = "";
    /** Why the last event was rejected; empty once events are accepted again. */
    private volatile String rejection = "";
    private long nextRecovery;
    /** The time from which an unreadable queue may have lost events. */
    private long queueExpiry = NEVER;
    private long rejectedEvents;
    private volatile long lastEventAtMillis;

    public Hints() {
        this(MAX_BYTES, new SystemClock());
    }

    Hints(long maxBytes, Clock clock) {
        this.clock = clock;
        this.originNanos = clock.monotonicNanos() - START_NANOS;
        this.maxBytes = maxBytes;
    }

    /** Returns the follower's monotonic time, in positive nanoseconds. */
    public long now() {
        return clock.monotonicNanos() - originNanos;
    }

    /** Returns the follower's time in nanoseconds since the Unix epoch. */
    public long wallNanos() {
        return clock.wallNanos();
    }

    /** Adds the path of an event. */
    public void add(String path, boolean isTree) {
        lastEventAtMillis = clock.wallMillis();
        add(path, isTree, now());
    }

    /** Adds the path of an event that names who caused it. */
    public synchronized void add(Deed deed, String principal) {
        if (isOpen) {
            String earlier = principals.put(deed, principal);
            bytes += principal.length() + (earlier == null ? HINT_BYTES : -earlier.length());
        }
        add(deed.path, false);
    }

    /** Adds a path that must be looked at because of a change at the time {@code cause}. */
    public synchronized void add(String path, boolean isTree, long cause) {
        if (isOpen) {
            bytes += paths.containsKey(path) ? 0 : HINT_BYTES + path.length();
            paths.merge(path, isTree, Boolean::logicalOr);
            since = Math.min(since, cause);
            if (bytes > maxBytes) {
                take();
                lose();
            }
            notifyAll();
        }
    }

    public synchronized void move(String from, String to) {
        if (isOpen) {
            moves.add(new Move(from, to));
            bytes += HINT_BYTES + from.length() + to.length();
            add(from, true);
            add(to, true);
        }
    }

    /** Records that events were lost, so that only a comparison can find the changes. */
    public synchronized void lose() {
        isLost = true;
        notifyAll();
    }

    /** Counts an event that cannot be used, and leaves its change to a comparison. */
    public synchronized void discardEvent() {
        rejectedEvents++;
        lose();
    }

    /** Counts a message that was rejected. The cause stays a problem until {@link #acceptMessage}, because the sender will repeat its mistake. */
    public synchronized void rejectMessage(String cause) {
        rejectedEvents++;
        rejection = cause;
    }

    /** Records that a valid message has arrived. After rejected ones, a comparison finds the changes that they stood for. */
    public synchronized void acceptMessage() {
        if (!rejection.isEmpty() && now() >= nextRecovery) {
            nextRecovery = now() + RECOVERY_NANOS;
            lose();
            rejection = "";
        }
    }

    synchronized long rejectedEvents() {
        return rejectedEvents;
    }

    public long lastEventAtMillis() {
        return lastEventAtMillis;
    }

    /** Records that no event will follow. The follower applies the remaining ones and stops. */
    public synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    /** Returns whether hints are accepted. Those of a standby are dropped, because it starts with a comparison. */
    public synchronized boolean isOpen() {
        return isOpen;
    }

    /** Records why the queue of events cannot be read. A deleted queue has lost its events. */
    public synchronized void queueFailed(String cause, boolean isDeleted) {
        problem = cause;
        queueExpiry = Math.min(queueExpiry, now() + (isDeleted ? 0 : MIN_RETENTION_NANOS));
    }

    /** Records that the queue can be read. If it may have lost events, a comparison finds their changes. */
    public synchronized void queueRecovered() {
        if (now() >= queueExpiry) {
            lose();
        }
        queueExpiry = NEVER;
        problem = "";
    }

    String problem() {
        return problem.isEmpty() ? rejection : problem;
    }

    synchronized void setOpen(boolean open) {
        isOpen = open;
        take();
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    synchronized boolean takeLoss() {
        boolean wasLost = isLost;
        isLost = false;
        return wasLost;
    }

    synchronized long since() {
        return since;
    }

    synchronized Batch take() {
        Batch batch = new Batch(moves, paths, since, principals);
        principals = new HashMap<>();
        moves = new ArrayList<>();
        paths = new HashMap<>();
        since = NEVER;
        bytes = 0;
        return batch;
    }

    /** Waits until there is a hint, for at most {@code millis}. */
    synchronized void await(long millis) {
        long end = now() + TimeUnit.MILLISECONDS.toNanos(millis);
        try {
            while (since == NEVER && !isLost && now() < end) {
                TimeUnit.NANOSECONDS.timedWait(this, end - now());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "the follower was interrupted", e);
        }
    }
}
