package io.nokv.benchmark.datasets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.BlobId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A read-only S3 service on loopback that delays every request. Its bucket has each sample twice: as an object below {@link Samples#TOP}, and as a blob.
 * It computes the bytes, checks no signature and has a thread for each connection, so it needs no upload and leaves the CPU to the clients.
 * Thread-safe.
 */
final class SlowStore implements AutoCloseable {
    static final String BUCKET = "benchmark";
    static final String BLOBS = "blobs";
    static final String REGION = "us-east-1";
    static final String KEY = "benchmark";
    private static final int PAGE_KEYS = 1_000;
    private static final int WARM_UP_READERS = 64;
    private static final int BACKLOG = 1_024;
    private static final Pattern RANGE = Pattern.compile("(?i)range: *bytes=(\\d+)-(\\d*)");

    /** The numbers of requests and of new connections, and the most requests that were in flight at once. */
    record Traffic(int requests, int connections, int peak) {}

    /** @param headers lines that each end with CRLF */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Response(int status, String headers, byte[] body) {}

    private record Sample(int index, String etag) {}

    private record Blob(BlobId id, int index, String etag) {}

    private final Samples samples;
    private final Duration latency;
    private final NavigableMap<String, Sample> objects = new TreeMap<>();
    private final Map<String, Blob> blobs = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger peak = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final ServerSocket server;

    SlowStore(Samples samples, Duration latency) throws IOException {
        this.samples = samples;
        this.latency = latency;
        for (int i = 0; i < samples.count(); i++) {
            objects.put(Samples.path(i), new Sample(i, etag(samples.bytes(i))));
        }
        server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        threads.execute(this::accept);
    }

    private static String etag(byte[] bytes) {
        try {
            return '"' + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes)) + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no MD5", e);
        }
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Returns the variables that give another process this store, and keep it from searching for other credentials. */
    Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", KEY, "AWS_REGION", REGION, "AWS_ENDPOINT_URL",
                endpoint(), "AWS_EC2_METADATA_DISABLED", "true", "AWS_CONFIG_FILE", "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null", "NO_PROXY", "127.0.0.1", "no_proxy", "127.0.0.1");
    }

    void addBlob(BlobId id, int sample) {
        blobs.put(BLOBS + "/" + id.toString().substring(0, 2) + "/" + id, new Blob(id, sample, "\"" + id + "\""));
    }

    /** Serves requests until the JIT compiler has compiled this class, so that the first system does not get a slower store. */
    void warmUp(int count) throws IOException, InterruptedException {
        URL url = URI.create(endpoint() + "/" + BUCKET + "/" + Samples.path(0)).toURL();
        Callable<Long> reader = () -> {
            long bytes = 0;
            for (int i = 0; i < count / WARM_UP_READERS; i++) {
                try (InputStream body = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
                    bytes += body.transferTo(OutputStream.nullOutputStream());
                }
            }
            return bytes;
        };
        try {
            for (Future<Long> done : threads.invokeAll(Collections.nCopies(WARM_UP_READERS, reader))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("the store does not respond", e);
        }
        takeTraffic();
    }

    /** Returns the traffic since the last call. */
    Traffic takeTraffic() {
        return new Traffic(requests.getAndSet(0), connections.getAndSet(0), peak.getAndSet(0));
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                connections.incrementAndGet();
                threads.execute(() -> serve(socket));
            }
        } catch (IOException e) {
            if (!server.isClosed()) {
                System.err.println("the store accepts no more connections: " + e);
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                Matcher range = null;
                for (String header = in.readLine(); header != null && !header.isEmpty(); header = in.readLine()) {
                    Matcher matcher = RANGE.matcher(header);
                    range = matcher.matches() ? matcher : range;
                }
                String[] words = line.split(" ", 3);
                boolean isHead = words[0].equals("HEAD");
                if (!isHead && !words[0].equals("GET")) {
                    socket.getOutputStream().write(encode(error(405, "MethodNotAllowed"), false));
                    return;
                }
                long dueNanos = System.nanoTime() + latency.toNanos();
                byte[] response = encode(respond(URI.create(words[1]), range), isHead);
                delay(dueNanos);
                socket.getOutputStream().write(response);
            }
        } catch (IOException _) {
            // The client has disconnected.
        }
    }

    private void delay(long dueNanos) {
        requests.incrementAndGet();
        peak.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
        for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        inFlight.decrementAndGet();
    }

    private Response respond(URI target, @Nullable Matcher range) {
        String path = target.getPath();
        String key = path.substring(Math.min(path.length(), BUCKET.length() + 2));
        Blob blob = blobs.get(key);
        Sample object = blob == null ? objects.get(key) : null;
        if (key.isEmpty()) {
            return new Response(200, "", list(parameters(target.getRawQuery())).getBytes(UTF_8));
        } else if (object != null) {
            return object(samples.bytes(object.index), object.etag, range);
        } else if (blob == null) {
            return error(404, "NoSuchKey");
        }
        int size = samples.fileBytes();
        byte[] bytes = Arrays.copyOf(samples.bytes(blob.index), size + (int) BlobFormat.checksumBytes(size));
        BlobFormat.seal(blob.id, bytes, size);
        return object(bytes, blob.etag, range);
    }

    private static Response error(int status, String code) {
        return new Response(status, "", ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8));
    }

    private static Response object(byte[] bytes, String etag, @Nullable Matcher range) {
        String headers = "ETag: " + etag + "\r\nLast-Modified: Thu, 01 Jan 2026 00:00:00 GMT\r\n";
        if (range == null) {
            return new Response(200, headers, bytes);
        }
        int from = Integer.parseInt(range.group(1));
        int to = range.group(2).isEmpty()
                ? bytes.length
                : (int) Math.min(bytes.length, Long.parseLong(range.group(2)) + 1);
        return new Response(206,
                headers + "Content-Range: bytes " + from + "-" + (to - 1) + "/" + bytes.length + "\r\n",
                Arrays.copyOfRange(bytes, from, to));
    }

    private static byte[] encode(Response response, boolean isHead) {
        byte[] head = ("HTTP/1.1 " + response.status + " \r\n" + response.headers + "Content-Length: "
                + response.body.length + "\r\n\r\n").getBytes(ISO_8859_1);
        return isHead
                ? head
                : ByteBuffer.allocate(head.length + response.body.length).put(head).put(response.body).array();
    }

    private static Map<String, String> parameters(@Nullable String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : (query == null ? "" : query).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
        }
        return parameters;
    }

    /** Returns a page of ListObjectsV2. The token is the next key. */
    private String list(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        boolean groups = query.getOrDefault("delimiter", "").equals("/");
        int limit = Math.min(PAGE_KEYS, Integer.parseInt(query.getOrDefault("max-keys", Integer.toString(PAGE_KEYS))));
        StringBuilder xml = new StringBuilder("<ListBucketResult><Name>" + BUCKET + "</Name>");
        Map.Entry<String, Sample> next = objects.ceilingEntry(query.getOrDefault("continuation-token", prefix));
        int count = 0;
        for (; next != null && next.getKey().startsWith(prefix) && count < limit; count++) {
            String key = next.getKey();
            int slash = groups ? key.indexOf('/', prefix.length()) : -1;
            if (slash >= 0) {
                xml.append("<CommonPrefixes><Prefix>").append(key, 0, slash + 1).append("</Prefix></CommonPrefixes>");
                next = objects.ceilingEntry(key.substring(0, slash) + (char) ('/' + 1));
            } else {
                xml.append("<Contents><Key>").append(key)
                        .append("</Key><LastModified>2026-01-01T00:00:00.000Z</LastModified><ETag>")
                        .append(next.getValue().etag).append("</ETag><Size>").append(samples.fileBytes())
                        .append("</Size><StorageClass>STANDARD</StorageClass></Contents>");
                next = objects.higherEntry(key);
            }
        }
        xml.append("<KeyCount>").append(count).append("</KeyCount>");
        if (next != null && next.getKey().startsWith(prefix)) {
            xml.append("<IsTruncated>true</IsTruncated><NextContinuationToken>").append(next.getKey())
                    .append("</NextContinuationToken>");
        } else {
            xml.append("<IsTruncated>false</IsTruncated>");
        }
        return xml.append("</ListBucketResult>").toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
