package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.testing.Tier;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;

/** The blobs that an ordinary snapshot holds. */
class OrdinarySnapshotBlobsTest {
    private static final Set<BlobId> NONE = Set.of();

    private static long snapshot(ContentFixture t, long directory) {
        return t.fs.namespace().snapshotSubtree(MOUNT, directory, "").readVersion();
    }

    private static List<Long> heldBytes(ContentFixture t) {
        return t.fs.namespace().retention().measureBlobs(MOUNT).stream().map(SnapshotRetention.Space::bytes).toList();
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void itDoesNotHoldFilesOutsideItsDirectory(TestStore store, int nodes) {
        if (store == TestStore.POSTGRES) {
            Tier.requireSystem();
        }
        try (ContentFixture t = new ContentFixture(store, nodes)) {
            long deliveries = t.fs.mkdir(ROOT, "deliveries");
            BlobId own = t.upload();
            long delivery = t.file(deliveries, "f", own);
            Content content = t.read(delivery);
            Set<BlobId> checkpoints = new HashSet<>();
            Map<Long, Long> checkpointByVersion = new HashMap<>();
            for (int run = 0; run < 3; run++) {
                BlobId blob = t.upload();
                checkpoints.add(blob);
                long checkpoint = t.file(ROOT, "checkpoint", blob);
                long version = snapshot(t, deliveries);
                checkpointByVersion.put(version, checkpoint);
                t.fs.unlink(ROOT, "checkpoint");
                assertEquals(10, t.read(checkpoint, version).size(), "the retention period has not passed");
            }
            t.fs.unlink(deliveries, "f");

            assertEquals(checkpoints, t.expire());
            assertEquals(List.of(10L, 10L, 10L), heldBytes(t));
            checkpointByVersion.forEach((version, checkpoint) -> {
                assertEquals(content, t.read(delivery, version));
                NamespaceException failure = assertThrows(NamespaceException.class, () -> t.read(checkpoint, version));
                assertEquals(Reason.VERSION_TOO_OLD, failure.reason());
                assertTrue(String.valueOf(failure.getMessage()).contains("the snapshot of that version does not hold"),
                        failure::getMessage);
                t.fs.namespace().retireSnapshot(MOUNT, deliveries, version);
            });
            assertEquals(Set.of(own), t.drain());
        }
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void itHoldsTheFilesThatItsSymlinksReach(TestStore store, int nodes) {
        if (store == TestStore.POSTGRES) {
            Tier.requireSystem();
        }
        try (ContentFixture t = new ContentFixture(store, nodes)) {
            long train = t.fs.mkdir(ROOT, "train");
            long raw = t.fs.mkdir(ROOT, "raw");
            long shard = t.fs.mkdir(raw, "shard");
            List<BlobId> linked = List.of(t.upload(), t.upload(), t.upload());
            List<Long> targets = List.of(t.file(raw, "a", linked.get(0)), t.file(shard, "b", linked.get(1)),
                    t.file(raw, "c", linked.get(2)));
            BlobId unrelated = t.upload();
            t.file(raw, "unrelated", unrelated);
            t.fs.symlink(t.fs.mkdir(train, "deep"), "a", "../../raw/a");
            t.fs.symlink(train, "shard", "/raw/shard");
            t.fs.symlink(shard, "c", "../c");
            t.fs.symlink(shard, "back", "/train");
            t.fs.symlink(train, "loop", "loop");
            t.fs.symlink(train, "dangling", "/nothing");
            List<Content> contents = targets.stream().map(t::read).toList();
            long version = snapshot(t, train);

            t.fs.unlink(raw, "unrelated");
            t.fs.unlink(raw, "a");
            assertEquals(Set.of(unrelated), t.expire());
            t.fs.reopen();
            BlobId later = t.upload();
            t.write(targets.get(1), new Extent(0, 10, later, 0));
            t.fs.unlink(shard, "b");
            t.fs.unlink(raw, "c");
            assertEquals(Set.of(later), t.expire());
            assertEquals(contents, targets.stream().map(target -> t.read(target, version)).toList());
            assertEquals(List.of(30L), heldBytes(t));

            t.fs.namespace().retireSnapshot(MOUNT, train, version);
            assertEquals(Set.copyOf(linked), t.drain());
        }
    }

    @Test
    void aBackupHoldsTheTargetsOfARetiredSnapshot() {
        try (ContentFixture t = new ContentFixture()) {
            long train = t.fs.mkdir(ROOT, "train");
            BlobId linked = t.upload();
            t.file(ROOT, "a", linked);
            t.fs.symlink(train, "a", "/a");
            long version = snapshot(t, train);
            t.fs.unlink(ROOT, "a");
            assertEquals(NONE, t.expire());
            t.contents().beginHold("h", "/backups", 30 * 86_400_000L);
            t.contents().finishHold("h", "backup", t.fs.namespace().readVersion());
            t.fs.namespace().retireSnapshot(MOUNT, train, version);
            assertEquals(NONE, t.expire());
            t.contents().dropHold("h");
            assertEquals(Set.of(linked), t.drain());
        }
    }

    @Test
    void aSnapshotThatHasKeptHistoryOrIsOfTheRootHoldsTheWholeMount() {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            t.file(t.fs.mkdir(ROOT, "removed"), "f", t.upload());
            t.removeTree(ROOT, "removed");
            snapshot(t, ROOT);
            t.emptyTrash();

            t.file(ROOT, "outside", t.upload());
            t.fs.namespace().retention().setKeepsHistory(true);
            long version = snapshot(t, top);
            t.fs.unlink(ROOT, "outside");
            assertEquals(NONE, t.expire());
            t.fs.namespace().retention().narrow(MOUNT, top, version);
            assertEquals(NONE, t.expire());
            assertEquals(List.of(10L, 10L), heldBytes(t));
        }
    }

    @Test
    void aSnapshotOfFormat9StillHoldsTheWholeMountAfterFinalizing() {
        AtomicBoolean isFinalized = new AtomicBoolean();
        try (ContentFixture t = new ContentFixture(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
            @Override
            public String pendingUpgrade(int format) {
                return isFinalized.get() || format < 10 ? super.pendingUpgrade(format) : "run nokv upgrade";
            }
        })) {
            long top = t.fs.mkdir(ROOT, "top");
            BlobId outside = t.upload();
            t.file(ROOT, "outside", outside);
            long version = snapshot(t, top);
            isFinalized.set(true);
            // The draft pins only the tree, at the same version.
            t.fs.namespace().drafts().create(MOUNT, top, version, ROOT, FileName.of("draft"), _ -> {});
            snapshot(t, top);
            t.fs.unlink(ROOT, "outside");
            t.fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
            assertEquals(NONE, t.drain());
            t.fs.namespace().retireSnapshot(MOUNT, top, version);
            assertEquals(Set.of(outside), t.drain());
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void aSnapshotWithTooManyTargetsHoldsTheWholeMount() {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            long raw = t.fs.mkdir(ROOT, "raw");
            for (int batch = 0; batch < 100; batch++) {
                long directory = t.fs.mkdir(raw, "d" + batch);
                t.fs.namespace().transact(IntStream.range(0, 1_000).<Mutation>mapToObj(
                        i -> new Mutation.Create(MOUNT, directory, FileName.of("f" + i), NewInode.file(0644))).toList(),
                        null);
            }
            BlobId first = t.upload();
            Set<BlobId> blobs = Set.of(first, t.upload());
            Iterator<BlobId> next = blobs.iterator();
            t.file(raw, "target", next.next());
            t.file(ROOT, "unrelated", next.next());
            t.fs.symlink(top, "raw", "/raw");
            long version = snapshot(t, top);
            t.fs.unlink(raw, "target");
            t.fs.unlink(ROOT, "unrelated");
            assertEquals(NONE, t.expire());
            t.fs.namespace().retireSnapshot(MOUNT, top, version);
            assertEquals(blobs, t.drain());
        }
    }

    @Test
    void aTreeWithoutOutsideTargetsIsWalkedOnlyOnce() {
        try (ContentFixture t = new ContentFixture()) {
            long top = t.fs.mkdir(ROOT, "top");
            t.fs.file(top, "f");
            t.fs.symlink(top, "inside", "f");
            t.file(ROOT, "outside", t.upload());
            long version = snapshot(t, top);
            byte[] mark = Keys.withVersion(
                    ContentKeys.horizon(Mounts.registered(t.fs.runner.latest()).getFirst().mount()),
                    (1L << 62) + version);
            assertNotNull(t.fs.runner.latest().get(mark));
            t.fs.unlink(ROOT, "outside");
            assertEquals(1, t.expire().size());
            assertNull(t.fs.runner.latest().get(mark));
        }
    }
}
