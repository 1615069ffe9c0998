package io.nokv.cluster.member;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.control.members.MemberList;
import io.nokv.lsm.Engine;
import io.nokv.raft.store.RaftStore;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in the migration of a stopped cluster whose format is before {@link StorageFormat#OLDEST}. The node
 * takes no part in the cluster until {@link #advance} reports the end. Thread-safe.
 *
 * <p>The node marks its directory once every member runs this release, and ends once every member has its mark. From
 * then on, no member can return with an earlier release. The file {@value #FILE} exists between these two steps.
 *
 * <p>A member that the operator {@linkplain #declareLost declares lost} can still return. The others therefore get the
 * newest format, in which they reject every earlier release. A node that finds that mark on a member adopts it.
 */
public final class ClusterMigration {
    public static final String FILE = "nokv.migrating";
    private static final long POLL_MILLIS = Peers.STATUS_MILLIS / 2;

    private final NodeIdentity identity;
    private final SortedMap<Long, String> others;
    private final KnownMembers known;
    private final Peers peers;
    private final Ports ports;
    private final Runnable beforeMark;
    private final FairMutex deciding;
    private volatile int format;
    private volatile String waitsFor = "is migrating its data directory";

    /**
     * @param others the addresses of the other members that store data, by id
     * @param ports whose file system is the node's data directory, which the caller has locked
     * @param beforeMark runs before the mark of the directory is raised
     */
    ClusterMigration(NodeIdentity identity, SortedMap<Long, String> others, KnownMembers known, Peers peers,
            Ports ports, Runnable beforeMark) {
        this.identity = identity;
        this.others = others;
        this.known = known;
        this.peers = peers;
        this.ports = ports;
        this.beforeMark = beforeMark;
        this.deciding = new FairMutex(ports.scheduler());
        this.format = FormatMark.read(ports.vfs()).format();
    }

    /** Creates the migration of a stopped node. It reads the members from {@code engine}, which the caller may then close. */
    public static ClusterMigration of(Engine engine, NodeSettings settings, Peers peers, Ports ports,
            Runnable beforeMark) {
        MemberList rows = StoredMembers.rows(engine);
        NodeIdentity stored = NodeIdentity.read(ports.vfs());
        // The first nodes had their identity only in the configuration.
        NodeIdentity identity = stored != null
                ? stored
                : NodeIdentity.drawn(0, settings.defaultAddress()).founding(settings.node(), settings.members());
        return new ClusterMigration(
                identity.at(settings.addressOr(identity.address()))
                        .inCluster(rows.clusterId().isEmpty() ? identity.cluster() : rows.clusterId()),
                StoredMembers.others(identity, rows, settings), KnownMembers.of(rows, RaftStore.regionsIn(engine)),
                peers, ports, beforeMark);
    }

    /** Returns whether a directory belongs to a member of a cluster, and its migration has not ended. */
    public static boolean isPending(Vfs directory) {
        FormatMark mark = directory.exists(FormatMark.FILE) ? FormatMark.parse(FormatMark.readText(directory)) : null;
        if (mark == null || !mark.isNode() || (mark.format() >= StorageFormat.OLDEST && !directory.exists(FILE))) {
            return false;
        }
        NodeIdentity identity = NodeIdentity.read(directory);
        return identity == null || identity.began();
    }

    /** Returns the address at which the other members expect this node. */
    public String address() {
        return identity.address();
    }

    public Collection<String> otherAddresses() {
        return List.copyOf(others.values());
    }

    /** Returns the state that this node reports to the other members. Does not wait. */
    public NodeStatus status() {
        return new NodeStatus(identity.node(), Releases.PROTOCOL, format, identity.cluster(), identity.directory(), 0,
                waitsFor, Map.of(), known);
    }

    /**
     * Polls the other members once, and takes the steps that their states allow.
     *
     * @return what the node waits for, or null if the migration has ended
     * @throws NokvException UNSUPPORTED_VERSION if a member is {@linkplain Releases#isOutdated outdated}
     */
    public @Nullable String advance() {
        deciding.acquire();
        try {
            String reason = format == StorageFormat.NEWEST ? null : markWith(poll());
            if (reason != null) {
                waitsFor = reason;
            } else if (ports.vfs().exists(FILE)) {
                ports.vfs().delete(FILE);
                ports.vfs().syncDir("");
            }
            return reason;
        } finally {
            deciding.release();
        }
    }

    private @Nullable String markWith(SortedMap<Long, NodeStatus> nodes) {
        if (nodes.values().stream().anyMatch(node -> node.format() == StorageFormat.NEWEST)) {
            mark(StorageFormat.NEWEST);
            return null;
        }
        // A member that has ended its migration has seen every mark.
        if (nodes.values().stream().anyMatch(node -> node.protocol() == Releases.PROTOCOL && !node.isMigrating())) {
            mark(StorageFormat.OLDEST);
            return null;
        }
        requireCurrent(nodes);
        List<Long> missing = missing(nodes);
        if (!missing.isEmpty()) {
            return "is waiting for nodes " + missing + " to start with release "
                    + StorageFormat.releaseOf(Releases.PROTOCOL) + ", in order to migrate the cluster to format "
                    + StorageFormat.OLDEST + "; if they are lost, run nokv cluster upgrade --lost "
                    + missing.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        mark(StorageFormat.OLDEST);
        List<Long> unmarked = nodes.values().stream().filter(node -> node.format() < StorageFormat.OLDEST)
                .map(NodeStatus::id).toList();
        return unmarked.isEmpty() ? null : "is waiting for nodes " + unmarked + " to migrate their data directories";
    }

    /**
     * Gives the directory the newest format without waiting for some members. The next {@link #advance} ends the migration.
     *
     * @throws NokvException INVALID_ARGUMENT unless exactly these members do not respond; UNSUPPORTED_VERSION as
     *         {@link #advance}
     */
    public void declareLost(Collection<Long> ids) {
        deciding.acquire();
        try {
            SortedMap<Long, NodeStatus> nodes = poll();
            requireCurrent(nodes);
            List<Long> missing = missing(nodes);
            for (long id : ids) {
                if (!missing.contains(id)) {
                    throw NokvException.invalid("cannot declare node " + id + " lost: "
                            + (nodes.containsKey(id) || id == identity.node()
                                    ? "it is running"
                                    : "the migration waits only for nodes " + missing));
                }
            }
            List<Long> undeclared = missing.stream().filter(id -> !ids.contains(id)).toList();
            if (ids.isEmpty() || !undeclared.isEmpty()) {
                throw NokvException.invalid("the nodes that do not respond are " + missing
                        + "; start them, or declare all of them lost");
            }
            for (NodeStatus node : nodes.values()) {
                if (node.protocol() < Releases.PROTOCOL) {
                    throw NokvException.invalid("node " + node.id() + " runs an earlier release; start it with release "
                            + StorageFormat.releaseOf(Releases.PROTOCOL) + " first");
                }
            }
            mark(StorageFormat.NEWEST);
        } finally {
            deciding.release();
        }
    }

    /** Returns the responses of the members. A new directory at a member's address does not speak for the member's own. */
    private SortedMap<Long, NodeStatus> poll() {
        SortedMap<Long, NodeStatus> nodes = peers.statusOfAll(others, POLL_MILLIS, ports.scheduler());
        nodes.entrySet().removeIf(response -> {
            NodeStatus node = response.getValue();
            boolean isNew = node.clusterId().isEmpty() && !node.isMigrating() && !Releases.isOutdated(node);
            return isNew || node.id() != response.getKey() || ClusterIds.differ(identity.cluster(), node.clusterId());
        });
        List<KnownMembers> all = allKnown(nodes);
        nodes.keySet().removeIf(id -> KnownMembers.isRemoved(id, all));
        return nodes;
    }

    private List<KnownMembers> allKnown(SortedMap<Long, NodeStatus> nodes) {
        return Stream
                .concat(Stream.of(known), nodes.values().stream().map(NodeStatus::migration).filter(Objects::nonNull))
                .toList();
    }

    private void requireCurrent(SortedMap<Long, NodeStatus> nodes) {
        others.forEach((id, address) -> {
            NodeStatus node = nodes.get(id);
            if (node != null) {
                Releases.requireCurrent(address, node);
            }
        });
    }

    private List<Long> missing(SortedMap<Long, NodeStatus> nodes) {
        List<KnownMembers> all = allKnown(nodes);
        return others.keySet().stream().filter(id -> !nodes.containsKey(id) && !KnownMembers.isAbsent(id, all))
                .toList();
    }

    private void mark(int wanted) {
        if (wanted > format) {
            beforeMark.run();
            VfsIo.replace(ports.vfs(), "", FILE, new byte[0]);
            new FormatMark(wanted, true).write(ports.vfs());
            format = wanted;
        }
    }
}
