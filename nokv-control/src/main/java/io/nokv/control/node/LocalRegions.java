package io.nokv.control.node;

import io.nokv.control.regions.Boundary;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.TopologyOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The port through which the control plane measures, splits and merges the regions that this node leads. Thread-safe; calls may wait. */
public interface LocalRegions {
    /** Returns the number of commits in this leadership of a region. Does not wait. */
    long commits(long region);

    /** Returns the number of read requests in this leadership of a region. Does not wait. */
    long reads(long region);

    /** Returns the regions that were read or written since the previous call. Does not wait. */
    List<Long> takeUsed();

    /** Returns the approximate size of a region. */
    long bytes(RegionDescriptor region);

    /**
     * Returns a boundary that divides the bytes of a region, or null if there is none.
     *
     * @param insideDirectory whether the boundary may be between two names of one directory
     */
    @Nullable
    Boundary sizeSplit(RegionDescriptor region, boolean insideDirectory);

    /** Returns a boundary between directories that divides the recent commits or reads of a region, or null if one directory has most of them. */
    @Nullable
    Boundary loadSplit(long region, boolean byReads);

    /** Returns the start of the directory with most of the recent commits or reads of a region, or null if they are spread widely. */
    @Nullable
    Boundary hotDirectory(long region, boolean byReads);

    TopologyOutcome split(long region, List<Boundary> keys);

    TopologyOutcome merge(long region, long target);
}
