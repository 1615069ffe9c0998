package io.nokv.fsmeta.exec.mount;

import io.nokv.base.memory.BoundedCache;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.Peers;
import java.util.Comparator;
import java.util.List;

/**
 * The numbers of a transaction in a cluster. File numbers are {@linkplain Peers#claim claimed} from the leader of their group, so that nodes which
 * create in one directory do not collide. A new leader may repeat a number. If it was committed before this transaction's version, it is below the
 * directory's {@code nextInode} and is not taken; otherwise the insert of the inode's row conflicts.
 */
final class ClaimedAllocation implements InodeAllocation {
    /** The claims of a transaction in one directory double in size up to this. */
    private static final int MAX_CLAIM = 1_024;
    /** A transaction with very many directories gives up the unused numbers of those that it has not used recently. */
    private static final long MAX_RANGES_BYTES = 8 << 20;
    private static final int RANGE_BYTES = 56;

    private record Directory(long mount, long inode) {}

    /** Claimed numbers from {@code next} to before {@code end}. */
    private static final class Range {
        long next;
        long end;
        int claimed;
    }

    private final Peers peers;
    private final InodeNumbers numbers;
    private final BoundedCache<Directory, Range> ranges = new BoundedCache<>(MAX_RANGES_BYTES, (_, _) -> RANGE_BYTES);
    private long lastGroup;

    ClaimedAllocation(Peers peers, InodeNumbers numbers) {
        this.peers = peers;
        this.numbers = numbers;
    }

    @Override
    public long directory(long mount) {
        lastGroup = numbers.spread(mount).take(lastGroup);
        // No other transaction can create in this directory yet.
        Range all = new Range();
        all.next = Inodes.of(lastGroup, 1);
        all.end = Inodes.directory(lastGroup + 1);
        ranges.put(new Directory(mount, Inodes.directory(lastGroup)), all);
        return Inodes.directory(lastGroup);
    }

    @Override
    public void expect(long mount, List<Expected> expected) {
        List<Expected> lacking = expected.stream().filter(one -> {
            Range range = ranges.get(new Directory(mount, one.directory()));
            return Inodes.seq(one.seen().nextInode()) != 0 && (range == null || range.next >= range.end);
        }).sorted(Comparator.comparingLong(one -> one.seen().nextInode())).toList();
        List<Long> firsts = lacking.isEmpty()
                ? List.of()
                : peers.claimAll(lacking.stream().map(one -> new Peers.Claim(
                        counterOf(mount, one.seen().nextInode()),
                        one.seen().nextInode(), one.files())).toList());
        for (int i = 0; i < lacking.size(); i++) {
            Expected one = lacking.get(i);
            Range range = ranges.get(new Directory(mount, one.directory()), _ -> new Range());
            range.claimed += one.files();
            range.next = firsts.get(i);
            range.end = Math.min(range.next + one.files(), Inodes.directory(Inodes.group(one.seen().nextInode()) + 1));
        }
    }

    @Override
    public long file(long mount, long directory, DirectoryState seen) {
        Range range = ranges.get(new Directory(mount, directory), _ -> new Range());
        long floor = seen.nextInode();
        if (range.next < Math.min(floor, range.end)) {
            // The transaction has moved to a later version, at which another one may have used these numbers.
            range.next = floor;
            range.claimed = 0;
        }
        if (range.claimed == 0 && range.next >= range.end && Inodes.seq(floor) != 0
                && StatementScope.currentVersion() != 0
                && !peers.leads(counterOf(mount, floor))) {
            long spare = spare(mount, directory, floor);
            if (spare != 0) {
                range.claimed++;
                return spare;
            }
        }
        while (range.next >= range.end) {
            if (Inodes.seq(floor) == 0) {
                // The fence is above every group, so nextInode still only grows.
                floor = Inodes.of(numbers.reserveGroups(mount, 1), 1);
            }
            long group = Inodes.group(floor);
            int count = Math.clamp(range.claimed, 1, MAX_CLAIM);
            range.claimed += count;
            range.next = peers.claim(counterOf(mount, floor), floor, count);
            floor = Inodes.directory(group + 1);
            range.end = Math.min(range.next + count, floor);
        }
        return range.next++;
    }

    private static byte[] counterOf(long mount, long inode) {
        return Keys.directory(mount, Inodes.directory(Inodes.group(inode)));
    }

    /** Returns the first number of a SQL transaction in a directory, usually without a call. Returns 0 if the group is used up. */
    private long spare(long mount, long directory, long floor) {
        SpareNumbers spares = numbers.spares;
        long number = spares.take(mount, directory, floor);
        if (number != 0) {
            return number;
        }
        int count = spares.claimSize(mount, directory, floor);
        long first = peers.claim(counterOf(mount, floor), floor, count);
        long end = Math.min(first + count, Inodes.directory(Inodes.group(floor) + 1));
        spares.put(mount, directory, first + 1, end, count);
        return first < end ? first : 0;
    }

    @Override
    public long nextInode(long inode) {
        return inode + 1;
    }

    /** A cluster answers only when the commit is durable. */
    @Override
    public void mayAnswerEarly() {}

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public void end(boolean committed) {
        ranges.clear();
    }
}
