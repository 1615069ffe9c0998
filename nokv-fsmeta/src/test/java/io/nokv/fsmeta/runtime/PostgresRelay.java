package io.nokv.fsmeta.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.kv.postgres.PostgresAddress;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A loopback relay between the store and a test's PostgreSQL server that injects errors into requests. Thread-safe. */
public final class PostgresRelay implements AutoCloseable {
    private static final byte[] READY = message('Z', new byte[]{'I'});

    /** A point of the conversation, identified by a part of its statement. A request with several statements is at the first point that matches. */
    public enum Point {
        COMMIT("WITH led AS"), LOCK("excluded.version WHERE false"), LOOKUP("SET token = greatest|SET batch = batch"),
        TAKE("SET leader = \\$"), RELEASE("SET leader = ''"), RENEWAL("SET until ="), WATERMARK("UPDATE nokv.store"),
        GARBAGE("DELETE FROM"), READ("nokv.rows"), CHANGES("FROM nokv.changes"), AWAIT("FOR SHARE"), STARTUP("\0"),
        OTHER("");

        private final Pattern text;

        Point(String text) {
            this.text = Pattern.compile(text);
        }

        static Point of(String sql) {
            return Stream.of(values()).filter(point -> point.text.matcher(sql).find()).findFirst().orElseThrow();
        }
    }

    /** What happens to the request that fails. */
    public enum Timing {
        /** It never reaches the server. */
        BEFORE,
        /** The server executes and commits it. */
        AFTER,
        /** It reaches the server when the test calls {@link #deliverDelayed}. The connection is cut. */
        DELAYED,
        /** It never reaches the server, and the connection stays open without a response. */
        SILENT
    }

    /**
     * A failure of one request.
     *
     * @param state the SQLSTATE, or null to cut the connection without a message
     * @param isFatal whether the connection is closed after the error
     */
    public record Fault(Timing timing, String state, boolean isFatal, String message) {
        public static Fault error(Timing timing, String state) {
            return new Fault(timing, state, false, "injected error");
        }

        public static Fault fatal(Timing timing, String state) {
            return new Fault(timing, state, true, "injected error");
        }

        public static Fault cut(Timing timing) {
            return new Fault(timing, null, true, "");
        }

        static Fault random(Random random, List<String> states) {
            Timing timing = random.nextBoolean() ? Timing.BEFORE : Timing.AFTER;
            String state = states.get(random.nextInt(states.size()));
            return switch (random.nextInt(8)) {
                case 0 -> cut(timing);
                case 1 -> fatal(timing, state);
                default -> error(timing, state);
            };
        }
    }

    /** The messages up to a Sync. */
    public record Request(Point point, int bytes) {}

    private record Delayed(Socket server, ByteArrayOutputStream request) {}

    private final ServerSocket listener;
    private final int serverPort;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Queue<Delayed> delayed = new ConcurrentLinkedQueue<>();
    private final AtomicInteger largestResponse = new AtomicInteger();
    private volatile Function<Request, Fault> faults = _ -> null;
    private volatile UnaryOperator<String> rewriter = UnaryOperator.identity();

    public PostgresRelay(int serverPort) {
        this.serverPort = serverPort;
        try {
            listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name("relay").start(this::accept);
    }

    /** Returns the address of {@code database} through this relay. */
    public PostgresAddress address(PostgresAddress database) {
        return new PostgresAddress(database.user(), "127.0.0.1:" + listener.getLocalPort(), database.database(),
                Map.of("sslmode", "disable"));
    }

    /** Sets the function that chooses the fault of each request, or null for none. It may block. */
    public void inject(Function<Request, Fault> chooser) {
        faults = chooser;
    }

    /** Replaces {@code text} in every statement, to imitate another database. */
    public void rewrite(String text, String replacement) {
        rewrite(sql -> sql.replace(text, replacement));
    }

    /** Passes each Parse message through {@code function}, after the earlier ones. */
    public void rewrite(UnaryOperator<String> function) {
        UnaryOperator<String> earlier = rewriter;
        rewriter = sql -> function.apply(earlier.apply(sql));
    }

    /** Returns the size in bytes of the largest response so far. */
    public int largestResponse() {
        return largestResponse.get();
    }

    /** Fails the next request at {@code point}. Returns a flag that is set when it has. */
    public AtomicBoolean injectOnce(Point point, Fault fault) {
        AtomicBoolean injected = new AtomicBoolean();
        inject(request -> request.point == point && injected.compareAndSet(false, true) ? fault : null);
        return injected;
    }

    public void heal() {
        inject(_ -> null);
    }

    /** Cuts all open connections. */
    public void disconnect() {
        sockets.forEach(PostgresRelay::closeQuietly);
    }

    /** Lets the server execute the delayed requests, and returns their number. */
    public int deliverDelayed() throws IOException {
        int count = 0;
        for (Delayed next = delayed.poll(); next != null; next = delayed.poll(), count++) {
            try (Socket server = next.server) {
                exchange(server, new DataInputStream(server.getInputStream()), next.request.toByteArray());
            }
        }
        return count;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofPlatform().daemon().name("relay-connection").start(() -> serve(client));
            }
        } catch (IOException closed) {
            close();
        }
    }

    private void serve(Socket client) {
        Socket server = null;
        sockets.add(client);
        try (client) {
            server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            if (converse(client, server)) {
                server = null;
            }
        } catch (IOException ended) {
            // One side has closed the connection, and the other is closed too.
        } finally {
            sockets.remove(client);
            closeQuietly(server);
        }
    }

    /** Returns whether the connection to the server is kept for a delayed request. */
    private boolean converse(Socket client, Socket server) throws IOException {
        DataInputStream fromClient = new DataInputStream(new BufferedInputStream(client.getInputStream()));
        DataInputStream fromServer = new DataInputStream(new BufferedInputStream(server.getInputStream()));
        Map<String, Point> statements = new HashMap<>();
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        int length = fromClient.readInt();
        request.writeBytes(ByteBuffer.allocate(length).putInt(length).put(fromClient.readNBytes(length - 4)).array());
        for (Point point = Point.STARTUP;; point = readRequest(fromClient, statements, request)) {
            Fault fault = faults.apply(new Request(point, request.size()));
            ByteArrayOutputStream response = new ByteArrayOutputStream();
            if (fault == null || fault.timing == Timing.AFTER) {
                response.writeBytes(exchange(server, fromServer, request.toByteArray()));
            } else if (fault.timing == Timing.DELAYED) {
                return delayed.add(new Delayed(server, request));
            } else if (fault.timing == Timing.SILENT) {
                fromClient.readAllBytes();
            }
            if (fault != null && fault.state != null) {
                String severity = fault.isFatal ? "FATAL" : "ERROR";
                response.writeBytes(message('E', ("S" + severity + "\0V" + severity + "\0C" + fault.state + "\0M"
                        + fault.message + "\0\0").getBytes(UTF_8)));
            }
            if (fault != null && fault.isFatal) {
                client.getOutputStream().write(response.toByteArray());
                return false;
            }
            response.writeBytes(READY);
            largestResponse.accumulateAndGet(response.size(), Math::max);
            client.getOutputStream().write(response.toByteArray());
        }
    }

    private Point readRequest(DataInputStream in, Map<String, Point> statements, ByteArrayOutputStream request)
            throws IOException {
        request.reset();
        Point point = Point.OTHER;
        while (true) {
            int type = in.readByte();
            byte[] body = in.readNBytes(in.readInt() - 4);
            request.writeBytes(message(type,
                    type == 'P' ? rewriter.apply(new String(body, ISO_8859_1)).getBytes(ISO_8859_1) : body));
            // Parse starts with the statement's name and text, Bind with the names of the portal and the statement.
            String[] strings = new String(body, 0, Math.min(body.length, 4096), UTF_8).split("\0", 3);
            switch (type) {
                case 'P' -> statements.put(strings[0], Point.of(strings[1]));
                case 'B' -> point = Collections.min(List.of(point, statements.getOrDefault(strings[1], Point.OTHER)));
                case 'S', 'Q' -> {
                    return point;
                }
                default -> {
                }
            }
        }
    }

    /** Returns the response without its final ReadyForQuery. */
    private static byte[] exchange(Socket server, DataInputStream in, byte[] request) throws IOException {
        server.getOutputStream().write(request);
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        while (true) {
            int type = in.readByte();
            byte[] body = in.readNBytes(in.readInt() - 4);
            if (type == 'Z') {
                return response.toByteArray();
            }
            response.writeBytes(message(type, body));
        }
    }

    private static byte[] message(int type, byte[] body) {
        return ByteBuffer.allocate(body.length + 5).put((byte) type).putInt(body.length + 4).put(body).array();
    }

    private static void closeQuietly(Closeable socket) {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            System.err.println("cannot close a socket of the relay: " + e);
        }
    }

    @Override
    public void close() {
        closeQuietly(listener);
        sockets.forEach(PostgresRelay::closeQuietly);
        delayed.forEach(one -> closeQuietly(one.server));
    }
}
