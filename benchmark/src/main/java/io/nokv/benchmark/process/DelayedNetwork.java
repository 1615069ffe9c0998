package io.nokv.benchmark.process;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Proxies to loopback ports that delay all bytes by half a round trip in each direction. They need no root. Thread-safe. */
public final class DelayedNetwork implements AutoCloseable {
    private static final int BACKLOG = 1_024;
    private static final int CHUNK_BYTES = 128 << 10;
    /** The window of a connection, in chunks. */
    private static final int MAX_CHUNKS = 1_024;
    private static final Pattern CONNECT = Pattern.compile("CONNECT 127\\.0\\.0\\.1:(\\d+) ");

    /** An empty chunk ends the stream. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Chunk(byte[] bytes, long dueNanos) {}

    private interface Target {
        InetSocketAddress addressFor(Socket client) throws IOException;
    }

    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private volatile long oneWayNanos;

    /** Sets the time that each proxy adds to a round trip. */
    public void setRoundTrip(Duration delay) {
        oneWayNanos = delay.toNanos() / 2;
    }

    /** Returns a new port that leads to {@code port}. */
    public int proxy(int port) throws IOException {
        return listen(loopback(0), _ -> loopback(port));
    }

    /** Leads connections from one address of this machine to another. */
    public void proxy(InetSocketAddress from, InetSocketAddress to) throws IOException {
        listen(from, _ -> to);
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Returns the JVM options that send the gRPC connections of a node through this network. */
    public List<String> javaOptions() throws IOException {
        return List.of("-Dhttps.proxyHost=127.0.0.1",
                "-Dhttps.proxyPort=" + listen(loopback(0), client -> loopback(acceptTunnel(client))),
                "-Dhttp.nonProxyHosts=");
    }

    private static int acceptTunnel(Socket client) throws IOException {
        StringBuilder request = new StringBuilder();
        while (request.indexOf("\r\n\r\n") < 0) {
            int next = client.getInputStream().read();
            if (next < 0) {
                throw new IOException("the request for a tunnel is incomplete");
            }
            request.append((char) next);
        }
        Matcher target = CONNECT.matcher(request);
        if (!target.lookingAt()) {
            throw new IOException("a tunnel must lead to 127.0.0.1");
        }
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return Integer.parseInt(target.group(1));
    }

    private int listen(InetSocketAddress address, Target target) throws IOException {
        ServerSocket listener = new ServerSocket(address.getPort(), BACKLOG, address.getAddress());
        listeners.add(listener);
        threads.execute(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    threads.execute(() -> connect(client, target));
                }
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    System.err.println("a proxy accepts no more connections: " + e);
                }
            }
        });
        return listener.getLocalPort();
    }

    private void connect(Socket client, Target target) {
        try (client; Socket server = new Socket()) {
            server.connect(target.addressFor(client));
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            threads.execute(() -> forward(server, client));
            forward(client, server);
        } catch (IOException _) {
            // The server is not listening, which its client sees as a closed connection.
        }
    }

    private void forward(Socket from, Socket to) {
        BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(MAX_CHUNKS);
        threads.execute(() -> receive(from, inFlight));
        try (from; to) {
            for (Chunk chunk = inFlight.take(); chunk.bytes.length > 0; chunk = inFlight.take()) {
                while (chunk.dueNanos - System.nanoTime() > 0) {
                    LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
                }
                to.getOutputStream().write(chunk.bytes);
            }
        } catch (IOException | InterruptedException _) {
            inFlight.clear();
        }
    }

    private void receive(Socket from, BlockingQueue<Chunk> inFlight) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            try {
                InputStream in = from.getInputStream();
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    inFlight.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + oneWayNanos));
                }
            } catch (IOException _) {
                // One side has disconnected.
            }
            inFlight.put(new Chunk(new byte[0], 0));
        } catch (InterruptedException _) {
            // The network is closed.
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
        threads.shutdownNow();
    }
}
