package io.nokv.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Net;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a link to a store that is so short of CPU that every handshake takes longer than the connect timeout. */
@Tag(Tier.INTEGRATION)
class SlowHandshakeTest {
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(400);
    private static final long HANDSHAKE_MILLIS = 900;

    @Test
    void theLinkComesUp() throws IOException {
        try (Stores stores = new Stores(
                options -> options.withConnecting(CONNECT_TIMEOUT, options.minBackoff(), options.maxBackoff()), 1, 2);
                ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            int target = stores.net(2).port();
            Thread.ofVirtual().start(() -> forwardLate(proxy, target));
            stores.moveAddress(2, "127.0.0.1:" + proxy.getLocalPort());
            stores.untilArrived(1, 2);
            LinkStats link = stores.link(1, 2, Net.Lane.NORMAL);
            assertEquals(LinkState.UP, link.state());
            assertTrue(link.failedConnects() >= 2, link::toString);
        }
    }

    /** Accepts each connection at once, as the kernel does, and starts to forward it after the delay. */
    private static void forwardLate(ServerSocket proxy, int target) {
        Executor late = CompletableFuture.delayedExecutor(HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS,
                task -> Thread.ofVirtual().start(task));
        try {
            while (true) {
                Socket client = proxy.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                late.execute(() -> copy(client, server));
                late.execute(() -> copy(server, client));
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // A store has closed the connection.
        }
    }
}
