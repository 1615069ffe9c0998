package io.nokv.sim.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.exec.ColumnReads;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stores of a cluster reuse the files of their column caches, and notice the writes that arrive through other nodes. */
@Tag(Tier.INTEGRATION)
final class StoreColumnsTest {
    private static final Set<Field> FIELDS = EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE, Field.SIZE, Field.MTIME);
    private static final int DIRECTORIES = 6;

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);

    private SimulatedCluster cluster(int nodes) {
        SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(nodes).withNamespace();
        return new SimulatedCluster(world, new SimulatedCluster.Settings(usual.shape(), usual.kv(),
                ExecutorOptions.DEFAULT.withColumnCache(1 << 20, 64).withColumnFileBytes(1 << 20), usual.coordinator(),
                usual.memtableBytes()), PlantedBug.NONE);
    }

    /** Fills each directory with more than a page of files, and returns a file of the first that has a link in each. */
    private static long fill(SimulatedCluster cluster, List<Long> directories) {
        return cluster.on(1, process -> {
            directories.forEach(directory -> process.namespace().transact(
                    IntStream.range(0, 70).mapToObj(i -> SpreadMount.newFile(directory, "f" + i)).toList(), null));
            long file = process.namespace().lookup(MOUNT, directories.getFirst(), FileName.of("f0"), 0).inode();
            directories.forEach(directory -> process.namespace()
                    .apply(new Mutation.Link(MOUNT, file, directory, FileName.of("link")), null));
            return file;
        });
    }

    private static void scan(SimulatedCluster cluster, long node, boolean inFragments) {
        cluster.on(node, process -> {
            try (NamespaceView view = process.namespace().view(0)) {
                assertEquals(inFragments, ColumnWorkload.compareFragments(view, FIELDS, Integer.MAX_VALUE));
                ColumnReads.compareScan(view, EntryRange.ALL, FIELDS);
            }
            return true;
        });
    }

    private static Set<String> files(SimulatedCluster cluster) {
        Set<String> files = new TreeSet<>();
        for (ClusterProcess process : cluster.serving()) {
            files.addAll(cluster.on(process.id(), _ -> process.node().ports().vfs().exists("columns")
                    ? process.node().ports().vfs().list("columns").stream().filter(name -> name.endsWith(".col"))
                            .map(name -> process.id() + "/" + name).toList()
                    : List.of()));
        }
        return files;
    }

    private static void resize(SimulatedCluster cluster, long node, long file, long size) {
        cluster.on(node, process -> process.namespace()
                .apply(new Mutation.SetAttr(MOUNT, file, null, null, null, size, null, null, null), null));
    }

    @Test
    void aStoreReusesItsFilesAfterACrash() {
        SimulatedCluster cluster = cluster(3);
        world.run(() -> {
            List<Long> directories = new SpreadMount(cluster, DIRECTORIES).directories();
            long file = fill(cluster, directories);
            scan(cluster, 3, false);
            Set<String> before = files(cluster);
            assertTrue(before.size() >= DIRECTORIES, before::toString);
            // The manifest is saved in the background.
            cluster.await("the manifest exists",
                    () -> cluster.on(3, process -> process.node().ports().vfs().exists("columns/MANIFEST")));
            StoreMachine machine = cluster.stores().machine(3);
            long other = cluster.on(1,
                    process -> process.namespace().lookup(MOUNT, directories.get(2), FileName.of("f5"), 0).inode());
            // As the operating system does after some seconds.
            cluster.on(3, process -> {
                Vfs vfs = process.node().ports().vfs();
                for (String name : vfs.list("columns")) {
                    try (VfsFile written = vfs.open("columns/" + name, Vfs.Mode.READ_WRITE)) {
                        written.sync();
                    }
                }
                vfs.syncDir("columns");
                vfs.syncDir("");
                return true;
            });
            machine.crash();
            cluster.pause(3 * SECOND);
            resize(cluster, 1, other, 7);
            machine.start().await();
            cluster.await("all nodes serve", () -> cluster.serving().size() == 3);
            cluster.lead(MountKeys.of(directories.get(3)), 3);
            scan(cluster, 3, false);
            before.removeAll(files(cluster));
            assertTrue(before.size() <= 2, () -> "rebuilt " + before);
            resize(cluster, 2, file, 9);
            scan(cluster, 3, false);
        });
    }

    @Test
    void theNodeThatRanALoadFillsItsCache() {
        SimulatedCluster cluster = cluster(3);
        world.run(() -> {
            List<Long> directories = new SpreadMount(cluster, DIRECTORIES).directories();
            cluster.on(1, process -> directories.stream().map(directory -> process.namespace()
                    .transact(IntStream.range(0, 200).mapToObj(i -> SpreadMount.newFile(directory, "f" + i)).toList(),
                            null))
                    .toList());
            cluster.pause(5 * SECOND);
            Set<String> filled = files(cluster);
            assertTrue(filled.size() >= DIRECTORIES, filled::toString);
            cluster.on(2, process -> process.namespace().apply(SpreadMount.newFile(directories.get(4), "new"), null));
            cluster.on(1, process -> {
                try (NamespaceView view = process.namespace().view(0)) {
                    ColumnReads.compareScan(view, EntryRange.ALL, EnumSet.of(Field.PARENT, Field.INODE, Field.SIZE));
                }
                return true;
            });
            filled.removeAll(files(cluster));
            assertTrue(filled.size() <= 2, () -> "rebuilt " + filled);
        });
    }

    @Test
    void fragmentsUseTheCacheAndNoticeWritesInOtherRegions() {
        SimulatedCluster cluster = cluster(5);
        world.run(() -> {
            List<Long> directories = new SpreadMount(cluster, DIRECTORIES).directories();
            long file = fill(cluster, directories);
            long node = cluster.serving().stream()
                    .min(Comparator
                            .comparingInt(process -> cluster.stores().machine(process.id()).store().regions().size()))
                    .orElseThrow().id();
            scan(cluster, node, true);
            Set<String> before = files(cluster);
            assertTrue(before.size() >= DIRECTORIES, before::toString);
            scan(cluster, node, true);
            assertTrue(files(cluster).containsAll(before), "no chunk is rebuilt");
            resize(cluster, 2, file, 9);
            scan(cluster, node, true);
            cluster.on(1, process -> process.namespace().apply(SpreadMount.newFile(directories.get(4), "new"), null));
            scan(cluster, node, true);
        });
    }
}
