package io.nokv.kv.cluster;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.replica.WriteApplier;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MachineVfs;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.core.ReplicaOptions;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.snapshot.NetSnapshotTransfer;
import io.nokv.raft.snapshot.SnapshotTransferOptions;
import io.nokv.raft.storage.RaftLogOptions;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import java.util.Collection;
import java.util.List;
import java.util.stream.LongStream;

/** One node of a {@link MemoryCluster}, with a disk that outlives it. */
public final class MemoryNode implements KvNode.Host {
    static final int UNCOMMITTED_BYTES = 1 << 20;
    private static final ReplicaOptions.Budgets BUDGETS = new ReplicaOptions.Budgets(1 << 20, 256, 16 << 20,
            UNCOMMITTED_BYTES, 16 << 20, 10_000);

    private final long id;
    private final List<Long> members;
    private final KvOptions options;
    private final MemoryCluster cluster;
    private final MemVfs disk = new MemVfs();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private volatile Ports ports;
    private volatile Engine engine;
    private volatile NetSnapshotTransfer transfer;
    private volatile Rpc rpc;
    private volatile KvNode kv;
    private volatile RaftStore raft;
    private volatile boolean up;
    private int copies;

    MemoryNode(long id, List<Long> members, KvOptions options, MemoryCluster cluster) {
        this.id = id;
        this.members = members;
        this.options = options;
        this.cluster = cluster;
    }

    /** Opens the disk of this stopped node as that of a single server. */
    LocalKv openAlone() {
        return LocalKv.open("db", EngineOptions.defaults(), options,
                new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MachineVfs(disk)));
    }

    void start() {
        ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MachineVfs(disk));
        RaftLogs logs = new RaftLogs(RaftLogOptions.defaults(), scheduler);
        VersionFilter filter = new VersionFilter();
        EngineOptions small = EngineOptions.defaults().withMemtableBytes(1 << 20);
        engine = Engine.open("db", LocalKv.optionsOf(small.withLog(small.log().withConsumers(List.of(logs))), filter),
                ports);
        ReplicaCopy.adopt(engine);
        rpc = new Rpc(cluster.callsOf(id, scheduler), scheduler);
        kv = new KvNode(engine, filter, options, ports, ports.clock(), rpc, this);
        transfer = NetSnapshotTransfer.open(id, cluster, ports, SnapshotTransferOptions.of("moving"));
        RaftStoreOptions fast = RaftStoreOptions.defaults()
                .withTicks(20_000_000L, ReplicaOptions.defaults().withPromise(200_000_000L, 1_000).withBudgets(BUDGETS))
                .withTopology(new RaftStoreOptions.Topology(0, 0, 100));
        raft = RaftStore.open(new RaftStoreSetup(id, engine, logs, cluster, ports, fast, new WriteApplier(), kv,
                transfer,
                count -> scheduler.completed(
                        LongStream.generate(() -> 100 + (ports.entropy().nextLong() >>> 17)).limit(count).toArray())));
        raft.bootstrap(new RegionDescriptor(1, KeyRange.ALL, RegionEpoch.FIRST,
                members.stream().map(member -> new Peer(member, member)).toList())).await();
        kv.store().protect(new DurableHolds(this::neededVersions, this::changesNeededAfter));
        kv.start(raft);
        up = true;
    }

    /** Ends the process; what was not synced is lost. */
    void kill() {
        up = false;
        disk.crash(new SystemEntropy());
        kv.close();
        raft.close();
        transfer.close();
        try {
            engine.close();
        } catch (RuntimeException _) {
            // Its disk is gone.
        }
    }

    void close() {
        scheduler.close();
    }

    boolean isUp() {
        return up;
    }

    Rpc rpc() {
        return rpc;
    }

    public KvNode kv() {
        return kv;
    }

    public RaftStore raft() {
        return raft;
    }

    /** Returns the region of a user key if this node leads it, else null. */
    public LedRegion led(byte[] key) {
        return kv.leaderships().open().stream().filter(region -> region.keys().contains(key)).findFirst().orElse(null);
    }

    /** Returns what this node has, as a store that works alone. */
    LocalKv copy() {
        new CompleteVersion(kv.store().catchUp(Patience.CLIENT_NANOS), List.of(KeyRange.ALL)).write(engine, null);
        String directory = "copy" + ++copies;
        engine.checkpoint(directory);
        try (Engine copy = Engine.open(directory, LocalKv.optionsOf(EngineOptions.defaults(), new VersionFilter()),
                ports)) {
            ReplicaCopy.detach(copy);
        }
        return LocalKv.open(directory, EngineOptions.defaults(), KvOptions.defaults(), ports);
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Collection<Long> members() {
        return members;
    }

    @Override
    public boolean isIsolated() {
        return cluster.cutOff.contains(id);
    }

    private ReadableVersions neededVersions() {
        return new ReadableVersions(cluster.snapshot,
                VersionRanges.of(cluster.exact.stream().mapToLong(Long::longValue)));
    }

    private Timestamp changesNeededAfter() {
        cluster.journalQueries.incrementAndGet();
        return cluster.journal;
    }

    @Override
    public AutoCloseable leadRoot(LedRegion root) {
        return () -> {};
    }
}
