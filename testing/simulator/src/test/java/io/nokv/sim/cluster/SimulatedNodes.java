package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.cluster.member.NodeSettings;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.recovery.ClusterRecovery;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.wal.LogLimits;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.sql.setting.Settings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A simulated cluster of whole nodes. Each reads its identity from its disk, founds or joins the cluster, checks its health and can be fenced, all with
 * the classes of {@code io.nokv.cluster}. The test only does what an operator does. Machine N has the address {@code sN}, and must get the node id N.
 */
final class SimulatedNodes extends SimulatedCluster {
    private final LifeCycleBug lifeCycleBug;
    private final Map<Long, NodeSettings> configured = new TreeMap<>();
    /** The reason why the last process of a machine has exited by itself. */
    private final Map<Long, String> exitReasons = new TreeMap<>();
    /** The data directory that has taken part under each cluster id and node id. */
    private final Map<String, String> directories = new TreeMap<>();
    private long handshakeNanos;
    private boolean startsOnlyFounders;

    /** Machines 1 to 3 are the founders, and the others are configured to join them. All are off. */
    SimulatedNodes(World world, int machines, CoordinatorOptions coordinator, LifeCycleBug bug) {
        // As in a server, the timestamps of a new leader are at most half a second ahead of its clock.
        super(world, new Settings(Settings.production(machines).shape(),
                KvOptions.defaults().withTimestampWindowMillis(500), ExecutorOptions.DEFAULT, coordinator, 1 << 20),
                PlantedBug.NONE);
        this.lifeCycleBug = bug;
        for (long id = 1; id <= machines; id++) {
            configure(id, FOUNDERS.contains(id) ? member(id, FOUNDERS) : joining(address(id), false));
        }
    }

    static String address(long machine) {
        return "s" + machine;
    }

    /** Returns the settings of one of the nodes that are all named in each other's configuration. */
    static NodeSettings member(long id, List<Long> all) {
        SortedMap<Long, String> members = new TreeMap<>();
        all.forEach(member -> members.put(member, address(member)));
        return new NodeSettings(id, members, null, address(id), List.of(), false);
    }

    static NodeSettings joining(String address, boolean isSpare) {
        return new NodeSettings(0, new TreeMap<>(), address, address,
                FOUNDERS.stream().map(SimulatedNodes::address).toList(), isSpare);
    }

    void configure(long machine, NodeSettings settings) {
        configured.put(machine, settings);
    }

    /** Makes each new connection for polls and joins take this long. */
    void delayHandshakes(long nanos) {
        handshakeNanos = nanos;
    }

    long handshakeNanos() {
        return handshakeNanos;
    }

    LifeCycleBug lifeCycleBug() {
        return lifeCycleBug;
    }

    @Override
    ClusterProcess newProcess(long id, SimNode life) {
        return new NodeProcess(this, id, life, configured.get(id));
    }

    NodeProcess node(long machine) {
        return (NodeProcess) process(machine);
    }

    /** Returns the process that listens at {@code address}, or null. */
    NodeProcess listeningAt(String address) {
        return configured.keySet().stream().map(this::node).filter(node -> node != null && node.isListeningAt(address))
                .findFirst().orElse(null);
    }

    /** Called when a node starts Raft. */
    void takesPart(NodeStatus node) {
        String first = directories.putIfAbsent(node.clusterId() + "/" + node.id(), node.directoryId());
        rule(first == null || first.equals(node.directoryId()), "the ownership of ids",
                "node " + node.id() + " votes with the directory " + node.directoryId() + " after " + first);
    }

    /** Called when a process ends by itself. */
    void exits(long machine, String reason) {
        world().driver().scheduler().execute("exit", () -> {
            stores().machine(machine).crash();
            exitReasons.put(machine, reason);
        });
    }

    // ---- what an operator does -----------------------------------------------------------------------------------

    /** Makes {@link #begin} leave the other machines off. */
    void startOnlyFounders() {
        startsOnlyFounders = true;
    }

    /** Starts the founders, and then the other machines one by one. */
    @Override
    void begin() {
        FOUNDERS.forEach(this::start);
        awaitReady(FOUNDERS);
        for (long id = FOUNDERS.size() + 1L; id <= configured.size() && !startsOnlyFounders; id++) {
            start(id);
            awaitReady(List.of(id));
        }
    }

    /** Nodes seek their admission themselves. */
    @Override
    boolean isAdmitted(long id) {
        return true;
    }

    /** Starts a process, and returns at once. */
    void start(long machine) {
        exitReasons.remove(machine);
        stores().machine(machine).start();
        await("a process starts",
                () -> (node(machine) != null && node(machine).node() == stores().machine(machine).node())
                        || exitReasons.containsKey(machine));
    }

    /** Shuts a node down in order. */
    void stop(long machine) {
        Engine engine = stores().machine(machine).engine();
        on(machine, _ -> {
            node(machine).runtime().close();
            engine.close();
            return engine;
        });
        stores().machine(machine).crash();
    }

    void awaitReady(Collection<Long> machines) {
        await("the nodes " + machines + " are ready", () -> machines.stream().allMatch(id -> {
            rule(!exitReasons.containsKey(id), "availability", "machine " + id + ": " + exitReasons.get(id));
            return node(id).isReady();
        }));
    }

    /** Returns the region of a user key, with the replicas that its leader knows now. */
    RegionDescriptor regionOf(byte[] key) {
        Leader leader = awaitLeader(key);
        RegionStatus status = stores().machine(leader.process().id()).store().status(leader.region().region().id());
        return status == null ? leader.region().region() : status.region();
    }

    /** Returns why the process of a machine has exited by itself, or null if it has not. */
    String exitReason(long machine) {
        return exitReasons.get(machine);
    }

    String awaitExit(long machine) {
        await("machine " + machine + " exits", () -> exitReasons.containsKey(machine));
        return exitReasons.get(machine);
    }

    /** Runs a command on the disk of a stopped machine. Returns nothing if the disk loses its power first. */
    <T> Optional<T> offline(long machine, Function<Ports, T> command) {
        SimNode process = stores().machine(machine).disk().boot("command on s" + machine);
        Promise<Optional<T>> result = world().driver().scheduler().promise();
        process.whenKilled(() -> result.complete(Optional.empty()));
        process.scheduler().execute("command", () -> {
            try {
                result.complete(Optional.of(command.apply(process.ports(lifeCycleBug.files(process.ports().vfs())))));
            } catch (NokvException e) {
                result.fail(e);
            }
        });
        try {
            return result.await();
        } finally {
            process.kill();
        }
    }

    /** Runs a step of {@code nokv cluster recover} on a stopped machine, as {@link #offline} does. */
    <T> Optional<T> recover(long machine, Function<ClusterRecovery, T> step) {
        return offline(machine, ports -> step.apply(new ClusterRecovery(configured.get(machine), engineOptions(),
                _ -> new SimPeers(this, machine, ports.scheduler(), () -> ""), ports)));
    }

    /** Returns the options with which commands open an engine. */
    static EngineOptions engineOptions() {
        EngineOptions small = EngineOptions.defaults().withBlockCacheBytes(1 << 20).withRowCacheBytes(1 << 20)
                .withMemtableBytes(1 << 20);
        return small.withLog(new EngineOptions.Log(1 << 20, 1 << 20, LogLimits.of(32 << 20), List.of()));
    }

    // ---- what a client does --------------------------------------------------------------------------------------

    void createMount() {
        insist("the mount is registered", process -> process.namespace().registerMount(MOUNT));
    }

    void create(String name) {
        RequestId id = new RequestId(1, name.hashCode());
        insist(name + " is created",
                process -> process.namespace().apply(SpreadMount.newFile(Namespace.ROOT_INODE, name), id));
    }

    /** Returns the names in a directory. */
    List<String> names(long directory) {
        List<String> names = new ArrayList<>();
        insist("a directory is listed", process -> {
            List<String> listed = process.namespace().readDirPlus(MOUNT, directory, (FileName) null, 1_000, 0).entries()
                    .stream().map(entry -> entry.name().toString()).toList();
            names.clear();
            names.addAll(listed);
        });
        return names;
    }
}
