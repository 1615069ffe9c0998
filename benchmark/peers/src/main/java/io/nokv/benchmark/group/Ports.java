package io.nokv.benchmark.group;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Loopback ports that were free a moment ago. They lie below the ephemeral ports, so no outgoing connection takes one before its server starts. */
public final class Ports {
    private static final int FIRST = 20_000;
    private static final int COUNT = 12_000;

    private static int next = ThreadLocalRandom.current().nextInt(COUNT);

    private Ports() {}

    public static synchronized int[] free(int count) throws IOException {
        int[] ports = new int[count];
        int found = 0;
        for (int tried = 0; found < count; tried++) {
            if (tried == COUNT) {
                throw new IOException(
                        "there are no " + count + " free ports from " + FIRST + " to " + (FIRST + COUNT - 1));
            }
            next = (next + 1) % COUNT;
            try (ServerSocket socket = new ServerSocket(FIRST + next, 1, InetAddress.getLoopbackAddress())) {
                ports[found++] = socket.getLocalPort();
            } catch (BindException _) {
                // Another program uses this port.
            }
        }
        return ports;
    }
}
