package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates the create rate of one mount on 3 to 100 stores. Each store has one core and one disk. The service time of a step is the CPU time that
 * the production code takes for it on this machine, so runs do not replay exactly. Sockets and gRPC are not simulated; each message is charged a
 * fixed time at both ends instead. Clients send each create to the leader of its directory.
 */
@Tag(Tier.SLOW)
class SimulatedScaleTest {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final String STORES = System.getProperty("nokv.sim.stores", "3,12,48,100");
    private static final long MESSAGE_NANOS = 1_000 * Long.getLong("nokv.sim.messageMicros", 20);
    private static final long SYNC_NANOS = 500_000;
    private static final int DIRECTORIES_PER_STORE = 4;
    private static final int CLIENTS_PER_STORE = Integer.getInteger("nokv.sim.clients", 96);
    private static final int SETTLING_CREATES_PER_CLIENT = 3;
    private static final int MEASURED_CREATES_PER_CLIENT = 6;
    /** A small cluster is measured for at least so many creates. */
    private static final int MIN_CREATES = 12_000;
    private static final int JIT_CREATES = 60_000;

    /** One simulated cluster. */
    private static final class Run {
        private final World world = new World(1, new Knobs(0, 0, 50_000, 0, SYNC_NANOS, 0, 0, Long.MAX_VALUE), "none",
                null);
        private final SimulatedCluster cluster;
        private final int stores;
        private final int minCreates;
        private boolean loaded;
        private long created;
        private long names;
        private double perStore;

        Run(int stores, int minCreates) {
            this.minCreates = minCreates;
            this.stores = stores;
            this.cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(stores).withNamespace(),
                    PlantedBug.NONE);
            world.useQueues((_, step) -> {
                long before = loaded ? THREADS.getCurrentThreadCpuTime() : 0;
                step.run();
                return loaded && before != 0 ? THREADS.getCurrentThreadCpuTime() - before : 0;
            });
            world.run(this::measure);
        }

        private void charge(long node) {
            cluster.process(node).node().processor().charge(MESSAGE_NANOS);
        }

        private void measure() {
            SpreadMount mount = new SpreadMount(cluster, DIRECTORIES_PER_STORE * stores);
            List<Long> leaders = mount.directories().stream().map(mount::leaderOf).toList();
            // The first change of a directory fills caches, which is no part of the steady state.
            for (int i = 0; i < leaders.size(); i++) {
                long directory = mount.directories().get(i);
                cluster.on(leaders.get(i),
                        process -> process.namespace().apply(SpreadMount.newFile(directory, "first"), null));
            }
            world.net().observe((from, to) -> List.of(from, to).forEach(this::charge));
            cluster.calls().observe(message -> List.of(message.caller(), message.callee()).forEach(this::charge));
            loaded = true;
            SimEntropy random = world.entropy("clients");
            for (int i = 0; i < CLIENTS_PER_STORE * stores; i++) {
                next(mount.directories(), leaders, random);
            }
            runUntil((long) SETTLING_CREATES_PER_CLIENT * CLIENTS_PER_STORE * stores);
            SimNode root = cluster.process(mount.rootLeader()).node();
            long createdBefore = created;
            long busyBefore = busyNanos();
            long rootBefore = root.processor().busyNanos();
            long nanos = runUntil(
                    created + Math.max(minCreates, MEASURED_CREATES_PER_CLIENT * CLIENTS_PER_STORE * stores));
            long count = created - createdBefore;
            long busy = busyNanos() - busyBefore;
            perStore = count * 1e9 / nanos / stores;
            System.out.printf(Locale.ROOT,
                    "simulated, %3d stores: %,7.0f creates/s, %,5.0f per store, %3.0f us of CPU each; CPU use: mean %2.0f %%, root's leader %2.0f %%%n",
                    stores, perStore * stores, perStore, busy / 1e3 / count, 100.0 * busy / nanos / stores,
                    100.0 * (root.processor().busyNanos() - rootBefore) / nanos);
        }

        /** Returns the virtual time until so many files have been created in all. */
        private long runUntil(long total) {
            long began = world.nowNanos();
            while (created < total) {
                cluster.pause(MILLI);
            }
            return world.nowNanos() - began;
        }

        /** Sends one client's next create, to a random directory. */
        private void next(List<Long> directories, List<Long> leaders, SimEntropy random) {
            int chosen = random.nextInt(directories.size());
            ClusterProcess process = cluster.process(leaders.get(chosen));
            process.node().scheduler().execute("client", () -> {
                charge(process.id());
                process.namespace().apply(SpreadMount.newFile(directories.get(chosen), "f" + names++), null);
                charge(process.id());
                created++;
                next(directories, leaders, random);
            });
        }

        private long busyNanos() {
            return cluster.running().stream().mapToLong(process -> process.node().processor().busyNanos()).sum();
        }
    }

    /** The figures depend on the machine and its load, so only a collapse fails the test. */
    @Test
    void moreStoresCreateMoreFiles() {
        System.out.printf(Locale.ROOT, "Warm-up ended at %.0f creates/s per store.%n",
                new Run(6, JIT_CREATES).perStore);
        TreeMap<Integer, Double> perStore = new TreeMap<>();
        Stream.of(STORES.split(",")).map(Integer::valueOf)
                .forEach(stores -> perStore.put(stores, new Run(stores, MIN_CREATES).perStore));
        perStore.forEach((stores, rate) -> {
            int fewer = perStore.containsKey(12) && stores > 12 ? 12 : perStore.firstKey();
            System.out.printf(Locale.ROOT, "simulated: per store at %d over that at %d: %.2f%n", stores, fewer,
                    rate / perStore.get(fewer));
            assertTrue(stores == fewer || rate * stores > perStore.get(fewer) * fewer, perStore::toString);
        });
    }
}
