package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.sim.Seeds;
import io.nokv.sim.cluster.ClusterStory.Scenario;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the checks: each planted bug must break the expected rule within a bounded number of seeds. {@code -Dnokv.sim.bug=REGEX} selects bugs. */
@Tag(Tier.INTEGRATION)
class ClusterPlantedBugsTest {
    /** Fewer than one seed in a hundred reveals STATUS_DOES_NOT_WAIT, so a shorter search would fail by chance. */
    private static final int MAX_SEEDS = Integer.getInteger("nokv.sim.seeds", 1_500);

    /** The bugs that almost every seed reveals: in the commit protocol, in reads, in garbage collection, in caches and in replication. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            RUNNING_MEANS_ROLLED_BACK;     KEYS; the finality of reads|durability
            READERS_PASS_LOCKS;            KEYS; the finality of reads
            OLDER_VERSIONS_ARE_SWEPT_TOO;  SNAPSHOTS; the contents of a version
            MARKS_ARE_NOT_SENT;            KEYS; the currency of topics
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
            STATUS_DOES_NOT_WAIT;          KEYS; the finality of reads|the version of a backup|a complete list of changed keys
            READERS_CHECK_ONE_LOCK;        COUNTERS; the finality of reads|the version of a backup
            LOCKS_RESERVE_NOTHING;         COUNTERS; the bound of a counter
            SETS_ARE_SHARED;               COUNTERS; the finality of reads|the bound of a counter
            LATER_VERSIONS_ARE_NOT_REWRITTEN; COUNTERS; the finality of reads|the bound of a counter
            DECISIONS_ARE_STALE;           KEYS; the finality of reads
            ALLOWANCES_ARE_UNBOUNDED;      NAMESPACE; the limit of a quota
            DONORS_KEEP_THEIR_ALLOWANCE;   NAMESPACE; the limit of a quota
            SHARED_BLOBS_COUNT_ONCE;       CONTENTS; the lifetime of blobs
            BLOBS_IGNORE_THE_RETENTION;    CONTENTS; the lifetime of blobs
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
