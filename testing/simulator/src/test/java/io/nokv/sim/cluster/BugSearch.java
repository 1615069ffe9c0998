package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.Seeds;
import io.nokv.sim.world.SimulationFailure;
import java.util.Objects;
import java.util.stream.Stream;

/** The search for a seed in which a planted bug breaks the rule that it should break. */
final class BugSearch {
    private BugSearch() {}

    /**
     * Runs {@code story} with new seeds until it fails as expected.
     *
     * @param rules a regular expression for the names of the rules
     */
    static void requireFound(Class<?> test, String method, Enum<?> bug, String rules, int maxSeeds, Seeds.Run story) {
        int[] runs = {0};
        boolean[] found = {false};
        Seeds.run(test, method, maxSeeds, (seed, replay) -> {
            if (!found[0]) {
                runs[0]++;
                try {
                    story.with(seed, replay);
                } catch (SimulationFailure failure) {
                    // A rule that is checked inside a store stops a region first, and is then among the causes.
                    String verdict = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                            .map(cause -> String.valueOf(cause.getMessage()).lines().findFirst().orElse(""))
                            .filter(line -> line.contains("broken")).findFirst().orElse(failure.getMessage());
                    found[0] = verdict.matches(".*((" + rules + ") is broken|invariant broken: (" + rules + ")).*");
                    System.out.println(
                            bug + " in run " + runs[0] + ": " + verdict.substring(0, Math.min(200, verdict.length())));
                }
            }
        });
        assertTrue(found[0], bug + " is not found in " + runs[0] + " runs");
    }
}
