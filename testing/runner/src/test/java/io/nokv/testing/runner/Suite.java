package io.nokv.testing.runner;

import static io.nokv.testing.Tier.CLUSTER;
import static io.nokv.testing.Tier.INTEGRATION;
import static io.nokv.testing.Tier.LINT;
import static io.nokv.testing.Tier.SLOW;
import static io.nokv.testing.Tier.SYSTEM;
import static io.nokv.testing.Tier.SYSTEM_CASES;

import java.util.Locale;

/** The sets of tests that the launcher can run, each as a JUnit tag expression. */
enum Suite {
    QUICK(without(INTEGRATION, SYSTEM, CLUSTER, SLOW, LINT)),
    DEFAULT(without(SYSTEM, CLUSTER, SLOW, LINT)),
    SYSTEM_TIER("(" + String.join("|", SYSTEM, CLUSTER, SYSTEM_CASES) + ")&" + without(SLOW)),
    LINT_TIER(LINT),
    ALL("any()|none()"),
    /** The classes that the user names, in whichever tier they are. */
    NAMED(without(SLOW));

    final String tags;

    Suite(String tags) {
        this.tags = tags;
    }

    private static String without(String... tags) {
        return "!(" + String.join("|", tags) + ")";
    }

    /** Returns the name in the launcher's options and in the directory of logs. */
    String label() {
        return name().replace("_TIER", "").toLowerCase(Locale.ROOT);
    }

    boolean isDeterministic() {
        return this == QUICK || this == DEFAULT;
    }
}
