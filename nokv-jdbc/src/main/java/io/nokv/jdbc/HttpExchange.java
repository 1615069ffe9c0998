package io.nokv.jdbc;

import io.nokv.base.net.Watchdog;
import io.nokv.base.release.ProductRelease;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * One kept-alive HTTP/1.1 connection that sends POST requests one after the other. A request goes out in one write.
 * Not thread-safe.
 */
final class HttpExchange implements Closeable {
    /** A server closes no socket that has been idle for less, and the check for that takes a millisecond. */
    private static final long MIN_IDLE_NANOS = 900_000_000L;
    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final int MAX_BODY_BYTES = 512 << 20;
    private static final int ALLOCATED_BYTES = 8 << 20;

    /** Closing it ends a read of {@link #in} at once, with TLS too. */
    private final Socket socket;
    private final ResponseStream in;
    private final OutputStream out;
    private final String hostHeader;
    private boolean reusable = true;
    private long lastResponseNanos = System.nanoTime();

    /** Set by the last {@link #post}. */
    int status;
    /** The state of the session in the headers of the last response, or null. */
    String session;
    /** Whether a response has stated the server's release. */
    boolean hasRelease;
    /** Whether the server has reported that another node leads the tables of the session. */
    boolean hasRemoteTables;
    /** The notices in the headers of the last response. */
    final List<String> notices = new ArrayList<>();

    /**
     * @param tls null for plain text
     * @param carriesToken whether requests have a token, which must not leave this machine unencrypted
     */
    HttpExchange(String host, int port, int connectMillis, TlsSettings tls, boolean carriesToken) throws IOException {
        socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            InetSocketAddress address = new InetSocketAddress(host, port);
            if (address.isUnresolved()) {
                throw new UnknownHostException("unknown host " + host);
            }
            if (carriesToken && tls == null && !address.getAddress().isLoopbackAddress()) {
                throw new IOException("cannot send a token without TLS; connect with sslmode=verify-full");
            }
            socket.connect(address, connectMillis);
            socket.setSoTimeout(connectMillis);
            Socket speaking = tls == null ? socket : tls.wrap(socket, host, port);
            in = new ResponseStream(speaking.getInputStream());
            out = speaking.getOutputStream();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        hostHeader = (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    /** Whether the server keeps the connection open for another request. */
    boolean reusable() {
        return reusable && !socket.isClosed();
    }

    /** Returns whether the server has closed the idle socket. A request that was sent on it would have an unknown outcome. */
    boolean wasClosedWhileIdle() {
        if (System.nanoTime() - lastResponseNanos < MIN_IDLE_NANOS) {
            return false;
        }
        try {
            socket.setSoTimeout(1);
            // Between requests, a byte makes the socket as unusable as its end does.
            in.read();
            return true;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    /** @param headers complete lines, each ended by CR LF; @param timeoutMillis 0 for none */
    byte[] post(String path, String headers, byte[] body, long timeoutMillis) throws IOException {
        return post(path, headers, body, timeoutMillis, () -> true);
    }

    /**
     * Sends a request whose response may take any time to begin.
     *
     * @param isLost runs after each silence of the stall timeout, and returns true if no response will come
     * @throws SocketTimeoutException after a silence of {@code timeoutMillis}. A stall is another {@link IOException}, like a broken connection
     */
    byte[] post(String path, String headers, byte[] body, long timeoutMillis, BooleanSupplier isLost)
            throws IOException {
        reusable = false;
        long limitMillis = timeoutMillis > 0 ? timeoutMillis : Long.MAX_VALUE;
        int stallMillis = (int) Math.min(limitMillis, Watchdog.timeoutMillis());
        byte[] head = ("POST " + path + " HTTP/1.1\r\nHost: " + hostHeader
                + "\r\nContent-Type: application/octet-stream\r\nContent-Length: " + body.length + "\r\n" + headers
                + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        byte[] all = new byte[head.length + body.length];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(body, 0, all, head.length, body.length);
        try (Watchdog watchdog = new Watchdog(stallMillis, socket)) {
            watchdog.watch(out).write(all);
            if (awaitResponse(limitMillis, stallMillis, isLost)) {
                socket.setSoTimeout(stallMillis);
                return read();
            }
        } catch (SocketTimeoutException e) {
            throw stallMillis == limitMillis
                    ? e
                    : new IOException("the transfer made no progress for " + stallMillis + " ms", e);
        }
        throw new SocketTimeoutException("no response within " + timeoutMillis + " ms");
    }

    /** Waits for the first byte, and returns false if the limit is reached first. */
    private boolean awaitResponse(long limitMillis, int stallMillis, BooleanSupplier isLost) throws IOException {
        boolean isLastWait = false;
        for (long leftMillis = limitMillis; leftMillis > 0;) {
            // The server may have responded just before the probe, so a short wait follows it.
            int millis = (int) Math.min(leftMillis, isLastWait ? stallMillis / 10 + 1 : stallMillis);
            try {
                socket.setSoTimeout(millis);
                in.mark(1);
                in.read();
                in.reset();
                return true;
            } catch (SocketTimeoutException e) {
                if (isLastWait) {
                    throw e;
                }
                leftMillis -= millis;
                isLastWait = leftMillis > 0 && isLost.getAsBoolean();
            }
        }
        return false;
    }

    private byte[] read() throws IOException {
        String line = line();
        if (!line.startsWith("HTTP/1.") || line.length() < 12) {
            throw new IOException("the server's response is not HTTP; check that the URL names the JDBC port");
        }
        status = Integer.parseInt(line.substring(9, 12));
        notices.clear();
        session = null;
        boolean keep = line.startsWith("HTTP/1.1");
        long length = -1;
        boolean chunked = false;
        int total = 0;
        for (String header = line(); !header.isEmpty(); header = line()) {
            total += header.length();
            if (total > MAX_HEADER_BYTES) {
                throw new IOException("the HTTP headers of the server's response are too long");
            }
            int colon = header.indexOf(':');
            String name = colon < 0 ? header : header.substring(0, colon).toLowerCase(Locale.ROOT);
            String value = colon < 0 ? "" : header.substring(colon + 1).trim().toLowerCase(Locale.ROOT);
            switch (name) {
                case "content-length" -> length = Long.parseLong(value);
                case "transfer-encoding" -> chunked = value.contains("chunked");
                case "x-nokv-notice" -> notices.add(decoded(header.substring(colon + 1).trim()));
                case "x-nokv-session" -> session = value;
                case "x-nokv-remote-tables" -> hasRemoteTables = true;
                case ProductRelease.HEADER -> hasRelease = true;
                case "connection" -> keep = keep && !value.contains("close");
                default -> {
                    // Of no concern.
                }
            }
        }
        byte[] body = chunked ? chunks() : length >= 0 ? exactly(length) : in.readAllBytes();
        reusable = keep && (chunked || length >= 0);
        lastResponseNanos = System.nanoTime();
        return body;
    }

    private static String decoded(String notice) throws IOException {
        try {
            return URLDecoder.decode(notice, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IOException("the server's response has a notice that is not URL-encoded", e);
        }
    }

    private byte[] chunks() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (true) {
            String size = line();
            int extension = size.indexOf(';');
            int n = Integer.parseInt((extension < 0 ? size : size.substring(0, extension)).trim(), 16);
            if (n == 0) {
                while (!line().isEmpty()) {
                    // Trailers are of no concern.
                }
                return out.toByteArray();
            }
            out.write(exactly(n));
            line();
            if (out.size() > MAX_BODY_BYTES) {
                throw new IOException("the server's response is too long for the driver");
            }
        }
    }

    private byte[] exactly(long length) throws IOException {
        if (length > MAX_BODY_BYTES) {
            throw new IOException("the server's response is too long for the driver: " + length + " bytes");
        }
        // A length that is only claimed gets no memory in advance.
        byte[] body = length > ALLOCATED_BYTES ? in.readNBytes((int) length) : new byte[(int) length];
        int read = length > ALLOCATED_BYTES ? body.length : in.readNBytes(body, 0, body.length);
        if (read < length) {
            throw new EOFException("the server closed the connection in the middle of a response");
        }
        return body;
    }

    private String line() throws IOException {
        return in.line(MAX_HEADER_BYTES);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing is left to be done with it.
        }
    }
}
