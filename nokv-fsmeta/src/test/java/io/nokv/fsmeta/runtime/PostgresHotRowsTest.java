package io.nokv.fsmeta.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.postgres.LeasedStore;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys that are written often in the PostgreSQL store: their history is exact, and their cost does not grow with it. */
@Tag(Tier.SYSTEM)
class PostgresHotRowsTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");
    private static final List<CounterRecord.Delta> INCREMENT = List.of(CounterRecord.Delta.add(0, 1));
    private static final String MARKERS = "SELECT count(*) FROM nokv.rows WHERE version < 0";

    private final ManualClock clock = new ManualClock();
    private final SharedStores fixture = new SharedStores(0, clock);
    private final PostgresRelay relay = new PostgresRelay(fixture.postgres.port());
    private LeasedStore store;
    private TxnRunner runner;
    private Runnable collectGarbage;

    @AfterEach
    void close() {
        try (fixture; relay) {
            runner.close();
        }
    }

    private void open(boolean active) {
        Ports ports = new Ports(clock, new SystemEntropy(), fixture.scheduler, null);
        if (active) {
            SharedPostgresKv kv = SharedPostgresKv.open(relay.address(fixture.database), null,
                    new SharedOptions("a test", "127.0.0.1:1", 600_000, clock), KvOptions.defaults(), ports, _ -> {});
            kv.protect(DurableHolds.NONE);
            store = kv;
            runner = new SharedPostgresTxnRunner(kv);
            collectGarbage = kv::collectGarbage;
        } else {
            PostgresKv kv = PostgresKv.open(relay.address(fixture.database), null, 1 << 20, "a test",
                    KvOptions.defaults(), ports, _ -> {});
            kv.protect(DurableHolds.NONE);
            store = kv;
            runner = new KvTxnRunner(kv);
            collectGarbage = kv::collectGarbage;
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static byte[] counter(long value) {
        return new CounterRecord(new byte[1], value).encode();
    }

    private static long commit(Txn txn) {
        return assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
    }

    /** Writes as a create does: new rows, a counter, a rewritten row and, among active servers, a claim and a mark. */
    private void create(int from, int to, boolean active) {
        for (int number = from; number < to; number++) {
            Txn txn = runner.begin();
            txn.insert(bytes("row " + number), new byte[1_000]);
            if (txn.get(bytes("counter")) == null) {
                txn.put(bytes("counter"), counter(0));
            } else {
                txn.add(bytes("counter"), INCREMENT);
            }
            txn.put(bytes("rewritten"), counter(number));
            if (active && number % 2 == 0) {
                txn.announce(7);
                assertTrue(runner.peers().claim(bytes("counter"), number, 2) >= number);
            }
            commit(txn);
        }
    }

    /** Returns the pages of the store's tables and indexes that were read so far. A backend reports them when it ends. */
    private long pagesRead(boolean active) {
        runner.close();
        Await.until("the backends to end", () -> fixture.count("SELECT count(*) FROM pg_stat_activity"
                + " WHERE application_name LIKE 'NoKV%' AND datname = current_database()") == 0);
        long pages = fixture.count("SELECT sum(heap_blks_hit + heap_blks_read + idx_blks_hit + idx_blks_read)"
                + " FROM pg_statio_user_tables");
        open(active);
        return pages;
    }

    private long pagesPerCreate(int from, boolean active) {
        long before = pagesRead(active);
        create(from, from + 100, active);
        return (pagesRead(active) - before) / 100;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotOfAnotherSessionDoesNotSlowDownCommits(boolean active) throws SQLException {
        open(active);
        int creates = Tier.size(1_000, 7_000);
        try (Connection dump = fixture.postgres.connect(fixture.database.database());
                Statement statement = dump.createStatement()) {
            statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM nokv.rows");
            create(0, 300, active);
            long early = pagesPerCreate(300, active);
            create(400, creates, active);
            long late = pagesPerCreate(creates, active);
            String result = "pages per create: " + early + " after 300 creates, " + late + " after " + creates;
            System.out.println(result);
            // Each index gains a level.
            assertTrue(late < early * 1.5, result);
        }
    }

    private static Map<String, Long> read(View view) {
        Map<String, Long> scanned = new TreeMap<>();
        try (View.Rows rows = view.scan(bytes("a"), bytes("i"), false)) {
            while (rows.next()) {
                scanned.put(new String(rows.key(), UTF_8), CounterRecord.decode(rows.value()).slot(0));
            }
        }
        for (String key : KEYS) {
            byte[] value = view.get(bytes(key));
            assertEquals(scanned.get(key), value == null ? null : CounterRecord.decode(value).slot(0), key);
        }
        return scanned;
    }

    private static List<Mutation> randomWrites(Random random, Map<String, Long> model) {
        List<Mutation> mutations = new ArrayList<>();
        for (String key : KEYS) {
            int kind = random.nextInt(200);
            if (kind == 0) {
                model.remove(key);
                mutations.add(new Mutation.Delete(bytes(key)));
            } else if (kind < 40 || !model.containsKey(key)) {
                model.put(key, (long) random.nextInt(1_000));
                mutations.add(new Mutation.Put(bytes(key), counter(model.get(key)), kind == 1 ? 1L << 32 : 0));
            } else if (kind < 160) {
                model.merge(key, 1L, Long::sum);
                mutations.add(new Mutation.Add(bytes(key), INCREMENT, false));
            } else {
                mutations.add(new Mutation.Check(bytes(key)));
            }
        }
        return mutations;
    }

    private CommitAnswer commitLarge(List<Mutation> mutations) {
        Timestamp readTs = store.readVersion();
        try (StagedCommit large = store.staging().begin().apply(readTs)) {
            assertNull(large.stage(0, mutations));
            return large.commit(new WriteSet(readTs, List.of(), null, Topics.NONE));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyVersionOfAHotKeyIsReadBack(boolean active) {
        TestSeed.check(getClass(), random -> checkHistory(random, active));
    }

    private void checkHistory(Random random, boolean active) {
        open(active);
        Map<String, Long> model = new TreeMap<>();
        NavigableMap<Long, Map<String, Long>> history = new TreeMap<>();
        long markers = 0;
        for (int step = 1; step <= Tier.size(300, 5_000); step++) {
            List<Mutation> mutations = randomWrites(random, model);
            CommitAnswer answer;
            if (step % 60 == 0) {
                markers += fixture.count(MARKERS);
                answer = commitLarge(mutations);
            } else {
                answer = store.commit(new WriteSet(store.readVersion(), mutations, null, Topics.NONE), null);
            }
            history.put(assertInstanceOf(CommitAnswer.Committed.class, answer).commitTs().value(), Map.copyOf(model));
            if (step % 10 == 0) {
                assertEquals(model, read(runner.latest()), "step " + step);
            }
        }
        assertTrue(markers > 0, "no key was hot");
        runner.close();
        open(!active);
        history.forEach((version, rows) -> assertEquals(rows, read(runner.viewAt(version)), "version " + version));
    }

    private void makeHot() {
        for (int value = 0; fixture.count(MARKERS) == 0; value++) {
            for (int i = 0; i < 32; i++) {
                Txn txn = runner.begin();
                txn.put(bytes("a"), counter(7));
                commit(txn);
            }
            assertTrue(value < 100, "the key did not become hot");
        }
    }

    @Test
    void garbageCollectionKeepsTheNewestVersionAndItsLossIsAnError() {
        open(true);
        makeHot();
        clock.passMillis(2 * KvOptions.defaults().retentionMillis());
        Await.until("the history to be deleted", () -> {
            collectGarbage.run();
            return fixture.count("SELECT count(*) FROM nokv.past") == 1;
        });
        assertEquals(Map.of("a", 7L), read(runner.latest()));
        fixture.execute("DELETE FROM nokv.past");
        RelayedStore.assertFails(FailureCode.CORRUPTION, () -> read(runner.latest()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScanFetchesLargeValuesInBoundedResponses(boolean reverse) {
        open(false);
        Txn writing = runner.begin();
        for (int i = 0; i < 40; i++) {
            writing.put(new byte[]{'k', (byte) i}, new byte[(256 << 10) + i]);
        }
        long version = commit(writing);
        Txn deleting = runner.begin();
        for (int i = 0; i < 20; i++) {
            deleting.delete(new byte[]{'k', (byte) i});
        }
        commit(deleting);
        int count = 0;
        try (View.Rows rows = runner.viewAt(version).scan(bytes("k"), bytes("l"), reverse)) {
            for (; rows.next(); count++) {
                assertEquals((256 << 10) + (reverse ? 39 - count : count), rows.value().length);
            }
        }
        assertEquals(40, count);
        // The driver receives values as hexadecimal text at first.
        assertTrue(relay.largestResponse() < 9 << 20, relay.largestResponse() + " bytes");
    }
}
