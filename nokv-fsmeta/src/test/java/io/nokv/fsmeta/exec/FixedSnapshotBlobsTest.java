package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.ContentFixture.sparse;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The blobs that a fixed snapshot holds, and the reads and copies at its version. */
class FixedSnapshotBlobsTest {
    private static final Set<BlobId> NONE = Set.of();
    private static final long TERABYTE = 1L << 40;

    private static long fix(ContentFixture t, long directory, String label) {
        return t.fs.namespace().createFixedSnapshot(MOUNT, directory, label, "", "", false).readVersion();
    }

    private static long held(ContentFixture t, long version) {
        return t.fs.namespace().retention().measureBlobs(MOUNT).stream().filter(one -> one.readVersion() == version)
                .findAny().orElseThrow().bytes();
    }

    private static void copy(ContentFixture t, long directory, long version, String name) {
        t.fs.namespace().cloneSubtree(MOUNT, directory, version, ROOT, FileName.of(name), _ -> {});
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void itHoldsOnlyTheBlobsBelowItsDirectory(TestStore store, int nodes) {
        if (store == TestStore.POSTGRES) {
            Tier.requireSystem();
        }
        try (ContentFixture t = new ContentFixture(store, nodes)) {
            long home = t.fs.mkdir(ROOT, "home");
            long scratch = t.fs.mkdir(ROOT, "scratch");
            BlobId own = t.upload();
            BlobId large = t.upload();
            long inside = t.file(home, "f", own);
            long outside = t.file(scratch, "checkpoint",
                    Content.ofExtents(TERABYTE, List.of(new Extent(0, TERABYTE, large, 0))));
            Content content = t.read(inside);
            long v1 = fix(t, home, "v1");
            long plain = t.fs.namespace().snapshotSubtree(MOUNT, ROOT, "plain").readVersion();
            assertEquals(TERABYTE, t.read(outside, v1).size(), "other bytes are readable within the retention period");
            t.fs.unlink(scratch, "checkpoint");
            t.fs.unlink(home, "f");
            assertEquals(NONE, t.expire());
            assertEquals(List.of(10L, TERABYTE + 10), List.of(held(t, v1), held(t, plain)));

            t.fs.namespace().retireSnapshot(MOUNT, ROOT, plain);
            t.fs.reopen();
            assertEquals(Set.of(large), t.drain());
            assertEquals(content, t.read(inside, v1));
            assertEquals(10, held(t, v1));

            long before = t.fs.stat(ROOT).version();
            assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> t.read(outside, v1)));
            for (long directory : List.of(scratch, ROOT)) {
                assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> copy(t, directory, v1, "copy")));
                assertEquals(Reason.VERSION_TOO_OLD, refusal(
                        () -> t.fs.namespace().restoreSubtree(MOUNT, directory, v1, RestoreResult.Missing.REFUSE,
                                _ -> {})));
            }
            assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> t.file(scratch, "copy", large)));
            assertEquals(before, t.fs.stat(ROOT).version());
            assertEquals(List.of(), t.fs.namespace().readDir(MOUNT, scratch, null, 10, 0).items());
            assertNull(t.fs.namespace().batchGetAttr(MOUNT, List.of(Namespace.TRASH_INODE), 0).getFirst());

            copy(t, home, v1, "copy");
            assertEquals(0, held(t, v1), "a file uses the blob again");
            t.fs.namespace().restoreSubtree(MOUNT, home, v1, RestoreResult.Missing.REFUSE, _ -> {});
            t.fs.unlink(home, "f");
            t.fs.unlink(t.inodeOf("/copy"), "f");
            assertEquals(NONE, t.expire());
            assertEquals(10, held(t, v1));
            t.fs.namespace().retireSnapshot(MOUNT, home, v1, true);
            assertEquals(Set.of(own), t.drain());
        }
    }

    @Test
    void theHeldSpaceIncludesTheBaseOfADraft() {
        try (ContentFixture t = new ContentFixture()) {
            Namespace namespace = t.fs.namespace();
            long origin = t.fs.mkdir(ROOT, "origin");
            IntStream.range(0, 100).forEach(i -> t.file(origin, "f" + i, t.upload()));
            t.file(ROOT, "outside", t.upload());
            DraftInfo draft = namespace.drafts().create(MOUNT, origin, 0, ROOT, FileName.of("draft"), _ -> {});
            t.fs.unlink(ROOT, "outside");
            for (long directory : List.of(origin, draft.inode())) {
                IntStream.range(0, 100).forEach(i -> t.fs.unlink(directory, "f" + i));
            }
            assertEquals(1, t.expire().size());
            assertEquals(1_000, HeldSpace.ofBlobs(namespace, MOUNT).of(draft));
            assertTrue(new HeldSpace(namespace, MOUNT).of(draft) > 1_000);

            long reviewed = fix(t, draft.inode(), "reviewed");
            namespace.drafts().merge(MOUNT, draft.inode(), MergeOptions.DEFAULT.withVersion(reviewed), _ -> {});
            List<SnapshotRetention.Space> once = List.of(new SnapshotRetention.Space(draft.inode(), reviewed, 0));
            assertEquals(once, namespace.retention().measureBlobs(MOUNT));
            assertEquals(1, namespace.retention().estimateSpace(MOUNT).size());
        }
    }

    @Test
    void aRunningCloneOrRestoreKeepsTheTreeWhenTheSnapshotIsRetired() {
        for (boolean restores : List.of(true, false)) {
            try (ContentFixture t = new ContentFixture()) {
                long top = t.fs.mkdir(ROOT, "top");
                Content content = Content.ofExtents(1_000, sparse(0, 500, t.upload()));
                t.file(top, "f", content);
                t.file(top, "g", t.upload());
                long v1 = fix(t, top, "v1");
                t.fs.unlink(top, "f");
                t.fs.unlink(top, "g");
                assertEquals(NONE, t.expire());
                AtomicBoolean retired = new AtomicBoolean();
                LongConsumer progress = done -> {
                    if ((done > 0 || !restores) && !retired.getAndSet(true)) {
                        t.fs.namespace().retireSnapshot(MOUNT, top, v1, true);
                        assertEquals(NONE, t.expire());
                    }
                };
                if (restores) {
                    t.fs.namespace().restoreSubtree(MOUNT, top, v1, RestoreResult.Missing.REFUSE, false, 4, progress);
                } else {
                    t.fs.namespace().cloneSubtree(MOUNT, top, v1, ROOT, FileName.of("copy"), progress);
                }
                assertTrue(retired.get());
                assertEquals(content, t.read(t.inodeOf(restores ? "/top/f" : "/copy/f")));
            }
        }
    }

    @Test
    void aBackupHoldsTheTreeOfARetiredSnapshotAndNothingElse() {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            BlobId own = t.upload();
            BlobId other = t.upload();
            t.file(top, "f", own);
            t.file(ROOT, "g", other);
            long v1 = fix(t, top, "v1");
            t.fs.unlink(top, "f");
            t.fs.unlink(ROOT, "g");
            assertEquals(Set.of(other), t.expire());
            BlobId live = t.upload();
            t.file(ROOT, "live", live);
            t.contents().beginHold("h", "/backups", 30 * 86_400_000L);
            t.contents().finishHold("h", "backup", t.fs.namespace().readVersion());
            t.fs.namespace().retireSnapshot(MOUNT, top, v1, true);
            t.fs.unlink(ROOT, "live");
            assertEquals(NONE, t.expire());
            t.contents().dropHold("h");
            assertEquals(Set.of(own, live), t.drain());
        }
    }

    @Test
    void theCollectorGoesOnWhenOnlyABackupStillPinsATree() {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            BlobId own = t.upload();
            t.file(top, "f", own);
            long v1 = fix(t, top, "v1");
            t.contents().beginHold("h", "/backups", 30 * 86_400_000L);
            t.contents().finishHold("h", "backup", t.fs.namespace().readVersion());
            t.fs.namespace().retireSnapshot(MOUNT, top, v1, true);
            BlobId later = t.upload();
            t.file(ROOT, "later", later);
            t.fs.unlink(ROOT, "later");
            t.fs.unlink(top, "f");
            assertEquals(Set.of(later), t.expire());
            t.contents().dropHold("h");
            assertEquals(Set.of(own), t.drain());
        }
    }

    @Test
    void aPurgedMountReleasesTheBlobsOfItsSnapshotsWhenTheyAreRetired() {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            BlobId own = t.upload();
            BlobId other = t.upload();
            t.file(top, "f", own);
            t.file(ROOT, "g", other);
            long v1 = fix(t, top, "v1");
            t.fs.namespace().retireMount(MOUNT);
            t.fs.namespace().purgeMount(MOUNT);
            t.fs.namespace().awaitReclaimed();
            assertEquals(Set.of(other), t.expire());
            t.fs.namespace().retireSnapshot(MOUNT, top, v1, true);
            assertEquals(Set.of(own), t.drain());
        }
    }

    @Test
    void creatingItCostsTheSameForAnyTree() {
        AtomicInteger calls = new AtomicInteger();
        Thread caller = Thread.currentThread();
        try (NamespaceUnderTest fs = NamespaceUnderTest
                .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                    @Override
                    public Txn begin() {
                        Txn txn = super.begin();
                        return (Txn) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Txn.class},
                                (_, method, arguments) -> {
                                    calls.addAndGet(caller.equals(Thread.currentThread()) ? 1 : 0);
                                    return method.invoke(txn, arguments);
                                });
                    }
                })) {
            List<Integer> costs = new ArrayList<>();
            for (int files : List.of(0, 0, 300)) {
                long top = fs.mkdir(ROOT, "d" + costs.size());
                IntStream.range(0, files).forEach(i -> fs.file(fs.mkdir(top, "d" + i), "f"));
                fs.namespace().contents().beginUploads(MOUNT, 0, 1, 0);
                calls.set(0);
                long version = fs.namespace().createFixedSnapshot(MOUNT, top, "v1", "", "", false).readVersion();
                costs.add(calls.get());
                fs.namespace().retireSnapshot(MOUNT, top, version, true);
            }
            assertTrue(costs.get(2) <= 2 * costs.get(1) && costs.get(2) < 100, costs::toString);
        }
    }

    @Test
    void theTargetOfASymlinkStaysReadableWhileItsBlobsExist() {
        try (ContentFixture t = new ContentFixture()) {
            long raw = t.fs.mkdir(ROOT, "raw");
            long train = t.fs.mkdir(ROOT, "train");
            long target = t.file(raw, "a", t.upload());
            t.fs.symlink(train, "a", "../raw/a");
            t.file(ROOT, "unrelated", t.upload());
            long v1 = fix(t, train, "v1");
            t.fs.unlink(ROOT, "unrelated");
            assertEquals(1, t.expire().size());
            assertEquals(t.read(target), t.read(target, v1));
            t.fs.unlink(raw, "a");
            assertEquals(1, t.expire().size());
            assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> t.read(target, v1)));
        }
    }
}
