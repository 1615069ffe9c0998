package io.nokv.content;

import static io.nokv.content.ContentDatabase.blobSizes;
import static io.nokv.content.ContentDatabase.bytes;
import static io.nokv.content.ContentDatabase.change;
import static io.nokv.content.ContentDatabase.content;
import static io.nokv.content.ContentDatabase.createFile;
import static io.nokv.content.ContentDatabase.snapshot;
import static io.nokv.content.ContentDatabase.text;
import static io.nokv.content.ContentDatabase.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and writes on a directory that the mount records. */
class ReadWriteTest {
    @AutoClose
    private static final ContentDatabase database = new ContentDatabase();

    @TempDir
    Path directory;
    @AutoClose
    private MountContents files;

    @BeforeEach
    void openContents() throws IOException {
        files = database.mount(MountStorage.NONE.withBlobStore(directory.toString()),
                ContentOptions.DEFAULT.withBlobBytes(300_000));
    }

    private Path blobFile(Extent extent) {
        return directory.resolve(BlobStore.name(extent.blob()));
    }

    private static void assertFails(MissingBytesException.Kind kind, Executable read) {
        assertEquals(kind, assertThrows(MissingBytesException.class, read).kind());
    }

    @Test
    void randomChangesMatchAnArray() throws Exception {
        Replay.run(getClass(), "randomChangesMatchAnArray", entropy -> {
            Random random = new Random(entropy.nextLong());
            long inode = createFile(files, "/" + random.nextLong(), MountContents.EMPTY);
            byte[] model = new byte[0];
            for (int step = 0; step < Tier.size(30, 400); step++) {
                model = changeRandomly(random, inode, model);
                assertReads(random, inode, model);
            }
        });
    }

    private byte[] changeRandomly(Random random, long inode, byte[] before) throws IOException {
        byte[] model = before;
        switch (random.nextInt(6)) {
            case 0 -> {
                model = Arrays.copyOf(model, random.nextInt(2_000_000));
                change(files, inode, new ContentChange.Truncate(model.length));
            }
            case 1 -> files.compact(inode);
            case 2 -> {
                byte[] added = bytes(random.nextLong(), random.nextInt(1 << random.nextInt(21)));
                try (FileAppender out = files.append(inode)) {
                    out.write(added, 0, added.length / 2);
                    out.sync();
                    out.write(added, added.length / 2, added.length - added.length / 2);
                }
                model = Arrays.copyOf(model, model.length + added.length);
                System.arraycopy(added, 0, model, before.length, added.length);
            }
            default -> {
                files.requireExtents(inode);
                try (PendingWrites pending = files.pendingWrites(inode)) {
                    int next = 0;
                    for (int i = random.nextInt(10); i >= 0; i--) {
                        byte[] piece = bytes(random.nextLong(), 1 + random.nextInt(1 << random.nextInt(19)));
                        int at = random.nextBoolean() ? next : random.nextInt(1 << (15 + random.nextInt(6)));
                        next = at + piece.length;
                        pending.write(ByteBuffer.wrap(piece), at);
                        model = Arrays.copyOf(model, Math.max(model.length, at + piece.length));
                        System.arraycopy(piece, 0, model, at, piece.length);
                        if (random.nextInt(8) == 0) {
                            pending.seal(); // As before a commit that fails.
                        } else if (random.nextInt(16) == 0) {
                            pending.unseal();
                        }
                    }
                    byte[] seen = Arrays.copyOf(before, model.length);
                    pending.overlay(seen, 0);
                    assertArrayEquals(model, seen);
                    change(files, inode, new ContentChange.Write(pending.seal()));
                    pending.committed();
                }
            }
        }
        return model;
    }

    private void assertReads(Random random, long inode, byte[] model) throws IOException {
        assertArrayEquals(model, files.readAll(inode, 0));
        try (ContentReader reader = files.read(inode, 0)) {
            for (int i = 0; i < 4; i++) {
                int from = random.nextInt(model.length + 1);
                int length = 1 + random.nextInt(1 << random.nextInt(21));
                byte[] expected = Arrays.copyOfRange(model, from, Math.min(model.length, from + length));
                reader.seek(from);
                assertArrayEquals(expected, reader.readNBytes(length));
                byte[] found = new byte[length];
                assertArrayEquals(expected, Arrays.copyOf(found, Math.max(0, reader.read(from, found, 0, length))));
                try (ContentReader range = files.read(inode, from, from + length, 0)) {
                    ByteArrayOutputStream out = new ByteArrayOutputStream();
                    assertEquals(expected.length, range.transferTo(out));
                    assertArrayEquals(expected, out.toByteArray());
                }
            }
        }
    }

    @Test
    void aStreamThatReusesItsArraysReturnsTheRightBytesAfterEverySeek(@TempDir Path blobs) throws Exception {
        byte[] model = bytes(1, 12 << 20);
        try (MountContents large = database.mount(MountStorage.NONE.withBlobStore(blobs.toString()),
                ContentOptions.DEFAULT)) {
            long inode = createFile(large, "/large", model);
            Replay.run(getClass(), "aStreamThatReusesItsArraysReturnsTheRightBytesAfterEverySeek", entropy -> {
                Random random = new Random(entropy.nextLong());
                try (ContentReader reader = large.read(inode, 0)) {
                    for (int i = 0; i < 20; i++) {
                        int from = Math.clamp(reader.position() + random.nextInt(-(6 << 20), 2 << 20), 0, model.length);
                        int to = Math.min(model.length, from + random.nextInt(5 << 20));
                        reader.seek(from);
                        assertArrayEquals(Arrays.copyOfRange(model, from, to), reader.readNBytes(to - from));
                    }
                }
            });
        }
    }

    @Test
    void consecutiveWritesAreUploadedBeforeTheSealAndOverwrittenBlobsAreReleased() throws IOException {
        long inode = createFile(files, "/file", MountContents.EMPTY);
        byte[] model = bytes(1, 300_000);
        try (PendingWrites pending = files.pendingWrites(inode)) {
            for (int at = 0; at < model.length; at += 10_000) {
                pending.write(ByteBuffer.wrap(model, at, 10_000), at);
            }
            Arrays.fill(model, 0, 75_000, (byte) 1);
            pending.write(ByteBuffer.wrap(model, 0, 75_000), 0);
            change(files, inode, new ContentChange.Write(pending.seal()));
            pending.committed();
        }
        assertEquals(5, files.traffic().writes());
        database.assertBlobsLeft(files, 4);
        assertArrayEquals(model, files.readAll(inode, 0));
    }

    @Test
    void aFailedBackgroundUploadFailsTheSealAndIsRepeated() throws IOException {
        long inode = createFile(files, "/file", MountContents.EMPTY);
        byte[] model = bytes(1, 150_000);
        Files.delete(directory);
        try (PendingWrites pending = files.pendingWrites(inode)) {
            pending.write(ByteBuffer.wrap(model), 0);
            assertThrows(IOException.class, pending::seal);
            Files.createDirectory(directory);
            change(files, inode, new ContentChange.Write(pending.seal()));
            pending.committed();
        }
        assertArrayEquals(model, files.readAll(inode, 0));
    }

    @Test
    void aWriterThatReusesItsArraysStoresTheRightBytes(@TempDir Path blobs) throws IOException {
        try (MountContents large = database.mount(MountStorage.NONE.withBlobStore(blobs.toString()),
                ContentOptions.DEFAULT.withBlobBytes(1_100_000))) {
            for (int size : new int[]{9_000_000, 1_200_000}) {
                byte[] model = bytes(size, size);
                assertArrayEquals(model, large.readAll(createFile(large, "/" + size, model), 0));
            }
        }
    }

    @Test
    void aChangedByteFailsEveryReadOfItsBlock() throws IOException {
        byte[] bytes = bytes(1, 250_000);
        long inode = createFile(files, "/file", bytes);
        Path blob = blobFile(content(files, inode).extents().getFirst());
        byte[] stored = Files.readAllBytes(blob);
        // One byte of the second block, and one of that block's checksum.
        for (int at : new int[]{70_000, 250_005}) {
            stored[at] ^= 1;
            Files.write(blob, stored);
            assertFails(MissingBytesException.Kind.DAMAGED, () -> files.readAll(inode, 0));
            assertFails(MissingBytesException.Kind.DAMAGED, () -> files.read(inode, 131_000, 131_001, 0));
            try (ContentReader reader = files.read(inode, 0)) {
                assertFails(MissingBytesException.Kind.DAMAGED, () -> reader.read(66_000, new byte[1], 0, 1));
                reader.seek(140_000);
                assertEquals(bytes[140_000] & 0xff, reader.read());
            }
            stored[at] ^= 1;
        }
        Files.write(blob, Arrays.copyOf(stored, bytes.length));
        assertFails(MissingBytesException.Kind.DAMAGED, () -> files.readAll(inode, 0));
        long other = createFile(files, "/other", bytes(2, bytes.length));
        Files.write(blob, Files.readAllBytes(blobFile(content(files, other).extents().getFirst())));
        assertFails(MissingBytesException.Kind.DAMAGED, () -> files.readAll(inode, 0));
        Files.delete(blob);
        assertFails(MissingBytesException.Kind.MISSING, () -> files.readAll(inode, 0));
    }

    /** The Python client computes the same bytes with zlib. */
    @Test
    void theChecksumsOfABlobKeepTheirFormat() {
        byte[] blob = new byte[65_537 + 8];
        assertEquals(blob.length, BlobFormat.seal(new BlobId(1, 2), blob, 65_537));
        assertEquals("566f539bbad40f36", HexFormat.of().formatHex(blob, 65_537, blob.length));
    }

    @Test
    void aBlobWithoutChecksumsStaysReadable() throws IOException {
        BlobId blob = files.namespace().contents().beginUploads(files.mount(), 0, 1, 0).blobs().getFirst();
        Extent extent = new Extent(1, 3, blob, 2);
        Files.createDirectories(directory.resolve(blob.toString().substring(0, 2)));
        Files.writeString(blobFile(extent), "python");
        assertEquals("\0tho\0", text(files, createFile(files, "/old", Content.ofExtents(5, List.of(extent))), 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 32})
    @Tag(Tier.SYSTEM)
    void aFileThatIsOverwrittenInPiecesKeepsLessThanTwiceItsSize(int pieces) throws IOException {
        int size = 1 << 20;
        byte[] model = bytes(0, size);
        try (MountContents large = MountContents.open(files.namespace(), files.mount(), ContentOptions.DEFAULT)) {
            long inode = createFile(large, "/file", model);
            // Each write leaves a little of the previous one.
            for (int from = size / pieces; from < size; from += size / pieces) {
                byte[] rest = bytes(from, size - from);
                write(large, inode, from, rest);
                System.arraycopy(rest, 0, model, from, rest.length);
            }
            assertTrue(storedBytes() > (long) pieces * size / 2);
            long mtime = files.namespace().getAttr(files.mount(), inode, 0).mtimeNs();
            large.compactLater(inode);
            Await.until("the overwritten blobs to be deleted", () -> {
                database.release();
                files.collect();
                return storedBytes() < 2L * size;
            });
            assertArrayEquals(model, files.readAll(inode, 0));
            assertEquals(mtime, files.namespace().getAttr(files.mount(), inode, 0).mtimeNs());
            assertFalse(large.compact(inode));
        }
    }

    private long storedBytes() throws IOException {
        return blobSizes(files).stream().mapToLong(Long::longValue).sum();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void eachSyncIsVisibleAndManyAreMergedAfterTheClose() throws IOException {
        long inode = createFile(files, "/log", MountContents.EMPTY);
        try (FileAppender out = files.append(inode)) {
            for (int i = 1; i <= 40; i++) {
                out.write('x');
                out.sync();
                assertEquals("x".repeat(i), text(files, inode, 0));
            }
        }
        Await.until("the merged blobs to be deleted", () -> {
            database.release();
            files.collect();
            return blobSizes(files).size() == 1;
        });
        assertEquals("x".repeat(40), text(files, inode, 0));
    }

    @Test
    void aSmallFileIsInlineUnlessAnotherClientHasWrittenIt() throws IOException {
        long inode = createFile(files, "/small", MountContents.EMPTY);
        try (FileAppender late = files.append(inode)) {
            try (FileAppender out = files.append(inode)) {
                out.write("one".getBytes(UTF_8));
            }
            assertEquals(Content.inline("one".getBytes(UTF_8)), content(files, inode));
            late.write("two".getBytes(UTF_8));
        }
        assertEquals("onetwo", text(files, inode, 0));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void anAbortedStreamLeavesNoBlobsAndAFailedOneStaysFailed() throws IOException {
        long inode = createFile(files, "/file", MountContents.EMPTY);
        FileAppender aborted = files.append(inode);
        aborted.write(new byte[700_000]);
        aborted.abort();
        assertThrows(IOException.class, () -> aborted.write(1));
        assertEquals(0, content(files, inode).size());

        FileAppender orphaned = files.append(inode);
        orphaned.write(1);
        files.namespace().apply(Change.unlink(files.mount(), EntryPath.of("/file")), null);
        assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, orphaned::sync).reason());
        assertThrows(IOException.class, orphaned::close);
        database.assertBlobsLeft(files, 0);
    }

    @Test
    void aCompositionSharesBlobsAndCanHaveSeveralPagesOfExtents() throws IOException {
        Extent one = content(files, createFile(files, "/one", "x".getBytes(UTF_8))).extents().getFirst();
        List<Extent> many = new ArrayList<>();
        for (int i = 0; i <= Content.MAX_EXTENTS; i++) {
            many.add(one.at(2L * i));
        }
        long fragmented = createFile(files, "/fragmented", Content.ofExtents(2L * many.size(), many));
        long inline = createFile(files, "/inline", Content.inline("inline".getBytes(UTF_8)));
        try (Composition parts = new Composition(files)) {
            parts.add(inline, 2, 5, 0);
            parts.add(fragmented, 0, Long.MAX_VALUE, 0);
            parts.add(inline, 5, 99, 0);
            long whole = createFile(files, "/whole", parts.finish().withChecksum("sum"));
            parts.committed();
            assertEquals("sum", content(files, whole).checksum());
        }
        assertEquals(2, blobSizes(files).size());
        try (ContentReader reader = files.read(
                files.namespace().stat(files.mount(), EntryPath.of("/whole"), Set.of(Stat.Part.CONTENT), 0))) {
            assertEquals("lin" + "x\0".repeat(many.size()) + "e", new String(reader.readAllBytes(), UTF_8));
            reader.seek(3);
            assertEquals('x', reader.read());
            assertEquals(1, reader.content().extents().get(1).checksumOffset());
        }
    }

    @Test
    void aReaderKeepsItsVersionAndASnapshotItsBytes() throws IOException {
        byte[] old = bytes(1, 1_000_000);
        long inode = createFile(files, "/file", old);
        long version = snapshot(files);
        try (ContentReader reader = files.read(inode, 0)) {
            write(files, inode, 10, bytes(2, 999_000));
            assertTrue(files.compact(inode));
            database.release();
            files.collect();
            assertArrayEquals(old, reader.readAllBytes());
        }
        assertArrayEquals(old, files.readAll(inode, version));
    }

    @Test
    void streamsContinueWhenTheMemoryForBuffersIsUsedUp() throws IOException {
        MemoryAccount reads = MemoryAccount.forReads();
        MemoryAccount writes = MemoryAccount.forWrites();
        for (long bytes = 1L << 30; bytes > 0; bytes /= 2) {
            reads.tryReserve(bytes);
            writes.tryReserve(bytes);
        }
        try (MountContents large = MountContents.open(files.namespace(), files.mount(), ContentOptions.DEFAULT)) {
            byte[] bytes = bytes(1, 5 << 20);
            long inode = createFile(large, "/file", bytes);
            assertEquals(5, content(files, inode).extents().size());
            assertArrayEquals(bytes, large.readAll(inode, 0));
        } finally {
            reads.releaseAll();
            writes.releaseAll();
        }
    }
}
