package io.nokv.server.cluster;

import io.grpc.InsecureChannelCredentials;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.members.Member;
import io.nokv.control.node.ControlNode;
import io.nokv.control.node.GatewayLeases;
import io.nokv.control.node.MajorityClock;
import io.nokv.control.node.RootFollower;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.grpc.PassedCalls;
import io.nokv.fsmeta.runtime.ControlPlane;
import io.nokv.kv.LocalKv;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.replica.WriteApplier;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.raft.admin.RaftAdminService;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.transport.GrpcNetOptions;
import io.nokv.raft.transport.StoreCredentials;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.MemoryPlan;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.Console;
import io.nokv.server.console.ConsoleClients;
import io.nokv.server.console.ConsoleHost;
import io.nokv.server.console.NodesPage;
import io.nokv.server.database.Closer;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.database.StoppedNode;
import io.nokv.server.doctor.Doctor;
import io.nokv.server.doctor.Finding;
import io.nokv.server.http.OperatorEndpoint;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.log.EngineLog;
import io.nokv.server.metrics.ClusterMetrics;
import io.nokv.server.metrics.ProcessMetrics;
import io.nokv.server.metrics.StoreMetrics;
import io.nokv.server.posix.ThreadPriority;
import io.nokv.server.supervisor.ClientServers;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.Topology;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One of the machines that hold a database together. It answers clients for all regions, whoever leads them. Thread-safe.
 */
public final class ClusterNode implements AutoCloseable, ClusterService.Host {
    private static final System.Logger LOG = System.getLogger(ClusterNode.class.getName());

    private static final String DISK_FULL = "its disk is full";
    private static final Duration DRAIN = Duration.ofSeconds(1);
    private static final int TIMESTAMP_WINDOW_MILLIS = 500;

    private final Closer opened = new Closer();
    private final Nodes nodes;
    /** Null without TLS. */
    private final ServerTls tls;
    private final ThreadScheduler scheduler = new ThreadScheduler(Runtime.getRuntime().availableProcessors(),
            ThreadPriority::lower);
    private final Ports ports;
    private final Path directory;
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    /** Whether this is a gateway inside another program, which opens no ports for clients or operators. */
    private final boolean isEmbedded;
    private GatewayLeases gateways;
    private WholeDatabase whole;
    private NokvConfig config;
    private RaftNode raft;
    private VersionFilter filter;
    private Engine engine;
    private OperatorEndpoint http;
    private ClusterService service;
    private RootEventsService rootEvents;
    private PassedCalls passedCalls;
    private GrpcNodeCalls calls;
    private Rpc rpc;
    private KvNode kv;
    private ControlPlane control;
    private MajorityClock checkedClock;
    private NodeNamespace namespace;
    private Topology topology;
    private NodeRegions regions;
    private NodeHealth health;
    private volatile ClientServers clients;
    private volatile ReplicaServer replica;
    /** Null until it is known which node this is. */
    private volatile Membership membership;
    private volatile RaftStore store;
    /** Calls of this node wait for no leader any more. */
    private volatile boolean isStopping;
    private volatile boolean closing;

    private ClusterNode(Path directory, NokvConfig config, Clock clock, boolean isEmbedded) {
        this.isEmbedded = isEmbedded;
        this.directory = directory.toAbsolutePath().normalize();
        this.config = config;
        this.tls = config.tls().isOn() ? ServerTls.open(config.tls(), this::hosts) : null;
        this.nodes = new Nodes(tls == null ? InsecureChannelCredentials.create() : tls.toNodes());
        this.ports = new Ports(clock, new SystemEntropy(), scheduler,
                config.cluster().isGateway() ? new DisklessFiles() : new RealVfs(this.directory),
                MemoryPlan.budgetOfProcess());
        opened.register(scheduler);
        if (tls != null) {
            opened.register(tls);
        }
        opened.register(nodes);
    }

    /** Whether a server with this configuration, on this directory, is a node of a cluster. */
    public static boolean isNode(Path directory, NokvConfig config) {
        return !config.cluster().isAlone() || DataDirectory.kindOf(directory) == DataDirectory.Kind.NODE;
    }

    /**
     * Opens what the node has in {@code directory}, or begins as the configuration says, and takes part. It answers clients as soon as one of
     * the nodes leads, which takes a majority of them.
     */
    public static ClusterNode start(Path directory, NokvConfig config) {
        return start(directory, config, new SystemClock());
    }

    /** As {@link #start(Path, NokvConfig)}, with a clock of its own. */
    public static ClusterNode start(Path directory, NokvConfig config, Clock clock) {
        return start(directory, config, clock, false);
    }

    /** Starts a gateway that serves only this process, through {@link #database} and {@link #sql}. */
    public static ClusterNode startEmbedded(NokvConfig config) {
        return start(Path.of(""), config, new SystemClock(), true);
    }

    private static ClusterNode start(Path directory, NokvConfig config, Clock clock, boolean isEmbedded) {
        Exposure.check(config);
        ClusterNode node = new ClusterNode(directory, config, clock, isEmbedded);
        try {
            node.open();
            return node;
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    /** A gateway runs the parts of a store that has no replica, on an empty engine in memory. */
    private NodeIdentity openGateway() {
        NodeIdentity identity = new GatewayStart(isEmbedded ? null : directory, config, nodes, ports).identity();
        config = config.withCluster(config.cluster().with(identity.address(), null));
        Exposure.check(config);
        openEngine();
        return identity;
    }

    private NodeIdentity openMember() {
        DataDirectory.prepare(directory);
        StoppedNode.requireNoRecovery(ports.vfs());
        ClusterFence.requireNotFenced(ports.vfs());
        DataDirectory.Kind kind = DataDirectory.kindOf(directory);
        if (kind != DataDirectory.Kind.ONE_MACHINE) {
            DataDirectory.markNode(ports.vfs(), directory.toString());
        }
        openEngine();
        // Again with the engine locked: a recovery may have committed in between.
        StoppedNode.requireNoRecovery(ports.vfs());
        NodeStart start = new NodeStart(directory.toString(), config, ports);
        NodeIdentity identity = start.identity(kind, !RaftStore.regionsIn(engine).isEmpty());
        Releases.requireNoOlder(nodes, start.knownAddresses(identity, engine));
        if (!engine.isEndedByFullDevice() || kind == DataDirectory.Kind.ONE_MACHINE) {
            DataDirectory.turnIntoNode(ports.vfs());
        }
        config = config.withCluster(config.cluster().with(identity.address(), null));
        Exposure.check(config);
        ReplicaCopy.adopt(engine);
        return identity.node() == 0 ? start.join(identity, nodes) : identity;
    }

    private void open() {
        NodeIdentity identity = config.cluster().isGateway() ? openGateway() : openMember();
        RootFollower follower = new RootFollower(range -> ReplicaCopy.localRows(engine, range));
        membership = new Membership(identity, config.cluster(), follower, engine, nodes, ports, this::end);
        opened.register(membership);

        service = new ClusterService(this, membership, nodes, scheduler);
        rootEvents = new RootEventsService(this, engine, nodes, ports);
        calls = new GrpcNodeCalls(
                id -> (Member.isGatewayId(id)
                        ? gateways.addressOf(id)
                        : membership.addressOf(id)) instanceof String address ? nodes.channel(address) : null,
                scheduler);
        rpc = new Rpc(calls, scheduler);
        gateways = new GatewayLeases(rpc, ports, nodes::disconnect);
        checkedClock = new MajorityClock(ports.clock());
        kv = new KvNode(engine, filter,
                DatabaseOptions.of(config).transactions().withTimestampWindowMillis(TIMESTAMP_WINDOW_MILLIS),
                ports, checkedClock, rpc, new KvHost());
        control = new ControlPlane(new ControlNode(rpc, kv.router().routes(), follower, checkedClock,
                CoordinatorOptions.DEFAULT.withReplaceAfterNanos(config.cluster().replaceAfterMillis() * 1_000_000L),
                ports,
                new NodeControl(membership, engine, kv, directory.toFile(),
                        Objects.requireNonNullElse(config.cluster().zone(), ""), this::end)),
                kv, engine, ports);
        namespace = new NodeNamespace(kv, config, membership, nodes,
                ports.withClock(checkedClock), gateways);
        regions = new NodeRegions(kv, control.node(), follower, namespace, membership::addressOf, gateways);
        topology = new ClusterTopology(service, rootEvents, membership::addresses, nodes);
        health = new NodeHealth(membership, regions, scheduler);
        opened.register(health);
        nodes.belongTo(membership::clusterId, health::isIsolated);
        whole = new WholeDatabase(namespace.forClients(), regions, topology, engine, ports,
                config.jdbc().tempFileBytes());
        opened.register(whole);
        whole.serveFragments();
        opened.register(namespace);
        AccessControl access = new AccessControl(whole.namespace(), !Exposure.needsUsers(config));
        passedCalls = PassedCalls.of(ForwardedOperations.served(namespace.executor(), () -> access),
                GrpcServerOptions.defaults().toBuilder()
                        .maxRequestBytes(GrpcServerOptions.MOST_REQUEST_BYTES).build(),
                ports.memory());
        opened.register(passedCalls);
        listenForNodes();
        clients = ClientServers.start(whole,
                isEmbedded ? config.withCluster(config.cluster().as(ClusterSection.STORE)) : config, tls,
                this::reasonNotReady);
        if (clients.areListening()) {
            config = config.withPorts(null, portOf(clients.jdbcAddress()), portOf(clients.grpcAddress()), null);
        }
        if (!isEmbedded) {
            listenForOperators();
        }
        health.guard(clients);
        health.start();
        if (membership.isGateway()) {
            opened.register(gateways.announce(id(), identity.address(), () -> membership.addresses().keySet())::run);
            takePart();
            return;
        }
        if (identity.began() || identity.members().size() == 1) {
            membership.checkOthers();
            if (ended.isDone()) {
                return;
            }
            takePart();
        }
        scheduler.execute("membership", () -> {
            try {
                long before = membership.id();
                if (store != null || membership.awaitFounders()) {
                    if (membership.id() != before) {
                        // It speaks in the name of another node from now on.
                        listenForNodes();
                    }
                    takePart();
                    membership.introduce(() -> isCoordinator());
                }
            } catch (RuntimeException e) {
                if (!closing) {
                    LOG.log(System.Logger.Level.ERROR, "this node cannot participate in the cluster", e);
                    end("this node cannot participate in the cluster: " + e);
                }
            }
        });
    }

    private synchronized void listenForNodes() {
        if (closing) {
            return;
        }
        InetSocketAddress own = ClusterSection.parse("cluster.address", membership.identity().address());
        raft.listen(membership.id(), GrpcNetOptions.of("nokv").withAddress(own.getHostString(), own.getPort()),
                tls == null ? StoreCredentials.none() : tls.nodes(), membership,
                nodes.guard(RaftAdminService.of(() -> store), service.bindService(), rootEvents.bindService(),
                        passedCalls.service(), calls.service(rpc::handle)));
        opened.register(raft.net());
    }

    private void openEngine() {
        filter = new VersionFilter();
        EngineOptions options = DatabaseOptions.of(config)
                .withListener(new EngineLog(run -> scheduler.execute("log", run))).engine();
        if (config.cluster().isGateway()) {
            options = options.withMemtableBytes(1 << 20).withBlockCacheBytes(1 << 20).withRowCacheBytes(0);
        } else {
            options = options.fittedTo(directory.toFile().getTotalSpace()).withDiskReserve();
        }
        try {
            raft = RaftNode.open(DataDirectory.ENGINE, LocalKv.optionsOf(options, filter), ports);
            engine = raft.engine();
        } catch (NokvException e) {
            throw e.code() == FailureCode.LOCKED
                    ? new NokvException(FailureCode.LOCKED,
                            "the database in " + directory + " is open in another process",
                            e)
                    : e;
        }
        opened.register(engine);
    }

    /** Begins to take part, unless it does. The region is here, is founded now, or will come from the others. */
    private synchronized void takePart() {
        if (closing || store != null) {
            return;
        }
        if (!membership.isGateway()) {
            gateways.copyFrom(membership.addresses().keySet().stream().filter(other -> other != id()).toList());
        }
        opened.register(raft::stop);
        RaftStore opening = raft.start(regionOptions(), new WriteApplier(), new Regions());
        if (!membership.identity().began()) {
            membership.found(opening);
        }
        store = opening;
        control.start(opening);
        regions.start(opening);
        health.joined(opening, new PeerMonitor(membership, nodes, opening, raft.net(), ports, regions::rootLeader));
        opened.register(this::handOver);
        opened.register(kv);
        opened.register(control.node());
        opened.register(namespace);
        opened.register(() -> isStopping = true);
        ReplicaSync sync = ReplicaSync.start(regions, opening, engine, nodes, ports);
        opened.register(sync);
        namespace.start(Database.copiesOfNode(engine, ports, sync::catchUp), regions::isCutOffFromRoot);
        opened.register(StorageWatch.start(kv, opening, scheduler, this::handOver));
        opened.register(LeaderWatch.start(membership.id(), regions::rootLeader, scheduler));
        if (clients.areListening()) {
            replica = ReplicaServer.start(regions, engine, topology, ports, config, tls, health);
            opened.register(replica);
        }
    }

    /** The coordinator decides on splits and merges. */
    private static RaftStoreOptions regionOptions() {
        return RaftStoreOptions.defaults().withTopology(new RaftStoreOptions.Topology(0, 0, 100));
    }

    /** What the store of regions tells. */
    private final class Regions implements ApplyObserver {
        @Override
        public void leads(RegionDescriptor region, long term, boolean now) {
            regions.leads(region, term, now);
        }

        @Override
        public void changed(RegionDescriptor region) {
            regions.changed(region);
            if (region.id() == NodeRegions.FIRST) {
                scheduler.execute("members", membership::look);
            }
        }

        @Override
        public void replaced(RegionDescriptor region, long index) {
            regions.replaced(region, index);
        }

        @Override
        public void gone(RegionDescriptor region) {
            regions.gone(region);
        }

        @Override
        public boolean mayHibernate(long regionId) {
            return kv.mayHibernate(regionId);
        }
    }

    // ---- members -------------------------------------------------------------------------------------------------

    /** Where nodes are: whose certificates are taken. */
    private Collection<String> hosts() {
        Membership known = membership;
        List<String> hosts = new ArrayList<>(config.cluster().hosts());
        hosts.addAll(known == null ? List.of() : known.hosts());
        return hosts;
    }

    private void end(String why) {
        if (!closing && ended.complete(why)) {
            LOG.log(System.Logger.Level.INFO, why);
        }
    }

    /** Settled with the reason when this node can take no part any more; it is to be closed then. */
    public CompletableFuture<String> ended() {
        return ended;
    }

    /** See {@link Engine#isEndedByFullDevice}. */
    boolean isEndedByFullDisk() {
        return engine.isEndedByFullDevice();
    }

    /** Waits until this node, the only one, leads. TIMEOUT when that takes long. */
    void awaitLeadership() {
        Patience patience = Patience.ofClient(ports, () -> false);
        while (!isCoordinator() || namespace.executor().ifOpen() == null) {
            if (patience.isOver()) {
                throw new NokvException(FailureCode.TIMEOUT, "this node is not the leader yet; try again");
            }
            patience.pause();
        }
    }

    /** The id of this node. */
    public long id() {
        return membership.id();
    }

    /** How many members the cluster has, as far as this node knows. */
    public int size() {
        return membership.size();
    }

    public ServedDatabase database() {
        return whole;
    }

    /** Returns SQL without a check of rights. */
    public SqlEngine sql() {
        return whole.sql();
    }

    private boolean isCoordinator() {
        return control.node().coordinator() != null;
    }

    @Override
    public ControlPlane control() {
        return control;
    }

    @Override
    public NodeRegions regions() {
        return regions;
    }

    @Override
    public boolean isClosing() {
        return closing || ended.isDone();
    }

    // ---- operators -----------------------------------------------------------------------------------------------

    private void listenForOperators() {
        InetSocketAddress address = new InetSocketAddress(config.listen(), config.http().port());
        Console console = Console.of(new ShownNode());
        opened.register(console);
        try {
            http = OperatorEndpoint.start(address, tls == null ? null : tls.operators(), this::statsGroups,
                    () -> metrics() + (tls == null ? "" : tls.metrics()), this::reasonNotReady, clients::mayAdminister,
                    console);
            opened.register(http);
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "cannot listen for HTTP on " + address + ": " + e.getMessage(),
                    e);
        }
    }

    private String metrics() {
        RaftStore replicas = store;
        return ProcessMetrics.text(reasonNotReady() == null) + StoreMetrics.text(engine.stats(), directory)
                + ClusterMetrics.nodes(ClusterTopology.nodes(service.members(true)))
                + ClusterMetrics.regions(replicas == null ? List.of() : replicas.regions(),
                        region -> LeaderWatch.leaderOf(replicas, region) != 0, id -> regions.ledStore(id) != null)
                + NodeControl.metrics(control.node(), rootEvents.revision(), service)
                + clients.metrics(isCoordinator() && reasonNotReady() == null);
    }

    private final class ShownNode implements ConsoleHost {
        @Override
        public NokvConfig config() {
            return config;
        }

        @Override
        public Path directory() {
            return directory;
        }

        @Override
        public String reasonNotReady() {
            return ClusterNode.this.reasonNotReady();
        }

        @Override
        public List<ConsoleClients> clients() {
            ReplicaServer reads = replica;
            return Stream.of(clients.console(), reads == null ? null : reads.console()).filter(Objects::nonNull)
                    .toList();
        }

        @Override
        public EngineStats store() {
            return engine.stats();
        }

        @Override
        public NodesPage nodes() {
            return MembersPage.of(membership.id(), service.members(false), service.regions(false, false), nodes);
        }

        @Override
        public List<Topology.Region> regions() {
            return topology.regions();
        }

        @Override
        public List<Finding> findings() {
            return Doctor.examineSelf(config, directory, statsGroups(), metrics());
        }
    }

    private List<StatsGroup> statsGroups() {
        List<StatsGroup> groups = new ArrayList<>();
        groups.add(Database.storeGroup(engine));
        if (namespace.executor().ifOpen() instanceof NamespaceExecutor executor) {
            groups.addAll(Database.statsGroups(executor));
        }
        groups.add(new StatsGroup("nokv_kv", kv::stats));
        groups.addAll(clients.statsGroups());
        RaftStore regions = store;
        if (regions != null) {
            groups.add(new StatsGroup("nokv_raft", regions::stats));
        }
        return groups;
    }

    private String reasonNotReady() {
        return isClosing() ? "closing" : health.reasonNotReady();
    }

    // ---- clients -------------------------------------------------------------------------------------------------

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** What the store of this node needs from the server. */
    private final class KvHost implements KvNode.Host {
        @Override
        public long id() {
            return membership.id();
        }

        @Override
        public Collection<Long> members() {
            return membership.addresses().keySet();
        }

        @Override
        public Collection<Long> gateways() {
            return gateways.live().keySet();
        }

        @Override
        public boolean isIsolated() {
            return nodes.isIsolated() || isStopping;
        }

        @Override
        public Timestamp oldestSnapshot() {
            try {
                return new Timestamp(namespace.executor().get().oldestSnapshot());
            } catch (NamespaceException e) {
                throw new NokvException(FailureCode.OVERLOADED,
                        "cannot determine the oldest snapshot for garbage collection: " + e.getMessage(), e);
            }
        }

        @Override
        public void checkClock() {
            control.node().awaitCheckedClock();
        }

        @Override
        public AutoCloseable leadRoot(LedRegion root) {
            AutoCloseable coordinator = control.leadRoot(root);
            scheduler.execute("first-user", () -> namespace.ensureUser(() -> !root.isClosed()));
            LOG.log(System.Logger.Level.INFO, "node {0} is the leader of the cluster", membership.id());
            return coordinator;
        }
    }

    /** "host:port" for JDBC clients; empty in a dedicated store, as the next two. */
    public String jdbcAddress() {
        return clients.jdbcAddress();
    }

    /** "host:port" for clients of PostgreSQL. */
    public String postgresAddress() {
        return clients.postgresAddress();
    }

    /** "host:port" for namespace clients. */
    public String grpcAddress() {
        return clients.grpcAddress();
    }

    /** "host:port" of health and metrics. */
    public String httpAddress() {
        return http == null ? "" : config.listen() + ":" + http.address().getPort();
    }

    @Override
    public Node describe() {
        if (clients == null) {
            return null;
        }
        RaftStore regions = store;
        ReplicaServer reads = replica;
        RegionStatus status = regions == null ? null : regions.status(NodeRegions.FIRST);
        File disk = directory.toFile();
        Node.Builder node = Node.newBuilder().setProtocol(Releases.PROTOCOL).setHostsRegions(true).setKnowsIndexes(true)
                .setChecksRights(true)
                .setMergesRegions(true)
                .setMergesWithLearners(true).setDiskFreeBytes(disk.getUsableSpace())
                .setDiskSizeBytes(disk.getTotalSpace()).setId(membership.id())
                .setServes(isCoordinator() && !closing && namespace.executor().ifOpen() != null)
                .setClusterId(membership.clusterId()).setDirectoryId(membership.identity().directory())
                .setJdbcAddress(jdbcAddress()).setGrpcAddress(grpcAddress()).setPostgresAddress(postgresAddress())
                .setHttpAddress(httpAddress())
                .setReplicaJdbcAddress(reads == null ? "" : reads.jdbcAddress())
                .setReplicaGrpcAddress(reads == null ? "" : reads.grpcAddress())
                .setReplicaPostgresAddress(reads == null ? "" : reads.postgresAddress())
                .setVersion(String.valueOf(ClusterNode.class.getPackage().getImplementationVersion()));
        node.setClockErrorMillis(checkedClock.errorNanos() / 1_000_000).setNotReady(health.lastReasonNotReady());
        if (status == null && (regions == null || ended.isDone()
                || (this.regions.replicationFactor() == 0 && !membership.isGateway()))) {
            return node.setProblem(ended.getNow(membership.waitsFor())).build();
        }
        String problem = status != null && status.state() != RegionStatus.State.SERVING && !isEndedByFullDisk()
                ? status.state().name()
                : regions.hasSpace() && !isEndedByFullDisk() ? health.replicaProblem() : DISK_FULL;
        node.setLeaderId(this.regions.rootLeader()).setProblem(problem);
        return status == null
                ? node.setTerm(control.node().tenure()).build()
                : node.setTerm(status.term()).setCommittedIndex(status.committed()).setAppliedIndex(status.applied())
                        .build();
    }

    /** Lets requests in progress end, hands the leadership over, and closes everything. Idempotent. */
    @Override
    public void close() {
        closing = true;
        closeAll();
    }

    private synchronized void closeAll() {
        if (clients != null) {
            clients.stop(DRAIN);
        }
        opened.close();
    }

    private void handOver() {
        new LeadershipHandOver(store, membership, nodes).handOver();
    }
}
