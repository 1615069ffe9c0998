package io.nokv.sim.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.store.StoreCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;

/** Compares the stored rows of the replicas of each region. */
final class StoredRows {
    private StoredRows() {}

    /** Returns the first difference between a replica and its leader, or null if there is none. */
    static String difference(StoreCluster cluster) {
        for (RegionStatus leader : cluster.leaders()) {
            KeyRange range = leader.region().range();
            List<Peer> peers = leader.region().peers();
            List<String> expected = of(cluster.machine(peers.getFirst().storeId()).engine(), range);
            for (Peer peer : peers.subList(1, peers.size())) {
                List<String> rows = of(cluster.machine(peer.storeId()).engine(), range);
                if (!rows.equals(expected)) {
                    return "in " + leader.region() + ", store " + peer.storeId() + " has " + without(rows, expected)
                            + " and lacks " + without(expected, rows);
                }
            }
        }
        return null;
    }

    private static List<String> of(Engine engine, KeyRange range) {
        List<String> out = new ArrayList<>();
        for (Family family : List.of(Family.DEFAULT, Family.LOCK, Family.WRITE)) {
            try (Cursor cursor = engine.cursor(family, Range.ALL, null)) {
                for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                    if (range.contains(cursor.key())) {
                        out.add(family + " " + Bytes.show(cursor.key()) + " " + Arrays.hashCode(cursor.value()));
                    }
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
