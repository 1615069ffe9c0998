package io.nokv.gateway.s3;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static io.nokv.gateway.s3.GatewayFixture.fails;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.gateway.ManualExamples;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** The meaning of symlinks and of recreated buckets in each kind of request, and requests that are unusual but valid. */
@Tag(Tier.SYSTEM)
class S3KeysTest {
    @TempDir
    static Path directory;

    private static GatewayFixture t;
    private static S3Server anonymous;

    @BeforeAll
    static void start() throws IOException {
        t = new GatewayFixture(directory);
        anonymous = S3Server.start(t.own, MOUNT, t.contents, S3ServerOptions.onLoopback(0, null));
    }

    @AfterAll
    static void stop() {
        anonymous.close();
        t.close();
    }

    private static void symlink(String path, String target) {
        t.own.apply(Change.create(MOUNT, EntryPath.of(path), NewInode.symlink(target.getBytes(UTF_8))), null);
    }

    @Test
    void aRenamedSymlinkGivesTheSameBytesOrStays() {
        t.bucket("links", "v7", "other/v7");
        symlink("/links/latest", "v7");
        symlink("/links/chain", "latest");
        for (String move : List.of("latest v7", "latest empty/latest", "latest other/latest", "chain latest",
                "chain v7")) {
            String[] keys = move.split(" ", -1);
            fails("InvalidRequest", () -> t.rename("links", keys[0], keys[1]));
        }
        t.rename("links", "latest", "newest");
        assertEquals("v7", t.get("links", "newest"));
        fails("InvalidRequest", () -> t.rename("links", "chain", "v7"));
        assertEquals(List.of("chain", "newest", "other/v7", "v7"), t.list("links"));
    }

    @Test
    void aReadableKeyIsNeverReportedAsDeleted() {
        t.bucket("through", "v7/file");
        symlink("/through/latest", "v7");
        symlink("/through/loop", "loop");
        fails("PathConflict", () -> t.s3.deleteObject(delete -> delete.bucket("through").key("latest/file")));
        assertEquals("PathConflict", t.delete("through", List.of("latest/file")).errors().getFirst().code());
        fails("PathConflict", () -> t.rename("through", "latest/file", "moved"));
        fails("PathConflict", () -> t.put("through", "latest/file", "new"));
        assertEquals("v7/file", t.get("through", "latest/file"));
        fails("NoSuchKey", () -> t.get("through", "loop"));
    }

    @ParameterizedTest
    @CsvSource({"5-9223372036854775806, 56789", "5-9223372036854775807, 56789", "-99999999999999999999, 0123456789"})
    void aRangeMayEndAtAnyNumber(String range, String expected) {
        t.bucket("r" + range, "0123456789");
        assertEquals(expected,
                t.s3.getObjectAsBytes(get -> get.bucket("r" + range).key("0123456789").range("bytes=" + range))
                        .asUtf8String());
    }

    @Test
    void aRepeatedParameterIsSignedTwice() {
        t.bucket("repeats", "a", "b");
        Function<String, Integer> count = second -> t.s3
                .listObjectsV2(list -> list.bucket("repeats")
                        .overrideConfiguration(more -> more.putRawQueryParameter("prefix", List.of("b", second))))
                .keyCount();
        assertEquals(1, count.apply("b"));
        fails("InvalidArgument", () -> assertEquals(0, count.apply("a")));
    }

    @ParameterizedTest
    @CsvSource({"501, x-amz-acl: public-read|Expect: 100-continue|Content-Length: 1||",
            "404, Expect: 100-continue|Content-Length: 1000000||", "400, Transfer-Encoding: chunked||x|"})
    void theFirstResponseToARejectedUploadIsItsError(int status, String rest) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), anonymous.port())) {
            socket.getOutputStream().write(("PUT /missing/key HTTP/1.1|" + rest).replace("|", "\r\n").getBytes(UTF_8));
            assertEquals("HTTP/1.1 " + status, new String(socket.getInputStream().readNBytes(12), UTF_8));
        }
    }

    /** Sends a request line as it is, and returns the whole response. */
    private static String send(byte[] line) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), anonymous.port())) {
            socket.getOutputStream().write(line);
            socket.getOutputStream().write(" HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void unescapedBytesInTheUrlAreUtf8() throws IOException {
        t.bucket("raw", "café/a b", "café/日本");
        assertTrue(send("GET /raw?list-type=2&prefix=café/".getBytes(UTF_8)).contains("<KeyCount>2</KeyCount>"));
        assertTrue(send("GET /raw/café/a%20b".getBytes(UTF_8)).endsWith("café/a b"));
        assertTrue(send("DELETE /raw/café/日本".getBytes(UTF_8)).contains(" 204 "));
        assertTrue(send("DELETE /raw/café/a%20b".getBytes(ISO_8859_1)).contains("the URL is not valid UTF-8"));
        assertEquals(List.of("café/a b"), t.list("raw"));
    }

    private static BufferedReader open(String url) throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setReadTimeout(40_000);
        return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
    }

    /** Returns the next line, unless there are only heartbeats. */
    private static String next(BufferedReader events) {
        return events.lines().limit(4).filter(line -> !line.isEmpty()).findFirst().orElse("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "renamed"})
    void aStreamEndsWithItsBucket(String bucket) throws IOException {
        t.bucket(bucket);
        try (BufferedReader events = open("http://127.0.0.1:" + anonymous.port() + "/" + bucket + "?events")) {
            if (bucket.equals("deleted")) {
                t.s3.deleteBucket(delete -> delete.bucket(bucket));
            } else {
                t.own.apply(Change.rename(MOUNT, EntryPath.of("/" + bucket), EntryPath.of("/former"),
                        Mutation.RenameMode.NO_REPLACE), null);
                t.put("former", "elsewhere", "");
            }
            t.bucket(bucket, "new");
            assertTrue(next(events).contains("CursorExpired"));
        }
    }

    @Test
    void eventsPassThroughNginx() throws IOException {
        t.bucket("proxied");
        try (Nginx nginx = new Nginx(directory.resolve("nginx"), anonymous.port());
                BufferedReader events = open(nginx.endpoint() + "/proxied?events")) {
            t.put("proxied", "key", "");
            assertTrue(next(events).contains("s3:ObjectCreated:Put"));
        }
    }

    @Test
    void theExamplesOfTheManualRunAsWritten() throws Exception {
        ManualExamples.run("docs/reference/s3.md", Map.of("127.0.0.1:9000", "127.0.0.1:" + anonymous.port()), "");
    }

    @Test
    void theFilterOfTheManualReportsAPublishedPrefix() throws IOException {
        String filter = Pattern.compile("events=s3:[^`]+")
                .matcher(Files.readString(SourceTree.resolve("docs/reference/s3.md"))).results().findFirst()
                .orElseThrow().group();
        t.bucket("runs", "tmp/a");
        try (BufferedReader events = open("http://127.0.0.1:" + anonymous.port() + "/runs?prefix=done/&" + filter)) {
            t.rename("runs", "tmp/", "done/");
            t.put("runs", "done/later", "");
            assertTrue(next(events).contains("s3:PrefixCreated:Move"));
        }
    }

    @Test
    void aCopyInPartsHasTheDigestOfItsPartsAndSharesTheBlobs() throws Exception {
        t.bucket("copies", "first");
        byte[] bytes = new byte[11 << 20];
        new Random(1).nextBytes(bytes);
        // The blobs of the fixture are too small to be shared by a part.
        try (MountContents contents = MountContents.open(t.own, MOUNT, ContentOptions.DEFAULT);
                StagedContent staged = contents.stage(0)) {
            staged.write(bytes);
            t.own.transact(MountContents.replace(MOUNT, t.inode("/copies/first"), staged.finish()), null);
            staged.committed();
        }
        MessageDigest ofParts = MessageDigest.getInstance("MD5");
        for (int from : List.of(0, bytes.length / 2)) {
            ofParts.update(
                    MessageDigest.getInstance("MD5").digest(Arrays.copyOfRange(bytes, from, from + bytes.length / 2)));
        }
        String etag = '"' + HexFormat.of().formatHex(ofParts.digest()) + "-2\"";
        long written = t.contents.traffic().writtenBytes();
        assertEquals(etag, copyInParts("first", "second", bytes.length));
        assertEquals(etag, copyInParts("second", "third", bytes.length));
        assertEquals(written, t.contents.traffic().writtenBytes());
        assertArrayEquals(bytes, t.s3.getObjectAsBytes(get -> get.bucket("copies").key("third")).asByteArray());
    }

    /** Returns the ETag of the copy, whose completion is repeated. */
    private static String copyInParts(String from, String to, int size) {
        String id = t.s3.createMultipartUpload(create -> create.bucket("copies").key(to)).uploadId();
        List<CompletedPart> parts = IntStream.of(1, 2)
                .mapToObj(number -> CompletedPart.builder().partNumber(number).eTag(t.s3
                        .uploadPartCopy(copy -> copy.sourceBucket("copies").sourceKey(from).destinationBucket("copies")
                                .destinationKey(to)
                                .uploadId(id).partNumber(number)
                                .copySourceRange("bytes=" + (number - 1) * size / 2 + "-" + (number * size / 2 - 1)))
                        .copyPartResult().eTag()).build())
                .toList();
        Supplier<String> complete = () -> t.s3
                .completeMultipartUpload(
                        end -> end.bucket("copies").key(to).uploadId(id).multipartUpload(all -> all.parts(parts)))
                .eTag();
        String etag = complete.get();
        assertEquals(etag, complete.get());
        return etag;
    }
}
