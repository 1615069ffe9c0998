package io.nokv.content;

import static io.nokv.content.ContentDatabase.content;
import static io.nokv.content.ContentDatabase.createFile;
import static io.nokv.content.ContentDatabase.snapshot;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The check and the collection of a store that the mount records. */
class BlobCheckTest {
    @AutoClose
    private static final ContentDatabase database = new ContentDatabase();

    @TempDir
    Path directory;
    @AutoClose
    private MountContents files;

    @BeforeEach
    void openContents() throws IOException {
        files = database.mount(MountStorage.NONE.withBlobStore(directory.toString()), ContentOptions.DEFAULT);
    }

    private Path blobOf(long inode) {
        return directory.resolve(BlobStore.name(content(files, inode).extents().getFirst().blob()));
    }

    private List<String> findings(boolean readsBytes) throws IOException {
        List<String> found = new ArrayList<>();
        new BlobCheck(files, readsBytes, finding -> found.add(finding.problem() + " "
                + new String(finding.path(), UTF_8).replaceFirst(".*/", ""))).run(true);
        return found;
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theTrashSnapshotsHoldsAndUploadsCountAsReferences() throws IOException {
        Namespace namespace = files.namespace();
        Path trashed = blobOf(createFile(files, "/removed/trashed", new byte[10]));
        namespace.apply(Change.removeSubtree(files.mount(), EntryPath.of("/removed")), null);
        Path ofSnapshot = blobOf(createFile(files, "/snapshotted", new byte[10]));
        snapshot(files);
        namespace.apply(Change.unlink(files.mount(), EntryPath.of("/snapshotted")), null);
        Path live = blobOf(createFile(files, "/live", new byte[10]));
        try (StagedContent upload = files.stage(0)) {
            upload.write(1);
            upload.finish();
            createFile(files, "/deleted", new byte[10]);
            namespace.apply(Change.unlink(files.mount(), EntryPath.of("/deleted")), null);
            assertEquals(List.of(), findings(true));
            database.release();
            assertEquals(1, new BlobCheck(files, true, _ -> {}).run(false).releasedBlobs());
            assertEquals(List.of(), findings(true));

            createFile(files, "/held", new byte[10]);
            namespace.contents().beginHold("hold", "backup", 600_000);
            namespace.apply(Change.unlink(files.mount(), EntryPath.of("/held")), null);
            database.release();
            assertEquals(List.of(), findings(true));
            assertEquals(1, files.collect());
            namespace.contents().dropHold("hold");
        }

        Files.delete(trashed);
        Files.write(ofSnapshot, new byte[10]);
        Files.write(live, new byte[14]);
        files.stores().require().write(new BlobId(1, 2), new byte[1], 1);
        assertEquals(List.of("DAMAGED live", "MISSING trashed", "DAMAGED snapshotted", "ORPHAN "), findings(true));
        assertEquals(List.of("MISSING trashed", "DAMAGED snapshotted", "ORPHAN "), findings(false));
    }

    @Test
    void nothingIsDeletedOrAcknowledgedInAStoreOfAnotherMount(@TempDir Path empty) throws IOException {
        createFile(files, "/file", new byte[1]);
        try (MountContents other = database.mount(MountStorage.NONE.withBlobStore(empty.toString()),
                ContentOptions.DEFAULT)) {
            try (StagedContent abandoned = other.stage(0)) {
                abandoned.write(1);
                abandoned.finish();
            }
            Files.delete(empty.resolve(BlobStore.OWNER));
            assertTrue(assertThrows(IOException.class, other::collect).toString().contains("it has no owner"));

            other.namespace().contents().setStorage(other.mount(),
                    MountStorage.NONE.withBlobStore(directory.toString()));
            for (Executable use : List.<Executable>of(other::collect, () -> createFile(other, "/file", new byte[1]),
                    () -> other.claimStore(false), () -> new BlobCheck(other, true, _ -> {}).run(true))) {
                assertTrue(assertThrows(IOException.class, use).toString().contains("belongs to " + files.mount()));
            }
            assertEquals(1, other.namespace().contents().released(other.mount(), null, 10).size());

            other.claimStore(true);
            assertEquals(1, other.collect());
            assertThrows(IOException.class, files::collect);
        }
    }

    @Test
    void aWriterDoesNotCreateTheDirectoryOfAStore() throws IOException {
        Path absent = directory.resolve("volume/blobs");
        try (MountContents other = database.mount(MountStorage.NONE.withBlobStore(absent.toString()),
                ContentOptions.DEFAULT)) {
            assertThrows(IOException.class, () -> createFile(other, "/file", new byte[1]));
            assertFalse(Files.exists(absent));
            other.claimStore(false);
            assertEquals(1, other.readAll(createFile(other, "/file", new byte[1]), 0).length);
        }
    }
}
