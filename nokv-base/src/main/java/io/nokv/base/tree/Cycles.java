package io.nokv.base.tree;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;

/**
 * The check for cycles that all walks use (Brent's algorithm). A walk compares each directory with a single earlier one on its path. It so finds a
 * cycle within three times as many steps as there are directories on the path, and it needs no limit on the depth.
 */
final class Cycles {
    private Cycles() {}

    /** Returns the index of the directory with which to compare the one at {@code index}. The first directory of a path has the index 0. */
    static int checkpoint(int index) {
        return Integer.highestOneBit(index) - 1;
    }

    static NokvException error(String mount, long directory) {
        return new NokvException(FailureCode.CORRUPTION,
                "mount " + mount + ": directory " + directory + " is part of a cycle of parent directories");
    }
}
