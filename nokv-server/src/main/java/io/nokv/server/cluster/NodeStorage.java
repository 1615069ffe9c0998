package io.nokv.server.cluster;

import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeStart;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.lsm.EngineOptions;
import io.nokv.raft.node.RaftNode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.LinkedLogFiles;
import io.nokv.server.database.MigrationFile;
import io.nokv.server.database.RetentionFile;
import io.nokv.server.log.EngineLog;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The engine and the identity of a node that has an id. A gateway has an empty engine in memory, and runs the parts of a store without replicas.
 *
 * @param config completed with the node's address
 */
record NodeStorage(NokvConfig config, NodeIdentity identity, RaftNode raft, VersionFilter filter) {
    /**
     * Opens the node in {@code directory}, or creates it as the configuration says. A new node waits until its cluster has admitted it.
     *
     * @param directory null for a gateway inside another program
     * @param opened receives the engine as soon as it is open
     */
    static NodeStorage open(@Nullable Path directory, NokvConfig config, Nodes nodes, Ports ports, Closer opened) {
        VersionFilter filter = new VersionFilter();
        if (directory == null || config.cluster().isGateway()) {
            NodeIdentity identity = new GatewayStart(directory, config, nodes, ports).identity();
            NokvConfig complete = completed(config, identity.address());
            EngineOptions small = engineOptions(config, ports).withMemtableBytes(1 << 20).withBlockCacheBytes(1 << 20)
                    .withRowCacheBytes(0);
            RaftNode raft = RaftNode.open(DataDirectory.ENGINE, LocalKv.optionsOf(small, filter), ports);
            opened.register(raft.engine());
            return new NodeStorage(complete, identity, raft, filter);
        }
        DataDirectory.prepare(directory);
        LinkedLogFiles.separate(directory);
        NodeFiles.requireStartable(ports.vfs());
        NodeStart.Contents contents = switch (DataDirectory.kindOf(directory)) {
            case NONE -> NodeStart.Contents.NOTHING;
            case ONE_MACHINE -> NodeStart.Contents.SINGLE_SERVER;
            case NODE -> NodeStart.Contents.NODE;
        };
        boolean wasSingleServer = contents == NodeStart.Contents.SINGLE_SERVER;
        if (!wasSingleServer) {
            DataDirectory.markNode(ports.vfs(), directory.toString());
        }
        RaftNode raft = openEngine(directory, config, filter, ports);
        opened.register(raft.engine());
        NodeIdentity identity = new NodeStart(directory.toString(), config.cluster().settings(config.listen()), nodes,
                ports).run(raft.engine(), contents, found -> {
                    if (!raft.engine().isEndedByFullDevice() || wasSingleServer) {
                        // A directory that has yet to join says nothing about the format of its cluster.
                        if (wasSingleServer || found.node() != 0) {
                            MigrationFile.beforeConversion(ports.vfs());
                        }
                        DataDirectory.convert(ports.vfs(), true);
                    }
                    completed(config, found.address());
                    if (found.node() == 0) {
                        requireReachable(found.address(), config.cluster().join());
                    }
                });
        RetentionFile.save(ports.vfs(), DatabaseOptions.of(config));
        return new NodeStorage(completed(config, identity.address()), identity, raft, filter);
    }

    /** Returns the configuration with the node's address. Throws if that would expose the database. */
    static NokvConfig completed(NokvConfig config, String address) {
        NokvConfig complete = config.withCluster(config.cluster().with(address, null));
        Exposure.check(complete);
        return complete;
    }

    private static EngineOptions engineOptions(NokvConfig config, Ports ports) {
        return DatabaseOptions.of(config).withListener(new EngineLog(run -> ports.scheduler().execute("log", run)))
                .engine();
    }

    private static RaftNode openEngine(Path directory, NokvConfig config, VersionFilter filter, Ports ports) {
        EngineOptions options = engineOptions(config, ports).fittedTo(directory.toFile().getTotalSpace())
                .withDiskReserve();
        try {
            return RaftNode.open(DataDirectory.ENGINE, LocalKv.optionsOf(options, filter), ports);
        } catch (NokvException e) {
            throw e.code() == FailureCode.LOCKED
                    ? new NokvException(FailureCode.LOCKED,
                            "the database in " + directory + " is open in another process", e)
                    : e;
        }
    }

    /** Rejects a loopback address for a node that joins a cluster on other machines. */
    private static void requireReachable(String address, List<String> seeds) {
        if (isLoopback(address) && !seeds.stream().allMatch(NodeStorage::isLoopback)) {
            throw NokvException.invalid("the nodes " + seeds + " cannot reach this node at " + address
                    + "; specify a reachable address with --cluster-address HOST:PORT");
        }
    }

    private static boolean isLoopback(String address) {
        try {
            return InetAddress.getByName(ClusterSection.hostOf(address)).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
