package io.nokv.sim.cluster;

import static io.nokv.sim.store.StoreRulebook.rule;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.base.port.Promise;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.sim.Seeds;
import io.nokv.sim.cluster.ClusterStory.Scenario;
import io.nokv.sim.cluster.SimCalls.Message;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the checks: each planted bug must break the expected rule within a bounded number of seeds. {@code -Dnokv.sim.bug=REGEX} selects bugs. */
@Tag(Tier.INTEGRATION)
class ClusterPlantedBugsTest {
    /** A search ends at the first seed that reveals its bug. */
    private static final int MAX_SEEDS = Integer.getInteger("nokv.sim.seeds", 1_500);

    /** The bugs that almost every seed reveals: in the commit protocol, in reads, in garbage collection, in caches and in replication. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            RUNNING_MEANS_ROLLED_BACK;     KEYS; the finality of reads|durability
            READERS_PASS_LOCKS;            KEYS; the finality of reads
            OLDER_VERSIONS_ARE_SWEPT_TOO;  SNAPSHOTS; the contents of a version
            MARKS_ARE_NOT_SENT;            KEYS; the currency of topics
            TIMESTAMP_BEFORE_ARRIVAL;      MESSAGES; linearizability
            GAPS_ARE_APPLIED;              KEYS; the finality of a failure|the finality of reads|durability
            """)
    void isFoundQuickly(PlantedBug bug, Scenario scenario, String rules) {
        requireFound("isFoundQuickly", bug, scenario, rules);
    }

    @Tag(Tier.SLOW)
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            STALE_ROUTES_ARE_SERVED;       KEYS; the finality of reads|a complete change log
            TIMESTAMPS_FROM_THE_CLOCK;     KEYS; the order of timestamps
            TIMESTAMP_BEFORE_PREWRITE;     KEYS; the finality of reads|durability|isolation
            READS_WITHOUT_LEASE;           KEYS; the finality of reads|the order of timestamps|a complete change log
            READERS_CHECK_ONE_LOCK;        COUNTERS; the finality of reads|the version of a backup
            LOCKS_RESERVE_NOTHING;         COUNTERS; the bound of a counter
            SETS_ARE_SHARED;               COUNTERS; the finality of reads|the bound of a counter
            LATER_VERSIONS_ARE_NOT_REWRITTEN; COUNTERS; the finality of reads|the bound of a counter
            DECISIONS_ARE_STALE;           KEYS; the finality of reads
            ALLOWANCES_ARE_UNBOUNDED;      NAMESPACE; the limit of a quota
            DONORS_KEEP_THEIR_ALLOWANCE;   NAMESPACE; the limit of a quota
            SHARED_BLOBS_COUNT_ONCE;       CONTENTS; the lifetime of blobs
            BLOBS_IGNORE_THE_RETENTION;    CONTENTS; the lifetime of blobs
            BLOBS_IGNORE_DRAFTS;           DRAFTS; the lifetime of blobs
            DROPPED_RANGES_ARE_LOST;       CONTENTS; the release of all blobs
            HOLDS_ARE_NOT_REPORTED;        KEYS; the safe point
            SNAPSHOTS_HOLD_NOTHING;        KEYS; the safe point
            ONE_SNAPSHOT_IS_FORGOTTEN;     SNAPSHOTS; the retention of a snapshot
            RESOLVED_VERSION_RUNS_AHEAD;   KEYS; the finality of reads
            REGIONS_EXPORT_THEIR_PRESENT;  KEYS; the version of a backup
            MOVES_REMOVE_FIRST;            NAMESPACE; the completeness of voters
            EMPTY_STORES_VOTE;             MEMBERS; state-machine safety|election safety|committed entries stay
            FORMER_LEADERS_ARE_NOT_FENCED; KEYS; the finality of a failure|the finality of reads|isolation
            ANSWERS_BEFORE_APPLIED;        KEYS; the finality of reads|durability|isolation
            """)
    void isFound(PlantedBug bug, Scenario scenario, String rules) {
        requireFound("isFound", bug, scenario, rules);
    }

    /** Fewer than one random story in a hundred has this race, so a script forces it. */
    @Test
    void aStatusThatDoesNotWaitIsFoundByTheFirstSeed() {
        String method = "aStatusThatDoesNotWaitIsFoundByTheFirstSeed";
        Seeds.run(ClusterPlantedBugsTest.class, method, 1,
                (seed, replay) -> readLockWhileTimestampIsInFlight(PlantedBug.NONE, seed, replay));
        BugSearch.requireFound(ClusterPlantedBugsTest.class, method, PlantedBug.STATUS_DOES_NOT_WAIT,
                "the finality of reads", 1,
                (seed, replay) -> readLockWhileTimestampIsInFlight(PlantedBug.STATUS_DOES_NOT_WAIT, seed, replay));
    }

    /** Reads a locked key at a version that includes the lock's commit timestamp, before and after that timestamp has reached the transaction's home. */
    private static void readLockWhileTimestampIsInFlight(PlantedBug bug, long seed, String replay) {
        ThreeRegions.run(bug, seed, replay, c -> {
            Promise<Message> issued = c.holdCommitTimestamp(ThreeRegions.A_LEADER);
            Promise<CommitAnswer> commit = c.increment(ThreeRegions.CLIENT, "a1", "a2", "b1");
            Message timestamp = c.await(issued);
            Timestamp version = c.version(ThreeRegions.OTHER_CLIENT);
            Promise<List<Long>> read = c.read(ThreeRegions.OTHER_CLIENT, version, "b1");
            c.cluster.pause(100 * SimulatedCluster.MILLI);

            timestamp.release();
            assertFalse(c.committed(commit).isAfter(version));
            List<Long> before = c.await(read);
            List<Long> after = c.await(c.read(ThreeRegions.OTHER_CLIENT, version, "b1"));
            rule(before.equals(after), "the finality of reads", "b1 was " + before + " and is " + after);
        });
    }

    private static void requireFound(String method, PlantedBug bug, Scenario scenario, String rules) {
        String only = System.getProperty("nokv.sim.bug");
        assumeTrue(only == null || bug.name().matches(only));
        BugSearch.requireFound(ClusterPlantedBugsTest.class, method, bug, rules, MAX_SEEDS,
                (seed, replay) -> new ClusterStory(new World(seed, replay), scenario, bug, null).run());
    }

    /** Without this, the stalls alone could account for finding FORMER_LEADERS_ARE_NOT_FENCED. */
    @Tag(Tier.SLOW)
    @Test
    void stalledProposalsAloneBreakNoRule() {
        Seeds.run(ClusterPlantedBugsTest.class, "stalledProposalsAloneBreakNoRule", Tier.size(1, 5),
                (seed, replay) -> new ClusterStory(new World(seed, replay), Scenario.KEYS, PlantedBug.PROPOSALS_STALL,
                        null).run());
    }
}
