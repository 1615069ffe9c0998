package io.nokv.sim.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.AdmissionQueue;
import io.nokv.cluster.recovery.ReplicaSync;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.node.ControlNode;
import io.nokv.control.node.MajorityClock;
import io.nokv.control.node.RootFollower;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.schedule.IdleCpu;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.NodeColumns;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.runtime.ControlPlane;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.LocalKv;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.replica.WriteApplier;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.wal.LogLimits;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.store.StoreUser;
import io.nokv.sim.world.SimNode;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.Collection;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** One life of a cluster node. It only connects the production classes to the simulator's ports. */
class ClusterProcess implements StoreUser, KvNode.Host, ControlNode.Host {
    private static final long CACHE_BYTES = 2 << 20;
    private static final long SEGMENT_BYTES = 1 << 20;

    private final SimulatedCluster cluster;
    private final long id;
    private final SimNode node;
    private final AdmissionQueue admission;
    final VersionFilter filter = new VersionFilter();
    private Engine engine;
    private Rpc rpc;
    private KvNode kv;
    private RootFollower follower;
    /** Null if the cluster runs without a coordinator. */
    private ControlPlane control;
    private NodeRegions regions;
    private TxnRunner runner;
    private NamespaceExecutor namespace;
    private boolean started;
    /** Null until the first fragment of a SQL statement arrives. */
    private RegionScans.Program sqlFragments;

    ClusterProcess(SimulatedCluster cluster, long id, SimNode node) {
        this.cluster = cluster;
        this.id = id;
        this.node = node;
        this.admission = node.controlAdmission();
    }

    AdmissionQueue admission() {
        return admission;
    }

    SimNode node() {
        return node;
    }

    KvNode kv() {
        return kv;
    }

    ClusterKv store() {
        return kv.store();
    }

    /** Returns null unless this node leads the root of a cluster that has a coordinator. */
    Coordinator coordinator() {
        return control == null ? null : control.node().coordinator();
    }

    TxnRunner runner() {
        return runner;
    }

    /** Returns the node's executor, or null if it has not opened one yet. */
    NamespaceExecutor namespace() {
        return namespace;
    }

    boolean isUp() {
        return started && node.isAlive();
    }

    @Override
    public EngineOptions options(EngineOptions usual) {
        if (cluster.diskBytes() != 0) {
            EngineOptions server = EngineOptions.defaults().withBlockCacheBytes(CACHE_BYTES)
                    .withRowCacheBytes(CACHE_BYTES);
            return LocalKv.optionsOf(server.withLog(server.log().withConsumers(usual.log().consumers()))
                    .fittedTo(cluster.diskBytes()).withDiskReserve(), filter);
        }
        // Fault-injection runs have tiny tables and logs, so that they flush and compact all the time.
        EngineOptions base = cluster.settings().shape() == null
                ? usual
                : EngineOptions.defaults().withBlockCacheBytes(CACHE_BYTES).withRowCacheBytes(CACHE_BYTES).withLog(
                        new EngineOptions.Log(SEGMENT_BYTES, SEGMENT_BYTES, LogLimits.of(32 * SEGMENT_BYTES),
                                usual.log().consumers()));
        return LocalKv.optionsOf(base.withMemtableBytes(cluster.settings().memtableBytes()), filter);
    }

    @Override
    public Applier applier() {
        return cluster.wrappedApplier(new WriteApplier());
    }

    @Override
    public ApplyObserver observer(Engine engine) {
        this.engine = engine;
        rpc = new Rpc(cluster.calls().connect(id, node, request -> rpc.handle(request)), node.scheduler());
        CoordinatorOptions options = cluster.settings().coordinator();
        MajorityClock clock = new MajorityClock(node.clock());
        follower = new RootFollower(range -> ReplicaCopy.localRows(engine, range));
        kv = new KvNode(cluster.bug().engine(engine), filter, cluster.settings().kv(), node.ports(), clock, rpc, this);
        if (options != null) {
            control = new ControlPlane(
                    new ControlNode(rpc, kv.router().routes(), follower, clock, options, node.ports(), this),
                    kv, engine, node.ports());
        }
        return cluster.moves().watch(id, kv);
    }

    @Override
    public void started(RaftStore store) {
        cluster.moves().started(id, store);
        if (control == null) {
            serve(store);
        } else {
            node.scheduler().execute("join", () -> {
                while (!cluster.isAdmitted(id)) {
                    node.scheduler().pause(10 * SimulatedCluster.MILLI);
                }
                follower.readReplica();
                control.start(cluster.bug().store(store, node.scheduler()));
                serve(store);
            });
        }
    }

    private void serve(RaftStore store) {
        RaftStore wrapped = cluster.wrapped(store, node);
        if (control == null) {
            kv.start(wrapped);
        } else {
            regions = new NodeRegions(kv, control.node(), follower, SimulatedNodes::address, null, node.clock());
            regions.start(wrapped);
        }
        startNamespace();
    }

    /** Starts to advance the node's complete version, as a server does. A {@link NodeProcess} does so by itself. */
    void syncReplicas() {
        StoreMachine machine = cluster.stores().machine(id);
        ReplicaSync.start(regions, machine.store(), machine.engine(), () -> false, node.ports());
    }

    /** Connects the open namespace to the lock tables, as a server does. */
    void connectRowLocks() {
        connectRowLocks(UnaryOperator.identity());
    }

    /** @param wrapper wraps the calls to the root's leader */
    void connectRowLocks(UnaryOperator<UnaryOperator<byte[]>> wrapper) {
        Router.Endpoint<byte[], byte[]> root = kv.router().endpoint(
                new Call<>(63, "row locks", Codec.BYTES, Codec.BYTES),
                (_, _, request) -> namespace.rowLocks().serve(request));
        byte[] key = VersionedKey.escapedBeginning(RowLocks.leaderKey());
        namespace.rowLocks().connect(
                wrapper.apply(request -> root.call(key, request, Patience.ofClient(node.ports(), () -> false))));
    }

    /** Makes this process use parts that a subclass has built. */
    void use(KvNode built, ControlPlane plane) {
        kv = built;
        control = plane;
    }

    /** Marks the process as up, and opens its namespace in the background. */
    void startNamespace() {
        started = true;
        if (cluster.settings().executor() != null) {
            boolean cachesColumns = cluster.settings().executor().columnFileBytes() > 0;
            runner = cluster.wrappedRunner(new ClusterTxnRunner(kv.store(), false, cachesColumns ? engine : null));
            if (cachesColumns) {
                ClusterTxnRunner.serveFragments(kv.store(),
                        NodeColumns.fragmentHandler(cluster.runsSqlFragments()
                                ? this::runSqlFragment
                                : ColumnWorkload::runFragment, () -> namespace));
            }
            node.scheduler().execute("open-namespace", this::openNamespace);
        } else {
            protect(new DurableHolds(() -> new ReadableVersions(Timestamp.MAX,
                    VersionRanges.of(cluster.snapshots().stream().mapToLong(Timestamp::value))), () -> Timestamp.MAX));
        }
    }

    private byte[] runSqlFragment(NamespaceView view, byte[] request, Consumer<BooleanSupplier> stopWhen) {
        if (sqlFragments == null && namespace != null) {
            sqlFragments = NokvSqlEngine.open(namespace, node.ports()).fragmentRunner();
        }
        return sqlFragments == null ? null : cluster.fragmentWrapper().apply(sqlFragments).run(view, request, stopWhen);
    }

    private void openNamespace() {
        while (namespace == null) {
            try {
                namespace = NamespaceExecutor.start(runner, node.ports(), cluster.settings().executor());
                protect(kv.store().versions().durableHolds());
            } catch (NamespaceException e) {
                SimulatedCluster.requireTransient(e);
                node.scheduler().pause(50 * SimulatedCluster.MILLI);
            }
        }
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Collection<Long> members() {
        if (control == null) {
            return cluster.stores().machines().stream().map(StoreMachine::id).toList();
        }
        MemberList known = follower.members();
        return known.byId().isEmpty() ? cluster.admitted() : known.present().stream().map(Member::id).toList();
    }

    @Override
    public boolean isIsolated() {
        return false;
    }

    @Override
    public boolean isUnreachable(long other) {
        return control != null && control.node().isUnreachable(other);
    }

    /** Makes garbage collection pull the durable holds through the planted bug. */
    private void protect(DurableHolds right) {
        kv.store().protect(new DurableHolds(() -> {
            try {
                return cluster.bug().neededVersions(right.versions().get());
            } catch (NokvException e) {
                SimulatedCluster.requireTransient(
                        e.getCause() instanceof NamespaceException cause ? cause : NamespaceException.of(e));
                throw e;
            }
        }, right.changesNeededAfter()));
    }

    @Override
    public AutoCloseable leadRoot(LedRegion root) {
        return control == null ? () -> {} : control.leadRoot(root);
    }

    @Override
    public void checkClock() {
        if (control != null) {
            control.node().awaitCheckedClock();
        }
    }

    @Override
    public ControlNode.Machine machine() {
        return new ControlNode.Machine("", kv.commitProblem() == null, 0, 0, IdleCpu.UNKNOWN);
    }

    @Override
    public MemberList founders() {
        return new MemberList("simulated", new TreeMap<>()).with(
                SimulatedCluster.FOUNDERS.stream().map(founder -> SimulatedCluster.member(founder, Member.State.ACTIVE))
                        .toList());
    }

    @Override
    public void removed() {
        cluster.world().driver().scheduler().execute("exit", cluster.stores().machine(id)::lose);
    }
}
