package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a server had that worked alone becomes a cluster, and directories know whose they are. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class GrowTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"nokv-1", "nokv-2"})
    void theDatabaseOfOneMachineBecomesACluster(String format) throws Exception {
        Path database = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack(format, database);
        try (TestCluster cluster = new TestCluster(directory, database)) {
            assertEquals(1, cluster.leader());
            int second = cluster.join();
            int third = cluster.join();
            cluster.awaitRole(second, MemberRole.MEMBER_ROLE_FOLLOWER);
            cluster.awaitRole(third, MemberRole.MEMBER_ROLE_FOLLOWER);
            cluster.stop(1);
            DataDirectoryRecipe.checkNamespace("jdbc:nokv://" + cluster.follower().jdbcAddress());
        }
    }

    private static void create(NamespaceClient client, String name) {
        client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                null);
    }

    private static NamespaceClient connect(String address) {
        int colon = address.lastIndexOf(':');
        return NamespaceClient.connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Its process and its ports stay, and so do its clients. */
    @Test
    void aRunningServerTakesOthersIn() {
        Path data = directory.resolve("alone");
        NokvConfig config = LocalServer.config();
        try (HeldPorts ports = new HeldPorts(2);
                ServerSupervisor server = DirectoryDeployment.start(data, config);
                NamespaceClient client = connect(server.addresses().grpc())) {
            create(client, "before");
            String first = "127.0.0.1:" + ports.get(0);
            CapturedRun.of("cluster", "begin", first, "--data", data.toString()).expect(ExitCode.OK);
            assertEquals(List.of(first), Nodes.addressesIn(data));
            create(client, "after");
            ClusterSection joining = new ClusterSection(null, null, "127.0.0.1:" + ports.get(1), List.of(first));
            try (ClusterNode second = ClusterNode.start(directory.resolve("second"), config.withCluster(joining));
                    NamespaceClient there = connect(second.grpcAddress())) {
                for (String name : List.of("before", "after")) {
                    assertEquals(name,
                            there.lookup("default", Namespace.ROOT_INODE, FileName.of(name), 0).name().toString());
                }
            }
        }
    }

    private static void assertRefused(String why, Path data, ClusterSection as) {
        NokvConfig config = LocalServer.config().withCluster(as);
        NokvException refusal = assertThrows(NokvException.class, () -> ClusterNode.start(data, config).close());
        assertEquals(FailureCode.INVALID_ARGUMENT, refusal.code(), refusal::toString);
        assertTrue(refusal.getMessage().contains(data.toString()) && refusal.getMessage().contains(why),
                refusal::toString);
    }

    @Test
    void aDirectoryIsThatOfOneNode() throws Exception {
        try (HeldPorts ports = new HeldPorts(2)) {
            String first = "127.0.0.1:" + ports.get(0);
            String second = "127.0.0.1:" + ports.get(1);
            Path alone = Files.createDirectory(directory.resolve("alone"));
            DataDirectoryRecipe.unpack("nokv-2", alone);
            assertRefused("contains a single-server database", alone,
                    new ClusterSection(1, Map.of(1, first, 2, second)));
            assertRefused("contains a single-server database", alone,
                    new ClusterSection(null, null, first, List.of(second)));

            Path node = directory.resolve("node");
            NokvConfig config = LocalServer.config();
            ClusterNode.start(node, config.withCluster(new ClusterSection(1, Map.of(1, first)))).close();
            assertRefused("belongs to node 1", node, new ClusterSection(2, Map.of(1, first, 2, second)));
            // It knows by itself what it is.
            try (ClusterNode again = ClusterNode.start(node, config)) {
                assertEquals(1, again.id());
            }
        }
    }
}
