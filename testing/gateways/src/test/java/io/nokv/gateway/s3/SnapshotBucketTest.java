package io.nokv.gateway.s3;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.SecuredServer;
import io.nokv.gateway.ServedSnapshot;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Snapshots that are served as buckets, and symlinks in listings. */
@Tag(Tier.SYSTEM)
class SnapshotBucketTest {
    @TempDir
    static Path directory;
    private static SecuredServer server;
    private static NamespaceClient own;
    private static MountContents contents;
    private static UserKeys keys;
    private static S3Server gateway;
    private static S3Client admin;
    private static SnapshotInfo retiring;

    @BeforeAll
    static void start() throws IOException {
        server = new SecuredServer(directory,
                MountStorage.NONE.withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString()));
        NamespaceClientOptions options = server.options("gateway", SecuredServer.PASSWORD);
        own = NamespaceClient.connect(options);
        contents = MountContents.open(own, MOUNT, ContentOptions.DEFAULT);
        keys = new UserKeys(KeyFile.read(server.keyFile()), options);
        SecuredServer.Key key = server.createKey("admin");
        try (S3Server first = start(Map.of());
                S3Client s3 = SecuredServer.s3("http://127.0.0.1:" + first.port(), key)) {
            s3.createBucket(bucket -> bucket.bucket("data"));
            for (String name : List.of("train/a", "train/b", "train/d/c", "val/x")) {
                put(s3, "data", name, "old " + name);
            }
            symlink("/data/train", "link", "a");
            own.snapshotSubtree(MOUNT, inode("/data"), "v1");
            retiring = own.snapshotSubtree(MOUNT, inode("/data/val"), "v2");
            put(s3, "data", "train/a", "new");
            put(s3, "data", "train/later", "new");
            s3.deleteObject(delete -> delete.bucket("data").key("train/b"));
        }
        gateway = start(Map.of("train-v1", snapshot("/data/train", "v1"), "val-v2", snapshot("/data/val", "v2")));
        admin = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), key);
    }

    @AfterAll
    static void stop() {
        admin.close();
        gateway.close();
        keys.close();
        contents.close();
        own.close();
        server.close();
    }

    private static S3Server start(Map<String, ServedSnapshot> snapshots) throws IOException {
        return S3Server.start(own, MOUNT, contents, S3ServerOptions.onLoopback(0, keys), snapshots);
    }

    private static ServedSnapshot snapshot(String path, String name) {
        return ServedSnapshot.resolve(own, MOUNT, EntryPath.of(path), name);
    }

    private static long inode(String path) {
        return own.stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    private static void symlink(String parent, String name, String target) {
        own.apply(
                new Mutation.Create(MOUNT, inode(parent), FileName.of(name), NewInode.symlink(target.getBytes(UTF_8))),
                null);
    }

    private static void put(S3Client s3, String bucket, String key, String text) {
        s3.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(text));
    }

    private static String get(S3Client s3, String bucket, String key) {
        return s3.getObjectAsBytes(get -> get.bucket(bucket).key(key)).asUtf8String();
    }

    private static Map<String, Long> sizes(S3Client s3, String bucket, String prefix) {
        return s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix).maxKeys(2)).contents().stream()
                .collect(Collectors.toMap(S3Object::key, S3Object::size));
    }

    private static List<String> buckets(S3Client s3) {
        return s3.listBucketsPaginator(list -> list.maxBuckets(1)).buckets().stream().map(Bucket::name).toList();
    }

    /** Returns the error code of a request, or "OK". */
    private static String outcome(Runnable request) {
        try {
            request.run();
            return "OK";
        } catch (AwsServiceException e) {
            return e.awsErrorDetails().errorCode();
        }
    }

    @Test
    void aBucketHasTheObjectsOfItsSnapshotAndIsReadOnly() {
        assertEquals(Map.of("a", 11L, "b", 11L, "d/c", 13L, "link", 11L), sizes(admin, "train-v1", ""));
        assertEquals(List.of("d/"), admin.listObjects(list -> list.bucket("train-v1").delimiter("/")).commonPrefixes()
                .stream().map(CommonPrefix::prefix).toList());
        assertEquals(List.of("a", "b", "d/c", "link"), admin.listObjectVersions(list -> list.bucket("train-v1"))
                .versions().stream().map(ObjectVersion::key).toList());
        assertEquals("old train/a", get(admin, "train-v1", "link"));
        assertEquals("old train/b", get(admin, "train-v1", "b"));
        assertEquals("NoSuchKey", outcome(() -> get(admin, "train-v1", "later")));
        assertEquals("NoSuchVersion", outcome(() -> admin.getObjectAsBytes(
                get -> get.bucket("train-v1").key("a").versionId(Long.toString(retiring.readVersion())))));
        for (Runnable change : List.<Runnable>of(() -> put(admin, "train-v1", "a", "x"),
                () -> admin.deleteObject(delete -> delete.bucket("train-v1").key("a")),
                () -> admin.createMultipartUpload(upload -> upload.bucket("train-v1").key("a")),
                () -> admin.createBucket(bucket -> bucket.bucket("train-v1")),
                () -> admin.deleteBucket(bucket -> bucket.bucket("train-v1")))) {
            assertEquals("AccessDenied", outcome(change));
        }
        admin.copyObject(
                copy -> copy.sourceBucket("train-v1").sourceKey("b").destinationBucket("data").destinationKey("b"));
        assertEquals("old train/b", get(admin, "data", "b"));
        for (String name : List.of("data", "Not_Valid")) {
            assertThrows(IllegalArgumentException.class, () -> start(Map.of(name, snapshot("/data", "v1"))));
        }
    }

    @Test
    void eachRequestHasThePrivilegesOfItsUser() throws IOException {
        server.createUser("ada", "/data/train", Privilege.READ);
        server.namespace().users().grant("ada", MOUNT, inode("/data/train/d"), Privilege.READ);
        try (S3Client ada = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), server.createKey("ada"))) {
            assertEquals(List.of("train-v1"), buckets(ada));
            assertEquals("old train/a", get(ada, "train-v1", "a"));
            assertEquals("NoSuchKey", outcome(() -> get(ada, "train-v1", "later")));
            server.namespace().users().grant("ada", MOUNT, inode("/data/train"), null);
            assertEquals("AccessDenied", outcome(() -> get(ada, "train-v1", "a")));
            assertEquals("AccessDenied", outcome(() -> sizes(ada, "train-v1", "")));
            assertEquals(Map.of("d/c", 13L), sizes(ada, "train-v1", "d/"));
            assertEquals(List.of(), buckets(ada));
            server.namespace().users().grant("ada", MOUNT, inode("/data/train/d"), null);
            assertEquals("AccessDenied", outcome(() -> get(ada, "train-v1", "d/c")));
        }
    }

    @Test
    void aRetiredSnapshotIsNotTakenForMissingObjects() {
        assertEquals(List.of("train-v1", "val-v2"),
                buckets(admin).stream().filter(name -> name.contains("-v")).toList());
        assertEquals("old val/x", get(admin, "val-v2", "x"));
        own.retireSnapshot(MOUNT, retiring.rootInode(), retiring.readVersion());
        Await.until("the gateway notices", () -> outcome(() -> get(admin, "val-v2", "x")).equals("SnapshotRetired"));
        assertEquals("SnapshotRetired", outcome(() -> sizes(admin, "val-v2", "")));
        assertFalse(buckets(admin).contains("val-v2"));
    }

    @Test
    void aSymlinkIsListedAsTheObjectThatItServes() {
        admin.createBucket(bucket -> bucket.bucket("links"));
        put(admin, "links", "d/file", "ten bytes!");
        Map.of("good", "d/file", "dangling", "none", "loop", "loop", "folder", "d")
                .forEach((name, target) -> symlink("/links", name, target));
        assertEquals(Map.of("d/file", 10L, "good", 10L, "dangling", 0L, "loop", 0L, "folder", 0L),
                sizes(admin, "links", ""));
        String etag = admin.listObjectsV2(list -> list.bucket("links").prefix("good")).contents().getFirst().eTag();
        assertEquals(admin.headObject(head -> head.bucket("links").key("good")).eTag(), etag);
        admin.deleteObject(delete -> delete.bucket("links").key("good").ifMatch(etag));
        assertEquals("NoSuchKey", outcome(() -> get(admin, "links", "good")));
        assertEquals("ten bytes!", get(admin, "links", "d/file"));
    }
}
