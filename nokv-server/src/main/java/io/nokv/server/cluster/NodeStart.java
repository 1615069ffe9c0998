package io.nokv.server.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.members.MemberList;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.JoinResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds out which node this is: what its data directory says, else what the configuration or the cluster that it joins says. Every refusal is
 * INVALID_ARGUMENT and names the directory.
 */
final class NodeStart {
    private static final System.Logger LOG = System.getLogger(NodeStart.class.getName());
    private static final long JOIN_PATIENCE_NANOS = 30_000_000_000L;
    private static final long RETRY_NANOS = 200_000_000L;

    private final String shown;
    private final NokvConfig config;
    private final ClusterSection cluster;
    private final Ports ports;

    /** @param shown the data directory, for people */
    NodeStart(String shown, NokvConfig config, Ports ports) {
        this.shown = shown;
        this.config = config;
        this.cluster = config.cluster();
        this.ports = ports;
    }

    /**
     * Reads or makes the identity of the directory. Its node has an id afterwards, unless it is to {@link #join}.
     *
     * @param kind what the directory held when the server was started
     * @param hasReplicas whether its engine holds a region
     */
    NodeIdentity identity(DataDirectory.Kind kind, boolean hasReplicas) {
        NodeIdentity stored = NodeIdentity.read(ports.vfs());
        if (stored != null && !stored.began() && stored.node() != 0 && cluster.node() == 0
                && stored.cluster().isEmpty() && !cluster.join().isEmpty()) {
            // A founder that never took part, as after a start with an empty disk that was refused, is still new.
            stored = stored.withoutId();
        }
        if (stored != null && cluster.node() != 0 && stored.node() != 0 && stored.node() != cluster.node()
                && stored.instead() != cluster.node()) {
            throw NokvException.invalid("the data directory " + shown + " belongs to node " + stored.node()
                    + (stored.cluster().isEmpty() ? "" : " of the cluster " + stored.cluster())
                    + ", but the configuration specifies node " + cluster.node()
                    + "; correct \"cluster.node\" or use another data directory");
        }
        if (kind == DataDirectory.Kind.ONE_MACHINE && (!cluster.join().isEmpty() || cluster.members().size() > 1)) {
            throw NokvException.invalid(
                    "the data directory " + shown + " contains a single-server database; "
                            + "start it with --cluster-address to make it the first node of a cluster, and join the other "
                            + "nodes with empty directories");
        }
        if (kind == DataDirectory.Kind.NODE && stored == null && cluster.isAlone()) {
            throw NokvException.invalid("the data directory " + shown
                    + " belongs to a cluster node but does not record its node id; start it with that node's configuration");
        }
        NodeIdentity identity = stored == null
                ? NodeIdentity.drawn(ports.entropy().nextLong(),
                        addressOr(config.listen() + ":" + ClusterSection.USUAL_PORT))
                : stored.at(addressOr(stored.address()));
        if (identity.node() == 0 && cluster.join().isEmpty()) {
            identity = identity.founding(Math.max(1, cluster.node()), founders(identity));
            if (stored == null && hasReplicas) {
                identity = identity.begun("");
            }
        }
        // An unchanged identity is not rewritten, so that a node can start on a full disk.
        if (!identity.equals(stored)) {
            identity.write(ports.vfs());
        }
        return identity;
    }

    private Map<Long, String> founders(NodeIdentity identity) {
        Map<Long, String> members = new TreeMap<>();
        cluster.members().forEach((id, address) -> members.put((long) id, address));
        if (members.isEmpty()) {
            members.put(1L, identity.address());
        }
        return members;
    }

    private String addressOr(String usual) {
        String configured = cluster.members().get(cluster.node());
        return cluster.address() != null ? cluster.address() : configured != null ? configured : usual;
    }

    /** Asks the cluster to take {@code identity} in. */
    NodeIdentity join(NodeIdentity identity, Nodes nodes) {
        requireReachable(identity.address());
        JoinRequest request = JoinRequest.newBuilder().setProtocol(Releases.PROTOCOL)
                .setDirectoryId(identity.directory())
                .setAddress(identity.address()).setId(cluster.node()).setSpare(cluster.spare()).build();
        long end = ports.clock().monotonicNanos() + JOIN_PATIENCE_NANOS;
        String told = "";
        while (true) {
            StatusRuntimeException last = null;
            for (String seed : cluster.join()) {
                try {
                    JoinResponse answer = nodes.at(seed, ClusterService.CALL_MILLIS).join(request);
                    NodeIdentity joined = joined(identity, answer);
                    joined.write(ports.vfs());
                    return joined;
                } catch (StatusRuntimeException e) {
                    if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                        throw refused(e);
                    }
                    if (isLater(e)) {
                        told = tellOnce(e, told);
                        end = ports.clock().monotonicNanos() + JOIN_PATIENCE_NANOS;
                    }
                    last = e;
                }
            }
            if (ports.clock().monotonicNanos() - end > 0) {
                throw new NokvException(FailureCode.TIMEOUT, "cannot join the cluster: none of " + cluster.join()
                        + " accepted this node: " + last.getStatus().getDescription(), last);
            }
            ports.scheduler().pause(RETRY_NANOS);
        }
    }

    /** Whether the cluster takes this node in after a while. */
    static boolean isLater(StatusRuntimeException e) {
        return e.getStatus().getCode() == Status.Code.ABORTED;
    }

    /** Says why the node has to wait, unless that was the last thing said, {@code told}; returns what is the last now. */
    static String tellOnce(StatusRuntimeException e, String told) {
        String why = e.getStatus().getDescription();
        // Times pass, and are no news.
        String news = why.replaceAll("[0-9]+ (s|min)", "");
        if (!news.equals(told)) {
            LOG.log(System.Logger.Level.WARNING, "this node is waiting to join the cluster: {0}", why);
        }
        return news;
    }

    static NokvException refused(StatusRuntimeException e) {
        return new NokvException(FailureCode.INVALID_ARGUMENT,
                "the cluster rejected this node: " + e.getStatus().getDescription(), e);
    }

    static NodeIdentity joined(NodeIdentity identity, JoinResponse answer) {
        Map<Long, String> members = new TreeMap<>();
        for (Member member : answer.getMembersList()) {
            members.put(member.getId(), member.getAddress());
        }
        members.keySet().removeIf(io.nokv.control.members.Member::isGatewayId);
        return identity.joined(answer.getId(), answer.getClusterId(), members);
    }

    /** The others must find this node: an address that only this machine knows will not do for a cluster on several. */
    private void requireReachable(String address) {
        boolean allHere = cluster.join().stream().allMatch(NodeStart::isLoopback);
        if (isLoopback(address) && !allHere) {
            throw NokvException.invalid("the nodes " + cluster.join() + " cannot reach this node at " + address
                    + "; specify a reachable address with --cluster-address HOST:PORT");
        }
    }

    private static boolean isLoopback(String address) {
        try {
            return InetAddress.getByName(ClusterSection.parse("address", address).getHostString()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Where other members may be, before this node has heard from any. */
    List<String> knownAddresses(NodeIdentity identity, Engine engine) {
        Map<Long, String> members = new TreeMap<>(identity.members());
        MemberList.read(range -> ReplicaCopy.localRows(engine, range)).present()
                .forEach(member -> members.put(member.id(), member.address()));
        config.cluster().members().forEach((id, address) -> members.put((long) id, address));
        members.remove(identity.node());
        return Stream.concat(members.values().stream(), config.cluster().join().stream()).toList();
    }
}
