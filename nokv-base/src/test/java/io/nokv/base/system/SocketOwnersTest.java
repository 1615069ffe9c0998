package io.nokv.base.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Tier.SYSTEM)
class SocketOwnersTest {
    @ParameterizedTest
    @CsvSource({"INET, 127.0.0.1", "INET6, 127.0.0.1", "INET6, ::1"})
    void aSocketHasAnOwnerUntilItIsClosed(StandardProtocolFamily family, String host) throws IOException {
        InetAddress address = InetAddress.getByName(host);
        assumeTrue(family == StandardProtocolFamily.INET
                || NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null, "IPv6 is off");
        long own = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        try (ServerSocketChannel listener = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0))) {
            InetSocketAddress to = (InetSocketAddress) listener.getLocalAddress();
            InetSocketAddress from;
            try (SocketChannel client = SocketChannel.open(family)) {
                client.connect(to);
                from = (InetSocketAddress) client.getLocalAddress();
                assertOwner(own, from, to);
                // The listener has this port, but no such connection.
                assertOwner(LocalPeer.UNKNOWN, to, to);
            }
            // The kernel keeps the closed socket, with the uid 0.
            assertOwner(LocalPeer.UNKNOWN, from, to);
        }
    }

    private static void assertOwner(long uid, InetSocketAddress from, InetSocketAddress to) {
        assertEquals(uid, SocketOwners.query(from, to));
        assertEquals(uid, SocketOwners.search(from, to));
    }
}
