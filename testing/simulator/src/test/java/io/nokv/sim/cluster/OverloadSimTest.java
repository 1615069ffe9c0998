package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.Seeds;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three whole nodes with slow CPUs get more loads than they can take. All times are simulated. */
@Tag(Tier.INTEGRATION)
class OverloadSimTest {

    private static final int DIRECTORIES = 6;
    /** A batch creates this many files, in two regions. */
    private static final int BATCH = 200;

    private SimulatedNodes cluster;
    private Scheduler clients;
    private SimEntropy random;
    private List<Long> directories;
    private List<Long> leaders;
    private final Map<Reason, Integer> failures = new TreeMap<>();
    private long batches;
    private long committed;
    private long shortCalls;

    /** Runs {@code story}, and checks the invariant of admission control, and that only the acknowledged batches have taken effect. */
    private void run(String test, Runnable story) {
        Seeds.run(OverloadSimTest.class, test, Tier.size(1, 5), (seed, replay) -> {
            World world = new World(seed, new Knobs(0, 0, 50_000, 0, 500_000, 0, 0, 20_000_000), replay, null);
            cluster = new SimulatedNodes(world, 3, CoordinatorOptions.DEFAULT, LifeCycleBug.NONE);
            SlowCpus cpus = new SlowCpus(cluster);
            clients = world.driver().scheduler();
            random = world.entropy("loads");
            failures.clear();
            committed = 0;
            shortCalls = 0;
            world.run(() -> {
                SpreadMount mount = new SpreadMount(cluster, DIRECTORIES);
                directories = mount.directories();
                leaders = directories.stream().map(mount::leaderOf).toList();
                // The first change of a directory reserves inode numbers, which can conflict.
                IntStream.range(0, DIRECTORIES).forEach(this::createOneFile);
                long terms = terms();
                long rollbacks = rollbacks();
                cpus.slowDown();
                story.run();

                String outcome = (terms() - terms) + " elections, " + (rollbacks() - rollbacks) + " rollbacks, "
                        + committed + " batches, failures " + failures;
                System.out.println(outcome);
                assertTrue(terms() == terms && rollbacks() == rollbacks
                        && Set.of(Reason.OVERLOADED).containsAll(failures.keySet()), outcome);
                assertEquals(0, cluster.running().stream().mapToInt(node -> ((NodeProcess) node).isolations()).sum());
                long files = cluster.on(1, process -> directories.stream()
                        .mapToLong(directory -> countFiles(process.namespace(), directory)).sum());
                assertEquals(committed * BATCH + shortCalls, files);
            });
        });
    }

    private static long countFiles(Namespace namespace, long directory) {
        return namespace.du(MOUNT, directory, 0).files();
    }

    private long terms() {
        return cluster.stores().machines().stream().flatMap(machine -> machine.store().regions().stream())
                .mapToLong(RegionStatus::term).sum();
    }

    private long rollbacks() {
        return cluster.running().stream().mapToLong(process -> process.kv().stats().rollbacksTotal()).sum();
    }

    /** Returns the time that a short call takes. */
    private long createOneFile(int directory) {
        long began = cluster.world().nowNanos();
        cluster.on(leaders.get(directory), process -> process.namespace()
                .apply(SpreadMount.newFile(directories.get(directory), "short" + shortCalls), null));
        shortCalls++;
        return cluster.world().nowNanos() - began;
    }

    /** Returns an attempt of a new batch, which waits for its result. It runs at the leader of its first directory, as a server arranges. */
    private BooleanSupplier newBatch() {
        long number = batches++;
        int first = (int) (number % DIRECTORIES);
        int second = (first + 1 + random.nextInt(DIRECTORIES - 1)) % DIRECTORIES;
        List<Mutation> steps = IntStream.range(0, BATCH).mapToObj(
                i -> SpreadMount.newFile(directories.get(i < BATCH / 2 ? first : second), "f" + number + "-" + i))
                .toList();
        RequestId id = RequestId.inDirectory(directories.get(first), number);
        return () -> {
            try {
                cluster.start(cluster.process(leaders.get(first)), process -> process.namespace().transact(steps, id))
                        .await();
                committed++;
                return true;
            } catch (NamespaceException e) {
                failures.merge(e.reason(), 1, Integer::sum);
                return false;
            }
        };
    }

    /** Starts clients that each send one batch after another until a time, and repeat a batch that fails. */
    private List<Promise<Void>> startLoads(int inFlight, long nanos) {
        long end = cluster.world().nowNanos() + nanos;
        return IntStream.range(0, inFlight).mapToObj(_ -> cluster.world().driver().scheduler().start("load", () -> {
            while (cluster.world().nowNanos() < end) {
                BooleanSupplier batch = newBatch();
                while (!batch.getAsBoolean() && cluster.world().nowNanos() < end + 30 * SECOND) {
                    clients.pause(random.between(MILLI, 100 * MILLI));
                }
            }
        })).toList();
    }

    private void awaitAll(List<Promise<Void>> tasks) {
        tasks.forEach(task -> cluster.await("a client ends", task::isDone));
    }

    /** Returns the batches that commit per second, after the clients have had some seconds to fill the queues. */
    private double measureRate() {
        cluster.pause(5 * SECOND);
        long before = committed;
        cluster.pause(15 * SECOND);
        return (committed - before) / 15.0;
    }

    @Test
    void threeLoadsWithEightBatchesInFlightSlowDownAndLetShortCallsPass() {
        run("threeLoadsWithEightBatchesInFlightSlowDownAndLetShortCallsPass", () -> {
            List<Promise<Void>> loads = startLoads(3 * 8, 15 * SECOND);
            List<Long> millis = new ArrayList<>();
            while (!loads.stream().allMatch(Promise::isDone)) {
                cluster.pause(500 * MILLI);
                try {
                    millis.add(createOneFile(random.nextInt(DIRECTORIES)) / MILLI);
                } catch (NamespaceException e) {
                    failures.merge(e.reason(), 1, Integer::sum);
                    millis.add(Long.MAX_VALUE);
                }
            }
            millis.sort(null);
            System.out.println("short calls take " + millis + " ms");
            // A batch waits for several seconds. A short call waits only for the few batches that are running.
            assertTrue(millis.getLast() < 3_000, millis::toString);
        });
    }

    @Test
    void tenTimesTheCapacityLeavesEightyPercentOfTheThroughput() {
        run("tenTimesTheCapacityLeavesEightyPercentOfTheThroughput", () -> {
            List<Promise<Void>> moderate = startLoads(12, 20 * SECOND);
            double capacity = measureRate();
            awaitAll(moderate);

            // These clients neither wait for each other nor repeat a batch.
            List<Promise<Void>> offered = new ArrayList<>();
            long end = cluster.world().nowNanos() + 20 * SECOND;
            clients.execute("arrivals", () -> {
                while (cluster.world().nowNanos() < end) {
                    BooleanSupplier batch = newBatch();
                    offered.add(cluster.world().driver().scheduler().start("batch", () -> {
                        // A rejected batch is not offered again.
                        var _ = batch.getAsBoolean();
                    }));
                    clients.pause(random.around((long) (SECOND / (10 * capacity))));
                }
            });
            double overloaded = measureRate();
            awaitAll(List.copyOf(offered));

            String rates = capacity + " batches per second at the capacity, and " + overloaded + " at ten times that";
            System.out.println(rates);
            assertTrue(capacity > 1 && overloaded >= 0.8 * capacity, rates);
            assertTrue(failures.getOrDefault(Reason.OVERLOADED, 0) > offered.size() / 2, failures::toString);
        });
    }
}
