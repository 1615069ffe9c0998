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
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.server.config.ClusterSection;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes come and go while the cluster serves. */
@Tag(Tier.INTEGRATION)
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
        cluster.remove(other);
        requireNames("before", "meanwhile");
        String last = cluster.startRefused(lost, directory.resolve("n" + lost));
        assertTrue(last.contains("node " + lost + " was removed"), last);
        assertRefused("has already been removed", () -> cluster.remove(lost));
        assertRefused("there is no node 9", () -> cluster.remove(9));
    }

    /** It would have forgotten what it voted for and what it acknowledged. */
    @Test
    void anEmptyDirectoryIsNotTakenForTheOneThatWasLost() {
        create("x");
        int lost = cluster.leader();
        cluster.stop(lost);
        String last = cluster.startRefused(lost, directory.resolve("empty"));
        assertTrue(last.contains("node " + lost + " has a different data directory"), last);
        cluster.start(lost);
        requireNames("x");
    }

    /** The refused start has left an identity in the directory, which the operator takes for empty. */
    @Test
    void aDirectoryThatWasRefusedJoinsAsANewNode() {
        create("x");
        int lost = cluster.leader();
        cluster.stop(lost);
        Path empty = directory.resolve("empty");
        cluster.startRefused(lost, empty);
        cluster.remove(lost);
        try (ClusterNode joined = ClusterNode.start(empty, cluster.config(lost).withCluster(
                new ClusterSection(null, null, cluster.address(lost), List.of(cluster.address(lost % 3 + 1)))))) {
            assertEquals(4, joined.id());
            cluster.awaitRole(4, MemberRole.MEMBER_ROLE_FOLLOWER);
        }
    }

    /** The leader is lost, and nobody does anything about it. */
    @Test
    @Tag(Tier.SLOW)
    void aSpareNodeTakesThePlaceOfALostOne() {
        replaceLostNodes();
        create("before");
        int spare = cluster.join(true);
        cluster.awaitRole(spare, MemberRole.MEMBER_ROLE_SPARE);
        int lost = cluster.leader();
        cluster.stop(lost);
        create("meanwhile");
        cluster.awaitRole(spare, MemberRole.MEMBER_ROLE_FOLLOWER);
        Member came = cluster.awaitNote(spare);
        assertTrue(came.getNote().startsWith("in the place of node " + lost + ", which was unreachable since"),
                came::getNote);
        cluster.awaitSize(3);
        assertEquals(Set.of(1L, 2L, 3L, 4L).stream().filter(id -> id != lost).collect(Collectors.toSet()),
                cluster.members().keySet());
        String last = cluster.startRefused(lost, directory.resolve("n" + lost));
        assertTrue(last.contains("node " + lost + " was removed"), last);
        requireNames("before", "meanwhile");
    }

    /** Its configuration is the old one, its directory is empty. */
    @Test
    @Tag(Tier.SLOW)
    void aMachineThatLostItsDiskIsTakenInAgain() {
        replaceLostNodes();
        create("before");
        int lost = cluster.leader();
        cluster.stop(lost);
        ClusterNode back = cluster.start(lost, directory.resolve("empty"));
        cluster.awaitRole(4, MemberRole.MEMBER_ROLE_FOLLOWER);
        assertEquals(4, back.id());
        cluster.awaitSize(3);
        cluster.stop(lost);
        assertEquals(4, cluster.start(lost, directory.resolve("empty")).id());
        // It is needed for the majority now.
        cluster.stop(lost % 3 + 1);
        create("after");
        requireNames("before", "after");
    }

    @Test
    @Tag(Tier.SLOW)
    void theLastFounderIsTakenInAgainByThoseThatReplacedTheOthers() {
        replaceLostNodes();
        create("before");
        for (int founder = 1; founder <= 3; founder++) {
            cluster.stop(founder);
            ClusterNode back = cluster.start(founder, directory.resolve("empty-" + founder));
            cluster.awaitRole(3 + founder, MemberRole.MEMBER_ROLE_FOLLOWER);
            long id = 3 + founder;
            Await.until("the node to adopt id " + id, () -> back.id() == id);
            cluster.awaitSize(3);
        }
        requireNames("before");
    }

    private void replaceLostNodes() {
        cluster.close();
        cluster = new TestCluster(directory.resolve("replacing"), 1_000);
        directory = directory.resolve("replacing");
    }

    @Test
    void theLeaderIsRemovedAndEnds() {
        create("x");
        int leader = cluster.leader();
        String last = cluster.remove(leader);
        assertTrue(last.startsWith("node " + leader + " was removed from the cluster"), last);
        requireNames("x");
        assertRefused("ids are never reused", () -> cluster.ask(node -> node
                .join(JoinRequest.newBuilder().setProtocol(Releases.PROTOCOL).setId(leader).setAddress("127.0.0.1:1")
                        .setDirectoryId("d").build())));
    }

    @Test
    void aMajorityStays() {
        int leader = cluster.leader();
        int stopped = leader % 3 + 1;
        int third = 6 - leader - stopped;
        cluster.stop(stopped);
        assertRefused("would leave no majority", () -> cluster.remove(third));
        cluster.remove(stopped);
        cluster.remove(third);
        assertRefused("the last voter", () -> cluster.remove(leader));
    }
}
