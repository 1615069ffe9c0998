package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Operations on whole trees make calls between nodes per region and batch, and never per directory. They run on a store that lacks some regions. */
@Tag(Tier.INTEGRATION)
class TreeBatchingTest {
    private static final int LEAVES = Tier.size(600, 10_000);
    private static final int MIDDLE = LEAVES / 4;
    private static final int TOP = 20;
    /** More entries than the first round of a walk fetches. */
    private static final int LARGE = Tier.size(0, 20_000);
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final XattrName LABEL = XattrName.of("user.label");
    private static final Set<NodeCall> COUNTED = EnumSet.of(NodeCall.GET, NodeCall.SCAN, NodeCall.READ_RANGES,
            NodeCall.CLAIM, NodeCall.COMMIT,
            NodeCall.PREWRITE, NodeCall.RESOLVE, NodeCall.STATUS, NodeCall.CHANGES);

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final SimulatedCluster cluster = new SimulatedCluster(world,
            SimulatedCluster.Settings.production(5).withNamespace(), PlantedBug.NONE);
    private final List<String> tooMany = new ArrayList<>();
    private long node;

    private <T> T batched(String name, Function<NamespaceExecutor, T> operation) {
        Map<NodeCall, Integer> calls = new EnumMap<>(NodeCall.class);
        Runnable stop = cluster.calls().observe(message -> {
            if (COUNTED.contains(message.call()) && message.isRequest(message.call())) {
                calls.merge(message.call(), 1, Integer::sum);
            }
        });
        T result = cluster.on(node, process -> operation.apply(process.namespace()));
        stop.run();
        int total = calls.values().stream().mapToInt(Integer::intValue).sum();
        System.out.println(name + " of " + (TOP + MIDDLE + LEAVES) + " directories: " + total + " calls " + calls);
        if (total == 0 || total > (TOP + MIDDLE + LEAVES) / 2) {
            tooMany.add(name + ": " + calls);
        }
        return result;
    }

    /** Runs {@code count} steps in transactions of 1,000, as an import does, and returns their inodes. */
    private static List<Long> apply(Namespace namespace, int count, IntFunction<Mutation> step) {
        return IntStream.range(0, count).mapToObj(step).gather(Gatherers.windowFixed(1_000))
                .flatMap(steps -> namespace.transact(steps, null).stream())
                .map(result -> result.entry().inode()).toList();
    }

    private static <T> List<T> all(Rows<T> rows) {
        try (rows) {
            return Stream.generate(rows::next).takeWhile(Objects::nonNull).toList();
        }
    }

    private static List<String> paths(LocalNamespace namespace, long directory) {
        try (NamespaceView view = namespace.view(0)) {
            return all(view.walk(MOUNT, directory, 0)).stream()
                    .map(entry -> new String(entry.path(), StandardCharsets.UTF_8)).toList();
        }
    }

    /** Walks as SUBTREE does, and returns the number of entries. */
    private static int count(LongFunction<Rows<EntryBlock>> scans, long directory) {
        int count = 0;
        try (Rows<EntryBlock> blocks = scans.apply(directory)) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                for (int i = 0; i < block.count(); i++) {
                    count += 1 + (block.numbers(EntryBlock.Field.TYPE)[i] == FileType.DIRECTORY.code()
                            ? count(scans, block.numbers(EntryBlock.Field.INODE)[i])
                            : 0);
                }
            }
        }
        return count;
    }

    @Test
    void treeOperationsAreBatchedByRegion() {
        world.run(this::run);
        assertEquals(List.of(), tooMany);
    }

    private void run() {
        SpreadMount spread = new SpreadMount(cluster, 5);
        long tree = spread.directories().getFirst();
        node = cluster.serving().stream()
                .filter(process -> spread.regionOf(MountKeys.of(tree)).peerOn(process.id()) == null)
                .min(Comparator
                        .comparingInt(process -> cluster.stores().machine(process.id()).store().regions().size()))
                .orElseThrow().id();
        cluster.on(node, process -> process.namespace().setQuota(MOUNT, tree, 1L << 40, 1_000_000_000));
        List<Long> leaves = batched("mkdir", namespace -> {
            List<Long> top = apply(namespace, TOP, i -> SpreadMount.mkdir(tree, "a" + i));
            List<Long> middle = apply(namespace, MIDDLE, i -> SpreadMount.mkdir(top.get(i % TOP), "b" + i));
            return apply(namespace, LEAVES, i -> SpreadMount.mkdir(middle.get(i % MIDDLE), "c" + i));
        });
        List<Long> files = batched("create", namespace -> apply(namespace, LEAVES + LARGE,
                i -> SpreadMount.newFile(leaves.get(i < LEAVES ? i : 1), "f" + i)));
        batched("setxattr and link", namespace -> List.of(
                apply(namespace, LEAVES,
                        i -> new Mutation.SetXattr(MOUNT, files.get(i), LABEL, new byte[]{(byte) i},
                                Mutation.XattrMode.ANY)),
                apply(namespace, LEAVES / 2,
                        i -> new Mutation.Link(MOUNT, files.get(i), leaves.get(LEAVES - 1 - i), FileName.of("link")))));
        read(tree, leaves, files);
        change(tree, leaves);
    }

    private void read(long tree, List<Long> leaves, List<Long> files) {
        int entries = TOP + MIDDLE + LEAVES + files.size() + LEAVES / 2;
        List<String> paths = batched("walk", namespace -> paths(namespace, tree));
        assertEquals(entries, paths.size());
        assertEquals(paths.stream().sorted(Comparator.comparing(path -> path.replace('/', '\0'))).distinct().toList(),
                paths);
        assertEquals(entries, (int) this.<Integer>batched("SUBTREE", namespace -> {
            try (NamespaceView view = namespace.view(0)) {
                return count(view.directoryScans(MOUNT, 0, EnumSet.allOf(EntryBlock.Field.class)), tree);
            }
        }));
        assertEquals(files.size(), batched("du", namespace -> namespace.du(MOUNT, ROOT, 0)).files());
        assertEquals(Math.min(Namespace.MAX_PAGE, files.size() + LEAVES / 2),
                batched("ListSubtree", namespace -> namespace.listSubtree(MOUNT, tree, TreeRange.ALL, List.of(),
                        Namespace.MAX_PAGE, 0)).items().size());
        List<Long> some = leaves.subList(2, LEAVES / 2);
        assertEquals(some.size(),
                batched("BatchReadDir", namespace -> namespace.batchReadDir(MOUNT, some, Namespace.MAX_PAGE, 0))
                        .size());
        List<List<Xattr>> xattrs = batched("ListXattrs",
                namespace -> namespace.batchListXattrs(MOUNT, files.subList(0, LEAVES), 0));
        assertEquals(IntStream.range(0, LEAVES).mapToObj(i -> List.of(new Xattr(LABEL, new byte[]{(byte) i}))).toList(),
                xattrs);
    }

    private void change(long tree, List<Long> leaves) {
        long version = cluster.on(node, process -> process.namespace().snapshotSubtree(MOUNT, tree, "").readVersion());
        List<String> paths = cluster.on(node, process -> paths(process.namespace(), tree));
        long copy = batched("clone",
                namespace -> namespace.cloneSubtree(MOUNT, tree, version, ROOT, FileName.of("copy"), _ -> {}));
        assertEquals(paths, cluster.on(node, process -> paths(process.namespace(), copy)));
        batched("setattr and removal",
                namespace -> List.of(
                        apply(namespace, LEAVES,
                                i -> new Mutation.SetAttr(MOUNT, leaves.get(i), 0700, null, null, null, null, null,
                                        null)),
                        apply(namespace, TOP / 2, i -> new Mutation.RemoveSubtree(MOUNT, tree, FileName.of("a" + i)))));
        assertTrue(batched("diff",
                namespace -> all(namespace.diff(MOUNT, tree, version, namespace.readVersion(), _ -> {})))
                .size() > LEAVES);
        batched("restore", namespace -> namespace.restoreSubtree(MOUNT, tree, version, RestoreResult.Missing.REFUSE,
                false, _ -> {}));
        assertEquals(List.of(), cluster.on(node, process -> all(
                process.namespace().diff(MOUNT, tree, version, process.namespace().readVersion(), _ -> {}))));
        batched("restore of a path whose directory is elsewhere", namespace -> namespace.restorePath(MOUNT,
                new PathRestore(tree, version, ROOT, FileName.of("again"), RestoreResult.Missing.RECREATE, false, 0),
                _ -> {}));
        batched("reclaim", namespace -> {
            namespace.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("copy")), null);
            for (NamePage.Item item : namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 100, 0).items()) {
                namespace.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, item.name()), null);
            }
            while (namespace.getAttr(MOUNT, Inodes.RECLAIMED, 0).linkCount() > 2) {
                cluster.process(node).node().scheduler().pause(SimulatedCluster.SECOND);
            }
            return true;
        });
    }
}
