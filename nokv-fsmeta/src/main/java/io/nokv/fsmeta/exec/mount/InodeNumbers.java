package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.Invariant;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.exec.read.GroupFence;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.FencedWindow;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Numbers for new inodes, never the same twice.
 *
 * <p>A directory's number is a group from a window of the mount that was made durable before. A file's number is the next
 * of its directory, kept in memory; every create raises {@code nextInode} in the directory's S row above its number, in
 * its own transaction, so the row is above every number that was ever committed. Memory is filled from the row when no
 * number of that directory is under way, which is why a directory is forgotten only then. A directory that used up its
 * group goes on in a further one.
 *
 * <p>Whoever is told a number before it is durable must not meet another inode with it after a crash. So creates of that kind raise {@code nextInode}
 * further, and are told early if all their numbers are below what is durable of it.
 *
 * <p>That holds for a single server. A cluster numbers files by {@link ClaimedAllocation} and directories by {@link SpreadGroups}. A number given to a transaction that does not commit is lost. Thread-safe.
 */
public final class InodeNumbers {
    private record DirectoryKey(long mount, long directory) {}

    /** How far ahead of its number a create that may be told early raises {@code nextInode}. */
    private static final long AHEAD = 1_024;

    private static final class Counter {
        long next;
        int underWay;
        /** No number below is given again, whatever a crash undoes. */
        long durable;

        Counter(long next, long durable) {
            this.next = next;
            this.durable = durable;
        }
    }

    private final TxnRunner runner;
    private final Scheduler scheduler;
    private final Attempts attempts;
    private final ExecutorOptions options;
    private final Numbering numbering;
    final SpareNumbers spares = new SpareNumbers();
    private final ConcurrentHashMap<Long, FencedWindow> groups = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, SpreadGroups> spread = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    /** In order of use, oldest first. */
    private final LinkedHashMap<DirectoryKey, Counter> counters = new LinkedHashMap<>(64, 0.75f, true);
    private long forgotten;

    public InodeNumbers(TxnRunner runner, Scheduler scheduler, Attempts attempts, ExecutorOptions options,
            Numbering numbering) {
        this.numbering = numbering;
        this.runner = runner;
        this.scheduler = scheduler;
        this.attempts = attempts;
        this.options = options;
    }

    /** Returns the source of numbers for one transaction. */
    public InodeAllocation begin() {
        return numbering.begin(this);
    }

    SpreadGroups spread(long mount) {
        return spread.computeIfAbsent(mount, m -> new SpreadGroups(runner, scheduler, attempts, m));
    }

    /** The number of a new directory. */
    public long forDirectory(long mount) {
        return Inodes.directory(group(mount));
    }

    private long group(long mount) {
        FencedWindow window = groups.computeIfAbsent(mount,
                m -> new FencedWindow(scheduler, options.groupWindow(), () -> reserveGroups(m, options.groupWindow())));
        long group = window.take();
        Invariant.check(group < Inodes.group(Inodes.ORPHANS), "groups are used up in mount", mount);
        return group;
    }

    /** Durably reserves consecutive groups above all that were given out, and returns the first. */
    long reserveGroups(long mount, int count) {
        return attempts.run(txn -> {
            GroupFence fence = GroupFence.read(txn, mount);
            fence.write(txn, fence.record().withNext(fence.record().next() + count));
            return fence.record().next();
        }).value();
    }

    /**
     * The number of a new file in {@code directory}; {@link #release} it when its transaction has ended.
     *
     * @param seen the directory's state as the creating transaction sees it
     */
    long forFile(long mount, long directory, DirectoryState seen) {
        DirectoryKey key = new DirectoryKey(mount, directory);
        while (true) {
            long forgottenBefore;
            boolean exhausted;
            lock.lock();
            try {
                Counter counter = counters.get(key);
                if (counter != null && Inodes.seq(counter.next) != 0) {
                    counter.underWay++;
                    return counter.next++;
                }
                forgottenBefore = forgotten;
                exhausted = counter != null;
            } finally {
                lock.unlock();
            }
            // Reading and reserving wait, so they happen outside the lock; the loop takes what came of it.
            long fence = exhausted ? 0 : fence(mount, directory, seen);
            long first = Inodes.seq(fence) == 0 ? Inodes.of(group(mount), 1) : fence;
            lock.lock();
            try {
                Counter counter = counters.get(key);
                if (counter == null && forgotten == forgottenBefore) {
                    forgetOldest();
                    counters.put(key, new Counter(first, first));
                } else if (exhausted && counter != null && Inodes.seq(counter.next) == 0) {
                    counter.next = first;
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** What {@code nextInode} becomes with a number that may be told early: at most the end of its group, where another one begins. */
    static long ahead(long inode) {
        return Math.min(inode + 1 + AHEAD, Inodes.directory(Inodes.group(inode) + 1));
    }

    /** {@code directory}, which nobody else has seen, has {@link #ahead} of itself as {@code nextInode}. */
    void made(long mount, long directory) {
        lock.lock();
        try {
            forgetOldest();
            counters.put(new DirectoryKey(mount, directory), new Counter(directory + 1, ahead(directory)));
        } finally {
            lock.unlock();
        }
    }

    /** Raises the cached counter of a directory whose stored {@code nextInode} has been raised to {@code next}. */
    void skipTo(long mount, long directory, long next) {
        lock.lock();
        try {
            Counter counter = counters.get(new DirectoryKey(mount, directory));
            if (counter != null) {
                counter.next = Math.max(counter.next, next);
            }
            // A thread that has read the old row must read it again.
            forgotten++;
        } finally {
            lock.unlock();
        }
    }

    /** Whether {@code inode}, which {@link #forFile} gave, will never be that of another file. */
    boolean isDurable(long mount, long directory, long inode) {
        lock.lock();
        try {
            return inode < counters.get(new DirectoryKey(mount, directory)).durable;
        } finally {
            lock.unlock();
        }
    }

    private long fence(long mount, long directory, DirectoryState seen) {
        byte[] row = runner.latest().get(Keys.directory(mount, directory));
        return row == null ? seen.nextInode() : DirectoryState.decode(row).nextInode();
    }

    private void forgetOldest() {
        // A large transaction can hold most counters, so only a few are examined.
        for (int left = 16; left > 0 && counters.size() >= options.trackedDirectories(); left--) {
            Map.Entry<DirectoryKey, Counter> oldest = counters.pollFirstEntry();
            if (oldest.getValue().underWay == 0) {
                forgotten++;
            } else {
                counters.put(oldest.getKey(), oldest.getValue());
            }
        }
    }

    /**
     * The transaction that got a number of {@link #forFile} has ended, one way or the other.
     *
     * @param nextInode that it made durable; 0 for none
     */
    void release(long mount, long directory, long nextInode) {
        lock.lock();
        try {
            Counter counter = counters.get(new DirectoryKey(mount, directory));
            Invariant.check(counter != null && counter.underWay > 0, "released a number that was not under way");
            counter.underWay--;
            counter.durable = Math.max(counter.durable, nextInode);
        } finally {
            lock.unlock();
        }
    }
}
