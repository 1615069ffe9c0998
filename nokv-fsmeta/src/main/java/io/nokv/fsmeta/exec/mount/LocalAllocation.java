package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.record.inode.DirectoryState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The numbers of a transaction on a single server, which come from the counters in its memory. */
final class LocalAllocation implements InodeAllocation {
    private record Numbered(long mount, long directory, long inode) {}

    private final InodeNumbers numbers;
    private final List<Numbered> numbered = new ArrayList<>();
    private int compactAt = 1_024;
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
        if (numbered.size() == compactAt) {
            compact();
        }
        return inode;
    }

    /** Keeps only the last number of each directory, which is enough to hold its counter. */
    private void compact() {
        Map<List<Long>, Numbered> last = new LinkedHashMap<>();
        for (Numbered n : numbered) {
            if (last.put(List.of(n.mount, n.directory), n) != null) {
                numbers.release(n.mount, n.directory, 0);
            }
        }
        numbered.clear();
        numbered.addAll(last.values());
        compactAt = Math.max(compactAt, 2 * numbered.size());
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
