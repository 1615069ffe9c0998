package io.nokv.raft.store.host;

import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.state.StoreRules;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Mistakes that a region store could make, for tests of the tests: each must be found. */
public enum PlantedStoreBug {
    /** A split leaves the epoch as it was, so that old routes still count. */
    SPLIT_KEEPS_THE_EPOCH(new StoreRules() {
        @Override
        public boolean splitChangesTheEpoch() {
            return false;
        }
    }),
    /** A snapshot brings rows and range, but not who is a member. */
    SNAPSHOT_WITHOUT_MEMBERS(new StoreRules() {
        @Override
        public boolean snapshotBringsItsMembership() {
            return false;
        }
    }),
    /** How far a region is applied is written beside what was applied. */
    APPLIED_INDEX_APART(new StoreRules() {
        @Override
        public boolean appliedIndexIsInTheBatch() {
            return false;
        }
    }),
    /** A merge is committed before every replica of the source is frozen. */
    MERGE_WITHOUT_WAITING(new StoreRules() {
        @Override
        public boolean mergeWaitsForAllReplicas() {
            return false;
        }
    }),
    /** A leader that has handed over, or leads no more, lets reads pass until its lease would have ended. */
    LEASE_WITHDRAWN_LATE(new StoreRules() {
        @Override
        public boolean leaseIsWithdrawnAtOnce() {
            return false;
        }
    }),
    /** A hibernating follower votes for a candidate although its leader's lease rests on it. */
    SLEEPERS_VOTE(new StoreRules() {
        @Override
        public boolean hibernatingFollowersKeepTheirPromise() {
            return false;
        }
    });

    private final StoreRules rules;

    PlantedStoreBug(StoreRules rules) {
        this.rules = rules;
    }

    /** The rules of {@code base}, and rest when somebody wants it. */
    private static final class Resting extends StoreRules {
        private final StoreRules base;
        private final BooleanSupplier rests;

        Resting(StoreRules base, BooleanSupplier rests) {
            this.base = base;
            this.rests = rests;
        }

        @Override
        public boolean splitChangesTheEpoch() {
            return base.splitChangesTheEpoch();
        }

        @Override
        public boolean appliedIndexIsInTheBatch() {
            return base.appliedIndexIsInTheBatch();
        }

        @Override
        public boolean snapshotBringsItsMembership() {
            return base.snapshotBringsItsMembership();
        }

        @Override
        public boolean mergeWaitsForAllReplicas() {
            return base.mergeWaitsForAllReplicas();
        }

        @Override
        public boolean leaseIsWithdrawnAtOnce() {
            return base.leaseIsWithdrawnAtOnce();
        }

        @Override
        public boolean hibernatingFollowersKeepTheirPromise() {
            return base.hibernatingFollowersKeepTheirPromise();
        }

        @Override
        public boolean regionsChangeByThemselves() {
            return !rests.getAsBoolean();
        }
    }

    /**
     * Opens a store with {@code bug}.
     *
     * @param bug null for none
     * @param rests whether regions are to stay as they are, unless they are asked
     * @param alarm hears why a region stopped; may throw
     */
    public static RaftStore open(RaftStoreSetup setup, PlantedStoreBug bug, BooleanSupplier rests,
            Consumer<Throwable> alarm) {
        HostedStore store = new HostedStore(setup, new Resting(bug == null ? StoreRules.RIGHT : bug.rules, rests),
                alarm);
        store.start();
        return store;
    }
}
