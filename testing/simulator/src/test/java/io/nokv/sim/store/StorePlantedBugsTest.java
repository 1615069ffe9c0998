package io.nokv.sim.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.raft.store.host.PlantedStoreBug;
import io.nokv.sim.Seeds;
import io.nokv.sim.world.SimulationFailure;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checks must be able to fail: each planted mistake is found within a bounded number of fresh seeds. */
@Tag(Tier.INTEGRATION)
class StorePlantedBugsTest {
    private static final int MOST_SEEDS = 1_000;

    @ParameterizedTest
    // SLEEPERS_VOTE needs a cut of one link during hibernation, which IdleRegionsTest scripts.
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SLEEPERS_VOTE")
    void isFound(PlantedStoreBug bug) {
        // The short form has only the bug that the first seeds reveal.
        if (bug != PlantedStoreBug.SPLIT_KEEPS_THE_EPOCH) {
            Tier.requireAll();
        }
        int[] runs = {0};
        boolean[] found = {false};
        Seeds.run(StorePlantedBugsTest.class, "isFound", MOST_SEEDS, (seed, replay) -> {
            if (!found[0]) {
                runs[0]++;
                try {
                    new StoreStory(new World(seed, replay), bug, null).run();
                } catch (SimulationFailure failure) {
                    found[0] = true;
                    System.out.println(bug + " found by run " + runs[0] + ": "
                            + failure.getMessage().lines().findFirst().orElse(""));
                }
            }
        });
        assertTrue(found[0], bug + " is not found in " + runs[0] + " runs");
    }
}
