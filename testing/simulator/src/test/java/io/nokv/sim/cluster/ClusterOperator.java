package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;

import io.nokv.base.port.Promise;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.members.Member;
import io.nokv.raft.region.Peer;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.store.StoreCluster;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Replaces members through the coordinator while the faults go on. Some are lost with their disks first, and some are replaced by spare nodes. */
final class ClusterOperator {
    private static final int VOTERS = 3;

    private final SimulatedCluster cluster;
    private final StoreCluster stores;
    private final SimEntropy random;
    private final Map<String, Integer> tally;
    private long lastId = VOTERS;

    ClusterOperator(SimulatedCluster cluster, Map<String, Integer> tally) {
        this.cluster = cluster;
        this.stores = cluster.stores();
        this.random = cluster.world().entropy("operator");
        this.tally = tally;
    }

    /** Starts the replacements. The promise is settled after the last one. */
    Promise<Void> start() {
        return cluster.world().driver().scheduler().start("operator", () -> {
            for (long left = random.between(1, 2); left > 0; left--) {
                cluster.pause(random.around(700 * MILLI));
                cluster.await("every region has three voters", () -> isHealed(0));
                List<Long> members = members(Member.State.ACTIVE);
                long leaving = members.get(random.nextInt(members.size()));
                replace(leaving);
                cluster.await("node " + leaving + " is replaced", () -> isHealed(leaving));
            }
        });
    }

    private void replace(long leaving) {
        switch (random.nextInt(5)) {
            case 0 -> loseBesideASpare(leaving);
            case 3 -> emptyBesideALaggingMember(leaving);
            case 1 -> {
                count("Member lost");
                stores.machine(leaving).lose();
                remove(leaving);
                join(Member.State.ACTIVE);
            }
            case 2 -> {
                join(Member.State.ACTIVE);
                remove(leaving);
            }
            default -> {
                remove(leaving);
                join(Member.State.ACTIVE);
            }
        }
    }

    /** One member misses changes. Of the two that have them, one stops and the other returns with an empty disk, which must not vote. */
    private void emptyBesideALaggingMember(long emptied) {
        List<Long> others = members(Member.State.ACTIVE).stream().filter(id -> id != emptied).toList();
        StoreMachine machine = stores.machine(emptied);
        StoreMachine complete = stores.machine(others.getLast());
        cluster.isolate(others.getFirst());
        cluster.pause(random.around(500 * MILLI));
        machine.lose();
        complete.crash();
        cluster.world().net().heal();
        if (cluster.bug().isAdmitted(cluster.tryRequest(coordinator -> coordinator.members().join("another directory",
                "s" + emptied, emptied, Member.State.ACTIVE)))) {
            machine.replaceDisk();
            machine.start();
        }
        cluster.pause(SECOND);
        machine.lose();
        if (!complete.isOn()) {
            complete.start();
        }
        count("Disk emptied");
        remove(emptied);
        join(Member.State.ACTIVE);
    }

    /** Nobody acts when the machine is lost: a spare node takes its place. */
    private void loseBesideASpare(long leaving) {
        join(Member.State.SPARE);
        cluster.pause(random.around(SECOND));
        stores.machine(leaving).lose();
        count("Member lost beside a spare");
        cluster.await("a spare node replaces node " + leaving, () -> {
            if (members(Member.State.ACTIVE).contains(leaving) && members(Member.State.SPARE).isEmpty()) {
                // The first one has replaced another member, which was only cut off.
                join(Member.State.SPARE);
            }
            return isHealed(leaving);
        });
        members(Member.State.SPARE).forEach(this::remove);
    }

    private List<Long> members(Member.State state) {
        List<Long> ids = new ArrayList<>();
        cluster.request("the members are listed", coordinator -> {
            List<Long> found = coordinator.members().list().present().stream().filter(member -> member.state() == state)
                    .map(Member::id).toList();
            ids.clear();
            ids.addAll(found);
            return new Answer.Done(0);
        });
        return List.copyOf(ids);
    }

    private void join(Member.State state) {
        long id = ++lastId;
        StoreMachine machine = id <= stores.machines().size() ? stores.machine(id) : stores.add();
        if (!machine.isOn()) {
            machine.start();
        }
        cluster.join(id, state);
        count("Member joined");
    }

    private void remove(long id) {
        cluster.request("node " + id + " is removed", coordinator -> coordinator.members().remove(id, true));
        count("Member removed");
    }

    private void count(String what) {
        tally.merge(what, 1, Integer::sum);
    }

    /** Returns whether every region has three voters on machines that exist, and no replica on node {@code gone}. */
    private boolean isHealed(long gone) {
        List<RegionStatus> leaders = stores.leaders();
        boolean allLed = stores.machines().stream().filter(StoreMachine::isUp)
                .flatMap(machine -> machine.store().regions().stream())
                .allMatch(replica -> leaders.stream().anyMatch(leader -> leader.regionId() == replica.regionId()));
        return allLed && !leaders.isEmpty()
                && leaders.stream().map(leader -> leader.region().peers()).allMatch(peers -> peers
                        .stream().filter(peer -> peer.role() == Peer.Role.VOTER).count() == VOTERS
                        && peers.stream()
                                .allMatch(peer -> peer.storeId() != gone && !stores.machine(peer.storeId()).isLost()
                                        && (peer.role() == Peer.Role.VOTER || peer.role() == Peer.Role.LEARNER)));
    }
}
