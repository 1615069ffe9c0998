package io.nokv.cluster.recovery;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Entropy;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.RestoreFile;
import io.nokv.control.regions.Boundary;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.backup.Slice;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.replica.NewRegions;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * The cluster into which a backup is restored. Every node derives the same regions, placement and cluster id from the backup and the configured members,
 * and restores only its own replicas. So no machine needs room for the whole backup.
 *
 * @param cluster the id of the new cluster
 * @param regions in key order
 */
public record RestoreLayout(BackupReader backup, SortedMap<Long, String> members, String cluster,
        List<RegionDescriptor> regions) {
    private static final int REPLICAS = 3;
    /** About half of the default size at which a region splits. */
    private static final long MAX_REGION_ROWS = 2_000_000;
    private static final int REGIONS_PER_NODE = 4;

    /** Derives the layout for the nodes whose addresses are {@code members}, by id. */
    public static RestoreLayout of(BackupReader backup, SortedMap<Long, String> members) {
        return new RestoreLayout(backup, members, ClusterIds.restoredFrom(backup.identity(), members),
                divide(backup.index().slices(), List.copyOf(members.keySet())));
    }

    /** Returns the regions of which {@code node} gets a replica. */
    public List<RegionDescriptor> regionsOf(long node) {
        return regions.stream().filter(region -> region.peerOn(node) != null).toList();
    }

    /** Writes the replicas of {@code node} into its empty engine, durably. */
    public void fill(long node, Engine engine) {
        WriteBatch replicas = new WriteBatch();
        for (RegionDescriptor region : regionsOf(node)) {
            backup.copy(region.range(), engine);
            if (region.equals(regions.getFirst())) {
                RestoreMarker.write(engine, backup.fences().timestamps(), false);
            }
            NewRegions.add(region, backup.fences(), replicas);
        }
        if (!replicas.isEmpty()) {
            engine.write(replicas, Durability.FSYNC);
        }
    }

    /** Writes the identity of {@code node}, with a new id, into its data directory. */
    public void writeIdentity(long node, Entropy entropy, Vfs files) {
        RestoreFile.writeWithIdentity(files, entropy.nextLong(), node, cluster, members);
    }

    /** Divides the rows into regions of equal size, after the root, and deals their replicas to the nodes in turn. */
    private static List<RegionDescriptor> divide(List<Slice> slices, List<Long> nodes) {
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
