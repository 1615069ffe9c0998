package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.kv.KvOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Injects the errors of PostgreSQL and CockroachDB at every point of the store's conversation; with {@code --all} every one of them. */
@Tag(Tier.SYSTEM)
class PostgresErrorsTest {
    private final RelayedStore store = new RelayedStore(InstalledPostgres.shared(), true);
    private int names;

    @AfterEach
    void close() {
        store.close();
    }

    private static List<Fault> faults(List<String> errors, List<String> fatalErrors) {
        List<Fault> faults = new ArrayList<>();
        for (Timing timing : List.of(Timing.BEFORE, Timing.AFTER)) {
            faults.add(Fault.cut(timing));
            errors.forEach(state -> faults.add(Fault.error(timing, state)));
            fatalErrors.forEach(state -> faults.add(Fault.fatal(timing, state)));
        }
        return faults;
    }

    private static boolean isRetryable(Fault fault) {
        return fault.isFatal() || SqlStates.RETRYABLE.contains(fault.state());
    }

    /** Runs {@code action} once for each fault. It may fail only if {@code isHidden} rejects the fault, and never with an unknown outcome. */
    private void injectEach(Point point, Predicate<Fault> isHidden, Runnable action) {
        for (Fault fault : faults(SqlStates.ofTier(), SqlStates.FATAL)) {
            AtomicBoolean injected = store.relay.injectOnce(point, fault);
            try {
                action.run();
            } catch (NokvException e) {
                assertFalse(isHidden.test(fault), () -> fault + " reached the caller: " + e);
                assertNotEquals(FailureCode.UNKNOWN_OUTCOME, e.code(), fault::toString);
                assertTrue(e.getMessage().contains(fault.state()), e::toString);
            }
            assertTrue(injected.get(), fault::toString);
            assertFalse(store.stopped.isDone(), fault::toString);
        }
        insert();
        store.assertConsistent();
    }

    private long insert() {
        return store.insert(Integer.toString(names++));
    }

    @Test
    void aCommitSucceedsExactlyIfItTookEffect() {
        injectEach(Point.COMMIT, fault -> fault.timing() == Timing.AFTER || isRetryable(fault), this::insert);
    }

    @Test
    void theLookupOfAnOutcomeSurvivesErrors() {
        boolean commits = false;
        for (Fault fault : faults(SqlStates.ofTier(), SqlStates.FATAL)) {
            commits = !commits;
            Fault ambiguous = Fault.error(commits ? Timing.AFTER : Timing.BEFORE, "40003");
            AtomicInteger step = new AtomicInteger();
            store.relay.inject(request -> {
                if (request.point() == Point.COMMIT && step.compareAndSet(0, 1)) {
                    return ambiguous;
                }
                return request.point() == Point.LOOKUP && step.compareAndSet(1, 2) ? fault : null;
            });
            insert();
            assertEquals(2, step.get());
        }
        store.assertConsistent();
    }

    @Test
    void aReadIsRetriedOrFails() {
        injectEach(Point.READ, PostgresErrorsTest::isRetryable,
                () -> assertNull(store.runner.latest().get(RelayedStore.key("absent" + names++))));
    }

    @Test
    void aReadOfTheChangeLogIsRetriedOrFails() {
        long version = insert();
        injectEach(Point.CHANGES, PostgresErrorsTest::isRetryable, () -> {
            try (CommitLog.Changes changes = store.runner.commitLog().changes(version - 1, version)) {
                assertTrue(changes.next());
            }
        });
    }

    @Test
    void aRenewalIsRetriedAfterAnyError() {
        injectEach(Point.RENEWAL, _ -> true, () -> {
            store.expireLease();
            store.kv.requireOpen();
        });
    }

    @Test
    void aFailedSaveOfTheTimestampBoundLosesNothing() {
        injectEach(Point.WATERMARK, PostgresErrorsTest::isRetryable, () -> {
            store.clock.stepWallMillis(2 * KvOptions.defaults().timestampWindowMillis());
            insert();
        });
    }

    @Test
    void garbageCollectionContinuesAfterErrors() {
        insert();
        store.clock.passMillis(2 * KvOptions.defaults().retentionMillis());
        injectEach(Point.GARBAGE, PostgresErrorsTest::isRetryable, () -> store.kv.collectGarbage());
        // Only the last insert has replaced a version of the counter since.
        assertEquals(1, store.count("SELECT count(*) FROM nokv.past"));
    }

    @Test
    void openingAndClosingSurviveRetryableErrors() {
        for (Point point : List.of(Point.STARTUP, Point.OTHER, Point.TAKE, Point.RELEASE)) {
            for (Fault fault : faults(List.of("40003"), List.of("57P03"))) {
                AtomicBoolean injected = store.relay.injectOnce(point, fault);
                store.reopen();
                assertTrue(injected.get(), point + " " + fault);
                insert();
            }
        }
        store.assertConsistent();
    }

    @Test
    void aCommitThatArrivesAfterItsLookupHasNoEffect() throws IOException {
        AtomicInteger commits = new AtomicInteger();
        store.relay.inject(request -> {
            if (request.point() != Point.COMMIT) {
                return null;
            }
            return commits.incrementAndGet() == 1 ? Fault.cut(Timing.DELAYED) : Fault.error(Timing.BEFORE, "53100");
        });
        assertFails(FailureCode.NO_SPACE, this::insert);
        assertEquals(1, store.relay.deliverDelayed());
        store.assertConsistent();
    }

    @Test
    void aLookupThatArrivesLateIsNotMistakenForATakeover() throws IOException {
        AtomicInteger step = new AtomicInteger();
        store.relay.inject(request -> {
            if (request.point() == Point.COMMIT && step.compareAndSet(0, 1)) {
                return Fault.cut(Timing.AFTER);
            }
            return request.point() == Point.LOOKUP && step.compareAndSet(1, 2) ? Fault.cut(Timing.DELAYED) : null;
        });
        insert();
        assertEquals(1, store.relay.deliverDelayed());
        insert();
        assertFalse(store.stopped.isDone());
        store.assertConsistent();
    }

    @Test
    void aCommitThatAlwaysFailsIsAttemptedEightTimes() {
        for (Fault fault : List.of(Fault.error(Timing.BEFORE, "40001"), Fault.fatal(Timing.BEFORE, "08P01"))) {
            AtomicInteger attempts = new AtomicInteger();
            store.relay.inject(
                    request -> request.point() == Point.COMMIT && attempts.incrementAndGet() > 0 ? fault : null);
            assertFails(FailureCode.OVERLOADED, this::insert);
            assertEquals(8, attempts.get());
        }
        store.assertConsistent();
    }

    @Test
    void aRollbackErrorIsNotBelievedBecauseOneLookupFails() {
        AtomicInteger step = new AtomicInteger();
        store.relay.inject(request -> {
            if (request.point() == Point.COMMIT && step.compareAndSet(0, 1)) {
                return Fault.error(Timing.AFTER, "40001");
            }
            return request.point() == Point.LOOKUP && step.compareAndSet(1, 2) ? Fault.cut(Timing.BEFORE) : null;
        });
        insert();
        assertEquals(2, step.get());
        store.assertConsistent();
    }

    @Test
    void aFullDiskIsReportedAlthoughTheLookupFailsToo() {
        store.relay.inject(request -> request.point() == Point.COMMIT || request.point() == Point.LOOKUP
                ? Fault.error(Timing.BEFORE, "53100")
                : null);
        assertFails(FailureCode.NO_SPACE, this::insert);
        store.assertConsistent();
    }

    @Test
    void anIdleSessionThatTheDatabaseEndedIsReplaced() throws SQLException {
        store.execute("ALTER DATABASE " + store.database.database() + " SET idle_session_timeout = '250ms'");
        store.runner.close();
        store.open(store.database);
        String sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'NoKV'"
                + " AND datname = current_database()";
        Await.until("the idle sessions to end", () -> store.count(sessions) == 0);
        insert();
        Await.until("the idle sessions to end", () -> store.count(sessions) == 0);
        assertNotNull(store.runner.latest().get(RelayedStore.key("0")));
        assertNull(store.runner.latest().get(RelayedStore.key("absent")));
        store.execute("ALTER DATABASE " + store.database.database() + " RESET idle_session_timeout");
        store.assertConsistent();
    }

    /** {@code -Dnokv.steps=N} sets the number of transactions. */
    @Test
    void concurrentCommitsUnderRandomErrorsKeepTheCounterExact() throws Exception {
        Replay.run(PostgresErrorsTest.class, "concurrentCommitsUnderRandomErrorsKeepTheCounterExact", entropy -> {
            Random random = new Random(entropy.nextLong());
            // Lookups get other codes than commits: a rollback error that the lookup repeats is rightly believed.
            store.relay.inject(request -> random.nextInt(10) > 0
                    ? null
                    : Fault.random(random,
                            request.point() == Point.COMMIT || request.point() == Point.READ
                                    ? SqlStates.ALL
                                    : List.of("08006", "40003", "XX000")));
            AtomicInteger left = new AtomicInteger(Integer.getInteger("nokv.steps", Tier.size(1_000, 20_000)));
            List<Future<?>> writers = new ArrayList<>();
            try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 8; i++) {
                    writers.add(pool.submit(() -> insertWhileAnyAreLeft(left)));
                }
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
            assertFalse(store.acknowledged.isEmpty());
            store.assertConsistent();
        });
    }

    private void insertWhileAnyAreLeft(AtomicInteger left) {
        for (int step = left.getAndDecrement(); step > 0; step = left.getAndDecrement()) {
            try {
                store.insert(Integer.toString(step));
            } catch (NokvException e) {
                assertNotEquals(FailureCode.UNKNOWN_OUTCOME, e.code(), e::toString);
            }
        }
    }
}
