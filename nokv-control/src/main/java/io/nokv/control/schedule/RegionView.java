package io.nokv.control.schedule;

import io.nokv.control.regions.Boundary;
import io.nokv.raft.region.RegionDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * A region as the scheduler sees it. Immutable.
 *
 * @param leader 0 unless a store that is up has reported to this coordinator that it leads the region
 * @param sizeSplit where to split the region because it is too large
 * @param loadSplit where to split the region because it is too hot
 * @param settled whether the leadership has lasted long enough to be moved for balance
 * @param quiet whether the range has been unchanged, and the load low, for the merge delay
 */
public record RegionView(RegionDescriptor descriptor, long leader, long bytes, long commitsPerSecond,
        @Nullable Boundary sizeSplit, @Nullable Boundary loadSplit, boolean settled, boolean quiet) {
    public long id() {
        return descriptor.id();
    }

    Operator operator(Operator.Kind kind, Operator.Step step) {
        return new Operator(kind, descriptor.header(), step);
    }
}
