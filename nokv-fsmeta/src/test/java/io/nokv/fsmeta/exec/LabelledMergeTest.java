package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Merges that label their own commit, or demand an unchanged origin. */
@Tag(Tier.SYSTEM_CASES)
class LabelledMergeTest {
    private NamespaceUnderTest fs;
    private long ds;
    private long deep;
    private long file;
    private long work;

    private void open(NamespaceUnderTest opened) {
        fs = opened;
        ds = fs.mkdir(ROOT, "ds");
        deep = fs.mkdir(fs.mkdir(ds, "a"), "b");
        file = fs.file(deep, "old", 1);
        fs.namespace().contents().beginUploads(MOUNT, 0, 1, 0);
        draft("work");
    }

    private void draft(String name) {
        work = fs.namespace().drafts().create(MOUNT, ds, 0, ROOT, FileName.of(name), _ -> {}).inode();
        fs.file(work, "new1");
        fs.file(work, "new2");
    }

    @AfterEach
    void close() {
        if (fs != null) {
            fs.stop();
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 5));
            fs.close();
        }
    }

    private MergeResult merge(String label, LongConsumer progress) {
        return fs.namespace().drafts().merge(MOUNT, work,
                MergeOptions.DEFAULT.requiringUnchangedOrigin(true).withLabel(new CommitLabel(label, "why", "me")),
                progress);
    }

    private long version(String label) {
        return fs.namespace().resolveVersion(MOUNT, label, EntryPath.of("/ds")).version();
    }

    private int entries(long version) {
        return fs.namespace().readDir(MOUNT, ds, null, 100, version).items().size();
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void theLabelIsExactlyTheCommit(TestStore store) {
        open(store.namespace());
        long commit = merge("v1", _ -> {}).commitVersion();
        assertEquals(commit, version("v1"));
        assertEquals(List.of(1, 3), List.of(entries(commit - 1), entries(commit)));
        assertEquals(commit, merge("v1", _ -> {}).commitVersion());
        fs.file(work, "later");
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> merge("v1", _ -> {})));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> merge("", _ -> {})));
        assertEquals(3, entries(0));
        assertEquals(4, entries(merge("v2", _ -> {}).commitVersion()));
        assertEquals(merge("v3", _ -> {}).commitVersion(), version("v3"));
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void theCommitValidatesTheWholeOrigin(TestStore store) {
        open(store.namespace());
        List<Runnable> races = List.of(() -> fs.file(deep, "late"), () -> fs.file(ds, "late"), () -> fs.resize(file, 9),
                () -> fs.apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("user.a"), new byte[1],
                        Mutation.XattrMode.ANY)),
                () -> fs.unlink(deep, "old"));
        for (Runnable race : races) {
            draft("work" + races.indexOf(race));
            AtomicBoolean hasRun = new AtomicBoolean();
            assertEquals(Reason.CONDITION_FAILED, refusal(() -> merge("v1", written -> {
                if (written > 0 && !hasRun.getAndSet(true)) {
                    race.run();
                }
            })), "race " + races.indexOf(race));
        }
        assertEquals(List.of(), fs.namespace().snapshots(MOUNT));
    }

    @Test
    void aLabelIsCompleteWithoutItsSecondTransaction() {
        AtomicBoolean fails = new AtomicBoolean();
        open(NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
            @Override
            public Txn begin() {
                if (fails.get() && hasProvisionalRow()) {
                    throw new NokvException(FailureCode.OVERLOADED, "injected");
                }
                return super.begin();
            }
        }));
        for (String label : List.of("retired", "followed", "swept")) {
            fails.set(true);
            long commit = merge(label, _ -> {}).commitVersion();
            fails.set(false);
            assertTrue(hasProvisionalRow());
            assertEquals(commit, version(label));
            assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fs.namespace().snapshotSubtree(MOUNT, ds, label)));
            switch (label) {
                case "retired" -> fs.namespace().retireSnapshot(MOUNT, ds, commit, true);
                case "followed" -> merge("next", _ -> {});
                default -> {
                    fs.clock.passMillis(60_000);
                    fs.crash();
                    fs.awaitBackground();
                    assertEquals(commit, version(label));
                }
            }
            assertFalse(hasProvisionalRow(), label);
        }
        assertEquals(List.of("followed", "next", "swept"),
                fs.namespace().snapshots(MOUNT).stream().map(SnapshotInfo::label).toList());
    }

    private boolean hasProvisionalRow() {
        return fs.runner.latest().get(Keys.snapshot(1, ds, SnapshotRecord.OWN_COMMIT)) != null;
    }
}
