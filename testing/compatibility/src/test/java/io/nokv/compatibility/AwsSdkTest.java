package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalS3Gateway;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.Delete;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** The AWS SDK against the S3 gateway, with a made-up key. It asks nobody but the gateway. */
@Tag(Tier.SYSTEM)
class AwsSdkTest {
    private static final String KEY = "test-key";
    private static final String SECRET = "test-secret";

    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();
    @TempDir
    static Path directory;
    private static NamespaceClient client;
    private static LocalS3Gateway gateway;
    private static S3Client s3;

    @BeforeAll
    static void start() throws IOException {
        // Nothing is looked for elsewhere.
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", directory.resolve("none").toString());
        System.setProperty("aws.sharedCredentialsFile", directory.resolve("none").toString());
        String[] address = SERVER.grpcAddress().split(":");
        client = NamespaceClient.connect(address[0], Integer.parseInt(address[1]));
        gateway = LocalS3Gateway.start(client, "default", directory, Map.of(KEY, SECRET));
        s3 = s3(SECRET);
    }

    @AfterAll
    static void stop() {
        s3.close();
        gateway.close();
        client.close();
    }

    private static URI endpoint() {
        return URI.create("http://127.0.0.1:" + gateway.port());
    }

    private static StaticCredentialsProvider credentials(String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, secret));
    }

    private static S3Client s3(String secret) {
        return S3Client.builder().endpointOverride(endpoint()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(credentials(secret)).httpClient(UrlConnectionHttpClient.create()).build();
    }

    private static void put(String bucket, String key, String content) {
        s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString(content));
    }

    private static String get(String bucket, String key) {
        return s3.getObjectAsBytes(request -> request.bucket(bucket).key(key)).asUtf8String();
    }

    @Test
    void objectsComeAndGo() {
        s3.createBucket(request -> request.bucket("first"));
        assertEquals(true, s3.listBuckets().buckets().stream().map(Bucket::name).toList().contains("first"));
        s3.headBucket(request -> request.bucket("first"));
        String key = "a b/\u00e4+&/c";
        s3.putObject(request -> request.bucket("first").key(key).metadata(Map.of("label", "train"))
                .contentType("text/plain"), RequestBody.fromString("hello"));
        var got = s3.getObjectAsBytes(request -> request.bucket("first").key(key).range("bytes=1-3"));
        assertEquals("ell", got.asUtf8String());
        GetObjectResponse head = got.response();
        assertEquals(Map.of("label", "train"), head.metadata());
        assertEquals("text/plain", head.contentType());
        assertEquals(5, s3.headObject(request -> request.bucket("first").key(key)).contentLength());
        s3.copyObject(request -> request.sourceBucket("first").sourceKey(key).destinationBucket("first")
                .destinationKey("copy"));
        s3.deleteObject(request -> request.bucket("first").key(key));
        assertThrows(NoSuchKeyException.class, () -> get("first", key));
        assertEquals("hello", get("first", "copy"));
        put("first", "copy", "");
        assertEquals("", get("first", "copy"));
        var deleted = s3.deleteObjects(request -> request.bucket("first").delete(Delete.builder()
                .objects(ObjectIdentifier.builder().key("copy").build(), ObjectIdentifier.builder().key("none").build())
                .build()));
        assertEquals(2, deleted.deleted().size());
        s3.deleteBucket(request -> request.bucket("first"));
    }

    @Test
    void largeObjectsInPartsAndStreams() throws Exception {
        s3.createBucket(request -> request.bucket("large"));
        byte[] first = new byte[5 << 20];
        new Random(1).nextBytes(first);
        String id = s3.createMultipartUpload(request -> request.bucket("large").key("parts")).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (byte[] part : List.of(first, new byte[]{1, 2, 3})) {
            int number = parts.size() + 1;
            String etag = s3.uploadPart(request -> request.bucket("large").key("parts").uploadId(id)
                    .partNumber(number), RequestBody.fromBytes(part)).eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        assertEquals(2, s3.listParts(request -> request.bucket("large").key("parts").uploadId(id)).parts().size());
        s3.completeMultipartUpload(request -> request.bucket("large").key("parts").uploadId(id)
                .multipartUpload(upload -> upload.parts(parts)));
        byte[] whole = s3.getObjectAsBytes(request -> request.bucket("large").key("parts")).asByteArray();
        assertEquals(first.length + 3, whole.length);
        assertEquals(-1, java.util.Arrays.mismatch(first, java.util.Arrays.copyOf(whole, first.length)));
        try (S3Presigner presigner = S3Presigner.builder().endpointOverride(endpoint()).region(Region.US_EAST_1)
                .credentialsProvider(credentials(SECRET))
                .serviceConfiguration(S3Configuration.builder().pathStyleAccessEnabled(true).build()).build()) {
            var signed = presigner.presignGetObject(request -> request.signatureDuration(Duration.ofMinutes(1))
                    .getObjectRequest(object -> object.bucket("large").key("parts")));
            try (InputStream in = signed.url().openStream()) {
                assertArrayEquals(whole, in.readAllBytes());
            }
        }
    }

    @Test
    void tenThousandKeysOverPages() {
        s3.createBucket(request -> request.bucket("many"));
        long bucket = client.lookup("default", Namespace.ROOT_INODE, FileName.of("many"), 0).inode();
        TreeSet<String> expected = new TreeSet<>();
        for (int i = 0; i < 10; i++) {
            List<Mutation> steps = new ArrayList<>();
            String name = i % 2 == 0 ? "a" + i : "a" + (i - 1) + "-b";
            steps.add(new Mutation.Create("default", bucket, FileName.of(name), NewInode.directory(0755)));
            for (int j = 0; j < 1_000; j++) {
                steps.add(new Mutation.Create("default", Mutation.resultOf(0), FileName.of("f" + j),
                        NewInode.file(0644)));
                expected.add(name + "/f" + j);
            }
            client.transact(steps, null);
        }
        List<ListObjectsV2Response> pages = s3.listObjectsV2Paginator(request -> request.bucket("many")).stream()
                .toList();
        assertEquals(10, pages.size());
        assertEquals(List.copyOf(expected), pages.stream().flatMap(page -> page.contents().stream())
                .map(S3Object::key).toList());
        ListObjectsV2Response top = s3.listObjectsV2(request -> request.bucket("many").delimiter("/").prefix("a4"));
        assertEquals(List.of("a4-b/", "a4/"), top.commonPrefixes().stream().map(CommonPrefix::prefix).toList());
    }

    @Test
    void versionsAreThoseOfSnapshots() {
        s3.createBucket(request -> request.bucket("versions"));
        put("versions", "a b", "old");
        long bucket = client.lookup("default", Namespace.ROOT_INODE, FileName.of("versions"), 0).inode();
        String id = Long.toString(client.snapshotSubtree("default", bucket, "").readVersion());
        put("versions", "a b", "new");
        assertEquals(List.of("null", id), s3.listObjectVersionsPaginator(request -> request.bucket("versions"))
                .versions().stream().filter(version -> version.key().equals("a b")).map(ObjectVersion::versionId)
                .toList());
        assertEquals("old", s3.getObjectAsBytes(request -> request.bucket("versions").key("a b").versionId(id))
                .asUtf8String());
    }

    @Test
    void aWrongSecretIsRefused() {
        try (S3Client other = s3("wrong")) {
            S3Exception refused = assertThrows(S3Exception.class, other::listBuckets);
            assertEquals("SignatureDoesNotMatch", refused.awsErrorDetails().errorCode());
        }
    }
}
