package io.nokv.sim.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.Snapshot;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.sim.store.StoreCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;

/** Compares the stored rows of the replicas of each region. */
final class StoredRows {
    private StoredRows() {}

    /** Returns the first difference between two replicas of {@code region} at this moment, or null if there is none. */
    static String difference(StoreCluster cluster, RegionDescriptor region) {
        List<Engine> engines = region.peers().stream().map(peer -> cluster.machine(peer.storeId()).engine()).toList();
        List<Snapshot> snapshots = engines.stream().map(Engine::snapshot).toList();
        try {
            List<String> expected = of(engines.getFirst(), snapshots.getFirst(), region.range());
            for (int i = 1; i < engines.size(); i++) {
                List<String> rows = of(engines.get(i), snapshots.get(i), region.range());
                if (!rows.equals(expected)) {
                    return "in " + region + ", " + region.peers().get(i) + " has " + without(rows, expected)
                            + " and lacks "
                            + without(expected, rows);
                }
            }
            return null;
        } finally {
            snapshots.forEach(Snapshot::close);
        }
    }

    private static List<String> of(Engine engine, Snapshot snapshot, KeyRange range) {
        List<String> out = new ArrayList<>();
        for (Family family : List.of(Family.DEFAULT, Family.LOCK, Family.WRITE)) {
            try (Cursor cursor = engine.cursor(family, Range.ALL, snapshot)) {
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
