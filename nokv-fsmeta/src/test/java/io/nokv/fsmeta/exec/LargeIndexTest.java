package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.RowErasure;
import io.nokv.fsmeta.txn.RowIngestion;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The build of a large index by ingestion, and its removal by range. The check after each test compares the index with the rows. */
@Tag(Tier.INTEGRATION)
final class LargeIndexTest {
    private static final int FILES = 17_000;
    private static final ColumnIndex.Query ALL = new ColumnIndex.Query("i", List.of(XattrValues.ALL), false, true);

    private volatile Runnable beforeIngestion = () -> {};
    private KvTxnRunner store;
    private NamespaceUnderTest fs;

    @BeforeEach
    void open() {
        fs = NamespaceUnderTest.open(ports -> {
            store = (KvTxnRunner) TestStore.KV.open(ports);
            return new ForwardingTxnRunner(store) {
                @Override
                public RowErasure rowErasure() {
                    return store.rowErasure();
                }

                @Override
                public RowIngestion rowIngestion() {
                    return (version, span, keys, value) -> {
                        beforeIngestion.run();
                        store.rowIngestion().ingest(version, span, keys, value);
                    };
                }
            };
        });
        List<Mutation.Create> creates = IntStream.range(0, FILES)
                .mapToObj(i -> new Mutation.Create(MOUNT, ROOT, FileName.of("f" + i), NewInode.file(0644))).toList();
        fs.namespace().transact(creates.subList(0, FILES / 2), null);
        fs.namespace().transact(creates.subList(FILES / 2, FILES), null);
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(store.latest(), 10));
        fs.close();
    }

    private void createIndex() {
        fs.namespace().columnIndexes().create(MOUNT, "i", "files",
                List.of(new ColumnIndex.Key(IndexedColumn.NAME, false)));
        fs.namespace().awaitIndexes();
    }

    private void dropIndex() {
        fs.namespace().columnIndexes().drop(MOUNT, "i");
        fs.namespace().awaitIndexes();
    }

    private List<String> names(long version) {
        try (NamespaceView view = fs.namespace().view(version); ColumnIndex.Scan scan = view.scanIndex(MOUNT, ALL)) {
            return scan.next(Integer.MAX_VALUE).stream().map(key -> key.name().escaped()).toList();
        }
    }

    /** Returns the number of indexes in the mount's row, including dropped ones. */
    private int listedIndexes() {
        return Mounts.state(store.latest(), 1, MOUNT).record().indexes().size();
    }

    private EngineStats stats() {
        return store.kv().engine().stats();
    }

    private void passRetention() {
        fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1_000);
        store.kv().advanceSafePoint();
    }

    /** Runs the next round of the index worker. */
    private void restart() {
        fs.reopen();
        fs.namespace().awaitIndexes();
    }

    @Test
    void changesAfterThePassHideItsOlderVersionsInNewerFiles() {
        beforeIngestion = () -> {
            fs.unlink(ROOT, "f1");
            fs.rename(ROOT, "f2", ROOT, "moved");
            fs.unlink(ROOT, "f3");
            fs.file(ROOT, "f3");
            // The deletions hide nothing yet. Only the hold of the pass keeps them.
            passRetention();
            store.kv().collectGarbage();
            fs.unlink(ROOT, "f4");
        };
        EngineStats before = stats();
        createIndex();
        assertEquals(1, stats().transfers().ingests());
        assertTrue(stats().log().bytes() - before.log().bytes() < FILES, "less than a byte of log per entry");
        List<String> names = names(0);
        assertEquals(List.of("f3", "moved"),
                List.of("f1", "f2", "f3", "f4", "moved").stream().filter(names::contains).toList());
        assertEquals(FILES - 2, names.size());

        passRetention();
        store.kv().collectGarbage();
        assertEquals(names, names(0));
    }

    /** The build seeks past inode rows for an index on names, and past the names of links for one on sizes. */
    @Test
    void hardLinksBehindManyOtherRowsGetTheirEntries() {
        int links = 20;
        for (int i = 0; i < links; i++) {
            fs.link(fs.file(ROOT, "linked" + i, i), fs.mkdir(ROOT, "d" + i), "other");
        }
        fs.namespace().columnIndexes().create(MOUNT, "by_size", "files",
                List.of(new ColumnIndex.Key(IndexedColumn.SIZE, false)));
        createIndex();
        assertEquals(FILES + 3 * links, names(0).size());
    }

    @Test
    void anIngestionIntoARunOfDeletedRowsIsVisible() {
        createIndex();
        // With so many indexes, the rows of the dropped one are deleted one by one, and its number is reused at once.
        List<String> others = IntStream.range(0, XattrIndex.MOST / 2).mapToObj(i -> "x" + i).toList();
        others.forEach(name -> fs.namespace().createIndex(MOUNT, name, XattrName.of("user." + name)));
        fs.namespace().awaitIndexes();
        dropIndex();
        others.forEach(name -> fs.namespace().dropIndex(MOUNT, name));
        fs.namespace().awaitIndexes();
        assertEquals(0, listedIndexes());
        store.kv().awaitBackground();

        // A scan that meets this deleted entry would skip the whole run.
        fs.unlink(ROOT, "f0");
        createIndex();
        assertEquals(FILES - 1, names(0).size());
    }

    @Test
    void aDropWritesNothingPerEntryAndWaitsForEveryReader() {
        long older = fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion();
        createIndex();
        EngineStats before = stats();
        try (NamespaceView reader = fs.namespace().view(0)) {
            dropIndex();
            assertEquals(1, listedIndexes(), "within the retention period");
            passRetention();
            restart();
            assertEquals(1, listedIndexes(), "while a version with the index is held");
            assertEquals(FILES, names(reader.version()).size());
        }
        passRetention();
        restart();
        assertEquals(0, listedIndexes(), "although a snapshot is older than the index");
        assertTrue(stats().log().bytes() - before.log().bytes() < FILES, "less than a byte of log per entry");
        assertEquals(List.of(), Fsck.findings(store.viewAt(older), 10));

        fs.unlink(ROOT, "f1");
        createIndex();
        assertFalse(names(0).contains("f1"));
        assertEquals(FILES - 1, names(0).size());
    }
}
