package io.nokv.server.cluster;

import com.google.protobuf.ByteString;
import io.nokv.base.port.Ports;
import io.nokv.cluster.member.Membership;
import io.nokv.control.regions.Boundary;
import io.nokv.control.route.Route;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.forward.HomeKeys;
import io.nokv.fsmeta.grpc.LeaderHints;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.fsmeta.v1.GetRoutesResponse;
import io.nokv.proto.fsmeta.v1.InodeRange;
import io.nokv.proto.fsmeta.v1.LeaderHint;
import io.nokv.raft.region.KeyRange;
import io.nokv.server.cluster.namespace.NodeExecutor;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The hints of one node for its clients. They come from its own leaderships and its cache of routes, so they cost the root nothing. Thread-safe. */
final class NodeHints implements LeaderHints {
    private static final int MAX_OWN_RANGES = 4_096;
    private static final int DIGEST_BYTES = 16;
    private static final long ADDRESS_NANOS = 10_000_000_000L;
    private static final InodeRange ALL = InodeRange.newBuilder().setLast(Long.MAX_VALUE).build();

    /** @param address empty if the node has no port for clients, or has not responded */
    private record ClientPort(String address, long requestedNanos) {}

    private final KvNode kv;
    private final NodeExecutor executor;
    private final Membership membership;
    private final Nodes nodes;
    private final Ports ports;
    private final Map<Long, ClientPort> clientPorts = new ConcurrentHashMap<>();
    private volatile @Nullable LeaderHint self;

    NodeHints(KvNode kv, NodeExecutor executor, Membership membership, Nodes nodes, Ports ports) {
        this.kv = kv;
        this.executor = executor;
        this.membership = membership;
        this.nodes = nodes;
        this.ports = ports;
    }

    @Override
    public @Nullable LeaderHint self() {
        if (self == null && executor.ifOpen() != null && !membership.clusterId().isEmpty()) {
            self = identityOf(membership.id()).build();
        }
        return self;
    }

    /** Derives both values from the cluster's id. A host that has only received the service name cannot compute the proof. */
    private LeaderHint.Builder identityOf(long node) {
        return LeaderHint.newBuilder().setService("nokv.node." + HexFormat.of().formatHex(digest("service", node)))
                .setProof(ByteString.copyFrom(digest("proof", node)));
    }

    private byte[] digest(String purpose, long node) {
        try {
            return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(
                    (purpose + "/" + node + "/" + membership.clusterId()).getBytes(StandardCharsets.UTF_8)),
                    DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public GetRoutesResponse routes(String name, long inode) {
        GetRoutesResponse.Builder response = GetRoutesResponse.newBuilder();
        if (membership.isGateway()) {
            // A gateway exists to keep its clients away from the stores.
            return response.addOwn(ALL).build();
        }
        long mount = executor.get().cachedMountNumber(name);
        boolean isOwn = false;
        for (LedRegion region : kv.leaderships().open()) {
            InodeRange range = inodesOf(mount, region.region().range());
            boolean isRequested = range != null && range.getFirst() <= inode && inode <= range.getLast();
            if (range != null && (isRequested || response.getOwnCount() < MAX_OWN_RANGES - 1)) {
                response.addOwn(range);
                isOwn |= isRequested;
            }
        }
        return (isOwn ? response : withLeaderOf(response, mount, inode)).build();
    }

    @Override
    public boolean hasRemoteTables(String mount) {
        return !membership.isGateway()
                && !kv.store().leads(LedMounts.leaderKey(executor.get().cachedMountNumber(mount)));
    }

    private GetRoutesResponse.Builder withLeaderOf(GetRoutesResponse.Builder response, long mount, long inode) {
        byte[] key = VersionedKey.escapedBeginning(HomeKeys.of(mount, inode));
        // A node that no longer gets the region's calls would not notice its next leader.
        kv.router().routes().refresh(key, null);
        Route route = kv.router().routes().get(key);
        InodeRange range = route == null ? null : inodesOf(mount, route.region().range());
        if (route == null || range == null) {
            return response.setOther(InodeRange.newBuilder().setFirst(inode).setLast(inode));
        }
        String address = route.leader() == membership.id() ? "" : clientAddress(route.leader());
        response.setOther(range);
        return address.isEmpty() ? response : response.setLeader(identityOf(route.leader()).setAddress(address));
    }

    /** Returns the inodes of a mount whose changes run in a range of keys, or null if there are none. */
    static @Nullable InodeRange inodesOf(long mount, KeyRange keys) {
        long first = firstGroupFrom(mount, keys.from());
        long end = keys.to() == null ? Inodes.GROUP_LIMIT : firstGroupFrom(mount, keys.to());
        return first >= end
                ? null
                : InodeRange.newBuilder().setFirst(Inodes.directory(first))
                        .setLast(Inodes.of(end - 1, Inodes.SEQ_MASK)).build();
    }

    private static long firstGroupFrom(long mount, byte[] boundary) {
        KeyPosition position = KeyPosition.of(new Boundary(boundary));
        if (position.mount() != mount) {
            return position.mount() < mount ? 0 : Inodes.GROUP_LIMIT;
        }
        long group = Math.clamp(position.group(), 0, Inodes.GROUP_LIMIT - 1);
        byte[] home = VersionedKey.escapedBeginning(HomeKeys.of(mount, Inodes.directory(group)));
        return Arrays.compareUnsigned(home, boundary) < 0 ? group + 1 : group;
    }

    /** Returns the cached address of a node's gRPC port, and renews it in the background. */
    private String clientAddress(long node) {
        String peer = node == 0 ? null : membership.addressOf(node);
        if (peer == null) {
            return "";
        }
        long now = ports.clock().monotonicNanos();
        ClientPort known = clientPorts.get(node);
        String address = known == null ? "" : known.address;
        if (known == null || now - known.requestedNanos > ADDRESS_NANOS) {
            clientPorts.put(node, new ClientPort(address, now));
            ports.scheduler().execute("client-address", () -> {
                Node response = nodes.ask(peer);
                if (response != null && response.getId() == node) {
                    clientPorts.put(node,
                            new ClientPort(ClusterSection.advertised(peer, response.getGrpcAddress()), now));
                }
            });
        }
        return address;
    }
}
