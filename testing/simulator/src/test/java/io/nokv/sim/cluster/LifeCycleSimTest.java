package io.nokv.sim.cluster;

import io.nokv.sim.Seeds;
import io.nokv.sim.cluster.LifeCycleStory.Scenario;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Joining, fencing, recovery and restores of whole nodes, and the proof that these runs find mistakes in them. */
@Tag(Tier.INTEGRATION)
class LifeCycleSimTest {
    private static final int MAX_SEEDS = 10;

    @ParameterizedTest
    @EnumSource(Scenario.class)
    void noRuleIsBroken(Scenario scenario) {
        Seeds.run(LifeCycleSimTest.class, "noRuleIsBroken", Tier.size(1, 20),
                (seed, replay) -> LifeCycleStory.run(scenario, LifeCycleBug.NONE, seed, replay));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            REJECTIONS_ARE_IGNORED;     JOIN;            the ownership of ids
            FOUNDERS_OVERLOOK_CLUSTERS; EMPTY_MAJORITY;  the uniqueness of the cluster
            SUCCESSORS_LOOK_UNRELATED;  FENCE;           the fence
            FENCES_ARE_FORGOTTEN;       FENCE;           the fence
            SURVIVORS_ARE_NOT_CUT;      SPREAD_RECOVERY; atomicity
            ENGINES_ARE_NOT_SWAPPED;    EMPTY_MAJORITY;  the recovery
            """)
    void aPlantedBugIsFound(LifeCycleBug bug, Scenario scenario, String rule) {
        BugSearch.requireFound(LifeCycleSimTest.class, "aPlantedBugIsFound", bug, rule, MAX_SEEDS,
                (seed, replay) -> LifeCycleStory.run(scenario, bug, seed, replay));
    }
}
