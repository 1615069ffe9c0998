package io.nokv.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.base.net.Watchdog;
import io.nokv.content.BudgetExhaustedException;
import io.nokv.content.MemoryAccount;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One request and its response. Each character of a header or of the URL stands for one byte. Not thread-safe. */
public final class Exchange {
    /** The length of a response whose end is not known yet. */
    public static final long UNKNOWN_LENGTH = -1;

    private static final int MAX_HEADER_BYTES = 384 << 10;
    private static final int MAX_HEADERS = 1_000;
    private static final byte[] LINE_END = {'\r', '\n'};
    private static final DateTimeFormatter TIME = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);

    private static final Pattern NON_ASCII = Pattern.compile("[^\\p{ASCII}]");

    private record Date(long second, String text) {}

    private static volatile Date latestDate = new Date(0, "");

    private final String method;
    private final String target;
    private final boolean isHttp10;
    private final SortedMap<String, String> headers;
    private final RequestBody body;
    private final InputStream watchedBody;
    private final MemoryAccount memory;
    private final OutputStream out;
    private final SocketAddress client;
    private final Map<String, String> responseHeaders = new LinkedHashMap<>();
    private boolean hasResponded;
    private boolean isReusable;
    private boolean isChunked;
    private volatile boolean isStream;
    /** The bytes that the response still lacks, or {@link #UNKNOWN_LENGTH}. */
    private long unsentBytes;

    private Exchange(String[] line, SortedMap<String, String> headers, RequestInput in, OutputStream out,
            SocketAddress client, Watchdog watchdog, MemoryAccount memory) throws ProtocolException {
        this.method = line[0];
        this.target = escapeNonAscii(withoutHost(line[1]));
        this.isHttp10 = line[2].equals("HTTP/1.0");
        this.headers = Collections.unmodifiableSortedMap(headers);
        this.body = new RequestBody(headers, in, out);
        this.out = out;
        this.client = client;
        this.watchedBody = watchdog.watch(body);
        this.memory = memory;
        if (isHttp10 && headers.containsKey("transfer-encoding")) {
            throw new ProtocolException("Transfer-Encoding needs HTTP/1.1");
        }
    }

    /** Reads a request up to its body. */
    static Exchange read(RequestInput in, OutputStream out, SocketAddress client, Watchdog watchdog,
            MemoryAccount memory) throws IOException {
        in.beginRequest();
        String first = in.readHeaderLine(MAX_HEADER_BYTES);
        first = first.isEmpty() ? in.readHeaderLine(MAX_HEADER_BYTES) : first; // Some clients end a body with a line break.
        String[] line = first.split(" ", -1);
        if (line.length != 3 || !isToken(line[0]) || !(line[2].equals("HTTP/1.1") || line[2].equals("HTTP/1.0"))) {
            throw new ProtocolException("the request must begin with a method, a path and HTTP/1.1");
        }
        SortedMap<String, String> headers = new TreeMap<>();
        int room = MAX_HEADER_BYTES - first.length();
        int count = 0;
        for (String header = in.readHeaderLine(room); !header.isEmpty(); header = in.readHeaderLine(room)) {
            room -= header.length();
            String name = header.substring(0, Math.max(0, header.indexOf(':')));
            if (!isToken(name) || ++count > MAX_HEADERS) {
                throw new ProtocolException("a header has an invalid name, or there are more than " + MAX_HEADERS);
            }
            headers.merge(name.toLowerCase(Locale.ROOT), RequestInput.trim(header.substring(name.length() + 1)),
                    (earlier, later) -> earlier + "," + later);
        }
        return new Exchange(line, headers, in, out, client, watchdog, memory);
    }

    private static boolean isToken(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c >= 0x7f || "\"(),/:;<=>?@[\\]{}".indexOf(c) >= 0) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** Returns the path and the query of a URL. A client that is configured for a proxy sends the host too. */
    private static String withoutHost(String url) throws ProtocolException {
        String target = url.startsWith("/") ? url : url.replaceFirst("(?i)^https?://[^/?]*/?", "/");
        if (!target.startsWith("/") || target.indexOf('#') >= 0) {
            throw new ProtocolException("the path must start with a slash, and have no fragment");
        }
        return target;
    }

    /** Escapes the bytes that a URL should not contain, but which curl sends as they are. Each character of {@code url} is one byte. */
    private static String escapeNonAscii(String url) {
        return NON_ASCII.matcher(url).replaceAll(match -> "%%%02X".formatted((int) match.group().charAt(0)));
    }

    /** Responds to a request that could not be read. */
    static void reject(OutputStream out, int status, IOException cause) throws IOException {
        String text = cause.getMessage() + "\n";
        out.write(("HTTP/1.1 " + status + " " + reason(status) + "\r\nContent-Type: text/plain\r\nContent-Length: "
                + text.length()
                + "\r\nConnection: close\r\n\r\n" + text).getBytes(ISO_8859_1));
    }

    public String method() {
        return method;
    }

    /** Returns the path without decoding it. */
    public String rawPath() {
        int query = target.indexOf('?');
        return query < 0 ? target : target.substring(0, query);
    }

    public @Nullable String rawQuery() {
        int query = target.indexOf('?');
        return query < 0 ? null : target.substring(query + 1);
    }

    /** Returns the headers by their names in lower case. Several values of one name are joined with commas. */
    public SortedMap<String, String> headers() {
        return headers;
    }

    public InputStream body() {
        return watchedBody;
    }

    /** Returns whether the client has sent a malformed or incomplete body. */
    public boolean hasBrokenBody() {
        return body.hasFailed();
    }

    /** Reads the rest of the body, unless the client still waits for {@code 100 Continue}. A client that is sending would not read an error. */
    public void discardBody() throws IOException {
        if (!body.isHeldBack() && !body.hasFailed()) {
            watchedBody.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Reserves memory until the end of the request. */
    public void reserve(long bytes) throws BudgetExhaustedException {
        memory.admit(bytes);
    }

    /** Returns whether a response without a length has begun. Any thread may call it. */
    boolean isStream() {
        return isStream;
    }

    public SocketAddress client() {
        return client;
    }

    /** Sets a header of the response. */
    public void setHeader(String name, String value) {
        if (!isToken(name) || value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("the response header " + name + " has an invalid name or a line break");
        }
        responseHeaders.put(name.toLowerCase(Locale.ROOT), value);
    }

    public boolean hasResponded() {
        return hasResponded;
    }

    /**
     * Begins the response, and returns the stream for its body. The response to HEAD has none, and keeps a length that was set as a header.
     *
     * @param length the number of bytes, or {@link #UNKNOWN_LENGTH}
     */
    public OutputStream respond(int status, long length) throws IOException {
        if (hasResponded) {
            throw new IllegalStateException("the request already has a response");
        }
        hasResponded = true;
        body.responseBegun();
        boolean hasBody = !method.equals("HEAD") && status != 204 && status != 304;
        unsentBytes = hasBody ? length : 0;
        isStream = unsentBytes == UNKNOWN_LENGTH;
        isChunked = unsentBytes == UNKNOWN_LENGTH && !isHttp10;
        String connection = headers.getOrDefault("connection", "").toLowerCase(Locale.ROOT);
        isReusable = body.canBeSkipped() && (isHttp10
                ? connection.contains("keep-alive") && unsentBytes != UNKNOWN_LENGTH
                : !connection.contains("close"));
        if (isChunked) {
            responseHeaders.put("transfer-encoding", "chunked");
        } else if (hasBody && length != UNKNOWN_LENGTH) {
            responseHeaders.put("content-length", Long.toString(length));
        }
        if (!isReusable || isHttp10) {
            responseHeaders.put("connection", isReusable ? "keep-alive" : "close");
        }
        StringBuilder head = new StringBuilder(512).append("HTTP/1.1 ").append(status).append(' ')
                .append(reason(status)).append("\r\nDate: ").append(date());
        responseHeaders.forEach((name, value) -> appendName(head.append("\r\n"), name).append(": ").append(value));
        out.write(head.append("\r\n\r\n").toString().getBytes(ISO_8859_1));
        return new ResponseBody();
    }

    /** Spells a lower-case name as S3 does. Some clients, such as htslib, compare names exactly. */
    private static StringBuilder appendName(StringBuilder head, String name) {
        if (name.startsWith("x-amz-")) {
            return head.append(name);
        } else if (name.equals("etag")) {
            return head.append("ETag");
        }
        for (int i = 0; i < name.length(); i++) {
            head.append(i == 0 || name.charAt(i - 1) == '-' ? Character.toUpperCase(name.charAt(i)) : name.charAt(i));
        }
        return head;
    }

    private static String reason(int status) {
        return switch (status) {
            case 200 -> "OK";
            case 204 -> "No Content";
            case 206 -> "Partial Content";
            case 304 -> "Not Modified";
            case 400 -> "Bad Request";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 409 -> "Conflict";
            case 410 -> "Gone";
            case 412 -> "Precondition Failed";
            case 500 -> "Internal Server Error";
            case 501 -> "Not Implemented";
            case 503 -> "Service Unavailable";
            default -> "";
        };
    }

    private static String date() {
        long second = System.currentTimeMillis() / 1_000;
        Date date = latestDate;
        if (date.second != second) {
            date = new Date(second, TIME.format(Instant.ofEpochSecond(second)));
            latestDate = date;
        }
        return date.text;
    }

    /** Sends the rest of the response, and returns whether the connection can carry another request. */
    boolean finish() throws IOException {
        if (isChunked) {
            out.write("0\r\n\r\n".getBytes(ISO_8859_1));
        }
        out.flush();
        if (!isReusable || unsentBytes > 0) {
            return false;
        }
        body.skipRest();
        return true;
    }

    /** The body of the response. Closing it does nothing, because the response ends when the handler returns. */
    private final class ResponseBody extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[]{(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (unsentBytes != UNKNOWN_LENGTH) {
                if (length > unsentBytes) {
                    throw new IOException(
                            "the response is " + (length - unsentBytes) + " bytes longer than its length");
                }
                unsentBytes -= length;
            }
            if (!isChunked) {
                out.write(bytes, offset, length);
            } else if (length > 0) {
                out.write(Integer.toHexString(length).getBytes(ISO_8859_1));
                out.write(LINE_END);
                out.write(bytes, offset, length);
                out.write(LINE_END);
            }
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }
    }
}
