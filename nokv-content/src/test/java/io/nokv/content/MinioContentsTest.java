package io.nokv.content;

import static io.nokv.content.ContentDatabase.bytes;
import static io.nokv.content.ContentDatabase.content;
import static io.nokv.content.ContentDatabase.createFile;
import static io.nokv.content.ContentDatabase.snapshot;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.S3Objects;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** A blob store and pinned locations in MinIO. */
@Tag(Tier.SYSTEM)
class MinioContentsTest {
    private static Minio minio;
    private static ContentDatabase database;
    private static S3Clients clients;
    private static S3Client s3;

    @BeforeAll
    static void start(@TempDir Path directory) {
        minio = Minio.start(directory);
        database = new ContentDatabase();
        clients = S3Clients.open(keys().withEndpoint(minio.endpoint()).withRegion(Minio.REGION));
        s3 = clients.client();
    }

    @AfterAll
    static void stop() {
        clients.close();
        database.close();
        minio.close();
    }

    private static S3Settings keys() {
        return S3Settings.DEFAULT.withKeys(Minio.ACCESS_KEY, Minio.SECRET_KEY);
    }

    private static MountContents mount(MountStorage storage) throws IOException {
        return database.mount(storage.withS3(minio.endpoint().toString(), Minio.REGION),
                ContentOptions.DEFAULT.withS3(keys()));
    }

    private static PutObjectResponse put(String bucket, String key, byte[] bytes) {
        return s3.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromBytes(bytes));
    }

    private static MissingBytesException.Kind failure(Executable read) {
        return assertThrows(MissingBytesException.class, read).kind();
    }

    @Test
    void blobsAreWrittenVerifiedCheckedAndCollected() throws IOException {
        s3.createBucket(bucket -> bucket.bucket("blobs"));
        MountStorage storage = MountStorage.NONE.withBlobStore("s3://blobs/a prefix/");
        try (MountContents files = mount(storage); MountContents other = mount(storage)) {
            byte[] bytes = bytes(1, 40 << 20);
            long inode = createFile(files, "/large", bytes);
            assertArrayEquals(bytes, files.readAll(inode, 0));
            try (ContentReader range = files.read(inode, 16_777_000, 16_778_000, 0)) {
                assertArrayEquals(Arrays.copyOfRange(bytes, 16_777_000, 16_778_000), range.readAllBytes());
            }
            assertThrows(IOException.class, () -> createFile(other, "/file", new byte[1]));
            other.stores().require().claim("late", false);

            List<Extent> extents = content(files, inode).extents();
            put("blobs", "a prefix/" + BlobStore.name(extents.get(0).blob()), new byte[17 << 20]);
            put("blobs", "a prefix/" + BlobStore.name(extents.get(1).blob()), new byte[1]);
            files.stores().require().delete(List.of(extents.get(2).blob()));
            put("blobs", "a prefix/" + BlobStore.name(new BlobId(1, 2)), new byte[1]);
            assertEquals(MissingBytesException.Kind.DAMAGED, failure(() -> files.read(inode, 5, 6, 0)));
            for (boolean readsBytes : List.of(true, false)) {
                List<String> found = new ArrayList<>();
                new BlobCheck(files, readsBytes, finding -> found.add(finding.problem().name())).run(true);
                assertEquals((readsBytes ? "DAMAGED " : "") + "DAMAGED MISSING ORPHAN", String.join(" ", found));
            }

            files.namespace().apply(Change.unlink(files.mount(), EntryPath.of("/large")), null);
            database.assertBlobsLeft(files, 1);
        }
    }

    @Test
    void theShortcutSignsConditionalWrites() throws IOException {
        s3.createBucket(bucket -> bucket.bucket("conditions"));
        S3Store store = new S3Store(clients, "s3://conditions");
        BlobId first = new BlobId(1, 1);
        store.write(first, new byte[1], 1);
        store.learnFrom(first, new byte[1], 1);
        assertTrue(store.tryCreate(new BlobId(2, 2), new byte[1], 1));
        assertTrue(clients.tryCreate("conditions", "key", new byte[1], 1));
        assertFalse(store.tryCreate(first, new byte[2], 2));
        assertEquals(1, store.size(first));
    }

    @Test
    void afterTheFirstReadOfABucketTheShortcutReadsAnyKeyAndLeavesFailuresToTheSdk() throws IOException {
        s3.createBucket(bucket -> bucket.bucket("shortcut"));
        s3.putBucketVersioning(request -> request.bucket("shortcut")
                .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
        byte[] bytes = bytes(1, 100_000);
        byte[] into = new byte[bytes.length - 5];
        put("shortcut", "first", bytes);
        assertNull(clients.tryRead("shortcut", "first", null, 5, into));
        S3Objects.read(clients, "shortcut", "first", null, 5, into);
        for (String key : List.of("plain", "a b+c%41", "dir/é~=&#?*")) {
            PutObjectResponse written = put("shortcut", key, bytes);
            put("shortcut", key, bytes(2, bytes.length));
            Arrays.fill(into, (byte) 0);
            GetObjectResponse response = clients.tryRead("shortcut", key, written.versionId(), 5, into);
            assertEquals(List.of("bytes 5-99999/100000", written.eTag(), written.versionId()),
                    List.of(response.contentRange(), response.eTag(), response.versionId()));
            assertArrayEquals(Arrays.copyOfRange(bytes, 5, bytes.length), into);
        }
        assertThrows(EOFException.class, () -> S3Objects.read(clients, "shortcut", "first", null, 6, into));
        S3Objects.read(clients, "shortcut", "first", null, 5, into);
        assertNotNull(clients.tryRead("shortcut", "first", null, 0, new byte[1]));
        assertThrows(NoSuchFileException.class, () -> S3Objects.read(clients, "shortcut", "missing", null, 0, into));
    }

    @Test
    void afterTheFirstWriteToABucketTheShortcutWritesSmallObjects() {
        s3.createBucket(bucket -> bucket.bucket("writes"));
        byte[] bytes = bytes(1, 300_000);
        assertFalse(clients.tryWrite("writes", "first", bytes, 10));
        put("writes", "first", bytes);
        for (String key : List.of("plain", "a b+c%41", "dir/é~=&#?*")) {
            assertTrue(clients.tryWrite("writes", key, bytes, 100_000));
            assertArrayEquals(Arrays.copyOf(bytes, 100_000),
                    s3.getObjectAsBytes(get -> get.bucket("writes").key(key)).asByteArray());
        }
        assertFalse(clients.tryWrite("writes", "large", bytes, bytes.length));
        assertFalse(clients.tryWrite("writes", "a/../rejected", bytes, 10));
        assertFalse(clients.tryWrite("writes", "forgotten", bytes, 10));
        put("writes", "first", bytes);
        assertTrue(clients.tryWrite("writes", "again", bytes, 10));
    }

    @Test
    void aSnapshotReadsThePinnedVersionOrFails() throws IOException {
        s3.createBucket(bucket -> bucket.bucket("source"));
        byte[] old = bytes(1, 1 << 20);
        try (MountContents files = mount(MountStorage.NONE.withLocationPrefixes(List.of("s3://source")))) {
            Content plain = Content.ofLocation(old.length, "s3://source/plain");
            String etag = put("source", "plain", old).eTag().replace("\"", "");
            long byEtag = createFile(files, "/etag", plain.withPin("", etag));
            long byNullVersion = createFile(files, "/null", plain.withPin("null", etag));
            assertArrayEquals(old, files.readAll(byEtag, 0));
            assertArrayEquals(old, files.readAll(byNullVersion, 0));
            s3.putBucketVersioning(request -> request.bucket("source")
                    .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
            String versionId = put("source", "a b+c", old).versionId();
            long byVersion = createFile(files, "/version",
                    Content.ofLocation(old.length, "s3://source/a b+c").withPin(versionId, "an outdated ETag"));
            long version = snapshot(files);

            for (int size : new int[]{old.length, old.length + 1, 1}) {
                try (ContentReader reader = files.read(byVersion, version)) {
                    assertEquals(old[0] & 0xff, reader.read());
                    put("source", "a b+c", bytes(2, size));
                    assertArrayEquals(Arrays.copyOfRange(old, 1, old.length), reader.readAllBytes());
                }
                put("source", "plain", bytes(2, size));
                assertEquals(MissingBytesException.Kind.CHANGED, failure(() -> files.readAll(byEtag, version)));
                assertArrayEquals(old, files.readAll(byNullVersion, version));
            }
            s3.deleteObject(delete -> delete.bucket("source").key("a b+c"));
            assertArrayEquals(old, files.readAll(byVersion, version));
            s3.deleteObject(delete -> delete.bucket("source").key("a b+c").versionId(versionId));
            assertEquals(MissingBytesException.Kind.MISSING, failure(() -> files.readAll(byVersion, version)));
        }
    }
}
