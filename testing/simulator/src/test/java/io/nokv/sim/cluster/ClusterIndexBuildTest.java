package io.nokv.sim.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Range;
import io.nokv.raft.store.RaftStore;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The build of an index on columns while all nodes of a cluster change the rows that it has read, and its removal by range. */
@Tag(Tier.INTEGRATION)
final class ClusterIndexBuildTest {
    private static final int NODES = 3;
    private static final int FILES = 100;
    private static final int MANY_FILES = 5_000;

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);

    @Test
    void concurrentChangesLeaveNoStaleOrMissingEntry() {
        SimulatedCluster cluster = new SimulatedCluster(world,
                SimulatedCluster.Settings.production(NODES).withNamespace(), PlantedBug.NONE);
        world.run(() -> {
            List<Long> directories = new SpreadMount(cluster, NODES).directories();
            directories.forEach(directory -> cluster.on(1, process -> process.namespace().transact(
                    IntStream.range(0, FILES).mapToObj(i -> SpreadMount.newFile(directory, "f" + i)).toList(), null)));
            List<Promise<Boolean>> writers = IntStream.range(0, NODES).mapToObj(
                    i -> cluster.attempt(cluster.process(i + 1), process -> change(process, directories.get(i))))
                    .toList();
            createIndex(cluster);
            writers.forEach(writer -> assertTrue(writer.await()));
            assertEquals(List.of(), cluster.on(1, process -> Fsck.findings(process.runner().latest(), 5)));
        });
    }

    @Test
    void aDropWaitsForReadersAndALateErasureSparesTheNextIndex() {
        SimulatedCluster cluster = new SimulatedCluster(world,
                SimulatedCluster.Settings.production(NODES).withNamespace()
                        .withKv(KvOptions.defaults().withRetentionMillis(5_000).withSafePointIntervalMillis(1_000)),
                PlantedBug.NONE);
        long[] proposedBytes = {0};
        cluster.wrapRaftStores((store, _) -> Proxies.of(RaftStore.class, (_, method, arguments) -> {
            proposedBytes[0] += method.getName().equals("propose") ? ((byte[]) arguments[1]).length : 0;
            return method.invoke(store, arguments);
        }));
        world.run(() -> {
            long directory = new SpreadMount(cluster, NODES).directories().getFirst();
            cluster.on(1, process -> process.namespace().transact(
                    IntStream.range(0, MANY_FILES).mapToObj(i -> SpreadMount.newFile(directory, "f" + i)).toList(),
                    null));
            createIndex(cluster);
            Span span = Span.ofPrefix(new ColumnIndexRows(1, listed(cluster).getFirst()).prefix());
            List<byte[]> keys = keys(cluster, span);
            byte[] middle = keys.get(keys.size() / 2);
            cluster.split(middle);
            long other = cluster.awaitLeader(MountKeys.start()).process().id() % NODES + 1;
            cluster.lead(middle, other);
            BackupLayers backups = new BackupLayers();
            assertEquals(keys.size(), backUp(cluster, backups, span));
            History.Retention reader = cluster.on(other,
                    process -> process.runner().history().retain(process.runner().readVersion(), "reader"));
            cluster.on(1, process -> {
                process.namespace().columnIndexes().drop(MOUNT, "i");
                return true;
            });
            cluster.pause(70 * SimulatedCluster.SECOND);
            assertEquals(keys.size(), keys(cluster, span).size(), "while another node reads a version with the index");

            Promise<SimCalls.Message> late = cluster.calls().holdNext(message -> message.isRequest(NodeCall.ERASE));
            reader.close();
            SimCalls.Message erasure = late.await();
            assertEquals(keys.size() - keys.size() / 2, backUp(cluster, backups, span), "one of two regions is erased");
            proposedBytes[0] = 0;
            erasure.reset();
            cluster.await("the index is gone", () -> listed(cluster).isEmpty());
            assertEquals(0, keys(cluster, span).size());
            assertTrue(proposedBytes[0] < MANY_FILES, proposedBytes[0] + " bytes of Raft log");
            assertEquals(0, backUp(cluster, backups, span));

            createIndex(cluster);
            erasure.release();
            cluster.pause(SimulatedCluster.SECOND);
            cluster.lead(middle, other % NODES + 1);
            assertEquals(List.of(), cluster.on(1, process -> Fsck.findings(process.runner().latest(), 5)));
        });
    }

    /** Makes an incremental backup, and returns how many row versions it has in {@code span}. */
    private static long backUp(SimulatedCluster cluster, BackupLayers backups, Span span) {
        Range stored = VersionedKey.versionsBetween(span.from(), span.to());
        return cluster.on(1, process -> backups.backUp(process.store(), 64 << 10)).slices().stream()
                .flatMap(slice -> slice.load(backups).stream())
                .filter(row -> !row.isChange() && stored.contains(row.key())).count();
    }

    private static void createIndex(SimulatedCluster cluster) {
        cluster.on(1, process -> {
            process.namespace().columnIndexes().create(MOUNT, "i", "files",
                    List.of(new ColumnIndex.Key(IndexedColumn.NAME, false)));
            return true;
        });
        cluster.await("the index is ready", () -> listed(cluster).getFirst().state() == MountRecord.IndexState.READY);
    }

    private static List<MountRecord.Index> listed(SimulatedCluster cluster) {
        return cluster.on(1, process -> Mounts.state(process.runner().latest(), 1, MOUNT).record().indexes());
    }

    private static List<byte[]> keys(SimulatedCluster cluster, Span span) {
        return cluster.on(1, process -> {
            List<byte[]> keys = new ArrayList<>();
            try (View.Rows rows = process.runner().latest().scan(span.from(), span.to(), false)) {
                while (rows.next()) {
                    keys.add(rows.key());
                }
            }
            return keys;
        });
    }

    /** Renames or deletes each file once, so that no later change repairs a stale entry. */
    private static void change(ClusterProcess process, long directory) {
        for (int i = 0; i < FILES; i++) {
            FileName name = FileName.of("f" + i);
            process.namespace().apply(i % 2 == 0
                    ? new Mutation.Unlink(MOUNT, directory, name)
                    : new Mutation.Rename(MOUNT, directory, name, MOUNT, directory, FileName.of("g" + i),
                            Mutation.RenameMode.NO_REPLACE),
                    null);
        }
    }
}
