package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The build and maintenance of indexes on columns. {@link RandomOperationsTest} covers all kinds of changes, on every store. */
@Tag(Tier.INTEGRATION)
final class ColumnIndexesTest {
    private static final ColumnIndex.Query ALL = new ColumnIndex.Query("i", List.of(XattrValues.ALL), false, true);
    private static final long MOUNT_NUMBER = 1;

    private volatile Runnable beforeCommit = () -> {};
    private volatile Runnable beforeWriteOfPass = () -> {};
    private NamespaceUnderTest fs = open(TestStore.KV);

    private NamespaceUnderTest open(TestStore kind) {
        return NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(kind.open(ports)) {
            @Override
            public Txn begin() {
                return observed(store.begin(), () -> {});
            }

            @Override
            public Txn begin(long version) {
                return observed(store.begin(version), () -> beforeWriteOfPass.run());
            }

            private Txn observed(Txn begun, Runnable first) {
                return new ForwardingTxn(begun) {
                    @Override
                    public CommitOutcome commit() {
                        first.run();
                        beforeCommit.run();
                        return txn.commit();
                    }
                };
            }
        });
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private void createIndex(IndexedColumn... columns) {
        fs.namespace().columnIndexes().create(MOUNT, "i", "files",
                Stream.of(columns).map(column -> new ColumnIndex.Key(column, false)).toList());
        fs.namespace().awaitIndexes();
    }

    private static Mutation.Create create(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644));
    }

    private List<String> names() {
        try (NamespaceView view = fs.namespace().view(0); ColumnIndex.Scan scan = view.scanIndex(MOUNT, ALL)) {
            return scan.next(Integer.MAX_VALUE).stream().map(key -> key.name().escaped()).toList();
        }
    }

    private List<byte[]> indexRows() {
        List<byte[]> keys = new ArrayList<>();
        byte[] prefix = Keys.kindPrefix(MOUNT_NUMBER, Keys.MOUNT_GROUP, RowKind.COLUMN_INDEX);
        try (View.Rows rows = fs.runner.latest().scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                keys.add(rows.key());
            }
        }
        return keys;
    }

    @Test
    void theBuildResumesAfterACrash() {
        fs.namespace().transact(IntStream.range(0, 9_000).mapToObj(i -> create(ROOT, "f" + i)).toList(), null);
        beforeCommit = () -> {
            if (!indexRows().isEmpty()) {
                throw new NokvException(FailureCode.READ_ONLY, "power failure");
            }
        };
        createIndex(IndexedColumn.NAME);
        assertFalse(indexRows().isEmpty());
        try (NamespaceView view = fs.namespace().view(0)) {
            assertFalse(view.columnIndexes(MOUNT).getFirst().ready());
            assertNull(view.scanIndex(MOUNT, ALL));
        }
        fs.namespace().close();
        beforeCommit = () -> {};
        fs.crash();
        fs.namespace().awaitIndexes();
        assertEquals(9_000, names().size());
    }

    @Test
    void theBuildCompletesAlthoughARowChangesBeforeEachOfItsCommits() {
        long hot = fs.file(ROOT, "hot", 1);
        long linked = fs.file(ROOT, "linked", 2);
        fs.link(linked, ROOT, "twin");
        fs.file(ROOT, "doomed", 3);
        Thread client = Thread.currentThread();
        AtomicInteger commits = new AtomicInteger();
        Runnable[] interfere = new Runnable[1];
        interfere[0] = () -> {
            if (!Thread.currentThread().equals(client)) {
                beforeCommit = () -> {};
                if (commits.incrementAndGet() == 1) {
                    fs.unlink(ROOT, "doomed");
                }
                fs.resize(hot, 1);
                fs.resize(linked, 10 + commits.get());
                beforeCommit = interfere[0];
            }
        };
        beforeCommit = interfere[0];
        createIndex(IndexedColumn.SIZE, IndexedColumn.NAME);
        assertTrue(commits.get() > 1);
        assertEquals(List.of("hot", "linked", "twin"), names());
    }

    /** The check after the test compares the index with the rows. */
    @ParameterizedTest
    @CsvSource({"KV, NAME", "KV, SIZE", "KV, MTIME", "POSTGRES, NAME"})
    @Tag(Tier.SYSTEM_CASES)
    void changesBetweenTheScanAndTheWritesOfABuildLeaveNoStaleEntry(TestStore store, IndexedColumn column) {
        NamespaceUnderTest other = open(store);
        fs.close();
        fs = other;
        TestSeed.check(ColumnIndexesTest.class, random -> {
            RandomTreeChanges changes = new RandomTreeChanges(random);
            changes.apply(Tier.size(200, 2_000), fs::apply);
            AtomicInteger commits = new AtomicInteger();
            beforeWriteOfPass = () -> {
                if (commits.incrementAndGet() <= 20) {
                    changes.apply(8, fs::apply);
                }
            };
            createIndex(column);
            beforeWriteOfPass = () -> {};
            assertFalse(names().isEmpty());
            fs.namespace().awaitIndexes();
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
            fs.namespace().columnIndexes().drop(MOUNT, "i");
            fs.namespace().awaitIndexes();
        });
    }

    @Test
    void anEntryWhoseKeyHasConflictedIsAddedIfItsRowStillHasIt() {
        fs.file(ROOT, "plain");
        fs.link(fs.file(ROOT, "linked"), ROOT, "twin");
        for (IndexedColumn column : List.of(IndexedColumn.NAME, IndexedColumn.SIZE)) {
            createIndex(column);
            List<byte[]> entries = indexRows();
            fs.namespace().columnIndexes().drop(MOUNT, "i");
            fs.namespace().awaitIndexes();
            AtomicInteger commits = new AtomicInteger();
            // The build cannot tell this from the locks of a transaction that aborts.
            beforeWriteOfPass = () -> {
                if (commits.incrementAndGet() == 1) {
                    try (Txn txn = fs.runner.begin()) {
                        entries.forEach(txn::delete);
                        txn.commit();
                    }
                }
            };
            createIndex(column);
            beforeWriteOfPass = () -> {};
            assertEquals(List.of("linked", "plain", "twin"), names().stream().sorted().toList());
            fs.namespace().columnIndexes().drop(MOUNT, "i");
            fs.namespace().awaitIndexes();
        }
    }

    @Test
    void createsInOneDirectoryDoNotConflictOverItsTime() {
        long directory = fs.mkdir(ROOT, "d");
        fs.clock.passMillis(1);
        fs.file(ROOT, "old");
        createIndex(IndexedColumn.MTIME);
        assertEquals(List.of("d", "old"), names());
        fs.clock.passMillis(1);
        try (NamespaceTxn first = fs.namespace().begin(); NamespaceTxn second = fs.namespace().begin()) {
            first.apply(create(directory, "a"));
            second.apply(create(directory, "b"));
            first.commit();
            assertEquals(List.of("old", "d", "a"), names());
            drainQueue();
            second.commit();
        }
        assertEquals(List.of("old", "d", "a", "b"), names());
        drainQueue();
        assertEquals(List.of("old", "d", "a", "b"), names());
        assertEquals(5, indexRows().size(), "four entries, and the row of the directory");
    }

    private void drainQueue() {
        int before = indexRows().size();
        fs.reopen();
        fs.namespace().awaitIndexes();
        assertTrue(indexRows().size() < before);
    }

    @Test
    void dropAndPurgeDeleteAllRows() {
        fs.file(fs.mkdir(ROOT, "d"), "f");
        createIndex(IndexedColumn.MTIME);
        fs.namespace().columnIndexes().drop(MOUNT, "i");
        fs.namespace().awaitIndexes();
        assertEquals(0, indexRows().size());
        createIndex(IndexedColumn.MTIME);
        fs.namespace().retireMount(MOUNT);
        fs.namespace().purgeMount(MOUNT);
        fs.namespace().awaitIndexes();
        assertEquals(0, indexRows().size());
    }

    @Test
    void fsckFindsEveryMissingOrSurplusRow() {
        long directory = fs.mkdir(ROOT, "d");
        fs.link(fs.file(directory, "f"), ROOT, "twin");
        fs.file(directory, "g");
        createIndex(IndexedColumn.MTIME, IndexedColumn.EXTENSION);
        byte[] value = fs.runner.latest().get(indexRows().getFirst());
        for (byte[] key : indexRows()) {
            assertDamage(txn -> txn.delete(key));
        }
        assertDamage(txn -> txn.put(Bytes.successor(indexRows().getFirst()), value));
    }

    private void assertDamage(Consumer<Txn> damage) {
        try (Txn txn = fs.runner.begin()) {
            damage.accept(txn);
            assertEquals(List.of(Finding.Kind.INDEX),
                    Fsck.findings(txn, 10).stream().map(Finding::kind).distinct().toList());
        }
    }
}
