package io.nokv.cluster.recovery;

import static io.nokv.cluster.recovery.StoredCompleteVersion.STRAGGLER_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A replica that stays behind delays the stored version of its node for a limited time. */
class StoredCompleteVersionTest {
    private static final List<KeyRange> ALL = List.of(KeyRange.ALL);
    private static final List<KeyRange> PART = List.of(new KeyRange(new byte[]{'m'}, null));
    private static final CompleteVersion FIRST = new CompleteVersion(Timestamp.ofMillis(1), ALL);

    private final ManualClock clock = new ManualClock();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Engine engine = Engine.open("db", EngineOptions.defaults(),
            new Ports(clock, new SystemEntropy(), scheduler, new MemVfs()));

    @AfterEach
    void close() {
        engine.close();
        scheduler.close();
    }

    @Test
    void theWaitEndsWhileTheTimeInVersionsStandsStill() {
        StoredCompleteVersion stored = new StoredCompleteVersion(engine, clock);
        clock.passMillis(STRAGGLER_MILLIS);
        stored.advance(FIRST, ALL);
        CompleteVersion partial = new CompleteVersion(FIRST.version().next(), PART);

        clock.passMillis(STRAGGLER_MILLIS);
        stored.advance(partial, ALL);
        assertEquals(FIRST, CompleteVersion.read(engine));
        clock.passMillis(1);
        stored.advance(partial, ALL);
        assertEquals(partial, CompleteVersion.read(engine));
    }

    @Test
    void aRestartDoesNotExtendTheWait() {
        new StoredCompleteVersion(engine, clock).advance(FIRST, ALL);
        CompleteVersion partial = new CompleteVersion(Timestamp.ofMillis(2 * STRAGGLER_MILLIS), PART);
        new StoredCompleteVersion(engine, clock).advance(partial, ALL);
        assertEquals(partial, CompleteVersion.read(engine));
    }
}
