package io.nokv.sim.store;

import io.nokv.raft.core.ReplicaOptions;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.Ids;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.host.PlantedStoreBug;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/** The machines of one run, and what they have in common. */
public final class StoreCluster {
    static final long TICK_NANOS = 10_000_000L;
    static final int REGISTERS = 6;
    private static final int ELECTION_TICKS = 10;

    /** A fixed number of machines, and their options. */
    public record Shape(int machines, RaftStoreOptions options) {}

    private final World world;
    private PlantedStoreBug bug;
    private final RaftStoreOptions options;
    /** By cluster id. */
    private final Map<String, StoreRulebook> rules = new TreeMap<>();
    private final long syncNanos;
    private final BiFunction<StoreMachine, SimNode, StoreUser> users;
    private final List<StoreMachine> machines = new ArrayList<>();
    private long nextId = 1_000;
    private boolean resting;
    private boolean usesRealTransfer;
    private IntFunction<byte[]> places = RegisterApplier::valueKey;

    /** @param bug null for the real thing */
    StoreCluster(World world, PlantedStoreBug bug) {
        this(world, bug, null, (_, _) -> StoreUser.registers());
    }

    /**
     * @param topology when regions split and merge by themselves; null: drawn
     * @param users what works on a machine, for each life of its process
     */
    public StoreCluster(World world, PlantedStoreBug bug, RaftStoreOptions.Topology topology,
            BiFunction<StoreMachine, SimNode, StoreUser> users) {
        this(world, bug, topology, 3, users);
    }

    /** @param minMachines the least number of machines, up to 5 */
    public StoreCluster(World world, PlantedStoreBug bug, RaftStoreOptions.Topology topology, int minMachines,
            BiFunction<StoreMachine, SimNode, StoreUser> users) {
        this.world = world;
        this.users = users;
        this.bug = bug;
        SimEntropy random = world.entropy("stores");
        long[] messages = {60, 400, 4_000};
        int[] inflight = {1, 2, 8};
        ReplicaOptions.Budgets budgets = new ReplicaOptions.Budgets(messages[random.nextInt(messages.length)],
                inflight[random.nextInt(inflight.length)], random.between(100, 2_000), random.between(500, 20_000),
                random.between(50, 2_000), (int) random.between(2, 100));
        int[] drifts = {1_000, 100_000};
        ReplicaOptions replica = new ReplicaOptions(ELECTION_TICKS, (int) random.between(1, 4),
                ELECTION_TICKS * TICK_NANOS, drifts[random.nextInt(drifts.length)],
                random.chance(0.7), budgets);
        long[] entries = {3, 20, 1_000};
        long cut = entries[random.nextInt(entries.length)];
        this.options = RaftStoreOptions.defaults().withLoops((int) random.between(1, 3)).withTicks(TICK_NANOS, replica)
                .withLogCuts(new RaftStoreOptions.LogCuts(cut, 64 << 20, random.between(0, cut)))
                .withLimits(new RaftStoreOptions.Limits(random.chance(0.3) ? 2_000 : 1 << 20, 1_000,
                        random.chance(0.3) ? 500 : 1 << 20, (int) random.between(100, 4_000), 60))
                .withSleepTicks(random.chance(0.5) ? 0 : (int) random.between(3, 30))
                .withTopology(topology == null ? topology(world.entropy("topology")) : topology);
        long[] syncs = {100_000, 1_000_000, 10_000_000};
        this.syncNanos = syncs[random.nextInt(syncs.length)];
        long count = Math.max(minMachines, random.between(3, 5));
        for (long id = 1; id <= count; id++) {
            StoreMachine machine = new StoreMachine(id, this);
            machine.drift(random.between(-1, 1) * replica.maxClockDriftPpm());
            machines.add(machine);
        }
    }

    /** Creates machines with exact clocks, and draws nothing from the seed. */
    public StoreCluster(World world, Shape shape, BiFunction<StoreMachine, SimNode, StoreUser> users) {
        this.world = world;
        this.users = users;
        this.bug = null;
        this.options = shape.options;
        this.syncNanos = 0;
        for (int i = 0; i < shape.machines; i++) {
            add();
        }
    }

    /** Makes every store send Raft snapshots as a real one does, which includes cleaning up after a crash. */
    public void useRealTransfer() {
        usesRealTransfer = true;
    }

    boolean usesRealTransfer() {
        return usesRealTransfer;
    }

    /** In half of the runs regions split and merge by themselves, all the time. */
    private static RaftStoreOptions.Topology topology(SimEntropy random) {
        if (random.chance(0.5)) {
            return new RaftStoreOptions.Topology(0, 0, 50);
        }
        long split = random.chance(0.5) ? random.between(1_000, 6_000) : 0;
        long load = random.chance(0.5) ? random.between(2, 20) : 0;
        long merge = random.chance(0.7) ? split > 0 ? random.between(1, split / 2) : random.between(500, 20_000) : 0;
        return new RaftStoreOptions.Topology(split, load, (int) random.between(20, 100), 50, merge,
                (int) random.between(10, 120), random.chance(0.5));
    }

    /** Plants a bug in the stores that start from now on. */
    public void plant(PlantedStoreBug planted) {
        bug = planted;
    }

    public World world() {
        return world;
    }

    public RaftStoreOptions options() {
        return options;
    }

    /** Regions stay as they are from now on, unless they are asked. */
    void rest() {
        resting = true;
    }

    /** Whether regions split or merge without being asked. */
    boolean changesByItself() {
        RaftStoreOptions.Topology topology = options.topology();
        return topology.splitBytes() > 0 || topology.splitRequestsPerSecond() > 0 || topology.mergeBytes() > 0;
    }

    boolean isResting() {
        return resting;
    }

    public StoreRulebook rules() {
        return rules("");
    }

    private StoreRulebook rules(String clusterId) {
        return rules.computeIfAbsent(clusterId, _ -> new StoreRulebook());
    }

    long syncNanos() {
        return syncNanos;
    }

    public List<StoreMachine> machines() {
        return machines;
    }

    /** A new machine, which is off. */
    public StoreMachine add() {
        StoreMachine machine = new StoreMachine(machines.size() + 1, this);
        machines.add(machine);
        return machine;
    }

    public StoreMachine machine(long id) {
        return machines.get((int) id - 1);
    }

    RaftStore open(RaftStoreSetup setup) {
        return PlantedStoreBug.open(setup, bug, () -> resting, why -> {
            throw new AssertionError("a region of store " + setup.storeId() + " stopped", why);
        });
    }

    Ids ids(SimNode node) {
        return count -> {
            long[] out = new long[count];
            for (int i = 0; i < count; i++) {
                out[i] = nextId++;
            }
            return node.scheduler().completed(out);
        };
    }

    ApplyObserver watch(String clusterId, long storeId, ApplyObserver next) {
        return rules(clusterId).watch(storeId, next);
    }

    StoreUser user(StoreMachine machine, SimNode life) {
        return users.apply(machine, life);
    }

    /** Starts all machines with one region, or one for each register, on the first three; waits. */
    public void begin(boolean many) {
        machines.forEach(machine -> machine.start().await());
        int regions = many ? REGISTERS : 1;
        for (int r = 0; r < regions; r++) {
            byte[] from = r == 0 ? new byte[0] : bound(r);
            byte[] to = r == regions - 1 ? null : bound(r + 1);
            List<Peer> peers = new ArrayList<>();
            for (long store = 1; store <= 3; store++) {
                peers.add(new Peer(nextId++, store));
            }
            RegionDescriptor first = new RegionDescriptor(r + 1, new KeyRange(from, to), RegionEpoch.FIRST, peers);
            for (long store = 1; store <= 3; store++) {
                machine(store).store().bootstrap(first).await();
            }
        }
    }

    /** Where the rows of {@code register} begin. */
    static byte[] bound(int register) {
        return new byte[]{0, (byte) register};
    }

    /** Faults that concern a register strike the region that has {@code ofRegister}. */
    public void aim(IntFunction<byte[]> ofRegister) {
        places = ofRegister;
    }

    byte[] placeOf(int register) {
        return places.apply(register);
    }

    /** The region on some machine that leads in the latest term of its region and covers {@code key}; null when none does. */
    RegionStatus leading(byte[] key) {
        RegionStatus best = null;
        for (RegionStatus status : leaders()) {
            if (status.region().range().contains(key)
                    && (best == null || status.region().epoch().version() > best.region().epoch().version()
                            || status.regionId() == best.regionId() && status.term() > best.term())) {
                best = status;
            }
        }
        return best;
    }

    /** All that think they lead. */
    public List<RegionStatus> leaders() {
        List<RegionStatus> out = new ArrayList<>();
        for (StoreMachine machine : machines) {
            if (machine.isUp()) {
                machine.store().regions().stream().filter(RegionStatus::isLeader).forEach(out::add);
            }
        }
        return out;
    }

    /** The machine of the latest leader of {@code regionId}; null when there is none. */
    public StoreMachine leader(long regionId) {
        StoreMachine best = null;
        for (StoreMachine machine : machines) {
            RegionStatus status = machine.isUp() ? machine.store().status(regionId) : null;
            if (status != null && status.isLeader()
                    && (best == null || status.term() > best.store().status(regionId).term())) {
                best = machine;
            }
        }
        return best;
    }

    // ---- storms and recovery --------------------------------------------------------------------------------------

    /** Has {@code faults} strike when their time has come, counted from now, and returns after {@code millis}. */
    public void suffer(List<StoreFault> faults, long millis) {
        long began = world.nowNanos();
        for (StoreFault fault : faults) {
            pauseUntil(began + fault.atMillis() * 1_000_000);
            fault.strike(this);
        }
        pauseUntil(began + millis * 1_000_000);
    }

    private void pauseUntil(long nanos) {
        long left = nanos - world.nowNanos();
        if (left > 0) {
            world.driver().scheduler().pause(left);
        }
    }

    /** Ends all faults; machines that are off are started. */
    public void repair() {
        world.net().heal();
        world.net().setUsual(SimNet.Link.good());
        for (StoreMachine machine : machines) {
            machine.goOn();
            machine.slow(1);
            machine.drift(0);
            if (!machine.isOn() && !machine.isLost()) {
                machine.start();
            }
        }
    }

    /** For the message of a failure. */
    public String state() {
        StringBuilder out = new StringBuilder();
        for (StoreMachine machine : machines) {
            out.append("\n  store ").append(machine.id());
            if (machine.isUp()) {
                machine.store().regions().forEach(status -> out.append("\n    ").append(status));
                out.append("\n    ").append(machine.store().stats());
            }
        }
        return out.toString();
    }

    /** Null when the leaders cover everything once, and all members of each region are as far as its leader. */
    public String notConverged() {
        return notConverged(machines.size());
    }

    /** Works like {@link #notConverged()}, if only the first {@code count} machines have been started. */
    public String notConverged(int count) {
        TreeMap<Long, RegionStatus> led = new TreeMap<>();
        for (RegionStatus status : leaders()) {
            RegionStatus other = led.put(status.regionId(), status);
            if (other != null) {
                return "two lead region " + status.regionId();
            }
        }
        List<RegionStatus> byRange = new ArrayList<>(led.values());
        byRange.sort((x, y) -> Arrays.compareUnsigned(x.region().range().from(), y.region().range().from()));
        byte[] end = new byte[0];
        for (RegionStatus status : byRange) {
            KeyRange range = status.region().range();
            if (end == null || !Arrays.equals(end, range.from())) {
                return "gap or overlap before " + status.region();
            }
            end = range.to();
        }
        if (end != null || byRange.isEmpty()) {
            return "the end is not covered";
        }
        for (RegionStatus leader : byRange) {
            if (leader.committed() != leader.lastIndex()) {
                return "the leader has uncommitted entries: " + leader;
            }
            for (Peer peer : leader.region().peers()) {
                if (peer.role() != Peer.Role.VOTER && peer.role() != Peer.Role.LEARNER) {
                    return "a joint membership does not end: " + leader;
                }
                StoreMachine machine = machine(peer.storeId());
                RegionStatus member = machine.isUp() ? machine.store().status(leader.regionId()) : null;
                if (member == null || member.peerId() != peer.id() || member.applied() != leader.committed()
                        || !leader.region().equals(member.region())) {
                    return "member " + peer + " is behind " + leader + ": " + member;
                }
            }
        }
        for (StoreMachine machine : machines.subList(0, count)) {
            if (machine.isLost()) {
                continue;
            }
            if (!machine.isUp()) {
                return "store " + machine.id() + " has not come back";
            }
            for (RegionStatus status : machine.store().regions()) {
                RegionStatus leader = led.get(status.regionId());
                if (leader == null || leader.region().peer(status.peerId()) == null) {
                    return "store " + machine.id() + " still has " + status;
                }
            }
        }
        return null;
    }
}
