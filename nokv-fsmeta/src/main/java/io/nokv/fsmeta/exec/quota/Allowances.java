package io.nokv.fsmeta.exec.quota;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.CounterListRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refills the allowance of a counter, in a transaction of its own. The subclasses differ in how they divide the room of a scope among its counters.
 *
 * <p>A full refill derives the unassigned part of the limit from all counters and reservations at one version.
 * Concurrent changes only move amounts between usage, allowances and reservations, so they cannot make that part smaller. Everything else
 * that could advances the scope's generation, which fails the refill. Thread-safe.
 */
public abstract sealed class Allowances permits UndividedAllowances, PooledAllowances {
    /** A refill is skipped without reading other counters if the allowance is this many times the need. */
    static final int AMPLE = 16;
    /** Shares of the usage drift apart when files are created in one region and removed in another. Beyond this they are merged. */
    static final long MAX_DRIFT = 1L << 60;
    /** The most that a counter gets beyond its need. Where there is no limit, the pool lasts for 65,000 such shares. */
    static final long MAX_SHARE = 1L << 46;
    private static final int MUTEXES = 61;

    /** The result of a refill. */
    sealed interface Refill {
        /** The counter exists and had the allowance when the refill ended. */
        record Granted() implements Refill {}

        /** The scope has no quota or no counters any more. */
        record Removed() implements Refill {}

        /** The need exceeds {@code room}, which is {@code limits} minus usage and reservations. The limits may be newer than the caller's. */
        record Full(Usage limits, Usage room, long generation) implements Refill {}
    }

    final TxnRunner runner;
    private final Attempts attempts;
    private final ExecutorCounters counters;
    /** Keeps the refills of one executor from conflicting with each other. */
    private final FairMutex[] mutexes = new FairMutex[MUTEXES];
    /** The end of the refill that is running or queued for a counter. */
    private final Map<RowKey.Counter, Promise<Boolean>> pending = new ConcurrentHashMap<>();
    private final Scheduler scheduler;

    Allowances(TxnRunner runner, Ports ports, Attempts attempts, ExecutorCounters counters) {
        this.runner = runner;
        this.scheduler = ports.scheduler();
        this.attempts = attempts;
        this.counters = counters;
        Arrays.setAll(mutexes, _ -> new FairMutex(scheduler));
    }

    /** Creates the counter of {@code group} if it is missing, and gives it an allowance of at least {@code need} if that fits. */
    Refill refill(long mount, long scope, long group, Usage need) {
        RowKey.Counter id = new RowKey.Counter(mount, group, scope);
        return inTurn(id, need, _ -> new Refill.Granted(), () -> refillAlone(id, need));
    }

    /** Refills a counter while no other refill of its scope runs in this executor. */
    abstract Refill refillAlone(RowKey.Counter id, Usage need);

    /** Works like {@link #refill}, but reads only a few counters. Returns the counter afterwards, or nothing if they cannot cover the need. */
    abstract Optional<UsageCounter> transfer(RowKey.Counter id, Usage need);

    /** Prepares the counters of a scope for writes after their allowances were revoked. */
    abstract void redistribute(long mount, long scope);

    /** Returns whether another process may have recalled an allowance since the version at which a transaction has read it. */
    abstract boolean mayBeRecalled();

    /** Returns whether a full refill can end without reading the other counters. */
    abstract boolean needsNoRefill(@Nullable UsageCounter own, Usage need);

    /** Returns the allowance that a full refill aims at. */
    abstract long share(long room, int counters, boolean isLimited);

    /** Returns how much of the {@code unassigned} room a full refill adds to the counter of group 0, which has the allowance {@code pool}. */
    abstract long toPool(long pool, long unassigned, long room, boolean isLimited);

    /** Starts the background work, if the allowances have any. */
    public void start() {}

    public void stop() {}

    /** Returns the counters whose refill is running or queued. */
    Stream<RowKey.Counter> pending() {
        return pending.keySet().stream();
    }

    /** Runs {@code refill}, unless a concurrent refill of the counter leaves an ample allowance. */
    <T> T inTurn(RowKey.Counter id, Usage need, Function<UsageCounter, T> ifAmple, Supplier<T> refill) {
        Promise<Boolean> mine = scheduler.promise();
        Promise<Boolean> earlier = pending.putIfAbsent(id, mine);
        if (earlier == null) {
            try {
                return exclusively(id.mount(), id.scope(), refill);
            } finally {
                pending.remove(id);
                mine.complete(true);
            }
        }
        // One refill usually serves all who wait for it. They check that side by side, because each check asks the root.
        earlier.await();
        try (Txn txn = runner.begin()) {
            UsageCounter counter = read(txn, id.mount(), id.scope(), id.group());
            if (counter != null && isAmple(counter, need)) {
                return ifAmple.apply(counter);
            }
        }
        return exclusively(id.mount(), id.scope(), refill);
    }

    static boolean isAmple(@Nullable UsageCounter counter, Usage need) {
        return counter != null && covers(counter, need, AMPLE);
    }

    <T> T exclusively(long mount, long scope, Supplier<T> refill) {
        FairMutex mutex = mutexes[Math.floorMod(mount + scope, MUTEXES)];
        mutex.acquire();
        try {
            return refill.get();
        } catch (NokvException e) {
            // The caller's own transaction has not been submitted, so its outcome is known.
            throw e.code() == FailureCode.UNKNOWN_OUTCOME
                    ? new NokvException(FailureCode.OVERLOADED,
                            "cannot check the change against its quota: " + e.getMessage(), e)
                    : e;
        } finally {
            mutex.release();
        }
    }

    Refill refillFromAll(RowKey.Counter id, Usage need) {
        AtomicBoolean first = new AtomicBoolean(true);
        return attempts
                .runContended(txn -> refill(txn, id.mount(), id.scope(), id.group(), need, first.getAndSet(false)))
                .value();
    }

    /** @param mayDelete whether to delete abandoned counters. That conflicts with nodes that have stale routes, so only the first attempt does */
    private Refill refill(Txn txn, long mount, long scope, long group, Usage need, boolean mayDelete) {
        UsageCounter own = read(txn, mount, scope, group);
        if (needsNoRefill(own, need)) {
            return new Refill.Granted();
        }
        QuotaRecord quota = QuotaConfig.read(txn, mount, scope);
        ScopeCounters all = ScopeCounters.read(txn, mount, scope);
        if (all == null || (quota == null && scope != Namespace.ROOT_INODE)) {
            return new Refill.Removed();
        }
        Usage limits = QuotaConfig.enforced(quota);
        Usage room = room(limits, all.used(), UsageReservation.total(txn, mount, scope));
        for (int dimension : Usage.DIMENSIONS) {
            if (need.get(dimension) > Math.max(0, room.get(dimension))) {
                return new Refill.Full(limits, room, all.first().generation());
            }
        }
        List<Long> groups = List.copyOf(all.counters().keySet());
        if (own == null) {
            all.counters().put(group, UsageCounter.revoked(Usage.NONE));
            txn.insert(all.key(group), UsageCounter.revoked(Usage.NONE).encode());
        }
        collect(txn, all, group, mayDelete);
        if (!groups.equals(List.copyOf(all.counters().keySet()))) {
            txn.put(Keys.counterList(mount, scope),
                    new CounterListRecord(List.copyOf(all.counters().keySet())).encode());
        }
        for (int dimension : Usage.DIMENSIONS) {
            // Above the limit all allowances stay revoked, so that freed space creates none.
            if (room.get(dimension) >= 0) {
                grant(txn, all, group, dimension, need.get(dimension), room.get(dimension),
                        limits.get(dimension) != Long.MAX_VALUE);
            }
        }
        if (!txn.isReadOnly()) {
            counters.allowanceRefills.increment();
            all.advanceFrom(txn, all.first().generation());
        }
        return new Refill.Granted();
    }

    static @Nullable UsageCounter read(View view, long mount, long scope, long group) {
        byte[] key = Keys.usageCounter(mount, group, scope);
        byte[] row = view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, UsageCounter::decode);
    }

    /** Returns whether the allowance is at least {@code times} the need. */
    static boolean covers(UsageCounter counter, Usage need, int times) {
        return (need.bytes() <= 0 || counter.allowance().bytes() / times >= need.bytes())
                && (need.inodes() <= 0 || counter.allowance().inodes() / times >= need.inodes());
    }

    /** The sum of the counters may be negative while the scope is being counted. */
    private static Usage room(Usage limits, Usage used, Usage reserved) {
        return new Usage(limits.bytes() - Usage.saturatedSum(Math.max(0, used.bytes()), reserved.bytes()),
                limits.inodes() - Usage.saturatedSum(Math.max(0, used.inodes()), reserved.inodes()));
    }

    /** Moves the usage of abandoned counters, and of counters that are about to overflow, to that of {@code group}. */
    private void collect(Txn txn, ScopeCounters all, long group, boolean mayDelete) {
        Usage moved = Usage.NONE;
        for (Map.Entry<Long, UsageCounter> other : new TreeMap<>(all.counters()).entrySet()) {
            long at = other.getKey();
            Usage used = other.getValue().used();
            if (at != group && mayDelete && CounterPlacement.isAbandoned(runner, all.mount(), at)) {
                txn.delete(all.key(at));
                all.counters().remove(at);
                moved = moved.plus(used.bytes(), used.inodes());
            } else if (at != group && Math.abs(used.bytes()) > MAX_DRIFT) {
                txn.add(all.key(at), List.of(Delta.add(Usage.BYTES, -used.bytes())));
                moved = moved.plus(used.bytes(), 0);
            }
        }
        if (!moved.equals(Usage.NONE)) {
            txn.add(all.key(group),
                    List.of(Delta.add(Usage.BYTES, moved.bytes()), Delta.add(Usage.INODES, moved.inodes())));
        }
    }

    /** Raises the allowance of {@code group} to its share if that is cheap, and to {@code need} in any case. The others get the rest of {@code room}. */
    private void grant(Txn txn, ScopeCounters all, long group, int dimension, long need, long room, boolean isLimited) {
        Map<Long, Long> others = new TreeMap<>();
        all.counters().forEach((at, counter) -> others.put(at, counter.allowance().get(dimension)));
        long own = Objects.requireNonNull(others.remove(group));
        long wanted = Math.max(need, share(room, all.counters().size(), isLimited));
        long unassigned = Math.max(0, room - all.allowed(dimension));
        if (own < Math.max(need, wanted / 4)) {
            long fresh = Math.min(unassigned, wanted - Math.max(0, own));
            unassigned -= fresh;
            own = Math.max(0, own) + fresh;
            if (need > 0 && own < Math.max(need, wanted / 2)) {
                own += recall(others, wanted - own, 2);
                own += recall(others, need - own, 1);
            }
        }
        Map<Long, Long> after = new TreeMap<>(others);
        after.put(group, own);
        long first = AllowanceTransfers.firstGrant(unassigned, after.size());
        for (Map.Entry<Long, Long> counter : after.entrySet()) {
            if (counter.getValue() < 0) {
                counter.setValue(first);
                unassigned -= first;
            }
        }
        long pool = Objects.requireNonNull(after.get(Keys.MOUNT_GROUP));
        after.put(Keys.MOUNT_GROUP, pool + toPool(pool, unassigned, room, isLimited));
        after.forEach((at, allowance) -> store(txn, all, at, dimension, allowance));
    }

    /** Changes an allowance by a delta, so that concurrent commits keep their effect on it. */
    private static void store(Txn txn, ScopeCounters all, long group, int dimension, long allowance) {
        int slot = UsageCounter.ALLOWANCE + dimension;
        long before = Objects.requireNonNull(all.counters().get(group)).allowance().get(dimension);
        if (before < 0) {
            txn.add(all.key(group), List.of(Delta.set(slot, allowance)));
        } else if (allowance != before) {
            txn.add(all.key(group), List.of(allowance < before
                    ? Delta.addBounded(slot, allowance - before, 0, Long.MAX_VALUE)
                    : Delta.add(slot, allowance - before)));
        }
    }

    /** Takes up to {@code wanted} from {@code allowances}, the largest first and at most 1/{@code divisor} of each. Returns the amount taken. */
    private static long recall(Map<Long, Long> allowances, long wanted, int divisor) {
        List<Map.Entry<Long, Long>> largestFirst = new ArrayList<>(allowances.entrySet());
        largestFirst.sort(Map.Entry.<Long, Long>comparingByValue().reversed());
        long taken = 0;
        for (Map.Entry<Long, Long> other : largestFirst) {
            long take = Math.min(wanted - taken, other.getValue() / divisor);
            if (take > 0) {
                other.setValue(other.getValue() - take);
                taken += take;
            }
        }
        return taken;
    }
}
