package io.nokv.server.cluster;

import io.grpc.StatusRuntimeException;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import io.nokv.cluster.member.FormatMark;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Releases;
import io.nokv.control.members.Member;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.server.cluster.admin.MemberListing;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the cluster of a gateway. A gateway stores nothing, so it gets a new id at every start. */
final class GatewayStart {
    private static final System.Logger LOG = System.getLogger(GatewayStart.class.getName());
    private static final long TIMEOUT_NANOS = 30_000_000_000L;
    private static final long RETRY_NANOS = 200_000_000L;
    private static final long CALL_MILLIS = 10_000;

    private final Path directory;
    private final NokvConfig config;
    private final Nodes nodes;
    private final Ports ports;
    /** The member that has used the data directory; null if there is none. Gateways of earlier releases were members. */
    private final @Nullable NodeIdentity former;

    /** @param directory null for a gateway that is embedded in a program */
    GatewayStart(@Nullable Path directory, NokvConfig config, Nodes nodes, Ports ports) {
        this.directory = directory == null ? Path.of("") : directory;
        this.config = config;
        this.nodes = nodes;
        this.ports = ports;
        this.former = directory != null && Files.isDirectory(directory)
                ? NodeIdentity.read(new RealVfs(directory))
                : null;
    }

    /**
     * Returns the identity of this gateway. Waits for a node of the cluster.
     *
     * @throws NokvException TIMEOUT if none responds; INVALID_ARGUMENT if none is named, or the data directory belongs to a store
     */
    NodeIdentity identity() {
        List<String> seeds = Stream.concat(config.cluster().join().stream(), former == null
                ? Stream.empty()
                : former.members().entrySet().stream().filter(member -> member.getKey() != former.node())
                        .map(Map.Entry::getValue))
                .distinct().toList();
        if (seeds.isEmpty()) {
            throw NokvException.invalid(
                    "a gateway cannot start a new cluster; list nodes of an existing cluster in \"cluster.join\"");
        }
        Releases.requireCurrent(nodes, seeds, ports.scheduler());
        ListMembersResponse cluster = await(seeds);
        Map<Long, String> members = new TreeMap<>();
        cluster.getMembersList().forEach(member -> members.put(member.getId(), member.getAddress()));
        long id;
        do {
            id = Member.MIN_GATEWAY_ID + Math.floorMod(ports.entropy().nextLong(), Member.MIN_GATEWAY_ID);
        } while (members.containsKey(id));
        members.keySet().removeIf(Member::isGatewayId);
        if (former != null && former.cluster().equals(cluster.getClusterId())) {
            retire(former, cluster);
            members.remove(former.node());
        }
        String address = config.cluster().address() != null
                ? config.cluster().address()
                : former != null ? former.address() : config.listen() + ":" + ClusterSection.USUAL_PORT;
        return NodeIdentity.drawn(ports.entropy().nextLong(), address).joined(id, cluster.getClusterId(), members);
    }

    private ListMembersResponse await(List<String> seeds) {
        long end = ports.clock().monotonicNanos() + TIMEOUT_NANOS;
        String problem = "";
        while (ports.clock().monotonicNanos() - end < 0) {
            for (String seed : seeds) {
                try {
                    ListMembersResponse cluster = nodes.at(seed, CALL_MILLIS)
                            .listMembers(ListMembersRequest.getDefaultInstance());
                    NodeStatus node = nodes.status(seed, CALL_MILLIS);
                    if (node == null || cluster.getClusterId().isEmpty()) {
                        problem = seed + " does not belong to a cluster yet";
                    } else if (Releases.isOutdated(node)) {
                        problem = Releases.describeOutdated(seed, node);
                    } else {
                        // With the cluster's mark, the gateway rejects the same releases as the members.
                        new FormatMark(Math.min(node.format(), StorageFormat.NEWEST), true).write(ports.vfs());
                        return cluster;
                    }
                } catch (StatusRuntimeException e) {
                    problem = seed + ": " + e.getStatus().getDescription();
                }
            }
            ports.scheduler().pause(RETRY_NANOS);
        }
        throw new NokvException(FailureCode.TIMEOUT,
                "the gateway cannot reach a cluster at " + seeds + " (" + problem + "); check \"cluster.join\"");
    }

    /** Removes the member that this gateway was, in the background. The next start repeats a removal that has failed. */
    private void retire(NodeIdentity old, ListMembersResponse cluster) {
        var member = cluster.getMembersList().stream().filter(each -> each.getId() == old.node()).findFirst()
                .orElse(null);
        if (member != null && member.getRole() != MemberRole.MEMBER_ROLE_GATEWAY
                && !member.getNote().startsWith(MemberListing.LEAVING)) {
            throw NokvException.invalid("cannot start as a gateway: "
                    + "the data directory " + directory + " belongs to node " + old.node()
                    + ", which stores data; remove that node first (nokv cluster remove " + old.node()
                    + "), or delete \"cluster.role\" from the configuration");
        }
        LOG.log(System.Logger.Level.INFO,
                "a gateway stores no data; the directory {0} is no longer used and can be deleted", directory);
        if (member == null) {
            return;
        }
        ports.scheduler().execute("retire-member", () -> {
            for (var other : cluster.getMembersList()) {
                try {
                    nodes.at(other.getAddress(), Nodes.COORDINATOR_MILLIS)
                            .removeMember(RemoveMemberRequest.newBuilder().setId(old.node()).setAgain(true).build());
                    return;
                } catch (StatusRuntimeException e) {
                    LOG.log(System.Logger.Level.DEBUG,
                            "cannot remove this gateway's former node id from the cluster through the node at "
                                    + other.getAddress(),
                            e);
                }
            }
            LOG.log(System.Logger.Level.WARNING,
                    "cannot remove this gateway's former node id from the cluster; run: nokv cluster remove "
                            + old.node());
        });
    }
}
