package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.record.usage.TotalsPage;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The subtree totals of a mount on five stores, of which none has all regions. */
@Tag(Tier.INTEGRATION)
class SpreadTotalsTest {
    private static final int REGIONS = 4;
    private static final int PER_REGION = 20;
    private static final int MAX_LOGGED = 10;
    private static final String RULE = "the exactness of totals";

    private final World world = new World(1, "./nokv test SpreadTotalsTest");
    private SimulatedCluster cluster = new SimulatedCluster(world, settings(), PlantedBug.NONE);

    private static SimulatedCluster.Settings settings() {
        SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(5).withNamespace();
        return new SimulatedCluster.Settings(usual.shape(), usual.kv(),
                usual.executor().withTotals(new TotalsOptions(32, 1_000, 1_000, 2, MAX_LOGGED)), usual.coordinator(),
                usual.memtableBytes());
    }

    @Test
    void everyNodeReadsExactTotalsBeforeAndAfterTheLeaderOfTheMountFails() {
        world.run(() -> {
            List<Long> tops = new SpreadMount(cluster, REGIONS).directories();
            long leader = cluster.awaitLeader(MountKeys.start()).process().id();
            long other = leader % 5 + 1;
            cluster.on(other, process -> process.namespace().transact(IntStream.range(0, REGIONS * PER_REGION)
                    .mapToObj(i -> SpreadMount.mkdir(tops.get(i % REGIONS), "s" + i)).toList(), null));
            awaitCheckpoint(other, 0);
            requireEverywhere(Namespace.ROOT_INODE, new DiskUsage(0, 1 + REGIONS * (1 + PER_REGION), 0));

            long moved = cluster.on(other, process -> {
                process.namespace().apply(SpreadMount.newFile(tops.getFirst(), "f"), null);
                return process.namespace().apply(new Mutation.Rename(MOUNT, Namespace.ROOT_INODE, FileName.of("d0"),
                        MOUNT, tops.getLast(), FileName.of("moved"), Mutation.RenameMode.NO_REPLACE), null).version();
            });
            cluster.stores().machine(leader).crash();
            cluster.insist("the cluster has failed over", process -> process.namespace().du(MOUNT, tops.getLast(), 0));
            DiskUsage joined = new DiskUsage(1, 2 * (1 + PER_REGION), 0);
            requireEverywhere(tops.getLast(), joined);
            awaitCheckpoint(other, moved);
            requireEverywhere(tops.getLast(), joined);
            movesWithDifferentHomesKeepTheirOrder(other, tops);
            aMoveFollowsTheCreationThatAnotherStoreHasLogged(other, tops);
            aLargeTransactionAndAnInterruptedCheckpointNeedNoBuild(other, tops.get(1), tops.get(2));
            assertEquals(0,
                    cluster.on(other, process -> process.namespace().checkDatabase(_ -> {}, _ -> {})).findings(), RULE);
        });
    }

    @Tag(Tier.SLOW)
    @ParameterizedTest
    @EnumSource(names = {"SUMS_ARE_UNORDERED", "CHECKPOINTS_ARE_NOT_UNDONE"})
    void aPlantedBugIsFound(PlantedBug bug) {
        cluster = new SimulatedCluster(world, settings(), bug);
        AssertionError found = assertThrows(AssertionError.class,
                this::everyNodeReadsExactTotalsBeforeAndAfterTheLeaderOfTheMountFails);
        assertTrue(String.valueOf(found.getMessage()).contains(RULE), found::toString);
    }

    private void movesWithDifferentHomesKeepTheirOrder(long node, List<Long> tops) {
        List<Long> way = List.of(tops.get(1), tops.get(3), Namespace.ROOT_INODE, tops.get(1), tops.get(2));
        cluster.on(node, process -> {
            for (int i = 1; i < way.size(); i++) {
                process.namespace().apply(new Mutation.Rename(MOUNT, way.get(i - 1), FileName.of("s1"), MOUNT,
                        way.get(i), FileName.of("s1"), Mutation.RenameMode.NO_REPLACE), null);
            }
            return way;
        });
        requireEverywhere(tops.get(2), new DiskUsage(0, 2 + PER_REGION, 0));
        requireEverywhere(tops.get(1), new DiskUsage(0, PER_REGION, 0));
    }

    /** One store may log all moves of directories, whereas a creation is logged with its parent. */
    private void aMoveFollowsTheCreationThatAnotherStoreHasLogged(long node, List<Long> tops) {
        long target = cluster.on(node, process -> {
            Namespace namespace = process.namespace();
            long into = namespace.apply(SpreadMount.mkdir(Namespace.ROOT_INODE, "target"), null).entry().inode();
            for (long top : tops) {
                String name = "from" + top;
                long directory = namespace.apply(SpreadMount.mkdir(top, name), null).entry().inode();
                namespace.apply(SpreadMount.newFile(directory, "f"), null);
                namespace.apply(new Mutation.Rename(MOUNT, top, FileName.of(name), MOUNT, into, FileName.of(name),
                        Mutation.RenameMode.NO_REPLACE), null);
            }
            return into;
        });
        requireEverywhere(target, new DiskUsage(REGIONS, 1 + REGIONS, 0));
    }

    private void aLargeTransactionAndAnInterruptedCheckpointNeedNoBuild(long node, long top, long apart) {
        long moved = cluster.on(node,
                process -> process.namespace().apply(SpreadMount.newFile(apart, "last"), null).version());
        awaitCheckpoint(node, moved - 1);
        // A build would write this page again.
        byte[] otherPage = Keys.totalsPage(1, TotalsPage.number(apart));
        long untouched = cluster.on(node, process -> process.runner().latest().versionOf(otherPage));

        int added = 8 * MAX_LOGGED;
        long committed = cluster.on(node, process -> {
            try (NamespaceTxn txn = process.namespace().begin()) {
                IntStream.range(0, added).forEach(i -> txn.apply(SpreadMount.mkdir(top, "large" + i)));
                return txn.commit();
            }
        });
        awaitCheckpoint(node, committed - 1);
        requireEverywhere(top, new DiskUsage(0, PER_REGION + added, 0));

        cluster.await("a checkpoint is interrupted", () -> cluster.on(node, process -> {
            try (Txn txn = process.runner().begin()) {
                txn.put(Keys.totalsHeader(1), new TotalsHeader(header(txn).checkpoint(), txn.version()).encode());
                txn.delete(Keys.totalsPage(1, TotalsPage.number(top)));
                return txn.commit() instanceof CommitOutcome.Committed;
            }
        }));
        cluster.await("the checkpoint is undone",
                () -> cluster.on(node, process -> header(process.runner().latest()).pagesAt() == 0));
        requireEverywhere(top, new DiskUsage(0, PER_REGION + added, 0));
        long written = cluster.on(node, process -> process.runner().latest().versionOf(otherPage));
        assertEquals(untouched, written, RULE);
    }

    private static TotalsHeader header(View view) {
        return TotalsHeader.decode(view.get(Keys.totalsHeader(1)));
    }

    private void awaitCheckpoint(long node, long after) {
        cluster.await("a checkpoint is written", () -> cluster.on(node, process -> {
            byte[] row = process.runner().latest().get(Keys.totalsHeader(1));
            return row != null && TotalsHeader.decode(row).checkpoint() > after;
        }));
    }

    private void requireEverywhere(long directory, DiskUsage expected) {
        for (ClusterProcess node : cluster.serving()) {
            int[] visited = {0};
            assertEquals(expected, cluster.on(node.id(), process -> {
                try (NamespaceView view = process.namespace().view(0)) {
                    return view.du(MOUNT, directory, () -> visited[0]++);
                }
            }), RULE);
            assertTrue(visited[0] <= 1, RULE + ": node " + node.id() + " has visited " + visited[0] + " directories");
        }
    }
}
