package io.nokv.kv.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.ChangedKeys;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionEngineTest {
    private static void put(WriteBatch batch, String key, long version) {
        Timestamp commitTs = new Timestamp(version);
        batch.put(Family.WRITE, VersionedKey.at(key.getBytes(UTF_8), commitTs),
                new WriteRecord(WriteRecord.Kind.PUT, commitTs, commitTs.previous(), 0, commitTs, false, new byte[100])
                        .encode());
    }

    private static long blocksRead(Engine engine) {
        EngineStats.Reads reads = engine.stats().reads();
        return reads.cacheHits() + reads.cacheMisses();
    }

    @Test
    void aPollForChangedKeysReadsNoTableWithOnlyOlderVersions() {
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Engine engine = Engine.open("db", LocalKv.optionsOf(EngineOptions.defaults(), new VersionFilter()),
                        new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()))) {
            WriteBatch old = new WriteBatch();
            for (int i = 0; i < 2_000; i++) {
                put(old, "row-" + i, 10);
            }
            engine.write(old, Durability.BUFFERED);
            engine.flush();
            WriteBatch recent = new WriteBatch();
            put(recent, "row-7", 20);
            engine.write(recent, Durability.BUFFERED);
            byte[] start = "r".getBytes(UTF_8);
            Engine region = new RegionEngine(engine, new RegionLayout(new KeyRange(VersionedKey.prefix(start), null)));

            long before = blocksRead(engine);
            List<String> changed = new ArrayList<>();
            try (ChangedKeys keys = new ChangedKeys(region, start, null, new Timestamp(10), new Timestamp(30))) {
                for (byte[] key = keys.next(); key != null; key = keys.next()) {
                    changed.add(Bytes.show(key));
                }
            }
            assertEquals(List.of("row-7"), changed);
            assertEquals(before, blocksRead(engine));
        }
    }
}
