package io.nokv.testing;

import org.opentest4j.TestAbortedException;

/**
 * The tags that assign a test to a tier, and the sizes of random tests. An untagged test is in the default tier, which is deterministic;
 * {@code TierRulesTest} rejects one that depends on real time.
 */
public final class Tier {
    /** Tag of deterministic tests that take several seconds. They start first, and {@code ./nokv test --quick} omits them. */
    public static final String INTEGRATION = "integration";
    /** Tag of tests that open sockets, start processes, or wait in real time. */
    public static final String SYSTEM = "system";
    /** Tag of system tests that start a cluster. At most two of them run at a time. */
    public static final String CLUSTER = "cluster";
    /** Tag of cluster tests whose nodes run inside the test's JVM, with short timeouts. They get the CPU before other tests. */
    public static final String PRIORITY = "priority";
    /** Tag of tests of which only some cases call {@link #requireSystem}. They run in the default tier without those, and whole in the system tier. */
    public static final String SYSTEM_CASES = "system-cases";
    /** Tag of long searches and fault-injection runs, which only {@code ./nokv test --all} runs. */
    public static final String SLOW = "slow";
    /** Tag of the checks that read the code without running it, which {@code ./nokv lint} runs. */
    public static final String LINT = "lint";

    private static final String CURRENT = System.getProperty("nokv.tier", "default");

    /** The end of a test that belongs to another tier. The summary does not list it as skipped. */
    public static final class NotInTierException extends TestAbortedException {
        private static final long serialVersionUID = 1;

        private final boolean needsSystemTier;

        public NotInTierException(boolean needsSystemTier) {
            super("not part of this test tier");
            this.needsSystemTier = needsSystemTier;
        }

        /** Returns true if the system tier runs the test, and false if only {@code --all} does. */
        public boolean needsSystemTier() {
            return needsSystemTier;
        }
    }

    private Tier() {}

    /** Ends the current test in the deterministic tiers. It is for one case of a parameterized test, which cannot be tagged. */
    public static void requireSystem() {
        if (Boolean.getBoolean("nokv.deterministic")) {
            throw new NotInTierException(true);
        }
    }

    /** Ends the current test unless it runs with {@code --all}. */
    public static void requireAll() {
        if (!CURRENT.equals("all")) {
            throw new NotInTierException(false);
        }
    }

    /** Returns {@code full} with {@code --all} and {@code normal} otherwise. */
    public static int size(int normal, int full) {
        return CURRENT.equals("all") ? full : normal;
    }

    /** Returns the length of a search that could run for hours: {@code soak} with {@code -Dnokv.soak=true}, and {@code bounded} otherwise. */
    public static int soak(int bounded, int soak) {
        return Boolean.getBoolean("nokv.soak") ? soak : bounded;
    }
}
