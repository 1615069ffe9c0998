package io.nokv.server.objectstore;

import static io.nokv.server.objectstore.S3Proxy.Fault.CUT_REQUEST;
import static io.nokv.server.objectstore.S3Proxy.Fault.CUT_RESPONSE;
import static io.nokv.server.objectstore.S3Proxy.Fault.EXPIRE_KEY;
import static io.nokv.server.objectstore.S3Proxy.Fault.THROTTLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.S3Objects;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.objectstore.S3Proxy.Fault;
import io.nokv.server.s3.S3Connection;
import io.nokv.server.s3.S3Upload;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.server.tls.ServerTls;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Minio;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Imports, backups, blobs and the gateway, in Java and in Python, against one {@link S3Proxy}. */
@Tag(Tier.SYSTEM)
class ObjectStorePolicyTest {
    private static final String MOUNT = "default";
    /** More failures in a row than the SDKs retry by themselves. */
    private static final List<Fault> EVERY_FAULT = List.of(CUT_REQUEST, THROTTLE, CUT_REQUEST, CUT_RESPONSE,
            CUT_RESPONSE, EXPIRE_KEY);
    private static final byte[] BYTES = bytes(100_000);

    private static Minio minio;
    private static S3Clients direct;
    private static int buckets;

    @TempDir
    private Path directory;
    private final Closer opened = new Closer();
    private final String bucket = "bucket" + ++buckets;
    private LocalServer server;
    private Namespace namespace;
    private S3Proxy proxy;

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    @BeforeAll
    static void startMinio(@TempDir Path data) {
        minio = Minio.start(data);
        direct = S3Clients.open(S3Settings.DEFAULT.withEndpoint(minio.endpoint()).withRegion(Minio.REGION)
                .withKeys(Minio.ACCESS_KEY, Minio.SECRET_KEY));
    }

    @AfterAll
    static void stopMinio() {
        if (minio != null) {
            direct.close();
            minio.close();
        }
    }

    @BeforeEach
    void start() throws IOException {
        direct.client().createBucket(create -> create.bucket(bucket));
        put("in/a");
        server = LocalServer.start(directory.resolve("data"));
        opened.register(server);
        namespace = server.database().namespace();
        use(new S3Proxy(minio.endpoint(), directory.resolve("credentials"), null));
    }

    @AfterEach
    void stop() {
        opened.close();
    }

    private void use(S3Proxy next) {
        proxy = next;
        opened.register(next);
        namespace.contents().setStorage(MOUNT, new MountStorage("s3://" + bucket + "/blobs",
                List.of("s3://" + bucket + "/in"), proxy.endpoint(), Minio.REGION));
    }

    private void useTlsAndRequesterPays() throws IOException {
        ServerTls tls = ServerTls.open(Certificates.of("server"), List::of);
        opened.register(tls);
        use(new S3Proxy(minio.endpoint(), directory.resolve("credentials"), tls.operators().context()));
        proxy.requireRequesterPays();
    }

    private void put(String key) {
        direct.client().putObject(put -> put.bucket(bucket).key(key), RequestBody.fromBytes(BYTES));
    }

    private List<String> keys(String prefix) {
        return direct.client().listObjectsV2(list -> list.bucket(bucket).prefix(prefix)).contents().stream()
                .map(S3Object::key).toList();
    }

    /** Runs a command whose words are separated by spaces. BUCKET and SERVER stand for their addresses. */
    private CapturedRun run(String command, String... more) {
        String[] words = command.replace("BUCKET", "s3://" + bucket).replace("SERVER", server.grpcAddress()).split(" ");
        return CapturedRun.of(Stream.of(List.of(words), proxy.options(), List.of(more)).flatMap(List::stream)
                .toArray(String[]::new));
    }

    private MountContents contents() throws IOException {
        return contents(S3Settings.DEFAULT_RETRY_MILLIS);
    }

    private MountContents contents(long retryMillis) throws IOException {
        MountContents contents = MountContents.open(namespace, MOUNT,
                ContentOptions.DEFAULT.withS3(
                        new S3Settings(null, null, proxy.credentials(), null, false).withRetryMillis(retryMillis)));
        opened.register(contents);
        return contents;
    }

    /** Starts a gateway with the bucket "data", and returns the URL of an object in it. */
    private URI gateway(MountContents contents) throws IOException {
        namespace.apply(Change.create(MOUNT, EntryPath.of("/data"), NewInode.directory(0755)), null);
        S3Server gateway = S3Server.start(namespace, MOUNT, contents,
                new S3ServerOptions(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null, false));
        opened.register(gateway);
        return URI.create("http://127.0.0.1:" + gateway.port() + "/data/a");
    }

    /** Sends one request, without the retries of an SDK. */
    private static byte[] send(String method, URI object, int status) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<byte[]> response = client.send(HttpRequest.newBuilder(object)
                    .method(method, HttpRequest.BodyPublishers.ofByteArray(method.equals("PUT") ? BYTES : new byte[0]))
                    .build(), HttpResponse.BodyHandlers.ofByteArray());
            assertEquals(status, response.statusCode(), method + " " + object);
            return response.body();
        }
    }

    private boolean exists(String path) {
        try {
            return namespace.stat(MOUNT, EntryPath.of(path), 0) != null;
        } catch (NamespaceException e) {
            assertEquals(Reason.NOT_FOUND, e.reason());
            return false;
        }
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void theManualImportsWithACredentialsFile() throws IOException {
        String page = Files.readString(SourceTree.resolve("docs/reference/object-stores.md"));
        Path credentials = Files.writeString(directory.resolve("keys"),
                page.replaceFirst("(?s).*?```ini\n(.*?)```.*", "$1")
                        .replace("ACCESS_KEY", Minio.ACCESS_KEY).replace("SECRET_KEY", Minio.SECRET_KEY));
        String command = page.replaceFirst("(?s).*?```sh\nnokv (.*?) credentials\n.*", "$1")
                .replace("s3://photos", "s3://" + bucket).replace("http://localhost:9000", minio.endpoint().toString());
        CapturedRun.of((command + " " + credentials + " --addr " + server.grpcAddress()).split(" ", -1)).expect(0);
        assertTrue(exists("/photos/in/a"));
    }

    @Test
    void aWriteThroughTheGatewayOutlastsThrottling() throws Exception {
        URI object = gateway(contents());
        proxy.inject("GET .*/owner", Collections.nCopies(Tier.size(5, 12), THROTTLE));
        proxy.inject("PUT .*/blobs/../", EVERY_FAULT);
        send("PUT", object, 200);
        proxy.inject("GET .*/blobs/../", EVERY_FAULT);
        assertArrayEquals(BYTES, send("GET", object, 200));
        // After a success, the shortcut for reads meets the fault.
        for (Fault fault : Fault.values()) {
            proxy.inject("GET .*/blobs/../", List.of(fault));
            assertArrayEquals(BYTES, send("GET", object, 200));
        }
        proxy.assertAllInjected();
    }

    @Test
    void theGatewayAsksItsClientToSlowDownWhenItsRetriesEnd() throws Exception {
        URI object = gateway(contents(0));
        proxy.inject("PUT .*/blobs/../", Collections.nCopies(10, CUT_REQUEST));
        assertContains(new String(send("PUT", object, 503), UTF_8), "SlowDown");
        send("GET", object, 404);
    }

    @Test
    void theGatewayReadsLocationsWithARotatedKey() throws Exception {
        URI object = gateway(contents());
        run("import BUCKET/in --path /data --addr SERVER").expect(0);
        assertArrayEquals(BYTES, send("GET", object, 200));
        proxy.rotateKey();
        assertArrayEquals(BYTES, send("GET", object, 200));
        // A file that is being rewritten does not end the use of its key.
        Files.writeString(proxy.credentials(), "[default]\naws_access_key_id = half");
        proxy.inject("GET", List.of(THROTTLE, THROTTLE, THROTTLE));
        assertArrayEquals(BYTES, send("GET", object, 200));
    }

    @Test
    void blobsAreCheckedAndDeleted() throws Exception {
        direct.client().putObject(put -> put.bucket(bucket).key("blobs/owner"),
                RequestBody.fromString(namespace.contents().ownership(MOUNT).owner()));
        namespace.contents().abortUploads(MOUNT, namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().stream()
                .peek(blob -> put("blobs/" + blob.toString().substring(0, 2) + "/" + blob)).toList());
        assertEquals(2, keys("blobs/").size());
        proxy.inject("GET .*list-type", EVERY_FAULT);
        run("blobs check --addr SERVER").expect(0);
        proxy.inject("POST .*delete", EVERY_FAULT);
        run("blobs collect --addr SERVER").expect(0);
        assertEquals(List.of("blobs/owner"), keys("blobs/"));
        proxy.assertAllInjected();
    }

    @Test
    void aFollowerContinuesWithARotatedKey() throws Exception {
        proxy.inject("GET .*list-type", EVERY_FAULT.subList(0, 5));
        CompletableFuture<CapturedRun> follower = CompletableFuture.supplyAsync(
                () -> run("import BUCKET/in --path / --addr SERVER --follow --compare-every 1s"),
                work -> Thread.ofPlatform().daemon().start(work));
        for (String name : List.of("a", "b")) {
            put("in/" + name);
            Await.until("the import of " + name, () -> {
                assertFalse(follower.isDone(), () -> follower.join().err());
                return exists("/" + name);
            });
            proxy.rotateKey();
        }
        CapturedRun.of("sql", "jdbc:nokv://" + server.jdbcAddress(), "-e", "SELECT drop_source('/')")
                .expect(0);
        assertContains(follower.join().err(), "the source was dropped");
        proxy.assertAllInjected();
    }

    @Test
    void aBackupIsWrittenAndRestored() {
        run("import BUCKET/in --path / --addr SERVER").expect(0);
        proxy.inject("PUT .*/backups/(?!LOCK|lock)", EVERY_FAULT);
        proxy.inject("HEAD", List.of(EXPIRE_KEY));
        run("backup BUCKET/backups --addr SERVER").expect(0);
        proxy.inject("GET /[^?]*/backups/", EVERY_FAULT);
        String restored = directory.resolve("restored").toString();
        run("restore BUCKET/backups", "--data", restored).expect(0);
        assertContains(CapturedRun.of("export", "-", "--data", restored).expect(0).out(), "/in/a");
        proxy.assertAllInjected();
    }

    @Test
    void anUploadInPartsSurvivesTheLossOfItsLastResponse() {
        byte[] large = bytes(9 << 20);
        proxy.inject("PUT .*partNumber=2", List.of(CUT_RESPONSE, EXPIRE_KEY));
        proxy.inject("POST .*uploadId", List.of(CUT_RESPONSE));
        try (S3Connection s3 = new S3Connection(
                new S3Settings(URI.create(proxy.endpoint()), Minio.REGION, proxy.credentials(), null, false),
                _ -> {})) {
            S3Upload upload = s3.upload("s3://" + bucket + "/large");
            upload.write(large, 0, large.length);
            upload.commit();
        }
        assertArrayEquals(large,
                direct.client().getObjectAsBytes(get -> get.bucket(bucket).key("large")).asByteArray());
        proxy.assertAllInjected();
    }

    @Test
    void aMissingPermissionIsNotRetried() throws Exception {
        MountContents contents = contents();
        contents.claimStore(false);
        proxy.denyAccess();
        int before = proxy.requests();
        assertContains(assertThrows(IOException.class, () -> contents.claimStore(false)).getMessage(), "AccessDenied");
        assertEquals(before + 1, proxy.requests());
    }

    @Test
    void theCommandsTrustAPrivateAuthorityAndPayForRequests() throws Exception {
        useTlsAndRequesterPays();
        String authority = Certificates.file("ca.crt").toString();
        assertContains(run("import BUCKET/in --addr SERVER --requester-pays").expect(3).err(), "--ca-bundle");
        assertContains(run("import BUCKET/in --addr SERVER", "--ca-bundle", authority).expect(1).err(), "AccessDenied");
        assertContains(run("import BUCKET/in --addr SERVER", "--ca-bundle", proxy.credentials().toString()).expect(1)
                .err(), "cannot read the certificates");
        for (String command : List.of("import BUCKET/in", "backup BUCKET/backups", "blobs claim", "blobs check")) {
            run(command + " --addr SERVER --requester-pays", "--ca-bundle", authority).expect(0);
        }
    }

    private S3Proxy proxyWithCertificate(String name, int port) throws IOException {
        ServerTls tls = ServerTls.open(Certificates.of(name), List::of);
        opened.register(tls);
        S3Proxy secure = new S3Proxy(minio.endpoint(), proxy.credentials(), tls.operators().context(), port);
        secure.requireRequesterPays();
        return secure;
    }

    @ParameterizedTest
    @CsvSource({"renewed, true", "elsewhere, false", "stranger, false"})
    void theShortcutForReadsVerifiesTheCertificateAndPaysForRequests(String certificate, boolean isValid)
            throws Exception {
        byte[] into = new byte[BYTES.length];
        try (HeldPorts port = new HeldPorts(1);
                S3Clients clients = S3Clients.open(new S3Settings(URI.create("https://127.0.0.1:" + port.get(0)),
                        Minio.REGION, proxy.credentials(), null, false).withCaBundle(Certificates.file("ca.crt"))
                        .withRequesterPays(true))) {
            try (S3Proxy _ = proxyWithCertificate("server", port.get(0))) {
                S3Objects.read(clients, bucket, "in/a", null, 0, new byte[1]);
            }
            try (S3Proxy next = proxyWithCertificate(certificate, port.get(0))) {
                assertEquals(isValid, clients.tryRead(bucket, "in/a", null, 0, into) != null);
                assertEquals(isValid ? 1 : 0, next.requests());
                assertArrayEquals(isValid ? BYTES : new byte[BYTES.length], into);
            }
        }
    }

    @Test
    void aScheduledBackupTrustsAPrivateAuthorityAndPaysForRequests() throws Exception {
        useTlsAndRequesterPays();
        Path file = Files.writeString(directory.resolve("nokv.json"), """
                {"backup": {"destination": "s3://%s/scheduled", "endpoint": "%s", "credentialsFile": "%s",
                            "caBundle": "%s", "requesterPays": true}}
                """.formatted(bucket, proxy.endpoint(), proxy.credentials(), Certificates.file("ca.crt")));
        try (LocalServer scheduled = LocalServer.start(directory.resolve("scheduled"),
                ConfigFile.find(file, directory).withPorts(null, 0, 0, 0).withPostgresPort(0))) {
            Await.until("the scheduled backup",
                    () -> scheduled.database().namespace().contents().holds().stream()
                            .anyMatch(hold -> hold.isFinished()));
        }
        assertFalse(keys("scheduled/").isEmpty());
    }

    @Test
    void pythonFollowsTheSamePolicy() throws Exception {
        Path python = Programs.installed("fsspec/bin/python");
        Tools.require("the conda-forge environment fsspec", Files.isExecutable(python));
        run("import BUCKET/in --path / --addr SERVER").expect(0);
        useTlsAndRequesterPays();
        proxy.inject("PUT .*/blobs/../", EVERY_FAULT);
        proxy.inject("GET .*/blobs/../", EVERY_FAULT);
        proxy.inject("HEAD .*/blobs/owner", List.of(EXPIRE_KEY));
        proxy.inject("GET .*/in/a", List.of(CUT_RESPONSE, CUT_RESPONSE, EXPIRE_KEY));
        proxy.inject("DELETE", List.of(CUT_RESPONSE, EXPIRE_KEY));
        proxy.inject("GET .*/blobs/00/0{32}", Collections.nCopies(2, THROTTLE));
        ProcessBuilder command = new ProcessBuilder(python.toString(), "-B",
                Path.of(getClass().getResource("through_proxy.py").toURI()).toString(), server.grpcAddress());
        command.environment().clear();
        command.environment().putAll(Map.of("PYTHONPATH", SourceTree.resolve("clients/python/src").toString(), "HOME",
                directory.toString(), "AWS_EC2_METADATA_DISABLED", "true", "AWS_ENDPOINT_URL", proxy.endpoint(),
                "AWS_SHARED_CREDENTIALS_FILE", proxy.credentials().toString(), "AWS_CA_BUNDLE",
                Certificates.file("ca.crt").toString()));
        try (ChildProcess child = new ChildProcess(command, directory.resolve("python.log"))) {
            assertEquals(0, child.endInput(), child::errors);
        }
        assertEquals(List.of("blobs/owner"), keys("blobs/"));
        proxy.assertAllInjected();
    }
}
