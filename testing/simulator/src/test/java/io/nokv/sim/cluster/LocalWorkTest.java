package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.control.regions.Replicas;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.sim.cluster.SimCalls.Message;
import io.nokv.sim.cluster.SimulatedCluster.Settings;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Row locks, complete versions and garbage in the regions of a simulated cluster, while leaders change and fail. */
@Tag(Tier.INTEGRATION)
class LocalWorkTest {
    private static final int STORES = 6;
    private static final List<Outcome> LOCKED = List.of(Outcome.LOCKED);
    private static final List<Outcome> BUSY = List.of(Outcome.BUSY);

    private SimulatedCluster cluster;
    private SpreadMount mount;
    /** One file in each directory. */
    private final List<Long> files = new ArrayList<>();
    private long sessions;
    /** The node whose reports of waits are delayed, or 0. */
    private long delayedReporter;

    /** A transaction of its own session. */
    private final class Client {
        final long node;
        final long session;
        final NamespaceTxn txn;

        Client(long node) {
            this(node, ++sessions << 32);
        }

        Client(long node, long session) {
            this.session = session;
            this.node = node;
            this.txn = cluster.on(node, process -> process.namespace().begin());
            txn.lockAs(session);
        }

        List<Outcome> request(Mode mode, Policy policy, int wanted, Long... inodes) {
            return txn.lockRows(new RowLockRequest(MOUNT, List.of(inodes), mode, policy, wanted));
        }

        List<Outcome> lock(Mode mode, Policy policy, int wanted, Long... inodes) {
            return cluster.on(node, _ -> request(mode, policy, wanted, inodes));
        }

        List<Outcome> tryLock(Long... inodes) {
            return lock(Mode.EXCLUSIVE, Policy.NOWAIT, 0, inodes);
        }

        Promise<Outcome> await(long inode) {
            return repeat(() -> request(Mode.EXCLUSIVE, Policy.WAIT, 0, inode).getFirst());
        }

        Promise<Outcome> repeat(Supplier<Outcome> request) {
            return cluster.start(cluster.process(node), _ -> {
                Outcome outcome = request.get();
                while (outcome == Outcome.BUSY) {
                    outcome = request.get();
                }
                return outcome;
            });
        }

        void close() {
            cluster.on(node, _ -> {
                txn.close();
                return node;
            });
        }
    }

    private void run(Runnable script) {
        run(PlantedBug.NONE, UnaryOperator.identity(), script);
    }

    /** @param rootCalls wraps each node's lock calls to the root's leader */
    private void run(PlantedBug bug, UnaryOperator<UnaryOperator<byte[]>> rootCalls, Runnable script) {
        Settings usual = Settings.production(STORES).withNamespace();
        CountedCluster.run(new Settings(usual.shape(), usual.kv(), ExecutorOptions.DEFAULT.withTrashMillis(0),
                usual.coordinator(), usual.memtableBytes()), bug, counted -> {
                    cluster = counted.cluster();
                    mount = counted.mount();
                    cluster.running().forEach(process -> process.connectRowLocks(root -> request -> {
                        while (process.id() == delayedReporter && LockBugs.isWaitReport(request)) {
                            process.node().scheduler().pause(MILLI);
                        }
                        return rootCalls.apply(root).apply(request);
                    }));
                    mount.directories().forEach(directory -> files.add(create(directory, "f")));
                    script.run();
                    return STORES;
                });
    }

    private long create(long directory, String name) {
        return cluster.on(mount.leaderOf(directory),
                process -> process.namespace().apply(SpreadMount.newFile(directory, name), null).entry().inode());
    }

    private List<Long> voters(byte[] key) {
        return Replicas.voters(cluster.stores().leader(cluster.awaitLeader(key).region().region().id()).store()
                .status(cluster.awaitLeader(key).region().region().id()).region());
    }

    /** Returns a voter of a directory's region that leads neither it nor the root. */
    private long follower(long directory) {
        return voters(MountKeys.of(directory)).stream()
                .filter(id -> id != mount.leaderOf(directory) && id != mount.rootLeader()).findFirst().orElseThrow();
    }

    /** Returns the nodes without a replica of a directory's region. */
    private List<Long> outsiders(long directory) {
        List<Long> voters = voters(MountKeys.of(directory));
        return LongStream.rangeClosed(1, STORES).boxed().filter(id -> !voters.contains(id) && id != mount.rootLeader())
                .toList();
    }

    private Outcome outcome(Promise<Outcome> wait) {
        assertTrue(cluster.settles(wait, SECOND), "the wait has not ended");
        return wait.await();
    }

    @Test
    void rowLocksKeepTheirSemanticsAcrossRegions() {
        run(() -> {
            requestsEndWhereOneTableWouldEndThem();
            deadlocksAcrossTablesHaveOneVictim();
            anOutdatedReportMakesNoVictim();
            aLateGrantOfTheFormerLeaderIsVoid();
            locksSurviveANewLeader();
            locksSurviveMergesSplitsAndCrashesButNotTheirHolder();
        });
    }

    private void requestsEndWhereOneTableWouldEndThem() {
        Long[] four = {files.get(3), files.get(0), files.get(2), files.get(1)};
        Client holder = new Client(1);
        Client rival = new Client(2);
        Client third = new Client(3);
        assertEquals(LOCKED, holder.tryLock(four[1]));
        assertEquals(List.of(Outcome.LOCKED, Outcome.BUSY), rival.lock(Mode.WRITE, Policy.NOWAIT, 0, four));
        assertEquals(List.of(Outcome.BUSY, Outcome.BUSY, Outcome.LOCKED),
                third.lock(Mode.EXCLUSIVE, Policy.SKIP, 1, four));
        assertEquals(LOCKED, holder.tryLock(four[3]), "no request has kept a lock beyond its end");
        Promise<Outcome> waiting = rival.await(four[1]);
        assertFalse(cluster.settles(waiting, 8 * SECOND), "the lease is renewed, and a long wait is no deadlock");
        holder.close();
        assertEquals(Outcome.LOCKED, outcome(waiting));
        rival.close();
        third.close();
    }

    private void deadlocksAcrossTablesHaveOneVictim() {
        Client first = new Client(1);
        Client second = new Client(2);
        Client third = new Client(3);
        AdvisoryLocks.Lock advisory = new AdvisoryLocks.Lock(7, false, false);
        AdvisoryLocks ofSecond = cluster.on(2,
                process -> process.namespace().rowLocks().advisoryLocks(MOUNT, second.session));
        AdvisoryLocks ofThird = cluster.on(3,
                process -> process.namespace().rowLocks().advisoryLocks(MOUNT, third.session));
        assertEquals(LOCKED, first.tryLock(files.get(0)));
        assertEquals(LOCKED, second.tryLock(files.get(1)));
        assertEquals(Outcome.LOCKED, cluster.on(3, _ -> ofThird.acquire(advisory, false)));
        Promise<Outcome> firstWait = first.await(files.get(1));
        Promise<Outcome> secondWait = second.repeat(() -> ofSecond.acquire(advisory, true));
        cluster.pause(250 * MILLI);
        assertEquals(Outcome.DEADLOCK, outcome(third.await(files.get(0))));
        cluster.pause(SECOND);
        assertFalse(firstWait.isDone() || secondWait.isDone());
        cluster.on(3, _ -> {
            ofThird.close();
            return true;
        });
        assertEquals(Outcome.LOCKED, outcome(secondWait));
        second.close();
        assertEquals(Outcome.LOCKED, outcome(firstWait));
        first.close();
        third.close();
    }

    private void anOutdatedReportMakesNoVictim() {
        Client first = new Client(1);
        Client second = new Client(2);
        assertEquals(LOCKED, first.tryLock(files.get(6)));
        assertEquals(LOCKED, second.tryLock(files.get(7)));
        Promise<Outcome> firstWait = first.await(files.get(7));
        cluster.pause(150 * MILLI);
        delayedReporter = first.node;
        cluster.pause(100 * MILLI);
        // The delayed report names the second session, which now releases its lock and waits for the first.
        second.close();
        Client next = new Client(second.node, second.session);
        Promise<Outcome> secondWait = next.await(files.get(6));
        cluster.pause(150 * MILLI);
        delayedReporter = 0;
        assertEquals(Outcome.LOCKED, outcome(firstWait));
        assertFalse(cluster.settles(secondWait, SECOND), "the reality of deadlocks");
        first.close();
        assertEquals(Outcome.LOCKED, outcome(secondWait));
        next.close();
    }

    @Test
    void aDeposedLeaderGrantsNoLock() {
        run(this::lockAtADeposedLeader);
    }

    private void lockAtADeposedLeader() {
        long directory = mount.directoryApartFrom(mount.rootLeader());
        long file = files.get(mount.directories().indexOf(directory));
        byte[] key = MountKeys.of(directory);
        long former = mount.leaderOf(directory);
        long region = cluster.awaitLeader(key).region().region().id();
        long next = follower(directory);
        Client stale = new Client(outsiders(directory).getFirst());
        Client rival = new Client(next);
        for (long node : List.of(next, stale.node, next, stale.node)) {
            Client warm = new Client(node);
            assertEquals(LOCKED, warm.tryLock(file));
            warm.close();
        }
        // The former leader hands over, but receives no message of the new term.
        voters(key).stream().filter(id -> id != former).forEach(id -> cluster.world().net().cut(id, former));
        cluster.calls().observe(message -> {
            if (message.caller() == next && message.callee() == former) {
                message.hold();
                message.reset();
            }
        });
        cluster.world().driver().scheduler().execute("transfer", () -> cluster.tryTransfer(key, next));
        cluster.await("the region has a new leader", () -> cluster.leaders().stream()
                .anyMatch(leader -> leader.region().region().id() == region && leader.process().id() == next));
        assertEquals(LOCKED, rival.tryLock(file));
        assertEquals(BUSY, stale.tryLock(file), "the exclusion of row locks");
    }

    @Tag(Tier.SLOW)
    @Test
    void aMissingLeaseCheckIsFound() {
        assertBreaks("the exclusion of row locks",
                () -> run(PlantedBug.ROW_LOCKS_IGNORE_THE_LEASE, UnaryOperator.identity(), this::lockAtADeposedLeader));
    }

    @Tag(Tier.SLOW)
    @Test
    void aReportThatConfirmsItselfIsFound() {
        assertBreaks("the reality of deadlocks",
                () -> run(PlantedBug.NONE, LockBugs::withSelfConfirmingReports, this::anOutdatedReportMakesNoVictim));
    }

    private static void assertBreaks(String rule, Runnable script) {
        Throwable failure = assertThrows(Throwable.class, script::run);
        assertTrue(String.valueOf(failure.getMessage()).contains(rule), failure::toString);
    }

    private void aLateGrantOfTheFormerLeaderIsVoid() {
        long directory = mount.directories().get(4);
        long file = files.get(4);
        Client warm = new Client(outsiders(directory).getFirst());
        for (int i = 0; i < 2; i++) {
            assertEquals(LOCKED, warm.tryLock(file));
        }
        warm.close();
        long next = follower(directory);
        Client slow = new Client(warm.node);
        Client rival = new Client(next);
        Promise<Message> grant = cluster.calls().holdNext(message -> message.isResponse(NodeCall.ROW_LOCKS));
        Promise<List<Outcome>> late = cluster.start(cluster.process(slow.node),
                _ -> slow.request(Mode.EXCLUSIVE, Policy.NOWAIT, 0, file));
        assertTrue(cluster.settles(grant, SECOND));
        cluster.lead(MountKeys.of(directory), next);
        assertEquals(LOCKED, rival.tryLock(file));
        grant.await().release();
        assertTrue(cluster.settles(late, SECOND));
        assertEquals(BUSY, late.await(), "the exclusion of row locks");
        slow.close();
        rival.close();
    }

    private void locksSurviveANewLeader() {
        long directory = mount.directories().get(5);
        Client holder = new Client(outsiders(directory).getFirst());
        assertEquals(LOCKED, holder.tryLock(files.get(5)));
        long next = follower(directory);
        Client rival = new Client(next);
        long began = cluster.world().nowNanos();
        cluster.lead(MountKeys.of(directory), next);
        assertEquals(BUSY, rival.tryLock(files.get(5)), "the exclusion of row locks");
        assertTrue(cluster.world().nowNanos() - began < SECOND / 2, "there is no grace period");
        holder.close();
        assertEquals(LOCKED, rival.tryLock(files.get(5)));
        rival.close();
    }

    private void locksSurviveMergesSplitsAndCrashesButNotTheirHolder() {
        long directory = mount.directoryApartFrom(mount.rootLeader());
        long file = files.get(mount.directories().indexOf(directory));
        List<Long> outsiders = outsiders(directory);
        Client holder = new Client(outsiders.getFirst());
        Client rival = new Client(outsiders.getLast());
        assertEquals(LOCKED, holder.tryLock(file));
        byte[] inside = Keys.groupPrefix(1, Inodes.group(directory) + 1);
        cluster.split(inside);
        assertEquals(BUSY, rival.tryLock(file));
        cluster.merge(inside);
        assertEquals(BUSY, rival.tryLock(file));
        long leader = mount.leaderOf(directory);
        cluster.stores().machine(leader).crash();
        assertEquals(BUSY, rival.tryLock(file));
        cluster.stores().machine(leader).start();
        cluster.pause(2 * SECOND);
        cluster.stores().machine(holder.node).crash();
        Promise<Outcome> waiting = rival.await(file);
        assertFalse(cluster.settles(waiting, 5 * SECOND));
        assertTrue(cluster.settles(waiting, 3 * SECOND));
        assertEquals(Outcome.LOCKED, waiting.await());
    }

    @Test
    void completeVersionsAndGarbageFollowTheRegions() {
        run(() -> {
            anIdleSurveyHidesNoCommit();
            aReplicaThatLagsIsNotComplete();
            aLostRegionKeepsOnlyItsOwnGarbage();
        });
    }

    private Timestamp completeVersion(long node) {
        return cluster.on(node, process -> process.store().catchUpOwn(0, SECOND).version());
    }

    private void anIdleSurveyHidesNoCommit() {
        long directory = mount.directoryApartFrom(mount.rootLeader());
        long node = follower(directory);
        // A change of the routes starts a new survey, and the root may not have learned those of the set-up yet.
        cluster.pause(2 * SECOND);
        Timestamp idle = completeVersion(node);
        cluster.pause(SECOND);
        assertEquals(idle, completeVersion(node));
        long version = cluster.on(1,
                process -> process.namespace().apply(SpreadMount.newFile(directory, "new"), null).version());
        assertTrue(completeVersion(node).value() >= version, "the currency of complete versions");
    }

    private void aReplicaThatLagsIsNotComplete() {
        long directory = mount.directoryApartFrom(mount.rootLeader());
        long node = follower(directory);
        completeVersion(node);
        cluster.world().net().cut(mount.leaderOf(directory), node);
        create(directory, "missed");
        assertThrows(NokvException.class, () -> completeVersion(node), "the completeness of replicas");
        cluster.world().net().heal();
        cluster.pause(2 * SECOND);
        completeVersion(node);
    }

    private void aLostRegionKeepsOnlyItsOwnGarbage() {
        List<Long> directories = mount.directories();
        List<BlobId> blobs = directories.stream().map(directory -> cluster.on(1,
                process -> process.namespace().contents().beginUploads(MOUNT, directory, 1, 5_000).blobs().getFirst()))
                .toList();
        Runnable release = cluster.calls().holdAll(message -> message.isRequest(NodeCall.RECLAIM));
        cluster.on(1, process -> process.namespace().transact(LongStream.range(0, files.size())
                .<Mutation>mapToObj(i -> new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of("d" + i)))
                .toList(), null));
        List<Long> stored = directories.stream().filter(directory -> isStored(1, directory)).toList();
        // A removed directory is found through the directory that holds it.
        List<List<Long>> needed = Stream.of(Bytes.EMPTY, MountKeys.start(), MountKeys.of(Namespace.ROOT_INODE),
                MountKeys.of(Inodes.RECLAIMED), MountKeys.of(parentOf(stored.getFirst()))).map(this::voters).toList();
        List<Long> down = stored.stream().map(directory -> voters(MountKeys.of(directory)))
                .flatMap(all -> all.stream().map(spared -> all.stream().filter(id -> !id.equals(spared)).toList()))
                .filter(pair -> needed.stream().noneMatch(all -> all.containsAll(pair))).findFirst().orElseThrow();
        Predicate<Long> isHealthy = directory -> !voters(MountKeys.of(directory)).containsAll(down);
        List<Long> reachable = stored.stream().filter(isHealthy)
                .filter(directory -> isHealthy.test(parentOf(directory))).toList();
        assertFalse(reachable.isEmpty());
        List<BlobId> healthy = directories.stream().filter(isHealthy)
                .map(directory -> blobs.get(directories.indexOf(directory))).sorted().toList();
        long node = LongStream.rangeClosed(1, STORES).filter(id -> !down.contains(id)).findFirst().orElseThrow();
        down.forEach(id -> cluster.stores().machine(id).crash());
        release.run();
        cluster.await("the healthy regions have released their blobs", () -> healthy.equals(released(node)));
        cluster.await("the healthy regions have deleted their files",
                () -> reachable.stream().noneMatch(directory -> isStored(node, directory)));
        down.forEach(id -> cluster.stores().machine(id).start());
        cluster.await("all blobs are released", () -> released(node).size() == blobs.size());
        cluster.await("all files are deleted", () -> cluster.on(node,
                process -> process.namespace().getAttr(MOUNT, Inodes.RECLAIMED, 0).linkCount() == 2));
    }

    private List<BlobId> released(long node) {
        try {
            return cluster.on(node, process -> process.namespace().contents().released(MOUNT, null, 100)).stream()
                    .sorted().toList();
        } catch (NamespaceException e) {
            SimulatedCluster.requireTransient(e);
            return List.of();
        }
    }

    private long parentOf(long directory) {
        return cluster.on(1, process -> ((InodeRecord.Located) InodeRecord
                .decode(process.runner().latest().get(Keys.inode(1, directory)))).parent());
    }

    private boolean isStored(long node, long directory) {
        return cluster.on(node,
                process -> process.runner().latest().get(Keys.dentry(1, directory, FileName.of("f"))) != null);
    }

    @Tag(Tier.SLOW)
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            IDLE_SURVEYS_HIDE_COMMITS;     the currency of complete versions
            SURVEYS_OMIT_MARKS;            the completeness of replicas
            ROW_LOCKS_ARE_NOT_COLLECTED;   the exclusion of row locks
            LATE_GRANTS_ARE_ACCEPTED;      the exclusion of row locks
            """)
    void aPlantedBugIsFound(LocalWorkBug bug, String rule) {
        assertBreaks(rule, () -> run(() -> {
            cluster.calls().observe(bug::onMessage);
            switch (bug) {
                case IDLE_SURVEYS_HIDE_COMMITS -> anIdleSurveyHidesNoCommit();
                case SURVEYS_OMIT_MARKS -> aReplicaThatLagsIsNotComplete();
                case ROW_LOCKS_ARE_NOT_COLLECTED -> locksSurviveANewLeader();
                case LATE_GRANTS_ARE_ACCEPTED -> aLateGrantOfTheFormerLeaderIsVoid();
            }
        }));
    }
}
