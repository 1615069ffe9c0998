package io.nokv.control.schedule;

import org.jspecify.annotations.Nullable;

/** The policy that decides which stores hold a region, for one scheduling round. Each method returns null if it has nothing to do now. */
interface Placement {
    /** Returns the next step of a change in progress, or one that needs no new replica. */
    @Nullable
    Operator continueChange(RegionView region);

    /** Returns the step that adds a replica in place of one that is lost or missing. */
    @Nullable
    Operator restore(RegionView region);

    /** Returns the step that adds a replica because a member joins, leaves or is evacuated. */
    @Nullable
    Operator followMembers(RegionView region);

    /** Returns the step that adds a replica on a store of {@code target}, so that the two regions can be merged. */
    default @Nullable Operator colocate(RegionView region, RegionView target, Operator.Kind kind) {
        return null;
    }

    /** Returns a step of {@link #level} again, unless its target can no longer take the replica. */
    default @Nullable Operator keep(RegionView region, Operator.Kind kind, long to) {
        return null;
    }

    default @Nullable Operator separateZones(RegionView region) {
        return null;
    }

    /**
     * Returns the step that adds a replica on a store with fewer bytes or, for a hot region, with less load.
     *
     * @param fromLeader whether the new replica replaces the leader's instead of a follower's. That needs a store which gives up no other replica
     */
    default @Nullable Operator level(RegionView region, boolean fromLeader) {
        return null;
    }
}
