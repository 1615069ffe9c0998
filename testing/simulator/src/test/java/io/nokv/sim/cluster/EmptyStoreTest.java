package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.members.Member;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.sim.store.StoreCluster;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimulationFailure;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A file is acknowledged by nodes 1 and 2 while node 3 is cut off. Then node 1 stops and node 2 returns with an empty disk. The two that run must
 * not form a majority. The server's comparison of cluster ids is part of its transport and is not simulated.
 */
@Tag(Tier.INTEGRATION)
class EmptyStoreTest {
    /** Returns whether the file is still there. */
    private static boolean survives(boolean foundsAgain) {
        World world = new World(1, Knobs.calm(), "run the test again", null);
        SimulatedCluster cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(3).withNamespace(),
                PlantedBug.NONE);
        StoreCluster stores = cluster.stores();
        boolean[] found = {false};
        world.run(() -> {
            cluster.begin();
            cluster.lead(Bytes.EMPTY, 1);
            cluster.insist("the mount is registered", process -> process.namespace().registerMount(MOUNT));
            cluster.await("all have the mount", () -> stores.notConverged() == null && cluster.serving().size() == 3);
            RegionDescriptor first = stores.leaders().getFirst().region();
            cluster.isolate(3);
            cluster.on(1, process -> process.namespace().apply(SpreadMount.newFile(Namespace.ROOT_INODE, "f"), null));
            stores.machine(1).crash();
            stores.machine(2).replaceDisk();
            world.net().heal();

            if (foundsAgain) {
                stores.machine(2).start().await();
                stores.machine(2).store().bootstrap(first).await();
            } else {
                cluster.pause(10 * SECOND);
                assertInstanceOf(Answer.NotLeader.class, askToJoin(cluster));
                stores.machine(1).start().await();
                cluster.await("the root has a leader", () -> !(askToJoin(cluster) instanceof Answer.NotLeader));
                Answer.Refused refusal = assertInstanceOf(Answer.Refused.class, askToJoin(cluster));
                assertTrue(refusal.why().contains("node id 2 is in use"), refusal.why());
            }
            cluster.insist("the file is looked up", process -> found[0] = process.namespace()
                    .batchLookup(MOUNT, Namespace.ROOT_INODE, List.of(FileName.of("f")), 0).getFirst() != null);
        });
        return found[0];
    }

    private static Answer askToJoin(SimulatedCluster cluster) {
        return cluster.tryRequest(
                coordinator -> coordinator.members().join("another directory", "s2", 2, Member.State.ACTIVE));
    }

    @Test
    void anEmptyDiskDoesNotGetTheIdOfItsPredecessor() {
        assertTrue(survives(false));
    }

    /** The planted bug: the empty node starts as a founder, without asking the coordinator. */
    @Test
    @Tag(Tier.SLOW)
    void anEmptyFounderWouldOutvoteTheData() {
        try {
            assertFalse(survives(true));
        } catch (SimulationFailure failure) {
            // Raft's own rules notice first if the new leader overwrites the entry of the file.
            assertTrue(String.valueOf(failure.getCause().getCause()).contains("state-machine safety is broken"),
                    failure::getMessage);
        }
    }
}
