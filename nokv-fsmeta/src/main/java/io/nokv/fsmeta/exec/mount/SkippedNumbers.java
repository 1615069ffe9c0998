package io.nokv.fsmeta.exec.mount;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;

/**
 * The inode numbers that a restored database leaves out, because the original may have issued them after the backup. Each amount is random, so that
 * two restores of one backup are unlikely to continue at the same number.
 *
 * <p>A directory skips within its own group, so its new files stay in its region.
 */
public final class SkippedNumbers {
    /** The minimum of the skipped file numbers in each directory, and of the skipped directory numbers in each mount. */
    public static final int MARGIN = 1 << 20;

    /** Each start of a node uses up {@link SpreadGroups#RUNS} runs, so a cluster skips more. */
    private static final int MIN_RUNS = 1 << 14;
    private static final int MAX_RUNS = 1 << 17;

    private static final long AMPLE_RUNS = 1 << 20;
    private static final long AMPLE_GROUPS = 1 << 26;

    private SkippedNumbers() {}

    public static RestoreRecord.Skip draw(Entropy entropy) {
        return new RestoreRecord.Skip(MARGIN + (long) entropy.nextInt(MARGIN), MARGIN + (long) entropy.nextInt(MARGIN),
                MIN_RUNS + (long) entropy.nextInt(MAX_RUNS - MIN_RUNS));
    }

    /** Returns the fence of a mount that has numbered no directory yet. */
    static GroupFenceRecord ofNewMount(RestoreRecord.Skip skip) {
        return after(new GroupFenceRecord(Inodes.ROOT_GROUP + 1, 0, 0, 0, 0), skip, false);
    }

    /** Returns the state of a directory after the skip. A directory that reaches the end of its group continues in a new group. */
    public static DirectoryState after(DirectoryState state, RestoreRecord.Skip skip) {
        long next = state.nextInode();
        return Inodes.seq(next) == 0
                ? state
                : state.withNextInodeAtLeast(Math.min(next + skip.files(), Inodes.directory(Inodes.group(next) + 1)));
    }

    /**
     * Returns the fence of a mount after the skip. The skip shrinks when few numbers are left below 2^53.
     *
     * @param spreads whether the database spreads its directory numbers, as the original then did too
     */
    public static GroupFenceRecord after(GroupFenceRecord before, RestoreRecord.Skip skip, boolean spreads) {
        GroupFenceRecord fence = before.firstArea() == 0 && spreads ? SpreadGroups.withNewArea(before) : before;
        long runs = fence.firstArea() == 0
                ? 0
                : scaled(skip.runs(), freeRuns(fence) + freeGroups(fence) / SpreadGroups.RUN_LENGTH, AMPLE_RUNS);
        while (runs > freeRuns(fence) && SpreadGroups.hasRoomForArea(fence)) {
            runs -= freeRuns(fence);
            fence = SpreadGroups.withNewArea(fence);
        }
        runs = Math.min(runs, freeRuns(fence)) / SpreadGroups.RUNS * SpreadGroups.RUNS;
        return new GroupFenceRecord(fence.next() + scaled(skip.groups(), freeGroups(fence), AMPLE_GROUPS),
                fence.firstArea(), fence.area(), fence.runBits(), fence.usedRuns() + runs);
    }

    /** Reduces an amount in proportion if fewer than {@code ample} numbers are free. A mount that has passed 2^53 has no such limit. */
    private static long scaled(long amount, long free, long ample) {
        return free < 0 ? amount : Math.min(amount * Math.min(free, ample) / ample, free / 2);
    }

    private static long freeGroups(GroupFenceRecord fence) {
        return SpreadGroups.EXACT_GROUPS - fence.next();
    }

    private static long freeRuns(GroupFenceRecord fence) {
        return fence.firstArea() == 0 ? 0 : (1L << fence.runBits()) - fence.usedRuns();
    }
}
