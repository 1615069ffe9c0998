package io.nokv.sim.store;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Net;
import io.nokv.base.port.Promise;
import io.nokv.base.vfs.Vfs;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.wal.LogLimits;
import io.nokv.raft.snapshot.NetSnapshotTransfer;
import io.nokv.raft.snapshot.SnapshotTransferOptions;
import io.nokv.raft.storage.RaftLogOptions;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.SnapshotTransfer;
import io.nokv.sim.disk.DiskCall;
import io.nokv.sim.disk.Fault;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import java.util.List;

/** One machine: a disk that loses what was not synced, an engine on it, and a region store over that. */
public final class StoreMachine {
    private static final long SEGMENT_BYTES = 64 << 10;

    private final long id;
    private final StoreCluster cluster;
    private SimDisk disk;
    private final SimEntropy random;
    private final RaftLogOptions logOptions;
    private SimNode node;
    private Engine engine;
    private RaftStore store;
    private long pausedUntilNanos;
    private boolean lost;

    StoreMachine(long id, StoreCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        this.disk = new SimDisk(cluster.world(), "s" + id);
        this.random = cluster.world().entropy("machine " + id);
        this.logOptions = new RaftLogOptions(random.chance(0.5) ? random.between(0, 3_000) : 1 << 20, 1 << 20);
    }

    public long id() {
        return id;
    }

    /** Whether its process runs; it may still be opening what it has. */
    public boolean isOn() {
        return node != null;
    }

    /** Whether it takes part. */
    public boolean isUp() {
        return store != null;
    }

    public RaftStore store() {
        return store;
    }

    public Engine engine() {
        return engine;
    }

    public SimNode node() {
        return node;
    }

    /** What is on its disk, whether it runs or not. */
    Vfs bytes() {
        return disk.bytes();
    }

    public SimDisk disk() {
        return disk;
    }

    /** It is gone with its disk, and never comes back. */
    public void lose() {
        crash();
        lost = true;
    }

    /** Stops the machine and gives it an empty disk. */
    public void replaceDisk() {
        replaceDisk(new MemVfs());
    }

    /** Stops the machine and gives it a disk that stores its files in {@code bytes}. */
    public void replaceDisk(MemVfs bytes) {
        crash();
        disk = new SimDisk(cluster.world(), "s" + id, bytes);
    }

    public boolean isLost() {
        return lost;
    }

    /** Settles when it takes part. Not for one that is lost. */
    public Promise<Void> start() {
        SimNode life = disk.boot("s" + id);
        node = life;
        Promise<Void> up = cluster.world().driver().scheduler().promise();
        life.scheduler().execute("start", () -> {
            StoreUser user = cluster.user(this, life);
            if (!user.mayStart()) {
                up.complete(null);
                return;
            }
            Vfs vfs = life.ports().vfs();
            Storage storage = open(user, life);
            Engine opened = storage.engine;
            engine = opened;
            user.run(opened, observer -> {
                Net net = user.net(cluster.world().net().of(life));
                store = cluster.open(new RaftStoreSetup(id, opened, storage.logs, net, life.ports(), cluster.options(),
                        user.applier(), cluster.watch(user.clusterId(), id, observer), transfer(life, net, vfs),
                        cluster.ids(life)));
                return store;
            });
            up.complete(null);
        });
        return up;
    }

    private record Storage(Engine engine, RaftLogs logs) {}

    /** Opens the engine. A writeback error that {@link SimDisk#boot} has injected can fail one attempt, so this retries like a service manager. */
    private Storage open(StoreUser user, SimNode life) {
        LogLimits limits = new LogLimits(2 * SEGMENT_BYTES, 64 * SEGMENT_BYTES, 10_000_000_000L, 1_000_000_000L,
                600_000_000_000L);
        while (true) {
            RaftLogs logs = new RaftLogs(logOptions, life.scheduler());
            EngineOptions options = user.options(EngineOptions.tiny().withMemtableBytes(256 << 10)
                    .withLog(new EngineOptions.Log(SEGMENT_BYTES, 8 << 20, limits, List.of(logs))));
            try {
                return new Storage(Engine.open(user.directory(), options, life.ports()), logs);
            } catch (NokvException e) {
                if (!String.valueOf(e.getMessage()).endsWith("could not write cached pages to disk")) {
                    throw e;
                }
            }
        }
    }

    /** Half of the worlds have the real one, over the same network as everything else. */
    private SnapshotTransfer transfer(SimNode life, Net net, Vfs vfs) {
        if (!cluster.usesRealTransfer() && cluster.world().entropy("transfer").chance(0.5)) {
            return new DirectTransfer(cluster, life, vfs);
        }
        return NetSnapshotTransfer.open(id, net, life.ports(),
                SnapshotTransferOptions.of("moving").withPieces(512, 4).withBounds(4, 0, 0)
                        .withTimes(50_000_000L, 2_000_000_000L, 20_000_000_000L, 20_000_000_000L));
    }

    /** What was not synced is lost, in part or wholly; now and then only the process dies. */
    public void crash() {
        if (node == null) {
            return;
        }
        if (random.chance(0.7)) {
            disk.cutPower();
        } else {
            node.kill();
        }
        node = null;
        engine = null;
        store = null;
        pausedUntilNanos = 0;
    }

    /** Its process stands still for {@code nanos}, unless it is gone before; now and then the machine sleeps, and its monotonic clock does too. */
    public void pause(long nanos) {
        SimNode life = node;
        if (life == null) {
            return;
        }
        pausedUntilNanos = Math.max(pausedUntilNanos, cluster.world().nowNanos() + nanos);
        life.freeze();
        if (random.chance(0.5)) {
            life.clock().sleep(nanos);
        }
        cluster.world().driver().scheduler().after(nanos, "thaw", () -> {
            if (cluster.world().nowNanos() >= pausedUntilNanos) {
                life.thaw();
            }
        });
    }

    /** Its process goes on, if it stands still. */
    void goOn() {
        if (node != null) {
            node.thaw();
        }
    }

    /** How many times longer a sync takes than it usually does. */
    void slow(long times) {
        disk.plan(new FaultPlan().nth(1, true, call -> call.op() == DiskCall.Op.SYNC,
                new Fault.Stall(times * cluster.syncNanos())));
    }

    /** Its wall clock jumps, in either direction. */
    void step(long nanos) {
        cluster.world().clock("s" + id).step(nanos);
    }

    void drift(long ppm) {
        cluster.world().clock("s" + id).drift(ppm);
    }
}
