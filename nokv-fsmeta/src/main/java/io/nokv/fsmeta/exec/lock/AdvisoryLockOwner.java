package io.nokv.fsmeta.exec.lock;

import io.nokv.base.port.Clock;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.fsmeta.api.RowLockRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;

/**
 * The advisory locks of one session. No commit check backs them up, so they count as lost as soon as another owner may have held one: when the lease
 * has not been renewed in time, or when a new leader's grace period was missed.
 */
final class AdvisoryLockOwner implements AdvisoryLocks, Leaseholder {
    private final RowLocks locks;
    private final Clock clock;
    private final long mount;
    private final long owner;
    /** Guards both sets. It is held during a release or reclaim, so that neither overtakes the other. */
    private final FairMutex mutex;
    private final Set<LockService.Lock> held = ConcurrentHashMap.newKeySet();
    /** The locks that the table may have, because a call has failed. */
    private final Set<LockService.Lock> unreleased = new HashSet<>();
    private volatile int count;
    /** A time at or before the start of the current lease. */
    private volatile long renewedNanos;
    private volatile boolean lost;

    AdvisoryLockOwner(RowLocks locks, Ports ports, long mount, long owner) {
        this.locks = locks;
        this.clock = ports.clock();
        this.mount = mount;
        this.owner = owner;
        this.mutex = new FairMutex(ports.scheduler());
    }

    private LockService.Lock inTable(Lock lock) {
        return new LockService.Lock(LockIds.advisorySpace(mount, lock.pair()), lock.key(),
                lock.shared() ? RowLockRequest.Mode.SHARE : RowLockRequest.Mode.EXCLUSIVE);
    }

    @Override
    public RowLockRequest.Outcome acquire(Lock lock, boolean wait) {
        LockService.Lock wanted = inTable(lock);
        exclusively(() -> unreleased.remove(wanted));
        RowLockRequest.Outcome outcome;
        try {
            outcome = locks.acquire(new LockService.Request(owner, 0, wanted.mount(), List.of(wanted.inode()),
                    wanted.mode(), wait ? RowLockRequest.Policy.WAIT : RowLockRequest.Policy.NOWAIT, 0)).getFirst();
        } catch (RuntimeException e) {
            exclusively(() -> unreleased.add(wanted));
            throw e;
        }
        if (outcome == RowLockRequest.Outcome.LOCKED) {
            exclusively(() -> {
                if (held.isEmpty()) {
                    // The response may have been in flight for a moment. The margin of isLost covers it.
                    renewedNanos = clock.monotonicNanos();
                }
                held.add(wanted);
            });
        }
        return outcome;
    }

    @Override
    public void release(Lock lock) {
        LockService.Lock released = inTable(lock);
        exclusively(() -> {
            if (held.remove(released) && !locks.release(owner, List.of(released))) {
                unreleased.add(released);
            }
        });
    }

    /** Runs a change of the sets, and then starts or stops the renewal. */
    private void exclusively(Runnable change) {
        mutex.acquire();
        try {
            change.run();
        } finally {
            count = held.size();
            lost &= count > 0;
            if (held.isEmpty() && unreleased.isEmpty()) {
                locks.stopRenewal(owner);
            } else {
                locks.keepAlive(owner, this);
            }
            mutex.release();
        }
    }

    @Override
    public List<LockService.Lock> all() {
        return List.copyOf(held);
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public void renewed(LockService table, boolean complete, long sentNanos) {
        exclusively(() -> {
            if (!unreleased.isEmpty() && locks.release(owner, List.copyOf(unreleased))) {
                unreleased.clear();
            }
            lost = isLost() || !(complete || held.isEmpty() || table.reclaim(owner, List.copyOf(held)));
            renewedNanos = Math.max(renewedNanos - sentNanos, 0) + sentNanos;
        });
    }

    @Override
    public boolean isLost() {
        return count > 0 && (lost || locks.mayHaveExpired(clock.monotonicNanos() - renewedNanos));
    }

    @Override
    public void close() {
        exclusively(() -> {
            if (!held.isEmpty() || !unreleased.isEmpty()) {
                held.clear();
                unreleased.clear();
                locks.releaseAll(owner, 0);
            }
        });
    }
}
