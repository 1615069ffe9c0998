package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.FOUNDERS;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.coordinator.MemberRequests;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.Replicas;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.sim.Seeds;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes are removed, replaced and cut off while the cluster serves. */
@Tag(Tier.INTEGRATION)
class MembersSimTest {
    private static final CoordinatorOptions REPLACING = CoordinatorOptions.DEFAULT.withReplaceAfterNanos(SECOND);

    private SimulatedNodes cluster;

    /** Runs {@code story} on three founders that have the file "before". Further machines are off. */
    private void run(String test, int machines, CoordinatorOptions options, Runnable story) {
        Seeds.run(MembersSimTest.class, test, Tier.size(1, 10), (seed, replay) -> {
            World world = new World(seed, replay);
            cluster = new SimulatedNodes(world, machines, options, LifeCycleBug.NONE);
            world.run(() -> {
                FOUNDERS.forEach(cluster::start);
                cluster.awaitReady(FOUNDERS);
                cluster.createMount();
                cluster.create("before");
                story.run();
            });
        });
    }

    private long leader() {
        return cluster.awaitLeader(Bytes.EMPTY).process().id();
    }

    /** Repeats a request until a coordinator has decided it. */
    private Answer decide(Function<MemberRequests, Answer> request) {
        Answer[] answer = {null};
        cluster.await("the coordinator decides", () -> {
            ClusterProcess process = cluster.process(leader());
            Coordinator coordinator = process.coordinator();
            if (coordinator != null) {
                cluster.attempt(process, _ -> answer[0] = request.apply(coordinator.members())).await();
            }
            return answer[0] instanceof Answer.Done || answer[0] instanceof Answer.Refused;
        });
        return answer[0];
    }

    private void remove(long id) {
        assertEquals(new Answer.Done(id), decide(members -> members.remove(id, true)));
    }

    private void assertRefused(String why, Function<MemberRequests, Answer> request) {
        assertContains(assertInstanceOf(Answer.Refused.class, decide(request)).why(), why);
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    /** Waits until exactly these nodes are members, and all of them vote. */
    private void awaitMembers(Long... ids) {
        List<Long> wanted = Stream.of(ids).sorted().toList();
        cluster.awaitReady(wanted);
        cluster.await("the members are " + wanted, () -> {
            RegionDescriptor root = cluster.regionOf(Bytes.EMPTY);
            return members().present().stream().map(Member::id).toList().equals(wanted)
                    && !Replicas.isJoint(root)
                    && Replicas.voters(root).stream().sorted().toList().equals(wanted);
        });
    }

    private MemberList members() {
        return cluster.node(leader()).runtime().membership().members();
    }

    private void assertNames(String... names) {
        assertEquals(List.of(names), cluster.names(Namespace.ROOT_INODE));
    }

    private static long next(long founder) {
        return founder % 3 + 1;
    }

    /** The rejected start has left an identity in the directory, which the operator takes for empty. */
    @Test
    void aDirectoryThatWasRefusedJoinsAsANewNode() {
        run("aDirectoryThatWasRefusedJoinsAsANewNode", 4, CoordinatorOptions.DEFAULT, () -> {
            long lost = leader();
            cluster.stop(lost);
            cluster.configure(4, SimulatedNodes.member(lost, FOUNDERS));
            cluster.start(4);
            assertContains(cluster.awaitExit(4), "node " + lost + " has a different data directory");
            remove(lost);
            cluster.configure(4, SimulatedNodes.joining(SimulatedNodes.address(lost), false));
            cluster.start(4);
            awaitMembers(next(lost), next(next(lost)), 4L);
        });
    }

    /** The leader is lost, and no operator acts. */
    @Test
    void aSpareNodeTakesThePlaceOfALostOne() {
        run("aSpareNodeTakesThePlaceOfALostOne", 4, REPLACING, () -> {
            cluster.configure(4, SimulatedNodes.joining(SimulatedNodes.address(4), true));
            cluster.start(4);
            cluster.awaitReady(List.of(4L));
            cluster.await("the leader knows the spare node", () -> members().get(4) != null);
            assertEquals(Member.State.SPARE, members().get(4).state());
            long lost = leader();
            cluster.stop(lost);
            cluster.create("meanwhile");
            awaitMembers(next(lost), next(next(lost)), 4L);
            assertContains(members().get(4).note(), "in the place of node " + lost + ", which was unreachable since");
            cluster.start(lost);
            assertContains(cluster.awaitExit(lost), "node " + lost + " was removed");
            assertNames("before", "meanwhile");
        });
    }

    /** Each machine returns with its old configuration and an empty disk. The last one is admitted by those that have replaced the others. */
    @Test
    void machinesThatLostTheirDisksGetNewIds() {
        run("machinesThatLostTheirDisksGetNewIds", 6, REPLACING, () -> {
            for (long founder = 1; founder <= 3; founder++) {
                cluster.stop(founder);
                cluster.configure(3 + founder, SimulatedNodes.member(founder, FOUNDERS));
                cluster.start(3 + founder);
                awaitMembers(founder + 1, founder + 2, founder + 3);
            }
            cluster.stop(6);
            cluster.start(6);
            awaitMembers(4L, 5L, 6L);
            // The restarted node is needed for the majority now.
            cluster.stop(4);
            cluster.create("later");
            assertNames("before", "later");
        });
    }

    @Test
    void theLeaderIsRemovedAndEnds() {
        run("theLeaderIsRemovedAndEnds", 3, CoordinatorOptions.DEFAULT, () -> {
            long leader = leader();
            remove(leader);
            assertContains(cluster.awaitExit(leader), "node " + leader + " was removed from the cluster");
            assertNames("before");
            assertRefused("ids are never reused", members -> members.join("d", "s9", leader, Member.State.ACTIVE));
        });
    }

    @Test
    void aMajorityStays() {
        run("aMajorityStays", 3, CoordinatorOptions.DEFAULT, () -> {
            long leader = leader();
            long stopped = next(leader);
            long third = next(stopped);
            cluster.stop(stopped);
            assertRefused("would leave no majority", members -> members.remove(third, false));
            remove(stopped);
            remove(third);
            assertRefused("the last voter", members -> members.remove(leader, false));
        });
    }

    @Test
    void aNodeThatIsCutOffIsIsolatedUntilItsLinksReturn() {
        run("aNodeThatIsCutOffIsIsolatedUntilItsLinksReturn", 3, CoordinatorOptions.DEFAULT, () -> {
            for (boolean leads : List.of(true, false)) {
                NodeProcess node = cluster.node(leads ? leader() : next(leader()));
                int before = node.isolations();
                cluster.isolate(node.id());
                cluster.await("the node is isolated", node.runtime().health()::isIsolated);
                assertEquals(before + 1, node.isolations());
                assertFalse(node.isReady());
                cluster.awaitReady(List.of(next(node.id()), next(next(node.id()))));
                cluster.world().net().heal();
                cluster.awaitReady(FOUNDERS);
                cluster.await("the isolation ends", () -> !node.runtime().health().isIsolated());
                cluster.pause(SECOND);
            }
        });
    }
}
