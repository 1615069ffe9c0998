package io.nokv.control.heartbeat;

import io.nokv.control.route.Route;
import io.nokv.control.schedule.Operator;
import java.util.List;

/**
 * A store's report to the coordinator.
 *
 * @param life a random number that changes when the store restarts
 * @param sequence grows by one with each heartbeat of a life
 * @param full whether {@code regions} has every region that the store leads; otherwise it has those that changed since the previous heartbeat
 * @param revision of the last root event that the store has; -1 if it has none
 * @param released the regions that the store has stopped leading since the previous heartbeat
 */
public record Heartbeat(long store, long life, long sequence, boolean full, long revision, StoreStats stats,
        List<Region> regions, List<Long> released, List<Result> results) {
    /** A region that the store leads. */
    public record Region(Route route, RegionLoad load) {}

    /**
     * The outcome of an operator.
     *
     * @param failure empty if it is done
     */
    public record Result(Operator operator, String failure) {}
}
