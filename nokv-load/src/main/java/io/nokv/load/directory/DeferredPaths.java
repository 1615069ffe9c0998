package io.nokv.load.directory;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.IsolatedWrites;
import io.nokv.load.follow.Mirror;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The work of a follower that waits for {@link AttachedDirectories}. Each path returns to the hints and comparisons that have met it. Not thread-safe. */
final class DeferredPaths implements AttachedDirectories.Outcomes {
    /** A path, and its comparison or null for a hint. */
    private record Waiter(String path, @Nullable Comparison comparison) {}

    private final AttachedDirectories attached;
    private final DirectoryMover mover;
    private final Arrivals arrivals;
    private final PathReader.Failures failures;
    private final Mirror.Context context;
    /** The values are the times of the hints. */
    private final Map<Waiter, Long> waiters = new HashMap<>();

    DeferredPaths(AttachedDirectories attached, DirectoryMover mover, Arrivals arrivals, PathReader.Failures failures,
            Mirror.Context context) {
        this.attached = attached;
        this.mover = mover;
        this.arrivals = arrivals;
        this.failures = failures;
        this.context = context;
    }

    /** Calls {@link AttachedDirectories#defer} for a comparison, or for a hint of the time {@code since}. */
    Set<String> defer(Map<String, Entry> departed, boolean areDeleted, long since, @Nullable Comparison comparison) {
        Set<String> paths = attached.defer(departed, areDeleted);
        for (String path : paths) {
            waiters.merge(new Waiter(path, comparison),
                    comparison == null ? Math.min(since, context.hints().now()) : Hints.NEVER, Math::min);
            if (comparison != null) {
                comparison.unfinished.add(path);
            }
        }
        return paths;
    }

    /** Continues the search, and returns false if no path waits. */
    boolean work() {
        if (waiters.isEmpty()) {
            return false;
        }
        attached.step(this);
        for (Waiter waiter : List.copyOf(waiters.keySet())) {
            if (!attached.defersWithin(waiter.path)) {
                rescan(waiter.path, waiter.comparison);
                waiters.remove(waiter);
            }
        }
        return true;
    }

    private void rescan(String path, @Nullable Comparison comparison) {
        if (comparison == null) {
            arrivals.add(path, false, since());
        } else {
            comparison.add(path);
        }
    }

    @Override
    public void moved(List<DirectoryMover.Move> moves) {
        Set<String> changed = new HashSet<>();
        try {
            mover.apply(moves, changed::add);
        } catch (NamespaceException e) {
            if (!IsolatedWrites.isCausedByItem(e)) {
                throw e;
            }
            changed.forEach(path -> context.problems().unread(path, true,
                    "cannot rename a directory that has moved: " + e.getMessage()));
            changed.forEach(this::setAside);
            changed.clear();
        } finally {
            waiters.keySet().stream().map(waiter -> Optional.ofNullable(waiter.comparison)).distinct()
                    .forEach(comparison -> changed.forEach(path -> rescan(path, comparison.orElse(null))));
        }
    }

    @Override
    public void unknown(String path, PosixException cause) {
        failures.unreadable(path, cause);
        setAside(path);
    }

    @Override
    public void blocked(String path, String cause) {
        context.problems().unread(path, true, cause);
        setAside(path);
    }

    /** Leaves a path to the retry of its problem. */
    private void setAside(String path) {
        for (Waiter waiter : List.copyOf(waiters.keySet())) {
            if (BytePaths.isWithin(path, waiter.path)) {
                waiters.remove(waiter);
                if (waiter.comparison != null) {
                    waiter.comparison.isPartial = true;
                }
            }
        }
    }

    boolean delays(Comparison comparison) {
        return waiters.keySet().stream().anyMatch(waiter -> comparison.equals(waiter.comparison));
    }

    /** Returns the time of the oldest hint that waits, or {@link Hints#NEVER}. */
    long since() {
        return waiters.values().stream().reduce(Hints.NEVER, Math::min);
    }
}
