package io.nokv.kv.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.kv.KvOptions;
import io.nokv.kv.cluster.MemoryCluster;
import io.nokv.kv.cluster.MemoryNode;
import io.nokv.kv.members.Member.State;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.Await;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the leader says to requests about members. */
class MemberKeeperTest {
    /** A removal waits for the next round. */
    private static final long PERIOD_NANOS = 1_000_000_000L;

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final MemoryCluster cluster = new MemoryCluster(1, KvOptions.defaults());
    private MemberKeeper keeper;

    @BeforeEach
    void start() {
        MemoryNode node = cluster.leaderOf(Bytes.EMPTY);
        keeper = new MemberKeeper(node.led(Bytes.EMPTY).engine(), node.raft(), 1,
                new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()), PERIOD_NANOS, 0);
        keeper.begin(() -> "cluster",
                () -> LongStream.rangeClosed(1, 3)
                        .mapToObj(id -> new Member(id, "host" + id + ":7300", "d" + id, Member.State.ACTIVE)).toList());
    }

    @AfterEach
    void stop() {
        keeper.close();
        cluster.close();
        scheduler.close();
    }

    private static void assertRefused(String why, MemberAnswer answer) {
        String said = assertInstanceOf(MemberAnswer.Refused.class, answer).why();
        assertTrue(said.contains(why), said);
    }

    private static long idOf(MemberAnswer answer) {
        return assertInstanceOf(MemberAnswer.Done.class, answer).member().id();
    }

    @Test
    void anIdMeansOneDirectory() {
        assertEquals(2, idOf(keeper.join("d2", "host2:7300", 2, State.ACTIVE)));
        assertRefused("belongs to node 2", keeper.join("d2", "host2:7300", 3, State.ACTIVE));
        assertRefused("has another data directory", keeper.join("new", "host9:7300", 3, State.ACTIVE));
        assertRefused("node 3 is at host3:7300 already", keeper.join("new", "host3:7300", 0, State.ACTIVE));
        assertEquals(4, idOf(keeper.join("", "host4:7300", 0, State.ACTIVE)));
        assertEquals(4, idOf(keeper.join("", "host4:7300", 0, State.ACTIVE)));
        assertEquals(4, idOf(keeper.join("d4", "host4:7300", 0, State.ACTIVE)));
        assertEquals(9, idOf(keeper.join("d9", "host9:7300", 9, State.ACTIVE)));
        assertEquals(10, idOf(keeper.join("d10", "host10:7300", 0, State.ACTIVE)));
        // It moved.
        assertEquals(4, idOf(keeper.join("d4", "elsewhere:7300", 4, State.ACTIVE)));
        assertEquals("elsewhere:7300", keeper.members().get(4).address());
        assertEquals(11, idOf(keeper.join("d11", "host11:7300", 0, State.ACTIVE)));
        assertRefused("may have no more", keeper.join("d12", "host12:7300", 0, State.ACTIVE));
    }

    @Test
    void whoIsRemovedStaysOut() {
        Await.until("a replica on node 2", () -> cluster.node(1).raft().status(1).region().peerOn(2) != null);
        assertEquals(2, idOf(keeper.remove(2, false)));
        assertRefused("removed already", keeper.remove(2, false));
        assertEquals(2, idOf(keeper.remove(2, true)));
        assertRefused("node 2 was removed from the cluster", keeper.join("d2", "host2:7300", 2, State.ACTIVE));
        assertRefused("ids are never used again", keeper.join("new", "host2:7300", 2, State.ACTIVE));
        assertRefused("there is no node 7", keeper.remove(7, false));
        assertRefused("the last one that votes", keeper.remove(1, false));
    }

    @Test
    void aGatewayNeverVotes() {
        assertEquals(4, idOf(keeper.join("", "host4:7300", 0, State.ACTIVE)));
        assertEquals(4, idOf(keeper.join("d4", "host4:7300", 0, State.GATEWAY)));
        // As when it starts without its configuration.
        assertEquals(4, idOf(keeper.join("d4", "host4:7300", 4, State.ACTIVE)));
        assertEquals(State.GATEWAY, keeper.members().get(4).state());
        assertRefused("does not vote", keeper.drain(4, true));
        assertRefused("does not vote", keeper.transferLeader(4));
        assertRefused("node 2 is to vote", keeper.join("d2", "host2:7300", 2, State.GATEWAY));
        // Its disk was lost, and with it nothing that it had promised.
        assertEquals(5, idOf(keeper.join("new", "host4:7300", 0, State.GATEWAY)));
        assertTrue(keeper.members().get(4).isRemoved());
    }

    @Test
    void somebodyMayLead() {
        assertEquals(2, idOf(keeper.drain(2, true)));
        assertEquals(3, idOf(keeper.drain(3, true)));
        assertRefused("nobody could lead", keeper.drain(1, true));
        assertEquals(3, idOf(keeper.drain(3, false)));
        assertEquals(1, idOf(keeper.drain(1, true)));
        assertRefused("there is no node 4", keeper.drain(4, true));
    }
}
