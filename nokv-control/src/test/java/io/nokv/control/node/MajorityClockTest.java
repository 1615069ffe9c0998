package io.nokv.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.control.SteppedClock;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MajorityClockTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long DAY = 86_400_000L;

    private final SteppedClock own = new SteppedClock(NOW);
    private final MajorityClock clock = new MajorityClock(own);

    private void peer(long id, long millis) {
        clock.observe(id, millis * 1_000_000L, own.bootNanos());
    }

    @Test
    void aStepOfTheOwnClockIsIgnoredFromTheFirstReading() {
        peer(2, NOW + 10);
        peer(3, NOW - 10);
        assertEquals(NOW, clock.wallMillis());
        own.set(NOW + DAY);
        assertEquals(NOW + 10, clock.wallMillis());
        own.pass(30_000);
        assertEquals(NOW + 30_010, clock.wallMillis());
        own.set(NOW - DAY);
        assertEquals(NOW + 29_990, clock.wallMillis());
        assertEquals("86430 s behind the other nodes", MajorityClock.describe(clock.errorNanos()));
        own.set(NOW + 30_000);
        assertEquals(0, clock.errorNanos());
    }

    @Test
    void aMinorityOfPeersDoesNotSetTheTime() {
        peer(2, NOW + DAY);
        assertEquals(NOW, clock.wallMillis());
        peer(3, NOW);
        peer(4, NOW + DAY);
        peer(5, NOW);
        assertEquals(NOW, clock.wallMillis());
        peer(3, NOW + DAY);
        assertEquals(NOW + DAY, clock.wallMillis());
    }

    @Test
    void ofTwoClocksTheEarlierOneCounts() {
        own.set(NOW + DAY);
        peer(2, NOW);
        assertEquals(NOW, clock.wallMillis());
        clock.retain(Set.of());
        assertEquals(NOW + DAY, clock.wallMillis());
    }

    @Test
    void aSlowResponseIsNoSample() {
        long sent = own.bootNanos();
        own.pass(5_000);
        clock.observe(2, NOW * 1_000_000L, sent);
        assertEquals(NOW + 5_000, clock.wallMillis());
    }
}
