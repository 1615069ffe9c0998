package io.nokv.kv.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.kv.KvOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class GarbageCollectionTest {
    private static final long HOUR_MILLIS = 3_600_000;

    /** On a server, each query costs a call to the root's leader. */
    @Test
    void aRoundQueriesTheJournalsOnceForAllRegions() {
        try (MemoryCluster cluster = new MemoryCluster(1,
                KvOptions.defaults().withSafePointIntervalMillis(HOUR_MILLIS))) {
            cluster.split(new byte[]{'g'});
            cluster.split(new byte[]{'p'});
            KvNode node = cluster.node(1).kv();
            Await.until("three open regions", () -> node.leaderships().open().size() == 3);
            node.collectGarbage();
            assertEquals(1, cluster.journalQueries.get());
        }
    }
}
