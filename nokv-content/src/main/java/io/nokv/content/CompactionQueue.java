package io.nokv.content;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** The files that wait for a {@link Compaction}. A file's passes are a second apart, so frequent commits do not each cause one. Thread-safe. */
final class CompactionQueue {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Background background;
    /** The files with a scheduled step. */
    private final Set<Long> scheduled = new HashSet<>();
    /** Those of them that have changed since their last pass began. */
    private final Set<Long> changed = new HashSet<>();

    CompactionQueue(Background background) {
        this.background = background;
    }

    synchronized void add(MountContents contents, long inode) {
        changed.add(inode);
        if (scheduled.add(inode)) {
            schedule(contents, inode, Duration.ZERO);
        }
    }

    private void schedule(MountContents contents, long inode, Duration delay) {
        background.compact("compact inode " + inode + " of mount " + contents.mount(), delay, () -> {
            if (!beginPass(inode)) {
                return;
            }
            try {
                contents.compact(inode);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.NOT_FOUND) {
                    throw e;
                }
            } finally {
                schedule(contents, inode, PAUSE);
            }
        });
    }

    private synchronized boolean beginPass(long inode) {
        if (changed.remove(inode)) {
            return true;
        }
        scheduled.remove(inode);
        return false;
    }
}
