package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.MemoryPool;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.txn.View.Versioned;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PrefetchMemoryTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.open();

    @AfterEach
    void close() {
        fs.close();
    }

    @Test
    void theCachesOfAllViewsStayWithinTheirPoolAndKeepTheNewestRow() {
        View empty = fs.runner.latest();
        MemoryPool pool = new MemoryPool("prefetched rows", 1 << 20);
        List<RowCache> caches = Stream.generate(() -> new RowCache(empty)).limit(20).toList();
        for (RowCache cache : caches) {
            cache.chargeTo(pool);
            for (int i = 0; i < 50; i++) {
                byte[] key = {(byte) i};
                cache.put(new RowCache.Segment(key, Bytes.successor(key), List.of(key),
                        List.of(new Versioned(new byte[10_000], 1))));
                assertNotNull(cache.get(key));
                assertTrue(pool.usedBytes() <= pool.limitBytes());
            }
        }
        assertTrue(pool.usedBytes() > 400_000);
        caches.forEach(cache -> cache.chargeTo(null));
        assertEquals(0, pool.usedBytes());
    }
}
