package io.nokv.raft.store.state;

/** Decisions that are easy to get wrong, each in one place; tests of the checks put a broken one in its place. */
public class StoreRules {
    public static final StoreRules RIGHT = new StoreRules();

    public StoreRules() {}

    /** Whether a split makes everything that was routed before it stale. */
    public boolean splitChangesTheEpoch() {
        return true;
    }

    /** Whether how far a region is applied stands in the batch of what was applied. */
    public boolean appliedIndexIsInTheBatch() {
        return true;
    }

    /** Whether a snapshot brings the membership as of its index. */
    public boolean snapshotBringsItsMembership() {
        return true;
    }

    /** Whether a merge is committed only when every replica of the source is known to be frozen. */
    public boolean mergeWaitsForAllReplicas() {
        return true;
    }

    /** Whether a lease that is published ends when its replica gives it up, and not with its time. */
    public boolean leaseIsWithdrawnAtOnce() {
        return true;
    }

    /** Returns whether a follower that has agreed to hibernate rejects candidates while its leader's store sends heartbeats. */
    public boolean hibernatingFollowersKeepTheirPromise() {
        return true;
    }

    /** Whether regions may split and merge by themselves at present; a run that is to come to rest says no. */
    public boolean regionsChangeByThemselves() {
        return true;
    }
}
