package io.nokv.benchmark.raft;

import io.grpc.ServerServiceDefinition;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.transport.GrpcNetOptions;
import io.nokv.raft.transport.StoreAddresses;
import io.nokv.raft.transport.StoreCredentials;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** What a store is made of: disk, engine, network, snapshots, regions. Regions do not split by themselves. */
final class StoreNode implements AutoCloseable {
    private final long id;
    private final ThreadScheduler scheduler = new ThreadScheduler();
    private final RaftNode node;

    /**
     * Opens what is in {@code directory} and takes part.
     *
     * @param port at loopback; 0: any
     * @param services further ones at the same address, made for this node
     */
    StoreNode(long id, Path directory, int port, StoreAddresses addresses, RaftStoreOptions options, Applier applier,
            Function<StoreNode, List<ServerServiceDefinition>> services) {
        this.id = id;
        Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(directory));
        node = RaftNode.open("engine", EngineOptions.defaults().withLog(new EngineOptions.Log(16 << 20, 8 << 20)),
                ports);
        node.listen(id, GrpcNetOptions.of("benchmark").withAddress("127.0.0.1", port), StoreCredentials.none(),
                addresses,
                services.apply(this).toArray(ServerServiceDefinition[]::new));
        RaftStoreOptions.Topology still = new RaftStoreOptions.Topology(0, 0, options.topology().mergeTicks());
        node.start(options.withTopology(still), applier, ApplyObserver.NONE);
    }

    long id() {
        return id;
    }

    /** Null while it is being opened. */
    RaftStore raft() {
        return node.store();
    }

    ThreadScheduler scheduler() {
        return scheduler;
    }

    Engine engine() {
        return node.engine();
    }

    int port() {
        return node.net().port();
    }

    @Override
    public void close() {
        node.close();
        scheduler.close();
    }
}
