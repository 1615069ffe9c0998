package io.nokv.fsmeta.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.vfs.MachineVfs;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each store keeps the rows that its held versions show and no others, across garbage collection and restarts. */
@Tag(Tier.SYSTEM)
class KeptVersionsTest {
    private static final int KEYS = 8;
    private static final long RETENTION_MILLIS = KvOptions.defaults().retentionMillis();

    enum Store {
        ENGINE, POSTGRES, ACTIVE_SERVERS
    }

    private final ManualClock clock = new ManualClock();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final MemVfs disk = new MemVfs();
    /** The rows of each held version. Every write has a value of its own. */
    private final NavigableMap<Long, Map<String, String>> snapshots = new TreeMap<>();
    private Store store;
    private SharedStores postgres;
    private KvTxnRunner runner;

    @AfterEach
    void close() {
        if (runner != null) {
            runner.close();
        }
        if (postgres != null) {
            postgres.close();
        }
        scheduler.close();
    }

    private void begin(Store kind) {
        store = kind;
        if (kind != Store.ENGINE) {
            Tier.requireSystem();
            postgres = new SharedStores(kind == Store.ACTIVE_SERVERS ? 1 : 0, clock);
        }
        open();
    }

    /** Among active servers, the test uses one that does not lead, and the leader reads the versions as it does those of snapshots. */
    private void open() {
        Ports ports = new Ports(clock, new SeededEntropy(1), scheduler, new MachineVfs(disk));
        runner = switch (store) {
            case ENGINE -> KvTxnRunner.open("data", EngineOptions.defaults().withMemtableBytes(1 << 16),
                    KvOptions.defaults(), ports);
            case POSTGRES -> new KvTxnRunner(PostgresKv.open(postgres.database, null, 1 << 20, "a test",
                    KvOptions.defaults(), ports, _ -> {}));
            case ACTIVE_SERVERS -> postgres.join().runner();
        };
        (store == Store.ACTIVE_SERVERS ? postgres.get(0).runner() : runner).history()
                .protect(() -> new NeededVersions(Long.MAX_VALUE, List.copyOf(snapshots.keySet())),
                        () -> Long.MAX_VALUE);
    }

    private void restart() {
        if (store == Store.ENGINE) {
            disk.crash(new SeededEntropy(snapshots.size()));
        } else {
            runner.close();
        }
        open();
    }

    private void collect() {
        // After a crash, versions start some seconds ahead of the clock.
        clock.passMillis(RETENTION_MILLIS + 10_000);
        switch (runner.store()) {
            case PostgresKv kv -> kv.collectGarbage();
            case SharedPostgresKv kv -> {
                for (int round = 0; round < 2; round++) {
                    kv.collectGarbage();
                    postgres.get(0).kv().collectGarbage();
                }
            }
            default -> runner.kv().collectGarbage();
        }
    }

    private void snapshot(long version, Map<String, String> rows) {
        snapshots.put(version, rows);
    }

    private void retire(long version) {
        snapshots.remove(version);
    }

    private static byte[] key(int number) {
        return ("k" + number).getBytes(UTF_8);
    }

    private static Map<String, String> scan(View view, boolean reverse) {
        Map<String, String> rows = new TreeMap<>();
        try (View.Rows scan = view.scan(key(0), null, reverse)) {
            while (scan.next()) {
                rows.put(new String(scan.key(), UTF_8), new String(scan.value(), UTF_8));
            }
        }
        return rows;
    }

    private static long commit(Txn txn) {
        return assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
    }

    /** Returns the number of stored records with a value. */
    private long storedValues() {
        if (store != Store.ENGINE) {
            return postgres.count("SELECT (SELECT count(*) FROM nokv.past)"
                    + " + (SELECT count(*) FROM nokv.rows WHERE value IS NOT NULL AND version > 0)");
        }
        return records(false);
    }

    private long storedDeletions() {
        return store == Store.ENGINE
                ? records(true)
                : postgres.count("SELECT count(*) FROM nokv.rows WHERE value IS NULL");
    }

    private long records(boolean deletions) {
        long count = 0;
        try (Cursor cursor = runner.kv().engine().cursor(Family.WRITE, Range.ALL, null)) {
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                count += (WriteRecord.kindOf(cursor.value()) == WriteRecord.Kind.DELETE) == deletions ? 1 : 0;
            }
        }
        return count;
    }

    private void requireSnapshots() {
        snapshots.forEach((version, rows) -> {
            View view = runner.viewAt(version);
            assertEquals(rows, scan(view, false), "at " + version);
            assertEquals(rows, scan(view, true), "backward at " + version);
            byte[] value = view.get(key(0));
            assertEquals(rows.get("k0"), value == null ? null : new String(value, UTF_8));
            assertTrue(runner.history().safePoint() > version);
            if (!snapshots.containsKey(version + 1)) {
                assertEquals(FailureCode.VERSION_TOO_OLD,
                        assertThrows(NokvException.class, () -> runner.viewAt(version + 1)).code());
            }
        });
    }

    private void change(Random random, int step, boolean expires) {
        Txn txn = runner.begin();
        byte[] key = key(random.nextInt(KEYS));
        byte[] value = (step + "x".repeat(random.nextInt(5) == 0 ? 2_000 : 0)).getBytes(UTF_8);
        switch (random.nextInt(expires ? 4 : 3)) {
            case 0 -> txn.delete(key);
            case 3 -> txn.putExpiring(key, value, 1 + random.nextInt(100));
            default -> txn.put(key, value);
        }
        commit(txn);
        clock.passMillis(random.nextInt(20));
    }

    private void run(Random random, boolean expires) {
        for (int step = 0, steps = Tier.size(store == Store.ENGINE ? 200 : 50, 1_000); step < steps; step++) {
            change(random, step, expires);
            if (random.nextInt(5) == 0) {
                View view = runner.latest();
                snapshot(view.version(), scan(view, false));
            }
            if (random.nextInt(snapshots.size() > 8 ? 4 : 12) == 0 && !snapshots.isEmpty()) {
                retire(new ArrayList<>(snapshots.keySet()).get(random.nextInt(snapshots.size())));
            }
            if (random.nextInt(20) == 0) {
                collect();
                if (!expires) {
                    Set<String> shown = new HashSet<>(scan(runner.latest(), false).values());
                    snapshots.values().forEach(rows -> shown.addAll(rows.values()));
                    assertEquals(shown.size(), storedValues(), "the values that stay after step " + step);
                }
                // A server that joins takes the time by which rows expire from the last renewal, which the test's clock has left behind.
                if (random.nextInt(4) == 0 && !(expires && store == Store.ACTIVE_SERVERS)) {
                    restart();
                }
                requireSnapshots();
            }
        }
        while (!snapshots.isEmpty()) {
            collect();
            retire(new ArrayList<>(snapshots.keySet()).get(random.nextInt(snapshots.size())));
        }
        collect();
        assertEquals(scan(runner.latest(), false).size(), storedValues());
        assertEquals(0, storedDeletions());
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheRowsOfHeldVersionsStay(Store kind) {
        begin(kind);
        TestSeed.check(KeptVersionsTest.class, random -> {
            run(random, false);
            run(random, true);
        });
    }

    /** Most of the versions are between two commits, so that the test needs few of them. */
    @ParameterizedTest
    @EnumSource
    void thirtyThousandVersionsAreKept(Store kind) {
        begin(kind);
        List<Long> written = new ArrayList<>();
        for (int step = 0; step < 30; step++) {
            Txn txn = runner.begin();
            txn.put(key(0), Integer.toString(step).getBytes(UTF_8));
            long version = commit(txn);
            written.add(version);
            clock.passMillis(10);
            Map<String, String> rows = Map.of("k0", Integer.toString(step));
            if (step % 2 == 0) {
                LongStream.range(0, 2_000).forEach(i -> snapshot(version + 2 * i, rows));
            }
        }
        collect();
        restart();
        assertEquals(16, storedValues());
        for (int step = 0; step < 30; step += 2) {
            assertEquals(Map.of("k0", Integer.toString(step)), scan(runner.viewAt(written.get(step) + 1_000), false));
            long between = written.get(step) + 1_001;
            assertThrows(NokvException.class, () -> runner.viewAt(between));
        }
    }
}
