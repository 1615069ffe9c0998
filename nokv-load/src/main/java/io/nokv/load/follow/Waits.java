package io.nokv.load.follow;

import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The requests to catch up that a follower is working on. A request that relies on events is answered without waiting for the comparison that an earlier
 * one has asked for. Times are those of {@link Hints#now}.
 */
final class Waits {
    /** The number of rounds that must fail after a request before the request fails, so that one lost response fails none. */
    private static final int MAX_FAILED_ROUNDS = 3;
    /** A round that fails after this long has already retried its request. */
    private static final long RETRIED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The requests that were all made before {@code seen}. */
    private record Wait(Source.Requests requests, long seen) {}

    private @Nullable Wait forEvents;
    private @Nullable Wait forComparison;
    private Source.Requests applied;
    private long compared;
    private long served;
    private long failed;
    private long latest;
    private long failing;
    private int failedRounds;

    Waits(long served) {
        this.applied = new Source.Requests(served, 0, served);
        this.compared = served;
        this.served = served;
        this.latest = served;
    }

    /**
     * Takes up the new requests, and returns whether there are any.
     *
     * @param trustsEvents whether events arrive; otherwise every request needs a comparison
     */
    boolean accept(Source.Requests requests, boolean trustsEvents, long now) {
        latest = requests.last();
        boolean isNew = false;
        if (!trustsEvents) {
            forEvents = null;
        } else if (forEvents == null && requests.last() > applied.last()) {
            forEvents = new Wait(requests, now);
            isNew = true;
        }
        if (forComparison == null
                && (requests.lastComplete() > compared || (!trustsEvents && requests.last() > applied.last()))) {
            forComparison = new Wait(requests, now);
            isNew = true;
        }
        return isNew;
    }

    /** Returns whether a request needs a comparison later than the one that started at {@code finished}. */
    boolean needsComparison(long finished) {
        return forComparison != null && finished < forComparison.seen;
    }

    /**
     * Answers the requests that the follower has worked through.
     *
     * @param isExact whether nothing is set aside, so that the answered requests are also served
     */
    void answer(long caughtUp, long finished, boolean isExact) {
        if (forEvents != null && caughtUp >= forEvents.seen) {
            markApplied(forEvents.requests);
            forEvents = null;
        }
        if (forComparison != null && Math.min(caughtUp, finished) >= forComparison.seen) {
            markApplied(forComparison.requests);
            compared = forComparison.requests.last();
            forComparison = null;
        }
        if (isExact) {
            served = applied.lastComplete() <= compared ? applied.last() : Math.max(served, compared);
        }
    }

    private void markApplied(Source.Requests requests) {
        applied = requests.last() > applied.last() ? requests : applied;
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
        return new SourceHealth.Answers(applied.last(), compared, failed);
    }
}
