package io.nokv.base.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.TestSeed;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In these tests, a value is its own size in bytes. */
class BoundedCacheTest {
    private static final int ENTRY_BYTES = 1_000;
    private static final long VALUE = ENTRY_BYTES - BoundedCache.ENTRY_BYTES;

    private static BoundedCache<Integer, Long> cache(long limitBytes) {
        return BoundedCache.sharded(limitBytes, (_, size) -> size);
    }

    private static long bytesOfKeys(BoundedCache<Integer, Long> cache, int keys) {
        long bytes = 0;
        for (int key = 0; key < keys; key++) {
            Long size = cache.get(key);
            bytes += size == null ? 0 : BoundedCache.ENTRY_BYTES + size;
        }
        return bytes;
    }

    @Test
    void aFullCacheEvictsOnlyWhatANewEntryNeeds() {
        BoundedCache<Integer, Long> cache = cache(100 * ENTRY_BYTES);
        for (int key = 0; key < 1_000; key++) {
            cache.put(key, VALUE);
            assertEquals(Math.min(key + 1L, 100) * ENTRY_BYTES, cache.bytes());
        }
        assertNull(cache.get(899));
        IntStream.range(900, 1_000).forEach(key -> assertNotNull(cache.get(key)));
    }

    @Test
    void anEntryStaysOnlyWhileItIsRead() {
        BoundedCache<Integer, Long> cache = cache(100 * ENTRY_BYTES);
        for (int key = 0; key < 1_000; key++) {
            cache.put(key, VALUE);
            assertNotNull(cache.get(0));
        }
        IntStream.range(1_000, 1_200).forEach(key -> cache.put(key, VALUE));
        assertNull(cache.get(0));
    }

    @Test
    void anOversizedValueEvictsNothingAndHidesTheOldValue() {
        BoundedCache<Integer, Long> cache = cache(2 * ENTRY_BYTES);
        cache.put(0, VALUE);
        cache.put(1, VALUE);
        assertEquals(5_000, cache.get(2, _ -> 5_000L));
        cache.put(1, 5_000L);
        assertEquals(VALUE, cache.get(0));
        assertNull(cache.get(1));
        assertNull(cache.get(2));
    }

    @Test
    void randomOperationsReturnTheLastValueAndStayWithinTheLimit() {
        TestSeed.check(BoundedCacheTest.class, random -> {
            // The larger limit has several shards.
            for (long limit : new long[]{20_000, 100L << 20}) {
                BoundedCache<Integer, Long> cache = cache(limit);
                Map<Integer, Long> model = new HashMap<>();
                for (int step = 0; step < 20_000; step++) {
                    int key = random.nextInt(200);
                    int choice = random.nextInt(1_000);
                    if (choice == 0) {
                        cache.clear();
                        model.clear();
                    } else if (choice < 5) {
                        long remaining = random.nextLong(limit);
                        cache.trimTo(remaining);
                        assertTrue(cache.bytes() <= remaining);
                    } else if (choice < 500) {
                        long size = random.nextLong(limit / 20);
                        model.put(key, size);
                        cache.put(key, size);
                    } else if (cache.get(key) != null) {
                        assertEquals(model.get(key), cache.get(key));
                    }
                    assertTrue(cache.bytes() <= limit);
                }
                assertEquals(cache.bytes(), bytesOfKeys(cache, 200));
            }
        });
    }

    @Test
    void keysWithEqualHashCodesAreCachedOnlyInSmallNumbers() {
        BoundedCache<Long, Long> cache = new BoundedCache<>(1 << 20, (_, _) -> 0);
        for (long half = 0; half < 10_000; half++) {
            cache.put((half << Integer.SIZE) | half, half);
        }
        assertEquals(7, cache.get((7L << Integer.SIZE) | 7));
        assertTrue(cache.bytes() < 1_000 * BoundedCache.ENTRY_BYTES);
    }

    @Test
    void concurrentWritersKeepTheSizeExact() {
        BoundedCache<Integer, Long> cache = cache(50 * ENTRY_BYTES);
        IntStream.range(0, 200_000).parallel().forEach(step -> {
            int key = step * 31 % 200;
            assertEquals(VALUE + key, cache.get(key, _ -> VALUE + key));
        });
        assertEquals(cache.bytes(), bytesOfKeys(cache, 200));
        assertTrue(cache.bytes() <= 50 * ENTRY_BYTES);
    }
}
