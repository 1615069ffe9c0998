package io.nokv.load.directory;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.follow.Hints;
import io.nokv.load.labels.MovedLabels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MovedLabels} of a follower's events. The kernel reports only half of a rename into a directory that is too new to be watched, and a change
 * log may report none. A departure therefore waits until the events up to its discovery are applied. Departures are settled in generations, so that a
 * steady stream of new ones delays none for good. Times are those of {@link Hints#now}. Only {@link #labelsFor} is thread-safe.
 */
final class RecentMoves implements AutoCloseable {

    private static final class Generation {
        private final MovedLabels labels;
        /** It is raised at the discovery of each departure. */
        private final EventBarrier barrier;
        /** The time of the oldest hint that led to a departure. */
        private long since = Hints.NEVER;

        Generation(MovedLabels labels, LongSupplier clock) {
            this.barrier = new EventBarrier(clock);
            this.labels = labels;
        }
    }

    private final Supplier<MovedLabels> instances;

    private final LongSupplier clock;
    private @Nullable Generation collecting;
    /** The generation of the hints up to {@link #closedAt}. */
    private @Nullable Generation closing;
    private long closedAt;

    RecentMoves(Supplier<MovedLabels> instances, LongSupplier clock) {

        this.clock = clock;
        this.instances = instances;
    }

    /** Returns the instance for a departure that a hint at the time {@code cause} has just shown. */
    synchronized MovedLabels labelsFor(long cause) {
        Generation generation = closing;
        if (generation == null || cause > closedAt || !generation.labels.acceptsDepartures()) {
            generation = collecting == null
                    ? new Generation(instances.get(), clock)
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
        Map<String, Entry> deletable = new HashMap<>();
        Map<MovedLabels, Map<String, Entry>> departed = new HashMap<>();
        absent.forEach((path, stored) -> {
            // The search for labels below a large directory would delay its deletion.
            boolean mayHaveMoved = hasNewDirectories || !stored.attributes().isDirectory();
            (mayHaveMoved
                    ? departed.computeIfAbsent(labelsFor(causes.applyAsLong(path)), _ -> new HashMap<>())
                    : deletable).put(path, stored);
        });
        departed.forEach((labels, entries) -> deletable.putAll(labels.unlabelled(entries)));
        return deletable;
    }

    /**
     * Moves the labels of the oldest generation if it is due, and then removes its absent entries.
     *
     * @param polled see {@link EventBarrier#isPassed}
     * @param unlistedSince see {@link EventBarrier#isPassed}
     * @param absentSince the time of the oldest hint whose absent path is not confirmed yet
     * @param received is called with each inode that has received labels
     */
    void settle(long polled, long unlistedSince, long absentSince, BiConsumer<Long, List<Xattr>> received,
            Consumer<List<String>> remove) {
        Generation due = closing;
        if (due != null && due.barrier.isPassed(polled, unlistedSince) && closedAt < absentSince) {
            due.labels.moveLabels(received);
            due.labels.removeLog(true);
            due.labels.removeKept(remove);
            due.labels.releaseRows(true);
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
