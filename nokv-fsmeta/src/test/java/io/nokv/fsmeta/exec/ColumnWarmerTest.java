package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.lsm.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The filling of the column cache after a load. */
final class ColumnWarmerTest {
    private static final int DIRECTORIES = 20;
    private static final int FILES_EACH = 50;

    @Test
    void aLoadThatHasEndedFillsTheCache() {
        // Background work may open a scan meanwhile.
        assertTrue(uncachedDirectories(FILES_EACH, 3_000) < DIRECTORIES / 2);
    }

    @Test
    void theNextProcessFillsTheCacheIfTheLoadingOneHasStopped() {
        assertTrue(uncachedDirectories(FILES_EACH, 5_000, 2) < DIRECTORIES / 2);
        assertEquals(DIRECTORIES, uncachedDirectories(10, 5_000, 1));
    }

    @Test
    void nothingIsFilledDuringALoadOrAfterSmallTransactions() {
        assertEquals(DIRECTORIES, uncachedDirectories(FILES_EACH, 0));
        assertEquals(DIRECTORIES, uncachedDirectories(10, 3_000));
    }

    @Test
    void aOneShotLoadLeavesTheFillToTheNextProcess() {
        assertEquals(DIRECTORIES, uncachedDirectories(FILES_EACH, 5_000, 0, true));
        assertTrue(uncachedDirectories(FILES_EACH, 5_000, 1, true) < DIRECTORIES / 2);
    }

    private static long uncachedDirectories(int filesPerTransaction, long quietMillis) {
        return uncachedDirectories(filesPerTransaction, quietMillis, 0);
    }

    private static long uncachedDirectories(int filesPerTransaction, long quietMillis, int restarts) {
        return uncachedDirectories(filesPerTransaction, quietMillis, restarts, false);
    }

    /** Loads files in transactions of a size, restarts, lets time pass, and returns how many directories the cache lacks. */
    private static long uncachedDirectories(int filesPerTransaction, long quietMillis, int restarts,
            boolean isOneShot) {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(TestStore.KV::open,
                ExecutorOptions.DEFAULT.withColumnCache(1 << 20, 16).withColumnFileBytes(16 << 20))) {
            if (isOneShot) {
                fs.namespace().postponeColumnFills();
            }
            List<Long> directories = new ArrayList<>();
            for (int i = 0; i < DIRECTORIES; i++) {
                long directory = fs.mkdir(ROOT, "d" + i);
                directories.add(directory);
                List<Mutation.Create> creates = IntStream.range(0, FILES_EACH)
                        .mapToObj(n -> new Mutation.Create(MOUNT, directory, FileName.of("f" + n), NewInode.file(0644)))
                        .toList();
                for (int from = 0; from < FILES_EACH; from += filesPerTransaction) {
                    fs.namespace().transact(creates.subList(from, from + filesPerTransaction), null);
                }
            }
            for (int i = 0; i < restarts; i++) {
                fs.reopen();
            }
            fs.clock.passMillis(quietMillis);
            fs.namespace().awaitColumns();
            return countStoreScans(fs, directories);
        }
    }

    /** Listings use the cache without filling it, so they show which directories it has. */
    private static long countStoreScans(NamespaceUnderTest fs, List<Long> directories) {
        Engine engine = ((KvTxnRunner) fs.runner).kv().engine();
        long scans = 0;
        for (long directory : directories) {
            long before = engine.stats().reads().cursors();
            int count = 0;
            try (NamespaceView view = fs.namespace().view(0);
                    Rows<EntryBlock> blocks = view.scanBlocks(MOUNT, NamespaceView.EntryRange.of(directory),
                            Set.of(EntryBlock.Field.SIZE, EntryBlock.Field.UID, EntryBlock.Field.ATIME,
                                    EntryBlock.Field.OWNER_NAME))) {
                for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                    count += block.count();
                }
            }
            assertEquals(FILES_EACH, count);
            scans += engine.stats().reads().cursors() > before ? 1 : 0;
        }
        return scans;
    }
}
