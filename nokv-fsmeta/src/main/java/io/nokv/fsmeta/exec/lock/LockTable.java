package io.nokv.fsmeta.exec.lock;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The locks of a database or of one region, with their waiters, in memory. Thread-safe. */
final class LockTable implements LockService {
    /** The longest wait of one request. Between two requests the caller checks for cancellation. */
    static final long WAIT_NANOS = 100_000_000L;
    static final int MAX_LOCKS = 500_000;
    private static final int RECENT_COMMITS = 8_192;
    /** Live owners renew their leases more often than this, and a release is abandoned only after it. */
    private static final long SILENT_NANOS = 1_000_000_000L;

    private record Row(long mount, long inode) {
        static Row of(Lock lock) {
            return new Row(lock.mount(), lock.inode());
        }
    }

    private record Holder(Owner owner, Mode mode) {}

    private static final class Owner {
        final long session;
        final Set<Lock> held = new HashSet<>();
        long renewedNanos;

        Owner(long id) {
            session = LockIds.sessionOf(id);
        }
    }

    private record Wait(Owner owner, Lock lock) {}

    /** A wait at a row. It stays there after a release has completed its promise, until its task runs again. */
    private record Waiter(Wait request, Promise<Void> released) {}

    private final Ports ports;
    private final long leaseNanos;
    /** Guards the fields below. */
    private final ReentrantLock mutex = new ReentrantLock();
    private final Map<Long, Owner> owners = new HashMap<>();
    private final Map<Row, List<Holder>> holders = new HashMap<>();
    private final Map<Row, List<Waiter>> waiters = new HashMap<>();
    /** The requests that wait, by session. */
    private final Map<Long, Wait> waits = new HashMap<>();
    /** The commit version of the last holder. It spares SKIP LOCKED a read of each row that was finished a moment ago. */
    private final LinkedHashMap<Row, Long> recentCommits = new LinkedHashMap<>();
    private int size;
    /** The locks in the other tables of this node, which count towards the limit. */
    private int sizeOfOthers;
    private long sweptNanos;
    private boolean hasNewCommits;

    /** @param leaseNanos the time after which an owner without a request loses its locks; {@link Long#MAX_VALUE} for never */
    LockTable(Ports ports, long leaseNanos) {
        this.ports = ports;
        this.leaseNanos = leaseNanos;
        this.sweptNanos = ports.clock().monotonicNanos();
    }

    @Override
    public List<Outcome> acquire(Request request) {
        return acquire(request, true);
    }

    /** As {@link #acquire(Request)}. Unless it {@code holds}, LOCKED only means that no other owner has a conflicting lock. */
    List<Outcome> acquire(Request request, boolean holds) {
        List<Outcome> outcomes = new ArrayList<>();
        long end = ports.clock().monotonicNanos() + WAIT_NANOS;
        for (boolean hasWaited = false;; hasWaited = true) {
            Waiter waiter;
            long left = end - ports.clock().monotonicNanos();
            mutex.lock();
            try {
                Owner owner = owner(request.owner());
                Lock busy = grant(owner, request, holds, hasWaited, outcomes);
                if (busy == null) {
                    return outcomes;
                }
                boolean mayWait = request.policy() == Policy.WAIT && left > 0;
                if (!mayWait || closesCycle(owner, busy)) {
                    outcomes.add(mayWait ? Outcome.DEADLOCK : Outcome.BUSY);
                    return outcomes;
                }
                waiter = new Waiter(new Wait(owner, busy), ports.scheduler().promise());
                waits.put(owner.session, waiter.request);
                waiters.computeIfAbsent(Row.of(busy), _ -> new ArrayList<>()).add(waiter);
            } finally {
                forgetIfEmpty(request.owner());
                mutex.unlock();
            }
            await(waiter, left);
        }
    }

    /** Continues a request after its {@code outcomes}. Returns the lock at which it stops, or null if it is complete. */
    private @Nullable Lock grant(Owner owner, Request request, boolean holds, boolean hasWaited,
            List<Outcome> outcomes) {
        boolean skips = request.policy() == Policy.SKIP;
        int granted = 0;
        while (outcomes.size() < request.inodes().size() && !(skips && granted == request.wanted())) {
            Lock lock = new Lock(request.mount(), request.inodes().get(outcomes.size()), request.mode());
            if (isBlocked(owner, lock) || (!hasWaited && isReserved(lock))) {
                if (!skips) {
                    return lock;
                }
                outcomes.add(Outcome.BUSY);
            } else if (skips && recentCommits.getOrDefault(Row.of(lock), 0L) > request.version()
                    && !owner.held.contains(lock)) {
                outcomes.add(Outcome.CHANGED);
            } else {
                if (holds) {
                    hold(owner, lock);
                }
                outcomes.add(Outcome.LOCKED);
                granted++;
            }
        }
        return null;
    }

    private boolean isBlocked(Owner owner, Lock lock) {
        for (Holder holder : holders.getOrDefault(Row.of(lock), List.of())) {
            if (blocks(holder, owner, lock)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a waiter is about to take a conflicting lock. Otherwise a session that releases a lock and requests it again would always be faster.
     * No holder blocks that waiter, so it is part of no deadlock.
     */
    private boolean isReserved(Lock lock) {
        for (Waiter waiter : waiters.getOrDefault(Row.of(lock), List.of())) {
            Wait wait = waiter.request;
            if (waiter.released.isDone() && wait.lock.mode().conflictsWith(lock.mode())
                    && !isBlocked(wait.owner, wait.lock)) {
                return true;
            }
        }
        return false;
    }

    private static boolean blocks(Holder holder, Owner owner, Lock lock) {
        return !holder.owner.equals(owner) && holder.mode.conflictsWith(lock.mode());
    }

    private void hold(Owner owner, Lock lock) {
        if (owner.held.contains(lock)
                || (lock.mode() == Mode.WRITE
                        && (size + sizeOfOthers >= MAX_LOCKS || owner.held.size() >= RowLockRequest.MAX_WRITE_LOCKS))) {
            return;
        }
        if (size + sizeOfOthers >= MAX_LOCKS) {
            throw new NokvException(FailureCode.TOO_LARGE, "the sessions of the database hold " + MAX_LOCKS
                    + " row and advisory locks, which is the limit; take fewer locks at a time");
        }
        owner.held.add(lock);
        holders.computeIfAbsent(Row.of(lock), _ -> new ArrayList<>(1)).add(new Holder(owner, lock.mode()));
        size++;
    }

    /** Returns false for a transaction whose release may have been lost. Its locks expire by themselves, so they are part of no deadlock. */
    private boolean isLive(Owner owner) {
        return leaseNanos == Long.MAX_VALUE || ports.clock().monotonicNanos() - owner.renewedNanos < SILENT_NANOS;
    }

    private boolean closesCycle(Owner owner, Lock wanted) {
        Set<Long> seen = new HashSet<>();
        Deque<Wait> reached = new ArrayDeque<>(List.of(new Wait(owner, wanted)));
        while (!reached.isEmpty()) {
            Wait wait = reached.remove();
            for (Holder holder : holders.getOrDefault(Row.of(wait.lock), List.of())) {
                if (blocks(holder, wait.owner, wait.lock) && isLive(holder.owner)) {
                    if (holder.owner.session == owner.session) {
                        return true;
                    }
                    Wait next = waits.get(holder.owner.session);
                    if (next != null && seen.add(holder.owner.session)) {
                        reached.add(next);
                    }
                }
            }
        }
        return false;
    }

    private void await(Waiter waiter, long nanos) {
        Promise<Void> released = waiter.released;
        Row row = Row.of(waiter.request.lock);
        Scheduler.Timer timer = ports.scheduler().after(nanos, "row-lock-wait", () -> released.complete(null));
        try {
            released.await();
        } finally {
            timer.cancel();
            mutex.lock();
            try {
                waits.remove(waiter.request.owner.session);
                List<Waiter> others = waiters.get(row);
                if (others != null && others.remove(waiter) && others.isEmpty()) {
                    waiters.remove(row);
                }
            } finally {
                mutex.unlock();
            }
        }
    }

    /** Returns an owner with a renewed lease. Now and then it removes the owners whose lease has expired. */
    private Owner owner(long id) {
        long now = ports.clock().monotonicNanos();
        Owner owner = owners.computeIfAbsent(id, Owner::new);
        owner.renewedNanos = now;
        if (now - sweptNanos > leaseNanos / 8) {
            removeExpired(now);
        }
        return owner;
    }

    private void removeExpired(long now) {
        sweptNanos = now;
        for (long other : List.copyOf(owners.keySet())) {
            if (now - Objects.requireNonNull(owners.get(other)).renewedNanos > leaseNanos) {
                releaseAll(other, 0);
            }
        }
    }

    /** Frees the memory of expired owners, and of commits that are no longer recent. Returns the number of locks. */
    int sweep() {
        mutex.lock();
        try {
            removeExpired(ports.clock().monotonicNanos());
            if (!hasNewCommits) {
                recentCommits.clear();
            }
            hasNewCommits = false;
            return size;
        } finally {
            mutex.unlock();
        }
    }

    /** Applies the limit of locks to all tables of this node, which have {@code total} together. */
    void shareLimit(int total) {
        mutex.lock();
        try {
            sizeOfOthers = Math.max(0, total - size);
        } finally {
            mutex.unlock();
        }
    }

    /** Returns the sessions that keep an owner from getting {@code lock}. */
    List<Long> blockers(long id, Lock lock) {
        mutex.lock();
        try {
            Owner owner = owners.getOrDefault(id, new Owner(id));
            return holders.getOrDefault(Row.of(lock), List.of()).stream()
                    .filter(holder -> blocks(holder, owner, lock) && isLive(holder.owner))
                    .map(holder -> holder.owner.session).distinct().toList();
        } finally {
            mutex.unlock();
        }
    }

    private void forgetIfEmpty(long id) {
        owners.computeIfPresent(id, (_, owner) -> owner.held.isEmpty() ? null : owner);
    }

    @Override
    public boolean reclaim(long id, List<Lock> locks) {
        mutex.lock();
        try {
            Owner owner = owner(id);
            boolean complete = true;
            for (Lock lock : locks) {
                if (!isBlocked(owner, lock)) {
                    hold(owner, lock);
                } else if (lock.mode() != Mode.WRITE) {
                    complete = false;
                }
            }
            return complete;
        } finally {
            forgetIfEmpty(id);
            mutex.unlock();
        }
    }

    @Override
    public void release(long id, List<Lock> locks) {
        mutex.lock();
        try {
            Owner owner = owners.get(id);
            for (Lock lock : locks) {
                if (owner != null && owner.held.remove(lock)) {
                    drop(owner, lock);
                }
            }
            forgetIfEmpty(id);
        } finally {
            mutex.unlock();
        }
    }

    @Override
    public void releaseAll(long id, long commitVersion) {
        mutex.lock();
        try {
            Owner owner = owners.remove(id);
            if (owner == null) {
                return;
            }
            for (Lock lock : owner.held) {
                drop(owner, lock);
                if (commitVersion != 0 && lock.mode() == Mode.WRITE) {
                    hasNewCommits = true;
                    recentCommits.putLast(Row.of(lock), commitVersion);
                    if (recentCommits.size() > RECENT_COMMITS) {
                        recentCommits.pollFirstEntry();
                    }
                }
            }
        } finally {
            mutex.unlock();
        }
    }

    private void drop(Owner owner, Lock lock) {
        Row row = Row.of(lock);
        List<Holder> all = Objects.requireNonNull(holders.get(row));
        all.remove(new Holder(owner, lock.mode()));
        if (all.isEmpty()) {
            holders.remove(row);
        }
        size--;
        waiters.getOrDefault(row, List.of()).forEach(waiter -> waiter.released.complete(null));
    }

    @Override
    public List<Long> renew(Map<Long, Integer> held) {
        List<Long> incomplete = new ArrayList<>();
        mutex.lock();
        try {
            long now = ports.clock().monotonicNanos();
            held.forEach((id, count) -> {
                Owner owner = owners.get(id);
                if (owner != null) {
                    owner.renewedNanos = now;
                }
                if ((owner == null ? 0 : owner.held.size()) < count) {
                    incomplete.add(id);
                }
            });
            return incomplete;
        } finally {
            mutex.unlock();
        }
    }
}
