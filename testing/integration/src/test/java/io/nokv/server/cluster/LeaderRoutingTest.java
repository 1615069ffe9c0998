package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.ApplyRequest;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client of a real cluster sends its calls to the leaders of their directories. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
@Tag(Tier.SLOW)
class LeaderRoutingTest {
    private static final String PATH = "/a/b/c/d";

    /** A client that records where its latest calls went. */
    static final class Observed implements ClientInterceptor, AutoCloseable {
        private final NamespaceClient client;
        private final String mount;
        private final Map<String, String> addresses = new ConcurrentHashMap<>();
        private volatile RequestId lastId;
        private int files;

        Observed(NamespaceClientOptions options, String mount) {
            this.client = NamespaceClient.connect(options.withPipelined(false).withDeadline(Duration.ofMinutes(5)),
                    this);
            this.mount = mount;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onHeaders(Metadata received) {
                            addresses.put(method.getBareMethodName(), "127.0.0.1:"
                                    + ((InetSocketAddress) getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                                            .getPort());
                            super.onHeaders(received);
                        }
                    }, headers);
                }

                @Override
                public void sendMessage(Q request) {
                    if (request instanceof ApplyRequest change) {
                        lastId = WireRequests.id(change.getRequestId());
                    }
                    super.sendMessage(request);
                }
            };
        }

        /** Creates a file and looks it up repeatedly. Returns the addresses that served the create and the last lookup. */
        List<String> use() {
            EntryPath file = EntryPath.of(PATH + "/f" + System.identityHashCode(this) + "-" + files++);
            long inode = client.apply(Change.create(mount, file, NewInode.file(0644)), null).entry().inode();
            for (int i = 0; i < 16; i++) {
                assertEquals(inode, client.stat(mount, file, 0).entry().inode());
            }
            return List.of(addresses.get("Apply"), addresses.get("Stat"));
        }

        /** Works until the calls reach the leader of a region, with ids that are stored in that region. */
        void awaitCallsAtLeader(TestCluster cluster, long region) {
            long directory = client.stat(mount, EntryPath.of(PATH), 0).entry().inode();
            Await.until("calls at the leader", () -> use().stream().allMatch(leaderOf(cluster, region)::equals)
                    && lastId.directory() == directory);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /** Creates the directory of {@link Observed}, and returns the region that starts there. */
    static long createRegion(TestCluster cluster, NamespaceClient admin, String mount) {
        admin.apply(Change.create(mount, EntryPath.of(PATH), NewInode.directory(0755))
                .creatingParents(NewInode.directory(0755)), null);
        return cluster.split(mount, PATH);
    }

    /** Returns the gRPC address of a region's leader, or an empty string during an election. */
    static String leaderOf(TestCluster cluster, long region) {
        return cluster.running().stream().filter(node -> node.regions().kv().led(region) != null)
                .map(ClusterNode::grpcAddress).findFirst().orElse("");
    }

    /** Returns a node that does not lead a region. */
    static ClusterNode followerOf(TestCluster cluster, long region) {
        String leader = Await.value("a leader", () -> leaderOf(cluster, region), address -> !address.isEmpty());
        return cluster.running().stream().filter(node -> !node.grpcAddress().equals(leader)).findFirst().orElseThrow();
    }

    @Test
    void aUserFollowsTheLeaderOverTlsButNotFromAGatewayOrAReplicaPort(@TempDir Path directory) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        try (TestCluster cluster = new TestCluster(directory,
                config -> config.withTls(Certificates.withAuthority("server", false))
                        .withAdminPasswordFile(password.toString()))) {
            cluster.leader();
            long region;
            try (NamespaceClient admin = NamespaceClient.connect(options(cluster.grpcAddresses(), "admin"))) {
                region = createRegion(cluster, admin, "default");
                var users = cluster.follower().database().namespace().users();
                users.create("ada", users.find("admin").verifier(), false);
                users.grant("ada", "default", admin.stat("default", EntryPath.of("/a/b"), 0).entry().inode(),
                        Privilege.WRITE);
            }
            ClusterNode seed = followerOf(cluster, region);
            try (Observed ada = new Observed(options(seed.grpcAddress(), "ada"), "default")) {
                ada.awaitCallsAtLeader(cluster, region);
                assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, () -> ada.client
                        .apply(Change.create("default", EntryPath.of("/a/f"), NewInode.file(0644)), null)).reason());
                staysAtGateway(cluster);
                staysAtReplicaPort(seed);
                cluster.stop((int) cluster.running().stream().filter(node -> node.id() != seed.id() && node.id() <= 3)
                        .max(Comparator.comparing(node -> node.regions().kv().led(region) != null))
                        .orElseThrow().id());
                ada.awaitCallsAtLeader(cluster, region);
            }
        }
    }

    private static NamespaceClientOptions options(String address, String user) throws IOException {
        return NamespaceClientOptions.of(address, 1).withLogin(user, "secret").withCredentials(
                TlsChannelCredentials.newBuilder().trustManager(Certificates.file("ca.crt").toFile()).build());
    }

    private static void staysAtGateway(TestCluster cluster) throws IOException {
        ClusterNode gateway = cluster.node(cluster.join(ClusterSection.GATEWAY));
        Await.until("the gateway to be ready", () -> gateway.namespace().executor().ifOpen() != null);
        try (Observed ada = new Observed(options(gateway.grpcAddress(), "ada"), "default")) {
            Await.until("ids in the directory's region", () -> {
                assertEquals(List.of(gateway.grpcAddress(), gateway.grpcAddress()), ada.use());
                return ada.lastId.directory() != 0 && ada.files > 10;
            });
        }
    }

    private static void staysAtReplicaPort(ClusterNode node) throws IOException {
        String address = Await.value("the replica port", () -> node.describe().getReplicaGrpcAddress(),
                found -> !found.isEmpty());
        try (Observed ada = new Observed(options(address, "ada"), "default")) {
            for (int i = 0; i < 200; i++) {
                ada.client.stat("default", EntryPath.of(PATH), 0);
                assertEquals(address, ada.addresses.get("Stat"));
            }
            assertEquals(Reason.READ_ONLY, assertThrows(NamespaceException.class, ada::use).reason());
        }
    }
}
