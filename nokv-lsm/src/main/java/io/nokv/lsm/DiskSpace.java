package io.nokv.lsm;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;

/** The state of an engine's disk relative to its reserve, from best to worst. The layers above decide from it which writes they start. */
public enum DiskSpace {
    /** The reserve is untouched. */
    AMPLE,
    /** Only the reserve is left. Writes that add data must be rejected. */
    LOW,
    /** Half of the reserve is used. The rest is for elections, timestamps, lock resolution, garbage collection and compaction. */
    CRITICAL;

    public boolean isWorseThan(DiskSpace other) {
        return compareTo(other) > 0;
    }

    /**
     * Returns the NO_SPACE error for a write that this state does not allow.
     *
     * @param disk the subject of the message, such as "the disk of node 2"
     */
    public NokvException rejection(String disk) {
        return new NokvException(FailureCode.NO_SPACE, this == CRITICAL
                ? disk + " is full and half of its reserve is used, so deletions are rejected too; free disk space, retire snapshots, "
                        + "or wait for garbage collection"
                : disk + " is full, so writes that add data are rejected; free disk space, delete entries, empty the trash or retire snapshots");
    }
}
