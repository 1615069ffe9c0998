package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.FOUNDERS;
import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.raft.region.Peer;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.Seeds;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes join a balanced cluster. Each replica and each leadership moves about once, and statements keep running. */
@Tag(Tier.INTEGRATION)
class RebalancingSimTest {

    /** Longer than the coordinator lets a new leader settle. */
    private static final int QUIET_SECONDS = 5;

    private SimulatedNodes cluster;
    private SpreadMount mount;
    private boolean areStatementsRunning;

    /** Runs {@code story} on three founders. The other machines are off. */
    private void run(String test, int machines, int regions, Runnable story) {
        Seeds.run(RebalancingSimTest.class, test, Tier.size(1, 10), (seed, replay) -> {
            World world = new World(seed, Knobs.calm(), replay, null);
            cluster = new SimulatedNodes(world, machines, CoordinatorOptions.DEFAULT, LifeCycleBug.NONE);
            cluster.stores().useRealTransfer();
            cluster.startOnlyFounders();
            world.run(() -> {
                mount = new SpreadMount(cluster, FOUNDERS.size(), SpreadMount.directories(regions - 2));
                assertEquals(regions, cluster.stores().leaders().size());
                // A snapshot then takes several scheduling rounds.
                world.net().setFixedDelay(20 * MILLI);
                story.run();
            });
        });
    }

    private long terms() {
        return cluster.stores().leaders().stream().mapToLong(RegionStatus::term).sum();
    }

    /** Each move of a replica adds a learner, and enters and leaves a joint membership. */
    private long replicaMoves() {
        return cluster.stores().leaders().stream().mapToLong(status -> status.region().epoch().confVersion()).sum() / 3;
    }

    private long replicasOn(long node) {
        return cluster.stores().leaders().stream().flatMap(status -> status.region().peers().stream())
                .map(Peer::storeId).filter(id -> id == node).count();
    }

    private long leadersOn(long node) {
        return cluster.leaders().stream().filter(leader -> leader.process().id() == node).count();
    }

    /** Starts the nodes, and checks that hardly more replicas and leaderships move than those nodes end up with. */
    private void join(List<Long> nodes) {
        long termsBefore = terms();
        long movesBefore = replicaMoves();
        long coordinatorTerm = cluster.awaitLeader(Bytes.EMPTY).region().term();
        nodes.forEach(cluster::start);
        cluster.awaitReady(nodes);
        cluster.request("scheduling is resumed",
                coordinator -> coordinator.schedule(now -> now.with(next -> next.paused = false)));
        for (int quiet = 0, seconds = 0; quiet < QUIET_SECONDS; seconds++) {
            assertTrue(seconds < 120, "the coordinator does not come to rest");
            long before = terms() + replicaMoves();
            cluster.pause(SECOND);
            quiet = before == terms() + replicaMoves() && cluster.stores().leaders().stream()
                    .allMatch(status -> status.region().peers().size() == FOUNDERS.size()) ? quiet + 1 : 0;
        }

        int regions = cluster.stores().leaders().size();
        int stores = FOUNDERS.size() + nodes.size();
        for (long node : nodes) {
            assertEquals(3.0 * regions / stores, (double) replicasOn(node), 2.5);
            assertEquals((double) regions / stores, (double) leadersOn(node), 1.5);
        }
        long replicas = nodes.stream().mapToLong(this::replicasOn).sum();
        long leaders = nodes.stream().mapToLong(this::leadersOn).sum();
        String counts = (replicaMoves() - movesBefore) + " moves for " + replicas + " replicas, and "
                + (terms() - termsBefore) + " changes of leader for " + leaders + " leaderships";
        System.out.println(regions + " regions on " + stores + " stores: " + counts);
        assertTrue(replicaMoves() - movesBefore <= replicas + 2 && terms() - termsBefore <= leaders + 2, counts);
        assertEquals(coordinatorTerm, cluster.awaitLeader(Bytes.EMPTY).region().term());
    }

    /** Runs writes and reports on a node during {@code story}. Any error of a statement fails the test. */
    private void withStatementsOn(long node, Runnable story) {
        cluster.serving().forEach(ClusterProcess::connectRowLocks);
        areStatementsRunning = true;
        Promise<Integer> rounds = cluster.start(cluster.process(node), process -> {
            try (SqlClient client = new SqlClient(process, "")) {
                return repeat(process, round -> {
                    client.run("INSERT INTO files (path) VALUES (?)",
                            "/d" + round % mount.directories().size() + "/f" + round);
                    assertEquals(round + 1L, client.number("SELECT count(*) FROM files WHERE name LIKE 'f%'"));
                });
            }
        });
        story.run();
        areStatementsRunning = false;
        cluster.await("the last statement ends", rounds::isDone);
        assertTrue(rounds.await() > 0);
    }

    private int repeat(ClusterProcess process, IntConsumer statements) {
        int round = 0;
        while (areStatementsRunning) {
            statements.accept(round++);
            process.node().scheduler().pause(50 * MILLI);
        }
        return round;
    }

    @Test
    void aFourthNodeTakesItsShareOf34RegionsWhileStatementsRun() {
        run("aFourthNodeTakesItsShareOf34RegionsWhileStatementsRun", 4, 34,
                () -> withStatementsOn(1, () -> join(List.of(4L))));
    }

    @Test
    void twoStoresTakeTheirShareOf15IdleRegions() {
        run("twoStoresTakeTheirShareOf15IdleRegions", 5, 15, () -> join(LongStream.of(4, 5).boxed().toList()));
    }

    /** The new node has no replica of the root, so it knows the coordinator only from the responses to its heartbeats. */
    @Test
    void statementsOnANewNodeOutlastASlowCoordinatorAndItsSuccessor() {
        run("statementsOnANewNodeOutlastASlowCoordinatorAndItsSuccessor", 4, 4, () -> {
            cluster.start(4);
            cluster.awaitReady(List.of(4L));
            long coordinator = mount.rootLeader();
            withStatementsOn(4, () -> {
                Runnable stop = cluster.calls().observe(message -> {
                    if (message.caller() == 4 && message.callee() == coordinator
                            && message.isResponse(message.call())) {
                        message.hold();
                        cluster.world().driver().scheduler().after(1_200 * MILLI, "late-response", message::release);
                    }
                });
                cluster.pause(12 * SECOND);
                cluster.lead(Bytes.EMPTY, coordinator % 3 + 1);
                stop.run();
                cluster.pause(2 * SECOND);
                assertEquals(0, cluster.node(4).isolations());
            });
        });
    }
}
