package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.record.DirectoryState;
import java.util.ArrayList;
import java.util.List;

/** The numbers of a transaction on a single server, which come from the counters in its memory. */
final class LocalAllocation implements InodeAllocation {
    private record Numbered(long mount, long directory, long inode) {}

    private final InodeNumbers numbers;
    private final List<Numbered> numbered = new ArrayList<>();
    private boolean mayAnswerEarly;

    LocalAllocation(InodeNumbers numbers) {
        this.numbers = numbers;
    }

    @Override
    public long directory(long mount) {
        long directory = numbers.forDirectory(mount);
        if (mayAnswerEarly) {
            numbers.made(mount, directory);
        }
        return directory;
    }

    @Override
    public long file(long mount, long directory, DirectoryState seen) {
        long inode = numbers.forFile(mount, directory, seen);
        numbered.add(new Numbered(mount, directory, inode));
        return inode;
    }

    @Override
    public long nextInode(long inode) {
        return mayAnswerEarly ? InodeNumbers.ahead(inode) : inode + 1;
    }

    @Override
    public void mayAnswerEarly() {
        mayAnswerEarly = true;
    }

    @Override
    public boolean isDurable() {
        return numbered.stream().allMatch(n -> numbers.isDurable(n.mount, n.directory, n.inode));
    }

    @Override
    public void end(boolean committed) {
        for (Numbered n : numbered) {
            numbers.release(n.mount, n.directory, committed ? nextInode(n.inode) : 0);
        }
        numbered.clear();
    }
}
