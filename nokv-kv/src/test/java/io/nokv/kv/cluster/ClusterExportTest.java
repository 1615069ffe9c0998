package io.nokv.kv.cluster;

import static io.nokv.kv.World.committed;
import static io.nokv.kv.World.key;
import static io.nokv.kv.World.put;
import static io.nokv.kv.World.text;
import static io.nokv.kv.cluster.ClusterKvTest.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.backup.IncrementalBackup;
import io.nokv.kv.backup.SliceIndex;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups of three regions, restored into a single store. */
@Tag(Tier.SYSTEM)
class ClusterExportTest {
    private static final int ROWS = 6_000;
    private static final int SLICE_BYTES = 16 << 10;

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final MemoryLayers layers = new MemoryLayers();
    private MemoryCluster cluster;
    private SliceIndex index;
    private long transferred;

    private void start(KvOptions options) {
        cluster = new MemoryCluster(3, options);
        cluster.snapshot = Timestamp.ZERO;
        cluster.split(key(name(ROWS / 3)));
        cluster.split(key(name(2 * ROWS / 3)));
        commit(1, row -> put(name(row), valueOf(row)));
    }

    @AfterEach
    void stop() {
        cluster.close();
        scheduler.close();
    }

    private static String name(int row) {
        return "k%05d".formatted(row);
    }

    /** Values do not compress. A few are stored apart from their write records. */
    private static String valueOf(int row) {
        return UUID.nameUUIDFromBytes(key(name(row))).toString().repeat(row % 1_000 == 1 ? 50 : 1);
    }

    private ClusterKv kv() {
        return cluster.node(1).kv().store();
    }

    /** Changes every {@code step}th row. */
    private Timestamp commit(int step, IntFunction<Mutation> mutation) {
        return committed(kv().commit(new WriteSet(kv().readVersion(),
                IntStream.iterate(0, row -> row < ROWS, row -> row + step).mapToObj(mutation).toList(),
                new Annotation(key("every " + step), 1), Topics.NONE), null));
    }

    /** Makes the next backup, and returns the bytes that it has transferred in both directions. */
    private long backUp(IntConsumer afterStep) {
        transferred = 0;
        try (ClusterExport export = kv().export()) {
            IncrementalBackup backup = new IncrementalBackup(export.header(), request -> {
                byte[] response = export.read(request);
                transferred += request.length + response.length;
                return response;
            }, layers, index, SLICE_BYTES);
            for (int step = 0; backup.step(); step++) {
                afterStep.accept(step);
            }
            index = SliceIndex.decode(backup.result().encode());
        }
        return transferred;
    }

    private LocalKv restore() {
        Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs());
        EngineOptions small = EngineOptions.defaults().withWalSegmentBytes(1 << 20);
        try (Engine engine = Engine.open("db", LocalKv.optionsOf(small, new VersionFilter()), ports)) {
            new BackupReader(index, layers).restore(engine);
        }
        return LocalKv.open("db", small, KvOptions.defaults(), ports);
    }

    private static List<String> changes(TransactionalStore store, Timestamp after, Timestamp last) {
        List<String> all = new ArrayList<>();
        try (CommittedChanges changes = store.changes(after, last)) {
            while (changes.next()) {
                all.add(changes.commitTs() + " " + text(changes.annotation()));
            }
        }
        return all;
    }

    @Test
    void aBackupHasOneVersionWithItsHistoryWhileRegionsChangeAndLeadersDie() {
        start(KvOptions.defaults());
        Timestamp first = kv().readVersion();
        commit(7, row -> put(name(row), "second"));
        Timestamp last = commit(11, row -> new Mutation.Delete(key(name(row))));
        cluster.lead(key(name(ROWS - 1)), cluster.node(3));
        backUp(step -> {
            switch (step) {
                case 0 -> commit(5, row -> put(name(row), "too late"));
                case 1 -> cluster.split(key(name(ROWS / 2)));
                case 2 -> cluster.merge(key(name(ROWS / 3)));
                case 3 -> cluster.node(3).kill();
                default -> {}
            }
        });
        try (LocalKv restored = restore()) {
            assertEquals(rows(kv().readerAt(last), false), rows(restored.readerAt(restored.readVersion()), false));
            assertEquals(rows(kv().readerAt(first), false), rows(restored.readerAt(first), false));
            assertEquals(2, changes(restored, first, restored.readVersion()).size());
            assertEquals(changes(kv(), first, last), changes(restored, first, last));
        }
        BackupReader reader = new BackupReader(index, layers);
        assertEquals(Set.copyOf(index.slices().getLast().layers()),
                reader.layersOf(List.of(index.rangeOf(index.slices().size() - 1))));
        assertTrue(reader.layersOf(List.of(KeyRange.ALL)).size() > index.slices().getLast().layers().size());
        assertEquals(FailureCode.INVALID_ARGUMENT, assertThrows(NokvException.class, () -> {
            try (ClusterExport export = kv().export()) {
                export.read(new byte[]{1, 2, 3});
            }
        }).code());
    }

    @Test
    void aLaterBackupCostsWhatChangedEvenIfTheHistoryIsGone() {
        start(KvOptions.defaults().withRetentionMillis(0).withSafePointIntervalMillis(20));
        long full = backUp(_ -> {});
        long stored = layers.bytes();
        assertTrue(backUp(_ -> {}) < full / 20, () -> transferred + " of " + full);
        assertTrue(layers.bytes() < stored + 100, "nothing has changed");

        commit(100, row -> put(name(row), "changed"));
        cluster.snapshot = kv().readVersion();
        Timestamp deleted = commit(300, row -> new Mutation.Delete(key(name(row + 1))));
        List<String> atSnapshot = rows(kv().readerAt(cluster.snapshot), false);
        assertTrue(backUp(_ -> {}) < full / 10, () -> transferred + " of " + full);
        try (LocalKv restored = restore()) {
            assertEquals(atSnapshot, rows(restored.readerAt(cluster.snapshot), false));
        }

        Timestamp collected = commit(400, row -> new Mutation.Delete(key(name(row + 2))));
        cluster.snapshot = collected;
        Await.until("the safe point", () -> kv().safePoint().equals(collected));
        assertTrue(backUp(_ -> {}) < full / 3, () -> transferred + " of " + full);
        assertTrue(layers.bytes() < stored + stored / 20, () -> layers.bytes() + " after " + stored);
        try (LocalKv restored = restore()) {
            assertEquals(rows(kv().readerAt(kv().readVersion()), false),
                    rows(restored.readerAt(restored.readVersion()), false));
            assertEquals(FailureCode.VERSION_TOO_OLD,
                    assertThrows(NokvException.class, () -> restored.readerAt(deleted)).code());
        }
    }
}
