package io.nokv.kv.cluster;

import static io.nokv.kv.World.committed;
import static io.nokv.kv.World.key;
import static io.nokv.kv.World.put;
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
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The versions below a cluster's safe point, when it is upgraded, grown, backed up and copied. */
@Tag(Tier.SYSTEM)
class ClusterRetentionTest {
    private static final KvOptions SHORT = KvOptions.defaults().withRetentionMillis(50).withSafePointIntervalMillis(30);
    private static final List<String> FIRST = List.of("a=1", "z=1");

    private final MemoryLayers layers = new MemoryLayers();
    private MemoryCluster cluster;
    private Timestamp snapshot;
    private Timestamp between;
    private Timestamp last;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ClusterKv kv() {
        return cluster.node(1).kv().store();
    }

    private static Timestamp commit(TransactionalStore store, Mutation... mutations) {
        try (SafePoint.Hold _ = store.holdCurrent("a test")) {
            return committed(
                    store.commit(new WriteSet(store.readVersion(), List.of(mutations), null, Topics.NONE), null));
        }
    }

    /** Writes three versions, and makes the first a snapshot. */
    private void write(TransactionalStore store, MemoryCluster of) {
        of.snapshot = Timestamp.ZERO;
        snapshot = commit(store, put("a", "1"), put("z", "1"));
        of.exact.add(snapshot.value());
        between = commit(store, put("a", "2"), put("z", "2"));
        last = commit(store, put("a", "3"), new Mutation.Delete(key("z")));
    }

    private void start() {
        cluster = new MemoryCluster(3, SHORT, prepared -> prepared.snapshot = Timestamp.ZERO);
        cluster.split(key("m"));
        write(kv(), cluster);
        cluster.snapshot = Timestamp.MAX;
    }

    private void awaitRegions(String what, Predicate<LedRegion> condition) {
        Await.until(what, () -> List.of(key("a"), key("z")).stream().allMatch(key -> {
            LedRegion region = cluster.leaderOf(key).led(key);
            return region != null && condition.test(region);
        }));
    }

    private void awaitCollected() {
        awaitRegions("the safe point to pass", region -> region.safePoint().isAfter(between));
        Await.until("the node to learn it", () -> kv().safePoint().isAfter(between));
    }

    private static void assertTooOld(Runnable read) {
        assertEquals(FailureCode.VERSION_TOO_OLD, assertThrows(NokvException.class, read::run).code());
    }

    private void requireOnlyTheSnapshot(TransactionalStore store) {
        assertEquals(FIRST, rows(store.readerAt(snapshot), false));
        assertTooOld(() -> store.readerAt(between));
        // This reader skips the check of the node, so the region has to reject it.
        assertTooOld(() -> store.readerAtReadVersion(between).get(key("z")));
    }

    @Test
    void aHoldThatComesTooLateIsNotConfirmed() {
        start();
        awaitCollected();
        MemoryNode root = cluster.leaderOf(key("a"));
        MemoryNode other = cluster.node(root.id() % 3 + 1);
        ClusterKv unaware = other.kv().store();
        try (SafePoint.Hold _ = unaware.holdExact(snapshot, "a test")) {
            unaware.confirmHold(snapshot);
        }
        cluster.cutOff.add(other.id());
        cluster.exact.clear();
        Await.until("the root to give up the version",
                () -> !root.kv().store().versions().readable().contains(snapshot));
        try (SafePoint.Hold _ = unaware.holdExact(snapshot, "a test")) {
            cluster.cutOff.clear();
            assertTooOld(() -> unaware.confirmHold(snapshot));
        }
    }

    @Test
    void theSafePointPassesASnapshotAndKeepsOnlyItsVersion() {
        start();
        awaitCollected();
        requireOnlyTheSnapshot(kv());
        assertTooOld(
                () -> kv().commit(new WriteSet(snapshot, List.of(put("a", "lost update")), null, Topics.NONE), null));
        assertTooOld(() -> kv().changedKeys(key("a"), null, between, kv().readVersion()).next());
        HeldBytes estimate = new HeldBytes(new long[]{snapshot.value(), last.value()}, new long[0]);
        kv().sample(estimate);
        assertTrue(estimate.result().getFirst() > 0 && estimate.result().getLast() == 0, estimate.result()::toString);
        try (LocalKv copy = cluster.node(2).copy()) {
            requireOnlyTheSnapshot(copy);
        }
    }

    @Test
    void aServerThatBecomesAClusterKeepsItsSnapshots() {
        cluster = new MemoryCluster(1, SHORT, prepared -> {
            try (LocalKv alone = prepared.node(1).openAlone()) {
                write(alone, prepared);
                alone.protect(new DurableHolds(
                        () -> new ReadableVersions(Timestamp.MAX,
                                VersionRanges.between(snapshot.value(), snapshot.value())),
                        () -> Timestamp.MAX));
                Await.until("the safe point to pass", () -> alone.advanceSafePoint().isAfter(last));
            }
            prepared.snapshot = Timestamp.MAX;
        });
        cluster.split(key("m"));
        awaitCollected();
        requireOnlyTheSnapshot(kv());
    }

    @Test
    void aRunningBackupKeepsItsVersionsWhileTheSafePointPassesIt() {
        start();
        awaitCollected();
        IncrementalBackup backup;
        try (ClusterExport export = kv().export()) {
            cluster.exact.clear();
            Timestamp later = commit(kv(), put("a", "4"), put("z", "4"));
            commit(kv(), put("a", "5"), put("z", "5"));
            awaitRegions("the safe point to pass the backup", region -> region.safePoint().isAfter(later));
            backup = finish(new IncrementalBackup(export.header(), export::read, layers, null, 40));
        }
        awaitRegions("the snapshot to be released", region -> region.readable().kept().isEmpty());

        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs());
            try (Engine engine = Engine.open("db", LocalKv.optionsOf(EngineOptions.defaults(), new VersionFilter()),
                    ports)) {
                new BackupReader(backup.result(), layers).restore(engine);
            }
            try (LocalKv restored = LocalKv.open("db", EngineOptions.defaults(), KvOptions.defaults(), ports)) {
                requireOnlyTheSnapshot(restored);
                assertEquals(List.of("a=3"), rows(restored.readerAt(restored.readVersion()), false));
            }
        }
    }

    @Test
    void aBackupThatHasLostItsHoldFails() {
        start();
        awaitCollected();
        ClusterExport export = kv().export();
        export.close();
        cluster.exact.clear();
        awaitRegions("the snapshot to be released", region -> region.readable().kept().isEmpty());
        assertTooOld(() -> finish(new IncrementalBackup(export.header(), export::read, layers, null, 40)));
    }

    private static IncrementalBackup finish(IncrementalBackup backup) {
        for (boolean more = true; more;) {
            more = backup.step();
        }
        return backup;
    }
}
