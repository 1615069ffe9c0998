package io.nokv.base.system;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The listening socket of a client port, which accepts connections only within the {@link DescriptorBudget}. A few surplus connections are accepted
 * for a short time, so that the port can reject them with an error of its protocol. Further ones wait in the kernel's backlog, where they hold no
 * descriptor, while the oldest surplus connection is closed to make room.
 */
public final class ClientListener extends NioServerSocketChannel {
    private static final System.Logger LOG = System.getLogger(ClientListener.class.getName());
    private static final long SURPLUS_SECONDS = 5;
    private static final long PAUSE_MILLIS = 5;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** An accepted connection, which holds a permit until it is closed. */
    private static final class Connection extends NioSocketChannel {
        private final Semaphore permits;
        private final AtomicBoolean released = new AtomicBoolean();

        Connection(Channel listener, SocketChannel socket, Semaphore permits) {
            super(listener, socket);
            this.permits = permits;
        }

        /** Closes the socket without its handlers, because gRPC's would wait for the client. */
        void evict() {
            if (isRegistered()) {
                eventLoop().execute(() -> unsafe().close(newPromise()));
            }
        }

        @Override
        protected void doClose() throws Exception {
            try {
                super.doClose();
            } finally {
                if (released.compareAndSet(false, true)) {
                    SURPLUS.remove(this);
                    permits.release();
                }
            }
        }
    }

    /** The surplus connections of all ports, oldest first. Like the budget, they belong to the process. */
    private static final Queue<Connection> SURPLUS = new ConcurrentLinkedQueue<>();

    private final DescriptorBudget budget = DescriptorBudget.ofProcess();
    private long nextLogNanos = System.nanoTime();

    public ClientListener() {}

    /** Returns whether the requests of a connection must be rejected with {@link DescriptorBudget#tooManyConnections}. */
    public static boolean isSurplus(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        return !SURPLUS.isEmpty() && local != null && remote != null
                && SURPLUS.stream()
                        .anyMatch(one -> remote.equals(one.remoteAddress()) && local.equals(one.localAddress()));
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
        boolean isSurplus = !budget.connections().tryAcquire();
        if (isSurplus && !budget.surplusConnections().tryAcquire()) {
            makeRoom();
            return 0;
        }
        Semaphore permits = isSurplus ? budget.surplusConnections() : budget.connections();
        SocketChannel socket = null;
        Connection connection = null;
        try {
            socket = javaChannel().accept();
            connection = socket == null ? null : new Connection(this, socket, permits);
        } finally {
            if (connection == null) {
                permits.release();
                if (socket != null) {
                    socket.close();
                }
            }
        }
        if (connection == null) {
            return 0;
        }
        if (isSurplus) {
            SURPLUS.add(connection);
            var _ = eventLoop().schedule(connection::evict, SURPLUS_SECONDS, TimeUnit.SECONDS);
            logRejection();
        }
        accepted.add(connection);
        return 1;
    }

    private void makeRoom() {
        Connection oldest = SURPLUS.peek();
        if (oldest != null) {
            oldest.evict();
        }
        config().setAutoRead(false);
        var _ = eventLoop().schedule(() -> config().setAutoRead(true), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void logRejection() {
        long now = System.nanoTime();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.log(System.Logger.Level.WARNING,
                    "rejecting connections to " + localAddress() + ": " + budget.tooManyConnections());
        }
    }
}
