package io.nokv.sim.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.Seeds;
import io.nokv.sim.world.SimulationFailure;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No result from a leased directory is stale, whatever pauses, is lost or crashes. {@code -Dnokv.sim.times=N} multiplies the seeds. */
@Tag(Tier.INTEGRATION)
class LeaseSimTest {
    private static final Set<String> RESULTS = Set.of("attributes", "kernel name", "listing", "missing name", "name",
            "no xattrs", "xattrs");

    private static Map<String, Integer> run(long seed, String replay, boolean isCluster, LeaseStory.Fault fault) {
        World world = new World(seed, replay);
        Map<String, Integer> kinds = new TreeMap<>();
        LeaseStory story = new LeaseStory(world, isCluster, fault);
        world.run(() -> kinds.putAll(story.run()));
        return kinds;
    }

    private static Map<String, Integer> runSeeds(String test, int seeds, boolean isCluster) {
        Map<String, Integer> kinds = new TreeMap<>();
        Seeds.run(LeaseSimTest.class, test, seeds, (seed, replay) -> {
            run(seed, replay, isCluster, LeaseStory.Fault.NONE)
                    .forEach((kind, count) -> kinds.merge(kind, count, Integer::sum));
            kinds.merge("runs", 1, Integer::sum);
        });
        System.out.println("checked results: " + kinds);
        kinds.remove("runs");
        return kinds;
    }

    @Test
    void noResultIsStale() {
        assertEquals(RESULTS, runSeeds("noResultIsStale", Tier.size(8, 300), false).keySet());
    }

    @Test
    void noResultIsStaleInACluster() {
        Map<String, Integer> kinds = runSeeds("noResultIsStaleInACluster", Tier.size(3, 60), true);
        for (String kind : List.of("attributes", "listing", "name", "split")) {
            assertTrue(kinds.getOrDefault(kind, 0) > 0, () -> "no " + kind + " in " + kinds);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aBrokenRuleIsFound(LeaseStory.Fault fault) {
        requireFound(false, fault);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_RECALL", "NO_GRACE"})
    void aBrokenRuleIsFoundInACluster(LeaseStory.Fault fault) {
        requireFound(true, fault);
    }

    private static void requireFound(boolean isCluster, LeaseStory.Fault fault) {
        SimulationFailure found = assertThrows(SimulationFailure.class, () -> {
            for (long seed = 1; seed <= 200; seed++) {
                System.out.println(fault + ": seed " + seed);
                run(seed, "none", isCluster, fault);
            }
        });
        assertTrue(found.getMessage().contains("AssertionError: stale "), found.getMessage());
    }
}
