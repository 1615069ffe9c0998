package io.nokv.server.cluster;

import io.grpc.Channel;
import io.grpc.InsecureChannelCredentials;
import io.nokv.base.error.Closer;
import io.nokv.base.port.AdmissionQueue;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.cluster.NodeHost;
import io.nokv.cluster.NodeNetwork;
import io.nokv.cluster.NodeRuntime;
import io.nokv.cluster.health.NodeHealth;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Peers;
import io.nokv.cluster.region.LeaderWatch;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.node.ControlNode;
import io.nokv.control.rpc.NodeCalls;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.grpc.LeaderHints;
import io.nokv.fsmeta.grpc.PassedCalls;
import io.nokv.kv.replica.WriteApplier;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.proto.cluster.v1.DirectoryMark;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.raft.admin.RaftAdminService;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.transport.GrpcNetOptions;
import io.nokv.raft.transport.StoreCredentials;
import io.nokv.server.cluster.admin.ClusterService;
import io.nokv.server.cluster.admin.ClusterTopology;
import io.nokv.server.cluster.admin.CoordinatorMetrics;
import io.nokv.server.cluster.admin.MembersPage;
import io.nokv.server.cluster.admin.RootEventsService;
import io.nokv.server.cluster.admin.SessionCalls;
import io.nokv.server.cluster.namespace.NodeNamespace;
import io.nokv.server.cluster.namespace.WholeDatabase;
import io.nokv.server.cluster.transport.GrpcNodeCalls;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.MemoryPlan;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.NodesPage;
import io.nokv.server.database.ConfigurationRecord;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedLayers;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.metrics.ClusterMetrics;
import io.nokv.server.metrics.StoreMetrics;
import io.nokv.server.peer.NodePortGuard;
import io.nokv.server.supervisor.ClientAddresses;
import io.nokv.server.supervisor.OpenDatabase;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.Topology;
import io.nokv.sql.error.SqlState;
import java.io.File;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The database of a cluster node: its {@link NodeRuntime}, connected to gRPC, the namespace and SQL. It serves all regions, wherever their leaders are. Thread-safe. */
final class NodeDatabase implements OpenDatabase {
    private static final System.Logger LOG = System.getLogger(NodeDatabase.class.getName());
    private static final Duration DRAIN = Duration.ofSeconds(1);
    private static final int TIMESTAMP_WINDOW_MILLIS = 500;

    private final ServerSupervisor server;
    private final NokvConfig config;
    private final Path directory;
    /** Whether this is a gateway inside another program, which opens no ports for clients or operators. */
    private final boolean isEmbedded;
    private final Ports ports;
    private final AdmissionQueue admission;
    private final Closer opened;
    private final Nodes nodes;
    private final RaftNode raft;
    private final Engine engine;
    private final GrpcNodeCalls calls;
    private final NodeRuntime runtime;
    private final NodeNamespace namespace;
    private final ClusterService service;
    private final RootEventsService rootEvents;
    private final Topology topology;
    private final WholeDatabase whole;
    private final PassedCalls passedCalls;
    private volatile boolean hasPorts;

    private NodeDatabase(ServerSupervisor server, NodeStorage storage, Nodes nodes, Ports ports,
            AdmissionQueue admission, Closer opened,
            boolean isEmbedded) {
        this.server = server;
        this.config = storage.config();
        this.directory = server.directory().toAbsolutePath().normalize();
        this.isEmbedded = isEmbedded;
        this.ports = ports;
        this.admission = admission;
        this.opened = opened;
        this.nodes = nodes;
        this.raft = storage.raft();
        this.engine = raft.engine();
        this.calls = new GrpcNodeCalls(this::channelTo, ports.scheduler());
        this.runtime = new NodeRuntime(storage.identity(), config.cluster().settings(config.listen()),
                new NodeRuntime.Storage(engine, storage.filter(),
                        DatabaseOptions.of(config).transactions().withTimestampWindowMillis(TIMESTAMP_WINDOW_MILLIS)),
                CoordinatorOptions.DEFAULT.withReplaceAfterNanos(config.cluster().replaceAfterMillis() * 1_000_000L),
                new Network(), new Host(), ports);
        if (!config.cluster().isGateway() && !isEmbedded) {
            ConfigurationRecord.update(directory, ports.vfs());
        }
        nodes.belongTo(runtime.membership()::clusterId, runtime.health()::isIsolated,
                runtime.format()::requiredProtocol);
        this.namespace = new NodeNamespace(runtime.kv(), config, runtime.membership(), nodes,
                ports.withClock(runtime.checkedClock()), runtime.regions().gateways());
        SessionRegistry sessions = new SessionRegistry(runtime.membership()::id, ports.entropy(),
                new SessionCalls(namespace::otherNodes, nodes));
        this.service = new ClusterService(runtime, namespace, this::describe, nodes, ports.scheduler(), directory,
                sessions);
        this.rootEvents = new RootEventsService(runtime, engine, nodes, ports);
        this.topology = new ClusterTopology(service, rootEvents, runtime.membership()::addresses, nodes, sessions);
        this.whole = openSql(namespace.forClients(), ports,
                new NodeHints(runtime.kv(), namespace.executor(), runtime.membership(), nodes, ports));
        opened.register(whole);
        whole.serveFragments();
        opened.register(namespace);
        AccessControl access = new AccessControl(whole.namespace(), !Exposure.needsUsers(config));
        this.passedCalls = PassedCalls.of(ForwardedOperations.served(namespace.executor(), () -> access),
                GrpcServerOptions.defaults().toBuilder().maxRequestBytes(GrpcServerOptions.MOST_REQUEST_BYTES).build(),
                ports.memory());
        opened.register(passedCalls);
        opened.register(this::stopListening);
        opened.register(runtime);
    }

    /** Opens the node in the server's data directory and listens for other nodes. If that fails, nothing is left open. */
    static NodeDatabase open(ServerSupervisor server, NokvConfig config, Clock clock, boolean isEmbedded) {
        Path directory = server.directory().toAbsolutePath().normalize();
        Closer opened = new Closer();
        try {
            ThreadScheduler scheduler = new ThreadScheduler();
            opened.register(scheduler);
            AdmissionQueue admission = new AdmissionQueue(clock, scheduler);
            Ports ports = new Ports(clock, new SystemEntropy(), scheduler,
                    config.cluster().isGateway() ? new DisklessFiles() : new RealVfs(directory),
                    MemoryPlan.budgetOfProcess(), admission);
            server.trustPeers(config.cluster()::hosts);
            ServerTls tls = server.tls();
            Nodes nodes = new Nodes(tls == null ? InsecureChannelCredentials.create() : tls.toNodes());
            opened.register(nodes);
            NodeStorage storage = NodeStorage.open(isEmbedded ? null : directory, config, nodes, ports, opened);
            NodeDatabase node = new NodeDatabase(server, storage, nodes, ports, admission, opened, isEmbedded);
            server.trustPeers(node::peerHosts);
            node.runtime.listen();
            return node;
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    private WholeDatabase openSql(LocalNamespace over, Ports with, @Nullable LeaderHints hints) {
        return new WholeDatabase(over, runtime.kv(), namespace.executor(), topology, engine, with,
                config.jdbc().tempFileBytes(), hints);
    }

    private @Nullable Channel channelTo(long id) {
        String address = runtime.addressOf(id);
        return address == null ? null : nodes.channel(address);
    }

    private Collection<String> peerHosts() {
        return Stream.concat(config.cluster().hosts().stream(),
                runtime.membership().knownAddresses().stream().map(ClusterSection::hostOf)).toList();
    }

    private void stopListening() {
        if (raft.net() != null) {
            raft.net().close(() -> calls.drain(DRAIN));
        }
    }

    NodeRuntime runtime() {
        return runtime;
    }

    NodeNamespace namespace() {
        return namespace;
    }

    /** See {@link Engine#isEndedByFullDevice}. */
    boolean isEndedByFullDisk() {
        return engine.isEndedByFullDevice();
    }

    /** Returns whether this node leads the root region and serves clients. */
    boolean leads() {
        return runtime.isCoordinator() && !runtime.isClosing() && namespace.executor().ifOpen() != null;
    }

    /** Returns the response to {@code GetNode}, or null until the ports are open. Does not wait. */
    @Nullable
    Node describe() {
        if (!hasPorts) {
            return null;
        }
        NodeStatus status = runtime.status();
        ClientAddresses clients = server.addresses();
        ClientAddresses reads = server.replicaAddresses();
        File disk = directory.toFile();
        Node.Builder node = Node.newBuilder().setId(status.id()).setProtocol(status.protocol())
                .setFormat(status.format())
                .setClusterId(status.clusterId()).setDirectoryId(status.directoryId()).setLeaderId(status.leaderId())
                .setProblem(status.problem()).setServes(leads()).setNotReady(runtime.health().lastReasonNotReady())
                .setHostsRegions(true).setKnowsIndexes(true).setChecksRights(true).setMergesRegions(true)
                .setMergesWithLearners(true).setDiskFreeBytes(disk.getUsableSpace())
                .setDiskSizeBytes(disk.getTotalSpace()).setJdbcAddress(clients.jdbc()).setGrpcAddress(clients.grpc())
                .setPostgresAddress(clients.postgres()).setHttpAddress(server.httpAddress())
                .setReplicaJdbcAddress(reads.jdbc()).setReplicaGrpcAddress(reads.grpc())
                .setReplicaPostgresAddress(reads.postgres())
                .setClockErrorMillis(runtime.checkedClock().errorNanos() / 1_000_000)
                .setVersion(String.valueOf(NodeDatabase.class.getPackage().getImplementationVersion()));
        status.progress().forEach((id, mark) -> node.putProgress(id, DirectoryMark.newBuilder().setRun(mark.run())
                .setStart(mark.start()).setDurable(mark.durable()).setRestoredNode(mark.restoredNode()).build()));
        RaftStore store = runtime.store();
        RegionStatus root = store == null ? null : store.status(NodeRegions.FIRST);
        return root == null
                ? node.setTerm(runtime.control().node().tenure()).build()
                : node.setTerm(root.term()).setCommittedIndex(root.committed()).setAppliedIndex(root.applied()).build();
    }

    @Override
    public NokvConfig config() {
        // A dedicated store has no ports for clients.
        return isEmbedded ? config.withCluster(config.cluster().as(ClusterSection.STORE)) : config;
    }

    @Override
    public boolean hasOperatorPort() {
        return !isEmbedded;
    }

    @Override
    public WholeDatabase served() {
        return whole;
    }

    @Override
    public void start() {
        hasPorts = true;
        runtime.start();
    }

    @Override
    public Supplier<ReadReplica> readReplica() {
        return () -> {
            // Only sessions that may write leave files in the data directory.
            WholeDatabase reads = openSql(namespace.forReaders(), ports.withVfs(new DisklessFiles()), null);
            try {
                // It also prepares this node for the day when it leads and its clients wait.
                reads.sql().warmUp();
            } catch (SqlFailure e) {
                LOG.log(runtime.isClosing() ? Level.DEBUG : Level.WARNING,
                        "SQL warm-up failed, the first query will be slower: {0}", e.getMessage());
            } catch (RuntimeException | Error e) {
                reads.close();
                throw e;
            }
            return new ReadReplica(reads, reads::close);
        };
    }

    @Override
    public @Nullable String reasonNotReady() {
        return runtime.reasonNotReady();
    }

    @Override
    public @Nullable SqlFailure loginFailure() {
        return runtime.health().isIsolated() ? isolatedFailure() : null;
    }

    /** Returns the error that SQL clients get from an isolated node. Drivers respond to its SQLSTATE by trying their next host. */
    private static SqlFailure isolatedFailure() {
        return SqlState.CANNOT_CONNECT_NOW.failure(NodeHealth.ISOLATED + "; connect to another node");
    }

    @Override
    public String metrics() {
        RaftStore store = runtime.store();
        return StoreMetrics.text(engine.stats(), directory)
                + ClusterMetrics.nodes(ClusterTopology.nodes(service.members(true)))
                + ClusterMetrics.regions(store == null ? List.of() : store.regions(),
                        region -> LeaderWatch.leaderOf(store, region) != 0, id -> runtime.kv().led(id) != null)
                + ClusterMetrics.admission(admission, runtime.kv().stats().rollbacksTotal())
                + CoordinatorMetrics.ofNode(runtime.control().node(), rootEvents.revision(), service);
    }

    @Override
    public boolean runsBackups() {
        return leads();
    }

    @Override
    public boolean reportsMounts(boolean isReady) {
        return isReady && runtime.isCoordinator();
    }

    @Override
    public List<StatsGroup> statsGroups() {
        List<StatsGroup> groups = new ArrayList<>();
        groups.add(SharedLayers.storeGroup(engine));
        NamespaceExecutor executor = namespace.executor().ifOpen();
        if (executor != null) {
            groups.addAll(SharedLayers.statsGroups(executor));
        }
        groups.add(new StatsGroup("nokv_kv", runtime.kv()::stats));
        RaftStore store = runtime.store();
        if (store != null) {
            groups.add(new StatsGroup("nokv_raft", store::stats));
        }
        return groups;
    }

    @Override
    public EngineStats storeStats() {
        return engine.stats();
    }

    @Override
    public NodesPage nodesPage() {
        return MembersPage.of(runtime.membership().id(), service.members(false), service.regions(false, false), nodes);
    }

    @Override
    public List<Topology.Region> regions() {
        return topology.regions();
    }

    @Override
    public Duration drainTime() {
        return DRAIN;
    }

    @Override
    public void beginClosing() {
        runtime.beginClosing();
    }

    @Override
    public void close() {
        opened.close();
    }

    /** The node's one port for other nodes, and its connections to theirs. */
    private final class Network implements NodeNetwork {
        @Override
        public Peers peers() {
            return nodes;
        }

        @Override
        public NodeCalls calls() {
            return calls;
        }

        @Override
        public void listen(long id) {
            InetSocketAddress own = ClusterSection.parse("cluster.address", runtime.membership().address());
            ServerTls tls = server.tls();
            raft.listen(id, GrpcNetOptions.of("nokv").withAddress(own.getHostString(), own.getPort()),
                    tls == null ? StoreCredentials.none().guardedBy(NodePortGuard.of(config)) : tls.nodes(),
                    runtime.membership(),
                    nodes.guard(RaftAdminService.of(runtime::store), service.bindService(), rootEvents.bindService(),
                            passedCalls.service(), calls.service(runtime.membership()::id, runtime::handle)));
        }

        @Override
        public RaftStore startRaft(ApplyObserver observer) {
            // Only the coordinator decides on splits and merges.
            return raft.start(RaftStoreOptions.defaults().withTopology(new RaftStoreOptions.Topology(0, 0, 100)),
                    new WriteApplier(), observer);
        }

        @Override
        public void reconnectRaft(long id) {
            raft.net().reconnect(id);
        }

        @Override
        public void stopRaft() {
            raft.stop();
        }
    }

    private final class Host implements NodeHost {
        private final CpuMeter cpu = new CpuMeter();

        @Override
        public ControlNode.Machine machine(boolean isWritable) {
            File disk = directory.toFile();
            return new ControlNode.Machine(Objects.requireNonNullElse(config.cluster().zone(), ""), isWritable,
                    disk.getTotalSpace(), disk.getUsableSpace(), cpu.idle());
        }

        @Override
        public AutoCloseable openNamespace(LongSupplier catchUp) {
            namespace.start(SharedLayers.copiesOfNode(engine, ports, catchUp), runtime.regions()::isCutOffFromRoot,
                    engine, directory);
            return namespace;
        }

        @Override
        public boolean isNamespaceOpen() {
            return namespace.executor().ifOpen() != null;
        }

        @Override
        public void leadsRoot(BooleanSupplier leads) {
            ports.scheduler().execute("first-user", () -> namespace.ensureUser(leads));
        }

        @Override
        public void isolated() {
            server.disconnectPostgresClients(isolatedFailure());
        }

        @Override
        public void ended(String reason) {
            server.end(reason);
        }
    }

    @Override
    public String clusterAddress() {
        return Objects.requireNonNullElse(runtime.membership().address(), "");
    }
}
