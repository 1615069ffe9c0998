package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.ClientCases;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of the gRPC client at a node that does not lead the first region. Every other mount is spread over four regions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterClientTest extends ClientCases {
    private static TestCluster cluster;
    private static NamespaceClient leader;
    private static int mounts;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new TestCluster(directory);
        leader = NamespaceClient.connect(cluster.node(cluster.leader()).grpcAddress(), 8090);
    }

    @AfterAll
    static void stop() {
        leader.close();
        cluster.close();
    }

    @AfterEach
    void close() {
        closeClients();
    }

    @Test
    void theLeaderAppliesTheResponseLimitOfAFollowersClient() {
        leader.registerMount("limited");
        List<Mutation.Create> creates = IntStream.range(0, 100).mapToObj(i -> new Mutation.Create("limited",
                Namespace.ROOT_INODE, FileName.of("n".repeat(200) + i), NewInode.file(0644))).toList();
        Metadata limit = new Metadata();
        limit.put(WireResponseLimit.HEADER, "10000");
        try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of("127.0.0.1", port()),
                MetadataUtils.newAttachHeadersInterceptor(limit))) {
            assertEquals(Reason.TOO_LARGE,
                    assertThrows(NamespaceException.class, () -> client.transact(creates, null)).reason());
            assertEquals(List.of(), leader.readDir("limited", Namespace.ROOT_INODE, null, 10, 0).items());
            assertEquals(10, client.transact(creates.subList(0, 10), null).size());
        }
    }

    @Test
    void aBusyClientSendsItsCallsToTheLeaderOfTheirDirectory() {
        leader.registerMount("routed");
        long region = LeaderRoutingTest.createRegion(cluster, leader, "routed");
        try (LeaderRoutingTest.Observed client = new LeaderRoutingTest.Observed(
                NamespaceClientOptions.of(LeaderRoutingTest.followerOf(cluster, region).grpcAddress(), 1), "routed")) {
            client.awaitCallsAtLeader(cluster, region);
        }
    }

    @Override
    protected Namespace direct() {
        return leader;
    }

    @Override
    protected int port() {
        String address = cluster.follower().grpcAddress();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @Override
    protected void place(String registered) {
        if (mounts++ % 2 == 1) {
            MountCuts.spread(cluster, registered, 2);
        }
    }
}
