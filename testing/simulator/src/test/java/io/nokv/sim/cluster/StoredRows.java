package io.nokv.sim.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.sim.store.StoreCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;

/** Compares the stored rows of the replicas of each region. */
final class StoredRows {
    private StoredRows() {}

    /** Returns the first difference between two replicas of {@code region}, or null if there is none. */
    static String difference(StoreCluster cluster, RegionDescriptor region) {
        List<Peer> peers = region.peers();
        List<String> expected = of(cluster.machine(peers.getFirst().storeId()).engine(), region.range());
        for (Peer peer : peers.subList(1, peers.size())) {
            List<String> rows = of(cluster.machine(peer.storeId()).engine(), region.range());
            if (!rows.equals(expected)) {
                return "in " + region + ", store " + peer.storeId() + " has " + without(rows, expected) + " and lacks "
                        + without(expected, rows);
            }
        }
        return null;
    }

    private static List<String> of(Engine engine, KeyRange range) {
        List<String> out = new ArrayList<>();
        for (Family family : List.of(Family.DEFAULT, Family.LOCK, Family.WRITE)) {
            try (Cursor cursor = engine.cursor(family, Range.ALL, null)) {
                for (cursor.seek(range.from()); cursor.isValid() && range.contains(cursor.key()); cursor.next()) {
                    out.add(family + " " + Bytes.show(cursor.key()) + " " + Arrays.hashCode(cursor.value()));
                }
            }
        }
        return out;
    }

    private static List<String> without(List<String> some, List<String> others) {
        HashSet<String> known = new HashSet<>(others);
        return some.stream().filter(line -> !known.contains(line)).limit(5).toList();
    }
}
