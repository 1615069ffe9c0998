package io.nokv.fsmeta.exec.session;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.LockResult.Outcome;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.LockRows;
import io.nokv.fsmeta.exec.change.LockWaits;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.OpenFiles;
import io.nokv.fsmeta.exec.change.SessionFiles;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.session.LocksRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Advisory locks. Those of a file are one row, which each request reads and writes. Requests wait only at the {@linkplain LedMounts leader of the mount},
 * which therefore sees every deadlock. Another node that releases a lock wakes them through {@link Topic#LOCKS}. Thread-safe.
 */
public final class FileLocks {
    /** The longest that a request waits; whoever wants to wait longer asks again. */
    public static final long MOST_WAIT_MILLIS = 5_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final LedMounts led;
    private final LockWaits lockWaits;
    private final Transactions transactions;
    private final LongSupplier tokenOffset;

    public FileLocks(TxnRunner runner, Ports ports, Mounts mounts, LedMounts led, LockWaits lockWaits,
            Transactions transactions, LongSupplier tokenOffset) {
        this.tokenOffset = tokenOffset;
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.lockWaits = lockWaits;
        this.transactions = transactions;
        this.led = led;
        led.whenLost(lockWaits::wakeAll);
    }

    /** Wakes the waiting requests when another node releases a lock. Call before {@link LedMounts#start}. */
    public void followOtherNodes() {
        led.worker("lock-waits", mount -> {
            lockWaits.wakeAll(mount.mount());
            return BackgroundRounds.NEVER;
        }, Topic.LOCKS);
    }

    public LockResult set(String mount, FileLock wanted, long waitMillis) {
        check(wanted);
        long begun = ports.clock().monotonicNanos();
        long patience = Math.min(waitMillis, MOST_WAIT_MILLIS) * NANOS_PER_MILLI;
        if (patience <= 0 || wanted.type() == FileLock.Type.NONE) {
            return set(mount, wanted);
        }
        long cached = mounts.cachedNumber(mount);
        long number = cached != 0 ? cached : mounts.number(runner.latest(), mount);
        LockWaits.File file = new LockWaits.File(number, wanted.inode());
        LockWaits.Owner owner = new LockWaits.Owner(number, wanted.session(), wanted.owner());
        while (true) {
            // Whatever is given up after the look wakes it.
            Promise<Void> change = lockWaits.begin(file);
            try {
                LockResult result = set(mount, wanted);
                long left = patience - (ports.clock().monotonicNanos() - begun);
                if (result.outcome() == Outcome.GRANTED || left <= 0) {
                    return result;
                }
                led.requireLeader(number, mount);
                // Linux looks for circles of these only.
                if (wanted.kind() == FileLock.Kind.POSIX && !lockWaits.waitFor(owner,
                        new LockWaits.Owner(number, result.lock().session(), result.lock().owner()))) {
                    return new LockResult(Outcome.DEADLOCK, result.lock());
                }
                Scheduler.Timer timer = ports.scheduler().after(left, "lock timeout", () -> change.complete(null));
                try {
                    change.await();
                } finally {
                    timer.cancel();
                }
            } finally {
                lockWaits.end(file, change, owner);
            }
        }
    }

    private LockResult set(String mount, FileLock wanted) {
        return transactions.run(changes -> set(changes.on(mount), wanted)).value();
    }

    private LockResult set(MountChanges m, FileLock wanted) {
        OpenFiles.requireOpen(m, wanted.inode(), wanted.session());
        byte[] key = Keys.locks(m.mount, wanted.inode());
        List<FileLock> held = LockRows.held(m.txn, key, wanted.inode());
        FileLock inTheWay = LockRanges.inTheWay(held, wanted, lock -> m.hasSession(lock.session()));
        if (inTheWay != null) {
            return new LockResult(Outcome.HELD, inTheWay);
        }
        // Versions grow from commit to commit, under every leader.
        FileLock given = new FileLock(wanted.inode(), wanted.session(), wanted.owner(), wanted.kind(), wanted.type(),
                wanted.start(), wanted.end(),
                wanted.type() == FileLock.Type.NONE ? 0 : m.txn.version() + 1 + tokenOffset.getAsLong());
        List<FileLock> after = LockRanges.with(held, given);
        if (after.size() > NamespaceLimits.MAX_LOCKS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "inode " + wanted.inode() + " has reached the limit of " + NamespaceLimits.MAX_LOCKS + " locks");
        }
        LockRows.put(m, key, after);
        if (wanted.type() != FileLock.Type.WRITE) {
            m.unlocked(wanted.inode());
        }
        return new LockResult(Outcome.GRANTED, given);
    }

    /** What keeps {@code wanted} from being given; null for nothing. */
    public static FileLock get(NamespaceReads reads, FileLock wanted) {
        check(wanted);
        if (reads.inode(wanted.inode()) == null) {
            throw reads.noInode(wanted.inode());
        }
        List<FileLock> held = LockRows.held(reads.view, Keys.locks(reads.mount, wanted.inode()), wanted.inode());
        if (held.isEmpty()) {
            held = LockRows.held(reads.view, LegacyKeys.locks(reads.mount, wanted.inode()), wanted.inode());
        }
        return LockRanges.inTheWay(held, wanted, lock -> isAlive(reads.view, reads.mount, lock));
    }

    /** By inode, kind and first byte. */
    public static List<FileLock> list(NamespaceReads reads) {
        SortedMap<Long, List<FileLock>> byInode = new TreeMap<>();
        BiConsumer<byte[], byte[]> add = (key, row) -> {
            long inode = ((RowKey.Locks) RowKey.parse(key)).inode();
            byInode.put(inode, NamespaceReads.decoded(key, row, value -> LocksRecord.decode(value, inode)));
        };
        PrefixScan.forEach(reads.view, LegacyKeys.prefix(reads.mount, RowKind.LOCKS), add);
        // Only open files have locks.
        Set<Long> open = new TreeSet<>();
        SessionFiles.forEach(reads.view, reads.mount, file -> open.add(file.inode()));
        List<byte[]> keys = open.stream().map(inode -> Keys.locks(reads.mount, inode)).toList();
        List<byte[]> rows = reads.view.multiGet(keys);
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) != null) {
                add.accept(keys.get(i), rows.get(i));
            }
        }
        return byInode.values().stream().flatMap(List::stream).toList();
    }

    /** A session that has ended has no locks, also before they are cleared away. */
    private static boolean isAlive(View view, long mount, FileLock lock) {
        return view.get(Keys.session(mount, lock.session())) != null;
    }

    private static void check(FileLock wanted) {
        if (wanted.session() < 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the session id of a file lock must be at least 1, not " + wanted.session());
        }
        if (wanted.start() < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the start offset of a file lock must not be negative, but is " + wanted.start());
        }
        if (wanted.end() < wanted.start()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid lock range: end offset " + wanted.end() + " is before start offset " + wanted.start());
        }
        if (wanted.kind() == FileLock.Kind.FLOCK
                && (wanted.start() != 0 || wanted.end() != FileLock.TO_THE_END)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a flock lock must cover the whole file");
        }
    }
}
