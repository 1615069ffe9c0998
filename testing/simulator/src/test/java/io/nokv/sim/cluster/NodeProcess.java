package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Net;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.cluster.NodeHost;
import io.nokv.cluster.NodeNetwork;
import io.nokv.cluster.NodeRuntime;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeSettings;
import io.nokv.cluster.member.NodeStart;
import io.nokv.cluster.member.Peers;
import io.nokv.control.node.ControlNode;
import io.nokv.control.rpc.NodeCalls;
import io.nokv.control.schedule.IdleCpu;
import io.nokv.lsm.Engine;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.sim.world.SimNode;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** One life of a node that starts, joins and stops by itself, as in a server. It only connects {@link NodeRuntime} to the simulator's ports. */
final class NodeProcess extends ClusterProcess implements NodeNetwork, NodeHost {
    private final SimulatedNodes cluster;
    private final NodeSettings settings;
    private final Ports ports;
    private final Peers peers;
    private Function<ApplyObserver, RaftStore> startStore;
    private NodeRuntime runtime;
    private NodeCalls connection;
    private int isolations;

    NodeProcess(SimulatedNodes cluster, long machine, SimNode life, NodeSettings settings) {
        super(cluster, machine, life);
        this.cluster = cluster;
        this.settings = settings;
        this.ports = life.ports(cluster.lifeCycleBug().files(life.ports().vfs()));
        this.peers = new SimPeers(cluster, machine, life.scheduler(), this::clusterId);
    }

    NodeRuntime runtime() {
        return runtime;
    }

    boolean isListeningAt(String address) {
        return connection != null && node().isAlive() && runtime.membership().address().equals(address);
    }

    boolean isReady() {
        return isUp() && runtime.reasonNotReady() == null;
    }

    /** Returns how often the node has disconnected its clients. */
    int isolations() {
        return isolations;
    }

    @Override
    public String directory() {
        return NodeFiles.ENGINE;
    }

    @Override
    public boolean mayStart() {
        try {
            NodeFiles.requireStartable(ports.vfs());
            return true;
        } catch (NokvException e) {
            ended(e.getMessage());
            return false;
        }
    }

    @Override
    public void run(Engine engine, Function<ApplyObserver, RaftStore> start) {
        startStore = start;
        NodeIdentity identity;
        try {
            identity = new NodeStart("the disk of machine " + id(), settings, peers, ports).run(engine,
                    NodeStart.Contents.NODE, _ -> {});
        } catch (NokvException e) {
            ended(e.getMessage());
            return;
        }
        runtime = new NodeRuntime(identity, settings, new NodeRuntime.Storage(engine, filter, cluster.settings().kv()),
                cluster.settings().coordinator(), this, this, ports);
        use(runtime.kv(), runtime.control());
        runtime.listen();
        runtime.start();
    }

    @Override
    public String clusterId() {
        return runtime == null ? "" : runtime.membership().clusterId();
    }

    /** As the real transports, these do not connect nodes of different clusters. */
    private boolean isForeign(long other) {
        return cluster.process(other) instanceof NodeProcess process
                && ClusterIds.differ(clusterId(), process.clusterId());
    }

    @Override
    public Net net(Net usual) {
        return new Net() {
            @Override
            public void listen(long id, Inbox inbox) {
                usual.listen(id, inbox);
            }

            @Override
            public void send(long from, long to, Lane lane, byte[] message) {
                if (!isForeign(to)) {
                    usual.send(from, to, lane, message);
                }
            }
        };
    }

    @Override
    public NodeCalls calls() {
        return (to, request) -> {
            if (!isForeign(to)) {
                return connection.call(to, request);
            }
            Promise<byte[]> rejected = ports.scheduler().promise();
            rejected.fail(new NokvException(FailureCode.OVERLOADED, "node " + to + " belongs to another cluster"));
            return rejected;
        };
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public void listen(long nodeId) {
        connection = cluster.calls().connect(id(), node(), runtime::handle);
    }

    @Override
    public RaftStore startRaft(ApplyObserver observer) {
        assertEquals(id(), runtime.membership().id(), "the simulated network addresses a node by its machine");
        cluster.takesPart(runtime.status());
        return startStore.apply(observer);
    }

    @Override
    public void reconnectRaft(long other) {}

    @Override
    public void stopRaft() {
        runtime.store().close();
    }

    @Override
    public ControlNode.Machine machine(boolean isWritable) {
        return new ControlNode.Machine("", isWritable, 0, 0, IdleCpu.UNKNOWN);
    }

    @Override
    public AutoCloseable openNamespace(LongSupplier catchUp) {
        startNamespace();
        return () -> {
            if (isNamespaceOpen()) {
                namespace().close();
            }
        };
    }

    @Override
    public boolean isNamespaceOpen() {
        return namespace() != null;
    }

    @Override
    public void leadsRoot(BooleanSupplier leads) {}

    @Override
    public void isolated() {
        isolations++;
    }

    @Override
    public void ended(String reason) {
        cluster.exits(id(), reason);
    }
}
