package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The online check of a mount on five stores, of which none has all regions. */
@Tag(Tier.INTEGRATION)
class SpreadFsckTest {
    private static final int REGIONS = 6;
    private static final int DIRECTORIES = 600;

    @Test
    void itFindsDamageAcrossRegionsWithoutACallPerDirectory() {
        World world = new World(1, "./nokv test SpreadFsckTest");
        SimulatedCluster cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(5).withNamespace(),
                PlantedBug.NONE);
        world.run(() -> {
            List<Long> tops = new SpreadMount(cluster, REGIONS).directories();
            long moved = cluster.on(1, process -> fill(process.namespace(), tops));
            int[] calls = {0};
            Runnable counting = cluster.calls().observe(message -> {
                boolean isRead = message.isRequest(NodeCall.GET) || message.isRequest(NodeCall.SCAN);
                calls[0] += isRead ? 1 : 0;
            });
            Set<String> kinds = new TreeSet<>();
            DatabaseCheck clean = check(cluster, kinds);
            counting.run();
            assertEquals(Set.of(), kinds);
            assertEquals(1 + REGIONS + DIRECTORIES, clean.directories());
            assertTrue(calls[0] < DIRECTORIES / 5, calls[0] + " reads between nodes");

            cluster.on(2, process -> {
                try (Txn txn = process.runner().begin()) {
                    txn.delete(Keys.inode(1, moved));
                    return txn.commit();
                }
            });
            assertEquals(1, check(cluster, kinds).findings());
            assertEquals(Set.of("dentry_without_inode"), kinds);
        });
    }

    private static DatabaseCheck check(SimulatedCluster cluster, Set<String> kinds) {
        return cluster.on(5,
                process -> process.namespace().checkDatabase(finding -> kinds.add(finding.kind()), _ -> {}));
    }

    /** Creates directories, a quota and a hard link. Returns a file whose entry and inode are in different regions. */
    private static long fill(Namespace namespace, List<Long> tops) {
        List<Mutation> directories = new ArrayList<>();
        for (int i = 0; i < DIRECTORIES; i++) {
            directories.add(SpreadMount.mkdir(tops.get(i % REGIONS), "s" + i));
        }
        namespace.transact(directories, null);
        namespace.setQuota(MOUNT, tops.getLast(), 0, 10_000);
        long linked = namespace.apply(SpreadMount.newFile(tops.getFirst(), "linked"), null).entry().inode();
        namespace.apply(new Mutation.Link(MOUNT, linked, tops.getLast(), FileName.of("link")), null);
        long moved = namespace.apply(SpreadMount.newFile(tops.getFirst(), "moved"), null).entry().inode();
        namespace.apply(new Mutation.Rename(MOUNT, tops.getFirst(), FileName.of("moved"), MOUNT,
                tops.getLast(), FileName.of("moved"), Mutation.RenameMode.REPLACE), null);
        return moved;
    }
}
