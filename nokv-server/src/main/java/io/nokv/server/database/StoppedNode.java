package io.nokv.server.database;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.replica.ReplicaCut;
import io.nokv.kv.store.ChangeLog;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.storage.RaftLogOptions;
import io.nokv.raft.storage.RaftLogs;
import java.time.Instant;
import java.util.List;

/**
 * What a node of a cluster has, as a store of its own: to look at while the node is stopped. The copy shares the node's tables, and what is
 * written to it changes nothing of the node.
 */
public final class StoppedNode implements AutoCloseable {

    /** Where the copy is, in the data directory of the node. */
    static final String COPY = "copy";
    static final String NO_VERSION = "this node is missing a region, or has no version at which all its regions are known to be complete";

    private static final System.Logger LOG = System.getLogger(StoppedNode.class.getName());

    private final Ports ports;
    private final Engine node;

    private StoppedNode(Ports ports, Engine node) {
        this.ports = ports;
        this.node = node;
    }

    /** Returns the version of the copy: {@link Timestamp#MAX} if it has all that the node has applied, null if its regions may not fit together. */
    Timestamp version() {
        return ReplicaCut.oneVersion(node);
    }

    /** Returns the version of the newest commit that the node has applied. It reads all keys, because the change log omits some commits. */
    Timestamp lastCommit() {
        // A cut at the highest version changes nothing.
        return Timestamp.max(ReplicaCut.apply(node, Timestamp.MAX).newest(), ChangeLog.last(node));
    }

    /** Makes the copy. Keeps the node from starting until closed. LOCKED when it runs. */
    static StoppedNode copy(Ports ports, EngineOptions options) {
        NodeFiles.requireNoRecovery(ports.vfs());
        RaftLogs logs = new RaftLogs(RaftLogOptions.defaults(), ports.scheduler());
        EngineOptions ofNode = LocalKv.optionsOf(options, new VersionFilter());
        StoppedNode stopped = new StoppedNode(ports, Engine.open(DataDirectory.ENGINE,
                ofNode.withLog(options.log().withConsumers(List.of(logs))), ports));
        try {
            if (!ReplicaCut.hasAllRegions(stopped.node)) {
                throw NokvException.invalid("cannot read the database from this data directory: "
                        + "this node does not have all regions of its cluster; "
                        + "run the command against the running cluster with --addr");
            }
            stopped.remove();
            stopped.node.checkpoint(COPY);
            detach(COPY, options, ports);
            Timestamp version = stopped.version();
            if (version == null) {
                LOG.log(System.Logger.Level.WARNING, NO_VERSION);
            } else if (!version.equals(Timestamp.MAX)) {
                LOG.log(System.Logger.Level.INFO,
                        "reading the data of this stopped node as of " + Instant.ofEpochMilli(version.millis())
                                + ", the latest time for which all its regions are complete");
            }
            return stopped;
        } catch (RuntimeException | Error e) {
            stopped.close();
            throw e;
        }
    }

    /** Opens the engine of a node whose directory the caller has locked. The directory does not change. */
    public static RaftNode openInMemory(Ports ports, EngineOptions options) {
        return RaftNode.open(DataDirectory.ENGINE,
                LocalKv.optionsOf(DatabaseOptions.toLook(options), new VersionFilter()),
                ports.withVfs(DataDirectory.borrow(ports.vfs())));
    }

    /** Makes a copy of what a node has a store that works alone. */
    static void detach(String directory, EngineOptions options, Ports ports) {
        try (Engine copy = Engine.open(directory, LocalKv.optionsOf(options, new VersionFilter()), ports)) {
            ReplicaCopy.detach(copy);
        }
    }

    private void remove() {
        Vfs vfs = ports.vfs();
        if (vfs.exists(COPY)) {
            vfs.list(COPY).forEach(name -> vfs.delete(COPY + "/" + name));
            vfs.delete(COPY);
        }
    }

    @Override
    public void close() {
        try {
            remove();
        } finally {
            node.close();
        }
    }
}
