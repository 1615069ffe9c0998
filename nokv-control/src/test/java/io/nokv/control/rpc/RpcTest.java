package io.nokv.control.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Promise;
import io.nokv.base.system.ThreadScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The encoding of failures between nodes. */
class RpcTest {
    private static final Call<Long, Long> CALL = new Call<>(1, "test", Codec.LONG, Codec.LONG);

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private byte[] response = {};

    @AfterEach
    void stop() {
        scheduler.close();
    }

    /** Returns the failure that the caller receives when a handler throws {@code thrown}. */
    private NokvException received(NokvException thrown) {
        Rpc callee = new Rpc((_, _) -> scheduler.promise(), scheduler);
        callee.serve(CALL, _ -> {
            throw thrown;
        });
        Rpc caller = new Rpc((_, request) -> {
            response = callee.handle(request);
            return scheduler.completed(response);
        }, scheduler);
        return assertThrows(NokvException.class, () -> caller.send(2, CALL, 0L).await());
    }

    @Test
    void aLostRegionIsRecognizedByItsFlagAndNotByItsMessage() {
        RegionUnavailable lost = new RegionUnavailable("any text");
        assertInstanceOf(RegionUnavailable.class, received(lost));
        assertInstanceOf(RegionUnavailable.class, received(new NokvException(FailureCode.OVERLOADED, "outer", lost)));
        assertEquals(FailureCode.UNKNOWN_OUTCOME,
                received(new NokvException(FailureCode.UNKNOWN_OUTCOME, "outer", lost)).code());
        assertFalse(RegionUnavailable.isCauseOf(
                received(new NokvException(FailureCode.OVERLOADED, RegionUnavailable.describe("7", List.of(2L))))));
    }

    @Test
    void theFlagFollowsTheFieldsThatAnEarlierReleaseReads() {
        assertEquals("any text", received(new RegionUnavailable("any text")).getMessage());
        ByteReader in = new ByteReader(response);
        assertEquals(List.of(1, "OVERLOADED", "any text"), List.of(in.u8(), Codec.TEXT.read(in), Codec.TEXT.read(in)));
    }

    @Test
    void aDetourReturnsTheAnswerOrTheFailureOfTheTarget() {
        Rpc target = new Rpc((_, _) -> scheduler.promise(), scheduler);
        target.serve(CALL, value -> 100 / value);
        Rpc coordinator = new Rpc((node, request) -> {
            Promise<byte[]> answer = scheduler.promise();
            if (node == 2) {
                answer.complete(target.handle(request));
            } else {
                answer.fail(new NokvException(FailureCode.OVERLOADED, "not delivered"));
            }
            return answer;
        }, scheduler);
        List<Long> hops = new ArrayList<>();
        Rpc caller = new Rpc((node, request) -> {
            hops.add(node);
            return scheduler.completed(coordinator.handle(request));
        }, scheduler);
        caller.routeBy(_ -> 1);

        assertEquals(25, caller.send(2, CALL, 4L).await());
        assertEquals(FailureCode.OVERLOADED,
                assertThrows(NokvException.class, () -> caller.send(3, CALL, 4L).await()).code());
        assertEquals(List.of(1L, 1L), hops);
    }
}
