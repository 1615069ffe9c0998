package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.FOUNDERS;
import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.store.StoreRulebook.rule;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.recovery.ClusterRecovery;
import io.nokv.cluster.recovery.RecoveryLayout;
import io.nokv.cluster.recovery.RecoveryPlan;
import io.nokv.cluster.recovery.RestoreLayout;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.regions.Replicas;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.kv.LocalKv;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.lsm.Engine;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sim.disk.DiskCall;
import io.nokv.sim.disk.Fault;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.store.StoreCluster;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimulationFailure;
import io.nokv.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The runs that check joining, fencing and recovery. The seed chooses the timing, the victims, and the moments at which the power fails. */
final class LifeCycleStory {
    /** Long enough for two nodes to elect a leader and open their namespace. */
    private static final long ELECTION_NANOS = 8 * SECOND;
    private static final int DIRECTORIES = 4;

    /** The runs, with the number of machines that each needs. */
    enum Scenario {
        JOIN(4, LifeCycleStory::join), EMPTY_MAJORITY(3, LifeCycleStory::emptyMajority),
        FENCE(3, LifeCycleStory::fence), SPREAD_RECOVERY(5, LifeCycleStory::spreadRecovery),
        SPREAD_BACKUP(5, LifeCycleStory::spreadBackup), SLOW_HANDSHAKES(3, LifeCycleStory::slowHandshakes);

        private final int machines;
        @SuppressWarnings("ImmutableEnumChecker") // A method reference has no state.
        private final Consumer<LifeCycleStory> story;

        Scenario(int machines, Consumer<LifeCycleStory> story) {
            this.machines = machines;
            this.story = story;
        }
    }

    private final SimulatedNodes cluster;
    private final StoreCluster stores;
    private final SimEntropy random;

    private LifeCycleStory(World world, int machines, LifeCycleBug bug) {
        this.cluster = new SimulatedNodes(world, machines, CoordinatorOptions.DEFAULT, bug);
        this.stores = cluster.stores();
        this.random = world.entropy("life cycle");
    }

    /** @throws SimulationFailure if a rule is broken */
    static void run(Scenario scenario, LifeCycleBug bug, long seed, String replay) {
        World world = new World(seed, replay);
        LifeCycleStory story = new LifeCycleStory(world, scenario.machines, bug);
        world.run(() -> scenario.story.accept(story));
    }

    private static void assertContains(String text, String part) {
        assertTrue(text != null && text.contains(part), text);
    }

    /** Founders wait for each other, a node joins although its power fails, and an empty disk does not get the id of the lost one. */
    private void join() {
        long late = random.between(1, 3);
        others(late).forEach(cluster::start);
        cluster.pause(2 * SECOND);
        others(late).forEach(id -> assertContains(problem(id), "is waiting for nodes [" + late + "]"));
        cluster.start(late);
        cluster.awaitReady(FOUNDERS);
        cluster.createMount();
        cluster.create("before");

        cluster.start(4);
        // The identity is written twice: before the request, and with the response.
        cluster.await("node 4 has a directory id", () -> stores.machine(4).disk().bytes().exists(NodeIdentity.FILE));
        cluster.pause(random.around(10 * MILLI));
        stores.machine(4).crash();
        cluster.start(4);
        cluster.awaitReady(List.of(4L));
        assertEquals(4, cluster.node(4).runtime().membership().size());

        long lost = random.between(1, 3);
        stores.machine(lost).disk().cutPower();
        MemVfs unmounted = stores.machine(lost).disk().bytes();
        stores.machine(lost).replaceDisk();
        cluster.start(lost);
        assertContains(cluster.awaitExit(lost), "node " + lost + " has a different data directory");
        cluster.create("meanwhile");
        stores.machine(lost).replaceDisk(unmounted);
        cluster.start(lost);
        cluster.awaitReady(List.of(1L, 2L, 3L, 4L));
        assertEquals(List.of("before", "meanwhile"), cluster.names(Namespace.ROOT_INODE));
    }

    /** A majority restarts while new connections take longer than a node waits for a silent peer. */
    private void slowHandshakes() {
        List<Long> majority = others(beginWithFile());
        FOUNDERS.forEach(id -> stores.machine(id).crash());
        cluster.delayHandshakes(random.between(7, 11) * SECOND);
        majority.forEach(cluster::start);
        cluster.awaitReady(majority);
        assertEquals(List.of("before"), cluster.names(Namespace.ROOT_INODE));
    }

    /** Two of three disks are lost. Their nodes wait until the survivor is recovered, and then join it. */
    private void emptyMajority() {
        long survivor = beginWithFile();
        others(survivor).forEach(id -> stores.machine(id).replaceDisk());
        others(survivor).forEach(cluster::start);
        cluster.pause(ELECTION_NANOS / 2);
        for (long id : others(survivor)) {
            // The survivor rejects the node if it still leads. A service manager then starts the node again.
            if (cluster.exitReason(id) != null) {
                assertContains(cluster.exitReason(id), "has a different data directory");
                cluster.start(id);
            }
        }
        cluster.pause(ELECTION_NANOS / 2);
        for (long id : others(survivor)) {
            rule(!cluster.node(id).isUp(), "the uniqueness of the cluster",
                    "node " + id + " has founded an empty cluster beside the data of node " + survivor);
            assertContains(problem(id), Membership.NO_DATA);
        }
        stores.machine(survivor).crash();
        recoverAlone(survivor);
        cluster.awaitReady(FOUNDERS);
        cluster.await("the empty nodes vote", () -> hasThreeVoters() && stores.notConverged() == null);
        cluster.stop(survivor);
        cluster.create("later");
        assertEquals(List.of("before", "later"), cluster.names(Namespace.ROOT_INODE));
    }

    /** Two nodes that were given up return with their data. They are a majority of the old cluster, and must not serve. */
    private void fence() {
        long survivor = beginWithFile();
        List<Long> old = others(survivor);
        stores.machine(survivor).crash();
        assertContains(assertThrows(NokvException.class, () -> cluster.recover(survivor, node -> node.run(_ -> true)))
                .getMessage(), "is still running");
        old.forEach(id -> stores.machine(id).crash());
        recoverAlone(survivor);

        // One finds the new cluster at its start. The other finds it when its link returns.
        cluster.start(old.getFirst());
        cluster.pause(SECOND);
        cluster.isolate(survivor);
        cluster.start(old.getLast());
        cluster.pause(3 * SECOND);
        cluster.world().net().heal();
        requireFenced(old);

        cluster.isolate(survivor);
        old.forEach(cluster::start);
        requireFenced(old);
        cluster.create("later");
        assertEquals(List.of("before", "later"), cluster.names(Namespace.ROOT_INODE));
    }

    private void requireFenced(List<Long> old) {
        cluster.await("the old nodes exit", () -> old.stream().allMatch(id -> {
            rule(!cluster.node(id).isReady(), "the fence", "node " + id + " serves the replaced cluster");
            return cluster.exitReason(id) != null;
        }));
        old.forEach(id -> assertContains(cluster.exitReason(id), "was replaced by the recovered cluster"));
    }

    /** Two of five nodes are lost under load. The only replica that is left of one region has missed the last transactions. */
    private void spreadRecovery() {
        Ledger ledger = beginSpread();
        long directory = ledger.directories().get(random.nextInt(DIRECTORIES));
        List<Long> voters = Replicas
                .voters(cluster.regionOf(random.chance(0.3) ? Bytes.EMPTY : MountKeys.of(directory)));
        long lagging = voters.get(random.nextInt(voters.size()));
        List<Long> lost = voters.stream().filter(id -> id != lagging).toList();
        List<Long> survivors = machines().stream().filter(id -> !lost.contains(id)).toList();
        ledger.start();
        cluster.pause(2 * SECOND);
        stores.machine(lagging).crash();
        ledger.awaitEntries(3);
        cluster.pause(random.around(50 * MILLI));
        machines().forEach(id -> stores.machine(id).crash());
        ledger.stop();

        assertContains(assertThrows(NokvException.class, () -> cluster.recover(lagging, node -> node.run(_ -> true)))
                .getMessage(), "cannot be recovered from it alone");
        RecoveryPlan plan = RecoveryPlan.of(
                survivors.stream().map(id -> cluster.recover(id, ClusterRecovery::report).orElseThrow()).toList(),
                false,
                random.nextLong());
        long cut = RecoveryLayout.of(plan).cut().value();
        for (long id : survivors) {
            despitePowerCut(id, node -> node.apply(cluster.lifeCycleBug().plan(plan), _ -> true));
        }
        survivors.forEach(cluster::start);
        requireRecovered(survivors, plan.cluster());
        assertTrue(ledger.entriesUpTo(cut) > 0, "the cut keeps no transaction");
        ledger.audit(cut);

        cluster.start(lost.getFirst());
        requireFenced(List.of(lost.getFirst()));
        cluster.await("every region has three voters again", this::hasThreeVoters);
        cluster.create("later");
    }

    /** A backup of five nodes under load, one of which fails, is restored onto four nodes. */
    private void spreadBackup() {
        Ledger ledger = beginSpread();
        ledger.start();
        ledger.awaitEntries(5);
        BackupLayers layers = new BackupLayers();
        cluster.insist("the first backup", process -> layers.backUp(process.store(), 2_000));
        stores.machine(random.between(1, 5)).crash();
        long before = ledger.awaitEntries(3);
        cluster.insist("the second backup", process -> layers.backUp(process.store(), 2_000));
        ledger.awaitEntries(3);
        machines().forEach(id -> stores.machine(id).replaceDisk());
        ledger.stop();
        long version = layers.newest().header().version().value();
        assertTrue(version >= before, "the backup lacks a transaction that was acknowledged before it");

        List<Long> nodes = List.of(1L, 2L, 3L, 4L);
        RestoreLayout layout = RestoreLayout.of(new BackupReader(layers.newest(), layers),
                SimulatedNodes.member(1, nodes).members());
        for (long id : nodes) {
            cluster.configure(id, SimulatedNodes.member(id, nodes));
            cluster.offline(id, ports -> {
                try (Engine engine = Engine.open(NodeFiles.ENGINE,
                        LocalKv.optionsOf(SimulatedNodes.engineOptions(), new VersionFilter()), ports)) {
                    layout.fill(id, engine);
                }
                layout.writeIdentity(id, ports.entropy(), ports.vfs());
                return id;
            });
        }
        assertTrue(nodes.stream().anyMatch(id -> layout.regionsOf(id).size() < layout.regions().size()));
        nodes.forEach(cluster::start);
        cluster.awaitReady(nodes);
        stores.machine(random.between(1, 4)).crash();
        ledger.audit(version);
        cluster.create("later");
    }

    /** Founds a cluster in which every node has the file "before", and returns one of the nodes. */
    private long beginWithFile() {
        cluster.begin();
        cluster.createMount();
        cluster.create("before");
        cluster.await("all replicas have the file", () -> stores.notConverged() == null);
        return random.between(1, 3);
    }

    private Ledger beginSpread() {
        SpreadMount mount = new SpreadMount(cluster, DIRECTORIES);
        // The coordinator balances bytes, not numbers of replicas, so it may leave one node with a replica of each of these small regions.
        List<Long> whole = machines().stream().filter(this::hasEveryRegion).toList();
        assertTrue(whole.size() <= 1, () -> "the regions are not spread" + stores.state());
        whole.forEach(mount::moveOneReplicaFrom);
        machines().forEach(id -> assertFalse(hasEveryRegion(id), "node " + id + " has every region"));
        return new Ledger(cluster, mount.directories());
    }

    private boolean hasEveryRegion(long id) {
        return cluster.node(id).runtime().regions().layout().isWhole();
    }

    /** Recovers a stopped node that has every region, and starts it. */
    private void recoverAlone(long survivor) {
        String lost = cluster.node(survivor).clusterId();
        String recovered = despitePowerCut(survivor, node -> node.run(_ -> true));
        assertTrue(ClusterIds.replaces(recovered, lost), recovered + " after " + lost);
        cluster.start(survivor);
        requireRecovered(List.of(survivor), recovered);
    }

    /** Runs a recovery whose power fails at one of its renames, then repeats it, and cuts the power once more. Returns the new cluster id. */
    private String despitePowerCut(long machine, Function<ClusterRecovery, String> step) {
        SimDisk disk = stores.machine(machine).disk();
        disk.plan(new FaultPlan().nth(random.between(1, 4), false,
                call -> call.op() == DiskCall.Op.RENAME && !call.path().contains("/"),
                new Fault.PowerCut(random.chance(0.5))));
        Optional<String> interrupted = cluster.recover(machine, step);
        disk.plan(FaultPlan.none());
        if (disk.bytes().exists(NodeFiles.RECOVERING)) {
            cluster.start(machine);
            assertContains(cluster.awaitExit(machine), "a recovery of this node is incomplete");
        }
        String recovered = interrupted.or(() -> cluster.recover(machine, step)).orElseThrow();
        disk.cutPower();
        return recovered;
    }

    private void requireRecovered(List<Long> survivors, String clusterId) {
        cluster.await("the survivors are ready", () -> survivors.stream().map(cluster::node).allMatch(node -> {
            rule(node.clusterId().isEmpty() || node.clusterId().equals(clusterId), "the recovery",
                    "node " + node.id() + " is still in the cluster " + node.clusterId());
            return node.isReady();
        }));
    }

    private boolean hasThreeVoters() {
        return !stores.leaders().isEmpty()
                && stores.leaders().stream().allMatch(leader -> Replicas.voters(leader.region()).size() == 3);
    }

    private String problem(long machine) {
        return cluster.node(machine).runtime().status().problem();
    }

    private List<Long> machines() {
        return stores.machines().stream().map(StoreMachine::id).toList();
    }

    private static List<Long> others(long founder) {
        return FOUNDERS.stream().filter(id -> id != founder).toList();
    }
}
