package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.KvHistory.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.base.codec.Bytes;
import io.nokv.raft.store.RegionStatus;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A merge needs every store. When one is lost, the frozen region must serve again whatever happens to the target meanwhile. */
@Tag(Tier.INTEGRATION)
class InterruptedMergeTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void theSourceThawsWhenAStoreIsLostAndTheTargetSplits(int splits) {
        ThreeRegions.run(regions -> {
            SimulatedCluster cluster = regions.cluster;
            cluster.lead(Bytes.EMPTY, ThreeRegions.A_LEADER);
            cluster.stores().machine(ThreeRegions.ROOT_LEADER).lose();
            long source = cluster.awaitLeader(bytes("b")).region().region().id();
            assertFalse(cluster.tryMerge(bytes("b")));
            assertEquals(RegionStatus.State.FROZEN,
                    cluster.stores().machine(ThreeRegions.B_LEADER).store().status(source).state());

            for (int i = 0; i < splits; i++) {
                cluster.split(bytes("a" + (char) ('z' - i)));
            }

            regions.committed(regions.increment(ThreeRegions.CLIENT, "b1"));
            assertEquals(List.of(0L, 1L), regions.counters(ThreeRegions.CLIENT, "a1", "b1"));
        });
    }
}
