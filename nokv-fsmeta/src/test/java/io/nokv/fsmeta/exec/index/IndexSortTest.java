package io.nokv.fsmeta.exec.index;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.TestSeed;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sort of an index build, which has a memory budget and writes its runs in the background. */
class IndexSortTest {
    private static final int BUFFER_BYTES = 1 << 20;

    private final ThreadScheduler scheduler = new ThreadScheduler(1);

    @AfterEach
    void close() {
        scheduler.close();
    }

    private ExternalSorter sorter(Vfs disk, MemoryPool pool) {
        Ports ports = new Ports(new ManualClock(), new SeededEntropy(1), scheduler, disk);
        return new ExternalSorter(TemporarySpace.of(ports, pool, 0), BUFFER_BYTES, scheduler);
    }

    /** Without any budget, the runs are small, and too many for one merge. */
    @ParameterizedTest
    @ValueSource(longs = {1, 64 << 20})
    void allKeysComeInOrderAndTheMemoryIsReleased(long budgetBytes) {
        TestSeed.check(getClass(), random -> {
            MemoryPool pool = new MemoryPool("operators", budgetBytes);
            try (ExternalSorter sorter = sorter(new MemVfs(1L << 40), pool)) {
                List<byte[]> keys = new ArrayList<>();
                while (keys.size() < 20_000) {
                    keys.add(new byte[1 + random.nextInt(1_000)]);
                    random.nextBytes(keys.getLast());
                    sorter.add(keys.getLast(), Bytes.EMPTY);
                }
                assertTrue(sorter.runCount() > (budgetBytes == 1 ? 64 : 8));
                keys.sort(Bytes.ORDER);
                ExternalSorter.Cursor sorted = sorter.cursor();
                for (byte[] key : keys) {
                    assertTrue(sorted.next());
                    assertArrayEquals(key, sorted.key());
                }
                assertFalse(sorted.next());
            }
            assertEquals(0, pool.usedBytes());
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 30, Long.MAX_VALUE})
    void aSmallDiskOrAnInMemoryDatabaseGetsNoFile(long capacity) {
        assertFalse(ColumnIndexBuild.hasDiskSpace(new MemVfs(capacity)));
        assertTrue(ColumnIndexBuild.hasDiskSpace(new MemVfs(1L << 40)));
    }

    @Test
    void aRunThatCannotBeWrittenFailsTheSortAndFreesItsMemory() {
        MemoryPool pool = new MemoryPool("operators", 64 << 20);
        Vfs full = new ForwardingVfs(new MemVfs(1L << 40)) {
            @Override
            public VfsFile createTemporary(String name) {
                throw new NokvException(FailureCode.NO_SPACE, "the disk is full");
            }
        };
        try (ExternalSorter sorter = sorter(full, pool)) {
            while (sorter.runCount() == 0) {
                sorter.add(new byte[100], Bytes.EMPTY);
            }
            assertEquals(FailureCode.NO_SPACE, assertThrows(NokvException.class, sorter::cursor).code());
        }
        assertEquals(0, pool.usedBytes());
    }
}
