package io.nokv.testing;

import org.opentest4j.TestAbortedException;

/**
 * The policy for programs that {@code build-tools/install-test-tools} installs: a missing one fails the test in CI and skips it elsewhere. For
 * a capability that cannot be installed, such as the permission to mount, use JUnit's assumptions.
 */
public final class Tools {
    private Tools() {}

    /** Fails or skips the current test unless the tool is installed. */
    public static void require(String tool, boolean isInstalled) {
        require(tool, isInstalled, System.getenv().getOrDefault("CI", ""));
    }

    static void require(String tool, boolean isInstalled, String ci) {
        if (!isInstalled) {
            skipOrFail(tool + " is not installed; run build-tools/install-test-tools", ci);
        }
    }

    /** Fails the current test in CI and skips it elsewhere, because a prerequisite is missing. */
    public static void skipOrFail(String message) {
        skipOrFail(message, System.getenv().getOrDefault("CI", ""));
    }

    private static void skipOrFail(String message, String ci) {
        if (ci.isEmpty() || ci.equals("false")) {
            throw new TestAbortedException(message);
        }
        throw new AssertionError(message + " (CI is set, so the test is not skipped)");
    }
}
