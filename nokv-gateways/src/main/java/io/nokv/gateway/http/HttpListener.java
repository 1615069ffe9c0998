package io.nokv.gateway.http;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A listening socket with a thread for each connection. Thread-safe. */
public final class HttpListener implements AutoCloseable {
    /** The receiver of requests. If it throws, or leaves its response incomplete, the connection is closed. */
    public interface Handler {
        void handle(Exchange exchange) throws IOException;
    }

    private static final Logger LOG = System.getLogger(HttpListener.class.getName());
    /** A platform thread wakes up directly from the kernel. Further connections get virtual threads, which need less memory. */
    private static final int MAX_PLATFORM_THREADS = 128;
    private static final int BACKLOG = 1_024;
    private static final int RESPONSE_BUFFER_BYTES = 16 << 10;
    /** The time for which a closing connection discards input, so that the client receives its response before a reset. */
    private static final Duration LINGER = Duration.ofSeconds(2);
    private static final int CHECK_MILLIS = 500;

    private final ServerSocket listener = new ServerSocket();
    private final @Nullable SSLContext tls;
    private final Duration idleTimeout;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final ExecutorService platformThreads = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("s3-connection-", 0).factory());
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * Binds the address.
     *
     * @param idleTimeout the time within which a client must send the headers of its next request
     */
    public HttpListener(InetSocketAddress address, @Nullable SSLContext tls, Duration idleTimeout) throws IOException {
        this.tls = tls;
        this.idleTimeout = idleTimeout;
        try {
            listener.setSoTimeout(CHECK_MILLIS);
            listener.bind(address, BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    public int port() {
        return listener.getLocalPort();
    }

    public void start(Handler handler) {
        Thread.ofPlatform().daemon(false).name("s3-accept").start(() -> {
            long checkedNanos = System.nanoTime();
            while (!listener.isClosed()) {
                accept(handler);
                long now = System.nanoTime();
                if (now - checkedNanos >= CHECK_MILLIS * 1_000_000L) {
                    checkedNanos = now;
                    connections.stream().filter(open -> open.hasDeadline && now - open.deadlineNanos > 0)
                            .forEach(Connection::close);
                }
            }
        });
    }

    private void accept(Handler handler) {
        Connection connection;
        try {
            connection = new Connection(listener.accept());
        } catch (SocketTimeoutException _) {
            return;
        } catch (IOException e) {
            if (!listener.isClosed()) {
                LOG.log(Level.WARNING, "cannot accept a connection; will retry: " + e);
                LockSupport.parkNanos(CHECK_MILLIS * 1_000_000L);
            }
            return;
        }
        connections.add(connection);
        try {
            (connections.size() <= MAX_PLATFORM_THREADS ? platformThreads : virtualThreads)
                    .execute(() -> connection.serve(handler));
        } catch (RejectedExecutionException _) {
            connection.close();
        }
    }

    /** Closes all connections, and interrupts their requests. */
    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot close the listening socket", e);
        }
        platformThreads.shutdownNow();
        virtualThreads.shutdownNow();
        connections.forEach(Connection::close);
    }

    /** One client. The accepting thread enforces its deadline, because a socket's timeout would cost two more system calls for each read. */
    private final class Connection {
        private final Socket socket;
        private volatile long deadlineNanos;
        private volatile boolean hasDeadline;

        Connection(Socket socket) {
            this.socket = socket;
        }

        private void closeAfter(Duration time) {
            deadlineNanos = System.nanoTime() + time.toNanos();
            hasDeadline = true;
        }

        void serve(Handler handler) {
            try {
                socket.setTcpNoDelay(true);
                Socket stream = tls == null ? socket : tls.getSocketFactory().createSocket(socket, null, true);
                RequestInput in = new RequestInput(stream.getInputStream());
                OutputStream out = new BufferedOutputStream(stream.getOutputStream(), RESPONSE_BUFFER_BYTES);
                boolean isReusable;
                do {
                    isReusable = serveRequest(handler, in, out);
                } while (isReusable);
                closeAfter(LINGER);
                out.flush();
                stream.shutdownOutput();
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "a connection has failed", e);
            } finally {
                close();
            }
        }

        /** Returns whether the connection can carry another request. */
        private boolean serveRequest(Handler handler, RequestInput in, OutputStream out) throws IOException {
            closeAfter(idleTimeout);
            Exchange exchange;
            try {
                if (in.isAtEnd()) {
                    return false;
                }
                exchange = Exchange.read(in, out, socket.getRemoteSocketAddress());
            } catch (ProtocolException e) {
                Exchange.reject(out, e);
                return false;
            }
            hasDeadline = false;
            try {
                handler.handle(exchange);
            } catch (RuntimeException e) {
                LOG.log(Level.DEBUG, "a request has failed", e);
                return false;
            }
            return exchange.finish();
        }

        void close() {
            connections.remove(this);
            try {
                socket.close();
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "cannot close a connection", e);
            }
        }
    }
}
