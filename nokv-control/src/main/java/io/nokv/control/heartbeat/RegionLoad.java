package io.nokv.control.heartbeat;

import io.nokv.control.regions.Boundary;
import org.jspecify.annotations.Nullable;

/**
 * The size and load of a region, as its leader measures them.
 *
 * @param bytes -1 until it is measured
 * @param commitsPerSecond the lowest rate of the last few seconds; -1 until it is measured
 * @param readsPerSecond the same for the read requests that the leader serves
 * @param sizeSplit where to split the region, if it exceeds the split size and can be divided
 * @param loadSplit where to split the region, if it exceeds the split rate and that divides its load
 * @param hotDirectory the start of the directory with the largest part of the load, if that part is significant
 */
public record RegionLoad(long bytes, long commitsPerSecond, long readsPerSecond, @Nullable Boundary sizeSplit,
        @Nullable Boundary loadSplit, @Nullable Boundary hotDirectory) {
    public static final RegionLoad UNKNOWN = new RegionLoad(-1, -1, -1, null, null, null);
}
