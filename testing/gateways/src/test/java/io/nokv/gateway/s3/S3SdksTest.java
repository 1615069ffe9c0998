package io.nokv.gateway.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.error.Closer;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.FaultyProxy;
import io.nokv.gateway.SecuredServer;
import io.nokv.server.config.TlsSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.ServerTls;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.presigner.PresignedRequest;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/**
 * The default requests and the presigned URLs of the AWS SDKs for JavaScript, Python and Java. They frame and sign a body differently over HTTP
 * and HTTPS. Each gets a loopback endpoint and made-up credentials, and no other source of settings.
 */
@Tag(Tier.SYSTEM)
class S3SdksTest {
    private static final String MOUNT = "default";
    private static final SecuredServer.Key KEY = new SecuredServer.Key("test-key", "test-secret");
    private static final Duration VALIDITY = Duration.ofMinutes(10);
    private static final Closer OPENED = new Closer();
    /** By scheme, or "nginx". */
    private static final Map<String, String> ENDPOINTS = new HashMap<>();

    @TempDir
    static Path directory;
    private static Namespace namespace;

    @BeforeAll
    static void start() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        LocalServer server = LocalServer.start(directory.resolve("data"), LocalServer.configWithoutBlobStores());
        OPENED.register(server);
        namespace = server.database().namespace();
        MountContents contents = MountContents.open(namespace, MOUNT,
                ContentOptions.DEFAULT.withBlobDirectory(directory.resolve("blobs")));
        OPENED.register(contents);
        ServerTls tls = ServerTls.open(new TlsSection(SecuredServer.TLS.resolve("server.crt").toString(),
                SecuredServer.TLS.resolve("server.key").toString(), null, null), List::of);
        OPENED.register(tls);
        listen("http", contents, null);
        listen("https", contents, tls.operators().context());
        Nginx nginx = new Nginx(directory.resolve("nginx"), FaultyProxy.portOf(ENDPOINTS.get("http")));
        OPENED.register(nginx);
        ENDPOINTS.put("nginx", nginx.endpoint());
    }

    private static void listen(String scheme, MountContents contents, SSLContext tls) throws IOException {
        S3Server gateway = S3Server.start(namespace, MOUNT, contents, new S3ServerOptions(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls, Map.of(KEY.id(), KEY.secret())::get,
                false));
        OPENED.register(gateway);
        ENDPOINTS.put(scheme, scheme + "://127.0.0.1:" + gateway.port());
    }

    @AfterAll
    static void stop() {
        OPENED.close();
    }

    private static Path installed(String name) {
        Path path = SourceTree.resolve(".nokv-build").resolve(name);
        Tools.require("the test client " + name, Files.exists(path.resolve("installed")));
        return path;
    }

    private static void run(String program, String script, String scheme, Map<String, String> more) throws Exception {
        ProcessBuilder command = new ProcessBuilder(program,
                Path.of(S3SdksTest.class.getResource(script).toURI()).toString(), ENDPOINTS.get(scheme),
                scheme + "-" + script.replace('.', '-'));
        String authority = SecuredServer.TLS.resolve("ca.crt").toString();
        command.environment().keySet().retainAll(List.of("PATH"));
        command.environment().putAll(Map.of("HOME", directory.toString(), "AWS_ACCESS_KEY_ID", KEY.id(),
                "AWS_SECRET_ACCESS_KEY", KEY.secret(), "AWS_EC2_METADATA_DISABLED", "true", "AWS_CA_BUNDLE", authority,
                "SSL_CERT_FILE", authority, "NODE_EXTRA_CA_CERTS", authority));
        command.environment().putAll(more);
        try (ChildProcess child = new ChildProcess(command, directory.resolve(scheme + script + ".log"))) {
            assertEquals(0, child.endInput(), child::errors);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https", "nginx"})
    void javaScript(String scheme) throws Exception {
        run("node", "sdk.js", scheme, Map.of("NODE_PATH", installed("aws-js").resolve("node_modules").toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https", "nginx"})
    void python(String scheme) throws Exception {
        run(installed("boto3").resolve("bin/python").toString(), "sdk.py", scheme, Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https", "nginx"})
    void javaSendsHeadersWithUtf8(String scheme) {
        try (S3Client s3 = SecuredServer.s3(ENDPOINTS.get(scheme), KEY)) {
            s3.createBucket(create -> create.bucket(scheme));
            String text = "Z\u00fcrich \u65e5\u672c";
            s3.putObject(put -> put.bucket(scheme).key("a").contentDisposition("attachment; filename=\"" + text + "\"")
                    .metadata(Map.of("city", text)), RequestBody.fromString("hello"));
            assertEquals("hello", s3.getObjectAsBytes(get -> get.bucket(scheme).key("a")).asUtf8String());
            long inode = namespace.stat(MOUNT, EntryPath.of("/" + scheme + "/a"), 0).entry().inode();
            assertEquals(List.of(text), namespace.listXattrs(MOUNT, inode, 0).stream()
                    .filter(xattr -> xattr.name().escaped().equals("user.city"))
                    .map(xattr -> new String(xattr.value(), UTF_8)).toList());
        }
    }

    private static HttpResponse<String> send(PresignedRequest signed, String body, int status) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(signed.url().toURI())
                .method(signed.httpRequest().method().name(), HttpRequest.BodyPublishers.ofString(body));
        signed.signedHeaders().forEach((name, values) -> {
            if (!name.equals("host")) {
                request.header(name, values.getFirst());
            }
        });
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertEquals(status, response.statusCode(), response.body());
            return response;
        }
    }

    @Test
    void javaPresignsUrls() throws Exception {
        try (S3Client s3 = SecuredServer.s3(ENDPOINTS.get("http"), KEY);
                S3Presigner signer = S3Presigner.builder().endpointOverride(URI.create(ENDPOINTS.get("http")))
                        .region(Region.US_EAST_1)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY.id(), KEY.secret())))
                        .serviceConfiguration(S3Configuration.builder().pathStyleAccessEnabled(true).build()).build()) {
            s3.createBucket(create -> create.bucket("java"));
            send(signer.presignPutObject(sign -> sign.signatureDuration(VALIDITY)
                    .putObjectRequest(put -> put.bucket("java").key("a b").metadata(Map.of("a", "1")))), "hello", 200);
            HttpResponse<String> got = send(signer.presignGetObject(
                    sign -> sign.signatureDuration(VALIDITY).getObjectRequest(get -> get.bucket("java").key("a b"))),
                    "", 200);
            assertEquals("hello", got.body());
            assertEquals(List.of("1"), got.headers().allValues("x-amz-meta-a"));

            String id = s3.createMultipartUpload(create -> create.bucket("java").key("parts")).uploadId();
            send(signer.presignUploadPart(sign -> sign.signatureDuration(VALIDITY)
                    .uploadPartRequest(part -> part.bucket("java").key("parts").uploadId(id).partNumber(1))), "part",
                    200);
            assertEquals(4,
                    s3.listParts(list -> list.bucket("java").key("parts").uploadId(id)).parts().getFirst().size());
            send(signer.presignDeleteObject(sign -> sign.signatureDuration(VALIDITY)
                    .deleteObjectRequest(delete -> delete.bucket("java").key("a b"))), "", 204);
            assertEquals(0, s3.listObjectsV2(list -> list.bucket("java")).keyCount());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "nginx"})
    void javaHandlesEveryKindOfObject(String scheme) {
        try (S3Client s3 = SecuredServer.s3(ENDPOINTS.get(scheme), KEY)) {
            String bucket = scheme + "-kinds";
            s3.createBucket(create -> create.bucket(bucket));
            for (int size : List.of(0, 10, 100_000, 200_000)) {
                String text = "x".repeat(size);
                if (size < 200_000) {
                    s3.putObject(put -> put.bucket(bucket).key("a"), RequestBody.fromString(text));
                } else {
                    String id = s3.createMultipartUpload(create -> create.bucket(bucket).key("a")).uploadId();
                    String etag = s3.uploadPart(part -> part.bucket(bucket).key("a").uploadId(id).partNumber(1),
                            RequestBody.fromString(text)).eTag();
                    s3.completeMultipartUpload(end -> end.bucket(bucket).key("a").uploadId(id).multipartUpload(
                            all -> all.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
                }
                s3.copyObject(
                        copy -> copy.sourceBucket(bucket).sourceKey("a").destinationBucket(bucket).destinationKey("b"));
                s3.renameObject(rename -> rename.bucket(bucket).renameSource("b").key("c"));
                assertEquals(size, s3.headObject(head -> head.bucket(bucket).key("c")).contentLength());
                assertEquals(text, s3.getObjectAsBytes(get -> get.bucket(bucket).key("c")).asUtf8String());
                List.of("a", "c").forEach(key -> s3.deleteObject(delete -> delete.bucket(bucket).key(key)));
                assertEquals(0, s3.listObjectsV2(list -> list.bucket(bucket)).keyCount());
            }
        }
    }
}
