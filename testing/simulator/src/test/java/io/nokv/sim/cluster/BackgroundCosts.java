package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.kv.KvOptions;
import io.nokv.kv.backup.Row;
import io.nokv.kv.backup.SliceIndex;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.sim.cluster.SimulatedCluster.Settings;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the messages of an idle cluster, of row locks, of backups, and of collecting blobs and the trash. */
abstract class BackgroundCosts {
    private static final long RETENTION_MILLIS = 22_000;
    private static final int IDLE_SECONDS = 10;
    private static final int FILES = 30;
    private static final Set<NodeCall> READS = EnumSet.of(NodeCall.GET, NodeCall.SCAN, NodeCall.READ_RANGES);

    @Test
    void backgroundWorkAndRowLocksStayLocal() {
        for (int stores : CountedCluster.sizes()) {
            Settings usual = Settings.production(stores).withNamespace();
            CountedCluster.run(new Settings(usual.shape(), KvOptions.defaults().withRetentionMillis(RETENTION_MILLIS),
                    ExecutorOptions.DEFAULT.withTrashMillis(0), usual.coordinator(), usual.memtableBytes()),
                    PlantedBug.NONE, counted -> {
                        counted.cluster().running().forEach(ClusterProcess::syncReplicas);
                        counted.cluster().running().forEach(ClusterProcess::connectRowLocks);
                        long directory = counted.mount().directories().getLast();
                        BlobId blob = dropBlob(counted, directory);
                        countIdle(counted);
                        countCompleteVersions(counted);
                        countRowLocks(counted, directory);
                        countBlobCollection(counted, directory, blob);
                        fill(counted);
                        countBackup(counted);
                        countReclaiming(counted);
                        return stores;
                    });
        }
    }

    private static long create(CountedCluster counted, long directory, String name) {
        return counted.cluster().on(counted.mount().leaderOf(directory),
                process -> process.namespace().apply(SpreadMount.newFile(directory, name), null).entry().inode());
    }

    private static int count(Traffic traffic, NodeCall kind) {
        return traffic.byKind().getOrDefault(kind, 0);
    }

    private static void print(CountedCluster counted, String what, Object value) {
        System.out.println(counted.stores() + " stores, " + what + ": " + value);
    }

    /** Leaves a blob whose last reference is dropped. */
    private static BlobId dropBlob(CountedCluster counted, long directory) {
        long file = create(counted, directory, "blob");
        return counted.cluster().on(counted.mount().leaderOf(directory), process -> {
            BlobId blob = process.namespace().contents().beginUploads(MOUNT, directory, 1, 0).blobs().getFirst();
            process.namespace().apply(
                    new Mutation.WriteContent(MOUNT, file, new ContentChange.Write(List.of(new Extent(0, 1, blob, 0)))),
                    null);
            process.namespace().apply(new Mutation.Unlink(MOUNT, directory, FileName.of("blob")), null);
            return blob;
        });
    }

    private static void countIdle(CountedCluster counted) {
        counted.cluster().pause(5 * SECOND);
        Traffic idle = counted.countFor(IDLE_SECONDS * SECOND);
        print(counted, "idle for " + IDLE_SECONDS + " s", idle.byKind());
        assertTrue(count(idle, NodeCall.CATCH_UP) <= counted.stores(), "at most one survey: " + idle.byKind());
        assertTrue(count(idle, NodeCall.SURVEY) <= 2 * IDLE_SECONDS * counted.stores(), idle.byKind()::toString);
        assertTrue(idle.only(call -> READS.contains(call.kind())).regions().size() <= 2,
                "the blob collector reads at most the root and the mount's first region");
    }

    private static void countCompleteVersions(CountedCluster counted) {
        SimulatedCluster cluster = counted.cluster();
        long directory = counted.mount().directories().getFirst();
        int seconds = 2;
        long[] version = {0};
        Traffic busy = Traffic.during(cluster, () -> {
            for (int i = 0; i < 10 * seconds; i++) {
                Mutation create = SpreadMount.newFile(directory, "busy" + i);
                version[0] = cluster.on(counted.mount().leaderOf(directory),
                        process -> process.namespace().apply(create, null).version());
                cluster.pause(SECOND / 10);
            }
        });
        print(counted, "busy for " + seconds + " s", busy.byKind());
        assertEquals(Set.of(counted.mount().rootLeader()),
                Set.copyOf(busy.only(call -> call.kind() == NodeCall.CATCH_UP)
                        .calls().stream().map(Traffic.Call::caller).toList()));
        assertTrue(count(busy, NodeCall.CATCH_UP) <= 3 * seconds * counted.stores(), busy.byKind()::toString);
        cluster.pause(SECOND);
        cluster.stores().machines().forEach(machine -> assertTrue(
                CompleteVersion.read(machine.engine()).version().value() >= version[0], "node " + machine.id()));
    }

    private static void countRowLocks(CountedCluster counted, long directory) {
        long file = create(counted, directory, "locked");
        long home = counted.mount().leaderOf(directory);
        long node = counted.mount().leaderOf(counted.mount().directoryApartFrom(home, counted.mount().rootLeader()));
        // The first requests announce that locks are in use, and create the region's table.
        for (Mode mode : List.of(Mode.EXCLUSIVE, Mode.WRITE)) {
            counted.count(node, namespace -> lock(namespace, file, mode));
        }
        for (Mode mode : Mode.values()) {
            Traffic traffic = counted.count(node, namespace -> lock(namespace, file, mode));
            print(counted, "a " + mode + " lock", traffic.byKind());
            assertEquals(2, count(traffic, NodeCall.ROW_LOCKS), "one call to lock and one to release");
            assertEquals(Set.of(home), traffic.callees());
        }
    }

    private static void lock(Namespace namespace, long file, Mode mode) {
        try (NamespaceTxn txn = ((LocalNamespace) namespace).begin()) {
            assertEquals(List.of(Outcome.LOCKED),
                    txn.lockRows(new RowLockRequest(MOUNT, List.of(file), mode, Policy.NOWAIT, 0)));
        }
    }

    private static void countBlobCollection(CountedCluster counted, long directory, BlobId blob) {
        Traffic traffic = counted.countFor(RETENTION_MILLIS / 2 * SimulatedCluster.MILLI)
                .only(call -> call.region() != 0 && call.kind() != NodeCall.REPORT_HOLDS);
        print(counted, "the release of a blob", traffic.byKind());
        assertEquals(List.of(blob),
                counted.cluster().on(1, process -> process.namespace().contents().released(MOUNT, null, 10)));
        assertTrue(traffic.regions().size() <= 3, "the root, the first region and the blob's: " + traffic.regions());
        assertEquals(List.of(),
                traffic.only(call -> READS.contains(call.kind()) && call.region() == counted.regionOf(directory))
                        .calls(),
                "only its leader reads the region");
    }

    private static void fill(CountedCluster counted) {
        for (long directory : counted.mount().directories()) {
            counted.cluster().on(counted.mount().leaderOf(directory), process -> process.namespace().transact(
                    IntStream.range(0, FILES).mapToObj(i -> SpreadMount.newFile(directory, "f" + i)).toList(), null));
        }
    }

    private static void countBackup(CountedCluster counted) {
        SimulatedCluster cluster = counted.cluster();
        Map<Long, Long> received = new TreeMap<>();
        Runnable stop = cluster.calls().observe(message -> {
            if (message.isResponse(NodeCall.EXPORT_VERSIONS)) {
                received.merge(message.caller(), (long) message.bytes().length, Long::sum);
            }
        });
        BackupLayers fetched = new BackupLayers();
        SliceIndex plain = cluster.on(1, process -> fetched.backUp(process.store(), 2_000));
        long all = received.get(1L);
        received.clear();
        BackupLayers direct = new BackupLayers();
        cluster.running().forEach(process -> process.kv().shareBackups(direct));
        SliceIndex[] index = new SliceIndex[1];
        Traffic traffic = Traffic.during(cluster,
                () -> index[0] = cluster.on(1, process -> direct.backUp(process.store(), 2_000)));
        stop.run();
        long busiest = received.values().stream().mapToLong(Long::longValue).max().orElse(0);
        print(counted, "a backup", traffic.byKind() + "; a node receives at most " + busiest + " of " + all + " bytes");
        assertTrue(busiest < 2 * all / counted.stores(), busiest + " of " + all);
        assertTrue(traffic.only(call -> call.kind() == NodeCall.WRITE_SLICES).callees().size() > counted.stores() / 2);
        assertEquals(keys(plain, fetched), keys(index[0], direct));
    }

    private static List<String> keys(SliceIndex index, BackupLayers layers) {
        return index.slices().stream().flatMap(slice -> slice.load(layers).stream()).map(Row::key)
                .map(Arrays::toString).toList();
    }

    private static void countReclaiming(CountedCluster counted) {
        SimulatedCluster cluster = counted.cluster();
        List<Long> directories = counted.mount().directories();
        long top = cluster.on(1, process -> {
            long inode = process.namespace().apply(SpreadMount.mkdir(Namespace.ROOT_INODE, "top"), null).entry()
                    .inode();
            for (int i = 0; i < directories.size(); i++) {
                FileName name = FileName.of("d" + i);
                process.namespace().apply(new Mutation.Rename(MOUNT, Namespace.ROOT_INODE, name, MOUNT, inode, name,
                        Mutation.RenameMode.NO_REPLACE), null);
            }
            return inode;
        });
        long mountLeader = cluster.awaitLeader(MountKeys.start()).process().id();
        long trashLeader = counted.mount().leaderOf(Inodes.RECLAIMED);
        Traffic traffic = Traffic.during(cluster, () -> {
            cluster.on(trashLeader, process -> process.namespace()
                    .apply(new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of("top")), null));
            cluster.await("directory " + top + " is reclaimed", () -> cluster.on(trashLeader,
                    process -> process.namespace().getAttr(MOUNT, Inodes.RECLAIMED, 0).linkCount() == 2));
        });
        print(counted, "reclaiming " + directories.size() + " directories", traffic.byKind());
        Traffic sent = traffic.only(call -> call.caller() == mountLeader);
        assertTrue(count(sent, NodeCall.RECLAIM) <= directories.size() + 8, sent.byKind()::toString);
        // Each region locks its entries in "top", so the leader of "top" checks the status of their transactions. It may lead the mount too.
        Set<NodeCall> expected = counted.mount().leaderOf(top) == mountLeader
                ? EnumSet.of(NodeCall.RECLAIM, NodeCall.STATUS, NodeCall.STATUSES)
                : EnumSet.of(NodeCall.RECLAIM);
        assertFalse(sent.only(call -> !expected.contains(call.kind())).regions().size() > 8,
                () -> "the mount's leader neither reads nor writes the other regions: " + sent.byKind());
        assertTrue(sent.only(call -> call.kind() == NodeCall.RECLAIM).callees().size() >= counted.stores() - 2);
    }
}
