package io.nokv.server.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.bucket.S3Address;
import io.nokv.testing.Await;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** Large files and the lock of a backup location, with MinIO. */
@Tag(Tier.SYSTEM)
final class S3VfsTest {
    private static Minio minio;
    private static S3Clients s3;

    @BeforeAll
    static void start(@TempDir Path directory) {
        minio = Minio.start(directory);
        s3 = S3Clients.open(S3Settings.DEFAULT.withEndpoint(minio.endpoint()).withRegion(Minio.REGION)
                .withKeys(Minio.ACCESS_KEY, Minio.SECRET_KEY).withRetryMillis(0));
        s3.client().createBucket(create -> create.bucket("acme"));
    }

    @AfterAll
    static void stop() {
        if (minio != null) {
            s3.close();
            minio.close();
        }
    }

    private static Vfs folder(String prefix) {
        return new S3Vfs(s3.client(), new S3Retries(s3.retries()), new S3Address("acme", prefix),
                Duration.ofSeconds(9));
    }

    @Test
    void aLargeFileAppearsOnlyWithItsRename() {
        Vfs files = folder("large/");
        byte[] bytes = new byte[(16 << 20) + 1];
        new Random(1).nextBytes(bytes);
        for (String name : List.of("abandoned", "parts/file")) {
            try (VfsFile file = VfsIo.createAnew(files, name + ".tmp")) {
                VfsIo.writeFully(file, 0, ByteBuffer.wrap(bytes));
            }
        }
        assertEquals(List.of(), files.list(""));
        files.rename("parts/file.tmp", "parts/file");
        assertEquals(List.of("parts"), files.list(""));
        assertArrayEquals(bytes, VfsIo.readAll(files, "parts/file"));
        try (VfsFile file = files.open("parts/file", Vfs.Mode.READ)) {
            ByteBuffer end = ByteBuffer.allocate(10);
            assertEquals(3, file.read(bytes.length - 3, end));
            assertArrayEquals(Arrays.copyOfRange(bytes, bytes.length - 3, bytes.length + 7), end.array());
        }
        assertEquals(List.of(), s3.client().listMultipartUploads(list -> list.bucket("acme")).uploads());
    }

    @Test
    @Tag(Tier.SLOW)
    void theLockOfADeadProcessExpiresAndThatOfALiveOneDoesNot() throws Exception {
        s3.client().putObject(put -> put.bucket("acme").key("lock/LOCK/dead"), RequestBody.empty());
        try (AutoCloseable _ = folder("lock/").lock("LOCK")) {
            assertFalse(folder("lock/").exists("LOCK/dead"));
            assertEquals(FailureCode.LOCKED,
                    assertThrows(NokvException.class, () -> folder("lock/").lock("LOCK")).code());
        }
        assertEquals(List.of(), folder("lock/").list("LOCK"));
    }

    @Test
    void aProcessThatCouldNotRenewItsLockChangesNothing() throws Exception {
        Vfs files = folder("lapse/");
        try (AutoCloseable _ = files.lock("LOCK")) {
            VfsIo.replace(files, "", "kept", new byte[1]);
            minio.close();
            Await.until("the lease to lapse", () -> String
                    .valueOf(assertThrows(NamespaceException.class, () -> files.delete("other")).getMessage())
                    .contains("could not be renewed"));
            minio.restart();
            assertThrows(NamespaceException.class, () -> files.delete("kept"));
            assertThrows(NamespaceException.class, () -> VfsIo.replace(files, "", "new", new byte[1]));
            assertTrue(files.exists("kept") && !files.exists("new"));
        }
    }
}
