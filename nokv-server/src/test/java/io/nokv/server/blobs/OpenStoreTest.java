package io.nokv.server.blobs;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writes of whole blobs to a directory that several processes fill at once, as the nodes of a cluster do in a restore. */
class OpenStoreTest {
    private static final BlobId BLOB = new BlobId(1, 2);

    @TempDir
    Path root;

    /** The bytes 1 and 2, with an action between them. */
    private record TwoChunks(Runnable between) implements BlobBytes {
        @Override
        public long size() {
            return 2;
        }

        @Override
        public void read(Consumer<byte[]> next) {
            next.accept(new byte[]{1});
            between.run();
            next.accept(new byte[]{2});
        }
    }

    private void put(Runnable meanwhile) {
        try (OpenStore store = new OpenStore(new Store(root.toString(), "", ""), S3Settings.DEFAULT)) {
            store.put(BLOB, new TwoChunks(meanwhile));
        }
    }

    private Path file() {
        return root.resolve(BlobStore.name(BLOB));
    }

    private void assertHasOnly(byte[] bytes) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            assertEquals(List.of(file()), files.filter(Files::isRegularFile).toList());
        }
        assertArrayEquals(bytes, Files.readAllBytes(file()));
    }

    @Test
    void twoWritersOfOneBlobBothSucceed() throws IOException {
        put(() -> {
            assertFalse(Files.exists(file()));
            put(() -> {});
        });
        assertHasOnly(new byte[]{1, 2});
    }

    @Test
    void aDifferentBlobStaysUntilItsReplacementIsComplete() throws IOException {
        Files.createDirectories(file().getParent());
        Files.write(file(), new byte[]{9});
        assertThrows(NokvException.class, () -> put(() -> {
            throw new NokvException(FailureCode.CORRUPTION, "the source is damaged");
        }));
        assertHasOnly(new byte[]{9});
        put(() -> put(() -> {}));
        assertHasOnly(new byte[]{1, 2});
    }
}
