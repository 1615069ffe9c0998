package io.nokv.kv.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.World;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The races between a pull of the durable holds and the holds in memory. */
class SafePointTest {
    private static final Timestamp OLD = new Timestamp(10);
    private static final Timestamp WANTED = new Timestamp(100);

    private final World world = new World();
    private final SafePoint safePoint = SafePoint.inMemory(world.scheduler());

    @AfterEach
    void close() {
        world.close();
    }

    /** Runs a round whose pull has already read the rows when {@code meanwhile} runs. */
    private ReadableVersions round(Runnable meanwhile) {
        safePoint.protect(new DurableHolds(() -> {
            meanwhile.run();
            return ReadableVersions.NONE;
        }, () -> Timestamp.MAX));
        return safePoint.pullAndAdvance(WANTED);
    }

    @Test
    void nothingIsGivenUpUntilTheDurableHoldsAreKnown() {
        assertEquals(ReadableVersions.ALL, safePoint.pullAndAdvance(WANTED));
        assertEquals(ReadableVersions.from(WANTED), round(() -> {}));
    }

    @Test
    void aHoldThatEndsDuringThePullCountsForThatRoundOnly() {
        SafePoint.Hold transaction = safePoint.hold(OLD, "a transaction that commits a snapshot");
        assertEquals(ReadableVersions.from(OLD), round(transaction::close));
        assertEquals(ReadableVersions.from(WANTED), round(() -> {}));
    }

    @Test
    void aHoldThatBeginsAndEndsDuringThePullCounts() {
        ReadableVersions readable = round(() -> safePoint.holdExact(OLD, "a restore that is interrupted").close());
        assertEquals(new ReadableVersions(WANTED, VersionRanges.between(OLD.value(), OLD.value())), readable);
    }

    @Test
    void aFailedPullGivesUpNothingAndKeepsNothing() {
        SafePoint.Hold transaction = safePoint.hold(OLD, "a transaction");
        assertThrows(NokvException.class, () -> round(() -> {
            transaction.close();
            throw new NokvException(FailureCode.OVERLOADED, "the rows are unavailable");
        }));
        assertEquals(ReadableVersions.ALL, safePoint.readable());
        safePoint.hold(OLD, "a later transaction").close();
        assertEquals(ReadableVersions.from(WANTED), round(() -> {}));
    }
}
