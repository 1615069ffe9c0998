package io.nokv.cluster;

import io.nokv.base.error.Closer;
import io.nokv.base.format.FormatFeature;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.cluster.health.LeadershipHandOver;
import io.nokv.cluster.health.NodeHealth;
import io.nokv.cluster.health.PeerMonitor;
import io.nokv.cluster.health.StorageWatch;
import io.nokv.cluster.member.FormatActivation;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeSettings;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Releases;
import io.nokv.cluster.recovery.ReplicaSync;
import io.nokv.cluster.region.LeaderWatch;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.node.ControlNode;
import io.nokv.control.node.GatewayLeases;
import io.nokv.control.node.MajorityClock;
import io.nokv.control.node.RootFollower;
import io.nokv.control.rpc.Rpc;
import io.nokv.fsmeta.runtime.ControlPlane;
import io.nokv.kv.KvOptions;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One node of a cluster below its namespace. It passes through four stages:
 *
 * <ol>
 * <li>The constructor builds all parts from an identity and an open engine. Nothing runs yet.
 * <li>After {@link #listen} it responds to other nodes.
 * <li>After {@link #start} it takes part: at once if it is a member already, otherwise when the founders or the coordinator have admitted it.
 * <li>{@link #close} hands its leaderships over and stops the parts in the reverse order of their start.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class NodeRuntime implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NodeRuntime.class.getName());
    private static final String DISK_FULL = "its disk is full";

    /**
     * The storage of a node.
     *
     * @param engine was opened with {@code filter}; it stays the caller's
     */
    public record Storage(Engine engine, VersionFilter filter, KvOptions options) {}

    private final Engine engine;
    private final NodeNetwork network;
    private final NodeHost host;
    private final Ports ports;
    private final Membership membership;
    private final Rpc rpc;
    private final GatewayLeases gateways;
    private final MajorityClock checkedClock;
    private final KvNode kv;
    private final ControlPlane control;
    private final NodeRegions regions;
    private final NodeHealth health;
    private final FormatActivation format;
    private final AtomicReference<@Nullable String> endReason = new AtomicReference<>();
    /** Held while a part is started, and while all are closed. */
    private final FairMutex stage;
    private final Closer started = new Closer();
    /** Null until the node takes part. */
    private volatile @Nullable RaftStore store;
    private volatile boolean closing;
    /** Whether calls have stopped waiting for leaders, because the node is closing. */
    private volatile boolean isStopping;

    public NodeRuntime(NodeIdentity identity, NodeSettings settings, Storage storage, CoordinatorOptions coordinator,
            NodeNetwork network, NodeHost host, Ports ports) {
        this.engine = storage.engine;
        this.network = network;
        this.host = host;
        this.ports = ports;
        this.stage = new FairMutex(ports.scheduler());
        RootFollower follower = new RootFollower(range -> ReplicaCopy.localRows(storage.engine, range));
        this.membership = new Membership(identity, settings, follower, engine, network.peers(), ports, this::end);
        this.rpc = new Rpc(network.calls(), ports.scheduler());
        this.gateways = new GatewayLeases(rpc, ports, network.peers()::disconnect);
        this.checkedClock = new MajorityClock(ports.clock());
        this.kv = new KvNode(engine, storage.filter, storage.options, ports, checkedClock, rpc, new KvHost());
        this.control = new ControlPlane(
                new ControlNode(rpc, kv.router().routes(), follower, checkedClock, coordinator, ports,
                        new ControlHost()),
                kv, engine, ports);
        this.regions = new NodeRegions(kv, control.node(), follower, membership::addressOf, gateways, ports.clock());
        this.health = new NodeHealth(membership, regions, host::isNamespaceOpen, host::isolated, ports.scheduler());
        this.format = new FormatActivation(membership, gateways::live, network.peers(), rpc, kv.router(),
                () -> health.isIsolated() || isStopping, ports);
        rpc.routeBy(node -> format.requiredProtocol() < FormatFeature.DETOURS.format() ? node : health.nextHop(node));
        started.register(membership);
        started.register(health);
    }

    /** Starts to respond to other nodes. */
    public void listen() {
        unlessClosing(() -> network.listen(membership.id()));
    }

    /** Takes part if the node is a member already, and otherwise starts to seek its admission in the background. */
    public void start() {
        membership.follow();
        health.start();
        if (membership.isGateway()) {
            unlessClosing(() -> started.register(gateways.announce(membership.id(), membership.address(),
                    () -> membership.addresses().keySet())::run));
            unlessClosing(this::takePart);
            return;
        }
        NodeIdentity identity = membership.identity();
        if (identity.began() || identity.members().size() == 1) {
            membership.checkOthers();
            if (hasEnded()) {
                return;
            }
            unlessClosing(this::takePart);
        }
        ports.scheduler().execute("membership", this::register);
    }

    /** Waits for the admission of a new node, and then reports the node's directory and address to the coordinator. */
    private void register() {
        try {
            if (store == null) {
                long before = membership.id();
                if (!membership.awaitFounders()) {
                    return;
                }
                if (membership.id() != before) {
                    listen();
                }
                unlessClosing(this::takePart);
            }
            membership.introduce(this::isCoordinator);
        } catch (RuntimeException e) {
            if (!closing) {
                LOG.log(Level.ERROR, "this node cannot participate in the cluster", e);
                end("this node cannot participate in the cluster: " + e);
            }
        }
    }

    private void unlessClosing(Runnable step) {
        stage.acquire();
        try {
            if (!closing) {
                step.run();
            }
        } finally {
            stage.release();
        }
    }

    /** Starts Raft and everything above it. The root region is here, is founded now, or will come from other nodes. */
    private void takePart() {
        if (!membership.isGateway()) {
            gateways.copyFrom(membership.addresses().keySet().stream().filter(id -> id != membership.id()).toList());
        }
        started.register(network::stopRaft);
        RaftStore opened = network.startRaft(new Replicas());
        if (!membership.identity().began()) {
            membership.found(opened);
        }
        store = opened;
        control.start(opened);
        regions.start(opened);
        health.joined(opened,
                new PeerMonitor(membership, network.peers(), opened, network::reconnectRaft, ports,
                        regions::rootLeader, control.node()::reachesCoordinator));
        LeadershipHandOver leaderships = new LeadershipHandOver(opened, membership, network.peers());
        started.register(leaderships::handOver);
        started.register(kv);
        started.register(control.node());
        ReplicaSync sync = ReplicaSync.start(regions, opened, engine, health::isIsolated, ports);
        started.register(host.openNamespace(sync::catchUp));
        started.register(() -> isStopping = true);
        started.register(sync);
        started.register(StorageWatch.start(kv, opened, ports.scheduler(), leaderships::handOver));
        started.register(LeaderWatch.start(membership.id(), regions::rootLeader, ports.scheduler()));
    }

    private void end(String reason) {
        if (!closing && endReason.compareAndSet(null, reason)) {
            LOG.log(Level.INFO, reason);
            host.ended(reason);
        }
    }

    private boolean hasEnded() {
        return endReason.get() != null;
    }

    /** Handles one call of another node's store or control plane. May wait. */
    public byte[] handle(byte[] request) {
        return rpc.handle(request);
    }

    /** Returns the address of a member or a gateway, or null if it is unknown. */
    public @Nullable String addressOf(long id) {
        return Member.isGatewayId(id) ? gateways.addressOf(id) : membership.addressOf(id);
    }

    /** Returns the state that this node reports to others. Does not wait. */
    public NodeStatus status() {
        RaftStore replicas = store;
        RegionStatus root = replicas == null ? null : replicas.status(NodeRegions.FIRST);
        if (replicas == null
                || (root == null && (hasEnded() || (regions.replicationFactor() == 0 && !membership.isGateway())))) {
            return status(0, Objects.requireNonNullElse(endReason.get(), membership.waitsFor()));
        }
        if (engine.isEndedByFullDevice()) {
            return status(regions.rootLeader(), DISK_FULL);
        }
        if (root != null && root.state() != RegionStatus.State.SERVING) {
            return status(regions.rootLeader(), root.state().name());
        }
        return status(regions.rootLeader(), replicas.hasSpace() ? health.replicaProblem() : DISK_FULL);
    }

    private NodeStatus status(long leader, String problem) {
        return new NodeStatus(membership.id(), Releases.PROTOCOL, membership.format().marked(), membership.clusterId(),
                membership.identity().directory(), leader, problem, membership.progress().marks(), null);
    }

    /** Returns why the node cannot serve clients, or null if it can. Does not wait. */
    public @Nullable String reasonNotReady() {
        return isClosing() ? "closing" : health.reasonNotReady();
    }

    /** Returns whether the node is closing, or has ended and is about to be closed. */
    public boolean isClosing() {
        return closing || hasEnded();
    }

    public boolean isCoordinator() {
        return control.node().coordinator() != null;
    }

    public Membership membership() {
        return membership;
    }

    public NodeRegions regions() {
        return regions;
    }

    public NodeHealth health() {
        return health;
    }

    public FormatActivation format() {
        return format;
    }

    public ControlPlane control() {
        return control;
    }

    public KvNode kv() {
        return kv;
    }

    /** Returns the clock that is checked against those of the other nodes. */
    public MajorityClock checkedClock() {
        return checkedClock;
    }

    /** Returns the node's replicas, or null until it takes part. */
    public @Nullable RaftStore store() {
        return store;
    }

    /** Makes the node report that it is closing, and start no further part. It still serves the requests in flight. */
    public void beginClosing() {
        closing = true;
    }

    /** Hands the leaderships over and stops all parts. The engine and the network stay open. Idempotent. */
    @Override
    public void close() {
        closing = true;
        stage.acquire();
        try {
            started.close();
        } finally {
            stage.release();
        }
    }

    /** The observer of the node's replicas. */
    private final class Replicas implements ApplyObserver {
        @Override
        public void leads(RegionDescriptor region, long term, boolean now) {
            regions.leads(region, term, now);
        }

        @Override
        public void changed(RegionDescriptor region) {
            regions.changed(region);
            if (region.id() == NodeRegions.FIRST) {
                ports.scheduler().execute("members", membership::look);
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
            return health.isIsolated() || isStopping;
        }

        @Override
        public boolean isUnreachable(long node) {
            return control.node().isUnreachable(node);
        }

        @Override
        public long silentNanos(long node) {
            return control.node().silentNanos(node);
        }

        @Override
        public @Nullable String pendingUpgrade(int format) {
            return NodeRuntime.this.format.pendingUpgrade(format);
        }

        @Override
        public void finalizeUpgrade() {
            format.finalizeUpgrade();
        }

        @Override
        public void checkClock() {
            control.node().awaitCheckedClock();
        }

        @Override
        public AutoCloseable leadRoot(LedRegion root) {
            AutoCloseable coordinator = control.leadRoot(root);
            format.lead(root);
            host.leadsRoot(() -> !root.isClosed());
            LOG.log(Level.INFO, "node {0} is the leader of the cluster", membership.id());
            return coordinator;
        }
    }

    private final class ControlHost implements ControlNode.Host {
        @Override
        public ControlNode.Machine machine() {
            return host.machine(!engine.isEndedByFullDevice() && kv.commitProblem() == null);
        }

        @Override
        public MemberList founders() {
            return membership.founders();
        }

        @Override
        public void removed() {
            end("node " + membership.id() + " was removed from the cluster " + membership.clusterId());
        }
    }
}
