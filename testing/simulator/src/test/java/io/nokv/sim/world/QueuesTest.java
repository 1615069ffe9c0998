package io.nokv.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Promise;
import io.nokv.sim.disk.Fault;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that work queues at a node's CPU and disk, and that nodes work in parallel. */
class QueuesTest {
    private static final long MILLI = 1_000_000L;

    private static World world(long stepNanos) {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 10_000), "none", null);
        world.useQueues((_, step) -> {
            step.run();
            return stepNanos;
        });
        return world;
    }

    @Test
    void stepsOfOneNodeQueueWhileNodesRunInParallel() {
        World world = world(MILLI);
        List<Long> starts = new ArrayList<>();
        world.run(() -> {
            List<SimNode> nodes = List.of(world.boot("a", null), world.boot("b", null));
            for (SimNode node : nodes) {
                for (int i = 0; i < 3; i++) {
                    node.scheduler().execute("step", () -> starts.add(world.nowNanos() / MILLI));
                }
            }
            world.driver().scheduler().pause(10 * MILLI);
            assertEquals(3 * MILLI, nodes.getFirst().processor().busyNanos());
        });
        assertEquals(List.of(0L, 0L, 1L, 1L, 2L, 2L), starts);
    }

    @Test
    void chargesDelayTheNextStepAndAKillEmptiesTheQueue() {
        World world = world(MILLI);
        List<Long> starts = new ArrayList<>();
        world.run(() -> {
            SimNode node = world.boot("a", null);
            for (int i = 0; i < 3; i++) {
                node.scheduler().execute("step", () -> {
                    starts.add(world.nowNanos() / MILLI);
                    node.processor().charge(4 * MILLI);
                });
            }
            world.driver().scheduler().pause(7 * MILLI);
            node.kill();
            world.driver().scheduler().pause(20 * MILLI);
        });
        assertEquals(List.of(0L, 5L), starts);
    }

    @Test
    void aDiskServesOneSyncAtATime() {
        World world = world(0);
        world.run(() -> {
            List<Promise<Void>> syncs = new ArrayList<>();
            for (String name : List.of("a", "b")) {
                SimDisk disk = new SimDisk(world, name);
                disk.bytes().makeDirectories("d");
                disk.plan(new FaultPlan().nth(1, true, _ -> true, new Fault.Stall(MILLI)));
                SimNode node = disk.boot(name);
                for (int i = 0; i < 4; i++) {
                    syncs.add(node.scheduler().start("sync", () -> node.ports().vfs().syncDir("d")));
                }
            }
            syncs.forEach(Promise::await);
        });
        assertEquals(4 * MILLI, world.nowNanos());
    }
}
