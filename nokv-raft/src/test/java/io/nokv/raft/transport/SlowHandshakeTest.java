package io.nokv.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Net;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a link to a store that is so short of CPU that only its kernel responds. */
@Tag(Tier.SYSTEM)
class SlowHandshakeTest {
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(250);

    @Test
    void attemptsThatTimeOutGetMoreTime() throws IOException {
        try (Stores stores = new Stores(
                options -> options.withConnecting(CONNECT_TIMEOUT, options.minBackoff(), options.maxBackoff()), 1, 2)) {
            try (ServerSocket starved = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
                stores.moveAddress(2, "127.0.0.1:" + starved.getLocalPort());
                Await.value("an attempt with the longest limit", () -> {
                    stores.net(1).send(1, 2, Net.Lane.NORMAL, new byte[]{1});
                    return String.valueOf(stores.link(1, 2, Net.Lane.NORMAL).lastFailure());
                }, "no answer within 2000 ms"::equals);
            }
            stores.moveAddress(2, "127.0.0.1:" + stores.net(2).port());
            stores.untilArrived(1, 2);
            assertEquals(LinkState.UP, stores.link(1, 2, Net.Lane.NORMAL).state());
        }
    }
}
