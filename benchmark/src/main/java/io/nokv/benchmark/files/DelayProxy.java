package io.nokv.benchmark.files;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A proxy between two loopback ports that delays the first bytes of each response. It adds latency to a round trip, and does not limit the bandwidth. */
final class DelayProxy implements AutoCloseable {
    private static final int BACKLOG = 1_024;

    private final ServerSocket server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final int targetPort;
    private final Duration latency;

    DelayProxy(int targetPort, Duration latency) throws IOException {
        this.targetPort = targetPort;
        this.latency = latency;
        threads.execute(this::accept);
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                AtomicBoolean hasRequest = new AtomicBoolean();
                threads.execute(() -> forward(client, target, () -> hasRequest.set(true)));
                threads.execute(() -> forward(target, client, () -> {
                    if (hasRequest.getAndSet(false)) {
                        delay();
                    }
                }));
            }
        } catch (IOException e) {
            if (!server.isClosed()) {
                System.err.println("the proxy accepts no more connections: " + e);
            }
        }
    }

    private void delay() {
        long due = System.nanoTime() + latency.toNanos();
        for (long left = latency.toNanos(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private static void forward(Socket from, Socket to, Runnable beforeWrite) {
        try (from; to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[128 << 10];
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                beforeWrite.run();
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException _) {
            // One side has disconnected.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
