package io.nokv.control.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Promise;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.rpc.Rpc;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The messages that calls cause while they wait for a leader. */
class SlowLeaderTest {
    private static final long POLL_NANOS = 200_000_000L;
    /** A successful response with no routes. */
    private static final byte[] NO_NEWS = {0, 0};
    private static final Route ROUTE = new Route(
            new RegionDescriptor(1, new KeyRange(Bytes.EMPTY, null), RegionEpoch.FIRST,
                    List.of(new Peer(12, 2), new Peer(13, 3), new Peer(14, 4))),
            2, 1);

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private long nanos;
    private final Clock clock = new Clock() {
        @Override
        public long monotonicNanos() {
            return nanos;
        }

        @Override
        public long wallNanos() {
            return nanos;
        }
    };
    private final List<Long> called = new ArrayList<>();
    private boolean leaderResponds = true;
    private final RouteCache routes = new RouteCache(new Rpc(this::call, scheduler), clock, () -> 1,
            () -> List.of(1L, 2L, 3L, 4L));

    private Promise<byte[]> call(long node, byte[] request) {
        called.add(node);
        return node != ROUTE.leader() || leaderResponds ? scheduler.completed(NO_NEWS) : scheduler.promise();
    }

    @AfterEach
    void stop() {
        scheduler.close();
    }

    private void pollWithManyCalls(int rounds) {
        routes.learn(ROUTE);
        for (int round = 0; round < rounds; round++) {
            nanos += POLL_NANOS;
            for (int call = 0; call < 100; call++) {
                assertFalse(routes.hasMoved(ROUTE));
            }
        }
    }

    @Test
    void aLeaderThatRespondsGetsOneProbePerRoundAndOtherNodesGetNone() {
        pollWithManyCalls(4);
        assertEquals(List.of(2L, 2L, 2L, 2L), called);
    }

    @Test
    void otherNodesAreQueriedOnceTheLeaderIsSilent() {
        leaderResponds = false;
        pollWithManyCalls(4);
        assertEquals(List.of(2L, 2L, 3L, 4L), called);
    }
}
