package io.nokv.sim.cluster;

import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;

/** The keys at which regions of the first registered mount can begin. */
final class MountKeys {
    private static final long MOUNT_NUMBER = 1;

    private MountKeys() {}

    /** Returns the first key of the mount. */
    static byte[] start() {
        return Keys.groupPrefix(MOUNT_NUMBER, 0);
    }

    /** Returns the first key of a directory's rows. */
    static byte[] of(long directory) {
        return Keys.groupPrefix(MOUNT_NUMBER, Inodes.group(directory));
    }
}
