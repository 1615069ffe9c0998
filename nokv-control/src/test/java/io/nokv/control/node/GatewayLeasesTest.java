package io.nokv.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.SteppedClock;
import io.nokv.control.rpc.Rpc;
import io.nokv.lsm.vfs.MemVfs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The gateways that a new store knows before any of them has announced itself to that store. */
class GatewayLeasesTest {
    private static final long UNREACHABLE = 9;

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final SteppedClock clock = new SteppedClock(0);
    private final Map<Long, Rpc> nodes = new ConcurrentHashMap<>();

    private GatewayLeases start(long id) {
        Rpc rpc = new Rpc(this::call, scheduler);
        nodes.put(id, rpc);
        return new GatewayLeases(rpc, new Ports(clock, new SystemEntropy(), scheduler, new MemVfs()), _ -> {});
    }

    private Promise<byte[]> call(long node, byte[] request) {
        Promise<byte[]> response = scheduler.promise();
        if (node == UNREACHABLE) {
            response.fail(Rpc.noAnswer(node));
        } else {
            response.complete(nodes.get(node).handle(request));
        }
        return response;
    }

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @Test
    void copiedLeasesAreListedUntilTheyExpire() {
        start(1);
        Runnable withdraw = start(100).announce(100, "gateway:1", () -> List.of(1L));
        GatewayLeases joined = start(2);
        joined.copyFrom(List.of(UNREACHABLE, 1L));
        withdraw.run();
        assertEquals(Map.of(100L, "gateway:1"), joined.live());
        clock.pass(5_001);
        assertEquals(Map.of(), joined.live());
    }

    @Test
    void aCopiedLeaseDoesNotReplaceARestartedGateway() {
        start(1);
        GatewayLeases joined = start(2);
        Runnable old = start(100).announce(100, "gateway:1", () -> List.of(1L));
        Runnable restarted = start(101).announce(101, "gateway:1", () -> List.of(2L));
        joined.copyFrom(List.of(1L));
        Map<Long, String> listed = joined.live();
        old.run();
        restarted.run();
        assertEquals(Map.of(101L, "gateway:1"), listed);
    }
}
