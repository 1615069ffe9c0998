package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.postgres.LeasedStore;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Downtime and forward steps of the clock do not shorten the lifetime of rows or the retention of history in the PostgreSQL store. */
@Tag(Tier.SYSTEM)
class PostgresDowntimeTest {
    private static final long MINUTE_MILLIS = 60_000;
    private static final long DAY_MILLIS = 24 * 60 * MINUTE_MILLIS;
    private static final byte[] KEY = {'k'};
    private static final byte[] VALUE = {'v'};

    enum Mode {
        EXCLUSIVE, ACTIVE
    }

    private final ManualClock clock = new ManualClock();
    private final SharedStores fixture = new SharedStores(0, clock);
    private LeasedStore store;
    private Runnable collectGarbage;

    @AfterEach
    void close() {
        try (fixture) {
            if (store != null) {
                store.close();
            }
        }
    }

    private void open(Mode mode) {
        Ports ports = new Ports(clock, new SystemEntropy(), fixture.scheduler, null);
        if (mode == Mode.EXCLUSIVE) {
            PostgresKv kv = PostgresKv.open(fixture.database, null, 0, "a test", KvOptions.defaults(), ports, _ -> {});
            kv.protect(DurableHolds.NONE);
            store = kv;
            collectGarbage = kv::collectGarbage;
        } else {
            SharedPostgresKv kv = SharedPostgresKv.open(fixture.database, null,
                    new SharedOptions("a test", "127.0.0.1:1", MINUTE_MILLIS / 2, clock), KvOptions.defaults(), ports,
                    _ -> {});
            kv.protect(DurableHolds.NONE);
            store = kv;
            collectGarbage = kv::collectGarbage;
        }
    }

    private void restartAfterADay(Mode mode) {
        store.close();
        clock.passMillis(DAY_MILLIS);
        open(mode);
    }

    private CommitAnswer tryCommit(Mutation mutation) {
        return store.commit(new WriteSet(store.readVersion(), List.of(mutation), null, Topics.NONE), null);
    }

    private Timestamp commit(Mutation mutation) {
        return assertInstanceOf(CommitAnswer.Committed.class, tryCommit(mutation)).commitTs();
    }

    /** Asserts that reads and commits agree on when the row expires. */
    private void assertExpiresIn(long millis) {
        Mutation insert = new Mutation.Insert(KEY, VALUE, 0);
        clock.passMillis(millis - 2_000);
        assertNotNull(store.readerAt(store.readVersion()).get(KEY));
        assertInstanceOf(CommitAnswer.Refused.class, tryCommit(insert));
        clock.passMillis(4_000);
        assertNull(store.readerAt(store.readVersion()).get(KEY));
        commit(insert);
    }

    @ParameterizedTest
    @EnumSource
    void aRowKeepsItsLifetimeWhenTheClockStepsForward(Mode mode) {
        open(mode);
        commit(new Mutation.Put(KEY, VALUE, MINUTE_MILLIS));
        clock.stepWallMillis(DAY_MILLIS);
        assertExpiresIn(MINUTE_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({"EXCLUSIVE, EXCLUSIVE", "ACTIVE, ACTIVE", "EXCLUSIVE, ACTIVE", "ACTIVE, EXCLUSIVE"})
    void onlyUptimeCountsAcrossSeveralRestarts(Mode first, Mode second) {
        open(first);
        commit(new Mutation.Put(KEY, VALUE, 3 * MINUTE_MILLIS));
        for (Mode mode : List.of(second, first)) {
            clock.passMillis(MINUTE_MILLIS);
            restartAfterADay(mode);
        }
        assertExpiresIn(MINUTE_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void historyIsRetainedAcrossSeveralRestarts(Mode mode) {
        open(mode);
        Timestamp version = commit(new Mutation.Put(KEY, VALUE, 0));
        commit(new Mutation.Delete(KEY));
        restartAfterADay(mode);
        restartAfterADay(mode);
        collectGarbage.run();
        assertArrayEquals(VALUE, store.readerAt(version).get(KEY).value());

        clock.passMillis(KvOptions.defaults().retentionMillis() + MINUTE_MILLIS);
        collectGarbage.run();
        assertEquals(FailureCode.VERSION_TOO_OLD,
                assertThrows(NokvException.class, () -> store.readerAt(version)).code());
    }

    /** A server that crashes leaves the value that it stored while running. */
    @ParameterizedTest
    @EnumSource
    void anUpgradedStoreRecordsItsUptimeWithoutAShutdown(Mode mode) {
        String stored = "SELECT lifetime FROM nokv.store";
        open(Mode.EXCLUSIVE);
        long startMillis = commit(new Mutation.Put(KEY, VALUE, 0)).millis();
        store.close();
        fixture.execute("ALTER TABLE nokv.store DROP COLUMN lifetime");
        restartAfterADay(mode);
        assertEquals(startMillis, fixture.count(stored));

        clock.passMillis(MINUTE_MILLIS);
        commit(new Mutation.Delete(KEY));
        Await.value("a lease renewal", () -> fixture.count(stored), millis -> millis == startMillis + MINUTE_MILLIS);
    }
}
