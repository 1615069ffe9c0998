package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.replica.ReplicaCut;
import io.nokv.kv.replica.WriteApplier;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.storage.RaftLogOptions;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.apply.LogReplay;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.StoppedNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the data directory of one stopped node into a new cluster with that node as its only member, after a majority of the disks is lost.
 *
 * <p>The new engine is built beside the old one, which is kept. The commit point is the file {@link StoppedNode#RECOVERING}, which holds the new
 * identity. Before it exists the node is unchanged. While it exists the node does not start, and the next run completes the swap.
 */
public final class ClusterRecovery {
    /** The prefix of the directory that keeps the engine as it was. */
    public static final String SAVED = "engine.before-recovery.";

    private static final String BUILT = "engine.recovered";

    /**
     * The state that a recovery keeps.
     *
     * @param regions the number of regions, which are joined into one
     * @param newest the version of the newest commit that is kept
     * @param droppedRows the number of row versions that are rolled back to keep transactions whole
     * @param isAtomic false if transactions over several regions may be incomplete
     */
    public record Plan(long node, String lostCluster, int regions, Timestamp newest, long droppedRows,
            boolean isAtomic) {}

    private final NokvConfig config;
    private final Ports ports;
    private final Vfs files;
    private final EngineOptions options;

    /** @param ports whose file system is the node's data directory */
    public ClusterRecovery(NokvConfig config, Ports ports) {
        this.config = config;
        this.ports = ports;
        this.files = ports.vfs();
        this.options = DatabaseOptions.of(config).engine();
    }

    /**
     * Recovers the node if {@code confirm} accepts the plan. Completes an earlier run that has passed its commit point without asking again.
     *
     * @return the id of the new cluster, or null if the plan was declined
     * @throws NokvException INVALID_ARGUMENT if the node cannot be recovered or another member runs; LOCKED if the node runs
     */
    public @Nullable String run(Predicate<Plan> confirm) {
        if (!files.exists(StoppedNode.RECOVERING) && !prepare(confirm)) {
            return null;
        }
        if (files.exists(StoppedNode.RECOVERING)) {
            swap();
        }
        return NodeIdentity.read(files).cluster();
    }

    private boolean prepare(Predicate<Plan> confirm) {
        NodeIdentity identity = NodeIdentity.read(files);
        if (identity == null || !files.exists(DataDirectory.ENGINE)) {
            throw NokvException
                    .invalid("the directory holds no node of a cluster; name the surviving node's with --data");
        }
        if (config.cluster().isGateway()) {
            throw NokvException.invalid("a gateway cannot lead; remove \"cluster.role\" from its configuration first");
        }
        RaftLogs logs = new RaftLogs(RaftLogOptions.defaults(), ports.scheduler());
        try (Engine node = open(DataDirectory.ENGINE, options.withLog(options.log().withConsumers(List.of(logs))))) {
            if (!ReplicaCut.hasAllRegions(node)) {
                throw NokvException.invalid("node " + identity.node()
                        + " has no replica of some or all regions; recover another node, or restore a backup");
            }
            if (RaftStore.regionsIn(node).isEmpty()) {
                // It is recovered already, and has not started since.
                return true;
            }
            MemberList members = MemberList.read(range -> ReplicaCopy.localRows(node, range));
            String lost = members.clusterId().isEmpty() ? identity.cluster() : members.clusterId();
            requireOthersStopped(identity, members, lost);
            remove(BUILT);
            node.checkpoint(BUILT);
            String cluster = ClusterIds.recoveredFrom(lost, ports.entropy().nextLong());
            Plan plan;
            try (Engine copy = open(BUILT, options)) {
                LogReplay.run(node, logs, copy, new WriteApplier(), ports.scheduler());
                plan = rebuild(copy, identity, lost, cluster);
            }
            if (!confirm.test(plan)) {
                remove(BUILT);
                return false;
            }
            // Written while the engine is locked, so that the node cannot start in between.
            identity.recovered(cluster).write(files, StoppedNode.RECOVERING);
            return true;
        }
    }

    private Engine open(String directory, EngineOptions with) {
        return Engine.open(directory, LocalKv.optionsOf(with, new VersionFilter()), ports);
    }

    /** A running member has its own copy, possibly a newer one, and would go on with the old cluster. */
    private void requireOthersStopped(NodeIdentity identity, MemberList members, String lost) {
        Map<Long, String> others = new TreeMap<>(members.byId().isEmpty() ? identity.members() : Map.of());
        members.present().forEach(member -> others.put(member.id(), member.address()));
        others.replaceAll((id, address) -> config.cluster().members().getOrDefault(id.intValue(), address));
        others.remove(identity.node());
        try (Nodes nodes = Nodes.of(config, others.values().stream().map(ClusterSection::hostOf).toList())) {
            nodes.askAll(others).forEach((id, node) -> {
                if (node != null && ClusterIds.replaces(node.getClusterId(), lost)) {
                    throw NokvException
                            .invalid("the cluster was recovered already: " + node.getClusterId() + " runs at "
                                    + others.get(id) + "; start this node with an empty data directory to join it");
                }
                if (node != null && !lost.isEmpty() && node.getClusterId().equals(lost)) {
                    throw NokvException.invalid("node " + id + " of the cluster runs at " + others.get(id)
                            + ". If a majority still has its data, start those nodes instead; else stop all nodes first");
                }
            });
        }
    }

    /** Turns {@code copy} into the engine of a node that is about to found the cluster {@code cluster} alone. */
    private static Plan rebuild(Engine copy, NodeIdentity identity, String lost, String cluster) {
        int regions = RaftStore.regionsIn(copy).size();
        MemberList members = MemberList.read(range -> ReplicaCopy.localRows(copy, range));
        Timestamp version = ReplicaCut.wholeTransactions(copy);
        ReplicaCut.Result cut = ReplicaCut.apply(copy, version == null ? Timestamp.MAX : version);
        ReplicaCopy.detach(copy, version != null && regions > 1);
        ReplicaCopy.adopt(copy);
        WriteBatch batch = new WriteBatch();
        members.recovered(cluster,
                new Member(identity.node(), identity.address(), identity.directory(), Member.State.ACTIVE))
                .write((key, value) -> ReplicaCopy.putLocalRow(batch, key, value));
        copy.write(batch, Durability.FSYNC);
        return new Plan(identity.node(), lost, regions, cut.newest(), cut.droppedRows(), version != null);
    }

    /** Every step can be repeated after a crash. */
    private void swap() {
        if (files.exists(BUILT)) {
            if (files.exists(DataDirectory.ENGINE)) {
                int number = 1;
                while (files.exists(SAVED + number)) {
                    number++;
                }
                files.rename(DataDirectory.ENGINE, SAVED + number);
                files.syncDir("");
            }
            files.rename(BUILT, DataDirectory.ENGINE);
        }
        if (files.exists(ClusterFence.FILE)) {
            files.delete(ClusterFence.FILE);
        }
        files.syncDir("");
        files.rename(StoppedNode.RECOVERING, NodeIdentity.FILE);
        files.syncDir("");
    }

    private void remove(String directory) {
        if (files.exists(directory)) {
            files.list(directory).forEach(name -> files.delete(directory + "/" + name));
            files.delete(directory);
        }
    }
}
