package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.Seeds;
import io.nokv.sim.cluster.ClusterStory.Scenario;
import io.nokv.testing.Tier;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the production cluster on three to five failing machines. For a long run: {@code ./nokv test --all ClusterSimTest -Dnokv.sim.times=100}. */
@Tag(Tier.INTEGRATION)
class ClusterSimTest {
    private static Map<String, Integer> run(Scenario scenario, String test, int seeds) {
        Map<String, Integer> tally = new TreeMap<>();
        Seeds.run(ClusterSimTest.class, test, seeds, (seed, replay) -> ClusterStory.run(scenario, seed, replay)
                .forEach((what, times) -> tally.merge(what, times, Integer::sum)));
        System.out.println(scenario + ": " + tally);
        return tally;
    }

    private static void assertHappened(Map<String, Integer> tally, String... kinds) {
        for (String kind : kinds) {
            assertTrue(tally.getOrDefault(kind, 0) > 0, () -> "no " + kind + " in " + tally);
        }
    }

    @Test
    void aSpreadMountSurvivesFaults() {
        Map<String, Integer> tally = run(Scenario.NAMESPACE, "aSpreadMountSurvivesFaults", Tier.size(2, 20));
        assertHappened(tally, "Change done", "Watch resumed", "Splits");
        assertTrue(tally.getOrDefault("Histories decided", 0) * 10 >= tally.get("Runs") * 6, tally::toString);
    }

    @Test
    @Tag(Tier.SLOW)
    void blobsAreReleasedNeverEarlyAndAlwaysInTheEnd() {
        assertHappened(
                run(Scenario.CONTENTS, "blobsAreReleasedNeverEarlyAndAlwaysInTheEnd",
                        Integer.getInteger("nokv.runs", 20)),
                "Put",
                "Audits", "Released", "Splits");
    }

    @Test
    void batchesOfCallsSurviveFaults() {
        assertHappened(run(Scenario.MESSAGES, "batchesOfCallsSurviveFaults", Tier.size(2, 20)), "Change done",
                "Read done", "Histories decided", "Splits");
    }

    @Test
    void aLabelHasItsFilesAndRows() {
        assertHappened(run(Scenario.PUBLICATIONS, "aLabelHasItsFilesAndRows", Tier.size(2, 20)), "Labels",
                "Released blobs");
    }

    @Test
    void everyMergeAndRollbackFollowsTheRules() {
        assertHappened(run(Scenario.DRAFTS, "everyMergeAndRollbackFollowsTheRules", Tier.size(2, 20)),
                "Changes of the origin", "Rollbacks", "Released blobs", "Splits");
    }

    @Test
    void everySnapshotReadsBackExactly() {
        assertHappened(run(Scenario.SNAPSHOTS, "everySnapshotReadsBackExactly", Tier.size(2, 20)), "Snapshots",
                "Retired",
                "Read below the safe point", "Read too old", "Splits");
    }

    @Test
    void cachedColumnsMatchTheRowsAtEveryStore() {
        assertHappened(run(Scenario.COLUMNS, "cachedColumnsMatchTheRowsAtEveryStore", Tier.size(1, 20)), "Compared",
                "Listed from the cache", "Splits");
    }

    @Test
    void usersScanExactlyTheirVisibleEntries() {
        assertHappened(run(Scenario.RIGHTS, "usersScanExactlyTheirVisibleEntries", Tier.size(1, 20)), "Compared",
                "Visible entries", "Splits");
    }

    /** {@code -Dnokv.runs=N} with {@code --all} runs N seeds. */
    @Test
    void distributedReportsShowExactlyTheVisibleEntries() {
        assertHappened(
                run(Scenario.REPORTS, "distributedReportsShowExactlyTheVisibleEntries",
                        Tier.size(1, Integer.getInteger("nokv.runs", 20))),
                "Reports compared", "Fragments computed", "Splits");
    }

    @Test
    void nothingIsLostWhileMembersChange() {
        assertHappened(run(Scenario.MEMBERS, "nothingIsLostWhileMembersChange", Tier.size(1, 10)), "Member joined",
                "Change done");
    }

    @Test
    void sharedLocksSurviveFaults() {
        assertHappened(run(Scenario.COUNTERS, "sharedLocksSurviveFaults", Tier.size(1, 20)), "Commit Committed",
                "Shared locks", "Read", "Backup", "Splits");
    }

    @Test
    void transactionsSurviveFaults() {
        assertHappened(run(Scenario.KEYS, "transactionsSurviveFaults", Tier.size(2, 20)), "Commit Committed",
                "Staged Committed", "Read",
                "Backup",
                "Splits");
    }
}
