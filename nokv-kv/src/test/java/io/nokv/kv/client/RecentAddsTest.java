package io.nokv.kv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.TestSeed;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@link RecentAdds} misses no addition, and rarely reports one for another key. */
class RecentAddsTest {
    private static byte[] key(int number) {
        return ("key-" + number).getBytes(UTF_8);
    }

    @Test
    void noAdditionIsMissed() {
        TestSeed.check(RecentAddsTest.class, random -> {
            RecentAdds adds = new RecentAdds();
            long[] last = new long[20_000];
            for (long commit = 1; commit <= 50_000; commit++) {
                int added = random.nextInt(last.length);
                adds.record(key(added), commit);
                last[added] = commit;
                int checked = random.nextInt(last.length);
                assertTrue(last[checked] == 0 || adds.mayHaveAddedSince(key(checked), last[checked] - 1));
            }
        });
    }

    @Test
    void aLargeCommitIsNotCheckedAgainForOneAdditionElsewhere() {
        RecentAdds adds = new RecentAdds();
        adds.record("counter".getBytes(UTF_8), 1);
        assertEquals(0, IntStream.range(0, 100_000).filter(i -> adds.mayHaveAddedSince(key(i), 0)).count());
    }
}
