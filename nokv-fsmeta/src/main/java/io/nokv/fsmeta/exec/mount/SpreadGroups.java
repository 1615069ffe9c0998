package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.Invariant;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.exec.read.GroupFence;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.stream.IntStream;

/**
 * Numbers the new directories of one mount in a cluster, so that they fall into all of its regions. The executor reserves {@link #RUNS} runs of
 * consecutive groups at a time, which bit reversal spaces evenly over the mount's {@linkplain GroupFenceRecord area}. Transactions take turns among
 * the runs, and each stays in its run while that lasts. Runs in regions without a majority are skipped. Thread-safe.
 */
final class SpreadGroups {
    private static final int RUN_BITS = 8;
    static final int RUN_LENGTH = 1 << RUN_BITS;
    static final int RUNS = 64;
    /** The inode numbers of groups below this are below 2^53, so JavaScript represents them exactly. */
    static final long EXACT_GROUPS = 1L << (53 - Inodes.SEQ_BITS);
    private static final long MIN_AREA = 1L << 20;

    private final TxnRunner runner;
    private final Attempts attempts;
    private final long mount;
    /** Guards the fields below. Its holder may wait for a reservation. */
    private final FairMutex mutex;
    private final long[] next = new long[RUNS];
    private final long[] end = new long[RUNS];
    private int turn;

    SpreadGroups(TxnRunner runner, Scheduler scheduler, Attempts attempts, long mount) {
        this.runner = runner;
        this.attempts = attempts;
        this.mount = mount;
        this.mutex = new FairMutex(scheduler);
    }

    /** @param previous the group that the same transaction took last, or 0 */
    long take(long previous) {
        mutex.acquire();
        try {
            for (int run = 0; previous != 0 && run < RUNS; run++) {
                if (next[run] < end[run] && previous < end[run] && previous >= end[run] - RUN_LENGTH) {
                    return next[run]++;
                }
            }
            int run = nextAvailableRun();
            // Untouched runs cover the area evenly, so new ones would be in the same unavailable regions.
            if (run < 0 && IntStream.range(0, RUNS).anyMatch(each -> next[each] == end[each])) {
                reserve();
                run = nextAvailableRun();
            }
            // Without an available run, the commit fails with the error of this run's region.
            run = run < 0 ? turn : run;
            turn = (run + 1) % RUNS;
            return next[run]++;
        } finally {
            mutex.release();
        }
    }

    /** Returns the next run that has a group left in a region with a majority, or -1. */
    private int nextAvailableRun() {
        for (int tried = 0; tried < RUNS; tried++) {
            int run = (turn + tried) % RUNS;
            if (next[run] < end[run] && runner.leadership().isAvailable(Keys.groupPrefix(mount, next[run]))) {
                return run;
            }
        }
        return -1;
    }

    private void reserve() {
        GroupFenceRecord before = attempts.run(txn -> {
            GroupFence row = GroupFence.read(txn, mount).movedIfPossible(txn, mount);
            GroupFenceRecord fence = row.record();
            if (fence.firstArea() == 0 || fence.usedRuns() == 1L << fence.runBits()) {
                fence = withNewArea(fence);
                Invariant.check(fence.next() <= Inodes.group(Inodes.ORPHANS), "groups are used up in mount", mount);
            }
            row.write(txn, new GroupFenceRecord(fence.next(), fence.firstArea(), fence.area(), fence.runBits(),
                    fence.usedRuns() + RUNS));
            return fence;
        }).value();
        for (int run = 0; run < RUNS; run++) {
            long reversed = Long.reverse(before.usedRuns() + run) >>> (Long.SIZE - before.runBits());
            next[run] = before.area() + (reversed << RUN_BITS);
            end[run] = next[run] + RUN_LENGTH;
        }
    }

    /** Takes the largest power of two that keeps inode numbers below 2^53, or after that one that doubles the range. */
    static GroupFenceRecord withNewArea(GroupFenceRecord fence) {
        long start = fence.next();
        long size = Long.highestOneBit(hasRoomForArea(fence) ? EXACT_GROUPS - start : start);
        return new GroupFenceRecord(start + size, fence.firstArea() == 0 ? start : fence.firstArea(), start,
                Long.numberOfTrailingZeros(size) - RUN_BITS, 0);
    }

    /** Returns whether a further area fits below 2^53. */
    static boolean hasRoomForArea(GroupFenceRecord fence) {
        return EXACT_GROUPS - fence.next() >= MIN_AREA;
    }

    /** Returns whether the area of a fence, if it has one, is below the fence and is used in whole reservations. */
    static boolean isValid(GroupFenceRecord fence) {
        long runs = fence.runBits() < Integer.SIZE ? 1L << fence.runBits() : 0;
        return fence.firstArea() == 0 || (fence.firstArea() > Inodes.ROOT_GROUP && fence.area() >= fence.firstArea()
                && runs >= RUNS && fence.area() <= fence.next() - runs * RUN_LENGTH
                && fence.usedRuns() >= 0 && fence.usedRuns() <= runs && fence.usedRuns() % RUNS == 0);
    }
}
