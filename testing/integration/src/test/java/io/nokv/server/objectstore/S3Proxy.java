package io.nokv.server.objectstore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.nokv.testing.Minio;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/**
 * A strict and unreliable S3 service in front of MinIO, on loopback. It accepts one access key at a time, which it publishes in a credentials file.
 * It requires a correct {@code Content-MD5} for DeleteObjects, as older services do, and for every PUT, as a bucket with Object Lock does.
 */
final class S3Proxy implements AutoCloseable {
    enum Fault {
        /** Responds with 503 SlowDown. */
        THROTTLE,
        /** Closes the connection without forwarding the request. */
        CUT_REQUEST,
        /** Forwards the request, and closes the connection in the middle of the response. */
        CUT_RESPONSE,
        /** Rejects the current key from now on. The file gets the next key only after a second rejection, so the client must wait for it. */
        EXPIRE_KEY
    }

    private record Planned(Pattern request, Fault fault) {}

    private record Rejection(int status, String code) {}

    private static final Set<String> FORWARDED = Set.of("range", "if-match", "if-none-match", "content-md5",
            "content-type");

    private final URI minio;
    private final Path credentials;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Planned> plan = new ArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private int validKey;
    private int publishedKey;
    private volatile boolean requesterPays;
    private volatile boolean deniesAccess;

    /** @param tls null for plain HTTP */
    S3Proxy(URI minio, Path credentials, SSLContext tls) throws IOException {
        this(minio, credentials, tls, 0);
    }

    S3Proxy(URI minio, Path credentials, SSLContext tls, int port) throws IOException {
        this.minio = minio;
        this.credentials = credentials;
        publishKey();
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        server = tls == null ? HttpServer.create(loopback, 0) : HttpsServer.create(loopback, 0);
        if (server instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String endpoint() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + server.getAddress().getPort();
    }

    Path credentials() {
        return credentials;
    }

    /** Returns the options with which a command uses this service and no other source of settings. */
    List<String> options() {
        return List.of("--endpoint", endpoint(), "--region", Minio.REGION, "--credentials-file",
                credentials.toString());
    }

    /** Plans one fault each for the next requests whose line, such as "GET /bucket/key?query", starts with a match of {@code request}. */
    synchronized void inject(String request, List<Fault> faults) {
        faults.forEach(fault -> plan.add(new Planned(Pattern.compile(request), fault)));
    }

    synchronized void assertAllInjected() {
        assertEquals(List.of(), plan, "faults that no request has met");
    }

    /** Replaces the key and the file together. */
    synchronized void rotateKey() throws IOException {
        validKey++;
        publishKey();
    }

    void requireRequesterPays() {
        requesterPays = true;
    }

    void denyAccess() {
        deniesAccess = true;
    }

    int requests() {
        return requests.get();
    }

    private void publishKey() throws IOException {
        publishedKey = validKey;
        Files.writeString(credentials,
                "[default]\naws_access_key_id = key" + validKey + "\naws_secret_access_key = secret\n");
    }

    private synchronized boolean acceptsKey(Headers headers) throws IOException {
        if (String.valueOf(headers.getFirst("Authorization")).contains("Credential=key" + validKey + "/")) {
            return true;
        } else if (publishedKey != validKey) {
            publishKey();
        }
        return false;
    }

    /** Returns the next fault for a request, or null. */
    private synchronized Fault takeFault(String line) {
        for (int i = 0; i < plan.size(); i++) {
            if (plan.get(i).request.matcher(line).lookingAt()) {
                Fault fault = plan.remove(i).fault;
                validKey += fault == Fault.EXPIRE_KEY ? 1 : 0;
                return fault;
            }
        }
        return null;
    }

    /** Throwing an exception closes the connection. */
    private void handle(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (String.valueOf(exchange.getRequestHeaders().getFirst("x-amz-content-sha256")).startsWith("STREAMING-")) {
            body = withoutChunks(body);
        }
        Rejection rejection = validate(exchange, body);
        Fault fault = rejection != null
                ? null
                : takeFault(exchange.getRequestMethod() + " " + exchange.getRequestURI());
        if (fault == Fault.CUT_REQUEST) {
            throw new IOException("an injected fault");
        }
        rejection = switch (fault) {
            case THROTTLE -> new Rejection(503, "SlowDown");
            case EXPIRE_KEY -> new Rejection(400, "ExpiredToken");
            case null, default -> rejection;
        };
        if (rejection != null) {
            respond(exchange, rejection.status,
                    ("<Error><Code>" + rejection.code + "</Code><Message>rejected</Message></Error>").getBytes(UTF_8),
                    false);
            return;
        }
        HttpResponse<byte[]> response = forward(exchange, body);
        response.headers().map().forEach((name, values) -> {
            if (!name.equalsIgnoreCase("transfer-encoding")) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        respond(exchange, response.statusCode(), response.body(), fault == Fault.CUT_RESPONSE);
    }

    private Rejection validate(HttpExchange exchange, byte[] body) throws IOException {
        Headers headers = exchange.getRequestHeaders();
        boolean needsMd5 = exchange.getRequestMethod().equals("PUT") || (exchange.getRequestMethod().equals("POST")
                && String.valueOf(exchange.getRequestURI().getQuery()).startsWith("delete"));
        if (!acceptsKey(headers)) {
            return new Rejection(403, "InvalidAccessKeyId");
        } else if (deniesAccess || (requesterPays && !"requester".equals(headers.getFirst("x-amz-request-payer")))) {
            return new Rejection(403, "AccessDenied");
        } else if (needsMd5 && !md5(body).equals(headers.getFirst("Content-MD5"))) {
            return new Rejection(400, "MissingContentMD5");
        }
        return null;
    }

    private static String md5(byte[] body) throws IOException {
        try {
            return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(body));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Decodes a body in the encoding aws-chunked. */
    private static byte[] withoutChunks(byte[] body) {
        String text = new String(body, ISO_8859_1);
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        for (int at = 0;;) {
            int end = text.indexOf("\r\n", at);
            int length = Integer.parseInt(text.substring(at, end).replaceFirst(";.*", ""), 16);
            if (length == 0) {
                return decoded.toByteArray();
            }
            decoded.write(body, end + 2, length);
            at = end + 2 + length + 2;
        }
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, byte[] body) throws IOException {
        SdkHttpRequest.Builder request = SdkHttpRequest.builder().uri(URI.create(minio + "" + exchange.getRequestURI()))
                .method(SdkHttpMethod.fromValue(exchange.getRequestMethod()));
        FORWARDED.stream().filter(exchange.getRequestHeaders()::containsKey)
                .forEach(name -> request.putHeader(name, exchange.getRequestHeaders().get(name)));
        SdkHttpRequest signed = AwsV4HttpSigner.create()
                .sign(sign -> sign.request(request.build()).payload(() -> new ByteArrayInputStream(body))
                        .identity(AwsBasicCredentials.create(Minio.ACCESS_KEY, Minio.SECRET_KEY))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, Minio.REGION)
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false))
                .request();
        HttpRequest.Builder outgoing = HttpRequest.newBuilder(signed.getUri()).method(exchange.getRequestMethod(),
                HttpRequest.BodyPublishers.ofByteArray(body));
        signed.forEachHeader((name, values) -> {
            if (!name.equalsIgnoreCase("host")) {
                outgoing.header(name, values.getFirst());
            }
        });
        try {
            return client.send(outgoing.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static void respond(HttpExchange exchange, int status, byte[] body, boolean isCut) throws IOException {
        boolean hasBody = body.length > 0 && !exchange.getRequestMethod().equals("HEAD");
        if (hasBody) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body, 0, isCut ? body.length / 2 : body.length);
            exchange.getResponseBody().flush();
        } else if (!isCut) {
            exchange.sendResponseHeaders(status, -1);
        }
        if (isCut) {
            throw new IOException("an injected fault");
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        client.shutdownNow();
    }
}
