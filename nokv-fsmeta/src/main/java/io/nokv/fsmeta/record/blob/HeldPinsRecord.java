package io.nokv.fsmeta.record.blob;

import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The pinned versions of a mount, such as those of snapshots, that holds have seen. All holds share them, so a snapshot costs one row however
 * many backups contain it. A version is held by each hold that began between that version and its last sighting.
 *
 * @param lastSeen for each pinned version, a bound on the {@link HoldRecord#begunVersion} of the holds that saw it. It is
 *     {@link Long#MAX_VALUE} until a hold misses the version, so that its row does not change with each backup
 */
public record HeldPinsRecord(SortedMap<Long, Long> lastSeen) {
    public static final HeldPinsRecord NONE = new HeldPinsRecord(new TreeMap<>());

    /** Returns the versions that are held by the holds which began at the given versions. */
    public LongStream heldBy(NavigableSet<Long> begunVersions) {
        return lastSeen.entrySet().stream().filter(entry -> isHeld(entry.getKey(), entry.getValue(), begunVersions))
                .mapToLong(Map.Entry::getKey);
    }

    /** Returns the versions after a new hold has seen {@code pins}. It omits those that none of the other holds needs. */
    public HeldPinsRecord with(long begunVersion, LongStream pins, NavigableSet<Long> others) {
        SortedMap<Long, Long> next = new TreeMap<>();
        lastSeen.forEach((version, seen) -> {
            if (isHeld(version, seen, others)) {
                next.put(version, Math.min(seen, begunVersion - 1));
            }
        });
        pins.forEach(version -> next.put(version, Long.MAX_VALUE));
        return new HeldPinsRecord(next);
    }

    private static boolean isHeld(long pin, long seen, NavigableSet<Long> begunVersions) {
        Long first = begunVersions.ceiling(HorizonRecord.versionOf(pin));
        return first != null && first <= seen;
    }
}
