package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.record.usage.TotalsPage;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When subtree totals exist, what they cost, and how they recover. */
class SubtreeTotalsTest {
    private static final long NUMBER = 1;
    private static final int MIN_INODES = 32;
    private static final int MAX_LOGGED = 100;
    private static final long CHECKPOINT_MILLIS = 5_000;
    private static final long RETENTION_MILLIS = KvOptions.defaults().retentionMillis();

    private NamespaceUnderTest fs = open(TestStore.KV::open);

    private static NamespaceUnderTest open(Function<Ports, TxnRunner> store) {
        return NamespaceUnderTest.open(store, ExecutorOptions.DEFAULT.withTrashMillis(1L << 50)
                .withTotals(new TotalsOptions(MIN_INODES, CHECKPOINT_MILLIS, 1_000, 2, MAX_LOGGED)));
    }

    @AfterEach
    void close() {
        try (NamespaceUnderTest last = fs) {
            assertEquals(List.of(), WalkedTotals.findings(last.runner));
        }
    }

    /** Creates a directory with a chain of {@code depth} directories below it, in one transaction. */
    private long chain(String name, int depth) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            long top = mkdir(txn, ROOT, name);
            long parent = top;
            for (int i = 0; i < depth; i++) {
                parent = mkdir(txn, parent, "d");
            }
            txn.commit();
            return top;
        }
    }

    private static long mkdir(NamespaceTxn txn, long parent, String name) {
        return txn.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.directory(0755))).entry()
                .inode();
    }

    private long built() {
        long top = chain("a", 80);
        fs.awaitBackground();
        return top;
    }

    private boolean usesTotals(long directory, long version) {
        try (NamespaceView view = fs.namespace().view(version)) {
            return WalkedTotals.compare(view, directory);
        }
    }

    private int directoriesRead(long directory) {
        AtomicInteger ticks = new AtomicInteger();
        try (NamespaceView view = fs.namespace().view(0)) {
            var _ = view.du(MOUNT, directory, ticks::incrementAndGet);
        }
        return ticks.get();
    }

    private void write(Consumer<Txn> rows) {
        try (Txn txn = fs.runner.begin()) {
            rows.accept(txn);
            var _ = txn.commit();
        }
    }

    private TotalsHeader header() {
        return TotalsHeader.decode(fs.runner.latest().get(Keys.totalsHeader(NUMBER)));
    }

    private void passWithBackgroundWork(long millis) {
        fs.awaitBackground();
        fs.clock.passMillis(millis);
        // Like the timestamp fence of a running server, this moves the read version along with the clock.
        fs.resize(ROOT, millis);
        fs.awaitBackground();
    }

    @Test
    void aMountGetsTotalsWhenItHasGrown() {
        long small = chain("small", 10);
        fs.awaitBackground();
        assertNull(fs.runner.latest().get(Keys.totalsHeader(NUMBER)));
        assertEquals(11, directoriesRead(small));
        long large = built();
        assertEquals(List.of(1, 1, 1), List.of(directoriesRead(ROOT), directoriesRead(small), directoriesRead(large)));
    }

    @Test
    void dataWithoutTotalsGetsThemWhenItIsOpened() {
        long top = built();
        fs.stop();
        write(txn -> {
            for (int page = 0; page < 8; page++) {
                txn.delete(Keys.totalsPage(NUMBER, page));
            }
        });
        fs.crash();
        fs.awaitBackground();
        assertTrue(usesTotals(top, 0));
    }

    @Test
    void changesWriteNoTotalsAndSurviveARestartInTheLog() {
        long top = built();
        TotalsHeader before = header();
        long other = fs.mkdir(ROOT, "b");
        fs.file(top, "f", 7);
        fs.rename(top, "d", other, "moved");
        fs.awaitBackground();
        assertEquals(before, header());
        long version = fs.runner.readVersion();
        fs.reopen();
        assertTrue(usesTotals(top, version) && usesTotals(other, version));
        fs.awaitBackground();
        assertTrue(header().checkpoint() > before.checkpoint());
        assertTrue(usesTotals(top, 0) && usesTotals(other, 0));
    }

    @Test
    void hardLinksCostOnlyTheDirectoriesAboveThem() {
        long top = built();
        long other = chain("b", 40);
        fs.link(fs.file(other, "f", 5), top, "link");
        assertTrue(usesTotals(top, 0) && usesTotals(ROOT, 0));
        assertEquals(List.of(1, 1, 2), List.of(directoriesRead(ROOT), directoriesRead(other), directoriesRead(top)));
        fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("b")));
        assertTrue(usesTotals(ROOT, 0));
    }

    @Test
    void aCommitThatIsTooLargeForTheLogIsAppliedFromItsPages() {
        chain("first", 200);
        long other = chain("second", 200);
        fs.awaitBackground();
        long untouched = pageVersion(other);
        long large;
        try (NamespaceTxn txn = fs.namespace().begin()) {
            large = mkdir(txn, ROOT, "large");
            List<Long> parents = new ArrayList<>(List.of(large));
            for (int i = 0; i < 6 * MAX_LOGGED; i++) {
                parents.add(mkdir(txn, parents.get(i / 2), "d" + i));
            }
            // Later pages move and remove directories of earlier ones.
            txn.apply(new Mutation.Rename(MOUNT, large, FileName.of("d0"), MOUNT, parents.get(2), FileName.of("moved"),
                    Mutation.RenameMode.NO_REPLACE));
            txn.apply(new Mutation.RemoveDir(MOUNT, parents.get(200), FileName.of("d400")));
            int mark = txn.mark();
            for (int i = 0; i < 3 * MAX_LOGGED; i++) {
                mkdir(txn, large, "undone" + i);
            }
            txn.rollbackTo(mark);
            txn.commit();
        }
        long committed = fs.runner.readVersion();
        fs.file(large, "later", 3);
        fs.awaitBackground();
        assertTrue(usesTotals(large, 0) && usesTotals(ROOT, 0));
        assertFalse(usesTotals(large, committed));
        assertEquals(untouched, pageVersion(other), "a build rewrites every page");
    }

    /** Returns the version of the page that has the totals of a directory. */
    private long pageVersion(long directory) {
        long version = fs.runner.latest().versionOf(Keys.totalsPage(NUMBER, TotalsPage.number(directory)));
        assertTrue(version != 0);
        return version;
    }

    @Test
    void aLongTransactionMergesItsDeltasAndKeepsItsSavepoint() {
        long top = built();
        try (NamespaceTxn txn = fs.namespace().begin()) {
            long file = mkdir(txn, top, "kept");
            int mark = txn.mark();
            for (long size = 1; size < 4_200; size++) {
                txn.apply(new Mutation.SetAttr(MOUNT, file, null, null, null, size, null, null, null));
            }
            assertTrue(WalkedTotals.compare(txn, top));
            txn.rollbackTo(mark);
            assertTrue(WalkedTotals.compare(txn, top));
            txn.commit();
        }
        assertTrue(usesTotals(top, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptedCheckpointIsReadAtItsStartAndThenUndone(boolean listsChangedKeys) {
        if (!listsChangedKeys) {
            fs.close();
            fs = open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                @Override
                public ChangedKeys changedKeys(byte[] from, byte[] to, long after, long last) {
                    return null;
                }
            });
        }
        long top = built();
        long other = chain("b", 90);
        chain("c", 90);
        passWithBackgroundWork(2 * CHECKPOINT_MILLIS);
        long untouched = pageVersion(other);
        fs.file(top, "f", 3);
        fs.stop();
        long start = fs.runner.readVersion();
        write(txn -> {
            txn.put(Keys.totalsHeader(NUMBER), new TotalsHeader(header().checkpoint(), start).encode());
            byte[] first = txn.get(Keys.totalsPage(NUMBER, 1));
            txn.delete(Keys.totalsPage(NUMBER, 1));
            LongStream.of(1_000, 1_001, 1_002).forEach(page -> txn.put(Keys.totalsPage(NUMBER, page), first));
        });
        long interrupted = fs.runner.readVersion();
        fs.crash();
        fs.awaitBackground();
        assertEquals(0, header().pagesAt());
        assertTrue(usesTotals(top, interrupted) && usesTotals(top, 0));
        assertEquals(untouched, pageVersion(other), "a build rewrites every page");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snapshotsAndIdleMountsOutliveTheLog(boolean keepsHistory) {
        long top = built();
        fs.namespace().retention().setKeepsHistory(keepsHistory);
        fs.file(top, "before", 3);
        long snapshot = fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion();
        fs.file(top, "after", 4);
        long unpinned = fs.runner.readVersion();
        fs.file(top, "last", 5);
        for (int i = 0; i < 6; i++) {
            passWithBackgroundWork(RETENTION_MILLIS / 4 + i);
        }
        fs.stop();
        ((KvTxnRunner) fs.runner).kv().collectGarbage();
        long beforeStart = fs.runner.readVersion();
        fs.crash();
        assertTrue(usesTotals(top, snapshot) && usesTotals(top, beforeStart));
        assertEquals(3, fs.namespace().du(MOUNT, top, snapshot).bytes());
        if (keepsHistory) {
            assertFalse(usesTotals(top, unpinned));
            fs.namespace().retention().narrow(MOUNT, ROOT, snapshot);
            TestStore.KV.collect(fs);
            assertEquals(3, fs.namespace().du(MOUNT, top, snapshot).bytes());
        }
        byte[] stored = Keys.snapshotTotals(NUMBER, snapshot, ROOT, 0);
        assertEquals(keepsHistory, fs.runner.latest().get(stored) == null);
        fs.namespace().retireSnapshot(MOUNT, ROOT, snapshot);
        assertNull(fs.runner.latest().get(stored));
    }

    @Test
    void totalsAreRebuiltAfterTheirLogHasExpired() {
        long top = built();
        fs.file(top, "f", 3);
        fs.stop();
        TestStore.KV.collect(fs);
        long expired = fs.runner.readVersion();
        fs.crash();
        fs.awaitBackground();
        assertFalse(usesTotals(top, expired));
        assertTrue(usesTotals(top, 0));
    }

    @Test
    void fsckFindsWrongTotalsAndARepairRebuildsThem() {
        long top = built();
        for (DirectoryTotals error : List.of(new DirectoryTotals(0, 0, 0, 0, 1, 0),
                new DirectoryTotals(0, 1, 0, 0, 0, 0),
                new DirectoryTotals(0, 0, 0, 0, 0, 1))) {
            write(txn -> {
                byte[] key = Keys.totalsPage(NUMBER, TotalsPage.number(top));
                DirectoryTotals[] slots = TotalsPage.decode(TotalsPage.number(top), txn.get(key));
                slots[TotalsPage.slot(top)] = slots[TotalsPage.slot(top)].plus(error);
                txn.put(key, TotalsPage.encode(TotalsPage.number(top), slots));
            });
            assertEquals(List.of(Finding.Kind.TOTALS), WalkedTotals.findings(fs.runner));
            fs.namespace().checkUsage(MOUNT, true, _ -> {});
            fs.awaitBackground();
            assertTrue(usesTotals(top, 0));
        }
    }

    @Test
    void anUnreadablePageIsReportedAndThenRebuilt() {
        long top = built();
        write(txn -> txn.put(Keys.totalsPage(NUMBER, TotalsPage.number(top)), new byte[]{1, 2, 3}));
        assertEquals(List.of(Finding.Kind.DAMAGED_ROW, Finding.Kind.TOTALS), WalkedTotals.findings(fs.runner));
        assertEquals(Reason.CORRUPTION, NamespaceUnderTest.refusal(() -> fs.namespace().du(MOUNT, top, 0)));
        fs.file(top, "f");
        fs.awaitBackground();
        assertTrue(usesTotals(top, 0));
    }

    @Test
    void missingDirectoriesAndFilesAreRejectedAsWithoutTotals() {
        long top = built();
        long file = fs.file(top, "f");
        long removed = fs.mkdir(top, "removed");
        fs.rmdir(top, "removed");
        assertEquals(Reason.NOT_A_DIRECTORY, NamespaceUnderTest.refusal(() -> fs.namespace().du(MOUNT, file, 0)));
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.namespace().du(MOUNT, removed, 0)));
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.namespace().du(MOUNT, -(1L << 24), 0)));
    }

    @Test
    void aNewQuotaStartsFromTheTotals() {
        long top = built();
        fs.file(top, "f", 9);
        assertEquals(81, fs.namespace().setQuota(MOUNT, top, 100, 100).usedInodes());
        assertEquals(9, fs.namespace().quota(MOUNT, top).usedBytes());
    }
}
