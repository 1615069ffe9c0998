package io.nokv.load.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.load.input.InputException;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A parallel listing returns what a serial one does, with a bounded number of requests in flight and ahead. */
class ParallelListingTest {
    private static final int PAGE = 100;
    private static final int CONCURRENCY = 8;

    private static List<String> keys(ParallelListing listing) {
        List<String> keys = new ArrayList<>();
        try (listing) {
            for (List<BucketListing.Item> page = listing.next(); page != null; page = listing.next()) {
                page.forEach(item -> keys.add(item.key()));
            }
        }
        return keys;
    }

    private static MemoryBucket bucket(int prefixes, int objectsEach) {
        MemoryBucket bucket = new MemoryBucket(PAGE);
        for (int i = 0; i < prefixes * objectsEach; i++) {
            bucket.sizes.put("in/data/%04d/%d".formatted(i / objectsEach, i), 1L);
        }
        return bucket;
    }

    private static ParallelListing listing(MemoryBucket bucket, String startAfter) {
        return new ParallelListing(bucket, new S3Address("b", "in/"), startAfter, CONCURRENCY);
    }

    @Test
    void eachNoncurrentVersionCountsOnceWhereverTheListingIsCut() {
        MemoryBucket bucket = bucket(200, 30);
        for (String key : bucket.sizes.keySet()) {
            bucket.noncurrent.put(key, 1L);
            bucket.noncurrent.put(key + "-deleted", 1_000_000L);
        }
        ParallelListing listing = listing(bucket, null);
        assertEquals(6_000, keys(listing).size());
        assertEquals(6_000 * 1_000_001L, listing.noncurrentBytes());
    }

    @Test
    void anyKeysArriveOnceAndInOrder() {
        // The last two sort differently in UTF-8 and in UTF-16.
        List<String> names = List.of("a", "a-", "a.b", "a0", "b", "", "/", "+", "\uFF5E", "\uD83D\uDE00");
        TestSeed.check(ParallelListingTest.class, random -> {
            for (int round = Tier.size(10, 200); round > 0; round--) {
                MemoryBucket bucket = new MemoryBucket(PAGE);
                bucket.sizes.put("im", 1L);
                bucket.sizes.put("io/outside", 1L);
                for (int i = random.nextInt(12_000); i > 0; i--) {
                    StringBuilder key = new StringBuilder("in");
                    for (int depth = 1 + random.nextInt(5); depth > 0; depth--) {
                        key.append('/').append(names.get(random.nextInt(1 + random.nextInt(names.size()))));
                    }
                    bucket.sizes.put(key + (random.nextInt(3) == 0 ? "" : "" + random.nextInt(50)), 1L);
                }
                String after = random.nextInt(3) == 0 ? "in/a/b" : null;
                assertEquals(bucket.sizes.tailMap(after == null ? "" : after, false).keySet().stream()
                        .filter(key -> key.startsWith("in/")).toList(), keys(listing(bucket, after)));
            }
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void prefixesAreListedConcurrentlyWithFewExtraRequests() {
        MemoryBucket bucket = bucket(300, PAGE);
        AtomicInteger requests = new AtomicInteger();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger peak = new AtomicInteger();
        bucket.onRequest = request -> {
            requests.incrementAndGet();
            if (request.startsWith("list ")) {
                peak.accumulateAndGet(running.incrementAndGet(), Math::max);
                // The first range may read a few pages before it is cut.
                if (request.compareTo("list in/data/0100") > 0) {
                    Await.until("other requests are in flight", () -> peak.get() >= 2);
                }
            }
        };
        bucket.onPage = _ -> running.decrementAndGet();
        assertEquals(List.copyOf(bucket.sizes.keySet()), keys(listing(bucket, null)));
        assertTrue(peak.get() <= CONCURRENCY, "requests in flight: " + peak);
        assertTrue(requests.get() < 2 * 300, "requests: " + requests);
    }

    @Test
    void aFailedRangeFailsTheListing() {
        MemoryBucket bucket = bucket(300, PAGE);
        bucket.onRequest = request -> {
            if (request.startsWith("list in/data/0200")) {
                throw new InputException("access denied");
            }
        };
        assertEquals("access denied",
                assertThrows(InputException.class, () -> keys(listing(bucket, null))).getMessage());
    }
}
