package io.nokv.server.cluster;

import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.watch.FeedEvents;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.store.CommittedChanges;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/** How many commits the mounts of a region have had lately. It samples the change log, so that a commit pays nothing for it. Of one flow. */
final class RegionLoad {
    /** A mount counts with its least rate in so many samples: a burst makes no region hot. */
    private static final int SAMPLES = 10;
    private static final int MOST_COMMITS = 1_000;

    private final Deque<Map<String, Long>> samples = new ArrayDeque<>();
    private Timestamp sampled;

    /** Looks at the first commits since the last sample. */
    void sample(LedRegion kv) {
        Timestamp from = sampled;
        sampled = kv.position().resolved();
        if (from == null || !sampled.isAfter(from)) {
            return;
        }
        Map<String, Long> commits = new TreeMap<>();
        Timestamp to = sampled;
        try (CommittedChanges changes = kv.changes(from, to)) {
            for (int count = 1; changes.next(); count++) {
                String mount = FeedEvents.firstMount(changes.annotation());
                if (mount != null) {
                    commits.merge(mount, 1L, Long::sum);
                }
                if (count == MOST_COMMITS) {
                    to = changes.commitTs();
                    break;
                }
            }
        }
        long millis = Math.max(1, to.millis() - from.millis());
        commits.replaceAll((_, count) -> count * 1_000 / millis);
        samples.addLast(commits);
        if (samples.size() > SAMPLES) {
            samples.removeFirst();
        }
    }

    /** By mount; empty until there are enough samples. */
    Map<String, Long> commitsPerSecond() {
        Map<String, Long> least = new TreeMap<>(samples.size() < SAMPLES ? Map.of() : samples.getFirst());
        samples.forEach(sample -> least.replaceAll((mount, rate) -> Math.min(rate, sample.getOrDefault(mount, 0L))));
        return least;
    }
}
