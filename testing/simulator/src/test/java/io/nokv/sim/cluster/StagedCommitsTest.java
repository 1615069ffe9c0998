package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.KvHistory.bytes;
import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.ThreeRegions.CLIENT;
import static io.nokv.sim.cluster.ThreeRegions.OTHER_CLIENT;
import static io.nokv.sim.cluster.ThreeRegions.increments;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A large transaction over two regions, while regions change and nodes die. */
@Tag(Tier.INTEGRATION)
class StagedCommitsTest {
    private static final String[] KEYS = {"a1", "ax1", "b1"};
    private static final List<Long> NONE = List.of(0L, 0L, 0L);
    private static final List<Long> ALL = List.of(1L, 1L, 1L);

    private record Staged(StagedCommit commit, Timestamp readTs) {}

    private static Staged stage(ThreeRegions c) {
        return c.cluster.on(CLIENT, process -> {
            Timestamp readTs = process.store().hold(process.store().readVersion(), "transaction").version();
            StagedCommit commit = process.store().staging().begin().apply(readTs);
            assertNull(commit.stage(0, increments(KEYS)));
            return new Staged(commit, readTs);
        });
    }

    private static CommitAnswer commit(ThreeRegions c, Staged staged) {
        return c.cluster.on(CLIENT, _ -> {
            try (StagedCommit commit = staged.commit) {
                return commit.commit(new WriteSet(staged.readTs, List.of(), null, Topics.NONE));
            }
        });
    }

    @Test
    void itSurvivesSplitsMergesAndElectionsForLongerThanItsLease() {
        ThreeRegions.run(c -> {
            Staged staged = stage(c);
            c.cluster.split(bytes("ax"));
            assertEquals(3, c.cluster.awaitLeader(bytes("a1")).region().staged().segments()
                    + c.cluster.awaitLeader(bytes("ax1")).region().staged().segments()
                    + c.cluster.awaitLeader(bytes("b1")).region().staged().segments());
            c.cluster.merge(bytes("b"));
            c.cluster.stores().machine(ThreeRegions.ROOT_LEADER).crash();
            c.cluster.pause(KvOptions.defaults().stagingLeaseMillis() * MILLI + 3 * SECOND);
            assertEquals(NONE, c.counters(OTHER_CLIENT, KEYS));
            assertFalse(c.blocks(c.increment(OTHER_CLIENT, "a2", "b2")), "a key between staged ones is free");
            Promise<CommitAnswer> waiter = c.increment(OTHER_CLIENT, "a1", "b1");
            assertTrue(c.blocks(waiter));

            assertInstanceOf(CommitAnswer.Committed.class, commit(c, staged));
            c.committed(waiter);
            assertEquals(List.of(2L, 1L, 2L), c.counters(OTHER_CLIENT, KEYS));
            c.cluster.await("all segments are resolved", () -> c.cluster.locks() == 0);
        });
    }

    @Test
    void aReaderOfAFormerLeadershipFailsInsteadOfMissingWhatASplitHasMoved() {
        ThreeRegions.run(c -> {
            commit(c, stage(c));
            Timestamp version = c.version(CLIENT);
            LedRegion region = c.cluster.awaitLeader(bytes("a1")).region();
            RowReader former = c.cluster.on(ThreeRegions.A_LEADER,
                    _ -> region.reader(region.keys(), version, _ -> {}));
            RowReader.Rows scan = c.cluster.on(ThreeRegions.A_LEADER,
                    process -> process.store().readerAt(version).scan(bytes("a"), bytes("b"), false));
            assertEquals(1, region.staged().segments());
            c.cluster.split(bytes("ax"));
            assertEquals(FailureCode.OVERLOADED, assertThrows(NokvException.class,
                    () -> c.cluster.on(ThreeRegions.A_LEADER, _ -> former.get(bytes("ax1")))).code());
            assertEquals(List.of(1L, 0L, 1L), c.cluster.on(ThreeRegions.A_LEADER, _ -> {
                List<Long> values = new ArrayList<>();
                try (scan) {
                    while (scan.next()) {
                        values.add(CounterRecord.decode(scan.value()).slot(0));
                    }
                }
                return values;
            }));
        });
    }

    @Test
    void aRangeCheckSeesTheWritesThatAreNotAppliedYet() {
        ThreeRegions.run(c -> {
            List<Mutation> run = IntStream.range(100, 200)
                    .<Mutation>mapToObj(i -> new Mutation.Insert(bytes("am" + i), bytes("run"), 0)).toList();
            List<Promise<CommitAnswer>> commits = List.of(c.commit(CLIENT, Topics.NONE, run.subList(0, 51)),
                    c.commit(OTHER_CLIENT, Topics.NONE, run.subList(49, 100)));
            assertEquals(1, commits.stream().map(c::await).filter(CommitAnswer.Committed.class::isInstance).count());
        });
    }

    @Test
    void theLeadersFinishACommitWhoseNodeHasDied() {
        ThreeRegions.run(c -> {
            Timestamp version = assertInstanceOf(CommitAnswer.Committed.class, commit(c, stage(c))).commitTs();
            c.cluster.stores().machine(CLIENT).crash();
            assertEquals(ALL, c.counters(OTHER_CLIENT, KEYS));
            c.cluster.await("all segments are resolved", () -> c.cluster.locks() == 0);
            assertEquals(ALL, c.await(c.read(OTHER_CLIENT, version, KEYS)));
            assertEquals(NONE, c.await(c.read(OTHER_CLIENT, version.previous(), KEYS)));
        });
    }

    @Test
    void aTransactionWithoutHeartbeatsIsAbortedAndCannotCommitLater() {
        ThreeRegions.run(c -> {
            Staged staged = stage(c);
            long leaseNanos = KvOptions.defaults().stagingLeaseMillis() * MILLI;
            c.cluster.process(CLIENT).node().freeze();
            c.cluster.pause(leaseNanos - 2 * SECOND);
            assertEquals(2, c.cluster.locks());
            c.cluster.pause(4 * SECOND);
            assertEquals(0, c.cluster.locks());
            c.cluster.process(CLIENT).node().thaw();
            assertInstanceOf(CommitAnswer.Refused.class, commit(c, staged));
            assertEquals(NONE, c.counters(OTHER_CLIENT, KEYS));
        });
    }

    @Test
    void aLeaseExpiresWhileTheClocksAreBehindTheTimestamps() {
        ThreeRegions.run(c -> {
            stage(c);
            long leaseNanos = KvOptions.defaults().stagingLeaseMillis() * MILLI;
            c.cluster.running().forEach(process -> process.node().clock().step(-86_400 * SECOND));
            c.cluster.pause(2 * leaseNanos + 3 * SECOND);
            assertEquals(2, c.cluster.locks(), "heartbeats still renew the lease");
            c.cluster.process(CLIENT).node().freeze();
            c.cluster.pause(leaseNanos + 3 * SECOND);
            assertEquals(0, c.cluster.locks());
            c.cluster.process(CLIENT).node().thaw();
        });
    }

    @Test
    void theSafePointStaysBelowTheDecisionWhileASegmentNeedsIt() {
        ThreeRegions.run(KvOptions.defaults().withRetentionMillis(1).withSafePointIntervalMillis(100), c -> {
            Runnable release = c.calls.holdAll(message -> message.isRequest(NodeCall.DECISION));
            Timestamp version = c.cluster.on(CLIENT, process -> {
                try (SafePoint.Hold hold = process.store().hold(process.store().readVersion(), "transaction");
                        StagedCommit commit = process.store().staging().begin().apply(hold.version())) {
                    assertNull(commit.stage(0, increments(KEYS)));
                    return assertInstanceOf(CommitAnswer.Committed.class,
                            commit.commit(new WriteSet(hold.version(), List.of(), null, Topics.NONE))).commitTs();
                }
            });
            c.cluster.pause(4 * SECOND);
            assertTrue(c.cluster.awaitLeader(Bytes.EMPTY).region().safePoint().isBefore(version));
            release.run();
            c.cluster.await("the safe point moves on",
                    () -> c.cluster.awaitLeader(Bytes.EMPTY).region().safePoint().isAfter(version));
            assertEquals(ALL, c.counters(OTHER_CLIENT, KEYS));
        });
    }
}
