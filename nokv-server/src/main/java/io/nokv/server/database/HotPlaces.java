package io.nokv.server.database;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.Family;
import io.nokv.lsm.thermos.HotSpots;
import io.nokv.lsm.thermos.HotSpots.Spot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Hot keys for metrics: keys have the names of users' files in them, metrics have the directory instead. */
public final class HotPlaces {
    /** Writes are counted exactly at low rates, and a single one does not make a directory hot. */
    private static final double MIN_WRITES_PER_SECOND = 1;

    private HotPlaces() {}

    static EngineStats withoutNames(EngineStats stats) {
        HotSpots hot = stats.hot();
        return stats.withHot(new HotSpots(places(hot.readKeys()), places(hot.readPrefixes()), places(hot.writtenKeys()),
                places(hot.writtenPrefixes()), hot.samples(), hot.missed(), hot.delayedWrites(), hot.limited()));
    }

    private static List<Spot> places(List<Spot> spots) {
        return spots.stream().map(s -> new Spot(s.family(), place(s.family(), s.key()), s.perSecond(), s.tooHighBy()))
                .toList();
    }

    /** The directories of hot prefixes, the hottest first. @param mounts names by number */
    public static List<HotDirectory> directories(HotSpots hot, Map<Long, String> mounts) {
        Map<RowKey.Place, Double> reads = byDirectory(hot.readPrefixes(), hot.readKeys());
        Map<RowKey.Place, Double> writes = byDirectory(hot.writtenPrefixes(), hot.writtenKeys());
        Set<RowKey.Place> all = new HashSet<>(reads.keySet());
        all.addAll(writes.keySet());
        return all.stream().filter(place -> mounts.containsKey(place.mount()))
                .map(place -> new HotDirectory(mounts.get(place.mount()), place.directory(),
                        reads.getOrDefault(place, 0.0), writes.getOrDefault(place, 0.0)))
                .filter(one -> one.readsPerSecond() > 0 || one.writesPerSecond() >= MIN_WRITES_PER_SECOND)
                .sorted(Comparator.comparingDouble(one -> -one.readsPerSecond() - one.writesPerSecond())).toList();
    }

    /** The first directory of a region holds the region's usage counters. Where those are hot, only the directory's other hot keys count for it. */
    private static Map<RowKey.Place, Double> byDirectory(List<Spot> prefixes, List<Spot> keys) {
        Map<RowKey.Place, Double> found = byDirectory(prefixes);
        Map<RowKey.Place, Double> others = byDirectory(keys.stream().filter(key -> !isUsageCounter(key)).toList());
        byDirectory(keys.stream().filter(HotPlaces::isUsageCounter).toList()).keySet()
                .forEach(place -> found.put(place, others.getOrDefault(place, 0.0)));
        return found;
    }

    private static boolean isUsageCounter(Spot spot) {
        if (spot.family() != Family.WRITE) {
            return false;
        }
        byte[] key = VersionedKey.beginningOf(Bytes.ofShown(spot.key()));
        RowKey.Place place = RowKey.place(key);
        return place != null && Bytes.startsWith(key,
                Keys.kindPrefix(place.mount(), Inodes.group(place.directory()), RowKind.USAGE_COUNTER));
    }

    /** One operation touches rows of several families; the one that has most of them counts. */
    private static Map<RowKey.Place, Double> byDirectory(List<Spot> prefixes) {
        Map<RowKey.Place, Double> found = new HashMap<>();
        for (Spot spot : prefixes) {
            RowKey.Place place = switch (spot.family()) {
                case LOCAL, RAFT -> null;
                case LOCK -> RowKey.place(Bytes.ofShown(spot.key()));
                case WRITE, DEFAULT -> RowKey.place(VersionedKey.beginningOf(Bytes.ofShown(spot.key())));
            };
            if (place != null) {
                found.merge(place, spot.perSecond(), Math::max);
            }
        }
        return found;
    }

    private static String place(Family family, String shown) {
        return switch (family) {
            case LOCAL, RAFT -> shown;
            case LOCK -> RowKey.locate(Bytes.ofShown(shown));
            case WRITE, DEFAULT -> RowKey.locate(VersionedKey.beginningOf(Bytes.ofShown(shown)));
        };
    }
}
