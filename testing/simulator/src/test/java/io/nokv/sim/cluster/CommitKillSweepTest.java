package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.ThreeRegions.CLIENT;
import static io.nokv.sim.cluster.ThreeRegions.OTHER_CLIENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills one node after each step that it takes during a commit over two regions, with the timeouts of a real server. The node stays down. The
 * commit must be whole or absent, and everybody must be served again within the deadline, in virtual time.
 */
@Tag(Tier.INTEGRATION)
class CommitKillSweepTest {
    /** An election takes 1 to 2 s and may need a second round. Leaders then ask about their locks within a second. */
    static final long DEADLINE_NANOS = 5 * SECOND;

    private long longestNanos;

    @ParameterizedTest
    @ValueSource(longs = {ThreeRegions.ROOT_LEADER, ThreeRegions.A_LEADER, ThreeRegions.B_LEADER, CLIENT})
    void nobodyIsBlockedBeyondTheDeadline(long victim) {
        int stride = Tier.size(12, 1);
        int kills = 0;
        boolean struck = true;
        for (int step = 1 + (int) victim % stride; struck; step += stride) {
            // The default tier rotates through the four variants.
            for (int variant = kills, end = kills + Tier.size(1, 4); variant < end; variant++) {
                struck = run(victim, step, variant % 2 == 0, variant % 4 < 2);
                kills += struck ? 1 : 0;
            }
        }
        System.out.printf("node %d: %d kills, longest block %d ms%n", victim, kills, longestNanos / MILLI);
        assertTrue(kills > 0);
    }

    /**
     * Returns false if the commit and the resolution of its lock were over before the victim's step.
     *
     * @param silent whether the victim's connections stay open, as after a power failure
     * @param contended whether others read and write the commit's keys right after the kill; otherwise nobody meets its lock
     */
    private boolean run(long victim, int step, boolean silent, boolean contended) {
        boolean[] struck = {false};
        ThreeRegions.run(step, KvOptions.defaults(), silent ? 1 : 0, c -> {
            World world = c.cluster.world();
            StoreMachine machine = c.cluster.stores().machine(victim);
            Promise<Long> killed = world.driver().scheduler().promise();
            int[] steps = {0};
            world.afterEachStep(node -> {
                if (node.equals(machine.node()) && ++steps[0] == step) {
                    machine.crash();
                    killed.complete(world.nowNanos());
                }
            });
            Promise<CommitAnswer> commit = c.increment(CLIENT, "a1", "a2", "b1");
            struck[0] = c.cluster.settles(killed, 10 * MILLI);
            if (!struck[0]) {
                c.committed(commit);
                assertEquals(0, c.cluster.locks());
                return;
            }
            String where = "node " + victim + " killed after step " + step + (silent ? ", silently" : "");
            if (victim != ThreeRegions.ROOT_LEADER) {
                Promise<CommitAnswer> bystander = c.increment(OTHER_CLIENT,
                        victim == ThreeRegions.A_LEADER ? "b2" : "ax1");
                assertFalse(c.blocks(bystander), where + ": another region is delayed");
                c.committed(bystander);
            }
            if (contended) {
                Promise<CommitAnswer> writer = c.increment(OTHER_CLIENT, "a1", "b1", "b2");
                List<Long> seen = c.counters(OTHER_CLIENT, "a1", "b1");
                assertEquals(seen.getFirst(), seen.getLast(), where);
                c.committed(writer);
            }
            if (victim != CLIENT) {
                c.committed(commit);
            }
            c.cluster.await("every region has a leader and no lock",
                    () -> c.cluster.leaders().size() == 3 && c.cluster.locks() == 0);
            long nanos = world.nowNanos() - killed.await();
            longestNanos = Math.max(longestNanos, nanos);
            assertTrue(nanos <= DEADLINE_NANOS, where + ": blocked for " + nanos / MILLI + " ms");

            List<Long> counters = c.counters(OTHER_CLIENT, "a1", "a2", "b1");
            long applied = victim == CLIENT ? counters.get(1) : 1;
            long total = applied + (contended ? 1 : 0);
            assertEquals(List.of(total, applied, total), counters, where);
        });
        return struck[0];
    }
}
