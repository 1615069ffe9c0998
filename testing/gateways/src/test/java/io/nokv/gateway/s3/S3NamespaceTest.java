package io.nokv.gateway.s3;

import static io.nokv.gateway.EmbeddedNamespace.MOUNT;
import static io.nokv.gateway.s3.GatewayFixture.fails;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Renames, tags, batches, checksums and the files of other clients, through the AWS SDK. */
@Tag(Tier.SYSTEM)
class S3NamespaceTest {
    @TempDir
    static Path directory;
    private static GatewayFixture t;

    @BeforeAll
    static void start() throws IOException {
        t = new GatewayFixture(directory);
    }

    @AfterAll
    static void stop() {
        t.close();
    }

    @Test
    void aKeyOrAPrefixMoves() {
        t.bucket("moves", "a/b/one", "a/two", "old", "marker/");
        long inode = t.inode("/moves/a/b/one");
        t.rename("moves", "/moves/a/b/one", "a/c/d/one");
        t.rename("moves", "moves/a/two", "old");
        t.rename("moves", "a/c/", "x/y z/");
        assertEquals(List.of("marker/", "old", "x/y z/d/one"), t.list("moves"));
        t.rename("moves", "x/y%20z/", "marker/");
        assertEquals(inode, t.inode("/moves/marker/d/one"));
        assertEquals("a/two", t.get("moves", "old"));
        t.own.apply(Change.link(MOUNT, EntryPath.of("/moves/old"), EntryPath.of("/moves/link")), null);
        t.rename("moves", "link", "old");
        assertEquals(List.of("marker/d/one", "old"), t.list("moves"));
    }

    @Test
    void aRejectedRenameChangesNothing() {
        List<String> keys = List.of("a/f", "b/f", "f", "stays/f");
        t.bucket("stays", keys.toArray(String[]::new));
        for (String line : List.of("missing new/f NoSuchKey", "a new NoSuchKey", "f/ new/ NoSuchKey",
                "f/x new NoSuchKey", "a/ b/ PathConflict", "a/ f/ PathConflict", "f a PathConflict",
                "a/f f/x PathConflict", "a/ a/b/ InvalidRequest", "f f InvalidRequest", "a/ new InvalidRequest",
                "/other/f new InvalidArgument", "stays/f new InvalidArgument", "../f new InvalidArgument")) {
            String[] words = line.split(" ", -1);
            assertAll(line, () -> fails(words[2], () -> t.rename("stays", words[0], words[1])));
        }
        fails("NoSuchBucket", () -> t.rename("missing", "f", "g"));
        fails("PreconditionFailed", () -> t.s3
                .renameObject(r -> r.bucket("stays").renameSource("f").key("a/f").destinationIfNoneMatch("*")));
        fails("PreconditionFailed",
                () -> t.s3.renameObject(r -> r.bucket("stays").renameSource("f").key("a/f").destinationIfMatch("0")));
        fails("PreconditionFailed",
                () -> t.s3.renameObject(r -> r.bucket("stays").renameSource("f").key("g").sourceIfMatch("0")));
        assertEquals(keys, t.list("stays"));
        t.s3.renameObject(r -> r.bucket("stays").renameSource("f").key("a/f").sourceIfMatch(t.head("stays", "f").eTag())
                .destinationIfMatch(t.head("stays", "a/f").eTag()));
        assertEquals("f", t.get("stays", "a/f"));
    }

    @Test
    void aRepeatedRenameRunsOnce() {
        t.bucket("once", "from");
        for (int i = 0; i < 2; i++) {
            t.s3.renameObject(r -> r.bucket("once").renameSource("from").key("to").clientToken("token"));
            t.put("once", "from", "later");
        }
        assertEquals("from", t.get("once", "to"));
        fails("IdempotencyParameterMismatch",
                () -> t.s3.renameObject(r -> r.bucket("once").renameSource("from").key("other").clientToken("token")));
    }

    private static void tag(String key, String... pairs) {
        t.s3.putObjectTagging(put -> put.bucket("tags").key(key).tagging(all -> all.tagSet(Stream.of(pairs)
                .map(pair -> pair.split("=", 2))
                .map(pair -> software.amazon.awssdk.services.s3.model.Tag.builder().key(pair[0]).value(pair[1]).build())
                .toList())));
    }

    private static List<String> tags(String key) {
        return t.s3.getObjectTagging(get -> get.bucket("tags").key(key)).tagSet().stream()
                .map(tag -> tag.key() + "=" + tag.value()).toList();
    }

    @Test
    void tagsAreAttributesOfTheirOwn() {
        t.bucket("tags", "folder/");
        t.s3.putObject(put -> put.bucket("tags").key("f").metadata(Map.of("label", "kept")).tagging("label=cat&a%20b"),
                RequestBody.fromString("x"));
        HeadObjectResponse before = t.head("tags", "f");
        assertEquals(2, before.tagCount());
        assertArrayEquals(new byte[]{'c', 'a', 't'},
                t.own.getXattr(MOUNT, t.inode("/tags/f"), XattrName.of("s3.tag.label"), 0));
        t.s3.copyObject(
                copy -> copy.sourceBucket("tags").sourceKey("f").destinationBucket("tags").destinationKey("copy"));
        assertEquals(List.of("a b=", "label=cat"), tags("copy"));
        t.s3.copyObject(copy -> copy.sourceBucket("tags").sourceKey("f").destinationBucket("tags")
                .destinationKey("copy").taggingDirective("REPLACE").tagging("new=1"));
        assertEquals(List.of("new=1"), tags("copy"));

        tag("f", "label=dog", "ü\\x41=<&>");
        for (String[] invalid : List.of(new String[]{"a=1", "a=2"}, new String[]{"=1"},
                new String[]{"k".repeat(129) + "="}, new String[]{"k=" + "v".repeat(257)},
                IntStream.range(0, 11).mapToObj(i -> i + "=").toArray(String[]::new))) {
            fails("InvalidTag", () -> tag("f", invalid));
        }
        fails("NoSuchKey", () -> tag("missing", "a=1"));
        assertEquals(List.of("label=dog", "ü\\x41=<&>"), tags("f"));
        for (String key : List.of("f", "folder/")) {
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                IntStream.range(0, 6).mapToObj(i -> CompletableFuture.runAsync(() -> tag(key, i + "=x"), threads))
                        .toList().forEach(CompletableFuture::join);
            }
            assertEquals(1, tags(key).size());
        }
        t.s3.deleteObjectTagging(delete -> delete.bucket("tags").key("f"));
        assertTrue(before.toBuilder().tagCount(null).build().equalsBySdkFields(t.head("tags", "f")));
        t.delete("tags", List.of("folder/"));
        assertEquals(List.of("copy", "f"), t.list("tags"));
    }

    @Test
    void aBatchHasAResultForEachKey() {
        t.bucket("batch", "a/b/one", "a/two", "kept/f", "marker/", "empty/");
        List<String> valid = List.of("a/", "a/b/one", "marker/missing", "a/two", "a/two", "kept", "kept/f/below",
                "empty/");
        DeleteObjectsResponse response = t.delete("batch", Stream.concat(Stream.of("a//b"), valid.stream()).toList());
        assertEquals(valid, response.deleted().stream().map(DeletedObject::key).toList());
        assertEquals(List.of("a//b InvalidArgument"),
                response.errors().stream().map(error -> error.key() + " " + error.code()).toList());
        assertEquals(List.of("kept/f", "marker/"), t.list("batch"));

        // The directories of these keys exceed the bytes of one batch.
        List<String> deep = IntStream.range(0, 9).mapToObj(i -> i + ("/" + "d".repeat(24)).repeat(40)).toList();
        t.bucket("deep", deep.toArray(String[]::new));
        assertEquals(deep.size(), t.delete("deep", deep).deleted().size());
        assertEquals(List.of(), t.list("deep"));
    }

    @Test
    void concurrentWritesToAnInlineObjectLoseNothing() throws Exception {
        t.bucket("inline");
        t.put("inline", "f", "........");
        long inode = t.inode("/inline/f");
        assertEquals(Content.Kind.INLINE, t.own.contents().read(MOUNT, inode, 0, 0, 1, 0).content().kind());
        assertNotNull(t.head("inline", "f").checksumCRC32());
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Integer> done : threads.invokeAll(IntStream.range(0, 8).<Callable<Integer>>mapToObj(i -> () -> {
                if (i % 2 == 0) {
                    t.append("/inline/f", "+");
                    return i;
                }
                try (StagedContent range = t.contents.stage(inode)) {
                    range.write('0' + i);
                    t.contents.requireExtents(inode);
                    t.own.apply(new Mutation.WriteContent(MOUNT, inode,
                            new ContentChange.Write(List.of(range.finish().extents().getFirst().at(i)))), null);
                    range.committed();
                }
                return i;
            }).toList())) {
                done.get();
            }
        }
        assertEquals(".1.3.5.7++++", t.get("inline", "f"));
        assertNull(t.head("inline", "f").checksumCRC32());
    }

    @Test
    void aCompactionKeepsTheEtag() throws IOException {
        t.bucket("compacted", "f");
        Set<String> etags = new HashSet<>();
        for (int i = 0; i < 16; i++) {
            t.append("/compacted/f", "x");
            assertTrue(etags.add(t.head("compacted", "f").eTag()));
        }
        String etag = t.head("compacted", "f").eTag();
        assertTrue(t.contents.compact(t.inode("/compacted/f")));
        assertEquals(etag,
                t.s3.getObjectAsBytes(get -> get.bucket("compacted").key("f").ifMatch(etag)).response().eTag());
    }

    @ParameterizedTest
    @CsvSource({"CRC32, FULL_OBJECT", "SHA256, COMPOSITE"})
    void aMultipartObjectHasItsPartsAndItsChecksum(ChecksumAlgorithm algorithm, String type) {
        String bucket = algorithm.name().toLowerCase(Locale.ROOT);
        t.bucket(bucket);
        String id = t.s3.createMultipartUpload(create -> create.bucket(bucket).key("f").tagging("a=b")
                .checksumAlgorithm(algorithm.name()).checksumType(type)).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        MessageDigest expected = algorithm.newDigest();
        for (byte[] bytes : List.of(new byte[5 << 20], new byte[]{1, 2, 3})) {
            int number = 2 * parts.size() + 1;
            var part = t.s3.uploadPart(put -> put.bucket(bucket).key("f").uploadId(id).partNumber(number)
                    .checksumAlgorithm(algorithm.name()), RequestBody.fromBytes(bytes));
            assertTrue(part.getValueForField(algorithm.element(), String.class).isPresent());
            parts.add(CompletedPart.builder().partNumber(number).eTag(part.eTag()).checksumCRC32(part.checksumCRC32())
                    .checksumSHA256(part.checksumSHA256()).build());
            expected.update(algorithm.isCrc() ? bytes : algorithm.newDigest().digest(bytes));
        }
        Optional<String> checksum = Optional
                .of(Base64.getEncoder().encodeToString(expected.digest()) + (algorithm.isCrc() ? "" : "-2"));
        long reads = t.contents.traffic().reads();
        assertEquals(checksum,
                t.s3.completeMultipartUpload(
                        end -> end.bucket(bucket).key("f").uploadId(id).multipartUpload(all -> all.parts(parts)))
                        .getValueForField(algorithm.element(), String.class));
        assertEquals(reads, t.contents.traffic().reads());

        t.s3.copyObject(
                copy -> copy.sourceBucket(bucket).sourceKey("f").destinationBucket(bucket).destinationKey("copy"));
        var whole = t.s3.getObjectAsBytes(get -> get.bucket(bucket).key("copy").checksumMode(ChecksumMode.ENABLED))
                .response();
        assertEquals(List.of(checksum, type, 1), List.of(whole.getValueForField(algorithm.element(), String.class),
                whole.checksumTypeAsString(), whole.tagCount()));
        var second = t.s3.getObjectAsBytes(
                get -> get.bucket(bucket).key("copy").partNumber(2).checksumMode(ChecksumMode.ENABLED));
        assertArrayEquals(new byte[]{1, 2, 3}, second.asByteArray());
        assertEquals(2, second.response().partsCount());
        fails("InvalidPartNumber", () -> t.s3.getObjectAsBytes(get -> get.bucket(bucket).key("f").partNumber(3)));
    }

    @Test
    void aNameThatIsNotUtf8CanBeReadByItsListedKey() {
        t.bucket("latin");
        for (String name : List.of("è", "é", "ü/ö")) {
            t.put("latin", "new", name);
            t.own.apply(Change.rename(MOUNT, EntryPath.of("/latin/new"),
                    EntryPath.of(("/latin/" + name).getBytes(StandardCharsets.ISO_8859_1)),
                    Mutation.RenameMode.NO_REPLACE).creatingParents(NewInode.directory(0755)), null);
        }
        List<String> keys = t.list("latin");
        assertEquals(List.of("è", "é", "ü/ö"), keys.stream().map(key -> t.get("latin", key)).toList());
        assertEquals(keys.subList(1, 3),
                t.s3.listObjects(list -> list.bucket("latin").marker(keys.getFirst()).encodingType("url")).contents()
                        .stream().map(S3Object::key).toList());
        t.delete("latin", keys);
        assertEquals(List.of(), t.list("latin"));
    }

    private static HttpResponse<Stream<String>> events(HttpClient http, S3Server gateway, String query)
            throws Exception {
        return http.send(HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + "/events?events&" + query)).build(),
                HttpResponse.BodyHandlers.ofLines());
    }

    @Test
    void eventsAnnounceMovesAndResumeAfterEachLine() throws Exception {
        t.bucket("events");
        try (HttpClient http = HttpClient.newHttpClient();
                S3Server gateway = S3Server.start(t.own, MOUNT, t.contents, S3ServerOptions.onLoopback(0, null))) {
            String cursor = events(http, gateway, "cursor").headers().firstValue("x-nokv-cursor").orElseThrow();
            t.put("events", "d/sub/f", "1");
            t.put("events", "other", "filtered");
            t.put("events", "d/sub/f", "22");
            t.append("/events/d/sub/f", "3");
            t.rename("events", "d/", "e/");
            t.rename("events", "e/sub/", "d/sub/");
            t.own.apply(Change.removeSubtree(MOUNT, EntryPath.of("/events/d")), null);
            for (String expected : List.of("ObjectCreated:Put d/sub/f 1", "ObjectCreated:Put d/sub/f 2",
                    "ObjectCreated:Put d/sub/f 3", "PrefixRemoved:Move d/ e/", "PrefixCreated:Move d/sub/ e/sub/",
                    "PrefixRemoved:Move d/ ")) {
                try (Stream<String> lines = events(http, gateway, "prefix=d/sub/&cursor=" + cursor).body()) {
                    JsonNode line = new ObjectMapper()
                            .readTree(lines.filter(text -> text.contains("eventName")).findFirst().orElseThrow());
                    JsonNode object = line.at("/Records/0/s3/object");
                    assertEquals("s3:" + expected,
                            line.at("/Records/0/eventName").asText() + " " + object.get("key").asText() + " "
                                    + object.path("size").asText() + object.path("movedTo").asText()
                                    + object.path("movedFrom").asText());
                    cursor = line.get("cursor").asText();
                }
            }
            assertEquals(400, events(http, gateway, "cursor=nonsense").statusCode());
            // The cursors are older than the retention period, of another database, and of another bucket.
            for (String expired : List.of(cursor.replaceFirst("\\w+$", "1"), cursor.replaceFirst("^\\w+", "1"),
                    cursor.replaceFirst("-\\w+-", "-1-"))) {
                assertEquals(410, events(http, gateway, "cursor=" + expired).statusCode(), expired);
            }
            http.shutdownNow();
        }
    }
}
