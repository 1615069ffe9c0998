package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.KvHistory.bytes;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.port.Promise;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.StoredRow;
import io.nokv.kv.store.WriteSet;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.host.PlantedStoreBug;
import io.nokv.sim.cluster.SimCalls.Message;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A calm cluster with the timeouts of a real server, for scripted tests. The root, the keys from "a" and the keys from "b" each have another leader.
 * Two more nodes have no replicas. The keys a1, a2, ax1, b1 and b2 are counters at zero. A transaction's home is the region with most of its counters.
 */
final class ThreeRegions {
    static final long ROOT_LEADER = 1;
    static final long A_LEADER = 2;
    static final long B_LEADER = 3;
    static final long CLIENT = 4;
    static final long OTHER_CLIENT = 5;

    final SimulatedCluster cluster;
    final SimCalls calls;

    private ThreeRegions(World world, KvOptions options) {
        this(world, options, PlantedBug.NONE);
    }

    private ThreeRegions(World world, KvOptions options, PlantedBug bug) {
        cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(5).withKv(options), bug);
        calls = cluster.calls();
    }

    static void run(Consumer<ThreeRegions> script) {
        run(KvOptions.defaults(), script);
    }

    static void run(KvOptions options, Consumer<ThreeRegions> script) {
        run(1, options, 0, script);
    }

    static void run(PlantedStoreBug bug, Consumer<ThreeRegions> script) {
        World world = new World(1, Knobs.calm(), "run the test again", null);
        ThreeRegions regions = new ThreeRegions(world, KvOptions.defaults());
        regions.cluster.stores().plant(bug);
        world.run(() -> {
            regions.begin();
            script.accept(regions);
        });
    }

    /** @param wrapper see {@link SimulatedCluster#wrapRaftStores} */
    static void run(PlantedBug bug, BiFunction<RaftStore, SimNode, RaftStore> wrapper, Consumer<ThreeRegions> script) {
        World world = new World(1, Knobs.calm(), "run the test again", null);
        ThreeRegions regions = new ThreeRegions(world, KvOptions.defaults(), bug);
        regions.cluster.wrapRaftStores(wrapper);
        world.run(() -> {
            regions.begin();
            script.accept(regions);
        });
    }

    static void run(PlantedBug bug, long seed, String replay, Consumer<ThreeRegions> script) {
        World world = new World(seed, Knobs.calm(), replay, null);
        ThreeRegions regions = new ThreeRegions(world, KvOptions.defaults(), bug);
        world.run(() -> {
            regions.begin();
            script.accept(regions);
        });
    }

    /** @param silentDeaths see {@link SimCalls#silentDeaths} */
    static void run(long seed, KvOptions options, double silentDeaths, Consumer<ThreeRegions> script) {
        World world = new World(seed, Knobs.calm(), "run the test again", null);
        ThreeRegions regions = new ThreeRegions(world, options);
        regions.calls.silentDeaths(silentDeaths);
        world.run(() -> {
            regions.begin();
            script.accept(regions);
        });
    }

    private void begin() {
        cluster.begin();
        cluster.split(bytes("a"));
        cluster.split(bytes("b"));
        cluster.await("the regions have their leaders", () -> {
            cluster.lead(Bytes.EMPTY, ROOT_LEADER);
            cluster.lead(bytes("a"), A_LEADER);
            cluster.lead(bytes("b"), B_LEADER);
            // A transfer that was requested during a split may still move another region.
            cluster.pause(100 * SimulatedCluster.MILLI);
            return cluster.leaders().stream().map(leader -> leader.process().id()).toList()
                    .equals(List.of(ROOT_LEADER, A_LEADER, B_LEADER));
        });
        byte[] zero = new CounterRecord(Bytes.EMPTY, 0).encode();
        committed(commit(CLIENT, Topics.NONE,
                Stream.of("a1", "a2", "ax1", "b1", "b2").<Mutation>map(key -> new Mutation.Put(bytes(key), zero, 0))
                        .toList()));
        // Every node learns the routes.
        for (ClusterProcess process : cluster.running()) {
            counters(process.id(), "a1", "b1");
            // Learning of a split drops the cached route of the root.
            version(process.id());
        }
        cluster.await("the first locks are resolved", () -> cluster.locks() == 0);
    }

    static List<Mutation> increments(String... keys) {
        return Stream.of(keys)
                .<Mutation>map(key -> new Mutation.Add(bytes(key), List.of(CounterRecord.Delta.add(0, 1)), false))
                .toList();
    }

    /** Starts a transaction on {@code node} that adds one to each of the counters. */
    Promise<CommitAnswer> increment(long node, String... keys) {
        return commit(node, Topics.NONE, increments(keys));
    }

    Promise<CommitAnswer> commit(long node, Topics topics, List<Mutation> mutations) {
        return cluster.start(cluster.process(node), process -> {
            try (SafePoint.Hold hold = process.store().hold(process.store().readVersion(), "transaction")) {
                return process.store().commit(new WriteSet(hold.version(), mutations, null, topics), null);
            }
        });
    }

    /** Waits for a commit, which must succeed, and returns its version. */
    Timestamp committed(Promise<CommitAnswer> commit) {
        if (await(commit) instanceof CommitAnswer.Committed(Timestamp commitTs)) {
            return commitTs;
        }
        throw new AssertionError("the commit ended as " + commit.await());
    }

    <T> T await(Promise<T> promise) {
        if (!cluster.settles(promise, 30 * SimulatedCluster.SECOND)) {
            throw new AssertionError("nothing happened for 30 s" + cluster.world().waiting("client"::equals));
        }
        return promise.await();
    }

    Timestamp version(long node) {
        return cluster.on(node, process -> process.store().readVersion());
    }

    /** Starts a read of counters, which are in key order. */
    Promise<List<Long>> read(long node, Timestamp version, String... keys) {
        return cluster.start(cluster.process(node), process -> process.store().readerAt(version)
                .multiGet(Stream.of(keys).map(KvHistory::bytes).toList()).stream().map(ThreeRegions::valueOf).toList());
    }

    /** Returns the current values of counters, which are in key order. */
    List<Long> counters(long node, String... keys) {
        return await(read(node, version(node), keys));
    }

    private static long valueOf(StoredRow row) {
        return CounterRecord.decode(row.value()).slot(0);
    }

    /** Holds the next commit timestamp that the root issues to {@code node}, on its way back. */
    Promise<Message> holdCommitTimestamp(long node) {
        return calls.holdNext(message -> {
            if (!message.isResponse(NodeCall.TIMESTAMPS) || message.caller() != node) {
                return false;
            }
            // The call, the region, its version, the known marks, whether a read version is wanted, and the spare timestamps come first.
            ByteReader in = new ByteReader(message.request());
            in.u8();
            in.varint();
            in.varint();
            in.u64();
            in.u8();
            in.varint();
            return in.varint() + in.varint() > 0;
        });
    }

    /** Lets a moment pass, and returns whether {@code promise} is still open. */
    boolean blocks(Promise<?> promise) {
        return !cluster.settles(promise, 100 * SimulatedCluster.MILLI);
    }
}
