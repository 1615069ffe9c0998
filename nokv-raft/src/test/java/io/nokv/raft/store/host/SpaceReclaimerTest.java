package io.nokv.raft.store.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.state.RegionRecord;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SpaceReclaimerTest {
    private static final int ROWS = 40_000;
    private static final byte[] HELD_FROM = {2};

    @Test
    void theSpaceOfARemovedReplicaReturnsWithoutFurtherWrites() {
        try (OneStore one = new OneStore(new Rows(), ApplyObserver.NONE, new MemVfs(24 << 20))) {
            one.live(life -> {
                Engine engine = life.engine();
                OneStore.put(engine,
                        RegionRecord.of(OneStore.region(7, new KeyRange(HELD_FROM, null), RegionEpoch.FIRST)));
                SplittableRandom random = new SplittableRandom(1);
                WriteBatch batch = new WriteBatch().put(Family.DEFAULT, HELD_FROM, HELD_FROM);
                for (int row = 0; row < ROWS; row++) {
                    byte[] value = new byte[48];
                    random.nextBytes(value);
                    batch.put(Family.DEFAULT, new ByteWriter().u8(1).u64(row).toBytes(), value);
                }
                engine.write(batch, Durability.FSYNC);
                engine.compact(Family.DEFAULT, Range.ALL);
                engine.write(new WriteBatch().deleteRange(Family.DEFAULT, new byte[]{1}, HELD_FROM), Durability.FSYNC);
                long before = engine.approximateBytes(Family.DEFAULT, Range.ALL);
                assertTrue(before > 1 << 20, () -> before + " bytes");

                life.store().start();
                one.tick(20);
                assertTrue(engine.approximateBytes(Family.DEFAULT, Range.ALL) < before / 10);
                assertArrayEquals(HELD_FROM, engine.get(Family.DEFAULT, HELD_FROM, null));
            });
            assertEquals(List.of(), one.alarms());
        }
    }
}
