package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.ContentFixture.sparse;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When blobs enter the release queue, and how clones and restores share them. */
class BlobReleaseTest {
    private static final Set<BlobId> NONE = Set.of();

    private static long snapshot(ContentFixture t, long directory) {
        return t.fs.namespace().snapshotSubtree(MOUNT, directory, "").readVersion();
    }

    private static RestoreResult restore(ContentFixture t, long directory, long version) {
        return t.fs.namespace().restoreSubtree(MOUNT, directory, version, RestoreResult.Missing.REFUSE, _ -> {});
    }

    private static ContentFixture open(TestStore store, int nodes) {
        if (store == TestStore.POSTGRES) {
            Tier.requireSystem();
        }
        return new ContentFixture(store, nodes);
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void everyEndOfAnInodeReleasesItsBlobsAfterTheRetention(TestStore store, int nodes) {
        try (ContentFixture t = open(store, nodes)) {
            List<BlobId> blobs = t.contents().beginUploads(MOUNT, ROOT, 6, 0).blobs();
            long directory = t.fs.mkdir(ROOT, "d");
            if (t.fs.spread != null) {
                t.fs.spread.split(Keys.groupPrefix(1, Inodes.group(directory)), 1);
            }
            long session = t.fs.namespace().createSession(MOUNT, "", Session.MAX_TTL_MILLIS).id();
            t.file(ROOT, "unlinked", blobs.get(0));
            t.file(ROOT, "replaced", blobs.get(1));
            t.fs.link(t.file(ROOT, "linked", blobs.get(2)), directory, "link");
            t.file(directory, "trashed", blobs.get(3));
            long open = t.file(ROOT, "open", blobs.get(4));
            t.fs.apply(new Mutation.Open(MOUNT, open, session));
            t.fs.apply(new Mutation.Open(MOUNT, t.file(ROOT, "abandoned", blobs.get(5)), session));

            t.fs.rename(ROOT, "unlinked", ROOT, "replaced");
            List.of("replaced", "linked", "open", "abandoned").forEach(name -> t.fs.unlink(ROOT, name));
            t.removeTree(ROOT, "d");
            assertEquals(NONE, t.drain());
            t.fs.reopen();
            assertEquals(Set.copyOf(blobs.subList(0, 2)), t.expire());
            assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> t.file(ROOT, "again", blobs.get(0))));

            assertEquals(10, t.read(open).size());
            t.fs.apply(new Mutation.Close(MOUNT, open, session));
            t.emptyTrash();
            assertEquals(Set.copyOf(blobs.subList(2, 5)), t.expire());
            t.fs.namespace().destroySession(MOUNT, session);
            IntStream.range(0, nodes).forEach(node -> t.fs.node(node).awaitSessionsEnded());
            assertEquals(Set.of(blobs.get(5)), t.expire());
        }
    }

    @Test
    void aLeaseOnAVersionHoldsItsBlobs() {
        try (ContentFixture t = new ContentFixture()) {
            BlobId blob = t.contents().beginUploads(MOUNT, ROOT, 1, 0).blobs().getFirst();
            t.file(ROOT, "f", blob);
            long lease = t.fs.namespace().versionLeases().acquire(MOUNT, 0, 3_600_000, "").id();
            t.fs.unlink(ROOT, "f");
            // The longest TTL equals the retention period, so the lease outlasts that period only through a renewal.
            t.fs.clock.passMillis(3_000_000);
            t.fs.namespace().versionLeases().renew(MOUNT, lease);
            t.fs.clock.passMillis(1_000_000);
            ((KvTxnRunner) t.fs.runner).kv().collectGarbage();
            assertEquals(NONE, t.drain());
            t.fs.namespace().versionLeases().end(MOUNT, lease);
            assertEquals(Set.of(blob), t.expire());
        }
    }

    @Test
    void uploadsEndByLeaseOrAbortAndTheQueueKeepsThemUntilAcknowledged() {
        try (ContentFixture t = new ContentFixture()) {
            List<BlobId> blobs = t.contents().beginUploads(MOUNT, 0, 4, 1_000).blobs();
            t.file(ROOT, "f", blobs.get(0));
            t.contents().renewUploads(MOUNT, blobs.subList(0, 2), 5_000);
            t.contents().abortUploads(MOUNT, List.of(blobs.get(0), blobs.get(2)));
            assertEquals(Set.of(blobs.get(2)), t.drain());
            t.fs.clock.passMillis(1_000);
            assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> t.file(ROOT, "late", blobs.get(3))));
            assertEquals(Reason.BLOB_NOT_FOUND,
                    refusal(() -> t.contents().renewUploads(MOUNT, blobs.subList(3, 4), 0)));
            t.fs.namespace().collectBlobs();
            assertEquals(blobs.subList(3, 4), t.contents().released(MOUNT, null, 10));
            assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> t.contents().adoptBlobs(MOUNT, blobs.subList(3, 4), 0)));
            t.fs.clock.passMillis(4_000);
            t.fs.reopen();
            t.fs.namespace().collectBlobs();
            List<BlobId> queue = Stream.of(blobs.get(1), blobs.get(3)).sorted().toList();
            assertEquals(queue.subList(0, 1), t.contents().released(MOUNT, null, 1));
            assertEquals(queue.subList(1, 2), t.contents().released(MOUNT, queue.getFirst(), 10));
            assertEquals(Set.copyOf(queue), t.drain());
            assertEquals(NONE, t.expire());
        }
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void aSnapshotKeepsOnlyTheBlobsOfItsOwnVersion(TestStore store, int nodes) {
        try (ContentFixture t = open(store, nodes)) {
            BlobId old = t.upload();
            BlobId later = t.upload();
            long file = t.file(ROOT, "f", old);
            Content content = t.read(file);
            long first = snapshot(t, ROOT);
            long second = snapshot(t, ROOT);
            long between = t.write(file, new Extent(0, 10, later, 0)).version();
            t.fs.unlink(ROOT, "f");
            long after = snapshot(t, ROOT);
            assertEquals(Set.of(later), t.expire());
            assertEquals(content, t.read(file, first));
            assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> t.read(file, between)));
            assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> restore(t, ROOT, between)));
            assertEquals(Reason.VERSION_TOO_OLD,
                    refusal(() -> t.fs.namespace().cloneSubtree(MOUNT, ROOT, between, ROOT, FileName.of("c"),
                            _ -> {})));
            t.fs.namespace().retireSnapshot(MOUNT, ROOT, second);
            assertEquals(NONE, t.drain());
            t.fs.namespace().retireSnapshot(MOUNT, ROOT, first);
            assertEquals(Set.of(old), t.drain());
            t.fs.namespace().retireSnapshot(MOUNT, ROOT, after);
        }
    }

    @Test
    void aRestoreBringsBackDeletedFilesAndACloneSharesTheirBlobs() {
        try (ContentFixture t = new ContentFixture()) {
            List<BlobId> blobs = t.contents().beginUploads(MOUNT, 0, 3, 0).blobs();
            long top = t.fs.mkdir(ROOT, "top");
            long sub = t.fs.mkdir(top, "sub");
            Map<String, Content> files = Map.of("large",
                    Content.ofExtents(500, sparse(0, 200, blobs.get(0))).withChecksum("l"),
                    "small", Content.ofExtents(9, sparse(1, 2, blobs.get(1))), "empty", Content.ofExtents(0, List.of()),
                    "inline", Content.inline(new byte[]{1}), "remote",
                    Content.ofLocation(5, "s3://b/k").withChecksum("r"));
            files.forEach((name, content) -> t.file(sub, name, content));
            t.fs.link(t.inodeOf("/top/sub/large"), top, "link");
            long changed = t.file(top, "changed", Content.ofExtents(200, sparse(0, 100, blobs.get(1))));
            Attributes before = t.fs.stat(changed);
            long snapshot = snapshot(t, top);

            t.fs.apply(new Mutation.WriteContent(MOUNT, changed, new ContentChange.Write(sparse(1, 3, blobs.get(2))),
                    before.mtimeNs()));
            try (Rows<Difference> differences = t.fs.namespace().diff(MOUNT, top, snapshot, 0, _ -> {})) {
                assertEquals(Set.of(Difference.Change.CONTENT), differences.next().changes());
            }
            t.fs.unlink(top, "link");
            t.removeTree(top, "sub");
            t.emptyTrash();
            assertEquals(NONE, t.expire());

            assertEquals(0, restore(t, top, snapshot).missing());
            assertEquals(new RestoreResult(0, 0), restore(t, top, snapshot));
            t.fs.namespace().cloneSubtree(MOUNT, top, snapshot, ROOT, FileName.of("copy"), _ -> {});
            t.fs.namespace().retireSnapshot(MOUNT, top, snapshot);
            assertEquals(Set.of(blobs.get(2)), t.expire());
            for (String tree : List.of("top", "copy")) {
                assertEquals(NONE, t.expire());
                files.forEach((name, content) -> assertEquals(content, t.read(t.inodeOf("/" + tree + "/sub/" + name))));
                assertEquals(t.inodeOf("/" + tree + "/link"), t.inodeOf("/" + tree + "/sub/large"));
                assertEquals(sparse(0, 100, blobs.get(1)), t.read(t.inodeOf("/" + tree + "/changed")).extents());
                assertEquals(before.mtimeNs(), t.fs.stat(t.inodeOf("/" + tree + "/changed")).mtimeNs());
                t.removeTree(ROOT, tree);
                t.emptyTrash();
            }
            assertEquals(Set.copyOf(blobs.subList(0, 2)), t.expire());
        }
    }

    @Test
    void aFileWithOnlyAChecksumIsStillMissing() {
        try (ContentFixture t = new ContentFixture()) {
            t.file(ROOT, "f", Content.none(3).withChecksum("sum"));
            long snapshot = snapshot(t, ROOT);
            t.fs.unlink(ROOT, "f");
            assertEquals(Reason.NOT_FOUND, refusal(() -> restore(t, ROOT, snapshot)));
        }
    }

    @Test
    void aRunningCloneOrRestoreKeepsItsBlobsWhenTheSnapshotIsRetired() {
        try (ContentFixture t = new ContentFixture()) {
            BlobId blob = t.upload();
            long top = t.fs.mkdir(ROOT, "top");
            Content content = Content.ofExtents(1_000, sparse(0, 500, blob));
            t.file(top, "f", content);
            t.file(top, "g", t.upload());
            long snapshot = snapshot(t, top);
            t.fs.unlink(top, "f");
            t.fs.unlink(top, "g");
            AtomicBoolean retired = new AtomicBoolean();
            t.fs.namespace().restoreSubtree(MOUNT, top, snapshot, RestoreResult.Missing.REFUSE, false, 4, changes -> {
                if (changes > 0 && !retired.getAndSet(true)) {
                    t.fs.namespace().retireSnapshot(MOUNT, top, snapshot);
                    assertEquals(NONE, t.expire());
                }
            });
            assertEquals(content, t.read(t.inodeOf("/top/f")));
            long version = t.fs.namespace().readVersion();
            t.fs.unlink(top, "f");
            t.fs.namespace().cloneSubtree(MOUNT, top, version, ROOT, FileName.of("copy"),
                    _ -> assertEquals(NONE, t.expire()));
            assertEquals(content, t.read(t.inodeOf("/copy/f")));
        }
    }

    @Test
    void aRetiredMountKeepsItsBlobsUntilItIsPurged() {
        try (ContentFixture t = new ContentFixture()) {
            List<BlobId> blobs = t.contents().beginUploads(MOUNT, 0, 2, 0).blobs();
            long session = t.fs.namespace().createSession(MOUNT, "", Session.MAX_TTL_MILLIS).id();
            t.fs.apply(new Mutation.Open(MOUNT, t.file(ROOT, "open", blobs.get(0)), session));
            t.fs.apply(new Mutation.Open(MOUNT, t.file(ROOT, "orphan", blobs.get(1)), session));
            t.fs.unlink(ROOT, "orphan");
            t.fs.namespace().retireMount(MOUNT);
            assertEquals(Reason.MOUNT_RETIRED, refusal(t::upload));
            assertEquals(NONE, t.expire());
            t.fs.namespace().purgeMount(MOUNT);
            t.fs.namespace().awaitReclaimed();
            assertEquals(Set.copyOf(blobs), t.expire());
        }
    }

    @Test
    void referencesToOneBlobDoNotConflictWithEachOtherButWithItsRelease() {
        try (ContentFixture t = new ContentFixture()) {
            BlobId blob = t.upload();
            List<Long> files = List.of(t.fs.file(ROOT, "f"), t.fs.file(ROOT, "g"));
            try (NamespaceTxn txn = t.fs.namespace().begin()) {
                txn.apply(new Mutation.WriteContent(MOUNT, files.get(0), new ContentChange.Write(sparse(0, 1, blob))));
                t.write(files.get(1), new Extent(0, 1, blob, 0));
                txn.commit();
            }
            files.forEach(file -> t.fs.resize(file, 0));
            try (NamespaceTxn txn = t.fs.namespace().begin()) {
                txn.apply(new Mutation.WriteContent(MOUNT, files.get(0), new ContentChange.Write(sparse(0, 1, blob))));
                assertEquals(Set.of(blob), t.expire());
                assertEquals(Reason.CONFLICT, refusal(txn::commit));
            }
        }
    }

    @Test
    void aSnapshotWhoseCommitIsSlowerThanTheRetentionStillHasItsBlobs() {
        try (Nodes nodes = new Nodes()) {
            Contents contents = nodes.node(0).contents();
            BlobId blob = contents.beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
            long file = nodes.file(0, ROOT, "f");
            nodes.node(0).apply(new Mutation.WriteContent(MOUNT, file, new ContentChange.Write(sparse(0, 1, blob))),
                    null);
            nodes.beforeNextCommit(1, () -> {
                nodes.node(0).apply(new Mutation.WriteContent(MOUNT, file, new ContentChange.Truncate(0)), null);
                nodes.clock.passMillis(2 * KvOptions.defaults().retentionMillis());
                nodes.node(0).collectBlobs();
            });
            long snapshot = nodes.node(1).snapshotSubtree(MOUNT, ROOT, "").readVersion();
            assertEquals(List.of(blob), contents.released(MOUNT, null, 10));
            assertEquals(List.of(), contents.read(MOUNT, file, 0, 0, 10, snapshot).content().extents());
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aDirectoryThatWasRemovedAsAWholeIsRestoredUnderItsName(boolean stillInTrash) {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            long file = t.file(t.fs.mkdir(top, "sub"), "f", t.upload());
            t.fs.file(top, "plain");
            Content content = t.read(file);
            long snapshot = snapshot(t, top);
            t.fs.resize(file, 0);
            t.removeTree(ROOT, "top");
            if (!stillInTrash) {
                t.emptyTrash();
                assertEquals(Reason.NOT_FOUND, refusal(() -> restore(t, top, snapshot)));
            }
            assertEquals(NONE, t.expire());
            t.fs.mkdir(ROOT, "top");
            assertEquals(Reason.ALREADY_EXISTS, refusal(() -> restore(t, top, snapshot)));
            t.fs.rmdir(ROOT, "top");
            assertEquals(stillInTrash ? 0 : 1, t.fs.namespace()
                    .restoreSubtree(MOUNT, top, snapshot, RestoreResult.Missing.SKIP, _ -> {}).missing());
            assertEquals(content, t.read(t.inodeOf("/top/sub/f")));
            assertEquals(stillInTrash ? null : Reason.NOT_FOUND, refusal(() -> t.inodeOf("/top/plain")));
        }
    }
}
