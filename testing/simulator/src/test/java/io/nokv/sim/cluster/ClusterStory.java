package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;

import io.nokv.base.port.Promise;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.members.Member;
import io.nokv.control.regions.Boundary;
import io.nokv.control.schedule.Scheduling;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.kv.KvOptions;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.Shrinking;
import io.nokv.sim.namespace.NamespaceStory;
import io.nokv.sim.store.StoreCluster;
import io.nokv.sim.store.StoreFault;
import io.nokv.sim.store.StoreFault.Kind;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.store.StoreRulebook;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimulationFailure;
import io.nokv.sim.world.World;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One fault-injection run. Clients work through all nodes while regions split, merge and change leaders, and while machines crash, pause, lose
 * their links and step their clocks. Then the faults end. The cluster must converge by itself, the clients' history must be correct, and all
 * replicas must have the same rows.
 */
final class ClusterStory {
    private static final long STORM_MILLIS = 5_000;
    private static final int MAX_COMPARISONS = 300;
    /** Splits and merges go through the leader's store, not directly to Raft. */
    private static final Set<Kind> FAULTS = EnumSet.complementOf(EnumSet.of(Kind.SPLIT, Kind.MERGE));
    /** Only the coordinator changes the replicas of a region. */
    private static final Set<Kind> COORDINATED_FAULTS = EnumSet
            .complementOf(EnumSet.of(Kind.SPLIT, Kind.MERGE, Kind.CHANGE));
    /** After a step of the clock, history is retained for an hour longer, which a run cannot wait for. */
    private static final Set<Kind> FAULTS_WITHOUT_CLOCK_STEPS = EnumSet
            .complementOf(EnumSet.of(Kind.SPLIT, Kind.MERGE, Kind.CHANGE, Kind.CLOCK));
    /** Faults after which a leader does not know that it has been replaced. */
    private static final List<Kind> DUELS = List.of(Kind.PAUSE_LEADER, Kind.ISOLATE_LEADER, Kind.HEAL, Kind.HEAL,
            Kind.TRANSFER);

    /** The clients of a run. */
    enum Scenario {
        /** Transactions on the key-value store. */
        KEYS,
        /** The same, but most transactions change the same few counters. */
        COUNTERS,
        /** File system calls on one mount, with the coordinator. */
        NAMESPACE,
        /** The same, but the calls arrive in messages, which run as batches. */
        MESSAGES,
        /** File system calls while members are lost, removed and added. */
        MEMBERS,
        /** Gateways with a blob store, on one mount with the coordinator. */
        CONTENTS,
        /** Merges of a draft and rollbacks of its origin, with the coordinator and the collection of blobs. */
        DRAFTS,
        /** Transactions that merge, write rows and label their commits, with the coordinator and the collection of blobs. */
        PUBLICATIONS,
        /** Scans of a changing mount through the column cache of each store, with the coordinator. */
        COLUMNS,
        /** The same for users who see a part of the mount, while their rights change. */
        RIGHTS,
        /** The same on five stores, with SQL whose fragments run in the regions. */
        REPORTS,
        /** Snapshots of a changing mount with the coordinator, under a very short retention. */
        SNAPSHOTS;

        boolean hasDrafts() {
            return this == DRAFTS || this == PUBLICATIONS;
        }

        boolean scansColumns() {
            return this == COLUMNS || this == RIGHTS || this == REPORTS;
        }

        boolean hasOnlyKeys() {
            return this == KEYS || this == COUNTERS;
        }
    }

    private final World world;
    private final Scenario scenario;
    private final SimulatedCluster cluster;
    private final Workload workload;
    private final List<StoreFault> faults;
    private final Map<String, Integer> tally = new TreeMap<>();
    private boolean stopped;

    /** @param kept the numbers of the seed's faults that strike; null for all */
    ClusterStory(World world, Scenario scenario, PlantedBug bug, List<Integer> kept) {
        this.world = world;
        this.scenario = scenario;
        SimEntropy random = world.entropy("settings");
        this.cluster = new SimulatedCluster(world, settings(scenario, random), bug,
                scenario == Scenario.REPORTS ? 5 : 3);
        cluster.calls().lateMessages(random.chance(0.7) ? 0.2 : 0);
        this.workload = switch (scenario) {
            case KEYS, COUNTERS -> new KvWorkload(cluster, scenario == Scenario.COUNTERS);
            case NAMESPACE, MESSAGES, MEMBERS -> new NamespaceWorkload(cluster, scenario == Scenario.MESSAGES);
            case CONTENTS -> new ContentWorkload(cluster);
            case DRAFTS -> new DraftWorkload(cluster);
            case PUBLICATIONS -> new PublishWorkload(cluster);
            case SNAPSHOTS -> new SnapshotWorkload(cluster);
            case COLUMNS -> new ColumnWorkload(cluster);
            case RIGHTS -> new RightsWorkload(cluster, null);
            case REPORTS -> new RightsWorkload(cluster, new ReportModel(cluster));
        };
        SimEntropy storm = world.entropy("storm");
        List<StoreFault> all = StoreFault.storm(storm, cluster.stores().machines().size(), STORM_MILLIS,
                storm.chance(0.4)
                        ? DUELS
                        : StoreFault.some(storm, scenario.hasOnlyKeys()
                                ? FAULTS
                                : scenario == Scenario.CONTENTS || scenario.hasDrafts()
                                        || scenario == Scenario.SNAPSHOTS
                                                ? FAULTS_WITHOUT_CLOCK_STEPS
                                                : COORDINATED_FAULTS));
        this.faults = kept == null ? all : kept.stream().map(all::get).toList();
    }

    private static SimulatedCluster.Settings settings(Scenario scenario, SimEntropy random) {
        // Replicas are compared when nothing is in flight, so the store must not write all the time.
        KvOptions options = NamespaceStory.anyKvOptions(random).withSafePointIntervalMillis(random.between(100, 1_000))
                .withTimestampWindowMillis(random.between(100, 3_000)).withLockTtlMillis(random.between(200, 3_000));
        long memtableBytes = random.between(8_000, random.chance(0.3) ? 20_000 : 200_000);
        if (scenario.hasOnlyKeys()) {
            return new SimulatedCluster.Settings(null, random.chance(0.4)
                    ? options.withRetentionMillis(random.between(1, 200))
                            .withSafePointIntervalMillis(random.between(100, 200))
                    : options, null, null, memtableBytes);
        }
        // The time after which a spare node replaces a member is shorter than some faults.
        CoordinatorOptions coordinator = new CoordinatorOptions(random.between(20, 60) * MILLI,
                scenario == Scenario.MEMBERS ? random.between(1_000, 4_000) * MILLI : 0,
                Scheduling.DEFAULT
                        .with(scheduling -> scheduling.replicas = random.chance(0.5) || scenario == Scenario.REPORTS
                                ? 3
                                : Scheduling.EVERY_NODE));
        if (scenario == Scenario.SNAPSHOTS) {
            return new SimulatedCluster.Settings(null,
                    options.withRetentionMillis(random.between(20, 200))
                            .withSafePointIntervalMillis(random.between(100, 200))
                            .withTimestampWindowMillis(random.between(100, 500)),
                    NamespaceStory.anyExecutorOptions(random), coordinator, memtableBytes);
        }
        if (scenario.scansColumns()) {
            return new SimulatedCluster.Settings(null, options.withRetentionMillis(random.between(300, 8_000)),
                    ExecutorOptions.DEFAULT.withColumnCache(random.chance(0.5) ? 20_000 : 1 << 20, 8)
                            .withColumnFileBytes(1 << 20),
                    coordinator, memtableBytes);
        }
        if (scenario == Scenario.CONTENTS || scenario.hasDrafts()) {
            // Versions and the trash expire several times during a run.
            return new SimulatedCluster.Settings(null, options.withRetentionMillis(random.between(100, 1_000)),
                    NamespaceStory.anyExecutorOptions(random).withTrashMillis(random.between(0, 1_500)), coordinator,
                    memtableBytes);
        }
        return new SimulatedCluster.Settings(null, options.withRetentionMillis(random.between(1_000, 8_000)),
                NamespaceStory.anyExecutorOptions(random), coordinator, memtableBytes);
    }

    /** Runs the story of {@code seed} and returns its tally. If it fails, it is shrunk to the faults that the failure needs. */
    static Map<String, Integer> run(Scenario scenario, long seed, String replay) {
        List<Integer> kept = Shrinking.kept();
        ClusterStory story = new ClusterStory(new World(seed, replay), scenario, PlantedBug.NONE, kept);
        try {
            return story.run();
        } catch (SimulationFailure failure) {
            if (kept != null || Boolean.getBoolean("nokv.sim.unshrunk")) {
                throw failure;
            }
            throw Shrinking.shrunk(failure, replay, story.faults.size(), some -> fails(scenario, seed, some),
                    number -> story.faults.get(number).shown());
        }
    }

    private static boolean fails(Scenario scenario, long seed, List<Integer> kept) {
        try {
            new ClusterStory(new World(seed, "none"), scenario, PlantedBug.NONE, kept).run();
            return false;
        } catch (SimulationFailure failure) {
            return true;
        }
    }

    Map<String, Integer> run() {
        StoreCluster stores = cluster.stores();
        world.run(() -> {
            cluster.begin();
            if (scenario == Scenario.NAMESPACE || scenario == Scenario.CONTENTS || scenario == Scenario.SNAPSHOTS
                    || scenario.scansColumns() || scenario == Scenario.MESSAGES || scenario.hasDrafts()) {
                cluster.moves().enforce();
                stores.machines().stream().map(StoreMachine::id).filter(id -> !cluster.isAdmitted(id))
                        .forEach(id -> cluster.join(id, Member.State.ACTIVE));
            }
            workload.start();
            Promise<Void> operator = scenario == Scenario.MEMBERS
                    ? new ClusterOperator(cluster, tally).start()
                    : world.driver().scheduler().completed(null);
            stores.aim(number -> {
                List<byte[]> boundaries = workload.boundaries();
                return VersionedKey
                        .escapedBeginning(number == 0 ? new byte[0] : boundaries.get(number % boundaries.size()));
            });
            Promise<Void> reshaping = world.driver().scheduler().start("reshape", this::reshape);
            stores.suffer(faults, STORM_MILLIS);
            stores.repair();
            stopped = true;
            reshaping.await();
            operator.await();
            workload.stop();
            converge();
            workload.check();
            compareReplicas();
        });
        tally.putAll(workload.tally());
        tally.put("Replicas moved", cluster.moves().moves());
        tally.put("Runs", 1);
        tally.put("Faults", faults.size());
        tally.put("Elections", stores.rules().elections());
        tally.put("Simulated seconds", (int) (world.nowNanos() / SimulatedCluster.SECOND));
        return tally;
    }

    /** Splits and merges regions and moves their leaders at random. It begins with a few splits. */
    private void reshape() {
        SimEntropy random = world.entropy("reshape");
        long pauseNanos = random.between(50, 600) * MILLI;
        for (int round = 0; !stopped; round++) {
            List<byte[]> boundaries = workload.boundaries();
            byte[] key = boundaries.get(random.nextInt(boundaries.size()));
            int dice = round < 4 ? 0 : random.nextInt(10);
            if (dice < 4) {
                tally.merge("Splits", split(key) ? 1 : 0, Integer::sum);
            } else if (dice < 6) {
                tally.merge("Merges", merge(key) ? 1 : 0, Integer::sum);
            } else {
                cluster.tryTransfer(key, random.between(1, cluster.stores().machines().size()));
            }
            cluster.pause(random.around(round < 8 ? 20 * MILLI : pauseNanos));
        }
    }

    private boolean split(byte[] key) {
        return scenario.hasOnlyKeys()
                ? cluster.trySplit(key)
                : cluster.tryRequest(coordinator -> coordinator.ranges()
                        .split(new Boundary(VersionedKey.escapedBeginning(key)),
                                List.of(KeyPosition.DATA_START))) instanceof Answer.Done;
    }

    private boolean merge(byte[] key) {
        SimulatedCluster.Leader leader = cluster.leaderOf(key);
        return (scenario.hasOnlyKeys() || leader == null)
                ? cluster.tryMerge(key)
                : cluster.tryRequest(
                        coordinator -> coordinator.ranges().merge(leader.region().region().id(),
                                null)) instanceof Answer.Done;
    }

    private void converge() {
        cluster.await("all replicas have caught up", () -> cluster.stores().notConverged() == null);
    }

    /** A write may be in flight, so each region is compared until its replicas are equal once. */
    private void compareReplicas() {
        converge();
        for (RegionStatus region : cluster.stores().leaders()) {
            String difference = StoredRows.difference(cluster.stores(), region.region());
            for (int attempt = 0; difference != null && attempt < MAX_COMPARISONS; attempt++) {
                cluster.pause(37 * MILLI);
                difference = StoredRows.difference(cluster.stores(), region.region());
            }
            RegionDescriptor compared = region.region();
            boolean hasMoved = cluster.stores().leaders().stream().noneMatch(now -> now.region().equals(compared));
            StoreRulebook.rule(difference == null || hasMoved, "the equality of replicas", difference);
        }
    }
}
