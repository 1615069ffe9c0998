package io.nokv.server.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.load.follow.TreeChurn;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.load.TreeText;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Imports and follows buckets of real S3 services, through the command and SQL. */
@Tag(Tier.SYSTEM)
class BucketFollowTest {
    private static final String SECRET = "the-webhook's-secret";
    private static final String PATHS = "SELECT path FROM files WHERE path > '/' ORDER BY path";

    @TempDir
    private Path directory;
    private LocalServer server;
    private Namespace namespace;
    private int imports;

    @BeforeEach
    void start() {
        server = LocalServer.start(directory.resolve("data"));
        namespace = server.database().namespace();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private CapturedRun run(Bucket bucket, String... more) {
        return CapturedRun.of(Stream.of(List.of("import", "s3://source/in", "--addr", server.grpcAddress()),
                bucket.arguments(), List.of(more),
                List.of(more).contains("--path") || List.of(more).contains("--same-path")
                        ? List.<String>of()
                        : List.of("--path", "/"))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    private CompletableFuture<CapturedRun> follow(Bucket bucket, String... more) throws SQLException {
        CompletableFuture<CapturedRun> follower = CompletableFuture.supplyAsync(
                () -> run(bucket, Stream.concat(Stream.of("--follow"), Stream.of(more)).toArray(String[]::new)),
                work -> Thread.ofPlatform().daemon().start(work));
        Await.until("the first comparison", () -> {
            assertTrue(!follower.isDone(), () -> follower.join().err());
            return !sql("SELECT path FROM sources WHERE compared_at IS NOT NULL").isEmpty();
        });
        return follower;
    }

    private void drop(CompletableFuture<CapturedRun> follower) throws SQLException {
        assertEquals(List.of("s3://source/in/"), sql("SELECT drop_source('/')"));
        assertTrue(follower.join().expect(1).err().contains("the source was dropped"), follower.join().err());
    }

    private List<String> sql(String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Statement statement = connection.createStatement()) {
            for (ResultSet rows = statement.execute(query) ? statement.getResultSet() : null; rows != null
                    && rows.next();) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    private Content content(String mount, String path) {
        return namespace.contents()
                .read(mount, namespace.lookupPath(mount, path.getBytes(UTF_8), false, 0).inode(), 0, 0, 1, 0).content();
    }

    private void assertEqualsImport(Bucket bucket) {
        String fresh = "fresh" + ++imports;
        run(bucket, "--mount", fresh).expect(0);
        assertEquals(TreeText.brief(namespace, fresh), TreeText.brief(namespace, "default"));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private static int post(URI webhook, String secret, String body) throws Exception {
        return send(HttpRequest.newBuilder(webhook).header("Authorization", secret)
                .POST(HttpRequest.BodyPublishers.ofString(body))).statusCode();
    }

    @Test
    void aSourceCountsItsNoncurrentBytes() throws Exception {
        String counts = "SELECT rejected_keys || ' ' || noncurrent_bytes FROM nokv.imports";
        try (Minio minio = Minio.start(directory); Bucket bucket = new Bucket(minio.endpoint(), directory, true)) {
            List.of("1", "22", "4444").forEach(text -> bucket.put("in/d/f", text));
            bucket.put("in/deleted", "88888888");
            bucket.delete("in/deleted");
            run(bucket, "--same-path");
            assertEquals(List.of("s3://source/in/d/f"),
                    sql("SELECT source_path FROM files WHERE path = '/source/in/d/f' AND source_host IS NULL"));
            assertEquals(List.of("0 11"), sql(counts));
            sql("SELECT drop_source('/source/in', true)");
            assertEquals(List.of("/source", "/source/in"), sql(PATHS));
            assertEquals(List.of(), sql("SELECT name FROM nokv.kept_attributes"));

            CompletableFuture<CapturedRun> follower = follow(bucket, "--delete");
            assertEquals(List.of("0 11"), sql(counts));
            drop(follower);
        }
    }

    @Test
    void anImportPinsVersionsAndBringsTagsAndMetadata() throws Exception {
        try (Minio minio = Minio.start(directory); Bucket bucket = new Bucket(minio.endpoint(), directory, true)) {
            bucket.put("in/a b+c", "old");
            String version = bucket.client
                    .putObject(put -> put.bucket(Bucket.NAME).key("in/a b+c").tagging("split=train")
                            .contentType("image/png").metadata(Map.of("camera", "x1")), RequestBody.fromString("new"))
                    .versionId();
            bucket.put("in/deleted", "gone");
            bucket.delete("in/deleted");
            run(bucket, "--tags", "--metadata").expect(0);
            assertEquals(List.of("/a b+c"), sql(PATHS));
            Content pinned = content("default", "/a b+c");
            assertEquals(version, pinned.versionId());
            assertEquals("22af645d1859cb5ca6da0c484f1f37ea", pinned.etag());
            String details = "SELECT name || '=' || text FROM xattrs"
                    + " WHERE name NOT IN ('nokv.imported', 'user.etag', 'user.storage_class') ORDER BY 1";
            assertEquals(List.of("s3.content-type=image/png", "s3.tag.split=train", "user.camera=x1"), sql(details));

            for (String file : List.of("e.jsonl", "e.parquet")) {
                String export = directory.resolve(file).toString();
                CapturedRun.of("export", export, "--mount", "default", "--addr", server.grpcAddress()).expect(0);
                CapturedRun.of("load", export, "--mount", file, "--addr", server.grpcAddress()).expect(0);
                assertEquals(pinned, content(file, "/a b+c"));
            }
            Path listing = Files.writeString(directory.resolve("plain.csv"),
                    "bucket,key,size,etag\nsource,in/a b+c,3," + pinned.etag() + "\n");
            CapturedRun
                    .of("load", listing.toString(), "--strip-prefix", "in/", "--sync", "--addr", server.grpcAddress())
                    .expect(0);
            assertEquals(pinned, content("default", "/a b+c"), "a list without versions has dropped the pin");

            sql("INSERT INTO xattrs (inode, name, text) VALUES (INODE_OF('/a b+c'), 'user.label', 'cat')");
            version = bucket.client.putObject(put -> put.bucket(Bucket.NAME).key("in/a b+c").contentType("text/plain"),
                    RequestBody.fromString("NEW")).versionId();
            run(bucket, "--tags", "--metadata").expect(0);
            assertEquals(version, content("default", "/a b+c").versionId());
            assertEquals(List.of("s3.content-type=text/plain", "user.label=cat"),
                    sql(details.replace("NOT IN (", "NOT IN ('user.bucket', ")));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SLOW)
    void aParallelListingOfMinioEqualsASerialOne(boolean isVersioned) throws Exception {
        try (Minio minio = Minio.start(directory);
                Bucket bucket = new Bucket(minio.endpoint(), directory, isVersioned)) {
            IntStream.range(0, 3_600).parallel()
                    .forEach(
                            i -> bucket.put("in/d" + i % 6 + (i % 50 == 0 ? "-" : i % 50 == 1 ? " +/" : "/") + i, "x"));
            run(bucket, "--scan-threads", "1").expect(0);
            assertEquals(List.of("3600"), sql("SELECT count(*) FROM files WHERE type = 'FILE'"));
            assertEqualsImport(bucket);
        }
    }

    @Test
    void theWebhookOfMinioKeepsTheDirectoryCurrent() throws Exception {
        int port = HeldPorts.reserve();
        URI webhook = URI.create("http://127.0.0.1:" + port + "/");
        Path secret = Files.writeString(directory.resolve("secret"), "\uFEFF" + SECRET + "\r\n");
        try (Minio minio = Minio.start(directory,
                Map.of("MINIO_NOTIFY_WEBHOOK_ENABLE_NOKV", "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_NOKV",
                        webhook.toString(),
                        "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_NOKV", SECRET));
                Bucket bucket = new Bucket(minio.endpoint(), directory, true)) {
            bucket.put("in/old/deep/file", "1");
            bucket.put("in/marked/", "");
            bucket.put("in/marked/file", "1");
            CompletableFuture<CapturedRun> follower = follow(bucket, "--events", "webhook://127.0.0.1:" + port,
                    "--webhook-secret-file", secret.toString());
            List<String> compared = sql("SELECT compared_at FROM sources");

            sql("INSERT INTO nokv.journals (mount) VALUES (current_database())");
            bucket.put("in/unannounced", "no event");
            bucket.notify("arn:minio:sqs::NOKV:webhook");
            bucket.put("in/new/a b+c%.jpg", "22");
            bucket.copy("in/new/a b+c%.jpg", "in/copy");
            bucket.put("outside", "x");
            bucket.delete("in/old/deep/file");
            bucket.delete("in/marked/file");
            List<String> expected = List.of("/copy", "/marked", "/new", "/new/a b+c%.jpg");
            Await.until("the events are applied", () -> sql(PATHS).equals(expected));
            assertEquals(List.of(Minio.ACCESS_KEY), sql("SELECT principal FROM changes WHERE path = '/old/deep/file'"));

            String forged = "{\"Records\": [{\"eventName\": \"s3:ObjectRemoved:Delete\","
                    + " \"s3\": {\"bucket\": {\"name\": \"source\"}, \"object\": {\"key\": \"in%2Fcopy\"}}}]}";
            assertEquals(200, post(webhook, SECRET, forged));
            sql("SELECT wait_for_source('/', false)");
            assertEquals(expected, sql(PATHS));
            assertEquals(compared, sql("SELECT compared_at FROM sources"));

            assertEquals(400, post(webhook, SECRET, "{\"Records\": 1"));
            assertEquals(401, post(webhook, "Bearer wrong", forged));
            Await.until("the rejections are reported", () -> sql("SELECT rejected_events FROM sources"
                    + " WHERE problem LIKE '%the secret is wrong%' AND last_event_at IS NOT NULL")
                    .equals(List.of("2")));
            // Events are being rejected, so even this wait compares.
            sql("SELECT wait_for_source('/', false)");
            assertTrue(sql(PATHS).contains("/unannounced"));
            assertEquals(200, post(webhook, SECRET, forged));

            sql("SELECT wait_for_source('/')");
            assertEqualsImport(bucket);
            assertEquals(List.of("/ s3://source/in/ webhook true"), sql("SELECT path || ' ' || address || ' ' || events"
                    + " || ' ' || (follower IS NOT NULL AND lag_ms >= 0 AND problem IS NULL) FROM sources"));
            String metrics = send(HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + "/metrics")))
                    .body();
            for (String name : List.of("active", "problem", "lag_seconds", "comparison_age_seconds", "open_problems",
                    "rejected_events_total", "repaired_entries", "event_age_seconds")) {
                assertTrue(metrics.matches("(?s).*\nnokv_source_" + name + "\\{mount=\"\\w+\",directory=\"\\d+\"} .*"),
                        name);
            }
            drop(follower);
            assertTrue(assertThrows(SQLException.class, () -> sql("SELECT wait_for_source('/')")).getMessage()
                    .contains("follows no source"));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void comparisonsCoverManyPagesAndAMissingBucketDeletesNothing() throws Exception {
        try (Minio minio = Minio.start(directory); Bucket bucket = new Bucket(minio.endpoint(), directory, false)) {
            List<String> keys = Stream.iterate(0, i -> i + 1).limit(2_300)
                    .map(i -> "in/d" + i % 7 + (i % 2 == 0 ? "/" : "-") + i).toList();
            keys.forEach(key -> bucket.put(key, "x"));
            CompletableFuture<CapturedRun> follower = follow(bucket);
            assertEqualsImport(bucket);
            keys.stream().filter(key -> !key.startsWith("in/d6")).forEach(bucket::delete);
            sql("SELECT wait_for_source('/')");
            assertEqualsImport(bucket);
            drop(follower);

            keys.stream().filter(key -> key.startsWith("in/d6")).forEach(bucket::delete);
            bucket.put("in/last", "x");
            follower = follow(bucket, "--delete", "--compare-every", "100ms");
            minio.kill();
            TreeChurn.delete(directory.resolve("minio-data"));
            Files.createDirectory(directory.resolve("minio-data"));
            minio.restart();
            Await.until("the problem", () -> sql("SELECT problem FROM sources").toString().contains("NoSuchBucket"));
            assertEquals(List.of("/last"), sql(PATHS));
            drop(follower);
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void anSqsQueueKeepsTheDirectoryCurrent() throws Exception {
        Path program = Programs.installed("moto/bin/moto_server");
        Tools.require("moto", Files.isExecutable(program));
        int port = HeldPorts.reserve();
        URI endpoint = URI.create("http://127.0.0.1:" + port);
        ProcessBuilder command = new ProcessBuilder(program.toString(), "-H", "127.0.0.1", "-p", String.valueOf(port))
                .redirectErrorStream(true).redirectOutput(directory.resolve("moto.log").toFile());
        command.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        Process moto = command.start();
        try {
            Await.until("moto listens", () -> {
                try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    return true;
                } catch (IOException _) {
                    return false;
                }
            });
            try (Bucket bucket = new Bucket(endpoint, directory, true);
                    SqsClient sqs = bucket.clients.configure(SqsClient.builder(), endpoint).endpointOverride(endpoint)
                            .build()) {
                String queue = sqs.createQueue(create -> create.queueName("events")).queueUrl();
                assertTrue(run(bucket, "--follow", "--events", queue + "-missing").expect(1).err()
                        .contains("cannot read the queue"));
                bucket.notify("arn:aws:sqs:us-east-1:123456789012:events");
                bucket.put("in/old", "1");
                CompletableFuture<CapturedRun> follower = follow(bucket, "--events", queue);
                bucket.put("in/dir/a b+c", "22");
                bucket.delete("in/old");
                sqs.sendMessage(send -> send.queueUrl(queue).messageBody("""
                        {"Type": "Notification", "Message": "{\\"detail\\": {\\"bucket\\": {\\"name\\": \\"source\\"},\
                         \\"object\\": {\\"key\\": \\"in/old\\"}}}"}"""));
                Await.until("the events are applied", () -> sql(PATHS).equals(List.of("/dir", "/dir/a b+c")));
                drop(follower);
            }
        } finally {
            moto.destroyForcibly().waitFor();
        }
    }

    @Test
    void optionsThatDoNotFitAreRejected() {
        String tree = directory.toString();
        Map.of(List.of(tree, "--follow"), "--follow requires a running server", List.of(tree, "--events", "stdin"),
                "require --follow", List.of(tree, "--follow", "--events", "webhook://127.0.0.1:1"),
                "cannot be used with a directory", List.of("s3://b", "--follow", "--events", "webhook://127.0.0.1:1"),
                "require each other", List.of(tree, "--follow", "--events", "kafka"), "--events must be",
                List.of(tree, "--scan-threads", "0"), "between 1 and 256", List.of(tree, "--tags"),
                "require an s3:// source")
                .forEach((arguments, message) -> assertTrue(
                        CapturedRun.of(Stream.concat(Stream.of("import"), arguments.stream()).toArray(String[]::new))
                                .expect(2).err().contains(message),
                        message));
    }
}
