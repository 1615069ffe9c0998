package io.nokv.server.releases;

import java.io.IOException;

/** A program that builds the previous release, so that no test waits for it. The launcher runs it in the CPU's idle time. */
public final class ReleaseBuilds {
    private ReleaseBuilds() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Release.previous().tree();
    }
}
