package io.nokv.sim.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.members.Member;
import io.nokv.control.regions.Boundary;
import io.nokv.control.schedule.Scheduling;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A {@link SimulatedCluster} of five stores with a namespace, for the tests of other packages. Regions are named by a directory of the first mount. */
public final class NamespaceCluster {
    public static final int STORES = 5;
    /** The directory that stands for the root region. */
    public static final long ROOT_REGION = 0;

    /** A running process whose namespace is open. */
    public record Node(long id, SimNode process, NamespaceExecutor namespace, TxnRunner runner) {}

    private final SimulatedCluster cluster;

    /**
     * @param hasShortTimeouts whether the options of Raft are drawn from the seed; otherwise they are those of a server
     * @param runners wraps the store of each namespace
     */
    public NamespaceCluster(World world, boolean hasShortTimeouts, KvOptions options,
            UnaryOperator<TxnRunner> runners) {
        SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(STORES).withKv(options).withNamespace();
        this.cluster = new SimulatedCluster(world, hasShortTimeouts
                ? new SimulatedCluster.Settings(null, options, ExecutorOptions.DEFAULT,
                        new CoordinatorOptions(100 * SimulatedCluster.MILLI, 0,
                                Scheduling.DEFAULT.with(scheduling -> scheduling.replicas = 3)),
                        usual.memtableBytes())
                : usual, PlantedBug.NONE, STORES);
        cluster.wrapRunners(runners);
    }

    /** Starts all nodes with one region, and waits until they serve. */
    public void begin() {
        cluster.begin();
        cluster.stores().machines().stream().map(StoreMachine::id).filter(id -> !cluster.isAdmitted(id))
                .forEach(id -> cluster.join(id, Member.State.ACTIVE));
        awaitAll();
    }

    private void awaitAll() {
        cluster.await("all nodes serve", () -> cluster.serving().size() == STORES);
    }

    public void await(String what, BooleanSupplier condition) {
        cluster.await(what, condition);
    }

    public List<Node> serving() {
        return cluster.serving().stream().map(NamespaceCluster::nodeOf).toList();
    }

    private static Node nodeOf(ClusterProcess process) {
        return new Node(process.id(), process.node(), process.namespace(), process.runner());
    }

    /** Runs work on a node, which must stay alive, and returns its result. */
    public <T> T on(long node, Function<Node, T> work) {
        return cluster.on(node, process -> work.apply(nodeOf(process)));
    }

    /** Returns the versions of all commits in the change log. */
    public List<Long> commitVersions(long after) {
        return cluster.on(1, process -> {
            List<Long> versions = new ArrayList<>();
            try (var changes = process.runner().commitLog().changes(after, process.runner().readVersion())) {
                while (changes.next()) {
                    versions.add(changes.version());
                }
            }
            return versions;
        });
    }

    /** Runs work on the driver, and returns the kinds of the calls that nodes sent meanwhile, in their order. */
    public List<String> callsDuring(Runnable work) {
        return Traffic.during(cluster, work).calls().stream().map(call -> call.kind().name()).toList();
    }

    // ---- regions -------------------------------------------------------------------------------------------------

    private static byte[] keyOf(long directory) {
        return directory == ROOT_REGION ? Bytes.EMPTY : MountKeys.of(directory);
    }

    /** Waits for a leader of a directory's region, and returns its id. */
    public long leaderOf(long directory) {
        return cluster.awaitLeader(keyOf(directory)).process().id();
    }

    public void pauseScheduling() {
        cluster.request("scheduling is paused",
                coordinator -> coordinator.schedule(now -> now.with(next -> next.paused = true)));
    }

    /** Tries once to make a region start at a directory, and returns whether that is known to have happened. */
    public boolean trySplit(long directory) {
        Boundary boundary = new Boundary(VersionedKey.escapedBeginning(keyOf(directory)));
        return cluster.tryRequest(coordinator -> coordinator.ranges().split(boundary,
                List.of(KeyPosition.DATA_START))) instanceof Answer.Done;
    }

    /** Tries once to merge a directory's region with a neighbor, and returns whether that is known to have happened. */
    public boolean tryMerge(long directory) {
        SimulatedCluster.Leader leader = cluster.leaderOf(keyOf(directory));
        return leader != null && cluster.tryRequest(
                coordinator -> coordinator.ranges().merge(leader.region().region().id(), null)) instanceof Answer.Done;
    }

    /** Hands a directory's region to another voter, and returns as soon as that voter leads it. */
    public void transfer(long directory) {
        long former = leaderOf(directory);
        long[] attempts = {0};
        cluster.await("another node leads", () -> {
            if (leaderOf(directory) != former) {
                return true;
            }
            cluster.tryTransfer(keyOf(directory), 1 + (former + attempts[0]++) % STORES);
            return false;
        });
    }

    /** Returns the number of replicas that the coordinator has moved. */
    public int replicaMoves() {
        return cluster.moves().moves();
    }

    // ---- faults --------------------------------------------------------------------------------------------------

    public void crash(long node) {
        cluster.stores().machine(node).crash();
    }

    /** Stops a node for some time, and returns at once. Its monotonic clock may stop too. */
    public void pause(long node, long nanos) {
        cluster.stores().machine(node).pause(nanos);
    }

    /** Cuts the links between a node and the other nodes. */
    public void isolate(long node) {
        cluster.isolate(node);
    }

    /** Ends all faults, and waits until all nodes serve. */
    public void repair() {
        cluster.stores().repair();
        awaitAll();
    }
}
