package io.nokv.server.blobs;

import static io.nokv.server.blobs.ServedMount.MOUNT;
import static io.nokv.server.blobs.ServedMount.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.ContentReader;
import io.nokv.content.DirectoryProof;
import io.nokv.content.DiskCache;
import io.nokv.content.MissingBytesException;
import io.nokv.content.MountContents;
import io.nokv.content.PendingWrites;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.StoreFullException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.server.blobs.ServedMount.Member;
import io.nokv.server.releases.Release;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Reads and writes of blobs through a server, by two users who each have one directory. */
@Tag(Tier.SYSTEM)
class ServedBlobsTest {
    @TempDir
    private static Path scratch;
    private static ServedMount mount;
    private static long anns;
    private static long bobs;
    private static Member ann;
    private static Member bob;

    @BeforeAll
    static void start() throws IOException {
        mount = new ServedMount(scratch.resolve("data"), scratch.resolve("blobs"));
        anns = mount.directory("ann");
        bobs = mount.directory("bob");
        ann = mount.member("ann", anns);
        bob = mount.member("bob", bobs);
    }

    @AfterAll
    static void stop() {
        mount.close();
    }

    private static void fails(Reason reason, Executable call) {
        NamespaceException failure = assertThrows(NamespaceException.class, call);
        assertEquals(reason, failure.reason(), failure::toString);
    }

    private static Path stored(BlobId blob) {
        return scratch.resolve("blobs").resolve(BlobStore.name(blob));
    }

    private static long committed(Extent extent) {
        long file = mount.file(anns);
        ann.commit(file, extent);
        return file;
    }

    @Test
    void onlyAnAdministratorReadsAStoredBlob() throws IOException {
        BlobId blob = ann.begin();
        committed(ann.upload(blob, bytes(600_000)));
        byte[] expected = Files.readAllBytes(stored(blob));
        byte[] read = new byte[expected.length];
        mount.admin.users().create("backup", ScramVerifier.of(ServedMount.PASSWORD, new byte[16]), true);
        try (NamespaceClient admin = NamespaceClient.connect(
                NamespaceClientOptions.of(mount.server.grpcAddress(), 1).withLogin("backup", ServedMount.PASSWORD))) {
            BlobTransfers transfers = admin.contents().transfers();
            assertEquals(expected.length, transfers.readStored(MOUNT, blob, 0, read));
            assertArrayEquals(expected, read);
            assertEquals(expected.length, transfers.readStored(MOUNT, blob, 1, read));
            assertEquals(-1, transfers.readStored(MOUNT, new BlobId(1, 2), 0, read));
            fails(Reason.INVALID_ARGUMENT, () -> transfers.readStored(MOUNT, blob, -1, read));
        }
        fails(Reason.NOT_PERMITTED, () -> ann.transfers().readStored(MOUNT, blob, 0, read));
    }

    @Test
    void randomWritesReadTheSameOnBothWaysAndFromTheCache() throws Exception {
        Replay.run(ServedBlobsTest.class, "randomWritesReadTheSameOnBothWaysAndFromTheCache", entropy -> {
            Random random = new Random(entropy.nextLong());
            byte[] expected = bytes(9_000_001);
            long file = mount.file(anns);
            ann.write(file, expected);
            try (DiskCache cache = DiskCache.open(scratch.resolve("cache"), 64 << 20);
                    MountContents direct = MountContents.open(ann.client(), MOUNT, ContentOptions.DEFAULT)) {
                assertFalse(direct.usesServer());
                MountContents cached = ann.contents().cachingIn(cache);
                assertArrayEquals(expected, cached.readAll(file, 0));
                mount.admin.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, false);
                try {
                    assertArrayEquals(expected, cached.readAll(file, 0));
                    fails(Reason.NOT_PERMITTED, () -> ann.contents().readAll(file, 0));
                    fails(Reason.NOT_PERMITTED, () -> ann.upload(ann.begin(), bytes(1)));
                } finally {
                    mount.admin.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
                }
                for (int round = 0; round < 8; round++) {
                    try (PendingWrites writes = ann.contents().pendingWrites(file)) {
                        for (int i = 0; i < (round == 0 ? 600 : 5); i++) {
                            byte[] data = bytes(1 + random.nextInt(round == 0 ? 100 : 900_000));
                            int offset = random.nextInt(round == 0 ? 500_000 : expected.length - data.length);
                            System.arraycopy(data, 0, expected, offset, data.length);
                            writes.write(ByteBuffer.wrap(data), offset);
                        }
                        ann.client().apply(
                                new Mutation.WriteContent(MOUNT, file, new ContentChange.Write(writes.seal())), null);
                        writes.committed();
                    }
                    int from = round == 0 ? 0 : random.nextInt(expected.length);
                    for (MountContents way : List.of(direct, cached, ann.contents())) {
                        try (ContentReader reader = way.read(file, from, Long.MAX_VALUE, 0)) {
                            assertArrayEquals(Arrays.copyOfRange(expected, from, expected.length),
                                    reader.readAllBytes());
                        }
                    }
                }
                ann.contents().compact(file);
                assertArrayEquals(expected, cached.readAll(file, 0));
            }
        });
    }

    @Test
    void onlyTheCreatorWritesAnUploadAndOnlyOnce() throws IOException {
        BlobId blob = ann.begin();
        fails(Reason.NOT_PERMITTED, () -> bob.upload(blob, bytes(10)));
        Extent extent = ann.upload(blob, bytes(10));
        fails(Reason.ALREADY_EXISTS, () -> ann.upload(blob, new byte[10]));
        fails(Reason.NOT_PERMITTED, () -> bob.commit(mount.file(bobs), extent));
        // A crash of the server leaves a prefix, which the client's retry completes.
        Files.write(stored(blob), Arrays.copyOf(bytes(10), 4));
        long file = committed(ann.upload(blob, bytes(10)));
        fails(Reason.NOT_PERMITTED, () -> ann.upload(blob, bytes(10)));
        assertArrayEquals(bytes(10), ann.contents().readAll(file, 0));
    }

    @Test
    void invalidUploadsStoreNothing() {
        BlobId blob = ann.begin();
        BlobTransfers.Write valid = ServedMount.sealed(blob, bytes(10));
        fails(Reason.TOO_LARGE, () -> ann.upload(blob, new byte[BlobTransfers.MAX_BYTES + 1]));
        for (List<BlobTransfers.Write> writes : List.of(List.of(valid, valid), List.<BlobTransfers.Write>of(),
                List.of(new BlobTransfers.Write(blob, 10, new byte[14], 14)),
                List.of(new BlobTransfers.Write(blob, 10, valid.bytes(), 9)),
                List.of(new BlobTransfers.Write(blob, 9, valid.bytes(), 14)),
                List.of(new BlobTransfers.Write(blob, -1, valid.bytes(), 0)))) {
            fails(Reason.INVALID_ARGUMENT, () -> ann.transfers().write(MOUNT, writes));
        }
        assertFalse(Files.exists(stored(blob)));
        ann.upload(blob, new byte[BlobTransfers.MAX_BYTES]);
        ann.client().contents().abortUploads(MOUNT, List.of(blob));
        fails(Reason.BLOB_NOT_FOUND, () -> ann.upload(blob, bytes(10)));
        Await.until("the server has deleted the released blob", () -> !Files.exists(stored(blob)));
    }

    @Test
    void damagedAndMissingBytesAreReported() throws IOException {
        Extent extent = ann.upload(ann.begin(), bytes(10));
        long file = committed(extent);
        Files.write(stored(extent.blob()), new byte[14]);
        assertEquals(MissingBytesException.Kind.DAMAGED,
                assertThrows(MissingBytesException.class, () -> ann.contents().readAll(file, 0)).kind());
        Files.delete(stored(extent.blob()));
        assertEquals(MissingBytesException.Kind.MISSING,
                assertThrows(MissingBytesException.class, () -> ann.contents().readAll(file, 0)).kind());
    }

    @Test
    void aLocationHasNoBytesAtTheServer() throws IOException {
        long file = mount.file(anns);
        Path secret = Files.write(scratch.resolve("secret"), bytes(10));
        ann.client().apply(new Mutation.WriteContent(MOUNT, file,
                new ContentChange.Replace(Content.ofLocation(10, secret.toUri().toString()))), null);
        fails(Reason.NOT_PERMITTED, () -> ann.read(file, 0, new Extent(0, 10, ann.begin(), 0)));
    }

    @Test
    void aCopyCanOutliveItsSourceAndAnUploadCanFillSeveralFiles() throws IOException {
        long shared = mount.directory("shared");
        Member carl = mount.member("carl", shared);
        mount.admin.users().grant("bob", MOUNT, shared, Privilege.READ);
        Extent extent = carl.upload(carl.begin(), bytes(10));
        long first = mount.file(shared);
        carl.commit(first, extent.clip(0, 5));
        fails(Reason.NOT_PERMITTED, () -> bob.commit(mount.file(bobs), extent));
        carl.commit(mount.file(shared), extent.clip(5, 10));
        mount.admin.apply(new Mutation.Unlink(MOUNT, shared, mount.admin.lookupInode(MOUNT, first, 0).name()), null);
        long copy = mount.file(bobs);
        bob.commit(copy, extent);
        assertArrayEquals(bytes(10), bob.contents().readAll(copy, 0));
        // A wrong offset of the checksums would compare them with other bytes.
        fails(Reason.NOT_PERMITTED, () -> bob.read(copy, 0, new Extent(0, 1, extent.blob(), 0, 2)));
    }

    @Test
    void aReleasedPushCopiesTheExtentsOfAColleague() throws Exception {
        Path folder = Files.createDirectory(scratch.resolve("folder"));
        mount.member("fay", anns);
        for (String user : List.of("ann", "fay")) {
            Files.write(folder.resolve(user), bytes(9_000));
            ProcessBuilder push = Release.previous()
                    .command(List.of("push", folder.toString(), "/ann/data", "--label", user, "--addr",
                            mount.server.grpcAddress(), "--user", user));
            push.environment().put("NOKV_PASSWORD", ServedMount.PASSWORD);
            ChildProcess.run(push);
        }
        List<Stat> files = Stream.of("ann", "fay")
                .map(name -> ann.client().stat(MOUNT, EntryPath.of("/ann/data/" + name), Set.of(Stat.Part.CONTENT), 0))
                .toList();
        assertEquals(files.getFirst().content().content().extents(), files.getLast().content().content().extents());
        assertArrayEquals(bytes(9_000), ann.contents().readAll(files.getLast().entry().inode(), 0));
    }

    @Test
    void aFileBelowAnUnlistableDirectoryIsReadByItsPath() throws IOException {
        long file = mount.file(mount.directory(anns, "drop", 0711));
        ann.write(file, bytes(9_000));
        Member dora = mount.member("dora", anns);
        mount.admin.users().setIdentity("dora", new Identity(1001, 1001, Set.of(), 0));
        try (ContentReader reader = dora.contents().read(dora.client().stat(MOUNT,
                EntryPath.of("/ann/drop/" + mount.admin.lookupInode(MOUNT, file, 0).name().escaped()),
                Set.of(Stat.Part.CONTENT), 0))) {
            assertArrayEquals(bytes(9_000), reader.readAllBytes());
        }
    }

    @Test
    void aPartOfAnS3UploadBelongsOnlyToItsObject() throws IOException {
        long home = mount.directory("erin");
        Member erin = mount.member("erin", home);
        mount.admin.users().addAccessKey("erin", "NK00000000000000", "0".repeat(64));
        Extent extent = ann.upload(ann.begin(), bytes(10));
        long object = mount.file(home);
        fails(Reason.NOT_PERMITTED, () -> erin.commit(object, extent));
        long upload = mount.directory(mount.directory(UploadHeaders.MULTIPART_DIRECTORY), "id", 0700);
        mount.admin.transact(List.of(
                new Mutation.WriteContent(MOUNT, mount.file(upload),
                        new ContentChange.Replace(Content.ofExtents(10, List.of(extent)))),
                new Mutation.SetXattr(MOUNT, upload, UploadHeaders.MULTIPART_TARGET,
                        ("/erin/" + mount.admin.lookupInode(MOUNT, object, 0).name().escaped()).getBytes(UTF_8),
                        Mutation.XattrMode.ANY)),
                null);
        fails(Reason.NOT_PERMITTED, () -> erin.commit(mount.file(home), extent));
        erin.commit(object, extent);
        assertArrayEquals(bytes(10), erin.contents().readAll(object, 0));
    }

    @Test
    void aSharedDirectoryPassesTheChallengeAndACopyFails() throws IOException {
        Path store = scratch.resolve("blobs");
        assertEquals(BlobTransfers.Match.SAME,
                ann.transfers().probe(MOUNT, "", name -> Files.exists(store.resolve(name))));
        assertEquals(BlobTransfers.Match.ONLY_SERVER,
                ann.transfers().probe(MOUNT, DirectoryProof.id(scratch), name -> Files.exists(scratch.resolve(name))));
        try (Stream<Path> files = Files.list(store)) {
            assertEquals(List.of(store.resolve(BlobStore.OWNER)), files.filter(Files::isRegularFile).toList());
        }
    }

    @Test
    void uploadsLeaveTheDiskReserve(@TempDir Path other) throws Exception {
        Path disk = Files.createDirectory(other.resolve("disk"));
        assumeTrue(
                new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=50m", "tmpfs", disk.toString()).start()
                        .waitFor() == 0,
                "this user may not mount");
        try (ServedMount small = new ServedMount(other.resolve("data"), disk)) {
            long home = small.directory("ann");
            Member user = small.member("ann", home);
            long file = small.file(home);
            user.write(file, bytes(5 << 20));
            assertThrows(StoreFullException.class, () -> user.write(small.file(home), bytes(20 << 20)));
            assertTrue(Files.getFileStore(disk).getUsableSpace() > 41 << 20);
            assertArrayEquals(bytes(5 << 20), user.contents().readAll(file, 0));
        } finally {
            assertEquals(0, new ProcessBuilder("umount", "-l", disk.toString()).start().waitFor());
        }
    }
}
