package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.assertFails;
import static io.nokv.fsmeta.runtime.RelayedStore.key;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.fsmeta.runtime.SharedStores.Server;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three active servers on one database: their commits, reads and leases, with requests held or failed at chosen points. */
@Tag(Tier.SYSTEM)
class SharedPostgresTest {
    private static final long TOPIC = 7;

    private final ManualClock clock = new ManualClock();
    private final SharedStores stores = new SharedStores(3, clock);
    private final Server first = stores.get(0);
    private final Server second = stores.get(1);
    private final Server third = stores.get(2);
    private final ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Fault> resumed = new CompletableFuture<>();

    @AfterEach
    void close() {
        resumed.complete(null);
        pool.close();
        stores.close();
    }

    private static Txn put(TxnRunner runner, String name) {
        Txn txn = runner.begin();
        txn.put(key(name), name.getBytes(UTF_8));
        txn.annotate(name.getBytes(UTF_8), 1);
        return txn;
    }

    private static long commit(Txn txn) {
        return assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
    }

    private static List<String> changes(TxnRunner runner, long after) {
        List<String> names = new ArrayList<>();
        try (CommitLog.Changes changes = runner.commitLog().changes(after, runner.readVersion())) {
            while (changes.next()) {
                names.add(new String(changes.annotation(), UTF_8));
            }
        }
        return names;
    }

    /** Runs {@code change} until its batch has its locks and versions. The batch continues with the fault in {@link #resumed}. */
    private <T> Future<T> stall(Server server, Callable<T> change) {
        AtomicBoolean stalled = new AtomicBoolean();
        server.relay().inject(
                request -> request.point() == Point.COMMIT && stalled.compareAndSet(false, true)
                        ? resumed.join()
                        : null);
        Future<T> result = pool.submit(change);
        Await.until("the batch to stall", stalled::get);
        return result;
    }

    private void awaitLockWait() {
        Await.until("a wait for a lock", this::isWaitingForLock);
    }

    private boolean isWaitingForLock() {
        return stores.count("SELECT count(*) FROM pg_stat_activity"
                + " WHERE wait_event_type = 'Lock' AND datname = current_database()") > 0;
    }

    @Test
    void createsInOneMountShareNoRowAcrossServers() throws Exception {
        Ports ports = stores.ports();
        try (NamespaceExecutor one = NamespaceExecutor.start(first.runner(), ports, ExecutorOptions.DEFAULT);
                NamespaceExecutor other = NamespaceExecutor.start(second.runner(), ports, ExecutorOptions.DEFAULT)) {
            one.registerMount("m");
            one.setQuota("m", Namespace.ROOT_INODE, 1 << 30, 1 << 20);
            long[] directories = new long[2];
            for (int i = 0; i < 2; i++) {
                directories[i] = create(one, Namespace.ROOT_INODE, "d" + i, NewInode.directory(0755));
            }
            // The first changes of a server create its usage counter and fill its allowance.
            for (int i = 0; i < 2; i++) {
                create(other, directories[1], "warm" + i, NewInode.file(0644));
                create(one, directories[0], "warm" + i, NewInode.file(0644));
            }
            assertTrue(other.readVersion() > 0);
            Future<Long> stalled = stall(first, () -> create(one, directories[0], "file", NewInode.file(0644)));
            create(other, directories[1], "file", NewInode.file(0644));
            assertFalse(stalled.isDone());
            resumed.complete(null);
            stalled.get();
            assertEquals(8, other.quota("m", Namespace.ROOT_INODE).usedInodes());
            assertEquals(0, stores.count("SELECT batch FROM nokv.store"));
        }
    }

    private static long create(Namespace namespace, long parent, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create("m", parent, FileName.of(name), inode), null).entry().inode();
    }

    @Test
    void aReadWaitsForABatchThatCommitsBelowItsVersion() throws Exception {
        long begun = third.runner().readVersion();
        Txn early = put(first.runner(), "early");
        Txn late = put(second.runner(), "late");
        Future<Long> stalled = stall(first, () -> commit(early));
        clock.passMillis(1);
        long lateVersion = commit(late);
        Future<List<String>> read = pool.submit(() -> changes(third.runner(), begun));
        awaitLockWait();
        resumed.complete(null);
        assertTrue(stalled.get() < lateVersion);
        assertEquals(List.of("early", "late"), read.get());
    }

    @Test
    void aCommitThatRequiresATopicWaitsForItsAnnouncementAndIsOutdated() throws Exception {
        Txn announcing = put(first.runner(), "settings");
        announcing.announce(TOPIC);
        Txn requiring = put(second.runner(), "row");
        requiring.requireUnchanged(TOPIC, requiring.version());
        Future<Long> stalled = stall(first, () -> commit(announcing));
        Future<CommitOutcome> outcome = pool.submit(requiring::commit);
        awaitLockWait();
        resumed.complete(null);
        assertEquals(new CommitOutcome.Outdated(TOPIC), outcome.get());
        long version = stalled.get();
        Await.until("an idle server to learn the mark", () -> third.runner().commitLog().lastChange(TOPIC) == version);
    }

    @Test
    void aCheckOfAnAbsentKeyIsOrderedWithItsInsertAndLeavesNoRow() throws Exception {
        Txn checking = put(first.runner(), "dependent");
        checking.check(key("absent"));
        checking.check(key("never written"));
        Txn inserting = put(second.runner(), "absent");
        Future<Long> stalled = stall(first, () -> commit(checking));
        Future<Long> inserted = pool.submit(() -> commit(inserting));
        awaitLockWait();
        resumed.complete(null);
        assertTrue(stalled.get() < inserted.get());
        assertEquals(2, stores.count("SELECT count(*) FROM nokv.rows"));
    }

    /** CockroachDB takes no lock on a row that an upsert leaves unchanged. */
    @Test
    void additionsToOneCounterAreOrderedWhereAnIdleUpsertTakesNoLock() throws Exception {
        for (Server server : List.of(first, second)) {
            server.relay().rewrite("DO UPDATE SET version = excluded.version WHERE false", "DO NOTHING");
        }
        Txn creating = third.runner().begin();
        creating.put(key("counter"), new CounterRecord(new byte[1], 0).encode());
        commit(creating);
        Txn one = increment(first);
        Txn other = increment(second);
        Future<Long> stalled = stall(first, () -> commit(one));
        Future<Long> later = pool.submit(() -> commit(other));
        Await.until("the second addition to wait or end", () -> later.isDone() || isWaitingForLock());
        resumed.complete(null);
        stalled.get();
        later.get();
        assertEquals(2, CounterRecord.decode(third.runner().latest().get(key("counter"))).slot(0));
    }

    private static Txn increment(Server server) {
        Txn txn = server.runner().begin();
        txn.add(key("counter"), List.of(CounterRecord.Delta.add(0, 1)));
        return txn;
    }

    @Test
    void concurrentCommitsOfAnySizeGetDisjointVersionsAndNumbers() throws Exception {
        Map<Long, Integer> places = new ConcurrentSkipListMap<>();
        Set<Long> numbers = ConcurrentHashMap.newKeySet();
        int each = Tier.size(10, 300);
        List<Future<?>> writers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            TxnRunner runner = stores.get(i % 3).runner();
            String prefix = i + "/";
            writers.add(pool.submit(() -> {
                for (int step = 0; step < each; step++) {
                    int size = List.of(1, 2_048, 700, 2_047, 5, 1_400, 100_000).get(step % 7);
                    Txn txn = put(runner, prefix + step);
                    txn.annotate(new byte[1], size);
                    assertNull(places.put(commit(txn), size));
                    assertTrue(numbers.add(runner.peers().claim(key("counter"), 10, 1)));
                }
            }));
        }
        for (Future<?> writer : writers) {
            writer.get();
        }
        long last = 0;
        for (Map.Entry<Long, Integer> commit : places.entrySet()) {
            assertTrue(commit.getKey() - commit.getValue() >= last, commit + " after " + last);
            last = commit.getKey();
        }
        assertEquals(10, Collections.min(numbers));
    }

    @Test
    void evictingAFrozenLeaderFreesItsLocksAndItsCommitHasNoEffect() throws Exception {
        Txn frozen = put(first.runner(), "row");
        Txn waiting = put(second.runner(), "row");
        Future<?> stalled = stall(first, () -> assertFails(FailureCode.UNKNOWN_OUTCOME, frozen::commit));
        first.relay().inject(_ -> Fault.cut(Timing.SILENT));
        Future<Long> next = pool.submit(() -> commit(waiting));
        awaitLockWait();
        assertFalse(second.kv().leads());
        stores.evict(first);
        long version = next.get();
        Await.until("the next server to lead", second.kv()::leads);
        first.relay().heal();
        first.relay().disconnect();
        resumed.complete(null);
        stalled.get();
        assertFalse(first.kv().leads());
        assertFails(FailureCode.OVERLOADED, first.runner()::readVersion);
        assertEquals(version, third.runner().latest().versionOf(key("row")));
        assertEquals(first.kv().slot(), stores.join().kv().slot());
    }

    @Test
    void aCommitSucceedsExactlyIfItTookEffect() {
        long begun = first.runner().readVersion();
        List<String> acknowledged = new ArrayList<>();
        List<String> states = Tier.size(0, 1) == 0 ? List.of("40001", "23505") : SqlStates.ALL;
        for (Point point : List.of(Point.LOCK, Point.COMMIT)) {
            for (Timing timing : List.of(Timing.BEFORE, Timing.AFTER)) {
                List<Fault> faults = new ArrayList<>(List.of(Fault.cut(timing), Fault.fatal(timing, "57P01")));
                states.forEach(state -> faults.add(Fault.error(timing, state)));
                for (Fault fault : faults) {
                    String name = point + " " + fault;
                    AtomicBoolean injected = first.relay().injectOnce(point, fault);
                    try {
                        commit(put(first.runner(), name));
                        acknowledged.add(name);
                    } catch (NokvException e) {
                        assertNotEquals(FailureCode.UNKNOWN_OUTCOME, e.code(), name);
                        assertFalse(fault.isFatal() || SqlStates.RETRYABLE.contains(fault.state())
                                || (point == Point.COMMIT && timing == Timing.AFTER), name);
                    }
                    assertTrue(injected.get(), name);
                }
            }
        }
        assertEquals(acknowledged, changes(second.runner(), begun));
        assertFalse(first.stopped().isDone());
    }

    @Test
    void lostCommitsStopEveryServerAndExpireTheirCursors() {
        long kept = commit(put(first.runner(), "kept"));
        stores.execute("CREATE TABLE replica AS TABLE nokv.writers");
        long lost = commit(put(second.runner(), "lost"));
        assertNotNull(third.runner().latest().get(key("lost")));
        stores.execute("DELETE FROM nokv.rows WHERE version > " + kept + "; DELETE FROM nokv.changes WHERE version > "
                + kept + "; UPDATE nokv.writers w SET batch = r.batch, version = r.version, logged = r.logged"
                + " FROM replica r WHERE r.slot = w.slot; DROP TABLE replica");
        for (Server server : List.of(second, third)) {
            assertFails(FailureCode.OVERLOADED, server.runner()::readVersion);
            assertTrue(server.stopped().join().contains("has lost commits"), server.stopped().join());
        }
        third.runner().close();
        assertFails(FailureCode.OVERLOADED, first.runner()::readVersion);
        Server reopened = stores.join();
        TxnRunner next = reopened.runner();
        RestoreMarker.writeAfterLoss(next, reopened.kv());
        assertTrue(Restores.isPending(next.latest()));
        second.runner().close();
        assertFalse(reopened.kv().hasRecordedLoss(), "the second server has recorded the same loss again");
        assertTrue(commit(put(next, "after")) > lost);
        assertFails(FailureCode.VERSION_TOO_OLD, () -> changes(next, lost));
    }

    @Test
    void aHoldOnAnyServerKeepsHistoryForAll() {
        long old = commit(put(first.runner(), "row"));
        long held = commit(put(second.runner(), "row"));
        try (History.Retention _ = third.runner().history().retain(held, "a test")) {
            commit(put(first.runner(), "row"));
            clock.passMillis(3 * KvOptions.defaults().retentionMillis());
            stores.collect();
            assertFails(FailureCode.VERSION_TOO_OLD, () -> second.runner().viewAt(old));
            assertEquals(held, second.runner().viewAt(held).versionOf(key("row")));
            assertEquals(1, stores.count("SELECT count(*) FROM nokv.past"));
        }
        first.runner().history().protect(() -> new NeededVersions(Long.MAX_VALUE, List.of(held)), () -> Long.MAX_VALUE);
        stores.collect();
        assertEquals(held, second.runner().viewAt(held).versionOf(key("row")));
        first.kv().protect(DurableHolds.NONE);
        stores.collect();
        assertEquals(0, stores.count("SELECT count(*) FROM nokv.past"));
    }

    @Test
    void aJournalKeepsTheChangeLog() {
        long begun = first.runner().readVersion();
        long read = commit(put(first.runner(), "read"));
        commit(put(second.runner(), "unread"));
        first.kv().protect(new DurableHolds(() -> ReadableVersions.NONE, () -> new Timestamp(read)));
        clock.passMillis(3 * KvOptions.defaults().retentionMillis());
        stores.collect();
        assertFails(FailureCode.VERSION_TOO_OLD, () -> changes(third.runner(), begun));
        assertEquals(List.of("unread"), changes(third.runner(), read));
    }

    private KvTxnRunner openAlone() {
        return new KvTxnRunner(PostgresKv.open(stores.database, null, 1 << 20, "the only server", KvOptions.defaults(),
                new Ports(clock, new SystemEntropy(), stores.scheduler, null), _ -> {}));
    }

    @Test
    void activeServersAndAnExclusiveOneTakeTurns() {
        long begun = first.runner().readVersion();
        assertFails(FailureCode.LOCKED, this::openAlone);
        // Versions are now ahead of the clock that the next server starts from.
        clock.passMillis(60_000);
        commit(put(first.runner(), "shared"));
        clock.stepWallMillis(-60_000);
        Txn late = put(third.runner(), "late");
        first.runner().close();
        second.runner().close();
        third.relay().inject(request -> request.point() == Point.RENEWAL ? resumed.join() : null);
        KvTxnRunner alone = Await.value("the lease to expire", () -> {
            stores.execute("UPDATE nokv.store SET until = now()");
            try {
                return openAlone();
            } catch (NokvException e) {
                assertEquals(FailureCode.LOCKED, e.code());
                return null;
            }
        }, opened -> opened != null);
        resumed.complete(null);
        assertFails(FailureCode.OVERLOADED, late::commit);
        assertTrue(assertFails(FailureCode.LOCKED, stores::join).getMessage().contains("the only server"));
        commit(put(alone, "alone"));
        alone.close();
        TxnRunner again = stores.join().runner();
        commit(put(again, "shared again"));
        assertEquals(List.of("shared", "alone", "shared again"), changes(again, begun));
        again.close();
        openAlone().close();
    }

    @Test
    void aServerBeyondTheLimitIsRejected() {
        stores.execute("UPDATE nokv.writers SET owner = 'another' WHERE owner = ''");
        assertTrue(assertFails(FailureCode.LOCKED, stores::join).getMessage().contains("32 active servers"));
    }
}
