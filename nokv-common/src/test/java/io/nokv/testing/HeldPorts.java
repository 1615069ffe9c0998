package io.nokv.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Loopback ports that a test must know before their servers start. Each is bound to a socket that does not listen. On Linux, a server that names
 * the port can still bind it, but the system assigns it to no other socket, even while that server is down.
 */
public final class HeldPorts implements AutoCloseable {
    private static final boolean SHARED = System.getProperty("os.name").equals("Linux");
    private static final List<HeldPorts> UNTIL_EXIT = new ArrayList<>();

    private final List<SocketChannel> holders = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    public HeldPorts(int count) {
        try {
            for (int i = 0; i < count; i++) {
                SocketChannel holder = SocketChannel.open().setOption(StandardSocketOptions.SO_REUSEADDR, true);
                holders.add(holder);
                holder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                ports.add(((InetSocketAddress) holder.getLocalAddress()).getPort());
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        }
        if (!SHARED) {
            close();
        }
    }

    /** Returns a port that is held until this JVM ends. */
    public static synchronized int reserve() {
        UNTIL_EXIT.add(new HeldPorts(1));
        return UNTIL_EXIT.getLast().get(0);
    }

    public int get(int index) {
        return ports.get(index);
    }

    @Override
    public void close() {
        for (SocketChannel holder : holders) {
            try {
                holder.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
