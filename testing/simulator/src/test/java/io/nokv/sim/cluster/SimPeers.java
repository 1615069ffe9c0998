package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.DirectoryFormat;
import io.nokv.cluster.member.JoinResult;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Peers;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.rpc.Patience;
import io.nokv.sim.world.SimNet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The status polls and joins of one process. They are delayed as other calls are, and time out on a cut link or at a frozen node. */
final class SimPeers implements Peers {
    private static final long JOIN_MILLIS = 30_000;

    private final SimulatedNodes cluster;
    private final long machine;
    private final Scheduler scheduler;
    private final Supplier<String> clusterId;
    /** The time at which the handshake of the connection to each address ends. */
    private final Map<String, Long> connectedAt = new TreeMap<>();

    SimPeers(SimulatedNodes cluster, long machine, Scheduler scheduler, Supplier<String> clusterId) {
        this.cluster = cluster;
        this.machine = machine;
        this.scheduler = scheduler;
        this.clusterId = clusterId;
    }

    @Override
    public NodeStatus status(String address, long timeoutMillis) {
        NodeStatus status = call(address, timeoutMillis, callee -> callee.runtime().status());
        return status == null ? null : cluster.lifeCycleBug().status(status, clusterId.get());
    }

    @Override
    public JoinResult join(String address, NodeIdentity node, long wantedId, boolean isSpare) {
        JoinResult result = call(address, JOIN_MILLIS, callee -> {
            if (ClusterIds.differ(clusterId.get(), callee.clusterId())) {
                return null;
            }
            Coordinator coordinator = callee.coordinator();
            if (coordinator != null) {
                return cluster.lifeCycleBug().joined(
                        admit(coordinator, callee.runtime().membership().format(), node, wantedId, isSpare), node,
                        callee.clusterId());
            }
            String leader = callee.isUp() ? callee.runtime().regions().rootLeaderAddress() : null;
            return leader == null ? null : callee.peers().join(leader, node, wantedId, isSpare);
        });
        return result == null ? new JoinResult.Unavailable("no coordinator has responded") : result;
    }

    private static JoinResult admit(Coordinator coordinator, DirectoryFormat format, NodeIdentity node, long wantedId,
            boolean isSpare) {
        try {
            return switch (coordinator.members().join(node.directory(), node.address(), wantedId,
                    isSpare ? Member.State.SPARE : Member.State.ACTIVE)) {
                case Answer.Done(long id) -> {
                    MemberList members = coordinator.members().list();
                    yield new JoinResult.Admitted(id, members.clusterId(),
                            members.present().stream().collect(Collectors.toMap(Member::id, Member::address)),
                            format.marked());
                }
                case Answer.Refused(String why) -> new JoinResult.Rejected(why);
                case Answer.Later(String why) -> new JoinResult.Deferred(why);
                case Answer.NotLeader _ -> new JoinResult.Unavailable("the coordinator has changed");
            };
        } catch (NokvException e) {
            SimulatedCluster.requireTransient(e);
            return new JoinResult.Unavailable(e.getMessage());
        }
    }

    /** Runs {@code handler} on the process that listens at {@code address}. Returns null if there is none, or no response arrives in time. */
    private <T> T call(String address, long timeoutMillis, Function<NodeProcess, T> handler) {
        NodeProcess callee = cluster.listeningAt(address);
        if (callee == null) {
            scheduler.pause(MILLI);
            return null;
        }
        long handshakeNanos = remainingHandshakeNanos(address);
        if (handshakeNanos >= timeoutMillis * MILLI) {
            scheduler.pause(timeoutMillis * MILLI);
            return null;
        }
        Promise<T> response = scheduler.promise();
        SimNet net = cluster.world().net();
        BooleanSupplier isConnected = () -> !net.isCut(machine, callee.id()) && !net.isCut(callee.id(), machine);
        callee.node().scheduler().after(handshakeNanos + net.reliableDelayNanos(machine, callee.id()), "peer-request",
                () -> {
                    if (isConnected.getAsBoolean()) {
                        T result = handler.apply(callee);
                        scheduler.after(net.reliableDelayNanos(callee.id(), machine), "peer-response", () -> {
                            if (isConnected.getAsBoolean()) {
                                response.complete(result);
                            }
                        });
                    }
                });
        return Patience.await(scheduler, response, timeoutMillis * MILLI) ? response.await() : null;
    }

    private long remainingHandshakeNanos(String address) {
        if (cluster.handshakeNanos() == 0) {
            return 0;
        }
        long now = cluster.world().driver().clock().monotonicNanos();
        return Math.max(0, connectedAt.computeIfAbsent(address, _ -> now + cluster.handshakeNanos()) - now);
    }

    @Override
    public void disconnect(String address) {
        connectedAt.remove(address);
    }

    @Override
    public void disconnectForwarded(String address) {}

    @Override
    public void close() {}
}
