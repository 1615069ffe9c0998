package io.nokv.load.follow;

import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.load.tree.BytePaths;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The requests to catch up that a follower is working on. Each is answered as soon as its own work is done, even if earlier
 * ones are still open. Times are those of {@link Hints#now}.
 */
final class Waits {
    /** The number of rounds that must fail after a request before the request fails, so that one lost response fails none. */
    private static final int MAX_FAILED_ROUNDS = 3;
    /** A round that fails after this long has already retried its request. */
    private static final long RETRIED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Further requests for the whole source join the last wait of their kind. */
    private static final int MAX_WHOLE_WAITS = 64;

    /** Some of the requests from {@code first} to {@code last}, which were all made before {@code seen}. */
    private static final class Wait {
        private final long first;
        private final String root;
        private final boolean isComplete;
        private long last;
        private long seen;
        /** Whether a comparison of the subtree has started since, and has ended. */
        private boolean isCompared;

        Wait(long first, String root, boolean isComplete) {
            this.first = first;
            this.root = root;
            this.isComplete = isComplete;
        }
    }

    private final boolean hasSubtrees;
    private final List<Wait> open = new ArrayList<>();
    /** The answered requests that the stored queue still has. */
    private final Set<Long> answered = new TreeSet<>();
    private Set<Long> queued = Set.of();
    private long served;
    private long failed;
    private long latest;
    private long failing;
    private int failedRounds;

    /** @param hasSubtrees false if every request counts as one for the whole source */
    Waits(long served, boolean hasSubtrees) {
        this.hasSubtrees = hasSubtrees;
        this.served = served;
        this.latest = served;
    }

    /** Takes up the new requests, and returns whether there are any. */
    boolean accept(Source source, long now) {
        if (source.requests().last() <= latest) {
            return false;
        }
        SourceScans scans = hasSubtrees && source.scans() != null ? source.scans() : SourceScans.of(source.requests());
        add(latest + 1, scans.lastWhole(), "", false, now);
        add(latest + 1, scans.lastWholeComplete(), "", true, now);
        scans.subtrees().forEach(each -> add(each.request(), each.request(), each.path(), each.isComplete(), now));
        queued = scans.subtrees().stream().map(SourceScans.Subtree::request).collect(Collectors.toSet());
        answered.retainAll(queued);
        latest = source.requests().last();
        return true;
    }

    private void add(long first, long last, String root, boolean isComplete, long now) {
        if (last <= latest) {
            return;
        }
        List<Wait> alike = open.stream().filter(each -> each.root.isEmpty() && each.isComplete == isComplete).toList();
        boolean joins = root.isEmpty() && alike.size() >= MAX_WHOLE_WAITS;
        Wait wait = joins ? alike.getLast() : new Wait(first, root, isComplete);
        wait.last = last;
        wait.seen = now;
        if (!joins) {
            open.add(wait);
        }
    }

    long latest() {
        return latest;
    }

    /** Records that a comparison of the previous follower goes on, which had started after some of the requests. */
    void resumed(Mirror.Scan scan) {
        open.stream().filter(each -> each.last <= scan.request())
                .forEach(each -> each.seen = Math.min(each.seen, scan.start()));
    }

    /**
     * Returns the roots that need a comparison, each with the earliest time at which it may have started.
     *
     * @param finished the start of the last finished comparison of the whole source
     * @param trustsEvents whether all events have arrived; otherwise every request needs a comparison
     */
    Map<String, Long> neededComparisons(long finished, boolean trustsEvents) {
        Map<String, Long> roots = new LinkedHashMap<>();
        open.stream().filter(each -> (each.isComplete || !trustsEvents) && !each.isCompared && finished < each.seen)
                .forEach(each -> roots.merge(each.root, each.seen, Math::max));
        return roots;
    }

    /** Records the end of the comparison of a subtree. */
    void compared(Mirror.Scan scan) {
        open.forEach(
                each -> each.isCompared |= each.seen <= scan.start() && BytePaths.isWithin(each.root, scan.root()));
    }

    /**
     * Answers the requests that the follower has worked through.
     *
     * @param applied the hints before this time are applied
     * @param caughtUp the same, but no events before it are known to be missing
     * @param isExact whether nothing is set aside, so that the answered requests are also served
     */
    void answer(long applied, long caughtUp, long finished, boolean isExact) {
        open.removeIf(each -> {
            boolean isDone = each.seen <= (each.isCompared
                    ? applied
                    : each.isComplete ? Math.min(caughtUp, finished) : caughtUp);
            if (isDone && queued.contains(each.last)) {
                answered.add(each.last);
            }
            return isDone;
        });
        if (isExact) {
            served = Math.min(answeredUpTo(false), answeredUpTo(true));
        }
    }

    /** Returns the request up to which all of one kind are answered. */
    private long answeredUpTo(boolean isComplete) {
        return open.stream().filter(each -> each.isComplete == isComplete).mapToLong(each -> each.first - 1).min()
                .orElse(latest);
    }

    List<Long> answeredSubtrees() {
        return List.copyOf(answered);
    }

    void roundSucceeded() {
        failedRounds = 0;
    }

    /** Records a failed round. The requests stay open after they have failed, because a client may ignore that and keep waiting. */
    void roundFailed(long durationNanos) {
        failing = failedRounds == 0 ? latest : failing;
        if (++failedRounds == MAX_FAILED_ROUNDS || durationNanos >= RETRIED_NANOS) {
            failed = failing;
            failedRounds = 0;
        }
    }

    long served() {
        return served;
    }

    SourceHealth.Answers answers() {
        return new SourceHealth.Answers(answeredUpTo(false), answeredUpTo(true), failed);
    }
}
