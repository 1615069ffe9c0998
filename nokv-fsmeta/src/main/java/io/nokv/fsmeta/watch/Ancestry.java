package io.nokv.fsmeta.watch;

/** Knows what lies above the directories of one mount. It may wait for the store. */
public interface Ancestry {
    /** {@code directory} and its ancestors at {@code version}, nearest first; empty when it did not exist. WATCH_EXPIRED. */
    long[] pathUp(long directory, long version);

    /** Whether every directory that the mount ever had is below {@code root}, so that no path has to be read. */
    boolean isAllBelow(long root);
}
