package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.control.members.Member;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The first start after a restore rewrites the row of every directory, in batches. All nodes start together, but only one should do that work. */
final class RestoreCostTest {
    /** These nodes do not lead the region, so each of their commits is a message. */
    private static final List<Long> STARTING = List.of(2L, 3L, 4L, 5L);
    private static final int BATCHES = 6;
    private static final int BATCH_DIRECTORIES = 2_000;

    private final World world = new World(1, new Knobs(0, 0, 50_000, 0, 0, 0, 0, 200_000_000), "run the test again",
            null);
    private final SimulatedCluster cluster = new SimulatedCluster(world,
            SimulatedCluster.Settings.production(5).withNamespace(), PlantedBug.NONE);
    /** The node of each attempt to commit a batch. */
    private final List<Long> senders = new ArrayList<>();
    private final TreeMap<Long, Promise<NamespaceExecutor>> starts = new TreeMap<>();

    @Test
    void oneNodeWritesEachBatch() {
        world.run(() -> {
            startAfterRestore();
            awaitStarts();
            assertEquals(BATCHES, senders.size(), senders::toString);
        });
    }

    @Test
    void anotherNodeContinuesIfThatNodeDies() {
        world.run(() -> {
            startAfterRestore();
            while (senders.size() < 2) {
                cluster.pause(SimulatedCluster.MILLI / 100);
            }
            long worker = senders.getLast();
            cluster.stores().machine(worker).crash();
            starts.remove(worker);
            awaitStarts();
            assertTrue(starts.containsKey(senders.getLast()), senders::toString);
        });
    }

    private void startAfterRestore() {
        cluster.begin();
        cluster.request("scheduling is paused",
                coordinator -> coordinator.schedule(now -> now.with(next -> next.paused = true)));
        List.of(4L, 5L).forEach(id -> cluster.join(id, Member.State.ACTIVE));
        cluster.await("all nodes serve", () -> cluster.serving().size() == 5);
        cluster.lead(Bytes.EMPTY, 1);
        cluster.on(1, process -> {
            process.namespace().registerMount(MOUNT);
            for (int batch = 0; batch < BATCHES; batch++) {
                process.namespace().transact(IntStream.range(batch * BATCH_DIRECTORIES, (batch + 1) * BATCH_DIRECTORIES)
                        .mapToObj(i -> SpreadMount.mkdir(Namespace.ROOT_INODE, "d" + i)).toList(), null);
            }
            try (Txn txn = process.runner().begin()) {
                txn.put(Keys.restoreMarker(), RestoreRecord.marker(false));
                return txn.commit();
            }
        });
        cluster.calls().observe(message -> {
            if ((message.isRequest(NodeCall.COMMIT) || message.isRequest(NodeCall.RELAYED_COMMIT))
                    && message.bytes().length > 20 * BATCH_DIRECTORIES) {
                senders.add(message.caller());
            }
        });
        STARTING.forEach(id -> starts.put(id, cluster.start(cluster.process(id),
                process -> NamespaceExecutor.start(process.runner(), process.node().ports(),
                        ExecutorOptions.DEFAULT))));
    }

    private void awaitStarts() {
        starts.forEach((id, start) -> {
            assertTrue(cluster.settles(start, 60 * SECOND), () -> "node " + id + " starts");
            start.await();
            assertFalse(cluster.<Boolean>on(id, process -> Restores.isPending(process.runner().latest())));
        });
    }
}
