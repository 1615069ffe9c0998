package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.ThreeRegions.A_LEADER;
import static io.nokv.sim.cluster.ThreeRegions.CLIENT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Promise;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bulk attempt to commit whose leaders respond to probes is neither rolled back nor given up, although it takes longer than its deadlines. */
@Tag(Tier.INTEGRATION)
class SlowCommitsTest {

    private static void assertFirstAttemptCommits(long delayNanos) {
        ThreeRegions.run(c -> {
            Promise<SimCalls.Message> prewritten = c.calls.holdNext(message -> message.isResponse(NodeCall.PREWRITE));
            List<Mutation> writes = new ArrayList<>(ThreeRegions.increments("a1", "a2", "b1"));
            writes.add(new Mutation.Put(KvHistory.bytes("am"), new byte[64 << 10], 0));
            Promise<CommitAnswer> commit = c.commit(CLIENT, Topics.NONE, writes);
            SimCalls.Message response = c.await(prewritten);
            Runnable later = c.calls.holdAll(message -> message.isResponse(NodeCall.PREWRITE));
            c.cluster.pause(delayNanos);
            response.release();
            later.run();

            c.committed(commit);
            assertEquals(0, c.cluster.process(A_LEADER).kv().stats().rollbacksTotal());
            assertEquals(List.of(1L, 1L, 1L), c.counters(CLIENT, "a1", "a2", "b1"));
        });
    }

    @Test
    void theHomeWaitsForASlowPrewrite() {
        assertFirstAttemptCommits(5 * SECOND);
    }

    @Test
    void theSenderWaitsForASlowHome() {
        assertFirstAttemptCommits(15 * SECOND);
    }
}
