package io.nokv.benchmark.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** An S3 service on the loopback interface that only lists keys, and waits before each response. The keys need no escaping. */
final class SlowBucket implements AutoCloseable {
    static final long DELAY_MILLIS = 50;
    private static final int PAGE = 1_000;

    final AtomicLong requests = new AtomicLong();
    private final NavigableSet<String> keys;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    SlowBucket(NavigableSet<String> keys) throws IOException {
        this.keys = keys;
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.incrementAndGet();
            Map<String, String> query = new HashMap<>();
            for (String pair : Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "").split("&", -1)) {
                String[] parts = pair.split("=", 2);
                query.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
            byte[] body = (query.containsKey("versioning") ? "<VersioningConfiguration/>" : page(query))
                    .getBytes(UTF_8);
            DelayedImport.delay(TimeUnit.MILLISECONDS.toNanos(DELAY_MILLIS));
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String page(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        String last = query.getOrDefault("continuation-token", query.getOrDefault("start-after", ""));
        StringBuilder out = new StringBuilder("<ListBucketResult>");
        String key = last.compareTo(prefix) < 0 ? keys.ceiling(prefix) : keys.higher(last);
        for (int count = 0; count < PAGE && key != null && key.startsWith(prefix); count++) {
            int slash = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
            if (slash < 0) {
                out.append("<Contents><Key>").append(key).append("</Key><LastModified>2026-01-01T00:00:00.000Z")
                        .append("</LastModified><ETag>\"d41d8cd98f00b204e9800998ecf8427e\"</ETag><Size>0</Size>")
                        .append("<StorageClass>STANDARD</StorageClass></Contents>");
                last = key;
            } else {
                out.append("<CommonPrefixes><Prefix>").append(key, 0, slash + 1).append("</Prefix></CommonPrefixes>");
                last = key.substring(0, slash + 1) + '~';
            }
            key = keys.higher(last);
        }
        return out.append(key != null && key.startsWith(prefix)
                ? "<IsTruncated>true</IsTruncated><NextContinuationToken>" + last + "</NextContinuationToken>"
                : "<IsTruncated>false</IsTruncated>").append("</ListBucketResult>").toString();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
