package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import io.nokv.fsmeta.record.blob.BlobHoldersRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.testing.Tier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of collecting blobs, which must not grow with the product of files and fixed snapshots. */
@Tag(Tier.INTEGRATION)
class BlobCollectionCostTest {
    private static final int FILES = 300;

    /** A store that counts the rows read at historical versions, and the bytes written. */
    private static final class CountingStore extends ForwardingTxnRunner {
        final AtomicLong rowsRead = new AtomicLong();
        final AtomicLong bytesWritten = new AtomicLong();

        CountingStore(Ports ports) {
            super(TestStore.KV.open(ports));
        }

        @Override
        public View viewAt(long version) {
            View view = super.viewAt(version);
            return (View) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{View.class},
                    (_, method, arguments) -> {
                        if (arguments != null) {
                            rowsRead.addAndGet(arguments[0] instanceof List<?> keys ? keys.size() : 1);
                        }
                        return method.invoke(view, arguments);
                    });
        }

        @Override
        public Txn begin() {
            return new ForwardingTxn(super.begin()) {
                @Override
                public void put(byte[] key, byte[] value) {
                    bytesWritten.addAndGet((long) key.length + value.length);
                    super.put(key, value);
                }
            };
        }
    }

    /** Two directories whose snapshots alternate, and a third without any. All their files have been deleted. */
    private static final class Scenario implements AutoCloseable {
        final NamespaceUnderTest fs = NamespaceUnderTest.open(CountingStore::new);
        final CountingStore store = (CountingStore) fs.runner;
        final List<SnapshotInfo> snapshots = new ArrayList<>();
        final List<BlobId> uploaded = new ArrayList<>();

        Scenario(int snapshotsOfEach) {
            List<Long> directories = Stream.of("a", "b", "c").map(name -> fs.mkdir(ROOT, name)).toList();
            for (long directory : directories) {
                List<BlobId> blobs = fs.namespace().contents().beginUploads(MOUNT, 0, FILES, 0).blobs();
                uploaded.addAll(blobs);
                for (int i = 0; i < FILES; i++) {
                    fs.apply(new Mutation.WriteContent(MOUNT, fs.file(directory, "f" + i), new ContentChange.Replace(
                            Content.ofExtents(10, List.of(new Extent(0, 10, blobs.get(i), 0))))));
                }
            }
            for (int i = 0; i < 2 * snapshotsOfEach; i++) {
                fs.file(directories.get(i % 2), "new" + i);
                snapshots
                        .add(fs.namespace().createFixedSnapshot(MOUNT, directories.get(i % 2), "v" + i, "", "", false));
            }
            directories.forEach(directory -> IntStream.range(0, FILES).forEach(i -> fs.unlink(directory, "f" + i)));
            store.rowsRead.set(0);
            store.bytesWritten.set(0);
            fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
            assertEquals(FILES, collect());
        }

        /** Rewrites the holders of each blob as format 5 stored them, with one entry for each snapshot. */
        void storeListsOfFormat5() {
            try (Txn txn = fs.runner.begin()) {
                for (BlobId blob : uploaded) {
                    byte[] key = ContentKeys.blobHolders(1, blob);
                    byte[] row = txn.get(key);
                    if (row != null) {
                        txn.put(key, asList(BlobHoldersRecord.decode(row)));
                    }
                }
                assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
            }
        }

        private byte[] asList(BlobHoldersRecord holders) {
            List<Long> versions = snapshots.stream()
                    .filter(one -> holders.trees().stream().anyMatch(range -> range.root() == one.rootInode()))
                    .map(SnapshotInfo::readVersion).toList();
            ByteWriter out = ValueHeader.write(RowKind.BLOB).varint(holders.size()).varint(holders.waitsFor())
                    .varint(versions.size());
            long last = 0;
            for (long version : versions) {
                out.varint(version - last);
                last = version;
            }
            return out.toBytes();
        }

        /** Returns the number of released blobs. */
        int collect() {
            fs.namespace().collectBlobs();
            List<BlobId> released = fs.namespace().contents().released(MOUNT, null, Namespace.MAX_PAGE);
            fs.namespace().contents().acknowledge(MOUNT, released);
            return released.size();
        }

        /** Retires the newest snapshots, and returns the number of released blobs. */
        int retire(int count) {
            for (int i = 0; i < count; i++) {
                SnapshotInfo newest = snapshots.removeLast();
                fs.namespace().retireSnapshot(MOUNT, newest.rootInode(), newest.readVersion(), true);
            }
            return collect();
        }

        void assertHeldUntilTheLastSnapshot() {
            assertEquals(Collections.nCopies(snapshots.size(), 10L * FILES), fs.namespace().retention()
                    .measureBlobs(MOUNT).stream().map(SnapshotRetention.Space::bytes).toList());
            assertEquals(0, retire(snapshots.size() - 2));
            assertEquals(FILES, retire(1));
            assertEquals(FILES, retire(1));
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 5));
        }

        @Override
        public void close() {
            fs.close();
        }
    }

    @Test
    void manySnapshotsCostAtMostThreeTimesAsMuchAsOne() {
        try (Scenario one = new Scenario(1); Scenario many = new Scenario(Tier.size(100, 500))) {
            assertEquals(FILES, one.retire(1));
            assertEquals(0, many.retire(1));
            String costs = "rows read: " + one.store.rowsRead + " and " + many.store.rowsRead + "; bytes written: "
                    + one.store.bytesWritten + " and " + many.store.bytesWritten;
            System.out.println(costs);
            assertTrue(many.store.rowsRead.get() <= 3 * one.store.rowsRead.get(), costs);
            assertTrue(many.store.bytesWritten.get() <= 3 * one.store.bytesWritten.get(), costs);
            many.assertHeldUntilTheLastSnapshot();
        }
    }

    @Test
    void theListsOfFormat5BecomeRanges() {
        try (Scenario old = new Scenario(200)) {
            old.storeListsOfFormat5();
            assertTrue(old.store.bytesWritten.getAndSet(0) > 200L * FILES, "format 5 lists each snapshot");
            old.fs.reopen();
            assertEquals(0, old.retire(1));
            assertTrue(old.store.bytesWritten.get() < 200L * FILES, old.store.bytesWritten::toString);
            old.assertHeldUntilTheLastSnapshot();
        }
    }

    @Test
    void aBlobOfHundredsOfFixedDirectoriesStaysUntilTheLastIsRetired() {
        try (ContentFixture t = new ContentFixture()) {
            BlobId blob = t.upload();
            List<SnapshotInfo> snapshots = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                long directory = t.fs.mkdir(ROOT, "d" + i);
                t.file(directory, "f", blob);
                snapshots.add(t.fs.namespace().createFixedSnapshot(MOUNT, directory, "v" + i, "", "", false));
                t.fs.unlink(directory, "f");
            }
            assertEquals(Set.of(), t.expire());
            assertEquals(Collections.nCopies(300, 10L), t.fs.namespace().retention().measureBlobs(MOUNT).stream()
                    .map(SnapshotRetention.Space::bytes).toList());
            Collections.shuffle(snapshots, new Random(1));
            for (SnapshotInfo snapshot : snapshots) {
                assertEquals(Set.of(), t.drain());
                t.fs.namespace().retireSnapshot(MOUNT, snapshot.rootInode(), snapshot.readVersion(), true);
            }
            assertEquals(Set.of(blob), t.drain());
        }
    }
}
