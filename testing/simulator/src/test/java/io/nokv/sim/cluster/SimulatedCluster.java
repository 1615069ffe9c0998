package io.nokv.sim.cluster;

import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.members.Member;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.leader.LedRegion;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.TopologyOutcome;
import io.nokv.sim.store.StoreCluster;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The nodes of one simulated cluster, and what a test does to them. Methods that wait are for the driver's flows. */
class SimulatedCluster {
    static final long MILLI = 1_000_000L;
    static final long SECOND = 1_000_000_000L;
    static final List<Long> FOUNDERS = List.of(1L, 2L, 3L);
    private static final long AWAIT_NANOS = 60 * SECOND;
    private static final RaftStoreOptions.Topology MANUAL = new RaftStoreOptions.Topology(0, 0, 100);

    private static final Set<Reason> TRANSIENT = EnumSet.of(Reason.OVERLOADED, Reason.UNKNOWN_OUTCOME, Reason.CONFLICT);

    /** Clock steps and leader changes are the usual case here. */
    private static final Logger QUIET = Logger.getLogger("io.nokv");

    static {
        QUIET.setLevel(Level.SEVERE);
    }

    /**
     * @param shape the number of nodes and their Raft options; null to draw them from the seed
     * @param executor null if the nodes run no namespace
     * @param coordinator null if the nodes run no control plane
     */
    record Settings(StoreCluster.Shape shape, KvOptions kv, ExecutorOptions executor, CoordinatorOptions coordinator,
            long memtableBytes) {
        /** Returns the timeouts of a real server. Nodes 1 to 3 begin with the replicas. */
        static Settings production(int nodes) {
            return new Settings(new StoreCluster.Shape(nodes,
                    RaftStoreOptions.defaults().withTopology(MANUAL)), KvOptions.defaults(), null,
                    null, 8 << 20);
        }

        Settings withoutHibernation() {
            return new Settings(new StoreCluster.Shape(shape.machines(), shape.options().withSleepTicks(0)), kv,
                    executor,
                    coordinator, memtableBytes);
        }

        Settings withKv(KvOptions options) {
            return new Settings(shape, options, executor, coordinator, memtableBytes);
        }

        /** Adds the namespace, and a coordinator that keeps three replicas of each region. */
        Settings withNamespace() {
            return new Settings(shape, kv, ExecutorOptions.DEFAULT,
                    CoordinatorOptions.DEFAULT,
                    memtableBytes);
        }
    }

    /** An open region and the process that leads it. */
    record Leader(ClusterProcess process, LedRegion region) {}

    private final World world;
    private final Settings settings;
    private final PlantedBug bug;
    private final SimCalls calls;
    private final ReplicaMoves moves = new ReplicaMoves();
    private final StoreCluster stores;
    private final TreeMap<Long, ClusterProcess> processes = new TreeMap<>();
    private final TreeSet<Long> admitted = new TreeSet<>(FOUNDERS);
    private final TreeSet<Timestamp> snapshots = new TreeSet<>();
    private long diskBytes;
    private UnaryOperator<RegionScans.Program> fragmentWrapper;
    private UnaryOperator<TxnRunner> runners = runner -> runner;
    private UnaryOperator<Applier> appliers = applier -> applier;
    private BiFunction<RaftStore, SimNode, RaftStore> wrapper = (store, _) -> store;

    SimulatedCluster(World world, Settings settings, PlantedBug bug) {
        this(world, settings, bug, 3);
    }

    /** @param minMachines the least number of machines if the settings have no shape */
    SimulatedCluster(World world, Settings settings, PlantedBug bug, int minMachines) {
        this.world = world;
        this.settings = settings;
        this.bug = bug;
        this.calls = new SimCalls(world);
        this.stores = settings.shape == null
                ? new StoreCluster(world, null, MANUAL, minMachines, this::boot)
                : new StoreCluster(world, settings.shape, this::boot);
        calls.observe(message -> bug.onMessage(message, this));
    }

    private ClusterProcess boot(StoreMachine machine, SimNode life) {
        ClusterProcess process = newProcess(machine.id(), life);
        processes.put(machine.id(), process);
        return process;
    }

    ClusterProcess newProcess(long id, SimNode life) {
        return new ClusterProcess(this, id, life);
    }

    World world() {
        return world;
    }

    Settings settings() {
        return settings;
    }

    PlantedBug bug() {
        return bug;
    }

    SimCalls calls() {
        return calls;
    }

    ReplicaMoves moves() {
        return moves;
    }

    StoreCluster stores() {
        return stores;
    }

    /** Returns the versions that a test without a namespace declares as snapshots. */
    NavigableSet<Timestamp> snapshots() {
        return snapshots;
    }

    /** Wraps the Raft store of each process that starts from now on. */
    void wrapRaftStores(BiFunction<RaftStore, SimNode, RaftStore> by) {
        wrapper = by;
    }

    /** Wraps the applier of each process that starts from now on. */
    void wrapAppliers(UnaryOperator<Applier> by) {
        appliers = by;
    }

    Applier wrappedApplier(Applier applier) {
        return appliers.apply(bug.applier(applier));
    }

    /** Wraps the transactional store of each namespace that opens from now on. */
    void wrapRunners(UnaryOperator<TxnRunner> by) {
        runners = by;
    }

    /** Makes the nodes that start from now on run the fragments of SQL statements, through {@code wrapper}. They need a column cache with files. */
    void runSqlFragments(UnaryOperator<RegionScans.Program> wrapper) {
        fragmentWrapper = wrapper;
    }

    boolean runsSqlFragments() {
        return fragmentWrapper != null;
    }

    UnaryOperator<RegionScans.Program> fragmentWrapper() {
        return fragmentWrapper;
    }

    TxnRunner wrappedRunner(TxnRunner runner) {
        return runners.apply(bug.runner(runner));
    }

    /** Gives each engine that is opened from now on the file sizes and the reserve that a server has on a disk of this size. */
    void fitEnginesTo(long bytes) {
        diskBytes = bytes;
    }

    /** Returns the argument of {@link #fitEnginesTo}, or 0. */
    long diskBytes() {
        return diskBytes;
    }

    RaftStore wrapped(RaftStore store, SimNode node) {
        return wrapper.apply(bug.store(store, node.scheduler()), node);
    }

    ClusterProcess process(long id) {
        return processes.get(id);
    }

    List<ClusterProcess> running() {
        return processes.values().stream().filter(ClusterProcess::isUp).toList();
    }

    /** Returns the processes whose namespace is open. */
    List<ClusterProcess> serving() {
        return running().stream().filter(process -> process.namespace() != null).toList();
    }

    /** Starts all nodes with one region, and waits until it issues timestamps. */
    void begin() {
        stores.begin(false);
        await("the root has a leader", () -> running().stream().anyMatch(process -> process.kv().leadsRoot()));
    }

    // ---- waiting -------------------------------------------------------------------------------------------------

    void pause(long nanos) {
        world.driver().scheduler().pause(nanos);
    }

    /** Waits until {@code condition} holds, and fails the run if that takes a minute. */
    void await(String what, BooleanSupplier condition) {
        long deadline = world.nowNanos() + AWAIT_NANOS;
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() > deadline) {
                throw new AssertionError("progress is broken: waited in vain until " + what + stores.state());
            }
            pause(10 * MILLI);
        }
    }

    /** Waits for at most {@code nanos}, and returns whether {@code promise} is settled. */
    boolean settles(Promise<?> promise, long nanos) {
        return Patience.await(world.driver().scheduler(), promise, nanos);
    }

    /** Starts {@code work} on a process. The promise gets its result or its exception, and stays open if the process dies. */
    <T> Promise<T> start(ClusterProcess process, Function<ClusterProcess, T> work) {
        Promise<T> result = world.driver().scheduler().promise();
        process.node().scheduler().execute("client", () -> {
            try {
                result.complete(work.apply(process));
            } catch (RuntimeException e) {
                result.fail(e);
            }
        });
        return result;
    }

    /** Runs {@code work} on node {@code id} and returns its result. */
    <T> T on(long id, Function<ClusterProcess, T> work) {
        Promise<T> result = start(process(id), work);
        if (!settles(result, AWAIT_NANOS)) {
            throw new AssertionError("progress is broken: a call on node " + id + " does not return"
                    + world.waiting("client"::equals) + stores.state());
        }
        return result.await();
    }

    /** Starts {@code work} on a process. The promise tells whether it ended without a transient error; any other error fails the run. */
    Promise<Boolean> attempt(ClusterProcess process, Consumer<ClusterProcess> work) {
        Promise<Boolean> result = world.driver().scheduler().promise();
        process.node().whenKilled(() -> result.complete(false));
        process.node().scheduler().execute("client", () -> {
            try {
                work.accept(process);
                result.complete(true);
            } catch (NamespaceException | NokvException e) {
                requireTransient(e);
                result.complete(false);
            }
        });
        return result;
    }

    /** Repeats {@code work} on a node with a namespace until it succeeds. */
    void insist(String what, Consumer<ClusterProcess> work) {
        await(what, () -> {
            if (serving().isEmpty()) {
                return false;
            }
            Promise<Boolean> done = attempt(serving().getLast(), work);
            rule(settles(done, AWAIT_NANOS), "progress", what + world.waiting("client"::equals));
            return done.await();
        });
    }

    // ---- members -------------------------------------------------------------------------------------------------

    static Member member(long id, Member.State state) {
        return new Member(id, "s" + id, "directory " + id, state);
    }

    /** Returns whether node {@code id} may take part. As in the server, a node waits until the coordinator has accepted it. */
    boolean isAdmitted(long id) {
        return admitted.contains(id);
    }

    List<Long> admitted() {
        return List.copyOf(admitted);
    }

    void join(long id, Member.State state) {
        Member member = member(id, state);
        request("node " + id + " has joined",
                coordinator -> coordinator.members().join(member.directory(), member.address(), id, state));
        admitted.add(id);
    }

    /** Repeats a request at whichever node is the coordinator, until it is done. */
    void request(String what, Function<Coordinator, Answer> request) {
        await(what, () -> tryRequest(request) instanceof Answer.Done);
    }

    /** Sends a request to the coordinator, and waits for a few seconds. */
    Answer tryRequest(Function<Coordinator, Answer> request) {
        Answer[] answer = {new Answer.NotLeader()};
        Leader root = leaderOf(Bytes.EMPTY);
        Coordinator coordinator = root == null ? null : root.process.coordinator();
        if (coordinator != null) {
            settles(attempt(root.process, _ -> answer[0] = request.apply(coordinator)), 3 * SECOND);
        }
        return answer[0];
    }

    // ---- regions -------------------------------------------------------------------------------------------------

    /** Returns the open regions of all running processes, in key order. Deposed leaders are among them. */
    List<Leader> leaders() {
        return running().stream()
                .flatMap(process -> process.kv().leaderships().open().stream().map(led -> new Leader(process, led)))
                .sorted(Comparator.comparing(leader -> leader.region.keys().from(), Arrays::compareUnsigned)).toList();
    }

    /** Returns the newest leader of a user key, or null. */
    Leader leaderOf(byte[] key) {
        return leaders().stream().filter(leader -> leader.region.keys().contains(key))
                .max(Comparator.comparingLong((Leader leader) -> leader.region.region().epoch().version())
                        .thenComparingLong(leader -> leader.region.term()))
                .orElse(null);
    }

    Leader awaitLeader(byte[] key) {
        await("a key has a leader", () -> leaderOf(key) != null);
        return leaderOf(key);
    }

    /** Returns the number of locks in the regions that are open. */
    int locks() {
        return leaders().stream().mapToInt(
                leader -> leader.region.locks().within(leader.region.keys()).size() + leader.region.staged().segments())
                .sum();
    }

    /** Tries once to make {@code prefix} the start of a region. Returns whether that is known to have happened. */
    boolean trySplit(byte[] prefix) {
        Leader leader = leaderOf(prefix);
        return leader != null && isDone(start(leader.process,
                process -> process.kv().leaderships().cut(leader.region.region().id(), List.of(prefix))));
    }

    /** Tries once to merge the region of {@code key} into the one before it. */
    boolean tryMerge(byte[] key) {
        Leader leader = leaderOf(key);
        if (leader == null) {
            return false;
        }
        byte[] start = leader.region.region().range().from();
        return stores.leaders().stream().filter(status -> Arrays.equals(status.region().range().to(), start))
                .findFirst()
                .map(RegionStatus::regionId).map(target -> isDone(start(leader.process,
                        process -> process.kv().leaderships().merge(leader.region.region().id(), target))))
                .orElse(false);
    }

    private boolean isDone(Promise<TopologyOutcome> outcome) {
        return settles(outcome, SECOND) && outcome.await() instanceof TopologyOutcome.Done;
    }

    /** Asks the leader of {@code key} to hand over to node {@code id}. */
    void tryTransfer(byte[] key, long id) {
        Leader leader = leaderOf(key);
        if (leader != null && leader.process.id() != id) {
            StoreMachine machine = stores.machine(leader.process.id());
            RegionStatus status = machine.store().status(leader.region.region().id());
            if (status != null && status.region() != null) {
                machine.store().transferLeader(status.region().header(), id);
            }
        }
    }

    private boolean startsRegion(byte[] prefix) {
        return Arrays.equals(awaitLeader(prefix).region.keys().from(), prefix);
    }

    void split(byte[] prefix) {
        await("a region is split", () -> startsRegion(prefix) || (trySplit(prefix) && startsRegion(prefix)));
    }

    void merge(byte[] prefix) {
        await("a region is merged", () -> !startsRegion(prefix) || (tryMerge(prefix) && !startsRegion(prefix)));
    }

    /** Makes node {@code id} lead the region of {@code key}. */
    void lead(byte[] key, long id) {
        await("node " + id + " leads", () -> {
            tryTransfer(key, id);
            return awaitLeader(key).process.id() == id;
        });
    }

    /** Makes the engine of node {@code id} drop the versions below its regions' safe points. */
    void compact(long id) {
        Engine engine = stores.machine(id).engine();
        on(id, _ -> {
            engine.flush();
            engine.compact(Family.WRITE, Range.ALL);
            return engine;
        });
    }

    /** Cuts all links of node {@code id}, in both directions. */
    void isolate(long id) {
        for (StoreMachine other : stores.machines()) {
            if (other.id() != id) {
                world.net().cut(id, other.id());
                world.net().cut(other.id(), id);
            }
        }
    }

    /** Throws {@code failure} unless the call may succeed when the cluster is whole again. */
    static void requireTransient(RuntimeException failure) {
        Reason reason = failure instanceof NokvException below
                ? Reason.of(below.code())
                : ((NamespaceException) failure).reason();
        if (!TRANSIENT.contains(reason)) {
            throw failure;
        }
    }

    /** Returns whether a call that failed this way may succeed when the cluster is whole again. */
    static boolean isTransient(NokvException e) {
        return e.code() == FailureCode.OVERLOADED || e.code() == FailureCode.UNKNOWN_OUTCOME;
    }
}
