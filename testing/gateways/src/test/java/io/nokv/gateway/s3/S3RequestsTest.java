package io.nokv.gateway.s3;

import static io.nokv.gateway.EmbeddedNamespace.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.gateway.EmbeddedNamespace;
import io.nokv.server.testing.LocalS3Gateway;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Conditions, rejected headers, checksums and multipart uploads, over HTTP and in one bucket. */
@Tag(Tier.SYSTEM)
class S3RequestsTest {
    private static final String LONG_AGO = "Sat, 01 Jan 2000 00:00:00 GMT";
    private static final String SOURCE = "x-amz-copy-source";
    private static final int PART_BYTES = 5 << 20;
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;
    private static EmbeddedNamespace database;
    private static MountContents blobs;
    private static LocalS3Gateway gateway;

    @BeforeAll
    static void start() throws Exception {
        database = new EmbeddedNamespace(directory.resolve("data"), 3_600_000);
        gateway = LocalS3Gateway.start(database.namespace(), MOUNT, directory.resolve("s3"), Map.of());
        blobs = MountContents.open(database.namespace(), MOUNT,
                ContentOptions.DEFAULT.withBlobDirectory(directory.resolve("s3")));
        ok(send("PUT", "", ""));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        blobs.close();
        database.close();
    }

    private static HttpResponse<String> send(String method, String target, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + "/bucket/" + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return HTTP.send((headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> ok(HttpResponse<String> response) {
        assertEquals(2, response.statusCode() / 100, response::body);
        return response;
    }

    private static void fails(String code, HttpResponse<String> response) {
        assertEquals(code, element("Code", response), response::body);
    }

    private static String element(String name, HttpResponse<String> response) {
        Matcher matcher = Pattern.compile("<" + name + ">([^<]*)<").matcher(response.body());
        return matcher.find() ? matcher.group(1).replace("&quot;", "\"") : "";
    }

    private static String etag(HttpResponse<String> response) {
        return ok(response).headers().firstValue("etag").orElseGet(() -> element("ETag", response));
    }

    private static String get(String key) throws Exception {
        return ok(send("GET", key, "")).body();
    }

    private static <T> List<T> together(int clients, Callable<T> client) throws Exception {
        List<T> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            for (Future<T> result : threads.invokeAll(IntStream.range(0, clients).mapToObj(_ -> client).toList())) {
                results.add(result.get());
            }
        }
        return results;
    }

    // ---- conditions ---------------------------------------------------------------------------------------------

    @Test
    void anImportedObjectThatShrinksGetsAnotherEtag() throws Exception {
        String imported = "0123456789abcdef".repeat(2);
        ok(send("PUT", "imported", "x"));
        Namespace namespace = database.namespace();
        long inode = namespace.lookupPath(MOUNT, "/bucket/imported".getBytes(UTF_8), false, 0).inode();
        namespace.apply(new Mutation.WriteContent(MOUNT, inode, new ContentChange.Replace(
                Content.ofLocation(8, "s3://source/key").withChecksum(imported).withPin("", imported))), null);
        assertEquals('"' + imported + '"', etag(send("GET", "?list-type=2&prefix=imported", "")));
        namespace.apply(new Mutation.SetAttr(MOUNT, inode, null, null, null, 4L, null, null, null), null);
        HttpResponse<String> listing = send("GET", "?list-type=2&prefix=imported", "");
        assertEquals("4", element("Size", listing));
        assertFalse(etag(listing).contains(imported), listing::body);
    }

    @Test
    void aChangeWhoseConditionFailsChangesNothing() throws Exception {
        String etag = etag(send("PUT", "guarded", "kept"));
        ok(send("PUT", "source", "other"));
        for (List<String> condition : List.of(List.of("If-Match", "\"0\""), List.of("If-None-Match", "*"),
                List.of("If-None-Match", etag), List.of("If-Unmodified-Since", LONG_AGO))) {
            String name = condition.get(0);
            String value = condition.get(1);
            fails("PreconditionFailed", send("PUT", "guarded", "lost", name, value));
            fails("PreconditionFailed", send("PUT", "guarded", "", SOURCE, "bucket/source", name, value));
            fails("PreconditionFailed", send("DELETE", "guarded", "", name, value));
            fails("PreconditionFailed",
                    send("PUT", "source", "", SOURCE, "bucket/guarded", SOURCE + "-" + name, value));
        }
        fails("PreconditionFailed", send("DELETE", "guarded", "", "x-amz-if-match-size", "5"));
        fails("PreconditionFailed", send("DELETE", "guarded", "", "x-amz-if-match-last-modified-time", LONG_AGO));
        fails("InvalidArgument", send("DELETE", "guarded", "", "If-Unmodified-Since", "yesterday"));
        for (String condition : List.of("<ETag>\"0\"</ETag>", "<Size>5</Size>",
                "<LastModifiedTime>" + LONG_AGO + "</LastModifiedTime>")) {
            fails("PreconditionFailed",
                    send("POST", "?delete", "<Delete><Object><Key>guarded</Key>" + condition + "</Object></Delete>"));
        }
        fails("NoSuchKey", send("PUT", "absent/key", "x", "If-Match", etag));
        assertEquals("kept", get("guarded"));
        assertEquals("other", get("source"));

        etag = etag(send("PUT", "guarded", "next", "If-Match", etag));
        assertFalse(ok(send("POST", "?delete", "<Delete><Object><Key>guarded</Key><ETag>" + etag
                + "</ETag></Object><Quiet>true</Quiet></Delete>")).body().contains("guarded"));
        etag = etag(send("PUT", "guarded", "anew", "If-None-Match", "*"));
        ok(send("DELETE", "guarded", "", "If-Match", etag, "x-amz-if-match-size", "4"));
        fails("NoSuchKey", send("GET", "guarded", ""));
    }

    @Test
    void deletesAcceptTheHeaderThatBypassesRetention() throws Exception {
        String bypass = "x-amz-bypass-governance-retention";
        ok(send("PUT", "unlocked", "x"));
        ok(send("DELETE", "unlocked", "", bypass, "true"));
        fails("NoSuchKey", send("GET", "unlocked", ""));
        ok(send("PUT", "unlocked", "x"));
        ok(send("POST", "?delete", "<Delete><Object><Key>unlocked</Key></Object></Delete>", bypass, "true"));
        fails("NoSuchKey", send("GET", "unlocked", ""));
        fails("NotImplemented", send("PUT", "unlocked", "x", bypass, "true"));
    }

    @Test
    void aContinuedListingReturnsItsStartAfter() throws Exception {
        for (String key : List.of("paged-a", "paged-b", "paged-c")) {
            ok(send("PUT", key, ""));
        }
        String query = "?list-type=2&prefix=paged-&max-keys=1&start-after=paged-a";
        String token = get(query).split("</?NextContinuationToken>", -1)[1];
        String page = get(query + "&continuation-token=" + token);
        assertTrue(page.contains("<StartAfter>paged-a</StartAfter>"), page);
        assertTrue(page.contains("<Key>paged-c</Key>"), page);
    }

    @Test
    void conditionalPutsLoseNoUpdate() throws Exception {
        int clients = 6;
        int increments = Tier.size(3, 100);
        List<Integer> statuses = together(clients,
                () -> send("PUT", "deep/er/counter", "0", "If-None-Match", "*").statusCode());
        assertEquals(List.of(200, 412, 412, 412, 412, 412), statuses.stream().sorted().toList());
        together(clients, () -> {
            int done = 0;
            while (done < increments) {
                HttpResponse<String> read = send("GET", "deep/er/counter", "");
                HttpResponse<String> put = send("PUT", "deep/er/counter",
                        Integer.toString(Integer.parseInt(read.body()) + 1), "If-Match", etag(read));
                if (put.statusCode() == 200) {
                    done++;
                } else {
                    fails("PreconditionFailed", put);
                }
            }
            return done;
        });
        assertEquals(Integer.toString(clients * increments), get("deep/er/counter"));
    }

    @Test
    void ifRangeGivesTheWholeObjectOnceItHasChanged() throws Exception {
        String etag = etag(send("PUT", "resumed", "first"));
        assertEquals("st", send("GET", "resumed", "", "Range", "bytes=3-", "If-Range", etag).body());
        ok(send("PUT", "resumed", "second"));
        assertEquals("second", send("GET", "resumed", "", "Range", "bytes=3-", "If-Range", etag).body());
    }

    // ---- headers ------------------------------------------------------------------------------------------------

    @Test
    void whatIsNotImplementedIsRejected() throws Exception {
        ok(send("PUT", "plain", "kept", "x-amz-acl", "private", "x-amz-storage-class", "STANDARD"));
        for (String header : List.of("x-amz-write-offset-bytes:4", "x-amz-server-side-encryption:AES256",
                "x-amz-server-side-encryption-customer-algorithm:AES256", "x-amz-acl:public-read",
                "x-amz-storage-class:GLACIER", "x-amz-object-lock-mode:COMPLIANCE",
                "x-amz-checksum-xxhash64:AAAAAAAAAAA=", "x-amz-expected-bucket-owner:1", "x-amz-future:1",
                "Content-Range:bytes 0-3/8", "If-Modified-Since:" + LONG_AGO, "Range:bytes=0-1")) {
            fails("NotImplemented", send("PUT", "plain", "lost", header.split(":", 2)));
        }
        for (String target : List.of("plain?acl", "?tagging", "plain?partNumber=1",
                "plain?versionId=1", "plain?x-amz-acl=public-read", "?versioning")) {
            fails("NotImplemented", send("PUT", target, "lost"));
        }
        for (String target : List.of("plain?acl", "?logging", "?uploads&max-keys=1",
                "?list-type=3",
                "?start-after=a")) {
            fails("NotImplemented", send("GET", target, ""));
        }
        fails("InvalidArgument", send("GET", "?versions&version-id-marker=1", ""));
        fails("NotImplemented", send("GET", "plain", "", "Range", "bytes=0-0,2-2"));
        fails("NotImplemented", send("DELETE", "?tagging", ""));
        fails("NotImplemented", send("POST", "plain?uploads", "", "x-amz-server-side-encryption", "AES256"));
        fails("NotImplemented", send("POST", "?delete", "<Delete><Object><Key>plain</Key><New/></Object></Delete>"));
        fails("NotImplemented", send("PUT", "", "<CreateBucketConfiguration><Tags/></CreateBucketConfiguration>"));
        assertEquals("kept", get("plain"));
    }

    /** The CRCs are the check values of the algorithms. */
    @Test
    void checksumsAreVerified() throws Exception {
        for (Map.Entry<String, String> checksum : Map.of("crc32", "y/Q5Jg==", "crc32c", "4waSgw==", "crc64nvme",
                "rosUhgp5mIg=", "sha1", "98O8HYCOBHMq32eZZczDTKeuNEE=").entrySet()) {
            String header = "x-amz-checksum-" + checksum.getKey();
            ok(send("PUT", "summed", "123456789", header, checksum.getValue()));
            fails("BadDigest", send("PUT", "summed", "123456780", header, checksum.getValue()));
        }
        fails("BadDigest", send("DELETE", "summed", "", "x-amz-checksum-crc32", "y/Q5Jg=="));
        assertEquals("123456789", ok(send("GET", "summed", "", "x-amz-checksum-crc32", "AAAAAA==")).body());
    }

    @Test
    void attributesOfOtherClientsBecomeValidHeaders() throws Exception {
        ok(send("PUT", "attributes", "x"));
        long inode = database.stat("/bucket/attributes").inode();
        database.namespace().transact(List.of(
                new Mutation.SetXattr(MOUNT, inode, XattrName.of("user.lines"), "a\nb".getBytes(UTF_8),
                        Mutation.XattrMode.ANY),
                new Mutation.SetAttr(MOUNT, inode, null, null, null, null, null, 946_684_800_000_000_000L, null)),
                null);
        HttpResponse<String> response = ok(send("GET", "attributes", ""));
        assertEquals(List.of("1"), response.headers().allValues("x-amz-missing-meta"));
        assertEquals(List.of(LONG_AGO), response.headers().allValues("last-modified"));
    }

    // ---- multipart uploads --------------------------------------------------------------------------------------

    private static String begin(String key) throws Exception {
        return key + "?uploadId=" + element("UploadId", ok(send("POST", key + "?uploads", "", "x-amz-meta-a", "b")));
    }

    private static String parts(String... etags) {
        StringBuilder xml = new StringBuilder("<CompleteMultipartUpload>");
        for (int i = 0; i < etags.length; i++) {
            xml.append("<Part><PartNumber>" + (i + 1) + "</PartNumber><ETag>" + etags[i] + "</ETag></Part>");
        }
        return xml + "</CompleteMultipartUpload>";
    }

    private static void assertNoUploads() {
        assertNull(database.namespace()
                .batchLookup(MOUNT, Namespace.ROOT_INODE, List.of(FileName.of(Uploads.DIRECTORY)), 0).getFirst());
    }

    @Test
    void copiedPartsShareTheBlobsOfTheirSource() throws Exception {
        String source = "0123456789abcdef".repeat(PART_BYTES / 16) + "the tail";
        ok(send("PUT", "large", source));
        blobs.collect();
        long stored = EmbeddedNamespace.countBlobs(directory.resolve("s3"));
        String upload = begin("moved");
        String range = SOURCE + "-range";
        for (String invalid : List.of("bytes=0-" + source.length(), "bytes=2-1", "bytes=1-")) {
            fails("InvalidArgument", send("PUT", upload + "&partNumber=1", "", SOURCE, "bucket/large", range, invalid));
        }
        String one = etag(send("PUT", upload + "&partNumber=1", "", SOURCE, "bucket/large", range,
                "bytes=3-" + (PART_BYTES + 2)));
        String two = etag(send("PUT", upload + "&partNumber=2", "", SOURCE, "bucket/large", range, "bytes=1-9"));
        assertEquals("\"25f9e794323b453885f5181f1b624d0b\"", two, "the MD5 of 123456789");
        ok(send("DELETE", "large", ""));
        HttpResponse<String> page = ok(send("GET", upload + "&max-parts=1", ""));
        assertEquals(List.of(one, "true"), List.of(element("ETag", page), element("IsTruncated", page)));
        assertEquals(two, element("ETag", send("GET", upload + "&part-number-marker=1", "")));

        fails("InvalidPart", send("POST", upload, parts(two, one)));
        fails("NoSuchKey", send("POST", upload, parts(one, two), "If-Match", one));
        String etag = etag(send("POST", upload, parts(one, two), "If-None-Match", "*"));
        HttpResponse<String> moved = send("GET", "moved", "");
        assertTrue(moved.body().equals(source.substring(3, PART_BYTES + 3) + "123456789"), "the bytes differ");
        assertEquals(List.of("b"), moved.headers().allValues("x-amz-meta-a"));
        assertTrue(etag.endsWith("-2\""), etag);
        assertEquals(etag, etag(moved));
        assertEquals(etag, element("ETag", send("GET", "?prefix=moved", "")));
        assertEquals(stored, EmbeddedNamespace.countBlobs(directory.resolve("s3")));
        assertEquals(etag, etag(send("POST", upload, parts(one, two), "If-None-Match", "*")));
        assertNoUploads();
    }

    @Test
    void aCompletionVerifiesWhatTheRequestClaims() throws Exception {
        ok(send("PUT", "claims", "old"));
        String upload = begin("claims");
        String one = etag(send("PUT", upload + "&partNumber=1", "123456789"));
        fails("EntityTooSmall", send("POST", upload, parts(one, etag(send("PUT", upload + "&partNumber=2", "x")))));
        fails("PreconditionFailed", send("POST", upload, parts(one), "If-None-Match", "*"));
        fails("InvalidRequest", send("POST", upload, parts(one), "x-amz-mp-object-size", "8"));
        fails("BadDigest", send("POST", upload, parts(one), "x-amz-checksum-crc32", "AAAAAA=="));
        fails("InvalidPart",
                send("POST", upload, parts(one).replace("</Part>", "<ChecksumCRC32>AAAAAA==</ChecksumCRC32></Part>")));
        assertEquals("old", get("claims"));
        ok(send("POST", upload, parts(one), "x-amz-checksum-crc32", "y/Q5Jg==", "x-amz-mp-object-size", "9"));
        assertEquals("123456789", get("claims"));
    }

    @Test
    void aRepeatedCompletionSucceedsWhileTheKeyHasItsObject() throws Exception {
        String upload = begin("repeated");
        String other = begin("repeated");
        String part = etag(send("PUT", upload + "&partNumber=1", "once"));
        ok(send("PUT", other + "&partNumber=1", "once"));
        List<String> etags = together(4, () -> etag(send("POST", upload, parts(part), "If-None-Match", "*")));
        assertEquals(1, Set.copyOf(etags).size());
        Attributes object = database.stat("/bucket/repeated");
        assertEquals(etags.getFirst(), etag(send("POST", upload, parts(part))));
        assertEquals(object, database.stat("/bucket/repeated"));
        fails("NoSuchUpload", send("POST", upload, parts(part, part)));
        ok(send("DELETE", other, ""));
        fails("NoSuchUpload", send("POST", other, parts(part)));
        ok(send("PUT", "repeated", "newer"));
        fails("NoSuchUpload", send("POST", upload, parts(part)));
        assertEquals("newer", get("repeated"));
        assertNoUploads();
    }

    /** Returns the uploads and common prefixes of all pages, in the form of {@link #begin}. */
    private static List<String> listUploads(String parameters) throws Exception {
        List<String> found = new ArrayList<>();
        for (String marker = ""; marker != null;) {
            HttpResponse<String> page = ok(send("GET", "?uploads" + parameters + marker, ""));
            Pattern.compile("<Key>([^<]*)</Key><UploadId>([^<]*)<|<CommonPrefixes><Prefix>([^<]*)<")
                    .matcher(page.body()).results().forEach(item -> found.add(
                            item.group(3) != null ? item.group(3) : item.group(1) + "?uploadId=" + item.group(2)));
            marker = element("IsTruncated", page).equals("true")
                    ? "&key-marker=" + element("NextKeyMarker", page) + "&upload-id-marker="
                            + element("NextUploadIdMarker", page)
                    : null;
        }
        return found;
    }

    @Test
    void uploadsAreListedInPagesByKey() throws Exception {
        assertEquals(List.of(), listUploads(""));
        List<String> begun = new ArrayList<>();
        for (String key : List.of("z", "b/2", "a", "b/1", "a", "a")) {
            begun.add(begin(key));
        }
        Collections.sort(begun);
        for (String size : List.of("", "&max-uploads=1", "&max-uploads=2")) {
            assertEquals(begun, listUploads(size));
            assertEquals(begun.subList(3, 5), listUploads(size + "&prefix=b"));
        }
        assertEquals(List.of(begun.get(0), begun.get(1), begun.get(2), "b/", begun.get(5)),
                listUploads("&delimiter=/&max-uploads=1"));
        assertEquals(begun.subList(3, 6), listUploads("&key-marker=a"));
        for (String upload : begun) {
            ok(send("DELETE", upload, ""));
        }
        assertEquals(List.of(), listUploads(""));
    }

    @Test
    void aDamagedBlobIsNotServed() throws Exception {
        ok(send("PUT", "damaged", "too large to be inline".repeat(400)));
        EmbeddedNamespace.damageBlob(database.namespace(), "/bucket/damaged", directory.resolve("s3"));
        HttpResponse<String> response = send("GET", "damaged", "");
        fails("InvalidObjectState", response);
        assertFalse(response.body().contains(directory.toString()), response::body);
    }

    @Test
    void abortedAndAbandonedUploadsLeaveNothing() throws Exception {
        String aborted = begin("aborted");
        String abandoned = begin("abandoned");
        ok(send("PUT", aborted + "&partNumber=1", "x"));
        ok(send("PUT", abandoned + "&partNumber=1", "x"));
        fails("NoSuchUpload", send("DELETE", aborted.replace("aborted", "other"), ""));
        ok(send("DELETE", aborted, ""));
        fails("NoSuchUpload", send("PUT", aborted + "&partNumber=1", "x"));
        Objects objects = new Objects(database.namespace(), MOUNT, blobs, Map.of(), null);
        Uploads uploads = new Uploads(objects, objects, "");
        uploads.expire(Instant.now().minusSeconds(3_600));
        ok(send("GET", abandoned, ""));
        uploads.expire(Instant.MAX);
        fails("NoSuchUpload", send("GET", abandoned, ""));
        assertNoUploads();
    }

    @Test
    void aPlusInTheSourceOfACopyIsASpaceOnlyWithTheOption() throws Exception {
        ok(send("PUT", "a%20b", "space"));
        ok(send("PUT", "a+b", "plus"));
        ok(send("PUT", "decoded", "", SOURCE, "bucket/a+b"));
        assertEquals("plus", get("decoded"));
        try (S3Server other = S3Server.start(database.namespace(), MOUNT, blobs,
                new S3ServerOptions(S3ServerOptions.onLoopback(0, null).address(), null, null, false, true))) {
            for (Map.Entry<String, String> source : Map.of("bucket/a+b", "space", "bucket%2Fa%2Bb", "plus")
                    .entrySet()) {
                ok(HTTP.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + other.port() + "/bucket/decoded"))
                        .PUT(HttpRequest.BodyPublishers.noBody()).header(SOURCE, source.getKey()).build(),
                        HttpResponse.BodyHandlers.ofString()));
                assertEquals(source.getValue(), get("decoded"));
            }
        }
    }
}
