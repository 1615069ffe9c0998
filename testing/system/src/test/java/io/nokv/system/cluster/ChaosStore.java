package io.nokv.system.cluster;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.raft.admin.RaftAdminService;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.transport.GrpcNet;
import io.nokv.raft.transport.GrpcNetOptions;
import io.nokv.raft.transport.StoreAddresses;
import io.nokv.raft.transport.StoreCredentials;
import java.nio.file.Path;

/** A whole store as a process has it: disk, engine, network, snapshots, regions, and doors for operators and clients. */
public final class ChaosStore implements AutoCloseable {
    private static final String CLUSTER = "benchmark";

    private final ThreadScheduler scheduler = new ThreadScheduler();
    private final FillingVfs disk;
    private final RaftNode node;

    /**
     * Opens what is in {@code directory} and takes part.
     *
     * @param id of the store, 1 to 1,000
     * @param port to listen on at loopback
     */
    public ChaosStore(long id, Path directory, int port, StoreAddresses addresses, RaftStoreOptions options) {
        disk = new FillingVfs(new RealVfs(directory));
        Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, disk);
        node = RaftNode.open("db", EngineOptions.defaults(), ports);
        node.listen(id, GrpcNetOptions.of(CLUSTER).withAddress("127.0.0.1", port), StoreCredentials.none(), addresses,
                RaftAdminService.of(node::store), StoreService.of(this));
        node.start(options, new BranchApplier(), ApplyObserver.NONE);
    }

    /** Null while it is being opened. */
    public RaftStore store() {
        return node.store();
    }

    public Engine engine() {
        return node.engine();
    }

    public GrpcNet net() {
        return node.net();
    }

    ThreadScheduler scheduler() {
        return scheduler;
    }

    FillingVfs disk() {
        return disk;
    }

    @Override
    public void close() {
        node.close();
        scheduler.close();
    }
}
