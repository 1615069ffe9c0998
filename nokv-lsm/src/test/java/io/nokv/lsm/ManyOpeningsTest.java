package io.nokv.lsm;

import static io.nokv.lsm.TestWorld.b;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.lsm.vfs.MemVfs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that short commands open again and again. */
class ManyOpeningsTest {
    private static final int OPENINGS = 40;

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void segmentsDoNotPileUpAndEveryWriteStays(int openingsPerWrite) {
        MemVfs vfs = new MemVfs();
        StepScheduler scheduler = new StepScheduler(new TestWorld.Seeded(7));
        for (int opening = 0; opening < OPENINGS; opening++) {
            try (Engine engine = Engine.open("db", EngineOptions.tiny().withMemtableBytes(1 << 20),
                    TestWorld.ports(vfs, scheduler))) {
                for (int before = 0; before < opening; before += openingsPerWrite) {
                    assertArrayEquals(b("v" + before), engine.get(Family.WRITE, b("k" + before), null));
                }
                if (opening % openingsPerWrite == 0) {
                    engine.write(new WriteBatch().put(Family.WRITE, b("k" + opening), b("v" + opening)),
                            Durability.FSYNC);
                }
                for (int i = 0; i < 50; i++) {
                    scheduler.runSome();
                }
            }
            long segments = vfs.list("db").stream().filter(name -> name.endsWith(".wal")).count();
            assertTrue(segments <= 10, segments + " segments after opening " + opening);
        }
    }
}
