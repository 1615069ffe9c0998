package io.nokv.content;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests to a bucket that hangs, or whose conditional writes differ. The bucket is a small server on loopback. */
@Tag(Tier.SYSTEM)
class BucketRequestsTest {

    enum Conditions {
        CHECKED, IGNORED, REJECTED
    }

    private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Conditions> conditions = new CompletableFuture<>();
    private HttpServer bucket;
    private S3Settings settings;

    @BeforeEach
    void start(@TempDir Path scratch) throws IOException {
        bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::handle);
        bucket.start();
        settings = new S3Settings(URI.create("http://127.0.0.1:" + bucket.getAddress().getPort()), "us-east-1",
                Files.writeString(scratch.resolve("keys"),
                        "[default]\naws_access_key_id = a\naws_secret_access_key = b\n"),
                null, false);
    }

    @AfterEach
    void stop() {
        conditions.complete(Conditions.CHECKED);
        bucket.stop(0);
    }

    /** Responds only after {@link #conditions} has been set. */
    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(exchange.getRequestMethod());
            Conditions mode = conditions.join();
            String key = exchange.getRequestURI().getPath();
            byte[] stored = objects.get(key);
            if (exchange.getRequestMethod().equals("PUT")) {
                byte[] body = body(exchange);
                boolean isConditional = exchange.getRequestHeaders().containsKey("If-None-Match");
                if (isConditional && (mode == Conditions.REJECTED || (mode == Conditions.CHECKED && stored != null))) {
                    exchange.sendResponseHeaders(mode == Conditions.REJECTED ? 501 : 412, -1);
                    return;
                }
                objects.put(key, body);
                exchange.getResponseHeaders().set("ETag", "\"" + md5(body) + "\"");
                exchange.sendResponseHeaders(200, -1);
            } else if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", "" + (stored == null ? 0 : stored.length));
                exchange.sendResponseHeaders(stored == null ? 404 : 200, -1);
            } else {
                byte[] body = stored != null ? stored : "<Error><Code>NoSuchKey</Code></Error>".getBytes(UTF_8);
                exchange.sendResponseHeaders(stored == null ? 404 : 200, body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private static String md5(byte[] bytes) throws IOException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    /** Returns a small body, which the SDK sends as one signed chunk. */
    private static byte[] body(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String length = exchange.getRequestHeaders().getFirst("x-amz-decoded-content-length");
        int start = new String(body, ISO_8859_1).indexOf("\r\n") + 2;
        return length == null ? body : Arrays.copyOfRange(body, start, start + Integer.parseInt(length));
    }

    /** Returns a server whose probe of the bucket has this result. */
    private static BlobTransfers server(CompletableFuture<BlobTransfers.Match> match) {
        return (BlobTransfers) Proxy.newProxyInstance(BlobTransfers.class.getClassLoader(),
                new Class<?>[]{BlobTransfers.class}, (proxy, method, arguments) -> match.join());
    }

    @Test
    void transfersUseTheServerUntilTheBucketResponds() throws IOException {
        try (S3Clients s3 = S3Clients.open(settings)) {
            S3Store store = new S3Store(s3, "s3://acme/blobs");
            BlobRoute route = new BlobRoute(server(CompletableFuture.completedFuture(BlobTransfers.Match.ONLY_SERVER)),
                    "m", store, true, false);
            assertTrue(route.usesServer());
            Await.until("the probe", () -> !requests.isEmpty());
            assertTrue(route.usesServer());
            assertFalse(new BlobRoute(server(CompletableFuture.completedFuture(BlobTransfers.Match.NOT_AT_SERVER)), "m",
                    store, true, false).usesServer());

            conditions.complete(Conditions.CHECKED);
            Await.until("the switch", () -> !assertDoesNotThrow(route::usesServer));
            Await.until("one probe for each route", () -> requests.size() == 2);
        }
    }

    @Test
    void directAccessDoesNotWaitForAServerThatCannotReachTheBucket() throws IOException {
        CompletableFuture<BlobTransfers.Match> hanging = new CompletableFuture<>();
        conditions.complete(Conditions.CHECKED);
        try (S3Clients s3 = S3Clients.open(settings)) {
            assertFalse(
                    new BlobRoute(server(hanging), "m", new S3Store(s3, "s3://acme/blobs"), true, false).usesServer());
        } finally {
            hanging.complete(BlobTransfers.Match.NOT_AT_SERVER);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNewBlobTakesOneRequestIfTheBucketChecksConditions(Conditions mode) throws IOException {
        conditions.complete(mode);
        try (ContentDatabase database = new ContentDatabase();
                MountContents mount = database.mount(MountStorage.NONE, ContentOptions.DEFAULT);
                HostedBlobs blobs = new HostedBlobs(mount.namespace(), mount.mount(), settings);
                S3Clients s3 = S3Clients.open(settings)) {
            S3Store store = new S3Store(s3, "s3://acme/blobs");
            write(blobs, store, 0, 0);
            requests.clear();
            for (int blob = 1; blob <= 3; blob++) {
                write(blobs, store, blob, 0);
            }
            assertEquals(mode == Conditions.CHECKED ? 3 : 6, requests.size(), requests::toString);

            Map<String, byte[]> before = Map.copyOf(objects);
            write(blobs, store, 3, 0);
            assertEquals(Reason.ALREADY_EXISTS,
                    assertThrows(NamespaceException.class, () -> write(blobs, store, 3, 1)).reason());
            before.forEach((key, bytes) -> assertArrayEquals(bytes, objects.get(key)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CHECKED", "REJECTED"})
    void theFirstOwnerStaysUntilItIsReplaced(Conditions mode) throws IOException {
        conditions.complete(mode);
        try (S3Clients s3 = S3Clients.open(settings)) {
            S3Store store = new S3Store(s3, "s3://acme/blobs");
            store.claim("first", false);
            store.claim("second", false);
            assertEquals("first", store.owner());
            store.claim("third", true);
            assertEquals("third", store.owner());
        }
    }

    private static void write(HostedBlobs blobs, S3Store store, int id, int value) throws IOException {
        BlobId blob = new BlobId(id, 1);
        byte[] bytes = blobs.newArray(100);
        Arrays.fill(bytes, (byte) value);
        BlobFormat.seal(blob, bytes, 100);
        blobs.write(store, blob, bytes, 100);
    }
}
