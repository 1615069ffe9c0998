package io.nokv.cluster.member;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import io.nokv.control.members.Member;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import io.nokv.raft.store.RaftStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds out which node this is: what its data directory says, else what the configuration or the cluster that it joins says. Every refusal is
 * INVALID_ARGUMENT and names the directory.
 */
public final class NodeStart {
    private static final System.Logger LOG = System.getLogger(NodeStart.class.getName());
    private static final long JOIN_PATIENCE_NANOS = 30_000_000_000L;
    private static final long RETRY_NANOS = 200_000_000L;

    /** The content of the data directory before the process started. */
    public enum Contents {
        NOTHING, SINGLE_SERVER, NODE
    }

    private final String shown;
    private final NodeSettings cluster;
    private final Peers peers;
    private final Ports ports;

    /** @param shown the data directory, for people */
    public NodeStart(String shown, NodeSettings settings, Peers peers, Ports ports) {
        this.shown = shown;
        this.cluster = settings;
        this.peers = peers;
        this.ports = ports;
    }

    /**
     * Returns the identity of the node, which has an id. A new node that is configured to join a cluster waits for its admission.
     *
     * @param engine the node's engine, whose lock keeps other processes out of the directory
     * @param accept runs once the directory is known to fit the configuration, before the engine is changed; it may throw
     * @throws NokvException UNSUPPORTED_VERSION if another member is {@linkplain Releases#isOutdated outdated}; TIMEOUT if no node of the cluster responds
     */
    public NodeIdentity run(Engine engine, Contents contents, Consumer<NodeIdentity> accept) {
        // A recovery may have committed before the engine was locked.
        NodeFiles.requireNoRecovery(ports.vfs());
        NodeIdentity identity = identity(contents, !RaftStore.regionsIn(engine).isEmpty());
        if (!FormatMark.isNewest(ports.vfs())) {
            Releases.requireCurrent(peers, knownAddresses(identity, engine), ports.scheduler());
        }
        accept.accept(identity);
        ReplicaCopy.adopt(engine);
        return identity.node() == 0 ? join(identity) : identity;
    }

    /**
     * Reads or makes the identity of the directory. Its node has an id afterwards, unless it is to {@link #join}.
     *
     * @param kind what the directory held when the server was started
     * @param hasReplicas whether its engine holds a region
     */
    private NodeIdentity identity(Contents kind, boolean hasReplicas) {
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
        if (kind == Contents.SINGLE_SERVER && (!cluster.join().isEmpty() || cluster.members().size() > 1)) {
            throw NokvException.invalid(
                    "the data directory " + shown + " contains a single-server database; "
                            + "start it with --cluster-address to make it the first node of a cluster, and join the other "
                            + "nodes with empty directories");
        }
        if (kind == Contents.NODE && stored == null && cluster.isAlone()) {
            throw NokvException.invalid("the data directory " + shown
                    + " belongs to a cluster node but does not record its node id; start it with that node's configuration");
        }
        NodeIdentity identity = stored == null
                ? NodeIdentity.drawn(ports.entropy().nextLong(),
                        cluster.addressOr(cluster.defaultAddress()))
                : stored.at(cluster.addressOr(stored.address()));
        if (identity.node() == 0 && cluster.join().isEmpty()) {
            identity = identity.founding(Math.max(1, cluster.node()), founders(identity));
            if (stored == null && hasReplicas) {
                identity = identity.begun("");
            } else if (kind == Contents.NOTHING && identity.members().size() == 1) {
                new FormatMark(StorageFormat.NEWEST, true).write(ports.vfs());
            }
        }
        // An unchanged identity is not rewritten, so that a node can start on a full disk.
        if (!identity.equals(stored)) {
            identity.write(ports.vfs());
        }
        return identity;
    }

    private Map<Long, String> founders(NodeIdentity identity) {
        Map<Long, String> members = new TreeMap<>(cluster.members());
        if (members.isEmpty()) {
            members.put(1L, identity.address());
        }
        return members;
    }

    /** Asks the cluster to take {@code identity} in. */
    private NodeIdentity join(NodeIdentity identity) {
        long end = ports.clock().monotonicNanos() + JOIN_PATIENCE_NANOS;
        String told = "";
        while (true) {
            String last = "";
            for (String seed : cluster.join()) {
                // An outdated cluster would admit this node.
                if (peers.status(seed, Peers.STATUS_MILLIS) instanceof NodeStatus node && Releases.isOutdated(node)) {
                    last = Releases.describeOutdated(seed, node);
                    continue;
                }
                switch (peers.join(seed, identity, cluster.node(), cluster.isSpare())) {
                    case JoinResult.Admitted answer -> {
                        if (answer.format() < StorageFormat.OLDEST) {
                            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                                    "cannot join the cluster at " + seed
                                            + ", whose format is before " + StorageFormat.OLDEST
                                            + "; upgrade that cluster first");
                        }
                        // The directory has no rows yet, so this may lower the mark of an earlier attempt.
                        new FormatMark(answer.format(), true).write(ports.vfs());
                        NodeIdentity joined = joined(identity, answer);
                        joined.write(ports.vfs());
                        return joined;
                    }
                    case JoinResult.Rejected(String reason) -> throw NokvException.invalid(rejection(reason));
                    case JoinResult.Deferred(String reason) -> {
                        told = tellOnce(reason, told);
                        end = ports.clock().monotonicNanos() + JOIN_PATIENCE_NANOS;
                        last = reason;
                    }
                    case JoinResult.Unavailable(String reason) -> last = reason;
                }
            }
            if (ports.clock().monotonicNanos() - end > 0) {
                throw new NokvException(FailureCode.TIMEOUT, "cannot join the cluster: none of " + cluster.join()
                        + " accepted this node: " + last);
            }
            ports.scheduler().pause(RETRY_NANOS);
        }
    }

    /** Says why the node has to wait, unless that was the last thing said, {@code told}; returns what is the last now. */
    static String tellOnce(String why, String told) {
        // Times pass, and are no news.
        String news = why.replaceAll("[0-9]+ (s|min)", "");
        if (!news.equals(told)) {
            LOG.log(System.Logger.Level.WARNING, "this node is waiting to join the cluster: {0}", why);
        }
        return news;
    }

    static String rejection(String reason) {
        return "the cluster rejected this node: " + reason;
    }

    static NodeIdentity joined(NodeIdentity identity, JoinResult.Admitted answer) {
        Map<Long, String> members = new TreeMap<>(answer.members());
        members.keySet().removeIf(Member::isGatewayId);
        return identity.joined(answer.id(), answer.clusterId(), members);
    }

    /** Where other members may be, before this node has heard from any. */
    private List<String> knownAddresses(NodeIdentity identity, Engine engine) {
        return identity.node() == 0
                ? cluster.join()
                : List.copyOf(StoredMembers.others(identity, StoredMembers.rows(engine), cluster).values());
    }
}
