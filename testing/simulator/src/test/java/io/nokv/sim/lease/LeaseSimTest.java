package io.nokv.sim.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.Seeds;
import io.nokv.sim.world.SimulationFailure;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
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
    private static Map<String, Integer> run(long seed, String replay, LeaseStory.Fault fault) {
        World world = new World(seed, replay);
        Map<String, Integer> kinds = new TreeMap<>();
        world.run(() -> kinds.putAll(new LeaseStory(world, fault).run()));
        return kinds;
    }

    @Test
    void noResultIsStale() {
        Map<String, Integer> kinds = new TreeMap<>();
        Seeds.run(LeaseSimTest.class, "noResultIsStale", Tier.size(8, 300),
                (seed, replay) -> run(seed, replay, LeaseStory.Fault.NONE)
                        .forEach((kind, count) -> kinds.merge(kind, count, Integer::sum)));
        System.out.println("checked results: " + kinds);
        assertEquals(Set.of("attributes", "kernel name", "listing", "missing name", "name", "no xattrs", "xattrs"),
                kinds.keySet());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aBrokenRuleIsFound(LeaseStory.Fault fault) {
        SimulationFailure found = assertThrows(SimulationFailure.class, () -> {
            for (long seed = 1; seed <= 200; seed++) {
                run(seed, "none", fault);
            }
        });
        assertTrue(found.getMessage().contains("AssertionError: stale "), found.getMessage());
    }
}
