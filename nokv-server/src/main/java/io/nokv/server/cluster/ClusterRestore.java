package io.nokv.server.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemEntropy;
import io.nokv.control.regions.Boundary;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.backup.Slice;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.replica.NewRegions;
import io.nokv.lsm.Durability;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Restores one node's share of a backup, so that no machine needs room for all of it. Every node derives the same regions, placement and cluster id from
 * the backup and the configured members.
 */
public final class ClusterRestore {
    private static final int REPLICAS = 3;
    /** About half of the default size at which a region splits. */
    private static final long MAX_REGION_ROWS = 2_000_000;
    private static final int REGIONS_PER_NODE = 4;

    /**
     * The result on one node.
     *
     * @param replicas the number of regions that it holds
     */
    public record Share(String cluster, int replicas, int regions) {}

    private ClusterRestore() {}

    /**
     * Makes the empty {@code directory} that of the node which {@code config} describes.
     *
     * @throws NokvException INVALID_ARGUMENT if the configuration names no members, or the directory is not empty
     */
    public static Share run(BackupReader backup, Path directory, NokvConfig config) {
        ClusterSection section = config.cluster();
        SortedMap<Long, String> members = new TreeMap<>();
        section.members().forEach((id, address) -> members.put((long) id, address));
        long node = section.node();
        String address = members.get(node);
        if (section.isGateway()) {
            throw NokvException.invalid(
                    "--as-node requires the configuration of a node that stores data, not that of a gateway");
        }
        if (address == null) {
            throw NokvException.invalid(
                    "--as-node requires the configuration of a cluster node; set \"cluster.node\", and list that "
                            + "node in \"cluster.members\"");
        }
        List<RegionDescriptor> regions = regions(backup.index().slices(), List.copyOf(members.keySet()));
        List<RegionDescriptor> own = regions.stream().filter(region -> region.peerOn(node) != null).toList();
        String cluster = ClusterIds.restoredFrom(backup.index().encode(), members);
        NodeIdentity identity = NodeIdentity.drawn(new SystemEntropy().nextLong(), address).joined(node, cluster,
                members);
        Database.restoreNode(directory, DatabaseOptions.of(config), engine -> {
            WriteBatch replicas = new WriteBatch();
            for (RegionDescriptor region : own) {
                backup.copy(region.range(), engine);
                NewRegions.add(region, backup.index().fences(), replicas);
            }
            if (!replicas.isEmpty()) {
                engine.write(replicas, Durability.FSYNC);
            }
        }, identity::write);
        return new Share(cluster, own.size(), regions.size());
    }

    /** Divides the rows into regions of equal size, after the root, and deals their replicas to the nodes in turn. */
    private static List<RegionDescriptor> regions(List<Slice> slices, List<Long> nodes) {
        long regionRows = Math.min(MAX_REGION_ROWS,
                slices.stream().mapToLong(Slice::storedRows).sum() / ((long) REGIONS_PER_NODE * nodes.size()));
        List<Boundary> starts = new ArrayList<>(List.of(new Boundary(Bytes.EMPTY), KeyPosition.DATA_START));
        long rows = 0;
        for (Slice slice : slices) {
            KeyPosition position = KeyPosition.of(new Boundary(slice.from()));
            if (rows >= regionRows && position.isDirectory()) {
                Boundary start = KeyPosition.startOfDirectory(position.mount(), position.directory());
                if (start.compareTo(starts.getLast()) <= 0 && rows >= MAX_REGION_ROWS) {
                    start = KeyPosition.near(VersionedKey.beginningOf(slice.from()));
                }
                if (start.compareTo(starts.getLast()) > 0) {
                    starts.add(start);
                    rows = 0;
                }
            }
            rows += slice.storedRows();
        }
        int replicas = Math.min(REPLICAS, nodes.size());
        return IntStream.range(0, starts.size())
                .mapToObj(i -> NewRegions.describe(i,
                        new KeyRange(starts.get(i).key(), i + 1 < starts.size() ? starts.get(i + 1).key() : null),
                        IntStream.range(i * replicas, (i + 1) * replicas).mapToObj(n -> nodes.get(n % nodes.size()))
                                .toList()))
                .toList();
    }
}
