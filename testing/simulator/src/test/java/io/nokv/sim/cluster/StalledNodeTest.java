package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.KvHistory.bytes;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.ThreeRegions.A_LEADER;
import static io.nokv.sim.cluster.ThreeRegions.B_LEADER;
import static io.nokv.sim.cluster.ThreeRegions.CLIENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.sim.disk.DiskCall;
import io.nokv.sim.disk.Fault;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose commits stall at any stage notices it, ends the waits of its callers, and recovers when the stage moves again. */
@Tag(Tier.INTEGRATION)
class StalledNodeTest {
    private static String problem(ThreeRegions c, long node) {
        return c.cluster.process(node).kv().commitProblem();
    }

    private static void awaitProblem(ThreeRegions c, String text) {
        c.cluster.await("the node reports that " + text, () -> String.valueOf(problem(c, A_LEADER)).contains(text));
        assertNull(problem(c, B_LEADER));
    }

    private static void awaitRecovery(ThreeRegions c) {
        c.cluster.await("the node can commit again", () -> problem(c, A_LEADER) == null);
        c.cluster.lead(bytes("a"), A_LEADER);
        c.committed(c.increment(CLIENT, "a2", "b2"));
        assertEquals(List.of(1L, 1L), c.counters(CLIENT, "a2", "b2"));
    }

    private static void failSyncs(ThreeRegions c, Fault fault) {
        c.cluster.stores().machine(A_LEADER).disk()
                .plan(new FaultPlan().nth(1, false, call -> call.op() == DiskCall.Op.SYNC, fault));
        c.increment(CLIENT, "b1");
    }

    @Test
    void aStalledApplyThreadEndsTheWaitsForWrites() {
        ThreeRegions.run(c -> {
            LedRegion region = c.cluster.awaitLeader(bytes("a")).region();
            Promise<Void> released = c.cluster.world().driver().scheduler().promise();
            // The apply thread ignores a batch with an unknown fencing token, and then runs the listener.
            c.cluster.on(A_LEADER, _ -> {
                c.cluster.stores().machine(A_LEADER).store()
                        .propose(region.region().header(), new ByteWriter().u8(2).u64(0).varint(1).toBytes())
                        .whenDone((_, _) -> released.await());
                return true;
            });
            c.cluster.pause(SECOND);
            ReplicatedEngine engine = region.engine();
            // More batches than may be in flight, so the last ones wait for room.
            Promise<Long> writer = c.cluster.start(c.cluster.process(A_LEADER), _ -> {
                for (int i = 0; i < 8_200; i++) {
                    engine.submit(new WriteBatch().delete(Family.LOCAL, bytes("unused")));
                }
                return engine.write(new WriteBatch().delete(Family.LOCAL, bytes("unused")), Durability.FSYNC);
            });

            assertEquals(FailureCode.OVERLOADED, assertThrows(NokvException.class, () -> c.await(writer)).code());
            awaitProblem(c, "does not apply");
            released.complete(null);
            awaitRecovery(c);
        });
    }

    @Test
    void aSyncThatHangsIsReportedUntilItEnds() {
        ThreeRegions.run(c -> {
            failSyncs(c, new Fault.Stall(20 * SECOND));
            awaitProblem(c, "sync");
            awaitRecovery(c);
        });
    }

    @Test
    void aStalledCommitQueueIsReplaced() {
        ThreeRegions.run(c -> {
            Promise<Void> released = c.cluster.world().driver().scheduler().promise();
            LedRegion region = c.cluster.awaitLeader(bytes("a")).region();
            region.writes().writeCommitsWith((batch, _) -> {
                released.await();
                return region.engine().submit(batch);
            });
            c.increment(A_LEADER, "a1");
            c.cluster.pause(30 * SECOND);
            assertNull(problem(c, A_LEADER), "a large commit may compute for this long");
            awaitProblem(c, "commit queue");
            assertTrue(region.engine().isEnded());
            released.complete(null);
            awaitRecovery(c);
        });
    }
}
