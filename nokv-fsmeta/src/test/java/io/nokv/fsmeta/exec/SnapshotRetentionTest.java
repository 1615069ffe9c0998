package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The versions that snapshots and readers keep, and the consumers of history after the versions between them are gone. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class SnapshotRetentionTest {
    private final TestStore store;
    private final ContentFixture t;
    private final NamespaceUnderTest fs;

    SnapshotRetentionTest(TestStore store) {
        this.store = store;
        this.t = new ContentFixture(store, 1);
        this.fs = t.fs;
    }

    @AfterEach
    void close() {
        t.close();
    }

    private SnapshotRetention retention() {
        return fs.namespace().retention();
    }

    private long snapshot() {
        return fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion();
    }

    private long size(long file, long version) {
        return fs.namespace().getAttr(MOUNT, file, version).size();
    }

    private List<String> names(String mount, long directory, long version) {
        return fs.namespace().readDir(mount, directory, null, 100, version).items().stream()
                .map(item -> item.name().toString()).toList();
    }

    @Test
    void aSnapshotKeepsItsVersionOfEveryMountAndNoLaterOne() {
        fs.namespace().registerMount("other");
        fs.apply(new Mutation.Create("other", ROOT, FileName.of("then"), NewInode.file(0644)));
        long file = fs.file(ROOT, "f", 1);
        long first = snapshot();
        fs.apply(new Mutation.Unlink("other", ROOT, FileName.of("then")));
        long between = fs.resize(file, 2).version();
        fs.resize(file, 3);
        long second = snapshot();
        fs.unlink(ROOT, "f");
        assertEquals(2, size(file, between));
        fs.reopen();
        store.collect(fs);

        assertTrue(fs.namespace().safePoint() > second);
        assertEquals(List.of(1L, 3L), List.of(size(file, first), size(file, second)));
        assertEquals(List.of("then"), names("other", ROOT, first));
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> size(file, between)));
        assertEquals(Reason.VERSION_TOO_OLD,
                refusal(() -> fs.namespace().diff(MOUNT, ROOT, first, between, _ -> {}).close()));
        assertEquals(List.of(), Fsck.findings(fs.runner.viewAt(first), 5));
    }

    @Test
    void aSnapshotWithHistoryKeepsAllLaterVersionsUntilItIsNarrowed() {
        assertFalse(retention().keepsHistory());
        retention().setKeepsHistory(true);
        long file = fs.file(ROOT, "f", 1);
        SnapshotInfo taken = fs.namespace().snapshotSubtree(MOUNT, ROOT, "");
        assertTrue(taken.keepsHistory());
        retention().setKeepsHistory(false);
        long between = fs.resize(file, 2).version();
        fs.resize(file, 3);
        fs.reopen();
        store.collect(fs);
        assertEquals(2, size(file, between));

        SnapshotInfo narrowed = retention().narrow(MOUNT, ROOT, taken.readVersion());
        assertFalse(narrowed.keepsHistory());
        assertEquals(List.of(narrowed), fs.namespace().snapshots(MOUNT));
        assertEquals(narrowed, retention().narrow(MOUNT, ROOT, taken.readVersion()));
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> retention().narrow(MOUNT, ROOT, between)));
        store.collect(fs);
        assertEquals(1, size(file, taken.readVersion()));
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> size(file, between)));
    }

    @Test
    void aReaderKeepsOnlyItsVersionAndOutlivesItsSnapshot() {
        long file = fs.file(ROOT, "f", 1);
        long version = snapshot();
        long later = fs.resize(file, 2).version();
        fs.resize(file, 3);
        store.collect(fs);
        try (NamespaceView view = fs.namespace().view(version)) {
            fs.namespace().retireSnapshot(MOUNT, ROOT, version);
            store.collect(fs);
            assertEquals(1, view.getAttr(MOUNT, file).size());
            assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> size(file, later)));
        }
        store.collect(fs);
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> size(file, version)));
    }

    @Test
    void diffCloneAndRestoreNeedOnlyTheirOwnVersions() {
        long top = fs.mkdir(ROOT, "top");
        long changed = fs.file(top, "changed", 1);
        long removed = t.file(top, "removed", t.upload());
        long moved = fs.file(top, "moved");
        fs.file(top, "same");
        long first = snapshot();
        fs.resize(changed, 2);
        fs.resize(changed, 3);
        fs.file(top, "passing");
        fs.rename(top, "moved", top, "passing");
        fs.rename(top, "passing", top, "arrived");
        fs.unlink(top, "removed");
        long created = fs.file(top, "created");
        long second = snapshot();
        fs.unlink(top, "created");
        t.expire();

        List<Long> differing = new ArrayList<>();
        try (Rows<Difference> rows = fs.namespace().diff(MOUNT, top, first, second, _ -> {})) {
            for (Difference row = rows.next(); row != null; row = rows.next()) {
                differing.add(row.inode());
            }
        }
        differing.remove(top);
        assertEquals(List.of(changed, removed, moved, created), differing);
        fs.namespace().cloneSubtree(MOUNT, top, second, ROOT, FileName.of("copy"), _ -> {});
        fs.namespace().restoreSubtree(MOUNT, top, first, RestoreResult.Missing.REFUSE, _ -> {});
        assertEquals(List.of("changed", "moved", "removed", "same"), names(MOUNT, top, 0));
        assertEquals(1, size(changed, 0));
        assertEquals(List.of("arrived", "changed", "created", "same"), names(MOUNT, t.inodeOf("/copy"), 0));
    }

    @Test
    void onlyTheBlobsOfKeptVersionsStay() {
        List<BlobId> blobs = List.of(t.upload(), t.upload(), t.upload());
        long file = t.file(ROOT, "f", blobs.get(0));
        long first = snapshot();
        t.write(file, new Extent(0, 10, blobs.get(1), 0));
        t.write(file, new Extent(0, 10, blobs.get(2), 0));
        long second = snapshot();
        fs.unlink(ROOT, "f");
        assertEquals(Set.of(blobs.get(1)), t.expire());
        assertEquals(Set.of(), t.expire());
        assertEquals(blobs.get(0), t.read(file, first).extents().getFirst().blob());

        fs.namespace().retireSnapshot(MOUNT, ROOT, first);
        assertEquals(Set.of(blobs.get(0)), t.expire());
        assertEquals(blobs.get(2), t.read(file, second).extents().getFirst().blob());
    }

    @Test
    void theEstimateFollowsTheRowsThatOnlyASnapshotKeeps() {
        long top = fs.mkdir(ROOT, "top");
        List<String> names = IntStream.range(0, 200).mapToObj(i -> "file-" + i).toList();
        fs.namespace()
                .transact(names.stream()
                        .<Mutation>map(name -> new Mutation.Create(MOUNT, top, FileName.of(name), NewInode.file(0644)))
                        .toList(), null);
        long first = snapshot();
        fs.file(ROOT, "between");
        snapshot();
        fs.namespace().transact(
                names.stream().<Mutation>map(name -> new Mutation.Unlink(MOUNT, top, FileName.of(name))).toList(),
                null);
        snapshot();
        store.collect(fs);

        List<Long> shared = retention().estimateSpace(MOUNT).stream().map(SnapshotRetention.Space::bytes).toList();
        assertTrue(shared.get(1) > 5L * names.size() && shared.get(2) == 0, shared::toString);
        assertEquals(1, (double) shared.get(0) / shared.get(1), 0.1);
        fs.namespace().retireSnapshot(MOUNT, ROOT, first);
        assertEquals(2, (double) retention().estimateSpace(MOUNT).getFirst().bytes() / shared.get(1), 0.2);
        assertEquals(Reason.MOUNT_NOT_FOUND, refusal(() -> retention().estimateSpace("none")));
    }
}
