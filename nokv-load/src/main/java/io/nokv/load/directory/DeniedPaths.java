package io.nokv.load.directory;

import io.nokv.load.follow.Hints;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The paths that a follower may not read. A file that has left its path may have moved below one of them, as after {@code mv f $(mktemp -dp .)}. Such a
 * move sets the directory's ctime, so an idle directory such as {@code lost+found} keeps no labels in the recovery log. Times are those of
 * {@link Hints#now}. Only {@link #add} is thread-safe.
 */
final class DeniedPaths {
    private static final int MAX_PATHS = 1_000;
    /** A directory can stay unreadable and busy for good, so the log is emptied at this interval. */
    private static final long HOLD_NANOS = TimeUnit.DAYS.toNanos(1);
    /** A change precedes its hint by up to this time. */
    private static final long EVENT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SourceCalls calls;
    private final Hints hints;
    /** The time of the last denial of each path, the oldest first. */
    private final LinkedHashMap<String, Long> denied = new LinkedHashMap<>();
    private long heldSince = Hints.NEVER;

    DeniedPaths(SourceCalls calls, Hints hints) {
        this.calls = calls;
        this.hints = hints;
    }

    synchronized void add(String path) {
        denied.putLast(path, hints.now());
        if (denied.size() > MAX_PATHS) {
            denied.pollFirstEntry();
        }
    }

    /** Drops a path that is absent, or is about to be read again. */
    synchronized void forget(String path) {
        denied.remove(path);
    }

    /** Returns whether a file whose hint has this time may have moved below a denied path. */
    boolean mayHideMove(long since) {
        long earliestNs = hints.wallNanos() - (hints.now() - since) - EVENT_DELAY_NANOS;
        for (String path : paths()) {
            FileStatus status = calls.status(path);
            status = status != null ? status : calls.status(BytePaths.parent(path));
            if (status != null && status.ctimeNs() >= earliestNs) {
                return true;
            }
        }
        return false;
    }

    private synchronized List<String> paths() {
        return List.copyOf(denied.keySet());
    }

    /** Drops the paths that a comparison of the whole source has not met again, and returns whether the labels without an arrival stay in the log. */
    boolean endComparison(Comparison whole) {
        synchronized (this) {
            denied.values().removeIf(seen -> seen < whole.scan.start());
        }
        long now = hints.now();
        heldSince = Math.min(heldSince, now);
        boolean holds = now - heldSince < HOLD_NANOS && whole.labels.hasDepartures() && mayHideMove(now - HOLD_NANOS);
        heldSince = holds ? heldSince : Hints.NEVER;
        return holds;
    }
}
