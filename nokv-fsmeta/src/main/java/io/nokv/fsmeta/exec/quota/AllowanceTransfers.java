package io.nokv.fsmeta.exec.quota;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.CounterListRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Moves allowance between two counters of a scope, without reading the others. The allowance of the counter in group 0 is the scope's <em>pool</em>.
 * A transfer keeps the sum of the allowances, so it needs neither the limit nor the usage. Its bounded delta on the donor fails after a revocation,
 * so it never revives a revoked allowance. Thread-safe.
 */
final class AllowanceTransfers {
    /** The number of other counters that are tried when the pool is too small. */
    private static final int MAX_DONORS = 3;
    /** A first grant is the pool divided by this many times the number of counters. After 10,000 of them, a third of the pool is left. */
    private static final int FIRST_GRANT_DIVISOR = 8;
    private static final int MAX_CACHED = 65_536;

    /** The last amounts that a counter took from the pool, which had {@code generation}. */
    private record Grant(long generation, Usage amounts) {}

    private final TxnRunner runner;
    private final Attempts attempts;
    private final ExecutorCounters counters;
    private final Entropy entropy;
    private final Map<RowKey.Counter, Grant> lastGrants = new ConcurrentHashMap<>();
    /** The groups of a scope's counters when they were last read, by its pool. They serve while the pool's region is unavailable. */
    private final Map<RowKey.Counter, List<Long>> knownGroups = new ConcurrentHashMap<>();

    AllowanceTransfers(TxnRunner runner, Attempts attempts, ExecutorCounters counters, Entropy entropy) {
        this.runner = runner;
        this.attempts = attempts;
        this.counters = counters;
        this.entropy = entropy;
    }

    /** Returns the allowance with which a counter starts, as one of {@code count}. */
    static long firstGrant(long pool, int count) {
        return Math.min(pool / FIRST_GRANT_DIVISOR / count, Allowances.MAX_SHARE);
    }

    /**
     * Creates the counter if it is missing, and raises its allowance to at least {@code need}.
     *
     * @param waiting further groups whose counters are created with a missing one
     * @return the counter afterwards, or null if only a refill from all counters can tell whether the need fits
     */
    @Nullable
    UsageCounter raise(RowKey.Counter id, Usage need, Collection<Long> waiting) {
        AtomicBoolean first = new AtomicBoolean(true);
        UsageCounter own = isAvailable(id, Keys.MOUNT_GROUP)
                ? attempts.runContended(txn -> fromPool(txn, id, need, waiting, first.getAndSet(false))).value()
                : orNull(txn -> read(txn, id, id.group()));
        if (own == null || Allowances.covers(own, need, 1)) {
            return own;
        }
        for (long donor : hasDrifted(own) ? List.<Long>of() : donors(id)) {
            own = orNull(txn -> fromDonor(txn, id, donor, need));
            if (own != null) {
                return own;
            }
        }
        return null;
    }

    /** Runs a transaction that is optional, and returns null if a region does not respond. */
    private @Nullable UsageCounter orNull(Function<Txn, @Nullable UsageCounter> body) {
        try {
            return attempts.run(body).value();
        } catch (NokvException e) {
            Quotas.requireRetryable(NamespaceException.of(e));
        } catch (NamespaceException e) {
            Quotas.requireRetryable(e);
        }
        return null;
    }

    /** Returns a few other groups at random. While a counter is unavailable, a refill from all is impossible, so it returns all that are available. */
    private List<Long> donors(RowKey.Counter id) {
        List<Long> known = Objects.requireNonNullElseGet(knownGroups.get(sibling(id, Keys.MOUNT_GROUP)),
                () -> CounterPlacement.groupsBefore(runner, id.mount(), id.group()));
        List<Long> left = new ArrayList<>(known.stream().filter(group -> isAvailable(id, group)).toList());
        int wanted = left.size() < known.size() || !isAvailable(id, Keys.MOUNT_GROUP) ? left.size() : MAX_DONORS;
        left.removeIf(group -> group == id.group() || group == Keys.MOUNT_GROUP);
        List<Long> chosen = new ArrayList<>();
        while (chosen.size() < wanted && !left.isEmpty()) {
            chosen.add(left.remove(entropy.nextInt(left.size())));
        }
        return chosen;
    }

    /** @param mayDelete whether to absorb abandoned counters. That conflicts with nodes that have stale routes, so only the first attempt does */
    private @Nullable UsageCounter fromPool(Txn txn, RowKey.Counter id, Usage need, Collection<Long> waiting,
            boolean mayDelete) {
        UsageCounter own = read(txn, id, id.group());
        if (Allowances.isAmple(own, need)) {
            return own;
        }
        List<Long> listed = ScopeCounters.groups(txn, id.mount(), id.scope());
        UsageCounter pool = read(txn, id, Keys.MOUNT_GROUP);
        if (listed == null || pool == null || (own != null && hasDrifted(own))) {
            return null;
        }
        cache(knownGroups, sibling(id, Keys.MOUNT_GROUP), listed);
        if (own == null) {
            List<Long> wanted = new ArrayList<>(waiting);
            wanted.add(id.group());
            create(txn, id, wanted, listed, pool);
            pool = Objects.requireNonNull(read(txn, id, Keys.MOUNT_GROUP));
        } else if (mayDelete) {
            absorb(txn, id, listed);
        }
        if (id.group() != Keys.MOUNT_GROUP) {
            Grant last = lastGrants.get(id);
            Usage before = last != null && last.generation == pool.generation() ? last.amounts : Usage.NONE;
            // Each grant doubles, so a busy region refills rarely and an idle one holds little.
            Usage wanted = new Usage(
                    Math.max(firstGrant(pool.allowance().bytes(), listed.size()), 2 * before.bytes()),
                    Math.max(firstGrant(pool.allowance().inodes(), listed.size()), 2 * before.inodes()));
            Usage taken = move(txn, id, Keys.MOUNT_GROUP, need, wanted, 4);
            if (taken != null) {
                cache(lastGrants, id, new Grant(pool.generation(), new Usage(remembered(before, taken, Usage.BYTES),
                        remembered(before, taken, Usage.INODES))));
            }
        }
        if (!txn.isReadOnly()) {
            counters.allowanceRefills.increment();
        }
        return read(txn, id, id.group());
    }

    private static long remembered(Usage before, Usage taken, int dimension) {
        return Math.min(Math.max(before.get(dimension), taken.get(dimension)), Allowances.MAX_SHARE / 2);
    }

    private @Nullable UsageCounter fromDonor(Txn txn, RowKey.Counter id, long donor, Usage need) {
        if (move(txn, id, donor, need, new Usage(Allowances.MAX_SHARE, Allowances.MAX_SHARE), 2) == null) {
            return null;
        }
        counters.allowanceRefills.increment();
        return read(txn, id, id.group());
    }

    /**
     * Moves allowance in each dimension that is not ample: {@code wanted} if that is at most 1/{@code divisor} of the donor's, and the missing part of
     * {@code need} in any case.
     *
     * @return the amounts, or null if nothing was written because the donor has too little
     */
    private static @Nullable Usage move(Txn txn, RowKey.Counter id, long from, Usage need, Usage wanted, int divisor) {
        UsageCounter own = read(txn, id, id.group());
        UsageCounter donor = read(txn, id, from);
        if (own == null || donor == null || hasDrifted(donor)) {
            return null;
        }
        long[] amounts = new long[Usage.DIMENSIONS.size()];
        List<Delta> taken = new ArrayList<>(2);
        List<Delta> given = new ArrayList<>(2);
        for (int dimension : Usage.DIMENSIONS) {
            long has = own.allowance().get(dimension);
            long needs = need.get(dimension);
            if (needs <= 0 || has / Allowances.AMPLE >= needs) {
                continue;
            }
            long available = donor.allowance().get(dimension);
            long missing = Math.max(0, needs - Math.max(0, has));
            if (available < missing) {
                return null;
            }
            long ample = 2 * Allowances.AMPLE * Math.min(needs, Allowances.MAX_SHARE);
            long amount = Math.max(missing, Math.min(Math.max(wanted.get(dimension), ample), available / divisor));
            if (amount > 0) {
                int slot = UsageCounter.ALLOWANCE + dimension;
                amounts[dimension] = amount;
                taken.add(Delta.addBounded(slot, -amount, 0, Long.MAX_VALUE));
                given.add(has < 0 ? Delta.set(slot, amount) : Delta.add(slot, amount));
            }
        }
        if (!taken.isEmpty()) {
            txn.add(key(id, from), taken);
            txn.add(key(id, id.group()), given);
        }
        return new Usage(amounts[Usage.BYTES], amounts[Usage.INODES]);
    }

    /** Creates the missing counters of {@code groups} in {@code txn}, unless the scope has no counters. */
    void create(Txn txn, long mount, long scope, Collection<Long> groups) {
        RowKey.Counter id = new RowKey.Counter(mount, Keys.MOUNT_GROUP, scope);
        List<Long> listed = ScopeCounters.groups(txn, mount, scope);
        UsageCounter pool = read(txn, id, Keys.MOUNT_GROUP);
        if (listed != null && pool != null) {
            create(txn, id, groups, listed, pool);
        }
    }

    private void create(Txn txn, RowKey.Counter id, Collection<Long> groups, List<Long> listed, UsageCounter pool) {
        NavigableSet<Long> all = new TreeSet<>(listed);
        List<Long> missing = groups.stream().filter(all::add).toList();
        if (missing.isEmpty()) {
            return;
        }
        long[] first = new long[Usage.DIMENSIONS.size()];
        for (int dimension : Usage.DIMENSIONS) {
            long available = pool.allowance().get(dimension);
            first[dimension] = available < 0 ? UsageCounter.REVOKED : firstGrant(available, all.size());
            if (available >= 0) {
                // Also for an amount of 0: freed space must not become an allowance after a revocation.
                txn.add(key(id, Keys.MOUNT_GROUP), List.of(Delta.addBounded(UsageCounter.ALLOWANCE + dimension,
                        -first[dimension] * missing.size(), 0, Long.MAX_VALUE)));
            }
        }
        byte[] row = new UsageCounter(Usage.NONE, new Usage(first[Usage.BYTES], first[Usage.INODES]), 0, 0).encode();
        missing.forEach(group -> txn.insert(key(id, group), row));
        txn.put(Keys.counterList(id.mount(), id.scope()), new CounterListRecord(List.copyOf(all)).encode());
        cache(knownGroups, sibling(id, Keys.MOUNT_GROUP), List.copyOf(all));
    }

    /** Adds the counters of regions that were merged into this one to its own counter, and deletes them. */
    private void absorb(Txn txn, RowKey.Counter id, List<Long> listed) {
        List<Long> left = new ArrayList<>(listed);
        for (long group : listed) {
            UsageCounter merged = group != id.group() && CounterPlacement.isAbandoned(runner, id.mount(), group)
                    && CounterPlacement.groupFor(runner, id.mount(), Inodes.directory(group)) == id.group()
                            ? read(txn, id, group)
                            : null;
            if (merged != null && !hasDrifted(merged)) {
                txn.delete(key(id, group));
                left.remove(Long.valueOf(group));
                for (int dimension : Usage.DIMENSIONS) {
                    txn.add(key(id, id.group()), List.of(Delta.add(dimension, merged.used().get(dimension)), Delta
                            .add(UsageCounter.ALLOWANCE + dimension, Math.max(0, merged.allowance().get(dimension)))));
                }
            }
        }
        if (left.size() < listed.size()) {
            txn.put(Keys.counterList(id.mount(), id.scope()), new CounterListRecord(left).encode());
        }
    }

    /** Only a refill from all counters can cancel such a share against those of the others. */
    private static boolean hasDrifted(UsageCounter counter) {
        return Math.abs(counter.used().bytes()) > Allowances.MAX_DRIFT;
    }

    private boolean isAvailable(RowKey.Counter id, long group) {
        return runner.leadership().isAvailable(key(id, group));
    }

    private static <V> void cache(Map<RowKey.Counter, V> cache, RowKey.Counter id, V value) {
        if (cache.size() >= MAX_CACHED) {
            cache.clear();
        }
        cache.put(id, value);
    }

    private static RowKey.Counter sibling(RowKey.Counter id, long group) {
        return new RowKey.Counter(id.mount(), group, id.scope());
    }

    private static byte[] key(RowKey.Counter id, long group) {
        return Keys.usageCounter(id.mount(), group, id.scope());
    }

    private static @Nullable UsageCounter read(Txn txn, RowKey.Counter id, long group) {
        return Allowances.read(txn, id.mount(), id.scope(), group);
    }
}
