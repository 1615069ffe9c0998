package io.nokv.base.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The schedule of renewals, on a clock that only the loop and the test advance. */
class RenewalLoopTest {
    private static final Duration POLL = Duration.ofNanos(3);

    private final List<Long> attempts = new ArrayList<>();
    private long now;
    private BooleanSupplier outcome = () -> true;
    private final RenewalLoop loop = new RenewalLoop("lease", new RenewalLoop.Clock() {
        @Override
        public long monotonicNanos() {
            return now;
        }

        @Override
        public void pause(long nanos) {
            now += nanos;
        }
    }, () -> Duration.ofNanos(10), () -> attempts.add(now) && outcome.getAsBoolean());

    @Test
    void aFailedRenewalIsRepeatedAfterAnInterval() {
        outcome = () -> {
            now += 4;
            throw new IllegalStateException("planted");
        };
        assertTrue(loop.runWhile(() -> now < 30, POLL));
        assertEquals(List.of(10L, 24L), attempts);
        assertEquals(31, now);
    }

    @Test
    void aLostLeaseIsNotRenewedAgain() {
        outcome = () -> now < 20;
        assertFalse(loop.runWhile(() -> now < 100, POLL));
        assertEquals(List.of(10L, 20L), attempts);
    }

    @Test
    void aRequestDuringARenewalCausesAnother() {
        outcome = () -> {
            if (attempts.size() == 1) {
                loop.renewNow();
            } else if (attempts.size() == 3) {
                loop.close();
            }
            return true;
        };
        assertTrue(loop.runWhile(() -> now < 100, POLL));
        assertEquals(List.of(10L, 10L, 20L), attempts);
    }

    @Test
    void closingEndsTheWaitAndReleasesTheLease() throws InterruptedException {
        List<String> calls = new ArrayList<>();
        RenewalLoop daily = new RenewalLoop("lease", RenewalLoop.Clock.SYSTEM, () -> Duration.ofDays(1),
                () -> calls.add("renew"));
        daily.start(() -> calls.add("release"));
        daily.closeAndWait();
        assertEquals(List.of("release"), calls);
    }
}
