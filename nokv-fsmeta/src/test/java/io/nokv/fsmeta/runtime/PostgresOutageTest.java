package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.postgres.LeaseObserver;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of the store when PostgreSQL dies, is away, or serves somebody else. */
@Tag(Tier.SYSTEM)
class PostgresOutageTest {
    private static final byte[] COUNTER = bytes("counter");

    /** Shared by the tests that stop it. */
    private static InstalledPostgres stoppable;

    private final HurriedScheduler scheduler = new HurriedScheduler();
    private CompletableFuture<String> lost = new CompletableFuture<>();
    private long seed;

    @AfterEach
    void end() {
        scheduler.close();
    }

    @AfterAll
    static void stopServer() {
        if (stoppable != null) {
            stoppable.close();
            stoppable = null;
        }
    }

    private static InstalledPostgres stoppable() {
        if (stoppable == null) {
            stoppable = InstalledPostgres.own();
        }
        return stoppable;
    }

    private KvTxnRunner open(PostgresAddress address, Clock clock) {
        return new KvTxnRunner(PostgresKv.open(address, null, 0, "server " + ++seed, KvOptions.defaults(),
                new Ports(clock, new SeededEntropy(seed), scheduler, null), lost::complete));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static CommitOutcome put(KvTxnRunner store, String key) {
        try (Txn txn = store.begin()) {
            txn.put(bytes(key), bytes("x"));
            return txn.commit();
        }
    }

    private static NokvException failure(FailureCode code, Runnable action) {
        NokvException failure = assertThrows(NokvException.class, action::run);
        assertEquals(code, failure.code(), failure.toString());
        return failure;
    }

    /** What happened, as a writer was told it. */
    private record Told(String key, boolean isCertain) {}

    private static List<Told> write(Supplier<KvTxnRunner> store, int writer, AtomicBoolean stop, AtomicLong committed) {
        List<Told> told = new ArrayList<>();
        for (int i = 0; !stop.get(); i++) {
            String key = writer + "/" + i;
            try (Txn txn = store.get().begin()) {
                txn.insert(bytes(key), bytes("x"));
                txn.add(COUNTER, List.of(CounterRecord.Delta.add(0, 1)));
                assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
                told.add(new Told(key, true));
                committed.incrementAndGet();
            } catch (NokvException e) {
                assertTrue(e.code().retryable() || e.code() == FailureCode.CLOSED, e.toString());
                if (e.code() == FailureCode.UNKNOWN_OUTCOME) {
                    told.add(new Told(key, false));
                }
                Await.until("the store to be ready",
                        () -> stop.get() || ((PostgresKv) store.get().store()).reasonNotReady() == null);
            }
        }
        return told;
    }

    @Test
    void aKilledDatabaseLosesNothingAndWritersGoOn() throws Exception {
        InstalledPostgres postgres = stoppable();
        PostgresAddress address = postgres.database();
        AtomicReference<KvTxnRunner> current = new AtomicReference<>(open(address, new SystemClock()));
        try (Txn txn = current.get().begin()) {
            txn.put(COUNTER, new CounterRecord(bytes("h"), 0).encode());
            txn.commit();
        }
        AtomicBoolean stop = new AtomicBoolean();
        AtomicLong committed = new AtomicLong();
        List<Future<List<Told>>> writers = new ArrayList<>();
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                int writer = i;
                writers.add(pool.submit(() -> write(current::get, writer, stop, committed)));
            }
            for (int kills = 0; kills < Tier.size(1, 3); kills++) {
                awaitCommits(committed, current, address);
                postgres.kill();
                postgres.start();
            }
            awaitCommits(committed, current, address);
            stop.set(true);
        }
        KvTxnRunner store = current.get();
        long there = 0;
        for (Future<List<Told>> writer : writers) {
            for (Told told : writer.get()) {
                boolean found = store.latest().get(bytes(told.key)) != null;
                assertTrue(found || !told.isCertain, told.key + " was acknowledged and is gone");
                there += found ? 1 : 0;
            }
        }
        assertEquals(there, CounterRecord.decode(store.latest().get(COUNTER)).slot(0));
        store.close();
    }

    /** Reopens the store as a server does, if a restart was slow enough to leave a successful commit unknown. */
    private void awaitCommits(AtomicLong committed, AtomicReference<KvTxnRunner> store, PostgresAddress address) {
        long wanted = committed.get() + 100;
        Await.until("further commits", () -> {
            if (lost.isDone()) {
                assertTrue(lost.join().contains("UNKNOWN_OUTCOME"), lost.join());
                lost = new CompletableFuture<>();
                store.get().close();
                store.set(open(address, new SystemClock()));
            }
            return committed.get() >= wanted;
        });
    }

    /** Whoever looks at the clock finds that a second has passed. */
    private static final class HurriedClock implements Clock {
        private final AtomicBoolean hurries = new AtomicBoolean();
        private final AtomicLong ahead = new AtomicLong();

        @Override
        public long monotonicNanos() {
            return System.nanoTime() + (hurries.get() ? ahead.addAndGet(1_000_000_000L) : ahead.get());
        }

        @Override
        public long wallNanos() {
            return new SystemClock().wallNanos();
        }
    }

    @Test
    void whileTheDatabaseIsAwayCallsSaySoAndAfterwardsAllGoesOn() throws IOException {
        InstalledPostgres postgres = stoppable();
        HurriedClock clock = new HurriedClock();
        PostgresAddress address = postgres.database();
        KvTxnRunner store = open(address, clock);
        put(store, "before");
        postgres.kill();
        clock.hurries.set(true);
        scheduler.hurry(true);
        String message = failure(FailureCode.OVERLOADED, () -> store.latest().get(bytes("before"))).getMessage();
        assertTrue(message.startsWith(address + " does not answer: "), message);
        failure(FailureCode.OVERLOADED, () -> put(store, "meanwhile"));
        clock.hurries.set(false);
        scheduler.hurry(false);
        postgres.start();
        Await.until("the store to be ready", () -> ((PostgresKv) store.store()).reasonNotReady() == null);
        assertNotNull(store.latest().get(bytes("before")));
        assertNull(store.latest().get(bytes("meanwhile")));
        assertInstanceOf(CommitOutcome.Committed.class, put(store, "after"));
        store.close();
    }

    @Test
    void aSilentDatabaseFailsTheCallsInFlightAndAnUnknownOutcomeIsResolvedLater() throws Exception {
        try (RelayedStore store = new RelayedStore(InstalledPostgres.shared(), true);
                ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            View view = store.runner.latest();
            AtomicBoolean silent = new AtomicBoolean();
            store.relay.inject(request -> {
                if (request.point() == Point.COMMIT && silent.compareAndSet(false, true)) {
                    return Fault.cut(Timing.DELAYED);
                }
                // A connection that gets no greeting takes its whole timeout.
                boolean connects = request.point() == Point.STARTUP || request.point() == Point.OTHER;
                return silent.get() && (!connects || Tier.size(0, 1) == 1) ? Fault.cut(Timing.SILENT) : null;
            });
            Future<?> commit = pool.submit(() -> failure(FailureCode.UNKNOWN_OUTCOME, () -> store.insert("unknown")));
            Await.until("the commit to be sent", silent::get);
            store.scheduler.hurry(true);
            failure(FailureCode.OVERLOADED, () -> view.get(bytes("uncached")));
            commit.get();
            assertNotNull(store.kv.reasonNotReady());
            failure(FailureCode.OVERLOADED, () -> view.get(COUNTER));
            store.scheduler.hurry(false);
            store.relay.heal();
            store.relay.disconnect();
            Await.until("the store to serve", store::serves);
            assertEquals(1, store.relay.deliverDelayed());
            store.insert("after");
            assertFalse(store.stopped.isDone());
            store.assertConsistent();
        }
    }

    @Test
    void aCancelledWaitForASynchronousReplicaIsNotAcknowledged() throws Exception {
        InstalledPostgres postgres = stoppable();
        // Only the transactions that ask for it wait for the replica, which does not exist.
        postgres.execute("postgres", "ALTER SYSTEM SET synchronous_commit = local");
        postgres.execute("postgres", "ALTER SYSTEM SET synchronous_standby_names = absent");
        postgres.kill();
        postgres.start();
        try (RelayedStore store = new RelayedStore(postgres);
                ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            store.execute(
                    """
                            CREATE FUNCTION await_replica() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                            PERFORM set_config('synchronous_commit', 'on', true); RETURN NEW; END $$;
                            CREATE TRIGGER wait BEFORE INSERT ON nokv.rows FOR EACH ROW EXECUTE FUNCTION await_replica()""");
            // The lookup is a later commit, so it is acknowledged only after the first one is replicated.
            AtomicBoolean lookedUp = store.relay.injectOnce(Point.LOOKUP, null);
            Future<?> commit = pool.submit(() -> store.insert("row"));
            Await.until("the commit to wait for the replica", () -> store.count(
                    "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") > 0);
            commit.get();
            assertTrue(lookedUp.get());
            store.assertConsistent();
        }
    }

    @Test
    void afterAnOutageAStandbyLeavesTheHolderTimeToRenew() throws SQLException {
        try (RelayedStore store = new RelayedStore(InstalledPostgres.shared(), true);
                LeaseObserver standby = new LeaseObserver(store.relay.address(store.database), () -> null,
                        new Ports(store.clock, new SeededEntropy(1), scheduler, null))) {
            failure(FailureCode.LOCKED, standby::requireFree);
            store.runner.close();
            standby.requireFree();
            store.execute("UPDATE nokv.store SET leader = 'another', until = now() - interval '1 minute'");
            standby.requireFree();
            store.relay.injectOnce(Point.OTHER, Fault.cut(Timing.BEFORE));
            failure(FailureCode.OVERLOADED, standby::requireFree);
            failure(FailureCode.LOCKED, standby::requireFree);
            store.clock.passMillis(5_999);
            failure(FailureCode.LOCKED, standby::requireFree);
            store.clock.passMillis(1);
            standby.requireFree();
        }
    }

    @Test
    void oneServerAtATimeAndTheNextOneFindsEverything() {
        PostgresAddress address = InstalledPostgres.shared().database();
        KvTxnRunner first = open(address, new SystemClock());
        put(first, "a");
        long version = first.readVersion();
        String message = failure(FailureCode.LOCKED, () -> open(address, new SystemClock())).getMessage();
        assertTrue(message.contains("server 1"), message);
        first.close();
        KvTxnRunner next = open(address, new SystemClock());
        assertTrue(next.readVersion() >= version);
        assertNotNull(next.latest().get(bytes("a")));
        next.close();
        assertTrue(!lost.isDone());
    }

    @Test
    void whoeverLostTheLeaseChangesNothing() throws SQLException {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = postgres.database();
        KvTxnRunner first = open(address, new SystemClock());
        put(first, "a");
        try (Txn late = first.begin()) {
            late.put(bytes("late"), bytes("x"));
            postgres.execute(address.database(), "UPDATE nokv.store SET leader = ''");
            KvTxnRunner next = open(address, new SystemClock());
            failure(FailureCode.OVERLOADED, late::commit);
            assertTrue(lost.join().contains("another server"), lost.join());
            failure(FailureCode.OVERLOADED, first::readVersion);
            assertNull(next.latest().get(bytes("late")));
            assertInstanceOf(CommitOutcome.Committed.class, put(next, "late"));
            first.close();
            assertInstanceOf(CommitOutcome.Committed.class, put(next, "after the first was closed"));
            next.close();
        }
    }
}
