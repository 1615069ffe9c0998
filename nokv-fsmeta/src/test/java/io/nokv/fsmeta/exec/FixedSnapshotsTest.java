package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The resolution of labels, and the rules that keep the label of a fixed snapshot from moving. */
class FixedSnapshotsTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.spread(TestStore.KV::open, 3);
    private final long data = fs.mkdir(ROOT, "data");
    private final long train = fs.mkdir(data, "train");
    private final long val = fs.mkdir(data, "val");

    @AfterEach
    void close() {
        fs.close();
    }

    private SnapshotInfo fix(long directory, String label) {
        return fs.namespace().createFixedSnapshot(MOUNT, directory, label, "message", "ann", false);
    }

    private long plain(long directory, String label) {
        return fs.namespace().snapshotSubtree(MOUNT, directory, label).readVersion();
    }

    private long resolve(String name, String path) {
        return resolve(fs.namespace(), name, path);
    }

    private static long resolve(Namespace namespace, String name, String path) {
        return namespace.resolveVersion(MOUNT, name, EntryPath.of(path)).version();
    }

    private void assertTaken(long directory, String label) {
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> plain(directory, label)));
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fix(directory, label)));
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fs.namespace().ensureSnapshot(MOUNT, ROOT, label, 0)));
    }

    private LocalNamespace user(String name, long directory, Privilege privilege) {
        fs.node(0).users().create(name + "-admin", null, true);
        fs.node(0).users().create(name, null, false);
        fs.node(0).users().grant(name, MOUNT, directory, privilege);
        return new AccessControl(fs.node(0), false).as(name);
    }

    @Test
    void aLabelMeansTheSnapshotThatCoversThePath() {
        fs.file(train, "x");
        fs.file(val, "x");
        long ofTrain = plain(train, "v1");
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> resolve("v1", "/data/val/x")));
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> resolve("v1", "/data")));
        long ofVal = plain(val, "v1");
        long ofRoot = plain(ROOT, "v1");
        for (String path : List.of("/data/train", "/data/train/", "/data/train/x", "/data/train/no/such/file")) {
            assertEquals(ofTrain, resolve("v1", path), path);
        }
        assertEquals(ofVal, resolve("v1", "/data/val/x"));
        assertEquals(ofRoot, resolve("v1", "/data/trainer"));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.namespace().resolveVersion(MOUNT, "v1", null)));
        fs.rename(data, "train", ROOT, "moved");
        assertEquals(ofTrain, resolve("v1", "/moved"));
        assertEquals(ofTrain, fs.namespace().resolveVersion(MOUNT, "v1", EntryPath.ofInode(train)).version());
        assertEquals(plain(val, "v1"), resolve("v1", "/data/val"), "an ordinary label still moves");
    }

    @Test
    void aShortNumberIsALabelFirst() {
        long version = plain(train, "20261230");
        plain(train, Long.toString(version));
        assertEquals(version, resolve("20261230", "/data/train"));
        assertEquals(version, resolve(Long.toString(version), "/data/train"));
        assertEquals(new ResolvedVersion(version, null),
                fs.namespace().resolveVersion(MOUNT, Long.toString(version), EntryPath.of("/data/val")));
        assertEquals(7, resolve("7", "/"));
        for (String name : List.of("", "0", "-1", "9999999999999999999", "20261230")) {
            assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> resolve(name, "/")), name);
        }
    }

    @Test
    void theLabelCannotBeReusedUntilTheSnapshotIsRetiredByForce() {
        long below = fs.mkdir(train, "below");
        SnapshotInfo v1 = fix(train, "v1");
        assertEquals(new SnapshotInfo.Fixed(EntryPath.of("/data/train"), "message", "ann"), v1.fixed());
        fs.reopen();
        assertEquals(List.of(v1), fs.namespace().snapshots(MOUNT));
        List.of(ROOT, data, train, below).forEach(directory -> assertTaken(directory, "v1"));
        assertEquals(v1, fs.namespace().createFixedSnapshot(MOUNT, train, "v1", "", "", true));
        assertEquals(fix(val, "v1").readVersion(), resolve("v1", "/data/val/x"));
        plain(below, "v2");
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fix(data, "v2")));

        assertEquals(Reason.NOT_PERMITTED,
                refusal(() -> fs.namespace().retireSnapshot(MOUNT, train, v1.readVersion())));
        assertEquals(v1, fs.namespace().retireSnapshot(MOUNT, train, v1.readVersion(), true));
        assertEquals(plain(train, "v1"), resolve("v1", "/data/train"));
    }

    @Test
    void badInputCreatesNothing() {
        for (String label : List.of("", "a\0", "l".repeat(2_000), Long.toString(fs.namespace().readVersion()))) {
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fix(train, label)));
        }
        assertEquals(Reason.INVALID_ARGUMENT,
                refusal(() -> fs.namespace().createFixedSnapshot(MOUNT, train, "v", "m".repeat(4_097), "", false)));
        assertEquals(Reason.NOT_A_DIRECTORY, refusal(() -> fix(fs.file(ROOT, "file"), "v")));
        fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("data")));
        assertEquals(Reason.NOT_FOUND, refusal(() -> fix(train, "v")));
        assertEquals(List.of(), fs.namespace().snapshots(MOUNT));
    }

    @Test
    void neitherReplacingNorRenamingTheDirectoryMovesTheLabel() {
        long below = fs.mkdir(train, "below");
        long v1 = fix(train, "v1").readVersion();
        fs.rename(train, "below", ROOT, "left");
        assertTaken(below, "v1");

        fs.rename(data, "train", data, "val", Mutation.RenameMode.EXCHANGE);
        assertTaken(val, "v1");
        assertTaken(train, "v1");
        assertEquals(v1, resolve("v1", "/data/train/x"));
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> resolve("v1", "/data/val")),
                "it never covered that path");

        fs.rmdir(data, "val");
        long other = fs.mkdir(ROOT, "other");
        plain(other, "v1");
        fs.rename(ROOT, "other", val, "other");
        assertEquals(v1, resolve("v1", "/data/train/other"), "a nearer snapshot that was moved here does not win");
        assertTaken(fs.mkdir(val, "new"), "v1");
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true"})
    void ofTwoConcurrentSnapshotsOnlyOneGetsTheLabel(boolean firstIsFixed, boolean secondIsFixed) {
        AtomicReference<Runnable> beforeCommit = new AtomicReference<>();
        Thread caller = Thread.currentThread();
        try (NamespaceUnderTest raced = NamespaceUnderTest
                .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                    @Override
                    public Txn begin() {
                        return new ForwardingTxn(super.begin()) {
                            @Override
                            public CommitOutcome commit() {
                                if (caller.equals(Thread.currentThread()) && beforeCommit.get() != null) {
                                    beforeCommit.getAndSet(null).run();
                                }
                                return super.commit();
                            }
                        };
                    }
                })) {
            long below = raced.mkdir(ROOT, "below");
            BiConsumer<Long, Boolean> create = (directory, isFixed) -> {
                var _ = isFixed
                        ? raced.namespace().createFixedSnapshot(MOUNT, directory, "v1", "", "", false)
                        : raced.namespace().snapshotSubtree(MOUNT, directory, "v1");
            };
            beforeCommit.set(() -> create.accept(ROOT, firstIsFixed));
            assertEquals(Reason.ALREADY_EXISTS, refusal(() -> create.accept(below, secondIsFixed)));
            assertEquals(List.of(ROOT),
                    raced.namespace().snapshots(MOUNT).stream().map(SnapshotInfo::rootInode).toList());
        }
    }

    @Test
    void aUserWithADirectoryGrantUsesTheLabelsAboveItAndNoOthers() {
        long all = fix(ROOT, "all").readVersion();
        long v1 = plain(train, "v1");
        LocalNamespace ada = user("ada", train, Privilege.READ);
        LocalNamespace bob = user("bob", val, Privilege.WRITE);
        assertEquals(all, resolve(ada, "all", "/data/train/x"));
        assertEquals("", ada.resolveVersion(MOUNT, Long.toString(all), EntryPath.of("/data/train")).snapshot().fixed()
                .message());
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> resolve(bob, "v1", "/data/train")));

        SnapshotInfo ofBob = bob.createFixedSnapshot(MOUNT, val, "v1", "", "someone else", false);
        assertEquals("bob", ofBob.fixed().author());
        assertEquals(v1, resolve(ada, "v1", "/data/train/x"));
        assertEquals(v1, resolve("v1", "/data/train/x"));
        assertEquals(List.of(ofBob), bob.snapshots(MOUNT));
        assertEquals(List.of(new SnapshotRetention.Space(val, ofBob.readVersion(), 0)),
                bob.retention().measureBlobs(MOUNT));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.createFixedSnapshot(MOUNT, train, "v2", "", "", false)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> bob.createFixedSnapshot(MOUNT, train, "v2", "", "", false)));
        assertEquals(Reason.NOT_PERMITTED,
                refusal(() -> user("eve", val, Privilege.WRITE).retireSnapshot(MOUNT, val, ofBob.readVersion(), true)));
    }

    @Test
    void aResolvedPathShowsAUserOnlyWhatIsGranted() {
        fix(train, "v1");
        fix(val, "v1");
        LocalNamespace ada = user("ada", train, Privilege.READ);
        assertEquals("[train, val]",
                fs.namespace().resolvePath(MOUNT, "v1", EntryPath.of("/data")).children().toString());
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> ada.resolvePath(MOUNT, "v1", EntryPath.of("/data"))));
        fs.rename(ROOT, "data", ROOT, "moved");
        assertEquals("[data]", fs.namespace().resolvePath(MOUNT, "v1", EntryPath.of("/")).children().toString());
        assertEquals("[train, val]",
                fs.namespace().resolvePath(MOUNT, "v1", EntryPath.of("/moved")).children().toString());
        assertEquals(EntryPath.of("/data/train/x"),
                ada.resolvePath(MOUNT, "v1", EntryPath.of("/moved/train/x")).path());
        assertEquals(Reason.SNAPSHOT_NOT_FOUND,
                refusal(() -> ada.resolvePath(MOUNT, "v1", EntryPath.of("/moved/val"))));
    }

    @Test
    void theOwnerUsesAndRetiresASnapshotWhoseDirectoryWasDeleted() {
        LocalNamespace bob = user("bob", data, Privilege.WRITE);
        SnapshotInfo v1 = bob.createFixedSnapshot(MOUNT, val, "v1", "", "", false);
        fs.rmdir(data, "val");
        assertEquals(v1.readVersion(), resolve(bob, "v1", "/data/val/x"));
        assertEquals(List.of(v1), bob.snapshots(MOUNT));
        assertEquals(List.of(), user("ada", train, Privilege.WRITE).snapshots(MOUNT));
        assertEquals(v1, bob.retireSnapshot(MOUNT, val, v1.readVersion(), true));
    }
}
