package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.backup.IncrementalBackup;
import io.nokv.kv.backup.LayerStore;
import io.nokv.kv.backup.RowExport;
import io.nokv.kv.backup.SliceIndex;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backup of a PostgreSQL store shows the same rows as the store, at every readable version. */
@Tag(Tier.SYSTEM)
final class PostgresExportTest {
    private static final byte[] COUNTER = {'c'};

    private final Random random = new Random(1);
    private final List<byte[]> layers = new ArrayList<>();
    private final LayerStore store = new LayerStore() {
        @Override
        public String put(byte[] layer) {
            layers.add(layer);
            return Integer.toString(layers.size() - 1);
        }

        @Override
        public byte[] get(String name) {
            return layers.get(Integer.parseInt(name));
        }
    };

    private static Ports ports(ThreadScheduler scheduler) {
        return new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs());
    }

    private static long commit(TxnRunner runner, Consumer<Txn> writes) {
        try (Txn txn = runner.begin()) {
            writes.accept(txn);
            return assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
        }
    }

    /** Changes a few keys, some of which are prefixes of others or contain zeros. */
    private long changeAtRandom(TxnRunner runner) {
        return commit(runner, txn -> {
            for (int i = 0; i < 3; i++) {
                byte[] key = Arrays.copyOf(new byte[]{(byte) ('k' + random.nextInt(2))}, 1 + random.nextInt(3));
                byte[] value = new byte[random.nextInt(8) == 0 ? 2_000 : random.nextInt(30)];
                random.nextBytes(value);
                switch (random.nextInt(4)) {
                    case 0 -> txn.delete(key);
                    case 1 -> txn.putExpiring(key, value, 3_000_000);
                    default -> txn.put(key, value);
                }
            }
        });
    }

    private static List<String> rows(TxnRunner runner, long version) {
        List<String> all = new ArrayList<>();
        try (View.Rows rows = runner.viewAt(version).scan(new byte[]{1}, new byte[]{'z'}, false)) {
            while (rows.next()) {
                all.add(Bytes.show(rows.key()) + "@" + rows.version() + "=" + Arrays.hashCode(rows.value()));
            }
        }
        return all;
    }

    private SliceIndex backUp(PostgresKv kv, SliceIndex earlier, int sliceBytes, Runnable meanwhile) {
        try (RowExport export = kv.export()) {
            IncrementalBackup backup = new IncrementalBackup(export.header(), export::read, store, earlier, sliceBytes);
            while (backup.step()) {
                meanwhile.run();
            }
            return backup.result();
        }
    }

    private void assertRestores(SliceIndex index, Map<Long, List<String>> expected, long gone) {
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Ports ports = ports(scheduler);
            try (Engine engine = Engine.open("engine",
                    LocalKv.optionsOf(EngineOptions.defaults(), new VersionFilter()), ports)) {
                new BackupReader(index, store).restore(engine);
            }
            try (KvTxnRunner restored = KvTxnRunner.open("engine", EngineOptions.defaults(), KvOptions.defaults(),
                    ports)) {
                expected.forEach((version, rows) -> assertEquals(rows, rows(restored, version), "at " + version));
                assertThrows(NokvException.class, () -> rows(restored, gone));
            }
        }
    }

    @Test
    void itHasTheSnapshotsAndTheHistory() {
        try (ThreadScheduler scheduler = new ThreadScheduler(2);
                KvTxnRunner runner = new KvTxnRunner(InstalledPostgres.shared()
                        .openStore(address -> PostgresKv.open(address, null, 1 << 20, "a test",
                                KvOptions.defaults().withRetentionMillis(1), ports(scheduler), _ -> {})))) {
            PostgresKv kv = (PostgresKv) runner.store();
            kv.protect(DurableHolds.NONE);
            Map<Long, List<String>> expected = new TreeMap<>();
            long gone = changeAtRandom(runner);
            for (int i = 1; i <= 30; i++) {
                long version = changeAtRandom(runner);
                if (i % 6 == 3) {
                    var _ = runner.history().retain(version, "a snapshot");
                    expected.put(version, rows(runner, version));
                }
            }
            long last = changeAtRandom(runner);
            Await.until("the safe point to pass", () -> {
                kv.collectGarbage();
                return kv.safePoint().value() > last;
            });
            List<Long> history = new ArrayList<>();
            IntStream.range(0, 30).forEach(_ -> history.add(changeAtRandom(runner)));
            commit(runner, txn -> txn.put(COUNTER, new CounterRecord(new byte[3], 0L).encode()));
            try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
                // Additions that share a batch also share a row of the database.
                IntStream.range(0, 40).mapToObj(_ -> CompletableFuture.supplyAsync(
                        () -> commit(runner, txn -> txn.add(COUNTER, List.of(CounterRecord.Delta.add(0, 1)))), threads))
                        .toList().forEach(added -> history.add(added.join()));
            }
            history.forEach(version -> expected.put(version, rows(runner, version)));
            // Small pages start among the versions of one key.
            SliceIndex first = backUp(kv, null, 300, () -> changeAtRandom(runner));
            assertRestores(first, expected, gone);

            // More keys and more versions than one query returns.
            for (int round = 0; round < 6; round++) {
                byte[] value = {(byte) round};
                long version = commit(runner, txn -> IntStream.range(0, 600)
                        .forEach(i -> txn.put(new byte[]{'m', (byte) (i >> 8), (byte) i}, value)));
                expected.put(version, rows(runner, version));
            }
            SliceIndex second = backUp(kv, first, IncrementalBackup.SLICE_BYTES, () -> {});
            assertRestores(second, expected, gone);
            int stored = layers.size();
            assertTrue(backUp(kv, second, IncrementalBackup.SLICE_BYTES, () -> {}).isComplete());
            assertEquals(stored, layers.size(), "unchanged rows are not stored again");
        }
    }
}
