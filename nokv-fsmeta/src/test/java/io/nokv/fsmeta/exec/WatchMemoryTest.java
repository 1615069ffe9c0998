package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.testing.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches that are read slowly stay within the memory budget, and still deliver every event once and in order. */
class WatchMemoryTest {
    private static final long SESSIONS_BYTES = 32 << 10;
    private static final int WATCHES = 6;

    /** @param recentCommits the commits that the feed keeps in memory; older ones come from the store */
    @ParameterizedTest
    @ValueSource(ints = {4, 1_000})
    void slowReadersLoseNothing(int recentCommits) {
        TestSeed.check(getClass(), random -> {
            ServerMemory ample = ServerMemory.unlimited();
            MemoryPool sessions = new MemoryPool("sessions", SESSIONS_BYTES);
            ServerMemory memory = new ServerMemory(ample.total(), ample.operators(), ample.rows(), ample.requests(),
                    ample.responses(), ample.transactions(), sessions, ample.prefetches());
            try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
                fs.stop();
                Ports ports = new Ports(fs.ports.clock(), fs.ports.entropy(), fs.ports.scheduler(), null, memory);
                try (NamespaceExecutor namespace = NamespaceExecutor.start(fs.runner, ports,
                        new ExecutorOptions(64, 200, 16, 64, 900_000, recentCommits, 1 << 20, 1_000_000))) {
                    check(namespace, sessions, random);
                }
            }
        });
    }

    private static void check(NamespaceExecutor namespace, MemoryPool sessions, Random random) {
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < WATCHES; i++) {
            watches.add(i % 2 == 0 ? namespace.watch(MOUNT, ROOT, 0, 65_536) : namespace.watchSubtree(MOUNT, ROOT, 0));
            assertNull(watches.getLast().next(0));
        }
        int created = 0;
        int[] read = new int[WATCHES];
        long peakBytes = 0;
        for (int round = 0; round < 60; round++) {
            List<Mutation> steps = new ArrayList<>();
            for (int i = random.nextInt(random.nextBoolean() ? 5 : 200); i >= 0; i--) {
                steps.add(new Mutation.Create(MOUNT, ROOT, FileName.of("f" + created++), NewInode.file(0644)));
            }
            namespace.transact(steps, null);
            int reader = random.nextInt(WATCHES);
            read[reader] = read(watches.get(reader), read[reader],
                    random.nextBoolean() ? created : random.nextInt(read[reader], created));
            peakBytes = Math.max(peakBytes, sessions.usedBytes());
        }
        assertTrue(peakBytes > SESSIONS_BYTES / 4 && peakBytes < SESSIONS_BYTES, peakBytes + " bytes");
        // The first two are closed with unread events.
        for (int i = 2; i < WATCHES; i++) {
            read(watches.get(i), read[i], created);
            assertNull(watches.get(i).next(0));
        }
        watches.forEach(Watch::close);
        assertEquals(0, sessions.usedBytes());
    }

    private static int read(Watch watch, int from, int to) {
        for (int number = from; number < to; number++) {
            assertEquals(FileName.of("f" + number), watch.next(300_000).name());
        }
        return to;
    }
}
