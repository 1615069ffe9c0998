package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.kv.members.Member;
import io.nokv.kv.members.MemberList;
import io.nokv.kv.members.Scheduling;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Node 1 of three decides. */
class ClusterViewTest {
    private final TreeMap<Long, Member> members = new TreeMap<>();
    private final TreeMap<Long, ClusterView.RegionView> regions = new TreeMap<>();
    private final Set<Long> eligible = new TreeSet<>(Set.of(2L, 3L));

    private void region(long id, long leader, Map<String, Long> load, long... voters) {
        List<Peer> peers = LongStream.of(voters).mapToObj(node -> new Peer(node, node)).toList();
        regions.put(id, new ClusterView.RegionView(new RegionDescriptor(id, KeyRange.ALL, RegionEpoch.FIRST, peers),
                leader, true, load));
    }

    private List<String> operators(String... cancelled) {
        return new ClusterView(1, regions, new MemberList("c", members), eligible,
                new Scheduling(false, 100, Set.of(cancelled)))
                .operators().stream().map(operator -> operator.id() + " " + operator.what()).toList();
    }

    @Test
    void oneLeadershipAtATimeGoesToTheIdlestNodeThatCanLead() {
        LongStream.of(1, 2, 3).forEach(id -> region(id, 1, Map.of(), 1, 2, 3));
        region(4, 2, Map.of(), 1, 2, 3);
        assertEquals(List.of("balance-leader:2 node 3 leads"), operators());
        assertEquals("balance-leader:3 node 3 leads", operators("balance-leader:2").getLast());
        eligible.remove(3L);
        assertEquals(List.of("balance-leader:2 node 2 leads"), operators());
        region(2, 2, Map.of(), 1, 2, 3);
        assertEquals(List.of(), operators());
    }

    @Test
    void aRegionIsSplitWhenThatDividesItsLoad() {
        region(1, 1, Map.of("a", 40L, "b", 70L), 1, 2, 3);
        assertEquals(List.of("split-hot-region:1 mount b gets a region of its own"), operators());
        region(1, 1, Map.of("a", 40L, "b", 60L), 1, 2, 3);
        assertEquals(List.of(), operators());
        region(1, 1, Map.of("a", 40L, "b", 700L), 1, 2, 3);
        assertEquals(List.of(), operators());
    }

    @Test
    void regionsFollowTheMembersOfTheFirst() {
        region(1, 2, Map.of(), 1, 2, 3);
        region(2, 1, Map.of(), 1, 2);
        region(3, 1, Map.of(), 1, 2, 3, 4);
        assertEquals(List.of("change-peers:2 node 3 gets a replica", "change-peers:3 node 4 loses its replica"),
                operators());
    }

    @Test
    void aDrainedNodeGivesAllLeadershipsAway() {
        members.put(1L, new Member(1, "a:1", "d", Member.State.DRAINED));
        region(1, 2, Map.of(), 1, 2, 3);
        region(2, 1, Map.of(), 1, 2, 3);
        assertEquals(List.of("evict-leader:2 node 3 leads"), operators());
    }
}
