package io.nokv.control.heartbeat;

import io.nokv.control.schedule.IdleCpu;
import java.util.List;

/**
 * The state of a store, sent with each heartbeat.
 *
 * @param zone empty if none is configured
 * @param hasSpace whether it accepts writes
 * @param capacityBytes of its disk; 0 if unknown
 * @param replicas how many it hosts
 * @param damaged the regions whose replica has stopped
 */
public record StoreStats(String zone, boolean hasSpace, long capacityBytes, long freeBytes, int replicas,
        List<Long> damaged, IdleCpu cpu) {
    /** The state of a store that has not reported yet. */
    public static final StoreStats UNKNOWN = new StoreStats("", false, 0, 0, 0, List.of(), IdleCpu.UNKNOWN);
}
