package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The stored inodes that have several names. Such an inode can stand for only one file of the source, although the source may have
 * separated or regrouped its names. Memory grows with the number of these inodes. Thread-safe.
 */
final class SharedInodes {
    private final boolean restoresCtime;
    /** The claimed inodes, as one word of bits for each 64 consecutive numbers. */
    private final Map<Long, Long> claimed = new HashMap<>();
    private final Map<Long, Long> ctimes = new HashMap<>();
    private final Set<Long> unlinked = new LinkedHashSet<>();

    SharedInodes(boolean restoresCtime) {
        this.restoresCtime = restoresCtime;
    }

    /** Assigns a stored inode to a file of the source. Returns false if another file has that inode already. */
    synchronized boolean claim(long inode, PathEntry file) {
        long word = claimed.getOrDefault(inode / Long.SIZE, 0L);
        long bit = 1L << (inode % Long.SIZE);
        if ((word & bit) != 0) {
            return false;
        }
        claimed.put(inode / Long.SIZE, word | bit);
        if (restoresCtime && file.has(EntryField.CTIME)) {
            ctimes.put(inode, file.get(EntryField.CTIME, 0));
        }
        return true;
    }

    /** Records that a stored file loses a name, which changes its ctime. */
    void unlinked(Attributes stored) {
        if (restoresCtime && stored.linkCount() > 1) {
            synchronized (this) {
                unlinked.add(stored.inode());
            }
        }
    }

    /** Restores the ctime of the claimed inodes that have lost a name. Call it after all other writes. */
    synchronized void restoreCtimes(EntryPlanner planner) {
        for (long inode : unlinked) {
            Long ctime = ctimes.get(inode);
            if (ctime != null) {
                planner.setCtime(inode, ctime, null);
                planner.batch.endEntry();
            }
        }
        planner.batch.commit();
    }
}
