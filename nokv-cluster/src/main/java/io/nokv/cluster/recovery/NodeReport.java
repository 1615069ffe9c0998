package io.nokv.cluster.recovery;

import io.nokv.cluster.member.NodeIdentity;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.kv.replica.NewRegions;
import io.nokv.kv.replica.RegionFences;
import io.nokv.kv.replica.ReplicaCut;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.apply.LogReplay;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The replicas of one stopped node, from which a {@link RecoveryPlan} is made. It is stored as JSON and contains no rows.
 *
 * @param directory the id of the data directory
 * @param members the addresses of all members that the node knows, itself included
 * @param newestCommit the version of the newest commit that it has
 * @param timestamps no timestamp that it has stored or issued is higher
 * @param completeVersion its {@link CompleteVersion}; 0 if it has none
 */
public record NodeReport(String cluster, long node, String directory, Map<Long, String> members, long newestCommit,
        long timestamps, long completeVersion, List<Replica> replicas) {
    /**
     * A replica with the end of its Raft log applied.
     *
     * @param descriptor in hexadecimal
     * @param isComplete whether the node's complete version applies to it
     * @param safePoint the highest safe point of its rows
     */
    public record Replica(String descriptor, long term, long index, boolean isComplete, long safePoint) {
        RegionDescriptor region() {
            return RegionDescriptor.decode(HexFormat.of().parseHex(descriptor));
        }
    }

    /** Describes {@code copy}, whose logs were replayed up to {@code positions}. It reads all rows. */
    static NodeReport of(NodeIdentity identity, String cluster, Map<Long, String> members, Engine copy,
            Map<Long, LogReplay.Position> positions) {
        CompleteVersion complete = CompleteVersion.read(copy);
        Timestamp completeVersion = complete == null ? Timestamp.ZERO : complete.version();
        Timestamp newest = ReplicaCut.apply(copy, Timestamp.MAX).newest();
        Timestamp timestamps = Timestamp.max(newest, completeVersion);
        List<Replica> replicas = new ArrayList<>();
        for (RegionDescriptor region : RaftStore.regionsIn(copy)) {
            RegionFences fences = NewRegions.fencesOf(copy, region);
            LogReplay.Position position = positions.getOrDefault(region.id(), new LogReplay.Position(0, 0));
            timestamps = Timestamp.max(timestamps, fences.timestamps());
            replicas.add(new Replica(HexFormat.of().formatHex(region.encode()), position.term(), position.index(),
                    complete != null && complete.covers(region.range()),
                    fences.safePoints().later().stream().mapToLong(range -> range.version().value())
                            .reduce(fences.safePoints().least().value(), Math::max)));
        }
        return new NodeReport(cluster, identity.node(), identity.directory(), members, newest.value(),
                timestamps.value(), completeVersion.value(), replicas);
    }
}
