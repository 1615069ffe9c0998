package io.nokv.lsm.concurrent;

import static io.nokv.lsm.concurrent.LinearizabilityTest.stress;

import io.nokv.lsm.table.ConcurrentBlockCache;
import io.nokv.lsm.table.ConcurrentRowCache;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** As {@link LinearizabilityTest}, of what all readers of tables share; a class of its own, so that the two run at the same time. */
@Tag(Tier.INTEGRATION)
class SharedLinearizabilityTest {
    /** Not under chosen schedules: the model checker does not follow blocks that read numbers out of bytes, nor comparators. */
    @Test
    void cachesFilesAndVersionsUnderStress() {
        sharedUnderStress(Tier.size(2, 6), Tier.size(120, 300));
    }

    @Test
    @Tag("slow")
    void cachesFilesAndVersionsForLong() {
        sharedUnderStress(Tier.soak(10, 100), Tier.soak(450, 3_000));
    }

    private static void sharedUnderStress(int scenarios, int runs) {
        stress(scenarios, runs).sequentialSpecification(ConcurrentBlockCache.AllBlocks.class)
                .check(ConcurrentBlockCache.OwnArrays.class);
        // Each cache is filled first, which takes most of the time.
        stress(scenarios, runs / 3).sequentialSpecification(ConcurrentBlockCache.AllBlocks.class)
                .check(ConcurrentBlockCache.Slabs.class);
        stress(scenarios, runs / 6).sequentialSpecification(ConcurrentBlockCache.AllBlocks.class)
                .check(ConcurrentBlockCache.Shards.class);
        stress(scenarios, runs).sequentialSpecification(ConcurrentRowCache.AllRows.class)
                .check(ConcurrentRowCache.class);
        stress(scenarios, runs).sequentialSpecification(ConcurrentFiles.Files.class).check(ConcurrentFiles.class);
        stress(scenarios, runs).sequentialSpecification(ConcurrentVersions.Tables.class)
                .check(ConcurrentVersions.class);
    }
}
