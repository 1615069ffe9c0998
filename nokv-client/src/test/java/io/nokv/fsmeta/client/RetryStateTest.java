package io.nokv.fsmeta.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.AdmissionRejected;
import io.nokv.base.error.NodeIsolated;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc.Kind;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which errors each policy retries, and for how long. */
class RetryStateTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);
    private static final Refusal BUSY = new Refusal(Reason.OVERLOADED, "too many requests");

    private final RetryPolicy persistent = RetryPolicy.persistent(TIMEOUT);
    private long seconds;

    private RetryState call(RetryPolicy policy, Kind kind) {
        return new RetryState(policy, kind, false, TIMEOUT.toNanos(), () -> TimeUnit.SECONDS.toNanos(seconds));
    }

    private Set<Reason> retried(RetryPolicy policy, Kind kind) {
        return Arrays.stream(Reason.values())
                .filter(reason -> call(policy, kind).retriesRejection(new Refusal(reason, "any text"), false))
                .collect(Collectors.toSet());
    }

    @Test
    void theDefaultPolicyReturnsTheErrorsOfAServerThatWorks() {
        assertEquals(Set.of(Reason.UNKNOWN_OUTCOME), retried(RetryPolicy.DEFAULT, Kind.CHANGE));
        assertEquals(Set.of(), retried(RetryPolicy.DEFAULT, Kind.ADMIN));
    }

    @Test
    void aPersistentPolicyRetriesTemporaryErrors() {
        for (Kind kind : Set.of(Kind.POINT_READ, Kind.READ, Kind.IDEMPOTENT, Kind.CHANGE)) {
            assertEquals(Set.of(Reason.OVERLOADED, Reason.CONFLICT, Reason.TIMEOUT, Reason.UNKNOWN_OUTCOME,
                    Reason.IO_ERROR, Reason.CLOSED), retried(persistent, kind));
        }
    }

    @Test
    void aChangeWithoutARequestIdIsRetriedOnlyIfItHadNoEffect() {
        assertEquals(Set.of(Reason.OVERLOADED, Reason.CONFLICT), retried(persistent, Kind.ADMIN));
        RetryState call = call(persistent, Kind.ADMIN);
        assertTrue(call.retriesLoss(true, Reason.IO_ERROR));
        call.outcomeUnknown();
        assertFalse(call.retriesLoss(true, Reason.IO_ERROR));
    }

    @Test
    void theDefaultPolicyRetriesUntilAClusterHasLeadersAgain() {
        assertTrue(call(RetryPolicy.DEFAULT, Kind.READ).retriesRejection(BUSY, true));
        RetryState waited = call(RetryPolicy.DEFAULT, Kind.READ);
        seconds += 10;
        assertTrue(waited.retriesRejection(BUSY, false));
        RetryState isolated = call(RetryPolicy.DEFAULT, Kind.CHANGE);
        assertTrue(isolated.retriesRejection(new Refusal(Reason.OVERLOADED, NodeIsolated.MESSAGE), false));
        assertTrue(isolated.retriesRejection(BUSY, false));
    }

    /**
     * Returns the minute at which a call ends whose attempts are each rejected after five minutes.
     *
     * @param unknownAt the start of the only attempt with an unknown outcome
     */
    private long lastMinute(Kind kind, long unknownAt) {
        seconds = 0;
        RetryState call = call(persistent, kind);
        do {
            if (seconds / 60 == unknownAt) {
                call.outcomeUnknown();
            }
            seconds += 301;
        } while (call.retriesRejection(BUSY, false) && call.next(0) >= 0);
        return seconds / 60;
    }

    @Test
    void aChangeIsRepeatedOnlyWhileTheServerKeepsItsResponse() {
        assertEquals(10, lastMinute(Kind.CHANGE, 0));
        assertEquals(15, lastMinute(Kind.CHANGE, 5));
        assertEquals(20, lastMinute(Kind.CHANGE, -1));
        assertEquals(20, lastMinute(Kind.READ, 0));
    }

    @Test
    void noAttemptBeginsThatTheDeadlineWouldCutShort() {
        RetryState call = call(persistent, Kind.CHANGE);
        seconds = TIMEOUT.toSeconds() - 4;
        assertTrue(call.next(call.reserveNanos()) >= 0);
        seconds += 2;
        assertEquals(-1, call.next(call.reserveNanos()));
    }

    /** Returns the minutes for which a call is repeated, up to an hour, if a busy cluster rejects each attempt after five seconds. */
    private long minutesInAQueue(RetryPolicy policy) {
        seconds = 0;
        RetryState call = call(policy, Kind.CHANGE);
        Refusal queued = new Refusal(Reason.OVERLOADED, new AdmissionRejected().getMessage());
        do {
            assertTrue(call.remainingNanos() > TimeUnit.SECONDS.toNanos(6), "the deadline would cut the attempt short");
            seconds += 5;
        } while (call.retriesRejection(queued, false) && call.next(call.reserveNanos()) >= 0 && seconds < 3_600);
        return seconds / 60;
    }

    @Test
    void onlyALoadWaitsForItsAdmissionBeyondItsDeadline() {
        assertEquals(19, minutesInAQueue(RetryPolicy.DEFAULT));
        assertEquals(19, minutesInAQueue(persistent));
        assertEquals(60, minutesInAQueue(RetryPolicy.forLoads(TIMEOUT)));

        RetryState load = call(RetryPolicy.forLoads(TIMEOUT), Kind.CHANGE);
        seconds += TIMEOUT.toSeconds();
        assertFalse(load.retriesRejection(BUSY, true) && load.next(0) >= 0, "an outage still ends a load");
    }

    @Test
    void aStoppedPolicyAllowsNoFurtherAttempt() {
        RetryState call = call(persistent, Kind.READ);
        assertTrue(call.next(0) >= 0);
        persistent.stop();
        assertEquals(-1, call.next(0));
    }
}
