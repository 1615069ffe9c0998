package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.ContentFixture.sparse;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.testing.Tier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The changes and reads of a file's content. */
class FileContentTest {
    private final ContentFixture t = new ContentFixture();
    private final BlobId a = t.upload();
    private final BlobId b = t.upload();

    @AfterEach
    void close() {
        t.close();
    }

    @Test
    void changesSetSizeTimesUsageAndEvents() {
        long file = t.file(ROOT, "f", Content.ofExtents(10, List.of(new Extent(0, 10, a, 5))).withChecksum("sum"));
        assertEquals("sum", t.read(file).checksum());
        t.fs.clock.passMillis(5);
        try (Namespace.Watch watch = t.fs.namespace().watch(MOUNT, ROOT, 0, 10)) {
            assertEquals(t.fs.clock.wallNanos(), t.write(file, new Extent(3, 2, b, 0)).entry().attributes().mtimeNs());
            assertEquals(WatchEvent.Kind.CHANGED, watch.next(60_000).kind());
        }
        t.change(file, new ContentChange.Append(List.of(new Extent(0, 4, b, 2))));
        t.change(file, new ContentChange.Punch(0, 1));
        assertEquals(
                Content.ofExtents(14, List.of(new Extent(1, 2, a, 6), new Extent(3, 2, b, 0), new Extent(5, 5, a, 10),
                        new Extent(10, 4, b, 2))),
                t.read(file));
        assertEquals(List.of(new Extent(4, 1, b, 1), new Extent(5, 2, a, 10)),
                t.contents().read(MOUNT, file, 4, 3, 10, 0).content().extents());
        t.change(file, new ContentChange.Truncate(4));
        t.fs.resize(file, 2);
        t.fs.resize(file, 100);
        assertEquals(Content.ofExtents(100, List.of(new Extent(1, 1, a, 6))), t.read(file));
        t.fs.namespace().setQuota(MOUNT, ROOT, 100, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> t.write(file, new Extent(100, 1, a, 0))));
    }

    @Test
    void inlineDataAndLocationsAreReplacedAsAWhole() {
        long inline = t.file(ROOT, "inline", Content.inline(new byte[]{1, 2, 3}).withChecksum("x"));
        t.fs.resize(inline, 2);
        assertEquals(Content.inline(new byte[]{1, 2}), t.read(inline));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.write(inline, new Extent(0, 1, a, 0))));
        Content remote = Content.ofLocation(7, "s3://bucket/key").withChecksum("etag");
        t.fs.namespace().apply(Change.of(new Mutation.WriteContent(MOUNT, 0, new ContentChange.Replace(remote)))
                .at(EntryPath.of("/inline")), null);
        t.fs.link(inline, ROOT, "link");
        assertEquals(remote,
                t.fs.namespace().stat(MOUNT, EntryPath.of("/link"), Set.of(Stat.Part.CONTENT), 0).content().content());
        t.fs.mkdir(ROOT, "directory");
        t.fs.file(ROOT, "plain", 4);
        List<ContentPage> listed = t.contents().readDirPlus(MOUNT, ROOT, null, 10, 0).contents();
        assertNull(listed.getFirst());
        assertEquals(List.of(remote, remote, Content.none(4)),
                listed.stream().skip(1).map(ContentPage::content).toList());
    }

    @Test
    void pinsAndChecksumOffsetsSurviveClonesAndRestores() {
        long directory = t.fs.mkdir(ROOT, "d");
        Content pinned = Content.ofLocation(7, "s3://bucket/key").withPin("v1", "etag");
        Content paged = Content.ofExtents(100,
                IntStream.range(0, 50).mapToObj(i -> new Extent(2L * i, 1, a, i, 50)).toList());
        long remote = t.file(directory, "remote", pinned);
        t.file(directory, "paged", paged);
        long version = t.fs.namespace().snapshotSubtree(MOUNT, directory, "").readVersion();
        t.change(remote, new ContentChange.Replace(pinned.withPin("v2", "etag")));
        t.fs.namespace().restoreSubtree(MOUNT, directory, version, RestoreResult.Missing.REFUSE, _ -> {});
        t.fs.namespace().cloneSubtree(MOUNT, directory, 0, ROOT, FileName.of("copy"), _ -> {});
        assertEquals(pinned, t.read(t.inodeOf("/copy/remote")));
        assertEquals(paged, t.read(t.inodeOf("/copy/paged")));

        t.fs.resize(remote, 8);
        assertEquals(Content.none(8), t.read(remote));
        assertEquals(Reason.INVALID_ARGUMENT,
                refusal(() -> t.change(remote, new ContentChange.Replace(Content.none(1).withPin("v", "")))));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.change(remote,
                new ContentChange.Replace(Content.ofExtents(9, List.of(new Extent(0, 9, a, 2, 10)))))));
    }

    @Test
    void theStorageOfAMountSurvivesItsOtherChanges() {
        Namespace namespace = t.fs.namespace();
        MountStorage storage = new MountStorage("/blobs", List.of("s3://a/", "s3://b/"), "http://localhost", "r");
        namespace.registerMount("other");
        assertEquals(storage, t.contents().setStorage("other", storage).storage());
        assertEquals(Reason.INVALID_ARGUMENT,
                refusal(() -> t.contents().setStorage("other", storage.withBlobStore("relative"))));
        namespace.createSession("other", "client", 60_000);
        namespace.retireMount("other");
        namespace.purgeMount("other");
        assertEquals(storage, namespace.mount("other").storage());
        assertEquals(MountStorage.NONE, namespace.mount(MOUNT).storage());
    }

    @Test
    void unknownBytesDoNotTurnIntoZerosAndTruncatedOnesDoNotReturn() {
        long unknown = t.fs.file(ROOT, "unknown", 4);
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.write(unknown, new Extent(4, 1, a, 0))));
        long remote = t.file(ROOT, "remote", Content.ofLocation(7, "s3://bucket/key"));
        t.fs.resize(remote, 0);
        t.fs.resize(remote, 7);
        assertEquals(Content.ofExtents(7, List.of()), t.read(remote));
    }

    @Test
    void aWriteOverTooManyExtentsInSeparateRangesIsRejected() {
        long file = t.fs.file(ROOT, "f");
        for (int i = 0; i < 6; i++) {
            t.change(file, new ContentChange.Write(sparse(i * 20_000L, 10_000, a)));
        }
        ContentChange write = new ContentChange.Write(
                IntStream.range(0, 60).mapToObj(i -> new Extent(i * 2_000L, 1_999, b, 0)).toList());
        assertEquals(Reason.TOO_LARGE, refusal(() -> t.change(file, write)));
    }

    @Test
    void aListingEndsBeforeItsContentsGetTooLarge() {
        for (int i = 0; i < 300; i++) {
            t.file(ROOT, "f" + i, Content.inline(new byte[Content.MAX_INLINE_BYTES]));
        }
        ContentDirPage first = t.contents().readDirPlus(MOUNT, ROOT, null, 1_000, 0);
        ContentDirPage rest = t.contents().readDirPlus(MOUNT, ROOT, first.page().next(), 1_000, 0);
        assertTrue(first.contents().size() < 300);
        assertEquals(300, first.contents().size() + rest.contents().size());
    }

    @Test
    void aCompactionNeedsOnlyItsOwnRangeUnchanged() {
        long file = t.fs.file(ROOT, "f");
        List<Extent> pieces = List.of(new Extent(0, 2, a, 0), new Extent(2, 2, a, 7));
        long mtime = t.change(file, new ContentChange.Write(pieces)).entry().attributes().mtimeNs();
        t.change(file, new ContentChange.Append(List.of(new Extent(0, 1, a, 9))));
        t.change(file, new ContentChange.SetChecksum("sum"));
        t.fs.clock.passMillis(5);
        ContentChange compact = new ContentChange.Compact(pieces, List.of(new Extent(0, 4, b, 0)));
        assertEquals(mtime, t.change(file, compact).entry().attributes().mtimeNs());
        assertEquals(Content.ofExtents(5, List.of(new Extent(0, 4, b, 0), new Extent(4, 1, a, 9))).withChecksum("sum"),
                t.read(file));
        assertEquals(Reason.CONTENT_CHANGED, refusal(() -> t.change(file, compact)));
    }

    @Test
    void aRepeatedAppendHappensOnce() {
        long file = t.fs.file(ROOT, "f");
        Function<BlobId, Mutation> append = blob -> new Mutation.WriteContent(MOUNT, file,
                new ContentChange.Append(List.of(new Extent(0, 3, blob, 0))));
        RequestId id = new RequestId(1, 2);
        t.fs.namespace().apply(append.apply(a), id);
        t.fs.namespace().apply(append.apply(a), id);
        assertEquals(3, t.read(file).size());
        assertEquals(Reason.REQUEST_ID_REUSED, refusal(() -> t.fs.namespace().apply(append.apply(b), id)));
    }

    @Test
    void invalidChangesAreRejected() {
        long file = t.file(ROOT, "f", a);
        Content before = t.read(file);
        for (ContentChange change : List.of(new ContentChange.Write(List.of()), new ContentChange.Truncate(-1),
                new ContentChange.Write(List.of(new Extent(0, 0, b, 0))),
                new ContentChange.Write(List.of(new Extent(-1, 2, b, 0))),
                new ContentChange.Write(List.of(new Extent(0, 2, b, Long.MAX_VALUE))),
                new ContentChange.Write(List.of(new Extent(Long.MAX_VALUE, 1, b, 0))),
                new ContentChange.Write(List.of(new Extent(0, 2, b, 0), new Extent(1, 2, b, 0))),
                new ContentChange.Replace(Content.ofExtents(1, List.of(new Extent(0, 2, b, 0)))),
                new ContentChange.Replace(Content.ofLocation(1, "")), new ContentChange.SetChecksum("\0"),
                new ContentChange.Replace(Content.none(5).withExtents(sparse(0, 1, b))), new ContentChange.Punch(0, 0),
                new ContentChange.Compact(before.extents(), List.of(new Extent(0, 11, b, 0))))) {
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.change(file, change)), change::toString);
        }
        for (ContentChange change : List.of(new ContentChange.Replace(Content.inline(new byte[4_097])),
                new ContentChange.SetChecksum("x".repeat(257)), new ContentChange.Write(sparse(0, 10_001, b)),
                new ContentChange.Append(List.of(new Extent(0, Long.MAX_VALUE, b, 0))))) {
            assertEquals(Reason.TOO_LARGE, refusal(() -> t.change(file, change)));
        }
        t.fs.namespace().registerMount("other");
        BlobId foreign = t.contents().beginUploads("other", 0, 1, 0).blobs().getFirst();
        assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> t.write(file, new Extent(0, 1, foreign, 0))));
        assertEquals(Reason.IS_A_DIRECTORY, refusal(() -> t.write(ROOT, new Extent(0, 1, b, 0))));
        assertEquals(before, t.read(file));
    }

    @Test
    void anIdentityNeedsTheModeBitsExceptWhileItCreatesTheFile() {
        t.fs.apply(new Mutation.SetAttr(MOUNT, ROOT, 0777, null, null, null, null, null, null));
        CallContext owner = CallContext.of(new Identity(7, 7, Set.of(), 0));
        CallContext other = CallContext.of(new Identity(8, 8, Set.of(), 0));
        long file = owner.call(() -> t.fs.namespace()
                .transact(List.of(new Mutation.Create(MOUNT, ROOT, FileName.of("f"), NewInode.file(04400)),
                        new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                                new ContentChange.Write(sparse(0, 1, a)))),
                        null))
                .getLast().entry().inode();
        assertEquals(0400, t.fs.stat(file).mode());
        assertEquals(1, owner.call(() -> t.read(file)).size());
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> owner.call(() -> t.write(file, new Extent(0, 1, b, 0)))));
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> other.call(() -> t.read(file))));
        assertNull(other.call(() -> t.contents().readAll(MOUNT, List.of(file), 0)).getFirst());
    }

    /** Its ranges hold more extents than a change deletes itself. */
    @Test
    void aLargeFileAgreesWithAnArray() throws Exception {
        Replay.run(FileContentTest.class, "aLargeFileAgreesWithAnArray", random -> {
            int size = 12_000;
            long file = t.file(ROOT, "f", Content.ofExtents(size, List.of()));
            String[] expected = new String[size];
            Set<BlobId> used = new HashSet<>();
            for (int step = 0; step < Tier.size(16, 300); step++) {
                int from = random.nextInt(size / 2);
                int to = step == 0 ? size : from + 1 + random.nextInt(random.nextInt(3) == 0 ? 40 : size - from);
                BlobId blob = t.upload();
                List<Extent> extents = switch (step == 0 ? 0 : random.nextInt(4)) {
                    case 0, 1 -> sparse(from, (to - from + 1) / 2, blob);
                    case 2 -> List.of(new Extent(from, to - from, blob, 3));
                    default -> List.of();
                };
                if (extents.isEmpty() && random.nextInt(2) == 0) {
                    t.change(file, new ContentChange.Punch(from, to - from));
                    Arrays.fill(expected, from, to, null);
                } else if (extents.isEmpty()) {
                    t.fs.resize(file, from);
                    Arrays.fill(expected, from, size, null);
                } else {
                    t.change(file, new ContentChange.Write(extents));
                    paint(expected, extents);
                }
                used.add(blob);
                List<Extent> found = t.read(file).extents();
                assertTrue(Arrays.equals(expected, paint(new String[size], found)), "step " + step);
                if (step % 4 == 3) {
                    used.removeAll(t.expire());
                    assertEquals(found.stream().map(Extent::blob).collect(Collectors.toSet()), used);
                }
            }
            t.fs.unlink(ROOT, "f");
            assertEquals(used, t.expire());
        });
    }

    private static String[] paint(String[] bytes, List<Extent> extents) {
        for (Extent extent : extents) {
            for (int i = 0; i < extent.length(); i++) {
                bytes[(int) extent.offset() + i] = extent.blob().high() + "@" + (extent.blobOffset() + i);
            }
        }
        return bytes;
    }

    @Test
    @Tag(Tier.SLOW)
    void aFileWithAMillionExtentsIsClonedRestoredAndReleased() {
        long directory = t.fs.mkdir(ROOT, "d");
        long file = t.fs.file(directory, "f");
        for (int i = 0; i < 100; i++) {
            t.change(file, new ContentChange.Append(sparse(1, 10_000, i % 2 == 0 ? a : b)));
        }
        Content content = t.read(file);
        assertEquals(1_000_000, content.extents().size());
        long snapshot = t.fs.namespace().snapshotSubtree(MOUNT, directory, "").readVersion();
        t.fs.namespace().cloneSubtree(MOUNT, directory, 0, ROOT, FileName.of("copy"), _ -> {});
        t.fs.resize(file, 1_000);
        t.fs.namespace().restoreSubtree(MOUNT, directory, snapshot, RestoreResult.Missing.REFUSE, _ -> {});
        assertTrue(content.equals(t.read(file)) && content.equals(t.read(t.inodeOf("/copy/f"))));
        t.fs.namespace().retireSnapshot(MOUNT, directory, snapshot);
        t.fs.unlink(directory, "f");
        t.fs.unlink(t.inodeOf("/copy"), "f");
        assertEquals(Set.of(a, b), t.expire());
    }

    @Test
    void changingTheBytesOfAnImportedFileRemovesItsEtagAttribute() {
        try (ContentFixture t = new ContentFixture()) {
            XattrName etag = XattrName.of("user.etag");
            t.fs.namespace().createIndex(MOUNT, "etags", etag);
            Content imported = Content.ofLocation(10, "s3://b/k").withChecksum("e1").withPin("", "e1");
            Content written = Content.ofExtents(10, List.of(new Extent(0, 10, t.upload(), 0)));
            List<Long> files = IntStream.range(0, 6).mapToObj(i -> t.file(ROOT, "f" + i, imported)).toList();
            files.forEach(file -> t.fs
                    .apply(new Mutation.SetXattr(MOUNT, file, etag, new byte[]{'e', '1'}, Mutation.XattrMode.ANY)));

            t.change(files.get(0), new ContentChange.Replace(written));
            t.fs.resize(files.get(1), 0);
            t.change(files.get(2), new ContentChange.Replace(written.withChecksum("e1")));
            t.change(files.get(2), new ContentChange.Punch(0, 1));
            // The bytes stay, or the writer supplies the new attribute.
            t.change(files.get(3), new ContentChange.Replace(written.withChecksum("e1")));
            t.change(files.get(4),
                    new ContentChange.Replace(Content.ofLocation(10, "s3://moved/k").withChecksum("e1")));
            t.fs.namespace().transact(List.of(
                    new Mutation.SetXattr(MOUNT, files.get(5), etag, new byte[]{'e', '2'}, Mutation.XattrMode.ANY),
                    new Mutation.WriteContent(MOUNT, files.get(5), new ContentChange.Replace(written))), null);
            assertEquals(List.of(0, 0, 0, 1, 1, 1),
                    files.stream().map(file -> t.fs.namespace().listXattrs(MOUNT, file, 0).size()).toList());
        }
    }

    @Test
    void newBytesGetANewCtimeWhileTheClockStandsStill() {
        try (ContentFixture t = new ContentFixture()) {
            long written = t.file(ROOT, "written", t.upload());
            long cut = t.file(ROOT, "cut", t.upload());
            long ctime = t.fs.namespace().getAttr(MOUNT, written, 0).ctimeNs();
            assertEquals(ctime + 1, t.write(written, new Extent(0, 10, t.upload(), 0)).entry().attributes().ctimeNs());
            assertEquals(ctime + 1, t.fs.apply(new Mutation.SetAttr(MOUNT, cut, null, null, null, 5L, null, null, null))
                    .entry().attributes().ctimeNs());
        }
    }
}
