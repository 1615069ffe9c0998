package io.nokv.fsmeta.watch;

import io.nokv.base.tree.Memo;

/** Knows what lies above the directories of one mount. It may wait for the store. */
public interface Ancestry {
    /** {@code directory} and its ancestors at {@code version}, nearest first; empty when it did not exist. WATCH_EXPIRED. */
    long[] pathUp(long directory, long version);

    /** Whether every directory that the mount ever had is below {@code root}, so that no path has to be read. */
    boolean isAllBelow(long root);

    /**
     * Returns whether {@code directory} exists and is {@code root} or below it at {@code version}. Uses the latest version if that one is gone.
     *
     * @param cache results for this root and version, which callers may share
     */
    boolean isBelow(long directory, long root, long version, Memo<Boolean> cache);
}
