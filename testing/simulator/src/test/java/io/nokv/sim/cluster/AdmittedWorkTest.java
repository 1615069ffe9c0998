package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.KvHistory.bytes;
import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.ThreeRegions.A_LEADER;
import static io.nokv.sim.cluster.ThreeRegions.B_LEADER;
import static io.nokv.sim.cluster.ThreeRegions.CLIENT;
import static io.nokv.sim.cluster.ThreeRegions.OTHER_CLIENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.port.Promise;
import io.nokv.base.port.TimeLimit;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.backup.PageRequest;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.cluster.ClusterExport;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import io.nokv.raft.region.KeyRange;
import io.nokv.sim.disk.DiskCall;
import io.nokv.sim.disk.Fault;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of bulk work waits for the admission of a region's leader, and the sending node repeats it after a rejection. */
@Tag(Tier.INTEGRATION)
class AdmittedWorkTest {

    /** Writes a long value in the region of each key. The first region is the home. */
    private static List<Mutation> bulk(String... keys) {
        return Stream.of(keys).<Mutation>map(key -> new Mutation.Put(bytes(key), new byte[64 << 10], 0)).toList();
    }

    /** Leaves no room for a priority on a node, and checks that {@code work} waits meanwhile without a lock. */
    private static <T> Promise<T> startBlocked(ThreeRegions c, long node, Priority priority, int seconds,
            Supplier<Promise<T>> work) {
        c.cluster.start(c.cluster.process(node), process -> process.admission().run(priority, 64 << 20, null, () -> {
            process.node().scheduler().pause((seconds + 1) * SECOND);
            return true;
        }));
        c.cluster.pause(MILLI);
        Promise<T> result = work.get();
        for (int second = 0; second < seconds; second++) {
            c.cluster.pause(SECOND);
            assertEquals(0, c.cluster.locks());
        }
        return result;
    }

    private static long rejections(ThreeRegions c, long node, Priority priority) {
        return c.cluster.process(node).admission().stats().stream().filter(each -> each.priority() == priority)
                .findFirst().orElseThrow().rejectedTotal();
    }

    @Test
    void aCommitIsRepeatedBeyondItsDeadlineWhileShortCommitsPass() {
        ThreeRegions.run(c -> {
            Promise<CommitAnswer> commit = startBlocked(c, A_LEADER, Priority.COMMIT, 25,
                    () -> c.commit(CLIENT, Topics.NONE, bulk("am", "an", "bm")));
            assertFalse(c.blocks(c.increment(OTHER_CLIENT, "a1", "a2", "b1")));
            assertFalse(commit.isDone());
            c.committed(commit);
            assertEquals(5, rejections(c, A_LEADER, Priority.COMMIT));
            assertEquals(0, c.cluster.process(A_LEADER).kv().stats().rollbacksTotal());
        });
    }

    /** The last attempt begins with much less time left than it waits in the queue. */
    @ParameterizedTest
    @ValueSource(longs = {500, 10_500, 13_000})
    void aCommitThatWaitsAtItsTimeLimitFailsWithoutAnEffect(long limitMillis) {
        ThreeRegions.run(c -> {
            long end = c.cluster.world().nowNanos() + limitMillis * MILLI;
            Promise<CommitAnswer> commit = startBlocked(c, A_LEADER, Priority.COMMIT, 17,
                    () -> c.cluster.start(c.cluster.process(CLIENT),
                            process -> TimeLimit.within(() -> end - c.cluster.world().nowNanos(),
                                    () -> process.store().commit(
                                            new WriteSet(process.store().readVersion(), bulk("am"), null, Topics.NONE),
                                            null))));
            assertTrue(commit.isDone());
            assertEquals(FailureCode.OVERLOADED, assertThrows(NokvException.class, commit::await).code());
            c.cluster.pause(2 * SECOND);
            assertTrue(c.cluster.<Boolean>on(CLIENT,
                    process -> process.store().readerAt(process.store().readVersion()).get(bytes("am")) == null));
        });
    }

    @Test
    void aPrewriteWaitsWithoutARejection() {
        ThreeRegions.run(c -> {
            Promise<CommitAnswer> commit = startBlocked(c, B_LEADER, Priority.LOCK_HOLDER, 12,
                    () -> c.commit(CLIENT, Topics.NONE, bulk("am", "an", "bm")));
            assertFalse(commit.isDone());
            c.committed(commit);
            assertEquals(0, rejections(c, B_LEADER, Priority.LOCK_HOLDER));
            assertEquals(0, c.cluster.process(A_LEADER).kv().stats().rollbacksTotal());
        });
    }

    @Test
    void aBatchOfALargeTransactionIsRepeatedBeyondItsDeadline() {
        ThreeRegions.run(c -> {
            Promise<CommitAnswer> commit = startBlocked(c, A_LEADER, Priority.STAGING, 40,
                    () -> c.cluster.start(c.cluster.process(CLIENT), process -> {
                        Timestamp readTs = process.store().hold(process.store().readVersion(), "transaction").version();
                        try (StagedCommit staged = process.store().staging().begin().apply(readTs)) {
                            assertNull(staged.stage(0, bulk("am")));
                            return staged.commit(new WriteSet(readTs, List.of(), null, Topics.NONE));
                        }
                    }));
            assertFalse(commit.isDone());
            c.committed(commit);
            assertTrue(rejections(c, A_LEADER, Priority.STAGING) > 0);
        });
    }

    @Test
    void aPageOfABackupIsRepeated() {
        ThreeRegions.run(c -> {
            ByteWriter request = new ByteWriter();
            PageRequest.CODEC.list().write(request,
                    List.of(new PageRequest(new KeyRange(VersionedKey.escapedBeginning(bytes("a")), null),
                            PageRequest.MAX_BYTES, Timestamp.ZERO, List.of())));
            Promise<byte[]> page = startBlocked(c, A_LEADER, Priority.BACKGROUND, 7,
                    () -> c.cluster.start(c.cluster.process(CLIENT), process -> {
                        try (ClusterExport export = process.store().export()) {
                            return export.read(request.toBytes());
                        }
                    }));
            assertFalse(page.isDone());
            assertTrue(c.await(page).length > 0);
            assertEquals(1, rejections(c, A_LEADER, Priority.BACKGROUND));
        });
    }

    /** The CPUs are idle, so the limit would otherwise grow until all commits run at once. */
    @Test
    void slowReplicationKeepsTheLimitLow() {
        ThreeRegions.run(c -> {
            c.cluster.stores().machines().stream().filter(machine -> machine.id() != A_LEADER)
                    .forEach(machine -> machine.disk().plan(new FaultPlan().sometimes(1,
                            c.cluster.world().entropy("syncs"), call -> call.op() == DiskCall.Op.SYNC,
                            new Fault.Stall(600 * MILLI))));
            List<Promise<CommitAnswer>> commits = IntStream.range(0, 60)
                    .mapToObj(i -> c.commit(CLIENT, Topics.NONE, bulk("am" + i))).toList();
            long highest = 0;

            while (!commits.stream().allMatch(Promise::isDone)) {
                c.cluster.pause(20 * MILLI);
                highest = Math.max(highest, c.cluster.process(A_LEADER).admission().limitBytes());
            }
            commits.forEach(c::committed);
            assertTrue(highest < 512 << 10, "the limit has reached " + highest);
        });
    }
}
