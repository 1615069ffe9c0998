package io.nokv.content;

import static io.nokv.content.ContentDatabase.change;
import static io.nokv.content.ContentDatabase.content;
import static io.nokv.content.ContentDatabase.createFile;
import static io.nokv.content.ContentDatabase.setXattr;
import static io.nokv.content.ContentDatabase.snapshot;
import static io.nokv.content.ContentDatabase.text;
import static io.nokv.content.ContentDatabase.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A blob directory that the mount does not record, as the examples of the releases used it. */
class BlobDirectoryTest {
    @AutoClose
    private static final ContentDatabase database = new ContentDatabase();

    @TempDir
    Path directory;
    @AutoClose
    private MountContents files;

    @BeforeEach
    void openContents() throws IOException {
        files = database.mount(MountStorage.NONE, ContentOptions.DEFAULT.withBlobDirectory(directory));
    }

    private void abandonBlob() throws IOException {
        try (StagedContent abandoned = files.stage(0)) {
            abandoned.write(1);
            abandoned.finish();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void bytesStayWhileASnapshotOrTheTrashHasThemAndAreDeletedAfterwards() throws IOException {
        Namespace namespace = files.namespace();
        long trashed = createFile(files, "/bucket/object", "trashed".getBytes(UTF_8));
        long overwritten = createFile(files, "/file", "one".getBytes(UTF_8));
        long version = snapshot(files);
        write(files, overwritten, 0, "two".getBytes(UTF_8));
        write(files, overwritten, 0, "six".getBytes(UTF_8));
        namespace.apply(Change.removeSubtree(files.mount(), EntryPath.of("/bucket")), null);
        database.assertBlobsLeft(files, 3);
        assertEquals("one", text(files, overwritten, version));

        namespace.retireSnapshot(files.mount(), Namespace.ROOT_INODE, version);
        database.assertBlobsLeft(files, 2);
        assertEquals("trashed", text(files, trashed, 0));
        assertEquals("six", text(files, overwritten, 0));

        namespace.apply(Change.unlink(files.mount(), EntryPath.of("/file")), null);
        database.assertBlobsLeft(files, 1);
        assertEquals(List.of(), namespace.contents().released(files.mount(), null, 10));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void closingAContentReleasesItUnlessItsCommitHasSucceeded() throws IOException {
        long inode;
        abandonBlob();
        try (StagedContent unconfirmed = files.stage(0)) {
            unconfirmed.write("kept".getBytes(UTF_8));
            inode = createFile(files, "/file", unconfirmed.finish());
        }
        database.assertBlobsLeft(files, 1);
        assertEquals("kept", text(files, inode, 0));
    }

    @Test
    void aClientWithAnotherDirectoryGetsTimeToDeleteItsBlobs(@TempDir Path other) throws IOException {
        long inode = createFile(files, "/file", new byte[1]);
        abandonBlob();
        try (MountContents stranger = MountContents.open(files.namespace(), files.mount(),
                ContentOptions.DEFAULT.withBlobDirectory(other))) {
            assertThrows(MissingBytesException.class, () -> stranger.readAll(inode, 0));
            assertEquals(0, stranger.collect());
            assertEquals(1, files.collect());

            abandonBlob();
            new ReleaseConsumer(files.namespace().contents(), files.mount(), stranger.stores(), Duration.ZERO).drain();
            assertEquals(List.of(), files.namespace().contents().released(files.mount(), null, 10));
        }
    }

    @Test
    void theMountCanRecordTheDirectoryButNoOtherOneIsUsedThen(@TempDir Path other) throws IOException {
        long inode = createFile(files, "/file", "bytes".getBytes(UTF_8));
        Path blobs = directory.resolve("contents/" + files.mount() + "-"
                + files.namespace().mount(files.mount()).registeredAtMillis() + "/blobs");
        files.namespace().contents().setStorage(files.mount(),
                MountStorage.NONE.withBlobStore(blobs.toUri().toString()));
        for (ContentOptions options : List.of(ContentOptions.DEFAULT, files.options())) {
            try (MountContents again = MountContents.open(files.namespace(), files.mount(), options)) {
                assertEquals("bytes", text(again, inode, 0));
            }
        }
        assertThrows(IOException.class, () -> MountContents.open(files.namespace(), files.mount(),
                ContentOptions.DEFAULT.withBlobDirectory(other)));
    }

    @Test
    void unknownBytesAreAnError() {
        long unknown = createFile(files, "/unknown", 7).inode();
        long external = createFile(files, "/external", Content.ofLocation(7, "s3://bucket/key"));
        for (long inode : List.of(unknown, external)) {
            assertThrows(MissingBytesException.class, () -> files.readAll(inode, 0));
            assertThrows(MissingBytesException.class, () -> files.requireExtents(inode));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void filesOfTheSecondReleaseAreReadInPlaceAndConverted() throws IOException {
        Namespace namespace = files.namespace();
        Path mounted = Files.createDirectories(
                directory.resolve(files.mount() + "-" + namespace.mount(files.mount()).registeredAtMillis()));
        Attributes cut = createFile(files, "/fuse/cut", 4);
        Files.writeString(mounted.resolve(Long.toString(cut.inode())), "fuse and more");
        Attributes grown = createFile(files, "/fuse/grown", 4);
        Files.writeString(mounted.resolve(Long.toString(grown.inode())), "ab");
        Attributes hole = createFile(files, "/fuse/hole", 2);
        opened(mounted, hole, -1);
        Attributes clone = createFile(files, "/fuse/clone", 7);
        opened(mounted, clone, 1);
        Attributes shard = createFile(files, "/dataset/shard", 5);
        Files.writeString(directory.resolve(Long.toString(shard.inode())), "shard");
        Attributes object = createFile(files, "/bucket/object", 6);
        String name = "0000000000aa-00000000-0000-0000-0000-000000000001";
        Files.writeString(directory.resolve("contents").resolve(name), "object");
        opened(mounted, object, -1);
        setXattr(files, object.inode(), "s3.content", name);
        setXattr(files, object.inode(), "s3.etag", "a8cfde6331bd59eb2ac96f8911c4b666");
        Attributes escape = createFile(files, "/bucket/escape", 6);
        setXattr(files, escape.inode(), "s3.content", "../contents/" + name);

        Map<Attributes, String> expected = Map.of(cut, "fuse", grown, "ab\0\0", hole, "\0\0", shard, "shard", object,
                "object");
        long before = snapshot(files);
        assertEquals(expected.size(), BlobDirectory.convert(namespace, files.mount(), directory).files());
        for (Map.Entry<Attributes, String> file : expected.entrySet()) {
            long inode = file.getKey().inode();
            assertEquals(file.getValue(), text(files, inode, before));
            assertEquals(file.getValue(), text(files, inode, 0));
            assertEquals(Content.Kind.EXTENTS, content(files, inode).kind());
            assertEquals(file.getKey().mtimeNs(), namespace.getAttr(files.mount(), inode, 0).mtimeNs());
        }
        assertEquals("etag:a8cfde6331bd59eb2ac96f8911c4b666", content(files, object.inode()).checksum());
        assertThrows(MissingBytesException.class, () -> files.readAll(clone.inode(), 0));
        assertThrows(MissingBytesException.class, () -> files.readAll(escape.inode(), 0));

        change(files, object.inode(), new ContentChange.Truncate(0));
        database.assertBlobsLeft(files, 3);
        assertEquals("object", text(files, object.inode(), before));
    }

    /** Creates the empty file that the FUSE example of 0.2.0 left when a file was opened, some hours after its last change. */
    private static void opened(Path mounted, Attributes file, int hours) throws IOException {
        Files.setLastModifiedTime(Files.createFile(mounted.resolve(Long.toString(file.inode()))),
                FileTime.from(file.ctimeNs() + TimeUnit.HOURS.toNanos(hours), TimeUnit.NANOSECONDS));
    }
}
