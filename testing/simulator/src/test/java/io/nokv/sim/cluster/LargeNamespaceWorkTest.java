package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Namespace operations whose few steps write many bytes or rows. */
@Tag(Tier.INTEGRATION)
class LargeNamespaceWorkTest {
    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private SimulatedCluster cluster;
    private long node;

    /** Starts a cluster, and returns a directory that has a region of its own. The test's calls go to the leader of that region. */
    private long start(int nodes) {
        SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(nodes).withNamespace();
        cluster = new SimulatedCluster(world, new SimulatedCluster.Settings(usual.shape(), usual.kv(),
                ExecutorOptions.DEFAULT.withTrashMillis(0), usual.coordinator(), usual.memtableBytes()),
                PlantedBug.NONE);
        SpreadMount spread = new SpreadMount(cluster, nodes);
        node = spread.leaderOf(spread.directories().getFirst());
        return spread.directories().getFirst();
    }

    private <T> T call(Function<NamespaceExecutor, T> operation) {
        return cluster.on(node, process -> operation.apply(process.namespace()));
    }

    private List<Long> applyAll(int count, IntFunction<Operation> step) {
        return IntStream.range(0, count).mapToObj(step).gather(Gatherers.windowFixed(1_000))
                .flatMap(steps -> call(namespace -> namespace.transact(steps, null)).stream())
                .map(result -> result.entry().inode()).toList();
    }

    private static Mutation symlink(long directory, int number) {
        return new Mutation.Create(MOUNT, directory, FileName.of("s" + number),
                NewInode.symlink(KvHistory.bytes(number + "t".repeat(4_080))));
    }

    private static Operation exchange(long directory, int first) {
        return new Mutation.Rename(MOUNT, directory, FileName.of("s" + first), MOUNT, directory,
                FileName.of("s" + (first + 1)), Mutation.RenameMode.EXCHANGE);
    }

    /** The stored results have both targets of each exchange. The last step is invalid, so only an early rejection is TOO_LARGE. */
    @Test
    void anOversizedTransactIsRejectedWhileItIsBuilt() {
        int pairs = Tier.size(100, 8_800);
        world.run(() -> {
            long directory = start(3);
            List<Long> inodes = applyAll(2 * pairs, i -> symlink(directory, i));
            List<Operation> steps = IntStream.rangeClosed(0, 8_800)
                    .mapToObj(i -> exchange(directory, i == 8_800 ? -5 : 2 * (i % pairs))).toList();

            NamespaceException failure = assertThrows(NamespaceException.class,
                    () -> call(namespace -> namespace.transact(steps, new RequestId(1, 1))));
            assertEquals(Reason.TOO_LARGE, failure.reason(), failure::toString);
            assertTrue(failure.getMessage().contains("64 MiB"), failure::toString);

            assertEquals(inodes.get(0),
                    call(namespace -> namespace.lookup(MOUNT, directory, FileName.of("s0"), 0)).inode());
            call(namespace -> namespace.transact(steps.subList(0, 100), new RequestId(1, 2)));
            assertEquals(inodes.get(1),
                    call(namespace -> namespace.lookup(MOUNT, directory, FileName.of("s0"), 0)).inode());
        });
    }

    /** The mount's leader lacks some regions, so it deletes 512 files at a time. Their attributes are more rows than one transaction may write. */
    @Test
    @Tag(Tier.SLOW)
    void theTrashOfFilesWithManyAttributesIsEmptied() {
        world.run(() -> {
            long directory = start(5);
            long tree = applyAll(1, _ -> SpreadMount.mkdir(directory, "tree")).getFirst();
            long before = call(namespace -> namespace.quota(MOUNT, Namespace.ROOT_INODE)).usedInodes() - 1;
            List<Long> files = applyAll(510, i -> SpreadMount.newFile(tree, "f" + i));
            applyAll(102_000, i -> new Mutation.SetXattr(MOUNT, files.get(i / 200),
                    XattrName.of("user.a" + i % 200), new byte[0], Mutation.XattrMode.ANY));

            call(namespace -> namespace.apply(new Mutation.RemoveSubtree(MOUNT, directory, FileName.of("tree")), null));
            cluster.await("the tree is deleted", () -> call(namespace -> {
                try {
                    namespace.getAttr(MOUNT, files.getFirst(), 0);
                    return false;
                } catch (NamespaceException e) {
                    return e.reason() == Reason.NOT_FOUND;
                }
            }));
            cluster.await("its inodes are free",
                    () -> call(namespace -> namespace.quota(MOUNT, Namespace.ROOT_INODE)).usedInodes() == before);
        });
    }
}
