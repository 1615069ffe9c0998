package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.DirectoryState;

/**
 * The numbers of changes that become an overlay. They cannot raise the stored counter of a directory, so their files are numbered in groups of their own.
 * All changes are in one mount.
 */
public final class OverlayAllocation implements InodeAllocation {
    private final InodeAllocation groups;
    private long nextFile;
    private long chosen;

    public OverlayAllocation(InodeAllocation groups) {
        this.groups = groups;
    }

    /** Sets the number of the next inode. */
    public void useNext(long inode) {
        chosen = inode;
    }

    private long takeChosen() {
        long inode = chosen;
        chosen = 0;
        return inode;
    }

    @Override
    public long directory(long mount) {
        return chosen != 0 ? takeChosen() : groups.directory(mount);
    }

    @Override
    public long file(long mount, long directory, DirectoryState seen) {
        if (chosen != 0) {
            return takeChosen();
        } else if (Inodes.seq(nextFile) == 0) {
            nextFile = groups.directory(mount) + 1;
        }
        return nextFile++;
    }

    @Override
    public long nextInode(long inode) {
        return inode + 1;
    }

    @Override
    public void mayAnswerEarly() {}

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public void end(boolean committed) {
        groups.end(false);
    }
}
