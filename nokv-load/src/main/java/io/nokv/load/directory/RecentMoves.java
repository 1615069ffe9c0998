package io.nokv.load.directory;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.follow.Hints;
import io.nokv.load.tree.TreeEdits;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MovedLabels} of a follower's events. The kernel reports only half of a rename into a directory that is too new to be watched, and a change
 * log may report none. A departure therefore waits until the events up to its discovery are applied. Departures are settled in generations, so that a
 * steady stream of new ones delays none for good. Times are those of {@link Hints#now}. Only {@link #labelsFor}, {@link #isHinted} and {@link #protect} are thread-safe.
 */
final class RecentMoves implements AutoCloseable {
    private static final int MAX_HINTED_PATHS = 200_000;
    /** A change log may name the new path of a file before the old one. */
    private static final long MIN_HINT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final class Generation {
        private final MovedLabels labels;
        /** It is raised at the discovery of each departure. */
        private final EventBarrier barrier = new EventBarrier();
        /** The time of the oldest hint that led to a departure. */
        private long since = Hints.NEVER;

        Generation(MovedLabels labels) {
            this.labels = labels;
        }
    }

    private record Hinted(long sourceInode, long time) {}

    private final TreeEdits edits;
    private final TemporarySpace scratch;
    private final Set<MovedLabels> unsettled;
    /** The paths that recent hints have named, the oldest first. */
    private final SequencedMap<String, Hinted> hinted = new LinkedHashMap<>();
    /** The source inodes in {@link #hinted}, without those of editors' backups. It is computed when needed. */
    private @Nullable Set<Long> possibleArrivals;
    private @Nullable Generation collecting;
    /** The generation of the hints up to {@link #closedAt}. */
    private @Nullable Generation closing;
    private long closedAt;

    /** @param unsettled the follower's open instances of {@link MovedLabels} */
    RecentMoves(TreeEdits edits, TemporarySpace scratch, Set<MovedLabels> unsettled) {
        this.unsettled = unsettled;
        this.edits = edits;
        this.scratch = scratch;
    }

    /** Records entries that hints have named, because they may be arrivals. */
    void addHinted(List<Found> found) {
        long now = Hints.now();
        found.forEach(each -> hinted.putLast(each.path(), new Hinted(each.status().inode(), now)));
        hinted.remove("");
        possibleArrivals = null;
        while (hinted.size() > MAX_HINTED_PATHS) {
            hinted.pollFirstEntry();
        }
    }

    /** Returns whether a recent hint may have named the new path of a stored entry's file. */
    synchronized boolean isHinted(Entry stored) {
        if (possibleArrivals == null) {
            possibleArrivals = hinted.entrySet().stream()
                    .filter(hint -> FileIdentity.originalOf(hint.getKey()).isEmpty())
                    .map(hint -> hint.getValue().sourceInode).collect(Collectors.toSet());
        }
        long sourceInode = stored.attributes().facts().inode();
        return sourceInode == 0 || possibleArrivals.contains(sourceInode);
    }

    /** Drops the hinted paths that no departure since {@code needed} can have moved to. */
    void expire(long needed) {
        while (!hinted.isEmpty() && hinted.firstEntry().getValue().time < needed - MIN_HINT_NANOS) {
            hinted.pollFirstEntry();
        }
    }

    /** Returns the instance for a departure that a hint at the time {@code cause} has just shown. */
    synchronized MovedLabels labelsFor(long cause) {
        Generation generation = closing;
        if (generation == null || cause > closedAt || !generation.labels.acceptsDepartures()) {
            generation = collecting == null
                    ? new Generation(new MovedLabels(edits, 0, scratch, unsettled))
                    : collecting;
            collecting = generation;
        }
        generation.barrier.raise();
        generation.since = Math.min(generation.since, Math.min(cause, generation.barrier.time()));
        return generation.labels;
    }

    /**
     * Records absent entries, and returns those that can be deleted at once.
     *
     * @param causes returns the time of the hint that led to a path
     * @param hasNewDirectories whether any entry may have moved into a directory that was not watched
     */
    Map<String, Entry> unlabelled(Map<String, Entry> absent, ToLongFunction<String> causes, boolean hasNewDirectories) {
        Set<Long> hintedInodes = new HashSet<>();
        if (!absent.isEmpty() && !hasNewDirectories) {
            hinted.forEach((path, of) -> {
                if (!absent.containsKey(path)) {
                    hintedInodes.add(of.sourceInode);
                }
            });
        }
        Map<String, Entry> deletable = new HashMap<>();
        Map<MovedLabels, Map<String, Entry>> departed = new HashMap<>();
        absent.forEach((path, stored) -> {
            boolean mayHaveMoved = hasNewDirectories || hintedInodes.contains(stored.attributes().facts().inode())
                    || !FileIdentity.originalOf(path).isEmpty();
            (mayHaveMoved
                    ? departed.computeIfAbsent(labelsFor(causes.applyAsLong(path)), _ -> new HashMap<>())
                    : deletable).put(path, stored);
        });
        departed.forEach((labels, entries) -> deletable.putAll(labels.unlabelled(entries)));
        return deletable;
    }

    /** Records that labels were moved to an inode, so that an older departure does not take them away. */
    void protect(long inode, List<Xattr> labels) {
        for (Generation generation : new Generation[]{closing, collecting}) {
            if (generation != null) {
                generation.labels.protect(inode, labels);
            }
        }
    }

    /**
     * Moves the labels of the oldest generation if it is due, and then removes its absent entries.
     *
     * @param polled see {@link EventBarrier#isPassed}
     * @param unlistedSince see {@link EventBarrier#isPassed}
     * @param absentSince the time of the oldest hint whose absent path is not confirmed yet
     * @param roots the new directories
     * @param comparison the departures of a running comparison
     */
    void settle(long polled, long unlistedSince, long absentSince, Collection<String> roots,
            @Nullable MovedLabels comparison,
            Consumer<List<String>> remove) {
        Generation due = closing;
        if (due != null && due.barrier.isPassed(polled, unlistedSince) && closedAt < absentSince) {
            Map<String, Long> paths = new HashMap<>();
            hinted.forEach((path, of) -> paths.put(path, of.sourceInode));
            due.labels.moveLabels(roots, paths, (inode, labels) -> {
                protect(inode, labels);
                if (comparison != null) {
                    comparison.protect(inode, labels);
                }
            });
            due.labels.removeLog(true);
            due.labels.removeKept(remove);
            due.labels.close();
            closing = null;
        }
        if (collecting != null && !collecting.labels.hasDepartures()) {
            collecting.labels.removeLog(true);
            collecting.labels.close();
            collecting = null;
        }
        if (closing == null && collecting != null) {
            closing = collecting;
            closedAt = closing.barrier.time();
            collecting = null;
        }
    }

    /** Returns the time of the oldest hint whose labels are not settled, or {@link Hints#NEVER}. */
    long since() {
        return Math.min(closing == null ? Hints.NEVER : closing.since,
                collecting == null ? Hints.NEVER : collecting.since);
    }

    @Override
    public void close() {
        for (Generation generation : new Generation[]{closing, collecting}) {
            if (generation != null) {
                generation.labels.close();
            }
        }
    }
}
