package io.nokv.testing;

import org.opentest4j.TestAbortedException;

/**
 * The test tiers. Tags select the tests of a tier: {@code ./nokv test --quick} runs the untagged ones, {@code ./nokv test} adds
 * {@link #INTEGRATION}, and {@code ./nokv test --all} adds {@link #SLOW}. {@link #size} sets the length of a random test.
 */
public final class Tier {
    /** Tag of tests that start processes, clusters or outside programs, or that take several seconds. */
    public static final String INTEGRATION = "integration";
    /** Tag of long searches and fault-injection runs. */
    public static final String SLOW = "slow";

    private static final String CURRENT = System.getProperty("nokv.tier", "default");

    /** The end of a test that belongs to a longer tier. The summary does not list it as skipped. */
    static final class NotInTierException extends TestAbortedException {
        private static final long serialVersionUID = 1;

        NotInTierException() {
            super("not part of this test tier");
        }
    }

    private Tier() {}

    /** Has the effect of the tag {@link #INTEGRATION} on the current test. It is for one argument of a parameterized test, which cannot be tagged. */
    public static void requireIntegration() {
        if (CURRENT.equals("quick")) {
            throw new NotInTierException();
        }
    }

    /** Ends the current test unless it runs with {@code --all}. */
    public static void requireAll() {
        if (!CURRENT.equals("all")) {
            throw new NotInTierException();
        }
    }

    /**
     * Returns {@code full} with {@code --all} and {@code normal} otherwise. A replay has the size of the run that printed its seed: the shorter
     * tiers print the build's fixed seed, and any other seed comes from {@code --all}.
     */
    public static int size(int normal, int full) {
        return CURRENT.equals("all") || replaysFreshSeed() ? full : normal;
    }

    /**
     * Returns the length of a search that could run for hours: {@code soak} with {@code -Dnokv.soak=true}, and {@code bounded} otherwise. The bounded
     * search must be the beginning of the longer one, because a replay of either has the longer length.
     */
    public static int soak(int bounded, int soak) {
        return Boolean.getBoolean("nokv.soak") || replaysFreshSeed() ? soak : bounded;
    }

    private static boolean replaysFreshSeed() {
        String seed = System.getProperty("nokv.seed");
        return seed != null && !seed.equals(System.getProperty("nokv.seeds"));
    }
}
