package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.Churn;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.function.ToLongBiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Files that are created and deleted after a snapshot take no space once the retention period is over. A soak run has 510,000 of them. */
@Tag(Tier.INTEGRATION)
class SnapshotCostTest {
    private static final int FEW_ROUNDS = 2;
    private static final int ROUNDS = Tier.size(FEW_ROUNDS, Tier.soak(102_000, 510_000) / Churn.FILES);

    private static void requireSmallTables(ToLongBiFunction<Churn.Case, Integer> tableBytes) {
        long without = tableBytes.applyAsLong(Churn.Case.NO_SNAPSHOT, ROUNDS);
        long elsewhere = tableBytes.applyAsLong(Churn.Case.IN_ANOTHER_MOUNT, ROUNDS);
        long inside = tableBytes.applyAsLong(Churn.Case.IN_THE_SNAPSHOT, ROUNDS);
        long withHistory = tableBytes.applyAsLong(Churn.Case.WITH_HISTORY, FEW_ROUNDS);
        String sizes = "bytes of tables: " + without + " without a snapshot, " + elsewhere
                + " with one in another mount, "
                + inside + " with one of the directory; " + withHistory + " with the history of "
                + FEW_ROUNDS * Churn.FILES + " files";
        System.out.println(sizes);
        assertTrue(elsewhere <= 1.5 * without && inside <= 1.5 * without && withHistory > 1.5 * without, sizes);
    }

    @Test
    void onAServer() {
        requireSmallTables((kind, rounds) -> {
            try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
                Churn churn = Churn.begin(fs.namespace(), kind);
                for (int round = 1; round <= rounds; round++) {
                    churn.run(fs.namespace(), round);
                    // A compaction reports a bounded number of keys.
                    if (round % 50 == 0 || round == rounds) {
                        TestStore.KV.collect(fs);
                    }
                }
                assertEquals(1, churn.entries(fs.namespace()));
                return Churn.tableBytes(((KvTxnRunner) fs.runner).kv().engine());
            }
        });
    }

    @Test
    void inACluster() {
        requireSmallTables((kind, rounds) -> {
            World world = new World(1, "./nokv test SnapshotCostTest");
            SimulatedCluster cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(3)
                    .withKv(KvOptions.defaults().withRetentionMillis(500).withSafePointIntervalMillis(500))
                    .withNamespace(), PlantedBug.NONE);
            long[] bytes = new long[1];
            world.run(() -> bytes[0] = run(cluster, kind, rounds));
            return bytes[0];
        });
    }

    private static long run(SimulatedCluster cluster, Churn.Case kind, int rounds) {
        cluster.begin();
        cluster.await("all nodes serve", () -> cluster.serving().size() == 3);
        Churn churn = cluster.on(1, process -> Churn.begin(process.namespace(), kind));
        cluster.split(MountKeys.start());
        for (int round = 1; round <= rounds; round++) {
            int number = round;
            cluster.on(1, process -> {
                churn.run(process.namespace(), number);
                return true;
            });
            if (round % 50 == 0 || round == rounds) {
                cluster.pause(4 * SECOND);
                cluster.running().forEach(process -> cluster.compact(process.id()));
                cluster.pause(2 * SECOND);
            }
        }
        assertEquals(1, cluster.<Integer>on(2, process -> churn.entries(process.namespace())));
        return cluster.running().stream().mapToLong(process -> cluster.on(process.id(),
                _ -> Churn.tableBytes(cluster.stores().machine(process.id()).engine()))).sum();
    }
}
