package io.nokv.fsmeta.exec.index;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.lsm.vfs.MemVfs;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryRunsTest {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int PART_BYTES = 100_000;

    private final long seed = Long.getLong("nokv.seed", Long.getLong("nokv.seeds", System.nanoTime()));
    private final String replay = "./nokv test EntryRunsTest --seed " + seed;
    private final Random random = new Random(seed);
    private final ThreadScheduler scheduler = new ThreadScheduler(1);

    @AfterEach
    void close() {
        scheduler.close();
    }

    private Ports ports() {
        return new Ports(new ManualClock(), new SeededEntropy(seed), scheduler, new MemVfs(1L << 40));
    }

    private List<byte[]> fill(EntryRuns entries) {
        List<byte[]> keys = new ArrayList<>();
        while (entries.makeRoom()) {
            byte[] key = new byte[1 + random.nextInt(300)];
            random.nextBytes(key);
            keys.add(key);
            entries.add(key);
        }
        return keys;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7})
    void thePartsOfAFullPassHaveAllKeysInOrder(int buffers) {
        Ports ports = ports();
        try (EntryRuns entries = new EntryRuns(ports, BUFFER_BYTES, buffers)) {
            List<byte[]> keys = fill(entries);
            assertEquals(buffers, Math.ceilDiv(keys.stream().mapToInt(key -> key.length).sum(), BUFFER_BYTES), replay);
            List<byte[]> found = new ArrayList<>();
            int parts = 0;
            for (Iterator<byte[]> sorted = entries.sorted(); sorted.hasNext(); parts++) {
                EntryRuns.limit(sorted, PART_BYTES).forEachRemaining(found::add);
            }
            keys.sort(Bytes.ORDER);
            assertArrayEquals(keys.toArray(), found.toArray(), replay);
            assertTrue(parts > 2 * buffers, replay);
        }
        assertEquals(0, ports.memory().operators().usedBytes(), replay);
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 30, Long.MAX_VALUE})
    void aSmallDiskOrAnInMemoryDatabaseGetsNoFile(long capacity) {
        try (EntryRuns entries = new EntryRuns(ports().withVfs(new MemVfs(capacity)), BUFFER_BYTES, 7)) {
            assertEquals(fill(entries).size(), entries.inMemory().count(), replay);
        }
    }

    @Test
    void aRunThatCannotBeWrittenFailsThePassAndFreesItsMemory() {
        Ports ports = ports();
        Ports failing = ports.withVfs(new ForwardingVfs(ports.vfs()) {
            @Override
            public VfsFile createTemporary(String name) {
                throw new NokvException(FailureCode.NO_SPACE, "the disk is full");
            }
        });
        try (EntryRuns entries = new EntryRuns(failing, BUFFER_BYTES, 2)) {
            fill(entries);
            assertEquals(FailureCode.NO_SPACE, assertThrows(NokvException.class, entries::sorted).code(), replay);
        }
        assertEquals(0, ports.memory().operators().usedBytes(), replay);
    }
}
