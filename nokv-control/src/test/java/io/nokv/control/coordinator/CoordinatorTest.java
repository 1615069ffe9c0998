package io.nokv.control.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.SteppedClock;
import io.nokv.control.heartbeat.ControlCalls;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.heartbeat.HeartbeatReply;
import io.nokv.control.heartbeat.RegionLoad;
import io.nokv.control.heartbeat.StoreStats;
import io.nokv.control.members.Member;
import io.nokv.control.members.Member.State;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.KeySpace;
import io.nokv.control.regions.RouteFacts;
import io.nokv.control.root.RootLog;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Codec;
import io.nokv.control.schedule.IdleCpu;
import io.nokv.control.schedule.RegionView;
import io.nokv.control.schedule.Scheduling;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A coordinator over a plain engine. Its clock moves only when a test moves it. */
class CoordinatorTest {
    private static final long PERIOD_MILLIS = 200;
    private static final long REPLACE_MILLIS = 60_000;
    private static final byte[] MIDDLE = {5};
    private static final List<Peer> PEERS = List.of(new Peer(1, 1), new Peer(2, 2), new Peer(3, 3));
    private static final Route WHOLE = new Route(new RegionDescriptor(1, KeyRange.ALL, RegionEpoch.FIRST, PEERS), 1, 1);
    private static final Route LEFT = new Route(
            new RegionDescriptor(1, new KeyRange(new byte[0], MIDDLE), new RegionEpoch(2, 1), PEERS), 1, 1);
    private static final Route RIGHT = new Route(
            new RegionDescriptor(2, new KeyRange(MIDDLE, null), new RegionEpoch(2, 1), PEERS), 2, 1);
    private static final KeySpace KEYS = new KeySpace() {
        @Override
        public Boundary dataStart() {
            return new Boundary(new byte[]{1});
        }

        @Override
        public boolean startsMount(Boundary key) {
            return false;
        }

        @Override
        public String firstMount(KeyRange range) {
            return "";
        }
    };

    private final SteppedClock clock = new SteppedClock(1_000);
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Ports ports = new Ports(clock, new SystemEntropy(), scheduler, new MemVfs());
    private final Engine engine = Engine.open("data", EngineOptions.defaults(), ports);
    private final CoordinatorOptions options = CoordinatorOptions.DEFAULT;
    private volatile boolean hasLease = true;
    private RootLog log;
    private long sequence;
    private Coordinator coordinator = start(WHOLE);

    private Coordinator start(Route root) {
        log = new RootLog(engine, RootLog.RETAINED_EVENTS, ports);
        return Coordinator.start(new Coordinator.Root(engine, log, root, () -> {
            if (!hasLease) {
                throw Router.notLeader(1);
            }
        }, KEYS), () -> new MemberList("cluster", MemberList.EMPTY.byId()).with(LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "host" + id + ":7300", "d" + id, State.ACTIVE)).toList()), options,
                ports, _ -> {});
    }

    @AfterEach
    void stop() {
        coordinator.close();
        engine.close();
        scheduler.close();
    }

    private Heartbeat beat(long store, boolean full, long revision, Route... led) {
        return new Heartbeat(store, 7, ++sequence, full, revision,
                new StoreStats("", true, 0, 0, 1, List.of(), IdleCpu.UNKNOWN),
                Stream.of(led).map(route -> new Heartbeat.Region(route, new RegionLoad(10, 0, 0, null, null, null)))
                        .toList(),
                List.of(), List.of());
    }

    private HeartbeatReply send(Heartbeat beat) {
        return copy(ControlCalls.HEARTBEAT.answer(),
                coordinator.heartbeat(copy(ControlCalls.HEARTBEAT.request(), beat)));
    }

    private static <T> T copy(Codec<T> codec, T message) {
        ByteWriter out = new ByteWriter();
        codec.write(out, message);
        T read = codec.read(new ByteReader(out.toBytes()));
        assertEquals(message, read);
        return read;
    }

    private List<Long> leaders() {
        return coordinator.view().regions().stream().map(RegionView::leader).toList();
    }

    private long join(String directory, String address, long wanted, State as) {
        return assertInstanceOf(Answer.Done.class, coordinator.members().join(directory, address, wanted, as)).id();
    }

    private static void assertRefused(String why, Answer answer) {
        String said = assertInstanceOf(Answer.Refused.class, answer).why();
        assertTrue(said.contains(why), said);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theNextTenureHasTheRoutesButTrustsOnlyLeadersThatReport() {
        send(beat(1, true, -1, LEFT));
        send(beat(2, true, -1, RIGHT));
        Await.until("both routes to be stored",
                () -> RouteFacts.load(log.reader().state().checkpoint()).all().equals(List.of(LEFT, RIGHT)));
        coordinator.close();
        coordinator = start(new Route(LEFT.region(), 3, 2));
        assertEquals(List.of(RIGHT), coordinator.routes().routesOf(MIDDLE));
        assertTrue(send(beat(2, false, -1)).wantsFull());
        assertEquals(List.of(0L, 0L), leaders());
        assertFalse(send(beat(2, true, -1, RIGHT)).wantsFull());
        assertFalse(send(beat(2, false, -1)).wantsFull());
        // The deposed leader of the root still reports itself.
        send(beat(1, true, -1, LEFT));
        send(beat(3, true, -1, new Route(LEFT.region(), 3, 2)));
        assertEquals(List.of(3L, 2L), leaders());
    }

    @Test
    void aLateOrMissingHeartbeatChangesNoRoute() {
        Heartbeat late = beat(1, true, -1);
        send(beat(1, true, -1, WHOLE));
        send(late);
        assertEquals(List.of(1L), leaders());
        sequence++;
        assertTrue(send(beat(1, false, -1, LEFT)).wantsFull());
        assertEquals(WHOLE, coordinator.route(1));
    }

    @Test
    void withoutTheLeaseItAnswersNoHeartbeat() {
        hasLease = false;
        assertThrows(NokvException.class, () -> send(beat(2, true, -1, RIGHT)));
        assertNull(coordinator.route(2));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aNodeGetsTheMembersOnlyWhenTheyHaveChanged() {
        Await.until("the root's route to be stored", () -> !RouteFacts.load(log.checkpoint()).all().isEmpty());
        HeartbeatReply.Update first = send(beat(2, true, -1)).update();
        assertTrue(first.reload());
        assertEquals(3, first.members().present().size());
        assertEquals(new HeartbeatReply.Update(false, first.revision(), List.of(), null),
                send(beat(2, false, first.revision())).update());
        join("d4", "host4:7300", 0, State.ACTIVE);
        HeartbeatReply.Update next = send(beat(2, false, first.revision())).update();
        assertEquals(first.revision() + 1, next.revision());
        assertEquals(4, next.members().present().size());
    }

    @Test
    void anIdMeansOneDirectory() {
        MemberRequests members = coordinator.members();
        assertEquals(2, join("d2", "host2:7300", 2, State.ACTIVE));
        assertRefused("belongs to node 2", members.join("d2", "host2:7300", 3, State.ACTIVE));
        assertRefused("has a different data directory", members.join("new", "host9:7300", 3, State.ACTIVE));
        assertRefused("node 3 already has the address host3:7300", members.join("new", "host3:7300", 0, State.ACTIVE));
        assertEquals(4, join("", "host4:7300", 0, State.ACTIVE));
        assertEquals(4, join("", "host4:7300", 0, State.ACTIVE));
        assertEquals(4, join("d4", "host4:7300", 0, State.ACTIVE));
        assertEquals(9, join("d9", "host9:7300", 9, State.ACTIVE));
        assertEquals(4, join("d4", "elsewhere:7300", 4, State.ACTIVE));
        assertEquals("elsewhere:7300", MemberList.read(RootRows.of(engine)).get(4).address());
    }

    @Test
    void aReplicationFactorLiftsTheLimitOfNodes() {
        coordinator.schedule(settings -> settings.with(edit -> edit.replicas = Scheduling.EVERY_NODE));
        LongStream.rangeClosed(4, 63).forEach(id -> join("d" + id, "host" + id + ":7300", 0, State.ACTIVE));
        assertRefused("set a replication factor", coordinator.members().join("d64", "host64:7300", 0, State.ACTIVE));
        coordinator.schedule(settings -> settings.with(edit -> edit.replicas = 3));
        LongStream.rangeClosed(64, 100).forEach(id -> join("d" + id, "host" + id + ":7300", 0, State.ACTIVE));
        assertThrows(NokvException.class,
                () -> coordinator.schedule(settings -> settings.with(edit -> edit.replicas = Scheduling.EVERY_NODE)));
        assertEquals(3, Scheduling.read(RootRows.of(engine)).replicas());
    }

    @Test
    void foundersDecideTheNumberOfReplicas() {
        assertEquals(3, coordinator.scheduling().replicas());
        assertTrue(coordinator.scheduling().splitAbove() > 0);
        assertEquals(List.of(3, 3, 3, 3, 5, 5, 7, 3, 3),
                IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 100).mapToObj(Scheduling::replicasFor).toList());
    }

    @Test
    void anUpgradedClusterKeepsItsNumberOfReplicasWhenItGrows() {
        LongStream.of(4, 5).forEach(id -> join("d" + id, "host" + id + ":7300", 0, State.ACTIVE));
        coordinator.close();
        // Release 0.2.0 stored only the pause, the split rate and the cancelled operators.
        engine.write(new WriteBatch().put(Family.LOCAL, new byte[]{'o'}, new byte[]{0, 70, 0}), Durability.FSYNC);
        coordinator = start(new Route(WHOLE.region(), 1, 2));
        join("d6", "host6:7300", 0, State.ACTIVE);
        coordinator.close();
        coordinator = start(new Route(WHOLE.region(), 1, 3));
        assertEquals(List.of(5, 70),
                List.of(coordinator.scheduling().replicas(), coordinator.scheduling().splitAbove()));
    }

    @Test
    void aRemovedNodeStaysOut() {
        MemberRequests members = coordinator.members();
        send(beat(1, true, -1, WHOLE));
        join("d4", "host4:7300", 0, State.ACTIVE);
        assertEquals(new Answer.Done(4), members.remove(4, false));
        assertRefused("has already been removed", members.remove(4, false));
        assertEquals(new Answer.Done(4), members.remove(4, true));
        assertRefused("node 4 was removed from the cluster", members.join("d4", "host4:7300", 4, State.ACTIVE));
        assertRefused("ids are never reused", members.join("new", "host4:7300", 4, State.ACTIVE));
        assertRefused("there is no node 7", members.remove(7, false));
    }

    @Test
    void aGatewayNeverVotes() {
        assertEquals(4, join("", "host4:7300", 0, State.ACTIVE));
        assertEquals(4, join("d4", "host4:7300", 0, State.GATEWAY));
        assertEquals(4, join("d4", "host4:7300", 4, State.ACTIVE));
        assertEquals(State.GATEWAY, coordinator.members().list().get(4).state());
        assertRefused("is not a voter", coordinator.members().drain(4, State.DRAINED));
        assertRefused("node 2 is a voting member", coordinator.members().join("d2", "host2:7300", 2, State.GATEWAY));
        assertEquals(5, join("new", "host4:7300", 0, State.GATEWAY));
        assertTrue(coordinator.members().list().get(4).isRemoved());
    }

    @Test
    void oneNodeStaysActive() {
        MemberRequests members = coordinator.members();
        assertEquals(new Answer.Done(2), members.drain(2, State.DRAINED));
        assertEquals(new Answer.Done(3), members.drain(3, State.DRAINED));
        assertRefused("no node could become the leader", members.drain(1, State.DRAINED));
        assertRefused("there is no node 4", members.drain(4, State.DRAINED));
    }

    @Test
    void aSpareReplacesAMemberOnlyAfterSilenceThatTheCoordinatorHasWitnessed() {
        join("d4", "host4:7300", 0, State.SPARE);
        coordinator.close();
        CoordinatorOptions replacing = options.withReplaceAfterNanos(REPLACE_MILLIS * 1_000_000L);
        MemberTable table = new MemberTable(RootRows.of(engine), log, new Tenure(ports, replacing), scheduler,
                () -> MemberList.EMPTY, Scheduling.DEFAULT);
        StoreRegistry stores = new StoreRegistry(replacing, clock);
        MemberReplacement replacement = new MemberReplacement(table, stores, replacing, clock);
        Runnable period = () -> {
            clock.pass(PERIOD_MILLIS);
            stores.tick(table.members());
            LongStream.of(1, 2, 4).forEach(id -> stores.received(beat(id, true, -1)));
            replacement.reconcile(coordinator.view());
        };
        clock.pass(100 * REPLACE_MILLIS);
        LongStream.range(0, REPLACE_MILLIS / PERIOD_MILLIS - 1).forEach(_ -> period.run());
        assertEquals("unreachable for 60 s; node 4 will replace it in 2 s",
                replacement.noteOf(table.members().get(3)));
        LongStream.range(0, 10).forEach(_ -> period.run());
        assertEquals(List.of(State.ACTIVE, State.ACTIVE, State.LOST, State.ACTIVE),
                table.members().present().stream().map(Member::state).toList());
    }
}
