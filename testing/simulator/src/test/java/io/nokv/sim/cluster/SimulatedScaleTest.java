package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates the create rate of one mount on 3 to 100 stores. Each store has one core and one disk. The service time of a step is the CPU time that
 * the production code takes for it on this machine, so runs do not replay exactly. Sockets and gRPC are not simulated; each message is charged a
 * fixed time at both ends instead. Clients send each create to the leader of its directory, with a request id of that directory.
 *
 * <p>The creates are by path, at depth 5 or more in the realistic tree. The mount has a quota, one node watches a directory, and that node also reads
 * the mount's totals.
 *
 * <p>A second test counts messages in the same tree; see {@link ScaleMessages}. Its counts do not depend on the machine.
 */
@Tag(Tier.SLOW)
class SimulatedScaleTest {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final String STORES = System.getProperty("nokv.sim.stores", "3,12,48,100");
    private static final long MESSAGE_NANOS = 1_000 * Long.getLong("nokv.sim.messageMicros", 20);
    private static final long SYNC_NANOS = 500_000;
    private static final int REGIONS_PER_STORE = 4;
    private static final int ENTRIES = 30_000;
    private static final int MIN_DEPTH = 5;
    private static final long TOTALS_INTERVAL_NANOS = 100 * MILLI;
    private static final int CLIENTS_PER_STORE = Integer.getInteger("nokv.sim.clients", 96);
    private static final int SETTLING_CREATES_PER_CLIENT = 3;
    private static final int MEASURED_CREATES_PER_CLIENT = 6;
    /** A small cluster is measured for at least so many creates. */
    private static final int MIN_CREATES = 12_000;
    private static final int JIT_CREATES = Integer.getInteger("nokv.sim.warmUp", 60_000);

    private record Directory(long inode, String path, long leader) {}

    /** One simulated cluster. */
    private static final class Run {
        private final World world = new World(1, new Knobs(0, 0, 50_000, 0, SYNC_NANOS, 0, 0, Long.MAX_VALUE), "none",
                null);
        private final SimulatedCluster cluster;
        private final int stores;
        private final int minCreates;
        private final SimulatedTree tree;
        private final List<Directory> directories = new ArrayList<>();
        private boolean loaded;
        private long created;
        private long names;
        private long events;
        private long totalsRead;
        private double perStore;

        Run(SimulatedTree tree, int stores, int minCreates) {
            this.tree = tree;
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
            SpreadMount mount = prepare();
            cluster.running().forEach(ClusterProcess::syncReplicas);
            world.net().observe((from, to) -> List.of(from, to).forEach(this::charge));
            cluster.calls().observe(message -> List.of(message.caller(), message.callee()).forEach(this::charge));
            loaded = true;
            SimEntropy random = world.entropy("clients");
            for (int i = 0; i < CLIENTS_PER_STORE * stores; i++) {
                next(random);
            }
            runUntil((long) SETTLING_CREATES_PER_CLIENT * CLIENTS_PER_STORE * stores);
            SimNode root = cluster.process(mount.rootLeader()).node();
            long createdBefore = created;
            long busyBefore = busyNanos();
            Map<Long, Long> before = cluster.running().stream()
                    .collect(Collectors.toMap(ClusterProcess::id, process -> process.node().processor().busyNanos()));
            long rootBefore = root.processor().busyNanos();
            long nanos = runUntil(
                    created + Math.max(minCreates, MEASURED_CREATES_PER_CLIENT * CLIENTS_PER_STORE * stores));
            long count = created - createdBefore;
            long busy = busyNanos() - busyBefore;
            perStore = count * 1e9 / nanos / stores;
            System.out.printf(Locale.ROOT,
                    "simulated, %3d stores: %,7.0f creates/s, %,5.0f per store, %3.0f us of CPU each; CPU use: mean %2.0f %%, root's leader %2.0f %%, busiest %2.0f %%; %d events, %d reads of totals%n",
                    stores, perStore * stores, perStore, busy / 1e3 / count, 100.0 * busy / nanos / stores,
                    100.0 * (root.processor().busyNanos() - rootBefore) / nanos,
                    100.0 * cluster.running().stream()
                            .mapToLong(process -> process.node().processor().busyNanos() - before.get(process.id()))
                            .max().orElseThrow() / nanos,
                    events, totalsRead);
        }

        /** Returns the virtual time until so many files have been created in all. */
        private long runUntil(long total) {
            long began = world.nowNanos();
            while (created < total) {
                cluster.pause(MILLI);
            }
            return world.nowNanos() - began;
        }

        /** Loads and spreads the tree, fills the caches, and starts the watch and the reads of totals. */
        private SpreadMount prepare() {
            NavigableMap<Long, String> paths = new TreeMap<>();
            int regions = REGIONS_PER_STORE * stores;
            SpreadMount mount = new SpreadMount(cluster, namespace -> {
                paths.putAll(tree.load(namespace, MIN_DEPTH - 1));
                return SimulatedTree.regionStarts(paths, regions);
            });
            cluster.on(1, process -> process.namespace().setQuota(MOUNT, Namespace.ROOT_INODE, 1L << 56, 10_000_000));
            Map<Long, Long> leaders = mount.directories().stream()
                    .collect(Collectors.toMap(start -> start, mount::leaderOf));
            long leader = 0;
            for (Map.Entry<Long, String> path : paths.entrySet()) {
                leader = leaders.getOrDefault(path.getKey(), leader);
                Directory directory = new Directory(path.getKey(), path.getValue(), leader);
                directories.add(directory);
                // The first change of a directory fills caches, which is no part of the steady state.
                cluster.on(leader, process -> create(process, directory));
            }
            observe(cluster.process(stores));
            return mount;
        }

        private void observe(ClusterProcess process) {
            Namespace.Watch watch = cluster.on(process.id(),
                    _ -> process.namespace().watch(MOUNT, directories.getLast().inode, 0, 65_536));
            process.node().scheduler().execute("watch", () -> {
                while (process.isUp()) {
                    events += watch.next(1_000) == null ? 0 : 1;
                }
            });
            process.node().scheduler().execute("totals", () -> {
                while (process.isUp()) {
                    process.namespace().du(MOUNT, Namespace.ROOT_INODE, 0);
                    totalsRead++;
                    process.node().scheduler().pause(TOTALS_INTERVAL_NANOS);
                }
            });
            cluster.await("the totals are read", () -> totalsRead > 1);
        }

        private MutationResult create(ClusterProcess process, Directory directory) {
            long number = names++;
            return process.namespace().apply(
                    Change.create(MOUNT, EntryPath.of(directory.path + "/new-" + number), NewInode.file(0644)),
                    RequestId.inDirectory(directory.inode, number));
        }

        /** Sends one client's next create, to a random directory. */
        private void next(SimEntropy random) {
            Directory directory = directories.get(random.nextInt(directories.size()));
            ClusterProcess process = cluster.process(directory.leader);
            process.node().scheduler().execute("client", () -> {
                charge(process.id());
                create(process, directory);
                charge(process.id());
                created++;
                next(random);
            });
        }

        private long busyNanos() {
            return cluster.running().stream().mapToLong(process -> process.node().processor().busyNanos()).sum();
        }
    }

    /** The figures depend on the machine and its load, so only a collapse fails the test. */
    @Test
    void moreStoresCreateMoreFiles(@TempDir Path scratch) throws IOException, ReflectiveOperationException {
        SimulatedTree tree = SimulatedTree.generate(ENTRIES, scratch);
        System.out.printf(Locale.ROOT, "Warm-up ended at %.0f creates/s per store.%n",
                new Run(tree, 6, JIT_CREATES).perStore);
        TreeMap<Integer, Double> perStore = new TreeMap<>();
        Stream.of(STORES.split(",")).map(Integer::valueOf)
                .forEach(stores -> perStore.put(stores, new Run(tree, stores, MIN_CREATES).perStore));
        perStore.forEach((stores, rate) -> {
            int fewer = perStore.containsKey(12) && stores > 12 ? 12 : perStore.firstKey();
            System.out.printf(Locale.ROOT, "simulated: per store at %d over that at %d: %.2f%n", stores, fewer,
                    rate / perStore.get(fewer));
            assertTrue(stores == fewer || rate * stores > perStore.get(fewer) * fewer, perStore::toString);
        });
    }

    @Test
    void aReportAndAJoinTakeFewRoundTrips(@TempDir Path scratch)
            throws IOException, ReflectiveOperationException {
        SimulatedTree tree = SimulatedTree.generate(ENTRIES, scratch);
        Stream.of(STORES.split(",")).map(Integer::valueOf)
                .forEach(stores -> new ScaleMessages(tree, stores, REGIONS_PER_STORE * stores).run());
    }
}
