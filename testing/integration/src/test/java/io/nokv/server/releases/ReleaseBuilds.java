package io.nokv.server.releases;

import java.io.IOException;

/** Builds the releases that the system tier runs, so that its tests need not wait for them. The launcher runs it in the CPU's idle time. */
public final class ReleaseBuilds {
    /** The oldest release that runs without {@code --all}. A test that needs an older one builds it itself. */
    private static final String OLDEST = "0.5.0";

    private ReleaseBuilds() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (Release release : Release.all().reversed()) {
            if (!Release.of(OLDEST).predecessors().contains(release)) {
                release.tree();
            }
        }
    }
}
