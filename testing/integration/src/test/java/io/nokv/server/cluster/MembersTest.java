package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.cluster.member.Releases;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes come and go through the gRPC service. The simulator has the other cases, in {@code MembersSimTest} and {@code LifeCycleSimTest}. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class MembersTest {
    @TempDir
    private Path directory;

    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static NamespaceClient client(String address) {
        int colon = address.lastIndexOf(':');
        return NamespaceClient.connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    private void create(String name) {
        try (NamespaceClient client = client(cluster.follower().grpcAddress())) {
            client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                    null);
        }
    }

    private void requireNames(String... names) {
        try (NamespaceClient client = client(cluster.follower().grpcAddress())) {
            for (String name : names) {
                assertEquals(name,
                        client.lookup("default", Namespace.ROOT_INODE, FileName.of(name), 0).name().toString());
            }
        }
    }

    private static void assertRefused(String why, Runnable request) {
        StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class, request::run);
        assertEquals(Status.Code.FAILED_PRECONDITION, refusal.getStatus().getCode(), refusal::toString);
        assertTrue(refusal.getStatus().getDescription().contains(why), refusal::toString);
    }

    @Test
    void aLostNodeIsReplaced() {
        create("before");
        int lost = cluster.leader();
        cluster.stop(lost);
        cluster.remove(lost);
        assertEquals(4, cluster.expectNext());
        int added = cluster.join();
        assertEquals(4, added);
        cluster.awaitRole(added, MemberRole.MEMBER_ROLE_FOLLOWER);
        create("meanwhile");
        // The new one is needed for the majority now.
        int other = cluster.members().keySet().stream().mapToInt(Long::intValue).filter(id -> id != added).findFirst()
                .orElseThrow();
        assertTrue(cluster.remove(other).startsWith("node " + other + " was removed from the cluster"));
        requireNames("before", "meanwhile");
        String last = cluster.startRefused(lost, directory.resolve("n" + lost));
        assertTrue(last.contains("node " + lost + " was removed"), last);
        assertRefused("has already been removed", () -> cluster.remove(lost));
        assertRefused("there is no node 9", () -> cluster.remove(9));
        assertRefused("ids are never reused", () -> cluster.ask(node -> node.join(JoinRequest.newBuilder()
                .setProtocol(Releases.PROTOCOL).setId(lost).setAddress("127.0.0.1:1").setDirectoryId("d").build())));
    }
}
