package io.nokv.lsm;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Entropy;
import io.nokv.base.vfs.Vfs;
import io.nokv.lsm.vfs.MachineVfs;
import io.nokv.lsm.vfs.MemVfs;
import org.junit.jupiter.api.Test;

/** A store opens read-only if the device becomes full at any point of the opening. */
class OpenOnFullDeviceTest {
    private static final int ROWS = 300;
    private static final byte[] REJECTED = TestWorld.b("rejected");

    private static Engine open(Vfs vfs, Entropy random) {
        return Engine.open("db", EngineOptions.tiny(), TestWorld.ports(vfs, new StepScheduler(random)));
    }

    private static void put(Engine engine, Family family, byte[] key) {
        engine.write(new WriteBatch().put(family, key, TestWorld.b("v".repeat(100))), Durability.FSYNC);
    }

    private static void assertHasEveryRow(Engine engine) {
        for (int i = 0; i < ROWS; i++) {
            assertArrayEquals(TestWorld.b("v".repeat(100)), engine.get(Family.DEFAULT, TestWorld.b("key-" + i), null));
        }
        assertNull(engine.get(Family.DEFAULT, REJECTED, null));
    }

    /** Returns a store with rows in tables and in the log, after a power cut. */
    private static MemVfs crashedStore(Entropy random) {
        MemVfs disk = new MemVfs();
        Engine engine = open(new MachineVfs(disk), random);
        for (int i = 0; i < ROWS; i++) {
            put(engine, Family.DEFAULT, TestWorld.b("key-" + i));
            if (i == ROWS / 2) {
                engine.flush();
            }
        }
        disk.crash(random);
        return disk;
    }

    @Test
    void readsWorkWritesAreRejectedAndNothingIsLost() {
        TestWorld.seeded(getClass(), random -> {
            int readOnlyOpenings = 0;
            // Calls 1 and 2 create the directory and the lock file, which this store has.
            for (long fullFrom = 3;; fullFrom++) {
                MemVfs disk = crashedStore(random);
                FaultVfs full = new FaultVfs(new MachineVfs(disk), FaultVfs.Fault.FULL, fullFrom);
                Engine engine = open(full, random);
                assertHasEveryRow(engine);
                if (!engine.isEndedByFullDevice()) {
                    assertTrue(readOnlyOpenings > 10, readOnlyOpenings + " openings");
                    return;
                }
                readOnlyOpenings++;
                for (Family family : Family.values()) {
                    NokvException e = assertThrows(NokvException.class, () -> put(engine, family, REJECTED));
                    assertEquals(FailureCode.NO_SPACE, e.code(), e.toString());
                }
                assertEquals(FailureCode.NO_SPACE, assertThrows(NokvException.class, engine::flush).code());
                engine.verify();
                if (random.nextInt(2) == 0) {
                    engine.close();
                } else {
                    disk.crash(random);
                }
                try (Engine reopened = open(disk, random)) {
                    assertFalse(reopened.isEndedByFullDevice());
                    assertHasEveryRow(reopened);
                    put(reopened, Family.DEFAULT, TestWorld.b("accepted"));
                    reopened.verify();
                }
            }
        });
    }

    @Test
    void aNewStoreIsNotCreatedOnAFullDevice() {
        TestWorld.seeded(getClass(), random -> {
            Vfs full = new FaultVfs(new MemVfs(), FaultVfs.Fault.FULL, 3);
            assertEquals(FailureCode.NO_SPACE, assertThrows(NokvException.class, () -> open(full, random)).code());
        });
    }
}
