package io.nokv.lsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Entropy;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.file.ScrubReport;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.wal.LogEnds;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The offline verification names exactly the damaged files, and reports nothing after a mere crash. */
class StoreScrubTest {
    private static final EngineOptions OPTIONS = EngineOptions.tiny();
    /** Never compacts. A compaction that the close interrupts leaves files that are no part of the store, and are therefore not verified. */
    private static final EngineOptions UNCOMPACTED = OPTIONS
            .withLevels(new EngineOptions.Levels(20, 30, 40, 2, 16 << 10, 3, 1 << 20, 4 << 10, 256 << 10, 512 << 10));

    private static Engine open(Vfs vfs, Entropy random) {
        return open(vfs, UNCOMPACTED, random);
    }

    private static Engine open(Vfs vfs, EngineOptions options, Entropy random) {
        return Engine.open("db", options, TestWorld.ports(vfs, new StepScheduler(random)));
    }

    private static void write(Engine engine, Entropy random, int rows) {
        for (int i = 0; i < rows; i++) {
            byte[] value = new byte[i % 10 == 0 ? OPTIONS.values().minBytes() : 20];
            value[0] = (byte) random.nextInt(256);
            engine.write(new WriteBatch().put(Family.DEFAULT, TestWorld.b("key" + random.nextInt(500)), value),
                    Durability.FSYNC);
        }
    }

    /** Returns a closed store with tables, value files, several manifest records and two log segments. */
    private static MemVfs closedStore(Entropy random) {
        MemVfs disk = new MemVfs();
        try (Engine engine = open(disk, random)) {
            write(engine, random, 60);
            engine.flush();
            write(engine, random, 3);
        }
        try (Engine engine = open(disk, random)) {
            write(engine, random, 30);
            engine.flush();
            write(engine, random, 3);
        }
        return disk;
    }

    private static Map<String, String> damaged(Vfs disk) {
        ScrubReport report = new ScrubReport();
        StoreScrub.run(disk, "db", OPTIONS, report);
        return report.damaged();
    }

    private static List<String> files(Vfs disk) {
        return disk.list("db").stream().filter(name -> !name.equals("LOCK") && !name.endsWith(".spare"))
                .map(name -> "db/" + name).toList();
    }

    /** Returns the number of bytes that hold data. A log segment is longer than its records. */
    private static int used(Vfs disk, String path) {
        byte[] bytes = VfsIo.readAll(disk, path);
        return path.endsWith(".wal") ? LogEnds.of(bytes, Long.parseLong(path.replaceAll("[^0-9]", ""))) : bytes.length;
    }

    private static void flipBytes(Entropy random, int step) {
        MemVfs disk = closedStore(random);
        open(disk, random).close();
        Set<String> kinds = new TreeSet<>();
        try (Engine engine = open(disk, random)) {
            write(engine, random, 3);
        }
        flipInEveryFile(disk, random, step, kinds);
        flipInEveryFile(closedStore(random), random, step, kinds);
        assertEquals(Set.of("CURRENT", "MANIFEST", "sst", "vlog", "wal"), kinds);
    }

    private static void flipInEveryFile(MemVfs disk, Entropy random, int step, Set<String> kinds) {
        assertEquals(Map.of(), damaged(disk));
        for (String path : files(disk)) {
            int used = used(disk, path);
            for (int at = random.nextInt(step); at < used; at += step) {
                int mask = 1 << random.nextInt(8);
                disk.damage(path, at, mask);
                assertEquals(Set.of(path), damaged(disk).keySet(), path + " flipped at " + at + " by " + mask);
                disk.damage(path, at, mask);
                kinds.add(path.replaceAll("db/|[-.0-9]", ""));
            }
        }
    }

    @Test
    void aFlippedBitNamesItsFile() {
        TestWorld.seeded(getClass(), random -> flipBytes(random, 23));
    }

    @Test
    @Tag(Tier.SLOW)
    void aFlippedBitInEveryByteNamesItsFile() {
        TestWorld.seeded(getClass(), random -> flipBytes(random, 1));
    }

    @Test
    void allDamagedFilesAreNamedTogether() {
        TestWorld.seeded(getClass(), random -> {
            MemVfs disk = closedStore(random);
            List<String> paths = files(disk).stream()
                    .filter(path -> !path.contains("MANIFEST") && used(disk, path) > 0).toList();
            paths.forEach(path -> disk.damage(path, used(disk, path) / 2, 1));
            assertEquals(Set.copyOf(paths), damaged(disk).keySet());
        });
    }

    @Test
    void aMissingFileIsNamed() {
        TestWorld.seeded(getClass(), random -> {
            MemVfs disk = closedStore(random);
            for (String path : files(disk).stream().filter(path -> used(disk, path) > 0).toList()) {
                disk.rename(path, "away");
                assertEquals(Set.of(path), damaged(disk).keySet());
                disk.rename("away", path);
            }
        });
    }

    @Test
    void aPowerCutIsNotDamage() {
        TestWorld.seeded(getClass(), random -> {
            int cuts = 0;
            for (long call = 1;; call += 1 + random.nextInt(5), cuts++) {
                MemVfs disk = new MemVfs();
                disk.makeDirectories("db");
                disk.syncDir("");
                FaultVfs failing = new FaultVfs(disk, FaultVfs.Fault.POWER_CUT, call);
                boolean completed = completes(failing, random);
                disk.crash(random);
                assertEquals(Map.of(), damaged(disk), "power cut at call " + call);
                if (completed && !failing.reached()) {
                    assertTrue(cuts > 50, cuts + " power cuts");
                    return;
                }
            }
        });
    }

    private static boolean completes(Vfs vfs, Entropy random) {
        try {
            for (int opening = 0; opening < 2; opening++) {
                try (Engine engine = open(vfs, OPTIONS, random)) {
                    write(engine, random, 30);
                    engine.flush();
                    engine.compact(Family.DEFAULT, Range.ALL);
                }
            }
            return true;
        } catch (NokvException e) {
            return false;
        }
    }

    @Test
    void anOpenStoreIsRejected() {
        TestWorld.seeded(getClass(), random -> {
            MemVfs disk = new MemVfs();
            try (Engine _ = open(disk, random)) {
                assertEquals(FailureCode.LOCKED, assertThrows(NokvException.class, () -> damaged(disk)).code());
            }
        });
    }
}
