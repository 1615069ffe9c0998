package io.nokv.control.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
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
    void aCallIsGivenUpWhenItsLeaderHasRestartedAndLeadsAgain() {
        Ports ports = new Ports(clock, null, scheduler, null);
        Rpc losesCalls = new Rpc((_, _) -> scheduler.promise(), scheduler);
        RouteCache cache = new RouteCache(new Rpc((_, _) -> {
            nanos += Patience.CLIENT_NANOS / 4;
            return scheduler.completed(NO_NEWS);
        }, scheduler), clock, () -> 1, List::of);
        cache.learn(new Route(ROUTE.region(), ROUTE.leader(), ROUTE.term() + 1));
        Router.Endpoint<byte[], byte[]> commit = new Router(losesCalls, cache,
                new RegionOutages(_ -> false, _ -> 0, ports), () -> 1)
                .endpoint(new Call<>(2, "commit", Codec.BYTES, Codec.BYTES), (_, _, request) -> request);
        Patience patience = Patience.ofClient(ports, () -> false);
        assertEquals(FailureCode.UNKNOWN_OUTCOME,
                assertThrows(NokvException.class, () -> commit.onceWhileResponsive(ROUTE, Bytes.EMPTY, patience))
                        .code());
        assertEquals(Patience.CLIENT_NANOS / 4, patience.waitedNanos(), "the simulated time of one probe");
    }

    @Test
    void otherNodesAreQueriedOnceTheLeaderIsSilent() {
        leaderResponds = false;
        pollWithManyCalls(4);
        assertEquals(List.of(2L, 2L, 3L, 4L), called);
    }
}
