package io.nokv.control.time;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.RememberedFence;
import io.nokv.control.SteppedClock;
import io.nokv.control.route.RegionOutages;
import io.nokv.control.route.RouteCache;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TimestampClientTest {
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final SteppedClock clock = new SteppedClock(1_767_225_600_000L);
    private final RememberedFence fence = new RememberedFence();
    private final Ports ports = new Ports(clock, null, scheduler, null);
    private TimestampService service;
    private boolean isTermEnding;

    @AfterEach
    void stopTimers() {
        scheduler.close();
    }

    /** Starts a term that can end between a read version and its lifetime. The next term then starts at once. */
    private void lead() {
        TimestampOracle oracle = TimestampOracle.open(fence.next(), clock, scheduler, 3_000);
        service = new TimestampService(oracle, () -> {}, () -> {
            if (isTermEnding) {
                isTermEnding = false;
                oracle.close();
                lead();
            }
            return oracle.current().millis();
        });
    }

    @Test
    void aReaderOutlivesTheTermThatIssuedItsVersion() {
        Rpc rpc = new Rpc((_, _) -> scheduler.promise(), scheduler);
        Router router = new Router(rpc, new RouteCache(rpc, clock, () -> 1, () -> List.of(1L)),
                new RegionOutages(_ -> false, _ -> 0, ports), () -> 1);
        TimestampClient client = new TimestampClient(router, ports, () -> service, null);
        Patience patience = new Patience(ports, () -> false, 1_000_000_000L);
        lead();
        Timestamp first = client.now(patience);

        clock.pass(100);
        isTermEnding = true;
        assertTrue(client.now(patience).isAfter(first));
    }
}
