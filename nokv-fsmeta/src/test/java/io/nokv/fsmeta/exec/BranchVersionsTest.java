package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.draft.OverlaySweeper;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The versions that the live directory does not show: their blobs, their readers and their merges. {@link ChildVersionsTest} has their model. */
@Tag(Tier.SYSTEM_CASES)
class BranchVersionsTest {
    private ContentFixture fixture;
    private NamespaceUnderTest fs;
    private Drafts drafts;
    private long ds;
    private int serial;

    private void open(TestStore store) {
        fixture = new ContentFixture(store, 1);
        fs = fixture.fs;
        drafts = fs.namespace().drafts();
        ds = fs.mkdir(ROOT, "ds");
        publish("v1", null, false, file("a", "one"), PatchEdit.directory("d", 0755, null), file("d/b", "two"));
    }

    @AfterEach
    void close() {
        if (fixture != null) {
            fixture.close();
        }
    }

    private static PatchEdit file(String path, String text) {
        return PatchEdit.file(path, 0644, 5, Content.inline(text.getBytes(UTF_8))).getFirst();
    }

    private static PatchEdit file(String path, BlobId blob) {
        return PatchEdit.file(path, 0644, 5, Content.ofExtents(10, List.of(new Extent(0, 10, blob, 0)))).getFirst();
    }

    private SnapshotInfo label(String name) {
        return fs.namespace().resolveVersion(MOUNT, name, null).snapshot();
    }

    private Patch stage(String name, SnapshotInfo parent, boolean isBranch, PatchEdit... edits) {
        serial++;
        Patch patch = new Patch(ds, serial, serial, 0, new CommitLabel(name, "", ""),
                new Lineage(Stream.ofNullable(parent).map(SnapshotInfo::readVersion).toList(),
                        parent == null ? 0 : parent.rootInode(), false, isBranch));
        drafts.stagePatch(MOUNT, patch, 0, List.of(edits));
        return patch;
    }

    private long publish(String name, String parent, boolean isBranch, PatchEdit... edits) {
        return drafts.publishPatch(MOUNT, stage(name, parent == null ? null : label(parent), isBranch, edits), _ -> {});
    }

    private long inode(String path, long version) {
        return fs.namespace().stat(MOUNT, EntryPath.of(path), version).entry().inode();
    }

    private String text(String path, long version) {
        return new String(fixture.read(inode(path, version), version).data(), UTF_8);
    }

    private String shown() {
        return SnapshotInfo.shown(fs.namespace().snapshots(MOUNT)).label();
    }

    private void retire(String name) {
        fs.namespace().retireSnapshot(MOUNT, ds, label(name).readVersion(), true);
    }

    private TreeRef tree(SnapshotInfo version) {
        return new TreeRef(MOUNT, ds, version.readVersion());
    }

    private VersionMerge.Result merge(String base, String ours, String theirs, Winner winner) {
        return drafts.mergeVersions(MOUNT,
                new VersionMerge(ds, "", tree(label(base)), tree(label(ours)), tree(label(theirs)), winner), _ -> {});
    }

    private int overlayRows() {
        List<byte[]> keys = new ArrayList<>();
        List.of(Keys.overlayHeads(), Keys.kindPrefix(1, Keys.MOUNT_GROUP, RowKind.OVERLAY))
                .forEach(prefix -> PrefixScan.forEach(fs.runner.latest(), prefix, (key, _) -> keys.add(key)));
        return keys.size();
    }

    @ParameterizedTest
    @EnumSource(names = {"KV", "POSTGRES"})
    void aBranchChangesNothingButTheListOfLabels(TestStore store) {
        open(store);
        fs.namespace().journals().set(MOUNT, 3_600_000, 1 << 30);
        long stray = fs.file(ds, "stray");
        long before = fs.namespace().readVersion();
        Patch patch = stage("exp", label("v1"), true, PatchEdit.rename("d", "e"), file("a", "changed"));
        long version = drafts.publishPatch(MOUNT, patch, _ -> {});
        assertEquals(version, label("exp").readVersion());
        assertEquals(version, drafts.publishPatch(MOUNT, patch, _ -> {}));
        for (int round = 0; round < 2; round++) {
            assertEquals("two", text("/ds/d/b", 0));
            assertEquals("two", text("/ds/e/b", version));
            assertEquals(Reason.NOT_FOUND, refusal(() -> inode("/ds/d/b", version)));
            assertEquals(Reason.NOT_FOUND, refusal(() -> inode("/ds/e/b", 0)));
            assertEquals(Reason.NOT_FOUND, refusal(() -> inode("/ds/stray", version)));
            assertEquals(List.of("one", "changed"), List.of(text("/ds/a", 0), text("/ds/a", version)));
            assertEquals(stray, inode("/ds/stray", 0));
            assertEquals(List.of(6L, 10L),
                    List.of(fs.namespace().du(MOUNT, ds, 0).bytes(), fs.namespace().du(MOUNT, ds, version).bytes()));
            assertEquals("v1", shown());
            if (store == TestStore.KV) {
                fs.crash();
            }
        }
        long end = fs.file(ROOT, "end");
        try (Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, before)) {
            WatchEvent first = watch.next(60_000);
            assertEquals(end, first.inode());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KV", "POSTGRES"})
    void aBranchKeepsItsBlobsAndRowsUntilItIsRetired(TestStore store) {
        open(store);
        BlobId ofBranch = fixture.upload();
        BlobId inherited = fixture.upload();
        BlobId ofMain = fixture.upload();
        publish("v2", "v1", false, file("main", ofMain));
        publish("exp", "v2", true, file("own", ofBranch), file("kept", inherited));
        long child = publish("exp2", "exp", true, PatchEdit.remove("own"));
        publish("v3", "v2", false, PatchEdit.remove("main"));
        retire("v2");
        assertEquals(Set.of(), fixture.expire());
        assertEquals(ofBranch, fixture.read(inode("/ds/own", label("exp").readVersion()), label("exp").readVersion())
                .extents().getFirst().blob());
        retire("exp");
        assertEquals(Set.of(ofBranch), fixture.expire());
        assertEquals(inherited, fixture.read(inode("/ds/kept", child), child).extents().getFirst().blob());
        long clone = fs.namespace().cloneSubtree(MOUNT, ds, child, ROOT, FileName.of("copy"), _ -> {});
        assertNotEquals(0, overlayRows());
        retire("exp2");
        assertEquals(Set.of(), fixture.expire());
        assertEquals(inherited, fixture.read(fs.namespace().lookup(MOUNT, clone, FileName.of("kept"), 0).inode())
                .extents().getFirst().blob());
        fs.unlink(clone, "kept");
        fs.unlink(clone, "main");
        assertEquals(Set.of(inherited, ofMain), fixture.expire());
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> inode("/ds/a", child)));
        assertEquals(List.of("exp", "exp2"),
                drafts.retiredLabels(MOUNT, EntryPath.of("/ds"), List.of("v1", "exp", "exp2", "never")));
        new OverlaySweeper(fs.runner,
                new Attempts(fs.runner, fs.ports, ExecutorOptions.DEFAULT, new ExecutorCounters()))
                .sweep(new Mounts.Registered(MOUNT, 1));
        assertEquals(0, overlayRows());
    }

    @Test
    void theVersionsOfABranchDifferOnlyByTheirEdits() {
        open(TestStore.KV);
        PatchEdit[] many = Stream.concat(Stream.of(PatchEdit.directory("new", 0755, null)),
                IntStream.range(0, 2_000).mapToObj(i -> file("new/" + i, "text " + i))).toArray(PatchEdit[]::new);
        long first = publish("exp", "v1", true, many);
        long second = publish("exp2", "exp", true, PatchEdit.rename("new/7", "seven"));
        assertTrue(overlayRows() > 8, "each overlay has several pages");
        assertEquals(2_000, fs.namespace().readDir(MOUNT, inode("/ds/new", first), null, 4_000, first).items().size());
        List<String> changes = new ArrayList<>();
        try (Rows<Difference> rows = fs.namespace().diff(MOUNT, ds, first, second, _ -> {})) {
            for (Difference change = rows.next(); change != null; change = rows.next()) {
                if (!change.after().isDirectory()) {
                    changes.add(change.kind() + " " + new String(change.pathAfter(), UTF_8));
                }
            }
        }
        assertEquals(List.of("RENAMED seven"), changes);
        long created = fs.file(ds, "later");
        assertEquals(Reason.NOT_FOUND, refusal(() -> fs.namespace().getAttr(MOUNT, created, first)));
    }

    @Test
    void theShownVersionIsStored() {
        open(TestStore.KV);
        publish("exp", "v1", true, file("a", "changed"));
        publish("", "exp", false);
        assertEquals(List.of("exp", "changed"), List.of(shown(), text("/ds/a", 0)));
        assertEquals(2, fs.namespace().snapshots(MOUNT).size());
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> publish("", "v1", false, file("a", "edit"))));
        fs.namespace().rollback(MOUNT, "/ds".getBytes(UTF_8), label("v1").readVersion(), _ -> {});
        assertEquals("v1", shown());
        publish("side", "v1", true, file("c", "side"));
        fs.file(ds, "stray");
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> publish("", "side", false)));
        assertEquals(List.of(label("v1").readVersion()),
                fs.namespace().createFixedSnapshot(MOUNT, ds, "direct", "", "", false).fixed().parents());
        publish("", "side", false);
        assertEquals("side", shown());
    }

    @Test
    void aReaderMergesWithoutATrace() {
        open(TestStore.KV);
        publish("ours", "v1", false, PatchEdit.rename("d", "e"), file("a", "ours"));
        publish("theirs", "v1", true, file("c", "theirs"),
                PatchEdit.setXattr("d/b", new Xattr(XattrName.of("user.tag"), new byte[]{1})));
        publish("rival", "v1", true, file("a", "rival"));
        fs.namespace().users().create("admin", null, true);
        fs.namespace().users().create("ci", null, false);
        fs.namespace().users().grant("ci", MOUNT, ds, Privilege.READ);
        Namespace reader = new AccessControl(fs.namespace(), true).as("ci");
        drafts = reader.drafts();
        List<SnapshotInfo> before = fs.namespace().snapshots(MOUNT);
        assertEquals(List.of(new VersionMerge.Conflict("a", "")),
                merge("v1", "ours", "rival", Winner.NONE).conflicts());
        assertEquals("rival", text("/ds/a", merge("v1", "ours", "rival", Winner.DRAFT).version().readVersion()));
        SnapshotInfo trial = merge("v1", "ours", "theirs", Winner.NONE).version();
        assertEquals(trial, merge("v1", "ours", "theirs", Winner.NONE).version());
        long moved = reader.stat(MOUNT, EntryPath.of("/ds/e/b"), trial.readVersion()).entry().inode();
        assertEquals(1, reader.listXattrs(MOUNT, moved, trial.readVersion()).size());
        assertEquals("theirs", text("/ds/c", trial.readVersion()));
        assertEquals(before, fs.namespace().snapshots(MOUNT));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> stage("merged", trial, true)));
        drafts = fs.namespace().drafts();
        drafts.publishPatch(MOUNT, stage("merged", trial, false), _ -> {});
        assertEquals(List.of(label("ours").readVersion(), label("theirs").readVersion()),
                label("merged").fixed().parents());
        assertEquals("theirs", text("/ds/c", 0));
        // A trial must not outlive a label whose files it may have.
        retire("rival");
        assertEquals(Reason.SNAPSHOT_NOT_FOUND,
                refusal(() -> drafts.publishPatch(MOUNT, stage("again", trial, true), _ -> {})));
    }

    @Test
    void aBranchNeitherNeedsNorRevealsThePrivateEntriesOfTheLiveDirectory() {
        open(TestStore.KV);
        fs.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
        fs.namespace().users().create("admin", null, true);
        for (String user : List.of("ada", "ben")) {
            fs.namespace().users().create(user, null, false);
            fs.namespace().users().grant(user, MOUNT, ds, Privilege.WRITE);
        }
        AccessControl access = new AccessControl(fs.namespace(), true);
        long own = access.as("ben")
                .apply(new Mutation.Create(MOUNT, ds, FileName.of("own"), NewInode.directory(0700)), null).entry()
                .inode();
        long secret = access.as("ben")
                .apply(new Mutation.Create(MOUNT, own, FileName.of("secret"), NewInode.file(0644)), null).entry()
                .inode();
        Namespace ada = access.as("ada");
        drafts = ada.drafts();
        long version = publish("exp", "v1", true, file("c", "ada"));
        assertEquals(List.of("a", "c", "d"), ada.readDir(MOUNT, ds, null, 10, version).items().stream()
                .map(item -> item.name().toString()).toList());
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.getAttr(MOUNT, secret, version)));
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> publish("v2", "v1", false, file("c", "ada"))));
        assertEquals(List.of(EntryPath.of("/ds")), drafts.writableDirectories(MOUNT));
        assertNull(refusal(() -> access.as("ben").getAttr(MOUNT, secret, 0)));
    }
}
