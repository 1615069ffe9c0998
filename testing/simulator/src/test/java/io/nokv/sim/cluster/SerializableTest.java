package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.sim.Seeds;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random transactions are serializable in each store. With {@code -Dnokv.seconds=600}, each test starts new seeds for that long. */
@Tag(Tier.INTEGRATION)
class SerializableTest {
    private static final int SESSIONS = 3;

    private static void withSeeds(String method, LongConsumer test) {
        long end = System.nanoTime() + Long.getLong("nokv.seconds", 0) * SimulatedCluster.SECOND;
        long round = 0;
        do {
            long salt = round++;
            Seeds.run(SerializableTest.class, method, Tier.size(1, 10), (first, _) -> test.accept(first + salt));
        } while (System.nanoTime() - end < 0);
        System.out.println(method + ": " + round + " rounds");
    }

    @ParameterizedTest
    @EnumSource(names = {"KV", "POSTGRES"})
    @Tag(Tier.SYSTEM_CASES)
    void onOneServer(TestStore store) {
        if (store == TestStore.POSTGRES) {
            // Inside a seed's run, the skip of this case would count as a failure.
            var _ = InstalledPostgres.shared();
        }
        withSeeds("onOneServer",
                seed -> assertEquals(Optional.empty(), interleave(store, new Random(seed), "SERIALIZABLE", 100)));
    }

    @Test
    void theCheckFindsTheAnomaliesOfRepeatableRead() {
        assertTrue(interleave(TestStore.KV, new Random(1), "REPEATABLE READ", 30).isPresent());
    }

    /** Runs the statements of several sessions in a random order. */
    private static Optional<String> interleave(TestStore store, Random random, String level, int transactions) {
        SerialHistory history = new SerialHistory(random, level);
        try (NamespaceUnderTest fs = store.namespace(); SqlClient first = SerialHistory.prepare(fs)) {
            List<SqlClient> clients = Stream.generate(() -> SerialHistory.connect(fs)).limit(SESSIONS).toList();
            List<Deque<BooleanSupplier>> pending = Stream.<Deque<BooleanSupplier>>generate(ArrayDeque::new)
                    .limit(SESSIONS).toList();
            while (history.started() < transactions) {
                int session = random.nextInt(SESSIONS);
                Deque<BooleanSupplier> steps = pending.get(session);
                if (steps.isEmpty()) {
                    steps.addAll(history.next(clients.get(session)));
                } else if (!steps.pop().getAsBoolean()) {
                    steps.clear();
                }
            }
            clients.forEach(SqlClient::close);
            List<Integer> order = history.commitOrder(first);
            assertTrue(order.size() > transactions / 4, order::toString);
            return history.findAnomaly(order);
        }
    }

    @Test
    void inAClusterWithFaults() {
        withSeeds("inAClusterWithFaults", seed -> {
            Random random = new Random(seed);
            SerialHistory history = new SerialHistory(random, "SERIALIZABLE");
            List<Integer> order = new ArrayList<>();
            World world = new World(seed, Seeds.replay(SerializableTest.class, "inAClusterWithFaults", seed));
            world.run(() -> order.addAll(runWithFaults(new SqlCluster(world), history, random)));
            assertTrue(order.size() > 5, order::toString);
            assertEquals(Optional.empty(), history.findAnomaly(order));
        });
    }

    private static List<Integer> runWithFaults(SqlCluster cluster, SerialHistory history, Random random) {
        cluster.begin(SerialHistory.SCRIPT + "GRANT ALL ON DIRECTORY '/w' TO ada\nGRANT ALL ON items TO ada");
        cluster.calls().lateMessages(0.05);
        byte[] directory;
        try (SqlClient admin = cluster.connect(1, "admin")) {
            directory = MountKeys.of(cluster.number(admin, "SELECT INODE_OF('/w/d1')"));
        }
        AtomicBoolean isStopping = new AtomicBoolean();
        List<Promise<Boolean>> clients = new ArrayList<>();
        Consumer<ClusterProcess> start = process -> clients.add(cluster.attempt(process, _ -> {
            try (SqlClient client = new SqlClient(process, "ada")) {
                while (!isStopping.get() && !history.isFull()) {
                    var _ = history.next(client).stream().allMatch(BooleanSupplier::getAsBoolean);
                    process.node().scheduler().pause(random.nextInt(30) * MILLI);
                }
            }
        }));
        cluster.serving().forEach(start);
        for (int faults = Tier.size(3, 10); faults > 0; faults--) {
            int goal = history.started() + 20;
            cluster.await("the clients make progress", () -> history.started() >= goal || history.isFull());
            cluster.injectFault(random, random.nextBoolean() ? directory : MountKeys.start(), start);
        }
        isStopping.set(true);
        clients.forEach(Promise::await);
        List<Integer> order = new ArrayList<>();
        cluster.insist("the log can be read", process -> {
            try (SqlClient admin = new SqlClient(process, "admin")) {
                order.addAll(history.commitOrder(admin));
            }
        });
        return order;
    }
}
