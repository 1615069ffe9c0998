package io.nokv.fsmeta.exec.lock;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.TimeLimit;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a cluster, as one node uses them. A row lock is in the table of its inode's region. The root's leader has the advisory locks, knows
 * whether any transaction uses row locks, and detects the deadlocks that span tables. Thread-safe.
 */
final class RegionalLocks implements LockService {
    private static final long RENEW_NANOS = 500_000_000L;
    /** The time limit for calls whose failure the statement survives. */
    private static final long OPTIONAL_CALL_NANOS = 1_000_000_000L;
    private static final long TOPIC = Topic.ROW_LOCKS.of(Keys.SYSTEM_MOUNT);

    /**
     * An uninterrupted wait, during which its session releases nothing.
     *
     * @param identity stands for the lock in reports, because {@link WaitGraph} must distinguish two waits for the same lock
     */
    private record Wait(Lock lock, Lock identity) {}

    private final TxnRunner runner;
    private final Ports ports;
    private final LockMessages root;
    private final RegionCalls.Service regions;
    private final HeldLocks held = new HeldLocks();
    private final LockBatches batches;
    private final Map<Long, Wait> waitsBySession = new ConcurrentHashMap<>();
    private final AtomicLong waitNumbers = new AtomicLong();
    private final AtomicBoolean renewing = new AtomicBoolean();
    /** The mark of the topic at which the root's leader has last confirmed that locks are in use. */
    private volatile long usedAt = -1;
    private volatile boolean closed;

    RegionalLocks(TxnRunner runner, Ports ports, LockMessages root, RegionCalls calls) {
        this.runner = runner;
        this.ports = ports;
        this.root = root;
        this.regions = calls.rowLocks();
        calls.serveHeldLocks(request -> LockMessages.encodeHeld(held.collect(LockMessages.decodeSpan(request))));
        RegionTables tables = new RegionTables(calls, ports);
        regions.serve(tables::serve);
        calls.serveRelays(tables::aroundCommit);
        this.batches = new LockBatches(this, held, calls, runner.leadership());
    }

    /** See {@link RowLocks#batches}. */
    LockBatches batches() {
        return batches;
    }

    /** Returns whether a request for row locks or claims can go to the region's leader without a call to the root's leader. Does not wait. */
    boolean needsOnlyRegions(Request request) {
        return LockIds.isClaim(request.mount()) || runner.commitLog().lastChange(TOPIC) == usedAt;
    }

    private static boolean isAtRoot(long space) {
        return LockIds.isAdvisory(space) && !LockIds.isClaim(space);
    }

    @Override
    public List<Outcome> acquire(Request request) {
        List<Outcome> outcomes = null;
        while (outcomes == null) {
            outcomes = isAtRoot(request.mount()) ? root.acquire(request) : new Acquisition(request).run();
        }
        boolean waits = request.policy() == Policy.WAIT && outcomes.equals(List.of(Outcome.BUSY));
        if (waits && !isDeadlocked(request.owner(), lockOf(request, 0))) {
            return outcomes;
        }
        endWait(request.owner());
        return waits ? List.of(Outcome.DEADLOCK) : outcomes;
    }

    private void endWait(long owner) {
        waitsBySession.remove(LockIds.sessionOf(owner));
    }

    private static Lock lockOf(Request request, int index) {
        return new Lock(request.mount(), request.inodes().get(index), request.mode());
    }

    /** Returns whether plain writes need locks. An explicit lock makes them do so from now on. */
    private boolean isInUse(boolean isExplicit) {
        long mark = runner.commitLog().lastChange(TOPIC);
        if (mark == usedAt) {
            return true;
        }
        LockLeader.Usage usage = root.usage(isExplicit);
        if (usage == LockLeader.Usage.IN_USE) {
            usedAt = mark;
        }
        return usage != LockLeader.Usage.UNUSED;
    }

    /** One attempt of a request for row locks or claims. */
    private final class Acquisition {
        private final Request request;
        private final List<byte[]> keys;
        private final AtomicReferenceArray<@Nullable Outcome> outcomes;
        /** False for a plain write that has its share of locks, and only waits for further rows. */
        private final boolean holds;

        Acquisition(Request request) {
            int count = request.inodes().size();
            this.request = request;
            this.keys = IntStream.range(0, count).mapToObj(i -> HeldLocks.keyOf(lockOf(request, i))).toList();
            this.outcomes = new AtomicReferenceArray<>(count);
            this.holds = request.mode() != Mode.WRITE
                    || held.count(request.owner()) + count <= RowLockRequest.MAX_WRITE_LOCKS;
        }

        /** Returns null if the request must be repeated, because a region has a new table. */
        @Nullable
        List<Outcome> run() {
            HeldLocks.Pending pending = held.begin(request.owner(), keys);
            List<Outcome> result = List.of();
            boolean isValid;
            boolean hasFailed = true;
            try {
                result = inRegions();
                hasFailed = false;
            } finally {
                List<Lock> kept = new ArrayList<>();
                for (int i = 0; holds && i < result.size(); i++) {
                    if (result.get(i) == Outcome.LOCKED) {
                        kept.add(lockOf(request, i));
                    }
                }
                isValid = held.finish(pending, kept);
                releaseSurplus(isValid ? result.size() : 0, hasFailed);
                if (result.isEmpty()) {
                    held.removeIfEmpty(request.owner());
                }
            }
            scheduleRenewal();
            return isValid ? result : null;
        }

        /** Releases the locks from position {@code first} on that a table has granted, or may have, and that the owner has not recorded. */
        private void releaseSurplus(int first, boolean hasFailed) {
            List<Lock> surplus = IntStream.range(first, keys.size())
                    .filter(i -> outcomes.get(i) == Outcome.LOCKED || (hasFailed && outcomes.get(i) == null))
                    .mapToObj(i -> lockOf(request, i)).toList();
            if (holds && !surplus.isEmpty()) {
                releaseUnrecorded(request.owner(), surplus);
            }
        }

        private List<Outcome> inRegions() {
            if (keys.isEmpty() || (!LockIds.isClaim(request.mount()) && !isInUse(request.mode() != Mode.WRITE))) {
                return List.of();
            }
            if (request.policy() == Policy.SKIP) {
                // Region by region, so that no more rows are locked than wanted.
                int granted = 0;
                for (int from = 0; from < keys.size() && granted < request.wanted();) {
                    int to = endOfRun(from);
                    ask(from, to, Policy.SKIP, request.wanted() - granted);
                    granted += (int) IntStream.range(from, to).filter(i -> outcomes.get(i) == Outcome.LOCKED).count();
                    from = to;
                }
            } else if (request.policy() == Policy.WAIT) {
                // A wait holds no later lock, so transactions that lock in one order do not deadlock.
                int to = endOfRun(0);
                ask(0, to, Policy.WAIT, 0);
                if (IntStream.range(0, to).allMatch(i -> outcomes.get(i) == Outcome.LOCKED)) {
                    ask(to, keys.size(), Policy.NOWAIT, 0);
                }
            } else {
                ask(0, keys.size(), Policy.NOWAIT, 0);
            }
            return prefix();
        }

        /** Returns the position of the first inode after {@code from} that is in another region. */
        private int endOfRun(int from) {
            byte[] region = runner.leadership().regionStart(keys.get(from));
            int to = from + 1;
            while (to < keys.size() && (Arrays.equals(keys.get(to), keys.get(to - 1))
                    || Arrays.equals(runner.leadership().regionStart(keys.get(to)), region))) {
                to++;
            }
            return to;
        }

        private void ask(int from, int to, Policy policy, int wanted) {
            List<Integer> positions = IntStream.range(from, to).boxed()
                    .sorted(Comparator.comparing(keys::get, Bytes.ORDER)).toList();
            regions.forEach(positions, keys::get, (own, leader) -> {
                List<Integer> ordered = own.stream().sorted().toList();
                Request part = new Request(request.owner(), request.version(), request.mount(),
                        ordered.stream().map(request.inodes()::get).toList(), request.mode(), policy, wanted);
                if (holds) {
                    held.touch(request.owner(), keys.get(ordered.getFirst()));
                }
                LockMessages table = new LockMessages(leader);
                List<Outcome> received = holds ? table.acquire(part) : table.awaitFree(part);
                for (int i = 0; i < received.size(); i++) {
                    outcomes.set(ordered.get(i), received.get(i));
                }
            });
        }

        /** Returns the outcomes that one table would have returned. */
        private List<Outcome> prefix() {
            List<Outcome> result = new ArrayList<>();
            int granted = 0;
            for (int i = 0; i < keys.size(); i++) {
                Outcome outcome = outcomes.get(i);
                if (outcome == null) {
                    break;
                }
                result.add(outcome);
                granted += outcome == Outcome.LOCKED ? 1 : 0;
                if (request.policy() == Policy.SKIP ? granted == request.wanted() : outcome != Outcome.LOCKED) {
                    break;
                }
            }
            return result;
        }
    }

    /** Reports a wait to the root's leader. If that fails, the next round of the wait tries again. */
    private boolean isDeadlocked(long owner, Lock lock) {
        Wait wait = waitsBySession.compute(LockIds.sessionOf(owner),
                (_, current) -> current != null && current.lock.equals(lock)
                        ? current
                        : new Wait(lock, new Lock(lock.mount(), waitNumbers.incrementAndGet(), lock.mode())));
        try {
            return TimeLimit.within(() -> OPTIONAL_CALL_NANOS, () -> {
                List<Long> holders = new ArrayList<>();
                if (isAtRoot(lock.mount())) {
                    holders.addAll(root.blockers(owner, lock));
                } else {
                    regions.forEach(List.of(lock), HeldLocks::keyOf,
                            (_, leader) -> holders.addAll(new LockMessages(leader).blockers(owner, lock)));
                }
                return root.reportWait(owner, wait.identity, holders);
            });
        } catch (NokvException _) {
            return false;
        }
    }

    @Override
    public boolean reclaim(long owner, List<Lock> locks) {
        return held.has(owner) ? !held.isLost(owner) : root.reclaim(owner, locks);
    }

    @Override
    public void release(long owner, List<Lock> locks) {
        endWait(owner);
        held.remove(owner, locks);
        if (!isAtRoot(locks.getFirst().mount())) {
            releaseInRegions(owner, locks);
        } else {
            root.release(owner, locks);
        }
    }

    /** Releases those of some locks that a table may have granted, but that the owner has not recorded. */
    void releaseUnrecorded(long owner, List<Lock> locks) {
        TimeLimit.within(() -> OPTIONAL_CALL_NANOS, () -> {
            releaseInRegions(owner, held.notHeld(owner, locks));
            return true;
        });
    }

    private void releaseInRegions(long owner, List<Lock> locks) {
        regions.forEachAvailable(locks.stream().sorted(Comparator.comparing(HeldLocks::keyOf, Bytes.ORDER)).toList(),
                HeldLocks::keyOf, (own, leader) -> new LockMessages(leader).release(owner, own));
    }

    @Override
    public void releaseAll(long owner, long commitVersion) {
        endWait(owner);
        List<byte[]> keys = held.removeAll(owner);
        if (keys == null) {
            root.releaseAll(owner, commitVersion);
        } else {
            regions.forEachAvailable(keys, key -> key,
                    (_, leader) -> new LockMessages(leader).releaseAll(owner, commitVersion));
        }
    }

    /** Renews the locks at the root, and returns the owners that have lost a row lock. */
    @Override
    public List<Long> renew(Map<Long, Integer> counts) {
        Map<Long, Integer> atRoot = new LinkedHashMap<>(counts);
        atRoot.keySet().removeIf(held::has);
        List<Long> incomplete = new ArrayList<>(atRoot.isEmpty() ? List.of() : root.renew(atRoot));
        counts.keySet().stream().filter(held::isLost).forEach(incomplete::add);
        return incomplete;
    }

    void scheduleRenewal() {
        if (!closed && held.hasLocks() && renewing.compareAndSet(false, true)) {
            ports.scheduler().after(RENEW_NANOS, "row-lock-renewal", () -> {
                try {
                    if (!closed) {
                        TimeLimit.within(() -> LockLeader.GRACE_NANOS, this::renewInRegions);
                    }
                } finally {
                    renewing.set(false);
                    scheduleRenewal();
                }
            });
        }
    }

    private boolean renewInRegions() {
        List<HeldLocks.Group> groups = held.groups();
        regions.forEachAvailable(groups, HeldLocks.Group::key, (own, leader) -> renew(own, new LockMessages(leader)));
        try {
            // A new leader of the root must learn that locks are still in use.
            return groups.stream().flatMap(group -> group.locks().stream()).anyMatch(HeldLocks::blocksWrites)
                    && TimeLimit.within(() -> OPTIONAL_CALL_NANOS, () -> isInUse(true));
        } catch (NokvException _) {
            return false;
        }
    }

    private void renew(List<HeldLocks.Group> groups, LockService table) {
        Map<Long, Integer> counts = new LinkedHashMap<>();
        groups.forEach(group -> counts.merge(group.owner(), group.locks().size(), Integer::sum));
        for (long owner : table.renew(counts)) {
            List<Lock> locks = new ArrayList<>(groups.stream().filter(group -> group.owner() == owner)
                    .flatMap(group -> group.locks().stream()).toList());
            locks.removeAll(new HashSet<>(held.notHeld(owner, locks)));
            if (locks.isEmpty()) {
                continue;
            }
            // The table may lack them because it has released them with a commit.
            held.voidRequests(owner);
            boolean isComplete = table.reclaim(owner, locks);
            List<Lock> released = held.notHeld(owner, locks);
            if (!released.isEmpty()) {
                // The conflict may concern one of these, so the next round decides.
                table.release(owner, released);
            } else if (!isComplete) {
                held.markLost(owner);
            }
        }
    }

    void close() {
        closed = true;
    }
}
