package io.nokv.server.versioning;

import static io.nokv.server.versioning.FolderDatabase.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The blobs, calls and bytes of a push and a pull of many small files, of which some are equal. */
class SmallFilesTest {

    private static final int FILES = 120;
    private static final int DISTINCT = 20;

    @TempDir
    private Path top;

    private static String text(int number, int bytes) {
        return (number + " ").repeat(bytes).substring(0, bytes);
    }

    @ParameterizedTest
    @CsvSource({"0,3", "2000,2", "4096,1"})
    void aPushInlinesWhatTheMountAllows(int inlineBytes, int blobs) throws IOException {
        try (FolderDatabase db = new FolderDatabase(top)) {
            db.namespace.contents().setStorage(MOUNT, db.namespace.mount(MOUNT).storage().withInlineBytes(inlineBytes));
            for (int size : List.of(1_024, 1_025, 4_096, 4_097)) {
                Folders.write(top.resolve("a"), "f" + size, text(size, size));
            }
            db.push(top.resolve("a"), "v1");
            assertEquals(blobs, Folders.blobs(db.blobs).size());
            db.pull(top.resolve("b"), "v1", Pull.Policy.FAIL);
            assertEquals(Folders.read(top.resolve("a")), Folders.read(top.resolve("b")));
        }
    }

    @Test
    void aPullFetchesEqualBlobsOnceAndNeedsNoCallForEachFile() throws IOException {
        Path source = top.resolve("a");
        Path copy = top.resolve("b");
        try (FolderDatabase db = new FolderDatabase(top)) {
            for (int i = 0; i < FILES; i++) {
                Folders.write(source, "d" + i % 2 + "/" + i, text(i % DISTINCT, 5_000));
            }
            db.push(source, "v1");
            assertEquals(DISTINCT * 5_000, db.pull(copy, "v1", Pull.Policy.FAIL).bytes());
            assertFewCalls(db);

            // This pull has the listing in the folder's state.
            Folders.delete(copy.resolve("d0"));
            Folders.delete(copy.resolve("d1"));
            assertEquals(DISTINCT * 5_000, db.pull(copy, "v1", Pull.Policy.MIRROR).bytes());
            assertFewCalls(db);
            assertEquals(Folders.read(source), Folders.read(copy));
        }
    }

    private static void assertFewCalls(FolderDatabase db) {
        List<String> reads = db.calls.stream().filter(call -> call.matches("stat|read.*|batch.*|list.*")).toList();
        assertTrue(reads.size() <= 20, reads.toString());
    }
}
