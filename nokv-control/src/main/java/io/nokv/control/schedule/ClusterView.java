package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.RegionMap;
import io.nokv.control.regions.Replicas;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The input of the scheduler: the cluster at one moment. Immutable.
 *
 * @param stores the members that have joined, including removed ones
 * @param regions in key order
 */
public record ClusterView(SortedMap<Long, StoreView> stores, List<RegionView> regions, Scheduling scheduling,
        Ranges ranges) {
    /**
     * The constraints and requests for splits and merges.
     *
     * @param dataStart the first key after the root's own rows
     * @param fixed boundaries that no automatic merge removes
     * @param splits requested boundaries
     * @param merges regions that are to be merged into the one before them
     */
    public record Ranges(Boundary dataStart, Set<Boundary> fixed, SortedSet<Boundary> splits, Set<Long> merges) {}

    /** The state of a region's replicas. */
    public enum Health {
        HEALTHY,
        /** Has a leader, and fewer working voters than it should. */
        UNDER_REPLICATED,
        /** Has no leader that the coordinator can reach. */
        UNAVAILABLE
    }

    /** Returns a store; one without a row counts as a silent voter. */
    public StoreView store(long id) {
        StoreView store = stores.get(id);
        return store != null
                ? store
                : new StoreView(id, Member.State.ACTIVE, "", StoreView.Liveness.SILENT, false, 0, 0, Set.of(),
                        IdleCpu.UNKNOWN);
    }

    /** Returns how many voters each region should have with the present members. */
    public int wantedVoters() {
        int available = (int) stores.values().stream().filter(store -> store.state().votes()).count();
        return scheduling.replicas() == Scheduling.EVERY_NODE ? available : Math.min(available, scheduling.replicas());
    }

    /** Returns the health of {@code region}, given the result of {@link #wantedVoters}. */
    public Health health(RegionView region, int wantedVoters) {
        if (region.leader() == 0) {
            return Health.UNAVAILABLE;
        }
        return serving(region, Replicas.voters(region.descriptor())) < wantedVoters
                ? Health.UNDER_REPLICATED
                : Health.HEALTHY;
    }

    /** Returns whether every key has a region with a leader, so that the descriptors are current. */
    public boolean isComplete() {
        return regions.stream().allMatch(region -> region.leader() != 0) && isWhole();
    }

    /** Returns whether the regions cover every key. They do not while the parts of a split are reported one by one. */
    public boolean isWhole() {
        return RegionMap.isWhole(regions.stream().map(RegionView::descriptor).toList());
    }

    /** Returns how many of {@code replicas} of {@code region} work. */
    int serving(RegionView region, List<Long> replicas) {
        return (int) replicas.stream().filter(id -> store(id).serves(region.id())).count();
    }

    /** Returns whether the voters other than {@code leaving} have a working majority. */
    boolean keepsMajority(RegionView region, long leaving) {
        List<Long> staying = Replicas.voters(region.descriptor()).stream().filter(id -> id != leaving).toList();
        return serving(region, staying) > staying.size() / 2;
    }

    /** Returns whether a store without a replica of {@code region} can take one, now or when it is up again. */
    public boolean hasCandidate(RegionView region) {
        return stores.values().stream()
                .anyMatch(store -> store.state() == Member.State.ACTIVE && store.liveness() != StoreView.Liveness.DOWN
                        && !Replicas.voters(region.descriptor()).contains(store.id()));
    }
}
