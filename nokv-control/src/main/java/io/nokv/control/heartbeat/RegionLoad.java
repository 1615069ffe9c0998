package io.nokv.control.heartbeat;

import io.nokv.control.regions.Boundary;
import org.jspecify.annotations.Nullable;

/**
 * The size and load of a region, as its leader measures them.
 *
 * @param bytes -1 until it is measured
 * @param commitsPerSecond the lowest rate of the last few seconds; -1 until it is measured
 * @param sizeSplit where to split the region, if it exceeds the split size and can be divided
 * @param loadSplit where to split the region, if it exceeds the commit rate and that divides its load
 */
public record RegionLoad(long bytes, long commitsPerSecond, @Nullable Boundary sizeSplit,
        @Nullable Boundary loadSplit) {
    public static final RegionLoad UNKNOWN = new RegionLoad(-1, -1, null, null);
}
