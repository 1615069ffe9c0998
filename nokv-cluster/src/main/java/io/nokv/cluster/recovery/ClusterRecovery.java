package io.nokv.cluster.recovery;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeSettings;
import io.nokv.cluster.member.Peers;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.replica.NewRegions;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.replica.ReplicaCut;
import io.nokv.kv.replica.WriteApplier;
import io.nokv.kv.store.ChangeLog;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.storage.RaftLogOptions;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.apply.LogReplay;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a stopped node a member of a new cluster, after a region has lost its majority. A node with every region can found it alone ({@link #run}).
 * Otherwise each survivor {@linkplain #report reports} its replicas, and {@linkplain #apply applies} the plan that is made from all reports.
 *
 * <p>The new engine is built beside the old one, which is kept. The commit point is the file {@link NodeFiles#RECOVERING}, which holds the new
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

    /**
     * The stopped node.
     *
     * @param cluster the id of the cluster that it belongs to
     * @param members the addresses of the members that it knows
     */
    private record Survivor(NodeIdentity identity, String cluster, Map<Long, String> members, RaftLogs logs) {}

    private final NodeSettings settings;
    private final Function<Collection<String>, Peers> connect;
    private final Ports ports;
    private final Vfs files;
    private final EngineOptions options;

    /**
     * @param connect opens connections to the nodes at the given addresses; this class closes them
     * @param ports whose file system is the node's data directory
     */
    public ClusterRecovery(NodeSettings settings, EngineOptions options, Function<Collection<String>, Peers> connect,
            Ports ports) {
        this.settings = settings;
        this.connect = connect;
        this.ports = ports;
        this.files = ports.vfs();
        this.options = options;
    }

    /**
     * Recovers the node if {@code confirm} accepts the plan. Completes an earlier run that has passed its commit point without asking again.
     *
     * @return the id of the new cluster, or null if the plan was declined
     * @throws NokvException INVALID_ARGUMENT if the node cannot be recovered or another member runs; LOCKED if the node runs
     */
    public @Nullable String run(Predicate<Plan> confirm) {
        return recover(() -> withNode((node, lost) -> {
            if (!ReplicaCut.hasAllRegions(node)) {
                throw NokvException.invalid("node " + lost.identity.node()
                        + " does not store every region, so the cluster cannot be recovered from it alone; "
                        + "run nokv cluster recover --report on each surviving node, and then --make-plan");
            }
            if (RaftStore.regionsIn(node).isEmpty()) {
                // It is recovered already, and has not started since.
                return true;
            }
            requireOthersStopped(lost, "");
            String cluster = ClusterIds.recoveredFrom(lost.cluster, ports.entropy().nextLong());
            return confirm.test(withCopy(node, lost, (copy, _) -> rebuild(copy, lost, cluster)))
                    && commit(lost.identity.recovered(cluster));
        }));
    }

    /** Returns the node's replicas, and changes nothing. Fails as {@link #run}. */
    public NodeReport report() {
        NodeFiles.requireNoRecovery(files);
        return withNode((node, lost) -> withCopy(node, lost, (_, report) -> report));
    }

    /**
     * Applies a plan if {@code confirm} accepts the number of row versions that it rolls back on this node. Otherwise like {@link #run}.
     *
     * @throws NokvException INVALID_ARGUMENT also if the node is not as its report in the plan says
     */
    public @Nullable String apply(RecoveryPlan plan, LongPredicate confirm) {
        RecoveryLayout layout = RecoveryLayout.of(plan);
        return recover(() -> withNode((node, lost) -> {
            if (lost.identity.cluster().equals(plan.cluster())) {
                return true;
            }
            if (plan.survivors().stream().noneMatch(report -> report.directory().equals(lost.identity.directory()))) {
                throw NokvException.invalid("cannot recover this node: "
                        + "the plan contains no report for this data directory and treats node "
                        + lost.identity.node() + " as lost; create the plan again from the reports of all survivors");
            }
            requireOthersStopped(lost, plan.cluster());
            long dropped = withCopy(node, lost, (copy, report) -> {
                if (!plan.survivors().contains(report)) {
                    throw NokvException.invalid(
                            "cannot apply the recovery plan: node " + report.node()
                                    + " has changed since its report was written; run nokv cluster recover --report on "
                                    + "each surviving node again, and then --make-plan");
                }
                return rebuild(copy, report.node(), plan, layout);
            });
            return confirm.test(dropped) && commit(lost.identity.withMembers(plan.addresses()).begun(plan.cluster()));
        }));
    }

    private @Nullable String recover(BooleanSupplier prepare) {
        if (!files.exists(NodeFiles.RECOVERING) && !prepare.getAsBoolean()) {
            return null;
        }
        if (files.exists(NodeFiles.RECOVERING)) {
            swap();
        }
        return NodeIdentity.read(files).cluster();
    }

    /** Runs {@code work} while the node's engine is locked. Deletes the new engine afterwards, unless the work has committed it. */
    private <T> T withNode(BiFunction<Engine, Survivor, T> work) {
        NodeIdentity identity = NodeIdentity.read(files);
        if (identity == null || !files.exists(NodeFiles.ENGINE)) {
            throw NokvException
                    .invalid("the data directory does not belong to a cluster node; "
                            + "specify the directory of a surviving node with --data");
        }
        RaftLogs logs = new RaftLogs(RaftLogOptions.defaults(), ports.scheduler());
        try (Engine node = open(NodeFiles.ENGINE, options.withLog(options.log().withConsumers(List.of(logs))))) {
            MemberList members = MemberList.read(range -> ReplicaCopy.localRows(node, range));
            Map<Long, String> addresses = new TreeMap<>(identity.members());
            members.present().forEach(member -> addresses.put(member.id(), member.address()));
            addresses.put(identity.node(), identity.address());
            try {
                return work.apply(node, new Survivor(identity,
                        members.clusterId().isEmpty() ? identity.cluster() : members.clusterId(), addresses, logs));
            } finally {
                if (!files.exists(NodeFiles.RECOVERING)) {
                    remove(BUILT);
                }
            }
        }
    }

    /** Runs {@code work} on the new engine: a checkpoint of the node with the ends of its Raft logs applied. */
    private <T> T withCopy(Engine node, Survivor survivor, BiFunction<Engine, NodeReport, T> work) {
        remove(BUILT);
        node.checkpoint(BUILT);
        try (Engine copy = open(BUILT, options)) {
            return work.apply(copy, NodeReport.of(survivor.identity, survivor.cluster, survivor.members, copy,
                    LogReplay.run(node, survivor.logs, copy, new WriteApplier(), ports.scheduler())));
        }
    }

    /** Passes the commit point. The caller has the engine locked, so the node cannot start in between. */
    private boolean commit(NodeIdentity identity) {
        identity.write(files, NodeFiles.RECOVERING);
        return true;
    }

    private Engine open(String directory, EngineOptions with) {
        return Engine.open(directory, LocalKv.optionsOf(with, new VersionFilter()), ports);
    }

    /** A running member has its own copy, possibly a newer one, and would go on with the old cluster. */
    private void requireOthersStopped(Survivor survivor, String newCluster) {
        String lost = survivor.cluster;
        Map<Long, String> others = new TreeMap<>(survivor.members);
        others.replaceAll((id, address) -> settings.members().getOrDefault(id, address));
        others.remove(survivor.identity.node());
        try (Peers peers = connect.apply(others.values())) {
            peers.statusOfAll(others, Peers.STATUS_MILLIS, ports.scheduler()).forEach((id, node) -> {
                if (ClusterIds.replaces(node.clusterId(), lost)
                        && !node.clusterId().equals(newCluster)) {
                    throw NokvException
                            .invalid("cannot recover from this node: "
                                    + "the cluster has already been recovered "
                                    + "from other nodes (new cluster id " + node.clusterId()
                                    + ") and is running at " + others.get(id)
                                    + "; to join the recovered cluster, start this node with an empty data directory");
                }
                if (!lost.isEmpty() && node.clusterId().equals(lost)) {
                    throw NokvException.invalid("node " + id + " of the cluster is still running at " + others.get(id)
                            + ". If a majority of the nodes still have their data, start them instead of recovering; "
                            + "otherwise stop all nodes first");
                }
            });
        }
    }

    /** Turns {@code copy} into the engine of a node that is about to found the cluster {@code cluster} alone. */
    private static Plan rebuild(Engine copy, Survivor survivor, String cluster) {
        NodeIdentity identity = survivor.identity;
        int regions = RaftStore.regionsIn(copy).size();
        MemberList members = MemberList.read(range -> ReplicaCopy.localRows(copy, range));
        Timestamp version = ReplicaCut.wholeTransactions(copy);
        ReplicaCut.Result cut = ReplicaCut.apply(copy, version == null ? Timestamp.MAX : version);
        ReplicaCopy.detach(copy, version != null && regions > 1);
        ChangeLog.expireAll(copy);
        RestoreMarker.write(copy, true);
        ReplicaCopy.adopt(copy);
        WriteBatch batch = new WriteBatch();
        members.recovered(cluster,
                List.of(new Member(identity.node(), identity.address(), identity.directory(), Member.State.ACTIVE)))
                .write((key, value) -> ReplicaCopy.putLocalRow(batch, key, value));
        copy.write(batch, Durability.FSYNC);
        return new Plan(identity.node(), survivor.cluster, regions, cut.newest(), cut.droppedRows(), version != null);
    }

    /** Turns {@code copy} into the engine of {@code node} in the plan's cluster. Returns the number of row versions that it rolls back. */
    private static long rebuild(Engine copy, long node, RecoveryPlan plan, RecoveryLayout layout) {
        List<RegionDescriptor> kept = layout.regions().stream().filter(region -> region.peerOn(node) != null).toList();
        NewRegions.replace(copy, kept, layout.timestamps());
        if (kept.contains(layout.regions().getFirst())) {
            MemberList members = MemberList.read(range -> ReplicaCopy.localRows(copy, range));
            WriteBatch batch = new WriteBatch();
            members.recovered(plan.cluster(),
                    plan.survivors().stream().map(report -> memberOf(report, members, plan, layout)).toList())
                    .write((key, value) -> ReplicaCopy.putLocalRow(batch, key, value));
            copy.write(batch, Durability.FSYNC);
        }
        long dropped = 0;
        if (!layout.cut().equals(Timestamp.MAX)) {
            NewRegions.rollBackLocks(copy);
            dropped = ReplicaCut.apply(copy, layout.cut()).droppedRows();
        }
        if (kept.contains(layout.regions().getFirst())) {
            RestoreMarker.write(copy, layout.timestamps(), true);
        }
        return dropped;
    }

    /** A survivor keeps its zone. It keeps its state too, unless it is the only voter of a region. */
    private static Member memberOf(NodeReport report, MemberList before, RecoveryPlan plan, RecoveryLayout layout) {
        Member known = before.get(report.node());
        boolean votes = layout.regions().stream().anyMatch(region -> region.peerOn(report.node()) != null);
        return new Member(report.node(), Objects.requireNonNull(plan.addresses().get(report.node())),
                report.directory(), known == null || votes ? Member.State.ACTIVE : known.state(), "",
                known == null ? "" : known.zone());
    }

    /** Every step can be repeated after a crash. */
    private void swap() {
        if (files.exists(BUILT)) {
            if (files.exists(NodeFiles.ENGINE)) {
                int number = 1;
                while (files.exists(SAVED + number)) {
                    number++;
                }
                files.rename(NodeFiles.ENGINE, SAVED + number);
                files.syncDir("");
            }
            files.rename(BUILT, NodeFiles.ENGINE);
        }
        if (files.exists(NodeFiles.FENCED)) {
            files.delete(NodeFiles.FENCED);
        }
        files.syncDir("");
        files.rename(NodeFiles.RECOVERING, NodeIdentity.FILE);
        files.syncDir("");
    }

    private void remove(String directory) {
        if (files.exists(directory)) {
            files.list(directory).forEach(name -> files.delete(directory + "/" + name));
            files.delete(directory);
        }
    }
}
