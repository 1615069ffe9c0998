package io.nokv.control.route;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.rpc.Patience;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RegionOutagesTest {
    private static final RegionDescriptor REGION = new RegionDescriptor(2, new KeyRange(new byte[]{1}, null),
            RegionEpoch.FIRST, List.of(new Peer(12, 2), new Peer(13, 3), new Peer(14, 4)));

    /** A clock that advances by a second with each reading. */
    private static final class FastClock implements Clock {
        private long seconds;

        @Override
        public long monotonicNanos() {
            return ++seconds * 1_000_000_000L;
        }

        @Override
        public long wallNanos() {
            return monotonicNanos();
        }
    }

    private final ThreadScheduler scheduler = new ThreadScheduler(1);

    private Map<Long, Long> silentSeconds = Map.of(2L, 3L, 3L, 3L, 4L, 3L);

    @AfterEach
    void stop() {
        scheduler.close();
    }

    /** Checks a region whose nodes are unreachable until a second of the call's clock. The call begins at second 1, and gives up at second 2. */
    private void checkWithNodesBackAt(long second) {
        FastClock clockOfCall = new FastClock();
        Ports ports = new Ports(new FastClock(), null, scheduler, null);
        new RegionOutages(_ -> clockOfCall.seconds < second,
                node -> silentSeconds.getOrDefault(node, 0L) * 1_000_000_000L, ports).check(REGION,
                        new Patience(ports.withClock(clockOfCall), () -> false, Patience.CLIENT_NANOS));
    }

    @Test
    void aCallFailsIfTheNodesStayUnreachable() {
        assertThrows(RegionUnavailable.class, () -> checkWithNodesBackAt(Long.MAX_VALUE));
    }

    private boolean advisesRecovery() {
        return String.valueOf(assertThrows(RegionUnavailable.class, () -> checkWithNodesBackAt(Long.MAX_VALUE))
                .getMessage()).contains("cluster recover");
    }

    @Test
    void theErrorSuggestsARecoveryOnlyIfEveryMissingNodeHasBeenSilentForMinutes() {
        assertFalse(advisesRecovery());
        silentSeconds = Map.of(2L, 3_600L, 3L, 3_600L, 4L, 299L);
        assertFalse(advisesRecovery());
        silentSeconds = Map.of(2L, 3_600L, 3L, 3_600L, 4L, 300L);
        assertTrue(advisesRecovery());
    }

    @Test
    void aCallContinuesIfTheNodesReturnWhileItWaitsForTheNameOfTheRegion() {
        assertDoesNotThrow(() -> checkWithNodesBackAt(3));
    }
}
