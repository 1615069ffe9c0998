package io.nokv.load.follow;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.load.input.InputException;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The work of an active follower: it decides when to compare, when to retry the entries that are set aside, and how far the directory has caught up. Times
 * are those of {@link Hints#now}.
 */
final class Rounds {
    private static final long IDLE_MILLIS = 25;
    /** Rounds that only apply hints are this far apart, so that a file that is being written does not cause a transaction for each write. */
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_RUNNING_SUBTREES = 8;
    private static final String ROUND = "round";
    private static final String EVENTS = "events";

    private final Mirror mirror;
    private final SourceLease lease;
    private final TargetDirectory target;
    private final ScanRecord record;
    private final Hints hints;
    private final Problems problems;
    private final Waits waits;
    private final boolean hasEvents;
    private final long compareNanos;
    private final Consumer<String> notices;
    /** The health that the previous follower left, whose counters this one continues. */
    private final SourceHealth inherited;
    private final long rejectedBefore;

    private Hints.@Nullable Batch unapplied;
    /** Events before this time are missing, as are all from before the lease. */
    private long lost;
    /** The start of the running retry of the entries that are set aside, or 0. */
    private long retrying;
    /** The start of the last finished retry. */
    private long retried;
    private boolean isRetryRequested;
    private boolean hasResumed;
    /** The running comparisons of subtrees, by their roots. */
    private final Map<String, Mirror.Scan> subtrees = new HashMap<>();
    private SourceScans.Progress progress;
    private boolean hadRejections;
    private long retryNanos = MIN_RETRY_NANOS;
    private long nextRetry;
    private long nextCheck;
    /** The start of the running comparison, or 0. */
    private long comparing;
    /** The start of the last finished comparison, and that of the last one that could read everything. */
    private long finished;
    private long compared;
    private long repaired;
    private long nextComparison;
    private long caughtUp;
    private int failures;
    private Set<String> announced = Set.of();

    Rounds(Mirror mirror, SourceLease lease, Mirror.Context context, Follower.Settings settings,
            Consumer<String> notices) {
        this.mirror = mirror;
        this.lease = lease;
        this.target = context.target();
        this.record = target.scan();
        this.hints = context.hints();
        this.lost = hints.now();
        this.problems = context.problems();
        this.hasEvents = !settings.events().equals(Follower.NO_EVENTS);
        this.compareNanos = TimeUnit.MILLISECONDS.toNanos(settings.compareMillis());
        this.notices = notices;
        this.waits = new Waits(lease.source().requests().served(), mirror.comparesSubtrees());
        this.progress = context.scans().progress();
        this.inherited = lease.source().health();
        this.repaired = inherited.repairedEntries();
        this.rejectedBefore = hints.rejectedEvents();
    }

    /** Runs one round, and waits briefly if nothing is left to do. Returns false once the hints have ended and are all applied. */
    boolean next() {
        boolean isLast = hints.hasEnded();
        long start = hints.now();
        boolean isBusy;
        try {
            isBusy = round();
            failures = 0;
        } catch (NamespaceException | NokvException | InputException | PosixException e) {
            if (e instanceof NamespaceException failure && failure.reason() == Reason.CANCELLED) {
                throw e;
            }
            // Another client may have changed an entry between the follower's read and its write.
            boolean isRace = e instanceof NamespaceException failure && TreeWriter.isConcurrentChange(failure);
            if (!isRace) {
                waits.roundFailed(hints.now() - start);
            }
            if (++failures > 2 || !isRace) {
                notices.accept(e.getMessage() + "; retrying");
                problems.setCondition(ROUND, "", String.valueOf(e.getMessage()), true);
                publish();
            }
            LockSupport.parkNanos(Math.min(MAX_BACKOFF_NANOS, PACE_NANOS << Math.min(failures - 1, 10)));
            return true;
        }
        waits.roundSucceeded();
        announce(publish());
        if (!isBusy) {
            hints.await(IDLE_MILLIS);
            LockSupport.parkNanos(hints.since() == Hints.NEVER ? 0 : start + PACE_NANOS - hints.now());
        }
        return !isLast || caughtUp < start || !isSettled();
    }

    /** Returns false while a follower whose input has ended must go on, because it would exit with entries missing. */
    private boolean isSettled() {
        return !problems.hasRejections() && !lacksEvents();
    }

    private boolean round() {
        problems.setCondition(EVENTS, "", hints.problem(), false);
        boolean trustsEvents = hasEvents && hints.problem().isEmpty() && mirror.receivesEvents();
        // The requests must be read before the clock.
        Source source = lease.source();
        long start = hints.now();
        if (waits.accept(source, start)) {
            nextCheck = 0;
            isRetryRequested = true;
        }
        if (!hasResumed) {
            resume();
        }
        if (hasEvents && start >= nextCheck) {
            mirror.checkSource();
            nextCheck = hints.now() + TimeUnit.MILLISECONDS.toNanos(mirror.checkIntervalMillis());
        }
        applyUnapplied();
        startRetry(start);
        mirror.poll();
        unapplied = hints.take();
        applyUnapplied();
        noteLoss();
        boolean hasRejections = problems.hasRejections();
        if (hasRejections && !hadRejections && comparing == 0) {
            // A deletion whose event is missing may make room in the quota.
            nextComparison = 0;
        }
        hadRejections = hasRejections;
        startComparisons(trustsEvents && !lacksEvents());
        boolean isBusy = mirror.work();
        record.settleGrants();
        noteLoss();
        long applied = Math.min(start, Math.min(hints.since(), mirror.pendingSince()));
        boolean hasClosed = endRetry(applied);
        hasClosed |= endComparison();
        endSubtrees();
        problems.setCondition(ROUND, "", "", true);
        // The mirror may have held back work for a problem that has just closed. It resumes that work in the next round.
        if (!lacksEvents() && !hasClosed) {
            caughtUp = Math.max(caughtUp, trustsEvents ? applied : Math.min(applied, finished));
        }
        if (!hasClosed) {
            // No retry ends while events are missing, but the comparison of a subtree has retried its own entries.
            waits.answer(lacksEvents() ? applied : Math.min(applied, retried),
                    lacksEvents() ? 0 : Math.min(caughtUp, retried), finished,
                    !problems.failsWaits());
        }
        progress = mirror.progress();
        return isBusy || hasClosed;
    }

    private void resume() {
        record.begin(mirror.top());
        noteLoss();
        for (Mirror.Scan scan : mirror.resume()) {
            waits.resumed(scan);
            if (scan.root().isEmpty()) {
                comparing = scan.start();
                // A source without events has lost none.
                lost = hasEvents ? lost : 0;
            } else {
                subtrees.put(scan.root(), scan);
            }
        }
        hasResumed = true;
    }

    private void startComparisons(boolean trustsEvents) {
        Map<String, Long> needed = waits.neededComparisons(finished, trustsEvents);
        long now = hints.now();
        if (comparing == 0 && (lacksEvents() || now >= nextComparison || needed.containsKey(""))) {
            // A request that only waits for events accepts any comparison since their loss.
            long requested = waits.neededComparisons(finished, true).getOrDefault("", 0L);
            if (finished != 0) {
                record.begin(mirror.top());
            }
            target.updateParents();
            comparing = mirror.startComparison(new Mirror.Scan("", now, waits.latest()), lacksEvents(),
                    lacksEvents() ? Math.max(lost, requested) : now);
        }
        for (String root : needed.keySet()) {
            if (!root.isEmpty() && !subtrees.containsKey(root) && subtrees.size() < MAX_RUNNING_SUBTREES) {
                Mirror.Scan scan = new Mirror.Scan(root, now, waits.latest());
                mirror.startComparison(scan, false, now);
                subtrees.put(root, scan);
            }
        }
    }

    private void endSubtrees() {
        for (Mirror.Scan scan : List.copyOf(subtrees.values())) {
            if (!mirror.isComparing(scan.root())) {
                subtrees.remove(scan.root());
                problems.endSubtree(scan);
                waits.compared(scan);
            }
        }
    }

    /** Turns the entries that are set aside into hints, after a pause or at once for a new request. */
    private void startRetry(long start) {
        if (retrying != 0 || (start < nextRetry && !isRetryRequested)) {
            return;
        }
        isRetryRequested = false;
        Map<String, Boolean> paths = problems.setAside();
        if (paths.isEmpty()) {
            retried = start;
            retryNanos = MIN_RETRY_NANOS;
            nextRetry = start + retryNanos;
        } else {
            retrying = start;
            paths.forEach((path, isTree) -> hints.add(path, isTree, start));
        }
    }

    private boolean endRetry(long applied) {
        if (retrying == 0 || applied <= retrying || lacksEvents()) {
            return false;
        }
        boolean hasClosed = problems.endRetry(retrying);
        retryNanos = Math.max(hints.now() - retrying, Math.min(2 * retryNanos, MAX_RETRY_NANOS));
        nextRetry = hints.now() + retryNanos;
        retried = retrying;
        retrying = 0;
        return hasClosed;
    }

    private boolean endComparison() {
        if (comparing == 0 || mirror.isComparing("")) {
            return false;
        }
        mirror.recordCoverage(record);
        boolean hasClosed = problems.endComparison(comparing);
        finished = comparing;
        compared = mirror.comparedEverything() ? comparing : compared;
        repaired = mirror.repairedEntries();
        comparing = 0;
        long now = hints.now();
        nextComparison = now
                + (problems.hasUnlisted()
                        ? Math.min(compareNanos, Math.max(now - finished, retryNanos))
                        : compareNanos);
        return hasClosed;
    }

    private void noteLoss() {
        lost = hints.takeLoss() ? hints.now() : lost;
    }

    private boolean lacksEvents() {
        return finished < lost;
    }

    private void applyUnapplied() {
        if (unapplied != null && !unapplied.paths().isEmpty()) {
            mirror.apply(unapplied);
        }
        unapplied = null;
    }

    private List<SourceHealth.Problem> publish() {
        SourceHealth health = new SourceHealth(Math.max(inherited.lastEventAtMillis(), hints.lastEventAtMillis()),
                Math.max(0, inherited.rejectedEvents()) + hints.rejectedEvents() - rejectedBefore, repaired,
                mirror.accessTimes(), problems.report(), waits.answers());
        lease.publish(new SourceLease.Progress(caughtUp, compared, waits.served(), health, mirror.memo(), progress,
                waits.answeredSubtrees()));
        return health.problems();
    }

    /** Prints each problem once while it is open. */
    private void announce(List<SourceHealth.Problem> open) {
        Set<String> messages = new HashSet<>();
        for (SourceHealth.Problem problem : open) {
            if (messages.add(problem.message()) && !announced.contains(problem.message())) {
                notices.accept(problem.message());
            }
        }
        announced = messages;
    }
}
