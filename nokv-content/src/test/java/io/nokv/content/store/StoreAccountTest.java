package io.nokv.content.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.BlobId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that root writes into another user's blob store. */
final class StoreAccountTest {
    private static final int USER = 4321;

    private static Object uid(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOwnerOfTheStoreCanUseThem(boolean isPrivate, @TempDir Path root) throws IOException {
        assumeTrue(uid(root).equals(0), "only root may give files to other users");
        Files.setAttribute(root, "unix:uid", USER);
        Files.setAttribute(root, "unix:mode", isPrivate ? 0700 : 0755);
        Files.setAttribute(Files.createDirectory(root.resolve("02")), "unix:mode", 0755);
        Files.setAttribute(Files.createDirectory(root.resolve("03")), "unix:mode", 0700);
        DirectoryStore store = new DirectoryStore(root);
        for (long shard = 1; shard <= 3; shard++) {
            store.write(new BlobId(shard << 56, 1), new byte[1], 1);
        }
        assertEquals(USER, uid(root.resolve("01")));
        assertEquals(USER, uid(root.resolve("02")));
        assertEquals(0, uid(root.resolve("03")), "root has closed this shard");
        assertEquals(isPrivate ? USER : 0, uid(root.resolve(BlobStore.name(new BlobId(1L << 56, 1)))));
    }
}
